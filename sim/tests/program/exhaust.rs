//! `fencepost exhaust` as scripts see it.

use std::process::Output;

use super::{fencepost, folder, json, path, seed, stderr, stdout};

fn exhaust(name: &str, more: &[&str]) -> Output {
    fencepost(&[&["exhaust", path(&seed(name))], more].concat())
}

#[test]
fn every_placement_of_one_fault_is_run_and_the_first_that_violates_is_named() {
    let output = exhaust("basics/paused-holder.toml", &["--format", "json"]);
    let report = json(&output);
    let (faults, moments) = (report["faults"].as_u64(), report["moments"].as_u64());
    let placements = 1 + faults.expect("a number") * moments.expect("a number");
    assert_eq!(
        (&report["placements"], &report["counts"]["seeds"]),
        (&placements.into(), &placements.into())
    );
    assert_eq!(report["first"]["two-holders"]["faults"].as_array().map(Vec::len), Some(1));
    // The scenario expects no token to go back, and a server that restarts forgets them.
    assert!(report["first"]["token-regression"].is_object());
    assert_eq!(output.status.code(), Some(1));
}

#[test]
fn what_stands_every_single_fault_says_within_which_bound() {
    let output = exhaust("basics/conditional-update.toml", &[]);
    let page = stdout(&output);
    assert!(page.contains("no placement of up to 1 fault"), "{page}");
    assert_eq!(output.status.code(), Some(0), "{page}");
}

#[test]
fn it_says_how_many_runs_it_will_make_without_a_terminal() {
    let few = ["--kinds", "pause", "--at-changes", "--set", "shop.buyers=1", "--format", "json"];
    for shard in [&[][..], &["--shard", "1/2"]] {
        let output = exhaust("basics/conditional-update.toml", &[&few, shard].concat());
        let (said, runs) = (stderr(&output), &json(&output)["counts"]["seeds"]);
        assert!(said.starts_with(&format!("to do: {runs} runs, ")), "{said}");
    }
}

#[test]
fn without_faults_there_is_one_placement() {
    let report = json(&exhaust("basics/race.toml", &["--max-faults", "0", "--format", "json"]));
    assert_eq!((&report["placements"], &report["counts"]["seeds"]), (&1.into(), &1.into()));
    let output = exhaust("basics/race.toml", &["--max-faults", "4"]);
    assert_eq!(output.status.code(), Some(2), "nobody has the time");
}

#[test]
fn a_second_call_goes_on_where_the_first_was_ended_and_another_one_does_not() {
    let folder = folder("exhaust");
    let out = path(&folder);
    let whole =
        exhaust("basics/race.toml", &["--max-faults", "1", "--format", "json", "--out", out]);
    let again =
        exhaust("basics/race.toml", &["--max-faults", "1", "--format", "json", "--out", out]);
    assert_eq!((&whole.stdout, whole.status.code()), (&again.stdout, again.status.code()));
    let said = stderr(&again);
    let placements = &json(&whole)["placements"];
    assert!(said.contains(&format!("resuming: {placements} of {placements} placements")), "{said}");

    let other = exhaust("basics/race.toml", &["--max-faults", "0", "--out", out]);
    let said = stderr(&other);
    assert!(said.contains("cannot resume the hunt in"), "{said}");
    assert_eq!(other.status.code(), Some(2));
}

#[test]
fn kinds_and_moments_can_be_left_out() {
    let all = json(&exhaust("basics/conditional-update.toml", &["--format", "json"]));
    let few = ["--format", "json", "--kinds", "pause,crash", "--at-changes"];
    let few = json(&exhaust("basics/conditional-update.toml", &few));
    assert_eq!(few["kinds"], serde_json::json!(["pause", "crash"]));
    for key in ["faults", "moments", "placements"] {
        assert!(few[key].as_u64() < all[key].as_u64(), "{key}: {} of {}", few[key], all[key]);
    }
    let output = exhaust("basics/conditional-update.toml", &["--kinds", "paus"]);
    let said = stderr(&output);
    assert!(said.contains("accepted: pause, crash"), "{said}");
    assert_eq!(output.status.code(), Some(2));
}
