//! Finds the requests in the bytes of a connection. It only reads: the bytes go on as they came.
//!
//! Sources: PostgreSQL's manual, "Message Formats", and MySQL's "Client/Server Protocol".

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use fencepost_models::message::{Message, Sort};
use fencepost_models::payload::Protocol;
use serde::Serialize;

use super::statement::{Purpose, Statement};
use crate::backends::protocol::{Codec, Decoded, NoEncoding};

/// The bytes that one side has written in one turn. They stay out of the digest, since they can have real file names.
#[derive(Debug, PartialEq, Serialize)]
pub struct Chunk {
    #[serde(skip)]
    pub bytes: Bytes,
    length: usize,
    /// The server and the statement of a request.
    pub request: Option<(String, Statement)>,
    /// Whether the server has synced its disk for this answer.
    #[serde(skip)]
    pub is_synced: bool,
}

impl Chunk {
    pub fn answer(bytes: Bytes, is_synced: bool) -> Self {
        Self { length: bytes.len(), bytes, request: None, is_synced }
    }

    /// Returns the text of an error with which PostgreSQL or MySQL answers.
    pub fn error(&self) -> Option<String> {
        if let [_, _, _, _, 0xff, _, _, b'#', _, _, _, _, _, message @ ..] = &self.bytes[..] {
            return Some(text(message));
        }
        let mut rest = &self.bytes[..];
        loop {
            let (&[tag, length @ ..], after) = rest.split_first_chunk::<5>()?;
            let (body, next) =
                after.split_at_checked((u32::from_be_bytes(length) as usize).checked_sub(4)?)?;
            if tag == b'E' {
                return body
                    .split(|byte| *byte == 0)
                    .find_map(|it| it.strip_prefix(b"M"))
                    .map(text);
            }
            rest = next;
        }
    }
}

/// Returns the statement of a request to a real server.
pub fn statement(message: &Message) -> Option<&Statement> {
    Some(&message.get::<Chunk>()?.request.as_ref()?.1)
}

impl Protocol for Chunk {
    fn name(&self) -> Cow<'_, str> {
        self.request.as_ref().map_or("reply", |it| &it.1.name).into()
    }

    fn sort(&self) -> Sort {
        if self.request.is_some() { Sort::Plain } else { Sort::Answer }
    }

    fn bytes(&self) -> usize {
        self.length
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Dialect {
    #[default]
    Undecided,
    Postgres,
    Mysql,
    Text,
    Unknown,
}

#[derive(Default)]
pub struct Wire {
    server: String,
    input: Vec<u8>,
    dialect: Dialect,
    /// The number of bytes that the last packet still lacks.
    lacking: usize,
    /// The SQL of the prepared statements, by their names or numbers.
    prepared: BTreeMap<Vec<u8>, String>,
    /// The SQL whose number MySQL is about to tell.
    preparing: Option<String>,
    hidden_writes: BTreeSet<Statement>,
}

impl Wire {
    pub fn to(server: &str) -> Self {
        Self { server: server.to_owned(), ..Self::default() }
    }

    /// Makes these statements count as writes, whatever their text says.
    pub fn with_writes(self, hidden_writes: BTreeSet<Statement>) -> Self {
        Self { hidden_writes, ..self }
    }

    fn read(&mut self, bytes: &[u8]) -> Statement {
        let connection = || Statement::new("connection", Purpose::Connection);
        if self.dialect == Dialect::Undecided {
            self.dialect = match bytes {
                // It asks for encryption, or cancels a query.
                [0, 0, 0, _, 0x04, 0xd2, 0x16, ..] => return connection(),
                [0, 0, _, _, 0, 3, ..] => {
                    self.dialect = Dialect::Postgres;
                    return connection();
                }
                _ if command(bytes).is_some() && !bytes.starts_with(b"PRI * HTTP/2") => {
                    Dialect::Text
                }
                _ => Dialect::Unknown,
            };
        }
        match self.dialect {
            Dialect::Postgres | Dialect::Mysql => Some(self.sql(bytes))
                .filter(|it| !it.is_empty())
                .map_or_else(connection, |it| Statement::of_sql(&it.join("\n;"))),
            Dialect::Text => command(bytes).unwrap_or_else(connection),
            _ => Statement::new(&format!("request to {}", self.server), Purpose::Unknown),
        }
    }

    /// Returns the SQL that these packets let the server run.
    fn sql(&mut self, mut bytes: &[u8]) -> Vec<String> {
        let mut all = Vec::new();
        loop {
            let skipped = self.lacking.min(bytes.len());
            (bytes, self.lacking) = (&bytes[skipped..], self.lacking - skipped);
            let Some((&[a, b, c, d, e], rest)) = bytes.split_first_chunk() else { return all };
            let is_postgres = self.dialect == Dialect::Postgres;
            self.lacking = if is_postgres {
                (u32::from_be_bytes([b, c, d, e]) as usize).saturating_add(1)
            } else {
                u32::from_le_bytes([a, b, c, 0]) as usize + 4
            };
            let body = &rest[..rest.len().min(self.lacking.saturating_sub(5))];
            all.extend(if is_postgres { self.postgres(a, body) } else { self.mysql(d, e, body) });
        }
    }

    fn postgres(&mut self, tag: u8, body: &[u8]) -> Option<String> {
        let mut strings = body.split(|byte| *byte == 0);
        match tag {
            b'Q' => Some(text(strings.next()?)),
            b'P' => self.prepared.insert(strings.next()?.to_vec(), text(strings.next()?)).and(None),
            b'B' => self.prepared.get(strings.nth(1)?).cloned(),
            _ => None,
        }
    }

    fn mysql(&mut self, sequence: u8, command: u8, body: &[u8]) -> Option<String> {
        const QUERY: u8 = 0x03;
        const PREPARE: u8 = 0x16;
        const EXECUTE: u8 = 0x17;
        /// `CLIENT_SSL`, in the second byte of the login.
        const ENCRYPTS: u8 = 0x08;
        match (sequence, command) {
            (0, QUERY) => Some(text(body)),
            (0, PREPARE) => self.preparing.replace(text(body)).and(None),
            (0, EXECUTE) => self.prepared.get(body.get(..4)?).or(self.preparing.as_ref()).cloned(),
            (1, _) if body.len() == 31 && body[0] & ENCRYPTS != 0 => {
                (self.dialect, self.lacking) = (Dialect::Unknown, usize::MAX);
                None
            }
            _ => None,
        }
    }
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Reads the start of a request of HTTP, of Redis, or of a protocol with one command a line.
fn command(bytes: &[u8]) -> Option<Statement> {
    let line =
        bytes.split(|byte| *byte == b'\n').nth(if bytes.starts_with(b"*") { 2 } else { 0 })?;
    match std::str::from_utf8(line).ok()?.split_whitespace().collect::<Vec<_>>()[..] {
        [method, target, version] if version.starts_with("HTTP/") => {
            Some(Statement::of_http(method, target))
        }
        [word, ..] if word.bytes().all(|it| it.is_ascii_alphabetic()) => {
            let reads = word.to_ascii_lowercase().contains("get");
            Some(Statement::new(word, if reads { Purpose::Read } else { Purpose::Write }))
        }
        _ => None,
    }
}

impl Codec for Wire {
    fn feed(&mut self, bytes: &[u8]) {
        self.input.extend_from_slice(bytes);
    }

    fn decode(&mut self, _: &mut Vec<u8>) -> Decoded {
        let bytes = Bytes::from(std::mem::take(&mut self.input));
        if bytes.is_empty() {
            return Decoded::Incomplete;
        }
        let mut statement = self.read(&bytes);
        if self.hidden_writes.contains(&statement) {
            statement.purpose = Purpose::Write;
        }
        let request = Some((self.server.clone(), statement));
        Decoded::Message(Chunk { length: bytes.len(), bytes, request, is_synced: false }.into())
    }

    fn encode(&mut self, message: &Message, out: &mut Vec<u8>) -> Result<(), NoEncoding> {
        let bytes = &message.get::<Chunk>().ok_or(NoEncoding)?.bytes;
        match (self.dialect, &bytes[..], self.preparing.take()) {
            // MySQL speaks first, with version 10 of its protocol.
            (Dialect::Undecided, [_, 0, 0, 0, 10, ..], _) => self.dialect = Dialect::Mysql,
            (_, &[_, _, _, _, 0, a, b, c, d, ..], Some(sql)) => {
                _ = self.prepared.insert(vec![a, b, c, d], sql)
            }
            _ => {}
        }
        out.extend_from_slice(bytes);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use rand_chacha::ChaCha8Rng;
    use rand_chacha::rand_core::{RngCore as _, SeedableRng as _};

    use super::*;

    fn name(wire: &mut Wire, bytes: &[u8]) -> String {
        wire.feed(bytes);
        let Decoded::Message(message) = wire.decode(&mut Vec::new()) else { panic!("no message") };
        assert_eq!(message.get::<Chunk>().unwrap().bytes, bytes);
        message.name().into_owned()
    }

    #[test]
    fn a_prepared_statement_has_its_name_when_it_runs() {
        let wire = &mut Wire::to("postgres");
        for first in [
            &b"\0\0\0\x08\x04\xd2\x16\x2f"[..],
            b"\0\0\0\x09\0\x03\0\0\0",
            b"P\0\0\0\x0fa\0COMMIT\0\0\0",
        ] {
            assert_eq!(name(wire, first), "connection");
        }
        assert_eq!(name(wire, b"B\0\0\0\x07\0a\0S\0\0\0\x04"), "COMMIT");

        let wire = &mut Wire::to("mysql");
        let answer = |bytes| Message::from(Chunk::answer(Bytes::from_static(bytes), false));
        wire.encode(&answer(b"\x01\0\0\0\x0a"), &mut Vec::new()).unwrap();
        assert_eq!(name(wire, b"\x07\0\0\0\x16COMMIT"), "connection");
        wire.encode(&answer(b"\x05\0\0\x01\0\x07\0\0\0"), &mut Vec::new()).unwrap();
        assert_eq!(name(wire, b"\x05\0\0\0\x17\x07\0\0\0"), "COMMIT");
    }

    #[test]
    fn any_bytes_go_on_unchanged() {
        let (mut random, alphabet) =
            (ChaCha8Rng::seed_from_u64(1), b"\0\0\0\0\x01\x03\x09\x16\x17QPB';/* .\na\xc3\xff");
        for dialect in [Dialect::Undecided, Dialect::Postgres, Dialect::Mysql, Dialect::Text] {
            for length in 0..2_000 {
                let bytes: Vec<u8> = (0..=length % 40)
                    .map(|_| alphabet[random.next_u32() as usize % alphabet.len()])
                    .collect();
                assert!(
                    !name(&mut Wire { dialect, ..Wire::to("db") }, &bytes)
                        .contains(char::is_control)
                );
            }
        }
    }
}
