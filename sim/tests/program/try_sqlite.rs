//! `fencepost try` on programs that take no lock, and keep their data in files.

use std::fs;
use std::path::Path;

use fencepost_scale::first;
use serde_json::Value;

use super::folder;
use super::try_plans::answer;
use super::try_program::python_command;

/// Tries a design of `till.py`.
fn till(options: &str, design: &str) -> Value {
    let folder = folder(&format!("till/{design} {options}").replace(' ', "_"));
    fs::write(folder.join("till.py"), include_str!("till.py")).expect("a folder");
    let plan = include_str!("../stored/plans-0.2.0/files.json");
    fs::write(folder.join("stored.json"), plan).expect("a folder");
    let program = |command: &str| format!("python3 -SB till.py {command} {design}");
    let mut command = python_command(&["try", "--copies=2", "--repeat=1", "--format=json"]);
    command.args(options.split_whitespace());
    command.args(["setup", "verify"].map(|it| format!("--{it}={}", program(it))));
    command.arg("--").args(program("work").split_whitespace());
    let gate = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/real/gate");
    answer(command.env("PYTHONPATH", gate).current_dir(folder))
}

#[test]
fn a_verify_passes_only_if_it_reads_a_table_of_sqlite_that_the_copies_wrote() {
    for storage in ["", "wal killed mmap"] {
        let report = till("--faults none", &format!("cache {storage}"));
        assert_eq!(report["level"], "holds", "{storage}: {report:#}");
        let report = till("--faults none", &format!("cache {storage} archive"));
        let cause = report["doubts"][0]["cause"].to_string();
        assert!(cause.contains("read nothing that the copies wrote"), "{storage}: {report:#}");
    }
}

#[test]
fn a_correct_program_passes_whatever_it_uses_set_nx_for() {
    for design in first(1, ["idempotency", "cache wal", "rate-limit"]) {
        let report = till("", design);
        assert_eq!(report["level"], "holds", "{design}: {report:#}");
        assert_eq!(report["warnings"].to_string(), "[]");
    }
}

#[test]
fn a_fault_comes_between_two_transactions_and_names_no_mistake() {
    for (options, design) in first(
        1,
        [
            ("--assume everyday", "cache lost-update"),
            ("--assume everyday", "rate-limit wal last-item"),
            ("--assume everyday", "cache no-transaction"),
            ("--faults pause", "idempotency repeats"),
        ],
    ) {
        let report = till(options, design);
        assert_eq!(report["level"], "loses-data", "{design}: {report:#}");
        assert_eq!(report["collision"], Value::Null, "{design}: {report:#}");
    }
}

#[test]
fn a_stored_plan_with_a_fault_between_two_transactions_fails_only_before_the_fix() {
    for (design, level) in [("cache lost-update", "loses-data"), ("cache", "holds")] {
        let report = till("--plan stored.json", design);
        assert_eq!(report["level"], level, "{design}: {report:#}");
    }
}
