//! The names of `redis.conf` and `sentinel.conf`. Source: `config.c`; `sentinel.c`, `sentinelHandleConfiguration`.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_product::{Config, ConfigFile, ConfigKey as Key, MonitoredMaster};

use super::sentinel::RedisSentinel;
use crate::model::{SavePoints, is_real_parameter};

pub const CONFIG: Config = Config { keys: KEYS, has_key, name_of, read };

const KEYS: &[Key] = &[
    Key::new("save", "save"),
    Key::new("appendonly", "persistence"),
    Key::new("appendfsync", "persistence"),
    Key::new("maxmemory", "maxmemory"),
    Key::new("maxmemory-policy", "maxmemory_policy"),
    Key::new("maxmemory-samples", "maxmemory_samples"),
    Key::new("hz", "hz"),
    Key::new("notify-keyspace-events", "notify_keyspace_events"),
    Key::new("timeout", "timeout_s"),
    Key::new("enable-debug-command", "enable_debug_command"),
    Key::new("replica-priority", "replica_priority"),
    Key::new("slave-priority", "replica_priority"),
    Key::new("min-replicas-to-write", "min_replicas_to_write"),
    Key::new("min-slaves-to-write", "min_replicas_to_write"),
    Key::new("min-replicas-max-lag", "min_replicas_max_lag_s"),
    Key::new("min-slaves-max-lag", "min_replicas_max_lag_s"),
    Key::new("repl-timeout", "repl_timeout_s"),
    Key::new("repl-ping-replica-period", "repl_ping_replica_period_s"),
    Key::new("repl-ping-slave-period", "repl_ping_replica_period_s"),
    Key::new("repl-backlog-ttl", "repl_backlog_ttl_s"),
    Key::new("repl-backlog-size", "repl_backlog_size"),
    Key::new("repl-diskless-sync-delay", "repl_diskless_sync_delay_s"),
    Key::new("replica-read-only", "replica_read_only"),
    Key::new("slave-read-only", "replica_read_only"),
    Key::new("replica-serve-stale-data", "replica_serve_stale_data"),
    Key::new("slave-serve-stale-data", "replica_serve_stale_data"),
    Key::new("quorum", "quorum"),
    Key::in_milliseconds("down-after-milliseconds", "down_after"),
    Key::in_milliseconds("failover-timeout", "failover_timeout"),
    Key::new("parallel-syncs", "parallel_syncs"),
    Key::in_milliseconds("cluster-node-timeout", "node_timeout"),
    Key::new("cluster-require-full-coverage", "require_full_coverage"),
    Key::new("cluster-allow-replica-migration", "allow_replica_migration"),
    Key::new("cluster-allow-reads-when-down", "allow_reads_when_down"),
    Key::new("cluster-replica-no-failover", "replica_no_failover"),
    Key::new("cluster-slave-no-failover", "replica_no_failover"),
    Key::new("cluster-replica-validity-factor", "replica_validity_factor"),
    Key::new("cluster-slave-validity-factor", "replica_validity_factor"),
];

/// The keys that `CONFIG GET` does not show: those of `sentinel.conf`, and those that only a file can have.
const OTHERS: &str = "announce-hostnames announce-ip announce-port auth-pass auth-user client-reconfig-script \
    config-epoch current-epoch deny-scripts-reconfig known-replica known-sentinel known-slave leader-epoch \
    master-reboot-down-after-period myid notification-script resolve-hostnames sentinel-pass sentinel-user \
    include loadmodule rename-command user";

fn has_key(name: &str) -> bool {
    OTHERS.split(' ').any(|it| it == name) || is_real_parameter(name)
}

/// One line, such as `hz 10` or `sentinel monitor shop 127.0.0.1 6379 2`.
struct Line<'t> {
    name: String,
    master: Option<&'t str>,
    values: Vec<&'t str>,
}

impl<'t> Line<'t> {
    fn parse(line: &'t str) -> Self {
        let words: Vec<&str> =
            line.split_whitespace().map(|word| word.trim_matches(['"', '\''])).collect();
        let is_sentinel = words.first().is_some_and(|word| word.eq_ignore_ascii_case("sentinel"));
        let (name, master, values) = match &words[..] {
            [_, name, master, values @ ..] if is_sentinel && !values.is_empty() => {
                (*name, Some(*master), values)
            }
            [_, name, values @ ..] if is_sentinel => (*name, None, values),
            [name, values @ ..] => (*name, None, values),
            [] => ("", None, &[][..]),
        };
        let name = name.to_ascii_lowercase();
        match (master, values) {
            (Some(_), [.., quorum]) if name == "monitor" => {
                Self { name: "quorum".to_owned(), master, values: vec![quorum] }
            }
            _ => Self { name, master, values: values.to_vec() },
        }
    }
}

fn name_of(line: &str) -> String {
    Line::parse(line).name
}

fn read(lines: &[&str]) -> ConfigFile {
    let mut file = ConfigFile::default();
    let mut save_points: Option<Vec<&str>> = None;
    let mut masters: BTreeMap<&str, Vec<Line<'_>>> = BTreeMap::new();
    for line in lines.iter().map(|line| Line::parse(line)) {
        match line.master {
            Some(master) => masters.entry(master).or_default().push(line),
            // Each line adds save points, and an empty one removes all.
            None if line.name == "save" && line.values.concat().is_empty() => {
                save_points = Some(Vec::new());
            }
            None if line.name == "save" => save_points.get_or_insert_default().extend(line.values),
            None => file.settings.push((line.name, line.values.join(" "))),
        }
    }
    // A scenario can have no snapshots, but a server without the line has its default save points.
    let of_server = masters.is_empty().then(|| SavePoints::default().to_string());
    let save = save_points.map(|points| without_repeats(&points)).or(of_server);
    file.settings.extend(save.map(|points| ("save".to_owned(), points)));
    file.masters = masters.into_iter().map(|(name, lines)| monitored(name, lines)).collect();
    file
}

/// Joins pairs of seconds and changes. A repeated pair changes nothing.
fn without_repeats(save_points: &[&str]) -> String {
    let mut seen = BTreeSet::new();
    let distinct = save_points.chunks(2).filter(|point| seen.insert(*point));
    distinct.flatten().copied().collect::<Vec<_>>().join(" ")
}

fn monitored(name: &str, lines: Vec<Line<'_>>) -> MonitoredMaster {
    // Scenarios shorten these two timeouts, so the options have to restore Sentinel's defaults.
    let RedisSentinel { down_after, failover_timeout, .. } = RedisSentinel::default();
    let mut settings = vec![
        ("down-after-milliseconds".to_owned(), down_after.as_millis().to_string()),
        ("failover-timeout".to_owned(), failover_timeout.as_millis().to_string()),
    ];
    let (mut peers, mut replicas) = (BTreeSet::new(), BTreeSet::new());
    for line in lines {
        let address: Vec<&str> = line.values.iter().copied().take(2).collect();
        match line.name.as_str() {
            "known-sentinel" => drop(peers.insert(address)),
            "known-replica" | "known-slave" => drop(replicas.insert(address)),
            _ => settings.push((line.name, line.values.join(" "))),
        }
    }
    MonitoredMaster {
        name: name.to_owned(),
        settings,
        // A Sentinel does not list itself.
        sentinels: (!peers.is_empty()).then(|| peers.len() + 1),
        replicas: (!replicas.is_empty()).then_some(replicas.len()),
    }
}
