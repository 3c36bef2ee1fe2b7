//! The short answer, its recommendation, and the choice among locks.

use super::*;

const LIMITS: &str = "pause=20s,cut=0s,clock=0s,late-write=0s,outages=never";

fn advised(check: &Check) -> CheckReport {
    let go_on = &mut |_: &HuntReport| ControlFlow::Continue(());
    let mut report = check.troubles(go_on).unwrap();
    check.recommend(&mut report, go_on).unwrap();
    let command = format!("fencepost check {}", check.question.asked);
    let options = TextOptions { colour: false, command: Some(&command) };
    let shown = brief_text(&report, &options) + &advice_text(&report, &options);
    assert!(
        shown.lines().count() <= 25 && shown.lines().all(|it| it.chars().count() <= 100),
        "{shown}"
    );
    report
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn a_recommendation_combines_cures_and_needs_each_of_them() {
    let asked = "timeout=10 work=2s";
    let report = advised(&check_of("redis-py", "", asked, ""));
    assert_eq!(
        report.groups[1].cause.as_deref(),
        Some("a restart of Redis in 100 ms forgets the lock")
    );
    assert_eq!(page(&report).matches("<img").count(), 5, "three margins and two cases fail");
    let Recommendation { settings, level, .. } = report.recommendation.unwrap();
    assert_eq!(settings, ["shop.fencing=reads-and-writes", "backend.persistence=aof-always"]);
    let with = |more: &String| answered("redis-py", "", &format!("{asked} {more}"), "").level;
    assert_eq!((level, with(&settings.join(" "))), (Level::Overlaps, Level::Overlaps));
    assert!(settings.iter().all(|alone| with(alone) == Level::LosesData));
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn the_lease_follows_the_limits_and_a_lock_that_needs_no_change_is_taken() {
    let [short, long] = ["timeout=2 work=1s", "timeout=30 work=1s"]
        .map(|it| advised(&check_of("redis-py", "", it, LIMITS)));
    let change = short.recommendation.as_ref().unwrap();
    assert_eq!((change.code.as_str(), change.level), ("timeout = 42", Level::Holds));
    assert_eq!((long.level, &long.recommendation), (Level::Holds, &None));
    let choice = Choice::new(vec!["short".to_owned(), "long".to_owned()], vec![short, long]);
    assert_eq!(
        choice.why,
        "Take long. As it is, it holds. The next best, short, needs a change for that."
    );
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn a_margin_says_whether_it_is_only_the_time_out_for_the_store() {
    let is_timeout =
        |settings| margin_on("redis-py", "", settings, SizedFault::LateWrite).is_store_timeout;
    assert_eq!(
        ["work=1s timeout=10 shop.store_timeout=5s", "work=1s timeout=10"].map(is_timeout),
        [true, false]
    );
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn the_dial_timeout_of_etcd_limits_the_first_renewal() {
    // The limit is 3 s and the next look at it. TCP sends the renewal again after 1.7 s and 3.3 s.
    let asked = question("etcd", "", "WithTTL=20 work=40s DialTimeout=2s").unwrap();
    let found = searched_to(Depth::Pair, &asked, &["cut"], "");
    assert_eq!(found.margins[1].two_holders_ms.map(|it| (it + 50) / 100), Some(17));
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn a_pool_shares_an_advisory_lock_of_postgresql() {
    let calm = |settings| case_on("django-pglock", "", settings, "no-fault");
    assert_eq!(["work=1s", "work=1s pool=true"].map(calm), [Level::Holds, Level::LosesData]);
}
