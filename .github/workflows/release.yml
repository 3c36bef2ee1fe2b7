# Tests a tag. The nightly step `release` builds its files, which stay with the run. It publishes nothing.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  change:
    uses: ./.github/workflows/change.yml

  nightly:
    uses: ./.github/workflows/nightly.yml
