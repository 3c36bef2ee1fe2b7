//! Imports point one way: the engine knows nothing of the analysis, and neither of them knows a front end.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

use std::fs;
use std::path::{Path, PathBuf};

/// The groups of `sim/src`, the lowest first.
const GROUPS: [&str; 3] = ["engine", "analysis", "frontends"];

fn folder(group: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src").join(group)
}

/// The modules of a group, by name.
fn modules(group: &str) -> Vec<String> {
    let entries = fs::read_dir(folder(group)).unwrap().map(|entry| entry.unwrap().path());
    let names = entries.map(|path| path.file_stem().unwrap().to_string_lossy().into_owned());
    names.filter(|name| !["mod", "main", "snapshots"].contains(&name.as_str())).collect()
}

fn sources(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        if entry.is_dir() {
            sources(&entry, found);
        } else if entry.extension().is_some_and(|extension| extension == "rs") {
            found.push(entry);
        }
    }
}

/// What a file imports, but for what its tests and its examples do.
fn code(file: &Path) -> String {
    let text = fs::read_to_string(file).unwrap();
    let own = text.split("#[cfg(test)]\nmod tests").next().unwrap();
    own.lines().filter(|line| !line.trim_start().starts_with("//")).collect::<Vec<_>>().join("\n")
}

#[test]
fn no_group_imports_from_one_above_it() {
    let mut upward = Vec::new();
    let mut imports = 0;
    for (place, group) in GROUPS.iter().enumerate() {
        let above: Vec<String> = GROUPS[place + 1..]
            .iter()
            .flat_map(|above| modules(above).into_iter().chain([(*above).to_owned()]))
            .collect();
        let mut files = Vec::new();
        sources(&folder(group), &mut files);
        for file in files.iter().filter(|file| !file.to_string_lossy().contains("test")) {
            let text = code(file);
            for import in text.split("crate::").skip(1) {
                imports += 1;
                let module =
                    import.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap();
                if above.iter().any(|one| one == module) {
                    upward.push(format!("{} imports crate::{module}", file.display()));
                }
            }
        }
    }
    assert!(imports > 100, "the test reads the imports: {imports}");
    assert!(upward.is_empty(), "{}", upward.join("\n"));
}

/// Where runs are judged and told, and nobody need know which product a server is of.
const NEUTRAL: [&str; 5] = [
    "analysis/judge",
    "analysis/story",
    "analysis/writing",
    "analysis/compare/quiet",
    "frontends/report",
];

/// How code names the notes, messages and types of a product.
const PRODUCTS: [&str; 15] = [
    "Note::Key",
    "Note::ReplicaOf",
    "Note::Promoted",
    "Note::Synced",
    "Note::Sentinel",
    "Note::Cluster",
    "Note::Znode",
    "Note::ZooKeeper",
    "Note::PostgreSql",
    "Message::Redis",
    "Message::ClusterBus",
    "Message::ZooKeeper",
    "models::postgresql",
    "models::redis",
    "models::zookeeper",
];

#[test]
fn what_judges_and_tells_runs_names_no_product() {
    let mut files = Vec::new();
    NEUTRAL.iter().for_each(|group| sources(&folder(group), &mut files));
    files.retain(|file| !file.to_string_lossy().contains("test"));
    files.retain(|file| PRODUCTS.iter().any(|product| code(file).contains(product)));
    // In this folder each product has a file of its own.
    let (products, others): (Vec<_>, Vec<_>) =
        files.iter().partition(|file| file.parent().unwrap().ends_with("telling/products"));
    assert!(products.len() > 1, "the test knows a product when it sees one: {products:?}");
    assert!(others.is_empty(), "{others:?}");
}
