//! Deals with a program whose data decides the kind of a job.
//!
//! Say that each fourth order reloads the stock. If each round also takes four orders, no fault ever
//! meets a reload. So a varying number of jobs pass between two rounds, and a round with the wrong
//! rival comes again.
//!
//! For a service, the run without faults seems to show which requests reload. Once that has proved
//! wrong, any request to the same endpoint suits a round.

use std::time::Duration;

use fencepost_product::Act;

use super::State;
use crate::log::{Job, Played};
use crate::plan::{Order, Round};
use crate::schedule::rounds::turn::Turn;

/// Fewer jobs than this pass between two rounds. Each one uses up a part of the work.
const SHIFTS: usize = 4;

/// So many rounds begin at each place of a cycle of four twice, since a line-up can cost a job.
const MOST_RIVALS: usize = 2 * SHIFTS;

impl State {
    /// A job has done its work without the step of its round.
    pub(super) fn note_missed_step(&mut self, round: &Round, job: &Job, turn: &Turn<'_>) {
        if can_shift(round, turn) && is_other_kind(job, round.kind, turn) {
            self.paths_vary = true;
            // A worker shows that only by beginning its next job, so each try would take two.
            self.jobs_to_pass = usize::from(!turn.fleet(round).is_service);
        }
    }

    /// A round is over. Returns whether it comes again, since its rival was of the wrong kind.
    pub(super) fn needs_other_rival(&mut self, played: &Played, turn: &Turn<'_>) -> bool {
        let round = &turn.plan.list[played.entry];
        if !can_shift(round, turn) {
            return false;
        }
        let mut jobs = turn.jobs().all[played.first_job..].iter();
        let first = jobs.find(|it| it.copy != played.copy && it.last >= played.began);
        let wanted = wanted_rival(round, turn);
        let is_other = first.zip(wanted).is_some_and(|(job, kind)| is_other_kind(job, kind, turn));
        self.paths_vary |= is_other;
        if self.paths_vary {
            self.jobs_to_pass = jobs_until_next_place(round, turn);
        }
        is_other && self.due[&played.entry] < MOST_RIVALS
    }

    /// Lets the jobs before a round pass, one at a time. Returns whether some are still to come.
    pub(super) fn passes_jobs(&mut self, round: &Round, turn: &mut Turn<'_>) -> bool {
        if self.jobs_to_pass == 0 || !can_shift(round, turn) {
            return false;
        }
        let fleet = turn.fleet(round);
        if fleet.is_service {
            self.jobs_to_pass -= usize::from(turn.serve_in_turn());
            return true;
        }
        let jobs = turn.jobs();
        let passed = jobs.worked.iter().rev().take_while(|it| jobs.all[**it].began > self.since);
        if passed.count() >= self.jobs_to_pass {
            self.jobs_to_pass = 0;
            return false;
        }
        let others = turn.view.running().filter(|it| fleet.copies.contains(it)).skip(1);
        turn.hold_workers(round, &Vec::from_iter(others), Duration::MAX);
        true
    }
}

/// Returns how many jobs have to pass, so that the rounds begin at each place of a cycle in turn.
/// It counts from the start of the run, since the length of a round can depend on its place.
fn jobs_until_next_place(round: &Round, turn: &Turn<'_>) -> usize {
    let jobs = turn.jobs();
    let open = turn.fleet(round).copies.clone().filter_map(|it| jobs.open_job(it));
    let begun = jobs.worked.len() + open.filter(|it| it.work.is_none()).count();
    (turn.record.played.len() + SHIFTS - begun % SHIFTS) % SHIFTS
}

/// A leader has no rival between its jobs, and a clock starts the jobs of a schedule.
fn can_shift(round: &Round, turn: &Turn<'_>) -> bool {
    let fleet = turn.fleet(round);
    !fleet.has_leader && !fleet.is_scheduled
}

/// Returns the kind of job that a round has to meet, if that is not its own.
fn wanted_rival(round: &Round, turn: &Turn<'_>) -> Option<usize> {
    let (workload, own) = (&turn.plan.workload, turn.kind(round));
    if turn.fleet(round).is_service {
        return own.rivals.get(round.rival)?.other_kind.filter(|_| round.hits_waiter.is_none());
    }
    // Nothing chooses the job of a worker. So a pause between two writes waits for one with more of them.
    let is_pause =
        round.row.act == Act::Pause && round.order == Order::default() && !round.is_sum();
    let place = own.place_of(&round.step)?;
    let is_between_writes =
        own.steps[place].commits_data && own.steps[..place].iter().any(|it| it.commits_data);
    let has_more_writes = |other: &usize| {
        let kind = &workload.kinds[*other];
        kind.fleet == own.fleet && own.writes.is_subset(&kind.writes) && own.writes != kind.writes
    };
    (0..workload.kinds.len()).filter(|_| is_pause && is_between_writes).find(has_more_writes)
}

fn is_other_kind(job: &Job, wanted: usize, turn: &Turn<'_>) -> bool {
    turn.plan.workload.recurs(wanted) && job.work.is_some_and(|it| it.kind != wanted)
}
