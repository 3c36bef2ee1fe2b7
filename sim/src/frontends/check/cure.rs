//! The changes that can make a lock safer. Each one is a list of settings, so the user can try it
//! with `--set` or write it into a scenario file.

use std::time::Duration;

use fencepost_faults::show;

use super::question::{Question, apply};
use crate::scenario::Scenario;

/// A change of the lock, of its servers or of the store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cure {
    /// The change in a few words.
    pub change: String,
    /// The same as keys of a scenario file.
    pub settings: Vec<String>,
    pub scenario: Scenario,
}

/// The lease for a lock that has none: what Redisson and many others take.
const USUAL_LEASE: Duration = Duration::from_secs(30);

const FENCED: &str = "shop.fencing=reads-and-writes";

/// Returns the changes that are possible for a lock.
pub fn cures(question: &Question) -> Vec<Cure> {
    let scenario = &question.scenario;
    let recipe = scenario.lock.as_str();
    let servers = scenario.backend.as_ref();
    let is_redis = servers.is_some_and(|servers| servers.redis().is_some());
    let fails_over = servers.is_some_and(|servers| servers.replicas() > 0);
    let lease = |lease| format!("lock.{}={}", scenario.lock.lease_key(), show(lease));

    let mut changes: Vec<(String, Vec<String>)> = Vec::new();
    let mut offer = |can: bool, change: &str, settings: &[&str]| {
        if can {
            let settings = settings.iter().map(|setting| (*setting).to_owned()).collect();
            changes.push((change.to_owned(), settings));
        }
    };
    let token = match question.has_token() {
        true => "store checks the fencing token",
        false => "store checks a fencing token (add a counter)",
    };
    offer(scenario.lock.gives_tokens(), token, &[FENCED]);
    let fenced = ["lock.recipe=redisson-fenced", FENCED];
    offer(
        ["redisson", "redisson-spin", "redisson-fair"].contains(&recipe),
        "RFencedLock, and store checks its token",
        &fenced,
    );
    let generation = ["lock.token=generation", "lock.release=overwrites", FENCED];
    offer(recipe == "s3-lock", "file stays, and store checks its generation", &generation);
    let safe_time = scenario.lock.lease().unwrap_or_default() / 4 * 3;
    let monitor = format!("lock.safe_time={}", show(safe_time));
    offer(recipe == "dynamodb-lock", "a session monitor stops the holder", &[&monitor]);
    let checks = "client checks its lease before it writes";
    offer(true, checks, &["shop.lease_check=throughout"]);
    match scenario.lock.lease() {
        Some(known) => {
            let longer = lease(known.saturating_mul(3));
            offer(true, &format!("lease of {}", show(known.saturating_mul(3))), &[&longer]);
        }
        None => offer(true, &format!("lease of {}", show(USUAL_LEASE)), &[&lease(USUAL_LEASE)]),
    }
    offer(fails_over, "a replica confirms each grant (WAIT)", &["lock.wait_replicas=1"]);
    let synced = ["backend.persistence=aof-always"];
    offer(is_redis && !fails_over, "Redis syncs each write to disk", &synced);
    let zookeeper = ["backend={kind=\"zookeeper\"}", "lock={recipe=\"zookeeper\"}", FENCED];
    offer(is_redis, "ZooKeeper's lock, and store checks its czxid", &zookeeper);
    let on_postgresql = servers.is_some_and(|servers| servers.as_str() == "postgresql");
    offer(on_postgresql, "data on the lock's own connection", &["lock.stock_in=database"]);
    offer(on_postgresql, "pg_advisory_xact_lock", &["lock.scope=transaction"]);
    let probes = ["backend.tcp_keepalives_idle=10s", "backend.tcp_keepalives_interval=1s"];
    offer(on_postgresql, "keepalives after 10s, then each second", &probes);
    let waits = ["backend.synchronous_standbys=1"];
    offer(on_postgresql && fails_over, "commits wait for a standby", &waits);
    let no_lock = ["lock={recipe=\"conditional-update\"}"];
    offer(true, "no lock: store checks and writes in one step", &no_lock);

    let toml = scenario.to_toml();
    let known = scenario.misplaced_settings();
    let cures = changes.into_iter().filter_map(|(change, settings)| {
        // A lock that has no such key, or for which the key does nothing, cannot be cured by it.
        let changed = apply("cure", &toml, &settings).ok()?;
        let is_possible = changed.misplaced_settings().iter().all(|it| known.contains(it));
        let is_change = changed != *scenario && is_possible;
        is_change.then_some(Cure { change, settings, scenario: changed })
    });
    cures.collect()
}
