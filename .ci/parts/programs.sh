# shellcheck shell=bash
# The parts that run real programs, with `fencepost try` or against `fencepost serve`.

part-try-core() {
    local python
    python=$(.ci/venv core redis kazoo pottery 'psycopg2-binary==2.9.*')/bin/python
    run "$python" tests/real/four_systems.py "$PROGRAM" --core
}

sampled() {
    local some=()
    [ "$ALL" ] || some=(--sample "$FENCEPOST_SAMPLE")
    real "$@" "${some[@]}"
}

part-try-examples() { sampled try_examples.py --fencepost "$PROGRAM"; }

part-try-faults() { sampled four_systems.py "$PROGRAM"; }

part-try-replays() {
    local replays=3
    [ "$ALL" ] || replays=2
    real replays.py --fencepost "$PROGRAM" --times "$replays"
}

part-try-programs() {
    real random_programs "$PROGRAM" --reports
    real random_programs "$PROGRAM" correct
}

part-try-hard() { sampled random_programs "$PROGRAM" hard; }

part-try-systems() { real random_programs "$PROGRAM" wide; }

part-try-databases() {
    local always=(example pool mariadb outside own-servers batch logins-postgres leftovers rolled-back secret-columns)
    # Most of these take less than a minute.
    local others=(logins-mysql etcd consul mysql replays-etcd environment one-date worker-advisory mariadb-patient host-lost statement-fails
        statement-unsynced statement-last-piece replays-postgres oscar logins-mariadb logins-careless orm configuration)
    local databases=()
    if [ -z "$ALL" ]; then
        mapfile -t databases < <(printf '%s\n' "${others[@]}" | sample 3)
        databases+=("${always[@]}")
    fi
    real databases --fencepost "$PROGRAM" "${databases[@]}"
}

part-try-fixes() {
    local suites=(cures compiled-cures pairs) seeds=10
    if [ -z "$ALL" ]; then
        mapfile -t suites < <(printf '%s\n' "${suites[@]}" | sample 1)
        seeds=1
    fi
    real orm_versions.py
    real cures "$PROGRAM" 'last item'
    real cures "$PROGRAM" failover
    real flash_sales.py "$PROGRAM"
    for suite in "${suites[@]}"; do
        case $suite in
            cures) real cures "$PROGRAM" ;;
            compiled-cures) real compiled_cures "$PROGRAM" ${ALL:+--run} ;;
            pairs) real pairs.py --fencepost "$PROGRAM" --seeds "$seeds" ;;
        esac
    done
}

part-known-results() {
    real record --check
    real known_results --check
    real known_results --fencepost "$PROGRAM" --sample "$FENCEPOST_SAMPLE"
}

# All known results take about 8 hours of CPU time.
for share in {1..8}; do
    eval "part-known-results-$share() { real known_results --fencepost \"\$PROGRAM\" --part $share/8; }"
done

part-random-programs() {
    real random_programs "$PROGRAM" march 200 --fixes
    real random_programs "$PROGRAM" march 140 --kinds outages services --hunts
    real random_programs "$PROGRAM" march 44 --kinds stocks
}

part-cures() { real compiled_cures "$PROGRAM" --try; }

# Tests `fencepost-test` from a package outside of the workspace.
part-unchanged-code() (
    PATH=$PATH:$(.ci/toolchain nextest cargo-nextest)/bin
    export FENCEPOST=$PROGRAM CARGO_TARGET_DIR=$PWD/target/tokio-shop INSTA_UPDATE=no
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
part-clients() {
    local python
    python=(run .ci/with-programs "$(.ci/venv clients --requirement tests/real/requirements.txt)/bin/python")
    "${python[@]}" tests/real/clients.py --fencepost "$PROGRAM" --beside-real
    "${python[@]}" tests/real/anomalies.py --fencepost "$PROGRAM"
    for library in node-redlock redis-py; do "${python[@]}" tests/real/libraries.py "$library"; done
    "${python[@]}" tests/real/commands
    for experiment in proxy cut stale; do "${python[@]}" tests/real/curator_orphan.py "$experiment"; done
}

# Runs Redis's own tests and kazoo's against `fencepost serve`.
part-suites() {
    local python apt folder=$PWD/target/suites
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
