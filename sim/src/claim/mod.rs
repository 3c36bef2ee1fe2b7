//! Claims as tests: the violations that a scenario must show or must never show.
//!
//! A [`Sweep`] runs a range of seeds, each with random faults. A [`Search`] puts each fault at each kind of message.
//!
//! ```
//! use fencepost::prelude::*;
//!
//! let found = Scenario::redis().sweep(0..300).must_find(ViolationKind::Oversell);
//! println!("{}", found.story());
//! let fenced = Scenario::redis().with_token(TokenFrom::Lock);
//! fenced.search(Faults::all()).must_find(ViolationKind::Oversell);
//! ```
//!
//! A run of a sweep goes on after its duration while a stale holder or its write is waiting. In a claim about a stuck
//! lock, it goes on until a client gets the lock after the last fault, or until the deadline is over.
//!
//! If all seeds pass, the sweep tries other moments for the faults that you have written:
//!
//! | the fault has | the sweep tries |
//! |---|---|
//! | no moment | each kind of event and of message, in early and in late turns. It spreads them over its seeds. |
//! | [`anytime`](crate::faults::Fault::anytime) | all of these under each seed |
//! | [`at`](crate::faults::Fault::at), `nth` or `after` | only a pause during the work: at the end of that work, just before a renewal, and between a check of the lock and the write |
//! | [`exactly`](crate::faults::Fault::exactly) | no other moment |
//!
//! Under random faults, `must_never` and `must_hold` run at least 100 seeds, unless the test names a single one. So
//! they do for your own sale without faults. In your own sale, a sweep then aims up to 100 of its random faults at your
//! messages, and repeats some runs as [long ones](Scenario::with_clients).
//!
//! A claim passes only if, in some run, the faults had an effect, the clients competed, and the shop sold before and
//! after the faults wherever a correct one could. If no run was like that, a sweep runs again with more items, time
//! and faults. If the servers have lost a held lock, and the test has not set its work, it runs again with longer work.
//!
//! If a run breaks a claim, the test names its seed at once, and then panics. The message has the steps of the
//! smallest run that fails in the same way, and the command that replays the failure with `cargo test` or
//! `cargo nextest`. The claim writes an HTML page and the scenario of that run to the folder `fencepost` in cargo's
//! target folder. The files are named after the test. A panic of your own simulated code breaks every claim.
//!
//! # Seeds
//!
//! These environment variables change the seeds of a sweep:
//!
//! * `FENCEPOST_SEED=17` or `MADSIM_TEST_SEED=17` runs only that seed and prints its timeline.
//! * `FENCEPOST_SEEDS=0..1000000` runs that range in place of the claim's own.
//! * `MADSIM_TEST_NUM=1000` runs that many seeds, from `MADSIM_TEST_SEED` or from the claim's first seed on.
//!
//! [`Sweep::must_find`] tries its own seeds first, because the variable may be meant for another claim.

mod aimed;
mod failing;
mod later_pauses;
mod longer_sales;
mod moments;
#[cfg(madsim)]
#[cfg(test)]
mod own_locks;
mod possible;
mod progress;
mod rounds;
mod running;
mod runs;
mod search;
mod seeds;
mod short_work;
mod story;
mod tally;
mod target;
mod twice;

use std::borrow::Borrow;
use std::ops::Range;

use fencepost_scenario::evidence::Untested;
use fencepost_scenario::quiet;
use fencepost_timeline::words;

use self::failing::Origin;
use self::rounds::Rounds;
use self::runs::{Ran, Sought};
pub use self::search::{Faults, Search};
use self::seeds::Seeds;
pub(crate) use self::story::explained;
use self::tally::Tally;
#[cfg(doc)]
use crate::judge::Invariant;
use crate::judge::ViolationKind;
use crate::report;
use crate::scenario::{Outcome, Scenario};
use fencepost_scenario::shrink::{Shrink, Shrunk};

/// Starts claims about a scenario.
pub trait Claims {
    /// Selects the seeds of a claim. [Environment variables](self#seeds) can change them.
    fn sweep(self, seeds: Range<u64>) -> Sweep;

    /// Selects the faults of a claim that uses the search of `fencepost check`.
    fn search(self, faults: Faults) -> Search
    where
        Self: Into<Scenario>,
    {
        Search { scenario: self.into().with_fixed_duration(None), faults }
    }

    /// Returns the steps of one run of this scenario, for `insta::assert_snapshot!`. They lead to the worst violation,
    /// or to the request that the store refuses.
    #[must_use]
    fn story(&self, outcome: &Outcome) -> String
    where
        Self: Borrow<Scenario>,
    {
        story::with_title(self.borrow(), outcome, None)
    }
}

impl Claims for Scenario {
    fn sweep(self, seeds: Range<u64>) -> Sweep {
        Sweep {
            scenario: self,
            seeds: Seeds::from_environment(seeds.clone()),
            own: Seeds::Range(seeds),
            is_sample: false,
        }
    }
}

/// A scenario and the range of seeds to run it under.
#[derive(Debug)]
#[must_use = "a sweep runs nothing until you call `must_find`, `must_never` or `must_hold`"]
pub struct Sweep {
    scenario: Scenario,
    seeds: Seeds,
    /// The seeds that the test itself names.
    own: Seeds,
    is_sample: bool,
}

/// The first run that shows the violation.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Found {
    pub scenario: Scenario,
    /// The run and its verdict.
    pub outcome: Outcome,
    kind: ViolationKind,
    origin: Origin,
}

impl Found {
    fn of(ran: Ran, kind: ViolationKind, origin: Origin) -> Self {
        print!("{}", ran.preface());
        let scenario = ran.scenario.with_fixed_duration(None).but(|s| s.faults = s.written_plan());
        Self { scenario, outcome: ran.outcome, kind, origin }
    }

    #[must_use]
    pub const fn seed(&self) -> u64 {
        self.outcome.run.seed
    }

    /// Returns the smallest scenario that shows the same violation by the same mechanism.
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
        let Ok(Some(shrunk)) = shrink.carry_out() else {
            unreachable!("the run has shown the violation")
        };
        let faults = shrunk.scenario.faults.len();
        assert!(
            faults <= most,
            "{} needs {}, but the claim allows at most {most}\n\n{}",
            self.kind,
            words::count(faults as u64, "fault", "faults"),
            failing::smallest(&shrunk, self.origin),
        );
        let Shrunk { scenario, outcome, kind, .. } = shrunk;
        Self { scenario: scenario.with_fixed_duration(None), outcome, kind, origin: self.origin }
    }

    /// Returns the seed, and the steps that lead to the violation. Pass it to `insta::assert_snapshot!` to
    /// keep it as a snapshot.
    #[must_use]
    pub fn story(&self) -> String {
        story::with_title(&self.scenario, &self.outcome, Some(self.kind))
    }

    /// Returns the timeline that `fencepost run --full` prints.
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
    #[must_use]
    pub fn timeline(&self) -> String {
        report::text(&self.scenario, &self.outcome)
    }
}

impl Sweep {
    /// Says that the seeds are a few of a longer sweep, so that no others are added.
    #[doc(hidden)]
    pub const fn sample(mut self) -> Self {
        self.is_sample = true;
        self
    }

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
        possible::require(&self.scenario, kind);
        let (scenario, sought) = (&self.scenario, Sought::Violation(kind));
        let (tally, is_replay) = (Tally::new(scenario, Some(kind)), self.seeds.is_replay());
        let mut found = self.rounds(&self.own, sought, &tally).first_failure(is_replay);
        let mut seeds = self.own.to_string();
        if found.is_none() && self.seeds != self.own {
            found = self.rounds(&self.seeds, sought, &tally).first_failure(is_replay);
            seeds = format!("{seeds} and {}", self.seeds);
        }
        self.show_if_replayed(found.as_ref(), sought);
        let Some(ran) = found else {
            let doubts = (tally.judgement().untested().map(|it| tally.explain(it)).into_iter())
                .chain(tally.why_clocks_are_untested())
                .chain(possible::patient_buyer(scenario))
                .chain(possible::misplaced_settings(scenario))
                .chain(scenario.lost_settings());
            panic!(
                "{} must be found, but none of the seeds {seeds} of \"{}\" shows it in {tally}{}",
                story::name(scenario, kind),
                scenario.true_title(),
                String::from_iter(doubts.map(|it| format!("\n{it}"))),
            );
        };
        let origin = Origin::Seed(ran.outcome.run.seed);
        Found::of(ran, kind, origin)
    }

    /// Claims that no run shows the violation. `kind` is a [`ViolationKind`], or an [`Invariant`]
    /// of the scenario or its name.
    ///
    /// Prints how many runs had two holders, and how many were judged.
    ///
    /// ```
    /// use fencepost::claim::Claims as _;
    /// use fencepost::judge::{Invariant, Moment};
    /// use fencepost::own::Note;
    /// use fencepost::scenario::Scenario;
    ///
    /// let sale = Scenario::default().with_faults([]).but(|s| {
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
    /// * [No run could have shown the violation](self). With `FENCEPOST_SEED`, the single run may lack faults and sales.
    /// * A setting has no effect or cannot work.
    /// * A fault changes a client's clock, and your own lock sends the time of `SystemTime::now()`.
    #[track_caller]
    pub fn must_never(self, kind: impl Into<ViolationKind>) {
        let kind = kind.into();
        possible::require_for_never(&self.scenario, kind);
        let name = story::name(&self.scenario, kind);
        self.must_hold_of_all(&format!("{name} must never happen"), Sought::Violation(kind));
    }

    /// Claims that `check` accepts the outcome of every run.
    ///
    /// `check` returns an error that says what is wrong. To check a rule at each moment of a run,
    /// write an [`Invariant`]: the timeline then shows the breach, and the claim shrinks
    /// the run.
    ///
    /// ```
    /// use fencepost::claim::Claims as _;
    /// use fencepost::scenario::{Recipe, Scenario};
    ///
    /// let sale = Scenario::default().with_lock(Recipe::ConditionalUpdate).with_faults([]);
    /// sale.sweep(0..20).must_hold("everything is sold", |outcome| {
    ///     let left = outcome.verdict.books.remaining;
    ///     if left == 0 { Ok(()) } else { Err(format!("{left} are left")) }
    /// });
    /// ```
    ///
    /// # Panics
    ///
    /// * `check` rejects an outcome, or panics.
    /// * The runs are no pass for another reason of [`Sweep::must_never`].
    #[track_caller]
    pub fn must_hold(self, law: &str, check: impl Fn(&Outcome) -> Result<(), String> + Sync) {
        let breaks = |outcome: &Outcome| match quiet::in_claim(|| check(outcome)) {
            Ok(result) => result.err(),
            Err(_) => Some("the check panics".to_owned()),
        };
        self.must_hold_of_all(&format!("{law}: this must hold"), Sought::Rejected(&breaks));
    }

    #[track_caller]
    fn must_hold_of_all(self, claim: &str, sought: Sought<'_>) {
        let (scenario, seeds, about) = (&self.scenario, &self.seeds, sought.kind());
        let (title, tally) = (scenario.true_title(), Tally::new(scenario, about));
        let mut rounds = self.rounds(seeds, sought, &tally);
        rounds.adds_seeds = !self.is_sample && self.seeds == self.own;
        let failed = rounds.first_failure(seeds.is_replay());
        self.show_if_replayed(failed.as_ref(), sought);
        if let Some(ran @ Ran { finding: Some(wrong), .. }) = &failed {
            let seed = ran.outcome.run.seed;
            if let Some(kind) = about {
                failing::violation(ran, kind, Origin::Seed(seed));
            }
            let steps = failing::explain(&ran.scenario, &ran.outcome, None, Origin::Seed(seed));
            let preface = ran.preface();
            panic!(
                "{claim}, but seed {seed} of \"{title}\" breaks it: {wrong}\n\n{preface}{steps}"
            );
        }
        // The user has asked for this one run, whatever its faults are.
        let counts = |reason: &Untested| !seeds.is_replay() || *reason >= Untested::CannotShow;
        let untested = tally.judgement().untested().filter(counts).map(|it| tally.explain(it));
        let reason = untested
            .or_else(|| tally.why_clocks_are_untested())
            .or_else(|| possible::misplaced_settings(scenario));
        if let Some(reason) = reason {
            panic!(
                "the claim \"{claim}\" about \"{title}\" under the seeds {seeds} proves nothing: {reason}"
            );
        }
        let name = about.map_or("failure".to_owned(), |it| story::name(scenario, it));
        println!("\"{title}\": no {name} in {tally}");
        scenario.lost_settings().iter().for_each(|it| println!("{it}"));
        if !scenario.has_faults() && !tally.has_room() {
            println!("No run had a fault.");
        }
        if let Some(variable) = seeds::variable_in_use() {
            println!("{variable} has chosen the seeds {seeds}.");
        }
    }

    fn rounds<'r>(
        &'r self,
        seeds: &'r Seeds,
        sought: Sought<'r>,
        tally: &'r Tally<'r>,
    ) -> Rounds<'r> {
        Rounds::new(&self.scenario, [&self.own, seeds], sought, tally)
    }

    /// Shows the run of a replayed seed: the one that has failed, or else the written one.
    fn show_if_replayed(&self, failed: Option<&Ran>, sought: Sought<'_>) {
        let Seeds::Replay(seed) = self.seeds else { return };
        match failed.filter(|it| it.outcome.run.seed == seed) {
            Some(ran) => runs::show(&ran.scenario, seed, sought.kind()),
            None => {
                runs::show(&self.scenario.clone().swept_for(sought.kind()), seed, sought.kind())
            }
        }
    }
}

#[cfg(test)]
mod tests;
