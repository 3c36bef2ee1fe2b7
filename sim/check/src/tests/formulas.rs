//! Holds the margins of all known locks against arithmetic.

use fencepost_scale::every;

use super::*;

/// Returns the time between two renewals in milliseconds, as the library's source has it. `None` for a fixed lease.
fn renewal_period(lock: &KnownLock, lease: u64) -> Option<u64> {
    match (lock.name.as_str(), lock.on[0].as_str()) {
        (_, "zookeeper" | "etcd") => Some(lease / 3),
        (name, _) if name.starts_with("redisson") => Some(lease / 3),
        ("redis-semaphore" | "redis-semaphore-mutex", _) => Some(lease * 8 / 10),
        ("redis-leader" | "redlock.net" | "consul", _) => Some(lease / 2),
        ("distributedlock.redis", _) => Some(lease * 3 / 10),
        ("aioredlock", _) => Some(lease * 6 / 10),
        ("rq" | "rq-2.10", _) => Some(1_000),
        ("client-go", _) => Some(2_000),
        ("resque-scheduler" | "dynamodb-lock-client", _) => Some(5_000),
        ("quartz", _) => Some(lease),
        _ => None,
    }
}

/// Returns by how many milliseconds a margin may lie below and above the formula.
fn tolerance(lock: &KnownLock, lease: u64) -> (u64, u64) {
    match (lock.name.as_str(), lock.on[0].as_str()) {
        // The leader hears of a ping up to half a tick late, and expires sessions at ticks of 2 s.
        (_, "zookeeper") => (1_500, 3_000),
        // The client looks for due renewals, and the leader for expired leases, every 500 ms.
        (_, "etcd") => (600, 600),
        // The rival sees each change of the lock up to one poll late.
        ("client-go", _) => (100, 4_400),
        ("dynamodb-lock-client", _) => (100, 2_000),
        // A node counts as failed 7.5 s after its check-in was due. Another node looks once in each interval.
        ("quartz", _) => (lease, 7_500 + lease),
        ("litestream" | "terraform-s3", _) => (100, 1_100),
        // The search is exact to 0.5 % of a margin that is several leases long.
        ("consul", _) => (500, 500),
        ("laravel", "rows") => (100, 300),
        _ => (lease / 100, lease / 100),
    }
}

/// Every entry of the catalogue that has a lease or can get one.
fn with_lease() -> Vec<KnownLock> {
    let has_lease = |lock: &KnownLock| question(&lock.name, &lock.on[0], "lease=300s").is_ok();
    let locks: Vec<KnownLock> = known_locks().into_iter().filter(has_lease).collect();
    assert!(locks.len() >= 50, "{}", locks.len());
    locks
}

#[test]
fn the_pause_margin_is_the_lease_less_the_renewal_period_or_the_hold() {
    let mut wrong = Vec::new();
    for lock in every(25, with_lease()) {
        // The semaphore of a job ends before the heartbeat of its worker.
        let (option, scale) =
            if lock.name == "solid-queue" { ("duration", 5) } else { ("lease", 1) };
        for lease in [15_000, 36_000].map(|lease| lease * scale) {
            let period = renewal_period(&lock, lease);
            let long = if period.is_some() { 2 * lease } else { lease / 3 };
            // Each lease has one of the holds.
            for hold in [200, long].into_iter().skip(usize::from(lease == 15_000 * scale)).take(1) {
                let settings = format!("{option}={lease}ms work={hold}ms");
                let asked = question(&lock.name, &lock.on[0], &settings).unwrap();
                // On Redis, the few moments of the short search are those that the formula is about.
                let depth =
                    if lock.on[0].starts_with("redis") { Depth::Short } else { Depth::Whole };
                let found = searched_to(depth, &asked, &["pause"], "").margins[0].two_holders_ms;
                let base = asked.scenario;
                // A leader keeps its role beyond one order, and some leases begin before the wait.
                let is_older =
                    base.lock.is_role() || ["etcd", "consul"].contains(&lock.on[0].as_str());
                let held = if is_older { u64::MAX } else { hold };
                // Consul waits for a second TTL, and then for its lock delay.
                let grace = if lock.name == "consul" { lease + 15_000 } else { 0 };
                let formula = lease - period.unwrap_or(held).min(held) + grace;
                // etcd's client gives its session up if the first renewal takes more than 5 s.
                let outlives_session =
                    lock.on[0] == "etcd" && (base.lock.is_role() || hold > lease);
                let formula = if outlives_session { 5_000 } else { formula };
                let (below, above) = tolerance(&lock, lease);
                if !found.is_some_and(|found| {
                    (formula.saturating_sub(below)..=formula + above).contains(&found)
                }) {
                    wrong.push(format!(
                        "{}, lease {lease}, hold {hold}: {found:?}, not {formula}",
                        lock.name
                    ));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn work_that_outlasts_a_fixed_lease_never_holds() {
    for lock in every(10, with_lease()) {
        let fixed = match lock.name.as_str() {
            "solid-queue" => "duration",
            // The call of the catalogue ignores `leaseTime`, unless it has a `waitTime`.
            "redisson-fenced" => "waitTime=1h leaseTime",
            name if name.starts_with("redisson") => "leaseTime",
            _ if renewal_period(&lock, 1).is_some() => continue,
            _ => "lease",
        };
        for (lease, work) in [("10s", "12s"), ("15m", "20m")] {
            let asked =
                question(&lock.name, &lock.on[0], &format!("{fixed}={lease} work={work}")).unwrap();
            // Solid Queue removes an expired semaphore only every 10 minutes.
            let faults: &[&str] = if lock.name == "solid-queue" { &["pause"] } else { &[] };
            assert!(
                searched(&asked, faults, "").level() > Level::NotJudged,
                "{} {lease}",
                lock.name
            );
        }
    }
}
