# Runs each turn of .ci/table in a job of its own. The other workflows call this one.
name: parts

on:
  workflow_call:
    inputs:
      all:
        description: Runs every test, with a job for each part
        type: boolean
        default: false
      sample:
        description: The text that chooses the samples. The default is the hash of the files.
        type: string
        default: ""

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
          parts=$(.ci/run --list ${{ !inputs.all && 'turns' || '' }} | jq --raw-input --null-input --compact-output '[inputs]')
          echo "parts=$parts" >> "$GITHUB_OUTPUT"

  part:
    needs: list
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    container:
      # Debian 12 has the releases of the models: Redis 7.0.15 and ZooKeeper 3.8.0.
      image: rust:1.95-bookworm
      # Virtual time needs ptrace and fixed addresses. Some tests need an init that collects orphans, and Chromium needs /dev/shm.
      options: --init --cap-add SYS_PTRACE --security-opt seccomp=unconfined --shm-size 2g
    env:
      FENCEPOST_SAMPLE: ${{ inputs.sample }}
    steps:
      - uses: actions/checkout@v6
        with:
          # The known results and the tests of the releases read earlier commits.
          fetch-depth: 0
          persist-credentials: false
      # Debian's Go and Node.js are too old for the libraries.
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache: false
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - name: Trust the checkout, which belongs to the runner's user
        run: git config --system --add safe.directory '*'
      # It keeps the builds of other projects' crates. The weekly run and a release build everything anew.
      - uses: Swatinem/rust-cache@v2
        if: ${{ !inputs.all }}
        with:
          key: ${{ matrix.part }}
          cache-directories: |
            ~/.cache/pip
            ~/.m2/repository
            ~/go/pkg/mod
      - run: .ci/run ${{ inputs.all && '--all' || '' }} "$PART"
        env:
          PART: ${{ matrix.part }}
