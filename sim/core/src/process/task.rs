//! One future of a process, and what it waits for.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context as TaskContext, Poll, Wake, Waker};

use super::tasks::TaskId;
use super::{BoxedFuture, Host};
use crate::machine::{ConnectionId, Input};
use crate::time::Mono;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Wait {
    /// A message or a change of a connection.
    Connection(ConnectionId),
    /// A reading of the monotonic clock.
    Until(Mono),
    /// Any input.
    Anything,
}

/// All that a future waits for at its host, as it has said when it was polled last.
#[derive(Debug, Default)]
pub(super) struct Waits {
    connections: Vec<ConnectionId>,
    /// The first of those moments.
    until: Option<Mono>,
    anything: bool,
    /// See [`Host::only_sleep`].
    pub(super) only_sleeps: bool,
}

impl Waits {
    pub(super) fn add(&mut self, wait: Wait) {
        match wait {
            Wait::Connection(connection) => self.connections.push(connection),
            Wait::Until(moment) => {
                self.until = Some(self.until.map_or(moment, |until| until.min(moment)));
            }
            Wait::Anything => self.anything = true,
        }
    }

    fn clear(&mut self) {
        self.connections.clear();
        self.until = None;
        (self.anything, self.only_sleeps) = (false, false);
    }

    const fn is_empty(&self) -> bool {
        self.connections.is_empty() && self.until.is_none()
    }
}

/// A future of a process. A poll goes through all its nested calls, so a process polls only the
/// futures that can go on.
pub(super) struct Task {
    future: BoxedFuture,
    /// In a box, since they go to the mailbox and back with each poll.
    waits: Box<Waits>,
    woken: Arc<Woken>,
    /// Sets the bit of `woken`.
    waker: Waker,
}

/// The bit that says whether a future has been woken since it was polled last.
struct Woken {
    bits: Arc<AtomicU64>,
    bit: u64,
}

impl Wake for Woken {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        self.bits.fetch_or(self.bit, Ordering::Relaxed);
    }
}

impl Task {
    /// Creates a future that has not been polled yet, with the place of its bit.
    pub(super) fn new(future: BoxedFuture, (bits, bit): (Arc<AtomicU64>, u64)) -> Self {
        let woken = Arc::new(Woken { bits, bit });
        let waker = Waker::from(Arc::clone(&woken));
        Self { future, waits: Box::default(), woken, waker }
    }

    /// Returns whether the future waits for the connection of an input.
    pub(super) fn hears(&self, input: Input<'_>) -> bool {
        match input {
            Input::Message { connection, .. }
            | Input::Connected { connection }
            | Input::Closed { connection, .. } => self.waits.connections.contains(&connection),
            _ => false,
        }
    }

    /// Returns the first moment that the future waits for.
    pub(super) const fn until(&self) -> Option<Mono> {
        self.waits.until
    }

    /// Returns whether the future has to be polled in each round.
    pub(super) const fn waits_for_anything(&self) -> bool {
        self.waits.anything
    }

    pub(super) const fn only_sleeps(&self) -> bool {
        self.waits.only_sleeps
    }

    /// Whether the future waits for nothing at its host and has not passed on its waker. Each input
    /// polls such a future.
    fn says_nothing(&self) -> bool {
        const OWN: usize = 2;
        self.waits.is_empty() && Arc::strong_count(&self.woken) == OWN
    }

    /// Polls the only future of a process, without recording its waits.
    pub(super) fn poll_alone(&mut self) -> Poll<()> {
        self.future.as_mut().poll(&mut TaskContext::from_waker(&self.waker))
    }

    /// Polls the future, and records its waits.
    pub(super) fn poll(&mut self, host: &Host, id: TaskId) -> Poll<()> {
        self.waits.clear();
        host.mailbox().begin_poll(id, &mut self.waits);
        let poll = self.poll_alone();
        std::mem::swap(&mut self.waits, &mut host.mailbox().waits);
        self.waits.anything |= self.says_nothing();
        poll
    }
}
