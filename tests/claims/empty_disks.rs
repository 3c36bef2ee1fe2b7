//! Servers that come back with an empty disk.

use std::time::Duration;

use fencepost::claim::Claims as _;
use fencepost::judge::ViolationKind::{TokenRegression, TwoHolders};
use fencepost::scenario::{Backend, Recipe, Scenario, ZooKeeper};
use fencepost_faults::{Action, Fault, REQUESTER, Start, Trigger};
use fencepost_redis::model::server::{AppendFsync, Persistence, RedisSettings};

/// A second after the first grant, a server loses its disk and is back soon.
fn loses_disk(node: &str) -> Fault {
    let (event, after) = ("acquired".to_owned(), Duration::from_secs(1));
    let start = Start::When(Trigger { node: None, event, nth: 1, after });
    let action = Action::EmptyDisk { node: node.to_owned() };
    Fault::new(start, Some(Duration::from_millis(500)), action)
}

fn slow_buyers() -> Scenario {
    Scenario::default().but(|s| {
        s.shop.buyers = 3;
        s.shop.buyer.work = (Duration::from_secs(1), Duration::from_secs(2));
    })
}

#[test]
fn an_ensemble_forgets_nothing_if_one_server_loses_its_disk() {
    for server in ["zk-1", "zk-2", "zk-3"] {
        let scenario = slow_buyers().but(|s| {
            s.title = format!("{server} loses its disk");
            s.backend = Some(Backend::ZooKeeper(ZooKeeper::default()));
            s.lock = Recipe::named("zookeeper").expect("a recipe");
            s.faults = vec![loses_disk(server)];
        });
        for kind in [TwoHolders, TokenRegression] {
            scenario.clone().sweep(0..30).sample().must_never(kind);
        }
    }
}

#[test]
fn a_redis_that_syncs_every_write_forgets_the_lock_with_its_disk() {
    let persistence = Persistence::Aof(AppendFsync::Always);
    let scenario = slow_buyers().but(|s| {
        s.title = "Redis loses its disk".to_owned();
        s.backend = Some(Backend::Redis(RedisSettings { persistence, ..RedisSettings::default() }));
        s.faults = vec![loses_disk("redis")];
    });
    for seed in 0..20 {
        let kinds = scenario.run(seed).expect("runs").verdict.kinds();
        assert!(kinds.contains(&TwoHolders), "seed {seed}: {kinds:?}");
    }
}

/// The client that has just set the key dies before it sets the expiry, whichever client that is.
#[test]
fn a_story_about_the_client_behind_an_event_holds_under_every_seed() {
    let scenario = Scenario::default().but(|s| {
        s.title = "SETNX, and a crash".to_owned();
        s.lock = Recipe::named("setnx-expire").expect("a recipe");
        let trigger = Trigger {
            node: Some("redis".to_owned()),
            event: "key-set".to_owned(),
            nth: 1,
            after: Duration::ZERO,
        };
        let action = Action::Crash { node: REQUESTER.to_owned() };
        s.faults = vec![Fault::new(Start::When(trigger), None, action)];
    });
    for seed in 0..20 {
        let outcome = scenario.run(seed).expect("runs");
        assert_eq!(outcome.verdict.books.sold, 0, "seed {seed}");
        let hit = outcome.run.faults[0].fault.action.nodes()[0].to_owned();
        assert!(hit.starts_with("buyer-"), "the report names {hit}");
    }
}
