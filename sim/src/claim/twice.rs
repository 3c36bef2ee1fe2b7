//! Runs a seed of the user's own code again, because nothing else keeps that code from differing between two runs.

use fencepost_world::logging;

use super::runs;
use crate::determinism::compare;
use crate::scenario::{Outcome, Recipe, Scenario};

const USUAL_CAUSES: &str = "The usual causes:
  * the order of a `HashMap` or `HashSet`. Use a `BTreeMap` or `BTreeSet`.
  * the real clock or real random numbers, as in a UUID. Use `node.host()` for both.
  * a `static`, or an `Arc` that the runs share. Keep the data in the database.";

/// madsim gives a lock the same hashes, times and random numbers in each run.
const fn can_differ(scenario: &Scenario) -> bool {
    scenario.is_own_sale() || matches!(scenario.lock, Recipe::Own(_)) && !cfg!(madsim)
}

/// # Panics
///
/// Two runs of this seed differ, or it cannot be run.
#[track_caller]
pub fn run(scenario: &Scenario, seed: u64) {
    if can_differ(scenario) {
        repeat(scenario, &muted(scenario, seed));
    }
}

/// # Panics
///
/// Another run differs from this one.
#[track_caller]
pub fn repeat(scenario: &Scenario, first: &Outcome) {
    let seed = first.run.seed;
    if can_differ(scenario)
        && let Some(parting) = compare(&first.run.history, &muted(scenario, seed).run.history)
    {
        let title = scenario.true_title();
        panic!(
            "seed {seed} of \"{title}\" cannot be replayed, because {parting}\n\n{USUAL_CAUSES}"
        );
    }
}

#[track_caller]
fn muted(scenario: &Scenario, seed: u64) -> Outcome {
    match logging::muted(true, || runs::run(scenario, seed)) {
        Ok(outcome) => outcome,
        Err(why) => runs::could_not_be_run(scenario, seed, &why),
    }
}
