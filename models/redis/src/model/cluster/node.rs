//! The state that a node keeps of another node.

use std::sync::Arc;

use super::{BusMessage, Flags, NodeName, SlotSet};
use crate::lean::VecMap;
use crate::machine::{ConnectionId, NodeId};

/// A node, as this one knows it: `clusterNode`. Times are Unix milliseconds on the wall clock, as
/// Redis keeps them; 0 for never.
///
/// The fields that gossip reads come first, so that they share a line of the processor's cache.
#[derive(Debug)]
#[repr(C, align(64))]
pub(super) struct Node {
    pub(super) name: NodeName,
    /// Where it is; none with [`Flags::NOADDR`].
    pub(super) address: Option<NodeId>,
    pub(super) flags: Flags,
    pub(super) heard: Heard,
    /// The epoch of its claim, as far as it is known.
    pub(super) config_epoch: u64,
    /// The slots that it serves, as far as this node thinks. A slot is in one node's set at most.
    pub(super) slots: SlotSet,
    /// Its master, when it is a replica and its master is known.
    pub(super) master: Option<NodeName>,
    /// The connection that this node has opened to it.
    pub(super) link: Option<Link>,
    pub(super) created_ms: i64,
    pub(super) failed_ms: i64,
    /// When this node voted for one of its replicas.
    pub(super) voted_ms: i64,
    /// When it lost its last working replica.
    pub(super) orphaned_ms: i64,
    /// The connection that it has opened to this node.
    pub(super) inbound: Option<ConnectionId>,
}

/// The fields that change with each message from or about a node.
#[derive(Debug, Default)]
#[repr(C)]
pub(super) struct Heard {
    /// When the ping was sent to which no pong has come yet; 0 when there is none.
    pub(super) ping_sent_ms: i64,
    pub(super) pong_received_ms: i64,
    /// The masters that have reported a failure, each with the time. `None` if there are none.
    #[allow(
        clippy::box_collection,
        reason = "the map would not fit into the first line of the cache"
    )]
    pub(super) failure_reports: Option<Box<VecMap<NodeName, i64>>>,
    /// When its last message came.
    pub(super) data_received_ms: i64,
    /// Its replication offset.
    pub(super) offset: u64,
    /// It has said that its master has failed.
    pub(super) has_lost_master: bool,
}

/// A connection that this node has opened to another: `clusterLink`.
#[derive(Debug)]
pub(super) struct Link {
    /// Its number, once the server has asked for it.
    pub(super) connection: Option<ConnectionId>,
    pub(super) created_ms: i64,
    pub(super) state: LinkState,
}

#[derive(Debug)]
pub(super) enum LinkState {
    /// It is being opened; what is to be said then.
    Opening(Vec<Arc<BusMessage>>),
    Open,
}

impl Heard {
    pub(super) const fn owes_pong(&self) -> bool {
        self.ping_sent_ms != 0
    }

    /// When the node was heard of last, or pinged if it has not answered since.
    pub(super) const fn last_ms(&self) -> i64 {
        if self.ping_sent_ms == 0 { self.pong_received_ms } else { self.ping_sent_ms }
    }
}

impl Node {
    pub(super) fn new(name: NodeName, address: Option<NodeId>, flags: Flags, now_ms: i64) -> Self {
        Self {
            name,
            address,
            flags,
            config_epoch: 0,
            slots: SlotSet::EMPTY,
            master: None,
            created_ms: now_ms,
            failed_ms: 0,
            voted_ms: 0,
            orphaned_ms: 0,
            heard: Heard::default(),
            link: None,
            inbound: None,
        }
    }

    pub(super) const fn is_master(&self) -> bool {
        self.flags.any_of(Flags::MASTER)
    }

    pub(super) const fn is_replica(&self) -> bool {
        self.flags.any_of(Flags::REPLICA)
    }

    /// Most masters have not reached it.
    pub(super) const fn has_failed(&self) -> bool {
        self.flags.any_of(Flags::FAIL)
    }

    /// This node has not reached it, or most masters have not.
    pub(super) const fn is_failing(&self) -> bool {
        self.flags.any_of(Flags::FAIL.with(Flags::PFAIL))
    }

    pub(super) const fn is_in_handshake(&self) -> bool {
        self.flags.any_of(Flags::HANDSHAKE)
    }

    /// This node has not reached it, and most masters have yet to agree.
    pub(super) const fn is_suspected(&self) -> bool {
        self.flags.any_of(Flags::PFAIL)
    }

    /// Its name or its address is unknown.
    pub(super) const fn is_stranger(&self) -> bool {
        self.flags.any_of(Flags::NOADDR.with(Flags::HANDSHAKE))
    }

    /// Gives a master the flags of a replica.
    pub(super) const fn demote(&mut self) {
        self.flags.clear(Flags::MASTER.with(Flags::MIGRATE_TO));
        self.flags.set(Flags::REPLICA);
    }

    /// A master that is known and has not failed.
    pub(super) const fn is_working_master(&self) -> bool {
        let unknown_or_failed = Flags::NOADDR.with(Flags::HANDSHAKE).with(Flags::FAIL);
        self.is_master() && !self.flags.any_of(unknown_or_failed)
    }

    /// A master with slots: one that counts, and that votes.
    pub(super) const fn is_voter(&self) -> bool {
        self.is_master() && !self.slots.is_empty()
    }
}
