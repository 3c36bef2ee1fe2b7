//! Puts the scenarios under `seeds/` into the program: a list of their names and texts, for `corpus.rs`. Also
//! chooses the tier of the tests.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

fn main() -> io::Result<()> {
    let variable = |name: &str| env::var_os(name).map(PathBuf::from).ok_or(io::ErrorKind::NotFound);
    let seeds = variable("CARGO_MANIFEST_DIR")?.join("seeds");
    // An optimised build has the second tier of tests too.
    if env::var("OPT_LEVEL").is_ok_and(|level| level != "0") {
        println!("cargo::rustc-cfg=long_tests");
    }
    let mut list = String::new();
    let folders = [
        ("SCENARIOS", seeds.clone()),
        ("HUNTS", seeds.join("hunts")),
        ("TASKS", seeds.join("tasks")),
    ];
    for (constant, folder) in folders {
        println!("cargo::rerun-if-changed={}", folder.display());
        let _ = writeln!(list, "const {constant}: &[Known] = &[");
        for file in scenarios(&folder)? {
            let name = file.file_stem().unwrap_or_default();
            let _ = writeln!(list, "    Known {{ name: {name:?}, toml: include_str!({file:?}) }},");
        }
        let _ = writeln!(list, "];");
    }
    fs::write(variable("OUT_DIR")?.join("corpus.rs"), list)
}

/// The scenario files of a folder, by name.
fn scenarios(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let files =
        fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>();
    let mut files: Vec<PathBuf> = files?;
    files.retain(|file| file.extension().is_some_and(|extension| extension == "toml"));
    files.sort();
    Ok(files)
}
