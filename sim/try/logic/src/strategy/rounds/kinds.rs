//! Groups the jobs into kinds, and finds the usual steps and the amount of work of each kind.
//!
//! Ten jobs send `GET stock` and `SET stock`, and the later ones only `GET stock`. That is one kind
//! with two steps and ten pieces of work. The later jobs show how a sold-out item looks.
//!
//! A kind has the steps of one usual job. It lacks a step that only a few of its jobs have.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_world::SimTime;

use crate::log::{End, Exchange, Job, Jobs, Log};
use crate::plan::{Fleet, Idle, Item, JobKind, JobStep, Role, StepId, Workload};

/// A copy that has waited for this long at the end of a run may wait for ever.
pub const LONG_WAIT: Duration = Duration::from_secs(5);

/// Returns the kinds of the jobs that have written data, the most frequent first.
pub fn kinds(jobs: &Jobs, workload: &Workload) -> Vec<JobKind> {
    let mut counts = BTreeMap::<_, usize>::new();
    let has_finished_job = jobs.all.iter().any(|it| it.is_over && !it.writes.is_empty());
    for job in
        jobs.all.iter().filter(|it| !it.writes.is_empty() && (it.is_over || !has_finished_job))
    {
        *counts.entry((workload.fleet_of(job.copy), &job.writes, &job.takes)).or_default() += 1;
    }
    let mut all = Vec::from_iter(counts);
    all.retain(|((_, writes, _), _)| !has_stopped_early(writes, jobs));
    all.order_by_key(|((_, writes, _), count)| (Reverse(*count), Reverse(writes.len())));
    all.into_iter()
        .map(|((fleet, writes, takes), _)| JobKind {
            fleet,
            writes: writes.clone(),
            takes: takes.clone(),
            ..JobKind::default()
        })
        .collect()
}

/// A job that makes only the first writes of other jobs has stopped early, as one does that takes a
/// token and finds no stock.
fn has_stopped_early(writes: &BTreeSet<u64>, jobs: &Jobs) -> bool {
    let Some(first) = jobs.all.iter().find(|it| it.writes == *writes) else { return false };
    let in_order = |job: &Job| {
        Vec::from_iter(job.steps.iter().map(|it| it.id.shape).filter(|it| job.writes.contains(it)))
    };
    let mut longer =
        jobs.all.iter().filter(|it| writes.is_subset(&it.writes) && *writes != it.writes);
    let others_go_on = longer.any(|it| in_order(it).starts_with(&in_order(first)));
    let last_read = first.steps.iter().rposition(|it| first.path.contains(&it.id.shape));
    let last_write = first.steps.iter().rposition(|it| writes.contains(&it.id.shape));
    let is_sold_out = last_read > last_write || first.is_refused;
    others_go_on && is_sold_out
}

/// Returns the jobs of a kind that have done their work, without those requests that may have
/// waited for an earlier one.
pub fn undisturbed(jobs: &Jobs, kind: usize) -> Vec<&Job> {
    let mut earlier: Option<&Job> = None;
    let mut all = Vec::new();
    for job in jobs.done(kind) {
        if job.call.is_none() || earlier.is_none_or(|it| it.last <= job.began) {
            all.push(job);
        }
        earlier = Some(job);
    }
    all
}

/// Returns the fastest of the jobs with the most frequent steps. It prefers jobs that have ended.
fn usual_job<'j>(jobs: &[&'j Job]) -> Option<&'j Job> {
    let mut by_steps = BTreeMap::<_, Vec<&Job>>::new();
    for job in jobs {
        let shapes = Vec::from_iter(job.steps.iter().map(|it| it.id.shape));
        by_steps.entry((job.is_over, shapes)).or_default().push(job);
    }
    let (_, usual) = by_steps
        .into_iter()
        .max_by_key(|((is_over, steps), all)| (*is_over, all.len(), Reverse(steps.len())))?;
    usual.into_iter().min_by_key(|it| it.last.saturating_since(it.began))
}

/// Returns the longest time that one of the jobs has needed to come to a step.
fn latest_offset(step: &StepId, jobs: &[&Job], log: &Log) -> Duration {
    let offset = |job: &&Job| {
        let own = job.steps.iter().find(|it| it.id == *step)?;
        Some(log.traffic.exchanges[own.exchange].sent.saturating_since(job.began))
    };
    jobs.iter().filter_map(offset).max().unwrap_or_default()
}

/// Returns the steps that most of these jobs have.
pub fn steps(
    jobs: &[&Job],
    log: &Log,
    workload: &Workload,
    is_shared: &dyn Fn(&Exchange) -> bool,
) -> Vec<JobStep> {
    let Some(job) = usual_job(jobs) else { return Vec::new() };
    let exchanges = &log.traffic.exchanges;
    let commits = log.traffic.committed_among(job.exchanges.iter().copied());
    let own = || job.exchanges.iter().map(|it| &exchanges[*it]);
    let role = |it: &Exchange| workload.roles.of(&it.request);
    let writes = own().filter(|it| it.request.may_write());
    let written = BTreeSet::from_iter(writes.flat_map(|it| it.request.data()).map(|it| it.place));
    // The winner of each race has its data alone.
    // The read of what it then writes counts all the same.
    let reads_written = |Exchange { request, .. }: &Exchange| {
        !request.may_write() && request.data().iter().any(|it| written.contains(&it.place))
    };
    let step = |id: &StepId, first: &Exchange| {
        let is_in_step =
            |it: &&Exchange| (it.connection, it.sent) == (first.connection, first.sent);
        let batch = || own().filter(is_in_step);
        let committed = || commits.iter().filter(|it| is_in_step(&it.commit));
        JobStep {
            id: id.clone(),
            role: batch().map(role).max().unwrap_or_default(),
            server: first.server.clone(),
            offset: first.sent.saturating_since(job.began),
            latest: latest_offset(id, jobs, log),
            is_shared: batch().any(|it| is_shared(it) || reads_written(it)),
            names_item: workload.item_names.contains_key(&first.request.shape()),
            commits: committed().next().is_some(),
            commits_data: committed().any(|it| role(it.write) == Role::Write),
            is_opaque: batch().any(|it| it.request.is_opaque()),
            is_of_shop: first.is_of_shop,
            has_other_connection: own()
                .any(|it| it.server == first.server && it.connection != first.connection),
            is_optional: jobs.iter().any(|it| it.is_over && !it.has_step(id)),
        }
    };
    job.steps.iter().map(|it| step(&it.id, &exchanges[it.exchange])).collect()
}

/// Adds how much work the jobs of a kind have done, and how they look once it has run out.
/// `filled` has the [`unique_orders`].
pub fn with_work(
    place: usize,
    jobs: &Jobs,
    filled: &BTreeSet<u64>,
    log: &Log,
    workload: &Workload,
) -> JobKind {
    let mut kind = workload.kinds[place].clone();
    let fleet = &workload.fleets[kind.fleet];
    let mut last_work = BTreeMap::new();
    for job in jobs.done(place) {
        kind.done.entry(job.item.clone()).or_default().push(job.copy);
        last_work.insert(&job.item, job.last);
    }
    let mut lengths = Vec::from_iter(
        undisturbed(jobs, place).iter().map(|it| it.last.saturating_since(it.began)),
    );
    lengths.order();
    let median = lengths.get(lengths.len() / 2);
    kind.length = median.copied().unwrap_or_default();
    let end = last_work.values().max().copied().unwrap_or_default();
    // More work would have come within one period and one job. The extra time is a safety margin.
    let is_followed_by_rest =
        end + 2 * (fleet.period + kind.length) + LONG_WAIT / 2 < log.span.closed;
    kind.is_finite = fleet.is_service || log.span.end == End::AllEnded || is_followed_by_rest;
    add_idle_jobs(&mut kind, fleet, jobs, &last_work, end, filled, log);
    kind
}

/// Returns the fingerprints of the requests that have done their work, if an item has come twice
/// among them and no request has. Otherwise it returns none.
pub fn unique_orders(jobs: &Jobs, log: &Log) -> BTreeSet<u64> {
    let worked = jobs.worked.iter().map(|it| &jobs.all[*it]);
    let all = Vec::from_iter(
        worked.filter_map(|it| Some((&log.traffic.calls[it.call?], (it.work?.kind, &it.item)))),
    );
    let orders = BTreeSet::from_iter(all.iter().map(|(call, _)| call.fingerprint));
    let items = BTreeSet::from_iter(all.iter().map(|(_, item)| item));
    if orders.len() == all.len() && items.len() < all.len() { orders } else { BTreeSet::new() }
}

/// Adds the jobs that have found nothing to do. `end` is the latest time in `last_work`.
fn add_idle_jobs(
    kind: &mut JobKind,
    fleet: &Fleet,
    jobs: &Jobs,
    last_work: &BTreeMap<&Item, SimTime>,
    end: SimTime,
    filled: &BTreeSet<u64>,
    log: &Log,
) {
    let first_step = kind.steps.iter().find(|it| it.matters()).map(|it| it.id.shape);
    // A lock that the jobs release refuses nobody for good.
    // A key that stays says that the work is done.
    let may_refuse = !fleet.has_leader && kind.steps.iter().all(|it| it.role != Role::Release);
    let own = jobs.all.iter().filter(|it| fleet.copies.contains(&it.copy));
    // An order that comes twice finds nothing to do although its item is in stock.
    let is_duplicate =
        |job: &Job| job.call.is_some_and(|it| filled.contains(&log.traffic.calls[it].fingerprint));
    for job in own.filter(|it| it.is_over && it.work.is_none() && !is_duplicate(it)) {
        let is_after_work = match last_work.get(&job.item) {
            Some(at) => job.last > *at,
            None => job.item.is_none() && kind.is_finite && job.began > end,
        };
        let is_alike =
            !fleet.is_service || job.steps.iter().any(|it| Some(it.id.shape) == first_step);
        // A worker may only have lost a race at the end of the run.
        let has_left_item_alone = job.item.is_some() && !job.has_sent_write && !job.is_refused;
        let is_lasting = kind.is_finite || has_left_item_alone;
        let has_found_nothing =
            is_after_work && is_alike && is_lasting && (may_refuse || !job.is_refused);
        if has_found_nothing {
            let idle = Idle { path: job.path.clone(), is_refused: job.is_refused };
            if !kind.idle.contains(&idle) {
                kind.idle.push(idle);
            }
            // A job that finds its queue empty has not looked at any stock.
            let has_looked = !job.path.is_empty() || !job.takes.is_empty() || job.has_sent_write;
            if has_looked && last_work.contains_key(&job.item) {
                kind.sold_out.insert(job.item.clone());
            }
        }
    }
    // A refusal is the usual end only if no job gets further.
    let gets_further = kind.idle.iter().any(|it| !it.is_refused && !it.path.is_empty());
    kind.idle.retain(|it| !(it.is_refused && gets_further));
}
