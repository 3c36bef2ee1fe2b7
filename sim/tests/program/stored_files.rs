//! The scenario files and hunt folders that users have stored still open.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;

use fencepost::scenario::Scenario;
use fencepost_explore::hunt::HuntReport;
use serde_json::Value;

use super::{fencepost, folder, path, stderr, stdout};

fn stored(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/stored").join(name)
}

fn text(name: &str) -> String {
    fs::read_to_string(stored(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
}

#[test]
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
fn scenarios_of_etcd_consul_and_mysql_run_as_they_did() {
    check_runs_of("001b6bb", 8);
}

#[test]
fn scenarios_with_the_keys_for_real_libraries_run_as_they_did() {
    check_runs_of("62e1a38", 9);
}

#[test]
fn scenarios_with_the_stores_token_run_as_they_did() {
    check_runs_of("f941427", 4);
}

#[test]
fn scenarios_of_the_class_run_as_they_did() {
    check_runs_of("faa252e", 3);
}

#[test]
fn a_partition_from_the_rest_runs_as_it_did() {
    check_runs_of("71d8e5e", 1);
}

#[test]
fn scenarios_with_a_version_column_or_an_unsafe_token_run_as_they_did() {
    check_runs_of("2e70023a", 7);
}

#[test]
fn scenarios_with_a_stock_in_redis_and_those_that_commands_have_written_run_as_they_did() {
    check_runs_of("f714c70e", 9);
}

#[test]
fn scenarios_with_a_reload_or_with_the_servers_own_names_run_as_they_did() {
    check_runs_of("0.2.0", 7);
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
    assert_eq!(
        fencepost_explore::hunt::merge(vec![one, two]).expect("parts of one hunt"),
        finished
    );
}

/// A copy of a stored folder.
fn copy_of(name: &str, test: &str) -> PathBuf {
    let copy = folder(&format!("stored/{test}/{name}"));
    fs::copy(stored(name).join("report.json"), copy.join("report.json")).expect("a copy");
    copy
}

fn resume(folder: &Path, seeds: &str) -> Output {
    fencepost(&["hunt", path(&stored("hunt.toml")), "--seeds", seeds, "--out", path(folder)])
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
        ("half-done-f714c70e", "57 of 120"),
        ("half-done-0.2.0", "96 of 120"),
    ] {
        let merged = fencepost(&["merge", path(&stored(name))]);
        assert_eq!(merged.status.code(), Some(130), "{}", stderr(&merged));
        let page = stdout(&merged);
        assert!(page.contains(&format!("{so_far} run: interrupted")), "{page}");
        assert!(page.contains("two-holders"), "{page}");
    }
}

#[test]
fn a_half_done_hunt_with_the_same_runs_is_resumed_and_ends_like_an_undivided_one() {
    let whole = folder("stored/whole");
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
        ("half-done-f714c70e", 57),
        ("half-done-0.2.0", 96),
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
fn a_hunt_is_resumed_after_a_change_of_its_title_and_of_nothing_else() {
    for (from, to, resumes) in
        [("whatever goes wrong", "all faults", true), ("buyers = 3", "buyers = 4", false)]
    {
        let copy = copy_of("half-done-f714c70e", "changed");
        let file = folder("stored/changed-file").join("hunt.toml");
        fs::write(&file, text("hunt.toml").replace(from, to)).expect("writable");
        let run = fencepost(&["hunt", path(&file), "--seeds", "0..120", "--out", path(&copy)]);
        assert_eq!(stderr(&run).contains("resuming: 57 of 120"), resumes, "{}", stderr(&run));
        assert_eq!(stdout(&run).starts_with("One Redis and all faults\n"), resumes);
    }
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
