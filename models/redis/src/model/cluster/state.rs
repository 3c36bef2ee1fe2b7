//! Whether the cluster works, in the view of this node.
//!
//! A master that a network cut leaves with the minority goes on taking writes until it notices the
//! cut. It stops when it cannot reach most masters. It counts a master as unreachable if a ping has
//! had no answer for the node timeout. It sends a ping only when the last pong is half a node
//! timeout old, or when it picks the node at random (one of five each second). So the master
//! notices the cut after 1 to 1.5 node timeouts, plus up to a tenth of a second until its next
//! check.
//!
//! The writes of that time are lost if the other side promotes a replica. The promotion usually
//! takes a bit longer, because the masters there have to agree and the replica waits before it asks
//! for votes. But sometimes the promotion comes first, and two masters briefly take writes for the
//! same slots. `tests/minority.rs` has the figures.
//!
//! Source: `cluster.c`, `clusterUpdateState`.

use super::{Chore, Cluster, Flags, SLOTS, Turn};

/// How long a master that comes back to the majority serves nothing: the node timeout within these
/// bounds, in milliseconds.
const REJOIN_DELAY_MIN_MS: i64 = 500;
const REJOIN_DELAY_MAX_MS: i64 = 5_000;

/// How long a master serves nothing after it has started: milliseconds from the first look.
const WRITABLE_DELAY_MS: i64 = 2_000;

#[derive(Clone, Copy)]
enum Health {
    Working,
    /// This node reaches too few of the masters with slots.
    Minority {
        reachable: usize,
    },
    /// A slot has no working owner, and the settings require one.
    Uncovered,
}

impl Cluster {
    /// Looks again whether the cluster works.
    pub(super) fn update_state(&mut self, turn: Turn<'_>) {
        self.agenda.cancel(&[Chore::Review]);
        let first_looked_ms = *self.first_looked_ms.get_or_insert(turn.now_ms);
        if self.must_wait(turn.now_ms - first_looked_ms, WRITABLE_DELAY_MS) {
            return;
        }
        self.size = self.nodes().filter(|node| node.is_voter()).count();
        let health = self.health();
        if let Health::Minority { .. } = health {
            self.among_minority_ms = turn.now_ms;
        }
        match (self.is_ok, health) {
            (true, Health::Minority { reachable }) => {
                self.go_down(format!("{reachable} of {} masters reachable", self.size));
            }
            (true, Health::Uncovered) => self.go_down("not all slots are served"),
            (false, Health::Working) => self.come_up_if_due(turn.now_ms),
            (true, Health::Working) | (false, _) => {}
        }
    }

    fn health(&self) -> Health {
        let reachable = self.nodes().filter(|node| node.is_voter() && !node.is_failing()).count();
        if reachable < self.majority() {
            Health::Minority { reachable }
        } else if self.settings.require_full_coverage && !self.is_covered() {
            Health::Uncovered
        } else {
            Health::Working
        }
    }

    /// A master that is back from a restart or a network cut may have been replaced. It gives the
    /// others time to say so.
    const fn must_wait(&self, back_for_ms: i64, delay_ms: i64) -> bool {
        self.myself.is_master() && !self.is_ok && back_for_ms < delay_ms
    }

    fn come_up_if_due(&mut self, now_ms: i64) {
        let delay_ms = self.timeout_ms.clamp(REJOIN_DELAY_MIN_MS, REJOIN_DELAY_MAX_MS);
        if !self.must_wait(now_ms - self.among_minority_ms, delay_ms) {
            self.is_ok = true;
            self.note("cluster-ok", "");
        }
    }

    fn go_down(&mut self, reason: impl Into<String>) {
        self.is_ok = false;
        self.note("cluster-down", reason);
    }

    /// Each slot is served by a node that has not failed. No slot is in two sets.
    fn is_covered(&self) -> bool {
        let working = self.nodes().filter(|node| !node.flags.any_of(Flags::FAIL));
        working.map(|node| node.slots.len()).sum::<usize>() == usize::from(SLOTS)
    }

    /// How many masters are most of those that have slots.
    pub(super) const fn majority(&self) -> usize {
        self.size / 2 + 1
    }
}
