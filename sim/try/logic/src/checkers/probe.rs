//! Decides whether the copies have got over a round.
//! It is the same for each fault and each form of lock.
//!
//! After the faults, a job on the same item has to do its work again, on the victim and on a rival.
//! If none does within the longest lease, and the run without faults has more of that work, the
//! program is stuck. A crash after `SET lock:7 NX` without an expiry does that: each later job on
//! item 7 is refused.
//!
//! A refusal of a repeated request shows nothing by itself: the service may check a nonce.
//!
//! It cannot tell a stuck item from a sold-out one if both get the same requests, and the work may
//! have run out.

use std::collections::BTreeSet;

use fencepost_search::table::{EVERYDAY, SIGTERM};
use fencepost_world::SimTime;
use fencepost_world::history::{Event, RecordId};
use fencepost_world::judge::{Violation, ViolationKind};

use super::findings::CheckerResult;
use crate::bounds::work_goes_on_by;
use crate::lease::LONGEST_LEASE;
use crate::log::{Exchange, Job, Log, Played, SERVER_ERROR};
use crate::plan::{JobKind, Role, Rounds};
use crate::settings::Settings;
use crate::time::size_in_words;

/// A worker has no input if so many of its latest jobs have only asked an empty queue.
const EMPTY_POLLS: usize = 2;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Probed {
    Recovered,
    /// It has the end of the wait, and the sentence that tells of it.
    Stuck(SimTime, String),
    /// The work, the load or the run has ended first.
    Unknown,
}

pub fn check(settings: &Settings, log: &Log, rounds: &Rounds) -> CheckerResult {
    let violation = |played: &Played| {
        let Probed::Stuck(at, detail) = probed(settings, log, rounds, played) else { return None };
        let record = log.run.history.records().partition_point(|it| it.at < at);
        Some(Violation::new(ViolationKind::StuckLock, at, RecordId(record as u32), detail))
    };
    CheckerResult {
        violations: log.rounds.played.iter().filter_map(violation).collect(),
        ..CheckerResult::default()
    }
}

/// Returns what the probe of a round has shown.
pub fn probed(settings: &Settings, log: &Log, rounds: &Rounds, played: &Played) -> Probed {
    let round = &rounds.list[played.entry];
    let jobs = &log.rounds.jobs;
    let kind = &rounds.workload.kinds[round.kind];
    let fleet = &rounds.workload.fleets[kind.fleet];
    let Some(healed) = played.healed else {
        return Probed::Unknown;
    };
    let on_item = played.item.as_ref().map(|it| format!(" on `{it}`")).unwrap_or_default();
    let stuck = |who: &str, until: SimTime| {
        let time = size_in_words(until.saturating_since(healed));
        let wait = match round.has_fault() {
            true => format!("in the {time} after the fault. Without the fault, the work goes on"),
            false => format!("for {time}"),
        };
        Probed::Stuck(until, format!("{who} its work{on_item} {wait}"))
    };
    let unserved = played.unserved(jobs, kind);
    let has_finished = |copy: &usize| {
        !fleet.is_service && log.copies[*copy].ended.is_some() && !log.copies[*copy].failed
    };
    let is_one_served = unserved.len() < played.probed.len();
    if unserved.iter().all(has_finished) && (is_one_served || played.ran_out.is_some()) {
        return match overdue_at(settings, log, rounds, played, healed) {
            Some(at) => stuck("no job did", at),
            None => Probed::Recovered,
        };
    }
    let is_first_round = log.rounds.played[0].began == played.began;
    let may_have_run_out_unseen =
        played.ran_out.is_some() && kind.is_finite && kind.idle.is_empty();
    // The first round of a run has all the work before it.
    let has_work =
        !played.may_lack_work(jobs, kind, fleet) || is_first_round && !may_have_run_out_unseen;
    let has_no_input = |copy: &usize| {
        !fleet.is_service
            && !fleet.has_leader
            && jobs.latest(*copy).take(EMPTY_POLLS).all(|(_, job)| is_empty_poll(job, log, rounds))
    };
    let may_still_expire = played.ended < healed + LONGEST_LEASE;
    if may_still_expire || !has_work || played.probed.iter().all(has_no_input) {
        return Probed::Unknown;
    }
    let lacks_late_request = |copy: usize| {
        let had_time = |job: &Job| job.began + kind.length <= played.ended;
        let last = jobs.latest(copy).find(|(_, it)| played.may_be_on_item(it) && had_time(it));
        let has_no_request = fleet.is_service && !played.has_asked_again(copy, jobs, &log.traffic);
        let last = last.and_then(|(_, job)| job.call).map(|it| &log.traffic.calls[it]);
        let is_early =
            last.and_then(|it| it.answer).is_some_and(|(_, at)| at < healed + LONGEST_LEASE);
        (has_no_request || is_early) && log.copies[copy].ended.is_none()
    };
    let is_by_probe = |it: &usize| {
        lacks_late_request(*it)
            || may_have_dead_connection(*it, played, log)
            || log.rounds.has_refused_only_repeat(*it, played, &log.traffic)
    };
    if !unserved.is_empty() && unserved.iter().all(is_by_probe) {
        return Probed::Unknown;
    }
    match unserved[..] {
        [copy, ..] if is_one_served => {
            stuck(&format!("no job of copy {} did", copy + 1), played.ended)
        }
        _ => stuck("no job did", played.ended),
    }
}

/// Each broken connection in a pool fails one request, however long ago it broke. So that many
/// errors show nothing, unless a server has refused the last job.
fn may_have_dead_connection(copy: usize, played: &Played, log: &Log) -> bool {
    let own = log.rounds.jobs.latest(copy).map(|(_, job)| job);
    let of_probe = Vec::from_iter(
        own.filter(|it| Some(it.began) >= played.healed && it.began <= played.ended),
    );
    let Some(last) = of_probe.first() else { return false };
    let answer = last.call.and_then(|it| log.traffic.calls[it].answer);
    let mut requests = last.exchanges.iter().map(|it| &log.traffic.exchanges[*it]);
    of_probe.len() <= most_connections(copy, played, log)
        && answer.is_some_and(|(status, _)| status >= SERVER_ERROR)
        && !requests.any(|it| it.reply.is_some() && !it.is_granted())
}

/// Returns the most connections that a copy has had at once before a probe.
fn most_connections(copy: usize, played: &Played, log: &Log) -> usize {
    let own = log.traffic.exchanges.iter().filter(|it| it.copy == copy);
    let own = BTreeSet::from_iter(own.map(|it| it.connection));
    let mut open = BTreeSet::new();
    let records = log.run.history.records().iter().take_while(|it| Some(it.at) <= played.healed);
    let counts = records.map(|record| {
        match record.event {
            Event::Connected(it) if own.contains(&it) => open.insert(it),
            Event::Closed(it) | Event::ConnectionLost { connection: it, .. } => open.remove(&it),
            _ => false,
        };
        open.len()
    });
    counts.max().unwrap_or_default()
}

/// Returns the end of a wait that was too long, although the copies have passed the probe or ended.
/// `None` if there was no such wait.
fn overdue_at(
    settings: &Settings,
    log: &Log,
    rounds: &Rounds,
    played: &Played,
    healed_at: SimTime,
) -> Option<SimTime> {
    let round = &rounds.list[played.entry];
    let jobs = &log.rounds.jobs;
    let kind = &rounds.workload.kinds[round.kind];
    if let Some(job) = played.still_refused(jobs, kind)
        && job.last >= healed_at + LONGEST_LEASE
    {
        return Some(job.last);
    }
    let due_at = work_goes_on_by(settings, round, &rounds.workload, healed_at)?;
    let later = jobs.all.iter().enumerate().skip(played.first_job);
    let first_served_at = later
        .filter(|it| played.is_served_by(*it, kind))
        .map(|(_, job)| job.work.map_or(job.last, |it| it.at))
        .min();
    // The probe chooses when a service gets a request. Only a job that fails or waits shows a delay.
    let is_hindered = |job: &Job, served_at| {
        job.work.is_none() && job.last < served_at || job.last > job.began + kind.length + EVERYDAY
    };
    let shows_delay = |served_at: &SimTime| {
        let mut late = jobs.all[played.first_job..]
            .iter()
            .filter(|it| it.last > due_at && it.began <= *served_at);
        late.any(|it| it.call.is_none() || played.may_be_on_item(it) && is_hindered(it, *served_at))
    };
    let first_served_at = first_served_at.filter(shows_delay);
    // A worker may pass with another item, while its rival still waits for this one.
    let last_refused_at =
        if round.row == SIGTERM { last_refusal(played, kind, log, rounds) } else { None };
    first_served_at.max(last_refused_at).filter(|at| *at > due_at)
}

/// Returns the last request for the item's lock before the first grant after the fault.
/// `None` if a refusal can mean that the work is done.
fn last_refusal(played: &Played, kind: &JobKind, log: &Log, rounds: &Rounds) -> Option<SimTime> {
    let is_released = kind.steps.iter().any(|it| it.role == Role::Release);
    let is_lock = is_released && kind.idle.iter().all(|it| !it.is_refused);
    let item = played.item.as_ref().filter(|_| is_lock)?;
    let is_for_item = |ask: &&Exchange| {
        rounds.workload.roles.of(&ask.request) == Role::Take
            && ask.request.data().iter().any(|it| it.name == *item)
    };
    let later = log.traffic.exchanges.iter().filter(|it| Some(it.sent) > played.healed);
    let refused = later.filter(is_for_item).take_while(|it| !it.is_granted());
    refused.filter(|it| it.is_answered).last().map(|it| it.sent)
}

/// Whether a worker has only asked its queue.
/// It may have dropped the messages that the lock refused.
fn is_empty_poll(job: &Job, log: &Log, rounds: &Rounds) -> bool {
    job.exchanges.iter().all(|place| {
        let Exchange { request, reply, .. } = &log.traffic.exchanges[*place];
        let is_empty = match reply {
            Some(reply) => reply.count == 0 && reply.error.is_none(),
            None => !request.statement.is_sql(),
        };
        rounds.workload.roles.of(request) != Role::Take && is_empty
    })
}
