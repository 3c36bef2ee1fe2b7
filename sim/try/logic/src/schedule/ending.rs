//! Decides when a run is over. [`Schedule`] finds a reason to end it, and [`Ending`] then lets the
//! holders finish their work.
//!
//! Take a named fault and a lease of 2 s. The run goes on for 13 s after the fault, so that a stuck
//! lock can show. It then waits for the release of the copy that has the lock at that time.
//!
//! A run cannot show harm that comes later than that.

use std::time::Duration;

use fencepost_search::Phase;
use fencepost_world::SimTime;

use super::active::Active;
use super::view::{Activity, MOST_MEMORY, Process, View};
use crate::bounds::Bounds;
use crate::lease::LONGEST_LEASE;
use crate::log::{AttemptRecord, End, kept};
use crate::plan::{Baseline, ORDERS_OF_LEADER, Plan};
use crate::settings::Settings;
use crate::step::{longest_rest, usual_hold};
use crate::time::Time;

/// A copy that has waited for less time than this may get the lock at any moment.
const SHORT_WAIT: Duration = Duration::from_secs(5);

/// A copy that has got the lock says so within this time.
const QUIET: Duration = Duration::from_millis(500);

/// The last holder gets at least this time to finish its work.
const LAST_WORK: Duration = Duration::from_secs(5);

/// A holder with this many requests to the shop is a leader, whose work has no end.
const REQUESTS_OF_LEADER: usize = 6;

/// A service may work on for this long after its load has ended.
const AFTER_LOAD: Duration = Duration::from_secs(60);

/// The jobs of a program rest so often in the run without faults.
/// That shows whether their work goes on.
const RESTS: u32 = 4;

/// A run ends if no moment comes within so many grants.
/// The next run has the moments of the copies' start.
const MOST_IDLE_GRANTS: u32 = 30;

/// A run without faults lasts for this many grants. Two holders have then finished their work.
const FEWEST_GRANTS: u32 = 3;

/// A hold with several orders counts as a leader's role after this time.
const ROLE: Duration = Duration::from_secs(60);

/// What has happened since the last attempt.
#[derive(Clone, Copy, Default)]
pub struct Idle {
    since: Option<SimTime>,
    grants: u32,
    /// The orders of the whole run.
    orders: usize,
    /// When the lock was last held, or not wanted.
    last_served: SimTime,
}

impl Idle {
    pub fn follow(&mut self, activity: &[Activity], view: &View<'_>) {
        self.since.get_or_insert(view.now);
        for one in activity {
            self.grants += u32::from(matches!(one, Activity::Acquired(_)));
            self.orders += usize::from(matches!(one, Activity::Ordered(_)));
        }
        if view.lock.is_held() || view.lock.waits_since().is_none() {
            self.last_served = view.now;
        }
    }

    pub const fn start_again(&mut self, now: SimTime) {
        self.since = Some(now);
        self.grants = 0;
    }

    fn length(&self, now: SimTime) -> Duration {
        now.saturating_since(self.since.unwrap_or(now))
    }
}

/// How far the plan is.
pub struct Schedule<'s> {
    pub settings: &'s Settings,
    pub plan: &'s Plan,
    pub bounds: &'s Bounds,
    pub is_of_search: bool,
    pub time: Time,
    /// When the copies started.
    pub began: SimTime,
    /// When the run closes, although work is left.
    pub ends_at: Option<SimTime>,
    pub active: Option<&'s Active>,
    pub made: &'s [AttemptRecord],
    /// Whether a fault still waits for its moment.
    pub has_more: bool,
    pub usual_hold: Option<Duration>,
    pub idle: &'s Idle,
}

/// The time in which the holders finish their work. Only their writes show the harm of a fault.
struct Closing {
    reason: End,
    since: SimTime,
    until: SimTime,
    /// The holders that have not finished.
    holders: Vec<usize>,
    /// Whether no other copy gets the lock any more.
    /// A copy that is killed between two writes would leave data that the user's check calls lost.
    is_last: bool,
    last_held: SimTime,
    /// The number of steps that it has seen.
    seen: usize,
}

impl Closing {
    /// Follows the new steps. A holder has finished when it releases, or begins a new hold.
    fn follow(&mut self, holders: &[usize], view: &View<'_>) {
        let new = &view.steps[std::mem::replace(&mut self.seen, view.steps.len())..];
        self.holders.retain(|copy| {
            holders.contains(copy)
                && !new.iter().any(|it| it.copy == *copy && it.kind.phase == Phase::Start)
        });
        let has_job = new.iter().any(|step| {
            step.kind.request.statement.is_some()
                && view.observations.statements.has_written(step.copy)
        });
        let has_open_job = view.now < self.since + LAST_WORK
            && view.running().any(|it| view.observations.open_jobs.has_written(it));
        if !holders.is_empty() || has_job || has_open_job {
            self.last_held = view.now;
        }
    }
}

pub struct Ending {
    pub time: Time,
    closing: Option<Closing>,
}

impl Ending {
    pub const fn new(time: Time) -> Self {
        Self { time, closing: None }
    }

    pub const fn is_closing(&self) -> bool {
        self.closing.is_some()
    }

    pub fn closed(&self) -> Option<SimTime> {
        Some(self.closing.as_ref()?.since)
    }

    pub fn admits_only_holders(&self) -> bool {
        self.closing.as_ref().is_some_and(|it| it.is_last)
    }

    /// Returns why the run is over, if it is.
    pub fn end(&mut self, schedule: &Schedule<'_>, view: &View<'_>) -> Option<End> {
        let now = view.now;
        let holders = view.lock.holders();
        let is_verified = schedule.settings.has_verify;
        if self.closing.is_none() {
            let is_at_planned_end = schedule.ends_at.is_some_and(|at| now >= at);
            let reason = if is_at_planned_end {
                End::Calm
            } else {
                schedule.with_load(schedule.reason(view), view)?
            };
            let is_forced =
                reason == End::Full || reason == End::Limit && schedule.bounds.is_fixed();
            let has_no_work = reason == End::AllEnded && view.load.is_none();
            if has_no_work || (is_forced && !is_verified) {
                return Some(reason);
            }
            let time = if is_forced { LAST_WORK } else { self.time_to_finish(schedule, view) };
            self.closing = Some(Closing {
                reason,
                since: now,
                until: now + time,
                holders: holders.clone(),
                is_last: false,
                last_held: now,
                seen: view.steps.len(),
            });
        }
        self.await_holders(&holders, schedule, view)
    }

    /// Returns why a run that closes is over. `None` while it still waits for its holders.
    fn await_holders(
        &mut self,
        holders: &[usize],
        schedule: &Schedule<'_>,
        view: &View<'_>,
    ) -> Option<End> {
        let now = view.now;
        let is_verified = schedule.settings.has_verify;
        let closing = self.closing.as_mut()?;
        closing.follow(holders, view);
        // The other copies get their answers until then.
        // They might take a long silence for an outage.
        closing.is_last |= is_verified
            && !schedule.plan.keeps_copies
            && (closing.holders.is_empty() || schedule.plan.ends_at.is_some());
        let is_finished = match is_verified {
            true => now.saturating_since(closing.last_held) >= QUIET,
            false => closing.holders.is_empty(),
        };
        // A run may close because it is full. Its holders then get half as much again to finish.
        let is_overfull = view.memory > MOST_MEMORY + MOST_MEMORY / 2;
        if is_finished || is_overfull || now >= closing.until {
            return Some(closing.reason);
        }
        let grace = if is_verified { LAST_WORK } else { Duration::ZERO };
        (schedule.bounds.is_fixed() && now >= schedule.deadline(view) + grace).then_some(End::Limit)
    }

    /// Returns how long the run waits for its holders at most.
    fn time_to_finish(&self, schedule: &Schedule<'_>, view: &View<'_>) -> Duration {
        let is_leader = |copy: usize| {
            let own = view.steps.iter().rev().filter(|it| it.copy == copy);
            let hold = own.take_while(|it| it.kind.phase != Phase::Start);
            hold.filter(|it| it.kind.phase == Phase::Sent && it.kind.request.is_of_shop).count()
                >= REQUESTS_OF_LEADER
        };
        // The last hold may be longer than usual. The factor 3 is a safety margin.
        let usual = LAST_WORK.max(3 * schedule.usual_hold.unwrap_or_default());
        match self.time {
            _ if schedule.is_of_search || view.lock.holders().into_iter().any(is_leader) => usual,
            Time::Virtual => usual.max(LONGEST_LEASE),
            // The user has to wait for real time, so the bound is shorter.
            Time::Real => usual.max(LONGEST_LEASE / 10),
        }
    }
}

impl Schedule<'_> {
    fn deadline(&self, view: &View<'_>) -> SimTime {
        let seen = &view.observations.contention;
        let work = if self.bounds.is_fixed() || self.made.is_empty() {
            Duration::ZERO
        } else {
            self.two_rounds()
        };
        self.bounds.deadline(self.began, seen.first_request, seen.first_grant, view.lock.expiry)
            + work
    }

    /// Whether rounds may follow, and the jobs come so seldom that the run has shown too few of
    /// them.
    fn awaits_jobs(&self, view: &View<'_>) -> bool {
        let seen = view.observations;
        let has_holds = self.plan.reading.infers_holds || seen.lines.has_any || seen.shop.is_used;
        let may_have_rounds =
            self.plan.is_for_rounds && self.settings.has_verify && self.time != Time::Real;
        if !may_have_rounds || has_holds || self.settings.has_load || self.bounds.is_fixed() {
            return false;
        }
        let requests = view
            .steps
            .iter()
            .filter(|it| !it.kind.request.is_ping && it.kind.request.name != "ping");
        let times = Vec::from_iter(requests.map(|it| it.at).chain([view.now]));
        let rest = times
            .windows(2)
            .map(|pair| pair[1].saturating_since(pair[0]))
            .max()
            .unwrap_or_default();
        // The half rest lets the run end between two jobs.
        view.now < times[0] + (RESTS * rest + rest / 2).min(LONGEST_LEASE)
    }

    /// Returns why the run should end now, if it should.
    fn reason(&self, view: &View<'_>) -> Option<End> {
        let baseline = self.plan.series().map(|it| &*it.baseline);
        if self.have_all_ended(view) {
            return Some(End::AllEnded);
        }
        let has_own_end =
            self.is_of_search && (baseline.is_some() || view.observations.contention.grants > 0);
        let has_deadline = (!has_own_end && !self.may_hang(view)) || self.bounds.is_fixed();
        if has_deadline && view.now >= self.deadline(view) && !self.awaits_jobs(view) {
            return Some(End::Limit);
        }
        if view.memory > MOST_MEMORY {
            return Some(End::Full);
        }
        let is_over = match baseline {
            Some(baseline) => self.has_no_moment(baseline, view),
            None if has_own_end => self.has_shown_baseline(view),
            None => self.has_shown_aftermath(view),
        };
        (is_over && !self.may_hang(view)).then_some(End::Calm)
    }

    fn have_all_ended(&self, view: &View<'_>) -> bool {
        let of_search = self.active.filter(|_| self.is_of_search);
        view.processes.iter().all(|process| match (process, of_search) {
            (Process::Runs | Process::Restarts, _) => false,
            // A copy that a fault has killed starts again.
            (_, Some(active)) => view.now > active.faults.over && active.faults.absences.is_empty(),
            (_, None) => *process == Process::Ended,
        })
    }

    /// Only a long standstill shows that a holder will never finish.
    /// Outside of a search, `--max-wait` judges a hold.
    fn may_hang(&self, view: &View<'_>) -> bool {
        let is_unjudged = self.is_of_search || self.plan.reading.infers_jobs;
        let is_undisturbed = self.made.is_empty() && self.plan.series().is_none();
        let standstill =
            view.observations.standstill(&view.lock).map(|it| view.now.saturating_since(it.since));
        is_unjudged
            && is_undisturbed
            && self.time == Time::Virtual
            && standstill.is_some_and(|it| SHORT_WAIT < it && it <= LONGEST_LEASE)
    }

    fn aftermath(&self, view: &View<'_>) -> Duration {
        self.bounds.aftermath(view.lock.lease().map(|it| it.min(LONGEST_LEASE)))
    }

    /// Whether a run without faults has lasted for long enough.
    fn has_shown_baseline(&self, view: &View<'_>) -> bool {
        let Idle { grants, orders, last_served, .. } = *self.idle;
        let enough = self.aftermath(view);
        let idle = self.idle.length(view.now);
        let is_stuck = view.now > last_served + enough.max(ROLE) + enough;
        let is_role = grants == 1 && orders >= ORDERS_OF_LEADER && idle > ROLE;
        // The wait for the first tick of a schedule is a rest too.
        let first_rest = view.steps.first().map(|it| it.at.saturating_since(self.began));
        let rest = || longest_rest(view.steps).max(first_rest.unwrap_or_default());
        let has_rested = || !self.plan.reading.infers_jobs || idle > RESTS * rest();
        let has_shown_work = idle > enough && (grants >= FEWEST_GRANTS || is_role) && has_rested();
        let are_grants_too_rare = idle > LONGEST_LEASE * grants.max(1);
        has_shown_work || is_stuck || view.is_half_full() || are_grants_too_rare
    }

    /// Whether a series has no attempt left whose moment may still come.
    fn has_no_moment(&self, baseline: &Baseline, view: &View<'_>) -> bool {
        let idle = self.idle.length(view.now);
        let enough = self.aftermath(view);
        let round = baseline.facts.round;
        let (grants, length) = match self.made.is_empty() {
            true => (baseline.grants, baseline.length),
            false if baseline.facts.is_role => (0, baseline.length.min(enough)),
            false => (baseline.grants.min(MOST_IDLE_GRANTS), baseline.length),
        };
        // A copy that never sleeps has many grants between two requests of its rival.
        // That rival asks within one round. The second round is a safety margin.
        let are_grants_used_up =
            || self.idle.grants > grants.saturating_add(FEWEST_GRANTS) && idle > 2 * round;
        // Without faults, each moment came within `length`. The extra time is a safety margin.
        let is_time_used_up = || idle > length + 3 * round + baseline.hold.min(length);
        let has_none = !self.has_more || are_grants_used_up() || is_time_used_up();
        // The user's check may expect that the copies have done as much work as without faults.
        let all_grants = baseline.grants.saturating_add(FEWEST_GRANTS);
        let has_worked = !self.settings.has_verify
            || idle > enough
            || view.steps.last().is_some_and(|it| it.grants > all_grants);
        self.active.is_none() && has_none && has_worked
    }

    /// Whether all named faults are over, and the copies have worked for long enough since.
    fn has_shown_aftermath(&self, view: &View<'_>) -> bool {
        let now = view.now;
        let lock = &view.lock;
        let seen = &view.observations.contention;
        if self.has_more || self.active.is_some() {
            return false;
        }
        let Some((idle_since, first_grant_at)) = self.idle.since.zip(seen.first_grant) else {
            return false;
        };
        let enough = self.bounds.aftermath(lock.lease());
        // The other copies may take longer to start than the first.
        let is_alone = seen.rivals.len() < 2 && view.running().count() > 1;
        let max_wait =
            || self.bounds.max_wait(kept(self.made, lock.lease(), now), usual_hold(view.steps));
        let wait = now.saturating_since(lock.waits_since().unwrap_or(now));
        let is_waiting = wait > SHORT_WAIT && max_wait().is_none_or(|max_wait| wait <= max_wait);
        // A lock can get stuck long after the last fault.
        // The copies then have to wait long enough for a verdict.
        let may_be_stuck = !lock.is_held() && !wait.is_zero() && now <= seen.last_release + enough;
        let goes_on = is_alone || may_be_stuck || is_waiting && lock.is_held();
        now > idle_since.max(first_grant_at) + enough && !goes_on && !self.awaits_victim(view)
    }

    /// Returns the time in which each copy can have the lock twice.
    fn two_rounds(&self) -> Duration {
        self.usual_hold.unwrap_or_default().saturating_mul(2 * self.settings.copies.len() as u32)
    }

    /// A fault can leave harm in its copy, such as a watchdog that has stopped.
    /// That shows in the copy's next hold.
    fn awaits_victim(&self, view: &View<'_>) -> bool {
        self.made.iter().any(|record| {
            let copy = view.steps[record.step].copy;
            let ended = record.ended.unwrap_or(view.now);
            let mut later = view.steps.iter().rev().take_while(|it| it.at > ended);
            view.now < ended + self.two_rounds()
                && view.processes[copy] == Process::Runs
                && !later.any(|it| it.copy == copy && it.kind.phase == Phase::Start)
        })
    }

    /// A run with a load ends when the load has ended and the faults are over.
    fn with_load(&self, reason: Option<End>, view: &View<'_>) -> Option<End> {
        let Some(load) = view.load else { return reason };
        let now = view.now;
        let are_faults_over =
            self.active.is_none_or(|it| self.is_of_search && now > it.faults.over + QUIET);
        let last_grant = view.observations.contention.last_grant;
        let is_stuck = self.made.last().is_some_and(AttemptRecord::has_blocked);
        let longest = if self.bounds.is_fixed() { self.settings.limit } else { LONGEST_LEASE };
        let is_awaited = !is_stuck && now < self.began + longest;
        // A service can work on after its answer.
        let is_quiet = |ended: SimTime| {
            now > ended + SHORT_WAIT && (now > last_grant + SHORT_WAIT || now > ended + AFTER_LOAD)
        };
        match load.ended {
            Some(ended) if are_faults_over && is_quiet(ended) => Some(End::AllEnded),
            _ => reason.filter(|it| !matches!(it, End::Calm | End::Limit) || !is_awaited),
        }
    }
}
