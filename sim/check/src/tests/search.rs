//! The search itself: failures that only some moments show, the groups, and the budget.

use fencepost_scale::{first, is_nightly};

use super::*;

fn lost_data(lock: &str, on: &str, settings: &str, fault: SizedFault) -> u64 {
    margin_on(lock, on, settings, fault).lost_data_ms.unwrap_or(u64::MAX)
}

fn groups(report: &CheckReport) -> Vec<(&str, Level)> {
    report.groups.iter().map(|it| (it.name, it.level)).collect()
}

#[test]
fn a_margin_meets_a_waiting_client_a_new_session_and_a_release() {
    use SizedFault::{Cut, Pause};
    let keepalives = "work=1s lock.stock_in=database backend.tcp_keepalives_idle=10s \
                      backend.tcp_keepalives_interval=1s backend.tcp_user_timeout=19s";
    let mut wrong = Vec::new();
    let cases = [
        // The client stops just after it has opened its session.
        ("etcd", "", "work=45s", Pause, 6_010),
        ("etcd", "", "work=70s", Pause, 6_010),
        ("kazoo-election", "", "work=7500ms lease=5s clients=3", Pause, 4_450),
        ("with-advisory-lock", "", keepalives, Cut, 23_600),
        // The cut delays a release.
        ("redisson-fenced", "redis", "work=4s lease=10s", Cut, 13_200),
        // It does harm only if the same client has the lock again by then.
        (
            "redisson-read-write",
            "redis",
            "work=4s lease=10s shop.orders=with-stock backend.persistence=aof-always",
            Cut,
            6_500,
        ),
        ("redisson", "sentinel", "work=25s", Cut, 25_500),
        ("shedlock-jdbc", "", "work=3s lock.auto_commit=true lock.pool_wait=0s", Cut, 26_000),
        // The pool connects after 27 s, and no rival has come until then.
        ("shedlock-jdbc", "", "work=3s", Cut, 26_000),
        // A rival has to poll within the short hold that a late release has ended.
        (
            "resque-scheduler",
            "redis",
            "work=600ms lease=30s backend.persistence=aof-always",
            Cut,
            52_000,
        ),
    ];
    for (lock, on, settings, fault, most_ms) in first(1, cases) {
        let found = lost_data(lock, on, settings, fault);
        wrong.extend((found > most_ms).then(|| format!("{lock}: {found}, not {most_ms}")));
    }
    assert!(wrong.is_empty(), "{wrong:?}");
}

#[test]
fn a_cut_also_meets_the_requests_for_a_stock_on_the_locks_server() {
    let settings = "work=1s backend.tcp_keepalives_idle=10s backend.tcp_keepalives_interval=1s backend.tcp_user_timeout=19s";
    let found = margin_on("django-select-for-update", "", settings, SizedFault::Cut).two_holders_ms;
    assert!(found.is_some_and(|it| it <= 12_750), "{found:?}");
}

#[test]
fn a_cut_also_meets_a_session_that_has_been_idle() {
    let settings = "work=1s clients=3 backend.tcp_keepalives_idle=10s backend.tcp_keepalives_interval=1s backend.tcp_user_timeout=19s";
    let found = lost_data("django-pglock", "", settings, SizedFault::Cut);
    assert!(found <= 16_020, "{found}");
}

#[test]
fn a_cut_within_the_limit_also_comes_while_a_server_is_still_missing() {
    let asked = question("curator-semaphore", "", "work=22500ms lease=15s clients=3").unwrap();
    let found = searched(&asked, &["cut", "master-dies", "all-limits"], "cut=7120ms");
    assert!(found.margins.iter().all(|it| it.level <= Level::NotJudged));
    assert_eq!(level(&found.cases, "master-dies"), Level::Holds);
    assert!(level(&found.cases, "all-limits") >= Level::Overlaps);
}

#[test]
fn a_reset_during_the_work_goes_unnoticed_if_the_locks_server_has_the_stock() {
    let settings = r#"work=200ms network.latency={min="1ms",max="5ms"}"#;
    for lock in ["django-select-for-update", "rails-with-lock"] {
        assert_eq!(case_on(lock, "", settings, "connection-reset"), Level::Overlaps, "{lock}");
    }
}

#[test]
fn a_run_goes_on_after_a_release_that_comes_many_grants_late() {
    let settings = "withoutOverlapping=1 work=3s lock.probe=reads";
    let found = margin_on("laravel-schedule", "redis", settings, SizedFault::Cut).lost_data_ms;
    assert!(found.is_some_and(|it| it.abs_diff(51_000) < 500), "{found:?}");
}

#[test]
fn the_shortest_work_of_a_job_decides_when_it_runs_twice() {
    for (work, from) in
        first(2, [("12s", 12_000), ("1ms..12s", 5_000), ("0s..12s", 5_000), ("8s..12s", 8_000)])
    {
        let settings = format!("work={work} lease=30s job.every=30s lock.lock_at_least_for=5s");
        let found = searched(&question("shedlock-jdbc", "", &settings).unwrap(), &["pause"], "");
        let least = found.margins.iter().filter_map(|it| it.lost_data_ms).min();
        assert!(least.is_some_and(|it| it.abs_diff(from) < 100), "{work}: {least:?}");
    }
}

#[test]
fn a_clock_step_meets_the_renewals_at_several_phases() {
    let settings = "work=2s lease=20s clients=3";
    let found = margin_on("quartz", "", settings, SizedFault::Clock).lost_data_ms;
    assert!(found.is_some_and(|it| it <= 8_000), "{found:?}");
}

#[test]
fn a_retry_with_random_waits_can_bring_a_grant_after_its_session() {
    let settings = "sessionTimeoutMs=4000 maxLeases=1 work=200ms";
    let found = margin_on("curator-semaphore", "", settings, SizedFault::Cut).lost_data_ms;
    assert!(found.is_some_and(|it| it <= 4_000), "{found:?}");
    if is_nightly() {
        assert_eq!(case_on("curator-semaphore", "", settings, "server-killed"), Level::LosesData);
    }
}

#[test]
fn an_outage_can_end_while_the_sentinels_begin_a_failover() {
    for settings in first(1, ["work=1500ms lease=15s", "work=200ms lease=4s backend.down_after=5s"])
    {
        let found = case_on("redis-py", "sentinel", settings, "long-outage");
        assert_eq!(found, Level::LosesData, "{settings}");
    }
}

#[test]
fn a_case_meets_every_kind_of_message_and_a_rival_that_comes_later() {
    let durable = "work=7s lease=10s backend.persistence=aof-always backend.down_after=5s";
    let mut wrong = Vec::new();
    let cases = [
        ("curator-leaderlatch", "", "lease=10s", "follower-cut-off"),
        ("redisson", "cluster", "work=12s lease=30s clients=3", "server-killed"),
        // The server has written a release, and ends before its answer. The client sends it again.
        ("terraform-s3", "", "work=1500ms", "server-killed"),
        // The client comes back to the old master, and a new client finds the new one.
        ("redisson-fenced", "sentinel", "work=60s", "planned-failover"),
        // The request waits for the machine, and has computed its expiry before.
        ("laravel", "rows", "work=4s lease=20s", "server-power-loss"),
        // The first runs give only overlaps.
        ("rq-2.10", "sentinel", "", "planned-failover"),
        ("redlock.net", "sentinel", durable, "server-power-loss"),
    ];
    for (lock, on, settings, case) in first(1, cases) {
        wrong.extend((case_on(lock, on, settings, case) != Level::LosesData).then_some(lock));
    }
    assert!(wrong.is_empty(), "{wrong:?}");
}

#[test]
fn a_reset_between_a_release_and_its_answer_frees_the_next_holders_lock() {
    assert_eq!(
        case_on("redis-lock", "redis", "work=1s lease=5s", "connection-reset"),
        Level::LosesData
    );
}

#[test]
fn a_rival_whose_timer_has_another_phase_makes_a_margin_smaller() {
    let settings = "work=600ms lease=30s clients=3";
    let margin = margin_on("quartz", "rows", settings, SizedFault::Cut);
    assert!(margin.lost_data_ms.is_some_and(|it| it < 10_370), "{:?}", margin.lost_data_ms);
}

#[test]
fn a_client_that_pauses_during_a_failover_gets_its_lock_from_the_old_master() {
    let asked = question(
        "redisson-read-write",
        "sentinel",
        "work=4s lease=10s backend.down_after=5s shop.orders=with-stock",
    );
    let names = ["pause", "planned-failover", "all-limits"];
    let found = searched(&asked.unwrap(), &names, "pause=5800ms,cut=0s,clock=0s,late-write=0s");
    assert_eq!(
        (level(&found.cases, names[1]), level(&found.cases, names[2])),
        (Level::Holds, Level::LosesData)
    );
}

#[test]
fn a_split_brain_with_a_replica_on_each_side_defeats_wait() {
    let settings = "work=2s lock.wait_replicas=1 backend.min_replicas_to_write=1";
    let (asked, case) = (question("set-nx", "sentinel", settings).unwrap(), "master-cut-off");
    let found = searched_to(Depth::Pair, &asked, &[case], "");
    assert_eq!(level(&found.cases, case), Level::Overlaps);
    let cause = found.cases.iter().find(|it| it.name == case).unwrap().cause.as_ref().unwrap();
    assert!(cause.contains("a replica and the holder stay"), "{cause}");
}

#[test]
fn a_killed_holder_frees_its_lock_before_its_late_write_arrives() {
    let (asked, case) =
        (question("GET_LOCK", "", "work=200ms").unwrap(), "holder-killed-late-write");
    let found = searched(&asked, &["holder-killed", case], "");
    // A write without a delay can still arrive after the next holder has read the stock.
    assert_eq!(
        (level(&found.cases, "holder-killed"), level(&found.cases, case)),
        (Level::LosesData, Level::LosesData)
    );
    for limits in ["holder-killed=never", "late-write=0s"] {
        assert!(
            searched(&asked, &["holder-killed", case], limits)
                .cases
                .iter()
                .all(|it| it.name != case),
            "{limits}"
        );
    }
}

#[test]
fn the_groups_tell_locks_apart_and_everyday_judges_the_first_one_alone() {
    use Level::{GetsStuck, Holds, LosesData, NotJudged};
    let levels = |settings, assumed| {
        let report = answered("redis-py", "", settings, assumed);
        assert_eq!(
            groups(&report).iter().map(|it| it.0).collect::<Vec<_>>(),
            ["everyday", "outages", "long-delays"]
        );
        (report.level, report.groups.iter().map(|it| it.level).collect::<Vec<_>>())
    };
    let leased = "timeout=10 work=2s";
    assert_eq!(levels(leased, ""), (LosesData, vec![Holds, LosesData, LosesData]));
    assert_eq!(levels(leased, "everyday"), (Holds, vec![Holds, NotJudged, NotJudged]));
    if is_nightly() {
        assert_eq!(levels(leased, "everyday,pause=4s"), (Holds, vec![Holds, NotJudged, Holds]));
        assert_eq!(
            levels(leased, "pause=9s,Everyday"),
            (LosesData, vec![Holds, NotJudged, LosesData])
        );
        assert_eq!(
            levels("work=2s", "everyday"),
            (GetsStuck, vec![GetsStuck, NotJudged, NotJudged])
        );
        // Only the sum breaks this lock. A wider limit must not move that failure out of its group.
        assert_eq!(levels("timeout=4 work=1500ms", "everyday,pause=2s").1[0], LosesData);
        assert_eq!(levels("timeout=3 work=2500ms", "").1[0], LosesData);
    }
}

#[test]
fn a_margin_does_not_depend_on_the_users_limit() {
    let asked = question("redis-py", "", "timeout=1 work=400ms").unwrap();
    let pause = |limits| searched_to(Depth::Pair, &asked, &["pause"], limits).margins.remove(0);
    let (free, below, above) = (pause(""), pause("pause=500ms"), pause("pause=700ms"));
    assert!(free.lost_data_ms.is_some_and(|it| (590..=610).contains(&it)), "{free:?}");
    assert_eq!([below.lost_data_ms, above.lost_data_ms], [free.lost_data_ms; 2]);
    assert_eq!((below.level, above.level), (Level::Holds, Level::LosesData));
}

#[test]
fn a_search_in_which_no_client_waits_is_not_judged() {
    let file = "title = 'One thread'\nbackend = { kind = 'memory', processes = 2 }\nlock.recipe = 'jvm'\n\
                shop = { buyers = 2, hold = '200ms', fencing = 'off' }";
    let mut asked = Question::of_file("one.toml", file, &[]).unwrap();
    (asked.scenario.shop.buyers, asked.scenario.backend) = (
        1,
        Backend::named("memory").map(|mut it| {
            it.fit_buyers(1);
            it
        }),
    );
    let report = Check::new(asked).rates(false).troubles(&mut go_on).unwrap();
    assert_eq!(report.answer(), "Not judged: no client had to wait for the lock.");
}

#[test]
fn a_search_that_ends_early_says_what_it_has_left_out() {
    // The base runs fit the limit, and a rival that polls through a long pause does not.
    let settings = "work=200ms backend.persistence=aof-always limits.events=3000";
    let report = answered(
        "redis-py",
        "",
        settings,
        "late-write=1s,holder-killed=never,holder-host-lost=never",
    );
    assert_ne!(report.level, Level::Holds);
    assert!(
        !report.is_all_judged()
            && report.search.left_out.iter().any(|it| it.starts_with("`pause` above")),
        "{:?}",
        report.search
    );
    assert!(text(&report, &TextOptions::default()).contains("Left out: `pause` above"));
}

#[test]
fn the_level_comes_before_the_answer_and_with_the_same_words() {
    let (mut early, options) = (None, TextOptions::default());
    let check = narrowed("redisson", "work=60s", &["pause"]).jobs(NonZeroUsize::MIN);
    let report = check
        .troubles_with_level(&mut go_on, &mut |it| early = Some(head_text(it, &options)))
        .unwrap();
    assert!(text(&report, &options).starts_with(&early.unwrap()));
}

#[test]
fn the_groups_that_come_before_the_answer_lose_data_in_it() {
    for (settings, assumed, expected) in first(
        1,
        [
            ("timeout=3 work=1s", "", &["long-delays", "outages"][..]),
            ("timeout=3 work=1s", "everyday,pause=1500ms,cut=0s,clock=0s,late-write=0s", &[]),
            ("timeout=1.5 work=1s", "everyday", &["everyday"]),
            ("timeout=1 work=2s", "", &["everyday"]),
        ],
    ) {
        let (check, mut told) =
            (check_of("redis-py", "", settings, assumed).seeds(0..0), Vec::new());
        let report =
            check.troubles_with_level(&mut go_on, &mut |it| told.clone_from(&it.groups)).unwrap();
        for groups in [&told, &report.groups] {
            let lost = groups.iter().filter(|it| it.level == Level::LosesData);
            let mut names = Vec::from_iter(lost.map(|it| it.name));
            names.sort_unstable();
            assert_eq!(names, expected, "{settings} {assumed}");
        }
    }
}

#[test]
fn a_failover_that_outlasts_the_usual_work_is_found_with_the_work_that_it_needs() {
    let case = "master-dies-replica-behind";
    let found = searched(&question("redislock", "cluster", "").unwrap(), &[case], "");
    let own = Vec::from_iter(
        found.cases.iter().filter(|it| it.name == case).map(|it| (it.hold_ms, it.level)),
    );
    assert_eq!(own[1..], [(15_000, Level::Holds), (19_000, Level::LosesData)]);
}

/// While the replicas lag for longer than `WAIT` waits, nobody gets the lock. So the master does not die at a grant.
#[test]
fn a_failover_that_never_came_is_not_blamed_for_a_wait() {
    for (lock, settings) in
        first(1, [("set-nx", ""), ("conditional-update", "stock_in=redis-and-store")])
    {
        let settings = format!("work=2s lock.wait_replicas=1 {settings}");
        let level = case_on(lock, "sentinel", &settings, "master-dies-replica-behind");
        assert_eq!(level, Level::Holds, "{lock}");
    }
}

#[test]
fn a_read_write_lock_is_blamed_for_half_an_order_only_if_the_user_has_two_stores() {
    let killed = |settings| case_on("kazoo-read-write", "", settings, "holder-killed");
    assert_eq!(
        ["work=1s", "work=1s orders=after-stock"].map(killed),
        [Level::Holds, Level::LosesData]
    );
}

#[test]
fn the_budget_bounds_the_cures_and_the_fix_and_the_answer_says_so() {
    let check = check_of("redis-py", "", "timeout=3 work=1s", "").seeds(0..0);
    let found = check.troubles(&mut go_on).unwrap();
    for (fix, is_confirmed, said) in
        [(0, None, budget::NO_FIX), (3 * found.events, Some(false), budget::SHORT_FIX)]
    {
        let check = Check { budget: budget::Budget { cures: 0, fix }, ..check.clone() };
        let mut report = found.clone();
        check.add_cures(&mut report, &mut go_on).unwrap();
        check.recommend(&mut report, &mut go_on).unwrap();
        assert_eq!(report.cures.len(), budget::CURES_AT_ONCE);
        assert_eq!(report.recommendation.as_ref().map(|it| it.is_confirmed), is_confirmed);
        let text = cures_text(&report, &TextOptions::default()).replace('\n', " ");
        assert!(text.contains("these were not tried") && text.contains(said), "{text}");
    }
}

#[test]
fn the_late_request_of_a_crashed_holder_is_a_write() {
    for (lock, settings) in
        [("redis-py", "work=2s"), ("redis-py", "timeout=3 work=2s"), ("redisson", "work=2s")]
    {
        let name = "holder-killed-late-write";
        // Who excludes `holder-killed` excludes this case too.
        let names = [name, "holder-killed"];
        let found = searched(&question(lock, "redis", settings).unwrap(), &names, "");
        let case = found.cases.iter().find(|it| it.name == name).unwrap();
        assert!(case.summary.contains("late write"), "{}", case.summary);
    }
}
