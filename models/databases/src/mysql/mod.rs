//! MySQL and MariaDB, as far as `GET_LOCK` needs them.
//!
//! That lock belongs to a session, like an advisory lock of PostgreSQL. So both products share the server, the
//! pooler and the client in [`crate::postgresql`], and `Dialect` has their differences.
//!
//! Galera replicates tables and no locks. So the nodes of a cluster are servers that never talk to each other
//! here, and a scenario cannot use their tables.
//!
//! `models/databases/mysql/FIDELITY.md` compares the model with the real servers.

#[cfg(test)]
mod recorded;

use std::time::Duration;

use crate::named::named;

/// The names of the statements that PostgreSQL does not have.
pub(crate) const MESSAGES: &[&str] = &["get-lock", "release-lock", "next-token"];

/// A node of a Galera cluster has answered `GET_LOCK` with an error. The other events are those of PostgreSQL.
pub(crate) const LOCK_REFUSED: &str = "lock-refused";

/// A release of MySQL or MariaDB.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Release {
    #[default]
    MySql9,
    MariaDb10,
    /// The releases of May 2023, which refuse `GET_LOCK` in a Galera cluster.
    MariaDb10May2023,
}

named!(Release: "mysql-9" => MySql9, "mariadb-10.11" => MariaDb10, "mariadb-10.11.3" => MariaDb10May2023);

impl Release {
    /// Returns the name in reports.
    pub const fn product(self) -> &'static str {
        match self {
            Self::MySql9 => "MySQL 9.6",
            Self::MariaDb10 => "MariaDB 10.11",
            Self::MariaDb10May2023 => "MariaDB 10.11.3",
        }
    }

    /// Returns how long `GET_LOCK` waits with this argument. Source: the recorded cases, in which MySQL takes
    /// 0.4 for 0 and 1.5 for 2.
    pub(crate) const fn wait(self, asked: Duration) -> Duration {
        match self {
            Self::MySql9 => {
                Duration::from_secs(asked.saturating_add(Duration::from_millis(500)).as_secs())
            }
            Self::MariaDb10 | Self::MariaDb10May2023 => asked,
        }
    }

    /// Source: MDEV-30473, which the release notes of MariaDB 10.11.4 take back.
    pub(crate) const fn refuses_locks_in_galera(self) -> bool {
        matches!(self, Self::MariaDb10May2023)
    }
}
