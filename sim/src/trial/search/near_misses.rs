//! Varies the attempts of a case that have nearly done harm. One run has only one order of the copies' timers.

use std::iter::successors;

use fencepost_product::{Need, Sizes};
use fencepost_search::Phase;

use super::active::{Luck, Made};
use super::attempt::{Attempt, STALL};
use super::habits::Habits;
use super::runs::Tried;
use crate::judge::Level;
use crate::trial::supervised::TICK;

/// So many faults of a case are varied.
const MOST_FAULTS: usize = 3;

/// An outage gets so many lengths, each a fiftieth shorter than the last one.
const LENGTHS: u32 = 8;

pub fn attempts(tried: &[Tried], habits: &Habits) -> Vec<Attempt> {
    let all: Vec<Attempt> = match tried.iter().map(Tried::level).max() {
        // Nothing protects the data, so some moment may lose it.
        Some(Level::Overlaps) if habits.has_unfenced_order => {
            let overlaps = faults(tried.iter().filter(|it| it.level() == Level::Overlaps));
            overlaps.into_iter().flat_map(|it| moved(it, habits)).collect()
        }
        Some(Level::NotJudged) => {
            let lucky =
                faults(tried.iter().filter(|it| it.lacked_rival && it.attempt.hits_servers()));
            lucky.into_iter().flat_map(|it| retimed(it, habits)).collect()
        }
        _ => Vec::new(),
    };
    let mut new = Vec::new();
    for attempt in all {
        if !new.contains(&attempt) && tried.iter().all(|it| it.attempt != attempt) {
            new.push(attempt);
        }
    }
    new
}

/// Returns the attempts that only the order of a pool has kept harmless, with stops that cover the time from the release
/// until the next request.
pub fn stalled<'a>(
    made: &'a [Made],
    attempts: &'a [Attempt],
) -> impl Iterator<Item = Attempt> + 'a {
    let pooled = made.iter().filter(|it| it.luck == Some(Luck::Pooled));
    let pooled = pooled.filter_map(|it| Some((&attempts[it.attempt], it.behind?)));
    pooled.filter(|it| it.0.stalls_after.is_none()).flat_map(|(attempt, [released, asked])| {
        successors(asked.checked_sub(STALL / 4), |it| it.checked_sub(STALL / 4))
            .take_while(move |it| *it > released)
            .map(|it| Attempt { stalls_after: Some(it), ..attempt.clone() })
    })
}

/// Returns the first attempts that differ in more than their moment.
fn faults<'t>(tried: impl Iterator<Item = &'t Tried>) -> Vec<&'t Attempt> {
    let mut all: Vec<&Attempt> = Vec::new();
    for Tried { attempt, .. } in tried {
        if all.iter().all(|it| **it != Attempt { moment: it.moment.clone(), ..attempt.clone() }) {
            all.push(attempt);
        }
    }
    all.truncate(MOST_FAULTS);
    all
}

fn moved<'a>(attempt: &'a Attempt, habits: &'a Habits) -> impl Iterator<Item = Attempt> + 'a {
    let moments = habits.moments_of(&attempt.row).chain(habits.other_renewals_of(&attempt.row));
    moments.map(|it| Attempt { moment: it.clone(), ..attempt.clone() })
}

/// Returns the outage with ends that meet other phases of the reconnects, and at all moments.
fn retimed(attempt: &Attempt, habits: &Habits) -> Vec<Attempt> {
    let least = match attempt.row.sizes {
        Sizes::Between(least, _) => Some(habits.facts.length(least, habits.hold)),
        _ => None,
    };
    let shorter = (1..LENGTHS).filter_map(move |step| {
        let size = attempt.size? * (50 - step) / 50;
        (size >= least?).then(|| Attempt { size: Some(size), ..attempt.clone() })
    });
    // A quorum can keep a request that it has not answered.
    let requests = habits
        .moments_of(&attempt.row)
        .filter(|it| it.kind.phase == Phase::Sent && habits.facts.has(Need::Quorum));
    let unanswered = requests.map(|it| Attempt { moment: it.later_by(TICK), ..attempt.clone() });
    shorter.chain(unanswered).chain(moved(attempt, habits)).collect()
}
