//! Decides when a run is over, and says how far it is.

use std::time::Duration;

use super::{Harness, SimTime};
use crate::trial::End;
use crate::trial::fixed_faults::FixedFaults;
use crate::world::live::Live;
use crate::writing::words;

/// The history of a run takes no more memory than this.
const MOST_MEMORY: u64 = 64 * 1024 * 1024;

/// A copy that has waited for less time than this may get the lock at any moment.
const SHORT_WAIT: Duration = Duration::from_secs(5);

/// A copy that has got the lock says so within this time.
const QUIET: Duration = Duration::from_millis(500);

/// The last holder gets at least this time to finish its work.
const LAST_WORK: Duration = Duration::from_secs(5);

/// The time in which the last holder finishes, and no other copy gets the lock. A copy that is killed
/// between two writes would leave data that the user's check calls lost.
pub struct Closing {
    reason: End,
    since: SimTime,
    last_held: SimTime,
}

impl Harness<'_> {
    /// Returns why the run is over, if it is.
    pub(super) fn end(&mut self, world: &mut Live<'_>) -> Option<End> {
        let (now, is_held) = (world.now(), self.beliefs.borrow().is_held());
        if self.progress.closing.is_none() {
            let reason = self.reason(world)?;
            if reason == End::AllEnded || !self.lets_holder_finish {
                return Some(reason);
            }
            self.progress.closing = Some(Closing { reason, since: now, last_held: now });
        }
        let closing = self.progress.closing.as_mut()?;
        if is_held {
            closing.last_held = now;
        }
        let work = LAST_WORK.max(3 * self.scheduler.moments.usual_length().unwrap_or_default());
        let is_over = now.saturating_since(closing.last_held) >= QUIET
            || now.saturating_since(closing.since) >= work;
        is_over.then_some(closing.reason)
    }

    fn reason(&self, world: &mut Live<'_>) -> Option<End> {
        let (now, began) = (world.now(), self.progress.began?);
        if let Some(fixed_faults) =
            self.fixed_faults.filter(|it| self.progress.grants > 0 || !it.faults.is_empty())
        {
            return self.reason_by(fixed_faults, world);
        }
        // A copy that a fault has killed starts again.
        let mut copies = self.copies.iter().zip(&self.nodes);
        if copies.all(|(copy, node)| !copy.runs() && world.has_process(*node)) {
            return Some(End::AllEnded);
        }
        let (beliefs, observations) = (self.beliefs.borrow(), &self.observations);
        if now
            >= self.bounds.deadline(
                began,
                observations.first_request,
                observations.first_grant,
                beliefs.expiry(),
            )
        {
            return Some(End::Limit);
        }
        if world.history().memory() > MOST_MEMORY {
            return Some(End::Full);
        }
        // The other copies may take longer to start than the first.
        let is_alone = observations.rivals.len() < 2
            && self.copies.iter().filter(|copy| copy.runs()).count() > 1;
        let calm =
            now.saturating_since(self.scheduler.calm_since()?.max(observations.first_grant?));
        let enough =
            self.bounds.stuck_after(beliefs.lease()).saturating_add(Duration::from_secs(1));
        let most = self.bounds.max_wait(self.scheduler.kept(beliefs.lease(), now));
        let wait = beliefs.longest_wait();
        let is_waiting = wait > SHORT_WAIT && most.is_none_or(|most| wait <= most);
        // If no copy has the lock, the others have waited long enough for a verdict.
        (calm > enough && !is_alone && !(is_waiting && beliefs.is_held())).then_some(End::Calm)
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
