//! Scenarios and assertions that several test programs share.

use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use fencepost::claim::Claims as _;
use fencepost::faults::{Fault, When, Who};
use fencepost::judge::ViolationKind;
use fencepost::scenario::{Backend, Outcome, Recipe, Scenario};
use fencepost_scenario::corpus;

/// Asserts that no seed shows the violation with each pause at its written moment. A sweep would also try later ones.
#[track_caller]
pub fn never_as_written(scenario: &Scenario, seeds: Range<u64>, kind: ViolationKind) {
    let outcomes = seeds.map(|seed| scenario.run(seed).expect("it runs"));
    let mut has_fired = false;
    for Outcome { run, verdict, .. } in outcomes {
        assert_eq!(
            (verdict.first(kind), verdict.why_unjudged(kind)),
            (None, None),
            "seed {}",
            run.seed
        );
        has_fired |= run.faults.iter().all(|it| it.fired);
    }
    assert!(has_fired, "a fault never fired");
}

/// Whether a claim with `must_find` holds. It may fail only because no run shows the violation.
pub fn finds(claim: impl FnOnce()) -> bool {
    let Err(panic) = catch_unwind(AssertUnwindSafe(claim)) else { return true };
    let message = panic.downcast_ref::<String>().expect("a message");
    assert!(message.contains("must be found"), "{message}");
    false
}

/// One Redis, Sentinel, RedLock and ZooKeeper, each under its random faults.
pub fn systems() -> [Scenario; 4] {
    [Scenario::redis(), Scenario::sentinel(), Scenario::redlock(), Scenario::zookeeper()]
}

/// Adds a pause of the first holder that outlasts its lease. Few random faults give two holders, and only these test a token.
pub fn with_stale_holder(scenario: Scenario) -> Scenario {
    let lease = scenario.granted_lease().expect("a lease");
    let pause = Fault::pause(Who::Holder).at(When::StockSeen).lasting(2 * lease).exactly();
    scenario.but(|s| s.faults.push(pause))
}

/// Three buyers who want three pieces and have half a minute.
pub fn sale(lock: Recipe, backend: Backend) -> Scenario {
    Scenario::default().with_faults([]).but(|s| {
        s.title = format!("A sale under {} on {}", lock.as_str(), backend.as_str());
        s.lock = lock;
        s.backend = Some(backend);
        s.shop.stock = 3;
        s.shop.buyers = 3;
        s.duration = Duration::from_secs(30);
    })
}

/// Claims that no run shows a violation of any kind, and that the runs are long enough for a stuck lock.
///
/// # Panics
///
/// The claim does not hold.
#[track_caller]
pub fn must_never_go_wrong(scenario: Scenario, seeds: Range<u64>) {
    scenario.clone().sweep(seeds.clone()).must_never(ViolationKind::StuckLock);
    scenario.sweep(seeds).must_hold("nothing goes wrong", |outcome| {
        outcome.verdict.violations.first().map_or(Ok(()), |violation| Err(violation.detail.clone()))
    });
}

/// The scenario of the corpus with this name.
///
/// # Panics
///
/// There is no such file, or it is no scenario.
pub fn of_corpus(name: &str) -> Scenario {
    let known = corpus::find(name).unwrap_or_else(|| panic!("the corpus has no {name}"));
    Scenario::from_toml(name, known.toml).unwrap_or_else(|error| panic!("{error:?}"))
}

/// Every known failure and cure with its name, in the order of the names. The hunts are not among them.
///
/// # Panics
///
/// A file of the corpus is no scenario.
pub fn corpus() -> Vec<(String, Scenario)> {
    let mut names: Vec<&str> = corpus::scenarios().iter().map(|known| known.name).collect();
    names.sort_unstable();
    names.into_iter().map(|name| (name.to_owned(), of_corpus(name))).collect()
}

/// Runs a scenario with its own seed.
///
/// # Panics
///
/// The scenario cannot run.
pub fn outcome_of(scenario: &Scenario) -> Outcome {
    scenario.run(scenario.seed).expect("it runs")
}
