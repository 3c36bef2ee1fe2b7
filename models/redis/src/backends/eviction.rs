//! The case `eviction` of `check`.

use fencepost_product::{Need, Row};

use crate::model::server::{MaxmemoryPolicy, RedisSettings};

const EVICTION: Row = Row {
    // Another client fills the memory within 2 s, and replaces all keys as often. A larger memory only takes longer.
    settings: &["backend.maxmemory=1MiB", "load.keys_per_second=40", "load.value_bytes=16384"],
    detail: "the memory is full",
    ..Row::named("eviction", "a full memory")
};

const SEVERAL_MASTERS: Need = Need::Untried("the check cannot fill the memory of several masters");

/// Returns the row that fills the server's memory, if the user has set a policy that evicts keys.
pub const fn rows(redis: &RedisSettings, masters: usize) -> &'static [Row] {
    match (redis.maxmemory_policy, masters) {
        (MaxmemoryPolicy::NoEviction, _) => &[Row { needs: &[Need::OtherSettings], ..EVICTION }],
        (_, 1) => &[EVICTION],
        _ => &[Row { needs: &[SEVERAL_MASTERS], ..EVICTION }],
    }
}
