//! The settings of an ensemble.

use std::collections::BTreeMap;
use std::time::Duration;

use super::protocol::ServerId;
use crate::machine::NodeId;

/// The settings that all servers of an ensemble share: `zoo.cfg`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EnsembleSettings {
    /// The servers with their nodes: `server.N`. All of them vote.
    pub servers: BTreeMap<ServerId, NodeId>,
    /// `tickTime`: the unit of the other times.
    pub tick: Duration,
    /// `initLimit`: the ticks that a follower has to connect to a leader and to receive its log.
    pub init_limit: u32,
    /// `syncLimit`: the ticks that a follower may be silent, or behind with a proposal.
    pub sync_limit: u32,
    /// Whether a follower writes the new leader's log to disk before it acknowledges the log.
    /// ZooKeeper 3.8.0 does not wait for the disk. If servers then fail one after the other, it can
    /// lose writes that clients believe are safe. Later releases wait. Source: issues
    /// ZOOKEEPER-4643 and ZOOKEEPER-4646; `Learner.java` of 3.8.0 and 3.8.6, `syncWithLeader`,
    /// `case Leader.NEWLEADER`.
    pub logs_before_ack: bool,
}

impl EnsembleSettings {
    /// Creates the settings for an ensemble on these nodes, numbered from 1. The times are those of
    /// the sample file. Source: `conf/zoo_sample.cfg`.
    pub fn new(nodes: impl IntoIterator<Item = NodeId>) -> Self {
        Self {
            servers: (1..).map(ServerId).zip(nodes).collect(),
            tick: Duration::from_secs(2),
            init_limit: 10,
            sync_limit: 5,
            logs_before_ack: false,
        }
    }

    /// The shortest and the longest session that a client can have: 2 and 20 ticks. Source:
    /// `ZooKeeperServer.java`, `setMinSessionTimeout`, `setMaxSessionTimeout`.
    pub(super) fn session_timeouts_ms(&self) -> (u32, u32) {
        let tick_ms = self.tick_ms();
        (tick_ms.saturating_mul(2), tick_ms.saturating_mul(20))
    }

    pub(super) fn tick_ms(&self) -> u32 {
        u32::try_from(self.tick.as_millis()).unwrap_or(u32::MAX)
    }

    pub(super) fn init_timeout(&self) -> Duration {
        self.tick * self.init_limit
    }

    pub(super) fn sync_timeout(&self) -> Duration {
        self.tick * self.sync_limit
    }

    pub(super) fn is_quorum(&self, servers: usize) -> bool {
        servers > self.servers.len() / 2
    }
}
