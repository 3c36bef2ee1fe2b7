//! Finds the smallest size of a fault that breaks a lock.
//!
//! A longer fault can be harmless where a shorter one is not, since a client gives up after a
//! time-out. So the search goes up through the sizes, and tries each at all moments. It bisects
//! only below a size that has broken the lock.
//!
//! For example, a lease of 30 s survives pauses of 1 s, 4 s and 16 s, and breaks at 64 s. The
//! search bisects at that moment, and then tries a size just below the result at the other moments.
//!
//! It can miss a failure that only a narrow range between two harmless sizes has.

mod more_seeds;

use std::time::Duration;

use fencepost_product::{Need, Row, Sizes};
use fencepost_world::judge::{Level, ViolationKind};

use super::{BATCH, FIRST_ROUND, Field, budget, label, whole_millis};
use crate::attempt::{Attempt, Shown, Tally, Wanted};
use crate::base::Base;
use crate::choice::Conditions;
use crate::moments::Kind;
use crate::place::is_of_clock;
use crate::spot::Spot;
use crate::table::{CUT, EVERYDAY};

/// The worst kind of moment is tried under at most this many more seeds. Each meets the servers'
/// ticks at another phase.
const MORE_SEEDS: std::ops::Range<u64> = 100..140;

/// The seeds of busy clients that meet cuts below the margins. Each has the kinds of moments that
/// have failed, and every fifth other one.
const BUSY_SEEDS: std::ops::Range<u64> = 200..500;

/// So many kinds of moments get these seeds because they gave an overlap and lost no data.
const MOST_NEAR_MISSES: usize = 4;

/// A short search tries only every third size. So does the whole one where the store is known to
/// save the data.
pub const SIZE_STRIDE: usize = 3;

/// Base runs outside of the pairs count as this pair, so they meet the same sizes.
const FIRST_PAIR: usize = 0;

/// The two results that have a margin.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Goal {
    TwoHolders,
    LostData,
}

impl Goal {
    const ALL: [Self; 2] = [Self::TwoHolders, Self::LostData];

    pub fn is_shown_by(self, kind: ViolationKind) -> bool {
        match self {
            Self::TwoHolders => {
                matches!(kind, ViolationKind::TwoHolders | ViolationKind::TooManyHolders)
            }
            Self::LostData => Level::of([kind]) == Level::LosesData,
        }
    }
}

/// The result of the search for one margin.
#[derive(Clone, Debug, Default)]
pub struct Smallest {
    /// Each run shows something that no smaller fault has shown.
    pub runs: Vec<Shown>,
    /// The run with the largest fault.
    pub largest: Option<Shown>,
    /// All sizes up to this one were tried.
    pub tried_up_to: Duration,
    /// The size up to which a lock has to survive the fault, so that no size breaks it.
    pub needed: Duration,
    pub tally: Tally,
}

impl Smallest {
    pub fn least(&self, goal: Goal) -> Option<&Shown> {
        self.runs.iter().filter(|it| it.shows(goal)).min_by_key(|it| it.size)
    }

    /// Returns the smallest of the faults up to a size that have the worst result.
    pub fn worst_within(&self, most: Duration) -> Option<&Shown> {
        let within = self.runs.iter().filter(|it| it.size <= most);
        within.min_by_key(|it| (std::cmp::Reverse(it.level()), it.size))
    }

    /// Says why the search cannot tell whether the lock survives all sizes up to a limit.
    pub fn left_out(&self, limit: Duration) -> Option<String> {
        let lacks_sizes = self.tried_up_to < self.needed.min(limit);
        let too_long =
            || "longer runs would take too many events; set your limit with --assume".to_owned();
        self.tally.failure.clone().or_else(|| lacks_sizes.then(too_long))
    }

    /// Returns the results that no fault of up to this size has shown.
    fn wanted(&self, size: Duration) -> Wanted {
        let is_open = |goal| self.least(goal).is_none_or(|it| size < it.size);
        let above = self.worst_within(size).map_or(Level::Holds, Shown::level);
        Wanted { two_holders: is_open(Goal::TwoHolders), lost_data: is_open(Goal::LostData), above }
    }

    /// Returns the size below which a fault would make a margin smaller.
    fn below(&self, goal: Goal) -> Duration {
        self.least(goal).map_or(Duration::MAX, |it| it.size.saturating_sub(tolerance(it.size)))
    }

    fn keep(&mut self, mut shown: Shown) {
        // Every long fault makes clients wait and miss jobs. Only a lock that stays blocked
        // afterwards is stuck.
        if !shown.stays_blocked {
            shown.kinds.retain(|kind| Level::of([*kind]) != Level::GetsStuck);
        }
        if self.wanted(shown.size).is_met_by(&shown) {
            self.runs.push(shown);
        } else if self.largest.as_ref().is_none_or(|it| shown.size > it.size) {
            self.largest = Some(shown);
        }
    }
}

struct MarginSearch<'s> {
    field: Field<'s>,
    found: Smallest,
    /// See [`Attempt::is_rough`]. It is set while the search goes up.
    is_rough: bool,
    /// Where the smallest fault for each goal has begun. Then the faults that gave an overlap and
    /// lost no data.
    leads: Vec<Lead>,
    on_loss: &'s dyn Fn(&Shown),
}

/// A kind of moment that is worth more seeds.
#[derive(Clone)]
struct Lead {
    row: Row,
    base: Base,
    kind: Kind,
    goal: Goal,
    size: Duration,
    has_shown_goal: bool,
}

/// What one size has shown at one spot.
struct Outcome {
    /// The goals that no fault of up to this size had shown.
    goals: Vec<Goal>,
    /// Whether it has come near to lost data.
    is_near: bool,
}

/// Searches the rows of one margin up to a size. `conditions` give further base runs, if the search
/// is to be thorough. `on_loss` gets each run that has lost data with a smaller fault than all
/// before it.
pub fn smallest(
    field: Field<'_>,
    rows: &[Row],
    most: Duration,
    conditions: Option<&Conditions<'_>>,
    on_loss: &dyn Fn(&Shown),
) -> Smallest {
    let ladder = ladder(rows, most);
    let hinted: Vec<Base> =
        rows.first().iter().flat_map(|row| field.hinted(row)).cloned().collect();
    let found = Smallest::default();
    let mut search = MarginSearch { field, found, is_rough: false, leads: Vec::new(), on_loss };
    for (place, size) in ladder.iter().enumerate() {
        search.climb(rows, *size, &hinted);
        let tries_each_size = !field.is_short && !search.is_fenced();
        let is_last_size = place + 1 == ladder.len();
        if tries_each_size || place % SIZE_STRIDE == 0 || is_last_size {
            search.climb(rows, *size, field.pair(place, FIRST_ROUND));
            search.climb(rows, *size, field.extra);
        }
        if search.has_no_verdict() {
            return search.found;
        }
        search.found.tried_up_to = *size;
    }
    // A client may give up in a longer cut, and then survive it. So this is the longest one that
    // its lease allows.
    let room = conditions.and_then(|it| field.subject.facts().lease?.checked_sub(it.work));
    let is_cut_in_range = |size: &Duration| rows == [CUT] && (EVERYDAY..most).contains(size);
    if let Some(room) = room.filter(is_cut_in_range) {
        search.climb(rows, room, &field.pairs[FIRST_PAIR]);
    }
    for (pair, bases) in field.chosen().iter().enumerate() {
        search.just_below(rows, most, bases, pair);
    }
    search.just_below(rows, most, &hinted, FIRST_PAIR);
    search.just_below(rows, most, field.extra, FIRST_PAIR);
    search.just_below(rows, most, field.races, FIRST_PAIR);
    search.on_other_pairs(rows, most, &ladder);
    if let Some(conditions) = conditions {
        search.on_new_base_runs(rows, conditions);
    }
    // The steps after the ladder try small sizes too. If one has ended early, no size is complete.
    if search.has_no_verdict() {
        search.found.tried_up_to = Duration::ZERO;
    }
    search.found
}

/// Returns the sizes of a margin in ascending order.
pub fn ladder(rows: &[Row], most: Duration) -> Vec<Duration> {
    let Some(Sizes::Margin(factor)) = rows.first().map(|row| row.sizes) else { return vec![most] };
    let sizes = std::iter::successors(Some(EVERYDAY), |size| Some(*size * factor));
    // A size within a quarter of `most` would nearly repeat the runs of `most`.
    sizes.take_while(|size| *size < most - most / 4).chain([most]).collect()
}

impl<'s> MarginSearch<'s> {
    /// Whether a run had no verdict, or the budget is used up. See [`Tally::failure`].
    const fn has_no_verdict(&self) -> bool {
        self.found.tally.failure.is_some()
    }

    fn goals(&self) -> &'static [Goal] {
        if self.field.subject.facts().only_overlaps { &[Goal::TwoHolders] } else { &Goal::ALL }
    }

    /// Whether the search has seen two holders, and their tokens or the lock's own server have
    /// saved the data.
    fn is_fenced(&self) -> bool {
        let is_saved = |run: &Shown| {
            !run.shows(Goal::LostData) && !run.kinds.contains(&ViolationKind::TokenRegression)
        };
        let facts = self.field.subject.facts();
        let can_refuse_writes = facts.has(Need::Fencing) || facts.has(Need::Stock);
        let has_two_holders = self.found.least(Goal::TwoHolders).is_some();
        can_refuse_writes && has_two_holders && self.found.runs.iter().all(is_saved)
    }

    /// Tries a size, unless both margins are smaller.
    fn climb(&mut self, rows: &[Row], size: Duration, bases: &'s [Base]) {
        for row in rows {
            let goals = self.goals();
            let is_open = |found: &Smallest| goals.iter().any(|goal| size <= found.below(*goal));
            for batch in self.field.spots(row, bases).chunks(BATCH) {
                if is_open(&self.found) {
                    // A client that sleeps until the lease ends does not notice that a clock has
                    // ended it earlier.
                    self.is_rough = !is_of_clock(row.act);
                    self.try_size(row, batch, size);
                }
            }
        }
    }

    /// Tries the size just below each margin. Without a margin, that is the largest size.
    fn just_below(&mut self, rows: &[Row], most: Duration, bases: &'s [Base], pair: usize) {
        self.found.tally.pairs = self.found.tally.pairs.max(pair + 1);
        for base in bases {
            let busy = most.min(self.field.subject.facts().longest_busy_fault());
            let most = if base.is_alone() { most } else { busy };
            // The largest faults cost most, and depend least on the seed.
            let skips_largest =
                (pair > FIRST_PAIR || self.field.is_short) && base.is_alone() || self.is_fenced();
            for row in rows {
                for batch in self.field.spots(row, [base]).chunks(BATCH) {
                    let is_due = |goal: &Goal| !skips_largest || self.found.least(*goal).is_some();
                    let goals = self.goals().iter().copied().filter(is_due);
                    let mut sizes: Vec<Duration> =
                        goals.map(|goal| self.found.below(goal).min(most)).collect();
                    sizes.dedup_by(|one, other| one.abs_diff(*other) <= tolerance(*other));
                    sizes.into_iter().for_each(|size| self.try_size(row, batch, size));
                }
            }
        }
    }

    /// Tries each size on the pairs that it has not met, while the budget lasts.
    fn on_other_pairs(&mut self, rows: &[Row], most: Duration, ladder: &[Duration]) {
        let field = self.field;
        for round in 1..field.pairs.len() {
            if round >= field.chosen().len() && self.found.tally.events < budget::USUAL {
                self.just_below(rows, most, &field.pairs[round], round);
            }
            for (place, size) in ladder.iter().enumerate() {
                if self.found.tally.events < budget::USUAL {
                    self.climb(rows, *size, field.pair(place, round));
                }
            }
        }
    }

    /// Tries a size at some spots, and smaller ones where it breaks the lock. The spots of new
    /// margins and of near misses become leads.
    fn try_size<'b>(&mut self, row: &Row, spots: &[Spot<'b>], size: Duration)
    where
        's: 'b,
    {
        let outcomes = self.run_size(row, spots, size);
        for (spot, Outcome { goals, is_near }) in spots.iter().zip(outcomes) {
            let lead = |goal| Lead {
                row: *row,
                base: spot.base.clone(),
                kind: spot.moment.kind.clone(),
                goal,
                size,
                has_shown_goal: true,
            };
            if is_near && self.wants_near_miss(spot) {
                self.leads.push(Lead { has_shown_goal: false, ..lead(Goal::LostData) });
            }
            for goal in goals {
                if self.lower_margin(row, spot, goal, size) {
                    self.leads.retain(|it| !it.has_shown_goal || it.goal != goal);
                    self.leads.insert(0, lead(goal));
                }
            }
        }
    }

    /// Bisects below a size that has shown a goal at a spot. Returns whether the margin now comes
    /// from this spot.
    fn lower_margin<'b>(&mut self, row: &Row, spot: &Spot<'b>, goal: Goal, size: Duration) -> bool
    where
        's: 'b,
    {
        // An earlier spot of the batch may have given a smaller margin.
        let from = if self.is_least(goal, size) { size } else { size.min(self.found.below(goal)) };
        let mut shows =
            |size| self.run_size(row, &[*spot], size).iter().any(|it| it.goals.contains(&goal));
        if from != size && !shows(from) {
            return false;
        }
        // The bisection ends well within the tolerance. A fifth is a rough choice.
        bisect(None, from, |size| tolerance(size) / 5, shows);
        true
    }

    /// Whether the leads have room for a near miss at this spot, and have none like it.
    fn wants_near_miss(&self, spot: &Spot<'_>) -> bool {
        let near_misses = || self.leads.iter().filter(|lead| !lead.has_shown_goal);
        let is_alike = |lead: &Lead| {
            lead.kind == spot.moment.kind && lead.base.is_alone() == spot.base.is_alone()
        };
        let has_room = near_misses().count() < MOST_NEAR_MISSES;
        self.goals().contains(&Goal::LostData) && has_room && !near_misses().any(is_alike)
    }

    fn is_least(&self, goal: Goal, size: Duration) -> bool {
        self.found.least(goal).is_some_and(|it| it.size == whole_millis(size))
    }

    /// Makes the attempts of one size, keeps the runs that show something new, and tells `on_loss`.
    /// It also resets `is_rough`. Returns an outcome for each spot.
    fn run_size<'b>(&mut self, row: &Row, spots: &[Spot<'b>], size: Duration) -> Vec<Outcome>
    where
        's: 'b,
    {
        let field = self.field;
        let size = whole_millis(size);
        let wanted = self.found.wanted(size);
        let is_rough = std::mem::take(&mut self.is_rough);
        let make = |attempt: &mut Attempt<'_>| {
            attempt.is_rough = is_rough;
            field.attempt_alone(attempt, row, size);
            label(attempt, row, size);
        };
        let all = field.attempts(spots, wanted, &mut self.found.tally, &make);
        let open = [wanted.two_holders, wanted.lost_data];
        let outcome = |runs: &Vec<Shown>| {
            let shown = Goal::ALL
                .into_iter()
                .filter(|goal| open[*goal as usize] && runs.iter().any(|it| it.shows(*goal)));
            let is_near = runs.iter().map(Shown::level).max() == Some(Level::Overlaps);
            Outcome { goals: shown.collect(), is_near: wanted.lost_data && is_near }
        };
        let outcomes = all.iter().map(outcome).collect();
        let known = self.found.runs.len();
        all.into_iter().flatten().for_each(|shown| self.found.keep(shown));
        self.found.runs[known..]
            .iter()
            .filter(|it| it.shows(Goal::LostData))
            .for_each(self.on_loss);
        outcomes
    }
}

/// Returns by how much a margin may be too large.
pub fn tolerance(size: Duration) -> Duration {
    // 0.5 % is near the three digits that a report shows.
    // The 10 ms end the bisection of a tiny size.
    (size / 200).max(Duration::from_millis(10))
}

/// Finds the least size that `shows` between a size that the lock survives and one that breaks it.
pub fn narrow(survived: Option<Duration>, broke: Duration, shows: impl FnMut(Duration) -> bool) {
    bisect(survived, broke, tolerance, shows);
}

/// Calls `shows` with sizes that approach the least one that breaks the lock. Without `survived`,
/// it first goes down from `broke` until the lock survives.
fn bisect(
    survived: Option<Duration>,
    mut broke: Duration,
    exact_to: fn(Duration) -> Duration,
    mut shows: impl FnMut(Duration) -> bool,
) {
    // The first size is often the right one, so the steps down begin small.
    let mut step = tolerance(broke);
    let mut survived = loop {
        let size = broke.saturating_sub(step);
        match survived {
            Some(survived) => break survived,
            None if !shows(size) => break size,
            // Fast growth reaches a distant margin in few runs. The factor is a rough choice.
            None => (broke, step) = (size, step * 6),
        }
    };
    while broke - survived > exact_to(broke) {
        let middle = (survived + broke) / 2;
        if shows(middle) { broke = middle } else { survived = middle }
    }
}
