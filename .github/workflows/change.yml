# Runs the lints and the README's tests for each change.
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
      parts: '["lints", "scripts", "test"]'
