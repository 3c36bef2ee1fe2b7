//! Scripts read the JSON of `check` and `try`. Each file here lists the keys of one answer with their types.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use serde_json::Value;

use super::try_program::python_command;
use super::{json, line};

/// The path of each value in a JSON document with its type, such as `.cases[].name` and `string`.
///
/// Each path is there with `null` too: the runs decide whether a value is `null`, so it stands for any type.
fn shape(path: &str, value: &Value) -> BTreeSet<(String, &'static str)> {
    let (kind, mut all) = match value {
        Value::Null => ("null", BTreeSet::new()),
        Value::Bool(_) => ("boolean", BTreeSet::new()),
        Value::Number(_) => ("number", BTreeSet::new()),
        Value::String(_) => ("string", BTreeSet::new()),
        Value::Array(items) => {
            ("array", items.iter().flat_map(|item| shape(&format!("{path}[]"), item)).collect())
        }
        Value::Object(members) => {
            // These keys are the violations that the runs happened to show.
            let is_counts = path.ends_with(".violations");
            let inner = members.iter().flat_map(|(key, member)| {
                shape(&format!("{path}.{}", if is_counts { "*" } else { key }), member)
            });
            ("object", inner.collect())
        }
    };
    all.extend([(path.to_owned(), kind), (path.to_owned(), "null")]);
    all
}

/// Checks that an answer has each key of a list, with its type.
#[track_caller]
fn check_keys(name: &str, answer: &Value) {
    let file = format!("{}/tests/program/json_keys/{name}.txt", env!("CARGO_MANIFEST_DIR"));
    let (listed, now) = (fs::read_to_string(file).expect("a list"), shape("", answer));
    assert!(listed.contains(".level string\n"), "{name} lists no answer");
    let now = BTreeSet::from_iter(now.iter().map(|(path, kind)| format!("{path} {kind}")));
    let lost = Vec::from_iter(listed.lines().filter(|it| !now.contains(*it)));
    assert!(lost.is_empty(), "the answer has lost these keys of {name}: {lost:?}");
}

#[test]
fn the_answer_of_check_keeps_its_keys_and_their_types() {
    let now = json(&line("check redis-py --set timeout=10 --set work=2s --seeds 2 --format json"));
    check_keys("check", &now);
}

/// Runs `try` with two copies, in a folder that is relative to this crate.
fn tried(folder: &str, words: &str) -> Value {
    let words = format!("try --copies 2 --format json {words}");
    let mut command = python_command(&words.split_whitespace().collect::<Vec<_>>());
    command.current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder));
    json(&command.output().expect("starts"))
}

#[test]
fn the_answers_of_try_keep_their_keys_and_their_types() {
    let never = ["holder-killed", "holder-host-lost", "server-killed", "server-power-loss"];
    let never = never.map(|case| format!("{case}=never,")).concat() + "long-outage=never";
    for (name, options, own) in [
        ("run", "--faults pause --verify true", ""),
        ("seeds", "--seeds 4..6 --faults drop-connection,pause", "brief"),
        ("margins", &format!("--margins --stock 4 --assume {never}"), "lease=400"),
    ] {
        let mut now = tried("tests/program", &format!("{options} -- python3 -S worker.py {own}"));
        if name == "run" {
            // The list has the keys of a warning, and only this run has one.
            let idle = tried(
                ".",
                r"--faults none -- printf fencepost:\040acquired\nfencepost:\040relased\n",
            );
            now["warnings"] = idle["warnings"].clone();
        }
        check_keys(&format!("try-{name}"), &now);
    }
    let program = "env MINIMAL_REDIS=1 python3 -SB mistakes.py release-before-commit";
    let now = tried("../tests/real/gate", &format!("--repeat 1 --assume everyday -- {program}"));
    check_keys("try-assume", &now);
}
