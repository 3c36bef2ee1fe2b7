//! The state that a master keeps of a replica.

use crate::machine::{ConnectionId, NodeId};

/// The state of a replica's synchronisation. Source: `server.h`, `SLAVE_STATE_*`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    /// It waits for a copy to begin: `wait_bgsave`, `SLAVE_STATE_WAIT_BGSAVE_START`.
    Waiting,
    /// A copy is under way to it: `wait_bgsave`, `SLAVE_STATE_WAIT_BGSAVE_END`.
    Copying,
    /// It has its copy, or needed none.
    Online {
        /// The stream goes to it: after a copy not before its first word, which says that it has loaded
        /// it. Source: `repl_start_cmd_stream_on_ack`.
        is_streamed: bool,
    },
}

#[derive(Debug)]
pub(crate) struct Replica {
    pub(crate) connection: ConnectionId,
    pub(crate) peer: NodeId,
    /// The port that it has named: `slave_listening_port`.
    pub(crate) port: u16,
    pub(crate) phase: Phase,
    /// The offset up to which it was sent the stream or a copy.
    pub(crate) sent: i64,
    /// The offset that it has acknowledged: `repl_ack_off`.
    pub(crate) acknowledged: i64,
    /// The offset up to which it has synced its file: `repl_aof_off`.
    pub(crate) synced: i64,
    /// When it was last heard of: Unix seconds, `repl_ack_time`.
    pub(crate) heard_s: i64,
    /// When it asked for its copy: Unix seconds, `lastinteraction`.
    pub(crate) asked_s: i64,
}

impl Replica {
    /// True when it counts as one that has its data.
    pub(crate) const fn is_online(&self) -> bool {
        matches!(self.phase, Phase::Online { .. })
    }

    /// Its state as `INFO` shows it. Source: `replstateToString`.
    pub(crate) const fn state(&self) -> &'static str {
        match self.phase {
            Phase::Waiting | Phase::Copying => "wait_bgsave",
            Phase::Online { .. } => "online",
        }
    }
}
