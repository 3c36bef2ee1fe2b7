//! Varies the attempts that have nearly done harm.
//! One run has only one order of the copies' timers.
//!
//! For example, a copy works without its lock after an outage, but no rival has reconnected yet.
//! That outage comes again with slightly shorter lengths, and at the other moments.
//! Only the first few faults of a case are varied, so a harmful order can still be missed.

use std::iter::successors;
use std::time::Duration;

use fencepost_product::{Need, Sizes};
use fencepost_search::{Goal, Phase, State, tolerance};
use fencepost_world::judge::Level;

use super::relevance::{moments_of, other_renewals_of};
use super::results::{CaseResults, FaultResult};
use super::sizes::sized;
use crate::log::{AttemptRecord, NearMiss};
use crate::plan::{Attempt, Baseline, Moment, STALL, Stall};
use crate::time::TICK;

/// So many faults of a case are varied.
const MOST_FAULTS: usize = 3;

/// An outage gets so many lengths.
const LENGTHS: u32 = 8;

/// These lengths differ by one part in so many, so that each meets another phase of the reconnects.
const LENGTH_PARTS: u32 = 50;

/// Returns the untried variants of the attempts that have nearly done harm.
pub fn attempts(results: &[FaultResult], baseline: &Baseline) -> Vec<Attempt> {
    let all: Vec<Attempt> = match results.iter().map(FaultResult::level).max() {
        // Nothing protects the data, so some moment may lose it.
        Some(Level::Overlaps) if baseline.has_unfenced_order => {
            let overlaps =
                distinct_faults(results.iter().filter(|it| it.level() == Level::Overlaps));
            overlaps.into_iter().flat_map(|it| at_all_moments(it, baseline)).collect()
        }
        Some(Level::NotJudged) => {
            // No copy reconnects to a server that stays down.
            let has_reconnects = |it: &Attempt| it.hits_servers() && !it.keeps_server_down();
            let missed = distinct_faults(
                results.iter().filter(|it| it.lacked_rival && has_reconnects(&it.attempt)),
            );
            missed.into_iter().flat_map(|it| retimed(it, baseline)).collect()
        }
        _ => Vec::new(),
    };
    let mut new = Vec::new();
    for attempt in all {
        if !new.contains(&attempt) && results.iter().all(|it| it.attempt != attempt) {
            new.push(attempt);
        }
    }
    new
}

/// Returns each attempt with a [`NearMiss::Pooled`] several times, each time with another stall.
///
/// The copy's pool of connections has sent the next request for the lock behind a late release, so
/// the two could not race. A [`Stall`] between them can change which connection the pool lends.
pub fn stalled(records: &[AttemptRecord]) -> impl Iterator<Item = Attempt> {
    let pooled = records.iter().filter(|it| it.aftermath.near_miss == Some(NearMiss::Pooled));
    let unstalled = pooled.filter(|record| record.attempt.stall.is_none());
    let timed = unstalled.filter_map(|record| Some((&record.attempt, record.aftermath.behind?)));
    timed.flat_map(|(attempt, behind)| {
        // No message shows when a stall has to begin to change the pool's order.
        // So the stalls overlap, a quarter of their length apart.
        let earlier = |start: &Duration| start.checked_sub(STALL / 4);
        successors(earlier(&behind.asked_again), earlier)
            .take_while(move |start| *start > behind.released)
            .map(|after| Attempt { stall: Some(Stall { after, length: STALL }), ..attempt.clone() })
    })
}

/// Returns the outages that gave only overlaps, each moved to the first hold.
/// Those in `waiting` stand in for them if no overlap shows, as in a program that prints no lines.
///
/// A server that loses the counter of the tokens gives the first token out again.
/// Only then do two holders have the same one.
pub fn in_first_hold(
    results: &[FaultResult],
    waiting: &[Attempt],
    baseline: &Baseline,
) -> Vec<Attempt> {
    let has_worse = results.iter().any(|it| it.level() > Level::Overlaps);
    if has_worse || baseline.has_unfenced_order || baseline.facts.has_sessions {
        return Vec::new();
    }
    let overlaps = results.iter().filter(|it| it.level() == Level::Overlaps).map(|it| &it.attempt);
    let mut all: Vec<Attempt> = Vec::new();
    for attempt in overlaps.filter(|it| it.hits_servers()).chain(waiting) {
        // The holder has its token after the last answer of its server.
        let moments = moments_of(baseline, &attempt.row).filter(|it| {
            it.kind.state == State::Holding && !it.kind.is_renewal && it.kind.phase == Phase::Coming
        });
        for moment in moments.chain([&attempt.moment]).map(Moment::at_first_step) {
            if all.iter().all(|it| it.moment != moment) {
                all.push(Attempt { moment, ..attempt.clone() });
            }
        }
    }
    all.truncate(MOST_FAULTS);
    all
}

/// Returns the attempts that have led to the smallest overlap.
/// The last one has the moment of a larger fault that has lost data.
///
/// The earlier attempts decide which server a copy uses, and when that server's next tick ends a
/// session.
pub fn in_hold_of_overlap(case: &CaseResults, baseline: &Baseline) -> Option<Vec<Attempt>> {
    let overlap = case.least(Goal::TwoHolders)?;
    let lost = case.least(Goal::LostData)?;
    let planned = overlap.plan.as_ref()?.attempts().iter();
    let begun = planned
        .filter_map(|it| Some((it.began_after?, Attempt { began_after: None, ..it.clone() })));
    let (grants, _) = begun.clone().find(|(_, attempt)| *attempt == overlap.attempt)?;
    let earlier = begun.filter(|(began_after, _)| *began_after < grants);
    let mut all = Vec::from_iter(earlier.map(|(_, attempt)| attempt));
    let moment = Moment { grants, ..lost.attempt.moment.clone() };
    all.push(sized(&lost.attempt.row, overlap.size, &moment, baseline));
    // Each of the two margins may be off by one tolerance.
    let do_margins_differ = || lost.size > overlap.size + 2 * tolerance(lost.size);
    // The search has already tried the last attempt without earlier ones.
    let has_earlier = all.len() > 1;
    (has_earlier && do_margins_differ()).then_some(all)
}

/// Returns the first attempts that differ in more than their moment.
fn distinct_faults<'t>(results: impl Iterator<Item = &'t FaultResult>) -> Vec<&'t Attempt> {
    let mut all: Vec<&Attempt> = Vec::new();
    for FaultResult { attempt, .. } in results {
        if all.iter().all(|it| **it != Attempt { moment: it.moment.clone(), ..attempt.clone() }) {
            all.push(attempt);
        }
    }
    all.truncate(MOST_FAULTS);
    all
}

fn at_all_moments<'a>(
    attempt: &'a Attempt,
    baseline: &'a Baseline,
) -> impl Iterator<Item = Attempt> + 'a {
    let moments =
        moments_of(baseline, &attempt.row).chain(other_renewals_of(baseline, &attempt.row));
    moments.map(|it| Attempt { moment: it.clone(), ..attempt.clone() })
}

/// Returns the outage with ends that meet other phases of the reconnects, and at all moments.
fn retimed(attempt: &Attempt, baseline: &Baseline) -> Vec<Attempt> {
    let least = match attempt.row.sizes {
        Sizes::Between(least, _) => Some(baseline.facts.length(least, baseline.hold)),
        _ => None,
    };
    let shorter = (1..LENGTHS).filter_map(move |step| {
        let size = attempt.size? * (LENGTH_PARTS - step) / LENGTH_PARTS;
        (size >= least?).then(|| Attempt { size: Some(size), ..attempt.clone() })
    });
    // A quorum can keep a request that it has not answered.
    let requests = moments_of(baseline, &attempt.row)
        .filter(|it| it.kind.phase == Phase::Sent && baseline.facts.has(Need::Quorum));
    let unanswered = requests.map(|it| Attempt { moment: it.later_by(TICK), ..attempt.clone() });
    shorter.chain(unanswered).chain(at_all_moments(attempt, baseline)).collect()
}
