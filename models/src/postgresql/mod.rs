//! PostgreSQL 15 and PgBouncer, as far as locks need them: sessions, transactions, advisory locks, row
//! locks, timeouts and standbys. A statement is a value, not SQL.
//!
//! ```
//! use fencepost_models::message::Message;
//! use fencepost_models::note::Name;
//! use fencepost_models::postgresql::{IfTaken, LockKind, Query, Statement};
//!
//! // SELECT … FROM stock FOR UPDATE SKIP LOCKED
//! let (kind, if_taken) = (LockKind::Row, IfTaken::Skip);
//! let lock = Statement::Lock { name: Name::from("stock"), kind, if_taken, timeout: None };
//! assert_eq!(Message::from(Query::from(lock)).name(), "for-update");
//! ```
//!
//! `models/postgresql/FIDELITY.md` compares the model with the real servers.

mod client;
mod pooler;
mod protocol;
mod server;

pub use self::client::{Client, Timeouts};
pub use self::pooler::{PoolMode, Pooler, PoolerSettings, SERVER_LOGIN_RETRY};
pub(crate) use self::protocol::MESSAGES;
pub use self::protocol::{Error, IfTaken, LockKind, Promote, Query, Reply, STOCK_ROW, Statement};
pub use self::server::{Cluster, Server, ServerSettings, Stock, WAL_RETRIEVE_RETRY_INTERVAL};

/// The events of [`Note::PostgreSql`](crate::note::Note::PostgreSql).
pub mod event {
    /// A session asks for a lock that it has for another client of a pooler, and gets it.
    pub const SESSION_SHARED: &str = "session-shared";
    /// A session is to unlock a lock that another session has.
    pub const UNLOCK_MISSED: &str = "unlock-missed";
    /// A statement has waited for a lock for too long.
    pub const LOCK_TIMEOUT: &str = "lock-timeout";
    /// A transaction has ended without a commit, and its order with it.
    pub const ROLLED_BACK: &str = "rolled-back";
    /// A standby has become a primary.
    pub const STANDBY_PROMOTED: &str = "standby-promoted";
    /// A server follows a new primary.
    pub const PRIMARY_CHANGED: &str = "primary-changed";

    pub(crate) const ALL: &[&str] = &[
        SESSION_SHARED,
        UNLOCK_MISSED,
        LOCK_TIMEOUT,
        ROLLED_BACK,
        STANDBY_PROMOTED,
        PRIMARY_CHANGED,
    ];
}
