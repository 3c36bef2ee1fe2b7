//! The order in which a sweep looks for a failure.
//!
//! It begins with the runs that the test has written, so that no later round hides their failure or changes its story.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::sync::{Mutex, MutexGuard, PoisonError};

use fencepost_scenario::evidence::Untested;
use fencepost_world::logging;

use super::later_pauses::LaterPauses;
use super::longer_sales::LongerSales;
use super::moments::{self, Moved};
use super::runs::{self, Ran, Sought};
use super::short_work::ShortWork;
use super::tally::{Change, Tally};
use super::{Seeds, aimed, twice};
use crate::judge::ViolationKind;
use crate::scenario::{Outcome, Scenario};

/// A sweep of random faults runs at least this many seeds before it passes. Few seeds of a broken lock fail, so a
/// handful would pass most such locks.
const LEAST_SEEDS: u64 = 100;

/// If the random faults of a single seed have missed, a sweep goes on for at most this many.
const FURTHER_SEEDS: u64 = 20;

pub struct Rounds<'r> {
    /// The scenario as the test has it, and as the sweep runs it.
    written: &'r Scenario,
    swept: Scenario,
    /// The seeds that the test names, and those that run.
    own: &'r Seeds,
    seeds: &'r Seeds,
    sought: Sought<'r>,
    tally: &'r Tally<'r>,
    short_work: ShortWork<'r>,
    longer_sales: LongerSales,
    /// Whether a short range of seeds is lengthened.
    pub adds_seeds: bool,
    /// The violations of the runs that the test has written.
    kinds: Mutex<BTreeSet<ViolationKind>>,
}

impl<'r> Rounds<'r> {
    pub fn new(
        written: &'r Scenario,
        [own, seeds]: [&'r Seeds; 2],
        sought: Sought<'r>,
        tally: &'r Tally<'r>,
    ) -> Self {
        let swept = written.clone().swept_for(sought.kind());
        let short_work = ShortWork::new(written, sought.kind());
        Self {
            written,
            swept,
            own,
            seeds,
            sought,
            tally,
            short_work,
            longer_sales: LongerSales::default(),
            adds_seeds: false,
            kinds: Mutex::default(),
        }
    }

    /// Returns the first run with a finding. With `is_muted`, the written runs log nothing either.
    ///
    /// # Panics
    ///
    /// There are no seeds, or an earlier run has panicked or could not be run.
    #[track_caller]
    pub fn first_failure(&self, is_muted: bool) -> Option<Ran> {
        let Some(seeds) = self.seeds.range() else {
            let (title, seeds) = (self.written.true_title(), self.seeds);
            panic!(
                "the claim about \"{title}\" proves nothing: the range of seeds {seeds} is empty"
            );
        };
        twice::run(&self.swept, *seeds.start());
        // A user's check can rely on the written times, the work and the stock. So where these change, it gets only
        // the runs with a new violation.
        let rejects_worse = |outcome: &Outcome| {
            let is_worse = !outcome.verdict.kinds().is_subset(&self.kinds());
            is_worse.then(|| self.sought.find(outcome)).flatten()
        };
        let worse = self.sought.kind().map_or(Sought::Rejected(&rejects_worse), Sought::Violation);
        let later = LaterPauses::default();
        // Closures would hide the caller from the panics of these calls.
        let mut found = self.as_written(seeds.clone(), &later, is_muted);
        if found.is_none() {
            found = self.with_later_pauses(&later, worse);
        }
        if found.is_none() {
            found = self.at_other_moments(seeds.clone());
        }
        if found.is_none() {
            found = self.under_further_seeds(&seeds);
        }
        if found.is_none() {
            found = self.at_messages_of_sale(&seeds);
        }
        if found.is_none() {
            found = self.with_more_room(seeds, worse);
        }
        if found.is_none() {
            found = self.longer_sales.first_failure(self.written, worse, self.tally);
        }
        if found.is_none() {
            found = self.short_work.first_failure(worse, self.tally);
        }
        if let Some(ran) = &found {
            twice::repeat(&ran.scenario, &ran.outcome);
        }
        found
    }

    fn kinds(&self) -> MutexGuard<'_, BTreeSet<ViolationKind>> {
        self.kinds.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes a run of a scenario, or of a variation with as many written faults.
    fn note(&self, scenario: &Scenario, ran: &Ran, change: Change) {
        let Outcome { run, verdict, .. } = &ran.outcome;
        self.tally.add(scenario, &ran.outcome, change);
        self.longer_sales.note(ran);
        if verdict.first(ViolationKind::TwoHolders).is_none() {
            self.short_work
                .note(&run.history, &|| Some(ran.scenario.clone().but(|s| s.seed = run.seed)));
        }
    }

    #[track_caller]
    fn as_written(
        &self,
        seeds: RangeInclusive<u64>,
        later: &LaterPauses,
        is_muted: bool,
    ) -> Option<Ran> {
        runs::first(self.written, seeds, self.tally, |seed| {
            let ran = logging::muted(is_muted, || runs::to_its_end(&self.swept, seed, self.sought));
            if let Ok(ran) = &ran {
                self.note(&self.swept, ran, Change::None);
                self.kinds().extend(ran.outcome.verdict.kinds());
                later.add(seed, [self.swept.with_later_pauses(&ran.outcome)]);
            }
            Some((seed, ran))
        })
    }

    /// The runs with pauses at the end of the work show the moments for a second turn.
    #[track_caller]
    fn with_later_pauses(&self, later: &LaterPauses, sought: Sought<'_>) -> Option<Ran> {
        for is_at_end in [true, false] {
            let found =
                runs::first_among(self.written, &later.take(), self.tally, |(scenario, seed)| {
                    let ran = runs::quietly(scenario, *seed, sought).map(|ran| {
                        self.note(&self.swept, &ran, Change::Moment);
                        if is_at_end {
                            later.add(
                                *seed,
                                scenario.with_sharper_pauses(&self.swept, &ran.outcome),
                            );
                        }
                        ran.because(format!(
                            "{}, the lock fails",
                            scenario.moved_since(&self.swept)
                        ))
                    });
                    Some((*seed, ran))
                });
            if found.is_some() {
                return found;
            }
        }
        None
    }

    #[track_caller]
    fn at_other_moments(&self, seeds: RangeInclusive<u64>) -> Option<Ran> {
        // A run goes on by itself until the lock has recovered, so these many runs need no time for the whole deadline.
        let scenario = &match self.sought.kind() {
            Some(ViolationKind::StuckLock) if self.written.random_faults.is_none() => {
                self.swept.clone().but(|s| s.duration = self.written.current_duration())
            }
            _ => self.swept.clone(),
        };
        let groups = moments::in_each_seed(scenario);
        for seed in seeds.clone().take_while(|_| !groups.is_empty()) {
            let all = moments::all(scenario, seed, &groups).map_err(|why| (seed, why));
            if let Some(ran) = self.first_moved(scenario, all) {
                return Some(ran);
            }
        }
        let groups = moments::without_a_moment(scenario);
        let Seeds::Replay(seed) = *self.seeds else {
            return self.first_moved(scenario, moments::spread(scenario, seeds, &groups));
        };
        // The seed's share of the test's own sweep comes first, so that its failure comes again. Another range of seeds
        // may have given it any other moment.
        let share = moments::spread(scenario, self.own.range().into_iter().flatten(), &groups);
        let all = share.and_then(|mut share| {
            share.retain(|it| it.seed == seed);
            let mut others = moments::all(scenario, seed, &groups).map_err(|why| (seed, why))?;
            others.retain(|it| !share.contains(it));
            Ok([share, others].concat())
        });
        self.first_moved(scenario, all)
    }

    #[track_caller]
    fn first_moved(
        &self,
        scenario: &Scenario,
        all: Result<Vec<Moved>, (u64, String)>,
    ) -> Option<Ran> {
        let all = match all {
            Ok(all) => all,
            Err((seed, why)) => runs::could_not_be_run(self.written, seed, &why),
        };
        runs::first_among(self.written, &all, self.tally, |moved| {
            let has_struck =
                |outcome: &Outcome| moved.faults.iter().any(|it| outcome.run.faults[it.0].fired);
            // The death of the only server before the first sale is no failure of the user's check.
            let finds = |outcome: &Outcome| {
                let verdict = &outcome.verdict;
                let has_chance = verdict.books.sold > 0
                    || !verdict.violations.is_empty()
                    || scenario.could_sell_to_the_end(outcome);
                (has_struck(outcome) && has_chance).then(|| self.sought.find(outcome)).flatten()
            };
            let sought = self.sought.kind().map_or(Sought::Rejected(&finds), Sought::Violation);
            let ran = runs::quietly(&moved.of(scenario)?, moved.seed, sought).map(|ran| {
                if has_struck(&ran.outcome) {
                    self.note(scenario, &ran, Change::Moment);
                }
                let faults = Vec::from_iter(moved.faults.iter().map(|it| format!("`{}`", it.1)));
                ran.because(format!(
                    "the first moment passes, but it fails with {}",
                    faults.join(" and ")
                ))
            });
            Some((moved.seed, ran))
        })
    }

    /// A single seed is one that has once failed. It can draw harmless faults after the fix, and the next seeds then
    /// judge that fix.
    #[track_caller]
    fn under_further_seeds(&self, seeds: &RangeInclusive<u64>) -> Option<Ran> {
        let draws_faults = self.swept.random_faults.is_some() && self.swept.has_faults();
        // The races of a user's own requests are a matter of chance too.
        let draws_races = self.swept.is_own_sale() && self.swept.faults.is_empty();
        if !draws_faults && !draws_races || self.seeds.is_replay() {
            return None;
        }
        let (first, last) = (*seeds.start(), *seeds.end());
        let (next, later) = (last.checked_add(1)?, LaterPauses::default());
        let because = |it: Ran| {
            it.because(
                "the sweep has gone on, because the test's own seeds were too few for a pass"
                    .to_owned(),
            )
        };
        if self.adds_seeds && first < last {
            let further = next..=first.saturating_add(LEAST_SEEDS - 1);
            return self
                .as_written(Some(further).filter(|it| !it.is_empty())?, &later, true)
                .map(because);
        }
        for seed in next..=first.saturating_add(FURTHER_SEEDS) {
            self.tally.judgement().untested()?;
            if let Some(ran) = self.as_written(seed..=seed, &later, true) {
                return Some(because(ran));
            }
        }
        None
    }

    /// Runs the first seed with one random fault at each kind of message of a user's own sale.
    #[track_caller]
    fn at_messages_of_sale(&self, seeds: &RangeInclusive<u64>) -> Option<Ran> {
        let (scenario, seed) = (&self.swept, *seeds.start());
        let is_single = seed == *seeds.end() && !self.seeds.is_replay();
        if !scenario.is_own_sale() || scenario.random_faults.is_none() || is_single {
            return None;
        }
        let calm = scenario.clone().but(|s| s.random_faults = None);
        let history = match logging::muted(true, || runs::run(&calm, seed)) {
            Ok(outcome) => outcome.run.history,
            Err(why) => runs::could_not_be_run(self.written, seed, &why),
        };
        runs::first_among(self.written, &aimed::faults(scenario, &history), self.tally, |fault| {
            let aimed = calm.clone().but(|s| s.faults.push(fault.clone()));
            let ran = runs::quietly(&aimed, seed, self.sought).map(|ran| {
                if ran.outcome.run.faults.last().is_some_and(|it| it.fired) {
                    self.note(scenario, &ran, Change::Moment);
                }
                ran.because(format!("the random faults pass, but it fails with `{fault}`"))
            });
            Some((seed, ran))
        })
    }

    /// Runs the seeds with more items, time and faults, if they have had no chance to fail.
    #[track_caller]
    fn with_more_room(&self, seeds: RangeInclusive<u64>, sought: Sought<'_>) -> Option<Ran> {
        let untested = self.tally.judgement().untested();
        let lacks = match untested {
            // No change of the sweep can mend these.
            Some(Untested::NothingSold | Untested::UnusedServers) => return None,
            Some(reason) => reason.in_words(),
            None if self.written.sells_out_at_once() => "the shop has only one item",
            None => return None,
        };
        let busy = self.written.clone().with_busy_shop();
        let shop =
            if self.relies_on_shop(&busy, *seeds.start()) { self.written.clone() } else { busy };
        let mut roomy = shop.with_faults_and_time();
        if matches!(untested, Some(Untested::Blocked | Untested::NotSelling))
            && !roomy.is_own_sale()
        {
            roomy = roomy.with_time_to_recover();
        }
        let roomy = roomy.swept_for(sought.kind());
        if roomy == self.swept {
            return None;
        }
        let (first, mut last) = seeds.into_inner();
        if roomy.random_faults.is_some() && !self.seeds.is_replay() {
            last = last.max(first.saturating_add(LEAST_SEEDS - 1));
        }
        let found = runs::first(self.written, first..=last, self.tally, |seed| {
            let ran = runs::quietly(&roomy, seed, sought);
            Some((seed, ran.inspect(|it| self.note(&roomy, it, Change::Room))))
        });
        let calm = match self.written.has_faults() {
            true => "",
            false => ". A test without faults needs `with_faults([])`",
        };
        found.map(|it| {
            it.because(format!(
                "{lacks}, so the sweep has run again with more items, time or faults{calm}"
            ))
        })
    }

    /// Whether the user's own check or invariant rejects a shop in which nothing goes wrong.
    fn relies_on_shop(&self, shop: &Scenario, seed: u64) -> bool {
        let is_own = |kind: ViolationKind| matches!(kind, ViolationKind::Own(_));
        self.sought.kind().is_none_or(is_own)
            && runs::quietly(&shop.clone().with_faults([]), seed, self.sought).is_ok_and(|it| {
                it.has_finding() && it.outcome.verdict.kinds().into_iter().all(is_own)
            })
    }
}
