//! The story and the explanation of a run, for the violation that a claim is about.

use fencepost_timeline::explain::Explanation;
use fencepost_timeline::story::{Story, about};

use crate::judge::ViolationKind;
use crate::scenario::{Outcome, Scenario};

/// Returns the name of a violation for a sentence. A user's check is named after what it checks.
pub fn name(scenario: &Scenario, kind: ViolationKind) -> String {
    if scenario.is_own_sale() { format!("failure of `{kind}`") } else { kind.to_string() }
}

/// Returns the steps under a line with the title and the seed. Without a kind, they lead to the worst violation.
pub fn with_title(scenario: &Scenario, outcome: &Outcome, kind: Option<ViolationKind>) -> String {
    let failed = kind.or_else(|| Some(outcome.verdict.violations.first()?.kind));
    let needed = failed.and_then(|it| scenario.with_needed_requests(outcome, it));
    let outcome = needed.as_ref().map_or(outcome, |it| &it.1);
    let steps = Story::of(&about(outcome, kind), scenario.fencing()).steps;
    let lines = steps.iter().map(|step| format!("{:>8}  {}\n", step.at.to_string(), step.text));
    format!("{}, seed {}\n\n{}", scenario.title, outcome.run.seed, String::from_iter(lines))
}

/// Returns the same steps with their requests and replies, and the cause.
pub fn explained(scenario: &Scenario, outcome: &Outcome, kind: Option<ViolationKind>) -> String {
    Explanation::of(scenario, &about(outcome, kind)).for_rust().text()
}
