//! Puts the scenarios under `seeds/` into the library, as lists of their names and texts.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

fn main() -> io::Result<()> {
    let variable = |name: &str| env::var_os(name).map(PathBuf::from).ok_or(io::ErrorKind::NotFound);
    let seeds = variable("CARGO_MANIFEST_DIR")?;
    fs::write(variable("OUT_DIR")?.join("corpus.rs"), corpus(&seeds)?)
}

/// Lists the scenarios by the name of their file. The folder of a file is its group.
fn corpus(seeds: &Path) -> io::Result<String> {
    println!("cargo::rerun-if-changed={}", seeds.display());
    let mut files = scenarios(seeds)?;
    // Each scenario is in a folder. The top has the manifest of this crate.
    files.retain(|file| file.parent() != Some(seeds));
    files.sort_by(|one, other| one.file_name().cmp(&other.file_name()));
    let mut lists =
        ["SCENARIOS", "HUNTS", "TASKS"].map(|it| format!("pub const {it}: &[Known] = &[\n"));
    for file in files {
        let name = file.file_stem().unwrap_or_default();
        let folder = file.parent().and_then(|folder| folder.strip_prefix(seeds).ok());
        let group = folder.unwrap_or(seeds).to_string_lossy().replace('\\', "/");
        let list = match group.as_str() {
            "hunts" => &mut lists[1],
            "tasks" => &mut lists[2],
            _ => &mut lists[0],
        };
        let _ = writeln!(
            list,
            "    Known {{ name: {name:?}, group: {group:?}, toml: include_str!({file:?}) }},"
        );
    }
    Ok(lists.map(|list| list + "];\n").concat())
}

/// The scenario files in a folder and in all folders below it.
fn scenarios(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in entries(folder)? {
        if entry.is_dir() {
            files.extend(scenarios(&entry)?);
        } else if entry.extension().is_some_and(|extension| extension == "toml") {
            files.push(entry);
        }
    }
    Ok(files)
}

fn entries(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut entries = entries.collect::<io::Result<Vec<_>>>()?;
    entries.sort();
    Ok(entries)
}
