//! A program as users have written it against the first release. It has to compile and to say the same ever after: what
//! does not compile here any more breaks their programs too. Nothing is changed in it, only added.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost::claim::{Claims as _, Sweep};
use fencepost::compare::{Column, find_row, rows, scenario_of};
use fencepost::counterfactual::{Counterfactual, Setting};
use fencepost::exhaust::Exhaust;
use fencepost::faults::{Action, Fault, Groups, RandomFaults, Start, Trigger};
use fencepost::hunt::{Hunt, HuntReport, Shard, merge};
use fencepost::judge::{Invariant, Moment, Verdict, ViolationKind, holds, judge};
use fencepost::likelihood::Likelihood;
use fencepost::models::load::LoadSettings;
use fencepost::models::locks::jvm::JvmLockSettings;
use fencepost::models::locks::redis::RedisLockSettings;
use fencepost::models::locks::redisson::RedissonSettings;
use fencepost::models::locks::redlock::RedlockSettings;
use fencepost::models::locks::zookeeper::ZooKeeperLockSettings;
use fencepost::models::note::Note;
use fencepost::models::redis::client::Discovery;
use fencepost::models::redis::server::RedisSettings;
use fencepost::models::shop::Orders;
use fencepost::models::shop::buyer::{BuyerSettings, LeaseCheck};
use fencepost::scenario::{
    Backend, FaultKind, Fencing, LinkSettings, Recipe, RedisCluster, RedisIndependent,
    RedisSentinel, Scenario, ZooKeeper,
};
use fencepost::shrink::Shrink;
use fencepost::world::Latency;

const SECOND: Duration = Duration::from_secs(1);

/// Every field by its name: a new one would not compile.
fn settings() -> (RedisLockSettings, BuyerSettings, LoadSettings, RedisSentinel) {
    let lock = RedisLockSettings {
        key: "lock:stock".into(),
        ttl: 2 * SECOND,
        poll: Duration::from_millis(50),
        poll_jitter: Duration::ZERO,
        timeout: SECOND,
        release_retries: 1,
        discovery: Discovery::OnConnect,
        check_role: false,
        wait_replicas: 0,
        wait_timeout: SECOND / 2,
    };
    let buyer = BuyerSettings {
        work: (Duration::ZERO, Duration::from_millis(3)),
        browse: (Duration::ZERO, Duration::from_millis(3)),
        store_timeout: 5 * SECOND,
        retries: 0,
        lease_check: LeaseCheck::None,
        orders: Orders::WithStock,
        reenters: false,
    };
    let group = RedisSentinel {
        redis: RedisSettings::default(),
        replicas: 1,
        sentinels: 3,
        quorum: 2,
        down_after: 5 * SECOND,
        failover_timeout: 60 * SECOND,
        parallel_syncs: 1,
    };
    (lock, buyer, LoadSettings { keys_per_second: 10, value_bytes: 100 }, group)
}

fn paused_holder() -> Scenario {
    let (lock, buyer, _, _) = settings();
    let trigger = Trigger {
        node: Some("buyer-1".to_owned()),
        event: "stock-seen".to_owned(),
        nth: 1,
        after: Duration::ZERO,
    };
    Scenario::default().but(|s| {
        s.lock = Recipe::SetNx(lock);
        s.shop.buyer = buyer;
        s.faults = vec![Fault {
            start: Start::When(trigger),
            length: Some(5 * SECOND),
            action: Action::Pause { node: "buyer-1".to_owned() },
        }];
    })
}

#[test]
fn a_scenario_is_built_run_and_judged() {
    let sale = paused_holder();
    let outcome = sale.run(1).expect("runs");
    let Verdict { violations, max_holders, .. } = outcome.verdict.clone();
    assert_eq!((violations[0].kind, max_holders), (ViolationKind::TwoHolders, 2));
    assert_eq!(judge(&outcome.run.history, &sale.judge_settings()), outcome.verdict);
    let notes = outcome.run.history.notes();
    let acquired = notes.filter(|(_, _, note)| matches!(note, Note::Acquired { .. })).count();
    assert_eq!(holds(&outcome.run.history).len(), acquired);
    let law = || {
        |moment: &Moment<'_>| {
            if moment.at().elapsed() > SECOND { Err("late".into()) } else { Ok(()) }
        }
    };
    let strict = sale.clone().but(|s| s.invariants.push(Invariant::new("in-time", law)));
    assert_eq!(
        strict.run(1).expect("runs").verdict.kinds().len(),
        outcome.verdict.kinds().len() + 1
    );
    let fenced = sale.but(|s| s.shop.fencing = Fencing::ReadsAndWrites);
    assert_eq!(fenced.run(1).expect("runs").verdict.first(ViolationKind::Oversell), None);
}

#[test]
fn every_backend_and_recipe_has_its_settings() {
    let (_, _, load, group) = settings();
    let pairs = [
        (Recipe::SetNx(RedisLockSettings::default()), Backend::RedisSentinel(group)),
        (
            Recipe::Redisson(RedissonSettings::default()),
            Backend::RedisCluster(RedisCluster::default()),
        ),
        (
            Recipe::Redlock(RedlockSettings::default()),
            Backend::RedisIndependent(RedisIndependent::default()),
        ),
        (
            Recipe::ZooKeeper(ZooKeeperLockSettings::default()),
            Backend::ZooKeeper(ZooKeeper::default()),
        ),
        (Recipe::Jvm(JvmLockSettings::default()), Backend::Memory { processes: 1 }),
    ];
    for (recipe, backend) in pairs {
        assert!(recipe.fits(Some(&backend)), "{}", recipe.as_str());
        let takes_load = backend.takes_load();
        let scenario = Scenario::default().but(|s| {
            (s.lock, s.backend) = (recipe, Some(backend));
            s.load = takes_load.then(|| load.clone());
        });
        assert_eq!(Scenario::from_toml("back.toml", &scenario.to_toml()).expect("reads"), scenario);
    }
}

#[test]
fn faults_and_links_are_plain_data() {
    let groups = Groups { one: vec!["store".to_owned()], other: Vec::new() };
    let slow = Latency::Uniform { min: SECOND / 1000, max: SECOND / 100 };
    let link = LinkSettings { from: "buyer-1".to_owned(), to: "store".to_owned(), latency: slow };
    let sale = Scenario::default().but(|s| {
        s.network.links.push(link);
        let action = Action::Delay { groups, by: SECOND };
        s.faults.push(Fault { start: Start::At(SECOND), length: None, action });
        s.random_faults = Some(RandomFaults { kinds: vec![FaultKind::Crash], max: 1 });
        s.expect = Some(BTreeSet::new());
    });
    assert_eq!(sale.run(3).expect("runs").plan[0].kind(), FaultKind::Delay);
}

#[test]
fn hunts_are_run_in_parts_and_merged() {
    let sale = Scenario::default().under(&[FaultKind::Pause], 2);
    let part = |number| {
        let shard = Shard::new(number, 2).expect("one of two");
        (format!("part {number}"), Hunt::new(sale.clone(), 0..30).shard(shard).run().expect("runs"))
    };
    let whole: HuntReport = Hunt::new(sale.clone(), 0..30).run().expect("runs");
    assert_eq!(merge(vec![part(1), part(2)]).expect("of one hunt"), whole);
    assert_eq!(whole.seeds, 30);
}

#[test]
fn a_violation_is_made_smaller_changed_and_gone_on_from() {
    let sale = paused_holder();
    let shrunk = Shrink::new(sale.clone(), 1).kind(ViolationKind::TwoHolders).carry_out();
    assert_eq!(shrunk.expect("runs").expect("violates").scenario.faults.len(), 1);
    let changed = sale.clone().but(|s| s.faults.clear());
    let compared = Counterfactual::new(sale.clone(), changed, 1).carry_out().expect("runs");
    assert!(compared.gone().contains(&ViolationKind::TwoHolders));
    assert!("shop.fencing=writes".parse::<Setting>().is_ok());
    let curve = Likelihood::new(sale.clone(), 1).points(3).futures(4).carry_out();
    assert!(curve.expect("runs").is_some());
    let quiet = sale.but(|s| s.faults.clear());
    assert!(Exhaust::of(quiet, 1).expect("runs").placements() > 10);
}

#[test]
fn claims_and_cells_have_their_names() {
    let sale = Scenario::default().under(&[FaultKind::Pause], 2);
    let sweep: Sweep = sale.sweep(0..200);
    let found = sweep.must_find(ViolationKind::TwoHolders);
    assert!(found.seed() < 200);
    let all = rows();
    assert_eq!(find_row(&all, "set-nx").map(|row| row.name), Ok("set-nx"));
    assert!(scenario_of(&all, "set-nx:pause").is_ok() && Column::all().count() > 10);
}
