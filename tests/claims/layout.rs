//! The folders of the repository show what each crate does.

use std::fs;
use std::path::{Path, PathBuf};

fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("a folder");
    entries.map(|entry| entry.expect("an entry").path()).collect()
}

/// Returns the `src` of each crate below a folder.
fn sources(folder: &Path) -> Vec<PathBuf> {
    let of = |inner: PathBuf| if inner.ends_with("src") { vec![inner] } else { sources(&inner) };
    let is_ours = |inner: &PathBuf| inner.is_dir() && !inner.ends_with("target");
    entries(folder).into_iter().filter(is_ours).flat_map(of).collect()
}

/// Whether `lib.rs` has only one module beside it, which is a folder.
fn has_wrapper(source: &Path) -> bool {
    let mut modules: Vec<PathBuf> = entries(source);
    modules.retain(|entry| !entry.ends_with("lib.rs"));
    modules.sort();
    match &modules[..] {
        [folder] => folder.join("mod.rs").is_file(),
        [folder, file] => *file == folder.with_extension("rs"),
        _ => false,
    }
}

#[test]
fn no_crate_wraps_its_modules_in_a_single_folder() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let all = ["faults", "models", "sim"].map(|top| sources(&root.join(top))).concat();
    assert!(all.iter().any(|source| source.ends_with("sim/try/runner/src")), "{all:?}");
    let wrapped: Vec<_> = all.iter().filter(|source| has_wrapper(source)).collect();
    assert!(wrapped.is_empty(), "move the modules directly into {wrapped:?}");
}
