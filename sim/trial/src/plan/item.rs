//! The lock of one item, in a program whose other work goes on without it.
//!
//! Such a lock is a key, a row or a column that one request takes and another one gives back. A crash between the two
//! can leave it behind. The orders for the other items would hide that, so an attempt follows this item alone.

use std::time::Duration;

use fencepost_search::Phase;
use fencepost_world::SimTime;
use serde::{Deserialize, Serialize};

use crate::lease::LONGEST_LEASE;
use crate::step::{Request, Step};

/// After a request for a blocked item, the load waits for so many times as long as the item has been blocked.
const BACKOFF: u32 = 3;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Item {
    pub name: String,
    /// Whether a holder sends other requests before it gives the lock back. Some clients also give back a refused lock.
    pub has_work: bool,
    /// The number of steps that show a holder in the run without faults.
    pub holds: usize,
}

impl Item {
    /// Whether the step is a request that only a holder of the lock sends. `take` is the first request that names the item.
    pub fn shows_holder(&self, step: &Step, take: &Request) -> bool {
        self.is_sent(step) && step.kind.request != *take && !(self.has_work && step.follows_item)
    }

    fn is_sent(&self, step: &Step) -> bool {
        step.kind.phase == Phase::Sent && step.items.contains(&self.name)
    }
}

/// An item whose holder has crashed, until another holder shows.
pub struct Blocked {
    item: Item,
    /// A fix may have changed this request, so it is no part of a plan.
    take: Request,
    since: SimTime,
    last_asked: SimTime,
}

impl Blocked {
    /// `steps` are those of the run so far. `None` if the item has no work left after the hold of the crash.
    pub fn new(item: &Item, steps: &[Step], since: SimTime) -> Option<Self> {
        let take = steps.iter().find(|it| item.is_sent(it))?.kind.request.clone();
        let done = steps.iter().filter(|it| item.shows_holder(it, &take)).count();
        (done + 1 < item.holds).then(|| Self { item: item.clone(), take, since, last_asked: since })
    }

    /// Returns whether the step shows a new holder.
    pub fn follow(&mut self, step: &Step) -> bool {
        if self.item.is_sent(step) {
            self.last_asked = step.at;
        }
        self.item.shows_holder(step, &self.take)
    }

    /// Returns the time after which no lease can explain a refusal.
    pub fn stuck_from(&self) -> SimTime {
        self.since + LONGEST_LEASE
    }

    pub fn is_stuck(&self) -> bool {
        self.last_asked >= self.stuck_from()
    }

    /// Returns until when the load waits, so that a few requests for the item outlast any lease.
    pub fn next_request(&self, longest_wait: Duration) -> SimTime {
        let wait = self.last_asked.saturating_since(self.since) * BACKOFF;
        (self.last_asked + wait.min(longest_wait)).min(self.stuck_from())
    }
}
