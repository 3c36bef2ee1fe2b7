# shellcheck shell=bash
# The nightly steps that test the simulator and its manual.

# The tests of `.ci/run`, with more seeds and larger inputs.
step-seeds() { FENCEPOST_NIGHTLY=1 run cargo nextest run --workspace --profile nightly --partition "hash:$SHARD"; }

# All pairs of all faults take hours, so each night runs ten of 500 shares.
step-fault-pairs() {
    for share in {1..10}; do
        FENCEPOST_SHARD=$((SEED % 50 * 10 + share))/500 run cargo nextest run --workspace --profile nightly nor_do_two_of_any_kinds
    done
}

# Runs the tests that are ignored for lack of some software, and that match a filter of nextest.
ignored_tests() { FENCEPOST_NIGHTLY=1 run cargo nextest run --workspace --profile nightly --run-ignored only --filterset "$@"; }

# Compares the models with a live ZooKeeper and other releases of Redis, and their Lua scripts with those of the real libraries.
step-servers() {
    install_java
    # Some of these tests listen on fixed ports.
    ignored_tests 'package(fencepost-beside)' --test-threads 1
}

# The script writes its tables into a page, so it gets a copy.
step-server-releases() {
    install_java
    mkdir -p target && cp models/FIDELITY.md target
    run python3 tests/real/releases.py --page target/FIDELITY.md
}

step-browser() {
    install_packages chromium chromium-driver
    run npm install --silent --no-save --prefix target/mermaid mermaid@11
    ignored_tests 'package(fencepost-browser) - test(/^site::/)'
}

step-site() {
    local tools=target/node-tools
    install_packages chromium chromium-driver
    rm -rf target/site
    run sim/site/build
    # The files of the scripts share their names, so only the whole scripts can be linted.
    npm install --silent --no-save --prefix "$tools" eslint@9 @eslint/js@9 globals@16
    NODE_PATH=$tools/node_modules run "$tools/node_modules/.bin/eslint" --config sim/site/eslint.config.cjs target/site/{lab,check,worker}.js
    case $SHARD in
        1/*) ignored_tests 'package(fencepost-browser) & test(/^site::/) - test(/^site::same::/)' ;;
        2/*) ignored_tests 'package(fencepost-browser) & test(/^site::same::/)' ;;
    esac
}

step-rust-guide() { run .ci/rust-guide; }

# Each scenario and each hunt has the same digest in the optimised build and under madsim.
step-digests() {
    build_program
    run .ci/with-madsim cargo build -p fencepost
    run python3 tests/digests.py "$PROGRAM" target/madsim/debug/fencepost
    run python3 tests/digests.py "$PROGRAM" target/madsim/debug/fencepost --hunts
}

step-lock-report() {
    build_program
    run .ci/manual --fencepost "$PROGRAM" report --all --part "$SHARD"
}

step-tables() {
    build_program
    run .ci/manual --fencepost "$PROGRAM" fixes table tokens --all --part "$SHARD" --sample "$SEED"
}

step-second-opinion() {
    build_program
    run python3 tests/second-opinion/main.py "$PROGRAM" "$SEED" 2 --first $((${SHARD%/*} * 2 - 2)) --jobs 2
}

step-mutants() { run python3 tests/mutants --sample "$SEED" --part "$SHARD"; }

step-fuzz() {
    run cargo install --quiet --locked --root target/toolchains/fuzz cargo-fuzz@0.13.2
    PATH=$PWD/target/toolchains/fuzz/bin:$PATH
    for target in $(cargo fuzz list | own_share); do run fuzz/run "$target" 120; done
}
