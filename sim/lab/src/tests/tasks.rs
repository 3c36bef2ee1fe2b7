//! The tasks of the lessons, and what a task keeps.

use fencepost_lessons::lessons;
use fencepost_lessons::lessons::class;
use fencepost_scale::first;
use fencepost_scenario::corpus;
use serde_json::{Value, json};

use super::answer;
use crate::state::{Edited, State};
use crate::{answers, opening};

const AT_A_TIME: &str = "add=pause node=buyer-1 at=1900ms for=15s";

/// Returns the changes with which each task of a lesson begins if the student follows the hints, and its solution.
pub fn walk(lesson: &str) -> Vec<(Vec<String>, Vec<String>)> {
    let start: State = serde_json::from_value(json!({"from": lesson})).unwrap();
    let task = |done: usize| {
        let state = opening::after_hints(&start, done).expect(lesson);
        let solution = answers::hinted(&Edited::new(&state).unwrap()).expect(lesson);
        (state.changes, solution)
    };
    (0..Edited::new(&start).unwrap().scenario.tasks.len()).map(task).collect()
}

#[test]
fn every_lesson_has_a_task_that_its_hint_solves_and_that_is_not_solved_yet() {
    let mut problems = Vec::new();
    for lesson in first(1, lessons::all()) {
        let solutions = walk(lesson.name);
        for (number, (mut changes, solution)) in (1..).zip(solutions.clone()) {
            let task = |changes: &[String]| {
                let found = answer(json!({"from": lesson.name, "changes": changes})).unwrap();
                assert_eq!(found["task"]["number"], number, "{}", lesson.name);
                assert_eq!(found["task"]["of"], solutions.len(), "{}", lesson.name);
                found["task"].clone()
            };
            if task(&changes)["status"] != "" {
                problems.push(format!("{} {number} is solved from the start", lesson.name));
            }
            changes.extend(solution);
            let solved = task(&changes);
            // The next task breaks a remedy with a fault.
            let is_remedy =
                solutions.get(number).is_some_and(|next| next.1[0].starts_with("remove="));
            if solved["is_solved"] != !is_remedy || solved["is_narrowed"] != is_remedy {
                problems.push(format!("{} {number}: {}", lesson.name, solved["goals"]));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

/// Calls `visit` with each task as it begins, and with its solution.
fn each_task(mut visit: impl FnMut(&str, Value, &[String])) {
    for lesson in std::iter::successors(class::lessons().next(), |it| class::next(it)) {
        for (changes, solution) in walk(lesson.name) {
            let page = answer(json!({"from": lesson.name, "changes": changes})).unwrap();
            visit(lesson.name, page, &solution);
        }
    }
}

#[test]
fn each_answer_has_its_control_in_view_and_stands_on_the_teachers_page() {
    let mut tables = [String::new(), String::new()];
    each_task(|lesson, page, solution| {
        let has =
            |menu: &str, it: &str| page["lesson"][menu].as_array().unwrap().contains(&json!(it));
        let in_words = |change: &String| {
            let (key, value) = change.split_once('=').unwrap();
            if let Some((fault, when)) = value.split_once(" when=") {
                let find = |list: &str, key: &str, wanted: &str| {
                    page[list]
                        .as_array()
                        .unwrap()
                        .iter()
                        .find(|it| it[key] == wanted)
                        .expect(change)
                };
                let (offer, moment) =
                    (find("offers", "fault", fault), find("moments", "when", when));
                let few =
                    page["offers"].as_array().unwrap().iter().filter(|it| it["is_main"] == true);
                assert!(offer["is_main"] == true && few.count() <= 4, "{lesson}");
                return format!("Fault: {}; after {}", offer["text"], moment["text"])
                    .replace('"', "");
            }
            let control =
                page["controls"].as_array().unwrap().iter().find(|it| it["change"] == key);
            let control = control.filter(|it| it["is_main"] == true).expect(change);
            assert!(key != "lock" || has("locks", value), "{lesson}");
            format!("{}: `{value}`", control["label"].as_str().unwrap())
        };
        // The page replaces a fault by itself.
        let typed = solution.iter().filter(|it| !it.starts_with("remove="));
        let answer = typed.map(in_words).collect::<Vec<_>>().join("; ");
        let is_further = !class::has(lessons::find(lesson).unwrap());
        tables[usize::from(is_further)] +=
            &format!("| `{lesson}` | {} | {answer} |\n", page["task"]["number"]);
    });
    let page = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../seeds/tasks/README.md");
    let page = std::fs::read_to_string(page).unwrap();
    for table in tables {
        assert!(page.contains(&table), "seeds/tasks/README.md needs:\n{table}");
    }
}

/// The current task after these changes to a lesson.
pub fn task(lesson: &str, changes: &[&str]) -> Value {
    answer(json!({"from": lesson, "changes": changes})).unwrap()["task"].clone()
}

/// Whether no goal asks to undo a change.
fn is_unchanged(task: &Value) -> bool {
    let goals = task["goals"].as_array().unwrap();
    !goals.iter().any(|goal| goal["text"].as_str().unwrap().starts_with("Unchanged: "))
}

/// The level of the run, and the last goal of the last task of the paused holder.
fn prevented(changes: &[&str]) -> (Value, Value, String) {
    let changes = [&[AT_A_TIME, "task=4"], changes].concat();
    let found = answer(json!({"from": "paused-holder", "changes": changes})).unwrap();
    let last = found["task"]["goals"].as_array().unwrap().last().unwrap()["text"].as_str();
    (found["level"].clone(), found["task"]["is_solved"].clone(), last.unwrap().to_owned())
}

#[test]
fn fencing_solves_the_paused_holder_and_zookeeper_does_not() {
    let (level, is_solved, goal) = prevented(&["shop.fencing=reads-and-writes"]);
    assert_eq!((level, is_solved), (json!("overlaps"), json!(true)), "{goal}");
    let (level, is_solved, goal) = prevented(&["lock=zookeeper"]);
    assert_eq!((level, is_solved), (json!("loses-data"), json!(false)), "{goal}");
}

#[test]
fn luck_solves_no_task() {
    let open = |changes: &[&str]| {
        let (_, is_solved, goal) = prevented(changes);
        assert_eq!(is_solved, false, "{changes:?}");
        goal
    };
    for luck in ["lock.recipe=zookeeper", "shop.lease_check=before-write", "lock.poll=20s"] {
        let goal = open(&[luck]);
        assert!(goal.starts_with("No fix yet. If buyer-1 stops at "), "{luck}: {goal}");
    }
    assert_eq!(open(&["duration=1s"]), "No fix yet. The shop sells nothing.");
    assert_eq!(task("paused-holder", &["task=4"])["is_solved"], false);
    assert_eq!(task("paused-holder", &["task=2"])["is_narrowed"], false);
    assert_eq!(task("race", &["lock=set-nx", "lock.ttl=4ms"])["is_solved"], false);
    assert_eq!(task("clocks", &["lock.poll=1s"])["is_solved"], false);
    assert_eq!(task("clocks", &["servers=redis-cluster"])["is_solved"], false);
    let evicts = task("full-memory", &["backend.maxmemory_policy=volatile-lru"]);
    assert_eq!(evicts["is_solved"], false);
    let blind = task("expiry", &["judge.stuck_after=10m"]);
    assert!(blind["goals"][0]["text"].as_str().unwrap().contains("not judged"), "{blind}");
    assert_eq!(blind["is_solved"], false);
}

#[test]
fn a_late_write_stays_with_the_first_holder_of_another_lock() {
    assert_eq!(task("late-write", &["lock=zookeeper"])["is_solved"], false);
    let fenced = task("late-write", &["lock=zookeeper", "shop.fencing=reads-and-writes"]);
    assert_eq!(fenced["is_solved"], true, "{fenced}");
}

#[test]
fn the_first_hint_names_a_choice_of_the_page() {
    let found = answer(json!({"from": "paused-holder"})).unwrap();
    let read = &found["moments"][1];
    let (text, when) = (read["text"].as_str().unwrap(), read["when"].as_str().unwrap());
    assert!(found["task"]["hint"].as_str().unwrap().contains(&format!("'after {text}'")), "{read}");
    let add = format!("add={} when={when}", found["offers"][0]["fault"].as_str().unwrap());
    assert_eq!(task("paused-holder", &[&add])["is_solved"], true);
    assert_eq!(found["lesson"]["next"], "failover");
}

#[test]
fn a_task_compares_the_lease_by_its_length_and_not_by_its_name() {
    let longer = task("watchdog", &["lock.recipe=set-nx", "lock.ttl=60s"]);
    assert!(!is_unchanged(&longer) && longer["is_solved"] == false, "{longer}");
    assert!(is_unchanged(&task("watchdog", &["lock.recipe=set-nx"])), "30 seconds too");
    let pause = "add=pause node=buyer-1 at=2s for=15s";
    let fenced = ["lock.recipe=redisson-fenced", "shop.fencing=reads-and-writes"];
    let renamed = task("paused-holder", &[pause, "task=4", fenced[0], fenced[1]]);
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
fn the_limit_of_faults_is_a_goal_only_once_it_is_broken() {
    let limits = |changes: &[&str]| {
        let task = task("paused-holder", changes);
        let goals = task["goals"].as_array().unwrap().iter();
        goals.filter(|goal| goal["text"] == "At most 1 fault").count()
    };
    let second = "add=crash node=buyer-2 at=1s";
    assert_eq!([limits(&[AT_A_TIME]), limits(&[AT_A_TIME, second])], [0, 1]);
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
    let (faults, keys) = kept(&["task=2"]);
    assert!(faults && keys.contains("seed"), "{keys}");
    let (_, keys) = kept(&["task=4", "lock.recipe=redisson-fenced"]);
    assert!(keys.contains("lock.watchdog_timeout"), "the lease by its other name: {keys}");
}

#[test]
fn an_edited_text_stays_in_its_task() {
    let toml = corpus::task("paused-holder").unwrap().toml;
    let pause = "\n[[faults]]\nkind = 'pause'\nat = '2s'\nfor = '15s'\nnode = 'buyer-1'\n";
    let add = "add=pause node=buyer-1 at=2s for=15s";
    let after = |text: String| task("paused-holder", &[add, "task=2", &format!("text={text}")]);
    let fenced = after(toml.replace("fencing = \"off\"", "fencing = \"reads-and-writes\"") + pause);
    assert_eq!(
        (&fenced["number"], &fenced["is_solved"]),
        (&json!(4), &json!(true)),
        "a token is the last task: {fenced}"
    );
    let without_fault = after(toml.to_owned());
    assert_eq!(without_fault["number"], 2);
    assert!(!is_unchanged(&without_fault), "{without_fault}");
    assert_eq!(after(toml.replace("A lease ends", "Leases end") + pause)["number"], 2);
    assert_eq!(after(toml.replace("Sell one", "Please sell one") + pause)["number"], 2);
    let other_tasks = after(toml.replace("Try the popular", "Try a popular"));
    assert_eq!(other_tasks["number"], 1);
}
