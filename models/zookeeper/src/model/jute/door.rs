//! The front end of an ensemble. It translates between the bytes of one client and the packets of a
//! server.
//!
//! Answers have the order of the requests. The front end refuses requests that the model does not
//! know (`UNIMPLEMENTED`), each in its turn, and does not pass them on. If a real server refuses a
//! request within a transaction, the model's server does so too.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use super::{
    AUTH_FAILED, Asked, BadLength, Frames, INVALID_ACL, MARSHALLING_ERROR, UNIMPLEMENTED, extra,
    kind, server,
};
use crate::message::Message;
use crate::model::protocol::extra::{Extra, ExtraOp, Word};
use crate::model::protocol::{Answer, Op, Packet, Path, Zxid};

/// The largest number of a client's outstanding answers. If a client has more of them when a
/// request is refused, its connection is closed. Source: `RequestThrottler.java` has no such limit;
/// `zookeeper.globalOutstandingLimit` is 1000.
pub const MOST_EXPECTED: usize = 10_000;

/// Words of four letters, instead of a first frame. Source: `FourLetterCommands.java`.
const FOUR_LETTERS: [&str; 17] = [
    "conf", "cons", "crst", "dirs", "dump", "envi", "gtmk", "hash", "isro", "mntr", "ruok", "srst",
    "srvr", "stat", "stmk", "wchc", "wchs",
];

#[derive(Clone, Copy)]
enum Proof {
    /// The client has a new identity.
    Given,
    /// The scheme is valid, but adds nothing to the client's address.
    Needless,
    /// It is hung up on.
    Failed,
}

/// Source: `ProviderRegistry.java`, `initialize`; `ZooKeeperServer.java`, `processPacket`, where a `digest` of nothing
/// is an exception.
fn look_at(scheme: Option<&[u8]>, proof: Option<&[u8]>) -> Proof {
    match (scheme, proof) {
        (Some(b"digest"), Some(_)) => Proof::Given,
        (Some(b"ip"), _) => Proof::Needless,
        _ => Proof::Failed,
    }
}

/// An answer that a client waits for.
#[derive(Debug)]
enum Expected {
    /// The server's reply.
    Reply { xid: i32, shape: Shape },
    /// None but this error.
    Refusal { xid: i32, error: i32 },
}

/// How the server's answer is written.
#[derive(Debug)]
enum Shape {
    Plain,
    Multi(Vec<i32>),
    /// The stat of a node whose ACL is wanted.
    Acl,
    /// This error, whichever the server's is.
    Error(i32),
}

/// Replaces a refused part of a transaction by one that the server refuses too: the deletion of the
/// root.
fn refused(error: i32) -> (Op, Shape) {
    (Op::Delete { path: Path::from("/"), version: -1 }, Shape::Error(error))
}

/// The next step for the program that owns the client's socket.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// Wait for more bytes from the client.
    Nothing,
    /// Send this packet to the server.
    Packet(Packet),
    /// Close the client's connection.
    HangUp,
}

/// The front end for one client.
#[derive(Debug, Default)]
pub struct Door {
    /// The name of a request that the model lacks, until the caller takes it.
    pub(crate) unsupported: Option<String>,
    frames: Frames,
    has_greeted: bool,
    /// A server reads nothing after a four-letter word.
    has_said_word: bool,
    /// It wants to hear whether it may only read.
    is_new: bool,
    has_proved: bool,
    expected: VecDeque<Expected>,
    /// The last transaction that the server has named.
    zxid: Zxid,
}

/// The packet is of a kind that servers never send to clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no server sends this")]
pub struct NotForClients;

/// The connection is over: something cannot be read at which the real one throws (`ZooKeeperServer.java`,
/// `processPacket`), or the client has been told why.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the connection has to be closed")]
pub struct HangUp;

impl Door {
    /// Adds bytes from the client.
    pub fn feed(&mut self, bytes: &[u8]) {
        if !self.has_said_word {
            self.frames.feed(bytes);
        }
    }

    /// Returns the next step. Answers that need no server are written to `out`.
    ///
    /// This function refuses the requests that are no [`Op`], such as `addWatch`, and all four-letter
    /// words. [`Door::next_message`] passes them on.
    pub fn next(&mut self, out: &mut Vec<u8>) -> Next {
        match self.advance(false, out) {
            Ok(Some(Message::ZooKeeper(packet))) => Next::Packet(Arc::unwrap_or_clone(packet)),
            Ok(_) => Next::Nothing,
            Err(HangUp) => Next::HangUp,
        }
    }

    /// Returns the next message for the server, or `None` if more bytes are needed. Answers that need no
    /// server are written to `out`.
    ///
    /// # Errors
    ///
    /// The client's connection has to be closed.
    pub fn next_message(&mut self, out: &mut Vec<u8>) -> Result<Option<Message>, HangUp> {
        self.advance(true, out)
    }

    fn advance(&mut self, with_extras: bool, out: &mut Vec<u8>) -> Result<Option<Message>, HangUp> {
        loop {
            let frame = match self.frames.next_frame() {
                Ok(Some(frame)) => frame,
                Ok(None) => return Ok(None),
                Err(_) if self.has_greeted => return Err(HangUp),
                Err(BadLength(length)) => {
                    let word = match &length.to_be_bytes() {
                        b"srvr" if with_extras => Word::Srvr,
                        b"envi" if with_extras => Word::Envi,
                        _ => {
                            refuse_word(length, out);
                            return Err(HangUp);
                        }
                    };
                    (self.has_said_word, self.frames) = (true, Frames::default());
                    return Ok(Some(Extra::Word(word).into()));
                }
            };
            match self.read(&frame, with_extras, out)? {
                Some(message) => return Ok(Some(message)),
                None if self.expected.len() > MOST_EXPECTED => return Err(HangUp),
                None => {}
            }
        }
    }

    /// Writes any message of the server as bytes. See [`Door::encode`].
    ///
    /// # Errors
    ///
    /// The message is of a kind that servers never send to clients.
    pub fn encode_message(
        &mut self,
        message: &Message,
        out: &mut Vec<u8>,
    ) -> Result<(), NotForClients> {
        match (message, message.get()) {
            (Message::ZooKeeper(packet), _) => return self.encode(packet, out),
            (_, Some(Extra::Text(text))) => out.extend_from_slice(text.as_bytes()),
            (_, Some(Extra::Reply { xid, zxid, answer })) => {
                self.zxid = *zxid;
                self.take_shape(*xid);
                out.extend(extra::reply(*xid, *zxid, answer));
                self.refuse_in_turn(out);
            }
            _ => return Err(NotForClients),
        }
        Ok(())
    }

    /// Writes a packet of the server as bytes, and then the refusals that have waited behind it.
    ///
    /// # Errors
    ///
    /// The packet is of a kind that servers never send to clients.
    pub fn encode(&mut self, packet: &Packet, out: &mut Vec<u8>) -> Result<(), NotForClients> {
        match packet {
            Packet::Connected(connected) => out.extend(server::connected(connected, self.is_new)),
            Packet::Event(event) => out.extend(server::event(event)),
            Packet::Reply { xid, zxid, result } => {
                self.zxid = *zxid;
                let shape = self.take_shape(*xid);
                out.extend(match (shape, result) {
                    (Shape::Acl, Ok(Answer::Stat(stat))) => server::open_acl(*xid, *zxid, stat),
                    (Shape::Error(error), Err(_)) => server::bare_reply(*xid, *zxid, error),
                    (Shape::Multi(parts), result) => server::reply(*xid, *zxid, result, &parts),
                    (_, result) => server::reply(*xid, *zxid, result, &[]),
                });
                self.refuse_in_turn(out);
            }
            _ => return Err(NotForClients),
        }
        Ok(())
    }

    /// Returns the message for the server, if there is one.
    fn read(
        &mut self,
        frame: &[u8],
        with_extras: bool,
        out: &mut Vec<u8>,
    ) -> Result<Option<Message>, HangUp> {
        if !self.has_greeted {
            let (connect, is_new) = server::read_connect(frame).ok_or(HangUp)?;
            (self.has_greeted, self.is_new) = (true, is_new);
            return Ok(Some(Message::ZooKeeper(Arc::new(Packet::Connect(connect)))));
        }
        let (xid, asked) = server::read_request(frame).ok_or(HangUp)?;
        if with_extras {
            match extra::read_request(frame) {
                Some(Some(op)) => {
                    let shape = match &op {
                        ExtraOp::Multi(parts) => Shape::Multi(parts.iter().map(kind::of).collect()),
                        _ => Shape::Plain,
                    };
                    self.expect_reply(xid, shape);
                    return Ok(Some(Extra::Request { xid, op, bytes: frame.len() }.into()));
                }
                Some(None) => {}
                None => return Ok(self.refuse(xid, MARSHALLING_ERROR, out)),
            }
        }
        let (op, shape) = match asked {
            Asked::Op(op) => {
                let shape = match &op {
                    Op::Multi(_) => Shape::Multi(kind::of_parts(&op)),
                    _ => Shape::Plain,
                };
                (op, shape)
            }
            Asked::Acl(path) => (Op::Exists { path, watch: false }, Shape::Acl),
            Asked::OfCreator(op) if self.has_proved => (op, Shape::Plain),
            Asked::OfCreator(_) => refused(INVALID_ACL),
            Asked::Refused(error) => refused(error),
            Asked::Auth { scheme, proof } => {
                let proof = look_at(scheme.as_deref(), proof.as_deref());
                self.has_proved |= matches!(proof, Proof::Given);
                let is_over = matches!(proof, Proof::Failed);
                let error = if is_over { AUTH_FAILED } else { 0 };
                out.extend(server::bare_reply(xid, Zxid::default(), error));
                return if is_over { Err(HangUp) } else { Ok(None) };
            }
            Asked::Unknown(kind) => {
                self.unsupported.get_or_insert_with(|| kind::unsupported(kind));
                return Ok(self.refuse(xid, UNIMPLEMENTED, out));
            }
            Asked::Malformed => return Ok(self.refuse(xid, MARSHALLING_ERROR, out)),
        };
        self.expect_reply(xid, shape);
        Ok(Some(Message::ZooKeeper(Arc::new(Packet::Request { xid, op }))))
    }

    fn expect_reply(&mut self, xid: i32, shape: Shape) {
        // Pings and the like have numbers of their own, and no turn.
        if xid >= 0 {
            self.expected.push_back(Expected::Reply { xid, shape });
        }
    }

    fn refuse(&mut self, xid: i32, error: i32, out: &mut Vec<u8>) -> Option<Message> {
        self.expected.push_back(Expected::Refusal { xid, error });
        self.refuse_in_turn(out);
        None
    }

    fn refuse_in_turn(&mut self, out: &mut Vec<u8>) {
        while let Some(Expected::Refusal { xid, error }) = self.expected.front() {
            out.extend(server::bare_reply(*xid, self.zxid, *error));
            self.expected.pop_front();
        }
    }

    fn take_shape(&mut self, answered: i32) -> Shape {
        match self.expected.front_mut() {
            Some(Expected::Reply { xid, shape }) if *xid == answered => {
                let shape = std::mem::replace(shape, Shape::Plain);
                self.expected.pop_front();
                shape
            }
            _ => Shape::Plain,
        }
    }
}

/// Answers a word of four letters that is switched off. Source: `NIOServerCnxn.java`,
/// `checkFourLetterWord`; `NopCommand.java`.
fn refuse_word(word: i32, out: &mut Vec<u8>) {
    let word = Bytes::copy_from_slice(&word.to_be_bytes());
    if let Some(known) = FOUR_LETTERS.iter().find(|known| known.as_bytes() == &word[..]) {
        let text = format!("{known} is not executed because it is not in the whitelist.\n");
        out.extend_from_slice(text.as_bytes());
    }
}
