//! The steps of a ZooKeeper lock: the queue, its copies, and the heartbeats of the sessions.

use crate::owners::zookeeper::session_in;
use crate::owners::{Asker, Grant};
use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_zookeeper::model::protocol::Zxid;

use super::super::copies::Entry;
use super::super::machines::Rank;
use super::super::steps::Arrow;
use super::{Fate, Need, Spot, Teller, arrow, arrows_to};
use crate::describe::View as _;
use crate::world::history::Envelope;

impl Teller<'_, '_> {
    /// The leader has committed a znode: its client is the first in the queue, or joins it behind another one.
    pub(super) fn of_queue(&mut self, note: &Note) {
        let Note::ZnodeCreated { session, zxid, .. } = note else { return };
        let leader = self.record.node;
        let client = self.machines.state.owners.client(Asker::Session(*session));
        let queue = self.machines.queue(leader).unwrap_or_default();
        let Some((&own, earlier)) = queue.split_last() else { return };
        let Some(client) = client.filter(|it| own.client == Some(*it)) else { return };
        let Some(turn) =
            self.focus.turn(client, self.id).filter(|it| it.began.is_none_or(|it| self.id < it))
        else {
            return;
        };
        if earlier.is_empty() && self.holder.is_none() {
            return self.quorum(client, *zxid);
        }
        let Some((ahead, number)) = earlier.last().and_then(|it| it.client).zip(own.number) else {
            return;
        };
        let (topic, arrows) = (("queue", turn.asked), self.copies_of(own, leader));
        let text = format!(
            "{} joins the queue as no. {number}, behind {}",
            self.name(client),
            if ahead == client { "an older request of its own" } else { self.name(ahead) }
        );
        let step = self.add(Need::Detail, &text);
        (step.about, step.arrows, step.topic) = (vec![Spot::Node(client)], arrows, Some(topic));
        step.actor = Some(client);
    }

    /// The acknowledgements for which the leader has waited. A single server needs none.
    fn quorum(&mut self, client: NodeId, zxid: Zxid) {
        let (leader, first) = (self.record.node, self.first);
        let followers = self.machines.copies.acknowledged_to(leader, zxid);
        if followers.is_empty() {
            return;
        }
        let all = self.machines.state.roles.servers.len();
        let [name, server] = [client, leader].map(|it| self.name(it));
        let earlier = self.machines.state.history().notes().take_while(|it| it.0 < self.id);
        let mut now = earlier.filter(|it| (it.1.node, it.1.at) == (leader, self.record.at));
        let text = match now.any(|it| Rank::after(it.2) == Some(Rank::Leader)) {
            true => format!(
                "the new leader {server} has an earlier request of {name} for the lock in its log"
            ),
            false => format!(
                "{name} asks for the lock. The leader {server} waits until a majority has stored the request: {} of {all} servers",
                all / 2 + 1
            ),
        };
        let step = self.add(Need::Cause, &text);
        step.arrows = arrows_to(leader, &followers, "stored", Fate::Arrives);
        (step.topic, step.actor) = (Some(("quorum", first)), Some(client));
    }

    /// Returns the words for a grant by the queue of this leader.
    pub(super) fn grant_by_queue(&self, client: NodeId, leader: NodeId) -> Option<String> {
        let own = *self.machines.queue(leader)?.first().filter(|it| it.client == Some(client))?;
        let place = own.number.map(|it| format!(" as no. {it}, the first in the queue"));
        Some(place.unwrap_or_default())
    }

    /// Returns an arrow to each follower that has a znode.
    fn copies_of(&self, entry: Entry, leader: NodeId) -> Vec<Arrow> {
        let has_it = |it: &&NodeId| {
            **it != leader && self.machines.queue(**it).is_some_and(|it| it.contains(&entry))
        };
        let followers = self.machines.state.roles.servers.iter().filter(has_it);
        followers
            .map(|it| arrow(Spot::Node(leader), Spot::Node(*it), "copy", Fate::Arrives))
            .collect()
    }

    /// A message has arrived. The first heartbeat of a holder is a step.
    pub(super) fn of_session(&mut self, message: &Envelope) {
        if let Some(session) = session_in(&message.message) {
            self.sessions.insert(message.to, session);
        }
        let (client, server, roles) = (message.from, message.to, self.machines.state.roles);
        if self.machines.rank(server).is_none_or(|it| !matches!(it, Rank::Leader | Rank::Follower))
            || !roles.is_client(client)
        {
            return;
        }
        let is_heartbeat = message.message.name() == "ping";
        let heard = self.heard.entry(client).or_insert((server, None));
        *heard = (server, if is_heartbeat { Some(self.id) } else { heard.1 });
        let is_holder =
            self.holder.as_ref().is_some_and(|it| it.0 == client) && self.believes(client);
        if is_heartbeat
            && is_holder
            && !self.has_told("heartbeat")
            && self.is_queued(client)
            && self.keeps_session(client)
        {
            let (text, first) = (
                format!(
                    "{} sends heartbeats, which keep its session and its lock alive",
                    self.name(client)
                ),
                self.first,
            );
            let step = self.add(Need::Detail, &text);
            step.about = vec![Spot::Node(client)];
            step.arrows.push(arrow(
                Spot::Node(client),
                Spot::Node(server),
                "heartbeat",
                Fate::Arrives,
            ));
            step.topic = Some(("heartbeat", first));
        }
    }

    /// Returns the servers that a client talks to about its lock. In an ensemble that is one, which need not be the leader.
    pub(super) fn partners(&self, client: NodeId) -> Vec<NodeId> {
        match self.heard.get(&client).filter(|_| self.is_queued(client)) {
            Some((server, _)) => vec![*server],
            None => self.machines.grantors(client),
        }
    }

    /// Whether a client has left the session of a grant for a new one.
    pub(super) fn has_left(&self, client: NodeId, grant: &Grant<'_>) -> bool {
        let last = self.sessions.get(&client);
        matches!(grant.asker, Some(Asker::Session(session)) if last.is_some_and(|it| *it != session))
    }

    fn keeps_session(&self, client: NodeId) -> bool {
        let mut grants = self
            .machines
            .grantors(client)
            .into_iter()
            .filter_map(|it| self.machines.grant_of(it, client));
        grants.any(|it| !self.has_left(client, &it))
    }

    fn is_queued(&self, client: NodeId) -> bool {
        self.machines.grantors(client).first().is_some_and(|it| self.machines.queue(*it).is_some())
    }

    /// Returns the server that misses the heartbeats of a client. A client that runs may still reach its own server.
    pub(super) fn listener(&self, silent: NodeId) -> NodeId {
        let is_stopped = self.machines.state.failure(silent).is_some();
        let listens = |it: &&(NodeId, _)| is_stopped && self.machines.state.failure(it.0).is_none();
        self.heard.get(&silent).filter(listens).map_or(self.record.node, |it| it.0)
    }

    /// Returns the missing heartbeat of a client, and those that the other clients have sent since its last one.
    pub(super) fn heartbeats(&self, silent: NodeId) -> Vec<Arrow> {
        let last = self.heard.get(&silent).and_then(|it| it.1);
        let is_alive =
            |client: NodeId, beat| beat > last && self.machines.state.failure(client).is_none();
        let alive = self.heard.iter().filter(|it| {
            *it.0 != silent && is_alive(*it.0, it.1.1) && self.focus.turn(*it.0, self.id).is_some()
        });
        let beat = |(client, (server, _)): (&NodeId, &(NodeId, _))| {
            arrow(Spot::Node(*client), Spot::Node(*server), "heartbeat", Fate::Arrives)
        };
        let own = self.listener(silent);
        let missing = arrow(Spot::Node(silent), Spot::Node(own), "no heartbeat", Fate::Lost);
        [missing].into_iter().chain(alive.map(beat)).collect()
    }
}
