//! The processes of the nodes that stand for clients outside. For each connection from outside, the
//! client's node opens a connection to the same server in the simulation.
//!
//! Its memory for each connection is bounded. It reads no more from a client while [`WINDOW_BYTES`]
//! of the client's data have not reached the server, as if the data lay in the buffers of two
//! kernels. It closes the connection of a client that leaves more than [`OUTPUT_BYTES`] unread.

mod named;
mod volume;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;
use fencepost_models::machine::{
    CloseReason, ConnectionId, Context, Input, Machine, NodeId, TimerId,
};
use fencepost_models::message::Message;

use self::volume::{ENOUGH_OUTPUT_BYTES, Output, size_of_message};
use super::outsiders::name_in;
use super::queue::Queue;
use super::wire::{Next, Wire};
use crate::world::history::{Event, History, Record};

/// How much a client can have sent that its server has not been given. Linux keeps up to 6 MiB for a receiver
/// (`tcp_rmem`), and mostly far less.
const WINDOW_BYTES: usize = 1024 * 1024;

/// A client that has so much yet to read is hung up on when there is more for it. Source: `config.c`,
/// `client-output-buffer-limit pubsub`, 32 MB.
const OUTPUT_BYTES: usize = 32 * 1024 * 1024;

/// A client that has ended its half of a connection with something unanswered may be waiting for the answer.
const LINGER: Duration = Duration::from_millis(50);

/// The number of a connection from outside.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ClientId(pub usize);

/// The next step for a connection from outside.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// The connection stays open.
    Stays,
    /// The connection closes after all output is written.
    Ends,
    /// The connection is reset.
    Breaks,
}

/// What is told of each message before a client's node sends it.
pub type Listener = Box<dyn FnMut(NodeId, &Message, &mut Context<'_>)>;

/// One of them.
struct Client {
    /// The node that stands for the client.
    home: NodeId,
    /// The server.
    node: NodeId,
    wire: Box<dyn Wire>,
    /// The address from which it has connected.
    address: SocketAddr,
    /// The name that it has given itself.
    name: Option<Bytes>,
    /// Its connection in the world, once that was asked for.
    connection: Option<ConnectionId>,
    is_open: bool,
    /// It will send nothing more.
    has_ended: bool,
    /// What it has sent and its server has not been given.
    under_way_bytes: usize,
    /// How many messages it has sent, less those that it was sent.
    unanswered: u64,
    output: Output,
    fate: Fate,
}

/// All connections from outside.
#[derive(Default)]
pub struct Gateway {
    clients: BTreeMap<ClientId, Client>,
    by_connection: BTreeMap<ConnectionId, ClientId>,
    /// They may have something to say.
    to_hear: Queue,
    /// They have something to read, or are to be closed.
    to_tell: BTreeSet<ClientId>,
    /// They have given themselves a name.
    renamed: Vec<ClientId>,
    listener: Option<Listener>,
}

impl Gateway {
    /// Has `listener` told of each message from outside, before the message is sent.
    pub fn listen(&mut self, listener: Listener) {
        self.listener = Some(listener);
    }

    /// Adds a client that has connected to a server. `home` is the node that stands for the client.
    pub fn come(
        &mut self,
        id: ClientId,
        address: SocketAddr,
        [home, node]: [NodeId; 2],
        wire: Box<dyn Wire>,
    ) {
        let client = Client {
            home,
            node,
            wire,
            address,
            name: None,
            connection: None,
            is_open: false,
            has_ended: false,
            under_way_bytes: 0,
            unanswered: 0,
            output: Output::default(),
            fate: Fate::Stays,
        };
        self.clients.insert(id, client);
        self.to_hear.push(id);
    }

    /// Returns whether to read from the client.
    pub fn listens_to(&self, id: ClientId) -> bool {
        self.clients.get(&id).is_some_and(Client::is_heard)
    }

    /// Takes data from a client.
    pub fn feed(&mut self, id: ClientId, bytes: &[u8]) {
        if let Some(client) = self.clients.get_mut(&id) {
            client.wire.feed(bytes);
            self.to_hear.push(id);
        }
    }

    /// Records that the client will send no more data.
    pub fn end(&mut self, id: ClientId) {
        if let Some(client) = self.clients.get_mut(&id) {
            client.has_ended = true;
            self.to_hear.push(id);
        }
    }

    /// Records that the connection is closed, so no more data can be written to it.
    pub fn lose(&mut self, id: ClientId) {
        if let Some(client) = self.clients.get_mut(&id) {
            client.fate = Fate::Breaks;
            client.output = Output::default();
            self.to_hear.push(id);
        }
    }

    /// Returns the clients that have output to write or connections to close.
    pub fn take_to_tell(&mut self) -> BTreeSet<ClientId> {
        std::mem::take(&mut self.to_tell)
    }

    /// Returns the output for a client, and the next step after it.
    pub fn output(&self, id: ClientId) -> (&[u8], Fate) {
        self.clients
            .get(&id)
            .map_or((&[], Fate::Breaks), |client| (client.output.rest(), client.fate))
    }

    /// Removes `count` bytes from the output.
    pub fn wrote(&mut self, id: ClientId, count: usize) {
        if let Some(client) = self.clients.get_mut(&id) {
            let had_room = client.has_room();
            client.output.wrote(count);
            // Who had room has nothing left that it said before: its place is that of what it says next.
            if !had_room {
                self.to_hear.push(id);
            }
        }
    }

    /// Reads new records. Data that has reached a server, or never will, no longer counts as under
    /// way.
    pub fn hear(&mut self, history: &History, news: &[Record]) {
        for record in news {
            let (Event::Delivered(message) | Event::Lost { message, .. }) = record.event else {
                continue;
            };
            let envelope = history.message(message);
            let Some(id) = self.by_connection.get(&envelope.connection) else { continue };
            if let Some(client) = self.clients.get_mut(id).filter(|one| one.node == envelope.to) {
                let was_heard = client.is_heard();
                client.under_way_bytes =
                    client.under_way_bytes.saturating_sub(size_of_message(&envelope.message));
                if !was_heard {
                    self.to_hear.push(*id);
                }
            }
        }
    }

    /// Returns whether a client may have data for the simulation.
    pub fn has_to_speak(&self) -> bool {
        !self.to_hear.is_empty()
    }

    /// Returns the clients that may have data for the simulation, in order, with the node of each.
    /// Clients that follow each other and have the same node are together.
    pub fn take_speakers(&mut self) -> Vec<(NodeId, Vec<ClientId>)> {
        let mut speakers: Vec<(NodeId, Vec<ClientId>)> = Vec::new();
        for id in self.to_hear.take() {
            let Some(client) = self.clients.get(&id) else { continue };
            match speakers.last_mut().filter(|(home, _)| *home == client.home) {
                Some((_, ids)) => ids.push(id),
                None => speakers.push((client.home, vec![id])),
            }
        }
        speakers
    }

    /// Sends the data of clients into the simulation. All of them have the node of the context.
    pub fn speak(&mut self, ids: &[ClientId], context: &mut Context<'_>) {
        ids.iter().for_each(|id| self.speak_for(*id, context));
    }

    /// The process that a node stands for has died: its connections are gone.
    pub fn leave(&mut self, home: NodeId) {
        for (id, client) in self.clients.iter_mut().filter(|(_, client)| client.home == home) {
            client.fate = Fate::Breaks;
            client.output = Output::default();
            self.by_connection.retain(|_, of| of != id);
            self.to_tell.insert(*id);
        }
    }

    fn speak_for(&mut self, id: ClientId, context: &mut Context<'_>) {
        let Some(client) = self.clients.get_mut(&id) else { return };
        if client.fate == Fate::Breaks {
            return self.hang_up(id, context);
        }
        let Some(connection) = client.connection else {
            let connection = context.connect(client.node);
            client.connection = Some(connection);
            self.by_connection.insert(connection, id);
            return;
        };
        while client.is_open && client.fate == Fate::Stays && client.has_room() {
            let before = client.output.bytes.len();
            let next = client.wire.next(&mut client.output.bytes);
            if client.output.bytes.len() > before {
                self.to_tell.insert(id);
            }
            match next {
                Next::Message(message) => {
                    client.under_way_bytes += size_of_message(&message);
                    client.unanswered += 1;
                    if let Some(name) = name_in(&message) {
                        client.name = Some(name.clone());
                        self.renamed.push(id);
                    }
                    if let Some(listener) = &mut self.listener {
                        listener(client.home, &message, context);
                    }
                    context.send(connection, message);
                }
                Next::Nothing if !client.has_ended => break,
                // The last words of somebody who may yet be listening, or of somebody who is gone.
                Next::Nothing if client.unanswered > 0 => {
                    context.set_timer(TimerId(connection.0), LINGER);
                    break;
                }
                Next::HangUp | Next::Nothing => {
                    client.fate = Fate::Ends;
                    self.to_tell.insert(id);
                    return self.close(connection, context);
                }
            }
        }
    }

    /// A client is gone, or was hung up on.
    fn hang_up(&mut self, id: ClientId, context: &mut Context<'_>) {
        if let Some(connection) = self.clients.remove(&id).and_then(|client| client.connection) {
            self.close(connection, context);
        }
    }

    fn close(&mut self, connection: ConnectionId, context: &mut Context<'_>) {
        if self.by_connection.remove(&connection).is_some() {
            context.cancel_timer(TimerId(connection.0));
            context.close(connection);
        }
    }

    /// The world says something to a client.
    fn told(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        let connection = match input {
            Input::Connected { connection }
            | Input::Message { connection, .. }
            | Input::Closed { connection, .. } => connection,
            Input::Timer(TimerId(number)) => ConnectionId(number),
            _ => return,
        };
        let Some(id) = self.by_connection.get(&connection).copied() else { return };
        let Some(client) = self.clients.get_mut(&id) else { return };
        match input {
            Input::Connected { .. } => {
                client.is_open = true;
                self.to_hear.push(id);
            }
            Input::Message { message, .. } => {
                client.unanswered = client.unanswered.saturating_sub(1);
                let is_too_slow = client.output.rest().len() > OUTPUT_BYTES;
                if is_too_slow || client.wire.encode(message, &mut client.output.bytes).is_err() {
                    client.fate = Fate::Breaks;
                    self.close(connection, context);
                }
                self.to_tell.insert(id);
            }
            Input::Closed { reason, .. } => {
                client.fate = match reason {
                    CloseReason::ByPeer => Fate::Ends,
                    CloseReason::Reset | CloseReason::Refused | CloseReason::TimedOut => {
                        Fate::Breaks
                    }
                };
                self.by_connection.remove(&connection);
                self.to_tell.insert(id);
            }
            _ => {
                client.fate = Fate::Ends;
                self.to_tell.insert(id);
                self.close(connection, context);
            }
        }
    }
}

impl Client {
    fn has_room(&self) -> bool {
        self.under_way_bytes < WINDOW_BYTES && self.output.rest().len() < ENOUGH_OUTPUT_BYTES
    }

    fn is_heard(&self) -> bool {
        self.is_open && !self.has_ended && self.fate == Fate::Stays && self.has_room()
    }
}

/// The gateway's process. It shares its state with the owner of the sockets.
pub struct Entrance(pub Rc<RefCell<Gateway>>);

impl Machine for Entrance {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        self.0.borrow_mut().told(input, context);
    }
}

#[cfg(test)]
mod tests;
