//! The election of a replica that replaces its master: its conditions, the votes, and the takeover.
//!
//! Redis never forgets the votes of its last election. A replica can win an election, become a
//! replica again, and stand again within two node timeouts of its last attempt. It then counts the
//! old votes as new ones. So it becomes master at once under its old epoch, until another node
//! corrects it. `old_votes_are_counted_again` in `tests/manual.rs` shows this, and how a real
//! server does the same.
//!
//! Source: `cluster.c`, `clusterHandleSlaveFailover`.

mod candidate;
mod rank;
mod votes;

use self::candidate::Candidacy;
use super::gossip::Audience;
use super::{Body, Chore, Cluster, Turn};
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

/// Where a planned election is.
#[derive(Clone, Copy)]
enum Stage {
    Hindered(Obstacle),
    ReadyToAsk,
    Won,
}

impl Cluster {
    /// Goes on with replacing the master, as far as there is reason to and it is possible now.
    pub(super) fn go_on_with_election(&mut self, turn: Turn<'_>) {
        self.agenda.cancel(&[Chore::Elect]);
        match self.candidacy(turn.facts) {
            Candidacy::None => self.election.obstacle = None,
            Candidacy::Stale => self.hindered(Obstacle::DataAge, turn),
            Candidacy::Eligible => self.stand(turn),
        }
    }

    fn stand(&mut self, turn: Turn<'_>) {
        // A new rank moves the start of the election. Its age follows only at the next call.
        let age_ms = turn.now_ms - self.election.at_ms;
        if age_ms > RETRY_TIMEOUTS * self.election_timeout_ms() {
            return self.plan_election(turn);
        }
        self.wait_for_rank(turn);
        match self.stage(age_ms, turn.now_ms) {
            Stage::Hindered(obstacle) => self.hindered(obstacle, turn),
            Stage::ReadyToAsk => self.ask_for_votes(turn),
            Stage::Won => self.win_election(turn),
        }
    }

    fn stage(&self, age_ms: i64, now_ms: i64) -> Stage {
        match self.election {
            Election { at_ms, .. } if now_ms < at_ms => Stage::Hindered(Obstacle::Delay),
            _ if age_ms > self.election_timeout_ms() => Stage::Hindered(Obstacle::Expired),
            Election { has_asked: false, .. } => Stage::ReadyToAsk,
            Election { votes, .. } if votes >= self.majority() => Stage::Won,
            _ => Stage::Hindered(Obstacle::Votes),
        }
    }

    fn election_timeout_ms(&self) -> i64 {
        (TIMEOUT_TIMEOUTS * self.timeout_ms).max(TIMEOUT_MIN_MS)
    }

    fn plan_election(&mut self, turn: Turn<'_>) {
        let drawn_ms = self.draw_delay_ms(turn);
        // A replica that an operator has chosen lets no other go first.
        let (delay_ms, rank) =
            if self.manual.is_under_way() { (0, 0) } else { (drawn_ms, self.election.rank) };
        let at_ms = turn.now_ms + delay_ms;
        self.election = Election { at_ms, rank, votes: 0, has_asked: false, ..self.election };
        if delay_ms == 0 {
            self.agenda.add(&[Chore::Elect]);
        }
        self.note("election-planned", format!("in {delay_ms} ms, rank {rank}"));
        // The other replicas need this one's offset to find their own ranks.
        self.broadcast_pong(Audience::Shard, turn);
    }

    /// Source: `cluster.c`, `clusterRequestFailoverAuth`.
    fn ask_for_votes(&mut self, turn: Turn<'_>) {
        debug_assert!(self.is_replica(), "only a replica asks for votes");
        debug_assert!(!self.election.has_asked, "a replica asks once in an election");
        self.current_epoch += 1;
        (self.election.epoch, self.election.has_asked) = (self.current_epoch, true);
        self.agenda.add(&[Chore::Review, Chore::SyncedSave]);
        self.note("election-started", format!("epoch {}", self.current_epoch));
        let mut request = self.compose(Body::FailoverAuthRequest, turn);
        request.force_ack = self.manual.is_under_way();
        self.broadcast(request);
    }

    fn win_election(&mut self, turn: Turn<'_>) {
        let epoch = self.election.epoch;
        self.note("election-won", format!("epoch {epoch}"));
        if epoch > self.myself.config_epoch {
            self.claim_under(epoch);
        }
        self.appoint(self.myself.name, turn);
    }

    /// Valkey forgets its last election, so that the next one need not wait for that one to time out.
    pub(super) const fn forget_election(&mut self) {
        if self.release.has(Feature::ElectsAgainSooner) {
            self.election.at_ms = 0;
        }
    }

    /// A master claims its slots under a new epoch. No other node can win an election for that
    /// epoch or an older one.
    pub(super) fn hear_of_winner(&mut self, epoch: u64) {
        let Election { at_ms, has_asked, epoch: own, .. } = self.election;
        if self.release.has(Feature::ElectsAgainSooner) && at_ms != 0 && has_asked && epoch >= own {
            self.forget_election();
            self.agenda.add(&[Chore::Elect]);
        }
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
