//! When ioredis connects again, and when it gives up.
//!
//! Source: ioredis 6.2.0, `built/redis/RedisOptions.js`.

use std::time::Duration;

use crate::process::Host;

/// Source: `maxRetriesPerRequest`.
pub const MAX_RETRIES: u32 = 20;

/// Source: `connectTimeout`.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// Source: `keepAlive`.
pub const KEEP_ALIVE: Duration = Duration::from_secs(30);

/// Returns the wait before the next connection, after so many earlier waits. Source: `retryStrategy`.
pub fn reconnect_delay(host: &Host, retries: u32) -> Duration {
    const FIRST: Duration = Duration::from_millis(50);
    const LONGEST: Duration = Duration::from_secs(5);
    let jitter = host.random(|random| random.below(200));
    (FIRST * 2_u32.saturating_pow(retries)).min(LONGEST) + Duration::from_millis(jitter)
}
