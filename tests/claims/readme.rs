//! What the README and the manual show is what the program prints and reads.

use std::fs;
use std::path::{Path, PathBuf};

use fencepost::check::{self, Check, Question};
use fencepost::report;
use fencepost::scenario::Scenario;

fn at_the_top(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(name)
}

fn readme() -> String {
    fs::read_to_string(at_the_top("README.md")).expect("there is a README")
}

/// The fenced blocks of a language, in order.
fn blocks<'a>(text: &'a str, language: &str) -> Vec<&'a str> {
    let fence = format!("```{language}\n");
    let blocks = text.split(fence.as_str()).skip(1);
    blocks.map(|block| block.split("```").next().unwrap_or_default()).collect()
}

fn page(seed: &str) -> String {
    let scenario = Scenario::read(&at_the_top("seeds/basics").join(seed)).expect("a scenario");
    let outcome = scenario.run(scenario.seed).expect("runs");
    report::text(&scenario, &outcome)
}

#[test]
fn the_readmes_timelines_are_excerpts_of_the_real_ones() {
    let readme = readme();
    let shown = blocks(&readme, "text");
    let pages = [page("paused-holder.toml"), page("paused-holder-reads-and-writes.toml")];
    assert_eq!(shown.len(), pages.len());
    for (block, page) in shown.iter().zip(&pages) {
        let mut rest = page.lines();
        for line in block.lines() {
            assert!(rest.any(|real| real == line), "not printed, or not in this order: {line}");
        }
    }
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn the_readmes_answer_is_an_excerpt_of_the_real_one() {
    let readme = readme();
    let mut shown = blocks(&readme, "console")[0].lines();
    assert_eq!(shown.next(), Some("$ fencepost check redis-py --set timeout=10 --set work=2s"));
    let settings = ["timeout=10".to_owned(), "work=2s".to_owned()];
    let question = Question::about("redis-py", None, &settings).unwrap();
    let (check, go_on) =
        (Check::new(question).rates(false), &mut |_: &_| std::ops::ControlFlow::Continue(()));
    let (mut report, options) = (check.troubles(go_on).unwrap(), check::TextOptions::default());
    check.recommend(&mut report, go_on).unwrap();
    let answer = check::brief_text(&report, &options) + &check::advice_text(&report, &options);
    assert!(shown.all(|line| line == "…" || answer.lines().any(|it| it == line)), "{answer}");
}

#[test]
fn the_manuals_scenario_is_one_of_the_corpus() {
    let page = fs::read_to_string(at_the_top("docs/scenarios.md")).expect("there is such a page");
    let shown = blocks(&page, "toml");
    let mut shown = Scenario::from_toml("scenarios.md", shown[0]).expect("a scenario");
    let corpus = Scenario::read(&at_the_top("seeds/basics/late-write.toml")).expect("a scenario");
    shown.explain.clone_from(&corpus.explain);
    assert_eq!(shown, corpus);
}
