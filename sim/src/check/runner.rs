//! Runs the scenarios of a check, and counts what they cost.

use std::collections::BTreeSet;
use std::num::NonZeroUsize;
use std::ops::ControlFlow;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use rayon::{ThreadPool, ThreadPoolBuilder};

use super::rest::{self, Noticed};
use super::{CheckError, Progress};
use crate::hunt::{HuntError, HuntReport, pool_of};
use crate::judge::{Level, ViolationKind};
use crate::scenario::{Failure, Outcome, Scenario};

/// The time between two calls of the progress function.
const REPORT_EVERY: Duration = Duration::from_millis(100);

/// The WebAssembly of the site cannot start threads.
const HAS_THREADS: bool = !cfg!(target_family = "wasm");

/// Returns the threads for a check. Without threads, the calling one is the pool, and it can join only one.
pub fn pool(jobs: Option<NonZeroUsize>) -> Result<Arc<ThreadPool>, HuntError> {
    static OWN: OnceLock<Option<Arc<ThreadPool>>> = OnceLock::new();
    let own = || ThreadPoolBuilder::new().num_threads(1).use_current_thread().build();
    match if HAS_THREADS { &None } else { OWN.get_or_init(|| own().ok().map(Arc::new)) } {
        Some(own) => Ok(Arc::clone(own)),
        None => Ok(Arc::new(pool_of(jobs)?)),
    }
}

/// The state that the threads of a check share with the progress function.
#[derive(Debug, Default)]
pub struct Watch {
    is_stopped: AtomicBool,
    runs: AtomicU64,
}

impl Watch {
    /// Does `work` in the pool, and calls `progress` on this thread meanwhile.
    pub fn over<T: Send>(
        pool: &ThreadPool,
        scenario: &Scenario,
        progress: Progress<'_>,
        work: impl FnOnce(&Self) -> T + Send,
    ) -> Result<T, CheckError> {
        if !HAS_THREADS {
            return Ok(pool.install(|| work(&Self::default())));
        }
        let (watch, (done, result)) = (&Self::default(), mpsc::channel());
        let mut so_far = HuntReport::new(scenario, 0..0);
        let result = pool.in_place_scope(|scope| {
            scope.spawn(move |_| drop(done.send(work(watch))));
            loop {
                so_far.seeds = watch.runs.load(Ordering::Relaxed);
                if progress(&so_far) == ControlFlow::Break(()) {
                    watch.is_stopped.store(true, Ordering::Relaxed);
                    return None;
                }
                match result.recv_timeout(REPORT_EVERY) {
                    Err(RecvTimeoutError::Timeout) => {}
                    result => return result.ok(),
                }
            }
        });
        result.ok_or(CheckError::Interrupted)
    }
}

/// Runs the scenarios of one margin or case.
#[derive(Debug)]
pub struct Runner<'w> {
    watch: &'w Watch,
    /// Without tokens from the library, the recipe's own tokens mean nothing to the user.
    counts_tokens: bool,
    /// Whether the clients would notice it if servers rested.
    notices_rest: bool,
    /// Whether a rival's times in some run may differ a little from those in the whole run.
    has_shifted: bool,
    /// The events of all runs so far. Budgets count these, so that no answer depends on the machine.
    pub events: u64,
    /// The kinds of violations that any run has shown.
    pub kinds: BTreeSet<ViolationKind>,
    /// Why a run has no verdict. No further run starts after it, since each would take as long.
    pub failure: Option<String>,
}

impl<'w> Runner<'w> {
    pub const fn new(watch: &'w Watch, counts_tokens: bool) -> Self {
        let kinds = BTreeSet::new();
        Self {
            watch,
            counts_tokens,
            notices_rest: false,
            has_shifted: false,
            events: 0,
            kinds,
            failure: None,
        }
    }

    /// Returns a runner that has run nothing yet.
    pub fn fresh(&self) -> Self {
        let fresh = Self::new(self.watch, self.counts_tokens);
        Self { notices_rest: self.notices_rest, ..fresh }
    }

    pub fn is_over(&self) -> bool {
        self.failure.is_some() || self.watch.is_stopped.load(Ordering::Relaxed)
    }

    /// Runs a scenario under its own seed. `None` if the run failed or the check was stopped.
    ///
    /// The history may lack pings between servers. The clients do the same as in [`Scenario::run`], but see
    /// [`Runner::confirmed`].
    pub fn run(&mut self, scenario: &Scenario) -> Option<Outcome> {
        let watchers = rest::watchers(scenario);
        if !self.is_over() && !self.notices_rest && !watchers.is_empty() {
            let outcome = scenario.run_with_rest(scenario.seed, &watchers);
            let noticed =
                outcome.as_ref().ok().map(|it| rest::noticed(scenario, &it.run.history, &watchers));
            self.notices_rest = noticed == Some(Noticed::Much);
            self.has_shifted |= noticed == Some(Noticed::RivalShifted);
            if !self.notices_rest {
                return self.count(outcome);
            }
        }
        self.run_whole(scenario)
    }

    /// Does a search. `shown` names the run of its result that a user can see, and the level that this run has to reach.
    /// If a rest has changed that level, the search begins again without rest.
    pub fn confirmed<T>(
        &mut self,
        search: impl Fn(&mut Self) -> T,
        shown: impl Fn(&T) -> Option<(&Scenario, Level)>,
    ) -> T {
        let found = search(self);
        let Some((run, level)) = shown(&found).filter(|_| self.has_shifted) else { return found };
        if self.run_whole(run).is_none_or(|whole| Level::of(whole.verdict.kinds()) >= level) {
            return found;
        }
        *self = Self { notices_rest: true, ..self.fresh() };
        search(self)
    }

    /// The same as [`Runner::run`], with all events.
    pub fn run_whole(&mut self, scenario: &Scenario) -> Option<Outcome> {
        if self.is_over() {
            return None;
        }
        self.count(scenario.run(scenario.seed))
    }

    fn count(&mut self, outcome: Result<Outcome, Failure>) -> Option<Outcome> {
        self.watch.runs.fetch_add(1, Ordering::Relaxed);
        let mut outcome = outcome.map_err(|why| self.failure = Some(why.to_string())).ok()?;
        if !self.counts_tokens {
            outcome.verdict.violations.retain(|one| one.kind != ViolationKind::TokenRegression);
        }
        self.events += outcome.run.events;
        self.kinds.extend(outcome.verdict.kinds());
        Some(outcome)
    }
}
