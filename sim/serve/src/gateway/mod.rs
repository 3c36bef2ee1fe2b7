//! The processes of the nodes that stand for clients outside. For each connection from outside, the
//! client's node opens a connection to the same server in the simulation.
//!
//! Its memory for each connection is bounded. It reads no more from a client while `WINDOW_BYTES`
//! of the client's data have not reached the server, as if the data lay in the buffers of two
//! kernels. It closes the connection of a client that leaves more than `OUTPUT_BYTES` unread.

mod named;
mod output;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::rc::Rc;
use std::time::Duration;

use fencepost_core::machine::{
    CloseReason, ConnectionId, Context, Input, Machine, NodeId, TimerId,
};
use fencepost_core::message::Message;
use fencepost_core::time::Mono;
use fencepost_redis::model::Missing;
use fencepost_scenario::backends::protocol::{ClientProtocol, Codec, Decoded};
use fencepost_world::history::{Event, History, Record};

use self::output::{ENOUGH_OUTPUT_BYTES, Output};
use crate::queue::Queue;

/// The most bytes of a client that can be on their way to the server. Linux keeps up to 6 MiB for a
/// receiver (`tcp_rmem`), and mostly far less.
const WINDOW_BYTES: usize = 1024 * 1024;

/// Each message counts as this much more than its data, so that small messages are bounded too.
const MESSAGE_BYTES: usize = 128;

/// The gateway resets a connection with more unread output than this. Source: `config.c`,
/// `client-output-buffer-limit pubsub`, 32 MB.
const OUTPUT_BYTES: usize = 32 * 1024 * 1024;

/// A client that has closed its half of a connection gets this much time for outstanding answers.
const LINGER: Duration = Duration::from_millis(50);

/// The number of a connection from outside.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ClientId(pub usize);

/// The state of a connection from outside.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    Open,
    /// The connection closes after all output is written.
    Closing,
    Reset,
}

/// Sees each message before a client's node sends it.
pub type Observer = Box<dyn FnMut(NodeId, &Message, &mut Context<'_>)>;

struct Client {
    /// The node that stands for the client.
    node: NodeId,
    server: NodeId,
    codec: Box<dyn Codec>,
    /// What [`Gateway::peek`] has decoded.
    next: Option<Decoded>,
    address: SocketAddr,
    /// The name that the client has given itself.
    name: Option<String>,
    /// The simulated connection. `None` until the gateway opens it.
    connection: Option<ConnectionId>,
    /// When the gateway has asked for that connection.
    asked_at: Mono,
    has_hung_up: bool,
    /// Nothing from the server reaches the client any more.
    is_silenced: bool,
    /// The client gets a reset in the place of its next answer.
    loses_answer: bool,
    is_open: bool,
    /// The client has closed its half of the connection.
    has_ended: bool,
    in_flight_bytes: usize,
    /// The number of requests less the number of replies.
    unanswered: u64,
    output: Output,
    status: Status,
}

/// All connections from outside.
pub struct Gateway {
    pub protocol: &'static dyn ClientProtocol,
    clients: BTreeMap<ClientId, Client>,
    by_connection: BTreeMap<ConnectionId, ClientId>,
    /// The clients that may have input.
    readable: Queue,
    /// The clients that have output, or whose connections must be closed.
    writable: BTreeSet<ClientId>,
    /// The clients with a new name.
    renamed: Vec<ClientId>,
    observer: Option<Observer>,
}

impl Gateway {
    pub fn new(protocol: &'static dyn ClientProtocol) -> Self {
        Self {
            protocol,
            clients: BTreeMap::new(),
            by_connection: BTreeMap::new(),
            readable: Queue::default(),
            writable: BTreeSet::new(),
            renamed: Vec::new(),
            observer: None,
        }
    }

    pub fn observe(&mut self, observer: Observer) {
        self.observer = Some(observer);
    }

    /// Adds a client that has connected to a server. `node` stands for the client.
    pub fn accept(
        &mut self,
        id: ClientId,
        address: SocketAddr,
        [node, server]: [NodeId; 2],
        codec: Box<dyn Codec>,
    ) {
        let client = Client {
            node,
            server,
            codec,
            next: None,
            address,
            name: None,
            connection: None,
            asked_at: Mono::default(),
            has_hung_up: false,
            is_silenced: false,
            loses_answer: false,
            is_open: false,
            has_ended: false,
            in_flight_bytes: 0,
            unanswered: 0,
            output: Output::default(),
            status: Status::Open,
        };
        self.clients.insert(id, client);
        self.readable.push(id);
    }

    pub fn wants_input(&self, id: ClientId) -> bool {
        self.clients.get(&id).is_some_and(Client::wants_input)
    }

    /// Takes data from a client.
    pub fn feed(&mut self, id: ClientId, bytes: &[u8]) {
        if let Some(client) = self.clients.get_mut(&id) {
            client.codec.feed(bytes);
            self.readable.push(id);
        }
    }

    /// Records that the client has closed its socket. Its data may still be unread.
    pub fn hang_up(&mut self, id: ClientId) {
        if let Some(client) = self.clients.get_mut(&id).filter(|it| !it.is_open) {
            client.has_hung_up = true;
            self.readable.push(id);
        }
    }

    /// Records that the client will send no more data.
    pub fn end_input(&mut self, id: ClientId) {
        if let Some(client) = self.clients.get_mut(&id) {
            client.has_ended = true;
            self.readable.push(id);
        }
    }

    /// Records that the connection is closed, so no more data can be written to it.
    pub fn reset(&mut self, id: ClientId) {
        if let Some(client) = self.clients.get_mut(&id) {
            client.status = Status::Reset;
            client.output = Output::default();
            self.readable.push(id);
        }
    }

    /// Returns the clients that have output to write or connections to close.
    pub fn take_writable(&mut self) -> BTreeSet<ClientId> {
        std::mem::take(&mut self.writable)
    }

    /// Returns the output for a client, and the state of its connection.
    pub fn output(&self, id: ClientId) -> (&[u8], Status) {
        self.clients
            .get(&id)
            .map_or((&[], Status::Reset), |client| (client.output.rest(), client.status))
    }

    /// Removes `count` bytes from the output.
    pub fn wrote(&mut self, id: ClientId, count: usize) {
        if let Some(client) = self.clients.get_mut(&id) {
            let had_room = client.has_room();
            client.output.wrote(count);
            // A client that had room has no input left. Its next data decides its place in the
            // queue.
            if !had_room {
                self.readable.push(id);
            }
        }
    }

    /// Reads new records. Data that has reached a server, or never will, no longer counts as in
    /// flight.
    pub fn on_records(&mut self, history: &History, records: &[Record]) {
        for record in records {
            let (Event::Delivered(message) | Event::Lost { message, .. }) = record.event else {
                continue;
            };
            let envelope = history.message(message);
            let Some(id) = self.by_connection.get(&envelope.connection) else { continue };
            if let Some(client) = self.clients.get_mut(id).filter(|one| one.server == envelope.to) {
                let wanted_input = client.wants_input();
                let size = MESSAGE_BYTES + self.protocol.size(&envelope.message);
                client.in_flight_bytes = client.in_flight_bytes.saturating_sub(size);
                if !wanted_input {
                    self.readable.push(*id);
                }
            }
        }
    }

    /// Returns whether a client may have data for the simulation.
    pub fn has_input(&self) -> bool {
        !self.readable.is_empty()
    }

    /// Returns the clients that may have data for the simulation, in order, with the node of each.
    /// Clients that follow each other and have the same node are together.
    pub fn take_senders(&mut self) -> Vec<(NodeId, Vec<ClientId>)> {
        let mut senders: Vec<(NodeId, Vec<ClientId>)> = Vec::new();
        for id in self.readable.take() {
            let Some(client) = self.clients.get(&id) else { continue };
            match senders.last_mut().filter(|(node, _)| *node == client.node) {
                Some((_, ids)) => ids.push(id),
                None => senders.push((client.node, vec![id])),
            }
        }
        senders
    }

    /// Sends the data of clients into the simulation. All of them have the node of the context.
    pub fn forward(&mut self, ids: &[ClientId], context: &mut Context<'_>) {
        ids.iter().for_each(|id| self.forward_one(*id, context));
    }

    /// Returns the next request of a client, and does not send it yet. It returns each request only once.
    pub fn peek(&mut self, id: ClientId) -> Option<&Message> {
        let client = self.clients.get_mut(&id)?;
        if !client.is_open || client.status != Status::Open || client.next.is_some() {
            return None;
        }
        let next = client.codec.decode(&mut client.output.bytes);
        if !client.output.rest().is_empty() {
            self.writable.insert(id);
        }
        client.next = Some(next).filter(|it| *it != Decoded::Incomplete);
        self.peeked(id)
    }

    /// Returns the message that [`Self::peek`] has found, until it is forwarded.
    pub fn peeked(&self, id: ClientId) -> Option<&Message> {
        match &self.clients.get(&id)?.next {
            Some(Decoded::Message(message)) => Some(message),
            _ => None,
        }
    }

    pub fn server_of(&self, id: ClientId) -> Option<NodeId> {
        Some(self.clients.get(&id)?.server)
    }

    /// Drops all further answers to a client. Its connection stays open until it closes it.
    pub fn silence(&mut self, id: ClientId) {
        self.clients.entry(id).and_modify(|it| it.is_silenced = true);
    }

    /// Resets one connection when its next answer arrives.
    pub fn reset_at_answer(&mut self, connection: ConnectionId) {
        if let Some(id) = self.by_connection.get(&connection) {
            self.clients.entry(*id).and_modify(|it| it.loses_answer = true);
        }
    }

    /// Resets all connections of a node whose process has died.
    pub fn reset_all(&mut self, node: NodeId) {
        for (id, client) in self.clients.iter_mut().filter(|(_, client)| client.node == node) {
            client.status = Status::Reset;
            client.output = Output::default();
            self.by_connection.retain(|_, of| of != id);
            self.writable.insert(*id);
        }
    }

    fn forward_one(&mut self, id: ClientId, context: &mut Context<'_>) {
        let Some(client) = self.clients.get_mut(&id) else { return };
        if client.status == Status::Reset {
            return self.remove(id, context);
        }
        let Some(connection) = client.connection else {
            let connection = context.connect(client.server);
            (client.connection, client.asked_at) = (Some(connection), context.clock.mono);
            self.by_connection.insert(connection, id);
            return;
        };
        // The client has given up before the handshake. On a real network, it would have sent no request.
        if !client.is_open && client.has_hung_up && context.clock.mono > client.asked_at + LINGER {
            client.status = Status::Closing;
            self.writable.insert(id);
            return self.close(connection, context);
        }
        while client.is_open && client.status == Status::Open && client.has_room() {
            let before = client.output.bytes.len();
            let next =
                client.next.take().unwrap_or_else(|| client.codec.decode(&mut client.output.bytes));
            if client.output.bytes.len() > before {
                self.writable.insert(id);
            }
            // No server sees such a request, so the gateway notes it.
            if let Some(name) = client.codec.take_unsupported() {
                context.note(Missing::InModel(name).into_note());
            }
            match next {
                Decoded::Message(message) => {
                    client.in_flight_bytes += MESSAGE_BYTES + self.protocol.size(&message);
                    client.unanswered += 1;
                    if let Some(name) = self.protocol.client_name(&message) {
                        client.name = Some(name);
                        self.renamed.push(id);
                    }
                    if let Some(observer) = &mut self.observer {
                        observer(client.node, &message, context);
                    }
                    context.send(connection, message);
                }
                Decoded::Incomplete if !client.has_ended => break,
                // The client may still read after it has closed its half.
                Decoded::Incomplete if client.unanswered > 0 => {
                    context.set_timer(TimerId(connection.0), LINGER);
                    break;
                }
                Decoded::Close | Decoded::Incomplete => {
                    client.status = Status::Closing;
                    self.writable.insert(id);
                    return self.close(connection, context);
                }
            }
        }
    }

    fn remove(&mut self, id: ClientId, context: &mut Context<'_>) {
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

    /// Passes an input of the simulation on to its client.
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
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
            Input::Message { .. } | Input::Closed { .. } if client.is_silenced => {
                client.unanswered = 0
            }
            Input::Connected { .. } => {
                client.is_open = true;
                self.readable.push(id);
            }
            Input::Message { message, .. } => {
                client.unanswered = client.unanswered.saturating_sub(1);
                let is_too_slow = client.output.rest().len() > OUTPUT_BYTES;
                if is_too_slow
                    || client.loses_answer
                    || client.codec.encode(message, &mut client.output.bytes).is_err()
                {
                    client.status = Status::Reset;
                    self.close(connection, context);
                }
                self.writable.insert(id);
            }
            Input::Closed { reason, .. } => {
                client.status = match reason {
                    CloseReason::ByPeer => Status::Closing,
                    CloseReason::Reset | CloseReason::Refused | CloseReason::TimedOut => {
                        Status::Reset
                    }
                };
                self.by_connection.remove(&connection);
                self.writable.insert(id);
            }
            _ => {
                client.status = Status::Closing;
                self.writable.insert(id);
                self.close(connection, context);
            }
        }
    }
}

impl Client {
    fn has_room(&self) -> bool {
        self.in_flight_bytes < WINDOW_BYTES && self.output.rest().len() < ENOUGH_OUTPUT_BYTES
    }

    fn wants_input(&self) -> bool {
        self.is_open && !self.has_ended && self.status == Status::Open && self.has_room()
    }
}

/// The gateway's process. It shares its state with the owner of the sockets.
pub struct GatewayNode(pub Rc<RefCell<Gateway>>);

impl Machine for GatewayNode {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        self.0.borrow_mut().handle(input, context);
    }
}

#[cfg(test)]
mod tests;
