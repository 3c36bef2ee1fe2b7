//! Changes of role. [`Shift`]s bring the table of nodes in line with a reported role.

use super::{Chore, Cluster, Flags, NodeName};

/// A change in the entry of one node.
#[derive(Clone, Copy)]
enum Shift {
    /// It becomes a master.
    Up,
    /// It ceases to be a master, and its slots are left without an owner.
    Down,
    /// It gets another master.
    Under(NodeName),
}

impl Cluster {
    /// Source: `cluster.c`, `clusterProcessPacket`.
    pub(super) fn hear_role(&mut self, sender: NodeName, master: Option<NodeName>) {
        while let Some(shift) = self.next_shift(sender, master) {
            self.shift(sender, shift);
        }
    }

    /// Source: `cluster.c`, `clusterSetNodeAsMaster`.
    pub(super) fn set_master(&mut self, name: NodeName) {
        self.hear_role(name, None);
    }

    /// What the entry of a node still lacks to show this master, or none. Nearly every ping finds
    /// nothing, and so leaves the caches of the table alone.
    fn next_shift(&self, name: NodeName, master: Option<NodeName>) -> Option<Shift> {
        let node = self.node(name)?;
        match (node.is_master(), master) {
            (true, None) => None,
            (true, Some(_)) => Some(Shift::Down),
            (false, None) => Some(Shift::Up),
            (false, Some(_)) if node.master == master => None,
            (false, Some(new)) => self.node(new).map(|_| Shift::Under(new)),
        }
    }

    fn shift(&mut self, name: NodeName, shift: Shift) {
        match shift {
            Shift::Up => self.raise(name),
            Shift::Down => self.lower(name),
            Shift::Under(master) => self.set_replica_of(name, Some(master)),
        }
        self.agenda.add(match shift {
            Shift::Up | Shift::Down => &[Chore::Review, Chore::Save],
            Shift::Under(_) => &[Chore::Save],
        });
    }

    fn raise(&mut self, name: NodeName) {
        // Replicas may migrate to another node that has been a replica.
        let gained = match self.others.get(name).and_then(|node| node.master) {
            Some(_) => Flags::MASTER.with(Flags::MIGRATE_TO),
            None => Flags::MASTER,
        };
        self.set_replica_of(name, None);
        if let Some(node) = self.node_mut(name) {
            node.flags.set(gained);
            node.flags.clear(Flags::REPLICA);
        }
    }

    fn lower(&mut self, name: NodeName) {
        let Some(node) = self.node_mut(name) else { return };
        node.demote();
        // It is between two shards now, so the loss of its slots costs no subscriber here.
        self.take_all_slots(name);
    }
}
