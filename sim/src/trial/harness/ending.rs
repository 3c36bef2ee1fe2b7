//! Decides when a run is over, and says how far it is.

use std::time::Duration;

use fencepost_search::Phase;

use super::stepping::view;
use super::{Harness, RunClock, SimTime};
use crate::trial::End;
use crate::trial::bounds::LONGEST_LEASE;
use crate::trial::fixed_faults::FixedFaults;
use crate::world::live::Live;
use crate::writing::words;

/// The history of a run takes no more memory than this.
pub const MOST_MEMORY: u64 = 64 * 1024 * 1024;

/// A copy that has waited for less time than this may get the lock at any moment.
const SHORT_WAIT: Duration = Duration::from_secs(5);

/// A copy that has got the lock says so within this time.
const QUIET: Duration = Duration::from_millis(500);

/// The last holder gets at least this time to finish its work.
const LAST_WORK: Duration = Duration::from_secs(5);

/// A holder with this many requests to the shop is a leader, whose work has no end.
const REQUESTS_OF_LEADER: usize = 6;

/// A run waits for its load, unless no copy has got the lock for this time.
const IDLE_LOAD: Duration = Duration::from_secs(60);

/// The time in which the holders finish their work. Its harm shows only with their writes.
pub struct Closing {
    reason: End,
    pub since: SimTime,
    until: SimTime,
    /// The holders that have not finished.
    holders: Vec<usize>,
    /// Whether no other copy gets the lock any more. A copy that is killed between two writes would leave data that the
    /// user's check calls lost.
    pub is_last: bool,
    last_held: SimTime,
    /// The number of steps that it has seen.
    seen: usize,
}

impl Harness<'_> {
    /// Returns why the run is over, if it is.
    pub(super) fn end(&mut self, world: &mut Live<'_>) -> Option<End> {
        let (now, holders) = (world.now(), self.beliefs.borrow().holders());
        if self.progress.closing.is_none() {
            let reason = self.reason(world);
            let reason = self.with_load(reason, now)?;
            let is_forced = reason == End::Full || reason == End::Limit && self.bounds.is_fixed();
            if reason == End::AllEnded && self.load.is_none() || is_forced && !self.is_verified {
                return Some(reason);
            }
            let until = now + if is_forced { LAST_WORK } else { self.time_to_finish(&holders) };
            let (holders, seen) = (holders.clone(), self.steps.all.len());
            self.progress.closing = Some(Closing {
                reason,
                since: now,
                until,
                holders,
                is_last: false,
                last_held: now,
                seen,
            });
        }
        let closing = self.progress.closing.as_mut()?;
        let new = &self.steps.all[std::mem::replace(&mut closing.seen, self.steps.all.len())..];
        closing.holders.retain(|copy| {
            holders.contains(copy)
                && !new.iter().any(|it| it.copy == *copy && it.kind.phase == Phase::Start)
        });
        if !holders.is_empty()
            || new.iter().any(|it| {
                it.kind.request.statement.is_some() && self.observations.jobs.has_written(it.copy)
            })
        {
            closing.last_held = now;
        }
        // The other copies get their answers until then. They might take a long silence for an outage.
        closing.is_last |= self.is_verified && !self.keeps_copies && closing.holders.is_empty();
        let is_finished = match self.is_verified {
            true => now.saturating_since(closing.last_held) >= QUIET,
            false => closing.holders.is_empty(),
        };
        let is_full = world.history().memory() > MOST_MEMORY + MOST_MEMORY / 2;
        if is_finished || is_full || now >= closing.until {
            return Some(closing.reason);
        }
        let grace = if self.is_verified { LAST_WORK } else { Duration::ZERO };
        (self.bounds.is_fixed() && now >= self.deadline()? + grace).then_some(End::Limit)
    }

    fn deadline(&self) -> Option<SimTime> {
        let (seen, expiry) = (&self.observations, self.beliefs.borrow().expiry());
        Some(self.bounds.deadline(
            self.progress.began?,
            seen.first_request,
            seen.first_grant,
            expiry,
        ))
    }

    /// A run with a load ends when the load has ended and the faults are over.
    fn with_load(&self, reason: Option<End>, now: SimTime) -> Option<End> {
        let Some(load) = &self.load else { return reason };
        let active = self.series.as_ref().and_then(|it| it.active.as_ref());
        let is_calm =
            active.is_none_or(|it| now > it.over + QUIET) && self.scheduler.current().is_none();
        let is_stuck = self.series.as_ref().is_some_and(|it| it.is_stuck());
        let began = self.progress.began?;
        let is_busy = !is_stuck
            && now < self.progress.last_grant.max(began) + IDLE_LOAD
            && now < began + LONGEST_LEASE;
        // A service can work on after its answer.
        let is_quiet = |ended: SimTime| {
            now > ended + SHORT_WAIT
                && (now > self.progress.last_grant + SHORT_WAIT || now > ended + IDLE_LOAD)
        };
        match load.ended {
            Some(ended) if is_calm && is_quiet(ended) => Some(End::AllEnded),
            _ => reason.filter(|it| *it != End::Calm || !is_busy),
        }
    }

    /// Returns how long the run waits for these holders at most.
    fn time_to_finish(&self, holders: &[usize]) -> Duration {
        let is_leader = |copy: &usize| {
            let own = self.steps.all.iter().rev().filter(|it| it.copy == *copy);
            let hold = own.take_while(|it| it.kind.phase != Phase::Start);
            hold.filter(|it| it.kind.phase == Phase::Sent && it.kind.request.is_of_shop).count()
                >= REQUESTS_OF_LEADER
        };
        let usual = LAST_WORK.max(3 * self.scheduler.moments.usual_length().unwrap_or_default());
        match self.clock {
            _ if self.series.is_some() || holders.iter().any(is_leader) => usual,
            RunClock::Virtual(_) => usual.max(LONGEST_LEASE),
            RunClock::Real(_) => usual.max(LONGEST_LEASE / 10),
        }
    }

    fn reason(&self, world: &mut Live<'_>) -> Option<End> {
        let (now, deadline) = (world.now(), self.deadline()?);
        if let Some(fixed_faults) =
            self.fixed_faults.filter(|it| self.progress.grants > 0 || !it.faults.is_empty())
        {
            return self.reason_by(fixed_faults, world);
        }
        // A copy that a fault has killed starts again.
        let mut copies = self.nodes.iter().enumerate();
        let active = self.series.as_ref().and_then(|it| it.active.as_ref());
        let is_gone = |(copy, node): (usize, &_)| {
            !self.is_alive(copy)
                && active.map_or_else(|| world.has_process(*node), |it| now > it.over)
        };
        if copies.all(is_gone) {
            return Some(End::AllEnded);
        }
        let (beliefs, observations) = (self.beliefs.borrow(), &self.observations);
        let series = self.series.as_ref().filter(|it| it.has_habits() || self.progress.grants > 0);
        if (series.is_none() || self.bounds.is_fixed()) && now >= deadline {
            return Some(End::Limit);
        }
        if world.history().memory() > MOST_MEMORY {
            return Some(End::Full);
        }
        if let Some(series) = series {
            let view = view(
                &self.steps.all,
                &beliefs,
                &self.scheduler.targets.copies,
                &self.copies,
                world,
            );
            return series.is_over(&view, &self.bounds, now).then_some(End::Calm);
        }
        // The other copies may take longer to start than the first.
        let is_alone = observations.rivals.len() < 2
            && self.copies.iter().filter(|copy| copy.runs()).count() > 1;
        let calm =
            now.saturating_since(self.scheduler.calm_since()?.max(observations.first_grant?));
        let enough = self.bounds.calm(beliefs.lease());
        let most = self.bounds.max_wait(self.scheduler.kept(beliefs.lease(), now));
        let wait = beliefs.longest_wait();
        let is_waiting = wait > SHORT_WAIT && most.is_none_or(|most| wait <= most);
        // A lock can get stuck long after the last fault. The copies then have to wait long enough for a verdict.
        let may_be_stuck =
            !beliefs.is_held() && !wait.is_zero() && now <= self.progress.last_left + enough;
        let goes_on = is_alone || may_be_stuck || is_waiting && beliefs.is_held();
        (calm > enough && !goes_on).then_some(End::Calm)
    }

    fn reason_by(&self, fixed_faults: &FixedFaults, world: &Live<'_>) -> Option<End> {
        if world.history().memory() > MOST_MEMORY {
            return Some(End::Full);
        }
        // A late write still arrives when its copy has ended.
        if world.now() > fixed_faults.over && !self.copies.iter().any(|copy| copy.runs()) {
            return Some(End::AllEnded);
        }
        let is_done =
            self.progress.later_grants >= FixedFaults::GRANTS || world.now() >= fixed_faults.until;
        is_done.then_some(End::Calm)
    }

    /// Returns what the run waits for.
    pub(super) fn status(&self) -> String {
        let grants = words::count(self.progress.grants, "grant", "grants");
        let lease =
            self.beliefs.borrow().lease().map(|it| format!(" (lease {})", words::seconds(it)));
        match (self.scheduler.current(), self.scheduler.never_began().next()) {
            _ if self.progress.grants == 0 => {
                "waiting for the first `fencepost: acquired`".to_owned()
            }
            (Some(injection), _) => format!(
                "{grants}; {} until another copy has worked{}",
                injection.trouble,
                lease.unwrap_or_default()
            ),
            (None, Some(next)) => format!("{grants}; waiting for the moment of {next}"),
            (None, None) => format!("{grants}; no fault is left, and the copies work on"),
        }
    }
}
