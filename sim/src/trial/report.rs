//! Writes a trial for browsers and programs. The timeline is that of a simulated run; this file
//! adds what only a real program has.

use std::io;

use maud::{Markup, html};
use serde::Serialize;

use super::passwords::hidden_in_urls;
use super::text::{closing, ending, headline, replayed};
use super::{CopyReport, Doubt, End, Inconclusive, OutputLine, Time, Trial, Verification};
use crate::check::GroupReport;
use crate::judge::Level;
use crate::report::RunReport;
use crate::report::html::{self, Shown};
use crate::scenario::Scenario;
use crate::writing::words;

/// A page shows an output of so many lines at once.
const FEW_LINES: u64 = 40;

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
    /// The level of each group of faults. It is empty if the user has named the faults.
    pub groups: &'a [GroupReport],
    /// Remarks for the user besides the verdict.
    pub warnings: &'a [String],
    /// The reasons why the run could not have shown every failure.
    pub doubts: &'a [Doubt],
    /// The result of `--verify`. `null` without that option.
    pub verification: Option<&'a Verification>,
    pub time: Time,
    /// The date at which the copies started, such as `2025-01-01T00:00:00Z`.
    pub date: String,
    /// Why the run took real time, if the user has not asked for that.
    pub time_reason: Option<&'a str>,
    /// Whether a second run in virtual time had the same digest. `null` without such a run.
    pub replays: Option<bool>,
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
        groups: &trial.groups,
        warnings: &trial.warnings,
        doubts: &trial.doubts,
        verification: trial.verification.as_ref(),
        time: trial.time,
        date: trial.date.to_string(),
        time_reason: trial.time_reason.as_deref(),
        replays: trial.replays,
        repeats,
        never_began: trial.never_began.iter().map(|trouble| trouble.as_str()).collect(),
        inconclusive: &trial.inconclusive,
        end: trial.end,
        copies: &trial.copies,
        simulated: simulated.map(Scenario::to_toml),
    };
    // A value has each key once: the trial's own keys take the place of those of its run.
    let text = serde_json::to_string_pretty(&serde_json::to_value(report)?)?;
    writeln!(out, "{}", hidden_in_urls(&text))
}

/// Returns a page for a browser: the page of a run, with the output of the program.
pub fn page(
    trial: &Trial,
    repeats: Repeats,
    simulated: Option<&Scenario>,
    replay: Option<&str>,
) -> String {
    let shown = Shown { replay, ..Shown::new(&trial.scenario, &trial.outcome) };
    let claim = match &trial.verification {
        _ if trial.level() == Level::NotJudged => "Not judged".to_owned(),
        Some(verification) if !verification.passed => headline(trial).to_owned(),
        _ => html::claim(&trial.outcome),
    };
    let body = html! {
        h1 { (claim) }
        pre { (closing(trial)) }
        @if let Some((name, line)) = replayed(trial) { p { (name) ": " (line) } }
        @if repeats.runs > 1 && trial.replays != Some(true) {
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
    hidden_in_urls(&html::document(&format!("{claim} · {}", trial.scenario.title), &body))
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
