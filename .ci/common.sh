# shellcheck shell=bash
# What `.ci/run` and `.ci/nightly` share.

# A test that fails must not leave a snapshot in the sources.
export INSTA_UPDATE=no
# A fresh clone builds everything once, so incremental files would only cost time.
export CARGO_INCREMENTAL=0

# Prints a command, runs it, and prints its CPU time.
run() {
    printf '\n[minute %d] $ %s\n' $((SECONDS / 60)) "$*"
    (TIMEFORMAT='[%0U + %0S s of CPU time]' && time "$@")
}

# Installs the Debian packages that are missing.
install_packages() {
    local as_root=()
    dpkg --status "$@" > /dev/null 2>&1 && return
    [ "$(id -u)" = 0 ] || as_root=(sudo)
    "${as_root[@]}" apt-get update -qq
    "${as_root[@]}" apt-get install -y -qq "$@" > /dev/null
}

# Installs what `.ci/run` needs. Debian 12 has Redis 7.0.15, the release that the model follows.
install_tools() {
    install_packages postgresql procps python3-venv redis-server redis-tools shellcheck
    { cargo fmt --version && cargo clippy --version; } > /dev/null 2>&1 || rustup component add rustfmt clippy
    PATH=$PATH:$(.ci/toolchain nextest cargo-nextest)/bin
}
