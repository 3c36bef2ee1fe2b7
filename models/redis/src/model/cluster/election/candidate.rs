//! Whether a node may stand for election.
//!
//! Source: `cluster.c`, `clusterHandleSlaveFailover`.

use crate::model::cluster::{Cluster, Facts};

#[derive(Clone, Copy)]
pub(super) enum Candidacy {
    /// The node has no master to replace.
    None,
    /// Its data are so old that its promotion would lose too many writes.
    Stale,
    Eligible,
}

impl Cluster {
    pub(super) fn candidacy(&self, facts: Facts<'_>) -> Candidacy {
        match self.my_master().filter(|master| self.is_replica() && !master.slots.is_empty()) {
            Some(_) if self.manual.calls_for_election() => Candidacy::Eligible,
            Some(master) if master.has_failed() && !self.settings.replica_no_failover => {
                if self.has_stale_data(facts) { Candidacy::Stale } else { Candidacy::Eligible }
            }
            _ => Candidacy::None,
        }
    }

    fn has_stale_data(&self, facts: Facts<'_>) -> bool {
        let silent_ms =
            i64::try_from(facts.master_silent_s.saturating_mul(1000)).unwrap_or(i64::MAX);
        // The time that the cluster needs to detect the failure does not count.
        let excused_ms = if silent_ms > self.timeout_ms { self.timeout_ms } else { 0 };
        let factor = i64::from(self.settings.replica_validity_factor);
        let ping_period_ms = i64::from(facts.repl_ping_replica_period_s) * 1000;
        let limit_ms = self.timeout_ms.saturating_mul(factor).saturating_add(ping_period_ms);
        factor != 0 && silent_ms - excused_ms > limit_ms
    }
}
