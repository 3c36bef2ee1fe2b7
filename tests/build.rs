//! Writes a test for each scenario of the corpus.

use std::path::Path;
use std::{env, fs, io};

use fencepost_corpus::SCENARIOS;

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=build.rs");
    let mut tests = String::new();
    for name in SCENARIOS.iter().map(|it| it.name) {
        let test = name.replace(|it: char| !it.is_ascii_alphanumeric(), "_");
        tests += &format!(
            "#[test] fn {test}() {{ shows_what_it_says_and_looks_as_it_did({name:?}) }}\n"
        );
    }
    let folder = env::var_os("OUT_DIR").ok_or(io::ErrorKind::NotFound)?;
    fs::write(Path::new(&folder).join("corpus.rs"), tests)
}
