//! Decides whether a pass on a real server counts.
//! Its timers can end a lock, and no message shows when they fire.
//!
//! For example, a lock with a lease of 6 s survives cuts of 1, 2, 4 and 8 s, but a pause of 8 s
//! breaks it. The cuts of half a lease or more may have passed by chance, so they get a doubt. This
//! module never adds a failure.

use std::time::Duration;

use fencepost_product::{Act, Row};
use fencepost_search::table::{EVERYDAY, PAUSE};
use fencepost_search::{Sum, is_of_clock};

use super::results::{CaseResults, FaultResult};
use super::runner::RunError;
use super::runs::Runs;
use super::sizes::{grant, until_rival};
use crate::checkers::doubt;
use crate::plan::Attempt;
use crate::time::{TICK, at_tick, size_in_words};

/// The pause beside a clock step has so many lengths, each half of the last one.
const MOST_PROBES: usize = 3;

/// Any fault may have passed by chance if a pause of the same size breaks the lock.
pub fn doubt_beyond_real_timeout(
    runs: &mut Runs<'_>,
    rows: &[Row],
    sizes: &[Duration],
) -> Result<(), RunError> {
    let row = &rows[0];
    let baseline = &**runs.baseline;
    let has_passed = runs.case.results.iter().all(|it| it.kinds.is_empty());
    let may_be_chance = has_passed && baseline.locks_on_real_server() && row.act != Act::Pause;
    if !may_be_chance || is_of_clock(row.act) && ignores_clocks(runs, rows, sizes)? {
        return Ok(());
    }
    let mut least = None;
    for &size in sizes.iter().rev().filter(|it| **it > EVERYDAY) {
        if !probe(runs, until_rival(&PAUSE, size, baseline))?.iter().any(|it| it.has_failed) {
            break;
        }
        least = Some(size);
    }
    let Some(least) = least else { return Ok(()) };
    let cause = format!(
        "A pause of {} breaks the lock, and fencepost cannot aim `{}` at the timers of a real server.",
        size_in_words(least),
        row.name
    );
    // Half of a lease may be gone when a fault begins.
    let least = baseline.real_lease.map_or(least, |it| least.min(it / 2));
    for result in runs.case.results.iter_mut().filter(|it| it.size >= least) {
        result.doubt = Some(doubt(
            cause.clone(),
            "Ask `fencepost check`, or give the lock a longer time-out.",
        ));
    }
    Ok(())
}

/// Whether the lock survives the largest step of each clock, although its holder then uses up most
/// of the lease. Each timer that watches the lease fires during that time.
fn ignores_clocks(runs: &mut Runs<'_>, rows: &[Row], sizes: &[Duration]) -> Result<bool, RunError> {
    let baseline = &**runs.baseline;
    let (Some(lease), Some(&size)) = (baseline.real_lease, sizes.last()) else { return Ok(false) };
    let has_passed = |results: &[FaultResult]| {
        !results.is_empty() && results.iter().all(|it| it.kinds.is_empty() && it.doubt.is_none())
    };
    let slowed = |row: &Row, size, pause| {
        let slow = Sum { pause: at_tick(pause), ..Sum::default() };
        Some(Attempt { slow, ..Attempt::new(row, Some(size), grant(row, baseline)?) })
    };
    // The last quarter is a safety margin, so that the pause alone does not end the lease.
    let mut pause = lease.saturating_sub(baseline.silence) * 3 / 4;
    for _ in 0..MOST_PROBES {
        let clock_steps = rows.iter().filter_map(|it| slowed(it, size, pause)).collect();
        if has_passed(&probe(runs, clock_steps)?) {
            return Ok(true);
        }
        // A server may grant more than it promises, so the measured lease can be too long.
        // The pause then fails alone. If it passes alone, a clock step is to blame.
        // An attempt needs a row, and a step of one tick changes nothing.
        let pause_alone = Vec::from_iter(slowed(&rows[0], TICK, pause));
        if has_passed(&probe(runs, pause_alone)?) {
            break;
        }
        pause /= 2;
    }
    Ok(false)
}

/// Makes attempts whose faults are not the user's, so their results are no part of the answer.
fn probe(runs: &mut Runs<'_>, attempts: Vec<Attempt>) -> Result<Vec<FaultResult>, RunError> {
    let case = CaseResults { name: runs.case.name, ..CaseResults::default() };
    let mut own = Runs { case, is_whole: false, ..*runs };
    own.make(attempts)?;
    runs.case.runs += own.case.runs;
    Ok(own.case.results)
}
