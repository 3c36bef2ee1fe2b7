//! The tasks of the lessons, and what a task keeps.

use serde_json::{Value, json};

use super::answer;
use crate::{corpus, lessons};

/// A solution of each task, one after the other.
const SOLUTIONS: [(&str, &[&[&str]]); 21] = [
    ("race", &[&["lock.recipe=set-nx"]]),
    ("jvm", &[&["backend.processes=2"]]),
    ("expiry", &[&["lock.recipe=set-nx"]]),
    ("release", &[&["lock.recipe=set-nx"]]),
    ("full-memory", &[&["backend.maxmemory_policy=noeviction"]]),
    (
        "paused-holder",
        &[&["add=pause node=buyer-1 at=2s for=15s"], &["shop.fencing=reads-and-writes"]],
    ),
    ("late-write", &[&["shop.fencing=writes"]]),
    ("clocks", &[&["shop.fencing=reads-and-writes"]]),
    ("writes-alone", &[&["shop.fencing=reads-and-writes"]]),
    ("forgetful-server", &[&["backend.persistence=aof-always"]]),
    ("retry", &[&["shop.order_id=true"]]),
    ("failover", &[&["lock.wait_replicas=1"]]),
    ("cluster", &[&["lock.wait_replicas=1"]]),
    ("redlock", &[&["backend.restart_delay=9s"]]),
    ("watchdog", &[&["lock.recipe=redisson-fenced", "shop.fencing=reads-and-writes"]]),
    ("sessions", &[&["shop.fencing=reads-and-writes"]]),
    ("curator", &[&["lock.protection=true"]]),
    ("leaders", &[&["lock.version=v5.7"]]),
    ("read-write", &[&["shop.orders=with-stock"]]),
    ("database", &[&["lock.stock_in=database"]]),
    ("choosing", &[&["lock.recipe=conditional-update"]]),
];

#[test]
fn every_lesson_has_a_task_that_can_be_solved_and_is_not_solved_yet() {
    let mut problems = Vec::new();
    for lesson in lessons::all() {
        let solutions = SOLUTIONS.iter().find(|(name, _)| *name == lesson.name);
        let (_, solutions) = solutions.unwrap_or_else(|| panic!("{} has no task", lesson.name));
        let mut changes: Vec<String> = Vec::new();
        for (number, solution) in (1..).zip(*solutions) {
            if number > 1 {
                changes.push(format!("task={number}"));
            }
            let task = |changes: &[String]| {
                let found = answer(json!({"from": lesson.name, "changes": changes})).unwrap();
                assert_eq!(found["task"]["number"], number, "{}", lesson.name);
                assert_eq!(found["task"]["of"], solutions.len(), "{}", lesson.name);
                found["task"].clone()
            };
            if task(&changes)["is_solved"] == true {
                problems.push(format!("{} {number} is solved from the start", lesson.name));
            }
            changes.extend(solution.iter().map(|change| (*change).to_owned()));
            let solved = task(&changes);
            if solved["is_solved"] != true {
                problems.push(format!("{} {number}: {}", lesson.name, solved["goals"]));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

/// The current task after these changes to a lesson.
fn task(lesson: &str, changes: &[&str]) -> Value {
    answer(json!({"from": lesson, "changes": changes})).unwrap()["task"].clone()
}

/// Whether the goal is met that begins with `Unchanged`.
fn is_unchanged(task: &Value) -> bool {
    let goals = task["goals"].as_array().unwrap();
    let is_last = |goal: &&Value| goal["text"].as_str().unwrap().starts_with("Unchanged: ");
    goals.iter().find(is_last).unwrap()["is_met"] == true
}

#[test]
fn a_task_compares_the_lease_by_its_length_and_not_by_its_name() {
    let longer = task("watchdog", &["lock.recipe=set-nx", "lock.ttl=60s"]);
    assert!(!is_unchanged(&longer) && longer["is_solved"] == false, "{longer}");
    assert!(is_unchanged(&task("watchdog", &["lock.recipe=set-nx"])), "30 seconds too");
    let pause = "add=pause node=buyer-1 at=2s for=15s";
    let fenced = ["lock.recipe=redisson-fenced", "shop.fencing=reads-and-writes"];
    let renamed = task("paused-holder", &[pause, "task=2", fenced[0], fenced[1]]);
    assert_eq!(renamed["is_solved"], true, "{renamed}");
}

#[test]
fn a_task_forgives_faults_that_the_lab_has_adapted_and_no_others() {
    let unchanged = |changes: &[&str]| is_unchanged(&task("clocks", changes));
    assert!(unchanged(&["lock.recipe=zookeeper"]));
    assert!(!unchanged(&["lock.recipe=jvm"]), "the fault is gone with its server");
    assert!(!unchanged(&["faults.1.by=1s"]));
    assert!(!unchanged(&["remove=faults.1"]));
    assert!(unchanged(&["shop.work=50ms..150ms"]), "the same value");
}

#[test]
fn what_a_task_keeps_is_marked() {
    let kept = |changes: &[&str]| {
        let found = answer(json!({"from": "paused-holder", "changes": changes})).unwrap();
        let controls = found["controls"].as_array().unwrap().iter();
        let kept = controls.filter(|control| control["is_kept"] == true);
        let keys = kept.map(|control| control["key"].as_str().unwrap().to_owned());
        (found["keeps_faults"] == true, keys.collect::<Vec<_>>().join(" "))
    };
    let (faults, keys) = kept(&[]);
    assert!(!faults && !keys.contains("seed"), "{keys}");
    let (faults, keys) = kept(&["task=2", "lock.recipe=redisson-fenced"]);
    assert!(faults && keys.contains("seed"), "{keys}");
    assert!(keys.contains("lock.watchdog_timeout"), "the lease by its other name: {keys}");
}

#[test]
fn an_edited_text_stays_in_its_task() {
    let toml = corpus::task("paused-holder").unwrap().toml;
    let pause = "\n[[faults]]\nkind = 'pause'\nat = '2s'\nfor = '15s'\nnode = 'buyer-1'\n";
    let add = "add=pause node=buyer-1 at=2s for=15s";
    let after = |text: String| task("paused-holder", &[add, "task=2", &format!("text={text}")]);
    let fenced = after(toml.replace("fencing = \"off\"", "fencing = \"reads-and-writes\"") + pause);
    assert_eq!((&fenced["number"], &fenced["is_solved"]), (&json!(2), &json!(true)), "{fenced}");
    let without_fault = after(toml.to_owned());
    assert_eq!(without_fault["number"], 2);
    assert!(!is_unchanged(&without_fault), "{without_fault}");
    let other_tasks = after(toml.replace("Sell one piece", "Please sell one piece"));
    assert_eq!(other_tasks["number"], 1);
}
