//! A server's part in elections: what it asks, what it answers, and what it becomes.

use super::core::note;
use super::{Role, Server, timer};
use crate::machine::Context;
use crate::model::election::{Election, Notification, Outbox, PeerState, Vote};
use crate::model::zab::{Follower, Leader};

impl Server {
    pub(super) fn look(&mut self, context: &mut Context<'_>) {
        debug_assert!(!self.serves(), "a server without a leader serves no client");
        debug_assert!(self.core.storage.is_idle(), "a server votes with a log that is on disk");
        self.role = Role::Looking;
        let zxid = self.core.database.tree.last_zxid();
        note("looking", format!("last transaction {zxid}"), context);
        let epoch = self.core.storage.current_epoch();
        self.vote_on(context, |election, outbox| election.start(zxid, epoch, outbox));
    }

    /// Goes on with the election, and leads or follows once it is over.
    pub(super) fn vote_on(
        &mut self,
        context: &mut Context<'_>,
        act: impl FnOnce(&mut Election, &mut Outbox) -> Option<Vote>,
    ) {
        let mut outbox = Vec::new();
        let elected = act(&mut self.election, &mut outbox);
        for (to, notification) in outbox {
            self.links.send(to, notification, context);
        }
        match elected {
            Some(vote) => self.elected(vote, context),
            None => context.set_timer(timer::ELECTION, self.election.wait()),
        }
    }

    fn elected(&mut self, vote: Vote, context: &mut Context<'_>) {
        debug_assert!(matches!(self.role, Role::Looking), "a server has one leader at a time");
        context.cancel_timer(timer::ELECTION);
        self.vote = vote;
        let leader = vote.candidate.leader;
        if leader == self.core.id {
            note("elected", format!("server {leader}"), context);
            self.role = Role::Leading(Box::new(Leader::new(&mut self.core, context)));
        } else if let Some(node) = self.core.settings.servers.get(&leader) {
            let follower = Follower::new(*node, &self.core, context);
            self.role = Role::Following(Box::new(follower));
        }
    }

    /// Returns the state that the server reports in elections.
    pub(super) const fn state(&self) -> PeerState {
        match self.role {
            Role::Stopping(state, _) => state,
            Role::Looking => PeerState::Looking,
            Role::Leading(_) => PeerState::Leading,
            Role::Following(_) => PeerState::Following,
        }
    }

    pub(super) fn hear_vote(&mut self, heard: Notification, context: &mut Context<'_>) {
        if matches!(self.role, Role::Looking) {
            return self.vote_on(context, |election, outbox| election.hear(heard, outbox));
        }
        let mut outbox = Vec::new();
        self.election.answer(&heard, self.state(), self.vote(), &mut outbox);
        for (to, notification) in outbox {
            self.links.send(to, notification, context);
        }
    }

    /// Returns the vote for servers that look for a leader. Once the epoch has begun, the vote has
    /// that epoch. Source: `updateElectionVote`.
    fn vote(&self) -> Vote {
        let established = match &self.role {
            Role::Leading(leader) => leader.established(),
            Role::Following(follower) => follower.established(),
            Role::Stopping(..) | Role::Looking => None,
        };
        let mut vote = self.vote;
        vote.candidate.peer_epoch = established.unwrap_or(vote.candidate.peer_epoch);
        vote
    }
}
