//! Gives each chunk of a connection to a real server its operations. It only reads: the bytes go on as they came.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::OnceLock;

use bytes::Bytes;
use fencepost_core::message::{Message, Sort};
use fencepost_core::payload::Protocol;
use fencepost_protocols::{Batch, Decoder, Operation, Purpose, Statement, sql_error};
use fencepost_scenario::backends::protocol::{Codec, Decoded, NoEncoding};
use serde::Serialize;

use crate::readable::readable;

/// The history keeps each chunk, and a batch can have 60,000 requests.
const MOST_OPERATIONS: usize = 64;

/// The decoder gets so many bytes at a time, so that it never returns all operations of a large batch at once.
const PIECE: usize = 1 << 14;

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
    /// The [`Wire`] fills this cell of an answer when it delivers the answer.
    #[serde(skip)]
    content: OnceLock<Content>,
}

#[derive(Debug, Default, PartialEq)]
struct Content {
    operations: Vec<Operation>,
    is_sql: bool,
    is_foreign: bool,
}

impl Chunk {
    pub fn answer(bytes: Bytes, is_synced: bool) -> Self {
        Self { length: bytes.len(), bytes, request: None, is_synced, content: OnceLock::new() }
    }

    /// Returns the operations that this chunk completes. An answer has none until its client gets it.
    pub fn operations(&self) -> &[Operation] {
        self.content.get().map_or(&[], |it| &it.operations)
    }

    /// Whether it is a delivered answer for which [`Decoder::is_foreign`] holds.
    pub fn is_foreign(&self) -> bool {
        self.content.get().is_some_and(|it| it.is_foreign)
    }

    /// Returns the text of an error with which PostgreSQL or MySQL answers. A compressed one shows only after its delivery.
    pub fn error(&self) -> Option<String> {
        let of_reply = |operation: &Operation| match operation {
            Operation::Reply(reply) => reply.error.clone(),
            _ => None,
        };
        let sql = self.content.get().filter(|it| it.is_sql);
        sql.and_then(|it| it.operations.iter().find_map(of_reply))
            .or_else(|| sql_error(&self.bytes))
    }
}

impl Content {
    /// If it is full, the latest of the least important operations makes room. The last one of a batch always stays, since
    /// its reply says whether the batch is committed.
    fn add(&mut self, operation: Operation) {
        if self.operations.len() == MOST_OPERATIONS {
            let kept = self.operations.iter().map(importance).enumerate().rev();
            self.operations.remove(kept.min_by_key(|it| it.1).map_or(0, |it| it.0));
        }
        self.operations.push(operation);
    }
}

/// Commits and locks are few, and a reader of the history needs each of them.
fn importance(operation: &Operation) -> u8 {
    match operation {
        Operation::Unreadable(_) => 4,
        Operation::Request(request) if request.control.is_some() => 3,
        Operation::Request(request) => match request.statement.purpose {
            Purpose::Commit | Purpose::Lock | Purpose::Release => 3,
            Purpose::Write | Purpose::Unknown => 2,
            Purpose::Session | Purpose::Read | Purpose::Renewal => 1,
            Purpose::Connection => 0,
        },
        Operation::Reply(reply) => match reply.error.as_deref() {
            Some(fencepost_protocols::NOT_RUN) => 0,
            Some(_) => 3,
            None => 1 + u8::from(!reply.is_in_transaction),
        },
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

#[derive(Default)]
pub struct Wire {
    server: String,
    input: Vec<u8>,
    decoder: Decoder,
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

    fn read(&mut self, bytes: &[u8]) -> (Statement, Content) {
        let (mut batch, mut content) = (Batch::default(), Content::default());
        for mut operation in bytes.chunks(PIECE).flat_map(|it| self.decoder.from_client(it)) {
            if let Operation::Request(request) = &mut operation {
                batch.add(&request.statement);
                // PostgreSQL logs the lock of a row as it logs a write.
                let locks_rows = request.accesses.iter().any(|it| it.locks_rows);
                if self.hidden_writes.contains(&request.statement) && !locks_rows {
                    request.statement.purpose = Purpose::Write;
                }
            }
            content.add(operation);
        }
        let mut statement = match self.decoder.unreadable() {
            Some(_) => Statement::new(&format!("request to {}", self.server), Purpose::Unknown),
            None => batch.statement(),
        };
        // Only the trial knows the passwords of the environment.
        statement.name = readable(&statement.name);
        if self.hidden_writes.contains(&statement) {
            statement.purpose = Purpose::Write;
        }
        (statement, content)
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
        let (statement, content) = self.read(&bytes);
        let request = Some((self.server.clone(), statement));
        Decoded::Message(
            Chunk { request, content: content.into(), ..Chunk::answer(bytes, false) }.into(),
        )
    }

    fn encode(&mut self, message: &Message, out: &mut Vec<u8>) -> Result<(), NoEncoding> {
        use fencepost_protocols::Protocol::{Mysql, Postgres};
        let chunk = message.get::<Chunk>().ok_or(NoEncoding)?;
        let mut content = Content::default();
        for piece in chunk.bytes.chunks(PIECE) {
            self.decoder.from_server(piece).into_iter().for_each(|it| content.add(it));
        }
        content.is_sql = matches!(self.decoder.protocol(), Some(Postgres | Mysql));
        content.is_foreign = self.decoder.is_foreign();
        _ = chunk.content.set(content);
        out.extend_from_slice(&chunk.bytes);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn send(wire: &mut Wire, bytes: &[u8]) -> Message {
        wire.feed(bytes);
        let Decoded::Message(message) = wire.decode(&mut Vec::new()) else { panic!("no message") };
        assert_eq!(message.get::<Chunk>().unwrap().bytes, bytes);
        message
    }

    #[test]
    fn a_chunk_has_the_name_of_the_requests_that_it_completes() {
        let wire = &mut Wire::to("postgres");
        for first in [&b"\0\0\0\x09\0\x03\0\0\0"[..], b"Q\0", b"\0\0\x12BEGIN; COM"] {
            assert_eq!(send(wire, first).name(), "connection");
        }
        assert_eq!(send(wire, b"MIT\0").name(), "BEGIN; COMMIT");
        assert_eq!(send(wire, b"?????").name(), "request to postgres");
    }

    #[test]
    fn a_large_batch_keeps_its_write() {
        let batch = "GET a\n".repeat(1_000) + "DEL a\n";
        let message = send(&mut Wire::to("redis"), batch.as_bytes());
        let chunk = message.get::<Chunk>().unwrap();
        assert_eq!(chunk.operations().len(), MOST_OPERATIONS);
        let Operation::Request(last) = &chunk.operations()[MOST_OPERATIONS - 1] else { panic!() };
        assert_eq!(last.text, "DEL a");
    }

    #[test]
    fn each_copy_of_a_delivered_answer_has_its_replies() {
        let wire = &mut Wire::to("redis");
        send(wire, b"GET a\n");
        let answer = Message::from(Chunk::answer(Bytes::from_static(b":7\r\n"), false));
        let in_history = answer.clone();
        wire.encode(&answer, &mut Vec::new()).unwrap();
        let [Operation::Reply(reply)] = in_history.get::<Chunk>().unwrap().operations() else {
            panic!("no reply")
        };
        assert_eq!(reply.rows, [["7"]]);
    }
}
