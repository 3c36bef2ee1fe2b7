//! Finds the requests that the failure of a user's own sale needs. It leaves the others out, and runs the seed again.
//!
//! 1. For each job, it leaves out halves, quarters and so on, down to single requests.
//! 2. A check such as "at most 100 orders" needs over 100 requests, but most of them could be any others. So if many
//!    remain, it does the same with a sale that goes on as usual after these requests and the faults.
//!
//! A check can also fail just because requests are missing, for example those that empty a queue. So the result has to
//! pass without its faults, and it has to fail although the sale goes on for long.

use std::time::Duration;

use super::{LargeRuns, Sign, run};
use crate::judge::ViolationKind;
use crate::own::sale::Selection;
use crate::own::sale::requests::{self, Request};
use crate::scenario::{Outcome, Scenario};

/// A story has no room for more requests, so the search for them ends when it has proved that more are needed.
pub const MOST_REQUESTS: usize = 8;
/// A client's first request takes up to this many steps longer, because it opens connections and loads scripts.
const STEPS: u32 = 8;
const STEP: Duration = Duration::from_micros(750);

impl Scenario {
    /// Returns the run of a user's own sale with only the requests that a violation needs, and its scenario. `None` if it
    /// is no such sale, or if no request can be left out.
    #[doc(hidden)]
    pub fn with_needed_requests(
        &self,
        outcome: &Outcome,
        kind: ViolationKind,
    ) -> Option<(Self, Outcome)> {
        outcome.verdict.first(kind).filter(|_| self.is_own_sale() && !self.has_selection())?;
        let whole = self.clone().with_duration_of(outcome).but(|s| {
            (s.faults, s.random_faults, s.seed) = (outcome.plan.clone(), None, outcome.run.seed);
        });
        let calm = whole.clone().but(|s| s.faults.clear());
        let sign = Sign::of(outcome, kind);
        let large_runs = LargeRuns::default();
        let mut search = Search { whole, calm, kind, sign, large_runs, is_careful: false };
        if search.shows(&search.calm).is_some() {
            search.whole.faults.clear();
        }
        let all = requests::all(&outcome.run.history);
        let mut needed = search.needed(&all);
        if !search.is_real(&needed.0, needed.1) {
            search.is_careful = true;
            needed = search.needed(&all);
        }
        let scenario = search.whole.with_selection(Selection::new(&needed.0, needed.1));
        let outcome = search.shows(&scenario).filter(|_| needed.0.len() < all.len())?;
        Some((scenario, outcome))
    }
}

struct Search {
    whole: Scenario,
    /// The same without faults.
    calm: Scenario,
    kind: ViolationKind,
    sign: Sign,
    large_runs: LargeRuns,
    /// Whether each run is followed by [`Search::is_real`]. That doubles the runs, and few checks need it.
    is_careful: bool,
}

impl Search {
    /// Returns the requests, and whether the sale has to go on after them.
    fn needed<'h>(&self, all: &[Request<'h>]) -> (Vec<Request<'h>>, bool) {
        let alone = self.fewest(all.to_vec(), false);
        if alone.len() > MOST_REQUESTS && !self.fails(&[], true) {
            let first = self.fewest(alone.clone(), true);
            if first.len() <= MOST_REQUESTS {
                return (first, true);
            }
        }
        (alone, false)
    }

    fn fewest<'h>(&self, mut kept: Vec<Request<'h>>, goes_on: bool) -> Vec<Request<'h>> {
        let jobs = self.whole.jobs();
        loop {
            let before = kept.len();
            // A later job mostly works on the results of an earlier one, and so keeps those needed.
            for job in jobs.iter().rev() {
                self.thin_out(&mut kept, &|it| job.contains(&it.client), goes_on);
            }
            if kept.len() <= MOST_REQUESTS {
                self.leave_out_first_requests(&mut kept, goes_on);
            }
            let is_hopeless = kept.len() > MOST_REQUESTS && 4 * kept.len() > 3 * before;
            if kept.len() == before || is_hopeless {
                return kept;
            }
        }
    }

    /// Leaves out ever smaller parts of the requests of one job, the later ones first.
    fn thin_out(
        &self,
        kept: &mut Vec<Request<'_>>,
        is_own: &dyn Fn(&Request<'_>) -> bool,
        goes_on: bool,
    ) {
        let mut size = kept.iter().filter(|it| is_own(it)).count();
        while size > 0 {
            let own = Vec::from_iter(kept.iter().filter(|it| is_own(it)).map(|it| it.begin));
            let mut needed = 0;
            for part in own.chunks(size).rev() {
                let mut fewer = kept.clone();
                fewer.retain(|it| !part.contains(&it.begin));
                if self.fails(&fewer, goes_on) {
                    *kept = fewer;
                } else {
                    needed += 1;
                }
            }
            if size == 1 || needed > MOST_REQUESTS {
                return;
            }
            size = size.div_ceil(2);
        }
    }

    /// A race can need a client's first request only because the second one is faster then. So that one begins earlier.
    fn leave_out_first_requests(&self, kept: &mut Vec<Request<'_>>, goes_on: bool) {
        for client in self.whole.jobs().concat() {
            let mut own = (0..kept.len()).filter(|it| kept[*it].client == client);
            let Some((first, second)) = own.next().zip(own.next()) else { continue };
            let mut tries = (1..=STEPS).map(|steps| {
                let mut fewer = kept.clone();
                fewer[second].after = fewer[second].after.saturating_sub(STEP * steps);
                fewer.remove(first);
                fewer
            });
            if let Some(fewer) = tries.find(|it| self.fails(it, goes_on)) {
                *kept = fewer;
            }
        }
    }

    fn fails(&self, kept: &[Request<'_>], goes_on: bool) -> bool {
        self.shows(&self.whole.with_selection(Selection::new(kept, goes_on))).is_some()
            && (!self.is_careful || self.is_real(kept, goes_on))
    }

    /// Whether the failure of these requests is more than the lack of the others.
    fn is_real(&self, kept: &[Request<'_>], goes_on: bool) -> bool {
        let has_cause = match self.whole.faults.is_empty() {
            true => !kept.is_empty(),
            false => self.shows(&self.calm.with_selection(Selection::new(kept, goes_on))).is_none(),
        };
        let long = self.whole.with_selection(Selection::new(kept, true)).with_long_sale();
        has_cause && self.shows(&long).is_some()
    }

    fn shows(&self, scenario: &Scenario) -> Option<Outcome> {
        let outcome =
            self.large_runs.within_limit(|| run(scenario, scenario.seed, Some(self.kind)).ok())?;
        let is_same = outcome.verdict.first(self.kind).is_some()
            && Sign::of(&outcome, self.kind) == self.sign;
        is_same.then_some(outcome)
    }
}
