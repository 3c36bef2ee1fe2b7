//! The timers and the elections. Sources: `raft.go` of `etcd-io/raft` and of `hashicorp/raft`.

use std::time::Duration;

use fencepost_core::machine::{Context, NodeId};
use fencepost_core::time::nanos;

use super::log::Position;
use super::packet::{Body, Packet};
use super::{LEASE, Library, Raft, Role, TICK};

/// Source: `minCheckInterval` of `hashicorp/raft`.
const SHORTEST_LEASE_CHECK: Duration = Duration::from_millis(10);

impl Raft {
    pub(super) fn start(&mut self, context: &mut Context<'_>) {
        self.reset(Role::Follower, context);
        if self.settings.library == Library::Etcd {
            // The tickers of different processes are out of step.
            let first = self.random.duration(Duration::ZERO..=self.settings.heartbeat);
            context.set_timer(TICK, first);
            // etcd's `adjustTicks` lets a lone server skip the wait for a leader.
            if self.peers.is_empty() {
                self.elapsed = self.election_ticks() - 1;
            }
        }
        if self.is_founder {
            self.campaign(false, context);
        }
    }

    pub(super) fn election_ticks(&self) -> u64 {
        (nanos(self.settings.election_timeout) / nanos(self.settings.heartbeat).max(1)).max(1)
    }

    pub(super) fn tick(&mut self, context: &mut Context<'_>) {
        let is_leader = self.role == Role::Leader;
        if self.settings.library != Library::Etcd {
            self.set_random_timer(context);
            let is_silent = self.now >= self.leader_heard_at + self.settings.election_timeout;
            if is_leader {
                self.beat(context);
            } else if self.syncs_since().is_none() && (is_silent || self.role != Role::Follower) {
                self.campaign(self.settings.pre_vote, context);
            }
            return;
        }
        context.set_timer(TICK, self.settings.heartbeat);
        if self.syncs_since().is_some_and(|since| self.now >= since + self.settings.heartbeat) {
            // Go's ticker keeps one tick for a busy loop, and drops the others.
            return;
        }
        self.elapsed += 1;
        if !is_leader {
            if self.elapsed >= self.patience {
                self.campaign(self.settings.pre_vote, context);
            }
            return;
        }
        if self.elapsed >= self.election_ticks() {
            self.elapsed = 0;
            if !self.has_majority(&|peer| peer.is_active) {
                return self.become_follower(self.log.term, None, context);
            }
            self.peers.iter_mut().for_each(|peer| peer.is_active = false);
        }
        self.beat(context);
    }

    /// Source: `randomTimeout` of `hashicorp/raft`.
    fn set_random_timer(&mut self, context: &mut Context<'_>) {
        let is_leader = self.role == Role::Leader;
        let least =
            if is_leader { self.settings.heartbeat } else { self.settings.election_timeout };
        context.set_timer(TICK, self.random.duration(least..=least.saturating_mul(2)));
    }

    /// Source: `checkLeaderLease` of `hashicorp/raft`. It runs in the loop that waits for the disk.
    pub(super) fn check_lease(&mut self, context: &mut Context<'_>) {
        let (Library::HashiCorp { leader_lease }, Role::Leader) =
            (self.settings.library, self.role)
        else {
            return;
        };
        let now = self.now;
        if self.syncs_since().is_none()
            && !self.has_majority(&|peer| now <= peer.heard_at + leader_lease)
        {
            return self.become_follower(self.log.term, None, context);
        }
        let ends = self.peers.iter().map(|peer| peer.heard_at + leader_lease);
        let next = ends.filter(|end| now <= *end).min().unwrap_or(now + leader_lease);
        context.set_timer_at(LEASE, next.max(now + SHORTEST_LEASE_CHECK));
    }

    fn reset(&mut self, role: Role, context: &mut Context<'_>) {
        (self.role, self.leader, self.elapsed) = (role, None, 0);
        self.reads.clear();
        self.peers.iter_mut().for_each(|peer| peer.vote = None);
        if self.settings.library == Library::Etcd {
            self.patience = self.election_ticks() + self.random.below(self.election_ticks());
        } else {
            self.set_random_timer(context);
        }
    }

    pub(super) fn become_follower(
        &mut self,
        term: u64,
        leader: Option<NodeId>,
        context: &mut Context<'_>,
    ) {
        if term > self.log.term {
            (self.log.term, self.log.vote) = (term, None);
        }
        self.reset(Role::Follower, context);
        self.leader = leader;
    }

    pub(super) fn hear_leader(&mut self, leader: NodeId, term: u64, context: &mut Context<'_>) {
        if term > self.log.term || self.role != Role::Follower {
            self.become_follower(term, Some(leader), context);
        }
        (self.leader, self.elapsed, self.leader_heard_at) = (Some(leader), 0, self.now);
    }

    fn campaign(&mut self, is_pre: bool, context: &mut Context<'_>) {
        self.reset(if is_pre { Role::PreCandidate } else { Role::Candidate }, context);
        let (term, last) = (self.log.term + 1, self.log.last());
        if !is_pre {
            (self.log.term, self.log.vote) = (term, Some(self.me));
        }
        let ask = |node| (node, Packet { term, body: Body::Vote { is_pre, last } });
        self.unsent.extend(self.peers.iter().map(|peer| ask(peer.node)));
        self.tally(context);
    }

    /// Answers a request for a vote.
    pub(super) fn consider(
        &mut self,
        from: NodeId,
        term: u64,
        is_pre: bool,
        last: Position,
        context: &mut Context<'_>,
    ) {
        // A server that has a leader does not help to depose it.
        let is_loyal = match self.settings.library {
            Library::Etcd => self.leader.is_some() && self.elapsed < self.election_ticks(),
            Library::HashiCorp { .. } => self.leader.is_some_and(|leader| leader != from),
        };
        if is_loyal {
            return;
        }
        if term > self.log.term && !is_pre {
            self.become_follower(term, None, context);
        }
        let is_free = self.log.vote.map_or(self.leader.is_none(), |vote| vote == from);
        let is_granted =
            last >= self.log.last() && (term > self.log.term || term == self.log.term && is_free);
        if is_granted && !is_pre {
            (self.log.vote, self.elapsed, self.leader_heard_at) = (Some(from), 0, self.now);
        }
        let term = if is_granted { term } else { self.log.term };
        self.unsent.push((from, Packet { term, body: Body::Voted { is_pre, is_granted } }));
    }

    /// Takes the answer to a request for a vote.
    pub(super) fn count(
        &mut self,
        from: NodeId,
        term: u64,
        is_pre: bool,
        is_granted: bool,
        context: &mut Context<'_>,
    ) {
        let is_promise = is_pre && is_granted;
        if term > self.log.term && !is_promise {
            return self.become_follower(term, None, context);
        }
        let role = if is_pre { Role::PreCandidate } else { Role::Candidate };
        if self.role == role
            && term == self.log.term + u64::from(is_promise)
            && let Some(peer) = self.peers.iter_mut().find(|peer| peer.node == from)
        {
            peer.vote = Some(is_granted);
            self.tally(context);
        }
    }

    fn tally(&mut self, context: &mut Context<'_>) {
        if !self.has_majority(&|peer| peer.vote == Some(true)) {
            return;
        }
        if self.role == Role::PreCandidate {
            return self.campaign(false, context);
        }
        debug_assert_eq!(self.log.vote, Some(self.me), "a leader has voted for itself");
        self.reset(Role::Leader, context);
        self.leader = Some(self.me);
        let next = self.log.last().index + 1;
        for peer in &mut self.peers {
            (peer.matched, peer.next, peer.heard_at, peer.is_active) = (0, next, self.now, false);
        }
        self.check_lease(context);
        self.append(None);
    }
}
