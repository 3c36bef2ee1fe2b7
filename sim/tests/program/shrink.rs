//! `fencepost shrink`, and `fencepost hunt --shrink`, as scripts see them.

use std::fs;

use fencepost::scenario::Scenario;

use super::{fencepost, folder, input, json, path, said, seed, with_file};

#[test]
fn a_hunts_finding_becomes_a_scenario_that_fails_under_run() {
    let (hunted, file) =
        (seed("hunts/single-redis.toml"), folder("shrink/small").join("small.toml"));
    let hunt =
        fencepost(&["hunt", path(&hunted), "--seeds", "0..300", "--shrink", "--format", "json"]);
    let report = json(&hunt);
    let shrunk = &report["shrunk"]["two-holders"];
    let first = report["first"]["two-holders"].as_u64().expect("a seed");
    assert_eq!(shrunk["seed"], first);
    let faults = shrunk["faults"].as_array().expect("a list").len();
    assert!(faults <= 2 && faults as u64 <= shrunk["faults_before"].as_u64().expect("a number"));

    let of_seed = first.to_string();
    let kept = ["--kind", "two-holders", "--out", path(&file)];
    let written =
        fencepost(&[&["shrink", path(&hunted), "--seed", of_seed.as_str()], &kept[..]].concat());
    let (stdout, stderr) = said(&written);
    assert_eq!((written.status.code(), stdout), (Some(0), ""), "{stderr}");
    assert!(
        stderr.starts_with("two-holders: ") && stderr.contains("replay: fencepost run "),
        "{stderr}"
    );
    // But for where it says that it comes from.
    let scenario = |text: &str| {
        let scenario = Scenario::from_toml("small.toml", text).expect("a scenario");
        scenario.but(|s| s.explain.clear())
    };
    let text = fs::read_to_string(&file).expect("written");
    assert!(text.contains("single-redis.toml under seed"), "{text}");
    assert_eq!(scenario(&text), scenario(shrunk["toml"].as_str().expect("a file")));
    let replay = fencepost(&["run", path(&file)]);
    assert_eq!(replay.status.code(), Some(1), "{}", said(&replay).0);
}

#[test]
fn a_page_says_what_is_left() {
    let hunted = seed("hunts/single-redis.toml");
    let page = fencepost(&["hunt", path(&hunted), "--seeds", "0..100", "--shrink"]);
    let (stdout, _) = said(&page);
    assert!(stdout.contains("shrunk ") && stdout.contains(" → 1"), "{stdout}");
}

#[test]
fn the_worst_violation_stays_although_two_holders_come_first() {
    let output = fencepost(&["shrink", path(&seed("basics/paused-holder.toml"))]);
    let (stdout, stderr) = said(&output);
    assert!(stderr.starts_with("oversell: 1 fault → 1"), "{stderr}");
    assert!(stdout.contains("\"oversell\""), "{stdout}");
}

/// Shrinks a scenario, and returns the exit codes of `run` on its file: as it is, and with each change.
fn codes_after_shrinking(scenario: &[&str], changes: &[&str]) -> Vec<i32> {
    let name = scenario.concat().replace(|it: char| !it.is_ascii_alphanumeric(), "");
    let file =
        folder(&format!("shrink/{}", &name[name.len().saturating_sub(60)..])).join("small.toml");
    let written = fencepost(&[&["shrink"], scenario, &["--out", path(&file)]].concat());
    assert_eq!(written.status.code(), Some(0), "{}", said(&written).1);
    let run = |change: &&str| with_file(&format!("run FILE {change}"), path(&file)).status.code();
    std::iter::once(&"").chain(changes).filter_map(run).collect()
}

#[test]
fn the_file_fails_until_the_failure_is_fixed() {
    // The token leaves two holders, and the shorter pause leaves none. The longer one ends after the run.
    let changes = ["--set shop.token_from=store", "--set faults.1.for=1s", "--set faults.1.for=1h"];
    assert_eq!(codes_after_shrinking(&["paused-holder"], &changes), [1, 0, 0, 4]);
    let overlap = ["paused-holder", "--kind", "two-holders"];
    assert_eq!(codes_after_shrinking(&overlap, &changes[..1]), [1, 1]);
    assert_eq!(codes_after_shrinking(&["race"], &["--set lock.recipe=conditional-update"]), [1, 0]);
    assert_eq!(
        codes_after_shrinking(&["setnx-expire-crash"], &["--set lock.recipe=set-nx"]),
        [1, 0]
    );
}

#[test]
fn the_file_judges_a_kind_that_only_an_expectation_asks_for() {
    let (tokens, longer) = (input("token-alarm-without-fencing"), "duration=100s");
    let expects = r#"expect.violations=["token-regression"]"#;
    assert_eq!(codes_after_shrinking(&[&tokens, "--set", longer, "--set", expects], &[]), [1]);
    let expects = r#"expect.violations=["lost-lock"]"#;
    let lost = ["paused-holder", "--set", "shop.buyers=1", "--set", expects, "--kind", "lost-lock"];
    assert_eq!(codes_after_shrinking(&lost, &[]), [1]);
}

#[test]
fn a_hunt_of_the_file_agrees_with_its_run_also_after_a_merge() {
    let folder = folder("shrink/hunted");
    let (file, report) = (folder.join("small.toml"), folder.join("report"));
    fencepost(&["shrink", "paused-holder", "--out", path(&file)]);
    let hunt = ["hunt", path(&file), "--seeds", "3"];
    assert_eq!(fencepost(&hunt).status.code(), Some(1));
    let fixed = ["--set", "shop.token_from=store", "--out", path(&report)];
    assert_eq!(fencepost(&[&hunt[..], &fixed].concat()).status.code(), Some(0));
    assert_eq!(fencepost(&["merge", path(&report)]).status.code(), Some(0));
    let both = fencepost(&["run", path(&file), "--set", "expect.violations=[]"]);
    assert!(said(&both).1.contains("both `violations` and `never`"), "{}", said(&both).1);
}

#[test]
fn a_setting_applies_before_shrinking_and_stays_in_the_file() {
    let output = fencepost(&["shrink", "paused-holder", "--set", "shop.fencing=reads-and-writes"]);
    let (stdout, stderr) = said(&output);
    assert!(stderr.starts_with("two-holders: "), "{stderr}");
    assert!(stdout.contains("fencing = \"reads-and-writes\""), "{stdout}");
}

#[test]
fn without_a_violation_there_is_nothing_to_shrink() {
    let quiet = seed("redis/set-nx/contention-set-nx.toml");
    let output = fencepost(&["shrink", path(&quiet)]);
    let (stdout, stderr) = said(&output);
    assert_eq!((output.status.code(), stdout), (Some(1), ""));
    assert!(stderr.contains("shows no violation: there is nothing to shrink"), "{stderr}");
    let output =
        fencepost(&["shrink", path(&seed("basics/paused-holder.toml")), "--kind", "stuck-lock"]);
    assert_eq!(output.status.code(), Some(1));
    assert!(said(&output).1.contains("shows no stuck-lock"), "{}", said(&output).1);
}

#[test]
fn bad_input_is_refused_and_nothing_is_written() {
    let file = folder("shrink/never").join("never.toml");
    let output = fencepost(&["shrink", "nowhere.toml", "--out", path(&file)]);
    assert_eq!(output.status.code(), Some(2));
    let output = fencepost(&[
        "shrink",
        path(&seed("basics/race.toml")),
        "--kind",
        "oversold",
        "--out",
        path(&file),
    ]);
    assert_eq!(output.status.code(), Some(2));
    assert!(said(&output).1.contains("accepted: two-holders, oversell"), "{}", said(&output).1);
    assert!(!file.exists());
}
