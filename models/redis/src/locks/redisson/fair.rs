//! `RedissonFairLock`, the lock of `RedissonClient.getFairLock`. It is an [`RLock`](super::rlock::RLock)
//! whose waiting clients stand in a queue on the server.
//!
//! * **Another client holds the lock**: the script puts the client at the end of the queue. A sorted set
//!   has the time until which each client keeps its place: `fairLockWaitTimeout` after the client before
//!   it, or after the end of the holder's lease.
//! * **Release**: the server wakes only the first client of the queue. Each has a channel of its own.
//! * **A waiting client dies or stops**: it keeps its place until its time is over, at least five minutes.
//!   Until then no client behind it gets the lock, although the lock is free. Those that look at the lock
//!   are told to wait for 0 ms, so they ask again at once, without a pause.
//! * **The clocks of the clients** decide whose time is over. A client whose clock is far ahead removes the
//!   others from the queue. They come back when they next look at the lock, at the end of the queue. Until
//!   then no release wakes them.
//! * **`tryLock` gives up**: another script removes the client from the queue.
//! * **`lock()` throws**: the client keeps its place.
//! * **The holder's lease is over**: if no other client has the lock, its release succeeds.
//!
//! Source: `RedissonFairLock`.

use std::time::Duration;

use bytes::Bytes;

use super::rlock::millis;
use super::{RedissonSettings, prefixed, scripts};
use crate::model::client::{Script, ScriptCall};
use crate::note::Name;

/// The settings of a fair lock.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FairLockSettings {
    /// The settings that it has in common with the other locks.
    pub lock: RedissonSettings,
    /// How long a waiting client keeps its place in the queue after the turn of the client before it.
    pub wait_timeout: Duration,
}

impl Default for FairLockSettings {
    fn default() -> Self {
        Self {
            lock: RedissonSettings::default(),
            // `Config.fairLockWaitTimeout = 5 * 60000`.
            wait_timeout: Duration::from_secs(300),
        }
    }
}

/// The queue of a fair lock, as one of its threads uses it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Queue {
    /// The waiting threads, in their order.
    threads: Bytes,
    /// The key with the deadline of each waiting thread.
    timeouts: Bytes,
    wait_timeout: Duration,
    /// The limit of the `tryLock()` that asks for the lock. A place lasts for as long.
    limit: Option<Duration>,
}

impl Queue {
    pub(super) fn new(lock: &Name, wait_timeout: Duration) -> Self {
        let threads = prefixed("redisson_lock_queue", lock);
        let timeouts = prefixed("redisson_lock_timeout", lock);
        Self { threads, timeouts, wait_timeout, limit: None }
    }

    /// The next tries belong to a `tryLock()` with that limit, or to a `lock()`.
    pub(super) const fn ask_within(&mut self, limit: Option<Duration>) {
        self.limit = limit;
    }

    /// The keys of the scripts that lock and unlock, up to the queue's.
    pub(super) fn keys(&self, lock: &Bytes) -> [Bytes; 3] {
        [lock.clone(), self.threads.clone(), self.timeouts.clone()]
    }

    /// How long a thread keeps its place, in milliseconds.
    pub(super) fn place_lasts(&self) -> Bytes {
        millis(self.limit.unwrap_or(self.wait_timeout))
    }

    /// Removes a thread that gives up. Source: `acquireFailedAsync`.
    pub(super) fn leave(&self, thread: Bytes) -> ScriptCall {
        Script::new(scripts::LEAVE_QUEUE)
            .call([self.threads.clone(), self.timeouts.clone()], [thread, self.place_lasts()])
    }
}
