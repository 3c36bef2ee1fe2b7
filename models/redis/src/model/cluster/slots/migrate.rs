//! Moves slots from one master to another, key by key: `CLUSTER SETSLOT`.
//!
//! The source marks the slot as migrating, the target as importing. `MIGRATE` moves the keys. For a
//! key that the source no longer has, it sends the client to the target (`ASK`). At the end the
//! operator tells both masters the new owner. The target takes a new epoch without a vote, so that
//! its claim wins.
//!
//! `MIGRATE` itself is a command of the server, in `session/migrate.rs`.
//!
//! Source: `cluster.c`, `clusterCommand`, `setslot`.

use super::SlotSet;
use crate::model::cluster::gossip::Audience;
use crate::model::cluster::{Cluster, NodeName, Turn};

impl Cluster {
    /// `CLUSTER SETSLOT slot NODE name`: the slot is a node's from now on, as far as this one is
    /// concerned.
    pub(in crate::model::cluster) fn assign_slot(
        &mut self,
        slot: u16,
        to: NodeName,
        turn: Turn<'_>,
    ) {
        let only = SlotSet::range(slot..=slot);
        let is_for_me = to == self.myself.name;
        let ends_import = is_for_me && self.importing.contains_key(&slot);
        let loses_last_slot = !is_for_me && self.myself.slots == only;

        if let Some(owner) = self.owner(slot) {
            self.take_slots(owner.name, &only);
        }
        self.give_slots(to, &only);
        if !turn.facts.keys.slots().contains(slot) {
            self.migrating.remove(&slot);
        }
        if ends_import {
            self.importing.remove(&slot);
            self.bump_epoch();
            self.broadcast_pong(Audience::All, turn);
        } else if loses_last_slot && self.settings.allow_replica_migration {
            self.follow(to, turn);
        }
    }

    pub(in crate::model::cluster) fn cancel_slot_moves(&mut self) {
        self.importing.clear();
        self.migrating.clear();
    }
}
