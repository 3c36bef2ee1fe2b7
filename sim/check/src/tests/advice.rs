//! The short answer, its recommendation, and the choice among locks.

use fencepost_scale::{first, is_nightly};

use super::*;
use crate::answer::protection;

const LIMITS: &str = "pause=20s,cut=0s,clock=0s,late-write=0s,outages=never";

pub fn advised(check: &Check) -> CheckReport {
    let mut report = check.troubles(&mut go_on).unwrap();
    check.recommend(&mut report, &mut go_on).unwrap();
    let command = format!("fencepost check {}", check.question.asked);
    let options = TextOptions { colour: false, command: Some(&command) };
    let shown = brief_text(&report, &options) + &advice_text(&report, &options);
    assert!(shown.lines().all(|it| it.chars().count() <= 100), "{shown}");
    report
}

#[test]
fn a_recommendation_combines_cures_and_needs_each_of_them() {
    let asked = "timeout=10 work=2s";
    let report = advised(&check_of("redis-py", "", asked, ""));
    assert_eq!(report.groups[1].cause.as_deref(), Some("Redis restarts and forgets the lock"));
    let page = page(&report);
    assert_eq!(page.matches("<img").count(), 5, "three margins and two cases fail");
    assert!(
        page.contains("sold 2 items, but had 1") && !page.contains("999999"),
        "it sells one item"
    );
    let Recommendation { settings, level, .. } = report.recommendation.unwrap();
    assert_eq!(settings, ["shop.token_from=store"]);
    assert_eq!(level, Level::Overlaps);

    if is_nightly() {
        // The lease has to outlast the work of 60 s that the answer announces.
        let Recommendation { settings, level, .. } =
            advised(&check_of("redis-py", "", "", "")).recommendation.unwrap();
        assert_eq!(settings, ["lock.ttl=120s", "shop.token_from=store"]);
        let with = |more: &String| answered("redis-py", "", &format!("work=60s {more}"), "").level;
        assert_eq!((level, with(&settings.join(" "))), (Level::Overlaps, Level::Overlaps));
        assert_eq!(Vec::from_iter(settings.iter().map(with)), [Level::LosesData, Level::GetsStuck]);
    }
}

#[test]
fn a_token_comes_before_a_lease_and_a_lock_that_needs_no_change_is_taken() {
    let [short, long] = ["timeout=2 work=1s", "timeout=30 work=1s"]
        .map(|it| advised(&check_of("redis-py", "", it, LIMITS)));
    let change = short.recommendation.as_ref().unwrap();
    // Redis can forget its counter, although these limits leave that out.
    assert_eq!(
        (change.settings.concat().as_str(), change.level),
        ("shop.token_from=store", Level::Overlaps)
    );
    let second = change.second_choice.as_deref();
    assert_eq!(
        second,
        Some(
            "set the lease to 42s. Then a process pause of 41 s (above your limit) still loses data"
        )
    );
    let plain =
        advised(&check_of("redis-py", "", "timeout=2 work=1s", LIMITS).second_choice(false));
    assert_eq!(
        plain.recommendation,
        Some(Recommendation { second_choice: None, ..change.clone() })
    );
    assert_eq!((long.level, &long.recommendation), (Level::Holds, &None));
    let choice = Choice::new(vec!["short".to_owned(), "long".to_owned()], vec![short, long]);
    let short = "short can lose data: the sum of the everyday faults loses data. \
                 The fix is to let your database issue a fencing token. \
                 Then it loses no data, but can let two clients act at once.";
    assert_eq!(choice.reasons, ["Take long: it holds.", short]);
}

#[test]
fn a_brief_answer_says_what_only_a_short_search_has_shown() {
    let own_token = "work=1s lease=3s persistence=aof-always";
    for (lock, settings, result) in first(
        1,
        [
            ("redis-py", "timeout=2 work=1s", "no data is lost"),
            ("redisson", own_token, "a short search finds no lost data"),
        ],
    ) {
        let [whole, brief] =
            [false, true].map(|it| advised(&check_of(lock, "", settings, LIMITS).brief(it)));
        let [of_whole, of_brief] = [&whole, &brief].map(|it| it.recommendation.as_ref().unwrap());
        assert_eq!((&of_brief.settings, of_brief.level), (&of_whole.settings, Level::Overlaps));
        assert!(2 * of_brief.after.search.runs < of_whole.after.search.runs, "{lock}");
        assert!(of_whole.second_choice.is_some() && of_brief.second_choice.is_none(), "{lock}");
        let options = TextOptions { colour: false, command: Some("check") };
        let [whole, brief] = [whole, brief].map(|it| advice_text(&it, &options));
        for (in_whole, in_brief) in [
            ("This check has the fix, and passes", "Confirm the fix"),
            ("With this fix, no data is lost", result),
        ] {
            assert!(whole.contains(in_whole) && brief.contains(in_brief), "{whole}{brief}");
        }
    }
}

#[test]
fn a_brief_answer_leaves_outages_out_only_if_a_restart_loses_data_and_has_the_same_groups() {
    for (persistence, has_power_loss) in first(1, [("none", false), ("aof-everysec", true)]) {
        let settings = format!("timeout=2 work=1s persistence={persistence}");
        let [whole, brief] = [false, true].map(|it| {
            check_of("redis-py", "", &settings, "").brief(it).troubles(&mut go_on).unwrap()
        });
        assert_eq!((&brief.groups, &brief.margins), (&whole.groups, &whole.margins));
        assert_eq!(brief.groups[1].level, Level::LosesData);
        assert_eq!(brief.cases.iter().any(|it| it.name == "server-power-loss"), has_power_loss);
    }
}

#[test]
fn a_brief_answer_finds_a_stuck_lock_that_lost_data_has_hidden() {
    let report = advised(&check_of("django-pglock", "", "work=1s", "").brief(true));
    let changes = report.recommendation.unwrap().changes;
    assert_eq!(changes, ["store checks a fencing token", "client time-out of 30s"]);
}

#[test]
fn the_second_choice_marks_a_fault_above_a_limit_and_has_cases_that_the_lock_has_not_met() {
    for (settings, limits, part) in first(
        1,
        [
            ("timeout=2 work=1500ms", "everyday", " (above your limit) still loses data"),
            ("timeout=2 work=3s", "", " or a crashed server still loses data"),
        ],
    ) {
        let report = advised(&check_of("redis-py", "", settings, limits));
        let second = report.recommendation.unwrap().second_choice.unwrap();
        assert!(second.ends_with(part), "{second}");
    }
}

#[test]
fn a_margin_says_whether_it_is_only_the_time_out_for_the_store() {
    let is_timeout =
        |settings| margin_on("redis-py", "", settings, SizedFault::LateWrite).is_store_timeout;
    assert_eq!(
        ["work=1s timeout=10 shop.store_timeout=5s", "work=1s timeout=10"].map(is_timeout),
        [true, false]
    );
}

#[test]
fn the_dial_timeout_of_etcd_limits_the_first_renewal() {
    // The limit is 3 s and the next look at it. TCP sends the renewal again after 1.7 s and 3.3 s.
    let asked = question("etcd", "", "WithTTL=20 work=40s DialTimeout=2s").unwrap();
    let found = searched_to(Depth::Pair, &asked, &["cut"], "");
    assert_eq!(found.margins[1].two_holders_ms.map(|it| (it + 50) / 100), Some(17));
}

#[test]
fn a_pool_shares_an_advisory_lock_of_postgresql() {
    let calm = |settings| case_on("django-pglock", "", settings, "no-fault");
    assert_eq!(["work=1s", "work=1s pool=true"].map(calm), [Level::Holds, Level::LosesData]);
}

fn said(report: &CheckReport) -> String {
    let options = TextOptions { colour: false, command: Some("check") };
    (brief_text(report, &options) + &advice_text(report, &options)).replace('\n', " ")
}

#[test]
fn the_token_of_the_lock_is_taken_where_it_cannot_repeat() {
    let report =
        advised(&check_of("redisson", "", "work=1s lease=3s persistence=aof-always", LIMITS));
    assert_eq!(report.recommendation.unwrap().changes, ["RFencedLock, and store checks its token"]);
}

#[test]
fn only_a_protected_overlap_gets_the_command_that_accepts_it() {
    let fenced = answered("redis-py", "", "timeout=2 work=1s token_from=store", LIMITS);
    let text = said(&fenced);
    assert!(text.contains("the database refuses the one with the older token"), "{text}");
    assert!(text.contains("and passes:   check --accept overlaps"), "{text}");
    let unfenced = question("redis-py", "", "timeout=2").unwrap().scenario;
    let protection = protection::Protection::of(&unfenced, &fenced.kinds, false);
    let text = said(&CheckReport { protection, ..fenced });
    assert!(text.contains("only by luck") && !text.contains("passes"), "{text}");
}

#[test]
fn a_token_under_too_short_a_lease_sells_nothing_and_is_no_cure() {
    for token in ["token_from=store", "fencing=reads-and-writes"] {
        let found = searched(
            &question("redis-py", "", &format!("timeout=30 work=60s {token}")).unwrap(),
            &[],
            "",
        );
        assert_eq!(
            (level(&found.cases, "no-fault"), found.finishes_work),
            (Level::GetsStuck, false)
        );
    }
    for cure in cures(&question("redis-py", "", "").unwrap(), &Assumed::default()) {
        let longest = cure.question.holds(false).into_iter().max();
        assert!(
            longest >= Some(Duration::from_secs(60)) || cure.replaces_lock(),
            "{}",
            cure.change
        );
    }
}

#[test]
fn a_row_lock_gets_one_transaction_keepalives_and_a_time_out() {
    let report =
        advised(&check_of("pg-row", "", "work=2s stock_in=store", "").brief(!is_nightly()));
    assert!(said(&report).contains("data in another database"), "{}", said(&report));
    let advice = report.recommendation.unwrap();
    assert_eq!(
        advice.changes,
        [
            "lock and data in one transaction",
            "keepalives after 10s, then each second",
            "client time-out of 30s"
        ]
    );
    assert!(question("pg-row", "", "").unwrap().scenario.has_stock_in_database());
}

#[test]
fn no_token_stops_a_write_that_is_sent_twice() {
    for token in first(1, ["token_from=store", "fencing=reads-and-writes"]) {
        let lost = |id| {
            let settings = format!("timeout=3 work=1s shop.retries=1 {token} order_id={id}");
            margin_on("redis-py", "", &settings, SizedFault::LateWrite)
                .lost_data_ms
                .map(|it| (it + 500) / 1_000)
        };
        assert_eq!([false, true].map(lost), [Some(30), None], "{token}");
    }
}

#[test]
fn a_library_without_a_way_to_a_token_gets_that_of_the_store() {
    for lock in ["laravel", "redisson-read-write", "redlock-5"] {
        let all = cures(&question(lock, "", "work=1s").unwrap(), &Assumed::default());
        let protecting =
            Vec::from_iter(all.into_iter().filter(|it| it.protects).map(|it| it.change));
        assert_eq!(
            protecting,
            ["store issues a fencing token", "store checks a version column"],
            "{lock}"
        );
    }
}

#[test]
fn the_fix_begins_with_the_cause_and_has_no_needless_part() {
    let (lease, token) = ("lease of 30s", "store issues a fencing token");
    for (settings, limits, changes, names_version) in first(
        1,
        [
            ("work=12s", "", &[lease, token][..], true),
            ("work=12s token_from=store", "", &[lease], false),
            ("work=12s token_from=version", "", &[lease], false),
            ("work=12s", "everyday", &["lease of 32s"], false),
            ("work=2s shop.retries=1", "", &["store checks a version column"], false),
        ],
    ) {
        let check = check_of("redis-py", "", &format!("timeout=10s {settings}"), limits);
        let report = advised(&check.seeds(0..0).brief(true));
        let text = said(&report);
        insta::assert_snapshot!(
            format!("long_work {settings} {limits}").trim_end().replace([' ', '='], "_"),
            text
        );
        assert_eq!(text.contains("A version column is enough"), names_version, "{text}");
        assert_eq!(report.recommendation.unwrap().changes, changes, "{text}");
    }
}

#[test]
fn a_token_that_sells_nothing_without_a_lock_gives_way_to_a_version() {
    let check = check_of("none", "", "token_from=store work=1s clients=10", "").seeds(0..0);
    let Recommendation { settings, level, .. } = advised(&check).recommendation.unwrap();
    assert_eq!((settings.concat().as_str(), level), ("shop.token_from=version", Level::Holds));
}

#[test]
fn only_a_lock_that_is_used_wrongly_has_a_repair() {
    let repairs = |name, settings| {
        let all =
            crate::fix::cure::cures(&question(name, "", settings).unwrap(), &Assumed::default());
        Vec::from_iter(all.into_iter().filter(|it| it.repairs).map(|it| it.change))
    };
    assert_eq!(repairs("redisson", "shop.commit=after-release"), ["commit, then release"]);
    assert_eq!(repairs("jvm", "backend.processes=2"), ["a lock that the processes share"]);
    assert!(repairs("jvm", "").is_empty() && repairs("redisson", "").is_empty());
}

#[test]
fn a_release_before_the_commit_is_repaired_by_their_order() {
    let report = advised(&check_of("jvm", "", "shop.commit=after-release work=20ms", LIMITS));
    let advice = report.recommendation.unwrap();
    assert_eq!(
        (advice.changes, advice.level),
        (vec!["commit, then release".to_owned()], Level::Holds)
    );
}

#[test]
fn a_repair_comes_before_the_changes_for_faults() {
    for (name, settings, repair) in first(
        1,
        [
            ("jvm", "backend.processes=2 work=20ms", "a lock that the processes share"),
            ("redis-py", "timeout=10 shop.commit=after-release work=20ms", "commit, then release"),
        ],
    ) {
        let advice = advised(&check_of(name, "", settings, "").brief(true)).recommendation.unwrap();
        assert_eq!((&*advice.changes[0], advice.level), (repair, Level::Overlaps));
    }
}

#[test]
fn a_check_recommends_the_fix_that_a_run_of_the_same_shop_gets() {
    for (lock, settings, limits) in first(
        1,
        [
            ("redis-py", "timeout=2 work=1s", LIMITS),
            ("redis-py", "timeout=2 work=1s shop.retries=1", ""),
            ("redis-py", "timeout=2 work=1s stock_in=redis", ""),
            ("none", "work=200ms", LIMITS),
            ("kazoo", "work=1s", LIMITS),
        ],
    ) {
        let check = check_of(lock, "", settings, limits).seeds(0..0).brief(true);
        let of_run = fencepost_scenario::fix::Fix::sound_for(&check.question.scenario).unwrap();
        let report = advised(&check);
        assert!(said(&report).contains("needs synchronous replication"), "{}", said(&report));
        assert_eq!(report.recommendation.unwrap().fix, of_run[0].0, "{lock} {settings}");
    }
}
