//! The roles that servers report in `INFO`. They show how far a failover has come, and which
//! replicas have strayed from the master.
//!
//! Source: `sentinelRefreshInstanceInfo`.

use super::failover::Step;
use super::instance::{Id, Role};
use super::{Sentinel, period};
use crate::machine::Context;

/// How long a replica may report that it is a master before the Sentinel corrects it.
const FALSE_MASTER_GRACE_MS: i64 = 4 * period::PUBLISH;

/// How a replica differs from this Sentinel's configuration.
#[derive(Clone, Copy)]
enum Stray {
    ActsAsMaster,
    FollowsAnother,
}

impl Sentinel {
    /// A replica reports that it is a master. Either it is the promoted one, or the Sentinel
    /// corrects it.
    pub(super) fn replica_is_master(&mut self, at: usize, context: &mut Context<'_>) {
        let is_promoted = self.group.replicas[at].replica.is_promoted;
        match (is_promoted, self.group.failover.step) {
            (true, Some(Step::WaitPromotion)) => self.promotion_is_seen(at, context),
            (true, _) => {}
            (false, _) => self.send_back_if_due(at, Stray::ActsAsMaster, context),
        }
    }

    /// Handles a replica's report of its master: the current one, the promoted one, or a wrong one.
    pub(super) fn replica_follows(&mut self, at: usize, context: &mut Context<'_>) {
        if self.group.replicas[at].replica.follows != Some(self.group.master.node) {
            self.send_back_if_due(at, Stray::FollowsAnother, context);
        }
        self.track_reconfiguration(at, context);
    }

    /// The replica may be right and this Sentinel out of date. So the Sentinel first gives the news
    /// of a newer configuration time to arrive.
    fn send_back_if_due(&mut self, at: usize, stray: Stray, context: &mut Context<'_>) {
        let instance = &self.group.replicas[at];
        let (since_ms, grace_ms, event) = match stray {
            Stray::ActsAsMaster => {
                (instance.role.since_ms, FALSE_MASTER_GRACE_MS, "+convert-to-slave")
            }
            Stray::FollowsAnother => (
                instance.position.since_ms,
                self.settings.failover_timeout_ms(),
                "+fix-slave-config",
            ),
        };
        let is_due = self.age_ms(since_ms) > grace_ms
            && instance.has_been_up_for(self.now_ms, grace_ms)
            && self.is_master_sane();
        if is_due && self.send_replicaof(at, Some(self.group.master.node), context) {
            self.event_about(event, Id::Replica(at), "", context);
        }
    }

    /// The master says that it is one, is up, and was heard of lately. Source:
    /// `sentinelMasterLooksSane`.
    fn is_master_sane(&self) -> bool {
        let master = &self.group.master;
        master.role.value == Role::Master
            && !master.is_down
            && !self.group.is_objectively_down
            && self.now_ms - master.info_ms < period::INFO * 2
    }
}
