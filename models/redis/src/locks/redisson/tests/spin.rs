//! What the spin lock sends, and when.

use super::*;
use crate::locks::redisson::spin::{SpinLock, SpinLockSettings};

fn spinning(settings: SpinLockSettings) -> Bench {
    client(1, 1, move |host| SpinLock::new(host, SERVER, settings))
}

/// When a client asks for a lock that another one holds, in milliseconds, up to some time.
fn asks_at(settings: SpinLockSettings, until_ms: u64) -> Vec<u64> {
    let mut bench = spinning(settings);
    bench.connected(0);
    holder_of(&only(&mut bench), "30000");
    bench.reply(0, Reply::Int(30_000));
    let mut asked_at = Vec::new();
    for ms in 1..=until_ms {
        bench.time(ms);
        if !bench.commands().is_empty() {
            asked_at.push(ms);
            bench.reply(ms, Reply::Int(30_000));
        }
    }
    asked_at
}

#[test]
fn a_waiting_client_asks_again_after_about_twice_as_long_each_time_up_to_the_longest() {
    let asked_at = asks_at(SpinLockSettings::default(), 1_000);
    let waits: Vec<u64> = asked_at.windows(2).map(|pair| pair[1] - pair[0]).collect();
    assert_eq!(asked_at[0], 1);
    for (pair, fails) in waits.windows(2).zip(2..) {
        let longer = (2 * pair[0]).min(128)..=(2 * pair[0] + fails - 1).min(128);
        assert!(longer.contains(&pair[1]), "{waits:?}");
    }
    assert_eq!(waits.last(), Some(&128));
}

#[test]
fn with_equal_delays_it_always_waits_for_as_long() {
    let delay = Duration::from_millis(64);
    let settings =
        SpinLockSettings { initial_delay: delay, max_delay: delay, ..SpinLockSettings::default() };
    assert_eq!(asks_at(settings, 320), [64, 128, 192, 256, 320]);
}

#[test]
fn its_unlock_publishes_nothing() {
    let mut bench = spinning(SpinLockSettings::default());
    bench.connected(0);
    let holder = holder_of(&only(&mut bench), "30000");
    bench.reply(0, Reply::Nil);
    bench.time(1_000);
    let unlock = only(&mut bench);
    let latch = unlock[3].clone();
    assert!(latch.starts_with("redisson_unlock_latch:{lock:stock}:"), "{latch}");
    assert_eq!(unlock[..6], ["EVALSHA", "2", "lock:stock", &latch, "30000", &holder]);
    bench.reply(1_001, Reply::Int(1));
    assert_eq!(released(&bench), Some(ReleaseOutcome::Removed));
}

#[test]
fn a_timed_try_ends_with_the_first_refusal_after_its_time() {
    let mut bench = Bench::new(move |host| async move {
        let lock = SpinLock::new(&host, SERVER, SpinLockSettings::default());
        let mut lock = Guarded::new(host.clone(), lock);
        let held = lock.acquire_within(Some(Duration::from_millis(2))).await;
        assert!(held.is_none());
    });
    bench.connected(0);
    only(&mut bench);
    bench.reply(1, Reply::Int(30_000));
    bench.time(2);
    only(&mut bench);
    let gave_up = |bench: &Bench| bench.notes.iter().any(|it| matches!(it, Note::GaveUp { .. }));
    assert!(!gave_up(&bench), "it waits for the answer");
    bench.reply(3, Reply::Int(30_000));
    assert!(gave_up(&bench));
}
