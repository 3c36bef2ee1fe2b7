//! The search of a fix, the way to the next task, and the conclusion.

use fencepost_lessons::lessons;
use fencepost_scale::{every, first};
use fencepost_scenario::scenario::{Recipe, Scenario};
use rayon::prelude::*;
use serde_json::{Value, json};

use super::tasks::{task, walk};
use super::{answer, ask, edited};
use crate::answers;

fn state(lesson: &str, changes: &[String]) -> Value {
    json!({"from": lesson, "changes": changes})
}

/// Returns the last task of the paused holder after these changes.
fn paused(changes: &[&str]) -> Value {
    let begun = walk("paused-holder").remove(3).0;
    answer(json!({"from": "paused-holder", "changes": Vec::from_iter(begun.iter().map(String::as_str).chain(changes.iter().copied()))})).unwrap()
}

/// Checks that the page can load the run of a refusal, and that this run has the level.
fn assert_refuted(task: &Value, level: &str) -> Value {
    assert!(task["is_solved"] == false && task["refutation"].is_string(), "{task}");
    let run = answer(json!({"text": task["refutation"]})).unwrap();
    assert_eq!((&run["level"], &run["task"]), (&json!(level), &json!(null)), "{task}");
    run
}

#[test]
fn a_refusal_has_a_run_with_the_students_fix_that_sells_an_item_twice() {
    let run = assert_refuted(&paused(&["shop.fencing=writes"])["task"], "loses-data");
    assert_eq!(run["headline"], "The only item is sold twice.");
    assert!(run["text"].as_str().unwrap().contains("fencing = \"writes\""));
}

#[test]
fn a_fix_is_not_solved_before_its_search() {
    let request = json!({"from": "clocks", "changes": ["shop.fencing=reads-and-writes"]});
    let early = ask("run", &request).unwrap()["task"].take();
    assert_eq!((&early["is_solved"], &early["needs_search"]), (&json!(false), &json!(true)));
    let late = ask("search", &request).unwrap();
    assert!(
        late["is_solved"] == true && late["goals"].to_string().contains("runs with clock jumps")
    );
}

#[test]
fn a_lock_without_a_token_does_not_solve_the_flash_sale() {
    for lock in first(1, ["lock=set-nx-renewed", "lock=redisson", "lock=lock-registry"]) {
        assert_refuted(&task("flash-sale", &[lock, "lock.stock_in=store"]), "loses-data");
    }
    for wait in first(1, ["lock.wait_replicas=1", "lock.wait_replicas=2"]) {
        assert_refuted(&task("flash-sale", &[wait]), "loses-data");
    }
}

#[test]
fn random_faults_refute_a_fix_that_the_search_passes() {
    assert_refuted(&task("late-write", &["lock.stock_in=redis"]), "loses-data");
    assert_refuted(&task("clocks", &["shop.store_timeout=1ms"]), "loses-data");
}

#[test]
fn a_fix_that_fails_only_in_a_busy_shop_is_refused() {
    for luck in [&["lock.ttl=4ms"][..], &["shop.commit=after-release", "shop.rivals_after=5s"]] {
        assert_refuted(&task("race", &[&["lock=set-nx"], luck].concat()), "loses-data");
    }
}

#[test]
fn a_fix_that_stops_selling_is_refused() {
    let deadlock =
        ["lock=set-nx", "lock.ttl=none", "shop.second_lock=opposite-order", "shop.rivals_after=1h"];
    let full = ["backend.maxmemory_policy=noeviction"];
    for task in [task("race", &deadlock), task("full-memory", &full)] {
        let is_said = task["goals"].to_string().contains("in a run with 12 items and no fault");
        assert!(is_said && task["is_solved"] == false && task["refutation"].is_string(), "{task}");
    }
}

#[test]
fn a_fix_has_to_protect_a_reader_from_its_own_pause_and_from_that_of_the_writer() {
    let check = ["lock.lease=30s", "task=1", "shop.lease_check=before-write"];
    for (changes, who) in [(&["shop.orders=with-stock"][..], "buyer-3"), (&check, "buyer-1")] {
        let task = task("read-write", changes);
        assert_refuted(&task, "loses-data");
        assert!(task["goals"].to_string().contains(&format!("If {who} stops")), "{task}");
    }
}

#[test]
fn a_partition_also_holds_back_a_write() {
    let text = "title = 'A partition'\nbackend.kind = 'redis'\nlock.recipe = 'none'\n\
        faults = [{ kind = 'partition', at = '50s', for = '1s', between = 'redis', and = 'rest' }]\n\
        tasks = [{ text = 'Prevent it.', avoids = ['oversell'] }]";
    let task = answer(json!({"text": text, "changes": ["lock=set-nx"]})).unwrap()["task"].take();
    let run = assert_refuted(&task, "loses-data");
    assert!(run["text"].as_str().unwrap().contains("hold-message"), "{task}");
}

#[test]
fn the_last_lesson_refuses_a_lock_that_fails_or_stops_selling() {
    for (changes, level) in first(
        2,
        [
            (&["lock=set-nx", "lock.ttl=none"][..], "gets-stuck"),
            (&["lock=get-lock", "backend.wait_timeout=120s"], "loses-data"),
            (&["lock=set-nx", "lock.poll=100s"], "loses-data"),
            (&["lock=pg-advisory"], "gets-stuck"),
            (&["lock=setnx-expire", "shop.fencing=reads-and-writes"], "gets-stuck"),
            (&["lock=consul-lock"], "loses-data"),
            (&["lock=set-nx", "shop.fencing=writes"], "loses-data"),
            (&["lock=zookeeper", "shop.fencing=writes"], "loses-data"),
        ],
    ) {
        assert_refuted(&task("choosing", changes), level);
    }
    let why = |changes: &[&str]| task("choosing", changes)["goals"].to_string();
    assert!(why(&["lock=jvm"]).contains("The only process has no rival"));
    assert!(why(&["lock.token=value", "shop.fencing=reads-and-writes"]).contains("No fix yet."));
    assert_eq!(
        task("choosing", &["lock=zookeeper", "shop.fencing=reads-and-writes"])["is_solved"],
        true
    );
}

#[test]
fn a_partition_alone_breaks_wait_for_one_of_two_replicas() {
    let text = "title = 'A partition'\nbackend = { kind = 'redis-sentinel', down_after = '2s' }\n\
        lock = { recipe = 'conditional-update', stock_in = 'redis' }\n\
        faults = [{ kind = 'partition', at = '1s', for = '1s', between = 'redis-3', and = 'rest' }]\n\
        tasks = [{ text = 'Prevent it.', avoids = ['oversell'] }]";
    let page = answer(json!({"text": text, "changes": ["lock.wait_replicas=1"]})).unwrap();
    let run = assert_refuted(&page["task"], "loses-data");
    assert!(run["text"].as_str().unwrap().contains(r#"["redis-1", "redis-2", "buyer-"#), "{run}");
}

#[test]
fn a_lease_of_hours_is_refused_at_its_first_long_run() {
    let task = task("choosing", &["lock=etcd-mutex", "lock.ttl=2h"]);
    let is_said = task["goals"].to_string().contains("too long for the lab. Try a shorter lease");
    assert!(is_said && task["is_solved"] == false, "{task}");
}

#[test]
fn the_conclusion_is_about_the_students_own_fix() {
    let conclusion = |change| paused(&[change])["task"]["conclusion"].as_str().unwrap().to_owned();
    let lesson = lessons::find("paused-holder").unwrap().conclusion;
    let token = conclusion("shop.fencing=reads-and-writes");
    assert!(
        token.starts_with("Your fix is `shop.fencing = \"reads-and-writes\"`. The lock issues")
    );
    assert!(token.ends_with(lesson), "{token}");
    let update = conclusion("lock=conditional-update");
    assert!(update.contains("conditional-update") && !update.contains("token"), "{update}");
    let version = conclusion("shop.token_from=version");
    assert!(version.ends_with("since that buyer's read."), "{version}");
}

#[test]
fn a_saved_answer_opens_at_its_task() {
    let page = paused(&["shop.fencing=reads-and-writes"]);
    let opened = answer(json!({"text": page["saved"]})).unwrap();
    assert_eq!(opened["task"]["text"], page["task"]["text"]);
    assert_eq!(opened["task"]["is_solved"], true, "{}", opened["task"]);
}

/// Returns the changes that the short menus of a page offer.
fn short_menus(page: &Value) -> Vec<Vec<String>> {
    let all = |name: &str| page[name].as_array().unwrap().iter();
    let text = |it: &Value| it.as_str().unwrap().to_owned();
    let mut answers = Vec::new();
    for control in all("controls").filter(|it| it["is_main"] == true) {
        let names = match text(&control["change"]).as_str() {
            "lock" => page["lesson"]["locks"].as_array(),
            _ => control["accepts"]["names"].as_array(),
        };
        let typed: &[&str] = match control["accepts"] == "time" {
            true => &["9s", "16s", "100s", "10m", "24h", "none"],
            false => &["1", "2", "3", "20", "50"],
        };
        let typed = || Vec::from_iter(typed.iter().map(|it| (*it).to_owned()));
        let values = names.map_or_else(typed, |it| it.iter().map(text).collect());
        answers.extend(values.iter().map(|it| vec![format!("{}={it}", text(&control["change"]))]));
    }
    let removal = page["task"]["replaces"].as_u64().map(|it| format!("remove=faults.{it}"));
    for offer in all("offers").filter(|it| it["is_main"] == true && page["keeps_faults"] == false) {
        for moment in all("moments") {
            let add = format!("add={} when={}", text(&offer["fault"]), text(&moment["when"]));
            answers.push(removal.iter().cloned().chain([add]).collect());
        }
    }
    answers
}

/// Follows the hints from an accepted answer to the end of the lesson. Returns whether the lab has replaced that answer.
fn follow_hints(lesson: &str, answered: &[String]) -> bool {
    let (mut changes, mut is_replaced) = (answered.to_vec(), false);
    loop {
        let done = edited(state(lesson, &[]), &Vec::from_iter(changes.iter().map(String::as_str)));
        if done.is_ok_and(|it| it.task == it.scenario.tasks.len()) {
            return is_replaced;
        }
        let mut next = ask("next", &state(lesson, &changes)).unwrap();
        is_replaced |= next["said"].is_string();
        changes = serde_json::from_value(next["changes"].take()).unwrap();
        let begun = edited(state(lesson, &[]), &Vec::from_iter(changes.iter().map(String::as_str)));
        changes.extend(answers::hinted(&begun.unwrap()).unwrap());
        let task = answer(state(lesson, &changes)).unwrap()["task"].take();
        assert_ne!(task["status"], "", "{lesson}: {answered:?} leads to {task}");
    }
}

#[test]
fn the_hints_lead_from_each_accepted_answer_of_the_short_menus_to_the_end() {
    for lesson in first(1, lessons::all().map(|it| it.name)) {
        let mut tasks = walk(lesson);
        tasks.pop();
        for (number, (begun, _)) in (1..).zip(tasks) {
            let answers = short_menus(&answer(state(lesson, &begun)).unwrap());
            let answers = answers.into_par_iter().map(|it| [begun.clone(), it].concat());
            let accepted = answers
                .filter(|it| answer(state(lesson, it)).is_ok_and(|it| it["task"]["status"] != ""));
            let replaced: Vec<bool> = accepted.map(|it| follow_hints(lesson, &it)).collect();
            let kept = replaced.iter().filter(|it| !**it).count();
            println!("{lesson} {number}: {} answers, {kept} kept to the end", replaced.len());
            assert!(kept > 0, "{lesson} {number}");
        }
    }
}

#[test]
fn the_next_task_keeps_an_answer_unless_its_hint_would_then_fail() {
    let next = |number: usize, answer: &str| {
        let changes =
            [walk("paused-holder").remove(number - 1).0, vec![answer.to_owned()]].concat();
        let page = super::answer(state("paused-holder", &changes)).unwrap();
        assert_ne!(page["task"]["status"], "", "{answer}");
        let next = ask("next", &state("paused-holder", &changes)).unwrap();
        let is_kept = next["changes"].as_array().unwrap().contains(&json!(answer));
        assert_eq!(next["said"].is_null(), is_kept, "{next}");
        is_kept
    };
    assert!(next(2, "lock.ttl=100s") && !next(2, "lock.ttl=none") && !next(2, "lock.ttl=24h"));
    assert!(!next(1, "add=crash node=redis for=100ms when={event='acquired',node='buyer-1'}"));
}

#[test]
fn each_lock_of_the_menu_fits_each_lesson() {
    let mut refusals = Vec::new();
    for lesson in every(4, lessons::all()) {
        for lock in Recipe::list() {
            let change = format!("lock={}", lock.as_str());
            let refusal = edited(json!({"from": lesson.name}), &[&change]).err();
            refusals.extend(refusal.map(|it| format!("{} {change}: {it}", lesson.name)));
        }
    }
    assert!(refusals.is_empty(), "{}", refusals.join("\n"));
}

#[test]
fn the_picture_of_each_task_has_each_node_that_its_steps_name() {
    let mut missing = Vec::new();
    for lesson in first(3, lessons::all().map(|it| it.name)) {
        let states = walk(lesson).into_iter().flat_map(|it| [it.0.clone(), [it.0, it.1].concat()]);
        for changes in states {
            let page = ask("run", &state(lesson, &changes)).unwrap();
            let scenario = Scenario::from_toml("", page["text"].as_str().unwrap()).unwrap();
            let picture = &page["data"]["pictures"][0];
            let steps = picture["steps"].as_array().unwrap().iter();
            let words =
                steps.flat_map(|it| it["text"].as_str().unwrap().split([' ', ',', '.', ':']));
            let (words, parts) = (Vec::from_iter(words), picture["parts"].to_string());
            // The store's box stands for the node `orders` too, whose name is an ordinary word.
            for node in scenario.node_names().into_iter().filter(|it| it != "orders") {
                if words.contains(&node.as_str()) && !parts.contains(&format!(">{node}<")) {
                    missing.push(format!("{lesson} {}: {node}", page["task"]["number"]));
                }
            }
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}
