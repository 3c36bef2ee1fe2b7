//! The picture of a run tells what has happened in it.

use fencepost::judge::{Level, ViolationKind};
use fencepost::report::html::{self, drawing::Picture};
use fencepost::scenario::Scenario;
use fencepost_stories::{corpus, of_corpus};

fn sentences(scenario: &Scenario) -> Vec<String> {
    let outcome = scenario.run(scenario.seed).expect("it runs");
    Picture::of(&outcome, scenario.shop.fencing).steps.into_iter().map(|it| it.text).collect()
}

#[test]
fn the_known_stories_have_their_steps() {
    let names = [
        "paused-holder",
        "paused-holder-writes",
        "sentinel-lost-lock",
        "sentinel-lost-lock-wait",
        "cluster-moving-slot-lost",
        "redlock-restart-forgets",
        "crash-aof-everysec",
        "zookeeper-paused-holder-fenced",
        "etcd-paused-holder-txn",
        "pg-failover-lost-order",
        "setnx-expire-crash",
        "jvm-one-process",
        "snapshot-old-lock",
        "redisson-rw-paused-reader",
    ];
    let story = |name| format!("{name}\n  {}\n", sentences(&of_corpus(name)).join("\n  "));
    insta::assert_snapshot!(names.map(story).join("\n"));
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn each_picture_has_at_most_twelve_steps_and_agrees_with_the_judge() {
    for (name, scenario) in corpus() {
        let outcome = scenario.run(scenario.seed).unwrap();
        let picture = serde_json::to_value(Picture::of(&outcome, scenario.shop.fencing)).unwrap();
        let (steps, kinds) = (picture["steps"].as_array().unwrap(), outcome.verdict.kinds());
        assert!((1..=12).contains(&steps.len()), "{name}");
        assert!(steps.is_sorted_by_key(|it| it["at"].as_u64().unwrap()), "{name}");
        let is_red = steps.iter().any(|it| it["tone"] == "bad");
        let last = steps.last().unwrap();
        match Level::of(kinds.clone()) {
            Level::Holds => assert!(!is_red, "{name}: {steps:?}"),
            Level::Overlaps if outcome.verdict.books.fenced_off > 0 => {
                assert_eq!(last["tone"], "good", "{name}")
            }
            _ if kinds.contains(&ViolationKind::Oversell) => {
                assert_eq!(last["tone"], "bad", "{name}")
            }
            _ => assert!(is_red, "{name}: {steps:?}"),
        }
    }
}

#[test]
fn the_readme_has_the_picture_that_the_program_writes() {
    let scenario = of_corpus("paused-holder");
    let drawn = html::animated(&scenario, &scenario.run(scenario.seed).unwrap());
    assert!(
        drawn == include_str!("../../docs/paused-holder.svg"),
        "fencepost run paused-holder --format svg --out docs/paused-holder.svg"
    );
}

#[test]
fn a_box_has_the_role_that_its_server_plays() {
    for (name, roles) in [
        ("mysql-galera", &["lock server"][..]),
        ("pg-pooler-shared-lock", &["lock server", "pool"]),
        ("sentinel-lost-lock", &["master", "old master", "replica"]),
    ] {
        let scenario = of_corpus(name);
        let drawn = html::animated(&scenario, &scenario.run(scenario.seed).unwrap());
        let mut all = vec!["lock server", "pool", "master", "old master", "replica"];
        all.retain(|role| drawn.contains(&format!(">{role}<")));
        assert_eq!(all, roles, "{name}");
    }
}

#[test]
fn a_title_stays_text() {
    let scenario = of_corpus("race").but(|s| s.title = "<script>&\u{1}".to_owned());
    let drawn = html::animated(&scenario, &scenario.run(scenario.seed).unwrap());
    assert!(drawn.contains("&lt;script&gt;&amp;") && !drawn.contains('\u{1}'), "{drawn}");
}
