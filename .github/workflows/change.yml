# Runs what `.ci/run` always runs, each of its turns, and the README's commands, side by side for each change.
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

  readme:
    uses: ./.github/workflows/readme.yml
