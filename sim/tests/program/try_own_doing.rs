//! The shell, the proxy and the scheduler of `fencepost try` neither hide a mistake nor make one.

use std::fs;

use super::try_plans::{answer, of_version_2, tried};
use super::{folder, json, stderr};

#[test]
fn sigterm_reaches_a_worker_and_not_its_shell() {
    for (way, level) in [("frees", "loses-data"), ("", "holds")] {
        let line = format!(
            "--faults sigterm --setup 'SELLER fill' --verify 'SELLER books' \
             --worker 'cd . && LEASE=60 SELLER work {way} | cat; sleep 99' -- sleep 30"
        );
        let report = answer(&mut tried(&line));
        assert_eq!(report["level"], level, "{}", report["doubts"]);
    }
}

#[test]
fn early_hints_are_no_answer() {
    let report = answer(&mut tried("--faults holder-killed -- SELLER serve hints"));
    assert_eq!(report["level"], "holds", "{}", report["doubts"]);
}

#[test]
fn orders_over_a_websocket_are_not_judged_and_the_answer_says_so() {
    let report = answer(tried("--assume everyday -- SELLER serve early").env("FORM", "websocket"));
    assert_eq!(report["level"], "not-judged");
    assert!(report["doubts"][0].to_string().contains("WebSocket"), "{}", report["doubts"]);
}

#[test]
fn a_pause_of_no_length_ends() {
    let plan = folder("empty-pause").join("plan.json");
    let text = fs::read_to_string(of_version_2("round-pause")).expect("a plan");
    fs::write(&plan, text.replace(r#""size": "1s""#, r#""size": "0s""#)).expect("a folder");
    let output = tried(&format!("--plan {plan:?} -- SELLER work")).output().expect("starts");
    assert_eq!(json(&output)["violations"], serde_json::json!([]), "{}", stderr(&output));
}
