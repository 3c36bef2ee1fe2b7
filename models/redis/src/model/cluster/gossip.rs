//! The facts about third nodes that each ping and pong carries.

use super::addresses::Witness;
use super::node::Node;
use super::{Body, BusMessage, Cluster, Flags, Gossip, GossipEntry, NodeName, Turn};
use crate::machine::ConnectionId;

/// How many milliseconds the clock of a sender of gossip may be ahead of this node's. Source:
/// `cluster.c`, `clusterProcessGossipSection`.
const AHEAD_MAX_MS: i64 = 500;

/// Which of the three messages with gossip: [`Body::Ping`], [`Body::Pong`] or [`Body::Meet`].
pub(super) type Kind = fn(Gossip) -> Body;

/// The receivers of a broadcast.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Audience {
    All,
    /// The replicas of this node, or of its master.
    Shard,
}

impl Cluster {
    /// Sends a ping, pong or meet to a node, and remembers when it was pinged.
    ///
    /// Source: `cluster.c`, `clusterSendPing`: only a message of the type `PING` is remembered.
    pub(super) fn send_ping(&mut self, name: NodeName, kind: Kind, turn: Turn<'_>) {
        let gossip = self.gossip();
        let message = self.compose(kind(gossip), turn);
        if let Body::Ping(_) = message.body {
            self.others.hear(name, |heard| heard.ping_sent_ms = turn.now_ms);
        }
        self.send(name, message.into());
    }

    /// Answers on a connection that a peer has opened. A ping on it awaits no pong.
    pub(super) fn answer_ping(&mut self, connection: ConnectionId, kind: Kind, turn: Turn<'_>) {
        let gossip = self.gossip();
        let message = self.compose(kind(gossip), turn);
        self.answer(connection, message);
    }

    /// Tells a change at once. Source: `cluster.c`, `clusterBroadcastPong`.
    pub(super) fn broadcast_pong(&mut self, audience: Audience, turn: Turn<'_>) {
        let (me, master) = (self.myself.name, self.myself.master);
        let hears = |node: &&Node| {
            let is_near =
                node.is_replica() && node.master.is_some_and(|of| of == me || Some(of) == master);
            node.link.is_some() && !node.is_in_handshake() && (audience == Audience::All || is_near)
        };
        let names: Vec<NodeName> = self.others.iter().filter(hears).map(|node| node.name).collect();
        for name in names {
            self.send_ping(name, Body::Pong, turn);
        }
    }

    /// Loads the nodes that a message names into the processor's cache.
    #[inline]
    pub(crate) fn preload(&self, message: &BusMessage) {
        /// The tables of so few nodes stay in the cache.
        const FEW: usize = 12;
        if self.others.len() <= FEW {
            return;
        }
        for name in [Some(message.sender), message.master, self.myself.master].into_iter().flatten()
        {
            self.others.preload_claim(name);
        }
        if let Body::Ping(gossip) | Body::Pong(gossip) = &message.body {
            gossip.iter().for_each(|entry| self.others.preload(entry.name));
        }
    }

    /// Takes what a node tells about others. Source: `cluster.c`, `clusterProcessGossipSection`.
    pub(super) fn hear_gossip(
        &mut self,
        sender: Option<NodeName>,
        message: &BusMessage,
        turn: Turn<'_>,
    ) {
        let (Body::Ping(gossip) | Body::Pong(gossip) | Body::Meet(gossip)) = &message.body else {
            return;
        };
        let voice = sender.and_then(|name| self.node(name)).filter(|node| node.is_master());
        let voice = voice.map(|node| node.name);
        for entry in gossip {
            if entry.name == self.myself.name {
                continue;
            }
            if let Some(place) = self.others.place_of(entry.name) {
                self.hear_of_known(place, entry, voice, turn);
            } else if sender.is_some() {
                self.hear_of_unknown(entry, turn);
            }
        }
    }

    /// Handles gossip about a known node. Only a master's reports of failures count.
    fn hear_of_known(
        &mut self,
        place: usize,
        entry: &GossipEntry,
        voice: Option<NodeName>,
        turn: Turn<'_>,
    ) {
        let now_ms = turn.now_ms;
        if entry.flags.any_of(Flags::FAIL.with(Flags::PFAIL)) {
            if let Some(voice) = voice {
                self.add_failure_report(entry.name, voice, now_ms);
                self.mark_failed_if_agreed(entry.name, turn);
            }
            return;
        }
        let since_ms = self.reports_count_since(now_ms);
        self.others.hear_at(place, |heard| {
            if let Some(voice) = voice {
                heard.remove_report(voice);
            }
            // The sender has a newer pong from that node, so this node can put off its ping.
            let pong_ms = i64::from(entry.pong_received_s) * 1000;
            if heard.count_reports(since_ms) == 0
                && heard.ping_sent_ms == 0
                && pong_ms <= now_ms + AHEAD_MAX_MS
            {
                heard.pong_received_ms = heard.pong_received_ms.max(pong_ms);
            }
        });
        // It fails here and not there: perhaps it is somewhere else.
        if entry.address.is_some() && self.others.at(place).is_some_and(Node::is_failing) {
            self.learn_address(entry.name, entry.address, Witness::Gossip);
        }
    }

    /// A node that this node knows tells of one that it does not know: it is taken in, unless it was
    /// to be forgotten.
    fn hear_of_unknown(&mut self, entry: &GossipEntry, turn: Turn<'_>) {
        let now_ms = turn.now_ms;
        if entry.address.is_some() && !self.is_forgotten(entry.name, now_ms) {
            self.add_node(Node::new(entry.name, entry.address, entry.flags, now_ms));
        }
    }
}
