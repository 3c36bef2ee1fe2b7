//! The interface of a client protocol: all that `fencepost serve` and `fencepost try` know about a
//! product.

use std::net::SocketAddr;
use std::time::Duration;

use fencepost_core::message::Message;
use fencepost_core::note::{Name, Note};

/// The protocol in which real programs talk to the servers of a product.
pub trait ClientProtocol {
    /// Returns the codec for a new connection.
    fn codec(&self) -> Box<dyn Codec>;

    /// Returns the default port of a server, or of a node that watches the servers.
    fn port(&self, is_watcher: bool) -> u16;

    /// Returns the names of all variables that [`ClientProtocol::environment`] can set.
    fn variables(&self) -> &'static [&'static str];

    /// Returns the environment variables in which a program finds these servers.
    fn environment(
        &self,
        servers: &[SocketAddr],
        watchers: &[SocketAddr],
    ) -> Vec<(&'static str, String)>;

    /// Returns the names of all messages of the clients and the servers.
    fn message_names(&self) -> Vec<&'static str>;

    /// Returns all events that the servers note, if no other product has any of them.
    fn events(&self) -> Option<&'static [&'static str]> {
        None
    }

    /// Returns about how many bytes of data a request has.
    fn size(&self, request: &Message) -> usize;

    /// Returns the name that a client gives itself in a request.
    fn client_name(&self, _request: &Message) -> Option<String> {
        None
    }

    /// Reads a request that may ask for a lock.
    fn lock_request(&self, request: &Message) -> Option<LockRequest>;

    /// Returns whether a request names this lock, as a holder's check or renewal does.
    fn names_lock(&self, request: &Message, lock: &Name) -> bool;

    /// Returns whether a request releases this lock. It is only needed if the servers' notes do not
    /// show that.
    fn releases(&self, _request: &Message, _lock: &Name) -> bool {
        false
    }

    /// Returns the node of a queue that a request deletes.
    fn deletes(&self, _request: &Message) -> Option<Name> {
        None
    }

    /// Returns the id of the session that a reply grants.
    fn session(&self, _reply: &Message) -> Option<u64> {
        None
    }

    /// Returns the timeout of the session that a reply grants. Locks end with their session.
    fn session_timeout(&self, _reply: &Message) -> Option<Duration> {
        None
    }

    /// Returns whether a reply is an error after which a client asks again.
    fn is_error(&self, _reply: &Message) -> bool {
        false
    }

    /// Returns whether only the leader of the servers writes this note.
    fn is_from_leader(&self, _note: &Note) -> bool {
        false
    }
}

/// Converts between the bytes of one connection and messages of the simulation.
pub trait Codec {
    /// Takes data from the client.
    fn feed(&mut self, bytes: &[u8]);

    /// Returns the next message for the server. Answers that need no server go into `out`.
    fn decode(&mut self, out: &mut Vec<u8>) -> Decoded;

    /// Writes a message of the server to `out`.
    ///
    /// # Errors
    ///
    /// Fails if the client cannot read such a message.
    fn encode(&mut self, message: &Message, out: &mut Vec<u8>) -> Result<(), NoEncoding>;

    /// Returns the name of a request that `decode` has refused because the model lacks it.
    fn take_unsupported(&mut self) -> Option<String> {
        None
    }
}

/// The result of parsing a client's bytes.
#[derive(Debug, PartialEq, Eq)]
pub enum Decoded {
    Message(Message),
    Incomplete,
    /// The real server would close the connection.
    Close,
}

/// The server's message was meant for another server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NoEncoding;

/// A request that may ask for a lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LockRequest {
    pub lock: Name,
    pub form: RequestForm,
    /// The lease, if the request has one.
    pub lease: Option<Duration>,
}

/// The way in which a request asks for a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RequestForm {
    /// It sets a key only if the key does not exist.
    SetNew,
    /// It runs a script with so many arguments. Libraries release and renew locks with scripts too,
    /// which mostly have another number of arguments.
    Script(usize),
    /// It takes a place in a queue.
    Queue,
}

/// Returns the addresses with commas between them, and `scheme` before each.
pub fn joined(scheme: &str, addresses: &[SocketAddr]) -> String {
    addresses.iter().map(|address| format!("{scheme}{address}")).collect::<Vec<_>>().join(",")
}
