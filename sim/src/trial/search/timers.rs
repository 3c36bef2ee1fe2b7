//! Aims a fault at the timers of a real server. Such a timer can end a lock, and no message shows when it fires.

use std::time::Duration;

use fencepost_product::{Act, Row, Target};
use fencepost_search::table::{EVERYDAY, PAUSE};
use fencepost_search::{Phase, Sum, is_of_clock};

use super::attempt::{Arrival, Attempt, seconds};
use super::habits::Habits;
use super::moment::Moment;
use super::runs::{Part, Runs, Tried};
use super::sizes::until_rival;
use crate::trial::TrialError;
use crate::trial::doubts::doubt;
use crate::trial::supervised::at_tick;

/// Returns a step of the server's clock just before the timer of an earlier hold fires.
///
/// PostgreSQL does not cancel that timer, and looks at its clock only then. The copy has to hold the lock again by that time.
pub fn at_earlier_timer(row: &Row, size: Duration, habits: &Habits) -> Option<Attempt> {
    let is_of_server = is_of_clock(row.act) && row.target == Target::Master;
    // The session of a killed rival would keep the lock from the new one.
    let lease = habits
        .real_lease
        .filter(|_| is_of_server && size > EVERYDAY && !habits.may_have_sessions())?;
    let moment = grant(row, habits)?.later_by(at_tick(lease - habits.hold.min(lease) / 6));
    Some(Attempt { new_rival: Some(Arrival::AtFault), ..Attempt::new(row, Some(size), &moment) })
}

fn grant<'h>(row: &'h Row, habits: &'h Habits) -> Option<&'h Moment> {
    habits.moments_of(row).find(|it| it.kind.phase == Phase::Start && it.delay.is_zero())
}

/// Any fault may have had luck if a pause of the same size breaks the lock.
pub fn doubt_beyond_real_timeout(
    runs: &mut Runs<'_>,
    rows: &[Row],
    sizes: &[Duration],
) -> Result<(), TrialError> {
    let (row, habits) = (&rows[0], &**runs.habits);
    let has_passed = runs.part.tried.iter().all(|it| it.kinds.is_empty());
    if !(has_passed && habits.locks_on_real_server())
        || row.act == Act::Pause
        || is_of_clock(row.act) && ignores_clocks(runs, rows, sizes)?
    {
        return Ok(());
    }
    let mut least = None;
    for &size in sizes.iter().rev().filter(|it| **it > EVERYDAY) {
        if !probe(runs, until_rival(&PAUSE, size, habits))?.iter().any(|it| it.fails(runs.settings))
        {
            break;
        }
        least = Some(size);
    }
    let Some(least) = least else { return Ok(()) };
    let cause = format!(
        "A pause of {} breaks the lock, and fencepost cannot aim `{}` at the timers of a real server.",
        seconds(least),
        row.name
    );
    // Half of a lease may be gone when a fault begins.
    let least = habits.real_lease.map_or(least, |it| least.min(it / 2));
    for tried in runs.part.tried.iter_mut().filter(|it| it.size >= least) {
        tried.doubt = Some(doubt(
            cause.clone(),
            "Ask `fencepost check`, or give the lock a longer time-out.",
        ));
    }
    Ok(())
}

/// Whether the lock survives the largest step of each clock, although its holder then uses up most of the lease.
/// Each timer that watches the lease fires during that time.
fn ignores_clocks(
    runs: &mut Runs<'_>,
    rows: &[Row],
    sizes: &[Duration],
) -> Result<bool, TrialError> {
    let habits = &**runs.habits;
    let (Some(lease), Some(&size)) = (habits.real_lease, sizes.last()) else { return Ok(false) };
    let pause = at_tick(lease.saturating_sub(habits.silence) * 3 / 4);
    let slowed = |row| {
        let slow = Sum { pause, ..Sum::default() };
        Some(Attempt { slow, ..Attempt::new(row, Some(size), grant(row, habits)?) })
    };
    let tried = probe(runs, rows.iter().filter_map(slowed).collect())?;
    Ok(!tried.is_empty() && tried.iter().all(|it| it.kinds.is_empty() && it.doubt.is_none()))
}

/// Makes attempts whose faults are not the user's, so their results are no part of the answer.
fn probe(runs: &mut Runs<'_>, attempts: Vec<Attempt>) -> Result<Vec<Tried>, TrialError> {
    let part = Part { name: runs.part.name, ..Part::default() };
    let mut own = Runs { part, is_whole: false, ..*runs };
    own.make(attempts)?;
    runs.part.runs += own.part.runs;
    Ok(own.part.tried)
}
