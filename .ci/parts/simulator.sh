# shellcheck shell=bash
# The parts that test the simulator and its manual.

part-test-build() { run cargo test --no-run; }

# The README's command.
part-test() { run cargo test; }

# These guard the user's data, so they run each time. They need real servers, which the README's command must not.
part-own-servers() {
    run cargo test --test program -- --ignored the_users_rows_stay_unless a_program_reaches_a_real_redis
}

# Sets `skip` to a `--skip` for each test of .ci/slow-tests that this run leaves out.
choose_slow_tests() {
    local slow functions drawn
    slow=$(grep '^[a-z]' .ci/slow-tests)
    functions=$(git grep --untracked -h -o 'fn [a-z0-9_]*' -- '*.rs')
    for name in $slow; do
        grep -qxF "fn ${name##*::}" <<< "$functions" || { echo ".ci/slow-tests names $name, and there is no such test" >&2 && false; }
    done
    drawn=$(sed -n '/^# Only/q; /^[a-z]/p' .ci/slow-tests | sample 2)
    skip=()
    [ "$ALL" ] || mapfile -t skip < <(grep -vxF "$drawn" <<< "$slow" | sed 's/^/--skip=/')
}

second_tier() {
    choose_slow_tests
    .ci/long "$@" "${skip[@]}"
}

part-long() { run second_tier --test claims --test={beside,browser,four_systems,replay} --no-fail-fast --; }

part-long-units() { run second_tier --test own_code --lib --no-fail-fast --; }

part-long-program() { run second_tier --test program --test serve --bin fencepost --no-fail-fast --; }

part-browser() {
    run npm install --silent --no-save --prefix target/mermaid mermaid@11
    run second_tier --test browser -- --ignored --skip site::
}

# The tests that `cargo test` ignores and no optimised build runs. `.ci/long` tests the crates that set `cfg(long_tests)`.
part-ignored() {
    run cargo test --test serve -- --ignored
    # A choice of packages would change the features, and cargo would build again. So a runner decides in each crate's folder.
    run cargo test --lib --config "target.'cfg(all())'.runner = ['sh', '-c', 'grep -qs long_tests build.rs || exec \"\$0\" --ignored']"
}

# The tests that even the second tier ignores. The skipped one fails on purpose, and another test starts it.
part-exhaustive() {
    run .ci/long --test claims --test program --lib -- --ignored --skip panics_within_a_hunt_and_without --skip nor_do_two_of_any_kinds
    # All pairs of all kinds take more than an hour. The hunts in tests/claims mix these kinds too, so a sample is enough.
    for shard in $(seq 500 | sample 10); do
        FENCEPOST_SHARD=$shard/500 run .ci/long --test claims -- --ignored nor_do_two_of_any_kinds
    done
}

# Compares the models with a live Redis and a live ZooKeeper on 127.0.0.1, and their Lua scripts with those of the real libraries.
part-live() (
    [ "$ALL" ] || export FENCEPOST_REQUESTS=4000 FENCEPOST_COMMANDS=2500
    run .ci/long --test beside --no-run
    beside=(run .ci/long --test beside -- --ignored --test-threads 1)
    # Both comparisons of transcripts listen on fixed ports, so they get a range each.
    FENCEPOST_PORT=7571 "${beside[@]}" transcripts::releases:: against_zookeeper:: &
    status=0
    "${beside[@]}" --skip transcripts::releases:: --skip against_zookeeper:: || status=$?
    wait $!
    exit "$status"
)

# With the same packages each time, cargo gives their dependencies the same features and builds them once.
madsim_test() {
    run .ci/with-madsim cargo test --all-features -p fencepost -p fencepost-scenario -p fencepost-world -p bring-your-own-lock "$@"
}

# The tests of users' own async code, which needs madsim's clock.
part-madsim-tests() {
    madsim_test --lib --test own_code -- own:: own_locks:: foreign std_shows the_real_tokio a_lock_that_calls
    madsim_test --doc -- own foreign
}

part-own-lock() {
    local tests=()
    for file in examples/bring-your-own-lock/tests/*.rs; do tests+=(--test "$(basename "$file" .rs)"); done
    madsim_test "${tests[@]}"
}

part-own-sale() { run cargo test -p flash-sale; }

part-rust-guide() { run .ci/rust-guide; }

part-digests() {
    optimised
    madsim_test --test own_code --no-run
    run python3 tests/digests.py target/long/fencepost target/madsim/debug/fencepost
}

part-manual() {
    optimised
    run .ci/manual links names quotes figures readme size
}

part-commands() {
    optimised
    run .ci/manual commands
}

part-tables() {
    optimised
    run .ci/manual fixes report table defences shops tokens "${ALL:---sample=$FENCEPOST_SAMPLE}"
}

part-second-opinion() {
    local questions=(2 --on redis --effort 0.3)
    [ -z "$ALL" ] || questions=(20)
    optimised
    run python3 tests/second-opinion/main.py target/long/fencepost "$(cksum <<< "$FENCEPOST_SAMPLE" | cut -d ' ' -f 1)" "${questions[@]}" --jobs 2
}

part-mutants() { run python3 tests/mutants --sample "$FENCEPOST_SAMPLE"; }

part-fuzz() {
    run cargo install --quiet --locked --root target/toolchains/fuzz cargo-fuzz@0.13.2
    PATH=$PWD/target/toolchains/fuzz/bin:$PATH run fuzz/run all 120
}

# The script writes its tables into a page, so it gets a copy.
part-server-releases() {
    mkdir -p target && cp models/FIDELITY.md target
    run python3 tests/real/releases.py --page target/FIDELITY.md
}
