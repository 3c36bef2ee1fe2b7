//! Searches a scenario for the first run that shows one kind of violation.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use fencepost_faults::{Action, FaultLimits, Start};
use fencepost_scenario::quiet::{self, quietly};
use fencepost_scenario::scenario::{Outcome, Recipe, Scenario, Shop};
use fencepost_search::{
    Experiment, Facts, Limits, Memory, Next, Pace, Ran, Subject, TASKS_TAKE, until_first_loss,
};
use fencepost_world::Skips;
use fencepost_world::history::History;
use fencepost_world::judge::{Level, ViolationKind};

use crate::base::{busy, busy_hold, off_the_first_node, without_faults};
use crate::runner::{INTERRUPTED, Runner, Watch};
use crate::simulated::Simulated;
use crate::times::{self, LONGEST_TIME};

/// Gets each run, and a function that returns its scenario.
pub type OnRun<'n> = &'n (dyn Fn(&Ran, &dyn Fn() -> Option<Scenario>) + Sync);

/// Returns the first run that shows the violation or panics. Another thread can end the search with the `watch`.
///
/// # Errors
///
/// No run has failed, but a part of the search has no verdict.
pub fn first_failure(
    scenario: &Scenario,
    kind: ViolationKind,
    limits: &Limits,
    note: OnRun<'_>,
    watch: &Watch,
) -> Result<Option<(Scenario, Outcome)>, String> {
    let FaultLimits { pause, cut, clock, late_write, .. } = limits.sizes;
    if let Some(limit) = pause.max(cut).max(clock).max(late_write).filter(|it| *it > LONGEST_TIME) {
        return Err(format!(
            "a limit of {limit:?} is too long: accepted are up to {LONGEST_TIME:?}"
        ));
    }
    quiet::install();
    let has_own_work = scenario.shop.buyer.work != Shop::default().buyer.work;
    let busy = busy(without_faults(scenario.clone()));
    let base = off_the_first_node(&busy).judged_for(Some(kind));
    let (runner, memory) = (Runner::new(watch, true), Memory::default());
    let (is_renewed, _) = quietly(|| times::is_renewed(&base, &runner));
    let simulated = &Simulated::new(&base, is_renewed, &runner, &memory);
    let has_tasks = matches!(base.lock, Recipe::Own(_));
    let (seeks_stuck, mut judged) = (Level::of([kind]) == Level::GetsStuck, Ok(()));
    // The search cannot change the length of a user's own work.
    let tried = if base.uses_shop() { usize::MAX } else { 1 };
    let holds = times::holds(&busy, busy_hold(&busy, has_own_work), Duration::ZERO, is_renewed);
    for work in holds.into_iter().take(tried) {
        let search = |pace| {
            let failed = Mutex::default();
            let subject = Sought { simulated, kind, has_tasks, note, watch, pace, failed };
            let has_failed = || !subject.failed().is_empty();
            let judged = until_first_loss(&subject, work, limits, seeks_stuck, pace, &has_failed);
            // Runs that are side by side end in any order.
            let first = subject.failed().drain(..).min_by_key(|it| (it.0.duration, it.0.to_toml()));
            (judged, first)
        };
        // Which failure the threads meet first is chance. So a second pass chooses it, from the runs that the memory has.
        let (of_work, first) = match search(Pace::SideBySide) {
            (_, Some(any)) => {
                let (judged, first) = search(Pace::InTurn);
                // A user's code that is not deterministic may fail only once.
                (judged, first.or(Some(any)))
            }
            passed => passed,
        };
        judged = judged.and(of_work);
        if first.is_some() {
            return Ok(first);
        }
    }
    judged.map(|()| None)
}

/// A lock for which only one kind of violation is a failure.
struct Sought<'s> {
    simulated: &'s Simulated<'s>,
    kind: ViolationKind,
    has_tasks: bool,
    note: OnRun<'s>,
    watch: &'s Watch,
    pace: Pace,
    failed: Mutex<Vec<(Scenario, Outcome)>>,
}

impl Sought<'_> {
    fn failed(&self) -> MutexGuard<'_, Vec<(Scenario, Outcome)>> {
        self.failed.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The search begins a fault 1 ns before the message that it shall stop. A user's tasks are running by then, and
    /// no fault interrupts them. So the fault begins before they wake.
    fn before_tasks(&self, experiment: &Experiment) -> Experiment {
        let mut earlier = experiment.clone();
        for fault in earlier.faults.iter_mut().filter(|_| self.has_tasks) {
            let Start::At(at) = &mut fault.start else { continue };
            match fault.action {
                Action::Pause { .. } | Action::HoldMessage { .. } => {}
                Action::Delay { .. } => fault.length = fault.length.map(|it| it + 2 * TASKS_TAKE),
                _ => continue,
            }
            *at = at.saturating_sub(TASKS_TAKE);
        }
        earlier
    }

    /// Repeats a run without short cuts, and keeps it if it fails.
    fn confirm(&self, experiment: &Experiment) -> Result<bool, String> {
        let scenario = self.simulated.scenario(experiment)?;
        let outcome = scenario.run_until_panic(scenario.seed).map_err(|it| it.to_string())?;
        let fails =
            [self.kind, Scenario::PANIC].iter().any(|it| outcome.verdict.first(*it).is_some());
        self.failed().extend(fails.then_some((scenario, outcome)));
        Ok(fails)
    }

    /// The memory keeps no run that ends with this error. So the pass in turn makes a failing run again, and sees it fail.
    fn goes_on(&self) -> Result<(), String> {
        let has_failed = self.pace == Pace::SideBySide && !self.failed().is_empty();
        if has_failed || self.watch.is_stopped() { Err(INTERRUPTED.to_owned()) } else { Ok(()) }
    }

    /// Tells the search that a run has lost data if and only if it fails. Overlaps stay, because they guide the search.
    fn judge(&self, experiment: Experiment, ran: Result<Ran, String>) -> Result<Ran, String> {
        self.goes_on()?;
        let mut ran = ran.or_else(|why| self.confirm(&experiment).and(Err(why)))?;
        let experiment = Experiment { duration: ran.history.end().elapsed(), ..experiment };
        (self.note)(&ran, &|| self.simulated.scenario(&experiment).ok());
        let fails = ran.kinds.contains(&self.kind) && self.confirm(&experiment)?;
        self.goes_on()?;
        ran.kinds.retain(|kind| Level::of([*kind]) == Level::Overlaps);
        ran.kinds.extend(fails.then_some(ViolationKind::Oversell));
        Ok(Ran { is_exact: true, ..ran })
    }
}

impl Subject for Sought<'_> {
    fn facts(&self) -> &Facts {
        self.simulated.facts()
    }

    fn memory(&self) -> &Memory {
        self.simulated.memory()
    }

    fn note_refusal(&self) {
        self.simulated.note_refusal();
    }

    fn run(&self, experiment: &Experiment, skips: Skips, next: Next<'_>) -> Result<Ran, String> {
        let (experiment, mut reached) = (self.before_tasks(experiment), Duration::ZERO);
        let mut next = |history: &History, now| next(history, now).inspect(|end| reached = *end);
        let (ran, _) = quietly(|| self.simulated.run(&experiment, skips, &mut next));
        // A run that has panicked did so before this time.
        let duration = Duration::from_secs(reached.as_secs() + 2);
        self.judge(Experiment { duration, ..experiment }, ran)
    }

    fn replay(&self, experiment: &Experiment) -> Result<Ran, String> {
        let experiment = self.before_tasks(experiment);
        let (ran, _) = quietly(|| self.simulated.replay(&experiment));
        self.judge(experiment, ran)
    }
}
