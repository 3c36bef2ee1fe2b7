//! Finds the smallest size of a fault that breaks a lock.
//!
//! A longer fault can be harmless where a shorter one is not, since a client gives up after a time-out. So the search
//! goes up through the sizes, and tries each at all moments. It bisects only below a size that has broken the lock.

use std::time::Duration;

use fencepost_product::{Act, Need, Row, Sizes};
use fencepost_world::judge::{Level, ViolationKind};

use super::{BATCH, ENOUGH_EVENTS, Field, label, whole_millis};
use crate::attempt::{Attempt, Shown, Tally, Wanted};
use crate::base::{Base, part};
use crate::choice::{Conditions, DRAWN_SEEDS, GRANT_SEEDS};
use crate::moments::Kind;
use crate::place::is_of_clock;
use crate::spot::Spot;
use crate::table::{CUT, EVERYDAY};

/// The worst kind of moment is tried under at most this many more seeds. Each meets the servers' ticks at another phase.
const MORE_SEEDS: std::ops::Range<u64> = 100..140;

/// The seeds of busy clients that meet cuts below the margins. Each has the kinds of moments that have failed, and every fifth other one.
const BUSY_SEEDS: std::ops::Range<u64> = 200..500;

/// So many kinds of moments get these seeds because they gave an overlap and lost no data.
const MOST_NEAR_MISSES: usize = 4;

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
        let is_short = self.tried_up_to < self.needed.min(limit);
        let too_long =
            || "longer runs would take too many events; set your limit with --assume".to_owned();
        self.tally.failure.clone().or_else(|| is_short.then(too_long))
    }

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
        // Every long fault makes clients wait and miss jobs. Only a lock that stays blocked afterwards is stuck.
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

struct Search<'s> {
    field: Field<'s>,
    found: Smallest,
    /// See [`Attempt::is_rough`]. It is set while the search goes up.
    is_rough: bool,
    /// Where the smallest fault for each goal has begun. Then the faults that gave an overlap and lost no data.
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

/// Searches the rows of one margin up to a size. `conditions` give further base runs, if the search is to be thorough.
/// `on_loss` gets each run that has lost data with a smaller fault than all before it.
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
    let mut search =
        Search { field, found: Smallest::default(), is_rough: false, leads: Vec::new(), on_loss };
    for (place, size) in ladder.iter().enumerate() {
        search.climb(rows, *size, &hinted);
        // A short search tries every third size. So does the whole one where the store is known to save the data.
        if !field.is_short && !search.is_fenced() || place % 3 == 0 || place + 1 == ladder.len() {
            search.climb(rows, *size, field.pair(place, 0));
            search.climb(rows, *size, field.extra);
        }
        if search.found.tally.failure.is_some() {
            return search.found;
        }
        search.found.tried_up_to = *size;
    }
    // A client may give up in a longer cut, and then survive it. So this is the longest one that its lease allows.
    let room =
        field.subject.facts().lease.zip(conditions).and_then(|it| it.0.checked_sub(it.1.work));
    if let Some(room) = room.filter(|it| rows == [CUT] && (EVERYDAY..most).contains(it)) {
        search.climb(rows, room, field.pair(0, 0));
    }
    for (pair, bases) in field.chosen().iter().enumerate() {
        search.just_below(rows, most, bases, pair);
    }
    search.just_below(rows, most, &hinted, 0);
    search.just_below(rows, most, field.extra, 0);
    search.just_below(rows, most, field.races, 0);
    for round in 1..field.pairs.len() {
        if round >= field.chosen().len() && search.found.tally.events < ENOUGH_EVENTS {
            search.just_below(rows, most, &field.pairs[round], round);
        }
        for (place, size) in ladder.iter().enumerate() {
            if search.found.tally.events < ENOUGH_EVENTS {
                search.climb(rows, *size, field.pair(place, round));
            }
        }
    }
    if let Some(conditions) = conditions {
        search.among_other_clients(rows, conditions);
        // Pings between servers use up that budget within a few seeds. Short holds give more grants for it.
        if field.subject.facts().failover_race().is_some() && conditions.work > 2 * EVERYDAY {
            search.among_other_clients(rows, &Conditions { work: 2 * EVERYDAY, ..*conditions });
        }
        search.under_more_seeds(conditions);
        search.with_drawn_times(rows, conditions);
        search.at_more_grants(rows, conditions);
    }
    if search.found.tally.failure.is_some() {
        search.found.tried_up_to = Duration::ZERO;
    }
    search.found
}

/// Returns the sizes of a margin in ascending order.
pub fn ladder(rows: &[Row], most: Duration) -> Vec<Duration> {
    let Some(Sizes::Margin(factor)) = rows.first().map(|row| row.sizes) else { return vec![most] };
    let sizes = std::iter::successors(Some(EVERYDAY), |size| Some(*size * factor));
    sizes.take_while(|size| *size < most - most / 4).chain([most]).collect()
}

impl<'s> Search<'s> {
    fn goals(&self) -> &'static [Goal] {
        if self.field.subject.facts().only_overlaps { &[Goal::TwoHolders] } else { &Goal::ALL }
    }

    /// Whether the search has seen two holders, and their tokens or the lock's own server have saved the data.
    fn is_fenced(&self) -> bool {
        let is_saved = |it: &Shown| {
            !it.shows(Goal::LostData) && !it.kinds.contains(&ViolationKind::TokenRegression)
        };
        [Need::Fencing, Need::Stock].into_iter().any(|it| self.field.subject.facts().has(it))
            && self.found.least(Goal::TwoHolders).is_some()
            && self.found.runs.iter().all(is_saved)
    }

    /// Tries a size, unless both margins are smaller.
    fn climb(&mut self, rows: &[Row], size: Duration, bases: &'s [Base]) {
        for row in rows {
            let goals = self.goals();
            let is_open = |found: &Smallest| goals.iter().any(|goal| size <= found.below(*goal));
            for batch in self.field.spots(row, bases).chunks(BATCH) {
                if is_open(&self.found) {
                    // A client that sleeps until the lease ends does not notice that a clock has ended it earlier.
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
            let is_spare = (pair > 0 || self.field.is_short) && base.is_alone() || self.is_fenced();
            for row in rows {
                for batch in self.field.spots(row, [base]).chunks(BATCH) {
                    let is_due = |goal: &Goal| !is_spare || self.found.least(*goal).is_some();
                    let goals = self.goals().iter().copied().filter(is_due);
                    let mut sizes: Vec<Duration> =
                        goals.map(|goal| self.found.below(goal).min(most)).collect();
                    sizes.dedup_by(|one, other| one.abs_diff(*other) <= tolerance(*other));
                    sizes.into_iter().for_each(|size| self.try_size(row, batch, size));
                }
            }
        }
    }

    /// Tries sizes below the margins on busy clients with other work and other seeds. A message that comes late does harm
    /// only if a certain client has the lock by then. Each smaller margin renews the budget. Without a margin, the sizes
    /// lie above that of a near miss.
    fn among_other_clients(&mut self, rows: &[Row], conditions: &Conditions<'_>) {
        let Some(row) = rows.first().filter(|it| it.act == Act::Cut) else { return };
        let mut since = (self.found.runs.len(), self.found.tally.events);
        for seed in BUSY_SEEDS {
            if self.found.runs.len() > since.0 {
                since = (self.found.runs.len(), self.found.tally.events);
            }
            let margin =
                self.goals().iter().filter_map(|it| Some(self.found.least(*it)?.size)).max();
            let further = |it| if seed % 3 == 2 { part(it / 3, seed) } else { Duration::ZERO };
            let near = self.leads.first().map(|it| it.size + part(2 * it.size, seed));
            let Some(size) = margin.map(|it| it * 9 / 10 - further(it)).or(near) else { return };
            if self.found.tally.events > since.1 + 3 * ENOUGH_EVENTS {
                return;
            }
            let base = conditions.watch(conditions.busy(seed, seed), 0, &mut self.found.tally);
            let Some(base) = base else { return };
            let mut spots = self.field.spots(row, [&base]);
            let has_failed = |kind: &Kind| self.leads.iter().any(|lead| lead.kind == *kind);
            spots
                .retain(|it| it.number % 5 == 0 && margin.is_some() || has_failed(&it.moment.kind));
            self.try_size(row, &spots, size.min(self.found.tried_up_to));
        }
    }

    /// Renewals and sessions have timers, and margins depend on their phases. Each smaller margin renews the budget.
    fn with_drawn_times(&mut self, rows: &[Row], conditions: &Conditions<'_>) {
        let facts = self.field.subject.facts();
        let has_timers = facts.has(Need::Renewal) || facts.has_sessions;
        let delay = rows.first().copied().filter(|it| matches!(it.act, Act::Pause | Act::Cut));
        let step = self.leads.first().map(|it| it.row).filter(|it| is_of_clock(it.act));
        let Some(row) = &delay.or(step).filter(|_| has_timers) else { return };
        let mut since = (None, self.found.tally.events);
        for seed in DRAWN_SEEDS {
            let margins = self.goals().iter().filter_map(|goal| self.found.least(*goal));
            let margin = margins.map(|it| it.size).max();
            if margin != since.0 {
                since = (margin, self.found.tally.events);
            }
            let enough = ENOUGH_EVENTS * if row.act == Act::Cut { 2 } else { 1 };
            if self.found.tally.events > since.1 + enough {
                return;
            }
            let Some(base) = conditions.drawn(seed, &mut self.found.tally) else { return };
            let size = match margin {
                Some(margin) => margin * 9 / 10 - part(margin / 2, seed % 2 * seed),
                None => (EVERYDAY + part(EVERYDAY, seed)) * (1 << (seed % 3)),
            };
            self.try_size(row, &self.field.spots(row, [&base]), size);
        }
    }

    /// Tries cuts of about one session at the grant, under more seeds.
    fn at_more_grants(&mut self, rows: &[Row], conditions: &Conditions<'_>) {
        let Some(row) = rows.first().filter(|it| it.act == Act::Cut) else { return };
        let (lease, enough) =
            (self.field.subject.facts().usual_lease(), self.found.tally.events + ENOUGH_EVENTS);
        for seed in GRANT_SEEDS {
            let open =
                self.goals().iter().map(|goal| self.found.below(*goal)).max().unwrap_or_default();
            let size = (lease * 3 / 4 + part(lease, seed)).min(open).min(self.found.tried_up_to);
            if size < lease / 2 || self.found.tally.events > enough {
                return;
            }
            let base = conditions.at_grant(seed, &mut self.found.tally);
            self.try_size(row, &self.field.spots(row, &base), size);
        }
    }

    fn under_more_seeds(&mut self, conditions: &Conditions<'_>) {
        let enough = self.found.tally.events + ENOUGH_EVENTS;
        for seed in MORE_SEEDS {
            for Lead { row, base, kind, goal, size, has_shown_goal } in self.leads.clone() {
                let below = self.found.below(goal);
                if self.found.tally.events > enough || !has_shown_goal && size > below {
                    continue;
                }
                let Some(base) = conditions.again(&base, seed, &mut self.found.tally) else {
                    continue;
                };
                let mut spots = self.field.spots(&row, [&base]);
                spots.retain(|spot| {
                    spot.moment.kind == kind || has_shown_goal && spot.moment.is_renewal()
                });
                // A moment that breaks the lock by chance can do so at a far smaller size too.
                let halves =
                    if has_shown_goal && row.sizes == Sizes::Margin(2) { seed % 3 } else { 0 };
                self.try_size(&row, &spots, size.min(below) / (1 << halves));
            }
        }
    }

    /// Tries a size at some spots, and smaller ones where it breaks the lock.
    fn try_size<'b>(&mut self, row: &Row, spots: &[Spot<'b>], size: Duration)
    where
        's: 'b,
    {
        for (spot, (goals, is_near)) in spots.iter().zip(self.shown(row, spots, size)) {
            let lead = |goal, has_shown_goal| Lead {
                row: *row,
                base: spot.base.clone(),
                kind: spot.moment.kind.clone(),
                goal,
                size,
                has_shown_goal,
            };
            let near = self.leads.iter().filter(|it| !it.has_shown_goal);
            let is_new = |it: &Lead| {
                it.kind != spot.moment.kind || it.base.is_alone() != spot.base.is_alone()
            };
            if is_near
                && self.goals().contains(&Goal::LostData)
                && near.clone().count() < MOST_NEAR_MISSES
                && { near }.all(is_new)
            {
                self.leads.push(lead(Goal::LostData, false));
            }
            for goal in goals {
                // An earlier spot of the batch may have given a smaller margin.
                let from = size.min(
                    self.found.below(goal)
                        + if self.is_least(goal, size) { size } else { Duration::ZERO },
                );
                let mut shows =
                    |size| self.shown(row, &[*spot], size).iter().any(|it| it.0.contains(&goal));
                if from == size || shows(from) {
                    bisect(None, from, |size| tolerance(size) / 5, shows);
                    self.leads.retain(|it| !it.has_shown_goal || it.goal != goal);
                    self.leads.insert(0, lead(goal, true));
                }
            }
        }
    }

    fn is_least(&self, goal: Goal, size: Duration) -> bool {
        self.found.least(goal).is_some_and(|it| it.size == whole_millis(size))
    }

    /// Makes the attempts of one size. Returns for each spot the open goals that it has shown, and whether it
    /// has come near to lost data.
    fn shown<'b>(&mut self, row: &Row, spots: &[Spot<'b>], size: Duration) -> Vec<(Vec<Goal>, bool)>
    where
        's: 'b,
    {
        let (field, size) = (self.field, whole_millis(size));
        let (wanted, is_rough) = (self.found.wanted(size), std::mem::take(&mut self.is_rough));
        let make = |attempt: &mut Attempt<'_>| {
            attempt.is_rough = is_rough;
            field.attempt_alone(attempt, row, size);
            label(attempt, row, size);
        };
        let all = field.attempts(spots, wanted, &mut self.found.tally, &make);
        let open = [wanted.two_holders, wanted.lost_data];
        let goals = |runs: &Vec<Shown>| {
            let shown = Goal::ALL
                .into_iter()
                .filter(|goal| open[*goal as usize] && runs.iter().any(|it| it.shows(*goal)));
            let is_near = runs.iter().map(Shown::level).max() == Some(Level::Overlaps);
            (shown.collect(), wanted.lost_data && is_near)
        };
        let goals = all.iter().map(goals).collect();
        let known = self.found.runs.len();
        all.into_iter().flatten().for_each(|shown| self.found.keep(shown));
        self.found.runs[known..]
            .iter()
            .filter(|it| it.shows(Goal::LostData))
            .for_each(self.on_loss);
        goals
    }
}

/// Returns by how much a margin may be too large.
pub fn tolerance(size: Duration) -> Duration {
    (size / 200).max(Duration::from_millis(10))
}

/// Finds the least size that `shows` between a size that the lock survives and one that breaks it.
pub fn narrow(survived: Option<Duration>, broke: Duration, shows: impl FnMut(Duration) -> bool) {
    bisect(survived, broke, tolerance, shows);
}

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
            None => (broke, step) = (size, step * 6),
        }
    };
    while broke - survived > exact_to(broke) {
        let middle = (survived + broke) / 2;
        if shows(middle) { broke = middle } else { survived = middle }
    }
}
