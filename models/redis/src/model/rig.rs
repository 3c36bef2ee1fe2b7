//! Servers of Redis on a small network, for tests of what they do together: messages take a millisecond.

use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use bytes::Bytes;

use crate::machine::{ConnectionId, Machine};
use crate::message::Message;
use crate::model::resp::Reply;
use crate::network::{MILLI, Network};

pub struct Rig(pub Network<Box<dyn Machine>>);

impl Deref for Rig {
    type Target = Network<Box<dyn Machine>>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl DerefMut for Rig {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.0
    }
}

impl Rig {
    #[expect(clippy::new_without_default, reason = "only tests make one")]
    pub fn new() -> Self {
        Self(Network::empty(MILLI..=MILLI, 0))
    }

    /// Asks a server for something and waits for the answer, for three seconds at most.
    pub fn ask(&mut self, node: u16, line: &str) -> Option<Reply> {
        let connection = self.client(node);
        self.tell(connection, line);
        let reply = self.hear(connection, 3000);
        self.hang_up(connection);
        reply
    }

    /// Sends a command, its words parted by spaces.
    pub fn tell(&mut self, connection: ConnectionId, line: &str) {
        let words = line.split(' ').map(|word| Bytes::copy_from_slice(word.as_bytes()));
        self.tell_words(connection, words.collect());
    }

    /// Sends a command.
    pub fn tell_words(&mut self, connection: ConnectionId, words: Arc<[Bytes]>) {
        self.say(connection, Message::Redis(words));
    }

    /// The next answer on a connection, if it is there.
    pub fn next_reply(&mut self, connection: ConnectionId) -> Option<Reply> {
        match self.heard(connection).pop_front()? {
            Message::RedisReply(reply) => Some(reply),
            other => panic!("not for a client: {other:?}"),
        }
    }

    /// Waits for an answer on a connection.
    pub fn hear(&mut self, connection: ConnectionId, at_most_ms: u64) -> Option<Reply> {
        for _ in 0..=at_most_ms {
            if let Some(reply) = self.next_reply(connection) {
                return Some(reply);
            }
            self.pass(1);
        }
        None
    }

    /// A field of `INFO`.
    pub fn info(&mut self, node: u16, field: &str) -> Option<String> {
        let Some(Reply::Bulk(text)) = self.ask(node, "INFO") else { return None };
        let text = String::from_utf8_lossy(&text).into_owned();
        let line = text.lines().find_map(|line| line.strip_prefix(field)?.strip_prefix(':'));
        line.map(str::to_owned)
    }
}
