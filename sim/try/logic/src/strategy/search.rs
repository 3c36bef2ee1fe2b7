//! Tries the faults of `check` on a real program: each row of its table, at each kind of the
//! program's messages.
//!
//! The everyday faults come first, then each margin and case, and at last the sums of faults.
//! For example, if a pause of 1 s loses data, no outage is tried.
//! Only `--margins` goes through each margin and case whatever the others show.
//!
//! A search needs virtual time, and a run without faults that has passed.

use std::sync::Arc;
use std::time::Duration;

use fencepost_product::{Group, Row, Sizes};
use fencepost_search::table::{self, ALL_LIMITS, CUT, EVERYDAY, LATE_WRITE, PAUSE};
use fencepost_search::{Goal, Limits, State, Sum, is_of_clock};
use fencepost_world::judge::{Level, ViolationKind};

use super::gate::further_outages;
use super::late::LateResults;
use super::progress::Progress;
use super::results::{CaseResults, FaultResult};
use super::runner::{Judged, RunError, Runner, each};
use super::runs::{Runs, is_decided};
use super::sweep::Shared;
use super::{ahead, cases, measure, races, sizes};
use crate::checkers::{Doubt, doubt};
use crate::log::{End, Log};
use crate::plan::{Attempt, Baseline};
use crate::time::Time;

/// A list of attempts that add faults up, with its results.
struct Sums {
    attempts: Vec<Attempt>,
    results: CaseResults,
}

/// The results of the first stage of a search.
struct Everyday {
    results: CaseResults,
    /// The sums that were made ahead of their turn.
    sums: Option<Sums>,
}

/// The results of one margin or case.
struct Swept {
    case: CaseResults,
    /// Whether the user has kept it from finishing.
    is_unfinished: bool,
}

/// The results of a search.
pub struct Search<'s> {
    pub runner: &'s dyn Runner,
    /// The run without faults.
    pub first: &'s Judged,
    pub baseline: Arc<Baseline>,
    pub limits: Limits,
    /// See [`further_outages`].
    pub further: Vec<Row>,
    /// See [`cases::with_wait`].
    pub wait_in_outage: Duration,
    /// See [`Runs::is_whole`].
    pub is_whole: bool,
    /// The results of each margin and case. It is empty until the search has tried faults.
    pub by_case: Vec<CaseResults>,
    /// The margins and cases that the user has kept it from finishing.
    pub left: Vec<&'static str>,
    /// Why no fault was tried.
    pub obstacle: Option<Doubt>,
    pub progress: Progress,
    /// How many of the results are those of rounds.
    pub rounds: usize,
    pub late: Option<LateResults>,
}

impl<'s> Search<'s> {
    pub fn new(runner: &'s dyn Runner, first: &'s Judged, limits: Limits, is_whole: bool) -> Self {
        let mut baseline = measure::baseline(runner.settings(), &first.log);
        // A rival that is late for its tick has had a pause, which the limits may rule out.
        baseline.is_scheduled = !is_whole
            && limits.sizes.pause.is_some_and(|it| it < baseline.facts.round)
            && measure::is_scheduled(&first.log.steps, runner.settings().copies.len());
        let baseline = Arc::new(baseline);
        let obstacle = obstacle(first, &baseline);
        Self {
            runner,
            first,
            further: further_outages(&[], &limits, &baseline.facts),
            baseline,
            limits,
            wait_in_outage: Duration::ZERO,
            is_whole,
            by_case: Vec::new(),
            left: Vec::new(),
            obstacle,
            progress: Progress::default(),
            rounds: 0,
            late: None,
        }
    }

    /// Searches with late messages, unless the program fails without faults. `calm` is the run
    /// that a saved plan begins with.
    pub fn add_late_messages(&mut self, calm: &Log, limits: &Limits) -> Result<(), RunError> {
        let can_search = self.obstacle.is_none() && calm.span.time == Time::Virtual;
        if !can_search || self.first.findings.has_failed {
            return Ok(());
        }
        let failed = self.within().filter(|it| it.has_failed).map(FaultResult::group).min();
        let results = LateResults::of(self.runner, calm, limits, failed)?;
        self.by_case.extend(results.as_case());
        self.late = Some(results);
        Ok(())
    }

    /// Tries the faults within the limits.
    /// If `only` has names, it tries only these margins and cases.
    pub fn run(&mut self, only: &[String]) -> Result<(), RunError> {
        // A program that fails without a fault would fail under every fault, and no fault would be
        // the cause.
        if self.obstacle.is_some() || self.first.findings.has_failed {
            return Ok(());
        }
        if self.needs_lease() {
            self.measure_lease()?;
        }
        let mut rows = self.limits.rows(&self.baseline.facts);
        for row in &self.further {
            // The rows of a case stand together.
            let place = rows.iter().rposition(|it| it.name == row.name);
            rows.insert(place.map_or(rows.len(), |it| it + 1), *row);
        }
        rows.retain(|row| {
            can_try(row) && (only.is_empty() || only.iter().any(|it| it == row.name))
        });
        let by_name: Vec<&[Row]> = rows.chunk_by(|one, next| one.name == next.name).collect();
        let planned = by_name.iter().map(|rows| (rows[0].name, self.shared().planned(rows)));
        self.progress =
            Progress::new(planned.chain([(ALL_LIMITS.name, self.sums(&by_name, |_| true))]));
        let mut sums = None;
        if self.is_whole {
            let shared = self.shared();
            self.by_case = each(self.runner, by_name.len(), |runner, task| {
                shared.sweep(runner, by_name[task], Vec::new())
            })?;
        } else {
            let everyday = self.everyday(&by_name)?;
            let failures = everyday.results.results.iter().filter(|it| {
                it.has_failed && self.limits.of(it.attempt.row.name).is_none_or(|to| it.size <= to)
            });
            failures.flat_map(|it| &it.run).for_each(|it| self.runner.confirmed(it));
            sums = everyday.sums;
            self.sweep_after(everyday.results, &by_name)?;
        }
        self.add_sums(&by_name, sums)?;
        self.progress.finish_case(ALL_LIMITS.name);
        Ok(())
    }

    /// Adds the results of rounds, each to its margin or case. It also counts their `runs`.
    pub fn add_rounds(&mut self, by_case: Vec<CaseResults>, runs: u64) {
        for case in by_case {
            self.rounds += case.results.len();
            CaseResults::named(&mut self.by_case, case.name).append(case);
        }
        if self.runner.settings().accepts(ViolationKind::TwoHolders) {
            self.by_case.iter_mut().for_each(CaseResults::drop_fenced_doubts);
        }
        // The summary adds up the runs of all cases, so any case can have these.
        if let Some(case) = self.by_case.first_mut() {
            case.runs += runs;
        }
    }

    /// Lets two copies send each write together, for all orders of a run.
    pub fn race_writes(&mut self) -> Result<(), RunError> {
        let mut runs = self.runs(LATE_WRITE.name);
        let size = self.limits.of(LATE_WRITE.name).unwrap_or(EVERYDAY).min(EVERYDAY);
        let all = races::attempts(&LATE_WRITE, size, &self.baseline).into_iter();
        runs.make(all.filter(|it| it.pairs.is_some() && !size.is_zero()).collect())?;
        let case = runs.case;
        self.by_case.push(case);
        Ok(())
    }

    /// Cuts a copy off at the lock and in its work, for as long as its rivals need.
    pub fn cut_copies(&mut self) -> Result<(), RunError> {
        let has_failed =
            self.first.findings.has_failed || self.within().any(FaultResult::has_lost_data);
        if self.obstacle.is_some() || has_failed {
            return Ok(());
        }
        self.limits.sizes.cut = None;
        let attempts = cases::comebacks(&self.baseline);
        self.progress = Progress::new([(CUT.name, attempts.clone())]);
        let mut runs = self.runs(CUT.name);
        runs.make(attempts)?;
        let case = runs.case;
        self.by_case.push(case);
        Ok(())
    }

    fn shared(&self) -> Shared<'_> {
        Shared {
            first: &self.first.log.plan,
            baseline: &self.baseline,
            limits: &self.limits,
            is_whole: self.is_whole,
            wait_in_outage: self.wait_in_outage,
            progress: &self.progress,
        }
    }

    /// Tries each margin and case whose group has not lost data yet.
    /// `early` has the results of the group `everyday`.
    fn sweep_after(&mut self, mut early: CaseResults, by_name: &[&[Row]]) -> Result<(), RunError> {
        let has_lost = early.results.iter().any(FaultResult::has_lost_data);
        let known = Vec::from_iter(by_name.iter().map(|rows| {
            Vec::from_iter(early.results.extract_if(.., |it| it.attempt.row.name == rows[0].name))
        }));
        let shared = self.shared();
        let count = if has_lost { 0 } else { by_name.len() };
        let sweep = |runner: &dyn Runner, task: usize| {
            let case = shared.sweep(runner, by_name[task], known[task].clone())?;
            Ok(Swept { case, is_unfinished: runner.is_stopped() })
        };
        let rules_out = |Swept { case, .. }: &Swept, task: usize| {
            let groups = [Group::Everyday, by_name[task][0].group];
            within(shared.limits, case).any(|it| it.has_lost_data() && groups.contains(&it.group()))
        };
        let mut swept = ahead::in_order(self.runner, count, sweep, rules_out)?.into_iter();
        for (rows, results) in by_name.iter().zip(known) {
            let unswept = || Swept {
                case: CaseResults { name: rows[0].name, results, ..CaseResults::default() },
                is_unfinished: self.runner.is_stopped(),
            };
            let Swept { case, is_unfinished } = swept.next().flatten().unwrap_or_else(unswept);
            self.progress.finish_case(case.name);
            self.left.extend(is_unfinished.then_some(case.name));
            self.by_case.push(case);
        }
        self.by_case.push(early);
        Ok(())
    }

    pub fn runs(&self, name: &'static str) -> Runs<'_> {
        self.shared().runs(self.runner, name)
    }

    /// A real server does not show its lease, and outages, wrong clocks and long cuts depend on it.
    fn needs_lease(&self) -> bool {
        let depends_on_lease = |row: &Row| {
            let has_length = matches!(row.sizes, Sizes::Between(..) | Sizes::Each(_));
            let is_timed_outage = has_length && row.group == Group::Outages;
            let is_clock_or_cut = is_of_clock(row.act) || *row == CUT;
            let may_be_long = self.limits.of(row.name).is_none_or(|it| it > EVERYDAY);
            is_timed_outage || is_clock_or_cut && may_be_long
        };
        self.limits.rows(&self.baseline.facts).iter().any(depends_on_lease)
    }

    /// A pause shows the lease on a real server.
    pub fn measure_lease(&mut self) -> Result<(), RunError> {
        let baseline = &self.baseline;
        if !baseline.locks_on_real_server() {
            return Ok(());
        }
        let mut runs = self.runs(PAUSE.name);
        let pauses = sizes::until_rival(&PAUSE, sizes::reach(&PAUSE, baseline), baseline);
        let of_holder = pauses.into_iter().min_by_key(|it| {
            let is_holding = it.moment.kind.state == State::Holding;
            let is_order = it.moment.kind.request.is_order();
            (!is_holding, !is_order)
        });
        runs.make(Vec::from_iter(of_holder))?;
        if let Some(pause) = runs.case.least(Goal::TwoHolders).map(|it| it.size) {
            self.baseline =
                Arc::new(Baseline::clone(baseline).with_lease(pause + baseline.silence));
        }
        Ok(())
    }

    /// Makes the attempts of the group `everyday` together, which saves runs.
    /// The pauses outside of a hold come first.
    /// If one of them loses data, any other fault may do so by chance, and would explain less.
    ///
    /// Without outages, each case mostly holds. So a spare core makes the sums that are then due.
    fn everyday(&self, by_name: &[&[Row]]) -> Result<Everyday, RunError> {
        let attempts =
            |rows: &&[Row]| match (rows[0].group, self.limits.of(rows[0].name).unwrap_or(EVERYDAY))
            {
                (Group::Outages, _) | (_, Duration::ZERO) => Vec::new(),
                (Group::Everyday, _) => cases::attempts(rows, &self.limits, &self.baseline),
                (Group::LongDelays, limit) => {
                    sizes::everywhere(rows, limit.min(EVERYDAY), &self.baseline)
                }
            };
        let (pauses, others) = by_name.iter().flat_map(attempts).partition(|attempt| {
            let Attempt { row, moment, .. } = attempt;
            *row == PAUSE
                && (self.baseline.is_outside_hold(moment) || moment.is_unlocked_statement())
        });
        let has_outages = by_name.iter().any(|rows| rows[0].group == Group::Outages);
        let sums = if has_outages { Vec::new() } else { self.sums(by_name, |_| true) };
        let name = Group::Everyday.as_str();
        let lists = [(name, pauses), (name, others), (ALL_LIMITS.name, sums)];
        let shared = self.shared();
        let make = |runner: &dyn Runner, task: usize| {
            let (name, attempts) = &lists[task];
            let mut runs = shared.runs(runner, name);
            runs.make(attempts.clone()).map(|()| runs.case)
        };
        let rules_out = |case: &CaseResults, _| is_decided(&case.results, Level::GetsStuck);
        let mut by_list = ahead::in_order(self.runner, lists.len(), make, rules_out)?;
        let [.., (_, attempts)] = lists;
        let sums = by_list.pop().flatten().map(|results| Sums { attempts, results });
        let mut results = CaseResults { name, ..CaseResults::default() };
        by_list.into_iter().flatten().for_each(|it| results.append(it));
        Ok(Everyday { results, sums })
    }

    /// Whether no further fault of a group can change the answer.
    pub fn is_decided(&self, group: Group) -> bool {
        !self.is_whole && self.within().any(|it| it.group() == group && it.has_lost_data())
    }

    /// Returns the attempts that add faults up. A case comes again if it `is_harmless` alone.
    fn sums(&self, by_name: &[&[Row]], is_harmless: impl Fn(&str) -> bool) -> Vec<Attempt> {
        if self.limits.never.contains(ALL_LIMITS.name) {
            return Vec::new();
        }
        let mut attempts = cases::sums(&self.limits, Duration::MAX, &self.baseline);
        let sizes = self.limits.sizes;
        let [pause, late] = [sizes.pause, sizes.late_write].map(Option::unwrap_or_default);
        let slow = Sum { pause, late, ..Sum::default() };
        for rows in
            by_name.iter().filter(|it| !table::has_margin(&it[0]) && is_harmless(it[0].name))
        {
            let planned = cases::attempts(rows, &self.limits, &self.baseline);
            attempts.extend(cases::with_slow_holder(planned.iter(), slow, &self.baseline));
        }
        attempts
    }

    /// Tries the sums of faults. It takes the results of `made_ahead` if it has the same attempts.
    /// If a sum of long delays does harm, it also tries the sums of everyday size.
    fn add_sums(&mut self, by_name: &[&[Row]], made_ahead: Option<Sums>) -> Result<(), RunError> {
        if self.limits.never.contains(ALL_LIMITS.name) || self.is_decided(Group::Everyday) {
            return Ok(());
        }
        let attempts = self.sums(by_name, |name| {
            let own = self.within().filter(|it| it.attempt.row.name == name);
            own.map(FaultResult::level).max().is_some_and(|alone| alone < Level::GetsStuck)
        });
        let mut runs = self.runs(ALL_LIMITS.name);
        match made_ahead.filter(|it| it.attempts == attempts) {
            Some(sums) => runs.case = sums.results,
            None => runs.make(attempts)?,
        }
        let mut case = runs.case;
        if case.results.iter().any(|it| it.group() == Group::LongDelays && !it.kinds.is_empty()) {
            let mut small = self.runs(ALL_LIMITS.name);
            small.make(cases::sums(&self.limits, EVERYDAY, &self.baseline))?;
            case.append(small.case);
        }
        self.by_case.push(case);
        Ok(())
    }

    /// Returns the results of a margin or case within the user's limits.
    pub fn within_of<'p>(
        &self,
        case: &'p CaseResults,
    ) -> impl Iterator<Item = &'p FaultResult> + use<'p> {
        within(&self.limits, case)
    }

    pub fn within(&self) -> impl Iterator<Item = &FaultResult> {
        self.by_case.iter().flat_map(|case| self.within_of(case))
    }
}

fn within<'p>(
    limits: &Limits,
    case: &'p CaseResults,
) -> impl Iterator<Item = &'p FaultResult> + use<'p> {
    let limit = limits.of(case.name).unwrap_or(Duration::MAX);
    case.results.iter().filter(move |it| it.size <= limit)
}

/// A row with settings needs clients that only a scenario has.
pub const fn can_try(row: &Row) -> bool {
    row.settings.is_empty()
}

/// Returns why no fault can be tried after this run without faults.
fn obstacle(Judged { log, findings }: &Judged, baseline: &Baseline) -> Option<Doubt> {
    if let Some(first) = findings.doubts.first() {
        return Some(first.clone());
    }
    if log.span.time == Time::Real {
        return Some(doubt(
            "The faults at the program's messages need virtual time.",
            "Run the database inside the run, as with `--with postgres`, or name faults with `--faults`.",
        ));
    }
    if log.plan.reading.infers_jobs && baseline.writes.is_none() {
        return Some(doubt(
            "fencepost saw neither a lock nor a write. It reads SQL and HTTP/1 without TLS.",
            "Print `fencepost: acquired` and `fencepost: released`, and let `--setup` leave work to do.",
        ));
    }
    let has_ended_without_rival =
        log.span.end == End::AllEnded && log.steps.last().is_some_and(|it| it.grants < 2);
    (has_ended_without_rival && !baseline.facts.is_role).then(|| {
        doubt(
            "Only one copy got the lock. The others ended, so no rival could come during a fault.",
            "Run the job in a loop under test.",
        )
    })
}
