//! The files that `--out` and `--save-plan` must not replace, and what a plan or a report must not have.

use std::fs;
use std::path::Path;

use serde_json::Value;

use super::try_plans::{answer, of_version_2, tried};
use super::try_program::python_command;
use super::{command, folder, said, seed, stderr};

#[test]
fn no_result_replaces_an_input_a_plan_or_a_read_only_file() {
    let folder = folder("overwrite");
    fs::copy(of_version_2("no-fault"), folder.join("plan")).expect("a plan");
    fs::copy(seed("basics/race.toml"), folder.join("mine.toml")).expect("a scenario");
    for name in ["app", "locked", "report.json"] {
        fs::write(folder.join(name), r#"{"options": {}}"#).expect("a folder");
    }
    let mut permissions = fs::metadata(folder.join("locked")).expect("a file").permissions();
    permissions.set_readonly(true);
    fs::set_permissions(folder.join("locked"), permissions).expect("ours");
    for (line, file, reason) in [
        ("try --plan plan --out ./plan -- true", "plan", "an input"),
        ("try --out plan -- true", "plan", "a saved plan"),
        ("try --save-plan app -- true", "app", "only a plan"),
        ("try --out app -- sh app", "app", "an input"),
        ("try --out app --setup 'cat <app; true' -- true", "app", "an input"),
        ("try --save-plan locked -- true", "locked", "read-only"),
        ("schema --out locked", "locked", "read-only"),
        ("run mine --out mine.toml", "mine.toml", "an input"),
        ("shrink mine.toml --out mine.toml", "mine.toml", "an input"),
        ("check mine.toml --out mine.toml", "mine.toml", "an input"),
        ("merge . --out report.json", "report.json", "an input"),
    ] {
        let before = fs::read(folder.join(file)).expect("a file");
        let words = shlex::split(line).expect("whole quotes");
        let output = command(&[]).args(words).current_dir(&folder).output().expect("starts");
        assert!(stderr(&output).contains(reason), "{line}: {}", stderr(&output));
        assert_eq!(output.status.code(), Some(2), "{line}");
        assert_eq!(fs::read(folder.join(file)).expect("a file"), before, "{line}");
    }
}

#[test]
fn a_plan_without_its_rounds_is_refused() {
    let file = folder("no-rounds").join("plan.json");
    let text = fs::read(of_version_2("round-pause")).expect("a plan");
    let mut plan: Value = serde_json::from_slice(&text).expect("JSON");
    plan["rounds"]["list"] = Value::Array(Vec::new());
    fs::write(&file, plan.to_string()).expect("a folder");
    let output = tried(&format!("--plan {file:?} -- SELLER work early")).output().expect("starts");
    assert!(stderr(&output).contains("at least one round"), "{}", stderr(&output));
}

#[test]
fn a_plan_has_no_secret_or_address_of_a_path_and_still_replays() {
    let plan = folder("secret-in-plan").join("plan.json");
    let run = |options: String| {
        let variables = [("HOOK_SECRET", "madeup"), ("HOOK_PATH", "/to/madeup/ann@example.com")];
        answer(tried(&format!("{options} HOOK -- SELLER work calls")).envs(variables))
    };
    let failure = run(format!("--faults no-answer --save-plan {plan:?}"));
    assert!(!failure["plan"].to_string().contains("madeup"), "{failure}");
    let text = fs::read_to_string(&plan).expect("a plan");
    assert!(text.contains("POST /to/REDACTED/REDACTED #"), "{text}");
    assert!(!text.contains("madeup") && !text.contains("ann@"), "{text}");
    let again = run(format!("--plan {plan:?}"));
    assert_eq!((&again["level"], &again["digest"]), (&"gets-stuck".into(), &failure["digest"]));
}

const JWT: &str = "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhbm4ifQ.made-up-signature";

/// Tries a copy of a program that has logins in its keys and values, and prints them.
fn assert_no_login_is_kept(program: &str, way: &str, changes: &[(&str, &str)]) {
    let folder = folder(&format!("logins-{program}"));
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/program").join(program);
    let mut text = fs::read_to_string(source).expect("a program");
    for (old, new) in changes {
        assert!(text.contains(old), "{old}");
        text = text.replace(old, &new.replace("JWT", JWT));
    }
    fs::write(
        folder.join(program),
        format!("print('ann%40made-up.org {JWT}', flush=True)\n{text}"),
    )
    .expect("a folder");
    let run = |options: &str| {
        let mut command = python_command(&["try", "--copies=2", "--repeat=1"]);
        let line = format!("{options} --setup 'APP fill' --verify 'APP books' -- APP {way}");
        let words = shlex::split(&line.replace("APP", &format!("python3 -S {program}")));
        let output = command
            .args(words.expect("whole quotes"))
            .current_dir(&folder)
            .output()
            .expect("starts");
        assert_eq!(output.status.code(), Some(1), "{options}: {:?}", said(&output));
        assert!(!stderr(&output).contains("made-up"), "{}", stderr(&output));
    };
    let on = if program == "queuer.py" { "--on zookeeper" } else { "" };
    run(&format!("{on} --faults pause --save-plan plan --format json --out json"));
    run("--plan plan --full --out text");
    run("--plan json --format html --out html");
    for name in ["plan", "json", "text", "html"] {
        let text = fs::read_to_string(folder.join(name)).expect("a file");
        for part in ["made-up", "ann@", "ann%40", "eyJ"] {
            let found = text.find(part).map(|at| String::from_iter(text[at..].chars().take(80)));
            assert_eq!(found, None, "{name}");
        }
        if name != "plan" {
            assert!(text.contains("REDACTED-1"), "{text}");
            #[cfg(unix)]
            {
                use std::os::unix::fs::PermissionsExt as _;
                let mode = fs::metadata(folder.join(name)).expect("a file").permissions().mode();
                assert_eq!(mode & 0o777, 0o600, "{name}");
            }
        }
    }
}

#[test]
fn no_format_has_a_login_that_was_sent_to_redis() {
    let changes = [
        ("\"lock\"", "\"lock:ann@made-up.org\""),
        ("\"left\"", "\"left:bob@made-up.org\""),
        ("time.sleep(0.2)", "time.sleep(0.2); redis('SET', 'user:7', 'JWT' + 'x' * 200)"),
    ];
    assert_no_login_is_kept("seller.py", "work early", &changes);
}

#[test]
fn no_format_has_a_login_that_was_sent_to_zookeeper() {
    let changes = [
        ("b\"/lock", "b\"/lock-of-a-customer-whose-name-is-ann@made-up.org"),
        ("b\"/stock", "b\"/JWT"),
    ];
    assert_no_login_is_kept("queuer.py", "blind", &changes);
}
