//! Writes a trial for programs. The keys are those of a simulated run, and those that only a real program has.

use std::io;

use fencepost_check::GroupReport;
use fencepost_report::RunReport;
use fencepost_scenario::scenario::Scenario;
use fencepost_try_logic::checkers::collision::Collision;
use fencepost_try_logic::checkers::{Doubt, Evidence, Inconclusive};
use fencepost_try_logic::log::{CopyReport, End, Verification};
use fencepost_try_logic::time::Time;
use fencepost_world::judge::Level;
use serde::Serialize;

use crate::outcome::Trial;
use crate::saved::SavedPlan;
use crate::secrets::hidden_in_document;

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
    /// Remarks for the user besides the verdict. A pass has none.
    pub warnings: &'a [String],
    /// The further lines of the evidence of a pass.
    notes: &'a [String],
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
    /// What `--plan` needs to repeat the run. `null` unless the run has failed.
    plan: Option<SavedPlan>,
    evidence: &'a Evidence,
    /// The two requests that have lost data. `null` unless the shop or a replay has confirmed them.
    collision: Option<&'a Collision>,
    /// The last refusal or error of each copy, if a failure has no named mistake.
    refusals: &'a [String],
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
    let mut run = RunReport::new(&trial.scenario, &trial.outcome);
    // That reason is about one run of the built-in shop. The trial's level has the last word.
    run.untested = run.untested.filter(|_| trial.level() == Level::NotJudged);
    let report = TrialReport {
        run,
        level: trial.level(),
        groups: &trial.context.groups,
        warnings: &trial.warnings,
        notes: &trial.context.notes,
        doubts: &trial.doubts,
        verification: trial.verification.as_ref(),
        time: trial.time,
        date: trial.date().to_string(),
        time_reason: trial.time_reason.as_deref(),
        replays: trial.context.replays,
        repeats,
        never_began: trial.never_began.iter().map(|trouble| trouble.name()).collect(),
        inconclusive: &trial.inconclusive,
        end: trial.end,
        copies: &trial.copies,
        evidence: &trial.context.evidence,
        collision: trial.context.collision.as_ref(),
        refusals: &trial.context.refusals,
        simulated: simulated.map(Scenario::to_toml),
        plan: SavedPlan::of_failure(trial),
    };
    // A value has each key once: the trial's own keys take the place of those of its run.
    let text = serde_json::to_string_pretty(&serde_json::to_value(report)?)?;
    writeln!(out, "{}", hidden_in_document(&text))
}
