//! The interface between a server and its part in the cluster: facts go in, orders come out.

use bytes::Bytes;

use super::SlotSet;
use crate::machine::NodeId;
use crate::model::address::{host, redis_port};

/// The facts that the cluster needs from its server.
#[derive(Clone, Copy)]
pub(crate) struct Facts<'a> {
    /// The replication offset: `replicationGetSlaveOffset` on a replica,
    /// `server.master_repl_offset` on a master.
    pub(crate) offset: u64,
    /// It follows a master, or tries to: `server.masterhost`.
    pub(crate) follows: bool,
    /// A replica: for how many seconds its master has been silent (`server.master->lastinteraction`),
    /// or the link to it down (`server.repl_down_since`).
    pub(crate) master_silent_s: u64,
    /// `repl-ping-replica-period`.
    pub(crate) repl_ping_replica_period_s: u32,
    pub(crate) keys: &'a dyn Keys,
}

/// The keys of the only database that a node of a cluster has.
pub(crate) trait Keys {
    fn is_empty(&self) -> bool;
    /// True when there is such a key, and it has not expired.
    fn contains(&self, key: &[u8]) -> bool;
    fn slots(&self) -> SlotSet;
    /// The keys of a slot, in any order that is always the same.
    fn of_slot(&self, slot: u16) -> Vec<Bytes>;
}

#[derive(Clone, Copy)]
pub(crate) struct Turn<'a> {
    pub(crate) facts: Facts<'a>,
    /// `mstime`: Unix milliseconds on the wall clock, which may be set back and forth.
    pub(crate) now_ms: i64,
}

/// An action that the cluster asks of its server. The server carries them out at once, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Order {
    /// Follow a master: `replicationSetMaster`.
    Follow(NodeId),
    /// Become a master: `replicationUnsetMaster`.
    Lead,
    /// Carry out no writes before a moment on the wall clock, in Unix milliseconds: `pauseClients`
    /// for the purpose `PAUSE_DURING_FAILOVER`.
    PauseWrites { until_ms: i64 },
    /// Carry them out again: `unpauseClients` for the same purpose.
    ResumeWrites,
    /// Delete the keys of lost slots, without propagation: `delKeysInSlot`.
    DeleteKeys(SlotSet),
    /// Delete all keys: `emptyData`.
    DeleteAllKeys,
    /// Take the subscribers off the shard channels in slots that this shard no longer serves:
    /// `removeChannelsInSlot`.
    DropShardChannels(SlotSet),
    /// Hand a message that was published at another node to the subscribers here:
    /// `pubsubPublishMessage`.
    Publish {
        /// Where.
        channel: Bytes,
        message: Bytes,
        /// On a channel of a shard.
        sharded: bool,
    },
}

pub(super) fn shown(node: Option<NodeId>) -> String {
    node.map_or_else(|| "?".to_owned(), |node| format!("{}:{}", host(node), redis_port(node)))
}
