//! Detects the protocol of a connection, and passes its bytes to the reader of that protocol.

use crate::buffer::MOST_OF_MESSAGE;
use crate::http::Http;
use crate::mysql::{self, Mysql};
use crate::operation::{Operation, Output, Unreadable};
use crate::postgres::{self, Postgres};
use crate::redis::Redis;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocol {
    Postgres,
    Mysql,
    /// RESP, or another protocol with one command a line. Only RESP has replies.
    Redis,
    Http,
}

/// The reader of one protocol.
pub(crate) trait Reader {
    fn read_client(&mut self, input: &[u8], output: &mut Output) -> Result<(), Unreadable>;
    fn read_server(&mut self, input: &[u8], output: &mut Output) -> Result<(), Unreadable>;

    /// See [`Decoder::is_foreign`].
    fn is_foreign(&self) -> bool {
        false
    }
}

/// Reads one connection from its first byte. It needs the bytes of both sides in the order in which the client sees them.
#[derive(Default)]
pub struct Decoder {
    reader: Option<(Protocol, Box<dyn Reader>)>,
    unreadable: Option<Unreadable>,
    /// The first bytes of each side, until they show the protocol.
    of_client: Vec<u8>,
    of_server: Vec<u8>,
    output: Output,
}

impl Decoder {
    pub fn from_client(&mut self, bytes: &[u8]) -> Vec<Operation> {
        self.read(bytes, Self::read_client)
    }

    pub fn from_server(&mut self, bytes: &[u8]) -> Vec<Operation> {
        self.read(bytes, Self::read_server)
    }

    pub fn protocol(&self) -> Option<Protocol> {
        self.reader.as_ref().map(|it| it.0)
    }

    /// Whether the requests look like inline commands of Redis, but the server answers in another protocol.
    /// Their words may then mean anything.
    pub fn is_foreign(&self) -> bool {
        self.reader.as_ref().is_some_and(|it| it.1.is_foreign())
    }

    pub const fn unreadable(&self) -> Option<Unreadable> {
        self.unreadable
    }

    fn read(
        &mut self,
        bytes: &[u8],
        side: fn(&mut Self, &[u8]) -> Result<(), Unreadable>,
    ) -> Vec<Operation> {
        if self.unreadable.is_none() && !bytes.is_empty() {
            self.unreadable = side(self, bytes).err();
            self.output.operations.extend(self.unreadable.map(Operation::Unreadable));
        }
        std::mem::take(&mut self.output.operations)
    }

    fn read_client(&mut self, mut bytes: &[u8]) -> Result<(), Unreadable> {
        loop {
            if let Some((_, reader)) = &mut self.reader {
                reader.read_client(&std::mem::take(&mut self.of_client), &mut self.output)?;
                return reader.read_client(bytes, &mut self.output);
            }
            // One byte at a time, so that the choice does not depend on the split.
            let Some(byte) = bytes.split_off_first() else { return Ok(()) };
            self.of_client.push(*byte);
            self.reader = detect(&self.of_client)?.map(with_reader);
        }
    }

    fn read_server(&mut self, mut bytes: &[u8]) -> Result<(), Unreadable> {
        if self.reader.is_none() {
            if !self.of_client.is_empty() {
                return Err(Unreadable::UnknownProtocol);
            }
            let count = bytes.len().min(5 - self.of_server.len());
            self.of_server.extend_from_slice(bytes.split_off(..count).unwrap_or_default());
            // MySQL speaks first, with version 10 of its protocol or with an error.
            if matches!(self.of_server[..], [_, _, 0, 0, 10 | 0xff]) {
                let (_, reader) = self.reader.insert(with_reader(Protocol::Mysql));
                reader.read_server(&self.of_server, &mut self.output)?;
            }
        }
        self.reader.as_mut().map_or(Ok(()), |it| it.1.read_server(bytes, &mut self.output))
    }
}

fn with_reader(protocol: Protocol) -> (Protocol, Box<dyn Reader>) {
    let reader: Box<dyn Reader> = match protocol {
        Protocol::Postgres => Box::<Postgres>::default(),
        Protocol::Mysql => Box::<Mysql>::default(),
        Protocol::Redis => Box::<Redis>::default(),
        Protocol::Http => Box::<Http>::default(),
    };
    (protocol, reader)
}

/// Returns `None` if the client's first bytes are too few.
fn detect(start: &[u8]) -> Result<Option<Protocol>, Unreadable> {
    match start {
        [0x16] => Err(Unreadable::Encrypted),
        [b'*'] => Ok(Some(Protocol::Redis)),
        // Version 3, or a request to encrypt or to cancel.
        [0, 0, _, _, 0, 3, 0, _] | [0, 0, _, _, 0x04, 0xd2, 0x16, _] => {
            Ok(Some(Protocol::Postgres))
        }
        [0] | [0, 0, ..] if start.len() < 8 => Ok(None),
        [first, ..] if !first.is_ascii_alphabetic() || start.len() > MOST_OF_MESSAGE => {
            Err(Unreadable::UnknownProtocol)
        }
        [line @ .., b'\n'] => {
            let words: Vec<_> = line.trim_ascii().split(|it| *it == b' ').collect();
            match words[..] {
                [b"PRI", b"*", b"HTTP/2.0"] => Err(Unreadable::Http2),
                [_, _, version] if version.starts_with(b"HTTP/") => Ok(Some(Protocol::Http)),
                [word, ..] if Redis::is_command(word) => Ok(Some(Protocol::Redis)),
                _ => Err(Unreadable::UnknownProtocol),
            }
        }
        [.., last] if last.is_ascii_control() && !last.is_ascii_whitespace() => {
            Err(Unreadable::UnknownProtocol)
        }
        _ => Ok(None),
    }
}

/// Returns the error in an answer of PostgreSQL or MySQL, for a caller that lacks the rest of the connection.
pub fn sql_error(answer: &[u8]) -> Option<String> {
    mysql::error_in(answer).or_else(|| postgres::error_in(answer))
}
