//! Finds a stuck lock and a long wait.
//!
//! For example, a holder is killed, and its key has no expiry. The other copies then wait until the
//! run ends. This checker also finds a release that is never sent, and work that stops after a
//! fault. It judges no wait if it cannot tell a copy that waits from an idle one. `probe` judges
//! the runs with rounds.

use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_faults::FaultKind;
use fencepost_product::protocol::RequestForm;
use fencepost_protocols::Purpose;
use fencepost_search::words::millis;
use fencepost_search::{Phase, State};
use fencepost_world::SimTime;
use fencepost_world::history::{Event, RecordId};
use fencepost_world::judge::ViolationKind::{LongWait, StuckLock};
use fencepost_world::judge::{LockHome, Unjudged, Verdict, Violation, judge};

use super::deaths::{unreplaced, unused_majority};
use super::findings::{CheckerResult, Patience, Stuck};
use super::safety::why_no_holds;
use crate::bounds::{Bounds, LEAST_STUCK};
use crate::lease::{Expiry, LONGEST_LEASE};
use crate::log::{Exchange, Leftover, Log, Standstill, StrayRelease, kept};
use crate::plan::Faults;
use crate::settings::Settings;
use crate::step::{Step, longest_rest, usual_hold};
use crate::time::{Time, seconds, size_in_words};

/// A copy sends its release within this time after the line.
const SOON: Duration = Duration::from_secs(1);

pub fn patience(settings: &Settings, log: &Log) -> Patience {
    let bounds = Bounds::of(settings, &log.plan, log.span.time);
    let end = log.run.history.end();
    let lease = log.lock.last.rounded_lease();
    let stuck_after = match &log.plan.faults {
        Faults::AtMoments(series) => {
            let facts = &series.baseline.facts;
            bounds.stuck_after(facts.lease.max(lease)).max(facts.stuck_after)
        }
        Faults::None if log.span.time == Time::Virtual => {
            // A copy may rest once before it asks again. The second rest is a safety margin.
            bounds.stuck_after(lease).max(LEAST_STUCK + 2 * longest_rest(&log.steps))
        }
        _ => bounds.stuck_after(lease),
    };
    Patience {
        stuck_after: Duration::from_millis(millis(stuck_after)),
        // A shorter run could not show such a wait, which goes without saying.
        max_wait: bounds
            .max_wait(kept(&log.made, lease, end), usual_hold(&log.steps))
            .filter(|most| end.elapsed() > *most),
    }
}

/// `judged` is the verdict on the notes of the run.
pub fn check(
    settings: &Settings,
    log: &Log,
    judged: &Verdict,
    patience: Patience,
) -> CheckerResult {
    let mut result = match why_waits_are_unseen(log) {
        Some(reason) => {
            // A search has this run in its report.
            let is_of_search = log.plan.reading.infers_jobs && log.plan.is_of_search();
            let but =
                if is_of_search { "; a search still judges whether the work goes on" } else { "" };
            let unjudged = [(StuckLock, but), (LongWait, "")]
                .map(|(kind, but)| Unjudged::new(kind, format!("{reason}{but}")));
            CheckerResult { unjudged: unjudged.to_vec(), ..CheckerResult::default() }
        }
        None => waits(settings, log, judged, patience),
    };
    let after_death =
        unused_majority(log, patience.stuck_after).filter(|_| why_waits_are_unseen(log).is_none());
    // Any other lockout is only a warning.
    let is_endless = true;
    let stuck = missing_releases(settings, log)
        .into_iter()
        .chain(stopped_work(log))
        .chain(after_death)
        .chain(lockout(log, is_endless))
        .chain(hang(settings, log));
    for Stuck { at, detail } in stuck {
        let record = log.run.history.records().partition_point(|it| it.at < at);
        result.violations.push(Violation::new(StuckLock, at, RecordId(record as u32), detail));
        result.unjudged.retain(|it| it.kind != StuckLock);
    }
    result
}

fn why_waits_are_unseen(log: &Log) -> Option<&'static str> {
    // The script of a job queue also runs when there is no job.
    if log.lock.last.expiry == Expiry::Unknown
        && matches!(log.lock.form, Some(RequestForm::Script(_)))
    {
        return Some("fencepost cannot see the lease, or tell a copy that waits from an idle one");
    }
    // A script that finds the stock empty looks like one that is refused a lock.
    if matches!(log.lock.form, Some(RequestForm::Script(_))) && log.takes_no_lock() {
        return Some("the copies take no lock that fencepost sees");
    }
    (log.plan.reading.infers_jobs || log.lacks_holds()).then_some(why_no_holds(log).in_words())
}

fn waits(settings: &Settings, log: &Log, judged: &Verdict, patience: Patience) -> CheckerResult {
    let beside_real = beside_real_servers(settings, log, patience);
    let of_kind = |verdict: &Verdict, kind| {
        let own =
            verdict.violations.iter().filter(|it| it.kind == kind && it.at <= log.span.closed);
        Vec::from_iter(own.cloned())
    };
    let (standbys, long): (Vec<_>, Vec<_>) = of_kind(judged, LongWait)
        .into_iter()
        .filter(|it| unreplaced(log, it.at).is_none())
        .partition(|it| patience.max_wait.is_some_and(|wait| has_leader(log, it.at, wait)));
    let standby = standbys.last().and_then(|it| it.nodes.first()).map(|node| {
        format!(
            "{} waited for longer than `--max-wait`. It counts as a standby, since another copy kept the lock and worked.",
            log.run.history.name(*node)
        )
    });
    let mut stuck = of_kind(beside_real.as_ref().unwrap_or(judged), StuckLock);
    stuck.iter_mut().for_each(|it| name_owner(it, log));
    let unjudged = judged.unjudged.iter().filter(|it| matches!(it.kind, StuckLock | LongWait));
    CheckerResult {
        violations: [long, stuck].concat(),
        unjudged: unjudged.cloned().collect(),
        warnings: Vec::from_iter(standby),
    }
}

/// The judge knows only who takes itself for the holder. The servers may have the lock all the same.
fn name_owner(stuck: &mut Violation, log: &Log) {
    let Some((wait, _)) = stuck.detail.split_once(", though ") else { return };
    let on_redis =
        log.masters_with(&log.lock.name, stuck.at).into_iter().find_map(|(server, write)| {
            let Exchange { copy, sent, .. } = *write.exchange?;
            Some(format!(
                "{server} had that key, which {} had last written at {sent}",
                log.copies[copy].name
            ))
        });
    let has_znodes = log.lock.facts.leader_event.is_some();
    let owner = log.lock.waits.iter().find_map(|(_, owner)| owner.filter(|_| has_znodes));
    let on_zookeeper = || Some(format!("the servers had a znode of {}", log.copies[owner?].name));
    if let Some(state) = on_redis.or_else(on_zookeeper) {
        stuck.detail = format!("{wait}, though no fault was in force; {state}");
    }
}

/// No lock is stuck while a real server is down.
/// These servers are the last nodes, and have no vote in a majority.
fn beside_real_servers(settings: &Settings, log: &Log, patience: Patience) -> Option<Verdict> {
    let mut place = log.lock.place.clone();
    let real = settings.servers.real.len();
    let (LockHome::Servers(servers) | LockHome::Majority(servers)) = &mut place else {
        return None;
    };
    servers.extend((0..log.run.history.nodes.len() as u16).map(NodeId).rev().take(real));
    (real > 0).then(|| judge(&log.run.history, &patience.for_judge(place)))
}

/// Whether no copy has released the lock during a wait, and a holder was at work in its second
/// half.
fn has_leader(log: &Log, until: SimTime, wait: Duration) -> bool {
    let steps_of_last =
        |time| log.steps.iter().filter(move |it| it.at <= until && it.at + time >= until);
    let is_work = |Step { kind, .. }: &Step| {
        kind.phase == Phase::Sent
            && kind.state == State::Holding
            && kind.request.is_of_shop == log.observations.shop.is_used
    };
    let has_lease = log.lock.last.lease().is_some();
    let has_forgotten_lock_expired = || forgotten_locks(log).any(|it| it.until.is_some());
    let has_release = || steps_of_last(wait).any(|it| it.is_release);
    // A holder that hangs may have worked early in the wait. Half of it is a rough bound for that.
    let still_works = || steps_of_last(wait / 2).any(is_work);
    has_lease && !has_forgotten_lock_expired() && !has_release() && still_works()
}

/// Returns the releases that a copy has never sent, or has sent where they free nothing.
fn missing_releases(settings: &Settings, log: &Log) -> Vec<Stuck> {
    let unsent =
        forgotten_locks(log).filter(|it| log.plan.is_of_search() && it.was_wanted && !it.has_asked);
    let unsent = unsent.map(|left| Stuck {
        at: left.until.unwrap_or(log.span.closed),
        detail: describe(left, settings, log),
    });
    let is_before_faults =
        |at: SimTime| log.run.faults.iter().all(|it| it.began_at.is_none_or(|began| began > at));
    let stray =
        log.observations.statements.stray_release.iter().filter(|it| is_before_faults(it.at));
    let stray = stray.map(|StrayRelease { copy, at, name: statement }| {
        let name = &settings.copies[*copy];
        let detail = format!(
            "{name} sent `{statement}` on a connection that never asked for the lock, so it released nothing"
        );
        Stuck { at: *at, detail }
    });
    unsent.chain(stray).collect()
}

/// Returns the end of a program's work, if a fault has brought it about.
/// That needs no lock that fencepost knows.
fn stopped_work(log: &Log) -> Option<Stuck> {
    let record = log.made.iter().find(|it| it.aftermath.has_stopped)?;
    let length = size_in_words(record.length(log.span.closed));
    let detail = match record.attempt.keeps_server_down() {
        true => format!(
            "the work under the lock stopped for {length} with one server down, although a majority was up. An error or a time-out of one server has to count as one missing vote"
        ),
        false => format!(
            "the copies placed no further order in the {length} after the fault. Without it, they go on"
        ),
    };
    Some(Stuck { at: record.ended.unwrap_or(log.span.closed), detail })
}

/// Returns the end of an attempt after which only one copy has got the lock.
/// `is_endless` asks for a lock that has outlasted its lease between two holds.
/// The lease may end any other one, as soon as its copy stays away.
pub fn lockout(log: &Log, is_endless: bool) -> Option<Stuck> {
    let outlasts = |kept: Duration| match log.lock.last.expiry {
        Expiry::After(lease) => kept > lease,
        expiry => expiry == Expiry::Never,
    };
    let mut all = log.made.iter().filter(|it| it.aftermath.is_locked_out);
    let record = all.find(|it| it.aftermath.kept_for.is_some_and(outlasts) == is_endless)?;
    let length = size_in_words(record.length(log.span.closed));
    let detail = format!(
        "one copy failed to free the lock, and took it again and again. No other copy got it in the {length} after the fault"
    );
    Some(Stuck { at: record.ended?, detail })
}

/// Returns the end of a program's work without any fault: a copy waits for another one that does
/// nothing.
fn hang(settings: &Settings, log: &Log) -> Option<Stuck> {
    let Standstill { waiter: copy, since } = log
        .observations
        .standstill(&log.lock.last)
        .filter(|it| log.made.is_empty() && log.copies[it.waiter].ended.is_none())?;
    let is_work =
        |it: &Step| it.kind.request.is_order() || it.kind.request.purpose() == Some(Purpose::Write);
    // Work that had begun before the standstill may still write. So only later writes count.
    // Half of the wait is a rough bound for that.
    let has_work = log.steps.iter().any(|it| it.at > since + LONGEST_LEASE / 2 && is_work(it));
    let awaited = log.observations.statements.blocked().filter(|it| it.copy == copy);
    let awaited = match awaited {
        Some(it) => format!("the answer to `{}`", it.statement.name),
        None => "the lock".to_owned(),
    };
    let name = &settings.copies[copy];
    let length = size_in_words(LONGEST_LEASE);
    let detail =
        format!("{name} waited for {awaited}, and no copy got on with its work for {length}");
    let at = since + LONGEST_LEASE;
    (log.span.closed >= at && !has_work).then_some(Stuck { at, detail })
}

/// Returns the locks that have stayed although no fault kept their copy from its release.
pub fn forgotten_locks(log: &Log) -> impl Iterator<Item = &Leftover> {
    log.lock.leftovers.iter().filter(|left| {
        let until = left.until.unwrap_or(log.span.closed);
        let is_hindered = log.run.faults.iter().any(|record| {
            let Some(began) = record.began_at.filter(|at| *at <= until) else { return false };
            match (record.fault.kind(), record.fault.length) {
                _ if began <= left.since && may_have_timed_out(left, log) => true,
                (FaultKind::HoldMessage, _) => false,
                // A step of the server's clock changes how long the key stays. It is taken back just after a grant.
                (FaultKind::ClockJump, length) => {
                    began + length.unwrap_or_default() + SOON >= left.granted
                }
                (FaultKind::Pause, Some(length)) => began + length > left.since,
                (FaultKind::DropConnection, _) => began >= left.granted,
                (_, length) => length.is_none_or(|length| began + length >= left.granted),
            }
        });
        !is_hindered && until.saturating_since(left.since) > SOON
    })
}

/// Only the line `acquired` shows that a copy knows of its grant. A client that has given up on its request closes the
/// connection, and asks again.
fn may_have_timed_out(left: &Leftover, log: &Log) -> bool {
    let (history, name) = (&log.run.history, &log.copies[left.copy].name);
    let later = &history.records()[history.records().partition_point(|it| it.at < left.granted)..];
    let in_hold = later.iter().take_while(|it| it.at <= left.since);
    let mut own =
        in_hold.filter(|it| log.plan.reading.infers_holds && history.name(it.node) == name);
    let of_grant = own.find_map(|it| match it.event {
        Event::Delivered(reply) => Some(history.message(reply).connection),
        _ => None,
    });
    of_grant.is_some_and(|connection| own.any(|it| it.event == Event::Closed(connection)))
}

pub fn describe(left: &Leftover, settings: &Settings, log: &Log) -> String {
    let length = seconds(left.until.unwrap_or(log.span.closed).saturating_since(left.since));
    let cause = if left.has_asked { "its commands did not free it" } else { "it sent no release" };
    let line = if log.is_silent() { "" } else { " (`released`)" };
    format!(
        "{} was done with the lock{line} at {}, but {cause}: the lock stayed on the server for {length} more",
        settings.copies[left.copy], left.since
    )
}
