//! Picks the next round and its two jobs.
//!
//! If the load orders item 7 from two copies, the proxy passes one request on and keeps the other.
//! Workers get no requests, so they are held back until two of them come to the same item.
//!
//! It cannot make a job come. The run ends if the work runs out, or if no pair comes for too long.

use std::time::Duration;

use fencepost_core::lean::VecSet;
use fencepost_product::Act;
use fencepost_search::table::EVERYDAY;
use tracing::debug;

use super::ending::is_asked_in_vain;
use super::{MOST_OTHER_JOBS, Stage, State};
use crate::bounds::{LEAST_STUCK, SLOW_START};
use crate::plan::{Prelude, Round};
use crate::schedule::rounds::current::{Current, SlowEntry};
use crate::schedule::rounds::outage::Outage;
use crate::schedule::rounds::turn::{Pair, Requests, Turn};
use crate::schedule::view::Process;

impl State {
    pub(super) fn line_up(&mut self, turn: &mut Turn<'_>) -> Stage {
        let list = &turn.plan.list;
        let mut entries = self.next_entries(turn);
        let is_enough = turn.plan.most == Some(turn.record.played.len()) || turn.have_sent_enough();
        if entries.is_empty() || is_enough || turn.view.is_half_full() || self.is_out_of_time(turn)
        {
            return Stage::Finish;
        }
        // The next round could free a lock that is stuck, as when it stops a watchdog.
        if let Some(last) = turn.record.played.last() {
            let refused = last.still_refused(turn.jobs(), turn.kind(&list[last.entry]));
            if refused.is_some_and(|it| it.last > last.ended + LEAST_STUCK) {
                return Stage::Finish;
            }
            if is_asked_in_vain(last, turn) {
                self.since = turn.now;
                return Stage::LineUp;
            }
        }
        let first = &list[entries[0]];
        let fleet = turn.fleet(first);
        let is_back =
            |copy: usize| turn.view.processes[copy] == Process::Runs && turn.listens(copy);
        let has_ended = |copy: usize| turn.view.processes[copy] == Process::Ended;
        let are_ready = fleet.copies.clone().all(|it| is_back(it) || has_ended(it));
        let lacks_pair = fleet.copies.clone().filter(|it| !has_ended(*it)).count() < 2;
        // A start may take `SLOW_START`. The factor 2 is a safety margin.
        let is_start_overdue = !are_ready && turn.now > self.since + 2 * SLOW_START;
        if lacks_pair || is_start_overdue || fleet.is_service && turn.has_load_ended() {
            return Stage::Finish;
        }
        if has_lost_track_of_items(first, turn) {
            return Stage::Finish;
        }
        entries.retain(|it| turn.fleet(&list[*it]).copies == fleet.copies);
        if !turn.is_past(self.settled) {
            self.since = turn.now;
            turn.slow_workers(first);
            return Stage::LineUp;
        }
        let found = match fleet.is_service {
            _ if are_ready && self.awaits_connections(first, turn) => {
                if turn.commands.is_empty() {
                    turn.serve_in_turn();
                }
                None
            }
            true if !are_ready || turn.is_serving() || !turn.commands.is_empty() => None,
            true if self.passes_jobs(first, turn) => None,
            true => pick_requests(&entries, self.paths_vary, turn),
            false => self.pick_workers(&entries, turn).filter(|_| are_ready),
        };
        match found {
            Some((entry, pair)) => self.begin_round(entry, pair, turn),
            None if !fleet.is_service && self.awaits_workers_in_vain(first, turn) => Stage::Finish,
            None => Stage::LineUp,
        }
    }

    /// Returns the places of the rounds that may come next.
    /// Of the rounds that need the same two jobs, the first one comes first.
    fn next_entries(&self, turn: &Turn<'_>) -> Vec<usize> {
        let mut known = VecSet::new();
        let may_be_next = |entry: &usize| {
            let round = &turn.plan.list[*entry];
            let any_item = None;
            let has_work = !turn.kind(round).is_finite || turn.work_left(round.kind, &any_item) > 0;
            has_work
                && known.insert((
                    round.kind,
                    round.rival,
                    round.is_last_piece,
                    round.is_alone,
                    round.endpoint,
                ))
        };
        self.due.keys().copied().filter(may_be_next).collect()
    }

    fn awaits_workers_in_vain(&self, round: &Round, turn: &mut Turn<'_>) -> bool {
        let is_quiet = self.is_quiet(LEAST_STUCK, turn);
        let jobs = turn.jobs();
        let time_to_start = if jobs.all.is_empty() { SLOW_START } else { Duration::ZERO };
        let is_idle = is_quiet && turn.now > self.began.unwrap_or_default() + time_to_start;
        // The workers may never come to a rare kind of job, or to a last piece again.
        let other_jobs = jobs.worked.iter().filter(|it| jobs.all[**it].began > self.since).count();
        is_idle || other_jobs > turn.kind(round).count() + MOST_OTHER_JOBS
    }

    fn begin_round(&mut self, entry: usize, pair: Pair, turn: &mut Turn<'_>) -> Stage {
        let round = &turn.plan.list[entry];
        assert!(
            pair.victim.is_none_or(|it| !pair.rivals.contains(&it)),
            "a copy is not its own rival"
        );
        debug!(
            at = %turn.now,
            entry,
            fault = round.row.name,
            phase = ?round.phase,
            step = round.step.request,
            victim = ?pair.victim,
            rivals = ?pair.rivals,
            "a round begins"
        );
        let jobs = turn.jobs();
        let at_work = turn.fleet(round).copies.clone().filter(|it| jobs.open_job(*it).is_some());
        let first_job = at_work.filter_map(|it| jobs.current(it)).min().unwrap_or(jobs.all.len());
        *self.due.entry(entry).or_default() += 1;
        self.failures.clear();
        let mut current = Current {
            entry,
            pair,
            first_job,
            has_rival_begun: round.is_alone,
            entry_of_rival: slow_entry(round, turn),
            ..Current::default()
        };
        if round.prelude == Prelude::None || turn.plan.is_control {
            return self.start(current, turn);
        }
        let victim = current.candidates().first().copied().unwrap_or_default();
        current.pair.victim = Some(victim);
        current.pair.rivals.retain(|it| *it != victim);
        current.outage = Some(Outage::new(round, victim, turn));
        Stage::Prelude(current)
    }

    fn pick_workers(&mut self, entries: &[usize], turn: &mut Turn<'_>) -> Option<(usize, Pair)> {
        self.feed(turn);
        let list = &turn.plan.list;
        if self.passes_jobs(&list[entries[0]], turn) {
            return None;
        }
        let has_last_piece = |round: &Round| {
            round.is_last_piece && turn.kind(round).sold_out.iter().any(|it| turn.suits(round, it))
        };
        let entry =
            entries.iter().copied().find(|it| has_last_piece(&list[*it])).unwrap_or(entries[0]);
        let round = &list[entry];
        let fleet = turn.fleet(round);
        if round.is_last_piece && !has_last_piece(round) {
            turn.take_turns(round);
            return None;
        }
        let running = Vec::from_iter(turn.view.running().filter(|it| fleet.copies.contains(it)));
        let last_job = turn.jobs().done(round.kind).last();
        if fleet.has_leader {
            // The standbys may start later than the leader.
            let leader = last_job.filter(|it| it.last > self.since + EVERYDAY)?.copy;
            let rivals = running.into_iter().filter(|it| *it != leader).collect();
            return Some((entry, Pair { victim: Some(leader), rivals, ..Pair::default() }));
        }
        // An outage passes too quickly for a meeting by chance on one of several items.
        let needs_item =
            round.is_outage() && turn.kind(round).done.len() > 1 && fleet.can_follow_outage();
        // Workers that cannot be lined up may still meet by themselves.
        // A line-up takes up to one hold and one rest. The factor 2 is a safety margin.
        let is_late = last_job.is_some()
            && !needs_item
            && !round.is_last_piece
            && turn.now > self.since + 2 * (turn.longest_hold(round) + fleet.period);
        let any_workers = is_late.then(|| Pair { rivals: running, ..Pair::default() });

        let pair = turn.line_up(round, self.due[&entry], None).or(any_workers)?;
        Some((entry, pair))
    }
}

/// An outage can send a worker on to its next item, which only the run without faults tells.
/// So a new run begins once the workers have gone beyond that run.
fn has_lost_track_of_items(round: &Round, turn: &Turn<'_>) -> bool {
    let voids = turn.record.played.iter().filter(|it| it.is_void && it.item.is_some()).count();
    let any_item = None;
    !turn.fleet(round).is_service
        && (1..turn.record.played.len()).contains(&voids)
        && turn.work_left(round.kind, &any_item) == 0
}

/// Returns where the rival waits, if it is so slow that it has to start together with the job.
fn slow_entry(round: &Round, turn: &Turn<'_>) -> Option<SlowEntry> {
    let kind = turn.kind(round);
    let place = kind.slow_entry()?;
    let needs_rival_at_fault = !round.hits_copy_with(Act::Kill) && !round.is_alone;
    let is_before_fault = Some(place) <= kind.place_of(&round.step);
    if !(turn.fleet(round).is_service && needs_rival_at_fault && is_before_fault) {
        return None;
    }
    let step = &kind.steps[place];
    let longest_wait = if turn.plan.keeps_schedule {
        turn.plan.longest_stop
    } else {
        // The job has to reach the step, and then its fault. The factor 2 is a safety margin.
        2 * (step.latest + kind.length)
    };
    Some(SlowEntry { step: step.id.clone(), longest_wait })
}

/// Returns the round whose two requests come first, once they are there.
/// The last piece cannot wait. The proxy serves other requests until the two are there.
fn pick_requests(
    entries: &[usize],
    paths_vary: bool,
    turn: &mut Turn<'_>,
) -> Option<(usize, Pair)> {
    let list = &turn.plan.list;
    let all =
        entries.iter().filter_map(|it| Some((*it, turn.find_requests(&list[*it], paths_vary)?)));
    let first = all.min_by_key(|(entry, (Requests { victim, rival }, _))| {
        let later_request = victim.number.max(rival.number);
        let can_wait = !list[*entry].is_last_piece;
        (later_request, can_wait)
    });
    let Some((entry, (slots, item))) = first else {
        turn.serve_in_turn();
        return None;
    };
    let pair = turn.pair_of(slots, item);
    if pair.is_none() {
        turn.advance_to(&[slots.victim, slots.rival]);
    }
    Some((entry, pair?))
}
