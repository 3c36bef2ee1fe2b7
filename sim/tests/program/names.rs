//! The program alone: scenarios by name, a first scenario, completions and manual pages, from a folder without a checkout.

use std::fs;
use std::path::Path;

use fencepost::check::Assumed;
use fencepost::scenario::Scenario;
use fencepost_scenario::corpus;

use super::{command, folder, path, stderr, stdout};

fn fencepost(folder: &Path, arguments: &[&str]) -> (Option<i32>, String, String) {
    let run = command(arguments).current_dir(folder).output().expect("starts");
    (run.status.code(), stdout(&run).to_owned(), stderr(&run).to_owned())
}

#[test]
fn scenarios_are_listed_shown_written_and_run_by_name() {
    let empty = folder("names/by-name");
    let (code, listed, _) = fencepost(&empty, &["scenarios"]);
    assert_eq!(code, Some(0));
    assert!(listed.contains("\n  paused-holder ") && listed.contains("\n  sentinel "), "{listed}");
    let (_, shown, _) = fencepost(&empty, &["scenarios", "paused-holder"]);
    assert!(shown.contains("[[faults]]"), "{shown}");
    fencepost(&empty, &["scenarios", "paused-holder", "--out", "mine.toml"]);
    assert_eq!(fs::read_to_string(empty.join("mine.toml")).expect("written"), shown);
    for name in ["paused-holder", "paused-holder.toml", "seeds/paused-holder.toml", "mine"] {
        let (code, run, error) = fencepost(&empty, &["run", name]);
        assert_eq!(code, Some(0), "{name}: {error}");
        assert!(run.contains(&format!("fencepost run {name} --seed")), "{name}: {run}");
    }
    let (code, hunt, error) = fencepost(&empty, &["hunt", "sentinel", "--seeds", "0..3"]);
    assert!(matches!(code, Some(0 | 1)) && hunt.contains("Sentinels"), "{hunt}{error}");
}

#[test]
fn a_group_is_listed_with_each_cure_below_its_failure() {
    let empty = folder("names/groups");
    let (_, all, _) = fencepost(&empty, &["scenarios"]);
    for known in corpus::scenarios().iter().chain(corpus::hunts()) {
        let heading = format!("{}/\n", known.group);
        let group = all.split("\n\n").find(|group| group.starts_with(&heading)).expect("a group");
        assert!(group.contains(&format!("  {} ", known.name)), "{}: {group}", known.name);
    }
    for name in ["redis/sentinel", "sentinel/", "./seeds/redis/sentinel/", "redis"] {
        let (code, listed, error) = fencepost(&empty, &["scenarios", name]);
        assert_eq!(code, Some(0), "{name}: {error}");
        let mut from = listed.lines().skip_while(|it| !it.starts_with("  sentinel-lost-lock "));
        let cure = from.nth(1).unwrap_or_default();
        assert!(cure.starts_with("    sentinel-lost-lock-store-token "), "{name}: {listed}");
        let cure = from.next().unwrap_or_default();
        assert!(cure.starts_with("    sentinel-lost-lock-wait "), "{name}: {listed}");
        assert!(!listed.contains("basics/"), "{name}: {listed}");
        assert_eq!(listed.contains("redis/redlock/"), name == "redis", "{name}: {listed}");
    }
    let (_, hunt, hint) = fencepost(&empty, &["scenarios", "zookeeper"]);
    assert!(hunt.contains("[random_faults]") && hint.contains("zookeeper/"), "{hunt}{hint}");
    assert_eq!(fencepost(&empty, &["scenarios", "redis", "--out", "all.toml"]).0, Some(2));
    assert_eq!(fencepost(&empty, &["scenarios", "nothing/"]).0, Some(2));
}

#[test]
fn the_path_of_a_scenario_in_the_corpus_works_with_and_without_a_checkout() {
    let checkout = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the checkout");
    let empty = folder("names/paths");
    let race = corpus::find("race").expect("known");
    let absolute = checkout.join("seeds/basics/race.toml");
    for here in [checkout, &empty] {
        let relative = ["seeds/basics/race.toml", "./seeds/basics/race.toml", "seeds/basics/race"];
        for name in relative.into_iter().chain([path(&absolute)]) {
            let (_, text, error) = fencepost(here, &["scenarios", name]);
            assert_eq!(text, race.toml, "{name} in {}: {error}", here.display());
        }
        // `clocks` is a task, and `race` is in another folder.
        for name in ["seeds/nothing.toml", "seeds/clocks.toml", "seeds/jobs/race.toml"] {
            let (code, _, error) = fencepost(here, &["run", name]);
            assert!(code == Some(2) && error.contains("no such file"), "{name}: {error}");
        }
    }
}

#[test]
fn a_missing_file_in_a_users_own_seeds_stays_missing() {
    let here = folder("names/own-seeds");
    fs::create_dir_all(here.join("seeds/basics")).expect("a folder");
    fs::write(here.join("seeds/README.md"), "# Our seeds\n").expect("writable");
    fs::write(here.join("seeds/basics/race.toml"), "title = 'Mine'\nlock.recipe = 'none'\n")
        .expect("writable");
    let absolute = here.join("seeds/race.toml");
    assert!(Scenario::read(&absolute).is_err());
    for name in ["seeds/race.toml", "./seeds/race.toml", "basics/race.toml", path(&absolute)] {
        let (code, _, error) = fencepost(&here, &["run", name]);
        assert!(code == Some(2) && error.contains("did you mean `race`"), "{name}: {error}");
    }
}

#[test]
fn a_file_of_the_name_comes_first_and_a_folder_does_not() {
    let here = folder("names/first");
    fs::write(here.join("race"), "title = 'Mine'\nlock.recipe = 'conditional-update'\n")
        .expect("writable");
    assert!(fencepost(&here, &["run", "race"]).1.starts_with("Mine"));
    fs::write(here.join("late-write.toml"), "title = 'Late'\nlock.recipe = 'none'\n")
        .expect("writable");
    assert!(fencepost(&here, &["run", "late-write"]).1.starts_with("Late"));
    fs::create_dir(here.join("sentinel")).expect("a folder");
    assert!(matches!(fencepost(&here, &["hunt", "sentinel", "--seeds", "0..2"]).0, Some(0 | 1)));
}

#[test]
fn a_name_that_is_neither_gives_the_one_that_was_meant() {
    let (code, _, error) = fencepost(&folder("names/neither"), &["run", "pausd-holder"]);
    assert_eq!(code, Some(2));
    for said in ["no such file", "did you mean `paused-holder`", "fencepost scenarios"] {
        assert!(error.contains(said), "no {said:?} in {error}");
    }
}

#[test]
fn a_first_scenario_is_written_once_and_hunts() {
    let here = folder("names/new");
    let new = ["new", "first.toml", "--lock", "set-nx", "--on", "sentinel"];
    let (code, said, error) = fencepost(&here, &new);
    assert_eq!(code, Some(0), "{error}");
    assert!(said.contains("fencepost hunt first.toml"), "{said}");
    let text = fs::read_to_string(here.join("first.toml")).expect("written");
    assert!(
        text.contains("kind = \"redis-sentinel\"") && text.contains("[random_faults]"),
        "{text}"
    );
    assert!(matches!(fencepost(&here, &["hunt", "first.toml", "--seeds", "0..5"]).0, Some(0 | 1)));
    assert_eq!(fencepost(&here, &new).0, Some(2), "nothing is written over");
    assert_eq!(fs::read_to_string(here.join("first.toml")).expect("still there"), text);
    let (code, _, error) =
        fencepost(&here, &["new", "b.toml", "--lock", "redlock", "--on", "zookeeper"]);
    assert_eq!(code, Some(2));
    assert!(error.contains("`redlock` locks on: redis-independent"), "{error}");
}

#[test]
fn the_servers_alone_lead_to_their_locks() {
    let here = folder("names/servers-alone");
    for (on, lock) in [
        ("redis", "set-nx"),
        ("sentinel", "set-nx"),
        ("cluster", "set-nx"),
        ("redlock", "redlock"),
        ("zk", "zookeeper"),
        ("postgres", "pg-advisory"),
        ("etcd", "etcd-mutex"),
    ] {
        let file = format!("on-{on}.toml");
        let (code, _, error) = fencepost(&here, &["new", &file, "--on", on]);
        assert_eq!(code, Some(0), "{error}");
        let text = fs::read_to_string(here.join(file)).expect("written");
        assert!(text.contains(&format!("\nrecipe = \"{lock}\"")), "{text}");
    }
    let (_, listed, _) = fencepost(&here, &["check", "--on", "redlock"]);
    assert!(listed.contains("  redsync ") && !listed.contains("curator"), "{listed}");
    let (_, _, error) = fencepost(&here, &["hunt", "zk"]);
    assert!(error.contains("did you mean `zookeeper`?"), "{error}");
    if cfg!(target_os = "linux") {
        let (_, _, error) = fencepost(&here, &["try", "--release", "zookeeper-3.9", "--", "true"]);
        assert!(error.contains("needs the servers `zookeeper`"), "{error}");
    }
}

#[test]
fn shells_and_man_know_every_command() {
    let here = folder("names/shells");
    for shell in ["bash", "zsh", "fish", "powershell"] {
        let (code, script, error) = fencepost(&here, &["completions", shell]);
        assert_eq!(code, Some(0), "{error}");
        assert!(
            script.contains("counterfactual") && script.contains("check-determinism"),
            "{shell}"
        );
    }
    let (_, page, _) = fencepost(&here, &["man"]);
    assert!(page.contains(".TH fencepost 1") && page.contains("counterfactual"), "{page}");
    assert!(fencepost(&here, &["man", "hunt"]).1.contains("stop\\-at\\-first"));
    assert_eq!(fencepost(&here, &["man", "hnt"]).0, Some(2));
    assert_eq!(fencepost(&here, &["man", "--out", "pages"]).0, Some(0));
    assert!(here.join("pages/fencepost-hunt.1").is_file());
}

#[test]
fn check_takes_a_list_with_commas_and_the_options_of_a_pool() {
    let both = super::line("check redisson,etcd --about");
    assert!(stderr(&both).contains("there are 2"), "{}", stderr(&both));
    let pool =
        super::line("check shedlock --set connectionTimeout=5000 --set autoCommit=true --about");
    let (out, error) = super::said(&pool);
    assert!(format!("{out}{error}").contains("the model's key `auto_commit`"), "{out}{error}");
}

#[test]
fn words_find_scenarios_by_their_texts_and_by_their_faults() {
    let empty = folder("names/search");
    let (code, listed, error) = fencepost(&empty, &["scenarios", "consul", "GC pause"]);
    assert_eq!(code, Some(0), "{error}");
    let has = |name| listed.contains(&format!("  {name} "));
    assert!(has("consul-paused-holder") && !has("paused-holder"), "{listed}");
    for (words, reasons) in [
        (
            &["split", "pea"][..],
            &["no scenario matches `split pea`", "have matches: `split`\n"][..],
        ),
        (&["paused-holdr"], &["did you mean `paused-holder`?"]),
        (&["failover", "--out", "mine.toml"], &["`failover` is no scenario"]),
    ] {
        let (code, _, error) = fencepost(&empty, &[&["scenarios"], words].concat());
        assert!(
            code == Some(2) && reasons.iter().all(|it| error.contains(it)),
            "{words:?}: {error}"
        );
    }
}

#[test]
fn another_name_of_a_fault_or_a_backend_gives_the_same_result() {
    let empty = folder("names/other-names");
    for (line, name, other) in [
        ("run restart-without-persistence --format jsonl --set faults.1.kind=", "crash", "restart"),
        ("run redlock-drift --format jsonl --set backend.kind=", "redis-independent", "redlock"),
        ("run single-redis --format jsonl --set random_faults.kinds=", "crash", "server-killed"),
        ("exhaust race --max-faults 0 --kinds ", "drop-connection", "connection-reset"),
        ("compare --cell set-nx:", "drop-connection", "Connection_Reset"),
        ("check redsync --about --on ", "independent", "redlock"),
    ] {
        let [expected, given] = [name, other].map(|name| {
            let line = format!("{line}{name}");
            let (code, result, error) = fencepost(&empty, &Vec::from_iter(line.split(' ')));
            assert!(matches!(code, Some(0 | 1)) && !result.is_empty(), "{line}: {error}");
            result
        });
        assert_eq!(given, expected, "{line}{other}");
    }
    let assumed = |text: &str| text.parse::<Assumed>().expect("limits");
    assert_eq!(
        assumed("gc-pause=1s,network-partition=2s,clock-jump=3s,restart=never"),
        assumed("pause=1s,cut=2s,clock=3s,server-killed=never")
    );
}

#[test]
fn servers_mean_the_same_after_on_and_after_an_at_sign() {
    let here = folder("names/servers");
    for (servers, code, said) in [
        ("valkey", 0, "valkey-9"),
        ("ElastiCache", 2, "`@sentinel --set"),
        ("memorydb", 2, "aof-always"),
        ("kubernetes", 2, "client-go"),
        ("nowhere", 2, "redis-sentinel"),
    ] {
        let on = fencepost(&here, &["check", "redisson", "--about", "--on", servers]);
        assert_eq!(on, fencepost(&here, &["check", &format!("redisson@{servers}"), "--about"]));
        assert_eq!(on.0, Some(code), "{on:?}");
        assert!(on.1.contains(said) || on.2.contains(said), "{on:?}");
    }
    let (code, about, _) = fencepost(&here, &["check", "kubernetes", "--about"]);
    assert!(code == Some(0) && about.contains("client-go"), "{about}");
}

#[test]
fn a_file_without_a_title_keeps_its_name_under_other_settings() {
    let here = folder("names/untitled");
    fs::write(here.join("sale.toml"), "lock.recipe = 'none'").expect("writable");
    for set in [&[][..], &["--set", "shop.stock=3"]] {
        let run = [&["run", "./sale.toml", "--format", "json"], set].concat();
        let (_, report, error) = fencepost(&here, &run);
        let report: serde_json::Value = serde_json::from_str(&report).expect(&error);
        assert_eq!(report["scenario"], "sale");
    }
}

#[test]
fn the_advice_for_a_plain_client_keeps_its_servers() {
    let empty = folder("names/plain-client");
    for typed in [&["check", "lettuce@sentinel"][..], &["check", "lettuce", "--on", "sentinel"]] {
        let (_, _, error) = fencepost(&empty, typed);
        assert!(error.contains("set-nx@redis-sentinel`"), "{error}");
    }
}
