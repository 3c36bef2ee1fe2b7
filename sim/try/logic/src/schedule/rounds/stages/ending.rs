//! Ends a run after its last round, so that `--verify` sees only whole jobs.
//!
//! If the rounds have used 40 of 100 requests, the proxy serves the other 60. Each worker then
//! stands still before its next job. Both waits have a limit, so a job that hangs stays half done.

use fencepost_search::table::EVERYDAY;

use super::{QUIET, Stage, State};
use crate::bounds::LEAST_STUCK;
use crate::lease::LONGEST_LEASE;
use crate::log::{End, Played};
use crate::schedule::rounds::turn::Turn;
use crate::schedule::view::{MOST_MEMORY, Process};

impl State {
    pub(super) fn finish(&mut self, turn: &mut Turn<'_>) -> Stage {
        let have_all_ended = turn.view.processes.iter().all(|it| *it == Process::Ended);
        let is_over = have_all_ended || turn.have_sent_enough();
        if self.is_out_of_time(turn) || turn.view.memory > MOST_MEMORY || is_over {
            return Stage::Close;
        }
        if !turn.has_load_ended() || turn.is_serving() {
            if turn.commands.is_empty() && turn.serve_in_turn() {
                self.since = turn.now;
            }
            // A request may wait for the longest lease. The factor 2 is a safety margin.
            let load_hangs = turn.now > self.since + 2 * LONGEST_LEASE;
            return if load_hangs { Stage::Close } else { Stage::Finish };
        }
        let awaited = turn.record.played.iter().rfind(|it| is_asked_in_vain(it, turn));
        let awaits_item = awaited.is_some();
        if let Some(&Played { entry, ended, .. }) = awaited {
            self.rests.turn(&turn.plan.list[entry], ended, turn);
        }
        let kinds = &turn.plan.workload.kinds;
        let mut endless = (0..kinds.len()).filter(|it| !kinds[*it].is_finite).peekable();
        let any_item = None;
        let is_done = turn.view.load.is_none()
            && endless.peek().is_some()
            && endless.all(|it| turn.work_left(it, &any_item) == 0);
        // A worker may wait for that lease too, and gets the same margin.
        let is_late = turn.now > self.since + 2 * LONGEST_LEASE
            || turn.view.load.is_some() && turn.now > self.since + LEAST_STUCK;
        let may_close = is_done || is_late || self.is_quiet(QUIET, turn);
        if may_close && !awaits_item { Stage::Close } else { Stage::Finish }
    }

    /// A copy that is killed between two writes would leave data that `--verify` calls lost.
    pub(super) fn close(&self, turn: &mut Turn<'_>) -> Stage {
        let length = turn.plan.workload.kinds.iter().map(|it| it.length).max().unwrap_or_default();
        let between_jobs = turn.hold_new_jobs();
        let at_work = turn.view.running().filter(|copy| !between_jobs.contains(copy));
        let last = at_work.filter_map(|copy| turn.jobs().open_job(copy)).map(|job| job.last).max();
        // A job that is silent for its whole length is not at work.
        // The extra time is a safety margin.
        let is_still = last.is_none_or(|it| turn.is_past(it + 2 * length + EVERYDAY));
        // A copy may never be still. Four lengths give its job time to end, with a safety margin.
        match is_still || turn.now > self.since + QUIET + 4 * length {
            true if turn.view.memory > MOST_MEMORY => Stage::Over(End::Full),
            true if self.is_out_of_time(turn) => Stage::Over(End::Limit),
            true => Stage::Over(End::Calm),
            false => Stage::Close,
        }
    }
}

impl Turn<'_> {
    /// Stops each copy that is about to begin a job, until the run is over. Returns these copies.
    pub(super) fn hold_new_jobs(&mut self) -> Vec<usize> {
        let new = Vec::from_iter(self.next.iter().filter(|it| it.begins_job).map(|it| it.unsent));
        for unsent in &new {
            self.hold_copy(unsent, 2 * LONGEST_LEASE);
        }
        new.iter().map(|it| it.copy).collect()
    }
}

/// A worker may put a refused item back into its queue, and pass its probe with other ones.
pub(super) fn is_asked_in_vain(played: &Played, turn: &Turn<'_>) -> bool {
    let round = &turn.plan.list[played.entry];
    let Some(job) = played.still_refused(turn.jobs(), turn.kind(round)) else { return false };
    let may_still_expire = job.last < played.ended + LONGEST_LEASE;
    // A worker asks again within one period and a few of its `Rests`. The extra time is a safety margin.
    let rests = job.last.saturating_since(played.ended + LEAST_STUCK) / 2;
    let may_ask_again = turn.now < job.last + rests + QUIET + 2 * turn.fleet(round).period;
    may_still_expire && may_ask_again
}
