//! The costs of one lock, for reports about that lock.

use fencepost_scenario::scenario::{Failure, Scenario};
use rayon::ThreadPool;

use super::{Crash, Load, crash, load};
use crate::compare::column::Clients;
use crate::compare::rows::Row;

/// The crashes that the time until another client has the lock is measured with.
const CRASHES: u64 = 5;

fn row(scenario: &Scenario) -> Row {
    Row { name: "lock", title: "lock", scenario: scenario.clone() }
}

/// Returns the costs of a lock for one client.
pub fn load_cost(scenario: &Scenario, pool: &ThreadPool) -> Result<Load, Failure> {
    load(&row(scenario), Clients::One, &(0..1), pool)
}

/// Returns for how long a crashed holder blocks the lock.
pub fn crash_cost(scenario: &Scenario, pool: &ThreadPool) -> Result<Option<Crash>, Failure> {
    crash(&row(scenario), &(0..CRASHES), pool)
}
