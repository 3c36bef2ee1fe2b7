//! Repeats runs with longer work, if the servers have lost a lock whose holder was done before the next one came.

use std::sync::{Mutex, PoisonError};

use fencepost_scenario::scenario::Escape;

use super::runs::{self, Ran, Sought};
use super::tally::Tally;
use crate::judge::ViolationKind;
use crate::scenario::Scenario;
use crate::world::history::History;

/// The number of runs to repeat, those with the narrowest escapes. A run that has lost the reply to a release only
/// looks like one.
const MOST_ESCAPES: usize = 64;

pub struct ShortWork<'s> {
    scenario: &'s Scenario,
    kind: ViolationKind,
    /// The narrowest first. Each scenario repeats its run under its own seed.
    escapes: Mutex<Vec<(Escape, Scenario)>>,
}

impl<'s> ShortWork<'s> {
    pub fn new(scenario: &'s Scenario, kind: Option<ViolationKind>) -> Self {
        // Whatever a user's own check is about, longer work begins to harm it with two holders.
        let kind = kind.unwrap_or(ViolationKind::TwoHolders);
        Self { scenario, kind, escapes: Mutex::default() }
    }

    /// Looks at a run that has passed. `of_run` returns the scenario that repeats it.
    pub fn note(&self, history: &History, of_run: &dyn Fn() -> Option<Scenario>) {
        let Some(escape) = self.scenario.escape(history, self.kind) else { return };
        let Some(scenario) = of_run() else { return };
        let mut escapes = self.escapes.lock().unwrap_or_else(PoisonError::into_inner);
        // Runs end in any order, so the choice among equal escapes must not depend on it.
        let is_before = |it: &(Escape, Scenario)| {
            let order = (&it.0, it.1.seed).cmp(&(&escape, scenario.seed));
            order.then_with(|| it.1.to_toml().cmp(&scenario.to_toml())).is_lt()
        };
        let place = escapes.partition_point(is_before);
        escapes.insert(place, (escape, scenario));
        escapes.dedup_by_key(|it| it.0.work);
        escapes.truncate(MOST_ESCAPES);
    }

    /// Returns the first run that fails with longer work, and would not without its faults.
    #[track_caller]
    pub fn first_failure(&self, sought: Sought<'_>, tally: &Tally<'_>) -> Option<Ran> {
        let escapes = self.escapes.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let longer = Vec::from_iter(escapes.iter().flat_map(|(escape, run)| {
            let all = run.with_longer_work(run.seed, escape).into_iter();
            all.map(move |it| (escape, it.swept_for(sought.kind())))
        }));
        runs::first_among(self.scenario, &longer, tally, |(escape, scenario)| {
            let seed = scenario.seed;
            let ran = runs::quietly(scenario, seed, sought).ok().filter(Ran::has_finding)?;
            let calm = runs::quietly(&scenario.clone().with_faults([]), seed, sought).ok()?;
            (!calm.has_finding()).then(|| (seed, Ok(ran.because(escape.explain(scenario)))))
        })
    }
}
