//! Two locks at once: in opposite order, and one inside the process in front of the one on Redis.

use std::time::Duration;

use fencepost::claim::Claims as _;
use fencepost::judge::ViolationKind::{Deadlock, StuckLock, TwoHolders};
use fencepost::scenario::{Backend, Recipe, Scenario};
use fencepost_core::shop::SecondLock;
use fencepost_faults::{Action, Fault, Groups, REQUESTER, Start, Trigger};
use fencepost_redis::locks::lock_registry::{LocalUnlock, LockRegistrySettings};
use fencepost_scale::first;

/// Two buyers who need two locks for each order.
fn two_locks(recipe: &str, order: SecondLock) -> Scenario {
    let lock = Recipe::named(recipe).expect("a recipe");
    Scenario::default().with_faults([]).but(|s| {
        s.title = format!("Two locks of {recipe}");
        s.backend = Backend::list().iter().find(|backend| lock.fits(Some(backend))).cloned();
        s.lock = lock;
        s.shop.stock = 20;
        s.shop.lock_use.second_lock = order;
        s.stuck_after = Some(Duration::from_secs(20));
        s.duration = Duration::from_secs(60);
    })
}

#[test]
fn one_order_for_all_clients_prevents_every_deadlock() {
    for recipe in first(2, ["set-nx", "redisson", "curator", "zookeeper", "jvm"]) {
        let (seeds, same) = (0..20, two_locks(recipe, SecondLock::SameOrder));
        same.clone().sweep(seeds.clone()).must_never(Deadlock);
        same.sweep(seeds).must_never(TwoHolders);
    }
}

#[test]
fn a_deadlock_lasts_as_long_as_the_leases_do() {
    for recipe in ["redisson", "curator", "zookeeper", "jvm"] {
        two_locks(recipe, SecondLock::OppositeOrder).sweep(0..20).must_find(Deadlock);
    }
    let leases = two_locks("set-nx", SecondLock::OppositeOrder).but(|s| {
        if let Recipe::SetNx(lock) = &mut s.lock {
            lock.ttl = Duration::from_secs(5);
        }
    });
    leases.clone().sweep(0..20).must_never(Deadlock);
    leases.sweep(0..20).must_find(TwoHolders);
}

/// One process with three threads. The connection breaks during a release, whichever thread that is.
fn one_process(local_unlock: LocalUnlock) -> Scenario {
    let mut lock = LockRegistrySettings::default();
    (lock.expire_after, lock.threads, lock.local_unlock) =
        (Duration::from_secs(5), 3, local_unlock);
    let trigger =
        Trigger { node: None, event: "releasing".to_owned(), nth: 2, after: Duration::ZERO };
    let groups = Groups { one: vec![REQUESTER.to_owned()], other: vec!["redis".to_owned()] };
    let action = Action::DropConnection(groups);
    Scenario::default().with_faults([]).but(|s| {
        s.title = "A lock in memory in front of the one on Redis".to_owned();
        s.lock = Recipe::LockRegistry(lock);
        (s.shop.buyers, s.shop.stock) = (1, 5);
        s.faults = vec![Fault::new(Start::When(trigger), None, action)];
    })
}

#[test]
fn a_lock_in_memory_outlives_a_failed_release_unless_it_is_freed_in_a_finally_block() {
    one_process(LocalUnlock::IfHeld).sweep(0..40).must_find(StuckLock);
    one_process(LocalUnlock::Always).sweep(0..40).must_never(StuckLock);
}
