# shellcheck shell=bash
# The parts that read the code and run none of it.

part-clippy() {
    run cargo fmt --check
    run .ci/clean cargo clippy --all-targets -- -D warnings
}

part-lints() {
    run .ci/clean .ci/with-madsim cargo clippy --workspace --all-features --all-targets -- -D warnings
    RUSTDOCFLAGS="-D warnings" run cargo doc --no-deps --lib
    [ "$ALL" ] || return 0
    for feature in check lab serve try; do
        run .ci/clean cargo check -p fencepost --no-default-features --features "$feature"
    done
    # The fuzz targets are not linked here, so libFuzzer's C++ need not be compiled.
    CUSTOM_LIBFUZZER_PATH=/dev/null CARGO_PROFILE_DEV_DEBUG=false \
        run .ci/clean cargo check --manifest-path fuzz/Cargo.toml --target-dir target/fuzz
}

part-scripts() {
    run lint_scripts
    run refuse_unknown_slow_tests
}

# Lints every script, and checks the types of those in Python that are not tests.
lint_scripts() {
    # These scripts are older than the check that they fail. No script may join these lists.
    unlinted=(examples/hunt-at-scale/gnu-parallel.sh models/redis/measure/failover.py)
    untyped=(examples/try/redis_py.py models/databases/rows/measure/postgres.py models/redis/measure/empty_disk.py
        models/zookeeper/measure/{empty_disks,ensemble,timings}.py)
    files=$(git ls-files --cached --others --exclude-standard)
    python=() typed=() shell=()
    while read -r file; do
        [[ -f $file && " ${unlinted[*]} " != *" $file "* ]] || continue
        read -r -n 100 first_line < "$file" || true
        if [[ $file == *.py || $first_line == \#!*python* ]]; then
            python+=("$file")
            [[ /$file == */tests/* || " ${untyped[*]} " == *" $file "* ]] || typed+=("$file")
        elif [[ $file == *.sh || $first_line == \#!*sh ]]; then
            shell+=("$file")
        elif [[ $file == *.js || $file == *.mjs ]]; then
            node --check "$file"
        fi
    done <<< "$files"

    tools=$(.ci/venv lints 'ruff==0.14.*' 'mypy==1.18.*')
    "$tools/bin/ruff" check --no-cache --target-version py310 "${python[@]}"
    # One by one, since all drivers have the same name.
    for file in "${typed[@]}"; do
        "$tools/bin/mypy" --cache-dir "$tools/cache" --disallow-untyped-defs --ignore-missing-imports --follow-imports silent \
            --disable-error-code import-untyped --no-error-summary "$file"
    done
    shellcheck "${shell[@]}"
    echo "scripts: ${#python[@]} in Python, ${#shell[@]} for a shell"
}

# Refuses a dependency with a licence that .ci/deny.toml does not allow, one without its notice, and one that no code uses.
part-dependencies() (
    PATH=$(.ci/toolchain dependencies cargo-deny=0.19.0 cargo-machete=0.9.1)/bin:$PATH
    run cargo deny --locked --workspace check --config .ci/deny.toml licenses
    run .ci/linked-licences --check
    # Only with the metadata does it see the dependencies of tests. Outside of the workspace, cargo would download crates for that.
    mapfile -t members < <(cargo tree --workspace --depth 0 --prefix none | sed -n 's|^[^(]*(\(.*\))$|\1/Cargo.toml|p')
    cargo machete --with-metadata "${members[@]}"
    cargo machete examples fuzz tests/real
)

part-benches() { run cargo build --bench '*'; }
