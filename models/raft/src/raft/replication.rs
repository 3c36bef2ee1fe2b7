//! The leader copies its log to the followers, commits entries and confirms reads.

use bytes::Bytes;
use fencepost_core::machine::{Context, NodeId};

use super::log::Entry;
use super::packet::Body;
use super::{Raft, Read, Role};

impl Raft {
    /// Handles a proposal or a read. A follower forwards it.
    pub(super) fn serve(&mut self, from: NodeId, body: &Body, context: &mut Context<'_>) {
        match (body, self.leader) {
            (Body::Propose(command), _) if self.role == Role::Leader => {
                self.append(Some(command.clone()));
            }
            (Body::Read(id), _) if self.role == Role::Leader => {
                self.reads.push(Read { id: *id, from, round: self.round + 1 });
                self.beat(context);
                self.confirm_reads();
            }
            // The answer to a read goes to its sender, so a read is forwarded only once.
            (Body::Read(_), _) if from != self.me => {}
            (_, Some(leader)) => self.send(leader, body.clone()),
            (_, None) => {}
        }
    }

    pub(super) fn append(&mut self, command: Option<Bytes>) {
        self.log.put(self.log.last().index + 1, Entry { term: self.log.term, command });
        (0..self.peers.len()).for_each(|place| self.replicate(place));
    }

    /// Sends a peer the entries that were not yet sent to it, and the commit index.
    fn replicate(&mut self, place: usize) {
        let peer = &mut self.peers[place];
        let (to, after) = (peer.node, self.log.position(peer.next - 1));
        peer.next = self.log.last().index + 1;
        let entries = self.log.after(after.index).to_vec();
        self.send(to, Body::Append { after, entries, commit: self.log.commit });
    }

    pub(super) fn beat(&mut self, context: &mut Context<'_>) {
        self.round += 1;
        let body =
            Body::Heartbeat { round: self.round, commit: self.log.position(self.log.commit) };
        for place in 0..self.peers.len() {
            self.send_beat(self.peers[place].node, body.clone(), context);
        }
    }

    /// Handles a packet of the leader.
    pub(super) fn follow(&mut self, leader: NodeId, body: &Body, context: &mut Context<'_>) {
        match body {
            Body::Heartbeat { round, commit } => {
                if self.log.has(*commit) {
                    self.log.commit = self.log.commit.max(commit.index);
                }
                let alive = Body::Alive { round: *round, last: self.log.last().index };
                self.send_beat(leader, alive, context);
            }
            Body::Append { after, .. } if !self.log.has(*after) => {
                let last = self.log.commit.min(after.index.saturating_sub(1));
                self.send(leader, Body::Refused { last });
            }
            Body::Append { after, entries, commit } => {
                for (index, entry) in (after.index + 1..).zip(entries) {
                    if self.log.term_at(index) == Some(entry.term) {
                        continue;
                    }
                    // A leader can lack a committed entry only if servers have lost their disks. This
                    // server has applied the entry, and cannot follow that leader.
                    if index <= self.log.commit {
                        return;
                    }
                    self.log.put(index, entry.clone());
                }
                let last = after.index + entries.len() as u64;
                self.log.commit = self.log.commit.max(last.min(*commit));
                self.send(leader, Body::Appended { last });
            }
            _ => {}
        }
    }

    /// Handles the answer of a follower.
    pub(super) fn track(&mut self, from: NodeId, body: &Body) {
        let Some(place) = self.peers.iter().position(|peer| peer.node == from) else { return };
        let own = self.log.last().index;
        let peer = &mut self.peers[place];
        (peer.heard_at, peer.is_active) = (self.now, true);
        match *body {
            Body::Appended { last } => {
                peer.matched = peer.matched.max(last.min(own));
                self.commit();
            }
            Body::Refused { last } => {
                peer.next = last.min(own) + 1;
                self.replicate(place);
            }
            Body::Alive { round, last } => {
                peer.round = peer.round.max(round);
                // An entry or its answer may be lost, or the follower's whole disk.
                if peer.matched.min(last) < own {
                    self.replicate(place);
                }
                self.confirm_reads();
            }
            _ => {}
        }
    }

    /// Commits the entries that a majority has on its disks.
    pub(super) fn commit(&mut self) {
        if self.role != Role::Leader {
            return;
        }
        let news = self.log.commit + 1..=self.log.last_synced();
        let safe = news.rev().find(|index| self.has_majority(&|peer| peer.matched >= *index));
        // A majority does not make an entry of an earlier term safe: figure 8 of the Raft paper.
        let Some(safe) = safe.filter(|safe| self.log.term_at(*safe) == Some(self.log.term)) else {
            return;
        };
        self.own_commits.extend(self.log.commit + 1..=safe);
        self.log.commit = safe;
        (0..self.peers.len()).for_each(|place| self.replicate(place));
        self.confirm_reads();
    }

    fn confirm_reads(&mut self) {
        let index = self.log.commit;
        // A new leader knows what is committed only after its own first commit.
        while self.log.term_at(index) == Some(self.log.term)
            && let Some(&Read { id, from, round }) = self.reads.first()
            && self.has_majority(&|peer| peer.round >= round)
        {
            self.reads.remove(0);
            if from == self.me {
                self.confirmed.push((id, index));
            } else {
                self.send(from, Body::ReadAt { id, index });
            }
        }
    }
}
