//! The election of a replica that replaces its master: its conditions, the votes, and the takeover.
//!
//! Redis never forgets the votes of its last election. A replica can win an election, become a
//! replica again, and stand again within two node timeouts of its last attempt. It then counts the
//! old votes as new ones. So it becomes master at once under its old epoch, until another node
//! corrects it. `old_votes_are_counted_again` in `tests/manual.rs` shows this, and how a real
//! server does the same.
//!
//! Source: `cluster.c`, `clusterHandleSlaveFailover`.

mod rank;
mod votes;

use super::gossip::Audience;
use super::{Body, Cluster, Turn};
use crate::model::Feature;

/// How long votes count: this many node timeouts, and at least the minimum below.
const TIMEOUT_TIMEOUTS: i64 = 2;
const TIMEOUT_MIN_MS: i64 = 2_000;

/// The number of election timeouts before the next election.
const RETRY_TIMEOUTS: i64 = 2;

/// The election that a replica stands in, or stood in last.
#[derive(Debug, Default)]
pub(super) struct Election {
    /// When it asks for votes, or asked: `failover_auth_time`.
    pub(super) at_ms: i64,
    /// How many votes it has.
    votes: usize,
    /// The replica has asked for votes.
    pub(super) has_asked: bool,
    /// How many replicas had more data when it was planned.
    pub(super) rank: usize,
    /// How many other failed masters are replaced first.
    master_rank: usize,
    /// The epoch that the votes are for.
    epoch: u64,
    /// Why it does not come to its end.
    obstacle: Option<Obstacle>,
}

/// Why a replica does not replace its master: `CLUSTER_CANT_FAILOVER_*`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Obstacle {
    /// It has been without its master for too long.
    DataAge,
    /// It is not time yet.
    Delay,
    /// Too few votes have come in time.
    Expired,
    /// Too few votes have come so far.
    Votes,
}

impl Cluster {
    /// Goes on with replacing the master, as far as there is reason to and it is possible now.
    pub(super) fn go_on_with_election(&mut self, turn: Turn<'_>) {
        self.todo.failover = false;
        let now_ms = turn.now_ms;
        let is_manual = self.manual.is_under_way() && self.manual.can_start;
        if !self.has_reason(is_manual) {
            self.election.obstacle = None;
            return;
        }
        if !is_manual && self.is_too_old(turn) {
            return self.hindered(Obstacle::DataAge, turn);
        }
        let age_ms = now_ms - self.election.at_ms;
        let timeout_ms = (self.timeout_ms * TIMEOUT_TIMEOUTS).max(TIMEOUT_MIN_MS);
        if age_ms > timeout_ms * RETRY_TIMEOUTS {
            return self.plan_election(turn);
        }
        self.wait_for_rank(turn);
        if now_ms < self.election.at_ms {
            return self.hindered(Obstacle::Delay, turn);
        }
        if age_ms > timeout_ms {
            return self.hindered(Obstacle::Expired, turn);
        }
        if !self.election.has_asked {
            return self.ask_for_votes(turn);
        }
        if self.election.votes < self.majority() {
            return self.hindered(Obstacle::Votes, turn);
        }
        self.note("election-won", format!("epoch {}", self.election.epoch));
        if self.myself.config_epoch < self.election.epoch {
            self.claim_under(self.election.epoch);
        }
        self.replace_master(turn);
    }

    /// A replica has reason to replace its master when that has slots and has failed, or when it was
    /// told to.
    fn has_reason(&self, is_manual: bool) -> bool {
        let Some(master) = self.myself.master.and_then(|name| self.node(name)) else {
            return false;
        };
        let is_due = master.has_failed() && !self.settings.replica_no_failover;
        self.myself.is_replica() && (is_manual || is_due) && !master.slots.is_empty()
    }

    /// Whether the replica has been without its master for too long. The time to detect the failure
    /// does not count.
    fn is_too_old(&self, turn: Turn<'_>) -> bool {
        let factor = i64::from(self.settings.replica_validity_factor);
        let silent_s = i64::try_from(turn.facts.master_silent_s).unwrap_or(i64::MAX);
        let silent_ms = silent_s.saturating_mul(1000);
        let age_ms =
            if silent_ms > self.timeout_ms { silent_ms - self.timeout_ms } else { silent_ms };
        let ping_period_ms = i64::from(turn.facts.repl_ping_replica_period_s) * 1000;
        factor != 0 && age_ms > ping_period_ms + self.timeout_ms * factor
    }

    fn plan_election(&mut self, turn: Turn<'_>) {
        let now_ms = turn.now_ms;
        self.election.at_ms = now_ms + self.draw_delay_ms(turn);
        self.election.votes = 0;
        self.election.has_asked = false;
        if self.manual.is_under_way() {
            self.election.at_ms = now_ms;
            self.election.rank = 0;
        }
        self.todo.failover |= self.election.at_ms == now_ms;
        let (delay_ms, rank) = (self.election.at_ms - now_ms, self.election.rank);
        self.note("election-planned", format!("in {delay_ms} ms, rank {rank}"));
        // The other replicas learn how far the data here reach, and count anew.
        self.broadcast_pong(Audience::Shard, turn);
    }

    /// Valkey forgets its last election, so that the next one need not wait for that one to time out.
    pub(super) const fn forget_election(&mut self) {
        if self.release.has(Feature::ElectsAgainSooner) {
            self.election.at_ms = 0;
        }
    }

    /// A master claims its slots under a new epoch. No other node can win an election for that
    /// epoch or an older one.
    pub(super) const fn hear_of_winner(&mut self, epoch: u64) {
        let Election { at_ms, has_asked, epoch: own, .. } = self.election;
        if self.release.has(Feature::ElectsAgainSooner) && at_ms != 0 && has_asked && epoch >= own {
            self.forget_election();
            self.todo.failover = true;
        }
    }

    /// Source: `cluster.c`, `clusterRequestFailoverAuth`.
    fn ask_for_votes(&mut self, turn: Turn<'_>) {
        debug_assert!(self.myself.is_replica(), "only a replica asks for votes");
        debug_assert!(!self.election.has_asked, "a replica asks once in an election");
        self.current_epoch += 1;
        self.election.epoch = self.current_epoch;
        self.election.has_asked = true;
        self.note("election-started", format!("epoch {}", self.current_epoch));
        let mut message = self.compose(Body::FailoverAuthRequest, turn);
        message.force_ack = self.manual.is_under_way();
        self.broadcast(message);
        self.todo.save_and_sync();
        self.todo.update_state = true;
    }

    /// Takes the master's slots and broadcasts the change. The caller has set the epoch.
    ///
    /// Source: `cluster.c`, `clusterFailoverReplaceYourMaster`.
    pub(super) fn replace_master(&mut self, turn: Turn<'_>) {
        let me = self.myself.name;
        let Some(old) = self.myself.master.filter(|_| self.myself.is_replica()) else { return };
        self.set_master(me);
        self.orders.push(super::Order::Lead);
        let slots = self.node(old).map(|node| node.slots.clone()).unwrap_or_default();
        self.take_slots(old, &slots);
        debug_assert!(self.myself.master.is_none(), "a promoted replica has no master");
        self.give_slots(me, &slots);
        self.update_state(turn);
        self.save(true);
        self.broadcast_pong(Audience::All, turn);
        self.reset_manual();
        self.forget_election();
    }

    /// Notes why it does not go on, once for each reason. Source: `cluster.c`,
    /// `clusterLogCantFailover`.
    fn hindered(&mut self, obstacle: Obstacle, turn: Turn<'_>) {
        if self.election.obstacle.replace(obstacle) == Some(obstacle) {
            return;
        }
        match obstacle {
            Obstacle::DataAge => {
                let silent_s = turn.facts.master_silent_s;
                self.note("replica-too-old", format!("{silent_s} s without its master"));
            }
            Obstacle::Expired => {
                let (votes, needed) = (self.election.votes, self.majority());
                self.note("election-failed", format!("{votes} of {needed} votes"));
            }
            Obstacle::Delay | Obstacle::Votes => {}
        }
    }
}
