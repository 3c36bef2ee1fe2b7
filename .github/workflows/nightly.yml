# Runs each shard of `.ci/nightly` in a job of its own, each night and for a release.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_call:
  workflow_dispatch:
    inputs:
      seed:
        description: FENCEPOST_NIGHTLY_SEED of the run to repeat
        type: string

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: echo "shards=$(.ci/nightly --list | jq --raw-input --null-input --compact-output '[inputs]')" >> "$GITHUB_OUTPUT"

  shard:
    needs: list
    name: ${{ matrix.shard }}
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.list.outputs.shards) }}
    uses: ./.github/workflows/job.yml
    with:
      command: .ci/nightly ${{ matrix.shard }}
      artifact: ${{ startsWith(matrix.shard, 'release ') && matrix.shard || '' }}
      seed: ${{ inputs.seed || '' }}

  # Under root, PostgreSQL runs as another user. So only this job starts it as users do.
  without-root:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          generate-run-shell: false
      - run: .ci/nightly readme
