//! When a failover moves to its next step, and when the Sentinel gives it up.

use super::Step;
use crate::machine::Context;
use crate::model::sentinel::instance::Id;
use crate::model::sentinel::{Sentinel, period};

/// A way out of a [`Step`]. A number is the index of a replica.
#[derive(Clone, Copy)]
enum Move {
    Lead,
    Choose(usize),
    Promote(usize),
    Finish,
    FinishLate,
    /// The event names the reason.
    Abort(&'static str),
}

impl Sentinel {
    /// Does the work of the current step, and makes at most one move. Source:
    /// `sentinelFailoverStateMachine`.
    pub(in crate::model::sentinel) fn go_on_with_failover(&mut self, context: &mut Context<'_>) {
        debug_assert!(self.tilt_since_ms.is_none(), "a Sentinel in TILT does not act");
        let next = match self.group.failover.step {
            Some(Step::WaitStart) => {
                self.vote_for_favourite(self.group.failover.epoch, context);
                self.judge_election()
            }
            Some(Step::SelectReplica) => Some(self.judge_replicas()),
            Some(Step::SendReplicaofNoOne) => self.judge_chosen_replica(),
            Some(Step::WaitPromotion) => self.judge_wait_for_promotion(),
            Some(Step::ReconfigureReplicas) => {
                self.reconfigure_next_replicas(context);
                self.judge_reconfiguration()
            }
            Some(Step::UpdateConfig) | None => None,
        };
        if let Some(next) = next {
            self.make_move(next, context);
        }
    }

    /// Source: `sentinelFailoverWaitStart`.
    fn judge_election(&self) -> Option<Move> {
        let failover = &self.group.failover;
        debug_assert!(failover.epoch <= self.current_epoch, "no failover is in a future epoch");
        if failover.is_forced || self.is_elected_in(failover.epoch) {
            return Some(Move::Lead);
        }
        let limit_ms = period::ELECTION.min(self.settings.failover_timeout_ms());
        let is_lost = self.age_ms(failover.started_ms) > limit_ms;
        is_lost.then_some(Move::Abort("-failover-abort-not-elected"))
    }

    /// Source: `sentinelFailoverSelectSlave`.
    fn judge_replicas(&self) -> Move {
        self.best_replica().map_or(Move::Abort("-failover-abort-no-good-slave"), Move::Choose)
    }

    /// Source: `sentinelFailoverSendSlaveOfNoOne`.
    fn judge_chosen_replica(&self) -> Option<Move> {
        let at = self.group.promoted()?;
        let is_connected = !self.group.replicas[at].link.is_disconnected;
        if is_connected { Some(Move::Promote(at)) } else { self.judge_wait_for_promotion() }
    }

    /// A tick can only give up. Success comes with an `INFO`, in [`Sentinel::promotion_is_seen`].
    /// Source: `sentinelFailoverWaitPromotion`.
    fn judge_wait_for_promotion(&self) -> Option<Move> {
        self.is_step_overdue().then_some(Move::Abort("-failover-abort-slave-timeout"))
    }

    /// A failover does not end while its new master is down, however long that takes. Source:
    /// `sentinelFailoverDetectEnd`.
    fn judge_reconfiguration(&self) -> Option<Move> {
        let new_master = &self.group.replicas[self.group.promoted()?];
        match (new_master.is_down, self.is_step_overdue()) {
            (true, _) => None,
            (false, true) => Some(Move::FinishLate),
            (false, false) => self.are_live_replicas_reconfigured().then_some(Move::Finish),
        }
    }

    fn is_step_overdue(&self) -> bool {
        self.age_ms(self.group.failover.step_ms) > self.settings.failover_timeout_ms()
    }

    fn make_move(&mut self, next: Move, context: &mut Context<'_>) {
        match next {
            Move::Lead => {
                self.event_about("+elected-leader", Id::Master, "", context);
                self.advance(Step::SelectReplica, Id::Master, context);
            }
            Move::Choose(at) => {
                debug_assert!(self.group.promoted().is_none(), "a failover promotes one replica");
                let chosen = &mut self.group.replicas[at];
                debug_assert!(!chosen.is_down, "a replica that is down is not promoted");
                chosen.replica.is_promoted = true;
                self.event_about("+selected-slave", Id::Replica(at), "", context);
                self.advance(Step::SendReplicaofNoOne, Id::Replica(at), context);
            }
            Move::Promote(at) => {
                self.send_replicaof(at, None, context);
                self.advance(Step::WaitPromotion, Id::Replica(at), context);
            }
            Move::Finish => self.advance(Step::UpdateConfig, Id::Master, context),
            Move::FinishLate => {
                self.event_about("+failover-end-for-timeout", Id::Master, "", context);
                self.advance(Step::UpdateConfig, Id::Master, context);
                self.reconfigure_remaining_replicas(context);
            }
            Move::Abort(event) => self.abort(event, context),
        }
    }

    /// The chosen replica says that it is a master: from now on its epoch is the configuration's.
    /// Source: `sentinelRefreshInstanceInfo`.
    pub(in crate::model::sentinel) fn promotion_is_seen(
        &mut self,
        at: usize,
        context: &mut Context<'_>,
    ) {
        self.event_about("+promoted-slave", Id::Replica(at), "", context);
        self.advance(Step::ReconfigureReplicas, Id::Master, context);
        self.group.config_epoch = self.group.failover.epoch;
        self.is_config_changed = true;
        self.make_hellos_due();
    }

    /// Enters a step, and announces it in an event about an instance.
    pub(super) fn advance(&mut self, step: Step, about: Id, context: &mut Context<'_>) {
        let event = match step {
            Step::WaitStart => "+try-failover",
            Step::SelectReplica => "+failover-state-select-slave",
            Step::SendReplicaofNoOne => "+failover-state-send-slaveof-noone",
            Step::WaitPromotion => "+failover-state-wait-promotion",
            Step::ReconfigureReplicas => "+failover-state-reconf-slaves",
            Step::UpdateConfig => "+failover-end",
        };
        self.group.failover.enter(Some(step), self.now_ms);
        self.event_about(event, about, "", context);
    }

    /// Source: `sentinelAbortFailover`.
    fn abort(&mut self, event: &'static str, context: &mut Context<'_>) {
        debug_assert!(!self.group.failover.is_decided(), "a promotion is never undone");
        self.event_about(event, Id::Master, "", context);
        self.group.failover.enter(None, self.now_ms);
        self.group.failover.is_forced = false;
        for replica in &mut self.group.replicas {
            replica.replica.is_promoted = false;
        }
    }
}
