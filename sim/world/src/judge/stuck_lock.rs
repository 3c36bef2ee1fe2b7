//! `stuck-lock`: all faults had ended and the last holder was gone, but no client got the lock
//! within the bound.
//!
//! A lock is stuck if the following was true for longer than the bound, without a break:
//!
//! * A client waited for the lock, no client believed that it held the lock, and no client got it.
//! * No fault was active, and none began or ended.
//!
//! A client can give up and try again, as with `tryLock`. The tries count as one wait if no client holds the lock
//! meanwhile and the next try begins within a tenth of the bound.
//!
//! There is no verdict in these cases:
//!
//! * A fault never ends: a partition, a paused process, a stopped server, a wrong clock.
//! * A fault has ended, but an fsync or a message that it slowed down is still under way.
//! * The run ends before the bound has passed.
//! * No client wants the lock.
//!
//! Two kinds of faults count as over at once: a dropped connection, and the crash or power loss of
//! a node that keeps no locks ([`LockHome`]). If that node was a holder, the holder is gone.
//!
//! A lock in the memory of a process belongs to that process alone, even if other processes use the
//! same name. Progress in another process does not help clients that are stuck.
//!
//! If the run has no fault-free period longer than the bound, the verdict says that it could not
//! show a stuck lock ([`Unjudged`](super::Unjudged)).

pub(super) mod calm;

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_core::machine::NodeId;
use fencepost_core::note::Name;
use fencepost_faults::show;

use self::calm::Calms;
use super::{Hold, JudgeSettings, LockHome, Violation, ViolationKind, record_at};
use crate::SimTime;
use crate::history::{History, Record};
use crate::owners::LockId;

/// The check for `stuck-lock`.
pub struct StuckLock<'h> {
    measure: Measure<'h>,
    are_in_memory: bool,
    /// Each lock, and each process's own where they are in memory.
    locks: BTreeMap<Key, Lock<'h>>,
}

type Key = (LockId, Option<NodeId>);

/// The history and its periods without faults, in which a lock's idle time counts.
struct Measure<'h> {
    history: &'h History,
    calms: Calms,
}

/// The state of a lock.
struct Lock<'h> {
    name: &'h Name,
    /// It is in the memory of a process.
    is_own: bool,
    /// The waiting clients, with one entry for each wait.
    waiting: Vec<NodeId>,
    /// How many believe that they hold it, each as often as it acquired it.
    holds: usize,
    /// The time since which a client waits for the lock although no client holds it.
    wanted_since: Option<SimTime>,
    /// The longest such time before, as far as no fault was in force.
    idle: Duration,
    /// Whether the judge has reported this wait as a stuck lock.
    is_reported: bool,
    /// The last client that waited has given up.
    given_up: Option<GivenUp>,
    /// The client whose hold ended last, and the time of that end.
    last: Option<(NodeId, SimTime)>,
}

/// A wait that a client has given up, and may go on with.
#[derive(Clone, Copy)]
struct GivenUp {
    /// When the wait began.
    since: SimTime,
    at: SimTime,
    is_reported: bool,
}

impl<'h> Lock<'h> {
    const fn new(name: &'h Name, is_own: bool) -> Self {
        Self {
            name,
            is_own,
            waiting: Vec::new(),
            holds: 0,
            wanted_since: None,
            idle: Duration::ZERO,
            is_reported: false,
            given_up: None,
            last: None,
        }
    }

    fn gain(&mut self, node: NodeId) {
        self.leave(node);
        self.holds += 1;
    }

    const fn lose(&mut self, hold: &Hold) {
        debug_assert!(self.holds > 0, "only a hold that has begun ends");
        self.holds -= 1;
        self.last = Some((hold.node, hold.until));
    }

    fn leave(&mut self, node: NodeId) {
        if let Some(place) = self.waiting.iter().position(|one| *one == node) {
            self.waiting.swap_remove(place);
        }
    }
}

impl<'h> StuckLock<'h> {
    /// Starts before the first note.
    pub fn new(history: &'h History, settings: &JudgeSettings) -> Self {
        let (servers, are_in_memory) = match &settings.locks {
            LockHome::Servers(servers) | LockHome::Majority(servers) => (&servers[..], false),
            LockHome::Memory => (&[][..], true),
        };
        let measure = Measure { history, calms: Calms::of(history, servers, settings.stuck_after) };
        Self { measure, are_in_memory, locks: BTreeMap::new() }
    }

    /// A client begins to wait for a lock.
    pub fn wait(&mut self, id: LockId, name: &'h Name, record: &Record) -> Option<Violation> {
        let node = record.node;
        self.change_named(id, name, record, |lock| lock.waiting.push(node))
    }

    /// A client has got a lock.
    pub fn begin(&mut self, id: LockId, name: &'h Name, record: &Record) -> Option<Violation> {
        let node = record.node;
        self.change_named(id, name, record, |lock| lock.gain(node))
    }

    /// A client stops waiting.
    pub fn give_up(&mut self, id: LockId, record: &Record) -> Option<Violation> {
        let node = record.node;
        let lock = self.locks.get_mut(&self.key(id, node))?;
        let since = lock.wanted_since;
        let found = self.measure.change(lock, record.at, |lock| lock.leave(node));
        if let (Some(since), None) = (since, lock.wanted_since) {
            let is_reported = std::mem::take(&mut lock.is_reported);
            lock.given_up = Some(GivenUp { since, at: record.at, is_reported });
        }
        found
    }

    /// A hold has ended.
    pub fn end(&mut self, id: LockId, hold: &Hold) -> Option<Violation> {
        let lock = self.locks.get_mut(&self.key(id, hold.node))?;
        self.measure.change(lock, hold.until, |lock| lock.lose(hold))
    }

    /// A client has died and waits for nothing. Its holds ended before.
    pub fn die(&mut self, record: &Record) -> impl Iterator<Item = Violation> {
        let (node, at, measure) = (record.node, record.at, &self.measure);
        let awaited = self.locks.values_mut().filter(move |lock| lock.waiting.contains(&node));
        awaited.filter_map(move |lock| {
            measure.change(lock, at, |lock| lock.waiting.retain(|one| *one != node))
        })
    }

    /// Returns the longest time in which a client waited for a lock, although no client believed
    /// that it held the lock and no fault was active.
    pub fn longest_idle(&self) -> Duration {
        let now = self.measure.history.end();
        let idle = self.locks.values().map(|lock| self.measure.idle(lock, now));
        idle.max().unwrap_or_default()
    }

    pub const fn history(&self) -> &'h History {
        self.measure.history
    }

    /// Returns the time after which a lock counts as stuck.
    pub const fn bound(&self) -> Duration {
        self.measure.calms.bound
    }

    /// Returns the time since which no fault was active, if that lasted for longer than the bound between
    /// two moments.
    pub fn calm_since(&self, since: SimTime, now: SimTime) -> Option<SimTime> {
        self.measure.calms.long_enough(since, now)
    }

    /// Returns the reason why the run could not show a stuck lock, if there is one.
    pub fn unjudged(&self) -> Option<String> {
        self.measure.calms.unjudged()
    }

    /// The run is over.
    ///
    /// # Errors
    ///
    /// The reason why the run could not show a stuck lock, although it has a lock.
    pub fn close(mut self) -> Result<Vec<Violation>, String> {
        let Measure { history, calms, .. } = &self.measure;
        if let (Some(reason), false) = (calms.unjudged(), self.locks.is_empty()) {
            return Err(reason);
        }
        let locks = self.locks.values_mut();
        Ok(locks.filter_map(|lock| self.measure.look(lock, history.end())).collect())
    }

    /// Something changes about a lock that may be new.
    fn change_named(
        &mut self,
        id: LockId,
        name: &'h Name,
        record: &Record,
        change: impl FnOnce(&mut Lock<'h>),
    ) -> Option<Violation> {
        let new = Lock::new(name, self.are_in_memory);
        let lock = self.locks.entry(self.key(id, record.node)).or_insert(new);
        self.measure.change(lock, record.at, change)
    }

    /// Which lock a client means.
    const fn key(&self, id: LockId, client: NodeId) -> Key {
        (id, if self.are_in_memory { Some(client) } else { None })
    }
}

impl Measure<'_> {
    /// Something changes about a lock. Until now everything was as it had been.
    fn change<'h>(
        &self,
        lock: &mut Lock<'h>,
        at: SimTime,
        change: impl FnOnce(&mut Lock<'h>),
    ) -> Option<Violation> {
        let found = self.look(lock, at);
        change(lock);
        if lock.holds > 0 || lock.waiting.is_empty() {
            lock.idle = self.idle(lock, at);
            lock.wanted_since = None;
        } else if lock.wanted_since.is_none() {
            (lock.wanted_since, lock.is_reported) = match lock.given_up {
                Some(GivenUp { since, at: last, is_reported })
                    if at.saturating_since(last) <= self.calms.bound / 10 =>
                {
                    (Some(since), is_reported)
                }
                _ => (Some(at), false),
            };
        }
        if lock.holds > 0 {
            lock.given_up = None;
        }
        found
    }

    /// Returns the longest time so far in which a lock was wanted, not held, and without a fault.
    fn idle(&self, lock: &Lock<'_>, now: SimTime) -> Duration {
        match lock.wanted_since {
            // Nearly always, and cheaper than a look at what was calm.
            Some(since) if now.saturating_since(since) > lock.idle => {
                lock.idle.max(self.calms.longest(since, now))
            }
            _ => lock.idle,
        }
    }

    /// That a lock has been stuck, if it has by now and that has not been said.
    fn look(&self, lock: &mut Lock<'_>, now: SimTime) -> Option<Violation> {
        let since = lock.wanted_since.filter(|_| !lock.is_reported)?;
        // Nearly always, and cheaper than a look at what was calm.
        if now.saturating_since(since) <= self.calms.bound {
            return None;
        }
        let from = self.calms.long_enough(since, now)?;
        debug_assert!(
            lock.holds == 0 && !lock.waiting.is_empty(),
            "a stuck lock is free and wanted"
        );
        lock.is_reported = true;
        Some(violation(self.history, lock, from, self.calms.bound))
    }
}

fn violation(history: &History, lock: &Lock<'_>, from: SimTime, bound: Duration) -> Violation {
    let at = from + bound;
    let mut nodes = lock.waiting.clone();
    nodes.order();
    nodes.dedup();
    let waiting: Vec<&str> = nodes.iter().map(|node| history.name(*node)).collect();
    let last = match lock.last {
        Some((node, until)) => format!("{} held it last, until {until}", history.name(node)),
        None => "nobody had held it before".to_owned(),
    };
    Violation {
        kind: ViolationKind::StuckLock,
        at,
        record: record_at(history, at),
        detail: format!(
            "{} waited for {}{}, and nobody got it in the {} from {from} on, though nobody held it \
             and no fault was in force; {last}",
            waiting.join(", "),
            if lock.is_own { "its own " } else { "" },
            lock.name,
            show(bound),
        ),
        nodes,
    }
}

#[cfg(test)]
mod tests;
