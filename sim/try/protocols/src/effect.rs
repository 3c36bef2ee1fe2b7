//! What a request does to the data and to its transaction, as far as the request and its reply show that.

use crate::operation::{Reply, Request};
use crate::statement::Purpose;

/// A step of a transaction. The flag of a reply does not show all of them: `ROLLBACK AND CHAIN` leaves it set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Control {
    Begin,
    Commit,
    Rollback,
    /// `COMMIT AND CHAIN`, and MySQL's `BEGIN`.
    CommitAndBegin,
    Savepoint(String),
    RollbackTo(String),
    Release(String),
    /// The steps of a two-phase commit, with the id of the transaction. Any connection may take the second one.
    Prepare(String),
    CommitPrepared(String),
    RollbackPrepared(String),
}

/// The reply with which a server says that a write has changed nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unchanged {
    /// A count of 0 rows, or a nil of Redis.
    NoRows,
    /// The number 0 of Redis.
    Zero,
    /// There is none. A script, a `DO` block and `TRUNCATE` count no rows.
    Unsaid,
}

impl Request {
    /// Whether it may change data. A stored function names no table, and a script need not name its keys.
    pub fn may_write(&self) -> bool {
        let is_opaque = self.statement.is_sql() || self.is_script() || self.is_unknown();
        self.accesses.iter().any(|it| it.is_write)
            || is_opaque && self.statement.purpose == Purpose::Write
    }

    fn is_unknown(&self) -> bool {
        self.accesses.is_empty() && self.parameters.is_empty()
    }

    /// Whether it runs Lua in Redis.
    pub fn is_script(&self) -> bool {
        crate::redis::is_script(&self.statement.name.to_ascii_lowercase())
    }

    /// Whether a reply without an error says that this write has changed nothing.
    pub fn is_refused_by(&self, reply: &Reply) -> bool {
        match self.unchanged {
            // `WITH changed AS (… RETURNING id) SELECT count(*) FROM changed` has its count in a row.
            Unchanged::NoRows => {
                reply.count == 0
                    || self.statement.name == "WITH"
                        && reply.columns == ["count"]
                        && reply.rows == [["0"]]
            }
            Unchanged::Zero => reply.rows == [["0"]],
            Unchanged::Unsaid => false,
        }
    }
}
