//! Runs a saved plan.

use std::sync::Arc;

use fencepost_search::{Limits, Phase};
use fencepost_wire::Purpose;

use super::answer::Answer;
use super::progress::Progress;
use super::relevance::moments_of;
use super::runner::{self, RunError, Runner, run_unless_stopped};
use super::search::Search;
use super::tried::doubt_of;
use super::verdict::smallest;
use crate::check::{Doubt, doubt, has_nothing_to_judge};
use crate::log::{Log, Made};
use crate::plan::{Attempt, Baseline, Faults, Moment, Plan, Series, Writes};
use crate::settings::Settings;

const GONE: &str = "The failure of the saved plan did not come again.";

/// How a search has measured the program. A plan file has this in the place of the measurements.
#[derive(Clone, Debug, Default)]
pub struct Measuring {
    /// The stock of the run without faults.
    pub stock: u64,
    /// See [`Baseline::is_scheduled`].
    pub keeps_schedule: bool,
    pub needs_lease: bool,
    /// The item of each attempt, as a place among [`Baseline::like_moments`].
    pub items: Vec<Option<usize>>,
}

impl Measuring {
    pub fn of(plan: &Plan, stock: u64) -> Self {
        let Some(Series { attempts, baseline, .. }) = plan.series() else {
            return Self { stock, ..Self::default() };
        };
        let item = |Attempt { moment, .. }: &Attempt| {
            let is_it = |it: &Moment| {
                (&it.item, &it.value, &it.work) == (&moment.item, &moment.value, &moment.work)
            };
            moment.item.as_ref().map(|_| baseline.like_moments(moment).position(is_it).unwrap_or(0))
        };
        Self {
            stock,
            keeps_schedule: baseline.is_scheduled,
            needs_lease: baseline.real_lease.is_some(),
            items: attempts.iter().map(item).collect(),
        }
    }
}

/// Measures the program in a run without faults, and then runs a plan that lacks these measurements.
pub fn measure_and_replay(
    runner: &dyn Runner,
    plan: &Plan,
    how: &Measuring,
) -> Result<Answer, RunError> {
    if matches!(plan.faults, Faults::None) {
        return replay(runner, plan);
    }
    let first = runner::run(runner, &Plan { stock: how.stock, ..plan.with(Faults::None) })?;
    // The named faults of a search also follow a first run with a lesser failure.
    let has_failed = first.findings.has_failed && plan.series().is_some();
    if has_failed || has_nothing_to_judge(&first.log) || runner.is_stopped() {
        return Ok(Answer::of(Arc::new(first), runner.settings()));
    }
    let mut plan = Plan { reading: first.log.plan.reading.clone(), ..plan.clone() };
    if let Faults::AtMoments(series) = &mut plan.faults {
        let mut search = Search::new(runner, &first, Limits::default(), false);
        Arc::make_mut(&mut search.baseline).is_scheduled = how.keeps_schedule;
        if how.needs_lease {
            search.measure_lease()?;
        }
        for (Attempt { moment, .. }, place) in series.attempts.iter_mut().zip(&how.items) {
            if let Some(like) =
                place.and_then(|it| search.baseline.like_moments(moment).nth(it).cloned())
            {
                (moment.item, moment.value, moment.work) = (like.item, like.value, like.work);
            }
        }
        series.baseline = search.baseline;
    }
    // In a changed program, the place of an item may stand for another one.
    let of_item = how.items.iter().rposition(Option::is_some).map(|it| &plan.attempts()[it]);
    answer(runner, &plan, of_item)
}

/// Returns the answer for the run of a saved plan. A pass counts only if each of its attempts could have done harm.
pub fn replay(runner: &dyn Runner, plan: &Plan) -> Result<Answer, RunError> {
    answer(runner, plan, None)
}

/// `unsure` is an attempt that may miss its step without a sign.
fn answer(runner: &dyn Runner, plan: &Plan, unsure: Option<&Attempt>) -> Result<Answer, RunError> {
    let (mut run, settings) = (runner::run(runner, plan)?, runner.settings());
    if let Some(renewed) = with_new_writes(runner, &run.log)? {
        run = runner::run(runner, &renewed)?;
    }
    let run = Arc::new(run);
    let (mut answer, log) = (Answer::of(run.clone(), settings), &run.log);
    let attempts = log.plan.attempts().iter().enumerate();
    // The run of the failure has ended before the others.
    for (entry, attempt) in
        attempts.filter(|it| it.1.began_after.is_some() && !run.findings.has_failed)
    {
        answer.doubts.extend(match log.made.iter().rfind(|it| it.entry == entry) {
            Some(made) if made.has_target() => weakness(made, settings, log),
            _ => Some(never_came(attempt)),
        });
    }
    let is_timed = |it: &&Attempt| it.began_after.is_some() && !it.moment.delay.is_zero();
    if let Some(timed) =
        plan.attempts().iter().rfind(is_timed).or(unsure).filter(|_| !run.findings.has_failed)
    {
        answer = at_all_moments(runner, plan, timed, answer)?;
    }
    let has_passed =
        !answer.run.findings.has_failed && answer.doubts.is_empty() && !runner.is_stopped();
    answer.causes.extend(has_passed.then(|| GONE.to_owned()));
    Ok(answer)
}

/// A fix may change the writes by which the plan knows an order. The copies then only seem to have stopped.
fn with_new_writes(runner: &dyn Runner, log: &Log) -> Result<Option<Plan>, RunError> {
    let has_stopped = log.made.iter().any(|it| it.aftermath.has_stopped);
    let is_outdated = |it: &&Series| {
        has_stopped && it.baseline.writes.as_ref().is_some_and(|it| !it.are_all_in(&log.steps))
    };
    let Some(series) = log.plan.series().filter(is_outdated) else { return Ok(None) };
    let first = run_unless_stopped(runner, &log.plan.with(Faults::None))?;
    Ok(first.map(|first| {
        let writes = Writes::of(&first.log.steps);
        let baseline = Arc::new(Baseline { writes, ..Baseline::clone(&series.baseline) });
        log.plan.with(Faults::AtMoments(Series { baseline, ..series.clone() }))
    }))
}

/// An attempt that follows the clock misses its step after the least change of the program. So its fault meets all
/// moments of the changed program before the plan passes.
fn at_all_moments(
    runner: &dyn Runner,
    plan: &Plan,
    timed: &Attempt,
    passed: Answer,
) -> Result<Answer, RunError> {
    let Some(first) = run_unless_stopped(runner, &plan.with(Faults::None))? else {
        return Ok(passed);
    };
    if first.findings.has_failed {
        return Ok(Answer::of(Arc::new(first), runner.settings()));
    }
    let mut search = Search::new(runner, &first, Limits::default(), false);
    let moved =
        |moment: &Moment| Attempt { moment: moment.clone(), began_after: None, ..timed.clone() };
    let attempts = Vec::from_iter(moments_of(&search.baseline, &timed.row).map(moved));
    search.progress = Progress::new([(timed.row.name, attempts.clone())]);
    let mut runs = search.runs(timed.row.name);
    runs.make(attempts)?;
    let tried = &runs.part.tried;
    let untried = tried.is_empty().then(|| never_came(timed));
    let doubts = Vec::from_iter(
        search
            .obstacle
            .clone()
            .or(untried)
            .or_else(|| tried.iter().find_map(|it| it.doubt.clone())),
    );
    let failure = smallest(&search, tried.iter().filter(|it| it.has_failed).collect())?;
    Ok(failure.unwrap_or(Answer { doubts, ..passed }))
}

fn weakness(made: &Made, settings: &Settings, log: &Log) -> Option<Doubt> {
    // A fix may change the writes by which the plan knows an order. So any write shows that the copies go on.
    let over = made.began + made.attempt.moment.delay + made.size;
    let has_written = log.steps.iter().any(|it| it.at > over && it.is(Phase::Sent, Purpose::Write));
    let has_recovered = made.aftermath.is_settled
        || has_written && !made.aftermath.has_blocked_item
        || made.attempt.pairs.is_some();
    let is_weak = made.aftermath.near_miss.is_some() || !has_recovered;
    is_weak.then(|| doubt_of(made, settings, log)).flatten()
}

fn never_came(Attempt { row, moment, .. }: &Attempt) -> Doubt {
    let place = match moment.kind.request.name.as_str() {
        "" => "a grant or a release".to_owned(),
        request => format!("`{request}`"),
    };
    doubt(
        format!("The plan begins `{}` at {place}, and that moment did not come.", row.name),
        "Run the command without `--plan`, so that fencepost finds the moments of the changed program.",
    )
}
