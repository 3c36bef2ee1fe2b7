//! The options of node-redlock and of the ioredis clients under it.

use std::time::Duration;

use crate::locks::redis::set_nx_renewed::OnLost;
use crate::locks::redlock::RedlockSettings;
use crate::named::named;
use crate::note::Name;

/// A release of the npm package `redlock`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Version {
    /// 4.2.0, which `npm install redlock` installs.
    #[default]
    V4,
    /// 5.0.0-beta.2.
    V5,
}

named!(Version: "redlock-4" => V4, "redlock-5" => V5);

/// The settings of node-redlock.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct NodeRedlockSettings {
    pub version: Version,
    /// The key, which is the same on every server.
    pub key: Name,
    /// The time to live of the key.
    pub ttl: Duration,
    /// How long a server has to answer (`commandTimeout` of ioredis). `None` waits for ever.
    pub timeout: Option<Duration>,
    /// The allowance for clock drift, in millionths of the time to live.
    pub drift_ppm: u32,
    /// How many tries follow the first one.
    pub retry_count: u32,
    /// The mean wait between two tries.
    pub retry_delay: Duration,
    /// The most that a wait can be shorter or longer.
    pub retry_jitter: Duration,
    /// Whether the client extends the lease while it holds the lock.
    pub extend: bool,
    /// How long before the end of the validity the client extends the lease.
    pub extend_before: Duration,
    /// What the holder does when it learns that an extension has failed.
    pub on_lost: OnLost,
}

impl NodeRedlockSettings {
    /// Returns the time to live minus the allowance for drift.
    pub fn validity(&self) -> Duration {
        // Both releases: `Math.round(driftFactor * ttl) + 2`.
        let drift_ms =
            (self.ttl.as_millis() * u128::from(self.drift_ppm) + 500_000) / 1_000_000 + 2;
        self.ttl.saturating_sub(Duration::from_millis(u64::try_from(drift_ms).unwrap_or(u64::MAX)))
    }
}

impl Default for NodeRedlockSettings {
    fn default() -> Self {
        // The library has no default lease.
        let RedlockSettings { key, ttl, drift_ppm, extend_before, .. } = RedlockSettings::default();
        Self {
            version: Version::default(),
            key,
            ttl,
            // ioredis 6.2.0: `DEFAULT_REDIS_OPTIONS` has no `commandTimeout`.
            timeout: None,
            drift_ppm,
            // `defaults` of 4.2.0, and `defaultSettings` of 5.0.0-beta.2.
            retry_count: 10,
            retry_delay: Duration::from_millis(200),
            retry_jitter: Duration::from_millis(100),
            extend: false,
            extend_before,
            on_lost: OnLost::Stops,
        }
    }
}
