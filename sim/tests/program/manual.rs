//! The manual's examples: every command in a `sh` block of a page works as it is written there.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

fn pages() -> Vec<PathBuf> {
    let checkout = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let docs = fs::read_dir(checkout.join("docs")).expect("the manual");
    let docs = docs.map(|entry| entry.expect("a page").path());
    let pages = docs.filter(|path| path.extension().is_some_and(|extension| extension == "md"));
    pages.chain([checkout.join("README.md")]).collect()
}

/// The `fencepost` commands of a page, each with the exit codes that its comment promises: 0 without one.
fn commands(page: &str) -> Vec<(&str, Vec<i32>)> {
    let blocks =
        page.split("```sh\n").skip(1).map(|rest| rest.split("```").next().unwrap_or_default());
    let lines = blocks.flat_map(str::lines).filter(|line| line.starts_with("fencepost "));
    lines
        .map(|line| {
            let (command, comment) = line.split_once('#').unwrap_or((line, ""));
            let codes = comment.split_once("exit code").map_or("0", |(_, codes)| codes);
            let codes = codes.split_whitespace().filter_map(|word| word.parse().ok()).collect();
            (command.trim(), codes)
        })
        .collect()
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn every_command_in_the_manual_does_what_the_page_says() {
    let mut run = 0;
    for path in pages() {
        let page = fs::read_to_string(&path).unwrap();
        let folder = std::env::temp_dir().join(format!("fencepost-manual-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        // One after the other in one folder: later commands use what earlier ones have written.
        for (command, codes) in commands(&page) {
            let words = shlex::split(command.strip_prefix("fencepost").unwrap()).unwrap();
            let output =
                Command::new(super::FENCEPOST).args(words).current_dir(&folder).output().unwrap();
            let said = String::from_utf8_lossy(&output.stderr);
            let code = output.status.code().unwrap();
            assert!(
                codes.contains(&code),
                "{}: {command}: exit code {code}: {said}",
                path.display()
            );
            run += 1;
        }
        fs::remove_dir_all(&folder).unwrap();
    }
    assert!(run > 15, "the test finds the commands: {run}");
}
