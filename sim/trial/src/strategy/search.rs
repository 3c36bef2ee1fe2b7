//! Tries the faults of `check` on a real program: each row of its table, at each kind of the program's messages.

use std::sync::Arc;
use std::time::Duration;

use fencepost_product::{Group, Row, Sizes};
use fencepost_search::table::{self, ALL_LIMITS, CUT, EVERYDAY, PAUSE};
use fencepost_search::{Goal, Limits, State, is_of_clock};
use fencepost_world::judge::Level;

use super::runner::{Judged, RunError, Runner, each};
use super::runs::Runs;
use super::tried::{Part, Tried};
use super::{cases, margin, measure, near_misses, sizes};
use crate::check::{Doubt, doubt};
use crate::log::End;
use crate::plan::{Baseline, Plan, STALL};
use crate::time::Time;

/// The results of a search.
pub struct Search<'s> {
    pub runner: &'s dyn Runner,
    /// The run without faults.
    pub first: &'s Judged,
    pub baseline: Arc<Baseline>,
    pub limits: Limits,
    /// See [`Runs::is_whole`].
    pub is_whole: bool,
    pub parts: Vec<Part>,
    /// The margins and cases that the user has kept it from finishing.
    pub left: Vec<&'static str>,
    /// Why no fault was tried.
    pub obstacle: Option<Doubt>,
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
            baseline,
            limits,
            is_whole,
            parts: Vec::new(),
            left: Vec::new(),
            obstacle,
        }
    }

    /// Tries the faults within the limits. If `only` has names, it tries only these margins and cases.
    pub fn run(&mut self, only: &[String]) -> Result<(), RunError> {
        // A program that fails without a fault would fail under every fault, and no fault would be the cause.
        if self.obstacle.is_some() || self.first.findings.has_failed {
            return Ok(());
        }
        self.measure_lease()?;
        let mut rows = self.limits.rows(&self.baseline.facts);
        rows.retain(|row| {
            can_try(row) && (only.is_empty() || only.iter().any(|it| it == row.name))
        });
        let by_name: Vec<&[Row]> = rows.chunk_by(|one, next| one.name == next.name).collect();
        let stage = |place: usize| format!("{} of {} kinds of faults, ", place + 1, by_name.len());
        if self.is_whole {
            let (first, baseline, limits) = (&self.first.log.plan, &self.baseline, &self.limits);
            self.parts = each(self.runner, by_name.len(), |runner, task| {
                let (rows, stage) = (by_name[task], &stage(task));
                sweep(
                    Runs { stage, ..runs(runner, first, baseline, limits, true, rows[0].name) },
                    rows,
                    limits,
                )
            })?;
        } else {
            let mut early = self.everyday(&by_name)?;
            let has_lost = early.tried.iter().any(Tried::has_lost_data);
            for (place, rows) in by_name.iter().enumerate() {
                let mut runs = Runs { stage: &stage(place), ..self.runs(rows[0].name) };
                let own = early.tried.extract_if(.., |it| it.attempt.row.name == rows[0].name);
                runs.part.tried.extend(own);
                let is_decided =
                    has_lost || self.is_decided(Group::Everyday) || self.is_decided(rows[0].group);
                let part = if is_decided { runs.part } else { sweep(runs, rows, &self.limits)? };
                self.parts.push(part);
                self.left.extend(self.runner.is_stopped().then_some(rows[0].name));
            }
            self.parts.push(early);
        }
        self.add_sums(&by_name)
    }

    pub fn runs(&self, name: &'static str) -> Runs<'_> {
        runs(self.runner, &self.first.log.plan, &self.baseline, &self.limits, self.is_whole, name)
    }

    /// A real server does not show its lease, and outages, wrong clocks and long cuts depend on it. A pause shows it.
    fn measure_lease(&mut self) -> Result<(), RunError> {
        let baseline = &self.baseline;
        let needs_lease = |row: &Row| {
            matches!(row.sizes, Sizes::Between(..) | Sizes::Each(_)) && row.group == Group::Outages
                || (is_of_clock(row.act) || *row == CUT)
                    && self.limits.of(row.name).is_none_or(|it| it > EVERYDAY)
        };
        if !self.limits.rows(&baseline.facts).iter().any(needs_lease)
            || !baseline.locks_on_real_server()
        {
            return Ok(());
        }
        let mut runs = self.runs(PAUSE.name);
        let pauses = sizes::until_rival(&PAUSE, sizes::reach(&PAUSE, baseline), baseline);
        let of_holder = pauses.into_iter().min_by_key(|it| {
            (it.moment.kind.state != State::Holding, !it.moment.kind.request.is_order())
        });
        runs.make(Vec::from_iter(of_holder))?;
        if let Some(pause) = runs.part.least(Goal::TwoHolders).map(|it| it.size) {
            self.baseline =
                Arc::new(Baseline::clone(baseline).with_lease(pause + baseline.silence));
        }
        Ok(())
    }

    /// Makes the attempts of the group `everyday` together, which saves runs. The pauses outside of a hold come
    /// first. If one of them loses data, any other fault may do so by chance, and would explain less.
    fn everyday(&self, by_name: &[&[Row]]) -> Result<Part, RunError> {
        let attempts =
            |rows: &&[Row]| match (rows[0].group, self.limits.of(rows[0].name).unwrap_or(EVERYDAY))
            {
                (Group::Outages, _) | (_, Duration::ZERO) => Vec::new(),
                (Group::Everyday, _) => cases::attempts(rows, &self.limits, &self.baseline),
                (Group::LongDelays, limit) => {
                    sizes::everywhere(rows, limit.min(EVERYDAY), &self.baseline)
                }
            };
        let (pauses, others) = by_name.iter().flat_map(attempts).partition(|it| {
            it.row == PAUSE
                && (self.baseline.is_outside_hold(&it.moment) || it.moment.is_unlocked_statement())
        });
        let mut runs = self.runs(Group::Everyday.as_str());
        runs.make(pauses)?;
        runs.make(others)?;
        Ok(runs.part)
    }

    /// Whether no further fault of a group can change the answer.
    pub fn is_decided(&self, group: Group) -> bool {
        !self.is_whole && self.within().any(|it| it.group() == group && it.has_lost_data())
    }

    fn add_sums(&mut self, by_name: &[&[Row]]) -> Result<(), RunError> {
        if self.limits.never.contains(ALL_LIMITS.name) || self.is_decided(Group::Everyday) {
            return Ok(());
        }
        let mut attempts = cases::sums(&self.limits, Duration::MAX, &self.baseline);
        for rows in by_name.iter().filter(|rows| !table::has_margin(&rows[0])) {
            let own = self.within().filter(|it| it.attempt.row.name == rows[0].name);
            if own.map(Tried::level).max().is_some_and(|alone| alone < Level::GetsStuck) {
                attempts.extend(cases::with_slow_holder(rows, &self.limits, &self.baseline));
            }
        }
        let mut runs = self.runs(ALL_LIMITS.name);
        runs.make(attempts)?;
        let mut part = runs.part;
        if part.tried.iter().any(|it| it.group() == Group::LongDelays && !it.kinds.is_empty()) {
            let mut small = self.runs(ALL_LIMITS.name);
            small.make(cases::sums(&self.limits, EVERYDAY, &self.baseline))?;
            part.tried.append(&mut small.part.tried);
            part.runs += small.part.runs;
        }
        self.parts.push(part);
        Ok(())
    }

    /// Returns the results of a part within the user's limits.
    pub fn within_of<'p>(&self, part: &'p Part) -> impl Iterator<Item = &'p Tried> + use<'p> {
        let limit = self.limits.of(part.name).unwrap_or(Duration::MAX);
        part.tried.iter().filter(move |it| it.size <= limit)
    }

    pub fn within(&self) -> impl Iterator<Item = &Tried> {
        self.parts.iter().flat_map(|part| self.within_of(part))
    }
}

fn runs<'r>(
    runner: &'r dyn Runner,
    first: &'r Plan,
    baseline: &'r Arc<Baseline>,
    limits: &Limits,
    is_whole: bool,
    name: &'static str,
) -> Runs<'r> {
    // A stall is a pause, and adds to another fault.
    let may_stall =
        limits.sizes.pause.is_none_or(|it| it >= STALL) && !limits.never.contains(ALL_LIMITS.name);
    Runs {
        runner,
        first,
        baseline,
        is_whole,
        may_stall,
        stage: "",
        part: Part { name, ..Part::default() },
    }
}

/// Tries the rows of one margin or case.
fn sweep(mut runs: Runs<'_>, rows: &[Row], limits: &Limits) -> Result<Part, RunError> {
    if table::has_margin(&rows[0]) {
        margin::search(&mut runs, rows, limits.of(rows[0].name))?;
        return Ok(runs.part);
    }
    runs.make(cases::attempts(rows, limits, runs.baseline))?;
    // Only one attempt of a run meets its first hold.
    for attempt in near_misses::in_first_hold(&runs.part.tried, runs.baseline) {
        if !runs.part.tried.iter().any(Tried::has_lost_data) {
            let lost = runs.alone(attempt)?.filter(Tried::has_lost_data);
            runs.part.tried.extend(lost);
        }
    }
    if runs.is_whole {
        runs.make(near_misses::attempts(&runs.part.tried, runs.baseline))?;
    }
    Ok(runs.part)
}

/// Such a row needs clients that only a scenario has.
pub const fn can_try(row: &Row) -> bool {
    row.settings.is_empty()
}

fn obstacle(Judged { log, findings }: &Judged, baseline: &Baseline) -> Option<Doubt> {
    let real = (log.span.time == Time::Real).then(|| {
        doubt(
            "The faults at the program's messages need virtual time.",
            "Run the database inside the run, as with `--with postgres`, or name faults with `--faults`.",
        )
    });
    let has_ended =
        log.span.end == End::AllEnded && log.steps.last().is_some_and(|it| it.grants < 2);
    let once = has_ended.then(|| {
        doubt(
            "Only one copy got the lock. The others ended, so no rival could come during a fault.",
            "Run the job in a loop under test.",
        )
    });
    let unread = (log.plan.reading.infers_jobs && baseline.writes.is_none()).then(|| {
        doubt(
            "fencepost saw neither a lock nor a write. It reads SQL and HTTP/1 without TLS.",
            "Print `fencepost: acquired` and `fencepost: released`, and let `--setup` leave work to do.",
        )
    });
    findings
        .doubts
        .first()
        .cloned()
        .or(real)
        .or(unread)
        .or(once.filter(|_| !baseline.facts.is_role))
}
