//! What a [`Decoder`](crate::Decoder) finds.
//!
//! A value is one line of text without quotes, such as `200`, `alice`, `true` or `NULL`. Other bytes have the form `\x00ff`.
//! A long value has its start, `…` and a hash.

use std::collections::VecDeque;
use std::fmt;
use std::time::Duration;

use crate::effect::{Control, Unchanged};
use crate::secrecy::Secrecy;
use crate::statement::{Purpose, Statement};
use crate::text;

/// The error of a statement that the server has skipped.
pub const NOT_RUN: &str = "not run, because an earlier statement failed";

pub(crate) const MOST_ROWS: usize = 5;
/// The bound on the parameters, accesses and columns of one operation.
pub(crate) const MOST_ITEMS: usize = 64;
const MOST_UNANSWERED: usize = 1 << 20;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operation {
    Request(Request),
    Reply(Reply),
    /// It is the last operation of its connection.
    Unreadable(Unreadable),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// The requests of a connection count from 0. Each statement of a query is a request.
    pub number: u64,
    pub statement: Statement,
    /// One line for people, with its parameters and without secrets. All other fields have the true values.
    pub text: String,
    /// The values that the text leaves out.
    pub secrets: Vec<String>,
    pub parameters: Vec<String>,
    pub accesses: Vec<Access>,
    pub locks: Vec<Lock>,
    /// Whether the end of its SQL was too long to read. It then counts as a write.
    pub is_cut: bool,
    /// Whether its data follows it, as that of `COPY` does. Only a reply then shows that the server has got all of it.
    pub is_streamed: bool,
    pub control: Option<Control>,
    pub unchanged: Unchanged,
    /// A hash of the Lua script that it runs.
    pub script: Option<u64>,
}

/// The data that a request touches in one place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Access<Value = String> {
    /// A table in lower case and without its schema, a key of Redis, or a path of HTTP.
    pub place: String,
    pub is_write: bool,
    pub is_insert: bool,
    /// When the server will delete the key, if this inserts it or only sets that time.
    pub ttl: Option<Ttl>,
    /// Whether it reads with `FOR UPDATE`, `FOR SHARE` or the like.
    pub locks_rows: bool,
    /// The values that each of its rows has. Without any, it may touch all rows.
    pub filter: Vec<(String, Value)>,
    /// The columns that it reads or assigns. `*` stands for all. Only an assigned literal or parameter has a value.
    pub columns: Vec<(String, Option<Value>)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ttl {
    After(Duration),
    /// At a time on the server's clock.
    At,
}

/// A call of a function that takes or releases a lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lock {
    pub function: String,
    /// The values in the arguments that name the lock, with commas between them. A column gives none.
    pub name: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reply {
    /// The number of its request.
    pub request: u64,
    pub columns: Vec<String>,
    /// The first rows. For Redis, each element of an array is a row.
    pub rows: Vec<Vec<String>>,
    /// The number of rows that the server has returned or changed. A nil of Redis has none.
    pub count: u64,
    pub error: Option<String>,
    /// The status code of HTTP.
    pub status: Option<u16>,
    /// Whether a transaction is open afterwards. PostgreSQL has one between the statements of a batch, too.
    pub is_in_transaction: bool,
    /// Whether a commit has failed without an error. PostgreSQL then answers `ROLLBACK`, and Redis answers `EXEC` with nil.
    pub is_rolled_back: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Unreadable {
    Encrypted,
    Http2,
    Zstd,
    UnknownProtocol,
    LostFraming,
    TooManyUnanswered,
}

impl fmt::Display for Unreadable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Encrypted => "the connection is encrypted",
            Self::Http2 => "the connection uses HTTP/2",
            Self::Zstd => "the connection is compressed with zstd",
            Self::UnknownProtocol => "the protocol is unknown",
            Self::LostFraming => "the bytes do not follow their protocol",
            Self::TooManyUnanswered => "over a million requests have no reply",
        })
    }
}

impl Request {
    pub fn new(statement: Statement, text: &str) -> Self {
        Self {
            number: 0,
            statement,
            text: text::line(text),
            secrets: Vec::new(),
            parameters: Vec::new(),
            accesses: Vec::new(),
            locks: Vec::new(),
            is_cut: false,
            is_streamed: false,
            control: None,
            unchanged: Unchanged::Unsaid,
            script: None,
        }
    }

    /// Returns the secrecy of a column that it reads or writes. A key of Redis names all its values.
    pub fn secrecy_of(&self, column: &str) -> Secrecy {
        let Some(Access { place, columns, .. }) = self.accesses.first() else {
            return Secrecy::of(column);
        };
        let names =
            columns.iter().map(|it| &*it.0).chain([&**place]).filter(|_| !self.statement.is_sql());
        names.chain([column]).map(|it| Secrecy::of_column(place, it)).max().unwrap_or_default()
    }

    pub(crate) fn of_connection(text: &str) -> Self {
        Self::new(Statement::connection(), text)
    }

    /// A request that the server runs, and whose SQL is unknown.
    pub(crate) fn of_unknown_sql(name: &str) -> Self {
        Self::new(Statement::new(name, Purpose::Write), name)
    }
}

impl<Value> Access<Value> {
    pub(crate) fn new(place: &str, is_write: bool) -> Self {
        Self {
            place: place.to_owned(),
            is_write,
            is_insert: false,
            ttl: None,
            locks_rows: false,
            filter: Vec::new(),
            columns: Vec::new(),
        }
    }
}

impl Reply {
    /// Counts a row, and decodes it if it is among the first.
    pub(crate) fn add_row(&mut self, values: impl FnOnce() -> Vec<String>) {
        self.count = self.count.saturating_add(1);
        if self.rows.len() < MOST_ROWS {
            self.rows.push(values());
        }
    }

    /// An error or the name of a column can quote its statement.
    pub(crate) fn hide_quoted_secrets(&mut self, has_secret: bool) {
        for text in self.error.iter_mut().chain(&mut self.columns).filter(|_| has_secret) {
            if let Some(quote) = text.find(['\'', '"', '`']) {
                text.replace_range(quote.., text::HIDDEN);
            }
        }
    }
}

/// Collects the operations of a connection, and numbers its requests.
#[derive(Debug, Default)]
pub(crate) struct Output {
    pub operations: Vec<Operation>,
    requests: u64,
}

impl Output {
    pub fn request(&mut self, request: Request) -> u64 {
        let number = self.requests;
        self.requests += 1;
        self.operations.push(Operation::Request(Request { number, ..request }));
        number
    }

    pub fn reply(&mut self, reply: Reply) {
        self.operations.push(Operation::Reply(reply));
    }
}

/// Keeps the memory bounded if a server never answers.
pub(crate) fn check_length<T>(unanswered: &VecDeque<T>) -> Result<(), Unreadable> {
    if unanswered.len() > MOST_UNANSWERED { Err(Unreadable::TooManyUnanswered) } else { Ok(()) }
}
