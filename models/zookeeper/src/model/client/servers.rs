//! Which server to try next: all in turn, in an order that every client shuffles for itself.
//!
//! Source: `StaticHostProvider.java`, `next`, `onConnected`.

use std::time::Duration;

use crate::machine::NodeId;
use crate::process::Host;

/// The servers, and where in the list the client is.
pub(super) struct Servers {
    nodes: Vec<NodeId>,
    /// How many attempts to connect the client has begun.
    attempts: usize,
    /// The last attempt that succeeded, or else the first, counted from 0. Each round begins at its server.
    rounds_from: usize,
    /// The next wait of a client that backs off, before its jitter.
    backoff: Duration,
}

impl Servers {
    /// How long to wait when all have been tried. Source: `ClientCnxn.java`, `hostProvider.next(1000)`.
    const SPIN_DELAY: Duration = Duration::from_secs(1);

    /// Source: kazoo 2.11.0, `client.py`, `_RETRY_COMPAT_DEFAULTS`.
    const FIRST_BACKOFF: Duration = Duration::from_millis(100);

    pub(super) fn new(host: &Host, mut nodes: Vec<NodeId>) -> Self {
        host.random(|random| random.shuffle(&mut nodes));
        Self { nodes, attempts: 0, rounds_from: 0, backoff: Self::FIRST_BACKOFF }
    }

    pub(super) fn len(&self) -> u32 {
        u32::try_from(self.nodes.len()).unwrap_or(u32::MAX).max(1)
    }

    /// The next, and how long to wait before. `None` when there is no server at all.
    pub(super) fn next(&mut self) -> Option<(NodeId, Duration)> {
        let node = self.nodes[self.attempts.checked_rem(self.nodes.len())?];
        let tried = self.attempts - self.rounds_from;
        let has_tried_all = tried > 0 && tried.is_multiple_of(self.nodes.len());
        self.attempts += 1;
        Some((node, if has_tried_all { Self::SPIN_DELAY } else { Duration::ZERO }))
    }

    /// Waits after a round of the servers, and doubles that time for the next one. Source: kazoo 2.11.0, `retry.py`,
    /// `KazooRetry`, with its jitter of 40 %.
    pub(super) async fn back_off(&mut self, host: &Host, most: Duration) {
        let began = host.mono();
        host.work(self.backoff / 5 * 3..=self.backoff / 5 * 7).await;
        // A pause of the process does not count.
        let waited = host.mono().saturating_since(began).min(self.backoff / 5 * 7);
        self.backoff = most.min(2 * waited);
    }

    /// The server has accepted the client.
    pub(super) const fn connected(&mut self) {
        self.rounds_from = self.attempts.saturating_sub(1);
        self.backoff = Self::FIRST_BACKOFF;
    }
}
