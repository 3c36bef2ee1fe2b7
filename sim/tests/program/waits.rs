//! How long clients wait, as a user sees it.

use std::fs;
use std::path::PathBuf;

use super::{fencepost, folder, json, path, stderr, stdout};

/// Two buyers buy one piece. The first one works for so long under the lock.
fn sale(name: &str, work: &str, judge: &str) -> PathBuf {
    let file = folder(&format!("waits/{name}")).join("sale.toml");
    let text = format!(
        "title = \"A slow holder\"\nduration = \"15m\"\nbackend.kind = \"redis\"\n\
         lock = {{ recipe = \"set-nx\", ttl = \"320s\" }}\n\
         shop = {{ work = \"{work}\", browse = \"1s\" }}\n{judge}"
    );
    fs::write(&file, text).expect("writable");
    file
}

#[test]
fn a_long_wait_and_a_short_one_look_different() {
    let run = |work| fencepost(&["run", path(&sale("plain", work, "")), "--format", "json"]);
    let [long, short] = [run("100s"), run("33ms")].map(|output| json(&output)["waits"].clone());
    let longest = |waits: &serde_json::Value| waits["longest_us"].as_u64().expect("a time");
    assert!(longest(&long) > 290_000_000 && longest(&short) < 1_000_000, "{long} {short}");
    assert_eq!(
        (&long["longest_client"], &long["longest_granted"]),
        (&"buyer-2".into(), &true.into())
    );
    let text = fencepost(&["run", path(&sale("plain", "100s", "")), "--full"]);
    assert!(stdout(&text).contains("\nwaits     median "), "{}", stdout(&text));
}

#[test]
fn a_bound_tells_them_apart() {
    // Without a fault, a run that shows nothing is inconclusive.
    for (work, code) in [("100s", 1), ("33ms", 4)] {
        let file = sale("bound", work, "judge.max_wait = \"1m\"\n");
        let run = fencepost(&["run", path(&file), "--full"]);
        assert_eq!(run.status.code(), Some(code), "{}", stderr(&run));
        assert_eq!(stdout(&run).contains("✖ long-wait: "), code == 1);
        let hunt = fencepost(&["hunt", path(&file), "--seeds", "0..3", "--format", "json"]);
        let found = &json(&hunt)["violations_by_kind"];
        assert_eq!(found.get("long-wait").is_some(), code == 1, "{found}");
        let shrunk = fencepost(&["shrink", path(&file), "--kind", "long-wait"]);
        assert_eq!(shrunk.status.code(), Some(i32::from(code != 1)), "{}", stderr(&shrunk));
    }
}

#[test]
fn a_counterfactual_shows_the_waits_of_both_runs() {
    let file = sale("both", "100s", "");
    let output = fencepost(&["counterfactual", path(&file), "--set", "shop.work=33ms"]);
    let line = stdout(&output).lines().find(|line| line.starts_with("longest wait"));
    let times: Vec<&str> = line.expect("a row").split_whitespace().skip(2).collect();
    assert!(
        times.len() == 2 && times[0].starts_with("300.") && times[1].starts_with("0."),
        "{times:?}"
    );
}
