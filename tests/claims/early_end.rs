//! A hunt ends a run when no client has work left. The verdict is that of the whole run.

use std::time::Duration;

use fencepost::scenario::{Backend, Recipe, Scenario};
use fencepost_scale::{scaled, seeds};
use rayon::prelude::*;

fn sale(lock: &Recipe, backend: &Backend) -> Scenario {
    Scenario::default().but(|s| (s.lock, s.backend) = (lock.clone(), Some(backend.clone())))
}

#[test]
fn the_verdict_of_a_hunt_is_that_of_the_whole_run() {
    let locks = Recipe::list().iter().filter(|lock| lock.is_lock());
    let sales = locks.flat_map(|lock| lock.backends().into_iter().map(|it| sale(lock, &it)));
    let sales = sales.step_by(scaled(3, 1));
    sales.collect::<Vec<_>>().into_par_iter().for_each(|scenario| {
        let scenario = scenario.under(&[], 4);
        for seed in seeds(1, 12) {
            let mut whole = scenario.run(seed).expect("runs");
            let mut short = scenario.run_for_verdict(seed).expect("runs");
            assert!(short.run.events <= whole.run.events);
            // A later fault could have slowed something beyond its end.
            for unjudged in [&mut whole, &mut short].map(|one| &mut one.verdict.unjudged) {
                unjudged.iter_mut().for_each(|one| one.reason.clear());
            }
            assert_eq!(short.verdict, whole.verdict, "{}, seed {seed}", scenario.to_toml());
        }
    });
}

#[test]
fn clients_that_only_keep_their_connections_alive_have_no_work_left() {
    for (lock, servers) in [
        ("zookeeper", "zookeeper"),
        ("curator", "zookeeper"),
        ("leader-latch", "zookeeper"),
        ("redisson", "sentinel"),
        ("redisson", "cluster"),
    ] {
        let recipe = Recipe::named(lock).expect("a recipe");
        let backend = Backend::named(servers).expect("a backend");
        let scenario = sale(&recipe, &backend).but(|s| s.duration = Duration::from_secs(120));
        let history = scenario.run_for_verdict(0).expect("runs").run.history;
        let last = history.records().last().expect("a record").at.elapsed();
        // Redisson's watchdog ends at its next turn, after 10 s.
        let done = scenario.opens_after() + Duration::from_secs(11);
        assert!(last < done, "{lock} on {servers} runs until {last:?}");
    }
}
