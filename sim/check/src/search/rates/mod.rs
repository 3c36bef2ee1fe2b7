//! Counts how often random faults of each kind break a lock. The rates describe the drawn faults as much as the lock.

mod measure;
pub(crate) mod table;
mod trouble;
mod worst;

use fencepost_explore::hunt::HuntError;
use fencepost_scenario::scenario::Scenario;

pub use self::measure::{TroubleReport, measure};
pub use self::trouble::{MOST_FAULTS, Trouble};
pub use self::worst::Worst;

/// Describes the run that shows best how the lock fails.
pub fn worst(troubles: &[TroubleReport], scenario: &Scenario) -> Result<Option<Worst>, HuntError> {
    // The mix explains less than its parts.
    let worst = troubles.iter().filter_map(|it| Some((it.kind, it.worst_seed?, it))).min_by_key(
        |(kind, _, it)| (*kind == Trouble::Mixed, u64::MAX - it.harmful, u64::MAX - it.violating),
    );
    match worst.and_then(|(kind, seed, _)| Some((kind, kind.apply(scenario)?, seed))) {
        Some((kind, scenario, seed)) => Ok(worst::describe(kind, &scenario, seed)?),
        None => Ok(None),
    }
}

/// Returns the number of seeds for each kind of trouble. Two cores run them within ten seconds.
pub fn usual_seeds(scenario: &Scenario) -> u64 {
    // Several servers talk to each other all the time, so their runs take longer.
    let servers = scenario.backend.as_ref().map_or(0, |backend| backend.server_names().len());
    let seeds = if servers > 1 { 100 } else { 400 };
    let seconds = scenario.duration.as_secs().max(60);
    // With fewer than 20 runs, a rate of zero says little. Runs of hours take too long for that many.
    let least = if seconds <= 1_200 { 20 } else { 2 };
    (seeds * 60 / seconds).max(least)
}
