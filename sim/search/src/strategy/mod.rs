//! The order in which the search makes its attempts. Each strategy sweeps rows of the table over
//! the spots.
//!
//! For example, `margin` asks [`Field::spots`] where a pause can matter, and hands these spots to
//! [`Field::attempts`] two at a time. Budgets count events. So a lock with many messages meets
//! fewer seeds than one with few.
//!
//! A strategy cannot find a failure that needs a moment which none of its base runs has, or a seed
//! beyond its budget.

mod budget;
pub mod calm;
pub mod case;
pub mod clocks;
pub mod margin;
pub mod sums;

use std::time::Duration;

use fencepost_product::{Act, Row};
use fencepost_world::judge::Level;
use rayon::prelude::*;

use self::budget::MOST_EVENTS;
use crate::attempt::{Attempt, Shown, Tally, Wanted};
use crate::base::Base;
use crate::choice::CHOSEN_PAIRS;
use crate::search::Limits;
use crate::spot::Spot;
use crate::subject::Subject;

/// This many attempts run side by side. The number is fixed, so that the result does not depend on
/// the threads.
pub const BATCH: usize = 2;

/// The first two pairs have the longest work, see `Conditions::busy_work`. A sum of faults runs
/// them whatever they cost.
const REQUIRED_PAIRS: usize = 2;

/// In each round, a size meets one pair of base runs. See [`Field::pair`].
const FIRST_ROUND: usize = 0;

/// Stands for any round after the first, see [`case::size_at`].
const LATER_ROUND: usize = 1;

/// The base runs of a search.
#[derive(Clone, Copy)]
pub struct Field<'f> {
    pub subject: &'f dyn Subject,
    pub limits: &'f Limits,
    pub pairs: &'f [[Base; 2]],
    /// More base runs, in which a renewal meets the grant or the write. Only margins and their sum
    /// use them.
    pub extra: &'f [Base],
    /// Runs with only a few moments: where one message overtakes another, and the renewals in the
    /// middle of a hold.
    pub races: &'f [Base],
    /// The moments at which a margin or a case has broken a similar lock.
    pub hinted: &'f [(&'static str, Base)],
    /// Whether the search is a short one.
    pub is_short: bool,
    /// A case ends at its first run above this level, and seeks no result up to it.
    pub ends_above: Option<Level>,
}

impl<'f> Field<'f> {
    /// Returns the pair that a size meets in a round. The first round has only the pairs with the
    /// longest work. `size_place` is the size's place in its list.
    pub fn pair(&self, size_place: usize, round: usize) -> &'f [Base] {
        let first = self.pairs.len().min(REQUIRED_PAIRS);
        &self.pairs[if round < first { (size_place + round) % first } else { round }]
    }

    /// Returns the pairs that differ most from each other.
    pub fn chosen(&self) -> &'f [[Base; 2]] {
        &self.pairs[..self.pairs.len().min(CHOSEN_PAIRS as usize)]
    }

    pub fn hinted(&self, row: &Row) -> impl Iterator<Item = &'f Base> + use<'f> {
        let name = row.name;
        self.hinted.iter().filter(move |(of, _)| *of == name).map(|(_, base)| base)
    }

    pub fn bases(&self) -> impl Iterator<Item = &'f Base> + use<'f> {
        self.chosen().iter().flatten().chain(self.extra)
    }

    /// Returns the moments of some base runs that matter to a row.
    pub fn spots<'b>(&self, row: &Row, bases: impl IntoIterator<Item = &'b Base>) -> Vec<Spot<'b>>
    where
        'f: 'b,
    {
        let facts = self.subject.facts();
        let spots = bases.into_iter().flat_map(|base| {
            // Each seed has two numbers, so that the two runs of a pair begin with other choices.
            let first = 2 * base.workload().seed + u64::from(!base.is_alone());
            let spot = move |(moment, number)| Spot { facts, base, moment, number };
            base.moments.iter().zip(first..).map(spot)
        });
        spots.filter(|spot| spot.moment.matters_to(row, facts)).collect()
    }

    /// Whether a fault of this size is tried at a spot.
    pub fn allows(&self, spot: &Spot<'_>, size: Duration) -> bool {
        spot.base.is_alone() || size <= self.subject.facts().longest_busy_fault()
    }

    /// Runs one fault without any other, if the spot allows its size.
    pub fn attempt_alone(
        &self,
        attempt: &mut Attempt<'_>,
        row: &Row,
        size: Duration,
    ) -> Option<()> {
        let is_allowed = !size.is_zero() && self.allows(&attempt.spot, size);
        attempt.with_each_rival(&attempt.spot.place(row, Some(size)).filter(|_| is_allowed)?)
    }

    /// Makes an attempt at each spot, side by side. Returns the runs of each. It makes none if the
    /// tally has a failure, and sets one after [`MOST_EVENTS`].
    pub fn attempts<'s>(
        &self,
        spots: &[Spot<'s>],
        wanted: Wanted,
        tally: &mut Tally,
        make: &(dyn Fn(&mut Attempt<'s>) + Sync),
    ) -> Vec<Vec<Shown>>
    where
        'f: 's,
    {
        if tally.events > MOST_EVENTS {
            let budget = format!("the budget of {} million events", MOST_EVENTS / 1_000_000);
            tally.failure.get_or_insert(format!("its runs have used up {budget}"));
        }
        if tally.failure.is_some() {
            return Vec::new();
        }
        let attempt_at = |spot: &Spot<'s>| {
            let mut attempt = Attempt {
                subject: self.subject,
                spot: *spot,
                wanted,
                is_rough: false,
                tally: Tally::default(),
                runs: Vec::new(),
            };
            make(&mut attempt);
            (attempt.runs, attempt.tally)
        };
        let all: Vec<_> = spots.par_iter().map(attempt_at).collect();
        all.iter().for_each(|(_, own)| tally.add(own));
        all.into_iter().map(|(runs, _)| runs).collect()
    }
}

/// Rounds a size down to what a report shows.
pub fn whole_millis(size: Duration) -> Duration {
    Duration::new(size.as_secs(), size.subsec_millis() * 1_000_000)
}

/// Says which row and size the runs of an attempt have had. A run with a violation gets a hint.
pub fn label(attempt: &mut Attempt<'_>, row: &Row, size: Duration) {
    for run in &mut attempt.runs {
        run.row = *row;
        run.size = size;
        run.delays_read = row.act == Act::LateWrite && attempt.spot.moment.is_read;
        run.hint =
            run.has_violation().then(|| attempt.spot.base.hint(row.name, attempt.spot.moment));
    }
}
