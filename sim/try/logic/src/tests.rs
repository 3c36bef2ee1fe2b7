//! The files of this crate import each other in one direction.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// Checks the files and folders of one folder, which name each other with this prefix, and then each inner folder.
/// Returns the code of them all, without comments and tests.
fn code_without_cycle(folder: &Path, prefix: &str) -> String {
    let mut code = BTreeMap::new();
    for path in fs::read_dir(folder).unwrap().map(|it| it.unwrap().path()) {
        let name = path.file_stem().unwrap().to_str().unwrap().to_owned();
        let text = match name.as_str() {
            "tests" | "testing" => continue,
            _ if path.is_dir() => code_without_cycle(&path, "super::"),
            _ => fs::read_to_string(&path).unwrap(),
        };
        let lines = text.lines().take_while(|it| *it != "mod tests {");
        let lines = lines.filter(|it| !it.trim_start().starts_with("//"));
        code.insert(name, lines.map(|it| format!("{it}\n")).collect::<String>());
    }
    let imports = |from: &str, to: &str| {
        let lists = code[from].split(prefix).skip(1).filter_map(|it| it.strip_prefix('{'));
        let mut listed = lists.flat_map(|it| it.split(';').next().unwrap().split(['}', ',']));
        let mut paths = code[from].split(prefix).skip(1).chain(&mut listed);
        paths.any(|it| {
            it.trim_start().split(|c: char| c != '_' && !c.is_alphanumeric()).next() == Some(to)
        })
    };
    let mut left = BTreeSet::from_iter(code.keys());
    while let Some(&leaf) =
        left.iter().find(|one| !left.iter().any(|it| it != *one && imports(one, it)))
    {
        left.remove(leaf);
    }
    assert!(left.is_empty(), "{} has a cycle among {left:?}", folder.display());
    code.into_values().collect()
}

#[test]
fn no_module_is_part_of_an_import_cycle() {
    code_without_cycle(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src"), "crate::");
}
