# shellcheck shell=bash
# The nightly steps that run real programs, with `fencepost try` or against `fencepost serve`.

prepare_programs() {
    install_packages curl libcurator-recipes-java mariadb-client-core mariadb-server-core ruby-activerecord ruby-pg unzip
    install_java
    build_program
}

# Runs a script of tests/real with the libraries and servers of the real programs.
real() { run .ci/with-programs python "tests/real/$1" "${@:2}"; }

step-try-examples() {
    prepare_programs
    case $SHARD in
        1/*) real try_examples.py --fencepost "$PROGRAM" --time auto ;;
        2/*) real try_examples.py --fencepost "$PROGRAM" --time real ;;
        3/*) real four_systems.py "$PROGRAM" ;;
        4/*) real replays.py --fencepost "$PROGRAM" --times 3 ;;
    esac
}

step-try-programs() {
    prepare_programs
    case $SHARD in
        1/*) real random_programs "$PROGRAM" --reports && real random_programs "$PROGRAM" correct ;;
        2/*) real random_programs "$PROGRAM" hard ;;
        3/*) real random_programs "$PROGRAM" wide ;;
    esac
}

step-random-programs() {
    prepare_programs
    # shellcheck disable=SC2046 # Each number is an argument.
    {
        real random_programs "$PROGRAM" march --fixes --only $(seq 0 199 | own_share)
        real random_programs "$PROGRAM" march --kinds outages services --hunts --only $(seq 0 139 | own_share)
        real random_programs "$PROGRAM" march --kinds stocks --only $(seq 0 43 | own_share)
    }
}

step-try-databases() {
    prepare_programs
    real databases --fencepost "$PROGRAM" --part "$SHARD"
}

step-try-fixes() {
    prepare_programs
    case $SHARD in
        1/*) real orm_versions.py && real flash_sales.py "$PROGRAM" && real cures "$PROGRAM" ;;
        2/*) real compiled_cures "$PROGRAM" --run ;;
        3/*) real compiled_cures "$PROGRAM" --try ;;
        4/*) real pairs.py --fencepost "$PROGRAM" --seeds 10 ;;
    esac
}

step-known-results() {
    prepare_programs
    real record --check
    real known_results --check
    real known_results --fencepost "$PROGRAM" --part "$SHARD"
}

# Tests `fencepost-test` from a package outside of the workspace.
step-tokio-shop() (
    build_program
    export FENCEPOST=$PROGRAM CARGO_TARGET_DIR=$PWD/target/tokio-shop
    cd examples/tokio-shop || exit
    run cargo fmt --check
    run cargo clippy --locked --all-targets -- -D warnings
    # The first command searches, and the second one finds its plan. Both have to give the same snapshot.
    rm -rf tests/fencepost-plans
    run cargo test --locked
    plans=$(ls tests/fencepost-plans/shop.*)
    run cargo nextest run --locked a_release_before zookeeper
    test "$(ls tests/fencepost-plans/shop.*)" = "$plans"
)

# Runs real client libraries against `fencepost serve` and real servers, and compares them with their models.
step-clients() {
    local python
    prepare_programs
    python=(run .ci/with-programs "$(.ci/venv clients --requirement tests/real/requirements.txt)/bin/python")
    case $SHARD in
        1/*) "${python[@]}" tests/real/clients.py --fencepost "$PROGRAM" --beside-real ;;
        2/*)
            "${python[@]}" tests/real/anomalies.py --fencepost "$PROGRAM"
            for library in node-redlock redis-py; do "${python[@]}" tests/real/libraries.py "$library"; done
            "${python[@]}" tests/real/commands
            for experiment in proxy cut stale; do "${python[@]}" tests/real/curator_orphan.py "$experiment"; done
            ;;
    esac
}

# Runs Redis's own tests and kazoo's against `fencepost serve`.
step-suites() {
    local python apt folder=$PWD/target/suites
    install_packages tcl
    build_program
    mkdir -p "$folder/lists/partial"
    # kazoo's tests import these.
    python=$(.ci/venv suites kazoo pytest pytest-timeout objgraph pyopenssl pyjks)/bin/python
    if [ ! -d "$folder/kazoo-2.11.0" ]; then
        "$python" -m pip download --quiet --disable-pip-version-check --no-deps --no-binary kazoo --dest "$folder" kazoo==2.11.0
        tar -xzf "$folder/kazoo-2.11.0.tar.gz" -C "$folder"
    fi
    # Debian 12 has the source of the model's release. With lists of its own, apt leaves those of the system as they are.
    if [ ! -d "$folder/redis-7.0.15" ]; then
        # shellcheck disable=SC2016 # apt fills in these fields.
        apt-get indextargets --no-release-info --format 'deb-src $(REPO_URI) $(RELEASE) main' 'Release: bookworm' | sort -u > "$folder/sources.list"
        apt=(apt-get -qq -o Dir::Etc::SourceList="$folder/sources.list" -o Dir::Etc::SourceParts=- -o Dir::State::Lists="$folder/lists" -o Dir::Cache="$folder")
        "${apt[@]}" update
        (cd "$folder" && "${apt[@]}" source --download-only redis && tar -xzf redis_7.0.15.orig.tar.gz)
    fi
    for source in redis-7.0.15 kazoo-2.11.0; do
        run "$python" tests/real/suites.py "${source%-*}" --checkout "$folder/$source" --fencepost "$PROGRAM"
    done
}
