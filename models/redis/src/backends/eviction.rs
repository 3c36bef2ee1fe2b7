//! The case `eviction` of `check`.

use std::time::Duration;

use fencepost_product::{Conditions, OwnCase, Plan, Watched};

use crate::model::server::{MaxmemoryPolicy, RedisSettings};

pub const EVICTION: OwnCase =
    OwnCase { name: "eviction", in_words: "a full memory", plan, covers: |_, _| false };

/// Fills the server's memory, if the user has set a policy that evicts keys.
fn plan(it: &Watched<'_>) -> Option<Plan> {
    let redis: &RedisSettings = it.backend.server.downcast_ref()?;
    if redis.maxmemory_policy == MaxmemoryPolicy::NoEviction {
        return None;
    }
    if it.masters > 1 {
        return Some(Plan::NotJudged("the check cannot fill the memory of several masters"));
    }
    Some(Plan::Conditions(Conditions {
        // Another client fills the memory within 2 s, and replaces all keys as often. A larger memory only takes longer.
        settings: &["backend.maxmemory=1MiB", "load.keys_per_second=40", "load.value_bytes=16384"],
        later: Duration::from_secs(3),
        longest_hold: Duration::from_secs(60),
        detail: "the memory is full",
        ..Conditions::default()
    }))
}
