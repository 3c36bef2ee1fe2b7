//! The second run on the page of a failure: the same seed with a fix.

use fencepost_scenario::fix::Syntax;
use fencepost_scenario::scenario::{Outcome, Scenario};
use fencepost_timeline::explain::Advice;

use crate::parting::Parting;

/// A second run, shown on the same page and time scale as the first.
#[derive(Clone, Debug)]
pub struct Beside {
    /// The second run and its verdict.
    pub outcome: Outcome,
    /// The difference between the two scenarios.
    pub what: String,
    /// Advice on what to look at in the second run.
    pub notice: Option<String>,
    /// The first event in which the runs differ, if they begin equally.
    pub parting: Option<Parting>,
    /// The shell command that repeats the second run.
    pub replay: Option<String>,
}

impl Beside {
    /// Returns the same seed with the recommended fix, if that run shows the fix at work.
    pub fn of(scenario: &Scenario, outcome: &Outcome) -> Option<Self> {
        let Advice { fix, outcome: fixed, .. } = shown_fix(scenario, outcome)?;
        Some(Self {
            what: format!("with {}", fix.code(Syntax::Options)),
            parting: Parting::of(&outcome.run.history, &fixed.run.history),
            outcome: fixed,
            notice: None,
            replay: None,
        })
    }
}

/// A run that only takes another course with the fix would teach nothing.
pub fn shown_fix(scenario: &Scenario, outcome: &Outcome) -> Option<Advice> {
    Advice::of(scenario, outcome)?.ok().filter(|advice| advice.has_acted)
}
