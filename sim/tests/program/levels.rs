//! The levels of results, and `--accept`.

use std::process::Output;

use fencepost::judge::ViolationKind::TokenRegression;
use fencepost::scenario::Scenario;
use fencepost::{corpus, report};
use fencepost_explore::compare;

use super::{folder, input, json, line, path, stdout, with_file};

const FENCED: &str = "paused-holder --set shop.fencing=reads-and-writes";

/// The level and the exit code.
fn result(output: &Output) -> (String, i32) {
    (
        json(output)["level"].as_str().expect("a level").to_owned(),
        output.status.code().expect("an exit code"),
    )
}

#[test]
fn a_run_and_a_hunt_have_the_level_of_their_worst_violation() {
    let calm = "paused-holder --set faults.1.for=1s --set expect.violations=[]";
    let stuck = "setnx-expire-crash";
    let cases = [
        ("paused-holder", "loses-data", 0),
        (FENCED, "overlaps", 1),
        (calm, "holds", 0),
        (stuck, "gets-stuck", 0),
    ];
    for (scenario, level, code) in cases {
        for command in ["run", "hunt --seeds 4"] {
            let output = line(&format!("{command} {scenario} --format json"));
            assert_eq!(result(&output), (level.to_owned(), code), "{command} {scenario}");
            let page = line(&format!("{command} {scenario}"));
            assert!(stdout(&page).contains(&format!("\nlevel     {level}\n")), "{}", stdout(&page));
        }
    }
}

#[test]
fn the_verdict_on_a_fenced_overlap_begins_with_the_good_news() {
    let news = "no data was lost, and the store fenced off ";
    for (command, start) in
        [("run", ""), ("hunt --seeds 4", ""), ("counterfactual", "with the change, ")]
    {
        let page = line(&format!("{command} {FENCED}"));
        assert!(stdout(&page).contains(&format!("\nresult    {start}{news}")), "{}", stdout(&page));
    }
    let in_redis = line(&format!("hunt --seeds 4 {FENCED} --set lock.stock_in=redis"));
    assert!(stdout(&in_redis).contains(", and Redis fenced off "), "{}", stdout(&in_redis));
    assert!(!stdout(&line("run paused-holder")).contains("no data was lost"));
    let object = json(&line(&format!("counterfactual {FENCED} --format json")));
    let levels = [&object["as_is"]["level"], &object["changed"]["level"], &object["level"]];
    assert_eq!(levels, ["loses-data", "overlaps", "overlaps"]);
}

#[test]
fn lost_data_is_red_even_if_it_is_expected_and_an_overlap_is_amber() {
    for (name, colour) in [("paused-holder", "31"), ("paused-holder-reads-and-writes", "33")] {
        let scenario = Scenario::from_toml(name, corpus::find(name).unwrap().toml).unwrap();
        let outcome = scenario.run(scenario.seed).unwrap();
        let (options, mut page) =
            (report::TextOptions { colour: true, ..Default::default() }, String::new());
        report::write_text(&scenario, &outcome, &options, &mut page).unwrap();
        assert!(page.contains(&format!("result    \u{1b}[1m\u{1b}[{colour}m")), "{page}");
    }
}

#[test]
fn what_could_not_have_shown_a_failure_is_not_judged_and_exits_with_4() {
    let clean = "paused-holder --set expect.violations=[] --set";
    let delay = r#"faults=[{kind="delay",between=["store"],by="1ms",at="0s"}]"#;
    let unfired = r#"faults=[{kind="delay",between=["redis"],by="1ms",at="0s"},{kind="crash",node="holder",at="50s"}]"#;
    let cases = [
        ("FILE".to_owned(), "nothing-sold", "nothing was sold"),
        (
            format!("FILE --set shop.fencing=off --set lock.ttl=2m --set {delay}"),
            "no-lease-could-end",
            "no lease could end",
        ),
        (format!("{clean} faults.1.when.nth=99"), "no-fault-fired", "fault"),
        (format!("{clean} {unfired}"), "fault-never-fired", "never fired"),
    ];
    for (scenario, reason, words) in cases {
        for command in ["run", "hunt --seeds 2"] {
            let command = format!("{command} {scenario} --set duration=60s");
            let output = with_file(&format!("{command} --format json"), &input("no-token"));
            assert_eq!(result(&output), ("not-judged".to_owned(), 4), "{command}");
            assert_eq!(json(&output)["untested"], reason, "{command}");
            let page = with_file(&command, &input("no-token"));
            let verdict = stdout(&page).lines().find(|line| line.starts_with("result ")).unwrap();
            assert!(verdict.contains(words), "{verdict}");
        }
    }
}

#[test]
fn a_hunt_accepts_overlaps_and_nothing_worse() {
    let hunt = |scenario: &str| line(&format!("hunt {scenario} --seeds 4 --accept overlaps"));
    let accepted = hunt(FENCED);
    assert_eq!(accepted.status.code(), Some(0));
    let refused = line("hunt paused-holder --seeds 4 --set faults.1.for=1s");
    assert_eq!(
        [&accepted, &refused].map(|run| stdout(run).contains("but expected")),
        [false, true]
    );
    assert_eq!(hunt("paused-holder --set expect.violations=[]").status.code(), Some(1));
    // The file expects the lost data.
    assert_eq!(line("hunt paused-holder --seeds 4").status.code(), Some(0));
    let expected = hunt("paused-holder");
    assert_eq!(expected.status.code(), Some(1));
    assert!(stdout(&expected).contains("accepted  no: a run is worse"), "{}", stdout(&expected));
    assert_eq!(hunt(&format!("{FENCED} --stop-at-first")).status.code(), Some(2));
}

#[test]
fn an_overlap_in_a_shop_that_refuses_every_order_is_no_good_news() {
    let pause = r#"faults=[{kind="pause",node="holder",when={event="acquired"},for="20s"}]"#;
    let command = format!("hunt FILE --seeds 2 --accept overlaps --set duration=30s --set {pause}");
    let hunt = with_file(&command, &input("no-token"));
    assert!(
        stdout(&hunt).contains("result    nothing was sold; found: two-holders"),
        "{}",
        stdout(&hunt)
    );
    assert_eq!(hunt.status.code(), Some(4));
}

#[test]
fn each_command_exits_with_4_if_it_is_inconclusive() {
    let report = folder("levels-inconclusive");
    let idle = "paused-holder --set expect.violations=[] --set faults.1.when.nth=99";
    for command in [
        format!("run {idle}"),
        "run paused-holder --set faults.1.when.nth=99".to_owned(),
        format!("hunt {idle} --seeds 2 --out FILE"),
        format!("hunt {idle} --seeds 2 --accept overlaps"),
        "merge FILE".to_owned(),
        "merge FILE --accept overlaps".to_owned(),
        "exhaust conditional-update --max-faults 0".to_owned(),
        "exhaust conditional-update --kinds pause --at-changes --set shop.buyers=1".to_owned(),
    ] {
        let output = with_file(&format!("{command} --format json"), path(&report));
        assert_eq!(result(&output), ("not-judged".to_owned(), 4), "{command}");
    }
}

#[test]
fn an_interrupted_hunt_never_holds() {
    let calm = "hunt paused-holder --set faults.1.for=1s --set expect.violations=[] --seeds 4";
    let mut report = json(&line(&format!("{calm} --format json")));
    assert_eq!(report["level"], "holds");
    (report["asked"], report["interrupted"]) = ("0..9".into(), true.into());
    let file = folder("levels-interrupted").join("report.json");
    std::fs::write(&file, report.to_string()).unwrap();
    for accept in ["", "--accept overlaps"] {
        let object = with_file(&format!("merge FILE {accept} --format json"), path(&file));
        assert_eq!(result(&object), ("not-judged".to_owned(), 130));
        let page = with_file(&format!("merge FILE {accept}"), path(&file));
        assert!(stdout(&page).contains("\nlevel     not-judged\n"), "{}", stdout(&page));
    }
}

#[test]
fn merged_shards_have_the_level_and_the_warnings_of_the_whole_hunt() {
    let folder = folder("levels-merged");
    let hunt = format!("hunt {FENCED} --set lock.check_role=true --seeds 4");
    let parts = ["1/2", "2/2"].map(|shard| {
        let part = folder.join(&shard[..1]);
        with_file(&format!("{hunt} --shard {shard} --out FILE"), path(&part));
        part
    });
    let merged = super::fencepost(&[
        "merge",
        path(&parts[0]),
        path(&parts[1]),
        "--accept",
        "overlaps",
        "--format",
        "json",
    ]);
    // The setting without an effect keeps the overlaps from passing.
    assert_eq!(result(&merged), ("overlaps".to_owned(), 4));
    let (merged, whole) = (json(&merged), json(&line(&format!("{hunt} --format json"))));
    assert_eq!(merged["warnings"][0], "check_role: has no effect without Sentinels");
    assert_eq!(merged["evidence"], whole["evidence"]);
}

#[test]
fn a_released_report_has_the_level_of_its_violations_and_without_any_is_not_judged() {
    let released = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/stored/finished");
    let mut report = json(&with_file("merge FILE --format json", released));
    assert_eq!(report["level"], "overlaps");
    let none = serde_json::json!({});
    (report["violations_by_kind"], report["first"], report["violating_seeds"]) =
        (none.clone(), none, 0.into());
    let file = folder("levels-released").join("report.json");
    std::fs::write(&file, report.to_string()).unwrap();
    let clean = json(&with_file("merge FILE --format json", path(&file)));
    assert_eq!([&clean["level"], &clean["untested"]], ["not-judged", "sales-not-counted"]);
}

#[test]
fn an_exhaustive_search_has_a_level() {
    let search = |rest: &str| {
        json(&line(&format!("exhaust {rest} --at-changes --format json")))["level"].clone()
    };
    assert_eq!(search("conditional-update --kinds pause"), "holds");
    assert_eq!(search("conditional-update --max-faults 0"), "not-judged");
    assert_eq!(search("race --max-faults 0"), "loses-data");
}

#[test]
fn the_cells_of_a_comparison_have_levels() {
    let rows = compare::rows().into_iter().filter(|row| row.name == "none");
    let report = compare::Compare::new(rows.collect(), 0..1).run().unwrap();
    let object = serde_json::to_value(&report).unwrap();
    assert_eq!(
        [&object["rows"][0]["level"], &object["rows"][0]["cells"][0]["level"]],
        ["loses-data"; 2]
    );
    assert!(compare::html(&report).contains("<td role=\"cell\" class=\"loses-data\">"));
}

#[test]
fn a_token_that_the_library_does_not_hand_out_counts_only_if_the_scenario_relies_on_it() {
    let file = input("token-alarm-without-fencing");
    let run =
        |set: &str| with_file(&format!("run FILE --format json --set duration=100s {set}"), &file);
    assert_eq!(result(&run("")), ("holds".to_owned(), 0));
    for set in ["--set shop.fencing=writes", r#"--set expect.violations=["token-regression"]"#] {
        assert_eq!(json(&run(set))["violations"][0]["kind"], "token-regression", "{set}");
    }
}

#[test]
fn a_claim_about_tokens_judges_them() {
    use fencepost::claim::Claims as _;
    let scenario = Scenario::read(input("token-alarm-without-fencing").as_ref()).unwrap();
    scenario.sweep(0..1).must_find(TokenRegression);
}

#[test]
fn failures_from_public_reports_show_what_their_files_expect() {
    let names = [
        "curator-1121-old-session-node",
        "druid-16411-two-leaders",
        "redisson-775-master-dies",
        "shedlock-1596-long-job",
    ];
    for name in names {
        let run = with_file("run FILE --format json", &input(name));
        assert_eq!(json(&run)["as_expected"], true, "{name}");
    }
}
