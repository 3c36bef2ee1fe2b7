//! Decides which instances are down: in this Sentinel's own view (SDOWN), and by a quorum of
//! Sentinels (ODOWN).

use super::instance::{Id, Instance, Role};
use super::link::Asked;
use super::vote::NOBODY;
use super::{Sentinel, command, period};
use crate::machine::Context;
use crate::model::address::{host, redis_port};

/// How much longer than `down_after` a master may report that it is a replica. Source:
/// `sentinelCheckSubjectivelyDown`.
const WRONG_ROLE_GRACE_MS: i64 = 2 * period::INFO;

/// Which of the connected peers get a question.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Peers {
    All,
    WithoutFreshAnswer,
}

impl Sentinel {
    /// Source: `sentinelCheckSubjectivelyDown`.
    pub(super) fn look_whether_down(&mut self, id: Id, context: &mut Context<'_>) {
        let is_down =
            self.is_unresponsive(id) || id == Id::Master && self.has_master_stepped_down();
        let instance = self.group.get_mut(id);
        instance.link.close_if_silent(self.now_ms, self.settings.down_after_ms(), context);
        let was_down = std::mem::replace(&mut instance.is_down, is_down);
        match (was_down, is_down) {
            (false, true) => {
                instance.down_since_ms = self.now_ms;
                self.event_about("+sdown", id, "", context);
            }
            (true, false) => self.event_about("-sdown", id, "", context),
            (false, false) | (true, true) => {}
        }
    }

    fn is_unresponsive(&self, id: Id) -> bool {
        let since_ms = self.group.get(id).link.unresponsive_since_ms();
        since_ms.is_some_and(|since_ms| self.age_ms(since_ms) > self.settings.down_after_ms())
    }

    /// A master that has become a replica answers pings, but takes no writes.
    fn has_master_stepped_down(&self) -> bool {
        let master = &self.group.master;
        let limit_ms = self.settings.down_after_ms().saturating_add(WRONG_ROLE_GRACE_MS);
        master.role.value == Role::Replica && self.age_ms(master.role.since_ms) > limit_ms
    }

    /// Source: `sentinelCheckObjectivelyDown`.
    pub(super) fn look_whether_objectively_down(&mut self, context: &mut Context<'_>) {
        let others =
            self.group.sentinels.iter().filter(|peer| peer.peer.answers.say_down()).count();
        let (found, quorum) = (others as u32 + 1, self.settings.quorum);
        let is_down = self.group.master.is_down && found >= quorum;
        let was_down = std::mem::replace(&mut self.group.is_objectively_down, is_down);
        if is_down && !was_down {
            self.group.objectively_down_since_ms = self.now_ms;
            let detail = format!(" #quorum {found}/{quorum}");
            self.event_about("+odown", Id::Master, &detail, context);
        } else if was_down && !is_down {
            self.event_about("-odown", Id::Master, "", context);
        }
    }

    /// Asks the other Sentinels about a master that is down, and for their votes when a failover has
    /// begun. Source: `sentinelAskMasterStateToOtherSentinels`.
    pub(super) fn ask_others(&mut self, peers: Peers, context: &mut Context<'_>) {
        for sentinel in &mut self.group.sentinels {
            sentinel.peer.answers.lapse_if_old(self.now_ms);
        }
        if !self.group.master.is_down {
            return;
        }
        for at in 0..self.group.sentinels.len() {
            let Instance { peer, link, .. } = &self.group.sentinels[at];
            let is_due =
                peers == Peers::All || self.age_ms(peer.answers.newest_ms()) >= period::ASK;
            if is_due && !link.is_disconnected {
                self.ask_about_master(at, context);
            }
        }
    }

    fn ask_about_master(&mut self, at: usize, context: &mut Context<'_>) {
        let master = self.group.master.node;
        let (ip, port) = (host(master), redis_port(master).to_string());
        let epoch = self.current_epoch.to_string();
        let candidate = if self.group.failover.is_in_progress() { &self.my_id } else { NOBODY };
        let question =
            command(["SENTINEL", "is-master-down-by-addr", &ip, &port, &epoch, candidate]);
        self.group.sentinels[at].link.ask(Asked::IsMasterDown, question, context);
    }
}
