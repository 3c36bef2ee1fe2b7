//! The message of a claim that does not hold: the run, the smallest scenario with the same
//! violation, an HTML page, and the command that replays the run.

use std::fs;
use std::path::{Path, PathBuf};

use super::running::Running;
use crate::judge::ViolationKind;
use crate::report;
use crate::report::html::Besides;
use crate::scenario::{Outcome, Scenario};
use crate::shrink::{Shrink, Shrunk};
use crate::writing::words;

/// Describes a run that breaks a claim. `kind` is the violation that the claim is about, if any.
pub fn explain(scenario: &Scenario, outcome: &Outcome, kind: Option<ViolationKind>) -> String {
    let seed = outcome.run.seed;
    let text = format!("{}\n", report::text(scenario, outcome));
    let shrink = |kind| Shrink::new(scenario.clone(), seed).kind(kind).carry_out().ok().flatten();
    if let Some(shrunk) = kind.and_then(shrink) {
        return text + &smallest(&shrunk, seed);
    }
    let running = Running::here();
    let command = running.replay(seed);
    let page = Besides::of(scenario, outcome).page(scenario, outcome, Some(&command));
    text + &look_at(save(&running, scenario, seed, "html", &page)) + &replay(&running, seed)
}

/// Describes the smallest scenario with the same violation as the run under `seed`. The test itself
/// cannot run that scenario, so the function writes it to a file.
pub fn smallest(shrunk: &Shrunk, seed: u64) -> String {
    let Shrunk { scenario, outcome, mechanism, faults_before, .. } = shrunk;
    let (running, toml) = (Running::here(), scenario.to_toml());
    let page = Besides::of(scenario, outcome).page(scenario, outcome, None);
    let page = save(&running, scenario, seed, "html", &page);
    let file = save(&running, scenario, seed, "toml", &toml);
    let before = words::count(*faults_before as u64, "fault", "faults");
    format!(
        "The smallest run that fails in the same way ({before} → {}; cause: {mechanism}):\n\n{}\n{toml}\n{}{}{}",
        scenario.faults.len(),
        report::text(scenario, outcome),
        look_at(page),
        file.map(|file| run_again(scenario, &file)).unwrap_or_default(),
        replay(&running, seed),
    )
}

/// Returns the line with the command that runs the test with this seed.
pub fn replay(running: &Running, seed: u64) -> String {
    let vagueness = running.vagueness().map(|text| format!("\n        ({text})"));
    format!("replay: {}{}", running.replay(seed), vagueness.unwrap_or_default())
}

fn look_at(page: Result<PathBuf, String>) -> String {
    match page {
        Ok(path) => format!("look at: {}\n", path.display()),
        Err(problem) => format!("no page: {problem}\n"),
    }
}

/// Returns the line that says how to run a saved scenario.
fn run_again(scenario: &Scenario, file: &Path) -> String {
    let file = file.display();
    match scenario.has_own_code() {
        false => format!("smallest: fencepost run {file}\n"),
        true => {
            format!("smallest: {file} (read it with Scenario::read_toml, which adds your code)\n")
        }
    }
}

/// Saves a text in the target folder.
fn save(
    running: &Running,
    scenario: &Scenario,
    seed: u64,
    kind: &str,
    text: &str,
) -> Result<PathBuf, String> {
    let target = running.target_folder().ok_or("cannot find cargo's target folder")?;
    let folder = target.join("fencepost");
    let name = slug(&format!("{} {}", running.name(), scenario.title));
    let path = folder.join(format!("{name}-seed-{seed}.{kind}"));
    fs::create_dir_all(&folder)
        .and_then(|()| fs::write(&path, text))
        .map_err(|error| format!("{}: {error}", path.display()))?;
    Ok(path)
}

/// Converts a title to a file name.
fn slug(title: &str) -> String {
    let words = title.split(|letter: char| !letter.is_ascii_alphanumeric());
    let words: Vec<String> =
        words.filter(|word| !word.is_empty()).map(str::to_ascii_lowercase).take(24).collect();
    if words.is_empty() { "run".to_owned() } else { words.join("-") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn titles_make_names_of_files() {
        assert_eq!(slug("The holder that paused: 10 s!"), "the-holder-that-paused-10-s");
        assert_eq!(slug("../../etc/passwd"), "etc-passwd");
        assert_eq!(slug("锁"), "run");
    }
}
