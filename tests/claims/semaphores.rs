//! Semaphores: as many clients work as there are permits, and whose clock ends a permit.

use std::time::Duration;

use fencepost::claim::Claims as _;
use fencepost::judge::ViolationKind::{Oversell, TooManyHolders, TwoHolders};
use fencepost::scenario::{Backend, Recipe, Scenario};
use fencepost_faults::{Action, Fault, Start};
use fencepost_redis::locks::redis_semaphore::RedisSemaphoreSettings;
use fencepost_zookeeper::locks::curator::CuratorSemaphoreSettings;

fn redis_semaphore(permits: u32) -> Recipe {
    let mut settings = RedisSemaphoreSettings::default();
    settings.permits = permits;
    Recipe::RedisSemaphore(settings)
}

fn curator_semaphore(permits: u32) -> Recipe {
    let mut settings = CuratorSemaphoreSettings::default();
    settings.permits = permits;
    Recipe::CuratorSemaphore(settings)
}

/// Four buyers who contend for ten pieces.
fn busy(lock: Recipe) -> Scenario {
    Scenario::default().with_faults([]).but(|s| {
        s.title = format!("Contention under {}", lock.as_str());
        s.backend = Backend::list().iter().find(|backend| lock.fits(Some(backend))).cloned();
        s.lock = lock;
        (s.shop.stock, s.shop.buyers) = (10, 4);
        s.shop.buyer.work = (Duration::from_millis(100), Duration::from_millis(300));
        s.duration = Duration::from_secs(10);
    })
}

#[test]
fn as_many_clients_work_as_there_are_permits() {
    for permits in 1..=3 {
        for lock in [redis_semaphore(permits), curator_semaphore(permits)] {
            let scenario = busy(lock);
            scenario.clone().sweep(0..10).must_hold("no holder is one too many", |outcome| {
                let first = |kind| outcome.verdict.first(kind);
                first(TwoHolders)
                    .or(first(TooManyHolders))
                    .map_or(Ok(()), |it| Err(it.detail.clone()))
            });
            scenario.clone().sweep(0..10).must_never(Oversell);
            let most = scenario.run(0).expect("runs").verdict.max_holders;
            assert_eq!(most, permits as usize, "{}", scenario.title);
        }
    }
}

/// A client of redis-semaphore removes the permits that have expired by its own clock. ZooKeeper's servers
/// end a session by theirs.
#[test]
fn the_clock_of_one_client_ends_the_permits_of_others_only_in_redis() {
    let with_clock_ahead = |lock| {
        let by_nanos = 15_000_000_000;
        busy(lock).but(|s| {
            s.faults.push(Fault::new(
                Start::At(Duration::ZERO),
                None,
                Action::ClockJump { node: "buyer-4".to_owned(), by_nanos },
            ));
        })
    };
    with_clock_ahead(redis_semaphore(2)).sweep(0..10).must_find(TooManyHolders);
    with_clock_ahead(curator_semaphore(2)).sweep(0..10).must_never(TooManyHolders);
}
