//! Claims as tests: the violations that a scenario must show or must never show, over a range of
//! seeds.
//!
//! ```
//! use std::time::Duration;
//! use fencepost::claim::Claims as _;
//! use fencepost::judge::ViolationKind::{Oversell, StaleWrite};
//! use fencepost::scenario::{Recipe, Scenario};
//!
//! let race = || Scenario::default().but(|s| {
//!     s.lock = Recipe::None;
//!     s.shop.stock = 10;
//!     s.duration = Duration::from_secs(5);
//! });
//! race().sweep(0..20).must_find(Oversell);
//! race().sweep(0..20).must_never(StaleWrite);
//! race().but(|s| s.lock = Recipe::ConditionalUpdate).sweep(0..20).must_never(Oversell);
//! ```
//!
//! If a run breaks a claim, the test panics. The message has the seed, the timeline, and the
//! command that replays the run with `cargo test` or `cargo nextest`. [`Sweep::must_never`] and
//! [`Found::shrunk_to`] also show the smallest scenario with the same violation. The claim writes
//! an HTML page, and that scenario if there is one, to the folder `fencepost` in cargo's target
//! folder. The files are named after the test.
//!
//! Two environment variables change the seeds of every claim:
//!
//! * `FENCEPOST_SEED=17` runs only that seed and prints its timeline.
//! * `FENCEPOST_SEEDS=0..1000000` runs that range in place of the claim's own.

mod failing;
mod fired;
#[cfg(madsim)]
#[cfg(test)]
mod own_locks;
mod progress;
mod running;
mod seeds;
mod target;

use std::ops::Range;

use rayon::prelude::*;

use self::fired::Fired;
use self::running::Running;
pub use self::seeds::Seeds;
use crate::judge::{Invariant, ViolationKind};
use crate::report;
use crate::scenario::{Outcome, Scenario};
use crate::shrink::{Shrink, Shrunk};
use crate::writing::words;

/// Starts claims about a scenario.
pub trait Claims {
    /// Selects the seeds of a claim. `FENCEPOST_SEED` and `FENCEPOST_SEEDS` override them.
    fn sweep(self, seeds: Range<u64>) -> Sweep;
}

impl Claims for Scenario {
    fn sweep(self, seeds: Range<u64>) -> Sweep {
        Sweep { scenario: self, seeds: Seeds::from_environment(seeds) }
    }
}

/// A scenario and the range of seeds to run it under.
#[must_use = "a sweep runs nothing until you call `must_find`, `must_never` or `must_hold`"]
pub struct Sweep {
    scenario: Scenario,
    seeds: Seeds,
}

/// The run with the lowest seed that shows the violation.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Found {
    pub scenario: Scenario,
    /// The run and its verdict.
    pub outcome: Outcome,
    kind: ViolationKind,
}

impl Found {
    pub const fn seed(&self) -> u64 {
        self.outcome.run.seed
    }

    /// Returns the smallest scenario that shows the same violation by the same mechanism: see
    /// [`crate::shrink`].
    ///
    /// ```
    /// use fencepost::claim::Claims as _;
    /// use fencepost::judge::ViolationKind::Oversell;
    /// use fencepost::scenario::{Recipe, Scenario};
    ///
    /// let race = Scenario::default().but(|s| (s.lock, s.backend) = (Recipe::None, None));
    /// let found = race.sweep(0..50).must_find(Oversell).shrunk_to(0);
    /// assert!(found.scenario.faults.is_empty());
    /// ```
    ///
    /// # Panics
    ///
    /// If that scenario has more than `most` faults.
    #[track_caller]
    pub fn shrunk_to(self, most: usize) -> Self {
        let shrink = Shrink::new(self.scenario, self.outcome.run.seed).kind(self.kind);
        let seed = self.outcome.run.seed;
        let Ok(Some(shrunk)) = shrink.carry_out() else {
            unreachable!("the run has shown the violation")
        };
        let faults = shrunk.scenario.faults.len();
        assert!(
            faults <= most,
            "{} needs {}, but the claim allows at most {most}\n\n{}",
            self.kind,
            words::count(faults as u64, "fault", "faults"),
            failing::smallest(&shrunk, seed),
        );
        let Shrunk { scenario, outcome, kind, .. } = shrunk;
        Self { scenario, outcome, kind }
    }

    /// Returns the timeline that `fencepost run` prints. Pass it to `insta::assert_snapshot!` to
    /// keep it as a snapshot.
    ///
    /// ```
    /// use fencepost::claim::Claims as _;
    /// use fencepost::judge::ViolationKind::Oversell;
    /// use fencepost::scenario::{Recipe, Scenario};
    ///
    /// let race = Scenario::default().but(|s| (s.lock, s.backend) = (Recipe::None, None));
    /// let found = race.sweep(0..50).must_find(Oversell);
    /// assert!(found.timeline().contains("VIOLATION oversell"));
    /// assert!(found.timeline().contains(&format!("seed {}", found.seed())));
    /// ```
    pub fn timeline(&self) -> String {
        report::text(&self.scenario, &self.outcome)
    }
}

impl Sweep {
    /// Claims that at least one run shows the violation, and returns the run with the lowest seed
    /// that does. `kind` is a [`ViolationKind`], or an [`Invariant`] of the scenario or its name.
    ///
    /// ```
    /// use fencepost::claim::Claims as _;
    /// use fencepost::judge::ViolationKind::TwoHolders;
    /// use fencepost::scenario::{FaultKind, Scenario};
    ///
    /// let found = Scenario::default().under(&[FaultKind::Pause], 2).sweep(0..200).must_find(TwoHolders);
    /// assert_eq!(found.outcome.verdict.max_holders, 2);
    /// ```
    ///
    /// # Panics
    ///
    /// * No run shows the violation.
    /// * The range of seeds is empty.
    /// * A run with a lower seed fails with an error.
    /// * The scenario has no such invariant.
    /// * The claim is about [`ViolationKind::LongWait`], and the scenario has no `max_wait`.
    /// * The claim is about scheduled jobs, and the scenario has no schedule.
    /// * The claim is about [`ViolationKind::TornRead`], and the scenario has no readers.
    #[track_caller]
    pub fn must_find(self, kind: impl Into<ViolationKind>) -> Found {
        let kind = kind.into();
        self.require(kind);
        let (scenario, seeds) = (self.scenario.judged_for(Some(kind)), self.seeds);
        let fired = Fired::of(&scenario);
        let shows = |outcome: &Outcome| outcome.verdict.first(kind).map(|_| ());
        let Some((outcome, ())) = first(&scenario, &seeds, &fired, shows) else {
            show_if_replayed(&scenario, &seeds);
            let unjudged = fired.never_judged(kind).map(|reason| reason + "\n");
            panic!(
                "{kind} must be found, but none of the seeds {seeds} of \"{}\" shows it\n{}{fired}",
                scenario.title,
                unjudged.unwrap_or_default(),
            );
        };
        show_if_replayed(&scenario, &seeds);
        Found { scenario, outcome, kind }
    }

    /// Claims that no run shows the violation. `kind` is a [`ViolationKind`], or an [`Invariant`]
    /// of the scenario or its name.
    ///
    /// ```
    /// use fencepost::claim::Claims as _;
    /// use fencepost::judge::{Invariant, Moment};
    /// use fencepost::own::Note;
    /// use fencepost::scenario::Scenario;
    ///
    /// let sale = Scenario::default().but(|s| {
    ///     s.invariants.push(Invariant::new("stock-is-low", || {
    ///         |moment: &Moment<'_>| match moment.note() {
    ///             Some(Note::StockServed { stock: 2.., .. }) => Err("two are left".into()),
    ///             _ => Ok(()),
    ///         }
    ///     }));
    /// });
    /// sale.sweep(0..20).must_never("stock-is-low");
    /// ```
    ///
    /// # Panics
    ///
    /// * A run shows the violation.
    /// * The range of seeds is empty, or a run fails with an error.
    /// * The scenario has no such invariant.
    /// * The claim is about [`ViolationKind::LongWait`], and the scenario has no `max_wait`.
    /// * The claim is about scheduled jobs, and the scenario has no schedule.
    /// * The claim is about [`ViolationKind::TornRead`], and the scenario has no readers.
    /// * A declared fault or a kind of random fault took effect in no run.
    /// * No run could have shown the violation.
    /// * In no run was a client granted the lock, or the store refused every order for its token.
    ///   Claims about an [`Invariant`] do not check this.
    ///
    /// With `FENCEPOST_SEED`, the single run may lack faults, grants and sales.
    #[track_caller]
    pub fn must_never(self, kind: impl Into<ViolationKind>) {
        let kind = kind.into();
        self.require(kind);
        let shows =
            |outcome: &Outcome| outcome.verdict.first(kind).map(|found| found.detail.clone());
        self.must_hold_of_all(&format!("{kind} must never happen"), Some(kind), shows);
    }

    /// Claims that `check` accepts the outcome of every run.
    ///
    /// `check` returns an error that says what is wrong. To check a rule at each moment of a run,
    /// write an [`Invariant`]: the timeline then shows the breach, and [`crate::shrink`] can reduce
    /// the run.
    ///
    /// ```
    /// use fencepost::claim::Claims as _;
    /// use fencepost::scenario::{Recipe, Scenario};
    ///
    /// let sale = Scenario::default().but(|s| s.lock = Recipe::ConditionalUpdate);
    /// sale.sweep(0..20).must_hold("everything is sold", |outcome| {
    ///     let left = outcome.verdict.books.remaining;
    ///     if left == 0 { Ok(()) } else { Err(format!("{left} are left")) }
    /// });
    /// ```
    ///
    /// # Panics
    ///
    /// * `check` rejects an outcome.
    /// * A declared fault or a kind of random fault took effect in no run. With `FENCEPOST_SEED`,
    ///   this is allowed.
    /// * The range of seeds is empty, or a run fails with an error.
    #[track_caller]
    pub fn must_hold(self, law: &str, check: impl Fn(&Outcome) -> Result<(), String> + Sync) {
        let breaks = |outcome: &Outcome| check(outcome).err();
        self.must_hold_of_all(&format!("{law}: this must hold"), None, breaks);
    }

    /// A claim about an invariant that the scenario does not have would say nothing. The same is
    /// true of a bound, and of readers.
    #[track_caller]
    fn require(&self, kind: ViolationKind) {
        assert!(
            kind != ViolationKind::LongWait || self.scenario.max_wait.is_some(),
            "the claim about `{kind}` proves nothing: \"{}\" sets no bound (`Scenario::max_wait`)",
            self.scenario.title,
        );
        assert!(
            !kind.row().needs_jobs || self.scenario.shop.lock_use.job.is_some(),
            "the claim about `{kind}` proves nothing: \"{}\" has no schedule (`LockUse::job`)",
            self.scenario.title,
        );
        assert!(
            kind != ViolationKind::TornRead || self.scenario.has_readers(),
            "the claim about `{kind}` proves nothing: \"{}\" has no buyers that only read (`Shop::readers`)",
            self.scenario.title,
        );
        let ViolationKind::Own(name) = kind else { return };
        let invariants = &self.scenario.invariants;
        let known: Vec<&str> = invariants.iter().map(Invariant::name).collect();
        assert!(
            known.contains(&name),
            "the claim about `{name}` proves nothing: the judge has no violation of this name, and \"{}\" has no such \
             invariant (it has: {})",
            self.scenario.title,
            if known.is_empty() { "none".to_owned() } else { known.join(", ") },
        );
    }

    /// `breaks` returns the problem of a run. `about` is the kind of violation that the claim
    /// names, if any.
    #[track_caller]
    fn must_hold_of_all(
        self,
        claim: &str,
        about: Option<ViolationKind>,
        breaks: impl Fn(&Outcome) -> Option<String> + Sync,
    ) {
        let (scenario, seeds) = (self.scenario.judged_for(about), self.seeds);
        let fired = Fired::of(&scenario);
        if let Some((outcome, wrong)) = first(&scenario, &seeds, &fired, breaks) {
            let seed = outcome.run.seed;
            let shows = if about.is_some() { "shows" } else { "breaks" };
            panic!(
                "{claim}, but seed {seed} of \"{}\" {shows} it: {wrong}\n\n{}",
                scenario.title,
                failing::explain(&scenario, &outcome, about),
            );
        }
        show_if_replayed(&scenario, &seeds);
        if let Some(reason) = fired.says_nothing(about, seeds.is_replay()) {
            panic!(
                "the claim \"{claim}\" about \"{}\" under the seeds {seeds} proves nothing: {reason}",
                scenario.title,
            );
        }
    }
}

/// Returns the run with the lowest seed for which `find` has a result. It uses every core, but
/// prints only on the caller's thread, whose output the test harness captures.
///
/// # Panics
///
/// There are no seeds, or a run with a lower seed could not be run.
#[track_caller]
fn first<T: Send>(
    scenario: &Scenario,
    seeds: &Seeds,
    fired: &Fired,
    find: impl Fn(&Outcome) -> Option<T> + Sync,
) -> Option<(Outcome, T)> {
    let Some(range) = seeds.range() else {
        panic!(
            "the claim about \"{}\" proves nothing: the range of seeds {seeds} is empty",
            scenario.title
        );
    };
    let test = std::thread::current().name().map(|name| format!("{name}: ")).unwrap_or_default();
    let so_far = || format!("{test}{} of the seeds {seeds} have run", fired.runs());
    let run = || {
        range.into_par_iter().find_map_first(|seed| match scenario.run(seed) {
            Ok(outcome) => {
                fired.note(&outcome);
                find(&outcome).map(|found| Ok((outcome, found)))
            }
            Err(failure) => Some(Err((seed, failure))),
        })
    };
    let first = progress::reporting(so_far, run);
    first.transpose().unwrap_or_else(|(seed, failure)| {
        panic!(
            "seed {seed} of \"{}\" could not be run: {failure}\n{}",
            scenario.title,
            failing::replay(&Running::here(), seed),
        )
    })
}

/// Prints the timeline if `FENCEPOST_SEED` selects one run.
fn show_if_replayed(scenario: &Scenario, seeds: &Seeds) {
    if let Seeds::Replay(seed) = seeds
        && let Ok(outcome) = scenario.run(*seed)
    {
        println!("{}", report::text(scenario, &outcome));
    }
}

#[cfg(test)]
mod tests;
