//! Tells the other replicas to follow the promoted one. A replica serves nothing while it loads new
//! data, so only `parallel_syncs` of them change over at a time.

use crate::machine::Context;
use crate::model::sentinel::instance::{Id, Instance, Reconfiguration};
use crate::model::sentinel::{Sentinel, period};

impl Instance {
    fn has_yet_to_follow(&self) -> bool {
        !self.replica.is_promoted && !self.replica.is_done()
    }

    const fn is_changing_over(&self) -> bool {
        matches!(self.replica.reconfiguration, Reconfiguration::Sent | Reconfiguration::InProgress)
    }

    fn ignores_command(&self, now_ms: i64) -> bool {
        self.replica.reconfiguration == Reconfiguration::Sent
            && now_ms - self.replica.reconfigured_ms > period::RECONFIGURATION
    }
}

impl Sentinel {
    /// As in Redis, the Sentinel notices a timeout only while it may tell one more replica. Source:
    /// `sentinelFailoverReconfNextSlave`.
    pub(super) fn reconfigure_next_replicas(&mut self, context: &mut Context<'_>) {
        let busy = self.group.replicas.iter().filter(|it| it.is_changing_over()).count();
        let mut allowance = (self.settings.parallel_syncs as usize).saturating_sub(busy);
        for at in 0..self.group.replicas.len() {
            if allowance > 0 && self.group.replicas[at].has_yet_to_follow() {
                self.give_up_if_ignored(at, context);
                allowance -= usize::from(self.tell_if_ready(at, context));
            }
        }
    }

    fn give_up_if_ignored(&mut self, at: usize, context: &mut Context<'_>) {
        let instance = &mut self.group.replicas[at];
        if instance.ignores_command(self.now_ms) {
            instance.replica.is_given_up = true;
            instance.replica.reconfiguration = Reconfiguration::None;
            self.event_about("-slave-reconf-sent-timeout", Id::Replica(at), "", context);
        }
    }

    /// Returns whether the replica was told.
    fn tell_if_ready(&mut self, at: usize, context: &mut Context<'_>) -> bool {
        let Instance { replica, link, .. } = &mut self.group.replicas[at];
        let is_ready = replica.reconfiguration == Reconfiguration::None && !link.is_disconnected;
        if is_ready {
            replica.reconfigured_ms = self.now_ms;
            self.tell_to_follow(at, "+slave-reconf-sent", context);
        }
        is_ready
    }

    /// The failover has run out of time, so `parallel_syncs` no longer applies. Source:
    /// `sentinelFailoverDetectEnd`.
    pub(super) fn reconfigure_remaining_replicas(&mut self, context: &mut Context<'_>) {
        for at in 0..self.group.replicas.len() {
            let instance = &self.group.replicas[at];
            let has_command = instance.replica.reconfiguration == Reconfiguration::Sent;
            if instance.has_yet_to_follow() && !has_command && !instance.link.is_disconnected {
                self.tell_to_follow(at, "+slave-reconf-sent-be", context);
            }
        }
    }

    fn tell_to_follow(&mut self, at: usize, event: &'static str, context: &mut Context<'_>) {
        self.send_replicaof(at, Some(self.group.current_master()), context);
        self.group.replicas[at].replica.reconfiguration = Reconfiguration::Sent;
        self.event_about(event, Id::Replica(at), "", context);
    }

    /// Records the progress that a replica's `INFO` shows, which may be both steps at once. Source:
    /// `sentinelRefreshInstanceInfo`.
    pub(in crate::model::sentinel) fn track_reconfiguration(
        &mut self,
        at: usize,
        context: &mut Context<'_>,
    ) {
        while let Some((state, event)) = self.reported_progress(at) {
            self.group.replicas[at].replica.reconfiguration = state;
            self.event_about(event, Id::Replica(at), "", context);
        }
    }

    fn reported_progress(&self, at: usize) -> Option<(Reconfiguration, &'static str)> {
        let facts = &self.group.replicas[at].replica;
        let is_followed = |other: usize| facts.follows == Some(self.group.replicas[other].node);
        match facts.reconfiguration {
            Reconfiguration::Sent if self.group.promoted().is_some_and(is_followed) => {
                Some((Reconfiguration::InProgress, "+slave-reconf-inprog"))
            }
            Reconfiguration::InProgress if facts.is_link_up => {
                Some((Reconfiguration::Done, "+slave-reconf-done"))
            }
            _ => None,
        }
    }

    pub(super) fn are_live_replicas_reconfigured(&self) -> bool {
        self.group.replicas.iter().all(|replica| replica.is_down || !replica.has_yet_to_follow())
    }
}
