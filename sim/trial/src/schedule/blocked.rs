//! Follows an item whose holder has crashed, until it has another one.

use std::time::Duration;

use fencepost_search::Phase;
use fencepost_world::SimTime;

use crate::bounds::{LEAST_STUCK, LONGEST_LOAD_WAIT};
use crate::lease::{Expiry, LONGEST_LEASE};
use crate::log::Made;
use crate::plan::{Baseline, Item, Use};
use crate::step::{Request, Step};

/// Each request for the item comes so many times as long after the crash as the one before it.
const GROWTH: u32 = 4;

/// The work on other items renews a shared lease, and a turn of the load may have none.
const TURNS_IN_SHARED_LEASE: u32 = 6;

pub struct Blocked {
    item: Item,
    take: Request,
    since: SimTime,
    last_asked: SimTime,
    /// When the load has last had a turn. It may not get to the item: a lock with a lease can refuse it earlier.
    last_turn: SimTime,
    /// The number of holds that the run without faults has after this one.
    holds_left: usize,
    /// No lease can explain a refusal from then on.
    pub stuck_from: SimTime,
    longest_wait: Duration,
    /// Whether its lease would end if the load waited twice without a request for it.
    may_be_renewed: bool,
}

impl Blocked {
    /// `steps` are those of the run so far. `None` if the attempt has no item.
    pub fn new(made: &Made, baseline: &Baseline, steps: &[Step]) -> Option<Self> {
        let (moment, since) = (&made.attempt.moment, made.began);
        let item = baseline.item_of(moment)?;
        let take = item.take(steps)?.clone();
        // Refused requests may renew this lease. That shows only if they come before it ends.
        let lease = item.later_lease.filter(|it| moment.is_after_work && *it < LONGEST_LEASE / 2);
        let patience = lease.map(|it| Expiry::After(it).until_taken().max(LEAST_STUCK));
        let turns = if item.shares_lease { TURNS_IN_SHARED_LEASE } else { 2 };
        let waits = [lease.map(|it| it / turns), (!baseline.has_jobs).then_some(LONGEST_LOAD_WAIT)];
        Some(Self {
            holds_left: item.holds_left(&steps[..=made.step]),
            item: item.clone(),
            take,
            since,
            last_asked: since,
            last_turn: since,
            stuck_from: since + patience.unwrap_or(LONGEST_LEASE),
            may_be_renewed: lease.is_some(),
            longest_wait: waits.into_iter().flatten().min().unwrap_or(LONGEST_LEASE),
        })
    }

    /// Returns whether the step shows a new holder.
    pub fn follow(&mut self, step: &Step) -> bool {
        let usage = self.item.use_of(step, &self.take).filter(|_| step.kind.phase == Phase::Sent);
        if usage.is_some() {
            self.last_asked = step.at;
        }
        let is_overdue = step.at > self.next_request() + 2 * self.item.every;
        if usage.is_some() || is_overdue && !self.may_be_renewed {
            self.last_turn = step.at;
        }
        usage == Some(Use::Holds)
    }

    /// The crash may have cost the load one request, so a single missing hold shows nothing.
    pub fn is_stuck(&self) -> bool {
        self.last_asked >= self.stuck_from && self.holds_left > 1
    }

    /// Returns until when the load waits, so that its remaining requests for the item outlast any lease.
    pub fn next_request(&self) -> SimTime {
        let growths =
            GROWTH.saturating_pow(self.holds_left.saturating_sub(1).min(u8::MAX.into()) as u32);
        let blocked = self.last_turn.saturating_since(self.since);
        let due = self.since + (LONGEST_LEASE / growths).max(blocked * GROWTH);
        due.min(self.last_turn + self.longest_wait).min(self.stuck_from)
    }
}
