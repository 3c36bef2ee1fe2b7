//! The user's own limits, and what is not judged.

use fencepost_scale::{first, is_nightly};

use super::*;

const DURABLE: &str = "timeout=15 work=2s backend.persistence=aof-always";
const LIMITS: &str = "pause=4s,cut=4s,clock=1s,late-write=2s";

#[test]
fn a_lock_holds_within_limits_until_a_change_uses_up_the_room() {
    let report = answered("redis-py", "", DURABLE, LIMITS);
    assert_eq!((report.level, report.safe), (Level::Holds, Some(true)), "{}", report.answer());
    assert!(
        report.answer().ends_with("A pause breaks the lock from 13 s, and your limit is 4 s."),
        "{}",
        report.answer()
    );
    assert!(report.random.runs > 50, "{}", report.random.runs);
    if is_nightly() {
        let shorter = answered("redis-py", "", &format!("{DURABLE} timeout=5.9"), LIMITS);
        assert_eq!((shorter.level, shorter.margins[0].level), (Level::LosesData, Level::LosesData));
        let without_one = answered("redis-py", "", DURABLE, "pause=4s,cut=4s,clock=1s");
        assert_eq!(without_one.level, Level::LosesData, "a write may be late by any time");
    }
}

#[test]
fn a_case_that_never_happens_is_left_out() {
    assert_eq!(answered("redis-py", "", "timeout=10 work=2s", LIMITS).level, Level::LosesData);
    let never = format!("{LIMITS},server-killed=never,server-power-loss=never");
    let report = answered("redis-py", "", "timeout=15 work=2s", &never);
    assert!(report.cases.iter().all(|case| !case.name.starts_with("server-")));
    assert_eq!(report.level, Level::Holds, "{}", report.answer());
}

#[test]
fn a_lock_that_sells_nothing_or_whose_runs_fail_is_not_judged() {
    let report = answered("redlock", "", "shop.fencing=writes work=200ms", "");
    assert_eq!(
        (report.answer().as_str(), report.safe),
        ("Not judged: no order was finished.", None)
    );
    assert!(report.warnings[0].starts_with("fencing: "));
    insta::assert_snapshot!(text(&report, &TextOptions::default()));
    let report = answered("redis-py", "", "limits.events=10", "");
    assert!(
        report.answer().starts_with("Not judged: the run reached limits.events"),
        "{}",
        report.answer()
    );
}

#[test]
fn the_answer_says_that_it_leaves_out_the_faults_of_a_file() {
    let file = fencepost_scenario::corpus::find("paused-holder").unwrap().toml;
    let question = Question::of_file("sale.toml", file, &["work=20s".to_owned()]).unwrap();
    let report = Check::new(question).rates(false).troubles(&mut go_on);
    assert!(report.unwrap().warnings[0].starts_with("faults: the check tries its own"));
}

#[test]
fn limits_hide_no_deadlock_no_half_order_and_no_permit_that_ends_early() {
    let durable = "work=2s backend.persistence=aof-always";
    let with = |lock, more, names: &[&str]| {
        searched(&question(lock, "", &format!("{durable} {more}")).unwrap(), names, LIMITS)
    };
    let two_locks = with("redisson", "shop.second_lock=opposite-order", &[]);
    assert_eq!(level(&two_locks.cases, "no-fault"), Level::GetsStuck);
    let two_writes = with("redis-py", "timeout=10 shop.orders=after-stock", &["holder-killed"]);
    assert_eq!(level(&two_writes.cases, "holder-killed"), Level::LosesData);
    assert_eq!(answered("redis-semaphore", "", durable, LIMITS).level, Level::Overlaps);
    let slow = with("redis-py", "timeout=10 network.latency=600ms", &[]);
    assert_eq!(level(&slow.cases, "no-fault"), Level::Holds);
}

#[test]
fn a_restart_harms_a_holder_that_is_slow_within_its_limits() {
    // A node of a cluster grants no lock for 2 s after its start. A holder that does not pause has finished by then.
    for limits in first(
        1,
        ["pause=3s,cut=0s,clock=0s,late-write=0s", "pause=0s,cut=0s,clock=0s,late-write=3s"],
    ) {
        let asked = question("redis-py", "redis-cluster", "timeout=15 work=2s").unwrap();
        let report =
            searched(&asked, &["pause", "late-write", "server-power-loss", "all-limits"], limits);
        assert_eq!(level(&report.cases, "server-power-loss"), Level::Holds, "{limits}");
        assert_eq!(level(&report.cases, "all-limits"), Level::LosesData, "{limits}");
    }
}

#[test]
fn a_full_memory_evicts_even_a_lock_that_is_held_briefly() {
    // Redis samples a few keys, and knows their ages only to the second.
    let settings = "timeout=30 work=100ms backend.maxmemory_policy=allkeys-lru";
    assert_eq!(case_on("redis-py", "redis", settings, "eviction"), Level::LosesData);
}

/// Returns the servers and the settings of each model in the advice for a managed service.
fn nearest_models(service: &str) -> Vec<(String, String)> {
    let advice = Question::typed("redis-py", Some(service), &[]).err().unwrap().to_string();
    let models = advice.split('`').filter_map(|it| it.strip_prefix('@'));
    let parts = models.map(|it| it.split_once(' ').unwrap_or((it, "")));
    parts.map(|(on, settings)| (on.to_owned(), settings.replace("--set", ""))).collect()
}

#[test]
fn the_nearest_model_of_a_managed_service_has_its_default_policy() {
    for (service, evicts) in [
        ("elasticache", true),
        ("azure", true),
        ("memorystore", true),
        ("memorydb", false),
        ("upstash", false),
    ] {
        let models = nearest_models(service);
        assert!(!models.is_empty(), "{service}");
        for (on, settings) in models {
            let servers = question("redis-py", &on, &settings).unwrap().scenario.backend.unwrap();
            let policy = servers.redis().unwrap().maxmemory_policy.as_str();
            assert_eq!(policy, if evicts { "volatile-lru" } else { "noeviction" }, "{service}");
        }
    }
}

#[test]
fn a_volatile_policy_evicts_only_a_lock_with_a_lease() {
    for on in first(1, ["redis", "cluster"]) {
        for (lease, expected) in [("timeout=15", Level::LosesData), ("", Level::Holds)] {
            let settings = format!("{lease} work=2s backend.maxmemory_policy=volatile-lru");
            assert_eq!(case_on("redis-py", on, &settings, "eviction"), expected, "{on} {lease}");
        }
    }
}

#[test]
fn the_nearest_model_of_a_managed_service_has_a_verdict_in_each_case() {
    let services = ["elasticache", "azure", "memorystore", "memorydb", "upstash"];
    let models =
        std::collections::BTreeSet::from_iter(services.into_iter().flat_map(nearest_models));
    for (on, settings) in first(1, models) {
        let check = check_of("redis-py", &on, &format!("timeout=15 work=2s {settings}"), "");
        let report = check.seeds(0..0).troubles(&mut go_on).unwrap();
        assert_eq!(report.level, Level::LosesData, "{on} {settings}");
        for case in &report.cases {
            assert_ne!(case.level, Level::NotJudged, "{on} {settings}: {}", case.name);
        }
    }
}

#[test]
fn wrong_limits_say_what_is_accepted() {
    for (text, reason) in [
        ("pause=4", "write a time with its unit"),
        ("pause=5s cut=5s", "write a comma between two limits"),
        ("pause", "has no value"),
        ("master-dies=3s", "write master-dies=never"),
        ("no-fault=never", "These take a time, as in pause=4s: pause, cut, clock, late-write"),
        ("cut=1s,cut=2s", "has two limits"),
    ] {
        let refused = text.parse::<Assumed>().unwrap_err();
        assert!(refused.contains(reason), "{refused}");
    }
    assert_eq!("Late_Write = 2s, ".parse::<Assumed>(), "late-write=2000ms".parse());
}

#[test]
fn the_limits_of_a_file_shorten_the_faults_of_a_hunt() {
    let file = "title = 'Limits'\nbackend.kind = 'redis'\nlock.recipe = 'set-nx'\n[random_faults]\nkinds = ['pause']\nmax = 3\non = 'clients'\n";
    let paused = |text: &str| -> Duration {
        let scenario = Scenario::from_toml("limits", text).unwrap();
        let lengths = |seed| {
            scenario
                .plan(seed)
                .iter()
                .map(|fault| fault.length.unwrap_or(Duration::MAX))
                .fold(Duration::ZERO, Duration::saturating_add)
        };
        (0..50).map(lengths).max().unwrap()
    };
    assert!(paused(file) > Duration::from_secs(30));
    assert_eq!(paused(&format!("{file}pause = '4s'")), Duration::from_secs(4));
}

#[test]
fn limits_that_add_up_to_more_than_the_lease_do_not_pass() {
    let report = searched(
        &question("redis-py", "", DURABLE).unwrap(),
        &["pause", "cut", "clock", "late-write", "all-limits"],
        "pause=4s,cut=4s,clock=8s,late-write=2s",
    );
    assert!(report.margins.iter().all(|margin| margin.level == Level::Holds));
    assert_eq!(level(&report.cases, "all-limits"), Level::LosesData);
}

#[test]
fn faults_add_up_in_other_orders_and_on_other_nodes_too() {
    let cases = [
        // The grant comes 3 s late.
        ("redis-py", "timeout=10 work=2s", LIMITS),
        // The grant is 4.5 s late, and within the client's time-out.
        ("redis-py", "timeout=10 work=6s", "pause=100ms,cut=5s,clock=100ms,late-write=100ms"),
        ("redis-py", "timeout=10 work=6s", "pause=0s,cut=5s,clock=0s,late-write=0s"),
        // The other node comes to the tick when `lockAtLeastFor` has passed.
        (
            "shedlock-redis",
            "lockAtMostFor=PT10M lockAtLeastFor=PT30S work=2s job.every=15m",
            "pause=20s,cut=0s,clock=20s,late-write=5s",
        ),
        // The write leaves before the holder learns of the cut. A cut without a limit may have any size.
        ("curator", "work=20s lock.on_suspended=stops", "pause=5s,late-write=20s"),
        ("client-go", "", "pause=3s,late-write=6s,cut=60s"),
    ];
    for (lock, settings, limits) in first(1, cases) {
        let names = ["pause", "cut", "clock", "late-write", "all-limits"];
        let report = searched(&question(lock, "", settings).unwrap(), &names, limits);
        assert!(report.margins.iter().all(|margin| margin.level == Level::Holds), "{lock}");
        assert_eq!(level(&report.cases, "all-limits"), Level::LosesData, "{lock}");
    }
}

#[test]
fn to_rule_out_long_outages_hides_no_shorter_one() {
    let settings = "work=60s backend.persistence=aof-always";
    let asked = question("redisson", "", settings).unwrap();
    let cases = searched(&asked, &["server-power-loss"], "long-outage=never").cases;
    assert_eq!(level(&cases, "server-power-loss"), Level::LosesData);
}

#[test]
fn no_drawn_fault_on_the_way_to_the_store_makes_a_write_later_than_its_limit() {
    use fencepost_core::note::Note;
    for limit_ms in [300, 6_330] {
        let file = format!(
            "title = 'Late'\nduration = '40s'\nlock.recipe = 'none'\nshop = {{ stock = 1000, buyers = 1, browse = '1s..3s' }}\n\
             [random_faults]\nkinds = ['delay', 'partition', 'one-way-partition']\nmax = 3\nlate_write = '{limit_ms}ms'\n"
        );
        let scenario = Scenario::from_toml("late", &file).unwrap();
        let mut longest = Duration::ZERO;
        for seed in 0..60 {
            // The faults begin with the first order, which has to open its connection too.
            let mut faults = scenario.plan(seed);
            faults.iter_mut().for_each(|it| it.start = fencepost_faults::Start::At(Duration::ZERO));
            let fixed = scenario.clone().but(|s| (s.faults, s.random_faults) = (faults, None));
            let history = fixed.run(seed).unwrap().run.history;
            let placed =
                history.notes().find(|it| matches!(it.2, Note::OrderPlaced { .. })).unwrap();
            longest = longest.max(placed.1.at.elapsed());
        }
        let limit = Duration::from_millis(limit_ms);
        assert!(
            longest > limit / 3 && longest < limit + Duration::from_millis(30),
            "{longest:?} of {limit:?}"
        );
    }
}

#[test]
fn a_list_that_lets_no_server_die_rules_out_a_server_that_stays_down() {
    for (list, is_out) in [
        ("server-killed=never,server-power-loss=never", true),
        ("master-dies=never", true),
        ("everyday", true),
        ("server-killed=never,long-outage=never", false),
    ] {
        let assumed: Assumed = list.parse().unwrap();
        assert_eq!(assumed.never.contains("server-down"), is_out, "{list}");
    }
}

fn brief(report: &CheckReport) -> String {
    brief_text(report, &TextOptions::default()).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn an_eviction_policy_counts_under_any_limits_until_the_user_excludes_it() {
    const NAMED: &str = "Your `maxmemory-policy` can evict the lock.";
    let settings = "timeout=30 work=100ms backend.maxmemory_policy=allkeys-lru";
    for assumed in first(1, ["everyday", "pause=1s,cut=1s,clock=1s,late-write=1s,outages=never"]) {
        let report = answered("redis-py", "redis", settings, assumed);
        assert_eq!(report.level, Level::LosesData);
        assert!(brief(&report).contains(NAMED), "{}", brief(&report));
    }
    let excluded = answered("redis-py", "redis", settings, "everyday,eviction=never");
    assert!(excluded.passes() && !brief(&excluded).contains("evict"), "{}", brief(&excluded));
}

#[test]
fn the_limits_of_a_group_do_not_exclude_eviction() {
    for limits in ["everyday", "outages=never", "long-delays=never"] {
        assert!(!limits.parse::<Assumed>().unwrap().never.contains("eviction"), "{limits}");
    }
}

#[test]
fn a_setting_without_an_effect_passes_no_lock() {
    let passes = |lock, on, settings: &str, level| {
        let check = check_of(lock, on, settings, "").accept_overlaps(true);
        check.report(Findings::default(), level).passes()
    };
    for level in [Level::Holds, Level::Overlaps] {
        assert!(passes("set-nx", "redis", "", level));
        assert!(!passes("set-nx", "redis", "check_role=true", level));
        // The servers are unused on purpose only if a fix has dropped their lock.
        assert!(passes("set-nx", "sentinel", "lock={recipe='conditional-update'}", level));
        assert!(!passes("conditional-update", "sentinel", "", level));
    }
}

#[test]
fn a_redis_without_a_memory_limit_evicts_nothing() {
    for (limit, evicts) in [("", true), ("backend.maxmemory=1gb", true), ("maxmemory=0", false)] {
        let settings = format!("maxmemory-policy=allkeys-lru {limit}");
        let check = check_of("set-nx", "redis", &settings, "");
        assert_eq!(check.question.scenario.evictable().is_some(), evicts, "{limit}");
        assert_eq!(check.has_ineffective_setting(), !evicts, "{limit}");
    }
}

#[test]
fn no_library_has_a_default_without_an_effect() {
    for question in known_locks().iter().flat_map(questions) {
        assert!(!Check::new(question.clone()).has_ineffective_setting(), "{}", question.name());
    }
}
