//! The rank of a replica, and how long it waits. The replica with the most data asks for votes first.
//!
//! [`Feature`] has the sources of what Valkey does differently.

use super::{Cluster, Turn};
use crate::model::Feature;
use crate::model::cluster::Flags;
use crate::model::cluster::node::Node;

/// A replica waits for one step, in which the news of the failure spreads, then for a random part of
/// another, and for two more for each replica that has more data.
const STEP_MS: i64 = 500;

/// In Valkey 9.1 a step is at most this part of the node timeout.
const STEPS_PER_TIMEOUT: i64 = 30;

/// In Valkey 9.1 a replica without data waits so much longer.
const EMPTY_MS: i64 = 500;

impl Cluster {
    /// Takes this replica's rank for a new election. Returns how long it waits before it asks for votes.
    pub(super) fn draw_delay_ms(&mut self, turn: Turn<'_>) -> i64 {
        let step_ms = self.step_ms();
        let random_ms = self.random.below(step_ms.max(1).cast_unsigned()).cast_signed();
        (self.election.rank, self.election.master_rank) = (self.rank(turn), self.master_rank(turn));
        if self.stands_at_once(turn) {
            return 0;
        }
        let is_empty = self.release.has(Feature::ElectsAtOnce) && turn.facts.offset == 0;
        step_ms + random_ms + self.rank_delay_ms() + if is_empty { EMPTY_MS } else { 0 }
    }

    /// Waits longer when others turn out to have more data. Valkey also shortens the wait.
    pub(super) fn wait_for_rank(&mut self, turn: Turn<'_>) {
        if self.election.has_asked || self.manual.is_under_way() {
            return;
        }
        let (before_ms, rank) = (self.rank_delay_ms(), self.rank(turn));
        if rank > self.election.rank || self.release.has(Feature::ElectsInTurn) {
            (self.election.rank, self.election.master_rank) = (rank, self.master_rank(turn));
            self.election.at_ms += self.rank_delay_ms() - before_ms;
        }
        if self.stands_at_once(turn) {
            self.election.at_ms = turn.now_ms;
        }
    }

    fn step_ms(&self) -> i64 {
        match self.release.has(Feature::ElectsAtOnce) {
            true => STEP_MS.min(self.timeout_ms / STEPS_PER_TIMEOUT),
            false => STEP_MS,
        }
    }

    fn rank_delay_ms(&self) -> i64 {
        (2 * self.election.rank + self.election.master_rank) as i64 * self.step_ms()
    }

    /// No other replica can turn out to be better, because all have told their offsets after the failure.
    ///
    /// Source: Valkey 9.1.2, `myselfIsBestRankedReplica`.
    fn stands_at_once(&self, turn: Turn<'_>) -> bool {
        self.release.has(Feature::ElectsAtOnce)
            && turn.facts.offset != 0
            && (self.election.rank, self.election.master_rank) == (0, 0)
            && self.myself.flags.any_of(Flags::MASTER_FAILED)
            && self.siblings().all(|node| node.heard.has_lost_master)
    }

    fn siblings(&self) -> impl Iterator<Item = &Node> {
        let replicas = self.myself.master.into_iter().flat_map(|master| self.replicas(master));
        replicas.filter(|node| node.name != self.myself.name)
    }

    /// How many other replicas of the same master have more data, as far as this one knows, and may
    /// replace it. Source: `cluster.c`, `clusterGetSlaveRank`.
    fn rank(&self, turn: Turn<'_>) -> usize {
        let (offset, breaks_ties) = (turn.facts.offset, self.release.has(Feature::ElectsInTurn));
        let is_ahead = |node: &&Node| {
            node.heard.offset > offset
                || breaks_ties && node.heard.offset == offset && node.name < self.myself.name
        };
        let standing = self.siblings().filter(|node| !node.flags.any_of(Flags::NOFAILOVER));
        standing.filter(is_ahead).count()
    }

    /// How many failed masters are to be replaced before this node's. Valkey orders them by the random
    /// names of their shards, the model by their own names.
    fn master_rank(&self, turn: Turn<'_>) -> usize {
        if !self.release.has(Feature::ElectsInTurn) {
            return 0;
        }
        let factor = i64::from(self.settings.replica_validity_factor);
        let valid_ms = self.timeout_ms.saturating_mul(factor);
        let is_ahead = |node: &&Node| {
            node.has_failed()
                && node.is_voter()
                && Some(node.name) < self.myself.master
                && self.replicas(node.name).next().is_some()
                && (factor == 0 || turn.now_ms - node.failed_ms <= valid_ms)
        };
        self.others.iter().filter(is_ahead).count()
    }
}
