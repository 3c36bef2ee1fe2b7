//! Tells of a job that has made a part of its writes, has made them twice, or has ignored that one
//! of them or a renewal failed.
//!
//! For example, a copy commits `UPDATE stock`, and crashes before `INSERT INTO orders`.
//! Only other jobs show which writes belong together. So this module cannot find a write that all
//! jobs leave out.

use std::ptr;
use std::time::Duration;

use fencepost_core::lean::VecMap;
use fencepost_product::{Act, Need};
use fencepost_protocols::Statement;
use fencepost_world::SimTime;

use super::locks::{asked, is_for_lock};
use super::mistake;
use super::rows::{
    Collision, Event, Events, MOST_SHOWN, event, faults, last_fault, of_job, remark, with_outages,
};
use super::signs::{Objection, Sign, names_token, objections};
use super::threads::mixes_jobs;
use super::updates::{commits, done};
use crate::log::{AT_ONCE, Committed, Exchange, Job, Log, Played};
use crate::plan::{Role, Writes};
use crate::settings::Settings;

/// Without a load, a write with other values counts as a retry within this time after the fault.
/// The factor is a rough bound. With a much larger one, a worker's next job would pass for a retry.
/// With a much smaller one, a retry after a short wait would be missed.
const RETRY_WITHIN: Duration = AT_ONCE.saturating_mul(10);

/// Whether the job of a round has committed some of its writes, and fewer or more than usual.
pub fn is_uneven(played: &Played, log: &Log) -> bool {
    let is_half = halves(played, log)
        .is_some_and(|job| job.done.iter().any(|it| log.roles().of(&it.request) == Role::Write));
    is_half || repeated(played.copy, played.began, log).is_some()
}

/// Whether the job of a round has committed one write that `--verify` reads, and not another.
pub fn is_split(played: &Played, log: &Log) -> bool {
    let roles = log.roles();
    let has_data = |all: &[&Exchange]| all.iter().any(|it| roles.of(&it.request) == Role::Write);
    halves(played, log).is_some_and(|job| has_data(&job.done) && has_data(&job.missing))
}

/// The writes of a job that has done only a part of its work.
struct Halves<'l> {
    done: Vec<&'l Exchange>,
    missing: Vec<&'l Exchange>,
    /// Whether a whole job has its last write too. Otherwise that write handles an error.
    ends_as_usual: bool,
}

/// Returns the writes that the job of a round has committed, and those that a whole job has
/// besides.
fn halves<'l>(played: &Played, log: &'l Log) -> Option<Halves<'l>> {
    let jobs = &log.rounds.jobs;
    let roles = log.roles();
    let writes = |job: &Job| {
        let committed = log.traffic.committed_among(job.exchanges.iter().copied());
        Vec::from_iter(
            committed
                .iter()
                .map(|it| it.write)
                .filter(|it| matches!(roles.of(&it.request), Role::Write | Role::SideWrite)),
        )
    };
    let own = &jobs.all[played.job?];
    let kind = log.plan.rounds()?.list[played.entry].kind;
    let whole = jobs.done(kind).find(|it| !ptr::eq(*it, own))?;
    let done = writes(own);
    let mut missing = writes(whole);
    let last = done.last()?.request.action();
    let ends_as_usual = missing.iter().any(|it| it.request.action() == last);
    for write in &done {
        let shape = write.request.shape();
        if let Some(place) = missing.iter().position(|it| it.request.shape() == shape) {
            missing.remove(place);
        }
    }
    (!missing.is_empty()).then_some(Halves { done, missing, ends_as_usual })
}

/// Returns a write and its commit at a fault, and the same two again.
/// The same job has sent the second write, on another connection.
fn repeated(copy: usize, fault: SimTime, log: &Log) -> Option<[&Exchange; 4]> {
    let mut own = commits(log);
    own.retain(|it| it.write.copy == copy && done(it.commit) >= fault);
    let Committed { write: first, commit, .. } =
        *own.iter().find(|it| it.commit.sent <= fault + AT_ONCE)?;
    let Committed { write: again, commit: second_commit, .. } = *own.iter().find(|it| {
        it.write.sent > commit.sent && it.write.request.statement == first.request.statement
    })?;
    let roles = log.roles();
    let mut between = log
        .traffic
        .exchanges
        .iter()
        .filter(|it| it.copy == copy && commit.sent < it.sent && it.sent < again.sent);
    let changes_lock = |it: &Exchange| {
        matches!(roles.of(&it.request), Role::Take | Role::Release) && !it.locks_rows()
    };
    let mut calls = log.traffic.calls.iter().filter(|it| it.copy == copy);
    let has_new_call = calls.any(|it| commit.sent < it.at && it.at <= again.sent);
    let is_same_job = !between.any(changes_lock) && !has_new_call;
    let has_load = !log.traffic.calls.is_empty();
    let is_soon_after_fault = || again.sent <= fault + RETRY_WITHIN;
    let is_retry = again.connection != first.connection
        && (again.request.text == first.request.text || has_load || is_soon_after_fault());
    (is_same_job && is_retry).then_some([first, commit, again, second_commit])
}

/// Whether two jobs of one tick of a schedule have worked one after the other, each with a lock.
fn has_repeated_tick(one: &Job, other: &Job, log: &Log) -> bool {
    let Some(workload) = log.plan.rounds().map(|it| &it.workload) else { return false };
    let fleet = &workload.fleets[workload.fleet_of(one.copy)];
    let is_before = |first: &Job, next: &Job| {
        // The next job is nearer to this tick than to the following one.
        let is_same_tick = next.began < first.began + fleet.period / 2;
        let mut requests = next.exchanges.iter().map(|it| &log.traffic.exchanges[*it]);
        let take = requests.rfind(|it| workload.roles.of(&it.request) == Role::Take);
        is_same_tick && first.work.zip(take).is_some_and(|(work, take)| work.at <= done(take))
    };
    let have_worked = [one, other].iter().all(|it| it.work.is_some() && it.first_take.is_some());
    fleet.is_scheduled && have_worked && (is_before(one, other) || is_before(other, one))
}

impl Collision {
    pub fn of_repeated_write(settings: &Settings, log: &Log) -> Option<Self> {
        // Only a copy that survives its fault can send a write again.
        let hit = last_fault(log).filter(|it| {
            it.row.then.is_empty() && !matches!(it.row.act, Act::Kill | Act::PowerLoss)
        })?;
        let requests @ [first, _, again, _] = repeated(hit.copy, hit.began, log)?;
        let mut later =
            log.traffic.exchanges.iter().filter(|it| it.sent > again.sent && it.sent > done(first));
        let mut against = against(&requests, log);
        against.extend(
            later
                .any(|it| it.connection == first.connection && it.request.may_write())
                .then_some(Objection::Answered),
        );
        let mut all = requests.to_vec();
        all.dedup_by(|one, next| ptr::eq(*one, *next));
        let events = all
            .iter()
            .map(|it| event(it))
            .chain(faults(hit.copy, [hit.began; 2], settings, log))
            .collect();
        let summary = format!(
            "Copy {} got no answer in time, and sent `{}` again. Both took effect.",
            hit.copy + 1,
            all[0].request.statement.name
        );
        let sides = with_outages(vec![(first, events)], settings, log);
        Self::named(mistake::REPEATED_WRITE, summary, &sides, &against, log)
    }

    /// Finds a conditional write that a rival has made fail, and whose job has then committed its
    /// next write.
    pub fn of_unchecked_write(since: SimTime, log: &Log) -> Option<Self> {
        let all = commits(log);
        let roles = log.roles();
        let is_refused = |it: &&Exchange| {
            done(it) >= since && it.has_changed_nothing() && roles.of(&it.request) == Role::Write
        };
        log.traffic.exchanges.iter().filter(is_refused).find_map(|refused| {
            let place =
                |write: &Exchange| write.request.accesses.first().map(|it| it.place.clone());
            let next = log
                .traffic
                .exchanges
                .iter()
                .find(|it| it.connection == refused.connection && it.sent > refused.sent)?;
            let writes_other_data =
                || place(next) != place(refused) && roles.of(&next.request) == Role::Write;
            let own = all.iter().find(|it| ptr::eq(it.write, next) && writes_other_data())?;
            let rival = all.iter().rfind(|it| {
                let is_of_rival = it.write.copy != refused.copy;
                let came_first = done(it.commit) <= done(refused);
                is_of_rival && came_first && it.write.request.data() == refused.request.data()
            })?;
            let events = |mut requests: Vec<_>| {
                requests.dedup_by(|one: &mut &Exchange, next| ptr::eq(*one, *next));
                requests.into_iter().map(event).collect()
            };
            let summary = format!(
                "`{}` of copy {} changed nothing, and the job committed `{}` all the same.",
                refused.request.statement.name,
                refused.copy + 1,
                next.request.statement.name
            );
            let sides = [
                (refused, events(vec![refused, own.write, own.commit])),
                (rival.write, events(vec![rival.write, rival.commit])),
            ];
            // The requests of one transaction are of one job.
            let is_one_job = refused.reply.as_ref().is_some_and(|it| it.is_in_transaction);
            let against = if is_one_job { Vec::new() } else { against(&[refused, next], log) };
            Self::named(mistake::UNCHECKED_WRITE, summary, &sides, &against, log)
        })
    }

    /// Returns the job of a round, if its fault has cut it off between two commits.
    pub fn of_half_job(played: &Played, settings: &Settings, log: &Log) -> Option<Self> {
        let Halves { done, missing, .. } = halves(played, log).filter(|it| it.ends_as_usual)?;
        let mut events: Events<'_> =
            done.iter().rev().take(MOST_SHOWN).rev().map(|it| event(it)).collect();
        events.extend(faults(played.copy, [played.began; 2], settings, log));
        events.extend(
            missing.iter().take(MOST_SHOWN).map(|it| not_written(&it.request.statement, log)),
        );
        let last = *done.last()?;
        let next = missing[0];
        // No transaction spans two servers, or a queue and the work on its message.
        let is_apart = last.server != next.server
            || last.request.statement.name.to_lowercase().contains("pop");
        let summary = format!(
            "Copy {} committed `{}`, and never the `{}` that belongs to it.",
            played.copy + 1,
            last.request.statement.name,
            next.request.statement.name
        );
        let cause = if is_apart { mistake::TWO_SERVERS } else { mistake::NO_TRANSACTION };
        let sides = with_outages(vec![(last, events)], settings, log);
        Self::named(cause, summary, &sides, &against(&done, log), log)
    }

    /// Finds a write just after a failed renewal, at a time when a rival had got the lock.
    pub(super) fn of_failed_renewal(
        since: SimTime,
        settings: &Settings,
        log: &Log,
    ) -> Option<Self> {
        // RedLock survives the refusals of a minority.
        if log.lock.facts.has(Need::IndependentServers) {
            return None;
        }
        let (roles, exchanges, mut all) = (log.roles(), &log.traffic.exchanges, commits(log));
        all.retain(|it| it.write.sent >= since && roles.of(&it.write.request) == Role::Write);
        all.iter().find_map(|&Committed { place, write, .. }| {
let earlier = || exchanges[..place].iter().rev();
let renewal = earlier().find(|it| it.copy == write.copy && is_for_lock(it, &roles))?;
let lock = asked(renewal, Role::Renewal, &roles).filter(|_| !renewal.is_granted())?;
let mut grants = earlier().filter(|it| it.is_granted() && asked(it, Role::Take, &roles).as_ref() == Some(&lock));
let taken = grants.next().filter(|it| it.copy != write.copy)?;
let held = grants.find(|it| it.copy == write.copy)?;
let of_rival = all.iter().map(|it| it.write).filter(|it| it.copy == taken.copy && it.sent >= taken.sent);
let nearest = of_rival.min_by_key(|it| it.sent.elapsed().abs_diff(write.sent.elapsed()))?;
let mut own = Vec::from([held, renewal, write].map(event));
own.extend(faults(write.copy, [since, write.sent], settings, log));
let sides = vec![(write, own), (nearest, vec![event(taken), event(nearest)])];
let summary = format!("Copy {} went on after a failed renewal, and wrote although copy {} had got the lock.", write.copy + 1, taken.copy + 1);
let (sides, against) = (with_outages(sides, settings, log), against(&[renewal, write], log));
Self::named(mistake::FAILED_RENEWAL, summary, &sides, &against, log)
})
    }

    /// Returns the two jobs of a round if they ran one tick twice, or if one has ignored a failed renewal.
    pub fn of_round(played: &Played, settings: &Settings, log: &Log) -> Option<Self> {
        let jobs = &log.rounds.jobs;
        let has_worked_meanwhile = |it: &Job| it.work.is_some() && Some(it.began) <= played.healed;
        let likeliest_rival = |has_other_item: bool| {
            played
                .rivals(jobs, has_other_item, played.ended)
                .min_by_key(|rival| (!has_worked_meanwhile(rival), rival.work.is_none()))
        };
        // A rival on the same item comes before one on another item.
        let rival = likeliest_rival(false).or_else(|| likeliest_rival(true));
        let job = &jobs.all[played.job?];
        let own = of_job(job, settings, log)?;
        let sides =
            Vec::from_iter([own].into_iter().chain(rival.and_then(|it| of_job(it, settings, log))));
        let copies =
            Vec::from_iter(sides.iter().map(|(first, _)| format!("copy {}", first.copy + 1)))
                .join(" and ");
        let sides = with_outages(sides, settings, log);
        let named = rival.filter(|it| has_repeated_tick(job, it, log)).and_then(|_| {
            let summary = format!("The job of one tick ran twice: {copies} had its lock in turn.");
            Self::named(mistake::REPEATED_JOB, summary, &sides, &against(&[sides[0].0], log), log)
        });
        named.or_else(|| Self::of_failed_renewal(played.began, settings, log))
    }

    /// Returns the order of which a copy has committed only a part, if the only fault of the run
    /// has cut it off there.
    pub fn of_half_order(settings: &Settings, log: &Log) -> Option<Self> {
        // Nothing shows what a write to a file has changed.
        let baseline = &log.plan.series().filter(|_| !log.plan.reading.follows_files)?.baseline;
        let [record] = &log.made[..] else { return None };
        let step = &log.steps[record.step];
        let begins = record.began + record.attempt.moment.delay;
        let all = commits(log);
        let mut order =
            baseline.writes.as_ref().map_or_else(|| usual_writes(&all), Writes::statements);
        // The commands of a lock are no part of an order.
        let keys = log.lock_keys();
        let of_lock =
            log.traffic.exchanges.iter().map(|it| &it.request).filter(|request| {
                request.accesses.first().is_some_and(|it| keys.contains(&*it.place))
            });
        of_lock.for_each(|lock| order.retain(|it| **it != lock.statement));
        let own = all.iter().filter(|it| {
            it.write.copy == step.copy && order.contains(&&it.write.request.statement)
        });
        let (before, after): (Vec<&Committed<'_>>, Vec<_>) =
            own.partition(|it| it.commit.sent <= begins);
        // Each whole order has each write once.
        let writes_left_over = before.len().checked_rem(order.len())?;
        let half = &before[before.len() - writes_left_over..];
        let is_missing =
            |statement: &Statement| half.iter().all(|it| it.write.request.statement != *statement);
        let goes_on = after.first().is_some_and(|it| is_missing(&it.write.request.statement));
        if goes_on {
            return None;
        }
        let last = half.last()?.write;
        let mut events: Events<'_> = half
            .iter()
            .rev()
            .take(MOST_SHOWN)
            .map(|it| Event { at: it.write.sent, ..event(it.write) })
            .collect();
        events.extend(faults(step.copy, [record.began, begins], settings, log));
        let missing = order.iter().find(|it| is_missing(it))?;
        events.push(not_written(missing, log));
        let summary = format!(
            "Copy {} committed a part of an order, and never sent `{}`.",
            step.copy + 1,
            missing.name
        );
        let against = against(&Vec::from_iter(half.iter().map(|it| it.write)), log);
        Self::named(mistake::NO_TRANSACTION, summary, &[(last, events)], &against, log)
    }
}

fn not_written<'l>(write: &Statement, log: &Log) -> Event<'l> {
    remark(
        log.run.history.end(),
        format!("(not written: {})", write.name),
        Some(Sign::MissingWrite),
    )
}

/// Returns what speaks against these requests being the writes of one order.
fn against(requests: &[&Exchange], log: &Log) -> Vec<Objection> {
    let (first, last) = (requests[0], requests[requests.len() - 1]);
    let writes_only_token = |write: &&Exchange| {
        write.request.accesses.iter().find(|it| it.is_write).is_some_and(|it| {
            !it.is_insert && matches!(&it.columns[..], [(name, _)] if names_token(name) || names_token(&it.place))
        })
    };
    objections(&[
        (Objection::MixedJobs, mixes_jobs(first.copy, [first.sent, last.sent], log)),
        (Objection::OnlyToken, requests.iter().all(writes_only_token)),
    ])
}

/// Returns the writes that all orders of a run have, or all but one.
/// That one may be the order which the fault has cut off.
fn usual_writes<'l>(commits: &[Committed<'l>]) -> Vec<&'l Statement> {
    let mut counts = VecMap::<_, usize>::new();
    for Committed { write, .. } in commits {
        *counts.entry(&write.request.statement).or_default() += 1;
    }
    let most = counts.values().copied().max().unwrap_or_default();
    counts.into_iter().filter(|(_, count)| count + 1 >= most).map(|(write, _)| write).collect()
}
