# Runs the README's commands as a user does: without root, a container or the tools of .ci.
name: readme

on:
  workflow_call:

permissions:
  contents: read

jobs:
  commands:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: test "$(id -u)" != 0
      - run: cargo run -p first-look
      - run: cargo test
