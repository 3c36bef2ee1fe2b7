//! Locks that end with a session or a connection.

use fencepost_scale::{first, is_nightly};

use super::*;

/// Returns the margins for two holders and for lost data, in milliseconds.
fn margins(lock: &str, settings: &str, work_ms: u64, fault: SizedFault) -> [Option<u64>; 2] {
    let found = margin_on(lock, "", &format!("{settings} work={work_ms}ms"), fault);
    [found.two_holders_ms, found.lost_data_ms]
}

#[track_caller]
fn assert_near(found: Option<u64>, expected: u64) {
    assert!(found.is_some_and(|it| it.abs_diff(expected) <= 500), "{found:?}, not {expected}");
}

#[test]
fn a_holder_that_had_to_wait_has_less_of_its_lease() {
    // The TTL less the time between two renewals. Consul adds a second TTL and its lock delay.
    assert_near(margins("etcd", "", 10_000, SizedFault::Pause)[1], 39_500);
    if is_nightly() {
        assert_near(margins("consul", "", 3_000, SizedFault::Pause)[1], 37_500);
        // On a slow network, and with work that ends before the next renewal could begin.
        let slow = "WithTTL=30 network.latency=30ms";
        assert!(margins("etcd", slow, 200, SizedFault::Pause)[1].is_some_and(|it| it <= 20_100));
        assert_near(margins("etcd", slow, 200, SizedFault::Cut)[1], 13_000);
    }
}

#[test]
fn a_slow_network_raises_no_margin_of_a_pause() {
    let lost = |lock, settings, work_ms| margins(lock, settings, work_ms, SizedFault::Pause)[1];
    // The TTL less the time between two renewals, which grows by a round trip.
    assert_near(lost("etcd", "WithTTL=10 network.latency=150ms", 2_000), 6_000);
    if is_nightly() {
        // The rival needs 1.3 s to learn of its grant, and work of 50 ms does not last until then.
        assert_near(lost("etcd", "WithTTL=10 network.latency=100ms", 50), 7_400);
        // The monitor's second request is no renewal.
        // In the lock delay, a rival asks every 5 s.
        let consul = lost("consul", "network.latency=100ms clients=5", 2_000);
        assert!(consul.is_some_and(|it| (37_200..40_200).contains(&it)), "{consul:?}");
        // The rival needs longer to connect than the holder works.
        assert_near(lost("redis-py", "timeout=10 network.latency=100ms", 50), 9_800);
    }
}

#[test]
fn a_holder_that_stops_before_it_reads_its_grant_works_into_the_end_of_the_lock_delay() {
    let found = margins("consul", "lock.on_lost=goes-on", 10_000, SizedFault::Pause);
    assert_near(found[1], 37_500 - 10_000);
}

#[test]
fn a_margin_also_meets_waiting_clients_releases_and_later_holds() {
    use SizedFault::{Cut, Pause};
    let cases = [
        // A late release removes the next grant of the same thread.
        ("redisson", "network.latency=200ms", 10, Cut, 60_000),
        // The lease of a waiting client ends.
        ("etcd", "lease=10s version=etcd-3.4 network.latency=100ms", 10, Cut, 4_000),
        // The rival has its connection to the store.
        ("GET_LOCK", "backend.wait_timeout=30s network.latency=300ms", 2_000, Cut, 23_000),
        ("redis-py", "timeout=10 network.latency=300ms", 2_000, Pause, 7_300),
    ];
    for (lock, settings, work_ms, fault, limit_ms) in first(1, cases) {
        let lost = margins(lock, settings, work_ms, fault)[1];
        assert!(lost.is_some_and(|it| it <= limit_ms), "{lock}: {lost:?}");
    }
}

#[test]
fn a_rival_hits_a_very_short_hold() {
    let lost = |lock, settings, work_ms, fault| margins(lock, settings, work_ms, fault)[1];
    assert_near(lost("etcd", "WithTTL=5", 10, SizedFault::Cut), 1_400);
    if is_nightly() {
        assert_near(lost("GET_LOCK", "backend.wait_timeout=20s", 10, SizedFault::Cut), 13_300);
        assert_near(lost("consul", "", 1, SizedFault::Cut), 13_300);
        assert_near(lost("redis-py", "timeout=10", 1, SizedFault::Clock), 10_000);
        assert_near(lost("redsync", "", 1, SizedFault::Clock), 8_000);
        // The longer work that finds this run takes nothing from the margin.
        assert_near(lost("redisson", "network.latency=100ms", 1, SizedFault::Clock), 29_800);
    }
}

#[test]
fn a_short_cut_does_no_harm_without_a_health_check() {
    let found = margins("consul", "lock.health_check=false", 2_000, SizedFault::Cut)[0];
    assert!(found.is_none_or(|it| it > 20_000), "{found:?}");
}

#[test]
fn a_power_loss_at_a_release_leaves_holder_and_rival_without_an_answer() {
    let settings =
        "work=2s backend.wait_timeout=20s lock.counts_tokens=true shop.fencing=reads-and-writes";
    assert_eq!(case_on("GET_LOCK", "", settings, "server-power-loss"), Level::GetsStuck);
}

#[test]
fn a_grant_can_arrive_after_its_session_has_ended() {
    // TCP sends a message again after 6.7 s, 13.3 s and 26.6 s. A cut that outlasts one try waits for the next.
    let at_most =
        |found: Option<u64>, most| assert!(found.is_some_and(|it| it <= most), "{found:?}");
    at_most(margins("consul", "lock.lock_delay=0s", 2_000, SizedFault::Cut)[0], 6_500);
    if is_nightly() {
        assert_near(margins("consul", "", 3_000, SizedFault::Cut)[0], 13_300);
        at_most(margins("etcd", "WithTTL=10", 1_000, SizedFault::Cut)[1], 6_500);
        assert_near(margins("etcd", "", 200, SizedFault::Cut)[0], 26_600);
        // The holder's monitor waits behind a renewal, so the holder writes before it hears of its loss.
        at_most(margins("consul", "", 200, SizedFault::Cut)[1], 13_700);
    }
}

#[test]
fn a_client_of_etcd_stops_its_renewals_if_the_first_one_is_late() {
    // TCP tries again after 3.3 s and 6.7 s, and the client waits for 5 s.
    assert_near(margins("etcd", "", 120_000, SizedFault::Cut)[1], 3_300);
    if is_nightly() {
        assert_near(margins("concurrency.Election", "", 1_000, SizedFault::Cut)[1], 3_300);
        // Pings close the connection after 13 s, and the grant comes after 12.6 s.
        let pings = "WithTTL=10 lock.dial_keep_alive_time=10s lock.dial_keep_alive_timeout=3s";
        assert!(margins("etcd", pings, 1_000, SizedFault::Cut)[1].is_some_and(|it| it <= 6_300));
    }
}

#[test]
fn a_rival_that_comes_after_an_outage_takes_the_lock_of_dynamodb() {
    assert_eq!(case_on("dynamodb", "", "work=60s", "long-outage"), Level::LosesData);
}

#[test]
fn a_client_that_misses_the_first_node_of_galera_locks_on_another() {
    let first = "backend.galera_nodes=3 backend.balance=first";
    let lost = margins("GET_LOCK", first, 2_000, SizedFault::Cut)[1];
    assert!(lost.is_some_and(|it| it <= 8_000), "{lost:?}");
    if is_nightly() {
        // The server closes a connection that has not logged in within `connect_timeout`.
        assert_near(margins("GET_LOCK", first, 2_000, SizedFault::Pause)[1], 10_000);
    }
}

#[test]
fn a_long_ttl_does_not_hide_a_grant_that_comes_after_the_health_check_has_failed() {
    // The session ends after 6 s and the lock delay after 21 s. A cut from 13.3 s on delays the grant until 26.6 s.
    assert_near(margins("consul", "lease=120s", 10_000, SizedFault::Cut)[0], 13_300);
}

#[test]
fn a_hanging_disk_ends_the_lease_of_the_next_holder() {
    assert_eq!(case_on("etcd", "", "work=120s", "master-disk-hangs"), Level::LosesData);
}

#[test]
fn a_cut_can_delay_both_a_grant_and_the_next_renewal() {
    let found = margins("etcd", "lease=300s", 10_000, SizedFault::Cut)[0];
    assert!(found.is_some_and(|it| it <= 120_000), "{found:?}");
}

#[test]
fn a_holder_hears_of_a_cut_latest_just_after_a_keepalive() {
    // The session ends two TTLs after the last renewal, which was half a TTL ago. The lock delay follows.
    let found = margins("consul", "lock.health_check=false", 60_000, SizedFault::Cut);
    assert!(found.iter().all(|it| it.is_some_and(|it| it <= 38_000)), "{found:?}");
}

#[test]
fn random_faults_reset_no_connection_if_the_user_rules_that_out() {
    let limits = "pause=1s,cut=1s,clock=1s,late-write=1s,connection-reset=never,server-killed=never,server-power-loss=never";
    let report = answered("GET_LOCK", "", "backend.wait_timeout=60s work=10s", limits);
    assert!(report.random.found.is_empty(), "{}", report.answer());
}

#[test]
fn a_reset_connection_takes_its_lock_along() {
    for lock in ["GET_LOCK", "django-pglock"] {
        assert_eq!(case_on(lock, "", "work=50ms", "connection-reset"), Level::LosesData, "{lock}");
    }
}

#[test]
fn a_session_outlasts_a_reset_connection() {
    assert_eq!(case_on("kazoo", "", "work=50ms", "connection-reset"), Level::Holds);
}

#[test]
fn the_search_for_a_pause_outlasts_an_idle_timeout() {
    for (lock, setting) in first(
        1,
        [
            ("GET_LOCK", "backend.wait_timeout=1h"),
            ("django-pglock", "backend.idle_session_timeout=1h side_effect=Raise"),
        ],
    ) {
        let lost = margins(lock, setting, 200, SizedFault::Pause)[1];
        assert!(lost.is_some_and(|it| it.abs_diff(3_600_000) <= 18_000), "{lock}: {lost:?}");
    }
}

#[test]
fn a_lease_that_would_take_hours_of_heartbeats_is_not_judged() {
    for (lock, setting) in
        first(1, [("consul", "SessionTTL=1h"), ("etcd", "WithTTL=3600"), ("etcd", "WithTTL=86400")])
    {
        let report = check_of(lock, "", setting, "").run().unwrap();
        assert_eq!((report.level, report.random.runs), (Level::NotJudged, 0), "{lock}");
        assert!(report.answer().ends_with("Set a shorter lease."), "{}", report.answer());
        assert!(report.margins.iter().all(|it| it.tried_up_to_ms == 0), "{lock}");
    }
}

#[test]
fn a_pool_keeps_the_lock_from_a_client_that_comes_alone() {
    let settings =
        "backend.pool=true lock.counts_tokens=true shop.fencing=reads-and-writes work=200ms";
    let report = searched(&question("GET_LOCK", "", settings).unwrap(), &[], "");
    assert_eq!(level(&report.cases, "no-fault"), Level::GetsStuck);
    let run = report.cases[0].run.as_deref().unwrap();
    let outcome = run.run(run.seed).unwrap();
    assert!(outcome.plan.is_empty() && outcome.verdict.kinds().contains(&StuckLock));
}

#[test]
fn the_cases_of_all_products_have_names_of_their_own() {
    let all = fencepost_subject::cases::all();
    let names: std::collections::BTreeSet<&str> = all.iter().map(|it| it.name).collect();
    assert_eq!(names.len(), all.len());
    for name in ["eviction", "waiter-paused", "master-disk-hangs", "follower-behind"] {
        assert!(format!("{name}=never").parse::<Assumed>().is_ok(), "{name}");
    }
}

/// Real Curator recovers too, see the product's `FIDELITY.md`.
#[test]
fn curator_finds_its_node_after_a_leader_is_cut_off_during_the_creation() {
    assert_eq!(case_on("curator", "", "work=2s", "master-cut-off"), Level::Holds);
}
