//! Sentinel's failover. If a quorum of Sentinels finds the master down, a majority elects one of
//! them, and that one promotes a replica. The master answers a write before its replicas have it,
//! so the new master can lack a lock. A planned failover (`SENTINEL FAILOVER`) needs no votes.
//!
//! For example:
//!
//! ```text
//! 1. The master grants the lock to client A, and dies before a replica has the key.
//! 2. Two of three Sentinels miss its answers, and elect one of them.
//! 3. That Sentinel promotes a replica, and tells the other replica to follow it.
//! 4. Client B gets the lock from the new master, while A still works.
//! ```
//!
//! This file begins a failover. Its modules have the rest:
//!
//! ```text
//! steps        when a failover moves on, and when it is given up
//! select       the replica that becomes the master
//! reconfigure  the other replicas follow it
//! switch       the Sentinel watches it in place of the old master
//! ```

mod reconfigure;
mod select;
mod steps;
mod switch;

use super::instance::Id;
use super::link::Asked;
use super::{Sentinel, command};
use crate::machine::{Context, NodeId};
use crate::model::address::{host, redis_port};

/// Where a failover is. Source: `SENTINEL_FAILOVER_STATE_*`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Step {
    /// The Sentinel waits for the votes of the others.
    WaitStart,
    /// It chooses a replica.
    SelectReplica,
    /// It tells that replica to become a master.
    SendReplicaofNoOne,
    /// It waits until the replica's `INFO` says that it is a master.
    WaitPromotion,
    /// It tells the other replicas to follow the new master.
    ReconfigureReplicas,
    /// It watches the new master in place of the old one.
    UpdateConfig,
}

impl Step {
    /// Its name in `SENTINEL MASTER`. Source: `sentinelFailoverStateStr`.
    pub(super) const fn as_str(self) -> &'static str {
        match self {
            Self::WaitStart => "wait_start",
            Self::SelectReplica => "select_slave",
            Self::SendReplicaofNoOne => "send_slaveof_noone",
            Self::WaitPromotion => "wait_promotion",
            Self::ReconfigureReplicas => "reconf_slaves",
            Self::UpdateConfig => "update_config",
        }
    }
}

/// The failover of a master. Times are Unix milliseconds; 0 is never.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Failover {
    /// `None` if no failover is in progress.
    pub(super) step: Option<Step>,
    /// When that step began.
    step_ms: i64,
    /// The number of the election. A Sentinel has one vote in each.
    epoch: u64,
    /// When the last one was tried, by this Sentinel or by one that it voted for.
    pub(super) started_ms: i64,
    /// Whether an operator has sent `SENTINEL FAILOVER`, which needs no votes.
    pub(super) is_forced: bool,
}

impl Failover {
    pub(super) const fn is_in_progress(&self) -> bool {
        self.step.is_some()
    }

    /// Whether the promoted replica has reported that it is a master.
    pub(super) fn is_decided(&self) -> bool {
        self.step >= Some(Step::ReconfigureReplicas)
    }

    pub(super) fn is_over(&self) -> bool {
        self.step == Some(Step::UpdateConfig)
    }

    fn enter(&mut self, step: Option<Step>, now_ms: i64) {
        debug_assert!(step.is_none() || step > self.step, "a failover never goes back a step");
        self.step = step;
        self.step_ms = now_ms;
    }
}

impl Sentinel {
    /// Begins a failover if the master is down, none is under way and the last one is long enough ago.
    /// Source: `sentinelStartFailoverIfNeeded`.
    pub(super) fn start_failover_if_needed(&mut self, context: &mut Context<'_>) -> bool {
        let since_last_ms = self.now_ms - self.group.failover.started_ms;
        let is_needed = self.group.is_objectively_down
            && !self.group.failover.is_in_progress()
            && since_last_ms >= self.settings.failover_timeout_ms().saturating_mul(2);
        if is_needed {
            debug_assert!(self.group.master.is_down, "ODOWN needs this Sentinel's own SDOWN");
            self.start_failover(false, context);
        }
        is_needed
    }

    /// Source: `sentinelStartFailover`.
    pub(super) fn start_failover(&mut self, is_forced: bool, context: &mut Context<'_>) {
        debug_assert!(!self.group.failover.is_in_progress(), "one failover runs at a time");
        self.current_epoch += 1;
        self.event("+new-epoch", &self.current_epoch.to_string(), context);
        self.advance(Step::WaitStart, Id::Master, context);
        let started_ms = self.now_ms + self.desynchronization();
        let failover = &mut self.group.failover;
        failover.epoch = self.current_epoch;
        failover.started_ms = started_ms;
        failover.is_forced = is_forced;
    }

    /// Sets the master of a replica. The same transaction saves its configuration and closes its
    /// clients, so that they look for the master again. Source: `sentinelSendSlaveOf`.
    pub(super) fn send_replicaof(
        &mut self,
        at: usize,
        master: Option<NodeId>,
        context: &mut Context<'_>,
    ) -> bool {
        let (ip, port) = match master {
            Some(master) => (host(master), redis_port(master).to_string()),
            None => ("NO".to_owned(), "ONE".to_owned()),
        };
        let link = &mut self.group.replicas[at].link;
        [
            command(["MULTI"]),
            command(["SLAVEOF", &ip, &port]),
            command(["CONFIG", "REWRITE"]),
            command(["CLIENT", "KILL", "TYPE", "normal"]),
            command(["CLIENT", "KILL", "TYPE", "pubsub"]),
            command(["EXEC"]),
        ]
        .into_iter()
        .all(|command| link.ask(Asked::Other, command, context))
    }
}
