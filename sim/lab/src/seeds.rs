//! Runs the same settings under other seeds, for as long as a page can wait.

use std::ops::Range;
use std::time::{Duration, Instant};

use fencepost_scenario::scenario::{Outcome, Scenario};
use fencepost_timeline::evidence::level_of;
use fencepost_world::judge::Level;
use serde::Serialize;

/// A request answers after this time. The page then asks for the next seeds.
const PATIENCE: Duration = Duration::from_millis(200);

/// The runs of some seeds.
#[derive(Debug, Default, Serialize)]
pub struct Seen {
    seeds: Vec<Seed>,
    /// The first seed that did not run.
    next: u64,
}

#[derive(Debug, Serialize)]
struct Seed {
    seed: u64,
    level: Level,
    /// The violations, in one line. Empty if the run shows none.
    wrong: String,
    /// The error that ended the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    failure: Option<String>,
    /// The longest time that a buyer waited for the lock.
    waited_ms: u64,
}

/// Runs the seeds in order until the time is over or `is_wanted` says no, and at least one of them.
#[expect(
    clippy::disallowed_methods,
    reason = "the time decides how many seeds run, and never how a run goes"
)]
pub fn run(scenario: &Scenario, seeds: Range<u64>, is_wanted: impl Fn() -> bool) -> Seen {
    let began = Instant::now();
    let mut seen = Seen { next: seeds.start, ..Seen::default() };
    for seed in seeds {
        seen.seeds.push(match scenario.run_for_verdict(seed) {
            Ok(outcome) => of(scenario, seed, &outcome),
            Err(failure) => Seed {
                seed,
                level: Level::NotJudged,
                wrong: String::new(),
                failure: Some(failure.to_string()),
                waited_ms: 0,
            },
        });
        seen.next = seed + 1;
        if began.elapsed() > PATIENCE || !is_wanted() {
            break;
        }
    }
    seen
}

fn of(scenario: &Scenario, seed: u64, outcome: &Outcome) -> Seed {
    let kinds = outcome.verdict.kinds();
    let names: Vec<&str> = kinds.iter().map(|kind| kind.as_str()).collect();
    let longest = outcome.verdict.waits.longest.map(|longest| longest.length).unwrap_or_default();
    let waited_ms = u64::try_from(longest.as_millis()).unwrap_or(u64::MAX);
    Seed {
        seed,
        level: level_of(scenario, outcome),
        wrong: names.join(", "),
        failure: None,
        waited_ms,
    }
}
