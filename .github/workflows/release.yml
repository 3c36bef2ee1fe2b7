# Tests a tag, builds the files of its release, and keeps them with the run. It publishes nothing.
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

  build:
    needs: [change, nightly]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
      # A warning ends the packing, so it takes the Rust of the tests.
      - run: rustup default 1.95
      - name: Compare the tag with the version
        run: |
          version=$(cargo metadata --no-deps --format-version 1 | jq -r '.packages[] | select(.name == "fencepost") | .version')
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "the tag is $GITHUB_REF_NAME, but Cargo.toml has the version $version" >&2
            exit 1
          fi
      - run: .ci/release
      - uses: actions/upload-artifact@v7
        with:
          name: fencepost-${{ github.ref_name }}
          path: target/dist
          if-no-files-found: error
