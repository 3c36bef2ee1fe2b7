//! The clocks of `std` in a user's own lock.
//!
//! madsim has one clock for all nodes, and it can only go forward. So no fault can reach `SystemTime::now()`.
//! A run can still show that a lock reads it: the lock sends other bytes if that clock starts at another date.

use std::time::Duration;

use fencepost_faults::Action;

use super::{Recipe, Scenario};
use crate::world::{FaultOutcome, logging};

/// More than a year, and no whole number of any usual unit.
const OTHER_DATE: Duration = Duration::new(34_567_891, 234_567_891);

const ADVICE: &str =
    "Read `node.host().wall()` in the test, or `node.host().mono()` for an `Instant`";

impl Scenario {
    /// Whether one of these faults changes the clock of a client with the user's own lock.
    #[doc(hidden)]
    pub fn sets_own_clock(&self, faults: &[FaultOutcome]) -> bool {
        let is_of_client = |it: &FaultOutcome| matches!(&it.fault.action, Action::ClockJump { node, .. } | Action::ClockDrift { node, .. } if self.client_names().contains(node));
        matches!(self.lock, Recipe::Own(_)) && faults.iter().any(is_of_client)
    }

    /// Returns why a test that changes the clocks of the user's own lock proves nothing, if the run of this seed
    /// depends on `SystemTime::now()`.
    #[doc(hidden)]
    pub fn why_clocks_are_untested(&self, seed: u64) -> Option<String> {
        let digest = |ahead| {
            let run = || {
                let (mut world, _) = self.world(seed)?;
                world.set_std_clock_ahead(ahead);
                Ok(world.run(self.current_duration())?.history.digest())
            };
            logging::muted(true, || self.attempt(seed, run)).ok()
        };
        let usual = digest(Duration::ZERO);
        // A lock that no seed repeats differs in any case.
        (usual != digest(OTHER_DATE) && usual == digest(Duration::ZERO)).then(|| {
            format!(
                "it has not tested the clients' clocks. Your lock reads `SystemTime::now()`, which no fault can \
                 change under madsim. {ADVICE}, or leave the clock faults out"
            )
        })
    }
}
