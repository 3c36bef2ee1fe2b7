use std::time::Duration;

use fencepost_protocols::family_of_key;

use crate::log::Exchange;
use crate::testing::{commands, with};

const LOCKED: &str = "# SET lock @ NX PX 9 / # INCR sold -> 1 / # DEL lock -> 1";

/// Lets two copies do a job in turn. `#` stands for the copy, `@` for its name, and `%` for the number of the job.
fn jobs(job: &str) -> String {
    let one = |turn: usize| {
        let copy = (turn % 2 + 1).to_string();
        job.replace('#', &copy).replace('@', ["a", "b"][turn % 2]).replace('%', &turn.to_string())
    };
    Vec::from_iter((0..6).map(one)).join(" / ")
}

fn kind(text: &str, announced: Option<&str>, key: &str) -> &'static str {
    let log = with(commands(text), |it| {
        it.observations.lines.has_any = announced.is_some();
        it.lock.keys = Vec::from_iter(announced.map(str::to_owned));
    });
    let (found, family) = (log.other_keys(), family_of_key(key));
    match (found.data.contains(&family), found.marks.contains(&family)) {
        (true, _) => "data",
        (_, true) => "mark",
        _ => "lock",
    }
}

#[test]
fn a_key_whose_value_the_copies_use_is_data() {
    for (what, text) in [
        (
            "a cache that they read",
            format!("1 SET k 25 NX EX 9 / {}", jobs(&format!("# GET k -> 25 / {LOCKED}"))),
        ),
        (
            "a cache that its filler drops",
            jobs("# GET k -> nil / # GET row -> % / # SET k x% NX / # DEL k -> 1"),
        ),
        ("a copy of a value", jobs("# GET row -> 7% / # SET k 7% NX / # DEL k -> 1")),
        ("a rate limit", jobs("# SET k 0 NX EX 9 / # INCR k -> 1")),
        (
            "a stock that a script deducts",
            format!("1 SET k 40 NX / {}", jobs("# EVAL take 1 k -> 3")),
        ),
        (
            "the same, loaded by a plain write",
            format!("1 SET k 40 / {}", jobs("# EVAL take 1 k -> 3")),
        ),
    ] {
        assert_eq!(kind(&text, None, "k"), "data", "{what}");
    }
}

#[test]
fn a_key_that_stays_is_a_mark_unless_it_is_the_only_lock_and_has_an_owner_or_blocks_the_copies() {
    let refused = "2 SET k 1 NX -> nil / 1 SET k 1 NX -> nil";
    for (text, expected) in [
        (jobs("# SET k:% 1 NX EX 9 / # INCR sold -> 1"), "mark"),
        (jobs(&format!("# SET k:1 @ NX EX 9 / {LOCKED}")), "mark"),
        ("1 SET k:1 1 NX / 2 SET k:1 1 NX -> nil / 2 INCR sold -> 1".to_owned(), "mark"),
        (jobs("# SET k:1 @ NX EX 9 / # INCR sold -> 1 / # PTTL k:1 -> 8"), "mark"),
        (jobs("# SET k:1 @ NX EX 9 / # INCR sold -> 1 / # PEXPIRE k:1 9 -> 1"), "lock"),
        (jobs("# SET k:1 1 NX EX 9 / # INCR sold -> 1 / # DEL kk -> 0"), "lock"),
        (jobs("# SET k:1 1 NX EX 9 / # SET kk 1 / # DEL kk -> 0"), "mark"),
        (format!("1 SET k 1 NX / {refused}").replace(" k 1 NX", " k:1 1 NX EX 9"), "mark"),
        (format!("1 SET k 1 NX / {refused}").replace(" k ", " k:1 "), "lock"),
    ] {
        assert_eq!(kind(&text, None, "k:1"), expected, "{text}");
    }
}

#[test]
fn a_copy_that_writes_the_file_of_verify_has_gone_on_past_a_key() {
    let text = format!("1 SET k 25 NX EX 9 / {}", jobs("# GET k -> 25"));
    for (writes, is_verified, is_data) in [(6, true, true), (6, false, false), (0, true, false)] {
        let log = with(commands(&text), |log| {
            let after = |it: &Exchange| (it.copy, it.sent + Duration::from_nanos(1));
            let looks = log.traffic.exchanges[1..].iter().take(writes);
            log.observations.file_writes = looks.map(after).collect();
            log.host.verifies_file = is_verified;
        });
        assert_eq!(log.other_keys().data.contains(&family_of_key("k")), is_data, "{writes}");
    }
}

#[test]
fn a_key_that_its_taker_gives_back_is_a_lock_whatever_the_others_do_meanwhile() {
    for meanwhile in ["SET lock 1 NX PX 9 -> nil", "GET lock -> a", "PEXPIRE lock 9 -> 1"] {
        let job =
            format!("1 SET lock a NX PX 9 / 2 {meanwhile} / 2 INCR sold -> 1 / 1 DEL lock -> 1");
        let text = format!("{job} / {job} / 2 SET lock b NX PX 9 / 2 DEL lock -> 1");
        assert_eq!(kind(&text, None, "lock"), "lock", "{meanwhile}");
    }
}

#[test]
fn a_lock_of_a_look_and_a_plain_write_is_no_data_although_a_script_frees_it() {
    let job = "# GET k -> nil / # SET k @ PX 9 / # INCR sold -> 1 / # EVAL free 1 k @ -> 1";
    assert_eq!(kind(&jobs(job), None, "k"), "lock");
}

#[test]
fn the_lines_decide_between_two_keys_that_look_alike() {
    let text = jobs(&format!("# SET k @ NX PX 9 / {LOCKED} / # DEL k -> 1"));
    assert_eq!(
        [None, Some("lock"), Some("k")].map(|it| kind(&text, it, "k")),
        ["lock", "mark", "lock"]
    );
    // The line has followed an idempotency key, which came after the grant.
    let text = jobs("# SET lock @ NX PX 9 / # SET k:% 1 NX EX 9 / # DEL lock -> 1");
    assert_eq!(["lock", "k:1"].map(|it| kind(&text, Some("k:1"), it)), ["lock", "mark"]);
}
