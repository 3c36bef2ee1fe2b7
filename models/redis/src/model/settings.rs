//! The settings of `redis.conf` that the model knows.

pub use super::events::EventClasses;
pub use super::keyspace::ListLimits;
use super::{Release, SavePoints};
use crate::machine::NodeId;

/// The settings of `redis.conf` that the model knows.
///
/// The defaults are those of Redis 7.0.15, except for `save`. Redis writes snapshots (RDB) by
/// default, the model writes none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RedisSettings {
    /// The release that a backend installs. `None` is the model of Redis 7.0.15.
    pub version: Option<Release>,
    /// When that release saves snapshots: `save`. `None` is its default, and no snapshots without a `version`
    /// or a stock in Redis.
    pub save: Option<SavePoints>,
    /// How often `serverCron` runs in a second: `hz`, 1 to 500.
    pub hz: u32,
    /// The data that the server keeps on disk: `appendonly` and `appendfsync`.
    pub persistence: Persistence,
    /// The memory limit in bytes: `maxmemory`, 0 for no limit. Above it the server evicts keys or
    /// refuses writes.
    pub maxmemory_bytes: u64,
    /// The keys that the server evicts at the limit: `maxmemory-policy`.
    pub maxmemory_policy: MaxmemoryPolicy,
    /// The number of keys that the server samples to choose one for eviction: `maxmemory-samples`,
    /// 1 to 2147483647.
    pub maxmemory_samples: u32,
    /// The keyspace events that the server publishes: `notify-keyspace-events`.
    pub notify_keyspace_events: EventClasses,
    /// The largest hash that Redis stores as a listpack: `hash-max-listpack-entries` and
    /// `hash-max-listpack-value`.
    pub hash_limits: ListLimits,
    /// After this many seconds of silence the server disconnects a client: `timeout`, 0 for never.
    pub timeout_s: u32,
    /// Clients may send `DEBUG`: `enable-debug-command`.
    pub enable_debug_command: bool,
    /// The server has a configuration file, and `CONFIG REWRITE` can write to it. The file keeps
    /// only the master that the server follows.
    pub has_config_file: bool,
    /// The master that the server follows when it starts: `replicaof`.
    pub replica_of: Option<NodeId>,
    pub replication: ReplicationSettings,
}

/// The settings of `redis.conf` for replication.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReplicationSettings {
    /// The rank of this replica when Sentinel chooses the next master: `replica-priority`. Sentinel
    /// prefers the lowest number and never chooses 0.
    pub priority: u32,
    /// The number of good replicas that a master needs to take writes: `min-replicas-to-write`, 0
    /// for no condition.
    pub min_replicas_to_write: u32,
    /// A replica is good if the master heard from it within this many seconds:
    /// `min-replicas-max-lag`, 0 for no condition.
    pub min_replicas_max_lag_s: u32,
    /// After this many seconds of silence a master or a replica drops the connection:
    /// `repl-timeout`.
    pub timeout_s: u32,
    /// The interval in seconds at which a master pings its replicas: `repl-ping-replica-period`.
    pub ping_period_s: u32,
    /// The size of the backlog, which keeps the end of the stream for replicas that reconnect:
    /// `repl-backlog-size`.
    pub backlog_bytes: u64,
    /// A master without replicas keeps the backlog for this many seconds: `repl-backlog-ttl`, 0 for
    /// ever.
    pub backlog_ttl_s: u32,
    /// A master waits this many seconds for further replicas before it sends them a copy of its
    /// data: `repl-diskless-sync-delay`.
    pub sync_delay_s: u32,
    /// A replica refuses writes from its clients: `replica-read-only`.
    pub read_only: bool,
    /// A replica that has lost its master still answers its clients: `replica-serve-stale-data`.
    pub serve_stale_data: bool,
}

impl Default for ReplicationSettings {
    fn default() -> Self {
        // Source: `config.c`, `static_configs`.
        Self {
            priority: 100,
            min_replicas_to_write: 0,
            min_replicas_max_lag_s: 10,
            timeout_s: 60,
            ping_period_s: 10,
            backlog_bytes: 1 << 20,
            backlog_ttl_s: 3600,
            sync_delay_s: 5,
            read_only: true,
            serve_stale_data: true,
        }
    }
}

impl Default for RedisSettings {
    fn default() -> Self {
        // Source: `server.h`, `CONFIG_DEFAULT_HZ`; `config.c` for the others.
        Self {
            version: None,
            save: None,
            hz: 10,
            persistence: Persistence::None,
            maxmemory_bytes: 0,
            maxmemory_policy: MaxmemoryPolicy::NoEviction,
            maxmemory_samples: 5,
            notify_keyspace_events: EventClasses::NONE,
            hash_limits: ListLimits::default(),
            timeout_s: 0,
            enable_debug_command: false,
            has_config_file: false,
            replica_of: None,
            replication: ReplicationSettings::default(),
        }
    }
}

/// The data that a Redis server keeps on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Persistence {
    /// No data: `appendonly no`, the default. The server has no keys after a restart.
    None,
    /// Every change, in an append-only file: `appendonly yes`.
    Aof(AppendFsync),
}

impl Persistence {
    /// All variants, with their names in scenario files.
    pub const ALL: [(&'static str, Self); 4] = [
        ("none", Self::None),
        ("aof-no", Self::Aof(AppendFsync::No)),
        ("aof-everysec", Self::Aof(AppendFsync::EverySecond)),
        ("aof-always", Self::Aof(AppendFsync::Always)),
    ];

    /// Returns the fsync policy, or Redis's default policy if there is no file.
    pub const fn appendfsync(self) -> AppendFsync {
        match self {
            Self::None => AppendFsync::EverySecond,
            Self::Aof(policy) => policy,
        }
    }

    /// Returns the name in scenario files.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Aof(AppendFsync::No) => "aof-no",
            Self::Aof(AppendFsync::EverySecond) => "aof-everysec",
            Self::Aof(AppendFsync::Always) => "aof-always",
        }
    }
}

/// When the server syncs the append-only file, so that it survives a power loss: `appendfsync`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AppendFsync {
    /// When the kernel decides. In the model the kernel never does.
    No,
    /// About once a second, on a thread of its own. This is Redis's default.
    EverySecond,
    /// Before the server sends a reply.
    Always,
}

impl AppendFsync {
    /// All policies, with their names in `redis.conf`.
    pub const ALL: [(&'static str, Self); 3] =
        [("everysec", Self::EverySecond), ("always", Self::Always), ("no", Self::No)];

    /// Returns the name in `redis.conf`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::EverySecond => "everysec",
            Self::Always => "always",
            Self::No => "no",
        }
    }
}

/// The keys that the server evicts when its memory is full: `maxmemory-policy`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MaxmemoryPolicy {
    /// Evicts no keys, and refuses commands that may need memory. This is Redis's default.
    NoEviction,
    /// Evicts the least recently used keys.
    AllKeysLru,
    /// Evicts the least frequently used keys.
    AllKeysLfu,
    /// Evicts random keys.
    AllKeysRandom,
    /// Evicts the least recently used keys among those with an expiry.
    VolatileLru,
    /// Evicts the least frequently used keys among those with an expiry.
    VolatileLfu,
    /// Evicts random keys among those with an expiry.
    VolatileRandom,
    /// Evicts the keys that expire first.
    VolatileTtl,
}

impl MaxmemoryPolicy {
    /// All policies, with their names in `redis.conf` and in scenario files.
    pub const ALL: [(&'static str, Self); 8] = [
        ("noeviction", Self::NoEviction),
        ("allkeys-lru", Self::AllKeysLru),
        ("allkeys-lfu", Self::AllKeysLfu),
        ("allkeys-random", Self::AllKeysRandom),
        ("volatile-lru", Self::VolatileLru),
        ("volatile-lfu", Self::VolatileLfu),
        ("volatile-random", Self::VolatileRandom),
        ("volatile-ttl", Self::VolatileTtl),
    ];

    /// Returns the name in `redis.conf` and in scenario files.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::NoEviction => "noeviction",
            Self::AllKeysLru => "allkeys-lru",
            Self::AllKeysLfu => "allkeys-lfu",
            Self::AllKeysRandom => "allkeys-random",
            Self::VolatileLru => "volatile-lru",
            Self::VolatileLfu => "volatile-lfu",
            Self::VolatileRandom => "volatile-random",
            Self::VolatileTtl => "volatile-ttl",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_listed_as_they_are_written() {
        assert!(Persistence::ALL.iter().all(|(name, it)| *name == it.as_str()));
        assert!(AppendFsync::ALL.iter().all(|(name, it)| *name == it.as_str()));
        assert!(MaxmemoryPolicy::ALL.iter().all(|(name, it)| *name == it.as_str()));
    }
}
