//! What earlier releases have written opens in this one.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;

use fencepost::check::Assumed;
use fencepost::hunt::HuntReport;
use fencepost::scenario::Scenario;
use serde_json::Value;

use super::try_program::python_command;
use super::{fencepost, folder, json, line, path, stderr, stdout};

fn released(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released").join(name)
}

fn text(name: &str) -> String {
    fs::read_to_string(released(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn scenarios_are_read_whole_and_run_as_they_did() {
    let digests = text("digests.txt");
    let digests: BTreeMap<&str, &str> =
        digests.lines().filter_map(|line| line.split_once(' ')).collect();
    assert_eq!(digests.len(), 12);
    for (name, digest) in digests {
        let toml = text(&format!("scenarios/{name}.toml"));
        let scenario = Scenario::from_toml(name, &toml).unwrap_or_else(|error| panic!("{error}"));
        let written = scenario.to_toml();
        for line in toml.lines().filter(|line| line.contains(" = ") && !line.contains('{')) {
            // The file leaves out the keys that have their default.
            let is_default =
                ["ttl = ", "timeout_s = 0", "replicas = 2"].iter().any(|it| line.starts_with(it));
            assert!(is_default || written.contains(line), "{name} has lost: {line}\n{written}");
        }
        check_run(name, &scenario, digest);
    }
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn scenarios_of_etcd_consul_and_mysql_run_as_they_did() {
    check_runs_of("001b6bb", 8);
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn scenarios_with_the_keys_for_real_libraries_run_as_they_did() {
    check_runs_of("62e1a38", 9);
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn scenarios_with_the_stores_token_run_as_they_did() {
    check_runs_of("f941427", 4);
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn scenarios_of_the_class_run_as_they_did() {
    check_runs_of("faa252e", 3);
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn a_partition_from_the_rest_runs_as_it_did() {
    check_runs_of("71d8e5e", 1);
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn scenarios_with_a_version_column_or_an_unsafe_token_run_as_they_did() {
    check_runs_of("2e70023a", 7);
}

#[track_caller]
fn check_runs_of(release: &str, count: usize) {
    let digests = text(&format!("digests-{release}.txt"));
    assert_eq!(digests.lines().count(), count);
    for line in digests.lines() {
        let (name, digest) = line.split_once(' ').expect("a name and a digest");
        let toml = text(&format!("scenarios-{release}/{name}.toml"));
        let scenario = Scenario::from_toml(name, &toml).unwrap_or_else(|error| panic!("{error}"));
        check_run(name, &scenario, digest);
    }
}

/// Checks that a scenario is the same after it is written and read, and that its run has this digest.
#[track_caller]
fn check_run(name: &str, scenario: &Scenario, digest: &str) {
    let again = Scenario::from_toml(name, &scenario.to_toml()).expect("reads what it writes");
    assert_eq!(&again, scenario);
    let run = scenario.run(scenario.seed).expect("runs").run;
    assert_eq!(
        run.history.digest().to_string(),
        digest,
        "{name}: if a model is corrected, the changelog has to say so"
    );
}

#[test]
fn reports_are_read_and_merged() {
    let read = |name: &str| HuntReport::from_json(name, &text(name)).expect("a report");
    let finished = read("finished/report.json");
    assert_eq!((finished.seeds, finished.interrupted), (40, false));
    assert!(read("half-done/report.json").interrupted);
    let [one, two] = ["part-1.json", "part-2.json"].map(|name| (name.to_owned(), read(name)));
    assert_eq!(fencepost::hunt::merge(vec![one, two]).expect("parts of one hunt"), finished);
}

/// A copy of a released folder.
fn copy_of(name: &str, test: &str) -> PathBuf {
    let copy = folder(&format!("released/{test}/{name}"));
    fs::copy(released(name).join("report.json"), copy.join("report.json")).expect("a copy");
    copy
}

fn resume(folder: &Path, seeds: &str) -> Output {
    fencepost(&["hunt", path(&released("hunt.toml")), "--seeds", seeds, "--out", path(folder)])
}

/// Checks that the hunt is refused with these words, and that its folder stays as it is.
#[track_caller]
fn check_refused(folder: &Path, seeds: &str, words: &[&str]) {
    let before = fs::read(folder.join("report.json")).expect("a report");
    let run = resume(folder, seeds);
    let said = stderr(&run).replace('│', " ").split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(run.status.code(), Some(2), "{said}");
    assert!(words.iter().all(|word| said.contains(word)), "{said}");
    assert_eq!(fs::read(folder.join("report.json")).expect("a report"), before);
}

#[test]
fn a_half_done_hunt_is_shown_as_far_as_it_goes() {
    for (name, so_far) in [
        ("half-done", "117 of 100000"),
        ("half-done-9226c9a", "14 of 120"),
        ("half-done-001b6bb", "26 of 120"),
        ("half-done-62e1a38", "22 of 120"),
        ("half-done-f941427", "48 of 120"),
        ("half-done-faa252e", "102 of 120"),
        ("half-done-71d8e5e", "39 of 120"),
        ("half-done-2e70023a", "40 of 120"),
    ] {
        let merged = fencepost(&["merge", path(&released(name))]);
        assert_eq!(merged.status.code(), Some(130), "{}", stderr(&merged));
        let page = stdout(&merged);
        assert!(page.contains(&format!("{so_far} run: interrupted")), "{page}");
        assert!(page.contains("two-holders"), "{page}");
    }
}

#[test]
fn a_half_done_hunt_with_the_same_runs_is_resumed_and_ends_like_an_undivided_one() {
    let whole = folder("released/whole");
    resume(&whole, "0..120");
    let report = |folder: &Path| fs::read_to_string(folder.join("report.json")).expect("a report");
    for (name, done) in [
        ("half-done-9226c9a", 14),
        ("half-done-001b6bb", 26),
        ("half-done-62e1a38", 22),
        ("half-done-f941427", 48),
        ("half-done-faa252e", 102),
        ("half-done-71d8e5e", 39),
        ("half-done-2e70023a", 40),
    ] {
        let half_done = copy_of(name, "same");
        let resumed = resume(&half_done, "0..120");
        let said = stderr(&resumed);
        assert!(said.contains(&format!("resuming: {done} of 120")), "{name}: {said}");
        assert_eq!(report(&half_done), report(&whole), "{name}");
    }
    // The same goes for a hunt that another build has finished.
    let finished = report(&whole);
    let older = finished.replace("\"build\": \"", "\"build\": \"old ");
    assert_ne!(older, finished);
    fs::write(whole.join("report.json"), older).expect("a report");
    assert!(stderr(&resume(&whole, "0..120")).contains("resuming: 120 of 120"));
    assert_eq!(report(&whole), finished);
}

#[test]
fn a_half_done_hunt_with_other_runs_stays_whole_and_the_difference_is_named() {
    // Buyers of the first release did not back off.
    let words =
        ["other runs for its 117 seeds", "in the report", "--seeds 117..100000 --out OTHER"];
    check_refused(&copy_of("half-done", "other"), "0..100000", &words);

    let copy = copy_of("half-done-9226c9a", "digest");
    let mut report: Value = serde_json::from_str(&text("half-done-9226c9a/report.json")).unwrap();
    report["digest"] = "1".into();
    fs::write(copy.join("report.json"), report.to_string()).expect("writable");
    check_refused(&copy, "0..120", &["digest: 00000000000000000000000000000001 in the report"]);
}

#[test]
fn a_finished_hunt_stays_whole_and_is_shown() {
    let copy = copy_of("finished", "finished");
    check_refused(&copy, "0..40", &["another build", "fencepost merge"]);
    assert!(stdout(&fencepost(&["merge", path(&copy)])).contains("0..40, all 40 run"));
}

#[test]
fn a_trace_is_what_it_was() {
    let run = fencepost(&["run", "paused-holder", "--format", "trace"]);
    assert_eq!(stdout(&run), text("paused-holder.trace"), "{}", stderr(&run));
}

/// The path of each value in a JSON document with its type, such as `.cases[].name` and `string`.
///
/// Each path is there with `null` too: the runs decide whether a value is `null`, so it stands for any type.
fn shape(path: &str, value: &Value) -> BTreeSet<(String, &'static str)> {
    let (kind, mut all) = match value {
        Value::Null => ("null", BTreeSet::new()),
        Value::Bool(_) => ("boolean", BTreeSet::new()),
        Value::Number(_) => ("number", BTreeSet::new()),
        Value::String(_) => ("string", BTreeSet::new()),
        Value::Array(items) => {
            ("array", items.iter().flat_map(|item| shape(&format!("{path}[]"), item)).collect())
        }
        Value::Object(members) => {
            // These keys are the violations that the runs happened to show.
            let is_counts = path.ends_with(".violations");
            let inner = members.iter().flat_map(|(key, member)| {
                shape(&format!("{path}.{}", if is_counts { "*" } else { key }), member)
            });
            ("object", inner.collect())
        }
    };
    all.extend([(path.to_owned(), kind), (path.to_owned(), "null")]);
    all
}

/// Checks that an answer has each key of a released one, with its type.
#[track_caller]
fn check_keys(name: &str, now: &Value) {
    let before: Value = serde_json::from_str(&text(name)).expect("JSON");
    let (before, now) = (shape("", &before), shape("", now));
    assert!(before.contains(&(".level".to_owned(), "string")), "{name} is no answer");
    let lost: Vec<_> = before.difference(&now).collect();
    assert!(lost.is_empty(), "the answer has lost these keys of {name}: {lost:?}");
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn the_answer_of_check_keeps_its_keys_and_their_types() {
    let before: Value = serde_json::from_str(&text("check-001b6bb.json")).expect("JSON");
    let nested = (".cures[].margins[].two_holders_ms".to_owned(), "number");
    assert!(shape("", &before).contains(&nested));
    let now = json(&line("check redis-py --set timeout=10 --set work=2s --seeds 2 --format json"));
    check_keys("check-001b6bb.json", &now);
    check_keys("check-62e1a38.json", &now);
    check_keys("check-f941427.json", &now);
    check_keys("check-faa252e.json", &now);
    check_keys("check-71d8e5e.json", &now);
    check_keys("check-2e70023a.json", &now);
}

/// Runs `try` with two copies, in a folder that is relative to this crate.
fn tried(folder: &str, words: &str) -> Value {
    let words = format!("try --copies 2 --format json {words}");
    let mut command = python_command(&words.split_whitespace().collect::<Vec<_>>());
    command.current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder));
    json(&command.output().expect("starts"))
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn the_answers_of_try_keep_their_keys_and_their_types() {
    let never = ["holder-killed", "holder-host-lost", "server-killed", "server-power-loss"];
    let never = never.map(|case| format!("{case}=never,")).concat() + "long-outage=never";
    for (name, options, own) in [
        ("run", "--faults pause --verify true", ""),
        ("seeds", "--seeds 4..6 --faults drop-connection,pause", "brief"),
        ("margins", &format!("--margins --stock 4 --assume {never}"), "lease=400"),
    ] {
        let mut now = tried("tests/program", &format!("{options} -- python3 -S worker.py {own}"));
        if name == "run" {
            // The released warning was about data that `true` does not read. This run has a warning of another kind.
            let idle = tried(".", "--faults none --stock 3 -- echo fencepost: acquired");
            now["warnings"] = idle["warnings"].clone();
        }
        check_keys(&format!("try-62e1a38/{name}.json"), &now);
        check_keys(&format!("try-f941427/{name}.json"), &now);
        check_keys(&format!("try-faa252e/{name}.json"), &now);
        check_keys(&format!("try-71d8e5e/{name}.json"), &now);
        check_keys(&format!("try-2e70023a/{name}.json"), &now);
    }
    let program = "env MINIMAL_REDIS=1 python3 -SB mistakes.py release-before-commit";
    let now = tried("../tests/real/gate", &format!("--repeat 1 --assume everyday -- {program}"));
    check_keys("try-62e1a38/assume.json", &now);
    check_keys("try-f941427/assume.json", &now);
    check_keys("try-faa252e/assume.json", &now);
    check_keys("try-71d8e5e/assume.json", &now);
    check_keys("try-2e70023a/assume.json", &now);
}

#[test]
fn every_case_of_check_can_still_be_left_out() {
    for (name, count) in [("cases-001b6bb.txt", 15), ("cases-62e1a38.txt", 21)] {
        let cases = text(name);
        assert_eq!(cases.lines().count(), count);
        for case in cases.lines() {
            let assumed = format!("{case}=never").parse::<Assumed>();
            let assumed = assumed.unwrap_or_else(|error| panic!("{error}"));
            assert_ne!(assumed, Assumed::default(), "{case}");
        }
    }
}

#[test]
fn every_command_still_has_its_flags() {
    // With `--help`, nothing runs. A flag that takes a value is known if the error is about that value.
    let is_known = |command: &str, flag: &str| {
        let run = fencepost(&[command, flag, "--help"]);
        run.status.success() || stderr(&run).contains(&format!("for '{flag} <"))
    };
    let commands = ["62e1a38", "f941427", "faa252e", "71d8e5e", "2e70023a"]
        .map(|it| text(&format!("flags-{it}.txt")))
        .concat();
    assert_eq!(commands.lines().count(), 5 * 18);
    let lines = commands.lines().map(|line| line.split_once(' ').unwrap_or((line, "")));
    for command in BTreeSet::from_iter(lines.clone().map(|it| it.0)) {
        assert!(!is_known(command, "--no-such-flag"), "{command}");
        let help = fencepost(&[command, "--help"]);
        assert!(help.status.success(), "{command}");
        // Only the flags that the help does not list need a process of their own. Descriptions are indented further.
        let listed =
            stdout(&help).lines().filter_map(|it| it.strip_prefix("      ")?.split(' ').next());
        let released =
            lines.clone().filter(|it| it.0 == command).flat_map(|it| it.1.split_whitespace());
        for flag in BTreeSet::from_iter(released).difference(&listed.collect()) {
            assert!(is_known(command, flag), "{command} has lost {flag}");
        }
    }
}
