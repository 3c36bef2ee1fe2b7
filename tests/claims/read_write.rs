//! Read-write locks: readers hold the lock together, and see both changes of an order or neither.

use std::time::Duration;

use fencepost::claim::Claims as _;
use fencepost::judge::ViolationKind::{TornRead, TwoHolders};
use fencepost::scenario::{Backend, Recipe, Scenario, Shop};
use fencepost_core::shop::Orders;
use fencepost_faults::{Action, Fault, Start, Trigger};
use fencepost_world::judge::{Hold, holds};

/// Two writers and four readers, who come again at once.
fn busy(lock: &str) -> Scenario {
    let lock = Recipe::named(lock).expect("a recipe");
    Scenario::default().with_faults([]).but(|s| {
        s.title = format!("Readers and writers under {}", lock.as_str());
        s.backend = Backend::list().iter().find(|backend| lock.fits(Some(backend))).cloned();
        s.shop = Shop::for_lock(&lock);
        (s.shop.stock, s.shop.buyers, s.shop.readers) = (20, 6, Some(4));
        s.shop.buyer.orders = Orders::AfterStock;
        s.lock = lock;
        s.duration = Duration::from_secs(5);
    })
}

const READ_WRITE: [&str; 2] = ["redisson-read-write", "curator-read-write"];

#[test]
fn without_a_lock_readers_see_half_an_order() {
    busy("none").sweep(0..20).must_find(TornRead);
}

#[test]
fn readers_share_the_lock_and_never_see_half_an_order() {
    for lock in READ_WRITE {
        for kind in [TwoHolders, TornRead] {
            busy(lock).sweep(0..20).must_never(kind);
        }
        let outcome = busy(lock).run(1).expect("runs");
        let holds = holds(&outcome.run.history);
        let overlap = |one: &Hold, other: &Hold| one.node != other.node && one.overlaps(other);
        let shared = holds.iter().filter(|one| holds.iter().any(|other| overlap(one, other)));
        assert!(shared.count() > 10, "{lock}: readers take turns");
    }
}

#[test]
fn a_mutex_protects_readers_too_and_lets_one_in_at_a_time() {
    busy("redisson").sweep(0..20).must_never(TornRead);
    let outcome = busy("redisson").run(1).expect("runs");
    let holds = holds(&outcome.run.history);
    let is_alone = |one: &Hold| holds.iter().all(|other| other == one || !one.overlaps(other));
    assert!(holds.len() > 20 && holds.iter().all(is_alone));
}

#[test]
fn a_writer_that_stops_between_its_writes_shows_half_an_order() {
    for lock in READ_WRITE {
        let lease = Recipe::named(lock).and_then(|lock| lock.lease()).expect("a lease");
        let trigger = Trigger {
            node: None,
            event: "stock-written".to_owned(),
            nth: 1,
            after: Duration::ZERO,
        };
        let pause = |node: &str| {
            Fault::new(
                Start::When(trigger.clone()),
                Some(lease * 2),
                Action::Pause { node: node.to_owned() },
            )
        };
        let scenario = busy(lock).but(|s| {
            s.duration = lease * 3;
            s.shop.buyer.browse = (Duration::from_secs(1), Duration::from_secs(2));
            s.faults = vec![pause("buyer-1"), pause("buyer-2")];
        });
        scenario.sweep(0..5).must_find(TornRead);
    }
}
