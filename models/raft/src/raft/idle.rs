//! Tells the world when heartbeats are all that happens, so that a search need not run each of them.

use std::time::Duration;

use fencepost_core::machine::IdleTicks;

use super::{Library, Peer, Raft, Role, TICK};

/// A follower ticks at most this often between two heartbeats.
const TICKS_BETWEEN_HEARTBEATS: u64 = 2;

impl Raft {
    /// `None` for HashiCorp's library, whose timers are random.
    pub fn idle_ticks(&self) -> Option<IdleTicks> {
        let is_done = self.syncs_since().is_none()
            && self.unsent.is_empty()
            && self.held.is_empty()
            && self.reads.is_empty()
            && self.events.is_empty();
        let leader = self.leader.filter(|_| is_done && self.settings.library == Library::Etcd)?;
        let last = self.log.last();
        let to_follower = |peer: &Peer| {
            let is_level = peer.matched == last.index && peer.round == self.round && peer.is_active;
            self.links.sends_on(peer.node).filter(|_| is_level && self.links.is_answered(peer.node))
        };
        let sends_on = match self.role {
            Role::Leader => self.peers.iter().map(to_follower).collect::<Option<_>>()?,
            Role::Follower if self.elapsed + TICKS_BETWEEN_HEARTBEATS < self.patience => {
                vec![self.links.sends_on(leader)?]
            }
            _ => return None,
        };
        Some(IdleTicks {
            timer: TICK,
            period: self.settings.heartbeat,
            lasts: Duration::MAX,
            sends_on,
            agreement: [leader.0.into(), self.log.term, last.term, last.index, self.log.commit],
        })
    }

    /// The next heartbeat overwrites all that a follower would have changed.
    pub fn skip_ticks(&mut self, count: u64) {
        if self.role == Role::Leader {
            self.elapsed = (self.elapsed + count) % self.election_ticks();
            self.round += count;
            self.peers.iter_mut().for_each(|peer| peer.round += count);
        }
    }
}
