//! Votes for the Sentinel that leads a failover. Each Sentinel votes once in an epoch.

use std::cmp::Reverse;

use super::Sentinel;
use super::answers::Answers;
use crate::machine::Context;

/// The name in a question that asks for no vote, and in an answer that has none. Source:
/// `sentinelAskMasterStateToOtherSentinels`.
pub(super) const NOBODY: &str = "*";

impl Sentinel {
    /// Handles a request for this Sentinel's vote. The first candidate of an epoch gets it.
    /// Source: `sentinelVoteLeader`.
    pub(super) fn consider_candidate(
        &mut self,
        epoch: u64,
        candidate: &str,
        context: &mut Context<'_>,
    ) {
        if epoch > self.current_epoch {
            self.enter_epoch(epoch, context);
        }
        if self.may_vote_in(epoch) {
            self.vote(epoch, candidate.to_owned(), context);
        }
    }

    /// Gives an unused vote to the favourite of the peers. Source: `sentinelGetLeader`.
    pub(super) fn vote_for_favourite(&mut self, epoch: u64, context: &mut Context<'_>) {
        if self.may_vote_in(epoch) {
            self.vote(epoch, self.favourite().to_owned(), context);
        }
    }

    /// The leader of an epoch needs a quorum, and a majority of all known Sentinels. So a low quorum
    /// cannot give an epoch two leaders. Source: `sentinelGetLeader`.
    pub(super) fn is_elected_in(&self, epoch: u64) -> bool {
        let own_ballot = self.group.leader.as_deref().filter(|_| self.group.leader_epoch == epoch);
        let votes =
            self.peer_ballots().chain(own_ballot).filter(|name| *name == self.my_id).count();
        let voters = self.group.sentinels.len() + 1;
        votes >= self.settings.quorum as usize && votes > voters / 2
    }

    const fn may_vote_in(&self, epoch: u64) -> bool {
        epoch > self.group.leader_epoch && epoch >= self.current_epoch
    }

    fn vote(&mut self, epoch: u64, candidate: String, context: &mut Context<'_>) {
        debug_assert!(self.group.leader_epoch < self.current_epoch, "one vote in an epoch");
        debug_assert!(epoch == self.current_epoch, "a vote is for the current epoch");
        self.event("+vote-for-leader", &format!("{candidate} {epoch}"), context);
        if candidate != self.my_id {
            // This Sentinel holds back its own failover, so that the candidate can finish.
            self.group.failover.started_ms = self.now_ms + self.desynchronization();
        }
        (self.group.leader, self.group.leader_epoch) = (Some(candidate), epoch);
        self.is_config_changed = true;
    }

    /// The names that the peers have voted for. As in Redis, these are the votes of the current
    /// epoch, even if the failover began in an earlier one.
    fn peer_ballots(&self) -> impl Iterator<Item = &str> {
        let peers = self.group.sentinels.iter().map(|sentinel| &sentinel.peer.answers);
        let current = peers.filter(|peer| peer.epoch_of_vote() == self.current_epoch);
        current.filter_map(Answers::vote)
    }

    /// The candidate with the most votes of peers, or this Sentinel if no peer has voted. The
    /// smallest name wins a tie. In Redis the order of a hash table decides it.
    fn favourite(&self) -> &str {
        let votes = |name: &str| self.peer_ballots().filter(|ballot| *ballot == name).count();
        self.peer_ballots().min_by_key(|&name| (Reverse(votes(name)), name)).unwrap_or(&self.my_id)
    }
}
