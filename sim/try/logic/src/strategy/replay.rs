//! Runs a saved plan, often on a program that the user has changed since.
//!
//! For example, a plan pauses a copy before `POST /order`.
//! If the changed program no longer sends that request, the answer has a doubt and is no pass.
//! A pass says only that this failure is gone: a replay tries no other kind of fault.

use std::sync::Arc;

use fencepost_protocols::Purpose;
use fencepost_search::table::EVERYDAY;
use fencepost_search::{Limits, Phase};
use fencepost_world::words::count;

use super::answer::Answer;
use super::late::{LateResults, RUNS};
use super::lost_lock::no_rival;
use super::progress::Progress;
use super::reading::reading_of_holds;
use super::relevance::moments_of;
use super::results::{LostLock, doubt_of, worst};
use super::rounds::{Player, Survey, Wanted};
use super::runner::{self, Judged, RunError, Runner, run_unless_stopped};
use super::search::Search;
use super::smallest::smallest;
use super::verdict::first_plan;
use crate::checkers::{Doubt, doubt, has_nothing_to_judge};
use crate::log::{AttemptRecord, Log};
use crate::plan::{Attempt, Baseline, Faults, Late, Moment, Plan, Series, Writes};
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
}

impl Measuring {
    pub fn of(plan: &Plan, stock: u64) -> Self {
        let Some(Series { baseline, .. }) = plan.series() else {
            return Self { stock, ..Self::default() };
        };
        Self {
            stock,
            keeps_schedule: baseline.is_scheduled,
            needs_lease: baseline.real_lease.is_some(),
        }
    }
}

/// Measures the program in a run without faults, and then runs a plan that lacks these
/// measurements.
pub fn measure_and_replay(
    runner: &dyn Runner,
    plan: &Plan,
    how: &Measuring,
) -> Result<Answer, RunError> {
    if matches!(plan.faults, Faults::None | Faults::LateMessages(_)) || needs_rounds(plan) {
        return replay(runner, plan);
    }
    if plan.is_free_run() {
        let calm = runner.run(&first_plan(&plan.with(Faults::None)))?;
        let reading = reading_of_holds(runner.settings(), &calm);
        return replay(runner, &Plan { reading, ..plan.clone() });
    }
    let first = runner::run(runner, &Plan { stock: how.stock, ..plan.with(Faults::None) })?;
    // The named faults of a search also follow a first run with a lesser failure.
    let has_failed = first.findings.has_failed && plan.series().is_some();
    if has_failed || has_nothing_to_judge(&first.log) || runner.is_stopped() {
        return Ok(Answer::of(Arc::new(first), runner.settings()));
    }
    let mut plan = Plan { reading: first.log.plan.reading.clone(), ..plan.clone() };
    if let Faults::AtMoments(series) = &mut plan.faults {
        let is_whole = false;
        let mut search = Search::new(runner, &first, Limits::default(), is_whole);
        Arc::make_mut(&mut search.baseline).is_scheduled = how.keeps_schedule;
        if how.needs_lease {
            search.measure_lease()?;
        }
        series.baseline = search.baseline;
    }
    replay(runner, &plan)
}

/// Returns the answer for the run of a saved plan.
/// A pass counts only if each of its attempts could have done harm.
/// The fault of a round or of a timed attempt also has to pass at the other steps.
pub fn replay(runner: &dyn Runner, plan: &Plan) -> Result<Answer, RunError> {
    if needs_rounds(plan) {
        return in_rounds(runner, plan);
    }
    if let Some(late) = plan.late() {
        return with_late_messages(runner, plan, late);
    }
    let mut run = runner::run(runner, plan)?;
    let settings = runner.settings();
    if let Some(renewed) = with_new_writes(runner, &run.log)?.or_else(|| at_any_order(&run)) {
        run = runner::run(runner, &renewed)?;
    }
    let run = Arc::new(run);
    let mut answer = Answer::of(run.clone(), settings);
    if run.findings.has_failed {
        return Ok(answer);
    }
    let log = &run.log;
    let attempts = log.plan.attempts().iter().enumerate();
    // The run of the failure has ended before the others.
    for (entry, attempt) in attempts.filter(|(_, it)| it.began_after.is_some()) {
        answer.doubts.extend(match log.made.iter().rfind(|it| it.entry == entry) {
            Some(record) if record.has_target() => weakness(record, settings, log),
            _ => Some(never_came(attempt)),
        });
    }
    let mut lost = LostLock::default();
    log.made.iter().for_each(|it| lost.note(it.attempt.row.in_words, it.aftermath.after_lost_lock));
    if answer.doubts.is_empty() {
        answer.doubts.extend(lost.unrivalled().map(no_rival));
    }
    let is_timed = |it: &&Attempt| it.began_after.is_some() && !it.moment.delay.is_zero();
    if let Some(timed) = plan.attempts().iter().rfind(is_timed) {
        answer = at_all_moments(runner, plan, timed, answer)?;
    }
    Ok(say_if_gone(answer, runner))
}

/// Adds [`GONE`] to a pass without doubts.
fn say_if_gone(mut answer: Answer, runner: &dyn Runner) -> Answer {
    let has_passed =
        !answer.run.findings.has_failed && answer.doubts.is_empty() && !runner.is_stopped();
    answer.causes.extend(has_passed.then(|| GONE.to_owned()));
    answer
}

/// Any change of the program moves its messages. So a new search has to pass too.
fn with_late_messages(runner: &dyn Runner, plan: &Plan, late: &Late) -> Result<Answer, RunError> {
    let answer = |run| Answer::of(run, runner.settings());
    let first = Arc::new(runner::run(runner, &without_faults(plan))?);
    if first.findings.has_failed || !first.findings.doubts.is_empty() {
        return Ok(answer(first));
    }
    let calm = &first.log;
    let same = runner::run(runner, &calm.plan.with(plan.faults.clone()))?;
    let mut results = LateResults::default();
    results.failure = same.findings.has_failed.then(|| Arc::new(same));
    results.search(runner, calm, late, RUNS)?;
    if let Some(failure) = results.failure {
        return Ok(answer(failure));
    }
    let mut passed = Answer { gap: results.gap(runner.settings()), ..answer(first) };
    passed.warnings.extend(results.warning);
    passed.doubts.extend((results.messages == 0).then(|| {
        doubt("The plan makes requests late, and none came.", "Run the command without `--plan`.")
    }));
    passed.extent = Some(count(results.messages, "late message", "late messages"));
    Ok(say_if_gone(passed, runner))
}

/// Returns the plan with which the search had begun.
fn without_faults(plan: &Plan) -> Plan {
    first_plan(&Plan { reading: Default::default(), ..plan.with(Faults::None) })
}

fn needs_rounds(plan: &Plan) -> bool {
    plan.rounds().is_some() || plan.attempts().iter().any(aims_at_item)
}

/// See [`Moment::item`].
const fn aims_at_item(attempt: &Attempt) -> bool {
    attempt.moment.item.0
}

/// A fix may move a step or add one.
/// So the fault of a round meets all steps before its plan passes.
fn in_rounds(runner: &dyn Runner, plan: &Plan) -> Result<Answer, RunError> {
    let answer = |run| Answer::of(Arc::new(run), runner.settings());
    let calm = || runner::run(runner, &without_faults(plan)).map(answer);
    let longest_stop = plan.rounds().map_or(EVERYDAY, |it| it.longest_stop);
    let mut player = match Player::survey(runner, plan, None, longest_stop)? {
        Survey::Ready(player) => player,
        Survey::Failed(run) => return Ok(answer(*run)),
        Survey::NoJobs => return Ok(Answer { doubts: vec![no_rounds()], ..calm()? }),
    };
    let replayed = match plan.rounds() {
        Some(saved) => player.replay(saved)?,
        None => None,
    };
    let same = match replayed.map(answer) {
        Some(same) if same.run.findings.has_failed => return Ok(same),
        same => same,
    };
    let saved = plan.rounds().map_or(&[][..], |it| &it.list).iter().map(Wanted::like);
    let older = plan
        .attempts()
        .iter()
        .filter(|it| aims_at_item(it))
        .map(|it| Wanted { rows: vec![(it.row, it.size)], ..Wanted::default() });
    let mut all = Vec::new();
    for wanted in saved.chain(older) {
        if !all.contains(&wanted) && player.results().all(|it| !it.has_failed) {
            player.play(&wanted)?;
        }
        all.push(wanted);
    }
    if let Some(run) =
        worst(player.results()).filter(|it| it.has_failed).and_then(|it| it.run.clone())
    {
        return Ok(Answer::of(run, runner.settings()));
    }
    player.await_rivals()?;
    let mut passed = same.map_or_else(calm, Ok)?;
    let rounds = player.results().count() as u64;
    let first_doubt = player.results().find_map(|it| it.doubt.clone());
    let unplayed = (rounds == 0 && !all.is_empty()).then(no_rounds);
    passed.doubts.extend(first_doubt.or(unplayed));
    passed.extent = Some(format!(
        "{}, in {}",
        count(rounds, "round", "rounds"),
        count(player.runs, "run", "runs")
    ));
    passed.add_outages(&player.by_case);
    Ok(say_if_gone(passed, runner))
}

fn no_rounds() -> Doubt {
    doubt(
        "The plan needs two jobs on the same data, and none came.",
        "Run the command without `--plan`.",
    )
}

/// Returns the plan with its writes measured again, if the saved ones are outdated.
/// A fix may change the writes by which the plan knows an order.
/// The copies then only seem to have stopped.
fn with_new_writes(runner: &dyn Runner, log: &Log) -> Result<Option<Plan>, RunError> {
    let has_stopped = log.made.iter().any(|it| it.aftermath.has_stopped);
    let is_outdated = |series: &&Series| {
        has_stopped && series.baseline.writes.as_ref().is_some_and(|it| !it.are_all_in(&log.steps))
    };
    let Some(series) = log.plan.series().filter(is_outdated) else { return Ok(None) };
    let first = run_unless_stopped(runner, &log.plan.with(Faults::None))?;
    Ok(first.map(|first| {
        let writes = Writes::of(&first.log.steps);
        let baseline = Arc::new(Baseline { writes, ..Baseline::clone(&series.baseline) });
        log.plan.with(Faults::AtMoments(Series { baseline, ..series.clone() }))
    }))
}

/// Returns the plan with its faults at any order, if it has waited in vain for one without a token.
/// The fix for that failure leaves no such order.
fn at_any_order(Judged { log, findings }: &Judged) -> Option<Plan> {
    let mut series = log.plan.series()?.clone();
    let has_waited = series.attempts.iter().any(|it| it.moment.lacks_token);
    let is_fixed = !findings.has_failed && !log.observations.shop.has_order_without_token;
    series.attempts.iter_mut().for_each(|it| it.moment.lacks_token = false);
    (has_waited && is_fixed).then(|| log.plan.with(Faults::AtMoments(series)))
}

/// An attempt that follows the clock misses its step after the least change of the program.
/// So its fault meets all moments of the changed program before the plan passes.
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
    let is_whole = false;
    let mut search = Search::new(runner, &first, Limits::default(), is_whole);
    let moved =
        |moment: &Moment| Attempt { moment: moment.clone(), began_after: None, ..timed.clone() };
    let attempts = Vec::from_iter(moments_of(&search.baseline, &timed.row).map(moved));
    search.progress = Progress::new([(timed.row.name, attempts.clone())]);
    let mut runs = search.runs(timed.row.name);
    runs.make(attempts)?;
    let results = &runs.case.results;
    let untried = results.is_empty().then(|| never_came(timed));
    let first_doubt = || results.iter().find_map(|it| it.doubt.clone());
    let doubts = Vec::from_iter(search.obstacle.clone().or(untried).or_else(first_doubt));
    let failure = smallest(&search, results.iter().filter(|it| it.has_failed).collect())?;
    Ok(failure.unwrap_or(Answer { doubts, ..passed }))
}

/// Returns why the pass of an attempt says little. `None` if it counts.
fn weakness(record: &AttemptRecord, settings: &Settings, log: &Log) -> Option<Doubt> {
    // A fix may change the writes by which the plan knows an order.
    // So any write shows that the copies go on.
    let over_at = record.began + record.attempt.moment.delay + record.size;
    let has_written =
        log.steps.iter().any(|it| it.at > over_at && it.is(Phase::Sent, Purpose::Write));
    let has_recovered =
        record.aftermath.is_settled || has_written || record.attempt.pairs.is_some();
    let is_weak = record.aftermath.near_miss.is_some() || !has_recovered;
    is_weak.then(|| doubt_of(record, settings, log)).flatten()
}

fn never_came(Attempt { row, moment, .. }: &Attempt) -> Doubt {
    let place = match moment.kind.request.name.as_str() {
        "" => "a grant or a release".to_owned(),
        _ => moment.kind.request.in_words(),
    };
    doubt(
        format!("The plan begins `{}` at {place}, and that moment did not come.", row.name),
        "Run the command without `--plan`, so that fencepost finds the moments of the changed program.",
    )
}
