//! Measures how long clients waited for a lock.
//!
//! A wait begins when a client calls `acquire`. It ends when the call returns, when the client gives
//! up or dies, or with the run. A client that enters a lock which it already holds does not wait.
//!
//! `long-wait`: a wait was longer than the bound that the user has set. Faults are no excuse, and it
//! does not matter how the wait ended.

use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::note::Name;
use fencepost_faults::show;

use super::{JudgeSettings, LockHome, Violation, ViolationKind, record_at};
use crate::SimTime;
use crate::history::{History, Record};
use crate::owners::LockId;

/// How long the clients of a run waited for a lock.
///
/// ```
/// # use fencepost_scenario as fencepost;
/// use std::time::Duration;
/// use fencepost::scenario::Scenario;
///
/// let sale = Scenario::default().but(|s| s.shop.buyers = 5);
/// let waits = sale.run(1)?.verdict.waits;
/// let longest = waits.longest.expect("five buyers want one lock");
/// assert!(waits.grants >= 5 && longest.is_granted);
/// assert!(waits.median().is_some_and(|median| median <= longest.length));
/// # Ok::<(), fencepost::scenario::Failure>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Waits {
    /// The number of grants.
    pub grants: u64,
    /// The length of each wait, in the order in which the waits ended. Waits without a grant count
    /// too.
    pub lengths: Vec<Duration>,
    /// The longest wait. `None` if no client waited.
    pub longest: Option<LongestWait>,
    /// The longest time in which a client waited for a lock, although no client believed that it
    /// held the lock and no fault was active.
    pub idle: Duration,
    /// The wait during which most grants went to clients that had begun to wait later. `None` if no
    /// client was overtaken.
    pub overtaken: Option<Overtaken>,
}

/// The longest wait of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LongestWait {
    /// The client's node.
    pub node: NodeId,
    /// The client's thread. 0 if the process counts as one client.
    pub thread: u32,
    pub length: Duration,
    /// Whether the client got the lock in the end.
    pub is_granted: bool,
}

/// A client that others overtook while it waited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Overtaken {
    /// The client's node.
    pub node: NodeId,
    /// The client's thread. 0 if the process counts as one client.
    pub thread: u32,
    /// How often the client was overtaken during one wait.
    pub times: u64,
}

/// Returns a length in whole microseconds, as reports have it.
pub fn whole_micros(length: Duration) -> u64 {
    u64::try_from(length.as_micros()).unwrap_or(u64::MAX)
}

impl Waits {
    /// Returns the median of the waits: the shorter one of the two in the middle if their number is
    /// even. `None` if no client waited.
    pub fn median(&self) -> Option<Duration> {
        let mut lengths = self.lengths.clone();
        let middle = lengths.len().checked_sub(1)? / 2;
        Some(*lengths.select_nth_unstable(middle).1)
    }
}

/// The waits of all clients, updated note by note.
pub struct Waiting<'h> {
    history: &'h History,
    are_in_memory: bool,
    max_wait: Option<Duration>,
    /// The current waits, in the order in which they began.
    current: Vec<Wait<'h>>,
    waits: Waits,
    too_long: Vec<Violation>,
}

struct Wait<'h> {
    lock: LockId,
    name: &'h Name,
    node: NodeId,
    thread: u32,
    since: SimTime,
    overtaken: u64,
}

/// How a wait ended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    Granted,
    GaveUp,
    Died,
    /// The run ended first.
    Open,
}

impl<'h> Waiting<'h> {
    /// Starts before the first note.
    pub fn new(history: &'h History, settings: &JudgeSettings) -> Self {
        Self {
            history,
            are_in_memory: settings.locks == LockHome::Memory,
            max_wait: settings.max_wait,
            current: Vec::new(),
            waits: Waits::default(),
            too_long: Vec::new(),
        }
    }

    /// A client begins to wait for a lock.
    pub fn begin(&mut self, lock: LockId, name: &'h Name, record: &Record, thread: u32) {
        let Record { node, at: since, .. } = *record;
        self.current.push(Wait { lock, name, node, thread, since, overtaken: 0 });
    }

    /// A client has got a lock, or has entered again the one that it holds.
    pub fn succeed(&mut self, lock: LockId, record: &Record, thread: u32, reentered: bool) {
        let place = self.place(lock, record, thread);
        if reentered {
            place.map(|place| self.current.remove(place));
            return;
        }
        self.waits.grants += 1;
        let Some(place) = place else { return };
        let wait = self.current.remove(place);
        for earlier in &mut self.current[..place] {
            // In memory, each process has a lock of its own.
            let is_same =
                earlier.lock == lock && !(self.are_in_memory && earlier.node != wait.node);
            earlier.overtaken += u64::from(is_same);
        }
        self.end(&wait, record.at, End::Granted);
    }

    /// Returns the lock that a client waits for.
    pub fn lock_of(&self, (node, thread): (NodeId, u32)) -> Option<&'h Name> {
        let is_it = |wait: &&Wait<'_>| wait.node == node && wait.thread == thread;
        self.current.iter().rev().find(is_it).map(|wait| wait.name)
    }

    /// A client stops waiting.
    pub fn give_up(&mut self, lock: LockId, record: &Record, thread: u32) {
        if let Some(place) = self.place(lock, record, thread) {
            let wait = self.current.remove(place);
            self.end(&wait, record.at, End::GaveUp);
        }
    }

    /// A client has died and waits for nothing.
    pub fn die(&mut self, record: &Record) {
        while let Some(place) = self.current.iter().position(|wait| wait.node == record.node) {
            let wait = self.current.remove(place);
            self.end(&wait, record.at, End::Died);
        }
    }

    /// The run is over. Returns the waits, without [`Waits::idle`], and those that were too long.
    pub fn close(mut self) -> (Waits, Vec<Violation>) {
        for wait in std::mem::take(&mut self.current) {
            self.end(&wait, self.history.end(), End::Open);
        }
        (self.waits, self.too_long)
    }

    fn place(&self, lock: LockId, record: &Record, thread: u32) -> Option<usize> {
        let is_it = |wait: &Wait<'_>| {
            wait.node == record.node && wait.thread == thread && wait.lock == lock
        };
        self.current.iter().position(is_it)
    }

    fn end(&mut self, wait: &Wait<'_>, at: SimTime, end: End) {
        let Wait { node, thread, overtaken: times, .. } = *wait;
        debug_assert!(at >= wait.since, "a wait ends after it begins");
        let length = at.saturating_since(wait.since);
        let waits = &mut self.waits;
        waits.lengths.push(length);
        if waits.longest.is_none_or(|longest| longest.length < length) {
            let is_granted = end == End::Granted;
            waits.longest = Some(LongestWait { node, thread, length, is_granted });
        }
        if times > waits.overtaken.map_or(0, |most| most.times) {
            waits.overtaken = Some(Overtaken { node, thread, times });
        }
        if let Some(bound) = self.max_wait.filter(|bound| length > *bound) {
            self.too_long.push(violation(self.history, wait, length, end, bound));
        }
    }
}

/// Returns the reason why no wait of a run could be too long, if there is one.
pub fn unjudged(history: &History, settings: &JudgeSettings) -> Option<String> {
    let bound = settings.max_wait.filter(|bound| history.end().elapsed() <= *bound)?;
    Some(format!("`max_wait` is {}, and the run ended after {}", show(bound), history.end()))
}

fn violation(
    history: &History,
    wait: &Wait<'_>,
    length: Duration,
    end: End,
    bound: Duration,
) -> Violation {
    let at = wait.since + bound;
    let end = match end {
        End::Granted => "got it then",
        End::GaveUp => "gave up then",
        End::Died => "died then",
        End::Open => "still waited when the run ended",
    };
    Violation {
        kind: ViolationKind::LongWait,
        at,
        record: record_at(history, at),
        nodes: vec![wait.node],
        detail: format!(
            "{} waited {} for {}, from {} on, and {end}; `max_wait` is {}",
            history.thread_name(wait.node, wait.thread),
            SimTime::after(length),
            wait.name,
            wait.since,
            show(bound),
        ),
    }
}

#[cfg(test)]
mod tests;
