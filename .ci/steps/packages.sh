# shellcheck shell=bash
# The nightly steps that build fencepost as its users do, on their systems.

step-install() {
    run .ci/package
    run .ci/install "$(printf '%s\n' checkout git packages | own_share)"
}

# The README's commands, as a user runs them.
step-readme() {
    local log
    run cargo run -p first-look
    log=$(cargo test --no-run --color never 2>&1)
    if grep -E 'Compiling fencepost-(core|world|redis|zookeeper) ' <<< "$log"; then
        echo "The first look and the tests build these crates twice. See examples/first-look/Cargo.toml." >&2
        return 1
    fi
    run cargo test
    run cargo install --locked --root target/installed --target-dir target --path sim
    PATH=$PWD/target/installed/bin:$(.ci/venv readme redis 'psycopg[binary]==3.3.*')/bin:$PATH
    run .ci/manual commands readme --page README.md --fencepost target/installed/bin/fencepost
    cd examples/try || return
    run fencepost try --with postgres --assume everyday --setup 'python3 database.py setup' \
        --verify 'python3 database.py verify' -- python3 database.py token
}

# The command, the library and the first look compile for macOS and Windows without a warning. None of them runs.
step-ports() {
    local packages=(--locked --keep-going -p fencepost -p first-look)
    run refuse_unportable_files
    run .ci/with-cross actionlint
    run .ci/clean .ci/with-cross cargo-zigbuild check "${packages[@]}" --target aarch64-apple-darwin
    # Rust on Windows has this target by default. Microsoft's headers are not free, so the C code gets those of MinGW.
    CC_x86_64_pc_windows_msvc='cargo-zigbuild zig cc -- -target x86_64-windows-gnu' AR_x86_64_pc_windows_msvc='python-zig lib' \
        run .ci/clean .ci/with-cross cargo check "${packages[@]}" --target x86_64-pc-windows-msvc
}

refuse_unportable_files() {
    refuse() { [ -z "$2" ] || { printf '%s:\n%s\n' "$1" "$2" >&2 && false; }; }
    files=$(git -c core.quotePath=false ls-files)
    refuse 'Windows has no symbolic links by default; name the file by its own path' "$(git ls-files --stage | grep '^120000' | cut -f 2)"
    refuse 'Windows refuses these names' "$(grep -iE '[<>:"|?*\\]|[. ](/|$)|(^|/)(con|prn|aux|nul|com[0-9]|lpt[0-9])([./]|$)' <<< "$files")"
    refuse 'these names differ only in case' "$(sort --ignore-case <<< "$files" | uniq --ignore-case -D)"
    # Windows allows 260 characters, with the folder of the clone.
    refuse 'these paths have more than 160 characters' "$(grep -E '^.{161}' <<< "$files")"
    refuse 'git may change the line ends of these files; see .gitattributes' "$(git ls-files --eol | grep -vE 'attr/(-text|.*eol=lf)' | cut -f 2)"
}

step-oldest-rust() {
    local folder
    folder=$(.ci/toolchain oldest-rust "rust=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)")
    PATH=$folder/bin:$PATH run cargo build --locked --target-dir target/oldest-rust -p fencepost -p fencepost-test -p first-look
}

# Each shard builds one part of a release.
step-release() { run .ci/release "$(.ci/release --list | own_share)"; }

# Clippy under madsim with all features, rustdoc, each feature alone, and the fuzz targets.
step-lints() {
    run .ci/clean .ci/with-madsim cargo clippy --workspace --all-features --all-targets -- -D warnings
    RUSTDOCFLAGS="-D warnings" run cargo doc --workspace --no-deps --lib
    for feature in check lab serve try; do
        run .ci/clean cargo check -p fencepost --no-default-features --features "$feature"
    done
    # The fuzz targets are not linked here, so libFuzzer's C++ need not be compiled.
    CUSTOM_LIBFUZZER_PATH=/dev/null CARGO_PROFILE_DEV_DEBUG=false \
        run .ci/clean cargo check --manifest-path fuzz/Cargo.toml --target-dir target/fuzz
}

# Refuses a dependency with a licence that .ci/deny.toml does not allow, one without its notice, and one that no code uses.
step-dependencies() (
    PATH=$(.ci/toolchain dependencies cargo-deny=0.19.0 cargo-machete=0.9.1)/bin:$PATH
    run cargo deny --locked --workspace check --config .ci/deny.toml licenses
    run .ci/linked-licences --check
    # Only with the metadata does it see the dependencies of tests. Outside of the workspace, cargo would download crates for that.
    mapfile -t members < <(cargo tree --workspace --depth 0 --prefix none | sed -n 's|^[^(]*(\(.*\))$|\1/Cargo.toml|p')
    cargo machete --with-metadata "${members[@]}"
    cargo machete examples fuzz tests/real
)
