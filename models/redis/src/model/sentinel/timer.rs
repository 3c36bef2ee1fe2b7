//! The checks that a Sentinel makes ten to nineteen times a second.

use super::down::Peers;
use super::instance::Id;
use super::{Sentinel, period};
use crate::machine::Context;

impl Sentinel {
    /// A Sentinel always collects facts. It acts on them only outside of TILT. Source:
    /// `sentinelTimer`, `sentinelHandleRedisInstance`.
    pub(super) fn tick(&mut self, context: &mut Context<'_>) {
        self.look_for_tilt(context);
        self.keep_in_touch(Id::Master, context);
        self.leave_tilt_if_due(context);
        let trusts_clock = self.tilt_since_ms.is_none();
        if trusts_clock {
            self.look_whether_down(Id::Master, context);
            self.agree_on_master(context);
        }
        for id in self.group.ids().filter(|id| *id != Id::Master) {
            self.keep_in_touch(id, context);
            if trusts_clock {
                self.look_whether_down(id, context);
            }
        }
        if self.group.failover.is_over() {
            self.switch_to_promoted(context);
        }
    }

    fn keep_in_touch(&mut self, id: Id, context: &mut Context<'_>) {
        self.reconnect(id, context);
        self.send_periodic_commands(id, context);
    }

    /// Settles with the peers whether the master is down, and who replaces it.
    fn agree_on_master(&mut self, context: &mut Context<'_>) {
        self.look_whether_objectively_down(context);
        let is_new_candidate = self.start_failover_if_needed(context);
        if is_new_candidate {
            // Each peer votes for the first candidate that asks it.
            self.ask_others(Peers::All, context);
        }
        self.go_on_with_failover(context);
        self.ask_others(Peers::WithoutFreshAnswer, context);
    }

    fn leave_tilt_if_due(&mut self, context: &mut Context<'_>) {
        if self.tilt_since_ms.is_some_and(|since_ms| self.age_ms(since_ms) >= period::TILT) {
            self.tilt_since_ms = None;
            self.event("-tilt", "#tilt mode exited", context);
        }
    }

    /// A turn that comes much too late, or before the last one, says that the clock or the process cannot
    /// be trusted: the Sentinel then only watches. Source: `sentinelCheckTiltCondition`.
    fn look_for_tilt(&mut self, context: &mut Context<'_>) {
        let passed_ms = self.now_ms - self.previous_ms;
        self.previous_ms = self.now_ms;
        if !(0..=period::TILT_TRIGGER).contains(&passed_ms) {
            self.tilt_since_ms = Some(self.now_ms);
            self.event("+tilt", "#tilt mode entered", context);
        }
    }
}
