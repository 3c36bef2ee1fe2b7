//! Moves a replica from a master with several replicas to a master that has lost its own.
//!
//! Source: `cluster.c`, `clusterHandleSlaveMigration`, and the counting in `clusterCron`.

use super::node::Node;
use super::{Cluster, Flags, NodeName, Turn};

/// The milliseconds for which a master must have no working replica. After a failover, the replicas
/// need a moment to announce their new master. Source: `cluster.h`,
/// `CLUSTER_SLAVE_MIGRATION_DELAY`.
const DELAY_MS: i64 = 5_000;

impl Cluster {
    /// Whether there are masters that have lost all their replicas.
    pub(super) fn has_orphans(&mut self) -> bool {
        let own = self.myself.master.filter(|_| !self.myself.has_failed());
        self.others.summary().orphans.iter().any(|master| Some(*master) != own)
    }

    fn working_masters(&self) -> impl Iterator<Item = &Node> {
        self.others.iter().filter(|node| node.is_working_master())
    }

    /// Moves to the first master that has been orphaned for long enough. Among the replicas of the
    /// masters with the most replicas, only the one with the smallest name moves.
    pub(super) fn migrate_if_orphaned(&mut self, turn: Turn<'_>) {
        let may_migrate = self.is_ok && self.settings.allow_replica_migration;
        if !(may_migrate && self.has_orphans()) {
            return;
        }
        let most = self.working_masters().map(|it| self.working_replicas(it)).max().unwrap_or(0);
        if !self.is_spare(most) {
            return;
        }
        self.date_orphans(turn.now_ms);
        if let Some(target) = self.migration_target(turn.now_ms)
            && self.is_first_to_move(most)
        {
            self.note("replica-migrates", format!("to {}", self.shown(target)));
            self.appoint(target, turn);
        }
    }

    /// Whether this node's master has the `most` working replicas, and keeps enough without this one.
    fn is_spare(&self, most: usize) -> bool {
        let master = self.working_masters().find(|it| Some(it.name) == self.myself.master);
        master.is_some_and(|master| {
            let reachable = self.replicas(master.name).filter(|it| !it.is_failing()).count();
            let keeps_enough = most > 1 && reachable > self.settings.migration_barrier as usize;
            keeps_enough && self.working_replicas(master) == most
        })
    }

    /// A master that never had a replica is no orphan: it lacks [`Flags::MIGRATE_TO`].
    fn is_orphan(&self, node: &Node) -> bool {
        node.flags.any_of(Flags::MIGRATE_TO)
            && !node.is_replica()
            && !node.has_failed()
            && self.working_replicas(node) == 0
    }

    /// Records since when each orphan has been one.
    fn date_orphans(&mut self, now_ms: i64) {
        for place in 0..self.others.len() {
            let Some(node) = self.others.at(place) else { continue };
            let since_ms = match (self.is_orphan(node), node.orphaned_ms != 0) {
                (true, false) => now_ms,
                (false, true) => 0,
                (true, true) | (false, false) => continue,
            };
            if let Some(node) = self.others.get_mut(node.name) {
                node.orphaned_ms = since_ms;
            }
        }
    }

    /// Only the first orphan with slots can get a replica, even if another has waited longer.
    fn migration_target(&self, now_ms: i64) -> Option<NodeName> {
        let first = self.others.iter().find(|it| !it.slots.is_empty() && self.is_orphan(it))?;
        (now_ms - first.orphaned_ms > DELAY_MS).then_some(first.name)
    }

    /// All spare replicas apply this rule, so they agree on one without a message.
    fn is_first_to_move(&self, most: usize) -> bool {
        let donors = self.others.iter().filter(|node| self.working_replicas(node) == most);
        let mut rivals = donors.flat_map(|donor| self.replicas(donor.name));
        rivals.all(|rival| rival.name >= self.myself.name)
    }

    /// Source: `cluster.c`, `clusterCountNonFailingSlaves`.
    fn working_replicas(&self, node: &Node) -> usize {
        if !node.is_master() {
            return 0;
        }
        self.replicas(node.name).filter(|replica| !replica.has_failed()).count()
    }
}
