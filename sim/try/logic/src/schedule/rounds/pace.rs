//! Decides how often a probe asks. Its ten minutes need not be filled with refused jobs.
//!
//! A service gets a request at once, and then after about 1, 3, 9 and 27 s. A copy that polls its
//! lock runs freely for a minute. From then on, it stands still after each refusal.
//!
//! A rest must not end a lease that the program keeps alive by mistake. So the rests stay short
//! while a copy still writes.

use std::time::Duration;

use fencepost_core::lean::VecMap;
use fencepost_search::table::EVERYDAY;
use fencepost_world::SimTime;

use super::turn::Turn;
use crate::bounds::LEAST_STUCK;
use crate::lease::LONGEST_LEASE;
use crate::log::{Exchange, Job, Played};
use crate::plan::Round;
use crate::time::TICK;

/// The longest rest of a copy that may renew a lease.
pub const SHORT_REST: Duration = Duration::from_secs(3);

/// Each request to a service comes so many times as long after the fault as the one before.
const GROWTH: u32 = 3;

/// A copy stands still for this part of the time since its last write. So the stops of a watchdog
/// are short beside its period, and no job is silent for so long that it counts as hanging.
const PARTS: u32 = 16;

/// Returns when a service gets its next request. `marks` are times that the probe must not skip.
pub fn next_request(round: &Round, played: &Played, marks: &[SimTime], turn: &Turn<'_>) -> SimTime {
    let now = turn.now;
    let ttl = turn.plan.workload.shortest_ttl;
    let lease_end = played.healed.zip(ttl).map(|(healed, ttl)| healed + ttl);
    let next_mark = marks.iter().filter(|it| **it > now).min().unwrap_or(&now);
    // Both copies get the same times, so that two jobs can come abreast.
    let mut times = (0..).map(|power| played.began + GROWTH.pow(power) * EVERYDAY);
    let grown = times.find(|it| *it > now).unwrap_or(now);
    let mut next = grown.min(*next_mark).min(lease_end.filter(|it| *it > now).unwrap_or(grown));
    if renews_by_asking(played, turn) && !turn.record.refuses_repeats {
        next = next.min(now + ttl.map_or(SHORT_REST, |it| SHORT_REST.min(it / 2)));
    }
    next.max(now + turn.fleet(round).period.min(LEAST_STUCK))
}

/// Whether a job of the probe has written to something that the victim has named, and has not got
/// to its work. A refused request may so give the victim's lock a new expiry.
fn renews_by_asking(played: &Played, turn: &Turn<'_>) -> bool {
    let jobs = &turn.jobs().all;
    let Some(victim) = played.job else { return false };
    let is_in_vain = |it: &&Job| it.is_over && it.work.is_none() && Some(it.began) >= played.healed;
    let own = jobs[played.first_job..].iter().filter(is_in_vain).flat_map(|it| &it.exchanges);
    let writes = own.map(|it| &turn.view.traffic.exchanges[*it]).filter(|it| it.has_written());
    writes.flat_map(|it| it.request.data()).any(|it| jobs[victim].names.contains_key(&it.name))
}

/// Stops the copies that keep asking in vain.
#[derive(Default)]
pub struct Rests {
    /// When each copy goes on, and when it has last written.
    until: VecMap<usize, SimTime>,
    written: VecMap<usize, SimTime>,
}

impl Rests {
    pub fn turn(&mut self, round: &Round, healed: SimTime, turn: &mut Turn<'_>) {
        let end = healed + LONGEST_LEASE;
        if turn.now < healed + LEAST_STUCK || turn.now >= end {
            return;
        }
        for copy in turn.fleet(round).copies.clone() {
            let mut until = self.until.get(&copy).copied().unwrap_or(healed);
            let job = turn.jobs().open_job(copy).filter(|it| it.is_refused && it.last > until);
            let is_answered = |it: &usize| turn.view.traffic.exchanges[*it].is_answered;
            let refused_at = job.filter(|it| it.exchanges.last().is_some_and(is_answered));
            // A copy that has sent nothing for two ticks sleeps until its next try.
            let sleeps = refused_at.map(|it| it.last).is_some_and(|it| turn.is_past(it + 2 * TICK));
            if sleeps && turn.view.unsent.iter().all(|it| it.copy != copy) {
                until = end.min(turn.now + self.rest(copy, until, turn));
                self.until.insert(copy, until);
            }
            if !turn.is_past(until) {
                turn.waits.copies.insert(copy);
            }
        }
    }

    /// The copy has run since `woke`. The shortest rest is within the user's limit for a pause.
    fn rest(&mut self, copy: usize, woke: SimTime, turn: &Turn<'_>) -> Duration {
        let mut since = turn.view.traffic.exchanges.iter().rev().take_while(|it| it.sent >= woke);
        let write = since.find(|it: &&Exchange| it.copy == copy && it.has_written());
        let written = self.written.entry(copy).or_insert(woke);
        *written = write.map_or(*written, |it| it.sent);
        (turn.now.saturating_since(*written) / PARTS).max(turn.plan.longest_stop)
    }
}
