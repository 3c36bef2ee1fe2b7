//! Tries the sizes of a fault that has a margin.

use std::time::Duration;

use fencepost_product::{Act, Row, Target};
use fencepost_search::table::EVERYDAY;
use fencepost_search::{Goal, Phase, State, is_of_clock, ladder, narrow, tolerance};

use super::attempt::{Arrival, Attempt, Until};
use super::habits::Habits;
use super::moment::Moment;
use super::runs::{Part, Runs, Tried};
use super::{races, timers};
use crate::check::parts::millis;
use crate::judge::Level;
use crate::trial::bounds::{Expiry, LONGEST_LEASE};
use crate::trial::{TrialError, clocks};

/// Clients of HTTP and of databases mostly give up within this time.
const TIMEOUTS: Duration = Duration::from_secs(60);

/// The search goes below a margin at so many moments, one after the other.
const MOST_DESCENTS: usize = 3;

impl Part {
    pub fn least(&self, goal: Goal) -> Option<&Tried> {
        self.tried.iter().filter(|it| it.shows(goal)).min_by_key(|it| it.size)
    }
}

/// Goes up through the sizes, each at all moments. For a whole answer, it then finds the margins.
pub fn search(
    runs: &mut Runs<'_>,
    rows: &[Row],
    limit: Option<Duration>,
) -> Result<(), TrialError> {
    let habits = &**runs.habits;
    let most = match limit {
        Some(limit) if !runs.is_whole => limit,
        _ => reach(&rows[0], habits).max(limit.unwrap_or_default()),
    };
    let mut sizes = ladder(rows, most);
    sizes.extend(limit.into_iter().chain([EVERYDAY.min(most)]));
    sizes.retain(|size| !size.is_zero());
    sizes.sort();
    sizes.dedup();
    for &size in &sizes {
        let lost = runs.part.least(Goal::LostData).map(|it| it.size);
        let has_failed = !runs.is_whole
            && runs
                .part
                .tried
                .iter()
                .any(|it| it.level() >= Level::GetsStuck && it.fails(runs.settings));
        if has_failed || lost.is_some_and(|it| it <= size) {
            break;
        }
        runs.make(everywhere(rows, size, habits))?;
        let has_only_overlaps =
            runs.part.tried.iter().map(Tried::level).max() == Some(Level::Overlaps);
        if has_only_overlaps && habits.has_unfenced_order {
            runs.make(at_other_renewals(rows, size, habits))?;
        }
        if size == EVERYDAY.min(most)
            && (most > EVERYDAY || runs.part.least(Goal::TwoHolders).is_some())
        {
            let unseen =
                (limit.is_none() && habits.expiry == Expiry::Unknown).then_some(LONGEST_LEASE);
            runs.make(until_rival(&rows[0], unseen.unwrap_or(most), habits))?;
        }
    }
    runs.part.reach = most;
    timers::doubt_beyond_real_timeout(runs, rows, &sizes)?;
    if runs.is_whole {
        // A smaller size keeps the stop of the attempt that has failed.
        runs.may_stall = false;
        descend(runs, rows, Goal::TwoHolders)?;
        descend(runs, rows, Goal::LostData)?;
    }
    Ok(())
}

/// Returns the size up to which a margin is searched.
pub fn reach(row: &Row, habits: &Habits) -> Duration {
    match (habits.expiry, row.act) {
        (Expiry::After(_), Act::Pause | Act::Cut) => habits.expiry.until_taken(),
        (Expiry::After(_), _) => habits.expiry.until_taken().max(TIMEOUTS),
        _ => TIMEOUTS,
    }
}

/// Returns the attempts that last until a rival has the lock. They find a margin in one step.
pub fn until_rival(row: &Row, most: Duration, habits: &Habits) -> Vec<Attempt> {
    let is_likely = |it: &Moment| {
        let is_look = !habits.uses_shop
            && habits.writes.is_none()
            && it.kind.phase == Phase::Coming
            && it.kind.state == State::Holding;
        it.is_before_write()
            || is_look
            || it.kind.is_renewal && it.kind.phase == Phase::BeforeSending
    };
    let all = everywhere(&[*row], most, habits).into_iter();
    let all = all.filter(|it| {
        (row.act == Act::Pause
            || row.act == Act::LateWrite && it.moment.kind.request.statement.is_none())
            && is_likely(&it.moment)
    });
    all.flat_map(|it| {
        [Until::RivalWorks, Until::RivalIsDone].map(|until| Attempt { until, ..it.clone() })
    })
    .collect()
}

pub fn everywhere(rows: &[Row], size: Duration, habits: &Habits) -> Vec<Attempt> {
    let mut all = Vec::new();
    for row in rows {
        // fencepost does not see the user's database, so only a pause can make a write late.
        let is_unseen = row.act == Act::LateWrite && !habits.uses_shop && habits.writes.is_none();
        let row = &if is_unseen { Row { act: Act::Pause, ..*row } } else { *row };
        let moments = habits.moments_of(row).filter(|it| {
            !is_unseen
                || it.is_after_release
                || it.kind.phase == Phase::Start && it.delay == habits.writes_after
        });
        all.extend(moments.map(|moment| sized(row, size, moment, habits)));
        all.extend(timers::at_earlier_timer(row, size, habits));
        // TCP can delay a request for twice as long as the cut lasts.
        let outlasts =
            matches!(habits.expiry, Expiry::After(lease) if 2 * size + habits.hold > lease);
        if row.act == Act::Cut && outlasts && !habits.facts.has_sessions {
            all.extend(habits.moments_of(row).filter(|it| it.is_release).map(|it| Attempt {
                new_rival: Some(Arrival::OutOfStep),
                ..Attempt::new(row, Some(size), it)
            }));
        }
        // A statement takes no virtual time. Two of them overlap inside the server only while it is stalled.
        if row.act == Act::LateWrite && size <= EVERYDAY && habits.writes.is_some() {
            let slow = Row { act: Act::SlowDisk, target: Target::Master, ..*row };
            let writes = habits.moments_of(row).filter(|it| it.kind.request.statement.is_some());
            all.extend(writes.map(|moment| Attempt::new(&slow, Some(size), moment)));
            all.extend(races::attempts(row, size, habits));
        }
    }
    all
}

fn at_other_renewals(rows: &[Row], size: Duration, habits: &Habits) -> Vec<Attempt> {
    let of_row = |row| habits.other_renewals_of(row).map(move |it| sized(row, size, it, habits));
    rows.iter().flat_map(of_row).collect()
}

pub fn sized(row: &Row, size: Duration, moment: &Moment, habits: &Habits) -> Attempt {
    let attempt = Attempt::new(row, Some(size), moment);
    if is_of_clock(row.act) { clock_step(attempt, size, habits) } else { attempt }
}

/// A short hold is over before a rival asks again. So the holder stops for a part of the step, which uses up the same lease.
fn clock_step(mut attempt: Attempt, size: Duration, habits: &Habits) -> Attempt {
    if size + habits.hold >= habits.expiry.enough() / 2 {
        let stop = clocks::stop(habits.expiry).saturating_sub(habits.hold).min(size / 2);
        attempt.slow.pause = Duration::from_millis(millis(stop));
        attempt.size = Some(size - attempt.slow.pause);
    }
    attempt
}

/// Bisects at the moment with the smallest fault, and then tries a smaller size at all moments.
fn descend(runs: &mut Runs<'_>, rows: &[Row], goal: Goal) -> Result<(), TrialError> {
    let habits = &**runs.habits;
    let at_all_moments = |size| {
        let mut all = everywhere(rows, size, habits);
        if goal == Goal::LostData {
            all.extend(at_other_renewals(rows, size, habits));
        }
        all
    };
    let mut bisected = Vec::new();
    loop {
        // A moment that fails only in some holds can pass in a run of its own. Another one then has its turn.
        let failed = runs.part.tried.iter().filter(|it| it.shows(goal));
        let least = failed.min_by_key(|it| (it.size, bisected.contains(&it.attempt.moment)));
        let Some(Tried { attempt, size, .. }) = least.cloned() else { return Ok(()) };
        let two = runs.part.least(Goal::TwoHolders).map(|it| it.size);
        if goal == Goal::LostData
            && two.is_some_and(|two| two.abs_diff(size) <= 2 * tolerance(size))
        {
            return Ok(());
        }
        // The margin still falls, so the failure needs the attempts before it.
        if bisected.len() == MOST_DESCENTS {
            return bisect(runs, goal, None, size, at_all_moments);
        }
        bisected.push(attempt.moment.clone());
        let survived = runs.part.tried.iter().filter(|it| {
            it.size < size && it.attempt.moment == attempt.moment && it.attempt.row == attempt.row
        });
        let survived = survived.map(|it| it.size).max().filter(|_| attempt.until == Until::Size);
        bisect(runs, goal, survived, size, |size| {
            let smaller = sized(&attempt.row, size, &attempt.moment, habits);
            vec![Attempt {
                new_rival: attempt.new_rival,
                stalls_after: attempt.stalls_after,
                ..smaller
            }]
        })?;
        let least = runs.part.least(goal).map_or(size, |it| it.size);
        let below = Duration::from_millis(millis(least - least / 20));
        if below > tolerance(below) {
            runs.make(at_all_moments(below))?;
        }
        if runs.part.least(goal).is_none_or(|it| it.size == least) {
            // A failure that does not come alone has not been bisected yet.
            let is_rough = least == size
                && attempt.until == Until::Size
                && !runs.alone(attempt, None)?.is_some_and(|it| it.shows(goal));
            return if is_rough {
                bisect(runs, goal, Some(below), size, at_all_moments)
            } else {
                Ok(())
            };
        }
    }
}

fn bisect(
    runs: &mut Runs<'_>,
    goal: Goal,
    survived: Option<Duration>,
    broke: Duration,
    attempts: impl Fn(Duration) -> Vec<Attempt>,
) -> Result<(), TrialError> {
    let mut failure = Ok(());
    narrow(survived, broke, |size| {
        let (size, before) = (Duration::from_millis(millis(size)), runs.part.tried.len());
        if failure.is_ok() && !size.is_zero() {
            failure = runs.make(attempts(size));
        }
        runs.part.tried[before..].iter().any(|it| it.shows(goal))
    });
    failure
}
