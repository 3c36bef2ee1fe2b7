//! One fault that has begun: when it is over, and whether it has shown something.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_faults::Action;
use serde::Serialize;

use super::End;
use super::bounds::{Bounds, Expiry, LONGEST_LEASE, SLOW_RIVAL};
use super::clocks::{self, ClockFault};
use super::moments::{Activity, Trigger};
use super::search::attempt::seconds;
use super::steps::{Step, whereabouts};
use super::trouble::Trouble;
use crate::world::SimTime;
use crate::world::history::FaultId;
use crate::writing::words;

pub const COPY_RESTARTS_AFTER: Duration = Duration::from_secs(1);

pub const SERVER_RESTARTS_AFTER: Duration = Duration::from_millis(500);

/// The harm of a fault shows within this time after its end.
const SHOWS_WITHIN: Duration = Duration::from_secs(1);

/// A fault waits at least for this long for the work of the next holder.
const WORK: Duration = Duration::from_secs(5);

/// A fault that began and says little about the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Inconclusive {
    /// The name of the fault.
    pub fault: &'static str,
    /// The reason, as the end of a sentence: `it had no effect`.
    pub reason: &'static str,
    #[serde(skip)]
    pub(super) next_step: &'static str,
}

/// The state of the copies and of the lock.
pub struct Situation<'s> {
    pub now: SimTime,
    /// The server that has last granted the lock.
    pub server: Option<&'s str>,
    /// The copies that have a process.
    pub running: Vec<usize>,
    /// The copies that wait for the lock.
    pub waiting: Vec<usize>,
    pub is_held: bool,
    /// The number of steps so far.
    pub steps: usize,
    pub expiry: Expiry,
    pub bounds: Bounds,
}

pub struct Injection {
    pub fault: FaultId,
    pub trouble: Trouble,
    pub copy: usize,
    pub trigger: Trigger,
    pub clock_fault: Option<ClockFault>,
    pub began: SimTime,
    pub ended: Option<SimTime>,
    /// The number of steps before it began.
    steps: usize,
    /// The copy gave the lock back before the pause reached it.
    pub is_missed: bool,
    /// A copy has got the lock since the fault began, maybe after its end.
    pub has_later_grant: bool,
    /// The server that had last granted the lock when the fault began.
    server: Option<String>,
    /// The stopped copy goes on this long after the next grant, and does not wait for the release.
    resumes_after: Option<Duration>,
    /// When another copy first waited for the lock.
    wanted: Option<SimTime>,
    has_rival: bool,
    has_expired: bool,
    /// The hold that the fault has hit is over.
    has_left: bool,
    /// The copies that have got the lock since, and when the first did.
    successors: BTreeSet<usize>,
    succeeded: Option<SimTime>,
    has_read: bool,
    /// One of them has worked with the lock.
    is_used: bool,
}

impl Injection {
    pub fn new(
        fault: FaultId,
        trouble: Trouble,
        copy: usize,
        trigger: Trigger,
        resumes_after: Option<Duration>,
        situation: &Situation<'_>,
    ) -> Self {
        Self {
            fault,
            trouble,
            copy,
            trigger,
            clock_fault: None,
            began: situation.now,
            ended: None,
            steps: situation.steps,
            is_missed: false,
            has_later_grant: false,
            server: situation.server.map(str::to_owned),
            resumes_after,
            wanted: None,
            has_rival: false,
            has_expired: false,
            has_left: false,
            successors: BTreeSet::new(),
            succeeded: None,
            has_read: false,
            is_used: false,
        }
    }

    /// Whether the shop holds the copy's order back.
    pub fn holds_order(&self) -> bool {
        self.trouble == Trouble::LateWrite && self.trigger == Trigger::Order
    }

    /// Whether the copy's processes are stopped. That is also how a write becomes late outside the shop.
    pub fn is_pause(&self) -> bool {
        matches!(self.trouble, Trouble::Pause | Trouble::LateWrite) && !self.holds_order()
    }

    /// Returns when the stopped copy goes on, if the clock decides that.
    pub fn resumes_at(&self) -> Option<SimTime> {
        Some(self.succeeded? + self.resumes_after?)
    }

    fn is_failover(&self) -> bool {
        self.trouble == Trouble::Failover
    }

    /// Whether the copy was using the shop when the fault began.
    const fn is_at_shop(&self) -> bool {
        matches!(self.trigger, Trigger::Read | Trigger::Order)
    }

    /// After a change of master, the last holder has to get the lock anew like every other copy.
    fn is_rival(&self, copy: usize) -> bool {
        copy != self.copy || self.trouble.kills_master() || self.is_failover()
    }

    /// Whether the lease runs out, because the holder cannot renew it or has not done so.
    fn lease_ends(&self) -> bool {
        self.is_pause() || self.trouble == Trouble::Partition || self.has_expired
    }

    pub fn length(&self, now: SimTime) -> Duration {
        self.ended.unwrap_or(now).saturating_since(self.began)
    }

    pub fn observe(&mut self, activity: &[Activity], situation: &Situation<'_>) {
        self.has_rival = situation.waiting.iter().any(|copy| self.is_rival(*copy));
        self.wanted = self.wanted.or(self.has_rival.then_some(situation.now));
        let is_old_master = self.is_failover() && situation.server == self.server.as_deref();
        self.has_left |= activity.contains(&Activity::Left(self.copy));
        for activity in activity {
            match *activity {
                // The old master grants the lock until it learns of the failover.
                Activity::Acquired(_) if is_old_master => {}
                // A hold without an order shows nothing: the stock may have run out.
                Activity::Left(_) if self.is_failover() && self.is_at_shop() => {}
                Activity::Acquired(copy) if self.is_rival(copy) => {
                    self.successors.insert(copy);
                    self.succeeded.get_or_insert(situation.now);
                }
                Activity::Left(copy) if copy == self.copy && self.is_pause() => {
                    self.is_missed |= self.succeeded.is_none() && self.trigger != Trigger::Order;
                }
                Activity::Reads(copy) => self.has_read |= self.successors.contains(&copy),
                // The late order then arrives between the read and the write of the next holder. Only a
                // shop that has seen the token of that read can refuse it.
                Activity::Orders(copy) if self.holds_order() => {
                    self.is_used |= self.successors.contains(&copy)
                }
                Activity::Ordered(copy) | Activity::Left(copy) => {
                    self.is_used |= self.successors.contains(&copy)
                }
                Activity::Expired => self.has_expired = true,
                _ => {}
            }
        }
    }

    /// `hold` is the usual length of a hold.
    pub fn is_over(&self, situation: &Situation<'_>, hold: Option<Duration>) -> bool {
        let Situation { now, bounds, expiry, .. } = *situation;
        let lasted = self.length(now);
        let patience = match self.trouble {
            Trouble::Crash => return lasted >= COPY_RESTARTS_AFTER,
            Trouble::Restart => return lasted >= SERVER_RESTARTS_AFTER,
            Trouble::DropConnection => return true,
            Trouble::Clock if self.has_left => return true,
            Trouble::Failover => bounds.until_moved(expiry),
            Trouble::MasterDies | Trouble::MasterDiesReplicaBehind => bounds.until_replaced(expiry),
            _ if self.lease_ends() => bounds.until_taken(expiry),
            _ => expiry.until_renewed(),
        };
        let is_alone = !situation.running.iter().any(|copy| self.is_rival(*copy));
        let has_waited = match (self.succeeded, self.wanted) {
            (Some(at), _) => now.saturating_since(at) >= WORK.max(3 * hold.unwrap_or_default()),
            (None, Some(at)) => now.saturating_since(at) >= patience,
            (None, None) => lasted >= patience.saturating_add(SLOW_RIVAL),
        };
        self.is_used
            || self.is_missed
            || self.resumes_at().is_some_and(|at| at <= now)
            || has_waited
            || lasted >= bounds.longest_fault(expiry)
            || is_alone && lasted >= SHOWS_WITHIN
    }

    /// Returns why the fault says little, if it does. The run went on for `calm` after it.
    pub fn doubt(
        &self,
        end: End,
        calm: Duration,
        has_fired: bool,
        expiry: Expiry,
        now: SimTime,
    ) -> Option<Inconclusive> {
        let is_alone = self.trouble.ends_by_event() && self.succeeded.is_none();
        let is_at_shop = self.trouble.ends_by_event() && self.is_at_shop();
        let has_worked = self.is_used || self.has_read;
        let longer_run = match end {
            End::Limit => "Raise `--limit`.",
            _ if self.is_at_shop() => {
                "Raise `--stock`, and let each copy order until nothing is left."
            }
            _ => "Give the copies more work, so that they go on after the fault.",
        };
        let must_pass_on = self.lease_ends()
            && expiry != Expiry::Never
            && (expiry != Expiry::Unknown || self.length(now) < LONGEST_LEASE);
        let (reason, next_step) = if end != End::AllEnded && calm < SHOWS_WITHIN {
            ("the run ended before it could do harm", "Raise `--limit`.")
        } else if !has_fired {
            (
                "it had no effect",
                "Leave it out of `--faults`, or let a copy talk to the servers while it has the lock.",
            )
        } else if self.clock_fault.is_some_and(ClockFault::is_step)
            && self.succeeded.is_none()
            && (self.has_expired || self.wanted.is_none())
        {
            (
                "no other copy asked for the lock while the holder worked",
                "Let a copy that waits ask more often, or let a copy work for longer under the lock.",
            )
        } else if self.is_missed {
            (
                "the copy gave the lock back before the pause reached it",
                "Let a copy work for longer under the lock, and run it as a child of the command.",
            )
        } else if is_alone && !self.has_rival {
            (
                "no other copy waited for the lock",
                "Let each copy ask for the lock again and again, or raise `--copies`.",
            )
        } else if is_alone && self.length(now) < expiry.enough() {
            (
                "it ended before another copy could get the lock",
                "Give the program a shorter lease, or set a `--limit` of several leases.",
            )
        } else if is_alone && (must_pass_on || self.trouble.kills_master()) {
            (
                "no copy got the lock afterwards",
                "Let a copy that waits ask again, with a timeout for each command.",
            )
        } else if self.is_failover() && !has_worked {
            ("no copy worked with a lock from the new master", longer_run)
        } else if !self.trouble.ends_by_event() && !self.has_later_grant {
            ("no copy got the lock afterwards", longer_run)
        } else if is_at_shop && !is_alone && !has_worked {
            (
                "the next holder did not use the shop in time",
                "Let a copy read the stock soon after the grant.",
            )
        } else {
            return None;
        };
        Some(Inconclusive { fault: self.trouble.as_str(), reason, next_step })
    }

    /// Says in the program's terms what happened to which copy, and where.
    pub fn sentence(&self, steps: &[Step], now: SimTime) -> String {
        let steps = if self.trouble == Trouble::Crash { &steps[..self.steps] } else { steps };
        let (copy, time, place) =
            (self.copy + 1, seconds(self.length(now)), whereabouts(steps, self.copy, self.steps));
        match self.trouble {
            _ if self.holds_order() => format!("The order of copy {copy} was late by {time}."),
            Trouble::Pause | Trouble::LateWrite => {
                format!("Copy {copy} stopped for {time} {place}.")
            }
            Trouble::Crash => format!("Copy {copy} was killed {place}."),
            other => format!("Copy {copy} met the fault `{other}` {place}."),
        }
    }

    /// Whether a copy has lost the lock to another one by this fault.
    pub fn has_deposed(&self, copy: usize) -> bool {
        self.copy == copy && self.succeeded.is_some()
    }

    /// Returns a line such as `pause at 1.414s: buyer-1 stopped for 2.024s`.
    pub fn describe(&self, action: &Action, holder: &str, now: SimTime) -> String {
        let node = action.nodes().first().copied().unwrap_or_default();
        let length = words::seconds(self.length(now));
        let effect = match self.trouble {
            _ if self.is_missed => format!("{node} had already given the lock back"),
            _ if self.holds_order() => format!("the order of {node} was held back for {length}"),
            Trouble::LateWrite if self.trigger == Trigger::Look => {
                format!("{node} stopped for {length} after a look at its lock")
            }
            Trouble::Pause | Trouble::LateWrite => format!("{node} stopped for {length}"),
            Trouble::Partition => format!("{node} was cut off from the servers for {length}"),
            Trouble::Delay => format!("the messages of {node} were slow for {length}"),
            Trouble::Clock => clocks::describe(action, holder),
            Trouble::Crash | Trouble::Restart => format!("{node} was killed"),
            Trouble::DropConnection => format!("the connections of {node} were reset"),
            Trouble::Failover => format!("an operator gave {node} the command for a failover"),
            Trouble::MasterDies | Trouble::MasterDiesReplicaBehind => {
                format!("{node} went silent for good")
            }
        };
        format!("{} at {}: {effect}", self.trouble, self.began)
    }
}
