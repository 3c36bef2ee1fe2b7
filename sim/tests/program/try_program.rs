//! `fencepost try` with programs that need only a shell or Python's standard library.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::LazyLock;
use std::time::{Duration, Instant};
use std::{env, fs};

use serde_json::Value;

use super::{FENCEPOST, command, fencepost, folder, json, path, stderr, stdout};

/// The time after which a test stops waiting for a process.
const PATIENCE: Duration = Duration::from_secs(60);

/// The `PATH` with the interpreter's own folder first. A version manager puts a shell script in
/// front of Python, which would start a dozen processes for each copy.
static PATH: LazyLock<OsString> = LazyLock::new(|| {
    let ask = ["-c", "import sys; print(sys.executable)"];
    let python = Command::new("python3").args(ask).output().expect("this test needs python3");
    let folder = Path::new(stdout(&python).trim()).parent().expect("Python's folder").to_owned();
    let others = env::var_os("PATH").unwrap_or_default();
    env::join_paths([folder].into_iter().chain(env::split_paths(&others))).expect("a PATH")
});

/// Runs fencepost for a program that starts `python3`.
pub fn with_python(arguments: &[&str]) -> Output {
    python_command(arguments).output().expect("starts")
}

pub fn python_command(arguments: &[&str]) -> Command {
    let mut command = command(arguments);
    command.env("PATH", &*PATH);
    command
}

pub fn worker_path() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/program/worker.py")
}

/// Tries the worker with these options of `try`, and these of its own.
fn worker(options: &[&str], own: &[&str]) -> Output {
    let worker = worker_path();
    let options =
        [&["try", "--repeat", "1"], options, &["--", "python3", "-S", path(&worker)], own];
    with_python(&options.concat())
}

fn kinds(report: &Value) -> BTreeSet<&str> {
    let violations = report["violations"].as_array().expect("a list");
    violations.iter().map(|one| one["kind"].as_str().expect("a name")).collect()
}

#[test]
fn a_paused_holder_oversells_unless_its_token_is_checked() {
    for time in ["virtual", "real"] {
        a_paused_holder_oversells(time);
    }
}

fn a_paused_holder_oversells(time: &str) {
    let long = ["--faults", "pause,late-write", "--time", time, "--format", "json"];
    let output = worker(&long, &[]);
    let report = json(&output);
    assert_eq!(report["time"], time);
    assert_eq!(output.status.code(), Some(1));
    assert!(kinds(&report).is_superset(&["two-holders", "oversell"].into()), "{report:#}");
    assert!(report["oversold"].as_u64() > Some(0));
    assert_eq!(report["faults"][0]["kind"], "pause");
    assert_eq!(report["level"], "loses-data");
    assert_eq!(report["repeats"]["failed"], 1);
    assert!(report["simulated"].as_str().is_some_and(|toml| toml.contains("set-nx")));
    // The keys of a simulated run are all there.
    let run = json(&fencepost(&["run", "paused-holder", "--format", "json"]));
    for key in run.as_object().expect("an object").keys() {
        assert!(report.get(key).is_some(), "{key}");
    }

    let output = worker(&[&long[..], &["--accept", "overlaps"]].concat(), &["token"]);
    assert_eq!(output.status.code(), Some(0));
    let report = json(&output);
    assert_eq!(report["as_expected"], true);
    assert_eq!(report["level"], "overlaps");
    let once =
        (time == "real").then_some("Each fault came only once. `--seeds 20` tries more moments.");
    assert_eq!(report["notes"], Value::from_iter(once));
    assert_eq!(report["warnings"].to_string(), "[]");
    assert_eq!(kinds(&report), ["two-holders"].into(), "{report:#}");
    assert_eq!(report["oversold"], 0);
    assert!(report["fenced_off"].as_u64() >= Some(1));
}

#[test]
fn a_wait_for_a_paused_holder_is_no_violation() {
    let options = ["--max-wait", "4s", "--accept", "two-holders", "--faults", "pause"];
    let output = worker(&options, &["token", "lease=6000"]);
    assert_eq!(output.status.code(), Some(0), "{}", stdout(&output));
    let words: Vec<&str> = stdout(&output).split_whitespace().collect();
    let replay = "--max-wait 4s --accept two-holders --repeat 1 -- python3";
    assert!(words.join(" ").contains(replay), "{}", stdout(&output));
}

#[test]
fn a_fault_that_shows_nothing_is_named() {
    for (options, own, reason) in [
        (
            ["--limit=6s", "--faults=pause,late-write"],
            "lease=30000",
            "it ended before another copy could get the lock",
        ),
        (["--max-wait=20s", "--faults=connection-reset"], "brief", "it had no effect"),
    ] {
        let output = worker(&[&["--format", "json"], &options[..]].concat(), &[own]);
        let report = json(&output);
        assert_eq!(output.status.code(), Some(4), "{report:#}");
        assert_eq!(report["inconclusive"][0]["reason"], reason);
        assert_eq!(report["level"], "not-judged");
    }
}

#[test]
fn without_a_fault_nothing_is_wrong_though_copies_say_late_that_they_have_released() {
    // On a busy machine, a copy can stop for longer than a second.
    let output = worker(&["--faults", "none", "--stock", "40", "--full"], &["lease=30000"]);
    assert_eq!(output.status.code(), Some(0), "{}", stdout(&output));
    assert!(stdout(&output).contains("stock 40, 0 left, 40 sold: 0 oversold"));
}

#[test]
fn a_program_that_never_releases_is_named() {
    let output =
        worker(&["--faults", "none", "--max-wait", "6s", "--limit", "20s", "--full"], &["keep"]);
    assert!(stdout(&output).contains("seed 0; 20.0"), "{}", stdout(&output));
    assert_eq!(output.status.code(), Some(1));
    assert!(stdout(&output).contains("violated: long-wait"), "{}", stdout(&output));
    assert!(stdout(&output).contains("and never released it"), "{}", stdout(&output));
}

/// Tries a shell command without faults. `$0` is the worker.
pub fn script(options: &[&str], script: &str) -> Output {
    let worker = worker_path();
    let usual = ["try", "--faults", "None", "--repeat", "1"];
    with_python(&[&usual[..], options, &["--", "sh", "-c", script, path(&worker)]].concat())
}

#[test]
fn a_run_that_could_not_have_failed_is_not_judged() {
    let sells = "python3 -S \"$0\" lease=30000";
    for (options, program, cause) in [
        (&["--copies", "1"][..], sells, "No second copy asked"),
        (
            &["--copies", "2"],
            &format!("echo fencepost: released; {sells}"),
            "without `fencepost: acquired`",
        ),
        (
            &["--copies", "2", "--stock", "0", "--accept", "overlaps"],
            sells,
            "the shop accepted no order",
        ),
    ] {
        let output = script(&[options, &["--format", "json"]].concat(), program);
        let report = json(&output);
        assert_eq!((output.status.code(), report["level"].as_str()), (Some(4), Some("not-judged")));
        assert!(
            report["doubts"][0]["cause"].as_str().is_some_and(|it| it.contains(cause)),
            "{report:#}"
        );
    }
}

#[test]
fn a_failed_verification_is_lost_data_and_the_replay_has_all_flags() {
    let file = folder("verified").join("data");
    let (setup, verify) =
        (format!("echo ready > {}", path(&file)), format!("cat {}; false", path(&file)));
    let options =
        ["--copies", "1", "--release", "valkey-9", "--setup", &setup, "--verify", &verify];
    let work =
        format!("echo fencepost: acquired; echo sold >> {}; echo fencepost: released", path(&file));
    let output = script(&options, &work);
    let text = stdout(&output);
    assert_eq!(output.status.code(), Some(1), "{text}");
    assert!(text.contains("level     loses-data") && text.contains("  ready\n"), "{text}");
    assert!(!text.contains("\nbooks"), "the shop was never used: {text}");
    let replay = text.lines().find(|line| line.starts_with("replay")).expect("a line");
    for flag in ["--release valkey-9", "--setup 'echo ready", "--verify 'cat ", "--repeat 1"] {
        assert!(replay.contains(flag), "{flag}: {replay}");
    }
}

#[test]
fn a_program_that_crashes_at_its_start_is_shown_with_its_output() {
    let output = fencepost(&["try", "--", "sh", "-c", "echo no configuration >&2; exit 3"]);
    assert_eq!(output.status.code(), Some(2));
    let said = stderr(&output);
    assert!(said.contains("ended with exit status 3 before a copy had the lock"), "{said}");
    assert!(said.contains("no configuration"), "{said}");
}

#[test]
fn the_last_words_of_a_program_that_prints_much_are_shown() {
    let output = fencepost(&["try", "--", "sh", "-c", "seq 5000; echo no configuration; exit 3"]);
    assert_eq!(output.status.code(), Some(2));
    let said = stderr(&output);
    assert!(said.contains("4992") && !said.contains("4990"), "{said}");
    assert!(said.contains("no configuration"), "{said}");
}

#[test]
fn each_mistake_in_the_protocol_is_reported_once() {
    let program = "for _ in 1 2 3; do echo 'fencepost: aquired'; echo 'fencepost: done'; done";
    let output = fencepost(&["try", "--", "sh", "-c", program]);
    assert_eq!(output.status.code(), Some(2));
    let count = |mistake: &str| stderr(&output).matches(mistake).count();
    let mistakes = ["aquired` is no line of the protocol", "done` is no line of the protocol"];
    assert_eq!(mistakes.map(count), [1, 1], "{}", stderr(&output));
}

#[test]
fn what_cannot_be_tried_is_refused_with_a_reason() {
    for (arguments, reason) in [
        (&["--faults", "failover", "--", "true"][..], "`redis` has no failover"),
        (&["--faults", "slow-disk", "--", "true"], "accepted are pause, crash"),
        (
            &["--on", "sentinel", "--with", "./redis-server", "--", "true"],
            "take the place of `redis`",
        ),
        (&["--limit", "0s", "--", "true"], "1s or more"),
        (&["--out", "/no/such/folder/x.json", "--", "sleep", "1000"], "cannot write"),
        (&["--setup", "echo no database; false", "--", "true"], "no database"),
        (&["--faults", "master-dies", "--", "true"], "`redis` has no master-dies"),
        (&["--copies", "0", "--", "true"], "1..=20"),
        (&["--", "/no/such/program"], "cannot start `/no/such/program`"),
        (&["--", "true"], "no copy printed `fencepost: acquired`"),
    ] {
        let output = fencepost(&[&["try"], arguments].concat());
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert!(stderr(&output).contains(reason), "{arguments:?}: {}", stderr(&output));
    }
}

/// Waits until something is so.
#[expect(clippy::disallowed_methods, reason = "the processes run on the real clock")]
pub fn until<T>(what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let began = Instant::now();
    loop {
        if let Some(seen) = look() {
            return seen;
        }
        assert!(began.elapsed() < PATIENCE, "{what}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// Whether a process runs. One that is dead and waits to be counted does not.
pub fn runs(process: &str) -> bool {
    let stat = fs::read_to_string(format!("/proc/{process}/stat")).unwrap_or_default();
    stat.rsplit(')').next().is_some_and(|rest| !rest.is_empty() && !rest.trim().starts_with('Z'))
}

#[test]
fn no_process_is_left_when_fencepost_is_killed() {
    ["real", "virtual"].into_iter().for_each(no_process_is_left);
}

fn no_process_is_left(time: &str) {
    let file = folder(&format!("killed-{time}")).join("processes");
    // Each copy has a child of its own, which must go too. In virtual time, only this link has the real number.
    let tell = format!("cd -P /proc/self; echo ${{PWD#/proc/}} >> \"{}\"", path(&file));
    let program = format!("setsid sh -c '{tell}; while :; do sleep 0.1; done' & {tell}; wait");
    let mut command = Command::new(FENCEPOST);
    command.args(["try", "--time", time, "--copies", "2", "--", "sh", "-c", &program]);
    let mut fencepost = command.stdout(Stdio::null()).spawn().expect("starts");
    let processes: Vec<String> = until("the copies start", || {
        let text = fs::read_to_string(&file).ok().filter(|text| text.lines().count() == 4)?;
        Some(text.split_whitespace().map(str::to_owned).collect())
    });
    assert_eq!(processes.len(), 4);
    assert!(processes.iter().all(|process| runs(process)));
    fencepost.kill().expect("it runs");
    fencepost.wait().expect("it has ended");
    until("all processes are gone", || (!processes.iter().any(|one| runs(one))).then_some(()));
}
