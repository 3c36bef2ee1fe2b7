//! The model behind the same connections.

use std::collections::BTreeMap;

use bytes::Bytes;
use fencepost_models::machine::{ConnectionId, TimerId};
use fencepost_models::redis::address::host;
use fencepost_models::redis::resp::{Reply, ReplyDecoder};
use fencepost_models::redis::server::{RedisSettings, Server};

use super::real::{Received, client_id};
use crate::network::CLIENTS;
use crate::rig::Rig;

/// The server's node.
const SERVER: u16 = 1;
/// The timer of `DEBUG SLEEP`.
const AWAKE: TimerId = TimerId(2);

/// The server, and its clients by their number, each with what the server calls it.
pub struct Model {
    rig: Rig,
    clients: BTreeMap<usize, (ConnectionId, i64)>,
    paused: bool,
}

impl Model {
    pub fn new() -> Self {
        // What is said is heard at once.
        let mut rig = Rig(crate::network::Network::empty(0..=0, 0));
        let settings = RedisSettings { enable_debug_command: true, ..RedisSettings::default() };
        rig.start(SERVER, |boot| Box::new(Server::new(boot, settings)));
        Self { rig, clients: BTreeMap::new(), paused: false }
    }

    /// Connects, in place of a connection that was closed.
    pub fn connect(&mut self, at: usize) {
        let connection = self.rig.client(SERVER);
        let id = client_id(|words| {
            self.rig.tell_words(connection, words.into());
            self.rig.pass(0);
            self.rig.next_reply(connection).expect("an answer")
        });
        self.clients.insert(at, (connection, id));
    }

    pub fn known(&self, what: &str, at: usize) -> String {
        let (connection, id) = self.clients[&at];
        match what {
            "id" => id.to_string(),
            _ => format!("{}:{}", host(CLIENTS), 32_768 + connection.0),
        }
    }

    pub fn send(&mut self, at: usize, words: &[Bytes]) {
        let is = |word: Option<&Bytes>, text: &[u8]| {
            word.is_some_and(|word| word.eq_ignore_ascii_case(text))
        };
        self.paused |=
            is(words.first(), b"CLIENT") && is(words.get(1), b"PAUSE") && is(words.last(), b"ALL");
        self.rig.tell_words(self.clients[&at].0, words.into());
        self.rig.pass(0);
    }

    /// True when even a `PING` would have to wait.
    pub fn is_paused(&self) -> bool {
        self.paused
    }

    pub fn pass(&mut self, millis: u64) {
        self.rig.pass(millis);
        self.paused = false;
    }

    /// Lets time pass until the server has slept enough: the real one sleeps by itself.
    pub fn pass_until_awake(&mut self) {
        while self.rig.has_timer(SERVER, AWAKE) {
            self.pass(1);
        }
    }

    /// What each connection has received since this was last asked.
    pub fn received(&mut self) -> Vec<Received> {
        let Self { rig, clients, .. } = self;
        let received = |(connection, _): &(ConnectionId, i64)| {
            let closed = !rig.is_open(*connection);
            let mut received = Received { closed, ..Received::default() };
            while let Some(reply) = rig.next_reply(*connection) {
                reply.encode(&mut received.bytes);
                received.messages += 1;
                check_that_clients_read(&reply);
            }
            received
        };
        clients.values().map(received).collect()
    }
}

/// One message is one reply on the wire, neither more nor less.
fn check_that_clients_read(reply: &Reply) {
    let (mut bytes, mut decoder) = (Vec::new(), ReplyDecoder::default());
    reply.encode(&mut bytes);
    decoder.feed(&bytes);
    assert_eq!(decoder.next_reply(), Ok(Some(reply.clone())));
}
