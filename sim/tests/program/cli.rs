//! The command line as scripts see it: exit codes, formats, files.

use std::fs;
use std::path::Path;
use std::process::Output;

use fencepost::scenario::Scenario;
use fencepost_report as report;
use serde_json::Value;

use super::{fencepost, folder, json, line, path, seed, stderr, stdout};

fn run(scenario: &Path, more: &[&str]) -> Output {
    fencepost(&[&["run", path(scenario)], more].concat())
}

#[test]
fn a_run_as_expected_exits_with_0_and_any_other_with_1() {
    let expected = run(&seed("basics/paused-holder.toml"), &[]);
    assert_eq!(expected.status.code(), Some(0), "{}", stderr(&expected));

    let text = fs::read_to_string(seed("basics/paused-holder.toml")).expect("readable");
    let (before, _) = text.split_once("[expect]").expect("an expectation");
    let silent = folder("cli/silent").join("paused-holder.toml");
    fs::write(&silent, before).expect("writable");
    assert_eq!(run(&silent, &[]).status.code(), Some(1));
    fs::write(&silent, format!("{before}[expect]\nviolations = [\"oversell\"]\n"))
        .expect("writable");
    assert_eq!(run(&silent, &[]).status.code(), Some(1), "some of the kinds are not all of them");
}

#[test]
fn json_has_the_promised_keys() {
    let output = run(&seed("basics/paused-holder.toml"), &["--format", "json"]);
    let object = json(&output);
    for key in [
        "scenario",
        "seed",
        "digest",
        "simulated_ms",
        "events",
        "messages",
        "stock_initial",
        "stock_remaining",
        "sold",
        "oversold",
        "fenced_off",
        "max_holders",
        "violations",
        "faults",
    ] {
        assert!(object.get(key).is_some(), "no {key} in {object}");
    }
    assert_eq!(object["stock_initial"], 1);
    assert_eq!(object["sold"], 2);
    assert_eq!(object["oversold"], 1);
    assert_eq!(object["max_holders"], 2);
    assert_eq!(object["simulated_ms"], 60_000);
    for violation in object["violations"].as_array().expect("a list") {
        for key in ["kind", "at_ms", "nodes", "detail"] {
            assert!(violation.get(key).is_some(), "no {key} in {violation}");
        }
    }
    let fault = &object["faults"][0];
    assert_eq!(fault["kind"], "pause");
    assert_eq!(fault["target"], "buyer-1");
    assert_eq!(fault["fired"], true);
    assert!(fault["at_ms"].is_u64(), "{fault}");
}

#[test]
fn fencing_sells_exactly_the_stock_under_the_same_seed() {
    for name in ["basics/paused-holder-writes.toml", "basics/paused-holder-reads-and-writes.toml"] {
        let object = json(&run(&seed(name), &["--format", "json"]));
        assert_eq!(object["sold"], 1, "{name}");
        assert_eq!(object["stock_remaining"], 0, "{name}");
        assert_eq!(object["oversold"], 0, "{name}");
        assert_eq!(object["max_holders"], 2, "{name}");
        assert!(object["fenced_off"].as_u64() > Some(0), "{name}");
    }
}

#[test]
fn another_seed_is_another_run_and_the_same_one_is_the_same() {
    let digest = |seed_number: &str| {
        let output = run(&seed("basics/race.toml"), &["--seed", seed_number, "--format", "json"]);
        json(&output)["digest"].as_str().expect("a digest").to_owned()
    };
    assert_eq!(digest("5"), digest("5"));
    assert_ne!(digest("5"), digest("6"));
}

#[test]
fn json_lines_are_one_object_each() {
    let output = run(&seed("basics/paused-holder.toml"), &["--format", "jsonl"]);
    let lines: Vec<Value> = stdout(&output)
        .lines()
        .map(|line| serde_json::from_str(line).expect("an object a line"))
        .collect();
    assert!(lines.len() > 50, "{} lines", lines.len());
    assert!(lines.iter().all(Value::is_object));
}

#[test]
fn each_format_for_others_is_what_the_library_writes() {
    let scenario = Scenario::read(&seed("basics/paused-holder.toml")).expect("a scenario");
    let outcome = scenario.run(scenario.seed).expect("runs");
    let written = |write: &dyn Fn(&mut Vec<u8>) -> std::io::Result<()>| {
        let mut out = Vec::new();
        write(&mut out).expect("writes to memory");
        String::from_utf8(out).expect("UTF-8")
    };
    for (format, expected) in [
        ("trace", report::trace(&scenario, &outcome)),
        ("perfetto", written(&|out| report::perfetto(&scenario, &outcome, out))),
        ("shiviz", written(&|out| report::shiviz(&outcome, out))),
        ("operations", written(&|out| report::operations(&scenario, &outcome, out))),
    ] {
        let output = run(&seed("basics/paused-holder.toml"), &["--format", format]);
        assert_eq!(output.status.code(), Some(0), "{format}: {}", stderr(&output));
        assert!(stdout(&output) == expected, "{format}");
    }
}

#[test]
fn out_writes_the_file_and_leaves_nothing_beside_it() {
    let folder = folder("cli/out");
    let file = folder.join("run.json");
    fs::write(&file, "what was there before").expect("writable");
    let output = run(&seed("basics/race.toml"), &["--format", "json", "--out", path(&file)]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert!(output.stdout.is_empty());
    let written = fs::read_to_string(&file).expect("readable");
    assert!(serde_json::from_str::<Value>(&written).is_ok());
    assert_eq!(fs::read_dir(&folder).expect("readable").count(), 1);
}

#[test]
fn out_to_where_nothing_can_be_written_is_a_failure_of_our_own() {
    let output = run(&seed("basics/race.toml"), &["--out", "/no/such/folder/run.json"]);
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains("/no/such/folder/run.json"), "{}", stderr(&output));
}

#[test]
#[cfg(unix)]
fn out_writes_to_what_is_no_file_and_keeps_links_and_permissions() {
    use std::os::unix::fs::{PermissionsExt as _, symlink};

    let folder = folder("cli/out-special");
    let (target, link) = (folder.join("target.json"), folder.join("link.json"));
    fs::write(&target, "old").expect("writable");
    fs::set_permissions(&target, fs::Permissions::from_mode(0o600)).expect("ours");
    symlink(&target, &link).expect("a link");
    let output = run(&seed("basics/race.toml"), &["--format", "json", "--out", path(&link)]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert!(fs::symlink_metadata(&link).expect("there").is_symlink());
    let written = fs::read_to_string(&target).expect("readable");
    assert!(serde_json::from_str::<Value>(&written).is_ok(), "{written}");
    let mode = fs::metadata(&target).expect("there").permissions().mode();
    assert_eq!(mode & 0o777, 0o600);

    let output = run(&seed("basics/race.toml"), &["--format", "json", "--out", "/dev/stdout"]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert!(json(&output).is_object(), "it went through the device, not over it");
}

#[test]
fn a_runaway_ends_with_the_limit_the_seed_and_the_remedy() {
    let text = fs::read_to_string(seed("basics/paused-holder.toml")).expect("readable");
    let file = folder("cli/runaway").join("runaway.toml");
    fs::write(&file, format!("{text}\n[limits]\nevents = 50\n")).expect("writable");
    let output = run(&file, &["--seed", "7"]);
    assert_eq!(output.status.code(), Some(2));
    for part in ["seed 7", "runaway.toml", "limits.events", "events = 100"] {
        assert!(stderr(&output).contains(part), "no {part} in {}", stderr(&output));
    }
}

#[test]
fn a_deterministic_run_passes_the_check() {
    let output = run(&seed("basics/paused-holder.toml"), &["--check-determinism"]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert!(stderr(&output).contains("agree in all of their"), "{}", stderr(&output));
}

#[test]
fn bad_input_exits_with_2_and_says_where() {
    let folder = folder("cli/bad-input");
    let text = fs::read_to_string(seed("basics/paused-holder.toml")).expect("readable");
    let cases = [
        ("unknown-key", text.replace("stock = 1", "stok = 1"), "stok"),
        ("wrong-type", text.replace("stock = 1", "stock = \"one\""), "stock"),
        ("negative-time", text.replace("\"15s\"", "\"-15s\""), "-15s"),
        ("no-such-node", text.replace("node = \"buyer-1\"", "node = \"buyer-9\""), "buyer-9"),
        ("no-such-recipe", text.replace("\"set-nx\"", "\"set-nxx\""), "set-nxx"),
        ("unfit", text.replace("[backend]\nkind = \"redis\"\n", ""), "set-nx"),
        ("empty", String::new(), "empty"),
    ];
    for (name, content, named) in cases {
        let file = folder.join(format!("{name}.toml"));
        fs::write(&file, &content).expect("writable");
        let output = run(&file, &[]);
        assert_eq!(output.status.code(), Some(2), "{name}: {}", stdout(&output));
        assert!(stderr(&output).contains(&format!("{name}.toml")), "{name}: {}", stderr(&output));
        assert!(stderr(&output).contains(named), "{name}: {}", stderr(&output));
        assert!(!stderr(&output).contains("panicked"), "{name}: {}", stderr(&output));
    }
}

#[test]
fn files_that_are_no_scenarios_exit_with_2() {
    let folder = folder("cli/no-scenario");
    let binary = folder.join("binary.toml");
    fs::write(&binary, b"title = \"\xff\xfe\"\n").expect("writable");
    let huge = folder.join("huge.toml");
    fs::write(&huge, "# nothing\n".repeat(1_000_000)).expect("writable");
    for file in [binary, huge, folder.join("missing.toml"), folder.clone()] {
        let output = run(&file, &[]);
        assert_eq!(output.status.code(), Some(2), "{}", file.display());
        assert!(!stderr(&output).contains("panicked"), "{}", stderr(&output));
        assert!(stderr(&output).len() < 2_000, "{}", stderr(&output));
    }
}

#[test]
fn unknown_arguments_exit_with_2() {
    for arguments in [&["fly"][..], &["run"], &["run", "a.toml", "--format", "xml"]] {
        assert_eq!(fencepost(arguments).status.code(), Some(2), "{arguments:?}");
    }
}

#[test]
fn demo_lists_the_lessons_and_tells_each() {
    let list = fencepost(&["demo"]);
    assert_eq!(list.status.code(), Some(0));
    let names: Vec<&str> = fencepost_lessons::lessons::all().map(|lesson| lesson.name).collect();
    for name in names {
        assert!(stdout(&list).contains(name), "{name}");
        let told = fencepost(&["demo", name]);
        assert_eq!(told.status.code(), Some(0), "{name}: {}", stderr(&told));
        // An address is not broken.
        for line in stdout(&told).lines().filter(|line| !line.contains("://")) {
            assert!(line.chars().count() <= 100, "{name}: {line}");
        }
    }
    let unknown = fencepost(&["demo", "nonsense"]);
    assert_eq!(unknown.status.code(), Some(2));
    assert!(stderr(&unknown).contains("paused-holder"), "{}", stderr(&unknown));
}

#[test]
fn the_lessons_are_written_as_a_site_whose_links_and_commands_lead_somewhere() {
    let folder = folder("cli/site").join("pages");
    let written = fencepost(&["demo", "--out", path(&folder)]);
    assert_eq!(written.status.code(), Some(0), "{}", stderr(&written));
    let index = fs::read_to_string(folder.join("index.html")).unwrap();
    let links = |page: &str| -> Vec<String> {
        let targets = page.split("href=\"").skip(1).filter_map(|rest| rest.split('"').next());
        targets
            .filter(|target| !["http", "#", "data:"].iter().any(|it| target.starts_with(it)))
            .map(str::to_owned)
            .collect()
    };
    assert_eq!(
        links(&index).len(),
        fencepost_lessons::lessons::all().count() + 6,
        "and \"Start here\", and the slides"
    );
    assert!(links(&index).iter().all(|link| folder.join(link).is_file()));
    for lesson in fencepost_lessons::lessons::all() {
        let page = fs::read_to_string(folder.join(format!("{}.html", lesson.name))).unwrap();
        for link in links(&page) {
            assert!(folder.join(&link).is_file(), "{}: {link}", lesson.name);
        }
        for step in lesson.steps {
            let file = folder.join("seeds").join(step.file);
            assert_eq!(fs::read_to_string(file).unwrap(), step.toml);
        }
    }
}

#[test]
fn the_first_lesson_fits_80_lines_and_full_prints_the_rest() {
    let [short, full] = [&["demo", "paused-holder"][..], &["demo", "paused-holder", "--full"]]
        .map(|arguments| stdout(&fencepost(arguments)).to_string());
    assert!(short.lines().count() <= 80, "{short}");
    assert_eq!(short.find("token"), short.find("token is a number"));
    assert!([&short, &full].iter().all(|it| it.contains("AND token <= :token;")));
    assert!(full.contains("VIOLATION two-holders") && full.contains("store refuses a write"));
    assert_eq!(full.matches("buyer-1 reads that 1 is left").count(), 3);
    assert!(full.contains("Kleppmann") && short.contains("fencepost demo paused-holder --full"));
}

#[test]
fn demo_tells_each_step_of_the_lab_and_only_full_has_the_log_of_the_servers() {
    use fencepost_report::html::drawing::Picture;

    let told = stdout(&fencepost(&["demo", "failover"])).to_string();
    insta::assert_snapshot!(told);
    let told = Vec::from_iter(told.replace(['↯', '✖', '✔'], "").split_whitespace()).join(" ");
    let mut rest = told.as_str();
    for run in fencepost_lessons::lessons::find("failover").unwrap().steps {
        let run = fencepost_lessons::gallery::Told::of(run).unwrap();
        let steps = Picture::of(&run.outcome, run.scenario.fencing()).steps;
        // Only the picture has to show each holder.
        let steps = steps.iter().filter(|it| it.topic.is_none_or(|topic| topic.0 != "later"));
        for step in steps.map(|it| format!("{} {}", it.at, it.text)) {
            // A picture has a bar for a third holder, and the text names it.
            let with_holder = format!("{}, while ", step.trim_end_matches('.'));
            let found = rest.split_once(&step).or_else(|| rest.split_once(&with_holder));
            rest = found.unwrap_or_else(|| panic!("{step}\n{told}")).1;
        }
    }
    assert!(!told.contains("+odown"), "{told}");
    assert!(stdout(&fencepost(&["demo", "failover", "--full"])).contains("+odown"));
}

#[test]
#[cfg(target_os = "linux")]
fn on_a_terminal_demo_waits_for_enter_between_two_runs() {
    let reader = "
import os, pty, select, subprocess, sys
own, other = pty.openpty()
demo = subprocess.Popen([sys.argv[1], 'demo', 'race'], stdin=other, stdout=other)
os.close(other)
def until(words, seen=b''):
    return seen if words in seen else until(words, seen + os.read(own, 9999))
assert b'2 of 2' not in until(b'for the next run. ') and not select.select([own], [], [], 0.2)[0]
os.write(own, b'\\n')
assert b'2 of 2' in until(b'fencepost lab race') and demo.wait() == 0";
    let mut python = std::process::Command::new("python3");
    assert!(
        python.args(["-c", reader, env!("CARGO_BIN_EXE_fencepost")]).status().unwrap().success()
    );
}

#[test]
fn one_lesson_alone_can_be_written() {
    let folder = folder("cli/lesson").join("pages");
    let written = fencepost(&["demo", "race", "--out", path(&folder)]);
    assert_eq!(written.status.code(), Some(0), "{}", stderr(&written));
    assert!(folder.join("race.html").is_file() && !folder.join("jvm.html").exists());
}

#[test]
fn a_run_is_written_as_a_page_with_the_command_that_replays_it() {
    let page = fencepost(&["run", "seeds/basics/race.toml", "--format", "html"]);
    assert_eq!(page.status.code(), Some(0), "{}", stderr(&page));
    let page = stdout(&page);
    assert!(page.starts_with("<!DOCTYPE html>") && page.ends_with("</html>"));
    assert!(page.contains("fencepost run seeds/basics/race.toml --seed"));
}

#[test]
fn a_file_that_is_named_as_an_image_gets_one() {
    let file = folder("image").join("run.SVG");
    super::with_file("run paused-holder --out FILE", path(&file));
    assert!(fs::read_to_string(file).expect("a file").contains("<svg"));
}

#[test]
fn a_folder_keeps_the_files_that_fencepost_has_not_written() {
    for (command, file) in [(&["demo", "race"][..], "seeds/race.toml"), (&["man"], "fencepost.1")] {
        let folder = folder(&format!("cli/own-files-{}", command[0]));
        let write = || fencepost(&[command, &["--out", path(&folder)]].concat());
        assert!(write().status.success() && write().status.success());
        let ours = fs::read(folder.join(file)).unwrap();

        fs::write(folder.join(file), "other").unwrap();
        let refused = write();
        assert_eq!(refused.status.code(), Some(2));
        assert!(stderr(&refused).contains("nothing is written"), "{}", stderr(&refused));
        assert_eq!(fs::read(folder.join(file)).unwrap(), b"other");

        // Another release has written that text.
        let hash = xxhash_rust::xxh3::xxh3_128(b"other");
        fs::write(folder.join(".fencepost-files"), format!("{hash:032x} {file}\r\n")).unwrap();
        let is_scenario = file.ends_with(".toml");
        assert_eq!(write().status.success(), !is_scenario);
        assert_eq!(fs::read(folder.join(file)).unwrap() == ours, !is_scenario);
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_stream_that_goes_to_a_log_keeps_the_log() {
    let folder = folder("cli/streams");
    let report = stdout(&fencepost(&["run", "race"])).to_string();
    for (stream, number) in [("/dev/stdout", 1), ("/dev/stderr", 2), ("/dev/fd/3", 3)] {
        let script = format!(
            "echo before > log; ( \"$0\" run race --out {stream}; echo after >&{number} ) {number}>> log"
        );
        let mut shell = std::process::Command::new("sh");
        shell.args(["-c", &script, env!("CARGO_BIN_EXE_fencepost")]).current_dir(&folder);
        assert!(shell.output().unwrap().status.success());
        assert_eq!(
            fs::read_to_string(folder.join("log")).unwrap(),
            format!("before\n{report}after\n")
        );
    }
}

#[test]
fn the_lines_that_scripts_read_are_the_same_under_the_steps_and_under_the_timeline() {
    let run = |more: &[&str]| {
        stdout(&fencepost(&[&["run", "redlock-clock-jump"], more].concat())).to_string()
    };
    let (steps, timeline) = (run(&[]), run(&["--full"]));
    assert_eq!(timeline, run(&["--format", "text"]));
    for label in ["result ", "level ", "books ", "holders ", "unjudged ", "digest ", "replay "] {
        let [one, other] =
            [&steps, &timeline].map(|it| it.lines().rfind(|it| it.starts_with(label)).unwrap());
        assert_eq!(one, other);
    }
    assert!(steps.contains("fix       fencepost run redlock-clock-jump-store-token\n"), "{steps}");
    assert!(!run(&["--set", "lock.ttl=9s"]).contains("fix       "));
    assert_eq!(fencepost(&["run", "race", "--full", "--format", "json"]).status.code(), Some(2));
}

#[test]
fn a_run_names_no_fix_of_the_corpus_that_adds_a_token_which_can_repeat() {
    let has_fix =
        |name: &str| stdout(&line(&format!("run {name}"))).contains("\nfix       fencepost run");
    assert!(!has_fix("mysql-failover"));
    // This fix keeps the token that its failure has.
    assert!(has_fix("retried-order") && has_fix("zookeeper-paused-holder"));
}
