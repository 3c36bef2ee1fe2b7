//! The replication settings of `redis.conf` in the `[backend]` section.

use fencepost_faults::toml::{Keys, RedisSize, Switch};

use super::conf::INT_MAX;
use crate::model::server::ReplicationSettings;

/// More than a simulated server will ever have; and the least that Redis takes (`server.h`,
/// `CONFIG_REPL_BACKLOG_MIN_SIZE`).
const BACKLOG: std::ops::RangeInclusive<u64> = 16 << 10..=1 << 40;

pub fn replication(keys: &mut Keys<'_, '_>, it: &mut ReplicationSettings) {
    for (name, meaning, least, place) in [
        (
            "replica_priority",
            "the replica's priority: Sentinel promotes the lowest number first, and never 0 \
             (`replica-priority`)",
            0,
            &mut it.priority,
        ),
        (
            "min_replicas_to_write",
            "how many up-to-date replicas a master needs to accept writes \
             (`min-replicas-to-write`)",
            0,
            &mut it.min_replicas_to_write,
        ),
        (
            "min_replicas_max_lag_s",
            "after how many seconds of silence a replica no longer counts as up to date \
             (`min-replicas-max-lag`)",
            0,
            &mut it.min_replicas_max_lag_s,
        ),
        (
            "repl_timeout_s",
            "after how many seconds of silence a master or a replica drops their connection \
             (`repl-timeout`)",
            1,
            &mut it.timeout_s,
        ),
        (
            "repl_ping_replica_period_s",
            "how many seconds a master waits between two pings to its replicas \
             (`repl-ping-replica-period`)",
            1,
            &mut it.ping_period_s,
        ),
        (
            "repl_backlog_ttl_s",
            "for how many seconds a master without replicas keeps its backlog \
             (`repl-backlog-ttl`); 0 means for ever",
            0,
            &mut it.backlog_ttl_s,
        ),
        (
            "repl_diskless_sync_delay_s",
            "how many seconds a master waits for more replicas before it sends them its data \
             (`repl-diskless-sync-delay`)",
            0,
            &mut it.sync_delay_s,
        ),
    ] {
        keys.key(name, meaning, least..=INT_MAX, place);
    }
    let read_only = "whether replicas refuse writes (`replica-read-only`)";
    keys.key("replica_read_only", read_only, Switch, &mut it.read_only);
    let stale =
        "whether a replica that has lost its master answers reads (`replica-serve-stale-data`)";
    keys.key("replica_serve_stale_data", stale, Switch, &mut it.serve_stale_data);
    let backlog = "how much data a replica can miss and still catch up without a full copy \
                   (`repl-backlog-size`)";
    keys.key("repl_backlog_size", backlog, RedisSize(BACKLOG), &mut it.backlog_bytes);
}
