//! A run in the steps that the lab shows.

use fencepost_models::note::Note;
use fencepost_timeline::story::Story;

use crate::judge::{Level, ViolationKind};
use crate::scenario::{Outcome, Scenario};

/// Returns the steps under a line with the title and the seed.
pub fn with_title(scenario: &Scenario, outcome: &Outcome, kind: Option<ViolationKind>) -> String {
    format!("{}, seed {}\n\n{}", scenario.title, outcome.run.seed, story(scenario, outcome, kind))
}

/// Returns a line for each step that leads to the violation. Without a kind, the steps lead to the worst one.
pub fn story(scenario: &Scenario, outcome: &Outcome, kind: Option<ViolationKind>) -> String {
    let mut outcome = outcome.clone();
    if let Some(kind) = kind {
        outcome
            .verdict
            .violations
            .retain(|it| it.kind == kind || Level::of([it.kind]) < Level::of([kind]));
    }
    let mut steps = Story::of(&outcome, scenario.fencing()).steps;
    if let Some(panic) = outcome.verdict.first(Scenario::PANIC)
        && let Some(mut last) = steps.pop()
    {
        // A panic drops the client's guard, which then looks like work that the client has given up.
        let history = &outcome.run.history;
        let note = |record| history.note_of(history.record(record)?);
        steps.retain(|it| {
            it.at < panic.at || !matches!(note(it.record), Some(Note::Abandoned { .. }))
        });
        last.text =
            format!("The code panics at {}", panic.detail.lines().next().unwrap_or_default());
        steps.push(last);
    }
    steps.iter().map(|step| format!("{:>8}  {}\n", step.at.to_string(), step.text)).collect()
}
