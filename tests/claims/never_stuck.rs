//! A claim about a stuck lock has a verdict, however short the run is and whether or not its faults end.

use std::panic::{AssertUnwindSafe, catch_unwind};

use fencepost::judge::ViolationKind::StuckLock;
use fencepost::models::locks::redis::RedisLockSettings;
use fencepost::prelude::*;
use fencepost_scale::seeds;
use fencepost_stories::systems;

const SECOND: Duration = Duration::from_secs(1);

fn two_steps() -> Scenario {
    Scenario::redis().with_lock(Recipe::SetnxExpire(Default::default()))
}

fn dead<const N: usize>(servers: [&str; N]) -> [Fault; N] {
    servers.map(|it| Fault::power_loss(Who::Node(it)))
}

/// Without this, a run under written faults lasts for the whole deadline.
fn brief(sale: Scenario) -> Scenario {
    sale.but(|s| s.duration = 12 * SECOND)
}

#[test]
fn each_system_recovers_from_its_random_faults() {
    for sale in systems() {
        sale.sweep(seeds(100, 300)).must_never(StuckLock);
    }
}

#[test]
fn a_run_goes_on_until_the_deadline_if_no_client_gets_the_lock() {
    let sale = two_steps().with_work(3 * SECOND);
    assert_eq!(sale.run(4).unwrap().verdict.first(StuckLock), None);
    let found = sale.sweep(4..5).must_find(StuckLock);
    assert_eq!(found.scenario.run(4).unwrap().verdict, found.outcome.verdict);
}

#[test]
fn a_calm_time_before_the_last_fault_is_no_verdict() {
    let crash = Fault::restart(Who::Holder).at(When::KeySet).nth(61);
    let sale = two_steps().with_work(SECOND).with_faults([crash]).but(|s| s.duration = 25 * SECOND);
    let verdict = sale.run(0).unwrap().verdict;
    assert_eq!((verdict.first(StuckLock), verdict.why_unjudged(StuckLock)), (None, None));
    sale.sweep(0..1).must_find(StuckLock);
}

#[test]
fn a_correct_lock_works_beside_faults_that_never_end() {
    for sale in [
        Scenario::redlock().with_faults(dead(["redis-1", "redis-2"])),
        Scenario::zookeeper().with_faults([Fault::power_loss(Who::Master)]),
        Scenario::sentinel().with_faults([Fault::partition([Who::Master, Who::Holder])]),
        Scenario::redis().with_faults([Fault::partition([Who::Holder])]),
        Scenario::redis().with_faults([Fault::pause(Who::Holder)]),
    ] {
        brief(sale).sweep(seeds(5, 20)).sample().must_never(StuckLock);
    }
}

#[test]
fn a_lock_without_an_expiry_sticks_beside_them() {
    let lock = RedisLockSettings { ttl: RedisLockSettings::NO_EXPIRY, ..Default::default() };
    let sale = Scenario::redis().with_lock(Recipe::SetNx(lock));
    for fault in [Fault::partition([Who::Holder]), Fault::pause(Who::Holder)] {
        let found = sale.clone().with_faults([fault]).sweep(0..1).must_find(StuckLock).shrunk_to(1);
        let saved = Scenario::from_toml("found", &found.scenario.to_toml()).unwrap();
        let detail =
            saved.run(saved.seed).unwrap().verdict.first(StuckLock).unwrap().detail.clone();
        insta::assert_snapshot!(detail);
    }
}

#[test]
fn a_client_that_is_cut_off_does_not_wait_for_a_stuck_lock() {
    let cut = Fault::partition([Who::Node("buyer-1")]).at(When::Start);
    Scenario::redis()
        .but(|s| s.shop.stock = 2)
        .with_faults([cut])
        .sweep(0..1)
        .must_never(StuckLock);
}

#[test]
fn faults_that_stop_every_lock_are_not_judged() {
    let clients = ["buyer-1", "buyer-2", "buyer-3"];
    for sale in [
        Scenario::redlock().with_faults(dead(["redis-1", "redis-2", "redis-3"])),
        Scenario::zookeeper().with_faults(dead(["zk-1", "zk-2"])),
        Scenario::sentinel().with_faults(dead(["redis-1", "sentinel-1", "sentinel-2"])),
        Scenario::sentinel()
            .with_faults([Fault::partition_between([Who::Master], clients.map(Who::Node))]),
        Scenario::redis().with_faults([Fault::partition([Who::Master])]),
        Scenario::redis().with_faults(dead(clients)),
    ] {
        let claim = AssertUnwindSafe(|| brief(sale).sweep(0..1).must_never(StuckLock));
        let message: String = *catch_unwind(claim).unwrap_err().downcast().unwrap();
        assert!(message.contains("proves nothing") && message.contains("`lasting`"), "{message}");
    }
}
