//! Finds the moments in a run without faults.
//!
//! A moment is a kind of step at which a fault can begin, such as "a holder is about to send
//! `POST /order`". A hundred such orders can give one moment. A renewal gives more, since the first
//! and the last one of a hold both count.
//!
//! A request that the run has not shown is no moment.
//! Most requests that a copy sends only as it starts or ends are left out too.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_core::note::Note;
use fencepost_protocols::Purpose;
use fencepost_search::{Phase, State};
use fencepost_world::{SimTime, judge};

use crate::log::{End, Log};
use crate::plan::{Moment, POINTS, Writes};
use crate::settings::Settings;
use crate::step::{Kind, Request, Step};
use crate::time::at_tick;

/// A step that comes so many times in a run is a usual one.
const OFTEN: usize = 20;

/// A library loads its scripts in the first hold. So a fault waits for this grant if it can.
const WARM: u32 = 2;

/// Two times count as the same if they differ by less than a tenth and this time.
const ALIKE: Duration = Duration::from_millis(20);

/// The other renewals lie up to so many quarters of a lease before the last one.
const QUARTERS: u32 = 6;

/// A cut hits so many of the last answers before a grant.
const MOST_ANSWERS: usize = 6;

pub struct Found {
    pub moments: Vec<Moment>,
    pub other_renewals: Vec<Moment>,
}

impl Found {
    /// `usual` is the length of most holds.
    pub fn of(
        settings: &Settings,
        log: &Log,
        writes: Option<&Writes>,
        is_role: bool,
        usual: Duration,
        writes_after: Duration,
    ) -> Self {
        let steps = &log.steps;
        let own = reachable_steps(settings, log, is_role);
        let repeated = recurring(&own, writes);
        let mut moments = first_and_last(&repeated, is_role);
        let leading = unpipelined(repeated);
        moments.retain(|it| leading.contains(&it.kind));
        let all = moments.clone();
        moments.retain(|it| !all.iter().any(|usual| is_stray(it, usual)));
        if let Some(writes) = writes {
            fit_to_end_of_work(&mut moments, writes, settings, log);
        }
        if log.lock.last.home.is_none() && !log.plan.reading.infers_jobs {
            moments.extend(before_grant(steps, &moments));
            moments.extend(later_answers(&own, &moments));
            moments.extend(first_writes(&own, &moments));
        }
        let is_data_unseen = writes.is_none()
            || log.host.shares_data
            || steps.iter().any(|it| it.is(Phase::Sent, Purpose::Unknown));
        if is_data_unseen && !log.observations.shop.is_used {
            moments.extend(points_of_hold(&moments, usual, writes_after));
        }

        moments.extend(before_keepalive(log, &moments));

        let lease = log.lock.last.lease().unwrap_or(usual);
        let other_renewals =
            if is_role { Vec::new() } else { other_renewals(&own, &moments, lease) };
        Self { moments, other_renewals }
    }
}

/// Returns the steps at which a fault may begin.
fn reachable_steps<'l>(settings: &Settings, log: &'l Log, is_role: bool) -> Vec<&'l Step> {
    let alone_from = alone_from(log);
    let is_of_first_term = |step: &Step| step.grants <= 1 && step.kind.state != State::Idle;
    // A leader resigns only when nothing is left to do.
    log.steps
        .iter()
        .take_while(|it| !is_role || it.kind.phase != Phase::Done)
        .filter(|it| !is_role || is_of_first_term(it))
        .filter(|it| settings.servers.real.is_empty() || !it.kind.request.opens_connection)
        .filter(|it| it.at <= alone_from)
        .collect()
}

/// Adds the last reads of a program whose work runs out.
/// If that happens early, no moment waits for [`WARM`].
fn fit_to_end_of_work(moments: &mut Vec<Moment>, writes: &Writes, settings: &Settings, log: &Log) {
    // One further grant is no sign, since the run may have ended before the write of that hold.
    let has_grants_without_writes =
        || log.steps.last().is_some_and(|it| it.grants > writes.grants + 1);
    let has_run_out = log.span.end == End::AllEnded || has_grants_without_writes();
    if !has_run_out {
        return;
    }
    // The work has to last for the warm-up and a grant for each copy. The 2 is a safety margin.
    if writes.grants <= 2 * WARM + settings.copies.len() as u32 {
        moments.iter_mut().for_each(|it| it.grants = 0);
    }
    for read in &writes.last_reads {
        let first = moments.iter().find(|it| it.kind == read.kind).cloned();
        moments.extend(first.map(|it| Moment { writes: read.writes, ..it }));
    }
}

/// Returns moments at fixed times after a grant, the latest first.
/// They stand for the reads and writes that fencepost cannot see.
fn points_of_hold(moments: &[Moment], usual: Duration, writes_after: Duration) -> Vec<Moment> {
    let Some(grant) = moments.iter().find(|it| it.kind.phase == Phase::Start) else {
        return Vec::new();
    };
    let points = POINTS.map(|tenths| at_tick(usual * tenths / 10).min(writes_after));
    let delays: BTreeSet<Duration> =
        points.into_iter().chain([writes_after]).filter(|it| !it.is_zero()).collect();
    delays.into_iter().rev().map(|delay| grant.later_by(delay)).collect()
}

/// Returns the time from which at most one copy was left. No fault begins without a rival.
fn alone_from(log: &Log) -> SimTime {
    let history = &log.run.history;
    let mut ends =
        history.notes().filter(|(_, _, note)| matches!(note, Note::Event { event: "ends", .. }));
    // `nth` counts from 0, so this is the end of the last copy but one.
    ends.nth(log.copies.len().saturating_sub(2)).map_or(history.end(), |(_, record, _)| record.at)
}

/// Leaves out the requests with which a copy only connects, loads its scripts or ends. Each fault
/// at them would need a new process. Nothing is left out if each copy takes the lock once.
fn recurring<'s>(steps: &[&'s Step], writes: Option<&Writes>) -> Vec<&'s Step> {
    let mut first: BTreeMap<(usize, &Request), u32> = BTreeMap::new();
    let mut kept: BTreeSet<&Request> = BTreeSet::new();
    for Step { copy, kind, own_grants, .. } in steps {
        let is_repeated = first.entry((*copy, &kind.request)).or_insert(*own_grants) != own_grants;
        let waits_again = kind.is_queued && *own_grants > 0;
        let is_of_data = match (kind.request.purpose(), writes) {
            (Some(purpose), Some(writes)) => purpose > Purpose::Read || !writes.is_repeated,
            _ => false,
        };
        if is_repeated || waits_again || kind.is_renewal || kind.request.is_of_shop || is_of_data {
            kept.insert(&kind.request);
        }
    }
    if !loads_scripts_in_most_holds(steps) {
        kept.retain(|it| !it.loads_script);
    }
    let takes_lock_once = steps.iter().all(|it| it.own_grants <= 1);
    let is_late_wait = |it: &Step| it.kind.is_queued && it.follows_timer;
    // The answer that a script is unknown belongs to its load.
    let mut next = BTreeMap::new();
    let mut all = Vec::from_iter(steps.iter().copied().rev().filter(|step| {
        let following =
            next.insert(step.copy, &step.kind.request).filter(|_| step.kind.phase == Phase::Coming);
        let is_of_load = following.is_some_and(|it| it.loads_script && !kept.contains(it));
        let is_kept = kept.contains(&step.kind.request) && !is_of_load;
        takes_lock_once || is_kept || is_late_wait(step)
    }));
    all.reverse();
    all
}

/// A library loads each script when it first needs it.
/// Only some programs load one in most of their holds.
fn loads_scripts_in_most_holds(steps: &[&Step]) -> bool {
    let has_second_grant = |step: &Step| step.own_grants > 1;
    let loads = steps.iter().filter(|it| it.kind.request.loads_script && has_second_grant(it));
    let holds_with_load = BTreeSet::from_iter(loads.map(|it| (it.copy, it.own_grants))).len();
    let holds =
        steps.iter().filter(|it| it.kind.phase == Phase::Start && has_second_grant(it)).count();
    2 * holds_with_load > holds
}

/// Returns the kinds without those that only follow another command in a pipeline, such as the
/// `WAIT` after a script. A fault hits both.
fn unpipelined(mut steps: Vec<&Step>) -> BTreeSet<&Kind> {
    steps.dedup_by(|next, first| {
        let are_together = first.copy == next.copy && first.at == next.at;
        let are_to_simulated = first.is_to_simulated() && next.is_to_simulated();
        are_together
            && are_to_simulated
            && first.kind.request != next.kind.request
            && !first.kind.request.is_ping
    });
    steps.into_iter().map(|it| &it.kind).collect()
}

/// Returns the first step of each kind. A holder's step also counts where the least of the lease is
/// left: latest in a hold, after the longest silence, and at the last of several servers.
/// An order also counts where no token protects it, however seldom that is.
fn first_and_last(steps: &[&Step], is_role: bool) -> Vec<Moment> {
    let releases =
        BTreeSet::from_iter(steps.iter().filter(|it| it.is_release).map(|it| (it.copy, it.at)));
    // The copies need work for the time after the fault.
    let has_time = steps.iter().any(|it| it.own_grants > 1);
    let mut seen = BTreeSet::new();
    let mut moments = Vec::new();
    for first in steps.iter().filter(|it| seen.insert(&it.kind)) {
        let same: Vec<&Step> = steps.iter().copied().filter(|it| it.kind == first.kind).collect();
        let is_its_release = |it: &&Step| it.is_release && it.kind.request == first.kind.request;
        let is_after_release = first.kind.phase == Phase::Coming
            && first.kind.state == State::Idle
            && steps.iter().any(is_its_release);
        let is_release =
            |step: &&Step| step.is_to_simulated() && releases.contains(&(step.copy, step.at));
        let earliest = Moment {
            kind: first.kind.clone(),
            follows_timer: same.iter().any(|it| it.follows_timer),
            is_release: same.iter().any(is_release),
            is_after_release,
            count: same.len(),
            ..Moment::default()
        };
        let later = with_least_lease(&earliest, &same, is_role);
        let lacks_token = same.iter().any(|it| it.lacks_token);
        let unfenced = lacks_token.then(|| Moment { lacks_token, ..earliest.clone() });
        for moment in [earliest].into_iter().chain(later).chain(unfenced) {
            let latest = same.iter().rfind(|it| moment.is_at(it)).map_or(0, |it| it.grants);
            moments.push(Moment { grants: if has_time { latest.min(WARM) } else { 0 }, ..moment });
        }
    }
    moments
}

/// Returns the later moments for [`first_and_last`]. `same` has all steps of one kind.
fn with_least_lease(earliest: &Moment, same: &[&Step], is_role: bool) -> Vec<Moment> {
    // `None` if all times count as the same. See `ALIKE`.
    let near_longest = |time: fn(&Step) -> Duration| {
        let most = same.iter().map(|it| time(it)).max()? * 9 / 10;
        same.iter().any(|it| time(it) + ALIKE < most).then_some(most)
    };
    let latest = near_longest(|it| it.held_for).filter(|_| !is_role);
    let silence = near_longest(|it| it.silent_for).filter(|it| Some(*it) != latest);
    let last_server = same.iter().map(|it| it.servers_before).max().filter(|it| *it > 0);
    let moments = [
        latest.map(|held_for| Moment { held_for, ..earliest.clone() }),
        silence.map(|silent_for| Moment { silent_for, ..earliest.clone() }),
        last_server.map(|servers_before| Moment { servers_before, ..earliest.clone() }),
    ];
    moments.into_iter().flatten().collect()
}

/// Returns some renewals between the first and the last of a hold, and the work after the last one.
fn other_renewals(steps: &[&Step], moments: &[Moment], lease: Duration) -> Vec<Moment> {
    let mut all = Vec::new();
    for last in moments.iter().filter(|it| it.kind.is_renewal && !it.held_for.is_zero()) {
        let times = BTreeSet::from_iter(
            steps.iter().filter(|it| it.kind == last.kind).map(|it| it.held_for),
        );
        let inner = (1..=QUARTERS).filter_map(|quarters| {
            let until = times.last()?.checked_sub(lease / 4 * quarters)?;
            let time = times.range(..=until).next_back()?.saturating_sub(ALIKE);
            (time > *times.first()?).then_some(time)
        });
        all.extend(
            BTreeSet::from_iter(inner)
                .into_iter()
                .map(|held_for| Moment { held_for, ..last.clone() }),
        );
        all.extend((last.kind.phase == Phase::Coming).then(|| last.later_by(ALIKE)));
    }
    all
}

/// Returns the moment before the first keepalive of TCP in a hold.
/// A cut needs the least time from there.
fn before_keepalive(log: &Log, moments: &[Moment]) -> Option<Moment> {
    let history = &log.run.history;
    let grant = moments.iter().find(|it| it.kind.phase == Phase::Start)?;
    let since_grant = judge::holds(history).iter().rev().find_map(|hold| {
        let mut own = history.keepalives().iter().filter(|(_, nodes)| nodes.contains(&hold.node));
        let (at, _) = own.find(|(at, _)| (hold.from..hold.until).contains(at))?;
        Some(at.saturating_since(hold.from))
    })?;
    let delay = at_tick(since_grant.checked_sub(ALIKE)?);
    Some(Moment { delay, is_before_keepalive: true, ..grant.clone() })
}

/// Returns the moments of the statement that brings a grant, if the same statement can be refused.
/// fencepost does not read the answers of a real server, so it aims at the copy whose turn has
/// come.
fn before_grant(steps: &[Step], moments: &[Moment]) -> Vec<Moment> {
    let grant_places = (0..steps.len()).filter(|it| steps[*it].kind.phase == Phase::Start);
    let answers = grant_places
        .filter_map(|place| steps[..place].iter().rfind(|it| it.copy == steps[place].copy));
    let granting: BTreeSet<&Kind> = answers
        .filter(|it| {
            it.is_next && it.kind.phase == Phase::Coming && it.kind.request.statement.is_some()
        })
        .map(|it| &it.kind)
        .collect();
    let grants = steps.last().map_or(0, |it| it.grants as usize);
    // One further answer is no sign, since the run may have ended before its grant.
    let can_be_refused = |moment: &Moment| moment.count > grants + 1;
    let own = moments.iter().filter(|it| granting.contains(&it.kind) && can_be_refused(it));
    own.map(|it| Moment { is_next: true, ..it.clone() }).collect()
}

/// Returns the further answers to the copy whose turn has come.
/// In a protocol that fencepost does not read, any of them may be the last look at the lock.
fn later_answers(steps: &[&Step], moments: &[Moment]) -> Vec<Moment> {
    let mut all = Vec::new();
    for first in moments.iter().filter(|it| it.kind.phase == Phase::Coming && !it.is_next) {
        let mut own =
            Vec::from_iter(steps.iter().filter(|it| {
                it.is_next && first.is_at(it) && it.is(Phase::Coming, Purpose::Unknown)
            }));
        own.dedup_by_key(|it| (it.copy, it.at));
        let places = BTreeSet::from_iter(own.iter().map(|it| it.unread_answers));
        let latest = places.into_iter().rev().take(MOST_ANSWERS);
        all.extend(latest.map(|unread_answers| Moment { unread_answers, ..first.clone() }));
    }
    all
}

/// Returns the moments of the writes with which a copy registers itself.
/// It may go on although one has failed.
fn first_writes(steps: &[&Step], moments: &[Moment]) -> Vec<Moment> {
    let is_new = |step: &&Step| {
        step.is(Phase::Sent, Purpose::Write)
            && step.grants == 0
            && moments.iter().all(|it| it.kind != step.kind)
    };
    let is_role = false;
    let all = first_and_last(&Vec::from_iter(steps.iter().copied().filter(is_new)), is_role);
    all.into_iter().map(|it| Moment { is_of_start: true, ..it }).collect()
}

/// Whether a thread in the background has once sent the usual command while its copy was waiting
/// again. Each fault at that coincidence would need a run of its own.
fn is_stray(moment: &Moment, usual: &Moment) -> bool {
    let is_once_in_wait = moment.count == 1 && moment.kind.state == State::Waiting;
    let is_same_while_idle = || usual.kind == Kind { state: State::Idle, ..moment.kind.clone() };
    is_once_in_wait && usual.count >= OFTEN && is_same_while_idle()
}
