//! What one Redis with a lease per key keeps its promise about, whatever goes wrong: nobody removes
//! another's lock, and once all is healed the lock is free again. And where it does not: tokens grow
//! for as long as Redis forgets nothing, and leases end for as long as its clock is right.

use std::time::Duration;

use fencepost::claim::Claims as _;
use fencepost::judge::ViolationKind::{ForeignRelease, StuckLock, TokenRegression};
use fencepost::scenario::{Backend, Recipe, Scenario};
use fencepost_faults::FaultKind::{
    self, ClockJump, Crash, Delay, DropConnection, Partition, Pause, PowerLoss, SlowDisk,
};
use fencepost_faults::{Action, Fault, Start, Trigger};
use fencepost_redis::locks::redis::RedisLockSettings;
use fencepost_redis::model::server::{AppendFsync, Persistence, RedisSettings};
use fencepost_scale::seeds;

/// Three buyers who never run out of stock, under up to four faults of these kinds.
fn busy_shop(kinds: &[FaultKind]) -> Scenario {
    Scenario::default().but(|s| {
        s.title = "The busy shop".to_owned();
        let ttl = Duration::from_secs(5);
        s.lock = Recipe::SetNx(RedisLockSettings { ttl, ..RedisLockSettings::default() });
        s.shop.stock = 1_000_000;
        s.shop.buyers = 3;
        s.shop.buyer.browse = (Duration::from_millis(200), Duration::from_secs(1));
        s.shop.buyer.store_timeout = Duration::from_secs(3);
        s.duration = Duration::from_secs(90);
        s.draw_faults(kinds.to_vec(), 4);
    })
}

#[test]
fn a_lock_with_a_lease_is_free_again_once_all_is_healed() {
    let kinds = [Pause, Crash, PowerLoss, Partition, Delay, DropConnection];
    busy_shop(&kinds).sweep(seeds(100, 150)).must_never(StuckLock);
}

#[test]
fn compare_and_delete_removes_nobody_elses_lock() {
    let kinds = [Pause, Crash, PowerLoss, Partition, Delay, DropConnection, ClockJump];
    busy_shop(&kinds).sweep(seeds(100, 150)).must_never(ForeignRelease);
}

#[test]
fn tokens_grow_for_as_long_as_redis_forgets_nothing() {
    let kinds = [Pause, Partition, Delay, DropConnection, ClockJump];
    busy_shop(&kinds).sweep(seeds(100, 150)).must_never(TokenRegression);
    busy_shop(&[Crash, PowerLoss]).sweep(0..150).must_find(TokenRegression);
}

#[test]
fn a_lease_that_was_granted_under_a_clock_far_ahead_outlives_its_holder() {
    let set_ahead = Fault::new(
        Start::At(Duration::ZERO),
        Some(Duration::from_secs(4)),
        Action::ClockJump { node: "redis".to_owned(), by_nanos: 3_600_000_000_000 },
    );
    let acquired = Trigger {
        node: Some("buyer-1".to_owned()),
        event: "acquired".to_owned(),
        nth: 1,
        after: Duration::ZERO,
    };
    let death =
        Fault::new(Start::When(acquired), None, Action::Crash { node: "buyer-1".to_owned() });
    let quiet = || busy_shop(&[]).but(|s| s.random_faults = None);
    quiet().but(|s| s.faults = vec![set_ahead, death.clone()]).sweep(0..20).must_find(StuckLock);
    quiet().but(|s| s.faults = vec![death]).sweep(0..20).sample().must_never(StuckLock);
}

#[test]
fn a_redis_whose_fsync_takes_long_has_not_healed_before_it_is_done() {
    // Under seed 10 an fsync takes 20 s of a disk that is slow for 50 ms.
    let persistence = Persistence::Aof(AppendFsync::Always);
    let redis = RedisSettings { persistence, ..RedisSettings::default() };
    let shop = Scenario::default().but(|s| {
        s.backend = Some(Backend::Redis(redis));
        let ttl = Duration::from_secs(10);
        s.lock = Recipe::SetNx(RedisLockSettings { ttl, ..RedisLockSettings::default() });
        (s.shop.stock, s.shop.buyers) = (1_000, 3);
        s.shop.buyer.work = (Duration::from_millis(100), Duration::from_secs(1));
        s.draw_faults(vec![SlowDisk], 3);
    });
    shop.sweep(seeds(11, 150)).sample().must_never(StuckLock);
}
