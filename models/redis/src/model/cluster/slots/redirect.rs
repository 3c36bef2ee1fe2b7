//! Finds the node that carries out a command with keys.
//!
//! Source: `cluster.c`, `getNodeByQuery`, `clusterRedirectClient`.

use bytes::Bytes;

use super::key_slot;
use crate::machine::NodeId;
use crate::model::address::{host, redis_port};
use crate::model::cluster::node::Node;
use crate::model::cluster::turn::Keys;
use crate::model::cluster::{Cluster, NodeName};
use crate::model::resp::Reply;

/// The properties of a command, apart from its keys.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Query {
    /// The command may write (`CMD_WRITE`).
    pub(crate) writes: bool,
    /// A command of the transaction that it carries out may. A cluster that is down does not ask for that.
    pub(crate) queue_writes: bool,
    /// The client has sent `ASKING` just before, or the command implies it (`RESTORE-ASKING`).
    pub(crate) is_asking: bool,
    /// The client has sent `READONLY`.
    pub(crate) is_readonly: bool,
    /// The command is `MIGRATE`.
    pub(crate) is_migrate: bool,
    /// The command is `SSUBSCRIBE`, `SUNSUBSCRIBE` or `SPUBLISH`, whose keys are channels.
    pub(crate) is_shard_channel: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Redirect {
    /// The keys lie in different slots.
    CrossSlot,
    /// Some keys have moved already and some have not: later all will be in one place.
    TryAgain,
    /// For this once another node has to be asked.
    Ask {
        /// The slot.
        slot: u16,
        /// The other node.
        to: Option<NodeId>,
    },
    /// Another node serves the slot.
    Moved {
        /// The slot.
        slot: u16,
        /// The other node.
        to: Option<NodeId>,
    },
    /// The cluster is down.
    Down,
    /// The cluster is down, and reads alone are allowed.
    DownForWrites,
    /// No node serves the slot.
    Unbound,
}

/// Whether a slot is moving, as this node sees it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Transit {
    Settled,
    Leaving { to: NodeName },
    Arriving,
}

/// Where the keys of a command are.
#[derive(Clone, Copy)]
struct Presence {
    some_here: bool,
    some_absent: bool,
    /// The command names at least two different keys.
    are_several: bool,
}

impl Presence {
    /// Fails unless the `rest` of the keys are in the `slot` of the first.
    fn of<'a>(
        first: &[u8],
        mut rest: impl Iterator<Item = &'a [u8]>,
        slot: u16,
        is_absent: impl Fn(&[u8]) -> bool,
    ) -> Result<Self, Redirect> {
        let absent = is_absent(first);
        let start = Self { some_here: !absent, some_absent: absent, are_several: false };
        rest.try_fold(start, |so_far, key| {
            if key_slot(key) != slot {
                return Err(Redirect::CrossSlot);
            }
            let absent = is_absent(key);
            Ok(Self {
                some_here: so_far.some_here || !absent,
                some_absent: so_far.some_absent || absent,
                are_several: so_far.are_several || key != first,
            })
        })
    }
}

impl Cluster {
    /// Returns a redirection or a refusal unless this node serves `keys`. For `EXEC` they are the
    /// keys of all queued commands.
    pub(crate) fn check<'a>(
        &self,
        mut keys: impl Iterator<Item = &'a [u8]>,
        query: Query,
        stored: &dyn Keys,
    ) -> Result<(), Redirect> {
        let Some(first) = keys.next() else { return Ok(()) };
        let slot = key_slot(first);
        let owner = self.owner(slot).ok_or(Redirect::Unbound)?;
        let transit = self.transit(slot, owner);
        let keys_move = transit != Transit::Settled && !query.is_shard_channel;
        let presence = Presence::of(first, keys, slot, |key| keys_move && !stored.contains(key))?;
        self.check_state(query)?;
        match transit {
            Transit::Leaving { .. } | Transit::Arriving if query.is_migrate => Ok(()),
            Transit::Leaving { to } => match presence {
                Presence { some_absent: false, .. } => Ok(()),
                Presence { some_here: true, .. } => Err(Redirect::TryAgain),
                _ => Err(Redirect::Ask { slot, to: self.node(to).and_then(|node| node.address) }),
            },
            Transit::Arriving if query.is_asking => match presence {
                Presence { some_absent: true, are_several: true, .. } => Err(Redirect::TryAgain),
                _ => Ok(()),
            },
            _ if self.serves_for(owner, query) => Ok(()),
            _ => Err(Redirect::Moved { slot, to: owner.address }),
        }
    }

    fn transit(&self, slot: u16, owner: &Node) -> Transit {
        match self.migrating.get(&slot) {
            Some(&to) if owner.name == self.myself.name => Transit::Leaving { to },
            _ if self.importing.contains_key(&slot) => Transit::Arriving,
            _ => Transit::Settled,
        }
    }

    /// Shard channels work while the cluster is down, because
    /// `cluster-allow-pubsubshard-when-down` is on by default.
    const fn check_state(&self, query: Query) -> Result<(), Redirect> {
        if self.is_ok || query.is_shard_channel {
            return Ok(());
        }
        match (self.settings.allow_reads_when_down, query.writes) {
            (true, false) => Ok(()),
            (true, true) => Err(Redirect::DownForWrites),
            (false, _) => Err(Redirect::Down),
        }
    }

    /// A node serves its own slots. A replica also reads from its master's, if the client accepts that.
    fn serves_for(&self, owner: &Node, query: Query) -> bool {
        let only_reads = !query.writes && !query.queue_writes;
        let suits_replica = only_reads && (query.is_readonly || query.is_shard_channel);
        owner.name == self.myself.name || suits_replica && self.is_replica_of(owner.name)
    }
}

impl Redirect {
    /// Whether the slot is still on its way to another node.
    pub(crate) const fn is_slot_in_transit(self) -> bool {
        matches!(self, Self::Ask { .. } | Self::TryAgain)
    }

    pub(crate) fn reply(self) -> Reply {
        match self {
            Self::CrossSlot => {
                Reply::error("CROSSSLOT Keys in request don't hash to the same slot")
            }
            Self::TryAgain => {
                Reply::error("TRYAGAIN Multiple keys request during rehashing of slot")
            }
            Self::Ask { slot, to } => redirection("ASK", slot, to),
            Self::Moved { slot, to } => redirection("MOVED", slot, to),
            Self::Down => Reply::error("CLUSTERDOWN The cluster is down"),
            Self::DownForWrites => {
                Reply::error("CLUSTERDOWN The cluster is down and only accepts read commands")
            }
            Self::Unbound => Reply::error("CLUSTERDOWN Hash slot not served"),
        }
    }
}

/// A node whose address is not known is shown as Redis shows it: no host, port 0.
fn redirection(word: &str, slot: u16, to: Option<NodeId>) -> Reply {
    let (host, port) = to.map_or_else(|| (String::new(), 0), |node| (host(node), redis_port(node)));
    Reply::Error(Bytes::from(format!("{word} {slot} {host}:{port}")))
}
