//! What holds of every recipe, and what sets one apart from the next. Under many seeds.

use std::time::Duration;

use fencepost::claim::Claims as _;
use fencepost::judge::ViolationKind::{ForeignRelease, Oversell, StaleWrite, TwoHolders};
use fencepost::scenario::{Backend, Recipe, Scenario};
use fencepost_core::locks::jvm::JvmLockSettings;
use fencepost_core::shop::Fencing;
use fencepost_faults::{Action, Fault, Start, Trigger};
use fencepost_redis::locks::redis::RedisLockSettings;
use fencepost_stories::{never_as_written, of_corpus};

const TTL: Duration = Duration::from_secs(10);

/// Four buyers who contend for three pieces, on the first backend that the recipe fits.
fn contention(lock: Recipe) -> Scenario {
    Scenario::default().but(|s| {
        s.title = format!("Contention under {}", lock.as_str());
        s.backend = Backend::list().iter().find(|backend| lock.fits(Some(backend))).cloned();
        s.lock = lock;
        s.shop.stock = 3;
        s.shop.buyers = 4;
        s.duration = Duration::from_secs(5);
    })
}

fn on_redis(recipe: fn(RedisLockSettings) -> Recipe) -> Scenario {
    let settings = RedisLockSettings { ttl: TTL, ..RedisLockSettings::default() };
    contention(recipe(settings)).but(|s| s.duration = Duration::from_secs(60))
}

fn in_memory(processes: u16) -> Scenario {
    contention(Recipe::Jvm(JvmLockSettings::default()))
        .but(|s| s.backend = Some(Backend::Memory { processes }))
}

/// A fault of `node` for so long, when that node (or anybody) writes down the `nth` such note.
fn fault(action: fn(String) -> Action, node: &str, when: Trigger, seconds: u64) -> Fault {
    let length = Some(Duration::from_secs(seconds));
    Fault::new(Start::When(when), length, action(node.to_owned()))
}

fn first(event: &str, node: Option<&str>) -> Trigger {
    let (node, event) = (node.map(str::to_owned), event.to_owned());
    Trigger { node, event, nth: 1, after: Duration::ZERO }
}

fn pause(node: String) -> Action {
    Action::Pause { node }
}

fn crash(node: String) -> Action {
    Action::Crash { node }
}

#[test]
fn without_a_lock_the_same_buyers_oversell() {
    contention(Recipe::None).sweep(0..40).must_find(Oversell);
}

#[test]
fn one_jvm_is_safe_when_it_stops_between_read_and_write() {
    for (action, seconds) in [(pause as fn(String) -> Action, 30), (crash, 1)] {
        let scenario = in_memory(1).but(|s| {
            s.duration = Duration::from_secs(60);
            s.faults.push(fault(action, "jvm-1", first("stock-seen", None), seconds));
        });
        for kind in [TwoHolders, Oversell] {
            scenario.clone().sweep(0..40).must_never(kind);
        }
    }
}

#[test]
fn two_jvms_have_two_locks_and_no_token_helps() {
    for fencing in [Fencing::Off, Fencing::Writes, Fencing::ReadsAndWrites] {
        let scenario = in_memory(2).but(|s| s.shop.fencing = fencing);
        scenario.clone().sweep(0..40).must_find(TwoHolders);
        scenario.sweep(0..40).must_find(Oversell);
    }
}

/// buyer-1 stops after its write for longer than its lease, buyer-2 stops while it holds after it.
fn late_release(recipe: fn(RedisLockSettings) -> Recipe) -> Scenario {
    on_redis(recipe).but(|s| {
        s.faults.push(fault(pause, "buyer-1", first("write-taken", None), 11));
        s.faults.push(fault(pause, "buyer-2", first("stock-seen", Some("buyer-2")), 3));
    })
}

#[test]
fn a_late_plain_del_lets_a_third_one_in_and_a_compare_and_delete_does_not() {
    late_release(Recipe::SetNxPlainDel).sweep(0..80).must_find(Oversell);
    late_release(Recipe::SetNx).sweep(0..80).sample().must_never(Oversell);
    late_release(Recipe::SetNx).sweep(0..80).sample().must_never(StaleWrite);
}

#[test]
fn a_release_in_two_steps_removes_another_clients_lock_and_one_step_does_not() {
    of_corpus("get-del").sweep(0..40).must_find(ForeignRelease);
    of_corpus("get-del-cure").sweep(0..40).must_never(ForeignRelease);
}

#[test]
fn only_a_renewal_that_looks_tells_a_holder_in_time_that_it_has_lost_the_lock() {
    for blind in ["renewal-expires", "renewal-sets-again", "renewal-retakes"] {
        of_corpus(blind).sweep(0..40).must_find(Oversell);
    }
    for cure in ["renewal-compares", "renewal-sets-again-cure", "renewal-retakes-cure"] {
        never_as_written(&of_corpus(cure), 0..40, Oversell);
        // If the pause comes later in the work, the write leaves before the renewal has its reply.
        of_corpus(cure).sweep(0..40).must_find(Oversell);
    }
}

/// buyer-1 crashes when the key has just been set.
fn crash_at_the_key(recipe: fn(RedisLockSettings) -> Recipe) -> Scenario {
    on_redis(recipe).but(|s| {
        s.faults.push(fault(crash, "buyer-1", first("key-set", Some("redis")), 1));
    })
}

#[test]
fn a_crash_between_setnx_and_expire_stops_the_shop_and_one_command_does_not() {
    let sold = |scenario: Scenario, seed| scenario.run(seed).expect("runs").verdict.books.sold;
    let stuck = |seed: &u64| sold(crash_at_the_key(Recipe::SetnxExpire), *seed) == 0;
    let stuck: Vec<u64> = (0..20).filter(stuck).collect();
    assert!(!stuck.is_empty(), "under no seed is buyer-1 the first");
    for seed in stuck {
        assert_eq!(sold(crash_at_the_key(Recipe::SetNx), seed), 3, "seed {seed}");
    }
}

#[test]
fn a_token_that_is_counted_after_the_grant_lets_an_older_holder_pass() {
    // After buyer-1 has set the expiry, and before it has counted.
    let expiry_set = Trigger { nth: 2, ..first("key-set", Some("redis")) };
    let scenario = |recipe| {
        on_redis(recipe).but(|s| {
            s.shop.stock = 20;
            s.shop.fencing = Fencing::ReadsAndWrites;
            s.shop.buyer.browse = (Duration::from_millis(500), Duration::from_millis(1_500));
            s.faults.push(fault(pause, "buyer-1", expiry_set.clone(), 15));
        })
    };
    scenario(Recipe::SetnxExpire).sweep(0..40).must_find(StaleWrite);
    scenario(Recipe::SetNx).sweep(0..40).must_never(StaleWrite);
}
