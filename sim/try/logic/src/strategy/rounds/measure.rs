//! Measures the workload in a run without faults. Each copy of a service has served one request at a time in that run.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_protocols::Ttl;

use super::turns;
use crate::log::{AT_ONCE, End, Exchange, Job, Jobs, Log};
use crate::plan::{Expected, Fleet, Idle, JobKind, JobStep, RivalKind, Role, Workload};
use crate::settings::Settings;

/// A worker has shown its loop after so many jobs.
const FEWEST_JOBS: usize = 3;
/// A job meets so many kinds of rivals. It looks for them among so many jobs around it.
const MOST_RIVALS: usize = 4;
const NEAR: usize = 32;
/// A copy that has waited for this long at the end of a run may wait for ever.
const LONG_WAIT: Duration = Duration::from_secs(5);

/// Returns the commands with their copies. A run that only serves the load needs no more than that.
pub fn fleets(settings: &Settings) -> Workload {
    let each = settings.copies_of_each.max(1);
    let fleet = |first| Fleet {
        copies: first..first + each,
        is_service: first == 0 && settings.has_load,
        ..Fleet::default()
    };
    Workload {
        fleets: (0..settings.copies.len()).step_by(each).map(fleet).collect(),
        ..Workload::default()
    }
}

/// Whether rounds can follow a run that has not looked for holds. Only the holds show a lock that stays without any fault.
pub fn needs_no_holds(settings: &Settings, log: &Log) -> bool {
    let (roles, end) = (log.roles(), log.span.closed);
    let hangs = log.traffic.exchanges.iter().any(|it| {
        it.request.statement.is_sql()
            && !it.is_answered
            && !it.request.is_of_connection()
            && it.sent + LONG_WAIT < end
    });
    let of_keys = log
        .traffic
        .exchanges
        .iter()
        .filter(|it| !it.request.statement.is_sql() && it.has_written());
    let count = |role| of_keys.clone().filter(|it| roles.of(&it.request) == role).count();
    let at_work = settings.copies.len() * settings.servers.facts.servers.len().max(1);
    let has_enough = settings.has_load
        || log.span.end == End::AllEnded
        || workload(settings, log)
            .kinds
            .iter()
            .any(|it| it.count() > FEWEST_JOBS || !it.idle.is_empty());
    !hangs && count(Role::Take) <= count(Role::Release) + 2 * at_work && has_enough
}

/// Whether a service writes data outside of its requests, as a timer or a queue inside it does.
pub fn works_in_background(settings: &Settings, log: &Log) -> bool {
    let (roles, calls) = (log.roles(), &log.traffic.calls);
    let of_service = log.traffic.exchanges.iter().filter(|it| {
        it.copy < settings.copies_of_each && calls.first().is_some_and(|first| first.at < it.sent)
    });
    let is_in_call = |write: &Exchange| {
        calls.iter().any(|it| {
            it.copy == write.copy
                && it.at <= write.sent
                && it.answer.is_none_or(|it| write.sent <= it.1 + AT_ONCE)
        })
    };
    of_service
        .filter(|it| it.has_written() && roles.of(&it.request) == Role::Write)
        .any(|it| !is_in_call(it))
}

/// Whether a run with the load's own timing shows as much as one that serves the requests one after the other.
///
/// The load has to repeat one order, since this run does not tell its requests apart. No copy may mix two jobs, and no
/// job may have failed because of a rival.
pub fn shows_each_job(settings: &Settings, log: &Log) -> bool {
    let (workload, calls) = (workload(settings, log), &log.traffic.calls);
    let ([kind], [_]) = (&workload.kinds[..], &workload.fleets[..]) else { return false };
    let is_one_order =
        workload.item_names.is_empty() && calls.iter().all(|it| it.name == calls[0].name);
    let jobs = read_jobs(log, &workload);
    let is_apart = |place: usize| {
        let next = calls[place + 1..].iter().find(|it| it.copy == calls[place].copy);
        calls[place].answer.is_some_and(|(_, at)| next.is_none_or(|it| at <= it.at))
    };
    let last_work = jobs.all.iter().filter_map(|it| it.work).map(|(_, at)| at).max();
    let has_found_nothing =
        |job: &Job| !job.is_refused && !job.has_sent_write && Some(job.last) >= last_work;
    is_one_order
        && !log.traffic.is_load_cut_off
        && (0..calls.len()).all(is_apart)
        && jobs.all.iter().all(|it| it.locks == 0 && (it.work.is_some() || has_found_nothing(it)))
        && kind.idle.len() <= 1
        && undisturbed(&jobs, 0).len() >= FEWEST_JOBS
}

/// Returns the jobs of a kind that have done their work, without those requests that may have waited for an earlier one.
fn undisturbed(jobs: &Jobs, kind: usize) -> Vec<&Job> {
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

pub fn workload(settings: &Settings, log: &Log) -> Workload {
    let (mut workload, shared) =
        (Workload { roles: log.roles(), ..fleets(settings) }, shared_names(log));
    let is_shared = |it: &Exchange| it.request.data().iter().any(|it| shared.contains(&it.name));
    for (place, fleet) in workload.fleets.clone().iter().enumerate().filter(|it| !it.1.is_service) {
        let working_jobs = |opening| {
            let mut tried = workload.clone();
            tried.fleets[place].opening = Some(opening);
            let jobs = read_jobs(log, &tried).all;
            let count =
                |copy| jobs.iter().filter(|it| it.copy == copy && !it.writes.is_empty()).count();
            fleet.copies.clone().map(count).max().unwrap_or_default()
        };
        workload.fleets[place].opening =
            turns::opening(&fleet.copies, log, &workload.roles, &is_shared, &working_jobs);
    }
    let ttls =
        log.traffic.exchanges.iter().flat_map(|it| &it.request.accesses).filter_map(|it| it.ttl);
    workload.shortest_ttl =
        ttls.filter_map(|it| if let Ttl::After(time) = it { Some(time) } else { None }).min();
    // The jobs show the kinds and the items. With these, they show which job has worked on which item.
    let jobs = read_jobs(log, &workload);
    (workload.kinds, workload.item_names) =
        (kinds(&jobs, &workload), item_names(&jobs, log, &workload, &shared));
    let jobs = read_jobs(log, &workload);
    let expected = Vec::from_iter(jobs.all.iter().map(|it| expected(it, log, &workload, &shared)));
    for place in 0..workload.fleets.len() {
        workload.fleets[place] = fleet(place, &jobs, log, &workload);
    }
    for place in 0..workload.kinds.len() {
        let steps = steps(&undisturbed(&jobs, place), log, &workload, &is_shared);
        workload.kinds[place] = JobKind {
            steps,
            rivals: rivals(place, &jobs, &expected, &workload),
            ..workload.kinds[place].clone()
        };
        workload.kinds[place] = with_work(place, &jobs, log, &workload);
    }
    workload.requests = vec![Vec::new(); settings.copies_of_each];
    for (job, expected) in jobs.all.iter().zip(expected).filter(|it| it.0.call.is_some()) {
        workload.requests[job.copy].push(expected);
    }
    workload
}

/// Whether the jobs have all the work of a run. Threads that work side by side in one copy mix their steps.
pub fn is_regular(log: &Log, workload: &Workload) -> bool {
    let jobs = read_jobs(log, workload);
    let is_write =
        |it: &&Exchange| it.has_written() && workload.roles.of(&it.request) == Role::Write;
    let writes = |job: &Job| {
        job.exchanges.iter().map(|it| &log.traffic.exchanges[*it]).filter(is_write).count()
    };
    workload.fleets.iter().filter(|it| !it.is_service).all(|fleet| {
        let own = jobs.all.iter().filter(|it| fleet.copies.contains(&it.copy));
        let has_usual_steps = |job: &&Job| {
            job.work.is_some_and(|it| {
                let usual = workload.kinds[it.0]
                    .steps
                    .iter()
                    .filter(|it| it.role == Role::Write || it.role == Role::Read && it.is_shared);
                usual.into_iter().all(|usual| job.steps.iter().any(|it| it.0 == usual.id))
            })
        };
        let all = log
            .traffic
            .exchanges
            .iter()
            .filter(|it| fleet.copies.contains(&it.copy))
            .filter(is_write)
            .count();
        // The other writes may be tokens of jobs that have found nothing to do.
        let of_idle: usize = own.clone().filter(|it| it.work.is_none()).map(writes).sum();
        2 * own.filter(has_usual_steps).map(writes).sum::<usize>() >= all - of_idle
    })
}

fn read_jobs(log: &Log, workload: &Workload) -> Jobs {
    let mut jobs = Jobs::default();
    jobs.follow(&log.traffic, workload, log.run.history.end() + LONG_WAIT);
    (0..log.copies.len()).filter(|it| log.copies[*it].ended.is_some()).for_each(|it| jobs.end(it));
    jobs
}

/// Returns the data that several copies name, in the places that some request changes or locks.
fn shared_names(log: &Log) -> BTreeSet<String> {
    let (mut copies, mut changed) = (BTreeMap::<_, BTreeSet<usize>>::new(), BTreeSet::new());
    for exchange @ Exchange { copy, request, .. } in &log.traffic.exchanges {
        let changes = request.may_write() || !request.locks.is_empty() || exchange.locks_rows();
        for datum in request.data() {
            changed.extend(changes.then(|| datum.place.clone()));
            copies.entry((datum.place, datum.name)).or_default().insert(*copy);
        }
    }
    // A stored function may change any table.
    let has_function = log
        .traffic
        .exchanges
        .iter()
        .any(|it| it.request.statement.is_sql() && it.request.is_opaque());
    copies
        .into_iter()
        .filter(|((place, _), copies)| {
            copies.len() > 1 && (has_function || changed.contains(place))
        })
        .map(|it| it.0.1)
        .collect()
}

/// Returns the kinds of the jobs that have written data, the most frequent first.
fn kinds(jobs: &Jobs, workload: &Workload) -> Vec<JobKind> {
    let mut counts = BTreeMap::<_, usize>::new();
    let has_whole = jobs.all.iter().any(|it| it.is_over && !it.writes.is_empty());
    for job in jobs.all.iter().filter(|it| !it.writes.is_empty() && (it.is_over || !has_whole)) {
        *counts.entry((workload.fleet_of(job.copy), &job.writes, &job.takes)).or_default() += 1;
    }
    // A job that makes only the first writes of other jobs has stopped early, as one does that takes a token and finds no stock.
    let shapes = |job: &Job| {
        Vec::from_iter(job.steps.iter().map(|it| it.0.shape).filter(|it| job.writes.contains(it)))
    };
    let has_stopped_early = |writes: &BTreeSet<u64>| {
        let longer =
            jobs.all.iter().filter(|it| writes.is_subset(&it.writes) && *writes != it.writes);
        let first = jobs.all.iter().find(|it| it.writes == *writes);
        first.is_some_and(|first| {
            let goes_on = |it: &&Job| shapes(it).starts_with(&shapes(first));
            let last_read =
                |job: &Job| job.steps.iter().rposition(|it| job.path.contains(&it.0.shape));
            let last_write = first.steps.iter().rposition(|it| writes.contains(&it.0.shape));
            let (count, is_sold_out) = (
                longer.clone().filter(goes_on).count(),
                last_read(first) > last_write || first.is_refused,
            );
            count > 0 && is_sold_out
        })
    };
    let mut all = Vec::from_iter(counts.into_iter().filter(|it| !has_stopped_early(it.0.1)));
    all.sort_by_key(|it| (Reverse(it.1), Reverse(it.0.1.len())));
    all.into_iter()
        .map(|((fleet, writes, takes), _)| JobKind {
            fleet,
            writes: writes.clone(),
            takes: takes.clone(),
            ..JobKind::default()
        })
        .collect()
}

/// See [`Workload::item_names`].
fn item_names(
    jobs: &Jobs,
    log: &Log,
    workload: &Workload,
    shared: &BTreeSet<String>,
) -> BTreeMap<u64, usize> {
    let mut names = BTreeMap::<_, Vec<String>>::new();
    for job in &jobs.all {
        // A later request for the same place may differ by a version or a value.
        let (mut places, mut shapes) = (BTreeSet::new(), BTreeSet::new());
        let requests = job.exchanges.iter().map(|it| &log.traffic.exchanges[*it].request);
        for request in requests
            .filter(|it| workload.roles.of(it) != Role::Renewal && shapes.insert(it.shape()))
        {
            let data = request.data();
            for (place, datum) in data.iter().enumerate().filter(|it| !places.contains(&it.1.place))
            {
                names.entry((request.shape(), place)).or_default().push(datum.name.clone());
            }
            places.extend(data.into_iter().map(|it| it.place));
        }
    }
    let is_item = |all: &[String]| {
        let common = Vec::from_iter(all.iter().filter(|it| shared.contains(*it)));
        4 * common.len() >= all.len() && common.iter().any(|it| *it != common[0])
    };
    names.into_iter().rev().filter(|it| is_item(&it.1)).map(|it| it.0).collect()
}

fn expected(job: &Job, log: &Log, workload: &Workload, shared: &BTreeSet<String>) -> Expected {
    let exchanges = job.exchanges.iter().map(|it| &log.traffic.exchanges[*it]);
    let reads =
        exchanges.filter(|it| workload.roles.of(&it.request) == Role::Read || it.locks_rows());
    Expected {
        fingerprint: job.call.map_or(0, |it| log.traffic.calls[it].fingerprint),
        kind: job.work.map(|it| it.0),
        item: job.item.clone(),
        names: job.names.keys().filter(|it| shared.contains(*it)).cloned().collect(),
        reads: reads
            .flat_map(|it| it.request.data())
            .map(|it| it.name)
            .filter(|it| shared.contains(it))
            .collect(),
    }
}

fn fleet(place: usize, jobs: &Jobs, log: &Log, workload: &Workload) -> Fleet {
    let known = workload.fleets[place].clone();
    let own = Vec::from_iter(jobs.all.iter().filter(|it| known.copies.contains(&it.copy)));
    let mut rests = Vec::from_iter(turns::rests(&own).into_iter().map(|it| it.1));
    // A run may end before the second tick of a schedule.
    let is_short = !known.is_service
        && own.iter().filter(|it| it.work.is_some()).count() <= known.copies.len();
    rests.extend(
        own.first().filter(|_| is_short).map(|it| it.began.saturating_since(log.span.began)),
    );
    rests.sort_unstable();
    // A load may stop for long now and then, and a worker that waits asks often.
    let period = if known.is_service { rests.get(rests.len() / 2) } else { rests.last() }
        .copied()
        .unwrap_or_default();
    let worked = Vec::from_iter(own.iter().filter(|it| it.work.is_some()));
    let gives_back = |it: &Exchange| match workload.roles.of(&it.request) {
        Role::Take => it.ends_with_transaction(),
        role => role == Role::Release,
    };
    let keeps_lock = worked
        .iter()
        .filter(|job| !job.exchanges.iter().any(|it| gives_back(&log.traffic.exchanges[*it])))
        .count();
    let is_standby = |it: &Exchange| known.copies.contains(&it.copy) && it.copy != worked[0].copy;
    let tries_to_work =
        |it: &&Job| it.copy != worked[0].copy && it.has_sent_write && !it.path.is_empty();
    let has_one_worker = keeps_lock >= FEWEST_JOBS
        && worked.iter().all(|it| it.copy == worked[0].copy)
        && !own.iter().any(tries_to_work);
    let is_scheduled = !known.is_service && turns::is_scheduled(&own);
    let has_leader = !known.is_service
        && !is_scheduled
        && has_one_worker
        && log.traffic.exchanges.iter().any(is_standby);
    Fleet { period, has_leader, is_scheduled, ..known }
}

/// Returns the steps that most of these jobs have.
fn steps(
    jobs: &[&Job],
    log: &Log,
    workload: &Workload,
    is_shared: &dyn Fn(&Exchange) -> bool,
) -> Vec<JobStep> {
    let mut by_steps = BTreeMap::<_, Vec<&Job>>::new();
    for job in jobs {
        by_steps
            .entry((job.is_over, Vec::from_iter(job.steps.iter().map(|it| it.0.shape))))
            .or_default()
            .push(job);
    }
    let usual = by_steps
        .into_iter()
        .max_by_key(|((is_over, steps), all)| (*is_over, all.len(), Reverse(steps.len())));
    let Some(job) =
        usual.and_then(|it| it.1.into_iter().min_by_key(|it| it.last.saturating_since(it.began)))
    else {
        return Vec::new();
    };
    let (exchanges, commits) =
        (&log.traffic.exchanges, log.traffic.committed_among(job.exchanges.iter().copied()));
    let own = || job.exchanges.iter().map(|it| &exchanges[*it]);
    let written = BTreeSet::from_iter(
        own()
            .filter(|it| it.request.may_write())
            .flat_map(|it| it.request.data())
            .map(|it| it.place),
    );
    let step = |(id, place): &(_, usize)| {
        let first = &exchanges[*place];
        let is_in_step =
            |it: &&Exchange| (it.connection, it.sent) == (first.connection, first.sent);
        let (batch, committed) =
            (|| own().filter(is_in_step), || commits.iter().filter(|it| is_in_step(&it.1)));
        // The winner of each race has its data alone. The read of what it then writes counts all the same.
        let is_written =
            |it: &Exchange| it.request.data().iter().any(|it| written.contains(&it.place));
        JobStep {
            id: Clone::clone(id),
            role: batch().map(|it| workload.roles.of(&it.request)).max().unwrap_or_default(),
            server: first.server.clone(),
            offset: first.sent.saturating_since(job.began),
            latest: jobs
                .iter()
                .filter_map(|job| {
                    Some(
                        exchanges[job.steps.iter().find(|it| it.0 == *id)?.1]
                            .sent
                            .saturating_since(job.began),
                    )
                })
                .max()
                .unwrap_or_default(),
            is_shared: batch().any(|it| is_shared(it) || !it.request.may_write() && is_written(it)),
            names_item: workload.item_names.contains_key(&first.request.shape()),
            commits: committed().next().is_some(),
            commits_data: committed()
                .any(|it| workload.roles.of(&exchanges[it.0].request) == Role::Write),
            is_opaque: batch().any(|it| it.request.is_opaque()),
            is_of_shop: first.is_of_shop,
            is_optional: jobs.iter().any(|it| it.is_over && it.steps.iter().all(|it| it.0 != *id)),
        }
    };
    job.steps.iter().map(step).collect()
}

fn rivals(kind: usize, jobs: &Jobs, expected: &[Expected], workload: &Workload) -> Vec<RivalKind> {
    let fleet = &workload.fleets[workload.kinds[kind].fleet];
    let own = Vec::from_iter(jobs.all.iter().zip(expected).filter(|it| {
        fleet.copies.contains(&it.0.copy) && (fleet.is_service || it.0.work.is_some())
    }));
    // Any two workers may come to the same item, and the scheduler cannot choose the kind of their jobs.
    let mut all = BTreeSet::from_iter(
        (!fleet.is_service).then_some(RivalKind { has_other_item: false, other_kind: None }),
    );
    for (place, (job, known)) in
        own.iter().enumerate().filter(|it| it.1.1.kind == Some(kind) && !fleet.is_scheduled)
    {
        let near = own[place.saturating_sub(NEAR)..]
            .iter()
            .take(2 * NEAR)
            .filter(|it| it.0.copy != job.copy);
        all.extend(
            near.filter_map(|it| known.meets(kind, it.1))
                .filter(|it| fleet.is_service || it.other_kind.is_none()),
        );
    }
    all.into_iter().take(MOST_RIVALS).collect()
}

/// Adds how much work the jobs of a kind have done, and how they look once it has run out.
fn with_work(place: usize, jobs: &Jobs, log: &Log, workload: &Workload) -> JobKind {
    let mut kind = workload.kinds[place].clone();
    let (fleet, mut last) = (&workload.fleets[kind.fleet], BTreeMap::new());
    for job in jobs.done(place) {
        kind.done.entry(job.item.clone()).or_default().push(job.copy);
        last.insert(&job.item, job.last);
    }
    let mut lengths = Vec::from_iter(
        undisturbed(jobs, place).iter().map(|it| it.last.saturating_since(it.began)),
    );
    lengths.sort_unstable();
    kind.length = lengths.get(lengths.len() / 2).copied().unwrap_or_default();
    let end = last.values().max().copied().unwrap_or_default();
    let is_followed_by_rest =
        end + 2 * (fleet.period + kind.length) + LONG_WAIT / 2 < log.span.closed;
    kind.is_finite = fleet.is_service || log.span.end == End::AllEnded || is_followed_by_rest;
    let first_step = kind.steps.iter().find(|it| it.matters()).map(|it| it.id.shape);
    // A lock that the jobs release refuses nobody for good. A key that stays says that the work is done.
    let may_refuse = !fleet.has_leader && kind.steps.iter().all(|it| it.role != Role::Release);
    for job in jobs
        .all
        .iter()
        .filter(|it| fleet.copies.contains(&it.copy) && it.is_over && it.work.is_none())
    {
        let is_after_work = last
            .get(&job.item)
            .map_or(job.item.is_none() && kind.is_finite && job.began > end, |it| job.last > *it);
        let is_alike =
            !fleet.is_service || job.steps.iter().any(|it| Some(it.0.shape) == first_step);
        // A worker may only have lost a race at the end of the run.
        let is_lasting =
            kind.is_finite || job.item.is_some() && !job.has_sent_write && !job.is_refused;
        if is_after_work && is_alike && is_lasting && (may_refuse || !job.is_refused) {
            let idle = Idle { path: job.path.clone(), is_refused: job.is_refused };
            kind.idle.extend((!kind.idle.contains(&idle)).then_some(idle));
            // A job that finds its queue empty has not looked at any stock.
            let has_looked = !job.path.is_empty() || !job.takes.is_empty() || job.has_sent_write;
            kind.sold_out
                .extend((has_looked && last.contains_key(&job.item)).then(|| job.item.clone()));
        }
    }
    // A refusal is the usual end only if no job gets further.
    let gets_further = kind.idle.iter().any(|it| !it.is_refused && !it.path.is_empty());
    kind.idle.retain(|it| !(it.is_refused && gets_further));
    kind
}
