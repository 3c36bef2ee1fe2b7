//! The connections of the cluster bus.
//!
//! Each node opens a connection to each node that it knows, so there are two between any two nodes.
//! A node sends pings on its own connection, and the pongs come back on the same one.

use std::sync::Arc;

use super::node::{Link, LinkState};
use super::out::Out;
use super::{Body, BusMessage, Cluster, Flags, NodeName, Turn};
use crate::machine::{ConnectionId, Context, NodeId};
use crate::message::Message;

#[derive(Clone, Copy, Debug)]
pub(super) enum Line {
    /// This node has opened it, to that one.
    To(NodeName),
    /// A peer has opened the connection. Its first message names the node.
    From { peer: NodeId, node: Option<NodeName> },
}

impl Cluster {
    pub(crate) fn has_line(&self, connection: ConnectionId) -> bool {
        self.lines.contains_key(&connection)
    }

    /// A connection that a peer has opened turns out to be one of the bus: a [`BusMessage`] has come.
    pub(crate) fn accept(&mut self, connection: ConnectionId, peer: NodeId) {
        self.lines.insert(connection, Line::From { peer, node: None });
    }

    /// Sends the waiting messages and a ping on a connection that has opened.
    ///
    /// Source: `cluster.c`, `clusterLinkConnectHandler`.
    pub(crate) fn connected(&mut self, connection: ConnectionId, turn: Turn<'_>) {
        let Some(&Line::To(name)) = self.lines.get(&connection) else { return };
        let Some(link) = self.others.get_mut(name).and_then(|node| node.link.as_mut()) else {
            return;
        };
        if let LinkState::Opening(waiting) = std::mem::replace(&mut link.state, LinkState::Open) {
            let messages = waiting.into_iter().map(Message::ClusterBus);
            self.out.extend(messages.map(|message| Out::Send { connection, message }));
        }
        self.greet(name, turn);
    }

    /// Sends the first ping of a connection, or the meet that an operator has asked for.
    fn greet(&mut self, name: NodeName, turn: Turn<'_>) {
        let Some(node) = self.others.get(name) else { return };
        let unanswered_since_ms = node.heard.owes_pong().then_some(node.heard.ping_sent_ms);
        let kind = if node.flags.any_of(Flags::MEET) { Body::Meet } else { Body::Ping };
        self.send_ping(name, kind, turn);
        if let Some(node) = self.others.get_mut(name) {
            node.flags.clear(Flags::MEET);
            // A new connection gives a silent node no more time.
            node.heard.ping_sent_ms = unanswered_since_ms.unwrap_or(node.heard.ping_sent_ms);
        }
    }

    /// A connection of the bus is gone. Source: `cluster.c`, `freeClusterLink`.
    pub(crate) fn closed(&mut self, connection: ConnectionId) {
        match self.lines.remove(&connection) {
            Some(Line::To(name)) => {
                if let Some(node) = self.others.get_mut(name) {
                    node.link = None;
                }
            }
            Some(Line::From { node: Some(name), .. }) => {
                if let Some(node) = self.node_mut(name)
                    && node.inbound == Some(connection)
                {
                    node.inbound = None;
                }
            }
            Some(Line::From { node: None, .. }) | None => {}
        }
    }

    /// Opens the connection to a node. Source: `cluster.c`, `clusterNodeCronHandleReconnect`.
    pub(super) fn open_link(&mut self, name: NodeName, turn: Turn<'_>) {
        let Some(node) = self.others.get_mut(name) else { return };
        let state = LinkState::Opening(Vec::new());
        node.link = Some(Link { connection: None, created_ms: turn.now_ms, state });
        self.out.push(Out::Connect { to: name });
    }

    /// Asks for the connection, and learns its number.
    pub(super) fn connect(&mut self, name: NodeName, context: &mut Context<'_>) {
        let Some(node) = self.others.get_mut(name) else { return };
        if let (Some(peer), Some(link)) = (node.address, &mut node.link)
            && link.connection.is_none()
        {
            let connection = context.connect(peer);
            link.connection = Some(connection);
            self.lines.insert(connection, Line::To(name));
        }
    }

    /// Closes the connection to a node, if there is one.
    pub(super) fn drop_link(&mut self, name: NodeName) {
        let link = self.others.get_mut(name).and_then(|node| node.link.take());
        if let Some(connection) = link.and_then(|link| link.connection) {
            self.lines.remove(&connection);
            self.out.push(Out::Close { connection });
        }
    }

    /// An inbound connection is a node's. An older one of the same node has outlived its purpose.
    ///
    /// Source: `cluster.c`, `setClusterNodeToInboundClusterLink`.
    pub(super) fn bind_inbound(&mut self, name: NodeName, connection: ConnectionId) {
        let Some(Line::From { node: bound, .. }) = self.lines.get_mut(&connection) else { return };
        *bound = Some(name);
        let Some(node) = self.node_mut(name) else { return };
        if let Some(older) = node.inbound.replace(connection) {
            self.lines.remove(&older);
            self.out.push(Out::Close { connection: older });
        }
    }

    /// Says something to a node, on the connection that this node has opened to it. Without one it
    /// is not said; while that is being opened, it waits.
    ///
    /// Source: `cluster.c`, `clusterSendMessage`.
    pub(super) fn send(&mut self, name: NodeName, message: Arc<BusMessage>) {
        let Some(link) = self.others.get(name).and_then(|node| node.link.as_ref()) else {
            return;
        };
        self.statistics.sent[message.body.kind()] += 1;
        if let (LinkState::Open, Some(connection)) = (&link.state, link.connection) {
            self.out.push(Out::Send { connection, message: Message::ClusterBus(message) });
        } else if let Some(node) = self.others.get_mut(name)
            && let Some(Link { state: LinkState::Opening(waiting), .. }) = &mut node.link
        {
            waiting.push(message);
        }
    }

    /// Says something on the connection that it answers.
    pub(super) fn answer(&mut self, connection: ConnectionId, message: BusMessage) {
        self.statistics.sent[message.body.kind()] += 1;
        let message = Message::ClusterBus(Arc::new(message));
        self.out.push(Out::Send { connection, message });
    }

    /// Says something to all nodes that are known by name. Source: `cluster.c`,
    /// `clusterBroadcastMessage`.
    pub(super) fn broadcast(&mut self, message: BusMessage) {
        let message = Arc::new(message);
        let all = self.others.iter().filter(|node| !node.is_in_handshake());
        for name in all.map(|node| node.name).collect::<Vec<_>>() {
            self.send(name, Arc::clone(&message));
        }
    }

    /// A message of this node. Source: `cluster.c`, `clusterBuildMessageHdr`.
    pub(super) fn compose(&self, body: Body, turn: Turn<'_>) -> BusMessage {
        let claim = self.myself.master.and_then(|master| self.node(master));
        let claim = claim.filter(|_| self.myself.is_replica()).unwrap_or(&self.myself);
        BusMessage {
            sender: self.myself.name,
            current_epoch: self.current_epoch,
            config_epoch: claim.config_epoch,
            offset: turn.facts.offset,
            slots: claim.slots.clone(),
            master: self.myself.master,
            flags: self.myself.flags,
            is_ok: self.is_ok,
            is_paused: self.myself.is_master() && self.manual.is_under_way(),
            force_ack: false,
            body,
        }
    }
}
