//! A request without its values: its name, and the purpose that its text shows.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use crate::text;

/// A batch has no name of its own beyond so many statements.
const MOST_NAMES: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Purpose {
    /// It opens or closes a connection, or prepares a statement.
    Connection,
    /// It changes only the session, as `BEGIN` and `SET` do.
    Session,
    Read,
    Renewal,
    Release,
    Lock,
    Commit,
    Write,
    /// The protocol is unknown or encrypted.
    Unknown,
}

/// Requests that differ only in their values are the same statement.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Statement {
    pub name: String,
    pub purpose: Purpose,
    /// A hash of its SQL, its script or its kind of key. It tells statements with the same name apart.
    words: Option<u64>,
    is_sql: bool,
    /// Whether it takes or releases a lock that belongs to its connection.
    pub is_of_session_lock: bool,
}

impl Statement {
    pub fn new(name: &str, purpose: Purpose) -> Self {
        Self {
            name: text::line(name),
            purpose,
            words: None,
            is_sql: false,
            is_of_session_lock: false,
        }
    }

    pub fn connection() -> Self {
        Self::new("connection", Purpose::Connection)
    }

    pub(crate) fn with_words(self, words: &[u8]) -> Self {
        Self { words: Some(hash(words)), ..self }
    }

    pub(crate) fn with_sql(self, words: &[u8]) -> Self {
        Self { is_sql: true, ..self.with_words(words) }
    }

    pub const fn is_sql(&self) -> bool {
        self.is_sql
    }

    /// Returns the text that tells it from other statements of its name and purpose, such as `sql-1f3a`.
    pub fn id(&self) -> String {
        let kind = match (self.is_sql, self.is_of_session_lock) {
            (_, true) => "lock",
            (true, _) => "sql",
            _ => "request",
        };
        self.words.map_or(kind.to_owned(), |it| format!("{kind}-{it:x}"))
    }

    pub fn with_id(self, id: &str) -> Option<Self> {
        let (kind, words) = id.split_once('-').unwrap_or((id, ""));
        let words = u64::from_str_radix(words, 16).ok();
        Some(Self { words, is_sql: kind != "request", is_of_session_lock: kind == "lock", ..self })
            .filter(|it| it.id() == id)
    }

    /// The paths are those of etcd's JSON gateway and of Consul.
    pub fn of_http(method: &str, target: &str) -> Self {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let is_value = |part: &str| {
            part.contains(|c: char| c.is_ascii_digit())
                && !(part.len() == 2 && part.starts_with('v'))
        };
        let path = path
            .split('/')
            .map(|it| if is_value(it) { "…" } else { it })
            .collect::<Vec<_>>()
            .join("/");
        let mut keys = query.split('&').filter_map(|it| it.split('=').next());
        let key = keys.find(|it| ["acquire", "release"].contains(it)).map(|it| format!("?{it}"));
        let name = format!("{method} {path}{}", key.unwrap_or_default());
        let has = |parts: &[&str]| parts.iter().any(|it| name.contains(it));
        let purpose = match method {
            _ if has(&["/v3/lock/lock", "/v3/election/campaign", "?acquire"]) => Purpose::Lock,
            _ if has(&["/v3/lock/unlock", "/v3/election/resign", "?release"]) => Purpose::Release,
            _ if has(&["/v3/lease/keepalive", "/v1/session/renew"]) => Purpose::Renewal,
            _ if has(&["/v3/lease/", "/v1/session/"]) => Purpose::Session,
            _ if has(&["/v3/kv/range", "/v3/watch"]) => Purpose::Read,
            "GET" | "HEAD" => Purpose::Read,
            _ => Purpose::Write,
        };
        Self::new(&name, purpose)
    }
}

/// Saved plans have this number. Many readers of JSON keep only 53 bits of one.
pub(crate) fn hash(bytes: &[u8]) -> u64 {
    xxh3_64(bytes) >> 11
}

/// Combines the statements that a client sends at once. Repeating a statement changes nothing.
#[derive(Debug, Default)]
pub struct Batch {
    names: Vec<String>,
    purpose: Option<Purpose>,
    words: BTreeSet<u64>,
    is_sql: bool,
    is_of_session_lock: bool,
}

impl Batch {
    pub fn add(&mut self, statement: &Statement) {
        if statement.purpose == Purpose::Connection {
            return;
        }
        if self.names.len() < MOST_NAMES && self.names.last() != Some(&statement.name) {
            self.names.push(statement.name.clone());
        }
        self.purpose = self.purpose.max(Some(statement.purpose));
        self.words.extend(statement.words);
        self.is_sql |= statement.is_sql;
        self.is_of_session_lock |= statement.is_of_session_lock;
    }

    pub fn statement(&self) -> Statement {
        let Some(purpose) = self.purpose else { return Statement::connection() };
        let words = match self.words.len() {
            0 | 1 => self.words.first().copied(),
            _ => Some(hash(&Vec::from_iter(self.words.iter().flat_map(|it| it.to_le_bytes())))),
        };
        Statement {
            words,
            is_sql: self.is_sql,
            is_of_session_lock: self.is_of_session_lock,
            ..Statement::new(&self.names.join("; "), purpose)
        }
    }
}
