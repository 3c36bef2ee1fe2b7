//! The corpus: every scenario under `seeds/` shows what it says it shows, and its explanation stays
//! as it was reviewed. The files in `seeds/hunts/` and `seeds/tasks/` expect nothing of a single
//! seed, so they are left out.

use fencepost::report;
use fencepost_stories::{of_corpus, outcome_of};

// A test for each scenario: `cargo test --test corpus paused_holder`.
include!(concat!(env!("OUT_DIR"), "/corpus.rs"));

fn shows_what_it_says_and_looks_as_it_did(name: &str) {
    let scenario = of_corpus(name);
    assert!(scenario.expect.is_some(), "{name} says nothing about what to expect");
    assert!(scenario.faults.len() <= 2, "{name} needs more than two faults");
    let outcome = outcome_of(&scenario);
    insta::assert_snapshot!(name, report::explain(&scenario, &outcome));
    assert!(
        scenario.is_met_by(&outcome.verdict),
        "{name} expects {:?} and shows {:?}",
        scenario.expect,
        outcome.verdict.kinds()
    );
    for fault in &outcome.run.faults {
        assert!(fault.fired, "{name}: {} never fired", fault.fault);
    }
}
