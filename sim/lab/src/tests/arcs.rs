//! The arc of the main lessons. `tests/browser` plays each arc to its end.

use fencepost_report::html::drawing::Picture;
use fencepost_scenario::corpus;
use fencepost_scenario::scenario::Scenario;
use serde_json::json;

use super::tasks::{task, walk};
use super::{answer, edited};
use crate::opening;

fn fault(what: &str, event: &str) -> String {
    format!("add={what} when={{event='{event}'}}")
}

#[test]
fn an_attempt_that_misses_says_why() {
    for (what, event, why) in [
        ("pause node=buyer-1 for=15s", "acquired", "buyer-1 reads the stock only after the sale"),
        (
            "pause node=buyer-2 for=15s",
            "stock-seen",
            "The fault hits buyer-2, but buyer-1 holds the lock",
        ),
        (
            "pause node=buyer-1 for=15s",
            "write-taken",
            "The last item is sold before the fault begins",
        ),
        ("pause node=buyer-1 for=5s", "stock-seen", "The lease of 10 s outlasts the pause of 5 s"),
        ("pause node=buyer-1 for=59s", "stock-seen", "The run ends after 60 s, before buyer-1"),
        ("crash node=store", "stock-seen", "store does not grant the lock"),
        ("crash node=buyer-1", "stock-seen", "buyer-1 dies, and a dead holder sends no order"),
        (
            "pause node=buyer-1 for=15s",
            "acquiring",
            "No buyer holds the lock when the fault begins",
        ),
        ("pause node=buyer-1 for=15s", "key-expired", "The fault does not begin in this run"),
    ] {
        let task = task("paused-holder", &["task=1", &fault(what, event)]);
        assert!(task["missed"].as_str().is_some_and(|it| it.contains(why)), "{what}: {task}");
    }
    let hit =
        task("paused-holder", &["task=1", &fault("pause node=buyer-1 for=15s", "stock-seen")]);
    assert_eq!((&hit["missed"], &hit["is_solved"]), (&json!(null), &json!(true)));
}

#[test]
fn the_next_attempt_has_the_moments_of_the_run_without_the_last_one() {
    let page =
        |changes: &[&str]| answer(json!({"from": "paused-holder", "changes": changes})).unwrap();
    let (calm, missed) =
        (page(&["task=1"]), page(&["task=1", &fault("pause node=buyer-1 for=15s", "acquired")]));
    assert_eq!((&calm["task"]["replaces"], &missed["task"]["replaces"]), (&json!(null), &json!(1)));
    assert_eq!(calm["moments"], missed["moments"]);
}

#[test]
fn an_address_without_a_task_has_the_fault_of_its_file_and_asks_for_the_remedy() {
    for lesson in ["failover", "redlock", "sessions"] {
        let file = Scenario::from_toml(lesson, corpus::task(lesson).unwrap().toml).unwrap();
        let state = |changes: &[&str]| edited(json!({"from": lesson}), changes).unwrap();
        let released = state(&[]);
        assert_eq!((released.task, &released.scenario), (2, &file));
        assert_eq!(state(&["task=1"]).scenario.faults, file.faults[..file.faults.len() - 1]);
        let own = fault("pause node=buyer-1 for=45s", "stock-seen");
        assert_eq!(state(&["task=1", &own, "task=2"]).scenario.faults, file.faults);
    }
    let delayed = task("redlock", &["backend.restart_delay=9s"]);
    assert_eq!((&delayed["is_narrowed"], &delayed["is_solved"]), (&json!(true), &json!(false)));
}

#[test]
fn the_run_grows_with_the_lease_so_that_every_remedy_can_be_broken() {
    let pause = |length| fault(&format!("pause node=buyer-1 for={length}"), "stock-seen");
    let changes = [
        "task=1",
        &pause("15s"),
        "task=2",
        "lock.ttl=100s",
        "task=3",
        "remove=faults.1",
        &pause("150s"),
    ];
    assert_eq!(task("paused-holder", &changes)["is_solved"], true);
}

#[test]
fn a_harmless_fault_does_not_solve_the_last_task() {
    let pause = |length| fault(&format!("pause node=buyer-1 for={length}"), "stock-seen");
    let task = task(
        "paused-holder",
        &["task=1", &pause("15s"), "task=4", "remove=faults.1", &pause("1s")],
    );
    assert!(task["goals"].to_string().contains("No fix yet. If buyer-1 stops"), "{task}");
    assert_eq!(task["is_solved"], false);
}

#[test]
fn a_lock_whose_rival_asks_only_once_does_not_solve_the_last_task() {
    let pause = fault("pause node=buyer-1 for=15s", "stock-seen");
    let task = task("paused-holder", &["task=1", &pause, "task=4", "lock=shedlock"]);
    assert!(task["goals"].to_string().contains("No fix yet. If buyer-1 stops"), "{task}");
}

#[test]
fn a_miss_at_a_server_names_what_has_kept_the_lock() {
    for (lesson, changes, what, why) in [
        ("failover", &["task=1"][..], "crash node=redis-1", "survives the crash"),
        ("failover", &["task=1"], "crash node=redis-2", "redis-2 does not grant the lock"),
        (
            "redlock",
            &["backend.restart_delay=9s", "task=3", "remove=faults.2"],
            "crash node=redis-3 for=100ms",
            "redis-3 stays away",
        ),
    ] {
        let task = task(lesson, &[changes, &[&fault(what, "acquired")]].concat());
        assert!(task["missed"].as_str().is_some_and(|it| it.contains(why)), "{what}: {task}");
    }
}

#[test]
fn the_token_of_one_redis_does_not_solve_the_lesson_on_zookeeper() {
    let (begun, token) = walk("sessions").remove(3);
    let token = Vec::from_iter(begun.iter().chain(&token).map(String::as_str));
    assert_eq!(task("sessions", &token)["is_solved"], true);
    let moved = task("sessions", &[&token[..], &["lock=set-nx"]].concat());
    assert!(moved["goals"].to_string().contains("No fix yet. If redis "), "{moved}");
}

#[test]
fn an_attack_that_breaks_the_token_under_any_seed_opens_the_last_task_again() {
    let pause = fault("pause node=buyer-1 for=15s", "stock-seen");
    let cured = ["task=1", &pause, "task=4", "shop.fencing=reads-and-writes", "remove=faults.1"];
    let attacked = |event| {
        task(
            "paused-holder",
            &[&cured[..], &[&fault("crash node=redis for=100ms", event)]].concat(),
        )
    };
    assert!(attacked("stock-seen")["goals"].to_string().contains("No fix yet. If redis "));
    assert_eq!(attacked("acquired")["attempt"], "You broke the token.");
}

/// Returns the sentences of the picture after these changes to a task.
fn story(lesson: &str, task: usize, more: &[&str]) -> String {
    let (mut changes, _) = walk(lesson).remove(task - 1);
    changes.extend(more.iter().map(|it| (*it).to_owned()));
    let scenario =
        edited(json!({"from": lesson}), &Vec::from_iter(changes.iter().map(String::as_str)))
            .unwrap()
            .scenario;
    let picture = Picture::of(&scenario.run(scenario.seed).unwrap(), scenario.fencing());
    Vec::from_iter(picture.steps.into_iter().map(|it| it.text)).join(" ")
}

#[test]
fn the_token_refuses_the_stale_holder_of_a_redlock_and_its_price_has_a_task_of_its_own() {
    let cured = story("redlock", 4, &["shop.token_from=store"]);
    let end = "of buyer-1, because its token 1 is lower than 2. buyer-2 buys an item, and the stock goes from 1 to 0.";
    assert!(cured.ends_with(end), "{cured}");
    let price = story("redlock", 5, &[&walk("redlock")[4].1[0]]);
    assert!(
        price.contains("buyer-2 got the lock last, but asked for its token first. buyer-1 buys"),
        "{price}"
    );
    assert_eq!(edited(json!({"from": "redlock"}), &["shop.token_from=store"]).unwrap().task, 4);
}

#[test]
fn a_new_fault_is_not_blamed_for_the_two_holders_of_an_older_one() {
    let (mut changes, pause) = walk("redlock").remove(4);
    let before = answer(json!({"from": "redlock", "changes": changes})).unwrap()["summary"].take();
    changes.extend(pause);
    let page = answer(json!({"from": "redlock", "changes": changes, "before": before})).unwrap();
    let end = "gets the lock, the store accepts a write of a buyer that has lost the lock. \
               As before, two buyers hold the lock at once.";
    assert!(page["said"].as_str().unwrap().ends_with(end), "{}", page["said"]);
}

#[test]
fn the_lesson_on_zookeeper_begins_with_a_dead_leader_that_loses_no_lock() {
    let story = story("sessions", 1, &[]);
    for words in
        ["The leader zk-3 waits until a majority", "zk-3 loses power", "It has the lock of buyer-1"]
    {
        assert!(story.contains(words), "{words}: {story}");
    }
    insta::assert_snapshot!(story);
}

#[test]
fn persistence_does_not_cure_the_fault_that_breaks_wait() {
    let story = story("failover", 4, &["backend.persistence=aof-always"]);
    for words in ["redis-2 has got a copy", "redis-3 is promoted", "sold 2 items"] {
        assert!(story.contains(words), "{words}: {story}");
    }
}

#[test]
fn a_task_begins_without_the_changes_that_do_not_fit_its_scenario() {
    let alone = edited(json!({"from": "redlock"}), &["task=4", "remove=faults"]).unwrap();
    assert_eq!(opening::of_next_task(&alone), ["task=5"]);
}
