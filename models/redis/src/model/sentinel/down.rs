//! Decides which instances are down: in this Sentinel's own view (SDOWN), and by a quorum of
//! Sentinels (ODOWN).

use super::instance::{Id, Instance, PeerFacts, Role};
use super::link::Asked;
use super::vote::NOBODY;
use super::{Sentinel, command, period};
use crate::machine::Context;
use crate::model::address::{host, redis_port};
use crate::model::resp::Reply;

/// How long the answer of a peer counts. Source: `sentinelAskMasterStateToOtherSentinels`.
const ANSWER_VALIDITY_MS: i64 = 5 * period::ASK;

/// How much longer than `down_after` a master may report that it is a replica. Source:
/// `sentinelCheckSubjectivelyDown`.
const WRONG_ROLE_GRACE_MS: i64 = 2 * period::INFO;

/// Which of the connected peers get a question.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Peers {
    All,
    WithoutFreshAnswer,
}

/// A peer's reply to `SENTINEL IS-MASTER-DOWN-BY-ADDR`. Source: `sentinelReceiveIsMasterDownReply`.
struct Opinion {
    is_down: bool,
    /// The Sentinel that has the peer's vote, and the epoch.
    vote: Option<(String, u64)>,
}

impl Opinion {
    fn parse(reply: &Reply) -> Option<Self> {
        let Reply::Array(parts) = reply else { return None };
        let [Reply::Int(down), Reply::Bulk(name), Reply::Int(epoch)] = &parts[..] else {
            return None;
        };
        let name = String::from_utf8_lossy(name);
        let vote =
            (name != NOBODY).then(|| (name.into_owned(), u64::try_from(*epoch).unwrap_or(0)));
        Some(Self { is_down: *down == 1, vote })
    }
}

impl PeerFacts {
    /// An opinion without a vote does not withdraw an earlier vote.
    pub(super) fn hear(&mut self, reply: &Reply, now_ms: i64) {
        let Some(Opinion { is_down, vote }) = Opinion::parse(reply) else { return };
        (self.says_down, self.said_ms) = (is_down, now_ms);
        if let Some((name, epoch)) = vote {
            (self.voted_for, self.voted_epoch) = (Some(name), epoch);
        }
    }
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
        master.role == Role::Replica && self.age_ms(master.role_since_ms) > limit_ms
    }

    /// Source: `sentinelCheckObjectivelyDown`.
    pub(super) fn look_whether_objectively_down(&mut self, context: &mut Context<'_>) {
        let others = self.group.sentinels.iter().filter(|peer| peer.peer.says_down).count();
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
        self.forget_old_answers();
        if !self.group.master.is_down {
            return;
        }
        for at in 0..self.group.sentinels.len() {
            let Instance { peer, link, .. } = &self.group.sentinels[at];
            let is_due = peers == Peers::All || self.age_ms(peer.said_ms) >= period::ASK;
            if is_due && !link.is_disconnected {
                self.ask_about_master(at, context);
            }
        }
    }

    fn forget_old_answers(&mut self) {
        let peers = self.group.sentinels.iter_mut().map(|sentinel| &mut sentinel.peer);
        for peer in peers.filter(|peer| self.now_ms - peer.said_ms > ANSWER_VALIDITY_MS) {
            (peer.says_down, peer.voted_for) = (false, None);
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
