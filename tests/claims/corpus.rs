//! The corpus: every scenario under `seeds/` shows what it says it shows, and its timeline stays
//! as it was reviewed. The files in `seeds/hunts/` and `seeds/tasks/` expect nothing of a single
//! seed, so they are left out.

use std::collections::BTreeMap;

use fencepost::scenario::Scenario;
use fencepost::{lessons, report};
use fencepost_stories::corpus;

#[test]
fn every_scenario_shows_what_it_says_and_looks_as_it_did() {
    let corpus = corpus();
    assert!(corpus.len() >= 10, "only {} scenarios in seeds/", corpus.len());
    for (name, scenario) in corpus {
        assert!(scenario.expect.is_some(), "{name} says nothing about what to expect");
        assert!(scenario.faults.len() <= 2, "{name} needs more than two faults");
        let outcome = scenario.run(scenario.seed).expect("runs");
        insta::assert_snapshot!(name.clone(), report::text(&scenario, &outcome));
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
}

#[test]
fn a_cure_names_a_failure_and_lacks_one_of_its_violations() {
    let corpus: BTreeMap<String, Scenario> = corpus().into_iter().collect();
    for (name, cure) in &corpus {
        assert!(!name.ends_with("-cure") || !cure.cures.is_empty(), "{name} has no `cures`");
        for failure in &cure.cures {
            let broken = corpus.get(failure).unwrap_or_else(|| panic!("{name}: no {failure}"));
            assert!(broken.cures.is_empty(), "{name} cures {failure}, which is a cure itself");
            // This failure is a false error of the library, which the judge does not count.
            if failure == "redis-py-lost-release" {
                let has_false_error = |it: &Scenario| {
                    report::text(it, &it.run(it.seed).expect("runs")).contains("no longer its own")
                };
                assert!(has_false_error(broken) && !has_false_error(cure));
                continue;
            }
            // The test above shows that each run has exactly the violations that it expects.
            let (before, after) = (broken.expect.as_ref().unwrap(), cure.expect.as_ref().unwrap());
            assert!(!before.is_subset(after), "{name} has every violation of {failure}");
        }
    }
}

#[test]
fn a_cure_in_a_lesson_cures_the_step_before_it() {
    for pair in lessons::all().flat_map(|lesson| lesson.steps.windows(2)) {
        let cure = Scenario::from_toml(pair[1].file, pair[1].toml).expect("a scenario");
        let is_named = cure.cures.iter().any(|name| format!("{name}.toml") == pair[0].file);
        assert!(is_named || !pair[1].is_cure, "{} does not cure {}", pair[1].file, pair[0].file);
    }
}
