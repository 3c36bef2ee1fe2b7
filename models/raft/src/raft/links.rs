//! The connections to the other servers. A server connects when it has something to send.

use std::time::Duration;

use fencepost_core::machine::{ConnectionId, Context, Input, NodeId};
use fencepost_core::message::Message;
use fencepost_core::time::Mono;

use super::Library;

/// Sources: `ConnReadTimeout` in etcd's `rafthttp`, and `PeerDialTimeout` with the default election timeout.
const ETCD: Timeouts = Timeouts { answer: Duration::from_secs(5), dial: Duration::from_secs(2) };
/// Source: the `Timeout` of the `NetworkTransportConfig` in Consul's `setupRaft`.
const HASHICORP: Timeouts =
    Timeouts { answer: Duration::from_secs(10), dial: Duration::from_secs(10) };

struct Timeouts {
    answer: Duration,
    dial: Duration,
}

struct Link {
    peer: NodeId,
    /// The open connections. The server sends on the last one.
    open: Vec<ConnectionId>,
    dialling: Option<(ConnectionId, Mono)>,
    /// The messages that wait for a connection.
    waiting: Vec<Message>,
    /// When the server sent the first message after the peer's last one.
    unanswered_since: Option<Mono>,
}

pub struct Links {
    links: Vec<Link>,
    timeouts: Timeouts,
}

impl Links {
    pub fn new(peers: impl Iterator<Item = NodeId>, library: Library) -> Self {
        let link = |peer| Link {
            peer,
            open: Vec::new(),
            dialling: None,
            waiting: Vec::new(),
            unanswered_since: None,
        };
        let timeouts = if library == Library::Etcd { ETCD } else { HASHICORP };
        Self { links: peers.map(link).collect(), timeouts }
    }

    pub fn send(&mut self, to: NodeId, message: Message, context: &mut Context<'_>) {
        let Some(link) = self.links.iter_mut().find(|link| link.peer == to) else { return };
        let now = context.clock.mono;
        // A new connection does not wait for the long retransmission timeout of the old one.
        if link.unanswered_since.take_if(|since| now > *since + self.timeouts.answer).is_some() {
            link.open.drain(..).for_each(|connection| context.close(connection));
        }
        if let Some(connection) = link.open.last() {
            link.unanswered_since.get_or_insert(now);
            return context.send(*connection, message);
        }
        if let Some((late, _)) = link.dialling.take_if(|(_, at)| now > *at + self.timeouts.dial) {
            context.close(late);
            link.waiting.clear();
        }
        link.dialling.get_or_insert_with(|| (context.connect(to), now));
        link.waiting.push(message);
    }

    pub fn is_connected(&self, peer: NodeId) -> bool {
        let is_up = |link: &Link| !link.open.is_empty() || link.dialling.is_some();
        self.links.iter().any(|link| link.peer == peer && is_up(link))
    }

    /// Returns the open connection that takes the next message to a peer.
    pub fn sends_on(&self, peer: NodeId) -> Option<ConnectionId> {
        self.links.iter().find(|link| link.peer == peer)?.open.last().copied()
    }

    /// Returns whether a peer has sent a message since the last one to it.
    pub fn is_answered(&self, peer: NodeId) -> bool {
        self.links.iter().any(|link| link.peer == peer && link.unanswered_since.is_none())
    }

    /// Returns the peer that has sent a message on this connection. `None` stands for a client.
    pub fn heard(&mut self, connection: ConnectionId) -> Option<NodeId> {
        let link = self.links.iter_mut().find(|link| link.has(connection))?;
        link.unanswered_since = None;
        Some(link.peer)
    }

    /// Handles the beginning or the end of a connection. Returns false if it is none to a peer.
    pub fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) -> bool {
        for link in &mut self.links {
            match input {
                Input::Accepted { connection, peer } if peer == link.peer => {
                    link.opened(connection, context);
                }
                Input::Connected { connection } if link.has(connection) => {
                    link.dialling = None;
                    link.opened(connection, context);
                }
                Input::Closed { connection, .. } if link.has(connection) => {
                    link.open.retain(|open| *open != connection);
                    if link.dialling.take_if(|(dialled, _)| *dialled == connection).is_some() {
                        link.waiting.clear();
                    }
                }
                _ => continue,
            }
            return true;
        }
        false
    }
}

impl Link {
    fn has(&self, connection: ConnectionId) -> bool {
        self.open.contains(&connection) || self.dialling.is_some_and(|(it, _)| it == connection)
    }

    fn opened(&mut self, connection: ConnectionId, context: &mut Context<'_>) {
        self.open.push(connection);
        self.unanswered_since = None;
        self.waiting.drain(..).for_each(|message| context.send(connection, message));
    }
}
