//! Failed nodes. The opinion of one node (`PFAIL`) becomes that of all (`FAIL`) once most masters
//! have recently reported the same.

use super::node::Heard;
use super::turn::shown;
use super::{Body, Chore, Cluster, Flags, NodeName, Turn};
use crate::model::Feature;

/// The number of node timeouts for which a report counts. Source: `cluster.h`,
/// `CLUSTER_FAIL_REPORT_VALIDITY_MULT`.
const REPORT_VALIDITY_TIMEOUTS: i64 = 2;

/// The number of node timeouts after which a master that was not replaced is taken back. Source:
/// `cluster.h`, `CLUSTER_FAIL_UNDO_TIME_MULT`.
const UNDO_TIMEOUTS: i64 = 2;

impl Cluster {
    /// A master says that a node fails. Source: `cluster.c`, `clusterNodeAddFailureReport`.
    pub(super) fn add_failure_report(&mut self, about: NodeName, by: NodeName, now_ms: i64) {
        self.others
            .hear(about, |heard| heard.failure_reports.get_or_insert_default().insert(by, now_ms));
    }

    /// Returns the time of the oldest report that counts.
    pub(super) const fn reports_count_since(&self, now_ms: i64) -> i64 {
        now_ms - self.timeout_ms * REPORT_VALIDITY_TIMEOUTS
    }

    /// Marks a node as failed and broadcasts this, if neither this node nor most masters reach it.
    /// A replica does so too, but its own opinion does not count.
    ///
    /// Source: `cluster.c`, `markNodeAsFailingIfNeeded`.
    pub(super) fn mark_failed_if_agreed(&mut self, about: NodeName, turn: Turn<'_>) {
        let is_undecided =
            self.others.get(about).is_some_and(|node| node.is_suspected() && !node.has_failed());
        if is_undecided && self.count_witnesses(about, turn.now_ms) >= self.majority() {
            self.set_failed(about, turn);
            self.broadcast(self.compose(Body::Fail { about }, turn));
        }
    }

    /// Counts the masters that do not reach a suspected node, and discards old reports.
    fn count_witnesses(&mut self, about: NodeName, now_ms: i64) -> usize {
        let since_ms = self.reports_count_since(now_ms);
        let reports = self.others.hear(about, |heard| heard.count_reports(since_ms));
        reports.unwrap_or(0) + usize::from(self.myself.is_master())
    }

    /// A node is known to have failed from now on.
    pub(super) fn set_failed(&mut self, about: NodeName, turn: Turn<'_>) {
        let Some(node) = self.others.get_mut(about) else { return };
        debug_assert!(!node.has_failed(), "a node is not marked as failed twice");
        node.flags.clear(Flags::PFAIL);
        node.flags.set(Flags::FAIL);
        node.failed_ms = turn.now_ms;
        let address = shown(node.address);
        self.note("fail", address);
        if self.release.has(Feature::ElectsAtOnce) && self.myself.master == Some(about) {
            self.myself.flags.set(Flags::MASTER_FAILED);
            self.agenda.add(&[Chore::Elect]);
        }
        self.agenda.add(&[Chore::Review, Chore::Save]);
    }

    /// A failed node answers again. A replica or a master without slots is taken back at once. A
    /// master with slots has to wait, so that its replicas can replace it first.
    ///
    /// Source: `cluster.c`, `clearNodeFailureIfNeeded`.
    pub(super) fn clear_failure_if_due(&mut self, about: NodeName, turn: Turn<'_>) {
        let undo_ms = self.timeout_ms * UNDO_TIMEOUTS;
        let Some(node) = self.others.get_mut(about) else { return };
        debug_assert!(node.has_failed(), "only a failed node is taken back");
        let is_replaceable = node.is_master() && !node.slots.is_empty();
        if is_replaceable && turn.now_ms - node.failed_ms <= undo_ms {
            return;
        }
        node.flags.clear(Flags::FAIL);
        let address = shown(node.address);
        self.note("fail-cleared", address);
        self.agenda.add(&[Chore::Review, Chore::Save]);
    }
}

impl Heard {
    /// A master says that the node works. Source: `cluster.c`, `clusterNodeDelFailureReport`.
    #[inline]
    pub(super) fn remove_report(&mut self, by: NodeName) {
        if let Some(reports) = &mut self.failure_reports {
            reports.remove(&by);
        }
    }

    /// How many have said lately that the node fails. Source: `cluster.c`,
    /// `clusterNodeFailureReportsCount`.
    #[inline]
    pub(super) fn count_reports(&mut self, since_ms: i64) -> usize {
        let Some(reports) = &mut self.failure_reports else { return 0 };
        reports.retain(|_, at_ms| *at_ms >= since_ms);
        let count = reports.len();
        self.failure_reports.take_if(|_| count == 0);
        count
    }
}
