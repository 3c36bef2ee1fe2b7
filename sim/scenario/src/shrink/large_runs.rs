//! Limits the shrinking of a user's own sale.
//!
//! Its stock and its clients are the user's code, so its runs may stay large. For example, a ticket that is sold twice may
//! come last of 5,000. Hundreds of such runs would keep a failing test silent for many minutes.

use std::cell::Cell;

use crate::own::sale::requests;
use crate::scenario::Outcome;

/// A run with more requests takes a second or longer in a test build.
const LARGE: usize = 2_000;

/// That is enough to leave faults out, or to halve the requests until a run is small.
const MOST: u32 = 16;

#[derive(Clone, Default)]
pub struct LargeRuns(Cell<u32>);

impl LargeRuns {
    /// Makes a run, unless too many have been large.
    pub fn within_limit(&self, run: impl FnOnce() -> Option<Outcome>) -> Option<Outcome> {
        let outcome = (self.0.get() < MOST).then(run)??;
        let history = &outcome.run.history;
        if history.is_own_sale() && requests::all(history).len() > LARGE {
            self.0.set(self.0.get() + 1);
        }
        Some(outcome)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::own::Node;
    use crate::scenario::Scenario;

    #[test]
    fn only_large_runs_use_up_the_limit() {
        for (clients, made) in [(1, MOST + 1), (8, MOST)] {
            let sale = Scenario::redis()
                .with_clients(clients, async |_: Node| Ok(()))
                .with_check("books", async |_: Node| Ok(()))
                .with_faults([]);
            let (outcome, large_runs) = (sale.run(0).unwrap(), LargeRuns::default());
            let runs = (0..=MOST).filter_map(|_| large_runs.within_limit(|| Some(outcome.clone())));
            assert_eq!(runs.count(), made as usize, "{clients}");
        }
    }
}
