//! Runs a saved plan once.

use std::sync::Arc;

use fencepost_search::Phase;
use fencepost_wire::Purpose;

use super::answer::Answer;
use super::runner::Judged;
use super::tried::doubt_of;
use crate::check::{Doubt, doubt};
use crate::log::{Log, Made};
use crate::plan::Attempt;
use crate::settings::Settings;

/// Returns the answer for the run of a saved plan. A pass counts only if each of its attempts could have done harm.
pub fn replay(run: Arc<Judged>, settings: &Settings) -> Answer {
    let (mut answer, log) = (Answer::of(run.clone(), settings), &run.log);
    let attempts = log.plan.attempts().iter().enumerate();
    // The run of the failure has ended before the others.
    for (entry, attempt) in
        attempts.filter(|it| it.1.began_after.is_some() && !run.findings.has_failed)
    {
        answer.doubts.extend(match log.made.iter().rfind(|it| it.entry == entry) {
            Some(made) if made.has_target() => weakness(made, settings, log),
            _ => Some(never_came(attempt)),
        });
    }
    answer
}

fn weakness(made: &Made, settings: &Settings, log: &Log) -> Option<Doubt> {
    // A fix may change the writes by which the plan knows an order. So any write shows that the copies go on.
    let over = made.began + made.attempt.moment.delay + made.size;
    let has_written = log.steps.iter().any(|it| it.at > over && it.is(Phase::Sent, Purpose::Write));
    let has_recovered = made.aftermath.is_settled || has_written || made.attempt.pairs.is_some();
    let is_weak = made.aftermath.near_miss.is_some() || !has_recovered;
    is_weak.then(|| doubt_of(made, settings, log)).flatten()
}

fn never_came(Attempt { row, moment, .. }: &Attempt) -> Doubt {
    let place = match moment.kind.request.name.as_str() {
        "" => "a grant or a release".to_owned(),
        request => format!("`{request}`"),
    };
    doubt(
        format!("The plan begins `{}` at {place}, and that moment did not come.", row.name),
        "Run the command without `--plan`, so that fencepost finds the moments of the changed program.",
    )
}
