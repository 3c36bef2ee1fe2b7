//! Chooses the tier of the tests: an optimised build has the second tier too.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var("OPT_LEVEL").is_ok_and(|level| level != "0") {
        println!("cargo::rustc-cfg=long_tests");
    }
}
