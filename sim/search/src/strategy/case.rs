//! Finds the worst result of a fault that has no margin.
//!
//! For example, `server-killed` restarts the master at each moment. If one run has two holders and
//! only the timing saves the data, that moment is a *near miss*. It runs again under more seeds.
//!
//! A case ends at its first run that loses data. That can hide a stuck lock at a later moment.

use std::cmp::Ordering;
use std::time::Duration;

use fencepost_product::{Act, Need, Row, Sizes, Target, Then};
use fencepost_world::judge::{Level, ViolationKind};

use super::{BATCH, FIRST_ROUND, Field, LATER_ROUND, budget, label, whole_millis};
use crate::attempt::{Attempt, Shown, Sum, Tally, Wanted};
use crate::base::part;
use crate::choice::{Conditions, GRANT_SEEDS, KINDS_IN_TURN, is_alone_in_turn};
use crate::clients::State;
use crate::moments::Kind;
use crate::place::{Placed, is_cut};
use crate::spot::Spot;
use crate::table::{CUT, PAUSE};

/// The seeds that repeat a near miss or a race.
const MORE_SEEDS: std::ops::Range<u64> = 200..800;

/// The place of a row's first size, see [`variants`].
const FIRST_SIZE: usize = 0;

/// The result of one case.
#[derive(Clone, Debug, Default)]
pub struct Worst {
    /// The first of the runs with the worst level. If all hold, the one with the longest wait. A late write
    /// comes before a late read.
    pub run: Option<Shown>,
    pub longest_wait: Wait,
    /// Whether some run has ended without a further grant.
    pub stays_blocked: bool,
    /// For a sum of long delays that fails, the worst run with everyday sizes.
    pub everyday: Option<Shown>,
    /// Where a run has come near to a worse result.
    pub(crate) near_misses: Vec<NearMiss>,
    pub tally: Tally,
}

/// The time for which a rival was kept from the lock. Of several, the longest is the greatest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Wait {
    pub length: Duration,
    /// Whether the rival never got the lock.
    pub is_in_vain: bool,
}

/// A row with one of its sizes.
#[derive(Clone, Copy)]
pub struct Variant<'r> {
    pub row: &'r Row,
    /// The place of the size in the row's list.
    pub size_place: usize,
}

/// A fault, and the kind of moment at which only the timing has saved the data from it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct NearMiss {
    row: Row,
    size: Duration,
    kind: Kind,
}

impl Worst {
    pub fn level(&self) -> Level {
        self.run.as_ref().map_or(Level::Holds, Shown::level)
    }

    pub(crate) fn forget_longest_wait(&mut self) {
        self.longest_wait = Wait::default();
    }

    /// Notes the wait of the rival in a run, and keeps the run if it is the worst so far.
    pub(crate) fn keep(&mut self, shown: Shown) {
        let longest_wait = self.longest_wait.length;
        let waits_longer = shown.blocked > longest_wait;
        let waits_as_long_in_vain = shown.blocked == longest_wait && shown.stays_blocked;
        if waits_longer || waits_as_long_in_vain {
            self.longest_wait = Wait { length: shown.blocked, is_in_vain: shown.stays_blocked };
        }
        self.stays_blocked |= shown.stays_blocked;
        let rank = |it: &Shown| (it.level(), !it.delays_read);
        let replaces = |kept: &Shown| match rank(&shown).cmp(&rank(kept)) {
            Ordering::Equal => waits_longer && kept.level() == Level::Holds,
            order => order.is_gt(),
        };
        if self.run.as_ref().is_none_or(replaces) {
            self.run = Some(shown);
        }
    }

    /// Whether the case has ended, or its runs have taken `enough` events.
    pub(crate) fn is_done(&self, field: &Field<'_>, enough: u64) -> bool {
        self.tally.events > enough || self.has_ended(field)
    }

    /// Whether no result can be worse, or the caller needs no worse one.
    pub(crate) fn has_ended(&self, field: &Field<'_>) -> bool {
        self.level() > field.ends_above.unwrap_or(Level::GetsStuck)
    }

    /// Makes an attempt at each spot, until the case has ended. It also collects the near misses.
    pub(crate) fn sweep<'s>(
        &mut self,
        field: &Field<'s>,
        spots: &[Spot<'s>],
        make: &(dyn Fn(&mut Attempt<'s>) + Sync),
    ) {
        for batch in spots.chunks(BATCH) {
            if self.has_ended(field) {
                return;
            }
            let above = self.level().max(field.ends_above.unwrap_or(Level::Holds));
            let wanted = Wanted { two_holders: false, lost_data: true, above };
            let all = field.attempts(batch, wanted, &mut self.tally, make);
            for (spot, runs) in batch.iter().zip(all) {
                if let Some(near) = runs.iter().find(|it| is_near_miss(spot, it)) {
                    let kind = spot.moment.kind.clone();
                    let near = NearMiss { row: near.row, size: near.size, kind };
                    if !self.near_misses.contains(&near) {
                        self.near_misses.push(near);
                    }
                }
                runs.into_iter().for_each(|shown| self.keep(shown));
            }
        }
    }

    /// Tries the outages that can end a session at the grant, under more seeds.
    pub(crate) fn at_more_grants(
        &mut self,
        field: &Field<'_>,
        rows: &[Row],
        usual: &Conditions<'_>,
    ) {
        let lease = field.subject.facts().usual_lease();
        let enough = self.tally.events + budget::USUAL;
        for seed in GRANT_SEEDS {
            if rows[0].target == Target::Client || self.is_done(field, enough) {
                return;
            }
            let base = usual.at_grant(seed, &mut self.tally);
            for Variant { row, size_place } in variants(rows) {
                self.sweep(field, &field.spots(row, &base), &|attempt| {
                    let size = size_at(&attempt.spot, row, size_place, LATER_ROUND);
                    // Half of a lease is a rough bound for the shortest outage that ends a session.
                    if size.is_none_or(|size| size >= lease / 2) {
                        attempt_at(attempt, field, row, size, None);
                    }
                });
            }
        }
    }

    /// Tries the longest outage of a case in a hold that outlasts the session, under many seeds. A
    /// client that waits for random times between its reconnects comes back too late in only a few
    /// of a hundred runs.
    pub(crate) fn at_more_reconnects(
        &mut self,
        field: &Field<'_>,
        rows: &[Row],
        usual: &Conditions<'_>,
    ) -> Option<()> {
        let facts = field.subject.facts();
        let outlasts_session = facts.has_sessions && usual.work > facts.lease?;
        if !outlasts_session {
            return None;
        }
        let is_outage = |it: &&Row| {
            matches!(it.sizes, Sizes::Between(..)) && matches!(it.act, Act::Kill | Act::PowerLoss)
        };
        let row = rows.iter().filter(is_outage).max_by_key(|it| it.target == Target::Quorum)?;
        let enough = self.tally.events + budget::RANDOM_RECONNECTS;
        for seed in MORE_SEEDS.filter(|it| is_alone_in_turn(*it)) {
            if self.is_done(field, enough) {
                break;
            }
            let base = usual.in_turn(seed, &mut self.tally)?;
            let spots = field.spots(row, [&base]);
            let held = spots.iter().position(|it| it.moment.kind.state == State::Holding)?;
            // The longest block of so many runs would say more about their number than about the
            // lock.
            let mut one = Self::default();
            one.sweep(field, &spots[held..=held], &|attempt| {
                let size = size_at(&attempt.spot, row, FIRST_SIZE, FIRST_ROUND);
                attempt_at(attempt, field, row, size, None);
            });
            self.tally.add(&one.tally);
            if let Some(worse) = one.run.filter(|it| it.level() > self.level()) {
                self.keep(worse);
            }
        }
        Some(())
    }

    /// Cuts the leader off while it replicates a request. The client then tries again on a server
    /// that it picks by chance, and only a client that reaches both sides can pick the old leader.
    pub(crate) fn in_replication(
        &mut self,
        field: &Field<'_>,
        rows: &[Row],
        usual: &Conditions<'_>,
    ) -> Option<()> {
        let row =
            rows.iter().find(|it| it.target == Target::Master && it.act == Act::CutFromServers)?;
        let enough = self.tally.events + budget::RANDOM_RECONNECTS;
        for seed in MORE_SEEDS {
            if self.is_done(field, enough) {
                break;
            }
            let base = usual.in_replication(seed, &mut self.tally)?;
            self.sweep(field, &field.spots(row, [&base]), &|attempt| {
                let size = size_at(&attempt.spot, row, FIRST_SIZE, LATER_ROUND);
                attempt_at(attempt, field, row, size, None);
            });
        }
        Some(())
    }

    /// Repeats the near misses in turn, with other work and other seeds. A case that would hold
    /// gets more of them.
    pub(crate) fn repeat_near_misses(
        &mut self,
        field: &Field<'_>,
        usual: &Conditions<'_>,
        slow: Option<Sum>,
    ) {
        let effort = if self.level() == Level::Holds { budget::FACTOR_IF_CASE_HOLDS } else { 1 };
        let enough = self.tally.events + effort * budget::NEAR_MISSES;
        // The usual effort ends with `MORE_SEEDS`. More effort needs further seeds.
        for seed in MORE_SEEDS.start..MORE_SEEDS.end * effort {
            if self.near_misses.is_empty() || self.is_done(field, enough) {
                return;
            }
            // Each near miss meets a client that is alone, and both kinds of busy clients.
            let turn = (seed / KINDS_IN_TURN) as usize;
            let NearMiss { row, size, kind } =
                self.near_misses[turn % self.near_misses.len()].clone();
            let base = usual.in_turn(seed, &mut self.tally);
            let mut spots = field.spots(&row, &base);
            spots.retain(|spot| spot.moment.kind == kind);
            let size = Some(size).filter(|it| !it.is_zero());
            self.sweep(field, &spots, &|it| _ = attempt_at(it, field, &row, size, slow));
        }
    }
}

/// Ends the outages and cuts of a case while a failover begins. Few of their sizes do so by chance,
/// and few seeds win that race.
pub fn race_failover(
    worst: &mut Worst,
    field: &Field<'_>,
    usual: &Conditions<'_>,
    rows: &[Row],
    slow: Option<Sum>,
) -> Option<()> {
    let facts = field.subject.facts();
    let enough = worst.tally.events + budget::FAILOVER_RACE;
    let race = facts.failover_race()?;
    let length = |it| facts.length(it, usual.work);
    for seed in MORE_SEEDS {
        let size = race.start + part(race.end - race.start, seed);
        let may_last = |row: &&Row| match row.sizes {
            Sizes::Between(least, most) => (length(least)..length(most)).contains(&size),
            _ => row.target == Target::Master && is_cut(row.act),
        };
        // A row stays until it has met each kind of base run.
        let turn = (seed / KINDS_IN_TURN) as usize;
        let Some(row) = rows.iter().filter(may_last).cycle().nth(turn) else { continue };
        if worst.is_done(field, enough) {
            continue;
        }
        let base = usual.in_turn(seed, &mut worst.tally)?;
        let spots = field.spots(row, [&base]);
        let spot = spots[turn.checked_rem(spots.len())?];
        worst.sweep(field, &[spot], &|it| _ = attempt_at(it, field, row, Some(size), slow));
    }
    Some(())
}

/// Whether only the timing has saved the data. A token saves it by design, unless a grant has an
/// older one.
fn is_near_miss(spot: &Spot<'_>, shown: &Shown) -> bool {
    let is_fenced =
        spot.facts.has(Need::Fencing) && !shown.kinds.contains(&ViolationKind::TokenRegression);
    let is_close = shown.level() == Level::Overlaps || shown.has_race;
    is_close && !is_fenced && !spot.facts.only_overlaps
}

/// Tries the rows of one case. With `slow`, the client is slow too.
pub fn worst(field: &Field<'_>, rows: &[Row], slow: Option<Sum>) -> Worst {
    let mut worst = Worst::default();
    let facts = field.subject.facts();
    let variants = variants(rows);
    for round in 0..field.pairs.len() {
        for (place, &Variant { row, size_place }) in variants.iter().enumerate() {
            // A client of an ensemble gets its server by chance. A fault with one size would meet
            // only one choice.
            let is_by_chance = variants.len() == 1 && facts.leader_event.is_some();
            let needed_rounds = if is_by_chance && slow.is_none() { 2 } else { 1 };
            let is_needed = round < needed_rounds;
            let is_near = worst.level() == Level::Overlaps && !worst.near_misses.is_empty();
            let enough = if is_near { budget::CASE_WITH_NEAR_MISS } else { budget::CASE };
            let is_over_budget = !is_needed && worst.tally.events > enough;
            if is_over_budget || worst.has_ended(field) {
                return worst;
            }
            worst.tally.pairs = round + 1;
            let spots = field.spots(row, field.hinted(row).chain(field.pair(place, round)));
            worst.sweep(field, &spots, &|attempt| {
                let size = size_at(&attempt.spot, row, size_place, round);
                attempt_at(attempt, field, row, size, slow);
            });
        }
    }
    worst
}

/// Returns each row with each of its sizes.
pub fn variants(rows: &[Row]) -> Vec<Variant<'_>> {
    let count = |row: &Row| if let Sizes::Each(all) = row.sizes { all.len() } else { 1 };
    rows.iter()
        .flat_map(|row| (0..count(row)).map(move |size_place| Variant { row, size_place }))
        .collect()
}

/// Returns the length of a fault at a spot. `size_place` comes from [`variants`]. In the first
/// round, a client that is alone meets the upper end of a range.
pub fn size_at(spot: &Spot<'_>, row: &Row, size_place: usize, round: usize) -> Option<Duration> {
    let length = |it| spot.facts.length(it, spot.base.workload().work);
    match row.sizes {
        Sizes::None | Sizes::Margin(_) => None,
        Sizes::Each(all) => Some(length(all[size_place])),
        Sizes::Between(_, most) if round == FIRST_ROUND && spot.base.is_alone() => {
            Some(length(most))
        }
        Sizes::Between(least, most) => {
            Some(length(most) - part(length(most).saturating_sub(length(least)), spot.number))
        }
    }
}

/// Runs a row at the attempt's spot, within the user's limits. `None` if the limits or the spot
/// do not allow it.
fn attempt_at(
    attempt: &mut Attempt<'_>,
    field: &Field<'_>,
    row: &Row,
    size: Option<Duration>,
    mut slow: Option<Sum>,
) -> Option<()> {
    let mut row = *row;
    let mut size = size.map(whole_millis);
    let limits = field.limits.sizes;
    let allows = |limit: Option<Duration>| limit.is_none_or(|limit| size <= Some(limit));
    match row.act {
        // A client that may not pause for so long may be cut off.
        Act::Pause if !allows(limits.pause) && allows(limits.cut) => {
            row.act = Act::Cut;
            row.detail = "partitioned for {size}";
        }
        Act::Pause if !allows(limits.pause) => return None,
        Act::LateWrite => {
            if !allows(limits.late_write) {
                size = limits.late_write;
            }
            // The row's late write takes the place of the slow client.
            if let Some(sum) = slow.take() {
                size = size.max(Some(sum.late));
            }
        }
        _ => {}
    }
    let length = size.unwrap_or_default();
    let placed = attempt.spot.place(&row, size)?;
    if !field.allows(&attempt.spot, length) || size == Some(Duration::ZERO) {
        return None;
    }
    if row.target != Target::Client
        && let Some(slow) = slow
    {
        with_stopped_client(attempt, field, &placed, slow);
    }
    if row.then.contains(&Then::ClientPauses) {
        slow.get_or_insert_default().pause = limits.pause.map_or(length, |limit| limit.min(length));
    }
    match slow {
        Some(slow) => attempt.with_slow_write(&placed, slow),
        None => attempt.with_each_rival(&placed),
    };
    label(attempt, &row, length);
    Some(())
}

/// Adds a pause of the client to the faults, and in other runs a cut. A client that stops when the
/// fault begins goes on with what it knew before.
fn with_stopped_client(attempt: &mut Attempt<'_>, field: &Field<'_>, placed: &Placed, slow: Sum) {
    let spot = attempt.spot;
    for (stop, size) in [(&PAUSE, slow.pause), (&CUT, slow.cut)] {
        let is_allowed = !size.is_zero() && field.allows(&spot, size);
        if is_allowed && spot.moment.matters_to(stop, spot.facts) {
            let mut both = placed.clone();
            spot.scene().add(&mut both, stop, spot.begins(stop), Some(size));
            both.back = None;
            attempt.with_each_rival(&both);
        }
    }
}
