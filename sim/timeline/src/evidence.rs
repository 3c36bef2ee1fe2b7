//! The level of one run, and the words for a result that is no failure.

pub use fencepost_scenario::evidence::Untested;
use fencepost_scenario::evidence::{Evidence, Question};

use crate::judge::{Books, Level};
use crate::scenario::{Outcome, Scenario};
use crate::words::count;

/// The words with which the verdict on a run without violations begins.
pub fn no_violation(outcome: &Outcome) -> String {
    let books = &outcome.verdict.books;
    let found = match books {
        books if books.awaits_sale() => "nothing was oversold so far",
        books if lacks_pieces(books) => "nothing was oversold",
        _ if outcome.ends_blocked() => "no data was lost",
        _ => "nothing was wrong",
    };
    missing_items(books).map_or_else(|| found.to_owned(), |it| format!("{found}, but {it}"))
}

/// Counts the items of a stock in Redis that are gone without an order.
pub fn missing_items(books: &Books) -> Option<String> {
    let items = count(books.missing(), "item is", "items are");
    lacks_pieces(books).then(|| format!("{items} neither left nor sold"))
}

/// The same for many runs.
pub fn missing_items_in(runs: Evidence) -> Option<String> {
    let items = match runs.most_missing {
        // An older report has only the seeds.
        0 => "some items are".to_owned(),
        most if most > 1 && runs.seeds_with_missing > 1 => format!("up to {most} items are"),
        most => count(most, "item is", "items are"),
    };
    let seeds = count(runs.seeds_with_missing, "seed", "seeds");
    (runs.seeds_with_missing > 0).then(|| format!("in {seeds}, {items} neither left nor sold"))
}

/// Whether pieces of a stock in Redis are gone without an order. That is a violation only if a test asks for `undersell`.
pub const fn lacks_pieces(books: &Books) -> bool {
    books.redis.is_some() && books.missing() > 0
}

/// The words with which the verdict on an overlap begins.
pub fn good_news(fenced_off: u64, checker: &str) -> String {
    match fenced_off {
        0 => "no data was lost".to_owned(),
        some => {
            format!(
                "no data was lost, and {checker} fenced off {}",
                count(some, "request", "requests")
            )
        }
    }
}

/// Returns the level of a run of a scenario.
pub fn level_of(scenario: &Scenario, outcome: &Outcome) -> Level {
    let untested = untested_by(scenario, outcome).map(|_| Level::NotJudged);
    untested.unwrap_or_else(|| Level::of(outcome.verdict.kinds()))
}

/// Returns why a run without violations could not have shown one.
pub fn untested_by(scenario: &Scenario, outcome: &Outcome) -> Option<Untested> {
    // A scenario without faults whose first task is to prevent a violation expects that none comes.
    let is_task = scenario.tasks.first().is_some_and(|task| !task.avoids.is_empty());
    let is_expected = scenario.expect.is_some() || is_task && scenario.faults.is_empty();
    let question = if is_expected { Question::AsExpected } else { Question::Anything };
    let evidence = Evidence::of(&outcome.verdict.books, scenario.gap(outcome, question).as_ref());
    evidence.judge(!outcome.verdict.violations.is_empty()).untested()
}

/// Returns why a run with only the expected overlaps is no pass. Such a scenario tests that nothing worse happens.
pub fn untested_setting(scenario: &Scenario, outcome: &Outcome) -> Option<Untested> {
    let verdict = &outcome.verdict;
    let passes = Level::of(verdict.kinds()) == Level::Overlaps && scenario.is_met_by(verdict);
    passes.then(|| scenario.untested_setting(outcome)).flatten()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_without_faults_counts_only_if_its_task_is_to_prevent_a_violation() {
        let untested = |goal: &str| {
            let calm = Scenario::redis().with_faults([]).to_toml();
            let text = format!("{calm}\n[[tasks]]\ntext = 'a'\nhint = 'b'\n{goal} = ['oversell']");
            let scenario = Scenario::from_toml("task.toml", &text).unwrap();
            untested_by(&scenario, &scenario.run(0).unwrap())
        };
        assert_eq!(untested("avoids"), None);
        assert_eq!(untested("shows"), Some(Untested::NoFaultTried));
    }
}
