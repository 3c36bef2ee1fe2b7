//! The differences between PostgreSQL and MySQL, for the server that they share.

use std::time::Duration;

use crate::machine::NodeId;
use crate::mysql::Release;
use crate::note::Note;
use crate::postgresql::{Error, Reply};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialect {
    PostgreSql,
    MySql { release: Release, is_galera: bool },
}

impl Dialect {
    /// Returns the note for one of [`crate::postgresql::event`].
    pub const fn note(self, event: &'static str, peer: NodeId, detail: String) -> Note {
        match self {
            Self::PostgreSql => Note::PostgreSql { event, peer, detail },
            Self::MySql { .. } => Note::Event { event, detail },
        }
    }

    pub const fn log_file(self) -> &'static str {
        match self {
            Self::PostgreSql => "postgresql/wal",
            Self::MySql { .. } => "mysql/binlog",
        }
    }

    pub const fn refuses_locks(self) -> bool {
        matches!(self, Self::MySql { release, is_galera: true } if release.refuses_locks_in_galera())
    }

    /// Returns how long a statement with this timeout waits for a lock. Zero is without end, and `None` is not at all.
    pub fn wait(self, asked: Duration) -> Option<Duration> {
        match self {
            Self::PostgreSql => Some(asked),
            Self::MySql { release, .. } => Some(release.wait(asked)).filter(|it| !it.is_zero()),
        }
    }

    /// Returns the answer to a statement that has waited in vain. `GET_LOCK` returns 0.
    pub const fn after_wait(self) -> Reply {
        match self {
            Self::PostgreSql => Reply::Error(Error::LockNotAvailable),
            Self::MySql { .. } => Reply::NoRow,
        }
    }

    /// Returns the last answer to an idle session, and the reason for its end. A client of MySQL sees only that its
    /// connection is closed.
    pub const fn after_idling(self, is_in_transaction: bool) -> (Option<Error>, &'static str) {
        match self {
            Self::PostgreSql if is_in_transaction => {
                (Some(Error::IdleInTransactionSessionTimeout), "idle in a transaction for too long")
            }
            Self::PostgreSql => (Some(Error::IdleSessionTimeout), "idle for too long"),
            Self::MySql { .. } => (None, "idle for `wait_timeout`"),
        }
    }

    /// Returns whether the end of an idle session discards the answers that have not got through. Source:
    /// MariaDB calls `vio_set_linger` with 0 s when a read times out, as `strace` confirms.
    pub const fn resets_after_idling(self) -> bool {
        matches!(self, Self::MySql { release: Release::MariaDb10 | Release::MariaDb10May2023, .. })
    }

    /// Returns whether a step of the wall clock can end an idle session. MySQL leaves `wait_timeout` to the kernel,
    /// as the timeout of a read.
    pub const fn idles_by_wall_clock(self) -> bool {
        matches!(self, Self::PostgreSql)
    }
}
