//! Changes the master of this node's own shard, to another node or to this one.
//!
//! A [`Succession`] says who was the master and who is now. Each part of the node's state follows
//! from these two names, whatever has caused the change:
//!
//! | part | this node is the master now | another node is the master now |
//! |---|---|---|
//! | own entry | has the slots of the former master | names the master, and has no slots on the move |
//! | server | stops replicating | replicates the master, once its address is known |
//! | other nodes | hear of it at once | hear of it with the next ping |
//! | failover | is over | is over |
//!
//! Source of the behaviour: `cluster.c`, `clusterSetMaster` and `clusterFailoverReplaceYourMaster`.

use super::gossip::Audience;
use super::{Cluster, NodeName, Order, Turn};

/// The masters of the shard before and after a change. `None` stands for this node.
#[derive(Clone, Copy)]
struct Succession {
    from: Option<NodeName>,
    to: Option<NodeName>,
}

impl Cluster {
    /// Makes a node the master of this node's shard. To appoint itself, a replica needs a known
    /// master, and the epoch under which it claims that master's slots.
    pub(super) fn appoint(&mut self, master: NodeName, turn: Turn<'_>) {
        let change = Succession {
            from: self.myself.master.filter(|_| self.is_replica()),
            to: (master != self.myself.name).then_some(master),
        };
        if change.from.or(change.to).is_some() {
            self.enter(change);
            self.direct_server();
            self.report(change, turn);
            self.forget_election();
            self.reset_manual();
        }
    }

    /// Tells the server what the own entry says: to lead, or which address to follow.
    pub(super) fn direct_server(&mut self) {
        let order = match self.is_replica() {
            true => self.my_master().and_then(|master| master.address).map(Order::Follow),
            false => Some(Order::Lead),
        };
        self.orders.extend(order);
    }

    /// Changes only the table of nodes.
    fn enter(&mut self, Succession { from, to }: Succession) {
        let me = self.myself.name;
        self.set_replica_of(me, to);
        match (from, to) {
            // The slots stay in the shard, so its subscribers keep their channels.
            (Some(former), None) => {
                self.set_master(me);
                let slots = self.node_mut(former).map(|node| std::mem::take(&mut node.slots));
                self.give_slots(me, &slots.unwrap_or_default());
            }
            _ if self.is_replica() => {}
            _ => {
                self.myself.demote();
                self.cancel_slot_moves();
            }
        }
    }

    /// A claim to slots has to be on disk before another node learns of it. Its pongs also say
    /// whether the cluster works.
    fn report(&mut self, change: Succession, turn: Turn<'_>) {
        if let Some(master) = change.to {
            return self.note("replicates", self.shown(master));
        }
        self.update_state(turn);
        self.save(true);
        self.broadcast_pong(Audience::All, turn);
    }
}
