//! The replies and closings that a server sends to its connections.

use crate::machine::ConnectionId;
use crate::model::resp::Reply;

#[derive(Debug)]
pub(in crate::model) enum Outgoing {
    /// A reply, or a message to a subscriber.
    Reply { connection: ConnectionId, reply: Reply },
    /// The server closes a connection.
    Close {
        /// Which one.
        connection: ConnectionId,
    },
}

/// The output that is not sent yet, in order.
#[derive(Debug, Default)]
pub(super) struct Output {
    items: Vec<Outgoing>,
}

impl Output {
    pub(super) fn send(&mut self, connection: ConnectionId, reply: Reply) {
        self.items.push(Outgoing::Reply { connection, reply });
    }

    /// True when a client has been told something that has not gone out.
    pub(super) fn has_any_for(&self, connection: ConnectionId) -> bool {
        let is_for = |item: &Outgoing| match item {
            Outgoing::Reply { connection: to, .. } => *to == connection,
            Outgoing::Close { .. } => false,
        };
        self.items.iter().any(is_for)
    }

    pub(super) fn close(&mut self, connection: ConnectionId) {
        self.items.push(Outgoing::Close { connection });
    }

    /// Drops the unsent output of a connection that is freed at once.
    pub(super) fn forget(&mut self, connection: ConnectionId) {
        self.items.retain(|item| match item {
            Outgoing::Reply { connection: to, .. } => *to != connection,
            Outgoing::Close { .. } => true,
        });
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    pub(super) fn drain(&mut self) -> std::vec::Drain<'_, Outgoing> {
        self.items.drain(..)
    }
}
