# Runs one command on Debian 12, with the compilers that it needs. The other workflows call this one.
name: job

on:
  workflow_call:
    inputs:
      command:
        type: string
        required: true
      artifact:
        description: For a tag, the name under which the run keeps target/dist.
        type: string
        default: ""
      seed:
        description: FENCEPOST_NIGHTLY_SEED. The default is the date.
        type: string
        default: ""

permissions:
  contents: read

jobs:
  command:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      # Debian 12 has the releases of the models: Redis 7.0.15 and ZooKeeper 3.8.0.
      image: rust:1.95-bookworm
      # Virtual time needs ptrace and fixed addresses. Some tests need an init that collects orphans, and Chromium needs /dev/shm.
      options: --init --cap-add SYS_PTRACE --security-opt seccomp=unconfined --shm-size 2g
    env:
      FENCEPOST_NIGHTLY_SEED: ${{ inputs.seed }}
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
      - run: ${{ inputs.command }}
      - if: inputs.artifact && github.ref_type == 'tag'
        uses: actions/upload-artifact@v7
        with:
          name: ${{ inputs.artifact }}
          path: target/dist
          if-no-files-found: error
