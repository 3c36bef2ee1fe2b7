//! No setting is ignored in silence: warnings, `--set`, and what the commands accept.

use std::process::Stdio;

use fencepost::scenario::{Recipe, Scenario};

use super::{command, fencepost, folder, input, json, line, path, stderr, stdout, with_file};

const WARNING: &str = "check_role: has no effect without Sentinels";

#[test]
fn every_command_has_the_warnings() {
    let file = folder("warnings").join("sale.toml");
    let text =
        stdout(&line("scenarios paused-holder")).replace("[lock]", "[lock]\ncheck_role = true");
    std::fs::write(&file, text).unwrap();
    for command in [
        "run FILE",
        "hunt FILE --seeds 1",
        "exhaust FILE --max-faults 0",
        "counterfactual FILE --set lock.ttl=5s",
        "likelihood FILE --points 2 --continuations 1",
    ] {
        let page = with_file(command, path(&file));
        assert!(stdout(&page).contains(&format!("\nwarning   {WARNING}\n")), "{}", stdout(&page));
        let object = json(&with_file(&format!("{command} --format json"), path(&file)));
        assert_eq!(object["warnings"], serde_json::json!([WARNING]), "{command}");
    }
    // The scenario has another backend, so `serve` ends before it binds a socket.
    for command in [
        "run FILE --format trace",
        "shrink FILE --kind deadlock",
        "serve zookeeper --scenario FILE",
    ] {
        let output = with_file(command, path(&file));
        assert!(stderr(&output).starts_with(&format!("warning: {WARNING}\n")), "{command}");
    }
}

fn scenario(recipe: &Recipe, keys: &str) -> Result<Scenario, String> {
    let backend = recipe.backends()[0].as_str();
    let text = format!(
        "title = 'x'\nbackend.kind = '{backend}'\nlock.recipe = '{}'\n{keys}",
        recipe.as_str()
    );
    Scenario::from_toml("x.toml", &text).map_err(|invalid| invalid.to_string())
}

#[test]
fn a_key_without_an_effect_has_a_warning() {
    let cases = [
        ("set-nx", "lock.wait_timeout = '7ms'", Some("wait_timeout")),
        ("set-nx-renewed", "lock.wait_timeout = '7ms'", Some("wait_timeout")),
        ("redlock", "lock.extend_before = '1s'", Some("extend_before")),
        ("redlock", "lock.extend_before = '1s'\nlock.extend = true", None),
        ("redisson-multi", "lock.lease_unit = 'seconds'", Some("lease_unit")),
        ("redisson-multi", "lock.lease_unit = 'seconds'\nlock.lease = '5s'", None),
        ("leader-latch", "shop.readers = 1", Some("readers")),
        ("leader-selector", "shop.readers = 1", Some("readers")),
        ("kubernetes-lease", "shop.readers = 1", Some("readers")),
        ("none", "shop.without_lock = 'goes-on'", Some("without_lock")),
        ("conditional-update", "shop.without_lock = 'goes-on'", Some("without_lock")),
        ("quartz", "shop.without_lock = 'goes-on'", Some("without_lock")),
        ("shedlock", "shop.without_lock = 'goes-on'", None),
        ("curator", "lock.session_timeout = '1s'", Some("session_timeout")),
        ("curator", "lock.session_timeout = '30s'", None),
    ];
    for (recipe, keys, key) in cases {
        let warnings =
            scenario(&Recipe::named(recipe).unwrap(), keys).unwrap().misplaced_settings();
        let keys_named: Vec<&str> = warnings.iter().filter_map(|it| it.split(':').next()).collect();
        assert_eq!(keys_named, Vec::from_iter(key), "{recipe}: {keys}");
    }
}

#[test]
fn reports_name_the_session_that_zookeeper_grants() {
    let file = input("zookeeper-session-cap");
    let run = with_file("run FILE", &file);
    assert!(stdout(&run).contains("lease 40s (asked for 180s)"), "{}", stdout(&run));
    assert_eq!(run.status.code(), Some(0));
    let hunt = json(&with_file("hunt FILE --seeds 1 --format json", &file));
    assert_eq!(hunt["warnings"][0], "session_timeout: the servers grant 40s, not 180s");
}

#[test]
fn a_time_limit_of_zero_asks_once_or_is_refused() {
    let mut accepted = Vec::new();
    for recipe in Recipe::list().iter().filter(|recipe| recipe.waits()) {
        match scenario(recipe, "lock.try_for = '0s'\nduration = '20s'") {
            Ok(scenario) => {
                assert!(scenario.run(0).unwrap().verdict.books.sold > 0, "{}", recipe.as_str());
                accepted.push(recipe.as_str());
            }
            Err(said) => assert!(said.contains("would give up before any answer"), "{said}"),
        }
    }
    assert!(
        ["redisson", "redis-py", "curator"].iter().all(|it| accepted.contains(it)),
        "{accepted:?}"
    );
}

#[test]
fn the_replay_line_of_a_hunt_has_its_settings_and_gives_its_run() {
    let title = "title=it's a sale";
    let hunt = fencepost(&[
        "hunt",
        "paused-holder",
        "--seeds",
        "2..3",
        "--set",
        "shop.fencing=writes",
        "--set",
        title,
    ]);
    let replay =
        stdout(&hunt).lines().find_map(|line| line.strip_prefix("replay    fencepost ")).unwrap();
    let words = shlex::split(replay).unwrap();
    assert_eq!(words[2..6], ["--set", "shop.fencing=writes", "--set", title]);
    let run = command(&[]).args(words).output().unwrap();
    assert!(
        stdout(&run).starts_with("it's a sale\n") && stdout(&run).contains("fencing on writes")
    );
    assert!(stdout(&run).contains(replay.split("  #").next().unwrap()), "{}", stdout(&run));
}

#[test]
fn a_wrong_setting_is_refused() {
    for (set, words) in
        [("shop.fencin=writes", "fencing"), ("seed=3", "--seed"), ("faults.7.for=1s", "no item 7")]
    {
        let run = line(&format!("run paused-holder --set {set}"));
        assert_eq!(run.status.code(), Some(2));
        assert!(stderr(&run).contains(words), "{}", stderr(&run));
    }
}

#[test]
fn a_number_of_seeds_means_the_first_ones() {
    assert_eq!(json(&line("hunt race --seeds 20 --format json"))["range"], "0..20");
}

#[test]
fn a_file_that_is_named_like_a_page_gets_no_scenario() {
    let page = folder("no-toml-in-pages").join("x.HTML");
    for command in [
        "new FILE",
        "scenarios race --out FILE",
        "shrink race --out FILE",
        "counterfactual race --set shop.stock=2 --out FILE",
        "compare --cell none:calm --out FILE",
        "check redis-py --out FILE",
    ] {
        let output = with_file(command, path(&page));
        assert_eq!((output.status.code(), page.exists()), (Some(2), false), "{command}");
        assert!(stderr(&output).contains("not a page"), "{}", stderr(&output));
    }
    with_file("run conditional-update --out FILE", path(&page));
    assert!(std::fs::read_to_string(page).unwrap().starts_with("<!DOCTYPE html>"));
}

#[test]
fn closed_pipes_do_not_change_the_exit_code() {
    let file = folder("closed-pipes").join("new.toml");
    let cases: [(&[&str], i32); 4] = [
        (&["new", path(&file)], 0),
        (&["check", "nolock"], 2),
        (&["shrink", "race"], 0),
        (&["run", "race"], 0),
    ];
    for (arguments, code) in cases {
        let closed = || Stdio::from(std::io::pipe().unwrap().1);
        let mut command = command(arguments);
        let status =
            command.env("RUST_LOG", "fencepost=debug").stdout(closed()).stderr(closed()).status();
        assert_eq!(status.unwrap().code(), Some(code), "{arguments:?}");
    }
}

/// With a list in place of a set, the partition takes many minutes here.
#[test]
fn a_run_with_a_thousand_buyers_reaches_its_limit() {
    let run = with_file("run FILE", &input("thousand-buyers"));
    assert!(stderr(&run).contains("the run reached limits.events"), "{}", stderr(&run));
}

#[test]
fn the_help_has_groups_and_check_lists_each_language_once() {
    let headings = |text: &str| -> Vec<String> {
        let is_heading = |line: &&str| line.len() < 16 && line.starts_with(char::is_alphabetic);
        text.lines().filter(is_heading).map(str::to_owned).collect()
    };
    let help = headings(stdout(&line("--help")));
    assert!(
        help.windows(4).any(|it| it == ["Main commands:", "Scenarios:", "Investigate:", "Other:"]),
        "{help:?}"
    );
    let languages = headings(stdout(&line("check")));
    assert!(
        languages.len() > 4
            && languages.iter().all(|one| languages.iter().filter(|it| *it == one).count() == 1)
    );
}
