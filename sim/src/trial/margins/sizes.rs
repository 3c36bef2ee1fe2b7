//! Finds the smallest size of a fault that breaks a program.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_faults::{Action, Fault};

use super::Part;
use super::probe::{Experiment, Probe, Runs};
use crate::check::Margin;
use crate::check::parts::{Goal, SizedFault, about, fault, millis, narrow, tolerance};
use crate::judge::{Level, ViolationKind};
use crate::trial::bounds::Expiry;
use crate::trial::clocks::{self, nanoseconds};
use crate::trial::supervised::TICK;
use crate::trial::{Doubt, Trial, TrialError, Trouble, is_stopped};
use crate::world::SimTime;

/// The search goes at least up to this size. Clients of HTTP and of databases mostly give up earlier.
const LEAST_LIMIT: Duration = Duration::from_secs(60);

/// After a fault, a run may go on for two holds and this time.
const AFTERMATH: Duration = Duration::from_secs(2);

/// One way to try a fault.
#[derive(Clone, Copy)]
enum Attempt {
    Pause(Duration),
    LateOrder,
    Cut(Duration),
    /// The grant itself comes late, with a part of its lease used.
    CutGrant,
    Clock(Step, Duration),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Step {
    ServerAhead,
    RivalsAhead,
    HolderBehind,
}

impl Step {
    pub const ALL: [Self; 3] = [Self::ServerAhead, Self::RivalsAhead, Self::HolderBehind];

    /// Returns the steps of the clocks at a moment.
    pub fn faults(self, probe: &Probe, at: Duration, size: Duration) -> Vec<Fault> {
        let (nodes, sign) = match self {
            _ if size.is_zero() => return Vec::new(),
            Self::ServerAhead => (probe.targets.clock_servers(Some(&probe.master)), 1),
            Self::RivalsAhead => (probe.rivals.clone(), 1),
            Self::HolderBehind => (vec![probe.holder.clone()], -1),
        };
        let by_nanos = sign * nanoseconds(size);
        nodes
            .into_iter()
            .map(|node| fault(at, None, Action::ClockJump { node, by_nanos }))
            .collect()
    }
}

/// A run of the search.
#[derive(Clone)]
struct Tried {
    size: Duration,
    kinds: BTreeSet<ViolationKind>,
    /// Whether the holder has worked on after its lease.
    is_exposed: bool,
}

impl Tried {
    fn shows(&self, goal: Goal) -> bool {
        self.kinds.iter().any(|kind| goal.is_shown_by(*kind))
    }

    fn of(size: Duration, trial: &Trial) -> Self {
        let mut kinds = trial.outcome.verdict.kinds();
        // Every long fault makes copies wait. The cases say for how long.
        kinds.retain(|kind| Level::of([*kind]) != Level::GetsStuck);
        Self { size, kinds, is_exposed: trial.is_exposed }
    }
}

struct Search<'s> {
    runs: &'s Runs<'s>,
    probe: &'s Probe,
    limit: Duration,
    tried: Vec<Tried>,
    /// The runs with a late grant and a large stock, by the time at which the grant arrives.
    late_grants: BTreeMap<SimTime, Tried>,
    /// Why a run says nothing.
    doubt: Option<Doubt>,
    error: Option<TrialError>,
}

pub fn margin(
    runs: &Runs<'_>,
    probe: &Probe,
    kind: SizedFault,
    assumed: Option<Duration>,
) -> Result<Part, TrialError> {
    let limit = probe.expiry.until_taken().max(LEAST_LIMIT).max(assumed.unwrap_or_default());
    let mut search = Search {
        runs,
        probe,
        limit,
        tried: Vec::new(),
        late_grants: BTreeMap::new(),
        doubt: None,
        error: None,
    };
    if kind == SizedFault::LateWrite {
        search.between_read_and_write()?;
    }
    for attempt in attempts(kind, probe) {
        search.attempt(attempt, assumed);
    }
    search.error.take().map_or_else(|| Ok(search.close(kind, assumed)), Err)
}

fn attempts(kind: SizedFault, probe: &Probe) -> Vec<Attempt> {
    let pauses = || probe.before_write().into_iter().map(Attempt::Pause);
    let renewal = probe.renewal();
    match kind {
        SizedFault::Pause => {
            let before_renewal = renewal.map(|at| Attempt::Pause(at - TICK));
            pauses().chain(before_renewal).collect()
        }
        SizedFault::LateWrite if probe.late_order(Duration::ZERO).is_some() => {
            vec![Attempt::LateOrder]
        }
        // fencepost does not see the user's database, so only a pause can make a write late.
        SizedFault::LateWrite => pauses().collect(),
        SizedFault::Cut => {
            let moments: BTreeSet<_> = renewal.into_iter().chain(probe.early_renewal()).collect();
            moments.into_iter().map(Attempt::Cut).chain([Attempt::CutGrant]).collect()
        }
        SizedFault::Clock => probe
            .step_moments()
            .into_iter()
            .flat_map(|at| Step::ALL.map(|step| Attempt::Clock(step, at)))
            .collect(),
    }
}

impl Search<'_> {
    /// A token on the writes alone stops every late write but the one between the next holder's read and its write. A search
    /// by size would step over that moment.
    fn between_read_and_write(&mut self) -> Result<(), TrialError> {
        let trial = self.probe.scheduled(self.runs, Trouble::LateWrite, 0)?;
        let lengths = trial.outcome.plan.iter().filter_map(|fault| fault.length);
        match lengths.min() {
            Some(size) if !trial.outcome.verdict.violations.is_empty() => {
                self.tried.push(Tried::of(size, &trial))
            }
            _ => {}
        }
        if trial.level() != Level::LosesData && self.probe.expiry != Expiry::Never {
            self.doubt = trial.doubts.first().cloned();
        }
        Ok(())
    }

    fn least(&self, goal: Goal) -> Option<Duration> {
        self.tried.iter().filter(|it| it.shows(goal)).map(|it| it.size).min()
    }

    /// Looks for smaller sizes than those that are known.
    fn attempt(&mut self, attempt: Attempt, assumed: Option<Duration>) {
        let mut seen = BTreeMap::new();
        for goal in [Goal::TwoHolders, Goal::LostData] {
            let known = self.least(goal).map(|size| size.saturating_sub(tolerance(size)));
            // A copy that survives a long fault may fail at a shorter one, since it gives up after a time-out.
            let mut sizes = self.likely_sizes();
            sizes.retain(|size| known.is_none_or(|known| *size < known));
            sizes.push(known.unwrap_or(self.limit));
            let mut survived = None;
            for size in sizes {
                let mut shows =
                    |size| self.result(attempt, size, &mut seen).is_some_and(|it| it.shows(goal));
                if shows(size) {
                    narrow(survived, size, shows);
                    break;
                }
                survived = Some(size);
            }
        }
        if let Some(assumed) = assumed {
            self.result(attempt, assumed, &mut seen);
        }
        // After a long fault, the other copies have no work left. After the shortest one that outlasts the lease, they have.
        let exposed = seen
            .values()
            .flatten()
            .find(|it| it.is_exposed && it.kinds.is_empty())
            .map(|it| it.size);
        if let Some(size) = exposed.filter(|_| self.least(Goal::TwoHolders).is_none()) {
            let is_bad = |it: Tried| it.is_exposed || !it.kinds.is_empty();
            narrow(Some(Duration::ZERO), size, |size| {
                self.result(attempt, size, &mut seen).is_some_and(is_bad)
            });
        }
    }

    /// Returns the sizes just above the rest of the lease at the end of the hold, and just above the whole lease.
    fn likely_sizes(&self) -> Vec<Duration> {
        let Expiry::After(lease) = self.probe.expiry else { return Vec::new() };
        let rest = lease.checked_sub(self.probe.hold).filter(|rest| *rest < lease - lease / 10);
        let above = |size: Duration| size + Duration::from_millis(120);
        rest.into_iter().chain([lease]).map(above).collect()
    }

    /// Runs a size, unless `seen` has its result. `None` if the run says nothing.
    fn result(
        &mut self,
        attempt: Attempt,
        size: Duration,
        seen: &mut BTreeMap<u64, Option<Tried>>,
    ) -> Option<Tried> {
        let size = Duration::from_millis(millis(size));
        if size.is_zero() || self.error.is_some() || is_stopped(self.runs.workers.stop) {
            return None;
        }
        let run = || {
            let tried = self.run(attempt, size).map_err(|error| self.error = Some(error)).ok()?;
            match &tried {
                Some(tried) => self.tried.push(tried.clone()),
                None => self.doubt = Some(unrepeated()),
            }
            tried
        };
        seen.entry(millis(size)).or_insert_with(run).clone()
    }

    fn run(&mut self, attempt: Attempt, size: Duration) -> Result<Option<Tried>, TrialError> {
        let probe = self.probe;
        let Some(trial) = probe.run(self.runs, self.experiment(attempt, size))? else {
            return Ok(None);
        };
        let mut tried = Tried::of(size, &trial);
        let is_grant_late = matches!(attempt, Attempt::CutGrant) && tried.kinds.is_empty();
        let Some((taken, arrival)) = probe.overtaken(&trial).filter(|_| is_grant_late) else {
            return Ok(Some(tried));
        };
        tried.is_exposed = true;
        // Another copy has to be at work when the grant arrives. That takes a long run, but TCP sends it at few times.
        if !self.late_grants.contains_key(&arrival) {
            let late = arrival.saturating_since(taken);
            let experiment =
                Experiment { stock: probe.stock_for(late), ..self.experiment(attempt, size) };
            // A hold and the way to the next one take at most four times as long as the hold.
            let is_hopeless =
                late > probe.hold * u32::try_from(experiment.stock).unwrap_or(u32::MAX) * 4;
            let longer = if is_hopeless { None } else { probe.run(self.runs, experiment)? };
            tried.kinds.extend(longer.into_iter().flat_map(|trial| Tried::of(size, &trial).kinds));
            self.late_grants.insert(arrival, tried);
        }
        Ok(self.late_grants.get(&arrival).map(|known| Tried { size, ..known.clone() }))
    }

    fn experiment(&self, attempt: Attempt, size: Duration) -> Experiment {
        let probe = self.probe;
        let end = probe.granted + probe.hold;
        let (faults, over) = match attempt {
            Attempt::Pause(at) => (vec![probe.pause(at, size)], end + size),
            Attempt::LateOrder => (probe.late_order(size).into_iter().collect(), end + size),
            Attempt::Cut(at) => {
                (vec![fault(at, Some(size), Action::Partition(probe.sides()))], end.max(at + size))
            }
            // TCP may wait as long again before it sends the grant.
            Attempt::CutGrant => (
                vec![fault(probe.asked, Some(size), Action::OneWayPartition(probe.sides()))],
                end + 2 * size + AFTERMATH,
            ),
            // A short hold is over before another copy asks again. So the holder stops for a part of the size.
            Attempt::Clock(step, at) => {
                let stop = clocks::stop(probe.expiry).saturating_sub(probe.hold).min(size);
                let mut faults = step.faults(probe, at, size - stop);
                let at = probe.before_write().first().copied().filter(|_| !stop.is_zero());
                faults.extend(at.map(|at| probe.pause(at, stop)));
                (faults, end + stop)
            }
        };
        Experiment { faults, over, patience: 2 * probe.hold + AFTERMATH, stock: 0 }
    }

    fn close(self, kind: SizedFault, assumed: Option<Duration>) -> Part {
        let within = || self.tried.iter().filter(|it| assumed.is_none_or(|most| it.size <= most));
        let kinds: BTreeSet<_> = within().flat_map(|it| it.kinds.iter().copied()).collect();
        let exposed =
            within().filter(|it| it.is_exposed && kinds.is_empty()).map(|it| it.size).min();
        let exposed = exposed.map(|size| Doubt {
            cause: format!(
                "With `{}` of {}, a copy worked on after its lease had ended, and no other copy happened to have the lock.",
                kind.as_str(),
                about(millis(size))
            ),
            next_step: "Let a copy that waits ask more often, and let a copy work for longer under the lock.".to_owned(),
        });
        let mut margin = Margin::untried(kind, self.probe.hold, assumed);
        margin.two_holders_ms = self.least(Goal::TwoHolders).map(millis);
        margin.lost_data_ms = self.least(Goal::LostData).map(millis);
        margin.level = Level::of(kinds.iter().copied());
        // From the first size at which the holder outlasts its lease, the runs may have had luck.
        let lucky = self.tried.iter().filter(|it| it.is_exposed && margin.two_holders_ms.is_none());
        let reach = lucky
            .map(|it| it.size.saturating_sub(tolerance(it.size)))
            .fold(self.limit, Duration::min);
        let doubt = self.doubt.or(exposed).filter(|_| margin.level != Level::LosesData);
        match doubt {
            Some(_) => margin.level = margin.level.max(Level::NotJudged),
            None => margin.tried_up_to_ms = millis(reach),
        }
        Part { margin: Some(margin), case: None, kinds, doubt }
    }
}

/// The doubt about a run for which [`Probe::run`] has no result.
pub fn unrepeated() -> Doubt {
    Doubt {
        cause: "A run did not repeat the first one up to its fault, or its history was full.".to_owned(),
        next_step: "Let `--setup` restore the files that the program changes, and let the program send fewer commands.".to_owned(),
    }
}
