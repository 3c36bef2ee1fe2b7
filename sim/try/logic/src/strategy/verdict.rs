//! The answer of a plain `try` and of `try --assume`: the level of each group, and the smallest run
//! that shows the worst one.
//!
//! The rounds come first, then the attempts that they leave, late messages, and the named faults.
//! For example, a pause of 1 s oversells in a run with many attempts. The answer shows that pause
//! alone, and with 0.3 s if that is enough. It has no margins: `--margins` finds those.

use std::sync::Arc;
use std::time::Duration;

use fencepost_product::Group;
use fencepost_search::table::{self, ALL_LIMITS, PAUSE};
use fencepost_search::words::result;
use fencepost_search::{Facts, Limits};
use fencepost_world::judge::Level;

use super::answer::Answer;
use super::before_writes::{enough_for_rival, try_before_writes};
use super::free_runs::confirm_pass;
use super::gate::{further_outages, longest_stop, play_rounds};
use super::lost_lock::await_rivals;
use super::results::CaseResults;
use super::rounds::Wanted;
use super::runner::{self, Judged, RunError, Runner};
use super::search::Search;
use super::shrink::shrink;
use super::sizes;
use super::smallest::{LEAST_FAULTS, smallest};
use super::summary::{self, GroupResult};
use crate::checkers::{Doubt, Evidence, SOLD_OUT, check, doubt};
use crate::lease::{Expiry, LONGEST_LEASE};
use crate::log::Log;
use crate::plan::{Faults, Named, Plan};
use crate::time::{Time, size_in_words};

/// A leader that sells once a second needs this stock for the longest lease.
const MOST_STOCK: u64 = 1_000;

/// The faults that a search tries within its limits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Each fault alone.
    Plain,
    /// Each fault, and their sums.
    All,
    Cases(Vec<&'static str>),
}

/// Returns the names of the cases that a program can meet.
pub fn case_names() -> Vec<&'static str> {
    let mut names: Vec<&str> = table::ROWS
        .iter()
        .chain(&table::ONLY_BY_NAME)
        .filter(|row| !table::has_margin(row))
        .map(|row| row.name)
        .collect();
    names.dedup();
    names
}

impl Scope {
    /// Adds the cases for which the named faults stand.
    fn with_named(&self, named: &[Named], facts: &Facts) -> Self {
        let Self::Cases(names) = self else { return self.clone() };
        Self::Cases(
            names.iter().copied().chain(named.iter().flat_map(|it| it.cases(facts))).collect(),
        )
    }

    /// Returns limits that also rule out the faults outside of this scope.
    fn narrow(&self, mut limits: Limits) -> Limits {
        if let Self::Cases(names) = self {
            limits.never.extend(table::ROWS.iter().map(|row| row.name));
            // The limits rule out a case together with the one that is a part of it.
            let has_kill = names.contains(&table::KILLED_LATE_WRITE.name);
            limits.never.retain(|name| {
                !(names.contains(name) || has_kill && *name == table::HOLDER_KILLED.name)
            });
        }
        if *self != Self::All {
            limits.never.insert(ALL_LIMITS.name);
        }
        limits
    }
}

/// Returns the run that shows the worst result, with the results of the others. `first` is a run
/// without faults. The faults of `then` follow the search.
pub fn verdict(
    runner: &dyn Runner,
    first: &Arc<Judged>,
    (scope, limits): (&Scope, Limits),
    then: &Plan,
) -> Result<Answer, RunError> {
    let settings = runner.settings();
    let has_only_named = *scope == Scope::Cases(Vec::new());
    if has_only_named && first.log.span.time == Time::Real && !first.findings.has_failed {
        return single_try(runner, first, then);
    }
    let scope = &scope.with_named(then.named(), &settings.servers.facts);
    let limits = scope.narrow(limits);
    let cases = if let Scope::Cases(names) = scope { &names[..] } else { &[] };
    let after = play_rounds(runner, first, &limits, cases, then.named())?;
    let (calm, first) = (&first.log, &after.first);
    let is_whole = false;
    let mut search =
        Search::new(runner, first, after.left.clone().unwrap_or_else(|| limits.clone()), is_whole);
    search.further = further_outages(cases, &limits, &search.baseline.facts);
    // `--assume` has such waits among its sums.
    if !cases.is_empty() && after.wait_in_outage.is_none() {
        search.wait_in_outage = longest_stop(&limits);
    }
    let needs_cuts = then.named().contains(&Named::Partition) && !after.is_complete;
    let has_rows = || {
        needs_cuts
            || !search.further.is_empty()
            || !search.limits.rows(&search.baseline.facts).is_empty()
    };
    let needs_attempts = after.left.is_some() && (*scope == Scope::All || has_rows());
    if needs_attempts {
        search.run(&[])?;
    } else {
        search.obstacle = first.findings.doubts.first().filter(|_| !after.is_complete).cloned();
    }
    if has_only_named
        && search.obstacle.is_some()
        && after.by_case.is_empty()
        && !first.findings.has_failed
    {
        return single_try(runner, first, then);
    }
    if needs_cuts {
        search.cut_copies()?;
    }
    if after.needs_races {
        search.race_writes()?;
    }
    search.obstacle = search.obstacle.or(after.obstacle);
    // A named fault lasts for as long as a rival needs.
    if after.is_complete && *scope != Scope::All {
        search.limits.sizes = Default::default();
    }
    search.add_rounds(after.by_case, after.runs);
    if !matches!(scope, Scope::Cases(_)) {
        search.add_late_messages(calm, &limits)?;
    }
    await_rivals(&mut search)?;
    let named = then.named();
    let is_left = |it: &Named| match Wanted::of_named(&[*it]).rows.is_empty() {
        // A search makes one fault at a time, and judges no wait.
        true => {
            it.case().is_none()
                || settings.has_short_wait
                || named.iter().filter(|other| *other == it).count() > 1
        }
        false => !after.is_complete,
    };
    let left = &then.with(Faults::InHolds(named.iter().copied().filter(is_left).collect()));
    let mut answer = conclude(&search, first, scope, left)?;
    let outages = search.within().filter(|it| !cases.is_empty() && it.attempt.hits_servers());
    let waited = outages.map(|it| it.attempt.slow.pause).filter(|it| !it.is_zero()).max();
    if let Some((extent, wait)) = answer.extent.as_mut().zip(after.wait_in_outage.or(waited)) {
        *extent += &format!(
            "; in an outage, a job waited at its step for at most {}",
            size_in_words(wait)
        );
    }
    if answer.run.findings.has_failed {
        return Ok(answer);
    }
    answer.add_outages(&search.by_case);
    answer.warnings.extend(after.warnings);
    answer.evidence.provisos.extend(after.provisos);
    if matches!(scope, Scope::Cases(_)) {
        if !has_only_named {
            answer.gap =
                Some("runs in which no copy is held back, for the faults that `--seeds` lacks");
        }
        let answer = try_before_writes(runner, left.named(), answer)?;
        return confirm_pass(runner, calm, then, answer);
    }
    Ok(answer)
}

/// Makes each named fault once.
fn single_try(runner: &dyn Runner, first: &Judged, named: &Plan) -> Result<Answer, RunError> {
    let run = run_named(runner, first, named)?;
    after_single_try(runner, &run)
}

fn after_single_try(runner: &dyn Runner, run: &Arc<Judged>) -> Result<Answer, RunError> {
    let plan = Plan { is_for_rounds: false, ..run.log.plan.clone() };
    let answer = Answer::of(run.clone(), runner.settings());
    let answer = try_before_writes(runner, plan.named(), answer)?;
    Ok(confirm_pass(runner, &run.log, &plan, answer)?.with_warning_of_single_try())
}

fn run_named(runner: &dyn Runner, first: &Judged, named: &Plan) -> Result<Arc<Judged>, RunError> {
    let plan = Plan { reading: first.log.plan.reading.clone(), ..named.clone() };
    restocked(runner, Arc::new(runner::run(runner, &plan)?), !runner.settings().has_own_stock)
}

/// Repeats a run with more stock, if that has run out during a fault.
fn restocked(
    runner: &dyn Runner,
    mut run: Arc<Judged>,
    may_restock: bool,
) -> Result<Arc<Judged>, RunError> {
    let needs_stock = |run: &Judged| {
        let is_sold_out = run.findings.inconclusive.iter().any(|it| it.reason == SOLD_OUT);
        is_sold_out && run.log.plan.stock < MOST_STOCK && !run.findings.has_failed
    };
    while may_restock && !runner.settings().has_verify && !runner.is_stopped() && needs_stock(&run)
    {
        // Each try costs a run. The factor 10 reaches `MOST_STOCK` in few of them.
        let plan = Plan { stock: 10 * run.log.plan.stock, ..run.log.plan.clone() };
        run = Arc::new(runner::run(runner, &plan)?);
    }
    Ok(run)
}

/// Shrinks the worst failure of each group, runs the faults of `then`, and builds the answer.
fn conclude(
    search: &Search<'_>,
    first: &Arc<Judged>,
    scope: &Scope,
    then: &Plan,
) -> Result<Answer, RunError> {
    let runner = search.runner;
    let mut groups = summary::groups(search);
    let mut doubts = summary::doubts(search);
    // The runs that a report could show, from the least fault to the largest.
    let mut shown = vec![Answer::of(first.clone(), runner.settings())];
    for group in Group::ALL {
        let results = search.within().filter(|it| it.group() == group).collect();
        shown.extend(smallest(search, results)?);
    }
    let (has_failed, level) = first.findings.rank();
    let loses_without_fault = has_failed && level == Level::LosesData;
    if !then.named().is_empty() && !loses_without_fault && !runner.is_stopped() {
        let long = long_faults(search, first, then, *scope == Scope::Plain)?;
        // In real time, a plain `try` stands on these faults alone. The group `everyday` says so.
        if *scope == Scope::Plain && first.log.span.time == Time::Real {
            doubts.clear();
        }
        doubts.retain(|it| !long.doubts.contains(it));
        doubts.splice(0..0, long.doubts.clone());
        groups[Group::LongDelays as usize] = long_delays(&long);
        shown.push(long);
    }
    if let Scope::Cases(names) = scope {
        groups.clear();
        doubts.extend(names.iter().filter_map(|name| impossible_case(search, name)));
    }
    let mut answer = worst_of(shown);
    if !answer.run.findings.has_failed {
        answer.doubts = doubts;
    }
    answer.warnings.extend(further_warnings(search, &answer));
    let extent = (!search.by_case.is_empty()).then(|| summary::extent(search));
    let faults = search.by_case.iter().map(|it| it.results.len() as u64).sum();
    let fencing = search.within().map(|it| it.fencing.clone()).sum();
    let evidence = Evidence { faults, fencing, ..first.findings.evidence.clone() };
    let gap = search
        .late
        .as_ref()
        .filter(|_| !runner.is_stopped())
        .and_then(|it| it.gap(runner.settings()));
    let has_deploy = search.within().any(|it| it.attempt.row == table::SIGTERM);
    Ok(Answer { gap, has_deploy, groups, extent, evidence, ..answer })
}

/// Returns a doubt if a case has no result, although nothing has hindered the search.
fn impossible_case(search: &Search<'_>, name: &str) -> Option<Doubt> {
    let is_untried = search.within().all(|it| it.attempt.row.name != name);
    (search.obstacle.is_none() && is_untried && !search.runner.is_stopped()).then(|| {
        doubt(
            format!("`{name}` cannot happen to this program on these servers."),
            "Leave it out of `--faults`, or choose other servers with `--on`.",
        )
    })
}

/// Returns the warnings of the search that an answer lacks. The misuses of one run are enough.
fn further_warnings(search: &Search<'_>, answer: &Answer) -> Vec<String> {
    let is_misuse = |warning: &String| {
        search.first.findings.misuses.contains(warning)
            || search.by_case.iter().any(|it| it.misuses.contains(warning))
    };
    let lacks_misuses = answer.run.findings.misuses.is_empty();
    let mut warnings = summary::warnings(search);
    warnings.retain(|it| !answer.warnings.contains(it) && (lacks_misuses || !is_misuse(it)));
    warnings
}

/// Returns the plan of a first run that [`verdict`] or [`after_named`] follows.
pub fn first_plan(plan: &Plan) -> Plan {
    let named = plan.named();
    let can_rounds_make_all = Wanted::of_named(named).rows.len() == named.len();
    let wants_faults = plan.is_of_search() || !named.is_empty();
    Plan { is_for_rounds: can_rounds_make_all && wants_faults, ..plan.clone() }
}

/// Completes the answer for the faults of `--faults`. `run` has made them once, in holds. If it has
/// passed and shows the data, rounds make them at each step. If the stock has run out, the run
/// comes again with more.
pub fn after_named(
    runner: &dyn Runner,
    run: Arc<Judged>,
    limits: Limits,
    may_restock: bool,
) -> Result<Answer, RunError> {
    let settings = runner.settings();
    let run = restocked(runner, run, may_restock)?;
    let plan = &Plan { is_for_rounds: false, ..run.log.plan.clone() };
    let hits_copy = || !Wanted::of_named(plan.named()).rows.is_empty();
    let can_have_rounds = || run.log.shows_data() && hits_copy();
    if run.findings.has_failed || runner.is_stopped() || !can_have_rounds() {
        return after_single_try(runner, &run);
    }
    let calm = first_plan(&plan.with(Faults::None));
    let first = match run.log.lacks_holds() {
        // No fault has begun in it.
        true => {
            let log = Log { plan: calm, unmade: Vec::new(), ..run.log.clone() };
            Judged { findings: check(settings, &log), log }
        }
        false => runner::run(runner, &calm)?,
    };
    verdict(runner, &Arc::new(first), (&Scope::Cases(Vec::new()), limits), plan)
}

/// Returns the first of the worst failures, with the cause of a lesser one before it.
/// Without any, it returns the last run.
fn worst_of(mut all: Vec<Answer>) -> Answer {
    let rank = |it: &Answer| it.run.findings.rank();
    let worst = all.iter().map(rank).max();
    let first_failure = all.iter().position(|it| it.run.findings.has_failed);
    let is_worst = |it: &Answer| Some(rank(it)) == worst;
    let place = match first_failure {
        Some(_) => all.iter().position(is_worst),
        None => all.iter().rposition(is_worst),
    };
    let lesser_failure = first_failure.filter(|it| Some(*it) < place);
    let lesser_causes = lesser_failure.map(|index| match rank(&all[index]) {
        // The first run has no faults, and the worse failure does need one.
        (_, Level::Overlaps) if index == 0 => {
            vec!["The copies overlap even without a fault.".to_owned()]
        }
        _ => all[index].causes.clone(),
    });
    let mut shown = all.swap_remove(place.unwrap_or_default());
    shown.causes.splice(0..0, lesser_causes.unwrap_or_default());
    shown
}

fn long_delays(Answer { run, doubts, .. }: &Answer) -> GroupResult {
    let (has_failed, level) = run.findings.rank();
    let level = if has_failed || doubts.is_empty() { level } else { Level::NotJudged };
    let cause = match level {
        Level::Holds => None,
        Level::NotJudged => doubts.first().map(|it| it.cause.clone()),
        _ => Some(format!(
            "a pause or a late write that lasts until another copy has the lock {}",
            result(&Vec::from_iter(run.findings.verdict.kinds()))
        )),
    };
    GroupResult { group: Group::LongDelays, level, cause }
}

/// Runs the named faults. A plain `try` also pauses a copy just before its order, after each look
/// at its lock, and shows a failure with one fault if that is enough.
fn long_faults(
    search: &Search<'_>,
    first: &Arc<Judged>,
    then: &Plan,
    is_plain: bool,
) -> Result<Answer, RunError> {
    let runner = search.runner;
    let baseline = &search.baseline;
    let answer = |run| Answer::of(run, runner.settings());
    if !is_plain {
        return run_named(runner, first, then).map(answer);
    }
    if baseline.writes.is_some() && search.obstacle.is_none() {
        let most = match baseline.expiry {
            Expiry::Unknown => LONGEST_LEASE,
            _ => sizes::reach(&PAUSE, baseline),
        };
        let results = pauses_until_rival(search, most)?.results;
        let doubts = Vec::from_iter(results.iter().find_map(|it| it.doubt.clone()));
        let failure = smallest(search, results.iter().collect())?;
        return Ok(failure.unwrap_or_else(|| Answer { doubts, ..answer(first.clone()) }));
    }
    let plan = Plan { reading: first.log.plan.reading.clone(), ..then.clone() };
    let all = Arc::new(runner::run(runner, &plan)?);
    let (has_failed, level) = all.findings.rank();
    if all.log.span.time == Time::Real || search.is_decided(Group::Everyday) {
        return Ok(answer(all));
    }
    let outlasts_lease = match baseline.expiry {
        Expiry::After(lease) if lease <= LONGEST_LEASE => Some(sizes::reach(&PAUSE, baseline)),
        _ => enough_for_rival(&all.log),
    };
    let can_aim_at_order = search.obstacle.is_none() && baseline.uses_shop;
    if let Some(most) = outlasts_lease
        && can_aim_at_order
        && level < Level::LosesData
    {
        let results = pauses_until_rival(search, most)?.results;
        let worse =
            results.iter().filter(|it| it.has_failed && (!has_failed || it.level() > level));
        if let Some(worse) = smallest(search, worse.collect())? {
            return Ok(worse);
        }
    }
    Ok(answer(if has_failed { shrink(runner, all, level, &[], LEAST_FAULTS)? } else { all }))
}

/// Pauses a copy before each write, until a rival has worked.
fn pauses_until_rival(search: &Search<'_>, most: Duration) -> Result<CaseResults, RunError> {
    let mut runs = search.runs(Named::Pause.name());
    runs.make(sizes::until_rival(&PAUSE, most, &search.baseline))?;
    Ok(runs.case)
}
