//! The facts about a backend from which `check` and `try` choose their faults.

use std::time::Duration;

use crate::Row;

/// How the servers behave under faults. The default fits servers that have none of these features.
#[derive(Clone, Debug, Default)]
pub struct Behaviour {
    /// Whether a server alone decides when a lock expires. Otherwise a rival may have to watch the holder for a whole
    /// lease, or to stand in a queue.
    pub expires_locks: bool,
    /// Whether each master has only some of the keys, and sends clients to the others.
    pub is_sharded: bool,
    /// The note that a new leader writes, if the servers elect one. Clients then have a session on any server, and a new
    /// leader gives each session its whole time-out again.
    pub leader_event: Option<&'static str>,
    /// The silence after which a server ends a session whose client still runs. It limits a pause like a lease.
    pub idle_timeout: Option<Duration>,
    /// Notes that explain two holders, each with its explanation.
    pub causes: &'static [(&'static str, &'static str)],
    /// The rows that `check` adds to its table of faults. They have the same names under all settings.
    pub rows: &'static [Row],
    /// Whether servers that watch each other have no work without a fault. These may rest in the runs of a check.
    pub watchers_rest: bool,
    /// Whether the shards without the lock may rest too.
    pub other_shards_rest: bool,
}
