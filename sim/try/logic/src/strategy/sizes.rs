//! Lists the attempts for one size of a fault that has a margin.
//!
//! For example, a late write of 1 s gives an attempt before each kind of write. On a real database,
//! it also gives a slow disk and races of two copies. fencepost cannot delay a write that it does
//! not see, so a pause at the end of the hold stands for that.

use std::time::Duration;

use fencepost_product::{Act, Row, Target};
use fencepost_search::table::EVERYDAY;
use fencepost_search::words::millis;
use fencepost_search::{Phase, State, is_of_clock};

use super::races;
use super::relevance::{moments_of, other_renewals_of};
use crate::lease::Expiry;
use crate::plan::{Arrival, Attempt, Baseline, Moment, Until};
use crate::time::at_tick;

/// Clients of HTTP and of databases mostly give up within this time.
const TIMEOUTS: Duration = Duration::from_secs(60);

/// Returns the size up to which a margin is searched.
pub fn reach(row: &Row, baseline: &Baseline) -> Duration {
    match (baseline.expiry, row.act) {
        (Expiry::After(_), Act::Pause | Act::Cut) => baseline.expiry.until_taken(),
        (Expiry::After(_), _) => baseline.expiry.until_taken().max(TIMEOUTS),
        _ => TIMEOUTS,
    }
}

/// Returns the attempts that last until a rival has the lock. They find a margin in one step.
pub fn until_rival(row: &Row, most: Duration, baseline: &Baseline) -> Vec<Attempt> {
    let is_data_unseen = !baseline.uses_shop && baseline.writes.is_none();
    let is_likely = |moment: &Moment| {
        let kind = &moment.kind;
        let is_look_at_lock =
            is_data_unseen && kind.phase == Phase::Coming && kind.state == State::Holding;
        let is_before_renewal = kind.is_renewal && kind.phase == Phase::BeforeSending;
        moment.is_before_write() || is_look_at_lock || is_before_renewal
    };
    let can_wait = |moment: &Moment| match row.act {
        Act::Pause => true,
        Act::LateWrite => moment.kind.request.statement.is_none(),
        _ => false,
    };
    let with_each_end = |attempt: Attempt| {
        [Until::RivalWorks, Until::RivalIsDone].map(|until| Attempt { until, ..attempt.clone() })
    };
    let mut all = everywhere(&[*row], most, baseline);
    all.retain(|it| can_wait(&it.moment) && is_likely(&it.moment));
    // A rival works on other items at once. It can repeat this one only when its key has expired.
    let beyond_keys =
        baseline.longest_expiry.filter(|_| row.act == Act::Pause).into_iter().flat_map(|expiry| {
            let uses = moments_of(baseline, row).filter(|it| it.kind.request.is_of_file);
            uses.map(move |it| {
                Attempt::new(row, Some(expiry + baseline.time_for_rivals()), it)
                    .with_rival(Arrival::AfterExpiry)
            })
        });
    all.into_iter().flat_map(with_each_end).chain(beyond_keys).collect()
}

/// Returns the attempts of this size at all moments that matter to the rows.
pub fn everywhere(rows: &[Row], size: Duration, baseline: &Baseline) -> Vec<Attempt> {
    let mut all = Vec::new();
    for row in rows {
        // fencepost does not see the user's database, so only a pause can make a write late.
        let is_late_write = row.act == Act::LateWrite;
        let is_unseen = is_late_write && !baseline.uses_shop && baseline.writes.is_none();
        let is_of_file = is_late_write && baseline.writes_only_files();
        let row = &if is_unseen || is_of_file { Row { act: Act::Pause, ..*row } } else { *row };
        let moments = moments_of(baseline, row).filter(|moment| {
            let is_end_of_hold =
                moment.kind.phase == Phase::Start && moment.delay == baseline.writes_after;
            !is_unseen || moment.is_after_release || is_end_of_hold
        });
        all.extend(moments.map(|moment| sized(row, size, moment, baseline)));
        all.extend(at_earlier_timer(row, size, baseline));
        // TCP can delay a request for twice as long as the cut lasts.
        let outlasts_lease =
            matches!(baseline.expiry, Expiry::After(lease) if 2 * size + baseline.hold > lease);
        if row.act == Act::Cut && outlasts_lease && !baseline.facts.has_sessions {
            all.extend(moments_of(baseline, row).filter(|it| it.is_release).map(|it| Attempt {
                new_rival: Some(Arrival::OutOfStep),
                between_requests: true,
                ..Attempt::new(row, Some(size), it)
            }));
        }
        let is_short_late_write = is_late_write && size <= EVERYDAY;
        // A statement takes no virtual time.
        // Two of them overlap inside the server only while it is stalled.
        if is_short_late_write && baseline.writes.is_some() {
            let slow = Row { act: Act::SlowDisk, target: Target::Master, ..*row };
            let writes = moments_of(baseline, row)
                .filter(|it| it.kind.request.statement.is_some() && !is_of_file);
            all.extend(writes.map(|moment| Attempt::new(&slow, Some(size), moment)));
            all.extend(races::attempts(row, size, baseline));
        }
    }
    all
}

pub fn at_other_renewals(rows: &[Row], size: Duration, baseline: &Baseline) -> Vec<Attempt> {
    let of_row =
        |row| other_renewals_of(baseline, row).map(move |it| sized(row, size, it, baseline));
    rows.iter().flat_map(of_row).collect()
}

pub fn sized(row: &Row, size: Duration, moment: &Moment, baseline: &Baseline) -> Attempt {
    let attempt = Attempt::new(row, Some(size), moment);
    if is_of_clock(row.act) { clock_step(attempt, size, baseline) } else { attempt }
}

/// A short hold is over before a rival asks again.
/// So the holder pauses for a part of the step, which uses up the same lease.
fn clock_step(mut attempt: Attempt, size: Duration, baseline: &Baseline) -> Attempt {
    // Half of a lease may be gone when a fault begins. So a step matters from the other half on.
    if size + baseline.hold >= baseline.expiry.enough() / 2 {
        // At least half of the size stays a step of the clock.
        let pause = baseline.expiry.short_stop().saturating_sub(baseline.hold).min(size / 2);
        attempt.slow.pause = Duration::from_millis(millis(pause));
        attempt.size = Some(size - attempt.slow.pause);
    }
    attempt
}

/// Returns a step of the server's clock just before the timer of an earlier hold fires.
///
/// PostgreSQL does not cancel that timer, and looks at its clock only then.
/// The copy has to hold the lock again by that time.
fn at_earlier_timer(row: &Row, size: Duration, baseline: &Baseline) -> Option<Attempt> {
    let is_of_server = is_of_clock(row.act) && row.target == Target::Master;
    let lease = baseline.real_lease?;
    // The session of a killed rival would keep the lock from the new one.
    if !is_of_server || size <= EVERYDAY || baseline.may_have_sessions() {
        return None;
    }
    // A sixth of a hold is a rough choice for "just before".
    let moment = grant(row, baseline)?.later_by(at_tick(lease - baseline.hold.min(lease) / 6));
    Some(Attempt::new(row, Some(size), &moment).with_rival(Arrival::AtFault))
}

pub fn grant<'h>(row: &'h Row, baseline: &'h Baseline) -> Option<&'h Moment> {
    moments_of(baseline, row).find(|it| it.kind.phase == Phase::Start && it.delay.is_zero())
}
