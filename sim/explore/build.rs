//! Chooses the tier of the tests: an optimised build has the second tier too.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var("PROFILE").is_ok_and(|profile| profile == "release") {
        println!("cargo::rustc-cfg=long_tests");
    }
}
