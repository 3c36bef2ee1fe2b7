# shellcheck shell=bash
# What the parts need.

# The tests against live servers need Redis 7.0.15 and ZooKeeper 3.8.0, which Debian 12 has.
tools() {
    local as_root=() packages=(chromium chromium-driver libcurator-recipes-java mariadb-client-core mariadb-server-core postgresql
        python3-venv redis-server redis-tools ruby-activerecord ruby-pg shellcheck zookeeper)
    for it in curl:curl go:golang-go javac:default-jdk-headless mvn:maven ps:procps tclsh:tcl unzip:unzip npm:npm; do
        command -v "${it%:*}" > /dev/null || packages+=("${it#*:}")
    done
    if ! dpkg --status "${packages[@]}" > /dev/null 2>&1; then
        [ "$(id -u)" = 0 ] || as_root=(sudo)
        "${as_root[@]}" apt-get update -qq
        "${as_root[@]}" apt-get install -y -qq "${packages[@]}" > /dev/null
    fi
    if ! cargo fmt --version > /dev/null 2>&1 || ! cargo clippy --version > /dev/null 2>&1; then
        rustup component add rustfmt clippy
    fi
}

# Runs a script of tests/real with the libraries and servers of the real programs.
real() { run .ci/with-programs python "tests/real/$1" "${@:2}"; }
