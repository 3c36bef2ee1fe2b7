//! The owners of slots. Each master claims its slots in every message, and the claim with the
//! greater epoch wins.

use super::node::Node;
use super::turn::shown;
use super::{Body, BusMessage, Chore, Cluster, NodeName, Order, SlotSet, Turn};

impl Cluster {
    /// Handles the slots in a node's ping.
    pub(super) fn hear_slots(&mut self, sender: NodeName, message: &BusMessage, turn: Turn<'_>) {
        let is_news = self.slots_of_shard(sender).is_some_and(|known| *known != message.slots);
        if is_news {
            if self.is_known_master(sender) {
                self.hear_claim(sender, message.config_epoch, &message.slots, turn);
            }
            self.correct_claim(sender, message, turn);
        }
        // This comes last, because the claim may have made this node a replica.
        let epochs_collide = message.config_epoch == self.myself.config_epoch
            && self.myself.is_master()
            && self.is_known_master(sender);
        if epochs_collide {
            self.resolve_collision(sender);
        }
    }

    fn is_known_master(&self, name: NodeName) -> bool {
        self.node(name).is_some_and(Node::is_master)
    }

    /// The slots that a node should announce. A replica announces those of its master.
    fn slots_of_shard(&self, member: NodeName) -> Option<&SlotSet> {
        let node = self.node(member)?;
        let master = if node.is_master() { node } else { self.node(node.master?)? };
        Some(&master.slots)
    }

    /// Handles a master's claim. It gets the slots that are unclaimed or have a smaller epoch. A
    /// master that loses its last slot becomes a replica of the claimant.
    ///
    /// Source: `cluster.c`, `clusterUpdateSlotsConfigWith`.
    pub(super) fn hear_claim(
        &mut self,
        sender: NodeName,
        epoch: u64,
        claimed: &SlotSet,
        turn: Turn<'_>,
    ) {
        if sender == self.myself.name {
            return;
        }
        let Some(node) = self.node(sender) else { return };
        let held = node.slots.clone();
        // A slot stays with its old owner until another node claims it. Otherwise clients would
        // hear that the cluster is down.
        let still_claimed = held.intersection(claimed);
        self.not_claimed = self.not_claimed.minus(&still_claimed).union(&held.minus(claimed));
        let importing: SlotSet = self.importing.keys().copied().collect();
        let wanted = claimed.minus(&held).minus(&importing);

        let me = self.myself.name;
        let my_shard = if self.myself.is_master() { Some(me) } else { self.myself.master };
        let with_keys = turn.facts.keys;
        let (mut taken, mut dirty, mut from_my_shard) = (SlotSet::EMPTY, SlotSet::EMPTY, 0);
        let owners: Vec<NodeName> = self.nodes().map(|node| node.name).collect();
        let mut free = wanted.clone();
        for owner in owners {
            let Some(node) = self.node(owner) else { continue };
            let contested = wanted.intersection(&node.slots);
            if contested.is_empty() {
                continue;
            }
            free = free.minus(&contested);
            let lost = if node.config_epoch < epoch {
                contested
            } else {
                contested.intersection(&self.not_claimed)
            };
            if lost.is_empty() {
                continue;
            }
            if owner == me {
                dirty = lost.intersection(&with_keys.slots());
                self.note("slots-lost", format!("{lost} to {}", self.shown(sender)));
            }
            if Some(owner) == my_shard {
                from_my_shard += lost.len();
            }
            self.take_slots(owner, &lost);
            taken = taken.union(&lost);
        }
        taken = taken.union(&free);
        if !taken.is_empty() {
            debug_assert!(taken.minus(claimed).is_empty(), "a node gets only slots that it claims");
            self.give_slots(sender, &taken);
            self.not_claimed = self.not_claimed.minus(&taken);
            self.agenda.add(&[Chore::Review, Chore::SyncedSave]);
        }
        let is_left_without = my_shard
            .and_then(|name| self.node(name))
            .is_some_and(|node| from_my_shard > 0 && node.slots.is_empty());
        if is_left_without
            && (self.settings.allow_replica_migration || claimed.len() == from_my_shard)
        {
            self.follow(sender, turn);
        } else if let Some(grandmaster) = self.grandmaster() {
            self.follow(grandmaster, turn);
        } else if !dirty.is_empty() {
            self.orders.push(Order::DeleteKeys(dirty));
        }
    }

    /// The master of this node's master, which should not have one, unless that is this node.
    fn grandmaster(&self) -> Option<NodeName> {
        let grandmaster = self.node(self.myself.master?)?.master?;
        (grandmaster != self.myself.name).then_some(grandmaster)
    }

    /// Becomes a node's replica. Source: `cluster.c`, `clusterSetMaster`, and what its callers mark.
    pub(super) fn follow(&mut self, master: NodeName, turn: Turn<'_>) {
        debug_assert!(master != self.myself.name, "a node never replicates itself");
        self.appoint(master, turn);
        self.agenda.add(&[Chore::Review, Chore::SyncedSave]);
    }

    /// Corrects a node that claims slots which another node owns under a greater epoch. The node
    /// may have missed the takeover, and the owner may be cut off now.
    ///
    /// As in Redis, the message names only the owner of the first such slot. The others follow with
    /// the next pings.
    fn correct_claim(&mut self, sender: NodeName, message: &BusMessage, turn: Turn<'_>) {
        let claimed = message.slots.minus(&self.not_claimed);
        let better = self
            .nodes()
            .filter(|node| node.name != sender && node.config_epoch > message.config_epoch)
            .filter_map(|node| Some((claimed.intersection(&node.slots).first()?, node)));
        let Some((_, owner)) = better.min_by_key(|(first, _)| *first) else { return };
        let body = Body::Update {
            about: owner.name,
            config_epoch: owner.config_epoch,
            slots: owner.slots.minus(&self.not_claimed),
        };
        let message = self.compose(body, turn);
        self.send(sender, message.into());
    }

    /// Takes slots from a node. Source: `cluster.c`, `clusterDelSlot`.
    pub(super) fn take_slots(&mut self, owner: NodeName, slots: &SlotSet) {
        if let Some(node) = self.node_mut(owner) {
            node.slots = node.slots.minus(slots);
            self.drop_shard_channels(owner, slots);
        }
    }

    /// Takes all slots from a node, and returns them.
    pub(super) fn take_all_slots(&mut self, owner: NodeName) -> SlotSet {
        let slots = self.node(owner).map_or(SlotSet::EMPTY, |node| node.slots.clone());
        self.take_slots(owner, &slots);
        slots
    }

    /// Gives a node slots that have no owner. Source: `cluster.c`, `clusterAddSlot`.
    pub(super) fn give_slots(&mut self, owner: NodeName, slots: &SlotSet) {
        let is_with_replicas = self.nodes().any(|node| node.is_replica() && node.master.is_some());
        if let Some(node) = self.node_mut(owner) {
            if node.slots.is_empty() && is_with_replicas {
                node.flags.set(super::Flags::MIGRATE_TO);
            }
            node.slots = node.slots.union(slots);
        }
    }

    /// Slots leave a node: if it is of this shard, the shard's channels in them leave this node.
    pub(super) fn drop_shard_channels(&mut self, owner: NodeName, slots: &SlotSet) {
        let Some(node) = self.node(owner) else { return };
        let shard = if node.is_master() { Some(owner) } else { node.master };
        let is_mine =
            shard == Some(self.myself.name) || shard.is_some() && shard == self.myself.master;
        if is_mine && !slots.is_empty() {
            self.orders.push(Order::DropShardChannels(slots.clone()));
        }
    }

    /// The node that serves a slot. Source: `cluster.c`, `server.cluster->slots`.
    #[inline]
    pub(super) fn owner(&self, slot: u16) -> Option<&Node> {
        self.nodes().find(|node| node.slots.contains(slot))
    }

    pub(super) fn shown(&self, name: NodeName) -> String {
        shown(self.node(name).and_then(|node| node.address))
    }
}
