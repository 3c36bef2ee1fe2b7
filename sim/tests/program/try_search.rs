//! `fencepost try` with the faults of `check`, and what it says about a program that it sees only in part.

use std::path::Path;
use std::process::Output;

use serde_json::Value;

use super::try_program::with_python;
use super::{folder, json, path, stdout};

/// Tries two copies of Python with the gate's small client.
fn python(options: &str, arguments: &[&str]) -> Output {
    let gate = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/real/gate");
    let modules = format!("PYTHONPATH={}", path(&gate));
    let shows_one_run = !options.contains("--seeds") && !options.contains("--margins");
    let repeat = shows_one_run.then_some("--repeat=1");
    let usual =
        ["try", "--copies", "2"].into_iter().chain(repeat).chain(options.split_whitespace());
    let words = usual.chain(["--", "env", "MINIMAL_REDIS=1", &modules, "python3", "-SB"]);
    with_python(&words.chain(arguments.iter().copied()).collect::<Vec<_>>())
}

pub fn mistake(options: &str, words: &[&str]) -> Output {
    python(options, &[&["-m", "mistakes"], words].concat())
}

/// Tries some lines of Python that have `client`, `shop` and `sell`.
pub fn code(options: &str, lines: &str) -> Value {
    let head = "import os, time, minimal\nfrom minimal import shop\n\
        client = 'REDIS_URL' in os.environ and minimal.from_url(os.environ['REDIS_URL'], 5)\n\
        def sell(work):\n left = int(shop('GET', '/stock')); time.sleep(work)\n return left and shop('POST', f'/order?left={left - 1}')\n";
    json(&python(&format!("--format json {options}"), &["-c", &format!("{head}{lines}")]))
}

fn levels(report: &Value) -> Vec<&str> {
    report["groups"]
        .as_array()
        .expect("a list")
        .iter()
        .filter_map(|it| it["level"].as_str())
        .collect()
}

/// Returns a worker that ends each job with this command, and dies of any error.
fn ending_with(command: &str) -> String {
    format!(
        "left = 1\nwhile left:\n lock = client.lock('a', 3); lock.acquire(); print('fencepost: acquired')\n \
         left = sell(0.1); print('fencepost: released'); client.command({command}); time.sleep(0.2)"
    )
}

#[test]
fn a_command_that_the_default_release_lacks_brings_a_later_release() {
    for (command, release) in [
        ("'DELEX', 'a', 'IFEQ', lock.me", "redis-8.4"),
        ("'SET', 'a', 0, 'IFEQ', lock.me, 'PX', 1", "redis-8.4"),
        ("'EVAL', 'redis.call(\"delifeq\", KEYS[1], ARGV[1])', 1, 'a', lock.me", "valkey-9"),
    ] {
        let report = code("--faults none --stock 2", &ending_with(command));
        assert_eq!(report["level"], "holds", "{report:#}");
        assert!(
            report["notes"].to_string().contains(&format!("--release {release}")),
            "{report:#}"
        );
    }
}

#[test]
fn a_failure_after_a_command_that_the_named_release_lacks_is_not_judged() {
    let lines = "lock = client.lock('a', 1); lock.acquire(); print('fencepost: acquired')\n\
        try: client.command('SET', 'a', lock.me, 'IFEQ', lock.me, 'PX', 9000)\n\
        finally: sell(2); print('fencepost: released'); os._exit(0)";
    let report = code("--faults none --release redis-7.2", lines);
    assert_eq!(report["level"], "not-judged", "{report:#}");
    assert!(report.to_string().contains("`--release redis-8.4` has it"), "{report:#}");
    for search in ["--faults none --seeds 0..1", "--margins --only pause"] {
        let report = code(&format!("{search} --release redis-7.2"), lines);
        assert_eq!(report["level"], "not-judged", "{report:#}");
    }
}

#[test]
fn a_refused_copy_that_extends_the_lease_of_a_dead_holder_has_no_grant() {
    let lines = "left = 1\nwhile left:\n while not client.command('SET', 'a', os.getpid(), 'NX', 'EX', 9):\n  \
        client.command('TTL', 'a') < 5 and client.command('EXPIRE', 'a', 9); time.sleep(1)\n \
        left = sell(0.2); client.command('DEL', 'a'); time.sleep(0.9)";
    let report = code("--faults crash", lines);
    assert_eq!(report["level"], "gets-stuck", "{report:#}");
}

#[test]
fn a_pass_says_that_a_copy_has_died_of_a_fault() {
    let report = code("--faults drop-connection", &ending_with("'DEL', 'a'"));
    assert_eq!(report["level"], "holds", "{report:#}");
    assert!(report["notes"].to_string().contains("started it again"), "{report:#}");
}

#[test]
fn the_gate_names_a_release_before_the_commit_in_its_first_lines() {
    // A second job would only make later runs, which this early failure does not need.
    let output = mistake("--assume everyday --jobs 1", &["release-before-commit"]);
    let text = stdout(&output);
    assert_eq!(output.status.code(), Some(1), "{text}");
    let moment = "stopped for 0.3 s after its release and before `POST /order`.";
    let top = Vec::from_iter(text.lines().take(30)).join("\n");
    for words in
        ["released its lock before its write", "← stale", "Fix: commit, then release.", moment]
    {
        assert!(top.contains(words), "{words}: {text}");
    }
    assert!(text.contains("outside of a hold"), "{text}");
    assert!(!text.contains("[[faults]]"), "the simulator has no such failure to offer: {text}");
}

#[test]
fn a_plain_try_tells_a_missing_expiry_from_a_lease_that_a_pause_outlasts() {
    let broken = json(&mistake("--format json", &["no-expiry"]));
    assert_eq!(levels(&broken), ["gets-stuck", "not-judged", "holds"]);
    assert_eq!(broken["level"], "gets-stuck");
    let cured = json(&mistake("--format json", &["no-expiry", "cured"]));
    assert_eq!(levels(&cured), ["holds", "not-judged", "loses-data"]);
    assert_eq!(cured["faults"].as_array().map(Vec::len), Some(1), "the run is shrunk");
}

#[test]
fn a_case_of_check_runs_on_the_servers_that_the_user_sets_up() {
    let code = |options| mistake(options, &["no-expiry", "cured"]).status.code();
    assert_eq!(code("--faults server-killed"), Some(1));
    assert_eq!(code("--faults Server_Killed --set backend.persistence=aof-always"), Some(0));
    assert_eq!(code("--faults master-cut-off"), Some(4), "one Redis has no such case");
}

#[test]
fn rivals_that_never_meet_by_themselves_come_at_the_fault() {
    let lines = "time.sleep(os.urandom(1)[0] / 20)\nmore = 1\nwhile more:\n if not client.command('EXISTS', 'a'):\n  \
        client.command('SET', 'a', 1, 'PX', 9000); print('fencepost: acquired'); more = sell(0.9)\n  \
        print('fencepost: released'); client.command('DEL', 'a')\n time.sleep(20)";
    assert_eq!(code("--faults none", lines)["level"], "holds");
    assert_eq!(code("--assume everyday", lines)["level"], "loses-data");
}

#[test]
fn a_lock_that_stays_after_the_line_released_is_named() {
    let notes =
        |words| json(&mistake("--faults none --stock 3 --format json", words))["notes"].to_string();
    assert!(
        notes(&["forgotten-release"])
            .contains("it sent no release: the lock stayed on the server for 9.")
    );
    assert_eq!(notes(&["forgotten-release", "cured"]), "[]");
}

#[test]
fn without_the_two_lines_only_the_data_is_judged() {
    let lines = "more = 1\nwhile more:\n lock = client.lock('a', 1); lock.acquire(); more = sell(0.2); lock.release()";
    let report = code("--faults pause", lines);
    assert_eq!(report["level"], "loses-data", "{report:#}");
    assert!(!report["violations"].to_string().contains("two-holders"), "{report:#}");
    assert!(report["unjudged"].to_string().contains("two-holders"), "{report:#}");
    assert_eq!(code("--faults none --stock 3", lines)["level"], "holds");
}

#[test]
fn the_lines_of_one_instant_keep_their_order_and_an_unseen_lock_is_not_judged() {
    let lines = format!(
        "import fcntl\nfile = open({:?}, 'w')\nfor _ in range(20):\n fcntl.flock(file, fcntl.LOCK_EX); print('fencepost: acquired')\n \
         time.sleep(0.01); print('fencepost: released'); fcntl.flock(file, fcntl.LOCK_UN); time.sleep(0.005)",
        path(&folder("flock").join("lock"))
    );
    let report = code("--faults none", &lines);
    assert_eq!(
        (report["level"].as_str(), report["violations"].to_string()),
        (Some("not-judged"), "[]".to_owned())
    );
}

#[test]
fn a_standby_may_wait_and_a_deposed_leader_starts_again() {
    let lines = "lock = client.lock('a', 3); lock.acquire(); print('fencepost: acquired')\n\
        renew = \"if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], 3000) end\"\n\
        while client.eval(renew, 1, 'a', lock.me):\n sell(1)\n\
        print('fencepost: lost')";
    let calm = code("--faults none --stock 100", lines);
    assert!(calm["level"] == "holds" && calm["notes"].to_string().contains("standby"), "{calm:#}");
    let paused = code("--faults pause --stock 100", lines);
    assert!(paused["warnings"].to_string().contains("started it again"), "{paused:#}");
}

#[test]
fn the_last_holders_finish_work_that_outlasts_the_run() {
    let lines = "client.lock('a', 1).acquire(); print('fencepost: acquired'); sell(40); print('fencepost: released')";
    assert_eq!(code("--faults none", lines)["level"], "loses-data");
}

#[test]
fn a_pause_outlasts_a_lease_that_no_server_shows() {
    let lines = "take = \"if tonumber(redis.call('GET', 'until') or 0) < ARGV[1] + 0 then redis.call('SET', 'until', ARGV[1] + 90) return 1 end\"\n\
        more = 1\nwhile more:\n while not client.eval(take, 1, 'a', int(time.time())): time.sleep(1)\n \
        print('fencepost: acquired'); more = sell(0.2); print('fencepost: released'); client.command('DEL', 'until')";
    assert_eq!(code("--faults pause", lines)["level"], "loses-data");
}

#[test]
fn a_sleep_that_the_supervisor_does_not_know_leads_to_real_time() {
    // `io_setup`, and then `io_getevents` for 1 s.
    let lines = "from ctypes import *\ncall, context = CDLL(None).syscall, c_long()\ncall(206, 1, byref(context))\n\
        call(208, context, 1, 1, create_string_buffer(99), (c_long * 2)(1, 0)); shop('POST', '/take')";
    let report = code("--faults none", lines);
    assert!(
        report["time_reason"].as_str().is_some_and(|it| it.contains("system call 208")),
        "{report:#}"
    );
}

#[test]
fn thousands_of_clock_reads_take_only_milliseconds() {
    let lines = "began = time.monotonic()\nfor _ in range(2000): time.monotonic()\n\
        print(time.monotonic() - began < 0.01); shop('POST', '/take')";
    assert_eq!(code("--faults none", lines)["copies"][0]["output"][0]["text"], "True");
}

#[test]
fn a_cut_at_an_inner_renewal_loses_the_data_of_a_holder_that_stops_when_it_notices() {
    // TCP sends the second renewal again after 3 s if the cut outlasts 1.4 s. The work has ended by then.
    let lines = "import threading\n\
        renew = \"if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], 2000) end\"\n\
        def keep():\n while not over.wait(1.6):\n  if not client.eval(renew, 1, 'a', lock.me): over.set()\n\
        while True:\n lock, over = client.lock('a', 2), threading.Event(); lock.acquire(); print('fencepost: acquired')\n \
        keeper = threading.Thread(target=keep); keeper.start(); left = int(shop('GET', '/stock'))\n \
        if not over.wait(5): shop('POST', f'/order?left={left - 1}')\n \
        print('fencepost: released'); over.set(); keeper.join(); lock.release(); time.sleep(0.2)";
    let levels = ["1s", "2s"].map(|it| under_cuts("", it, lines));
    assert_eq!(levels, ["overlaps", "loses-data"]);
}

/// Returns the level of a program under cuts alone.
fn under_cuts(options: &str, limit: &str, lines: &str) -> Value {
    let only = format!("everyday,pause=0s,clock=0s,late-write=0s,cut={limit}");
    let never = "holder-killed=never,holder-killed-late-write=never,connection-reset=never";
    code(&format!("{options} --stock 1000 --assume {only},{never}"), lines)["level"].take()
}

#[test]
fn a_cut_hits_a_ping_for_which_the_holder_waits() {
    let lines = "while True:\n lock, asked = client.lock('a', 5), time.monotonic()\n \
        if not client.command('SET', 'a', lock.me, 'NX', 'PX', 5000) or time.monotonic() > asked + 1: time.sleep(0.1); continue\n \
        print('fencepost: acquired'); left = int(shop('GET', '/stock')); time.sleep(2.5); client.command('PING')\n \
        shop('POST', f'/order?left={left - 1}'); print('fencepost: released'); lock.release(); time.sleep(0.2)";
    assert_eq!(["1s", "2s"].map(|it| under_cuts("", it, lines)), ["holds", "loses-data"]);
}

#[test]
fn a_cut_hits_the_last_server_of_a_client_that_asks_them_in_turn() {
    let level = |valid_for| {
        let lines = format!(
            "all = [minimal.from_url(it, None) for it in os.environ['REDIS_URLS'].split(',')]\n\
             free = \"if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end\"\n\
             while True:\n me, asked = os.urandom(8).hex(), time.monotonic()\n \
             if sum(bool(it.command('SET', 'a', me, 'NX', 'PX', 3000)) for it in all) > 1 and time.monotonic() < asked + {valid_for}:\n  \
             print('fencepost: acquired'); sell(1); print('fencepost: released')\n \
             for it in all: it.eval(free, 1, 'a', me)\n time.sleep(0.2 + os.urandom(1)[0] / 2000)"
        );
        under_cuts("--on independent --set backend.servers=3", "2s", &lines)
    };
    assert_eq!([1, 60].map(level), ["holds", "loses-data"]);
}
