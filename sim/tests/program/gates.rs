//! `fencepost-test` as `cargo test` shows it. The test starts itself in the role of a user's test.

use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use fencepost_scale::is_nightly;
use fencepost_test::Gate;
use rustix::process::{Pid, Signal, kill_process};

use super::try_program::{python_command, runs, until, worker_path};
use super::{FENCEPOST, folder, stderr, stdout};

const LIMITS: &str = "LIMITS_OF_GATE";

fn seller(words: &[&str]) {
    let script = worker_path().with_file_name("seller.py");
    assert!(
        Command::new("python3")
            .arg("-S")
            .arg(script)
            .args(words)
            .status()
            .expect("starts")
            .success()
    );
}

/// It has a fixture, and a time-out on the harness's thread as rstest makes it.
fn users_test(name: String, limits: String) {
    let gate = Gate::new(|| seller(&["work", "early"]))
        .setup(|| {
            fs::write(env::temp_dir().join("fixture"), "").expect("a folder");
            seller(&["fill"]);
        })
        .verify(|| seller(&["books"]))
        .option("copies", 2)
        .option("assume", limits);
    let test = thread::Builder::new().name(name).spawn(|| gate.must_hold()).expect("a thread");
    if env::var_os("FENCEPOST_COPY").is_some() {
        #[expect(clippy::disallowed_methods, reason = "a copy sleeps in virtual time")]
        thread::sleep(Duration::from_millis(1));
        panic!("the time-out has expired in virtual time");
    }
    assert!(test.join().is_ok());
}

#[test]
fn a_gate_tells_its_failure_at_once_leaves_no_file_and_keeps_its_plans_within_its_limits() {
    let name = thread::current().name().expect("a test").to_owned();
    if let Ok(limits) = env::var(LIMITS) {
        return users_test(name, limits);
    }
    let (package, temporary) = (folder("gate/package"), folder("gate/tmp"));
    // The plans go beside this file.
    let source = package.join(file!());
    fs::create_dir_all(source.parent().expect("a folder")).expect("a folder");
    fs::write(source, "").expect("a folder");
    let run = |limits: &str| -> Output {
        Command::new(env::current_exe().expect("this program"))
            .args(["--exact", &name, "--include-ignored"])
            .envs(python_command(&[]).get_envs().filter_map(|(name, value)| Some((name, value?))))
            .envs([(LIMITS, limits), ("FENCEPOST", FENCEPOST), ("RUST_TEST_NOCAPTURE", "0")])
            .envs([("CARGO_MANIFEST_DIR", &package), ("TMPDIR", &temporary)])
            .output()
            .expect("starts")
    };
    // The harness prints what it has captured to its standard output.
    for (limits, at_once, at_end) in [
        ("everyday", "failed (loses-data): Copy", "Commit this file"),
        ("everyday", "", "An earlier run saved this file"),
        ("everyday,pause=500ms", "1.json exceeds the limits", "Commit this file"),
    ] {
        let output = run(limits);
        let (early, late) = (stderr(&output), stdout(&output));
        assert!(early.contains(at_once) && late.contains(at_end), "{limits}: {early}{late}");
    }
    assert_eq!(fs::read_dir(temporary).expect("a folder").count(), 0);
}

/// Runs the calling test again as a user's test, with this variable. Returns all that it prints, and whether it has passed.
fn as_user(variable: (&str, &str)) -> (String, bool) {
    let name = thread::current().name().expect("a test").to_owned();
    let package = folder(&format!("gate/{}-{}", variable.0, variable.1));
    let source = package.join(file!());
    fs::create_dir_all(source.parent().expect("a folder")).expect("a folder");
    fs::write(source, "").expect("a folder");
    let output = Command::new(env::current_exe().expect("this program"))
        .args(["--exact", &name, "--include-ignored"])
        .envs(python_command(&[]).get_envs().filter_map(|(name, value)| Some((name, value?))))
        .envs([variable, ("FENCEPOST", FENCEPOST), ("RUST_TEST_NOCAPTURE", "0")])
        .env("CARGO_MANIFEST_DIR", &package)
        .output()
        .expect("starts");
    let words = [stderr(&output), stdout(&output)].map(str::split_whitespace).into_iter().flatten();
    (Vec::from_iter(words).join(" "), output.status.success())
}

#[test]
fn a_gate_passes_only_if_its_verify_reads_the_data_or_it_has_seen_the_holders() {
    const VERIFY: &str = "VERIFY_OF_GATE";
    if let Ok(verify) = env::var(VERIFY) {
        let gate = Gate::new(|| seller(&["work"])).setup(|| seller(&["fill"]));
        let gate = match &*verify {
            "none" => gate,
            "empty" => gate.verify(|| ()),
            _ => gate.verify(|| seller(&["books"])),
        };
        return gate.option("copies", 2).option("faults", "none").must_hold();
    }
    for (verify, said, passes) in [
        ("none", "no copy printed `fencepost: acquired`", false),
        ("empty", "read nothing that the copies wrote", false),
        ("books", "1 passed", true),
    ] {
        let (text, has_passed) = as_user((VERIFY, verify));
        assert!(text.contains(said) && !text.contains("warning"), "{verify}: {text}");
        assert_eq!(has_passed, passes, "{verify}: {text}");
    }
}

#[test]
fn a_gate_on_sentinel_has_a_failover_unless_it_names_its_faults() {
    const FAULTS: &str = "FAULTS_OF_GATE";
    if let Ok(faults) = env::var(FAULTS) {
        let sale = |command| {
            let script = "../tests/real/random_programs/program/sale.py";
            let design =
                "form=worker items=one lock=script store=postgres work=60 stock=400 flaw=none";
            let mut python = Command::new("python3");
            python.arg("-SB").arg(Path::new(env!("CARGO_MANIFEST_DIR")).join(script));
            assert!(
                python.arg(command).args(design.split(' ')).status().expect("starts").success()
            );
        };
        let gate = Gate::new(|| sale("run")).setup(|| sale("setup")).verify(|| sale("verify"));
        let gate = gate.option("on", "sentinel").option("with", "postgres").option("copies", 2);
        return if faults == "default" { gate } else { gate.option("faults", faults) }.must_hold();
    }
    let (text, has_passed) = as_user((FAULTS, "default"));
    assert!(!has_passed && text.contains("level loses-data") && text.contains("master"), "{text}");
    if is_nightly() {
        let (text, has_passed) = as_user((FAULTS, "holder-killed"));
        assert!(has_passed, "{text}");
    }
}

#[test]
fn a_gate_has_the_long_faults_of_a_plain_try_unless_it_narrows_them() {
    const LIMITS: &str = "LIMITS_OF_PLAIN_GATE";
    if let Ok(limits) = env::var(LIMITS) {
        let gate = Gate::new(|| seller(&["work"])).setup(|| seller(&["fill"]));
        let gate = gate.verify(|| seller(&["books"])).option("copies", 2);
        return if limits == "none" { gate } else { gate.option("assume", limits) }.must_hold();
    }
    let (text, has_passed) = as_user((LIMITS, "none"));
    assert!(!has_passed && text.contains("long-delays: loses-data"), "{text}");
    let (text, has_passed) = as_user((LIMITS, "everyday"));
    assert!(has_passed, "{text}");
}

#[test]
fn a_gate_leads_the_usual_port_to_its_redis() {
    const PORT: &str = "PORT_OF_GATE";
    if let Ok(port) = env::var(PORT) {
        let work = || {
            let mut seller = Command::new("python3");
            seller.arg("-S").arg(worker_path().with_file_name("seller.py")).arg("work");
            seller.env("REDIS_URL", format!("redis://127.0.0.1:{port}")).status().map(drop)
        };
        let gate = Gate::new(work).setup(|| seller(&["fill"])).verify(|| seller(&["books"]));
        return gate.option("copies", 2).option("faults", "none").must_hold();
    }
    let (text, has_passed) = as_user((PORT, "6379"));
    assert!(has_passed, "{text}");
}

/// Returns the ids of a process and of its descendants.
fn family(process: &str) -> Vec<String> {
    let parent = format!("\nPPid:\t{process}\n");
    let all = fs::read_dir("/proc").expect("Linux").flatten();
    let children = all.filter(|it| {
        fs::read_to_string(it.path().join("status")).is_ok_and(|it| it.contains(&parent))
    });
    let descendants = children.flat_map(|it| family(&it.file_name().to_string_lossy()));
    descendants.chain([process.to_owned()]).collect()
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the processes end on the real clock")]
fn a_killed_test_leaves_neither_try_nor_its_postgresql() {
    const STARTED: &str = "FILE_OF_STARTED_COPY";
    if let Some(file) = env::var_os(STARTED) {
        // No search gets to its end with this work.
        let work = || {
            fs::write(file, "").expect("a folder");
            loop {
                thread::yield_now();
            }
        };
        return Gate::new::<()>(work).option("with", "postgres").option("copies", 1).must_hold();
    }
    for signal in [Signal::TERM, Signal::KILL] {
        let file = folder("gate/killed").join("started");
        let mut test = Command::new(env::current_exe().expect("this program"))
            .args(["--exact", thread::current().name().expect("a test")])
            .envs([(STARTED, &*file), ("FENCEPOST", FENCEPOST.as_ref())])
            .stdout(Stdio::null())
            .spawn()
            .expect("starts");
        until("a copy starts", || file.exists().then_some(()));
        let all = family(&test.id().to_string());
        let names = all.iter().flat_map(|it| fs::read_to_string(format!("/proc/{it}/comm")));
        let names = String::from_iter(names);
        kill_process(Pid::from_child(&test), signal).expect("it runs");
        test.wait().expect("it has ended");
        let killed = Instant::now();
        let left = until("the time is up", || {
            let left = Vec::from_iter(all.iter().filter(|it| runs(it)));
            (left.is_empty() || killed.elapsed() > Duration::from_secs(5)).then_some(left)
        });
        for process in left.iter().filter_map(|it| Pid::from_raw(it.parse().ok()?)) {
            _ = kill_process(process, Signal::KILL);
        }
        assert!(names.contains("fencepost\n") && names.contains("postgres\n"), "{names}");
        assert!(left.is_empty(), "{signal:?} has left {left:?} of {names}");
        let scratch = format!("fencepost-test-{:08x}-0000", test.id());
        _ = fs::remove_dir_all(env::temp_dir().join(scratch));
    }
}
