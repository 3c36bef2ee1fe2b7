//! Failures from public bug reports and from real servers: the check names each, and its cure.

use fencepost_scale::{first, is_nightly};

use super::*;

fn cure<'r>(report: &'r CheckReport, start: &str) -> &'r CureReport {
    let changes: Vec<&str> = report.cures.iter().map(|it| it.change.as_str()).collect();
    report
        .cures
        .iter()
        .find(|it| it.change.starts_with(start))
        .unwrap_or_else(|| panic!("{start}: {changes:?}"))
}

#[test]
fn a_cut_loses_data_as_soon_as_a_holder_that_works_on_has_lost_its_lease() {
    let report = searched(&question("resque-scheduler", "redis", "").unwrap(), &["cut"], "");
    let cut = report.margins.iter().find(|it| it.fault == "cut").unwrap();
    // TCP tries after 102 s, and next when the lease of 180 s is over.
    assert!(cut.lost_data_ms.is_some_and(|it| (102_000..103_000).contains(&it)), "{cut:?}");
}

#[test]
fn a_holder_that_hears_of_a_cut_late_loses_data() {
    let report =
        searched(&question("consul", "", "work=60s").unwrap(), &["cut", "master-cut-off"], "");
    let cut = report.margins.iter().find(|it| it.fault == "cut").unwrap();
    // The health check fails after 5 to 8 s. TCP sends that news again 13.3 s and 26.6 s later.
    assert!(cut.lost_data_ms.is_some_and(|it| it < 21_000), "{cut:?}");
    assert_eq!(level(&report.cases, "master-cut-off"), Level::LosesData);
}

#[test]
fn a_power_loss_between_two_ticks_makes_all_nodes_skip_the_job() {
    let settings = "job.every=10s work=2s lockAtLeastFor=8s lockAtMostFor=9s lock.pool_wait=0s";
    let report = searched(
        &question("shedlock-jdbc", "", settings).unwrap(),
        &["server-power-loss"],
        "pause=1s,cut=1s,clock=1s,late-write=1s",
    );
    assert_eq!(level(&report.cases, "server-power-loss"), Level::GetsStuck);
}

#[test]
fn each_failure_has_its_case_and_a_cure_that_repairs_it() {
    let stops = "sessionTimeoutMs=10s lock.on_suspended=stops lock.on_lost=stops work=10s";
    let evicts = "backend.maxmemory_policy=allkeys-lru backend.maxmemory=1MiB";
    let long_job = "lockAtMostFor=2h lockAtLeastFor=5m job.every=5m work=3h";
    let cases = [
        ("redis-py", "cluster", "", "master-dies-replica-behind", "no lock"),
        ("redisson", "sentinel", "", "master-dies", "lockWatchdogTimeout"),
        (
            "redisson",
            "cluster",
            "waitTime=10s work=5m clients=3",
            "master-dies",
            "lockWatchdogTimeout",
        ),
        ("curator", "", stops, "long-outage", "no lock"),
        ("leaderlatch", "", "version=5.4.0 sessionTimeoutMs=30000", "long-outage", "Curator 5.8"),
        ("redlock.net", "redis", evicts, "eviction", "a Redis for locks alone"),
        ("shedlock", "", long_job, "no-fault", "KeepAliveLockProvider"),
        (
            "with-advisory-lock",
            "",
            "backend.pooler=transaction",
            "no-fault",
            "a connection without the pooler",
        ),
        ("django-pglock", "", "backend.idle_session_timeout=10m work=30m", "no-fault", "no lock"),
        ("python-redis-lock", "", "expire=60 work=5m", "no-fault", "auto_renewal"),
        ("rq-2.10", "", "", "server-killed", "Redis syncs"),
        ("pottery", "", "", "server-killed", "Redis syncs"),
    ];
    for (lock, on, settings, case, change) in first(1, cases) {
        let asked = question(lock, on, settings).unwrap();
        let found = searched(&asked, &[case], "").cases;
        let failed =
            found.iter().find(|it| it.name == case && it.level == Level::LosesData).expect(lock);
        let run = failed.run.as_deref().unwrap();
        let again = Scenario::from_toml("run", &run.to_toml()).unwrap();
        assert_eq!(
            Level::of(again.run(again.seed).unwrap().verdict.kinds()),
            Level::LosesData,
            "{lock}"
        );
        let cure = cures(&asked, &Assumed::default())
            .into_iter()
            .find(|it| it.change.starts_with(change))
            .expect(change);
        let cured = searched(&cure.question, &[case], "").cases;
        assert!(
            cured.iter().all(|it| it.name != case || it.level == Level::Holds),
            "{lock}: {change}"
        );
    }
}

#[test]
fn margins_agree_with_real_libraries() {
    // The npm package broke from a pause of 2 s, and from a cut of 1.5 to 1.85 s.
    let mutex = |fault| margin_on("redis-semaphore-mutex", "", "work=9s", fault).breaks_from();
    assert!((2_000..2_050).contains(&mutex(SizedFault::Pause).unwrap()));
    assert!((1_300..1_850).contains(&mutex(SizedFault::Cut).unwrap()));
    let clock = margin_on("shedlock", "", "work=1s", SizedFault::Clock);
    assert!((29_000..29_300).contains(&clock.breaks_from().unwrap()));
    assert!(clock.sentence.unwrap().0.starts_with("a client's clock"));
}

#[test]
fn work_is_the_whole_time_under_the_lock() {
    let report = narrowed("redis-py", "timeout=1 work=1100ms", &[]).troubles(&mut go_on).unwrap();
    let said =
        "Not safe without any fault: the work of 1100ms outlasts the lease of 1s. That loses data.";
    assert_eq!((report.answer().as_str(), report.lock.hold_ms), (said, 1_100));
    let found =
        searched(&question("redis-py", "", "timeout=1 work=600ms").unwrap(), &["pause"], "");
    assert_eq!(level(&found.cases, "no-fault"), Level::Holds);
    let pause = found.margins[0].breaks_from();
    assert!(pause.is_some_and(|it| (395..=420).contains(&it)), "{pause:?}");
}

#[test]
fn the_short_search_of_a_cure_has_the_level_that_the_user_gets_after_applying_it() {
    let settings = "lockAtMostFor=1m lockAtLeastFor=45s job.every=45s work=5m clients=3";
    for (lock, settings) in first(1, [("shedlock", settings), ("redisson", "work=15s")]) {
        let report = narrowed(lock, settings, &["pause"]).run().unwrap();
        assert!(report.cures.len() >= 4);
        for cure in &report.cures {
            let applied =
                narrowed(lock, &format!("{settings} {}", cure.settings.join(" ")), &["pause"])
                    .troubles(&mut go_on)
                    .unwrap();
            assert_eq!(applied.level, cure.level, "{lock}: {}", cure.change);
            assert!(cure.search.runs <= applied.search.runs, "{lock}: {}", cure.change);
        }
    }
}

#[test]
fn a_change_that_finishes_no_work_is_no_cure() {
    let report = narrowed("redis-py", "timeout=10s work=15s", &["pause"]).run().unwrap();
    let idle = cure(&report, "client checks");
    assert!(!idle.finishes_work && idle.level != Level::Holds);
    assert!(!report.cures.last().unwrap().finishes_work);
    let text = cures_text(&report, &TextOptions::default()).replace('\n', " ");
    let (_, useless) = text.split_once("No fix, since no order is finished:").unwrap();
    assert!(
        ["store checks", "store issues", "client checks"].iter().all(|it| useless.contains(it)),
        "{text}"
    );
    assert_eq!(level(&cure(&report, "store checks a fencing").cases, "no-fault"), Level::GetsStuck);
    assert_eq!(cure(&report, "ZooKeeper's lock").level, Level::Overlaps);
}

#[test]
fn a_job_that_runs_twice_is_named_however_seldom_it_is_due() {
    for every in first(1, ["1m", "1h"]) {
        let report = check_of("shedlock", "", &format!("job.every={every} work=1ms"), "")
            .assume(only(&["pause"], "pause=4s"))
            .seeds(0..0)
            .run()
            .unwrap();
        let answer = report.answer();
        assert!(
            answer.contains("a process pause of") && answer.contains("makes the job run twice"),
            "{answer}"
        );
        assert_eq!(cure(&report, "lockAtLeastFor").margins[0].level, Level::Holds);
    }
}

#[test]
fn zookeeper_grants_a_shorter_session_and_no_cure_asks_for_more() {
    let report = narrowed("curator", "sessionTimeoutMs=180s work=10s", &["pause"]).run().unwrap();
    assert!(
        text(&report, &TextOptions::default())
            .replace('\n', " ")
            .contains("The lease is 40 s (asked for 180 s)")
    );
    assert!(report.cures.iter().all(|cure| !cure.change.starts_with("lease of")));
    assert_eq!(report.cures[0].change, "holder stops at SUSPENDED");
}

#[test]
fn failures_that_need_an_exact_moment_are_found() {
    assert_eq!(
        case_on("redis-py", "sentinel", "timeout=30 work=2s", "planned-failover"),
        Level::LosesData
    );
    let slow = narrowed("redis-py", "timeout=10 work=9s network.latency=200ms", &[]);
    let answer = slow.troubles(&mut go_on).unwrap().answer();
    assert!(answer.starts_with("Not safe without any fault"), "{answer}");
    let hourly = "job.every=1h lockAtMostFor=10m work=2s";
    let clock = margin_on("shedlock", "", hourly, SizedFault::Clock).breaks_from();
    assert!(clock.is_some_and(|it| (1_990..2_100).contains(&it)), "{clock:?}");
}

#[test]
fn a_cluster_has_two_masters_if_a_cut_ends_while_the_failover_begins() {
    let settings = "work=500ms lease=5s backend.persistence=aof-always clients=3";
    let level = case_on("redis-semaphore-mutex", "cluster", settings, "master-cut-off");
    assert_eq!(level, Level::LosesData);
}

#[test]
fn a_late_release_needs_no_longer_cut_on_a_cluster_than_on_one_redis() {
    let cut = margin_on("redisson-fenced", "cluster", "work=15s lease=10s", SizedFault::Cut);
    assert!((3_000..4_700).contains(&cut.lost_data_ms.unwrap()), "{:?}", cut.lost_data_ms);
}

#[test]
fn a_short_hold_can_meet_the_end_of_the_session_that_has_queued_for_it() {
    for work in first(1, ["100ms", "200ms", "300ms"]) {
        let settings = format!("sessionTimeoutMs=4000 work={work}");
        assert_eq!(case_on("curator", "", &settings, "master-dies"), Level::LosesData, "{work}");
    }
}

#[test]
fn a_delete_that_lettuce_sends_again_frees_the_lock_of_the_next_holder() {
    for (setting, level) in first(
        2,
        [
            ("", Level::LosesData),
            ("lock.resends=false", Level::Holds),
            ("safeUpdate=true", Level::Holds),
        ],
    ) {
        let settings = format!("lockAtMostFor=5000 work=1s {setting}");
        assert_eq!(case_on("shedlock-redis", "", &settings, "long-outage"), level, "{setting}");
        assert_eq!(case_on("shedlock-redis", "", &settings, "connection-reset"), Level::Holds);
    }
}

#[test]
fn shedlock_in_a_database_fails_by_its_pool_and_by_its_transaction() {
    for (setting, case, level) in first(
        2,
        [
            ("", "long-outage", Level::LosesData),
            ("lock.pool_wait=0s", "long-outage", Level::Holds),
            ("usingDbTime=true", "long-outage", Level::Holds),
            ("", "holder-host-lost", Level::GetsStuck),
            ("lock.auto_commit=true", "holder-host-lost", Level::Holds),
            ("", "holder-killed", Level::Holds),
        ],
    ) {
        let settings = format!("lockAtMostFor=5000 work=1s {setting}");
        assert_eq!(case_on("shedlock-jdbc", "", &settings, case), level, "{case} {setting}");
    }
}

#[test]
fn a_quartz_node_that_is_lost_inside_a_transaction_blocks_the_others() {
    for (settings, level) in
        [("work=1s", Level::GetsStuck), ("work=1s lock.auto_commit=true", Level::Holds)]
    {
        assert_eq!(case_on("quartz", "", settings, "holder-host-lost"), level, "{settings}");
    }
}

#[test]
fn a_late_release_of_rq_frees_its_next_hold() {
    let cut = |setting| {
        let settings = format!("work=5500ms lock.poll=1s lock.timeout=5s {setting}");
        margin_on("rq", "redis", &settings, SizedFault::Cut).two_holders_ms
    };
    // TCP repeats a packet after 3 s, and then only after the client's time-out.
    assert!(cut("").is_some_and(|it| it.abs_diff(3_000) < 100));
    if is_nightly() {
        assert_eq!(cut("lock.keeps_value=false"), None);
        // A rival that waits asks only every ten minutes, but a new one can come at any time.
        let seldom = margin_on("rq", "redis", "work=5s socket_timeout=300ms", SizedFault::Cut);
        assert!(seldom.lost_data_ms.is_some_and(|it| it.abs_diff(200) < 20));
    }
}

#[test]
fn a_waiter_that_curators_listener_interrupts_gives_up_its_old_node() {
    for (interrupts, level) in first(1, [(false, Level::LosesData), (true, Level::Holds)]) {
        let settings = format!(
            "sessionTimeoutMs=4000 work=10s lock.on_suspended=stops lock.interrupts_wait={interrupts}"
        );
        assert_eq!(case_on("curator", "", &settings, "long-outage"), level);
    }
}

#[test]
fn a_client_that_rests_for_longer_than_the_idle_timeout_needs_no_fault() {
    for (setting, level) in [("", Level::LosesData), ("side_effect=Raise", Level::Holds)] {
        let settings = format!("work=3s backend.idle_session_timeout=5s {setting}");
        assert_eq!(case_on("django-pglock", "", &settings, "no-fault"), level, "{setting}");
    }
}

#[test]
fn a_pause_before_the_first_renewal_ends_a_session_on_a_single_etcd() {
    for (setting, sizes) in
        first(1, [("", 4_400..5_000), ("lock.first_renewal=0s", 12_000..14_000)])
    {
        let settings = format!("WithTTL=20 work=30s backend.servers=1 {setting}");
        let pause = margin_on("etcd", "", &settings, SizedFault::Pause).lost_data_ms;
        assert!(pause.is_some_and(|it| sizes.contains(&it)), "{setting}: {pause:?}");
    }
}

#[test]
fn a_client_of_consul_without_an_agent_takes_a_grant_that_a_cut_has_delayed() {
    let cut = |agent| {
        let lock = "SessionTTL=10s on_lost=goes-on health_check=false work=3s backend.servers=1";
        let margin = margin_on("consul", "", &format!("{lock} agent={agent}"), SizedFault::Cut);
        margin.lost_data_ms.map(|it| it / 1_000)
    };
    assert_eq!([true, false].map(cut), [None, Some(26)]);
}

#[test]
fn a_session_of_consul_without_an_agent_ends_with_the_health_of_its_server() {
    let level = |check| {
        let lock = "SessionTTL=120s lock_delay=1s on_lost=goes-on work=20s agent=false";
        case_on("consul", "", &format!("{lock} health_check={check}"), "master-dies")
    };
    assert_eq!(level(true), Level::LosesData);
    assert!(level(false) < Level::LosesData);
}

#[test]
fn a_sequence_token_loses_data_if_the_parent_is_a_container() {
    for (lock, token, loses) in first(
        1,
        [("curator", "sequence", true), ("curator", "czxid", false), ("kazoo", "sequence", false)],
    ) {
        let settings = format!("lock.token={token} shop.fencing=reads-and-writes work=2s");
        let asked = question(lock, "", &settings).unwrap();
        let margins = searched_to(Depth::Pair, &asked, &["pause"], "").margins;
        assert_eq!(margins.iter().any(|it| it.lost_data_ms.is_some()), loses, "{lock} {token}");
        assert_eq!(
            asked.scenario.misplaced_settings().iter().any(|it| it.contains("`czxid`")),
            loses
        );
    }
}
