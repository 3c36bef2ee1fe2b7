//! Keeps the rounds that still need a run, in their order.
//!
//! Each round ends with a probe, which waits until the copies work on the item again. A hasty probe
//! gives up after a minute, so it cannot tell a long lease from a stuck lock.
//!
//! Say that a run plays the rounds A, B and C, and the probe of C gives up. C is then the suspect.
//! The next run has only C, with a full probe. If C passes there, the run after that begins with
//! A, B and C again, since the failure may need all three.
//!
//! The backlog does not search through other orders, so it can miss a failure that needs one.

use std::collections::BTreeSet;

use crate::bounds::LEAST_STUCK;
use crate::log::Log;
use crate::plan::{Round, Rounds};

pub struct Backlog {
    pub left: Vec<Round>,
    /// Whether the first of the rounds that are left has failed a hasty probe.
    pub has_suspect: bool,
    /// The rounds of the run in which it has failed.
    run_of_suspect: Vec<Round>,
}

impl Backlog {
    pub const fn new(left: Vec<Round>) -> Self {
        Self { left, has_suspect: false, run_of_suspect: Vec::new() }
    }

    pub fn next_run(&self) -> Vec<Round> {
        if self.has_suspect { self.left[..1].to_vec() } else { self.left.clone() }
    }

    /// The rounds at these places have found no pair.
    /// Those of a service come again without a rival, if their fault can break a job off.
    pub fn retry_alone(&mut self, places: &BTreeSet<usize>, rounds: &Rounds) {
        let workload = &rounds.workload;
        let is_of_service = |it: &Round| workload.fleets[workload.kinds[it.kind].fleet].is_service;
        let has_first_rival = |round: &Round| round.rival == 0;
        let alone = places.iter().filter_map(|place| rounds.list[*place].alone());
        self.left.extend(alone.filter(|it| is_of_service(it) && has_first_rival(it)));
    }

    /// Removes the rounds at the places in `done`, and moves a new suspect to the front.
    /// After the run of a suspect, it puts the rounds of `run_of_suspect` back.
    pub fn advance(&mut self, mut done: BTreeSet<usize>, log: &Log, rounds: &Rounds) {
        let left = &mut self.left;
        let suspect = suspect(log, rounds).filter(|it| done.insert(*it)).map(|it| left[it].clone());
        if self.has_suspect {
            // The old suspect stays at place 0, so the places in `done` stay valid.
            left.splice(1..1, self.run_of_suspect.drain(..));
        } else if suspect.is_some() {
            self.run_of_suspect =
                log.rounds.played.iter().map(|it| left[it.entry].clone()).collect();
        }
        let mut places = 0..;
        left.retain(|_| places.next().is_some_and(|it| !done.contains(&it)));
        self.has_suspect = suspect.is_some();
        left.splice(..0, suspect);
    }
}

/// Returns the place of the round whose hasty probe has ended the run, although work was left.
fn suspect(log: &Log, rounds: &Rounds) -> Option<usize> {
    // The probe of the first round is never hasty.
    let [_, .., last] = &log.rounds.played[..] else { return None };
    let jobs = &log.rounds.jobs;
    let kind = &rounds.workload.kinds[rounds.list[last.entry].kind];
    let has_failed =
        last.ended >= last.healed? + LEAST_STUCK && !last.unserved(jobs, kind).is_empty();
    let had_work = || !last.may_lack_work(jobs, kind, &rounds.workload.fleets[kind.fleet]);
    (rounds.is_hasty && has_failed && had_work()).then_some(last.entry)
}
