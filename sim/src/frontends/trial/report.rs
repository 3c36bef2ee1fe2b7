//! Writes a trial for people, browsers and programs. The timeline is that of a simulated run; this file
//! adds what only a real program has.

use std::io;
use std::time::Duration;

use maud::{Markup, html};
use serde::Serialize;

use super::{CopyReport, End, Inconclusive, OutputLine, Trial, Trouble};
use crate::judge::{self, Hold, HoldEnd, Level};
use crate::report::RunReport;
use crate::report::html::{self, Shown};
use crate::scenario::Scenario;
use crate::writing::paint::label;
use crate::writing::words;

/// A page shows an output of so many lines at once.
const FEW_LINES: u64 = 40;

/// A copy that has the lock for this long at the end of a run will not give it back.
const LONG_HOLD: Duration = Duration::from_secs(5);

/// How often the same plan has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Repeats {
    /// The number of runs.
    pub runs: u32,
    /// The number of runs with a violation.
    pub failed: u32,
}

/// The output of `fencepost try --format json`: the keys of [`RunReport`], and some more.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct TrialReport<'a> {
    #[serde(flatten)]
    pub run: RunReport<'a>,
    /// How bad the result is.
    pub level: Level,
    /// What the user should know besides the verdict.
    pub warnings: &'a [String],
    pub repeats: Repeats,
    /// The names of the faults for which no moment came.
    pub never_began: Vec<&'static str>,
    /// The faults that began and say little about the lock.
    pub inconclusive: &'a [Inconclusive],
    /// The reason why the run ended.
    pub end: End,
    pub copies: &'a [CopyReport],
    /// A scenario file that shows the same failure in the simulator. `null` if there is none.
    pub simulated: Option<String>,
}

/// Writes a trial as an indented JSON object with a newline at its end.
///
/// # Errors
///
/// The errors of the writer.
pub fn json(
    trial: &Trial,
    repeats: Repeats,
    simulated: Option<&Scenario>,
    out: &mut (impl io::Write + ?Sized),
) -> io::Result<()> {
    let report = TrialReport {
        run: RunReport::new(&trial.scenario, &trial.outcome),
        level: trial.level(),
        warnings: &trial.warnings,
        repeats,
        never_began: trial.never_began.iter().map(|trouble| trouble.as_str()).collect(),
        inconclusive: &trial.inconclusive,
        end: trial.end,
        copies: &trial.copies,
        simulated: simulated.map(Scenario::to_toml),
    };
    // A value has each key once: the trial's own keys take the place of those of its run.
    serde_json::to_writer_pretty(&mut *out, &serde_json::to_value(report)?)?;
    out.write_all(b"\n")
}

/// Returns the lines below the timeline: the ends of the copies and the output of those that failed.
pub fn closing(trial: &Trial) -> String {
    let mut text = String::new();
    let mut add = |name: &str, line: &str| text += &format!("{}{line}\n", label(name));
    add("level", trial.level().as_str());
    let ended: Vec<String> = trial.copies.iter().map(ending).collect();
    add("copies", &ended.join("; "));
    let missing: Vec<&str> = trial.never_began.iter().copied().map(Trouble::as_str).collect();
    if !missing.is_empty() {
        add("missing", &format!("no moment came for: {}", missing.join(", ")));
    }
    for Inconclusive { fault, reason } in &trial.inconclusive {
        add("untested", &format!("{fault}: {reason}"));
    }
    for hold in never_released(trial) {
        let name = trial.outcome.run.history.name(hold.node);
        add("kept", &format!("{name} got {} at {} and never gave it back", hold.lock, hold.from));
    }
    if let Some(reason) = reason(trial.end) {
        add("end", reason);
    }
    for copy in trial.copies.iter().filter(|copy| copy.failed) {
        add("output", &format!("of {}:", copy.name));
        copy.last_lines().iter().for_each(|line| add("", line));
    }
    text
}

/// Returns the holds that lasted to the end while another copy waited.
fn never_released(trial: &Trial) -> Vec<Hold> {
    let waits = &trial.outcome.verdict.waits;
    let has_waited = waits.longest.is_some_and(|wait| !wait.is_granted && wait.length >= LONG_HOLD);
    let end = trial.outcome.run.history.end();
    let mut holds = judge::holds(&trial.outcome.run.history);
    holds.retain(|hold| {
        let is_long = end.saturating_since(hold.from) >= LONG_HOLD;
        has_waited && is_long && hold.ended_by == HoldEnd::Open
    });
    holds
}

fn ending(copy: &CopyReport) -> String {
    match &copy.ended {
        Some(status) => format!("{} ended with {status}", copy.name),
        None => format!("{} ran to the end", copy.name),
    }
}

const fn reason(end: End) -> Option<&'static str> {
    match end {
        End::Limit => Some("the time was up (`--limit`)"),
        End::Full => Some("the history was full, so the run is not complete"),
        _ => None,
    }
}

/// Returns a page for a browser: the page of a run, with the output of the program.
pub fn page(
    trial: &Trial,
    repeats: Repeats,
    simulated: Option<&Scenario>,
    replay: Option<&str>,
) -> String {
    let shown = Shown { replay, ..Shown::new(&trial.scenario, &trial.outcome) };
    let claim = html::claim(&trial.outcome);
    let body = html! {
        h1 { (claim) }
        @if repeats.runs > 1 {
            p { "The same plan failed in " (repeats.failed) " of " (repeats.runs) " runs." }
        }
        (html::sections(&[shown]))
        h2 { "Output of the program" }
        @for copy in &trial.copies { (output(copy)) }
        @if let Some(simulated) = simulated {
            h2 { "The same failure in the simulator" }
            p { "Save this as a file, and run " code { "fencepost run FILE" } "." }
            pre { (simulated.to_toml()) }
        }
    };
    html::document(&format!("{claim} · {}", trial.scenario.title), &body)
}

fn output(copy: &CopyReport) -> Markup {
    let lines = copy.output.len() as u64 + copy.more_lines;
    let left_out = copy.more_lines - copy.last_output.len() as u64;
    html! {
        details open[copy.failed || lines <= FEW_LINES] {
            summary { (ending(copy)) ", " (words::count(lines, "line", "lines")) }
            pre {
                @for line in &copy.output { (shown(line)) }
                @if left_out > 0 { "… " (words::count(left_out, "line", "lines")) " left out\n" }
                @for line in &copy.last_output { (shown(line)) }
            }
        }
    }
}

fn shown(line: &OutputLine) -> String {
    format!("{}.{:03}s  {}\n", line.at_ms / 1_000, line.at_ms % 1_000, line.text)
}
