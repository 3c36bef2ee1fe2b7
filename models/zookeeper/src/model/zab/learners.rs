//! The leader's state of each follower. Source: `LearnerHandler.java`.

use std::time::Duration;

use crate::model::protocol::{ServerId, Zxid};
use crate::time::Mono;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LearnerState {
    /// It has told its accepted epoch; there is no new one yet.
    WaitsForEpoch,
    /// It is asked to accept the new epoch.
    AcceptsEpoch,
    /// It has accepted, and has everything up to this; too few others have.
    WaitsForQuorum { last_zxid: Zxid },
    /// It is being sent what it lacks.
    Synchronises,
    /// It has what the leader has; too few others do.
    WaitsForStart,
    /// It serves clients.
    Serves,
}

#[derive(Debug)]
pub(super) struct Learner {
    pub(super) server: ServerId,
    pub(super) state: LearnerState,
    /// When the leader gives it up, unless it hears of it before.
    pub(super) deadline: Mono,
    /// The last tick at which it counts as a follower. Source: `tickOfNextAckDeadline`.
    pub(super) ack_deadline_tick: u64,
    pub(super) proposals: SyncLimit,
}

impl Learner {
    /// Whether the follower gets new proposals. It does once it has been sent the earlier
    /// transactions.
    pub(super) const fn is_forwarded(&self) -> bool {
        matches!(
            self.state,
            LearnerState::Synchronises | LearnerState::WaitsForStart | LearnerState::Serves
        )
    }
}

/// Whether a follower is too slow with a proposal. Only the oldest that it was sent and one more are
/// remembered. Source: `LearnerHandler.java`, `SyncLimitCheck`.
#[derive(Debug, Default)]
pub(super) struct SyncLimit {
    is_started: bool,
    /// Proposals with the time of their sending: the older one first, and free places last.
    timed: [Option<(Zxid, Mono)>; 2],
}

impl SyncLimit {
    pub(super) const fn start(&mut self) {
        self.is_started = true;
    }

    pub(super) const fn proposed(&mut self, zxid: Zxid, now: Mono) {
        if self.is_started {
            let sent = Some((zxid, now));
            self.timed = match self.timed {
                [None, _] => [sent, None],
                [older, _] => [older, sent],
            };
        }
    }

    pub(super) fn acked(&mut self, zxid: Zxid) {
        self.timed = match self.timed {
            [Some((acked, _)), other] | [other, Some((acked, _))] if acked == zxid => [other, None],
            unchanged => unchanged,
        };
    }

    /// Returns false if the follower is too slow.
    pub(super) fn check(&self, limit: Duration, now: Mono) -> bool {
        self.timed[0].is_none_or(|(_, since)| now.saturating_since(since) < limit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_follower_is_too_slow_when_its_oldest_proposal_is() {
        let at = |ms: u64| Mono::from_nanos(ms * 1_000_000);
        let zxid = |counter| Zxid::new(1, counter);
        let limit = Duration::from_secs(10);
        let mut check = SyncLimit::default();
        check.proposed(zxid(1), at(0));
        assert!(check.check(limit, at(99_000)), "it counts from when the follower is in step");
        check.start();
        check.proposed(zxid(2), at(1000));
        check.proposed(zxid(3), at(5000));
        assert!(check.check(limit, at(10_999)));
        assert!(!check.check(limit, at(11_000)));
        check.acked(zxid(2));
        assert!(check.check(limit, at(14_999)));
        assert!(!check.check(limit, at(15_000)));
        check.acked(zxid(3));
        assert!(check.check(limit, at(99_000)));
    }
}
