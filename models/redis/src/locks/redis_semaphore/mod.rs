//! The `Semaphore` of redis-semaphore, an npm package: up to N clients hold a permit at the same
//! time.
//!
//! ```text
//! semaphore  acquires and releases a permit
//! refresh    keeps the permit while the client works
//! ioredis    sends commands again after a broken connection
//! scripts    the Lua scripts
//! ```
//!
//! The semaphore is a sorted set. Each holder is a member, and its score is the time of the
//! *client's* clock at which the client took or last refreshed its permit. How it behaves:
//!
//! * **A permit is free**: one script adds the client if fewer than N members are unexpired, and
//!   removes the expired ones. The release removes the client.
//! * **No permit is free**: the client tries again every 10 ms. After 10 s `acquire()` throws, and the
//!   caller calls it again.
//! * **The answer is lost**: ioredis sends the script again. The client's member may already be in
//!   the set. If the set is full with it, the client waits for its own permit to expire.
//! * **The client works for long**: a timer refreshes the permit after 0.8 of its time, 8 s of 10 s.
//! * **The client is paused, or its network is cut, for longer than that time**: another client
//!   removes its member and takes the permit. The first client learns of it from its next refresh
//!   ([`RedisSemaphoreSettings::on_lost`]).
//! * **Two clocks differ**: a client removes all members whose time has passed by its *own* clock. If
//!   the clocks differ by 2 s, a permit is removed before its first refresh. If they differ by 10 s, it
//!   is removed at once. Then more than N clients work.
//! * **The holder crashes**: its member stays until it expires.
//!
//! With one permit, the semaphore is a lock.
//!
//! Differences from the package:
//!
//! * A lost permit makes `onLockLost` throw by default, which ends the Node.js process. The model's
//!   buyer stops its work and comes back for another order.
//! * ioredis has no limit for an answer. The model's client gives a connection up after
//!   [`RedisSemaphoreSettings::timeout`], and sends the command again.
//! * A refresh has a connection of its own.
//!
//! `MultiSemaphore` differs only in the number of members that one client adds. `RedlockSemaphore`
//! runs the same scripts on several servers. They are not modelled.
//!
//! Source: redis-semaphore 5.8.0 (npm), `lib/`, with ioredis 6.2.0.

mod ioredis;
mod refresh;
mod scripts;
mod semaphore;
#[cfg(test)]
mod tests;

use std::time::Duration;

pub(super) use self::scripts::SCRIPTS;
pub use self::semaphore::Semaphore;
use super::Reaction;
use crate::note::Name;

/// The settings of a semaphore and of its client.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RedisSemaphoreSettings {
    /// The key of the sorted set. The package puts `semaphore:` before the name that its user gives.
    pub key: Name,
    /// The number of clients that can hold a permit at the same time: `limit`. All clients have to use
    /// the same number.
    pub permits: u32,
    /// How long a permit lasts unless it is refreshed: `lockTimeout`.
    pub ttl: Duration,
    /// The time between two refreshes: `refreshInterval`. Zero refreshes nothing, and `None` stands for
    /// 0.8 of `ttl`.
    pub refresh_interval: Option<Duration>,
    /// How long `acquire()` tries before it throws: `acquireTimeout`.
    pub acquire_timeout: Duration,
    /// The wait before the next try: `retryInterval`.
    pub retry_interval: Duration,
    /// The reaction of the holder when a refresh finds its permit gone: `onLockLost`.
    pub on_lost: Reaction,
    /// How long the client waits for a connection or an answer.
    pub timeout: Duration,
}

impl RedisSemaphoreSettings {
    /// Returns the time between two refreshes. Zero means that there are none.
    pub fn refresh_interval(&self) -> Duration {
        // `Lock.js`, `REFRESH_INTERVAL_COEF`.
        self.refresh_interval.unwrap_or_else(|| self.ttl * 4 / 5)
    }
}

impl Default for RedisSemaphoreSettings {
    fn default() -> Self {
        Self {
            key: Name::from_static("semaphore:stock"),
            // The package has no default.
            permits: 2,
            // `misc.js`, `defaultTimeoutOptions`.
            ttl: Duration::from_secs(10),
            refresh_interval: None,
            acquire_timeout: Duration::from_secs(10),
            retry_interval: Duration::from_millis(10),
            on_lost: Reaction::Stops,
            // ioredis, `RedisOptions.js`, `connectTimeout`.
            timeout: Duration::from_secs(10),
        }
    }
}
