//! Stories live in the test targets of this package; here is what several of them need.

use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use fencepost::claim::{Claims as _, Sweep};
use fencepost::faults::{Fault, When, Who};
use fencepost::judge::{Verdict, ViolationKind};
use fencepost::scenario::{Backend, Outcome, Recipe, Scenario};
use fencepost_lessons::lessons;
use fencepost_scenario::corpus;

/// The seeds of a claim that takes long: `quick` seeds in `cargo test`, and `long` seeds in the second tier.
pub const fn seeds(quick: u64, long: u64) -> Range<u64> {
    0..if cfg!(long_tests) { long } else { quick }
}

/// The seeds of a hunt that takes long. `cargo test` begins at the seed that is known to fail.
pub const fn seeds_from(failing: u64, end: u64) -> Range<u64> {
    (if cfg!(long_tests) { 0 } else { failing })..end
}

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

/// Sweeps for claims that take long. They run only their own seeds.
pub trait ByTier {
    /// Takes two seeds in `cargo test`, and `long` seeds in the second tier.
    fn sweep_by_tier(self, long: u64) -> Sweep;

    /// Takes only one seed in `cargo test`, for a claim that is repeated over several large scenarios.
    fn sweep_once_or(self, long: u64) -> Sweep;
}

impl ByTier for Scenario {
    fn sweep_by_tier(self, long: u64) -> Sweep {
        self.sweep(seeds(2, long)).sample()
    }

    fn sweep_once_or(self, long: u64) -> Sweep {
        self.sweep(seeds(1, long)).sample()
    }
}

/// Keeps each written fault at its first moment in `cargo test`. The second tier tries the other moments too.
pub fn with_moments_by_tier(scenario: Scenario) -> Scenario {
    if cfg!(long_tests) { scenario } else { scenario.but(|s| s.faults = s.written_plan()) }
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

/// Several tests judge the same runs of the corpus.
static VERDICTS: Mutex<Vec<(Scenario, Verdict)>> = Mutex::new(Vec::new());

/// Several tests read the histories of the lessons. Those of the whole corpus would take too much memory.
static OUTCOMES: Mutex<Vec<(Scenario, Arc<Outcome>)>> = Mutex::new(Vec::new());

fn is_in_a_lesson(scenario: &Scenario) -> bool {
    let line = format!("title = {:?}", scenario.title);
    lessons::all().flat_map(|it| it.steps).any(|step| step.toml.starts_with(&line))
}

fn without_texts(scenario: &Scenario) -> Scenario {
    scenario.clone().but(|s| (s.title, s.explain, s.cures) = Default::default())
}

/// Runs a scenario with its own seed, and keeps the verdict for [`verdict_of`]. A scenario of a lesson runs only once.
///
/// # Panics
///
/// The scenario cannot run.
pub fn outcome_of(scenario: &Scenario) -> Arc<Outcome> {
    let kept = || OUTCOMES.lock().expect("no holder panics");
    if let Some((_, outcome)) = kept().iter().find(|it| it.0 == *scenario) {
        return Arc::clone(outcome);
    }
    let outcome = Arc::new(scenario.run(scenario.seed).expect("it runs"));
    if is_in_a_lesson(scenario) {
        kept().push((scenario.clone(), Arc::clone(&outcome)));
    }
    let judged = (without_texts(scenario), outcome.verdict.clone());
    VERDICTS.lock().expect("no holder panics").push(judged);
    outcome
}

/// The verdict on a scenario with its own seed. The scenario runs unless an equal one has run.
///
/// # Panics
///
/// The scenario cannot run.
pub fn verdict_of(scenario: &Scenario) -> Verdict {
    let wanted = without_texts(scenario);
    let known =
        VERDICTS.lock().expect("no holder panics").iter().find(|it| it.0 == wanted).cloned();
    known.map_or_else(|| outcome_of(scenario).verdict.clone(), |it| it.1)
}
