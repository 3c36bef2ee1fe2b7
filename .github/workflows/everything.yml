# Runs every part of `.ci/run --all` once a week and for a release, in parallel jobs.
name: everything

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_call:
  workflow_dispatch:
    inputs:
      sample:
        description: FENCEPOST_SAMPLE of the run to repeat
        type: string

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          parts=$(.ci/run --list | jq --raw-input --null-input --compact-output '[inputs]')
          echo "parts=$parts" >> "$GITHUB_OUTPUT"

  check:
    needs: list
    uses: ./.github/workflows/parts.yml
    with:
      parts: ${{ needs.list.outputs.parts }}
      all: true
      sample: ${{ inputs.sample || '' }}
