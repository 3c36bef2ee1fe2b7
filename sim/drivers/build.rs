//! Puts the files of each driver into the library.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

fn main() -> io::Result<()> {
    let variable = |name: &str| env::var_os(name).map(PathBuf::from).ok_or(io::ErrorKind::NotFound);
    let drivers = drivers(&variable("CARGO_MANIFEST_DIR")?)?;
    fs::write(variable("OUT_DIR")?.join("drivers.rs"), drivers)
}

fn drivers(folder: &Path) -> io::Result<String> {
    println!("cargo::rerun-if-changed={}", folder.display());
    let mut list = "pub const FOLDERS: &[Folder] = &[\n".to_owned();
    for driver in entries(folder)? {
        let (settings, recorded) = (driver.join("driver.toml"), driver.join("recorded.json"));
        // The recorder needs the program before a new driver has a recording.
        if !recorded.exists() {
            continue;
        }
        let text = fs::read_to_string(&settings)?;
        let program = text.lines().find_map(|line| line.strip_prefix("program = "));
        let program = driver.join(program.unwrap_or_default().trim_matches('"'));
        let lock = driver.file_name().unwrap_or_default();
        let _ = writeln!(
            list,
            "    Folder {{ lock: {lock:?}, settings: include_str!({settings:?}), \
             program: include_str!({program:?}), recorded: include_str!({recorded:?}) }},"
        );
    }
    Ok(list + "];\n")
}

fn entries(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut entries = entries.collect::<io::Result<Vec<_>>>()?;
    entries.sort();
    Ok(entries)
}
