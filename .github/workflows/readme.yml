# Runs the README's commands as a user does: without root or a container.
name: readme

on:
  workflow_call:

permissions:
  contents: read

jobs:
  commands:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: test "$(id -u)" != 0
      - run: cargo run -p first-look
      - run: cargo test
      - run: cargo install --locked --path sim
      - run: .ci/manual commands readme --page README.md --fencepost ~/.cargo/bin/fencepost
      # Under root, PostgreSQL runs as another user. So only this job starts it as users do. The runner's image has it.
      - name: Try a program with a real database
        working-directory: examples/try
        run: |
          PATH=$(../../.ci/venv readme redis 'psycopg[binary]==3.3.*')/bin:$PATH
          fencepost try --with postgres --assume everyday --setup 'python3 database.py setup' \
            --verify 'python3 database.py verify' -- python3 database.py token
