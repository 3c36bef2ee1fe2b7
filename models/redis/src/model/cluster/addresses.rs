//! Keeps the address of each other node. How far a new address reaches depends on who vouches for it.
//!
//! Source of the behaviour: `cluster.c`, `nodeUpdateAddressIfNeeded`, `clusterProcessGossipSection`
//! and `clusterProcessPacket`.

use super::{Chore, Cluster, Flags, NodeName};
use crate::machine::NodeId;

/// The origin of news about the address of a node.
#[derive(Clone, Copy)]
pub(super) enum Witness {
    /// A third node gossips of it.
    Gossip,
    /// Another node has answered at the known address.
    Stranger,
    /// The node itself has spoken from there.
    Itself,
}

/// A place that has the address of a node, or depends on it.
#[derive(Clone, Copy)]
enum Dependent {
    Bus,
    File,
    ClusterState,
    Replication,
}

impl Witness {
    const fn convinces(self) -> &'static [Dependent] {
        use Dependent::{Bus, ClusterState, File, Replication};
        match self {
            Self::Gossip => &[Bus],
            Self::Stranger => &[Bus, File],
            Self::Itself => &[Bus, File, ClusterState, Replication],
        }
    }
}

impl Cluster {
    /// `None` says that the node is no longer at its known address. Nearly every ping brings no
    /// news, and so leaves the caches of the table alone.
    pub(super) fn learn_address(&mut self, name: NodeName, at: Option<NodeId>, witness: Witness) {
        let is_news = self.others.get(name).is_some_and(|node| node.address != at);
        let Some(node) = is_news.then(|| self.others.get_mut(name)).flatten() else { return };
        node.address = at;
        match at {
            Some(_) => node.flags.clear(Flags::NOADDR),
            None => node.flags.set(Flags::NOADDR),
        }
        for dependent in witness.convinces() {
            match dependent {
                Dependent::Bus => self.drop_link(name),
                Dependent::File => self.agenda.add(&[Chore::Save]),
                Dependent::ClusterState => self.agenda.add(&[Chore::Review]),
                Dependent::Replication if self.is_replica_of(name) => self.direct_server(),
                Dependent::Replication => {}
            }
        }
    }
}
