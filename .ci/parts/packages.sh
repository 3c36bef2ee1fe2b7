# shellcheck shell=bash
# The parts that build fencepost as its users do, on their systems.

part-install() {
    run cargo test --no-run
    if cargo build -p first-look --color never 2>&1 | grep 'Compiling fencepost'; then
        echo "The first look and the tests build these crates twice. See examples/first-look/Cargo.toml." >&2
        return 1
    fi
    run .ci/package
    run .ci/install ${ALL:+--all}
}

# The command, the library and the first look compile for macOS and Windows without a warning. None of them runs.
part-ports() {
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

part-oldest-rust() {
    local folder
    folder=$(.ci/toolchain oldest-rust "rust=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)")
    PATH=$folder/bin:$PATH run cargo build --locked --target-dir target/oldest-rust -p fencepost -p fencepost-test -p first-look
}

# The workflow of a release builds all wheels, and optimises them.
part-release() { run .ci/release --unoptimised x86_64-unknown-linux-gnu; }

part-site() {
    local tools=target/node-tools
    rm -rf target/site
    run sim/site/build
    # The files of the scripts share their names, so only the whole scripts can be linted.
    npm install --silent --no-save --prefix "$tools" eslint@9 @eslint/js@9 globals@16
    NODE_PATH=$tools/node_modules run "$tools/node_modules/.bin/eslint" --config sim/site/eslint.config.cjs target/site/{lab,check,worker}.js
    run .ci/long --test browser -- --ignored site::
}
