//! The options of redis-py's `Lock` and of its client.

use std::time::Duration;

use crate::locks::redis::RedisLockSettings;
use crate::named::named;
use crate::note::Name;

/// A major release of redis-py.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Version {
    /// 5.3.1.
    V5,
    /// 6.0.0.
    V6,
    /// 7.0.0.
    V7,
    /// 8.2.1.
    #[default]
    V8,
}

named!(Version: "redis-py-5" => V5, "redis-py-6" => V6, "redis-py-7" => V7, "redis-py-8" => V8);

/// The settings of redis-py's `Lock`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RedisPySettings {
    pub version: Version,
    pub key: Name,
    /// The lease (`timeout`), or [`RedisLockSettings::NO_EXPIRY`].
    pub ttl: Duration,
    /// The wait before the next try (`sleep`).
    pub poll: Duration,
    /// How long the client waits for a connection or an answer (`socket_timeout`), or
    /// [`Self::NO_TIMEOUT`]. `None` is the default of the release.
    pub timeout: Option<Duration>,
    /// How often the client sends a command again. `None` is the default of the release.
    pub retries: Option<u32>,
    /// How often the holder calls `extend`. With `None`, it never does.
    pub extend_every: Option<Duration>,
    /// The time that the holder passes to `extend`. `None` brings the lease back to `ttl`.
    pub extend_by: Option<Duration>,
    /// Whether that time replaces the rest of the lease. Otherwise the server adds it.
    pub replace_ttl: bool,
    /// The number of replicas that the application waits for after a grant (`WAIT`).
    pub wait_replicas: u32,
}

impl RedisPySettings {
    /// The value of [`timeout`](Self::timeout) for a client that waits for ever.
    pub const NO_TIMEOUT: Duration = Duration::MAX;

    /// Returns the length of the lease, or `None` for a lock without an expiry.
    pub const fn lease(&self) -> Option<Duration> {
        crate::locks::redis::lease_of(self.ttl)
    }

    /// Returns the settings that the lock shares with the other locks on one key.
    pub fn on_one_key(&self) -> RedisLockSettings {
        let timeout = self.timeout.unwrap_or(match self.version {
            // `client.py`: `socket_timeout: Optional[float] = None`.
            Version::V5 | Version::V6 | Version::V7 => Self::NO_TIMEOUT,
            // `_defaults.py`: `DEFAULT_SOCKET_TIMEOUT`.
            Version::V8 => Duration::from_secs(5),
        });
        RedisLockSettings {
            key: self.key.clone(),
            ttl: self.ttl,
            poll: self.poll,
            poll_jitter: Duration::ZERO,
            timeout,
            wait_replicas: self.wait_replicas,
            ..RedisLockSettings::default()
        }
    }
}

impl Default for RedisPySettings {
    fn default() -> Self {
        // The library has no default lease. This one lets a scenario change the recipe and nothing else.
        let RedisLockSettings { key, ttl, poll, wait_replicas, .. } = RedisLockSettings::default();
        Self {
            version: Version::default(),
            key,
            ttl,
            poll,
            timeout: None,
            retries: None,
            extend_every: None,
            extend_by: None,
            replace_ttl: false,
            wait_replicas,
        }
    }
}
