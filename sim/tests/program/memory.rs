//! A process that gets no more memory. `ulimit -v` sets the limit.
#![cfg(target_os = "linux")]

use std::fs;
use std::process::{Command, Output};

use super::{FENCEPOST, folder, path, stderr};

/// Room for the program, its threads and a history of some hundred megabytes.
const KIBIBYTES: u32 = 300_000;

fn limited(command: &str) -> Output {
    let file = folder(&format!("memory-{command}")).join("long.toml");
    let text = "title = \"A long sale\"\nduration = \"20h\"\n[backend]\nkind = \"redis\"\n\
                [lock]\nrecipe = \"set-nx\"\n[shop]\nstock = 1000000000\nbuyers = 30\n\
                [limits]\nevents = 100000000000\nmemory = \"64GiB\"\n";
    fs::write(&file, text).expect("writable");
    let script = format!("ulimit -v {KIBIBYTES} && exec \"$0\" \"$@\"");
    let arguments = ["-c", &script, FENCEPOST, command, path(&file)];
    Command::new("sh").args(arguments).output().expect("a shell")
}

#[test]
fn a_run_without_memory_ends_with_an_error_that_says_what_helps() {
    let output = limited("run");
    assert_eq!(output.status.code(), Some(2), "{}", stderr(&output));
    for part in ["seed 0 of ", "long.toml", "the process got no more memory", "duration = \""] {
        assert!(stderr(&output).contains(part), "{part}: {}", stderr(&output));
    }
}

#[test]
fn a_hunt_without_memory_ends_too_and_names_the_seed() {
    let output = limited("hunt");
    assert_eq!(output.status.code(), Some(2), "{}", stderr(&output));
    for part in ["the process got no more memory", "under seed 0", "`duration`"] {
        assert!(stderr(&output).contains(part), "{part}: {}", stderr(&output));
    }
}
