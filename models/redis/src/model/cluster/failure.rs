//! Failed nodes. The opinion of one node (`PFAIL`) becomes that of all (`FAIL`) once most masters
//! have recently reported the same.

use super::node::Heard;
use super::turn::shown;
use super::{Body, Cluster, Flags, NodeName, Turn};
use crate::model::Feature;

/// For how many node timeouts a report counts. Source: `cluster.h`,
/// `CLUSTER_FAIL_REPORT_VALIDITY_MULT`.
const REPORT_VALIDITY_TIMEOUTS: i64 = 2;

/// After how many node timeouts a master that nobody has replaced is taken back. Source:
/// `cluster.h`, `CLUSTER_FAIL_UNDO_TIME_MULT`.
const UNDO_TIMEOUTS: i64 = 2;

impl Cluster {
    /// A master says that a node fails. Source: `cluster.c`, `clusterNodeAddFailureReport`.
    pub(super) fn add_failure_report(&mut self, about: NodeName, by: NodeName, now_ms: i64) {
        self.others
            .hear(about, |heard| heard.failure_reports.get_or_insert_default().insert(by, now_ms));
    }

    /// Since when a report counts.
    pub(super) const fn reports_count_since(&self, now_ms: i64) -> i64 {
        now_ms - self.timeout_ms * REPORT_VALIDITY_TIMEOUTS
    }

    /// Marks a node as failed when this node has not reached it and most masters have said the same;
    /// then tells everybody. A replica does so too, though its own opinion does not count.
    ///
    /// Source: `cluster.c`, `markNodeAsFailingIfNeeded`.
    pub(super) fn mark_failed_if_agreed(&mut self, about: NodeName, turn: Turn<'_>) {
        let Some(node) = self.others.get(about) else { return };
        if !node.flags.any_of(Flags::PFAIL) || node.has_failed() {
            return;
        }
        let own = usize::from(self.myself.is_master());
        let since_ms = self.reports_count_since(turn.now_ms);
        let reports = self.others.hear(about, |heard| heard.count_reports(since_ms)).unwrap_or(0);
        if reports + own < self.majority() {
            return;
        }
        self.set_failed(about, turn);
        let message = self.compose(Body::Fail { about }, turn);
        self.broadcast(message);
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
            self.todo.failover = true;
        }
        self.todo.save_and_update_state();
    }

    /// A node that had failed answers again. A replica, or a master without slots, is taken back at
    /// once; a master with slots only when nobody has replaced it for long enough: its replicas get
    /// their chance first.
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
        self.todo.save_and_update_state();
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
