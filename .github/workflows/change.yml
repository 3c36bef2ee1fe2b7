# Runs the lints, the second tier, the madsim tests and the README's commands for each change.
name: change

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: change-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    uses: ./.github/workflows/parts.yml
    with:
      parts: '["lints", "scripts", "dependencies", "long", "ignored", "madsim-tests", "oldest-rust"]'

  readme:
    uses: ./.github/workflows/readme.yml
