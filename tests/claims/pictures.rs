//! The picture of a run tells what has happened in it.

use std::time::Duration;

use fencepost::judge::{Level, ViolationKind};
use fencepost::scenario::Scenario;
use fencepost_report::html;
use fencepost_report::html::drawing::Picture;
use fencepost_stories::{corpus, of_corpus, outcome_of};

fn sentences(scenario: &Scenario) -> Vec<String> {
    let outcome = outcome_of(scenario);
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
        "sentinel-lost-lock-store-token",
        "redlock-restart-forgets",
        "redlock-delayed-restart",
        "zookeeper-paused-holder",
        "zookeeper-minority-ignores",
        "crash-aof-everysec",
        "zookeeper-paused-holder-fenced",
        "etcd-paused-holder-txn",
        "pg-failover-lost-order",
        "setnx-expire-crash",
        "jvm-one-process",
        "snapshot-old-lock",
        "redisson-rw-paused-reader",
        "sentinel-other-replica",
        "redlock-restart-forgets-store-token",
        "zookeeper-leader-crash",
    ];
    let story = |name| format!("{name}\n  {}\n", sentences(&of_corpus(name)).join("\n  "));
    insta::assert_snapshot!(names.map(story).join("\n"));
}

#[test]
fn each_picture_of_the_corpus_is_short_and_agrees_with_the_judge() {
    let mut longer = String::new();
    for (name, scenario) in corpus() {
        let outcome = scenario.run(scenario.seed).unwrap();
        let picture = serde_json::to_value(Picture::of(&outcome, scenario.shop.fencing)).unwrap();
        let (steps, kinds) = (picture["steps"].as_array().unwrap(), outcome.verdict.kinds());
        if steps.len() > 12 {
            longer += &format!("{name}: {} steps\n", steps.len());
        }
        assert!(steps.is_sorted_by_key(|it| it["at"].as_u64().unwrap()), "{name}");
        let is_red = steps.iter().any(|it| it["tone"] == "bad");
        let last = steps.last().unwrap();
        let books = outcome.verdict.books;
        let refused = books.fenced_off + books.redis.map_or(0, |it| it.turned_away);
        match Level::of(kinds.clone()) {
            Level::Holds => assert!(!is_red, "{name}: {steps:?}"),
            Level::Overlaps if refused > 0 => {
                assert_eq!(last["tone"], "good", "{name}")
            }
            _ if kinds.contains(&ViolationKind::Oversell) => {
                assert_eq!(last["tone"], "bad", "{name}")
            }
            _ => assert!(is_red, "{name}: {steps:?}"),
        }
    }
    insta::assert_snapshot!("more_than_twelve_steps", longer);
}

/// Returns the SVG of the first step whose sentence has these words.
fn frame(name: &str, words: &str) -> String {
    let scenario = of_corpus(name);
    let outcome = outcome_of(&scenario);
    let picture = Picture::of(&outcome, scenario.fencing());
    let step = picture.steps.iter().position(|it| it.text.contains(words)).expect(words);
    let parts = serde_json::to_value(picture).expect("JSON")["parts"].take();
    let parts: Vec<(Vec<usize>, String)> = serde_json::from_value(parts).expect("parts");
    parts.into_iter().filter(|it| it.0.contains(&step)).map(|it| it.1).collect()
}

#[test]
fn each_picture_shows_the_mechanism_of_its_system() {
    for (name, words, shown) in [
        ("paused-holder", "pauses for", &[("--left:100", 1)][..]),
        ("paused-holder", "runs out", &[("--from:100;--left:0", 1), (">lease over<", 1)]),
        (
            "paused-holder-writes",
            "refuses",
            &[(">highest token: 2<", 1), (">order, token 1<", 1), ("refuses", 1)],
        ),
        ("sentinel-lost-lock", "agree that", &[(">master is down<", 2)]),
        (
            "sentinel-lost-lock",
            "Sentinels vote",
            &[(">votes for sentinel-1<", 2), (">votes for itself<", 1)],
        ),
        ("sentinel-lost-lock", "promoted", &[(">promote<", 1), (">no holder<", 2)]),
        (
            "redlock-restart-forgets",
            "still believes",
            &[(">3 of 5: a majority<", 1), (">2 of 5: no majority<", 1)],
        ),
        ("sentinel-lost-lock", "before any replica", &[("class=\"band\"", 1)]),
        ("sentinel-lost-lock-store-token", "refuses", &[(">token 1, refused<", 1)]),
        ("jvm-one-process", "2 left", &[(">thread 1 holds the lock<", 1), (">thread 2 waits<", 1)]),
        ("no-lock-crowd", "refuses", &[(">was refused<", 1), (">18 more buyers<", 1)]),
        ("sentinel-wiped", "copies all data", &[(">all data<", 1)]),
        ("redlock-restart-forgets", "separates", &[(">side A<", 1), (">side B<", 2)]),
        ("redlock-delayed-restart", "gets only 2 of 5", &[(">stays away<", 1)]),
        ("redlock-restart-forgets-store-token", "buys an item", &[(">1 sold, of 1<", 1)]),
        ("zookeeper-paused-holder", "a majority", &[(">stored<", 1)]),
        ("zookeeper-paused-holder", "pauses", &[(">leader<", 1)]),
        ("zookeeper-paused-holder", "reads", &[(">no. 0: buyer-1<", 3), (">no. 1: buyer-2<", 3)]),
        ("zookeeper-paused-holder", "no heartbeat", &[(">no heartbeat<", 1), (">heartbeat<", 1)]),
        // The server behind the cut keeps its old copy.
        ("zookeeper-minority-ignores", "still believes", &[(">no. 0: buyer-1<", 1)]),
    ] {
        let frame = frame(name, words);
        for (text, times) in shown {
            assert_eq!(frame.matches(text).count(), *times, "{name}, {words}: {text}\n{frame}");
        }
    }
}

#[test]
fn the_readme_has_the_diagram_that_the_program_writes() {
    let scenario = of_corpus("paused-holder");
    assert!(
        html::Diagram::of(&scenario, &outcome_of(&scenario)).svg()
            == include_str!("../../docs/paused-holder.svg"),
        "fencepost run paused-holder --format diagram --out docs/paused-holder.svg"
    );
}

#[test]
fn the_animated_picture_opens_on_the_results_without_and_with_a_token() {
    let once = (Duration::from_secs(60), Duration::from_secs(60));
    let scenario =
        of_corpus("paused-holder").but(|s| (s.shop.buyers, s.shop.buyer.browse) = (2, once));
    let drawn = html::animated(&scenario, &outcome_of(&scenario));
    let first: String = drawn.lines().filter(|it| it.contains("opacity=\"1\"")).collect();
    for text in [">2 sold, of 1<", ">1 sold, of 1<", ">order, token 1<", ">highest token: 2<"] {
        assert!(first.contains(text), "the first frame lacks {text}");
    }
    // Both halves have a sentence with each number, and show it at the same beats.
    let sentences =
        regex::Regex::new(r#"class="(at\d+)"[^>]*><text class="sentence[^>]*>(\d+)\."#).unwrap();
    let beats: Vec<_> = sentences.captures_iter(&drawn).map(|it| it.extract::<2>().1).collect();
    assert_eq!((beats.len(), &beats[..10]), (20, &beats[10..]));
}

#[test]
fn a_box_has_the_role_that_its_server_plays() {
    for (name, roles) in [
        ("mysql-galera", &["lock server"][..]),
        ("pg-pooler-shared-lock", &["lock server", "pool"]),
        ("sentinel-lost-lock", &["master", "old master", "replica"]),
    ] {
        let scenario = of_corpus(name);
        let drawn = html::animated(&scenario, &outcome_of(&scenario));
        let mut all = vec!["lock server", "pool", "master", "old master", "replica"];
        all.retain(|role| drawn.contains(&format!(">{role}<")));
        assert_eq!(all, roles, "{name}");
    }
}

#[test]
fn a_title_stays_text() {
    let scenario = of_corpus("race").but(|s| s.title = "<script>&\u{1}".to_owned());
    let drawn = html::animated(&scenario, &outcome_of(&scenario));
    assert!(drawn.contains("&lt;script&gt;&amp;") && !drawn.contains('\u{1}'), "{drawn}");
}

#[test]
fn an_old_key_on_an_old_master_is_no_part_of_a_new_grant() {
    let file = r#"
seed = 3
title = "SET NX on Redis with Sentinel"
duration = "20s"
backend = { kind = "redis-sentinel", down_after = "1s", repl_diskless_sync_delay_s = 0 }
lock = { recipe = "set-nx", ttl = "4s" }
shop = { stock = 1000, buyers = 3, hold = "1s..2s" }
random_faults = { kinds = ["pause", "crash", "partition", "failover"], max = 6, focused = true }"#;
    let story = sentences(&Scenario::from_toml("two masters", file).unwrap()).join("\n");
    insta::assert_snapshot!(story);
}
