//! `fencepost try` in virtual time: replay, the way back to real time, seeds, clocks and margins.

use std::process::{Command, Output};

use fencepost_scale::first;
use serde_json::Value;

use super::try_program::{with_python, worker_path};
use super::{FENCEPOST, fencepost, folder, json, path, stderr, stdout};

/// Tries two copies of the worker. The options and the worker's own are separated by blanks.
fn tried(options: &str, own: &str) -> Output {
    let worker = worker_path();
    let words = ["try", "--copies", "2"].into_iter().chain(options.split_whitespace());
    let words = words.chain(["--", "python3", "-S", path(&worker)]).chain(own.split_whitespace());
    with_python(&words.collect::<Vec<_>>())
}

fn named<'r>(report: &'r Value, list: &str, name: &str) -> &'r Value {
    let mut all = report[list].as_array().expect("a list").iter();
    all.find(|it| it["fault"] == name || it["name"] == name)
        .unwrap_or_else(|| panic!("no {name}: {report:#}"))
}

#[test]
fn a_seed_gives_one_digest_and_a_failure_is_run_a_second_time() {
    let report = json(&tried("--faults pause --format json", ""));
    assert_eq!(
        (&report["time"], &report["replays"]),
        (&"virtual".into(), &true.into()),
        "{report:#}"
    );
    assert_eq!(report["repeats"]["runs"], 2);
    let text = stdout(&tried("--full --faults pause", "")).to_owned();
    let digest = report["digest"].as_str().expect("a digest");
    assert!(
        text.contains(&format!("replays   a second run had the same digest, {digest}")),
        "{text}"
    );
}

#[test]
fn a_run_that_differs_is_not_said_to_replay() {
    let file = folder("differs").join("runs");
    let program =
        format!("echo run >> '{0}'; wc -l < '{0}'; echo fencepost: acquired; sleep 1", path(&file));
    let output = fencepost(&["try", "--faults", "none", "--", "sh", "-c", &program]);
    let text = stdout(&output);
    assert!(text.contains("\ndiffers   ") && !text.contains("replays"), "{text}");
    assert!(text.contains("failed in 3 of 3 runs"), "{text}");
}

#[test]
fn without_ptrace_a_program_runs_if_the_user_asks_for_real_time() {
    let worker = worker_path();
    let mut command = Command::new("python3");
    command.arg(worker.with_file_name("without_ptrace.py")).arg(FENCEPOST);
    command.args("try --copies 2 --faults none --time real --format json -- python3 -S".split(' '));
    let report = json(&command.arg(worker).arg("lease=30000").output().expect("it runs"));
    assert_eq!((&report["time"], &report["level"]), (&"real".into(), &"holds".into()));
}

#[test]
fn a_computation_that_outlasts_the_lease_does_not_pass() {
    // The work has to outlast the lease, and to end before virtual time goes on by itself after 2 s. Machines differ.
    let measure = "import time\nfor _ in range(20): sum(range(400_000))\nprint(int(16 / time.process_time()))";
    let rounds = Command::new("python3").args(["-S", "-c", measure]).output().expect("it runs");
    let own = format!("lease=300 computes={}", stdout(&rounds));
    let output = tried("--faults none --stock 1 --time virtual", &own);
    assert_eq!(output.status.code(), Some(4), "{}", stdout(&output));
    let report = json(&tried("--faults none --stock 1 --repeat 1 --format json", &own));
    assert_eq!(
        (&report["time"], &report["level"]),
        (&"real".into(), &"loses-data".into()),
        "{report:#}"
    );
}

#[test]
fn a_step_of_the_servers_clock_ends_a_lease_early() {
    let report = json(&tried("--faults clock --repeat 1 --format json", "lease=4000"));
    assert_eq!(report["level"], "loses-data", "{report:#}");
    let faults = report["faults"].as_array().expect("a list");
    let clocks = faults.iter().filter(|it| it["kind"] != "pause");
    let kinds: Vec<&str> = clocks.filter_map(|it| it["kind"].as_str()).collect();
    assert_eq!(kinds, ["clock-jump", "clock-jump", "clock-drift", "clock-drift", "clock-jump"]);
    let oversell = report["violations"]
        .as_array()
        .expect("a list")
        .iter()
        .filter(|it| it["kind"] == "oversell");
    assert_eq!(oversell.count(), 1, "the other rounds do no harm: {report:#}");
}

#[test]
fn a_step_of_one_copys_clock_breaks_a_lock_that_trusts_it() {
    // A real Redis follows the step of its clock too.
    for (options, own, node) in [("", "stamps", "copy "), ("--with redis-server", "", "redis")] {
        let output = tried(&format!("--full --faults clock --repeat 1 {options}"), own);
        let text = stdout(&output);
        assert_eq!(output.status.code(), Some(1), "{text}");
        assert!(
            text.contains(&format!("clock-jump {node}")) && text.contains("oversell: once"),
            "{text}"
        );
    }
    let cured = tried("--faults clock --accept overlaps", "token");
    assert_eq!(cured.status.code(), Some(0), "{}", stdout(&cured));
}

#[test]
fn a_hunt_names_its_first_failure_with_the_faults_that_it_needs() {
    let output = tried("--seeds 4..6 --faults drop-connection,pause --format json", "brief");
    let report = json(&output);
    assert_eq!(output.status.code(), Some(1));
    assert_eq!(
        (&report["seeds"], &report["violations_by_kind"]["oversell"]),
        (&2.into(), &2.into()),
        "{report:#}"
    );
    let failure = &report["failure"];
    assert_eq!((&failure["faults"], &failure["replays"]), (&vec!["pause"].into(), &true.into()));
    assert!(
        failure["replay"]
            .as_str()
            .is_some_and(|it| it.contains("--faults pause --stock 10 --seed 4 --"))
    );
}

#[test]
fn one_order_without_a_token_loses_data_and_its_plan_passes_after_the_fix() {
    let plan = folder("order-without-token").join("bug.json");
    let level = |options: &str, own| {
        let options = format!("--accept overlaps --format json {options} {}", path(&plan));
        json(&tried(&options, own))["level"].clone()
    };
    assert_eq!(level("--faults pause --save-plan", "work token forgets"), "loses-data");
    assert_eq!(level("--plan", "work token forgets"), "loses-data");
    assert_eq!(level("--plan", "work token"), "overlaps");
}

#[test]
fn a_hunt_pauses_a_copy_after_its_check_of_the_lock() {
    let (plan, own) = (folder("hunt-after-check").join("bug.json"), "checks lease=5000 sleeps");
    let options = "--seeds 1 --faults delay,pause --accept overlaps --format json --save-plan";
    let report = json(&tried(&format!("{options} {}", path(&plan)), own));
    assert_eq!(report["level"], "loses-data", "{report:#}");
    assert_eq!(report["failure"]["faults"], Value::from(vec!["pause"]));
    assert!(report["warnings"].to_string().contains("No seed failed by itself"), "{report:#}");
    let again = json(&tried(&format!("--format json --plan {}", path(&plan)), own));
    assert_eq!(again["level"], "loses-data", "{again:#}");
}

#[test]
fn the_margins_of_a_program_follow_from_its_lease_and_its_work() {
    let limits = "--assume pause=300ms,cut=1s,clock=300ms,late-write=300ms,server-killed=never";
    let output = tried(&format!("--margins --stock 4 {limits} --format json"), "work brief");
    let report = json(&output);
    assert_eq!(
        (output.status.code(), &report["level"]),
        (Some(1), &"loses-data".into()),
        "{report:#}"
    );
    // The lease of 1 s less the work of 0.3 s. A rival asks every 20 ms.
    for fault in ["pause", "clock", "late-write"] {
        let margin = named(&report, "margins", fault);
        for key in ["two_holders_ms", "lost_data_ms"] {
            assert!((690..750).contains(&margin[key].as_u64().unwrap_or(0)), "{margin:#}");
        }
        assert_eq!(margin["level"], "holds");
    }
    assert_eq!(named(&report, "cases", "all-limits")["level"], "loses-data");
    assert_eq!(named(&report, "cases", "connection-reset")["level"], "holds");
    let killed = named(&report, "cases", "holder-killed");
    assert!(
        killed["level"] == "holds"
            && (990..1_050).contains(&killed["blocked_ms"].as_u64().unwrap_or(0)),
        "{killed:#}"
    );
}

#[test]
fn a_copy_that_orders_right_after_its_read_has_margins_too() {
    for fault in first(1, ["pause", "clock", "late-write"]) {
        let report =
            json(&tried(&format!("--margins --stock 4 --only {fault} --format json"), "lease=400"));
        let margin = named(&report, "margins", fault);
        assert!((395..450).contains(&margin["lost_data_ms"].as_u64().unwrap_or(0)), "{margin:#}");
    }
}

#[test]
fn the_margins_are_those_of_the_longest_hold_and_of_its_longest_time_without_a_renewal() {
    // The lease of 1 s less the step of 0.8 s. Without `work`, each run would make thousands of orders.
    for fault in first(1, ["pause", "clock"]) {
        let options = format!("--margins --stock 5 --only {fault} --format json");
        let report = json(&tried(&options, "steps work"));
        let margin = named(&report, "margins", fault);
        assert!((195..250).contains(&margin["two_holders_ms"].as_u64().unwrap_or(0)), "{margin:#}");
    }
}

#[test]
fn a_rival_that_sleeps_through_the_hold_hides_no_restart_of_the_server() {
    let options = "--margins --stock 6 --only server-killed --format json";
    let report = json(&tried(options, "work brief sleeps"));
    let killed = named(&report, "cases", "server-killed");
    assert_eq!(killed["level"], "loses-data", "{killed:#}");
}

#[test]
fn a_restart_harms_a_copy_that_is_slow_within_its_limits() {
    let limits = "pause=500ms,cut=0s,clock=0s,late-write=0s,holder-killed=never,holder-host-lost=never,server-power-loss=never,long-outage=never,connection-reset=never";
    let report =
        json(&tried(&format!("--margins --stock 6 --assume {limits} --format json"), "brief"));
    assert_eq!(named(&report, "margins", "pause")["level"], "holds", "{report:#}");
    assert_eq!(named(&report, "cases", "server-killed")["level"], "holds", "{report:#}");
    let all = named(&report, "cases", "all-limits");
    assert_eq!(all["level"], "loses-data", "{all:#}");
    assert!(
        all["cause"].as_str().is_some_and(
            |it| it.contains("a crashed server") && it.contains("stopped before its write")
        ),
        "{all:#}"
    );
}

#[test]
fn what_needs_virtual_time_is_refused_without_it() {
    for (options, reason) in [
        ("--time real --faults clock", "`clock` needs virtual time"),
        ("--time real --margins", "`--margins` needs virtual time"),
        ("--time real --assume everyday", "`--assume` needs virtual time"),
        ("--faults long-outage --seeds 5", "use `--seed`"),
        ("--set lock.ttl=5s", "the keys of the servers"),
        ("--set backend.persistence=disk", "aof-always"),
        ("--margins --assume pause=1", "write a time with its unit"),
        ("--margins --assume pause=3h", "limits of up to"),
        ("--seeds 5 --format html", "text and json"),
        ("--seeds 100001", "up to 100000 seeds"),
        ("--jobs 2 --faults pause", "--seeds"),
    ] {
        let output = tried(options, "");
        assert_eq!(output.status.code(), Some(2), "{options}");
        assert!(stderr(&output).contains(reason), "{options}: {}", stderr(&output));
    }
}
