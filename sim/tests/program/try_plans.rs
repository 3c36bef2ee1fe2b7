//! `fencepost try --save-plan` and `--plan`, also with the plans that releases have written.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use super::try_program::python_command;
use super::try_search::{code, mistake};
use super::{fencepost, folder, json, path, stderr, stdout};

fn stored(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/stored/plans-f941427").join(name)
}

const SELLER: &str = "python3 -S seller.py";

/// Tries two copies in this folder. The words in capitals stand for programs and their options.
pub fn tried(line: &str) -> Command {
    let here = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/program");
    let line = line
        .replace("-- SELLER serve", "--load 'SELLER buy $FORM' -- SELLER serve")
        .replace("-- SELLER", "--setup 'SELLER fill' --verify 'SELLER books' -- SELLER")
        .replace("SELLER", SELLER)
        .replace("-- VOTER own", "--setup 'VOTER fill' --verify 'VOTER books' -- VOTER own")
        .replace("VOTER", "python3 -S voter.py")
        .replace("-- QUEUER", "--setup 'QUEUER fill' --verify 'QUEUER books' -- QUEUER")
        .replace("QUEUER", "python3 -S queuer.py")
        .replace("WORKER", "python3 -S worker.py")
        .replace("MISTAKE", "env MINIMAL_REDIS=1 python3 -SB ../../../tests/real/gate/mistakes.py")
        .replace(
            "HOOK",
            &format!("--with \"hook:47313=python3 -S '{}/seller.py' hook\"", path(&here)),
        );
    let mut command = python_command(&["try", "--copies=2", "--repeat=1", "--format=json"]);
    command.args(shlex::split(&line).expect("whole quotes")).current_dir(here);
    command.env("HOOK_PATH", "/notify").env_remove("FORM").env_remove("LEASE");
    command
}

pub fn answer(command: &mut Command) -> Value {
    json(&command.output().expect("starts"))
}

pub fn of_version_2(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/stored/plans-faa252e/{name}.json"))
}

fn read(plan: &Path) -> Value {
    serde_json::from_slice(&fs::read(plan).expect("a plan")).expect("JSON")
}

#[test]
fn each_form_of_a_released_plan_file_fails_with_its_own_faults() {
    let again = folder("plans-of-version-2").join("again.json");
    let faults = |file: &Path| {
        let mut plan = read(file);
        plan["faults"].as_array_mut().into_iter().flatten().for_each(|it| _ = it["comment"].take());
        (plan["faults"].take(), plan["rounds"]["list"].take())
    };
    for (name, program, level) in [
        ("round-pause", "-- SELLER work early", "loses-data"),
        ("round-abreast", "-- SELLER work looks-first", "loses-data"),
        ("round-reset", "-- SELLER work sends-again", "loses-data"),
        ("round-sigterm", "-- SELLER work frees", "loses-data"),
        ("round-no-answer", "HOOK -- SELLER work calls", "gets-stuck"),
        ("service-pause", "-- SELLER serve early", "loses-data"),
        ("service-stuck", "-- SELLER serve no-expiry", "gets-stuck"),
        ("no-fault", "-- MISTAKE wrong-id", "loses-data"),
        ("moment-pause", "-- MISTAKE release-before-commit", "loses-data"),
        ("moment-stuck", "-- MISTAKE no-expiry", "gets-stuck"),
        ("moment-outage", "-- WORKER work brief sleeps lease=9000", "loses-data"),
        ("hold-pause", "-- WORKER", "loses-data"),
        ("hold-outage", "-- MISTAKE fail-open", "loses-data"),
    ] {
        let plan = of_version_2(name);
        let line = format!("--plan {plan:?} --save-plan {again:?} {program}");
        assert_eq!(answer(&mut tried(&line))["level"], level, "{name}");
        assert_eq!(faults(&again), faults(&plan), "{name}");
    }
}

#[test]
fn each_form_of_a_released_plan_file_passes_after_the_fix() {
    for (name, fixed) in [
        ("round-pause", "-- SELLER work"),
        ("service-stuck", "-- SELLER serve"),
        ("no-fault", "-- MISTAKE wrong-id cured"),
        ("moment-pause", "-- MISTAKE release-before-commit cured"),
        (
            "moment-outage",
            "--set backend.persistence=aof-always -- WORKER work brief sleeps lease=9000",
        ),
        ("hold-pause", "--accept overlaps -- WORKER token"),
    ] {
        let output =
            tried(&format!("--plan {:?} {fixed}", of_version_2(name))).output().expect("starts");
        assert!(output.status.success(), "{name}: {}{}", stdout(&output), stderr(&output));
    }
}

#[test]
fn stored_plans_fail_before_the_fix_and_not_after_it() {
    let stored = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/stored");
    for release in ["f714c70e", "0.2.0"] {
        for (name, program, level) in [
            ("rounds", "SELLER work early", "loses-data"),
            ("rounds", "SELLER work", "holds"),
            ("pause", "WORKER work", "loses-data"),
            ("pause", "WORKER work token", "overlaps"),
        ] {
            let plan = stored.join(format!("plans-{release}/{name}.json"));
            let report = answer(&mut tried(&format!("--plan {plan:?} -- {program}")));
            assert_eq!(report["level"], level, "{release} {name} {program}");
        }
    }
}

#[test]
fn released_plans_with_late_messages_and_outages_still_show_their_failures() {
    let plans = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/stored/plans-71d8e5e");
    let worker = "-- WORKER work brief sleeps lease=9000";
    for (name, program, level) in [
        ("late-messages", "-- SELLER serve reenters", "loses-data"),
        ("late-messages", "-- SELLER serve", "holds"),
        ("round-partition", "-- VOTER own-stock one-vote", "loses-data"),
        ("moment-partition", "-- VOTER one-vote", "loses-data"),
        ("moment-partition", "-- VOTER", "holds"),
        ("moment-restart", worker, "loses-data"),
        ("moment-restart", &format!("--set backend.persistence=aof-always {worker}"), "holds"),
        ("moment-replica-behind", "-- VOTER", "loses-data"),
    ] {
        let plan = plans.join(format!("{name}.json"));
        let report = answer(tried(&format!("--plan {plan:?} {program}")).env("FORM", "pairs"));
        assert_eq!(report["level"], level, "{name} {program}");
    }
}

#[test]
fn released_plans_with_free_runs_tokens_and_znodes_keep_their_faults_and_results() {
    let plans = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/stored/plans-2e70023a");
    let again = folder("plans-2e70023a").join("again.json");
    let faults = |file: &Path| {
        let mut plan = read(file);
        plan["faults"].as_array_mut().into_iter().flatten().for_each(|it| _ = it["comment"].take());
        (plan["faults"].take(), plan["rounds"]["list"].take(), plan["run"].take())
    };
    for (name, broken, fixed) in [
        ("free-run", "WORKER work", Some(("WORKER work token", "overlaps"))),
        ("hold-silent", "SELLER work", None),
        (
            "moment-without-token",
            "WORKER work token forgets",
            Some(("WORKER work token", "overlaps")),
        ),
        ("round-rival-step", "VOTER own-stock one-vote", None),
        ("round-znodes", "QUEUER blind", Some(("QUEUER versioned", "holds"))),
    ] {
        let plan = plans.join(format!("{name}.json"));
        let level =
            |rest: String| answer(&mut tried(&format!("--plan {plan:?} {rest}")))["level"].take();
        assert_eq!(level(format!("--save-plan {again:?} -- {broken}")), "loses-data", "{name}");
        assert_eq!(faults(&again), faults(&plan), "{name}");
        if let Some((program, expected)) = fixed {
            assert_eq!(level(format!("-- {program}")), expected, "{name} {program}");
        }
    }
}

#[test]
fn a_saved_plan_replays_its_failure_and_passes_after_the_fix() {
    let folder = folder("saved-plan");
    let (plan, report) = (folder.join("bug.json"), folder.join("report.json"));
    let gate = format!("--assume everyday --jobs 1 --format json --save-plan {}", path(&plan));
    let failure = mistake(&gate, &["release-before-commit"]);
    // An editor on Windows adds the first character.
    fs::write(&report, format!("\u{feff}{}", stdout(&failure))).expect("a folder");
    let (failure, text) = (json(&failure), fs::read_to_string(&plan).expect("a plan"));
    assert!(text.contains("A copy stopped for 0.3 s ") && text.lines().count() < 50, "{text}");
    assert!(!text.contains("python"), "{text}");
    let saved: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    let keys: Vec<_> = saved.as_object().expect("an object").keys().collect();
    assert_eq!(keys, ["faults", "found_by", "options", "seed", "version"]);
    for file in [&report, &plan] {
        let saved = format!("--plan {} --format json", path(file));
        let again = json(&mistake(&saved, &["release-before-commit"]));
        assert_eq!((&again["level"], &again["digest"]), (&"loses-data".into(), &failure["digest"]));
        assert_eq!(again["collision"]["mistake"], "release-before-commit");

        let saved = format!("{saved} --save-plan {}", path(&plan));
        let fixed = json(&mistake(&saved, &["release-before-commit", "cured"]));
        assert_eq!(
            (&fixed["level"], &fixed["faults"][0]["kind"]),
            (&"holds".into(), &"pause".into())
        );

        let no_order = "for _ in range(9):\n lock = client.lock('stock', timeout=10); lock.acquire()\n \
        print('fencepost: acquired'); shop('POST', '/take'); print('fencepost: released')\n lock.release(); time.sleep(0.3)";
        let other = code(&format!("--plan {}", path(file)), no_order);
        assert_eq!(other["level"], "not-judged");
        assert!(other["doubts"].to_string().contains("that moment did not come"), "{other:#}");
    }
    assert_eq!(fs::read_to_string(&plan).expect("a plan"), text, "a pass leaves the plan alone");
}

#[test]
fn a_released_plan_and_its_new_form_fail_before_the_fix_and_pass_after_it() {
    let migrated = folder("released-plans").join("bug.json");
    for (name, program, level) in [
        ("report.json", "release-before-commit", "loses-data"),
        ("crash.json", "no-expiry", "gets-stuck"),
        ("hunt.json", "no-expiry", "gets-stuck"),
    ] {
        for file in [&stored(name), &migrated] {
            let options =
                format!("--format json --plan {} --save-plan {}", path(file), path(&migrated));
            assert_eq!(json(&mistake(&options, &[program]))["level"], level, "{name}");
            assert_eq!(json(&mistake(&options, &[program, "cured"]))["level"], "holds", "{name}");
        }
    }
    assert!(fs::read_to_string(migrated).expect("a plan").contains("aof-always"));
}

#[test]
fn a_plan_file_finds_its_item_without_the_name() {
    let (old, new) = (stored("item.json"), folder("plan-of-item").join("bug.json"));
    let level = |file: &Path, variant| {
        let output = python_command(&[
            "try",
            "--format=json",
            "--load=./buy.sh 30",
            "--verify=redis-cli mget sold:0 sold:1",
        ])
        .args(["--plan", path(file), "--save-plan", path(&new)])
        .args(["--", "env", "SAYS=1", "python3", "-SB", "variants.py", variant])
        .current_dir(
            Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/real/known_results/programs"),
        )
        .output();
        json(&output.expect("starts"))["level"].take()
    };
    assert_eq!([level(&old, "unleased"), level(&new, "unleased")], ["gets-stuck"; 2]);
    assert_eq!(
        [level(&new, "unleased_script"), level(&new, "leased_script")],
        ["gets-stuck", "holds"]
    );
    let old: Value = serde_json::from_slice(&fs::read(old).expect("a plan")).expect("JSON");
    let item = old["run"]["faults"]["at-moments"]["attempts"][0]["moment"]["item"].as_str();
    assert!(!fs::read_to_string(new).expect("a plan").contains(item.expect("a name")));
}

#[test]
fn a_file_that_is_no_valid_plan_is_refused_with_the_reason() {
    let file = folder("bad-plans").join("bug.json");
    let plan = r#"{"version": 2, "seed": 0, "found_by": "gate", "faults": [{"fault": "pause"}],
        "options": {"copies": 2, "on": "redis", "stock": 9, "time": "virtual"}}"#;
    for (text, reason) in [
        ("[0,".repeat(6 << 20), "up to 16 MiB"),
        ("{}".to_owned(), "it has no plan"),
        (plan.replace(r#": 2, "seed""#, r#": 3, "other""#), "version 3"),
        (plan.replace("pause", "flood"), "`flood`"),
        (plan.replace("redis", "flood"), "`flood`"),
        (plan.replace("stock", "flood"), "`flood`"),
        (plan.replace(r#""pause""#, r#""pause", "size": "1s""#), "needs `effect` and `moment`"),
    ] {
        fs::write(&file, text).expect("a folder");
        let output = fencepost(&["try", "--plan", path(&file), "--", "true"]);
        assert!(
            output.status.code() == Some(2) && stderr(&output).contains(reason),
            "{}",
            stderr(&output)
        );
    }
}
