//! The diagrams of runs, as SVG and in Mermaid. `.ci/nightly browser` installs Mermaid.

use std::path::Path;

use fencepost::corpus::Known;
use fencepost::scenario::{Outcome, Scenario};
use fencepost_report::html::Diagram;
use fencepost_scenario::corpus;
use serde_json::{Value, json};

use crate::driver::Browser;
use crate::{DESK, seed_file, write_page};

const BACKENDS: [&str; 4] = ["redis", "redis-sentinel", "redis-independent", "zookeeper"];
const HUNTS: [&str; 4] = ["single-redis", "sentinel", "redlock", "zookeeper"];

fn with_mermaid() -> Browser {
    let script = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../../target/mermaid/node_modules/mermaid/dist/mermaid.min.js");
    let script = script.canonicalize().expect("npm install --prefix target/mermaid mermaid@11");
    let page = format!(
        "<!DOCTYPE html><meta charset=utf-8><script src='file://{}'></script><script>{}</script><body>",
        script.display(),
        include_str!("diagram.js")
    );
    let browser = Browser::start(DESK);
    // Two tests write this page at the same time.
    browser.open(&write_page(
        &format!("diagrams-{:?}", std::thread::current().id()).replace(['(', ')'], ""),
        &page,
    ));
    browser
}

fn both_formats(name: &str, scenario: &Scenario, outcome: &Outcome) -> Value {
    let diagram = Diagram::of(scenario, outcome);
    json!([name, diagram.svg(), diagram.mermaid()])
}

fn failure(known: &Known, seed: Option<u64>) -> Option<Value> {
    let scenario = Scenario::from_toml(known.name, known.toml).expect("a scenario");
    scenario.backend.as_ref().filter(|it| BACKENDS.contains(&it.as_str()))?;
    let seed = seed.unwrap_or(scenario.seed);
    let outcome = scenario.run(seed).expect("it runs");
    let name = format!("{} --seed {seed}", known.name);
    (!outcome.verdict.violations.is_empty()).then(|| both_formats(&name, &scenario, &outcome))
}

#[test]
#[ignore = "needs chromium, chromedriver and Mermaid"]
fn each_failure_of_the_four_systems_has_a_clean_diagram_that_mermaid_accepts() {
    let mut all = Vec::from_iter(corpus::scenarios().iter().filter_map(|it| failure(it, None)));
    let of_corpus = all.len();
    for hunt in HUNTS.map(|it| corpus::find(it).expect("a hunt")) {
        all.extend((0..5_000).filter_map(|seed| failure(hunt, Some(seed))).take(10));
    }
    println!("{of_corpus} scenarios");
    assert!(of_corpus > 100 && all.len() == of_corpus + 40, "{of_corpus} of {}", all.len());
    let browser = with_mermaid();
    let flaws = |all: &[Value]| browser.run(&format!("return flawsOfAll({});", json!(all)));
    assert_eq!(flaws(&all), json!([]));

    let [name, svg, text] = [0, 1, 2].map(|it| all[0][it].as_str().expect("a text"));
    let planted =
        flaws(&[json!([name, svg.replace("font: 12px", "font: 24px"), format!("{text}end\n")])]);
    assert!(
        ["overlap", "leaves its box", "Mermaid refuses"]
            .iter()
            .all(|it| planted.to_string().contains(it)),
        "{planted}"
    );
}

#[test]
#[ignore = "needs chromium, chromedriver and Mermaid"]
fn a_name_stays_text_in_both_formats() {
    let browser = with_mermaid();
    let scenario = seed_file("basics/paused-holder.toml");
    for name in [
        "<img src=x>&\"",
        "a;end #1; %%{x}%%",
        "wrap:```$$x$$",
        "style a:#f;*b*",
        "锁\u{1}\n[a](b)",
    ] {
        let mut outcome = scenario.run(scenario.seed).expect("it runs");
        let redis = outcome.run.history.nodes.iter_mut().find(|it| *it == "redis");
        name.clone_into(redis.expect("a server"));
        let both =
            both_formats(name, &scenario.clone().but(|it| it.title = name.repeat(30)), &outcome);
        assert_eq!(browser.run(&format!("return flawsOfAll([{both}]);")), json!([]));
        let drawn = browser.run(&format!("return drawnByMermaid({});", both[2]));
        let last_line = name.lines().last().expect("a line");
        assert!(
            drawn[0].as_str().is_some_and(|it| it.contains(last_line)) && drawn[1] == 0,
            "{name}: {drawn}"
        );
    }
}
