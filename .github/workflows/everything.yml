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
  check:
    uses: ./.github/workflows/parts.yml
    with:
      all: true
      sample: ${{ inputs.sample || '' }}
