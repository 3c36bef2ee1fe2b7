//! The case `eviction` of `check`.

use fencepost_product::{Group, Need, Row};

use crate::model::server::{MaxmemoryPolicy, RedisSettings};

/// Another client uses the server as a cache. About eight of its keys fit, so it replaces them all
/// several times a second. A larger memory only takes longer, and larger values only fill the
/// history of a run.
///
/// Its keys expire, and later than a lock. Without an expiry, a `volatile-…` policy could not evict
/// them. The server would then refuse every lock, and no run would have a holder.
///
/// The last setting is for a cluster. Each master has its own memory, so the lock's shard stands
/// for all.
const SETTINGS: &[&str] = &[
    "backend.maxmemory=880KiB",
    "load.keys_per_second=40",
    "load.value_bytes=2048",
    "load.ttl=24h",
    "backend.masters=1",
];

/// A cache is full in normal operation, so `--assume everyday` must not leave this case out.
const EVICTION: Row = Row {
    group: Group::Everyday,
    settings: SETTINGS.split_at(SETTINGS.len() - 1).0,
    detail: "the memory is full",
    ..Row::named("eviction", "a full memory")
};

const SEVERAL_MASTERS: Need = Need::Untried("the check cannot fill the memory of several masters");

/// The masters that keep a lock.
#[derive(Clone, Copy)]
pub enum Masters {
    One,
    OneOfCluster,
    Several,
}

/// Returns the row that fills the server's memory, if the user has set a policy that evicts keys.
pub const fn rows(redis: &RedisSettings, masters: Masters) -> &'static [Row] {
    match (redis.maxmemory_policy, masters) {
        (MaxmemoryPolicy::NoEviction, _) => &[Row { needs: &[Need::OtherSettings], ..EVICTION }],
        (_, Masters::One) => &[EVICTION],
        (_, Masters::OneOfCluster) => &[Row { settings: SETTINGS, ..EVICTION }],
        (_, Masters::Several) => &[Row { needs: &[SEVERAL_MASTERS], ..EVICTION }],
    }
}
