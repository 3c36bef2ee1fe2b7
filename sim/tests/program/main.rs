//! The program `fencepost` as scripts see it: exit codes, formats, files.

mod check;
mod cli;
mod compare;
mod config_files;
mod counterfactual;
mod exhaust;
mod gates;
mod hunt;
mod json_keys;
mod lab;
mod levels;
mod likelihood;
mod master;
mod memory;
mod merge;
mod names;
mod new;
mod redis_stock;
mod scenario_files;
mod settings;
mod shrink;
mod stored;
mod stored_files;
mod try_application;
mod try_defaults;
mod try_files;
mod try_inconclusive;
mod try_outside;
mod try_own_doing;
mod try_plans;
mod try_program;
mod try_search;
mod try_sqlite;
mod untested_settings;
mod virtual_time;
mod waits;
mod words;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use serde_json::Value;

const FENCEPOST: &str = env!("CARGO_BIN_EXE_fencepost");

fn command(arguments: &[&str]) -> Command {
    let mut command = Command::new(FENCEPOST);
    command.args(arguments);
    command
}

fn fencepost(arguments: &[&str]) -> Output {
    command(arguments).output().expect("starts")
}

/// A scenario of the corpus.
fn seed(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../seeds").join(name)
}

/// The path of a scenario that only these tests use.
fn input(name: &str) -> String {
    format!("{}/tests/program/scenarios/{name}.toml", env!("CARGO_MANIFEST_DIR"))
}

/// Runs a command line that needs no quotes, but for the path in `file`. It stands in for `FILE`.
fn with_file(line: &str, file: &str) -> Output {
    let words = line.split_whitespace().map(|word| if word == "FILE" { file } else { word });
    fencepost(&words.collect::<Vec<_>>())
}

fn line(line: &str) -> Output {
    with_file(line, "")
}

/// An empty folder of the test's own, under the target directory.
fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).expect("a folder");
    folder
}

fn path(file: &Path) -> &str {
    file.to_str().expect("UTF-8")
}

fn stdout(output: &Output) -> &str {
    std::str::from_utf8(&output.stdout).expect("UTF-8")
}

fn stderr(output: &Output) -> &str {
    std::str::from_utf8(&output.stderr).expect("UTF-8")
}

/// On standard output, and on the other.
fn said(output: &Output) -> (&str, &str) {
    (stdout(output), stderr(output))
}

fn json(output: &Output) -> Value {
    serde_json::from_slice(&output.stdout)
        .unwrap_or_else(|error| panic!("{error}: {} {}", stdout(output), stderr(output)))
}
