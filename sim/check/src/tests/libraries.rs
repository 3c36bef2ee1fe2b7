//! The entries of the catalogue behave as the real libraries do.

use fencepost_core::note::Note;
use fencepost_scale::first;

use super::*;

fn case_level(lock: &str, settings: &str, case: &str) -> Level {
    case_on(lock, "", settings, case)
}

/// The settings of the change that a check offers under this name.
fn offered(lock: &str, settings: &str, change: &str) -> Option<String> {
    let all = cures(&question(lock, "", settings).unwrap(), &Assumed::default());
    let cure = all.into_iter().find(|cure| cure.change.starts_with(change))?;
    Some(format!("{settings} {}", cure.fix.settings().join(" ")))
}

/// Asserts that a case has this level, and that the named change makes it hold.
fn assert_cured(lock: &str, settings: &str, case: &str, failure: Level, change: &str) {
    assert_eq!(case_level(lock, settings, case), failure, "{lock} {settings}");
    let cured = offered(lock, settings, change).expect(change);
    assert_eq!(case_level(lock, &cured, case), Level::Holds, "{lock} {cured}");
}

#[test]
fn django_pglock_runs_its_block_after_a_time_out_unless_it_raises() {
    for limit in ["backend.lock_timeout=1s", "timeout=1", "timeout=0"] {
        let settings = format!("{limit} work=2s");
        assert_cured("django-pglock", &settings, "no-fault", Level::LosesData, "side_effect");
    }
}

#[test]
fn rails_stores_a_stale_write_on_a_new_connection_unless_the_lock_is_of_the_transaction() {
    let killed = |lock, change| {
        case_level(lock, &offered(lock, "work=2s", change).expect(change), "server-killed")
    };
    assert_eq!(killed("with-advisory-lock", "data on the lock's"), Level::LosesData);
    assert_eq!(killed("with-advisory-lock", "lock and data in one"), Level::Overlaps);
    assert_eq!(killed("pg_advisory_lock", "data on the lock's"), Level::Overlaps);
}

#[test]
fn only_the_keepalives_of_a_pooler_reach_the_clients_behind_it() {
    let (lock, pooled) = ("pg_advisory_lock", "backend.pooler=session work=2s");
    let of_server =
        format!("{pooled} backend.tcp_keepalives_idle=10s backend.tcp_keepalives_interval=1s");
    assert_cured(lock, &of_server, "holder-host-lost", Level::GetsStuck, "PgBouncer's keepalives");
    assert_eq!(offered(lock, pooled, "keepalives"), None);
    assert_eq!(offered(lock, "", "PgBouncer's keepalives"), None);
}

#[test]
fn a_wait_for_a_row_outlasts_its_lock_timeout_while_other_clients_update_the_row() {
    let file = "title = 'Ten in a queue'\nduration = '5s'\n\
                backend = { kind = 'postgresql', lock_timeout = '1s' }\n\
                lock = { recipe = 'pg-row', stock_in = 'database' }\n\
                shop = { stock = 100, buyers = 10, hold = '400ms' }";
    let timeouts = |file: &str| {
        let outcome = Scenario::from_toml("queue", file).unwrap().run(0).unwrap();
        let notes = outcome.run.history.notes();
        notes
            .filter(|(.., it)| matches!(it, Note::PostgreSql { event: "lock-timeout", .. }))
            .count()
    };
    assert_eq!(timeouts(file), 0);
    assert!(timeouts(&file.replace("'database'", "'store'")) > 0, "no client changes the row");
}

#[test]
fn quartz_starts_a_running_job_again_after_a_long_outage_of_its_database() {
    for work in first(1, ["work=60s", "work=61s", "work=2m"]) {
        assert_eq!(case_level("quartz", work, "long-outage"), Level::LosesData, "{work}");
    }
    let outage =
        Scenario::from_toml("outage", include_str!("../../../../seeds/jobs/quartz-outage.toml"))
            .unwrap();
    let twice = |scenario: &Scenario| {
        let has_two = |seed: &u64| scenario.run(*seed).unwrap().verdict.first(TwoHolders).is_some();
        (0..24).filter(has_two).count()
    };
    // Real clusters: 8 of 12, and none after an outage of 5 s.
    assert!((8..=20).contains(&twice(&outage)), "{}", twice(&outage));
    // HikariCP cures that for nodes that run through the outage. A node that starts after it knows of no outage.
    let hikari = offered("quartz", "work=60s", "HikariCP").unwrap();
    let lock = question("quartz", "", &hikari).unwrap().scenario.lock;
    assert_eq!(twice(&outage.clone().but(|s| s.lock = lock)), 0);
    let report = searched(&question("quartz", "", &hikari).unwrap(), &["long-outage"], "");
    let run =
        report.cases.iter().find(|it| it.name == "long-outage").unwrap().run.as_ref().unwrap();
    assert!(twice(run) > 0 && run.shop.lock_use.rivals_after > run.faults[0].length.unwrap());
    assert_eq!(twice(&outage.but(|s| s.faults[0].length = Some(Duration::from_secs(5)))), 0);
}

#[test]
fn quartz_declares_a_node_failed_whose_check_in_met_a_short_restart() {
    assert_eq!(case_level("quartz", "work=60s", "server-killed"), Level::LosesData);
}

#[test]
fn quartz_without_a_cluster_has_no_lock() {
    assert_eq!(case_level("quartz", "isClustered=false", "no-fault"), Level::LosesData);
}

#[test]
fn kazoo_seldom_comes_back_after_its_session_when_an_outage_was_shorter_than_that() {
    assert_eq!(case_on("kazoo", "", "lease=20s work=60s", "server-killed"), Level::LosesData);
}

#[test]
fn kazoo_comes_back_after_its_session_when_an_outage_was_long() {
    assert_cured("kazoo", "work=60s", "long-outage", Level::LosesData, "a reconnect");
}

#[test]
fn callers_of_dynamodb_that_do_not_wait_never_got_the_lock_of_a_dead_holder_before_1_3() {
    let old = "shouldSkipBlockingWait=true version=1.2.0 work=2s";
    assert_cured("dynamodb", old, "holder-killed", Level::GetsStuck, "lock client 1.3.0");
}

#[test]
fn a_default_laravel_locks_in_the_database_by_the_clocks_of_its_clients() {
    let report = narrowed("cache::lock", "seconds=10 work=2s", &["clock", "server-killed"])
        .troubles(&mut go_on)
        .unwrap();
    assert_eq!((report.servers, level(&report.cases, "server-killed")), ("rows", Level::Holds));
    let clock = report.margins.iter().find(|it| it.fault == "clock").unwrap();
    assert!(clock.breaks_from().is_some_and(|it| (7_900..8_400).contains(&it)), "{clock:?}");
    assert_eq!(question("cache::lock", "redis", "seconds=0").unwrap().scenario.lock.lease(), None);
}

#[test]
fn a_holder_that_is_not_told_of_its_loss_is_one_of_two_on_several_servers_too() {
    for (lock, lease) in
        first(1, [("redlock.net", "expiryTime=4s"), ("distributedlock.redis", "Expiry=4s")])
    {
        let report =
            searched(&question(lock, "", &format!("{lease} work=10s")).unwrap(), &["cut"], "");
        let cut = report.margins.iter().find(|it| it.fault == "cut").unwrap();
        assert!(cut.two_holders_ms.is_some_and(|it| it < 5_000), "{lock}: {cut:?}");
    }
}

#[test]
fn aioredlock_extends_its_lease_and_pottery_does_not() {
    assert_eq!(case_level("aioredlock", "work=12s", "no-fault"), Level::Holds);
    assert_eq!(case_level("pottery", "work=12s", "no-fault"), Level::LosesData);
}

#[test]
fn symfony_sets_the_lease_of_its_user_in_a_second_step() {
    let scenario = question("symfony", "", "ttl=10").unwrap().scenario;
    assert_eq!(scenario.lock.lease(), Some(Duration::from_secs(10)));
    assert_eq!(scenario.lock.redis().unwrap().initial_ttl, Some(Duration::from_secs(300)));
    // A client that is paused between the steps loses its key, and finds that out.
    let late = include_str!("../../../../seeds/redis/set-nx/symfony-initial-ttl-cure.toml")
        .replace("kind = \"crash\"", "kind = \"pause\"\nfor = \"12s\"")
        .replace("[shop]", "[shop]\nhold = \"5s\"");
    let has_two = |file: &str| {
        let outcome = Scenario::from_toml("late", file).unwrap().run(0).unwrap();
        outcome.verdict.first(TwoHolders).is_some()
    };
    assert!(!has_two(&late) && has_two(&late.replace("initial_ttl = ", "# ")));
}

#[test]
fn each_name_leads_to_the_release_that_it_means() {
    let rq = "lock.renewal=retakes lock.release=compares lock.on_lost=stops lock.keeps_value=true";
    for (name, same, settings) in [
        ("rq", "rq-2.10", rq),
        ("aioredis", "redis-py", "socket_timeout=None retries=0"),
        ("locktake", "set-nx", "lock.timeout=5s"),
    ] {
        let lock = |name, settings| question(name, "", settings).unwrap().scenario.lock;
        assert_eq!(lock(name, ""), lock(same, settings), "{name}");
    }
    assert_eq!(
        question("locktake", "", "version=redis-7.2").map(|it| it.has_token()).ok(),
        Some(false)
    );
}

#[test]
fn an_option_that_does_not_mean_what_its_name_suggests_has_a_warning() {
    let warnings = |lock, settings| question(lock, "", settings).unwrap().warnings.len();
    for (lock, warned, quiet) in [
        ("kazoo", "timeout=5", "lease=5s"),
        ("quartz", "dbRetryInterval=1000", "dbFailureRetryInterval=1000"),
        ("terraform", "max_retries=5", "lock.retries=4"),
    ] {
        assert_eq!((warnings(lock, warned), warnings(lock, quiet)), (1, 0), "{lock}");
    }
}

#[test]
fn defaults_and_options_are_those_of_the_libraries() {
    for (lock, on, typed, same) in [
        ("terraform", "", "", "lock.retries=4"),
        ("resque-scheduler", "", "", "lock.renewal=retakes"),
        ("spring-integration", "", "", "lock.timeout=60s"),
        ("shedlock", "redis", "", "lock.timeout=60s"),
        ("redislock", "", "", "lock.timeout=5s lock.release_retries=3"),
        ("redis-py", "", "retry=3", "lock.retries=3"),
        ("redsync", "redis", "WithRetryDelay=1s", "lock.poll=1s lock.poll_jitter=0s"),
        ("redlock.net", "", "expiryTime=10s", "lock.extend_before=4900ms lock.ttl=10s"),
        ("with-advisory-lock", "", "timeout_seconds=0", "lock.try_for=0s"),
    ] {
        let scenario = |settings| question(lock, on, settings).unwrap().scenario;
        assert_eq!(scenario(typed), scenario(same), "{lock} {typed}");
    }
}

#[test]
fn a_long_time_out_hides_no_failover_of_a_cluster() {
    for case in ["master-dies-replica-behind", "master-cut-off"] {
        assert_eq!(
            case_on("spring-integration", "cluster", "work=30s", case),
            Level::LosesData,
            "{case}"
        );
    }
    // ShedLock's key is on the node that a new client asks first.
    assert_eq!(
        case_on("shedlock-redis", "cluster", "work=15s", "master-cut-off"),
        Level::LosesData
    );
}

#[test]
fn a_holder_that_stops_at_a_failed_renewal_still_loses_data_near_the_end_of_its_hold() {
    for case in first(1, ["server-killed", "server-power-loss", "long-outage"]) {
        assert_eq!(
            case_on("redis-semaphore-mutex", "redis", "work=60s", case),
            Level::LosesData,
            "{case}"
        );
    }
}

#[test]
fn a_rival_that_asks_seldom_hides_no_outage() {
    assert_eq!(case_on("rq-2.10", "sentinel", "", "long-outage"), Level::LosesData);
}

#[test]
fn a_cut_off_leader_outlasts_a_long_session() {
    assert_eq!(case_on("curator", "zookeeper", "work=120s", "master-cut-off"), Level::LosesData);
}

#[test]
fn keepalives_need_a_user_timeout_for_a_host_that_dies_at_its_grant() {
    let keepalives = "work=2s backend.tcp_keepalives_idle=10s backend.tcp_keepalives_interval=1s";
    let host_lost = |more: &str| {
        let check =
            narrowed("django-pglock", &format!("{keepalives} {more}"), &["holder-host-lost"])
                .seeds(0..0);
        let cases = check.troubles(&mut go_on).unwrap().cases;
        let case = cases.into_iter().find(|it| it.name == "holder-host-lost").unwrap();
        (case.level, case.blocked_ms / 1_000)
    };
    assert_eq!(host_lost("").0, Level::GetsStuck);
    assert_eq!(host_lost("backend.tcp_user_timeout=25s"), (Level::Holds, 25));
}

#[test]
fn two_masters_can_give_out_the_same_token() {
    let settings = "backend.persistence=aof-always work=2s shop.fencing=reads-and-writes";
    let found = searched(
        &question("redisson-fenced", "cluster", settings).unwrap(),
        &["master-cut-off", "server-killed"],
        "",
    );
    assert_eq!(level(&found.cases, "master-cut-off"), Level::LosesData);
}

#[test]
fn the_newer_etcd_survives_a_paused_waiter_and_a_hanging_disk() {
    let old = "version=etcd-3.4 WithTTL=20 work=40s";
    assert_cured("etcd", old, "waiter-paused", Level::LosesData, "etcd 3.6");
    // In every release, renewals that go to the hanging member are lost. So the holder has to watch its session.
    let watches = format!("{old} lock.on_lost=stops");
    assert_cured("etcd", &watches, "master-disk-hangs", Level::LosesData, "etcd 3.6");
}

#[test]
fn a_client_of_etcd_needs_pings_to_leave_a_silent_member() {
    // The death can also swallow the first renewal of a session. So the holder has to watch its session too.
    for (lock, settings) in
        first(1, [("etcd", "WithTTL=30 work=60s"), ("concurrency.Election", "WithTTL=30")])
    {
        let watches = format!("{settings} lock.on_lost=stops");
        let pings = offered(lock, &watches, "client pings").unwrap();
        assert!(case_level(lock, &watches, "master-dies") > Level::NotJudged, "{lock}");
        assert_eq!(case_level(lock, &pings, "master-dies"), Level::Holds, "{lock}");
    }
}

#[test]
fn a_write_that_compares_the_key_in_etcd_needs_a_linearizable_read() {
    let stale = "WithTTL=10 work=200ms lock.stock_in=database lock.compares_key=true \
                 lock.serializable_reads=true";
    assert_cured("etcd", stale, "follower-behind", Level::LosesData, "data in etcd");
}

#[test]
fn a_lock_that_needs_all_servers_is_stuck_while_one_stays_down() {
    assert_eq!(case_on("redisson-multilock", "", "work=1s", "server-down"), Level::GetsStuck);
    assert_eq!(case_on("redsync", "independent", "work=1s", "server-down"), Level::Holds);
}

#[test]
fn a_case_names_the_condition_of_its_failure() {
    for (lock, settings, case, expected) in first(
        2,
        [
            ("aioredlock", "work=1s", "server-down", Some("if the server is silent")),
            ("redlock-4", "work=1s", "server-down", None),
            ("kazoo", "work=60s", "server-killed", Some("2 of 3 servers down for 9.5 s")),
            ("redsync", "work=4s", "server-killed", None),
        ],
    ) {
        let found = searched(&question(lock, "", settings).unwrap(), &[case], "");
        let case = found.cases.iter().find(|it| it.name == case).unwrap();
        assert!(case.level >= Level::GetsStuck, "{lock}");
        assert_eq!(case.condition.map(|it| it.to_string()).as_deref(), expected, "{lock}");
    }
}
