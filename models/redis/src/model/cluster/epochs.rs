//! Epochs, which decide between two claims to a slot.

use std::iter;

use super::node::Node;
use super::{Chore, Cluster, NodeName};

impl Cluster {
    /// The greatest epoch that this node knows of. Source: `cluster.c`, `clusterGetMaxEpoch`.
    pub(super) fn greatest_epoch(&self) -> u64 {
        let claims = self.nodes().map(|node| node.config_epoch);
        claims.chain(iter::once(self.current_epoch)).max().unwrap_or_default()
    }

    /// Takes a new config epoch without a vote, unless this node has the greatest. Returns whether
    /// it took one.
    ///
    /// Two nodes may take the same epoch. Until [`Cluster::resolve_collision`] repairs that, the
    /// last claim may lose.
    ///
    /// Source: `cluster.c`, `clusterBumpConfigEpochWithoutConsensus`.
    pub(super) fn bump_epoch(&mut self) -> bool {
        let own = self.myself.config_epoch;
        if own != 0 && own == self.greatest_epoch() {
            return false;
        }
        self.take_next_epoch();
        self.agenda.add(&[Chore::SyncedSave]);
        true
    }

    /// Of two masters with the same epoch, the one with the smaller name takes a new one. The node
    /// with the greatest name never moves, so the collisions end.
    ///
    /// Source: `cluster.c`, `clusterHandleConfigEpochCollision`.
    pub(super) fn resolve_collision(&mut self, other: NodeName) {
        let is_same = |node: &Node| node.config_epoch == self.myself.config_epoch;
        if other <= self.myself.name || !self.node(other).is_some_and(is_same) {
            return;
        }
        debug_assert!(self.myself.is_master(), "only the epochs of masters collide");
        let address = self.shown(other);
        self.note(
            "epoch-collision",
            format!("with {address} in epoch {}", self.myself.config_epoch),
        );
        self.take_next_epoch();
        self.save(true);
    }

    fn take_next_epoch(&mut self) {
        self.current_epoch += 1;
        self.claim_under(self.current_epoch);
    }

    /// The claim of this node counts under another epoch from now on.
    pub(super) fn claim_under(&mut self, epoch: u64) {
        debug_assert!(epoch >= self.myself.config_epoch, "a node's config epoch never goes back");
        self.myself.config_epoch = epoch;
        self.note("new-config-epoch", epoch.to_string());
    }
}
