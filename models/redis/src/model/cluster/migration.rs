//! Moves a replica from a master with several replicas to a master that has lost its own.
//!
//! Source: `cluster.c`, `clusterHandleSlaveMigration`, and the counting in `clusterCron`.

use super::node::Node;
use super::{Cluster, Flags, NodeName, Turn};

/// The milliseconds for which a master must have no working replica. After a failover, the replicas
/// need a moment to announce their new master. Source: `cluster.h`,
/// `CLUSTER_SLAVE_MIGRATION_DELAY`.
const DELAY_MS: i64 = 5_000;

/// How replicas are spread over the masters that work.
#[derive(Default)]
pub(super) struct Spread {
    /// How many working replicas the master with the most has.
    pub(super) most_replicas: usize,
    /// The number of replicas of this node's master.
    pub(super) replicas_here: usize,
}

impl Cluster {
    /// Whether there are masters that have lost all their replicas.
    pub(super) fn has_orphans(&mut self) -> bool {
        let own = self.myself.master.filter(|_| !self.myself.has_failed());
        self.others.summary().orphans.iter().any(|master| Some(*master) != own)
    }

    pub(super) fn count_replicas(&self) -> Spread {
        let mut spread = Spread::default();
        for master in self.working_masters() {
            let working = self.working_replicas(master.name);
            spread.most_replicas = spread.most_replicas.max(working);
            if self.myself.master == Some(master.name) {
                spread.replicas_here = working;
            }
        }
        spread
    }

    fn working_masters(&self) -> impl Iterator<Item = &Node> {
        self.others.iter().filter(|node| node.is_working_master())
    }

    /// Moves to the first master that has been orphaned for long enough. Among the replicas of the
    /// masters with the most replicas, only the one with the smallest name moves.
    pub(super) fn migrate(&mut self, most_replicas: usize, turn: Turn<'_>) {
        let now_ms = turn.now_ms;
        let Some(master) = self.myself.master else { return };
        let is_well = |node: &Node| node.master == Some(master) && !node.is_failing();
        let left = self.nodes().filter(|node| is_well(node)).count();
        if !self.is_ok || left <= self.settings.migration_barrier as usize {
            return;
        }
        let (mut target, mut candidate) = (None, self.myself.name);
        let names: Vec<NodeName> = self.others.names();
        for name in names {
            let Some(node) = self.node(name) else { continue };
            let working = if node.is_master() { self.working_replicas(name) } else { 0 };
            let is_orphaned = !node.is_replica()
                && !node.has_failed()
                && node.flags.any_of(Flags::MIGRATE_TO)
                && working == 0;
            if working == most_replicas {
                let smallest = self.replicas(name).map(|node| node.name).min();
                candidate = candidate.min(smallest.unwrap_or(candidate));
            }
            let Some(node) = self.others.get_mut(name) else { continue };
            if !is_orphaned {
                node.orphaned_ms = 0;
                continue;
            }
            if node.orphaned_ms == 0 {
                node.orphaned_ms = now_ms;
            }
            if target.is_none() && !node.slots.is_empty() {
                target = Some((name, node.orphaned_ms));
            }
        }
        if let Some((name, since_ms)) = target
            && candidate == self.myself.name
            && now_ms - since_ms > DELAY_MS
        {
            self.note("replica-migrates", format!("to {}", self.shown(name)));
            self.replicate(name);
        }
    }

    /// Source: `cluster.c`, `clusterCountNonFailingSlaves`.
    fn working_replicas(&self, master: NodeName) -> usize {
        self.replicas(master).filter(|node| !node.has_failed()).count()
    }
}
