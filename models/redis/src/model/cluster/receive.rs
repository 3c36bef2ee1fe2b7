//! Handles a message. A node first checks the sender, then reads the facts about the sender, its
//! slots and other nodes.
//!
//! Source: `cluster.c`, `clusterProcessPacket`.

use super::links::Line;
use super::{Body, BusMessage, Chore, Cluster, Flags, NodeName, Order, SlotSet, Turn};
use crate::machine::ConnectionId;

impl Cluster {
    /// Takes a message that has come on a connection of the bus.
    pub(crate) fn receive(
        &mut self,
        connection: ConnectionId,
        message: &BusMessage,
        turn: Turn<'_>,
    ) {
        let Some(line) = self.lines.get(&connection).copied() else { return };
        self.statistics.received[message.body.kind()] += 1;
        let sender = self.sender(line, connection, message);
        if let Some(sender) = sender {
            self.hear_from(sender, message, turn);
        }
        match &message.body {
            Body::Ping(_) | Body::Pong(_) | Body::Meet(_) => {
                self.receive_ping(line, connection, sender, message, turn);
            }
            body => {
                if let Some(sender) = sender {
                    self.receive_from(sender, connection, message, body, turn);
                }
            }
        }
    }

    /// Returns the sender. Once the node of the connection is known, the name in the message does
    /// not count. Source: `cluster.c`, `getNodeFromLinkAndMsg`.
    fn sender(
        &mut self,
        line: Line,
        connection: ConnectionId,
        message: &BusMessage,
    ) -> Option<NodeName> {
        match line {
            Line::To(name) | Line::From { node: Some(name), .. }
                if self.node(name).is_some_and(|node| !node.is_in_handshake()) =>
            {
                Some(name)
            }
            Line::From { node: None, .. } => {
                let sender = self.node(message.sender)?.name;
                self.bind_inbound(sender, connection);
                Some(sender)
            }
            _ => Some(self.node(message.sender)?.name),
        }
    }

    /// Handles the header of every message: the epochs, the offset and the sign of life.
    fn hear_from(&mut self, sender: NodeName, message: &BusMessage, turn: Turn<'_>) {
        let Some(node) = self.node(sender) else { return };
        let is_in_handshake = node.is_in_handshake();
        let is_newer = message.config_epoch > node.config_epoch;
        self.hear(sender, |heard| {
            heard.data_received_ms = turn.now_ms;
            if !is_in_handshake {
                heard.offset = message.offset;
                heard.has_lost_master = message.flags.any_of(Flags::MASTER_FAILED);
            }
        });
        if is_in_handshake {
            return;
        }
        if is_newer && let Some(node) = self.node_mut(sender) {
            node.config_epoch = message.config_epoch;
            self.agenda.add(&[Chore::SyncedSave]);
            if message.master.is_none() {
                self.hear_of_winner(message.config_epoch);
            }
        }
        self.current_epoch = self.current_epoch.max(message.current_epoch);
        self.hear_of_pause(sender, message);
    }

    /// All but ping, pong and meet; from unknown nodes nothing of it counts.
    fn receive_from(
        &mut self,
        sender: NodeName,
        connection: ConnectionId,
        message: &BusMessage,
        body: &Body,
        turn: Turn<'_>,
    ) {
        match body {
            Body::Fail { about } => {
                let is_news = self.others.get(*about).is_some_and(|node| !node.has_failed());
                if is_news {
                    self.set_failed(*about, turn);
                }
            }
            Body::Publish { channel, message, sharded } => self.orders.push(Order::Publish {
                channel: channel.clone(),
                message: message.clone(),
                sharded: *sharded,
            }),
            Body::FailoverAuthRequest => self.vote(sender, message, turn),
            Body::FailoverAuthAck => self.count_vote(sender, message),
            Body::ManualFailoverStart => self.pause_for(sender, connection, turn),
            Body::Update { about, config_epoch, slots } => {
                self.update(*about, *config_epoch, slots, turn);
            }
            Body::Ping(_) | Body::Pong(_) | Body::Meet(_) => {}
        }
    }

    /// Handles `UPDATE`: a third node names the owner of slots that this node has claimed.
    fn update(&mut self, about: NodeName, epoch: u64, slots: &SlotSet, turn: Turn<'_>) {
        let Some(node) = self.node_mut(about).filter(|node| node.config_epoch < epoch) else {
            return;
        };
        node.config_epoch = epoch;
        self.set_master(about);
        self.agenda.add(&[Chore::SyncedSave]);
        self.hear_claim(about, epoch, slots, turn);
    }
}
