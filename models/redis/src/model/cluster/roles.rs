//! Changes of role. [`Shift`]s bring the table of nodes in line with a reported role. A change of this
//! node's own role also gives orders to its server, and ends its part in a failover.

use super::gossip::Audience;
use super::{Chore, Cluster, Flags, NodeName, Order, Turn};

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

    /// This node becomes another's replica. Source: `cluster.c`, `clusterSetMaster`.
    pub(super) fn replicate(&mut self, master: NodeName) {
        debug_assert!(master != self.myself.name, "a node never replicates itself");
        self.note("replicates", self.shown(master));
        self.set_replica_of(self.myself.name, Some(master));
        self.order_to_follow();
        self.leave_failover();
        if self.myself.is_master() {
            self.cancel_slot_moves();
            self.myself.demote();
        }
    }

    pub(super) fn become_master(&mut self) {
        self.orders.push(Order::Lead);
        self.set_master(self.myself.name);
    }

    /// The caller has set the epoch. Source: `cluster.c`, `clusterFailoverReplaceYourMaster`.
    pub(super) fn replace_master(&mut self, turn: Turn<'_>) {
        let Some(former) = self.myself.master.filter(|_| self.is_replica()) else { return };
        // A replica would drop the channels of the slots that its master loses.
        self.become_master();
        let inherited = self.take_all_slots(former);
        self.give_slots(self.myself.name, &inherited);
        // The pongs carry the new state, which is on disk before another node learns of it.
        self.update_state(turn);
        self.save(true);
        self.broadcast_pong(Audience::All, turn);
        self.leave_failover();
    }

    fn leave_failover(&mut self) {
        self.forget_election();
        self.reset_manual();
    }
}
