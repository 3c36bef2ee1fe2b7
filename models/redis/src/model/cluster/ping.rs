//! Handles a ping, a pong or a meet. Each tells who its sender is, where it is, and which role it
//! has.
//!
//! Source: `cluster.c`, `clusterProcessPacket`.

use super::addresses::Witness;
use super::links::Line;
use super::node::Node;
use super::{Body, BusMessage, Chore, Cluster, Flags, NodeName, Turn};
use crate::machine::{ConnectionId, NodeId};

/// Who has answered on a connection that this node has opened.
#[derive(Clone, Copy)]
enum Identity {
    Expected,
    /// Another node has the address now.
    Replaced,
    /// A handshake has found a new node.
    Newcomer,
    /// A handshake has found a node that is in the table under its real name.
    Duplicate {
        of: NodeName,
        address: Option<NodeId>,
    },
}

impl Identity {
    fn of(called: &Node, sender: Option<NodeName>, message: &BusMessage) -> Self {
        match (called.is_in_handshake(), sender) {
            (false, _) if called.name == message.sender => Self::Expected,
            (false, _) => Self::Replaced,
            (true, None) => Self::Newcomer,
            (true, Some(of)) => Self::Duplicate { of, address: called.address },
        }
    }
}

impl Cluster {
    /// Every node gets an answer. Only a known `sender` is believed about roles and slots.
    pub(super) fn receive_ping(
        &mut self,
        line: Line,
        connection: ConnectionId,
        sender: Option<NodeName>,
        message: &BusMessage,
        turn: Turn<'_>,
    ) {
        if let (Body::Meet(_), Line::From { peer, .. }, None) = (&message.body, line, sender) {
            self.admit(peer, message, turn);
        }
        if let Body::Ping(_) | Body::Meet(_) = message.body {
            self.answer_ping(connection, Body::Pong, turn);
        }
        if let Line::To(called) = line
            && !self.settle_identity(called, sender, message)
        {
            return;
        }
        match (&message.body, line, sender) {
            (Body::Pong(_), Line::To(_), _) => self.hear_pong(message.sender, turn),
            (Body::Ping(_), Line::From { peer, .. }, Some(sender)) => {
                self.hear_address(sender, peer)
            }
            _ => {}
        }
        if let Some(sender) = sender {
            self.hear_no_failover(sender, message.flags);
            self.hear_role(sender, message.master);
            self.hear_slots(sender, message, turn);
            self.hear_gossip(Some(sender), message, turn);
        }
    }

    /// Begins a handshake with the sender of a meet. It has a random name until it answers.
    fn admit(&mut self, peer: NodeId, meet: &BusMessage, turn: Turn<'_>) {
        let name = NodeName::drawn(&mut self.random);
        self.add_node(Node::new(name, Some(peer), Flags::HANDSHAKE, turn.now_ms));
        self.agenda.add(&[Chore::Save]);
        self.hear_gossip(None, meet, turn);
    }

    /// Corrects the table by the name in an answer. Returns whether the connection then belongs to
    /// the node of that name.
    fn settle_identity(
        &mut self,
        called: NodeName,
        sender: Option<NodeName>,
        message: &BusMessage,
    ) -> bool {
        let Some(node) = self.others.get(called) else { return false };
        let identity = Identity::of(node, sender, message);
        match identity {
            Identity::Expected => {}
            Identity::Replaced => self.learn_address(called, None, Witness::Stranger),
            Identity::Newcomer => self.finish_handshake(called, message),
            Identity::Duplicate { of, address } => {
                self.learn_address(of, address, Witness::Itself);
                self.remove_node(called);
            }
        }
        matches!(identity, Identity::Expected | Identity::Newcomer)
    }

    fn finish_handshake(&mut self, called: NodeName, message: &BusMessage) {
        let Some(node) = self.others.get_mut(called) else { return };
        node.flags.clear(Flags::HANDSHAKE);
        node.flags.set(message.flags.role());
        self.rename(called, message.sender);
        self.agenda.add(&[Chore::Save]);
    }

    fn hear_address(&mut self, sender: NodeName, peer: NodeId) {
        if self.others.get(sender).is_some_and(|node| !node.is_in_handshake()) {
            self.learn_address(sender, Some(peer), Witness::Itself);
        }
    }

    /// A pong ends this node's own suspicion at once. An agreed failure may last longer.
    fn hear_pong(&mut self, name: NodeName, turn: Turn<'_>) {
        self.others.hear(name, |heard| {
            (heard.ping_sent_ms, heard.pong_received_ms) = (0, turn.now_ms);
        });
        match self.others.get(name) {
            Some(node) if node.is_suspected() => self.clear_suspicion(name),
            Some(node) if node.has_failed() => self.clear_failure_if_due(name, turn),
            _ => {}
        }
    }

    fn clear_suspicion(&mut self, name: NodeName) {
        let Some(node) = self.others.get_mut(name) else { return };
        node.flags.clear(Flags::PFAIL);
        self.agenda.add(&[Chore::Review, Chore::Save]);
    }

    /// A replica that never stands for election does not count in the ranks of the others.
    fn hear_no_failover(&mut self, sender: NodeName, flags: Flags) {
        let abstains = flags.any_of(Flags::NOFAILOVER);
        let is_news =
            self.node(sender).is_some_and(|node| node.flags.any_of(Flags::NOFAILOVER) != abstains);
        if is_news && let Some(node) = self.node_mut(sender) {
            match abstains {
                true => node.flags.set(Flags::NOFAILOVER),
                false => node.flags.clear(Flags::NOFAILOVER),
            }
        }
    }
}
