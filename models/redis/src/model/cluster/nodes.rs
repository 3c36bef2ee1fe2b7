//! The table of nodes, and the master of each replica.

use std::iter;

use super::node::{Heard, Node};
use super::{Cluster, Flags, NodeName};

/// The seconds for which a forgotten node is not added again. Source: `cluster.c`,
/// `CLUSTER_BLACKLIST_TTL`.
const FORGOTTEN_S: i64 = 60;

impl Cluster {
    pub(super) fn nodes(&self) -> impl Iterator<Item = &Node> {
        iter::once(&self.myself).chain(self.others.iter())
    }

    pub(super) fn node(&self, name: NodeName) -> Option<&Node> {
        if name == self.myself.name { Some(&self.myself) } else { self.others.get(name) }
    }

    pub(super) fn node_mut(&mut self, name: NodeName) -> Option<&mut Node> {
        if name == self.myself.name { Some(&mut self.myself) } else { self.others.get_mut(name) }
    }

    pub(super) fn hear<T>(
        &mut self,
        name: NodeName,
        change: impl FnOnce(&mut Heard) -> T,
    ) -> Option<T> {
        let is_myself = name == self.myself.name;
        if is_myself {
            Some(change(&mut self.myself.heard))
        } else {
            self.others.hear(name, change)
        }
    }

    pub(super) fn my_master(&self) -> Option<&Node> {
        self.node(self.myself.master?)
    }

    pub(super) fn is_replica_of(&self, master: NodeName) -> bool {
        self.is_replica() && self.myself.master == Some(master)
    }

    /// The replicas of a node, as far as they are known.
    pub(super) fn replicas(&self, master: NodeName) -> impl Iterator<Item = &Node> {
        self.nodes().filter(move |node| node.master == Some(master))
    }

    pub(super) fn add_node(&mut self, node: Node) {
        self.others.insert(node);
    }

    /// Removes a node, and all that hangs on it. Source: `cluster.c`, `clusterDelNode`.
    pub(super) fn remove_node(&mut self, name: NodeName) {
        debug_assert!(name != self.myself.name, "a node never forgets itself");
        self.importing.retain(|_, node| *node != name);
        self.migrating.retain(|_, node| *node != name);
        if let Some(slots) = self.others.get(name).map(|node| node.slots.clone()) {
            self.drop_shard_channels(name, &slots);
        }
        self.set_replica_of(name, None);
        self.drop_link(name);
        let Some(node) = self.others.remove(name) else { return };
        if let Some(inbound) = node.inbound {
            self.lines.remove(&inbound);
            self.out.push(super::out::Out::Close { connection: inbound });
        }
        for other in self.others.iter_mut().chain(iter::once(&mut self.myself)) {
            other.heard.remove_report(name);
            if other.master == Some(name) {
                other.master = None;
            }
        }
    }

    /// A node that was to be met has told its name. Source: `cluster.c`, `clusterRenameNode`.
    pub(super) fn rename(&mut self, from: NodeName, to: NodeName) {
        debug_assert!(self.node(to).is_none(), "no two nodes have the same name");
        let Some(mut node) = self.others.remove(from) else { return };
        node.name = to;
        if let Some(connection) = node.link.as_ref().and_then(|link| link.connection) {
            self.lines.insert(connection, super::links::Line::To(to));
        }
        self.others.insert(node);
    }

    /// Sets or clears a node's master. A master with replicas may get new ones when they fail.
    /// Source: `cluster.c`, `clusterNodeAddSlave`, `clusterNodeRemoveSlave`.
    pub(super) fn set_replica_of(&mut self, name: NodeName, master: Option<NodeName>) {
        let Some(node) = self.node_mut(name) else { return };
        let old = std::mem::replace(&mut node.master, master);
        if let Some(old) = old.filter(|old| self.replicas(*old).next().is_none())
            && let Some(old) = self.node_mut(old)
        {
            old.flags.clear(Flags::MIGRATE_TO);
        }
        if let Some(master) = master.and_then(|master| self.node_mut(master)) {
            master.flags.set(Flags::MIGRATE_TO);
        }
    }

    /// Ignores gossip about a node for a while. Source: `cluster.c`, `clusterBlacklistAddNode`.
    pub(super) fn remember_to_forget(&mut self, name: NodeName, now_ms: i64) {
        self.forgotten.insert(name, now_ms / 1000 + FORGOTTEN_S);
    }

    /// Source: `cluster.c`, `clusterBlacklistExists`.
    pub(super) fn is_forgotten(&self, name: NodeName, now_ms: i64) -> bool {
        self.forgotten.get(&name).is_some_and(|until_s| *until_s >= now_ms / 1000)
    }
}
