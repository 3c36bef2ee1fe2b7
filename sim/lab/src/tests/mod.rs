mod arcs;
mod fixes;
mod solutions;
mod tasks;

use std::time::Duration;

use fencepost_scale::every;
use fencepost_scenario::corpus;
use fencepost_scenario::scenario::Recipe;
use serde_json::{Value, json};

use super::*;
use crate::state::{Edited, State};

fn ask(name: &str, request: &Value) -> Result<Value, String> {
    let text = requests::answer(name, request.to_string().as_bytes(), &|| true)?;
    Ok(serde_json::from_str(&text).unwrap())
}

/// Asks for a run, and then for its search, as the page does.
#[expect(clippy::needless_pass_by_value, reason = "each caller makes the request in place")]
fn answer(request: Value) -> Result<Value, String> {
    let mut page = ask("run", &request)?;
    if page["task"]["needs_search"] == true {
        page["task"] = ask("search", &request)?;
    }
    Ok(page)
}

fn edited(start: Value, changes: &[&str]) -> Result<Edited, String> {
    let mut state = start;
    state["changes"] = json!(changes);
    let state: State = serde_json::from_value(state).unwrap();
    Edited::new(&state)
}

/// The text of a scenario, where a lesson has the same name.
fn text(name: &str) -> Value {
    json!({"text": corpus::find(name).unwrap().toml})
}

#[test]
fn a_change_keeps_the_rest_of_the_text() {
    let text = "# Mine\ntitle = \"A sale\"\nbackend.kind = \"redis\"\nlock = { recipe = \"set-nx\", ttl = \"10s\" } # short\n";
    let change = |changes: &[&str]| edited(json!({"text": text}), changes).unwrap();
    let changed = change(&["lock.ttl=20s", "seed=7"]);
    let written = changed.document.to_string();
    assert!(written.starts_with("# Mine\n"), "{written}");
    assert!(written.contains("ttl = \"20s\" } # short"), "{written}");
    assert_eq!(changed.scenario.seed, 7);
    let numbered =
        edited(json!({"text": format!("seed = 3 # mine\n{text}")}), &["seed=7"]).unwrap();
    assert!(numbered.document.to_string().starts_with("seed = 7 # mine\n"));
    let add = "add=pause node=buyer-1 at=2s for=15s";
    let added = change(&[add, "faults.1.for=3s"]);
    assert_eq!(added.scenario.faults[0].to_string(), "pause buyer-1 at 2s for 3s");
    assert!(change(&[add, "remove=faults.1"]).scenario.faults.is_empty());
}

#[test]
fn a_fault_that_waits_for_an_event_gets_a_time_when_it_is_moved() {
    let moved = edited(text("paused-holder"), &["faults.1.at=2s"]).unwrap();
    assert_eq!(moved.scenario.faults[0].to_string(), "pause buyer-1 at 2s for 15s");
    assert!(moved.notes[0].starts_with("The fault now begins at a fixed time."));
}

#[test]
fn a_fault_that_is_dragged_to_an_event_loses_its_time() {
    let changes = ["add=pause node=buyer-1 at=1s for=15s"];
    let state = serde_json::from_value(json!({"from": "paused-holder", "changes": changes}));
    let state: State = state.unwrap();
    let snaps: Value = serde_json::from_str(&run::snaps(&state, 1).unwrap()).unwrap();
    let read = &snaps[2];
    assert_eq!(read["text"], "buyer-1 reads 1");
    assert!(read["at"].as_u64().unwrap() < 2_000_000_000, "as without the pause: {read}");
    let snap = format!("faults.1.when={}", read["when"].as_str().unwrap());
    let moved = edited(json!({"from": "paused-holder"}), &[changes[0], &snap]).unwrap();
    let fault = moved.scenario.faults[0].to_string();
    assert_eq!(fault, "pause buyer-1 at buyer-1's stock-seen for 15s");
    assert!(run::snaps(&state, 2).is_err() && run::snaps(&state, 0).is_err());
}

#[test]
fn a_fault_stays_with_its_event_when_the_lock_or_the_servers_change() {
    let fault = |lesson: &str, changes: &[&str]| {
        edited(json!({"from": lesson}), changes).unwrap().scenario.faults[0].to_string()
    };
    let pause = "add=pause node=buyer-1 at=1900ms for=15s";
    let tied = fault("paused-holder", &[pause, "lock=zookeeper"]);
    assert!(tied.starts_with("pause holder 3") && tied.contains("anybody's stock-seen"), "{tied}");
    assert_eq!(fault("paused-holder", &[pause, "servers=redis-sentinel"]), tied);
    assert_eq!(fault("paused-holder", &[pause, "lock=zookeeper", "lock=set-nx"]), tied);
    assert!(fault("late-write", &["lock=zookeeper"]).starts_with("hold-message holder"));
    assert!(fault("expiry", &["lock=set-nx"]).contains("key-set"), "Redis still notes it");
    assert!(fault("expiry", &["lock=zookeeper"]).contains("buyer-1's acquiring"));
}

/// An address that names `lock.recipe` or `backend.kind` leaves its faults at their times.
#[test]
fn stored_addresses_show_the_same_runs() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/stored/lab-addresses.txt");
    let addresses = std::fs::read_to_string(file).unwrap();
    assert_eq!(addresses.lines().count(), 16);
    for (digest, address) in addresses.lines().map(|it| it.split_once(" #").unwrap()) {
        let parts = Vec::from_iter(address.split('&'));
        let (lesson, changes) = parts.split_first().unwrap();
        let scenario = edited(json!({"from": lesson}), changes).unwrap().scenario;
        let run = scenario.record(scenario.seed).unwrap();
        assert_eq!(run.history.digest().to_string(), digest, "{changes:?}");
    }
}

#[test]
fn an_answer_has_the_warnings_and_no_two_controls_with_one_label() {
    let changes = ["lock=redlock", "shop.fencing=writes", "duration=1s"];
    let found = answer(json!({"from": "race", "changes": changes})).unwrap();
    assert!(found["warnings"][0].as_str().unwrap().starts_with("fencing: `redlock` gives no"));
    assert_eq!(found["level"], "not-judged");
    let controls = found["controls"].as_array().unwrap();
    let labels: std::collections::BTreeSet<_> =
        controls.iter().map(|control| control["label"].as_str()).collect();
    assert_eq!(labels.len(), controls.len());
    assert_eq!(answer(json!({"from": "race"})).unwrap()["warnings"], json!([]));
}

#[test]
fn a_seed_that_hits_a_limit_is_not_judged() {
    let scenario = edited(json!({"from": "race"}), &["limits.events=10"]).unwrap().scenario;
    let seed = &json!(seeds::run(&scenario, 0..1, || true))["seeds"][0];
    assert_eq!((&seed["level"], &seed["wrong"]), (&json!("not-judged"), &json!("")));
    assert!(seed["failure"].as_str().unwrap().contains("limits.events"));
}

#[test]
fn another_lock_brings_its_servers_and_keeps_the_lease_and_the_faults() {
    let change = |changes: &[&str]| edited(text("crash-aof-everysec"), changes).unwrap();
    let zookeeper = change(&["lock.recipe=zookeeper"]);
    assert_eq!(zookeeper.scenario.backend.as_ref().unwrap().as_str(), "zookeeper");
    assert_eq!(zookeeper.scenario.lock.lease(), Some(Duration::from_secs(10)));
    assert_eq!(zookeeper.scenario.faults[0].action.nodes(), ["zk-1"]);
    assert!(
        zookeeper.notes[0].contains("the lock `zookeeper` needs them"),
        "{:?}",
        zookeeper.notes
    );
    let back = change(&["lock.recipe=zookeeper", "lock.recipe=set-nx"]);
    assert_eq!(back.scenario.faults[0].action.nodes(), ["redis"]);
    assert_eq!(back.scenario.lock.lease(), Some(Duration::from_secs(10)));
    // The user has set the lease of the second lock. The third has none.
    for recipe in Recipe::list() {
        let third = format!("lock.recipe={}", recipe.as_str());
        let third = change(&["lock.recipe=zookeeper", "lock.session_timeout=20s", &third]);
        let lease = recipe.lease().map(|_| Duration::from_secs(20));
        assert_eq!(third.scenario.lock.lease(), lease, "{}", recipe.as_str());
    }
    let fewer = change(&["faults.1.node=buyer-3", "shop.buyers=2"]);
    assert_eq!(fewer.scenario.faults[0].action.nodes(), ["buyer-2"]);
}

#[test]
fn every_choice_on_the_page_gives_a_scenario() {
    for name in
        ["sentinel-minority", "zookeeper-minority-stops", "jvm-two-processes", "evicted-lock"]
    {
        for recipe in Recipe::list() {
            // A short run is enough to find the events of the faults.
            let change = format!("lock={}", recipe.as_str());
            if let Err(refusal) = edited(text(name), &["duration=6s", &change]) {
                panic!("{name}: {change}: {refusal}");
            }
        }
    }
    let start = || text("sentinel-minority");
    let offers = faults::offers(&edited(start(), &[]).unwrap().scenario, &[]);
    assert!(offers.len() > 40);
    for offer in serde_json::to_value(offers).unwrap().as_array().unwrap() {
        let change = format!("add={} at=1s", offer["fault"].as_str().unwrap());
        if let Err(refusal) = edited(start(), &[&change]) {
            panic!("{change}: {refusal}");
        }
    }
}

#[test]
fn a_sentence_says_what_a_change_did() {
    let start = text("paused-holder");
    let before = answer(start.clone()).unwrap()["summary"].clone();
    let said = |change: &str| {
        let request = json!({"text": start["text"], "changes": [change], "before": before});
        answer(request).unwrap()["said"].as_str().unwrap().to_owned()
    };
    let longer = said("lock.ttl=20s");
    assert!(longer.starts_with("With a lease of 20 s, buyer-"), "{longer}");
    assert!(longer.ends_with(" waits for up to 15 s, and nothing is sold twice."), "{longer}");
    assert_eq!(
        said("shop.fencing=reads-and-writes"),
        "If the store checks the token of each read and write, nothing is sold twice, but two buyers hold the lock at once."
    );
    let add = "add=pause node=buyer-1 at=2s for=1s";
    assert!(said(add).starts_with("If buyer-1 stops at 2 s for 1 s, "), "{}", said(add));
    assert!(said("lock.ttl=10m").starts_with("With a lease of 600 s, "));
    assert!(said("faults.1.at=20s").starts_with("If buyer-1 stops at 20 s for 15 s, "));
    let for_ever = "If buyer-1 stops until the end right after buyer-1 reads the stock, ";
    assert!(said("remove=faults.1.for").starts_with(for_ever));
    assert!(said("remove=faults.1").starts_with("Without this fault, "));
    let text = format!("text={}", start["text"].as_str().unwrap());
    assert!(said(&text).starts_with("With this text, the result is the same: "), "{}", said(&text));
    let seed = said("seed=3");
    assert!(seed.starts_with("With seed 3, "), "{seed}");
}

#[test]
fn bad_input_is_refused_with_the_message_of_a_scenario_file() {
    let refusal = |change: &str| edited(json!({"from": "race"}), &[change]).unwrap_err();
    let wrong = refusal("shop.fencing=wirtes");
    assert!(wrong.contains("race.toml:") && wrong.contains("did you mean `writes`?"), "{wrong}");
    assert!(refusal("seed=-1").contains("expected a whole number"));
    assert!(refusal("nonsense").contains("write KEY=VALUE"));
    assert!(refusal("remove=faults.7").contains("faults"));
    assert!(refusal("add=").contains("race.toml:"), "{}", refusal("add="));
    assert!(edited(json!({"from": "no-such-lesson"}), &[]).is_err());
    assert!(edited(json!({"text": "title = "}), &[]).unwrap_err().contains("a value is missing"));
    let own = edited(json!({"text": "titel = 1", "name": "my lock.toml"}), &[]).unwrap_err();
    assert!(own.contains("my lock.toml:1:1"), "{own}");
}

#[test]
fn the_command_names_the_users_file_as_a_shell_takes_it() {
    let text = corpus::find("race").unwrap().toml;
    let command = |name: &str| {
        let found = answer(json!({"text": text, "name": name})).unwrap();
        assert_eq!(found["file"], name);
        found["command"].as_str().unwrap().to_owned()
    };
    assert!(command("lock.toml").starts_with("fencepost run lock.toml --seed "));
    assert!(command("-my lock;.toml").starts_with("fencepost run './-my lock;.toml' --seed "));
}

#[test]
fn the_chart_of_a_long_run_says_what_it_leaves_out() {
    let busy = "title = 'Busy'\nduration = '100s'\nbackend.kind = 'redis'\nlock.recipe = 'set-nx'\nshop = { stock = 1000000, buyers = 30 }";
    let found = answer(json!({"text": busy})).unwrap();
    let said = found["left_out"].as_str().unwrap();
    assert!(
        said.starts_with("This run is too long for a page. The page shows 0.000s to "),
        "{said}"
    );
    assert_eq!(answer(json!({"from": "race"})).unwrap()["left_out"], Value::Null);
}

/// A browser needs about 10 ms for each megabyte, of the 100 ms in which a change has to show.
#[test]
fn no_lesson_and_no_scenario_sends_much_to_the_page() {
    for known in every(10, corpus::scenarios()) {
        let request = serde_json::from_value(json!({"from": known.name})).unwrap();
        let bytes = run::run(&request).unwrap().len();
        assert!(bytes < 2_000_000, "{}: {bytes} bytes", known.name);
    }
    let every = json!({"from": "failover", "every_event": true});
    let [every, few] = [every, json!({"from": "failover"})].map(|it| answer(it).unwrap());
    let events = |answer: &Value| answer["data"]["runs"][0]["at"].as_array().unwrap().len();
    assert!(events(&every) > 5 * events(&few), "{} {}", events(&every), events(&few));
}

#[test]
fn the_chart_of_a_busy_run_has_fewer_messages_and_every_hold() {
    let [every, few] = [true, false].map(|every_event| {
        let changes = ["shop.buyers=2", "shop.work=100ms..100ms"];
        let state = json!({"from": "read-write", "changes": changes, "every_event": every_event});
        answer(state).unwrap()["data"]["runs"][0].take()
    });
    let count = |list: &Value| list.as_array().unwrap().len();
    assert!(count(&every["messages"]["sent"]) > 2_000);
    assert!(count(&few["messages"]["sent"]) < 1_100);
    assert_eq!(few["is_thinned"], true);
    for whole in ["spans", "marks", "faults"] {
        assert_eq!(count(&few[whole]), count(&every[whole]), "{whole}");
    }
}

#[test]
fn a_file_without_a_version_shows_the_release_that_runs() {
    for (recipe, release) in [("set-nx", "redis-7.0"), ("set-nx-ifeq", "redis-8.4")] {
        let file = format!("title = 'x'\n[backend]\nkind = 'redis'\n[lock]\nrecipe = '{recipe}'");
        let answer = answer(json!({"text": file})).unwrap();
        let mut controls = answer["controls"].as_array().unwrap().iter();
        assert_eq!(controls.find(|it| it["key"] == "backend.version").unwrap()["value"], release);
    }
}

#[test]
fn a_run_of_many_nodes_has_fewer_events() {
    let limit = |buyers: u32| {
        let change = format!("shop.buyers={buyers}");
        run::limited(&edited(text("race"), &[&change]).unwrap().scenario).limits.events
    };
    assert_eq!(limit(3), 2_000_000);
    assert!((39_000..40_000).contains(&limit(1_000)), "{}", limit(1_000));
}

#[test]
fn other_seeds_run_in_order_and_say_where_they_stopped() {
    let scenario = edited(json!({"from": "race"}), &[]).unwrap().scenario;
    let seen = serde_json::to_value(seeds::run(&scenario, 3..9, || true)).unwrap();
    let count = seen["seeds"].as_array().unwrap().len() as u64;
    assert_eq!(seen["seeds"][0]["seed"], 3);
    assert_eq!(seen["next"].as_u64(), Some(3 + count));
    assert_eq!(seen["seeds"][0]["wrong"], "oversell");
    assert_eq!(seen["seeds"][0]["level"], "loses-data");
}

#[test]
fn the_lab_accepts_addresses_of_this_machine_alone() {
    // The check alone: nothing here listens on another address.
    let check = |address: &str| check_address(address.parse().unwrap());
    assert!(check("127.0.0.1:0").is_ok() && check("[::1]:8080").is_ok());
    let refused = check("0.0.0.0:8080").unwrap_err();
    assert!(refused.to_string().contains("loopback addresses only"));
    assert!(check("192.0.2.1:8080").is_err() && check("[::]:8080").is_err());
}

#[test]
fn the_example_of_the_manual_is_a_scenario_with_two_tasks() {
    let page = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/class.md");
    let page = std::fs::read_to_string(page).unwrap();
    let example = page.split("```toml\n").nth(1).unwrap().split("```").next().unwrap();
    let start = || json!({"text": example});
    assert_eq!(edited(start(), &[]).unwrap().scenario.tasks.len(), 2);
    let solved = json!({"text": example, "changes": ["add=pause node=buyer-1 at=2s for=15s"]});
    assert_eq!(answer(solved).unwrap()["task"]["is_solved"], true);
    let fixed = |change: &str| {
        let changes = ["add=pause node=buyer-1 at=2s for=15s", "task=2", change];
        answer(json!({"text": example, "changes": changes})).unwrap()["task"].take()
    };
    assert_eq!(fixed("shop.fencing=reads-and-writes")["is_solved"], true);
    for (change, why) in [
        ("shop.stock=0", "The shop sells nothing"),
        ("shop.buyers=1", "One buyer has no rival"),
        ("shop.readers=1", "One buyer has no rival"),
        ("shop.rivals_after=1h", "If buyer-1 stops"),
        ("shop.work=1ms", "If buyer-1 stops"),
    ] {
        let task = fixed(change);
        let is_said = task["goals"].to_string().contains(why);
        assert!(task["is_solved"] == false && is_said, "{change}: {task}");
    }
}

#[test]
fn the_saved_page_is_that_of_the_changed_run() {
    let request = json!({"from": "race", "changes": ["seed=3"]});
    let page = run::page(&serde_json::from_value(request).unwrap()).unwrap();
    assert!(page.contains("fencepost run race.toml --seed 3") && page.contains(">The shop sells"));
}
