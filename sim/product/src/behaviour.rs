//! The facts about a backend from which `check` and `try` choose their faults.

use std::time::Duration;

use fencepost_core::message::Message;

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
    /// The name of the message that renews a lease, if clients spread their other requests over all servers.
    pub renewal: Option<&'static str>,
    /// Whether a waiting client loses its place in the queue with its lease, and may not notice.
    pub waiters_expire: bool,
    /// Whether a client's lease begins before its wait. A grant can then come at any time between two renewals.
    pub lease_begins_early: bool,
    /// Whether the server frees a lock as soon as the holder's connection is gone.
    pub ends_with_connection: bool,
    /// Whether a client that cannot reach its server takes another one, which grants the lock by itself.
    pub servers_grant_apart: bool,
    /// Whether a leader that waits for its disk sends no heartbeats, so that another server replaces it.
    pub disk_stops_leader: bool,
    /// Whether a holder that is cut off can hear of it long after a rival has got the lock.
    pub holder_hears_late: bool,
    /// The times of silence after which a server sends keepalives. It ends the session if they get no answer.
    pub keepalives: Vec<Duration>,
    /// The silence after which a server ends a session whose client still runs. It limits a pause like a lease.
    pub idle_timeout: Option<Duration>,
    /// Notes that explain two holders, each with its explanation.
    pub causes: &'static [(&'static str, &'static str)],
    pub eviction: Option<Eviction>,
    /// Classifies the clients' requests, if servers that watch each other have no work without a fault. These may rest
    /// in the runs of a check.
    pub rest: Option<fn(&Message) -> Request>,
    /// Whether the shards without the lock may rest too.
    pub other_shards_rest: bool,
}

/// The settings with which a check tests the eviction of locks.
#[derive(Clone, Copy, Debug)]
pub struct Eviction {
    /// Switches eviction off.
    pub off: &'static str,
    /// Lets another client fill the memory within 2 s, and replace all keys as often.
    pub fill: &'static [&'static str],
}

/// The work that a client's request gives to other servers than its receiver.
#[derive(Clone, Copy, Debug)]
pub enum Request {
    Local,
    /// The client wants messages, which may come through other shards.
    Subscribes,
    WaitsForReplicas,
}
