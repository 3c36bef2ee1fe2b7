//! The message of a claim that does not hold: the seed, the steps of the smallest run with the same violation, the
//! command that replays the failure, and an HTML page.

use std::fs;
use std::path::{Path, PathBuf};

use fencepost_timeline::words;
use fencepost_world::FaultOutcome;

use super::explained;
use super::running::Running;
use super::runs::Ran;
use super::{progress, story};
use crate::judge::ViolationKind;
use crate::report::html::Shown;
use crate::scenario::{Outcome, Scenario};
use fencepost_report::html;
use fencepost_scenario::shell;
use fencepost_scenario::shrink::{Shrink, Shrunk};
use xxhash_rust::xxh3::xxh3_64;

/// How a claim has come to a run.
#[derive(Clone, Copy, Debug)]
pub enum Origin {
    Seed(u64),
    /// A search always comes to the same run.
    Search,
}

impl Origin {
    fn in_words(self) -> String {
        match self {
            Self::Seed(seed) => format!("seed {seed}"),
            Self::Search => "the search".to_owned(),
        }
    }

    fn command(self, running: &Running) -> String {
        match self {
            Self::Seed(seed) => running.replay(seed),
            Self::Search => running.again(),
        }
    }
}

/// Fails the test because a run shows a violation. Names the run before it shrinks it.
#[track_caller]
pub fn violation(ran: &Ran, kind: ViolationKind, origin: Origin) -> ! {
    let Ran { scenario, outcome, .. } = ran;
    let run = format!("{} of \"{}\"", origin.in_words(), scenario.true_title());
    let what = match kind == Scenario::PANIC {
        true => format!("{run} panics"),
        false => format!("{} must never happen, but {run} shows it", story::name(scenario, kind)),
    };
    progress::say(&what);
    let shrunk =
        Shrink::new(scenario.clone(), outcome.run.seed).kind(kind).carry_out().ok().flatten();
    let steps = match &shrunk {
        Some(shrunk) => smallest(shrunk, origin),
        None => explain(scenario, outcome, Some(kind), origin),
    };
    let detail = outcome.verdict.first(kind).map_or("", |violation| &violation.detail);
    panic!("{what}: {detail}\n\n{}{steps}", ran.preface())
}

/// Describes a run. `kind` is the violation that the claim is about, if any.
pub fn explain(
    scenario: &Scenario,
    outcome: &Outcome,
    kind: Option<ViolationKind>,
    origin: Origin,
) -> String {
    let scenario = &scenario.clone().but(|s| s.title = scenario.true_title());
    let running = Running::here();
    let command = origin.command(&running);
    let page = html::page(&Shown { replay: Some(&command), ..Shown::new(scenario, outcome) });
    let mut page = look_at(save(&running, scenario, origin, "html", &page));
    let diagram = html::Diagram::of(scenario, outcome);
    let for_github = format!("```mermaid\n{}```\n", diagram.mermaid());
    let saved = save(&running, scenario, origin, "svg", &diagram.svg())
        .and_then(|_| save(&running, scenario, origin, "md", &for_github));
    if saved.is_ok() {
        page += "diagram: beside that page, as .svg, and as .md for GitHub\n";
    }
    format!("{}\n{}\n{page}", explained(scenario, outcome, kind), replay(origin))
}

/// Describes the smallest scenario with the same violation. The test itself cannot run that scenario, so the function
/// writes it to a file.
pub fn smallest(shrunk: &Shrunk, origin: Origin) -> String {
    let Shrunk { scenario, outcome, kind, .. } = shrunk;
    let scenario = &scenario.clone().but(|s| s.title = scenario.true_title());
    let test = shrunk.regression_test().but(|s| s.title.clone_from(&scenario.title));
    let file = save(&Running::here(), scenario, origin, "toml", &test.to_toml());
    // A fault can wait for a request that the smallest run has left out.
    let is_in_run = |it: &&FaultOutcome| it.fired || !scenario.is_own_sale();
    format!(
        "The smallest run that fails in the same way has {}:\n\n{}{}",
        words::count(outcome.run.faults.iter().filter(is_in_run).count() as u64, "fault", "faults"),
        explain(scenario, outcome, Some(*kind), origin),
        file.map(|file| run_again(scenario, &file)).unwrap_or_default(),
    )
}

/// Returns the line with the command that repeats the failure.
pub fn replay(origin: Origin) -> String {
    let running = Running::here();
    let vagueness = running.vagueness().map(|text| format!("\n        ({text})"));
    format!("replay: {}{}", origin.command(&running), vagueness.unwrap_or_default())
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
        false => format!("smallest: fencepost run {}\n", shell::quote(&file.to_string())),
        true => {
            format!("smallest: {file} (read it with Scenario::read_toml, which adds your code)\n")
        }
    }
}

/// Saves a text in the target folder.
fn save(
    running: &Running,
    scenario: &Scenario,
    origin: Origin,
    kind: &str,
    text: &str,
) -> Result<PathBuf, String> {
    let target = running.target_folder().ok_or("cannot find cargo's target folder")?;
    let folder = target.join("fencepost");
    let path = folder.join(format!("{}.{kind}", file_stem(running, scenario, origin)));
    fs::create_dir_all(&folder)
        .and_then(|()| fs::write(&path, text))
        .map_err(|error| format!("{}: {error}", path.display()))?;
    Ok(path)
}

/// The words of a file name are shortened and only ASCII, so a hash keeps the files of two tests apart.
pub(super) fn file_stem(running: &Running, scenario: &Scenario, origin: Origin) -> String {
    // A test on a thread of its own has no name, so its scenario has to tell it from the others.
    let unnamed = running.vagueness().map(|_| scenario.to_toml()).unwrap_or_default();
    let identity = format!("{}\n{}\n{unnamed}", running.identity(), scenario.title);
    let hash = xxh3_64(identity.as_bytes()) >> 24;
    let name = slug(&format!("{} {}", running.name(), scenario.title));
    format!("{name}-{hash:010x}-{}", slug(&origin.in_words()))
}

/// Converts a title to a file name.
fn slug(title: &str) -> String {
    let words = title.split(|letter: char| !letter.is_ascii_alphanumeric());
    let words: Vec<String> =
        words.filter(|word| !word.is_empty()).map(str::to_ascii_lowercase).take(24).collect();
    let mut slug = if words.is_empty() { "run".to_owned() } else { words.join("-") };
    // File systems allow 255 bytes.
    slug.truncate(180);
    slug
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
