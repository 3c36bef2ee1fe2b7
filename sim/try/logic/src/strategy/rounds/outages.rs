//! Lists the rounds of an outage, and says how near a harmless one came to a failure.
//!
//! A restart of 0.1 s is over while the job waits, so it comes before each write. A restart of 5 s
//! comes only before one. Both also meet the requests for the lock and its release.
//!
//! Only the first form of an outage meets all of these requests. The others take turns at them.

use std::time::Duration;

use fencepost_core::note::Note;
use fencepost_product::{Act, Need, Row, Sizes, Target};
use fencepost_search::table::EVERYDAY;
use fencepost_search::{Phase, is_cut};
use fencepost_world::SimTime;

use super::list::List;
use crate::log::{Exchange, Log, Played};
use crate::plan::{Order, Prelude, Role, Round, Rounds};

impl List<'_> {
    pub(super) fn outages(&self, row: Row, size: Option<Duration>) -> Vec<Round> {
        let same_name = self.wanted.rows.iter().filter(|(it, _)| it.name == row.name);
        let first_turn = same_name.take_while(|(it, _)| *it != row).count();
        let sizes = size.map_or_else(|| self.sizes(row), |it| vec![it]);
        let mut all = Vec::new();
        for (turn, size) in (first_turn..).zip(sizes) {
            all.extend(self.in_work(row, size));
            let edges = self.at_lock(row, size);
            let count = if turn == 0 { edges.len() } else { 1 };
            all.extend(edges.into_iter().cycle().skip(turn).take(count));
        }
        all
    }

    fn sizes(&self, row: Row) -> Vec<Duration> {
        let length = |it| self.servers.facts.length(it, self.kind.length);
        match row.sizes {
            Sizes::None | Sizes::Margin(_) => vec![Duration::ZERO],
            Sizes::Between(least, most) => vec![length(most), length(least)],
            // A rival's work ends a cut, and a job's step ends a lag.
            Sizes::Each([.., most]) if is_cut(row.act) || row.act == Act::Lag => {
                vec![length(*most)]
            }
            Sizes::Each(all) => all.iter().copied().map(length).collect(),
        }
    }

    /// Returns the rounds in which the job has its lock.
    fn in_work(&self, row: Row, size: Duration) -> Vec<Round> {
        let facts = &self.servers.facts;
        let middle = self.in_middle(row, size);
        let at_grant = self.after_grant(row, size);
        if row.act == Act::Lag {
            return vec![Round { prelude: Prelude::Lag, ..at_grant.unwrap_or(middle) }];
        }
        let early = self.after_each_read(&middle);
        let meetings = |prelude| {
            let writes = self.steps(|it| self.is_decisive(it));
            let all = self.at(row, size, Phase::BeforeSending, writes).into_iter();
            all.chain(early.clone()).map(move |it| Round { prelude, ..it })
        };
        let is_short = !size.is_zero() && size < EVERYDAY;
        let has_votes = facts.has(Need::IndependentServers) && facts.servers.len() > 2;
        let mut all = Vec::new();
        match (row.act, row.target) {
            _ if !self.workload.fleets[self.kind.fleet].can_follow_outage() => {}
            (Act::Failover, _) => {
                all.extend(meetings(Prelude::TwoMasters));
                all.extend(self.early(&Round { prelude: Prelude::TwoMasters, ..middle.clone() }));
                all.push(Round { prelude: Prelude::Promotion, ..middle.clone() });
            }
            (Act::CutWithClient, _) if has_votes => all.extend(meetings(Prelude::TwoSides)),
            (Act::CutWithClient, _) if facts.has(Need::Replicas) => {
                all.extend(meetings(Prelude::TwoMasters));
                all.extend(self.early(&Round { prelude: Prelude::TwoMasters, ..middle.clone() }));
            }
            (Act::CutFromServers, Target::Master) if facts.has(Need::Replicas) => {
                all.push(Round { prelude: Prelude::TwoMasters, ..middle.clone() });
            }
            (_, Target::Master) if has_votes && is_short => {
                all.extend(meetings(Prelude::MinorityDown));
                all.extend(self.early(&Round { prelude: Prelude::MinorityDown, ..middle.clone() }));
            }
            _ => {}
        }
        // Independent servers that all restart lose the lock as one server does.
        if is_short && (!has_votes || row.target == Target::AllServers) {
            all.extend(meetings(Prelude::None));
            all.extend(self.early(&middle));
        } else if row.act == Act::CutWithClient {
            all.extend(early.clone());
            all.push(Round { order: Order::RivalGoesOn, ..middle });
        } else {
            all.push(middle);
        }
        // Long work gives a rival more time than the job's wait does.
        all.extend(at_grant.filter(|_| self.kind.length > EVERYDAY));
        all
    }

    /// Returns the rounds in which both jobs write as soon as they can, in both orders.
    /// A version column of whole seconds fails only within the second of the last write.
    fn early(&self, middle: &Round) -> Vec<Round> {
        let can_be_quick = self.kind.middle().offset < EVERYDAY
            && self.kind.done.len() == 1
            && !self.workload.fleets[self.kind.fleet].is_scheduled
            && self.kind.slow_entry().is_none()
// A job that writes its token first has its two tokens within a second in other rounds too.
&& self.kind.writes_after_reads().first() == self.kind.first_writes().first();
        let orders = [Order::RivalReads, Order::RivalFinishes].into_iter().filter(|_| can_be_quick);
        orders.map(|order| Round { order, is_early: true, ..middle.clone() }).collect()
    }

    /// Lets the job write after each read of its rival. A job does not wait for all the long work
    /// of a rival, so only this shows a read that comes before its fencing token.
    fn after_each_read(&self, round: &Round) -> Vec<Round> {
        let mut earlier = self.kind.writes_after_reads();
        earlier.pop();
        earlier.retain(|it| self.kind.steps[*it].id.nth == 0);
        let stops = [None].into_iter().chain(earlier.into_iter().map(Some));
        stops
            .map(|rival_step| Round { order: Order::RivalReads, rival_step, ..round.clone() })
            .collect()
    }

    /// Returns the rounds in which the request for the lock, its release or an answer is on its way.
    fn at_lock(&self, row: Row, size: Duration) -> Vec<Round> {
        let first = |role| self.steps(|it| it.role == role).first().copied();
        let steps = Vec::from_iter([Role::Take, Role::Release].into_iter().filter_map(first));
        let phases: &[Phase] = match row.act {
            Act::Lag => &[],
            // The command breaks no connection at once, so it cannot part a request from its answer.
            Act::Failover => &[Phase::Sent],
            _ => &[Phase::Sent, Phase::Coming],
        };
        phases.iter().flat_map(|it| self.at(row, size, *it, steps.clone())).collect()
    }
}

/// Returns the time from the outage until a rival was at the data, if the servers had lost the
/// job's lock before its last write. It is zero if the job was still at work then.
pub fn time_to_rival(played: &Played, log: &Log, rounds: &Rounds) -> Option<Duration> {
    let (round, workload) = (&rounds.list[played.entry], &rounds.workload);
    let is_in_work = round.is_outage() && !played.size.is_zero();
    let job = &log.rounds.jobs.all[played.job.filter(|_| is_in_work)?];
    let (jobs, kind) = (&log.rounds.jobs, &workload.kinds[round.kind]);
    if round.is_early {
        let has_met = played.has_rival_read(jobs, &log.traffic, kind, played.began + played.size);
        return has_met.then_some(Duration::ZERO);
    }
    let entry = played.rival_at_data(jobs, &log.traffic, kind)?;
    let own = |role| {
        let all = job.exchanges.iter().map(|it| &log.traffic.exchanges[*it]);
        all.filter(move |it| workload.roles.of(&it.request) == role)
    };
    if own(Role::Write).any(|it| it.sent >= entry) {
        return Some(Duration::ZERO);
    }
    let has_effect = |it: &&Exchange| it.is_granted() && it.done.is_some_and(|at| at <= entry);
    let granted = own(Role::Take).rfind(has_effect)?.sent;
    let is_released = own(Role::Release).any(|it| has_effect(&it));
    // A job that has ended no longer renews its lease or its session. A longer one might have.
    let may_have_expired = log.lock.facts.leader_event.is_some()
        || workload.shortest_ttl.is_some_and(|it| granted + it <= entry);
    let is_before_end = Some(entry) < played.outage_ended;
    // Only the servers show a loss if no rival asks within the lease.
    let is_forgotten = || {
        let facts = &log.lock.facts;
        let needed = if facts.has(Need::IndependentServers) { facts.majority() } else { 1 };
        own(Role::Take).filter(has_effect).filter(|it| has_key_vanished(it, log)).count() >= needed
    };
    let is_lost = match round.row.act {
        Act::Lag => true,
        Act::CutWithClient if log.lock.facts.has(Need::Replicas) => is_before_end,
        Act::CutWithClient => is_before_end && !is_released,
        _ if round.is_quick_restart(rounds.longest_stop) && is_forgotten() => true,
        _ => !is_released && !may_have_expired,
    };
    let last_write = own(Role::Write).map(|it| it.sent).max();
    let was_at_work = last_write >= Some(free_at(played, round, log)?);
    (is_lost && was_at_work).then(|| entry.saturating_since(played.began))
}

/// Returns the earliest time at which the servers could have granted the lost lock to a rival.
fn free_at(played: &Played, round: &Round, log: &Log) -> Option<SimTime> {
    let began = played.first_fault_at();
    let promotion = log.run.history.notes().find(|(_, record, note)| {
        matches!(note, Note::Promoted) && (began..=played.ended).contains(&record.at)
    });
    match promotion {
        Some((_, record, _)) => Some(record.at),
        None if is_cut(round.row.act) => Some(began + log.lock.facts.lease.unwrap_or_default()),
        None => (!round.kills_master()).then(|| began + round.size),
    }
}

/// Whether Redis has given the key of this grant to another owner, although it neither expired nor
/// was deleted.
fn has_key_vanished(grant: &Exchange, log: &Log) -> bool {
    let Some(lock) = grant.request.accesses.iter().find(|it| it.is_insert) else { return false };
    let history = &log.run.history;
    let is_lock = |key: &[u8]| key == lock.place.as_bytes();
    let later = history.notes().skip_while(|(_, it, _)| it.at < grant.sent);
    let of_server = later.filter(|(_, it, _)| history.name(it.node) == grant.server);
    let mut owners = of_server.filter_map(|(.., note)| match note {
        Note::KeySet { key, value, .. } if is_lock(key.as_bytes()) => Some(Some(value)),
        Note::KeyDeleted { key } | Note::KeyExpired { key } if is_lock(key.as_bytes()) => {
            Some(None)
        }
        _ => None,
    });
    let own = owners.find_map(|it| it);
    owners.find(|it| *it != own).flatten().is_some()
}
