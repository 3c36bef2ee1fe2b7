# shellcheck shell=bash
# The parts that test the simulator and its manual.

part-test-build() { run cargo test --no-run; }

# The README's command.
part-test() { run cargo test; }

# These guard the user's data, so they run each time. They need real servers, which the README's command must not.
part-own-servers() {
    run cargo test --test program -- --ignored the_users_rows_stay_unless a_program_reaches_a_real_redis
}

# Runs a command of tests whose last words go to the test program. Only `--all` keeps the slow ones.
without_slow() {
    local skip=()
    [ "$ALL" ] || mapfile -t skip < <(sed -n 's/^[a-z]/--skip=&/p' .ci/slow-tests)
    "$@" "${skip[@]}"
}

part-long() { run without_slow .ci/long --test claims --test={beside,browser,four_systems,replay} --; }

part-long-check() { run without_slow .ci/long --lib check --; }

part-long-units() { run without_slow .ci/long --lib-except check --; }

# The modules of sim/tests/program that run `fencepost try`, apart from `try_defaults`.
modules_of_try=(gates:: try_{application,files,outside,own_doing,plans,program,search,sqlite}:: virtual_time::)

part-long-program() {
    run without_slow .ci/long --test program --test={own_code,serve} --bin fencepost -- \
        --skip=try_defaults:: "${modules_of_try[@]/#/--skip=}"
}

# In a turn of their own, these tests lose less time without optimisation than its build would take.
second_tier_of_try() {
    local tests=(cargo test --test program -- --ignored)
    [[ $PROGRAM != */target/long/* ]] || tests=(.ci/long --test program --)
    run without_slow "${tests[@]}" "$@"
}

part-long-try() { second_tier_of_try "${modules_of_try[@]}"; }

part-long-try-defaults() { second_tier_of_try try_defaults::; }

# Builds only the test programs that have the drawn tests.
part-slow-tests() {
    local name file drawn
    # With `--all`, the other parts run all of them.
    [ -z "$ALL" ] || return 0
    drawn=$(sed -n '/^# Only/q; /^[a-z]/p' .ci/slow-tests | sample 2)
    for name in $drawn; do
        file=$(file_of "$name")
        case $file in
            tests/*) run .ci/long --test claims -- "$name" ;;
            sim/tests/*) run .ci/long --test program -- "$name" ;;
            *) run .ci/long --lib "$(cut -d / -f 2 <<< "$file")" -- "$name" ;;
        esac
    done
}

file_of() {
    git grep --untracked -l "fn ${1##*::}(" -- '*.rs' | sed -n 1p || { echo ".ci/slow-tests names $1, and there is no such test" >&2 && false; }
}

# Cargo skips an unknown name in silence, so a renamed test would join its part and outgrow the turn.
refuse_unknown_slow_tests() {
    while read -r name; do
        file_of "$name" > /dev/null
    done < <(grep '^[a-z]' .ci/slow-tests)
}

part-browser() {
    run npm install --silent --no-save --prefix target/mermaid mermaid@11
    run without_slow .ci/long --test browser -- --ignored --skip site::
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

compare_digests() {
    run .ci/with-madsim cargo build -p fencepost
    run python3 tests/digests.py "$PROGRAM" target/madsim/debug/fencepost "$@"
}

part-digests() { compare_digests; }

part-hunt-digests() { compare_digests --hunts; }

manual() { run .ci/manual --fencepost "$PROGRAM" "$@"; }

part-manual() { manual links names quotes figures readme; }

part-commands() { manual commands; }

part-tables() { manual fixes report table defences shops tokens "${ALL:---sample=$FENCEPOST_SAMPLE}"; }

part-second-opinion() {
    local questions=(2 --on redis --effort 0.3)
    [ -z "$ALL" ] || questions=(20)
    run python3 tests/second-opinion/main.py "$PROGRAM" "$(cksum <<< "$FENCEPOST_SAMPLE" | cut -d ' ' -f 1)" "${questions[@]}" --jobs 2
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
