//! Each cure of the corpus is proven: without its change, its failure comes back.

use std::collections::BTreeMap;

use fencepost::report;
use fencepost::scenario::{Fencing, Scenario};
use fencepost_lessons::lessons;
use fencepost_stories::{corpus, outcome_of};

/// An operator cures these failures, by another way to restart servers or to set clocks. So the fault is the change.
const OF_OPERATORS: [&str; 4] =
    ["cluster-empty-disk", "quartz-clock-ahead", "redis-empty-disk", "zookeeper-empty-disks"];

/// This failure is a false error of the library, which the judge does not count.
const FALSE_ERROR: (&str, &str) = ("redis-py-lost-release", "no longer its own");

/// Returns the cure with the failure's lock, servers and code. Its seed, its faults and its workload stay.
fn undone(cure: &Scenario, failure: &Scenario) -> Scenario {
    cure.clone().but(|s| {
        (s.lock, s.backend, s.shop) =
            (failure.lock.clone(), failure.backend.clone(), failure.shop.clone());
        (s.shop.stock, s.shop.buyer.work) = (cure.shop.stock, cure.shop.buyer.work);
        s.shop.buyer.browse = cure.shop.buyer.browse;
        // Without fencing, the judge looks at tokens only if the scenario expects a violation of theirs.
        s.expect.clone_from(&failure.expect);
    })
}

#[test]
fn each_cure_fails_without_its_change() {
    let corpus: BTreeMap<String, Scenario> = corpus().into_iter().collect();
    for (name, cure) in &corpus {
        assert!(!name.ends_with("-cure") || !cure.cures.is_empty(), "{name} has no `cures`");
        for named in &cure.cures {
            let failure = corpus.get(named).unwrap_or_else(|| panic!("{name}: no {named}"));
            assert!(failure.cures.is_empty(), "{name} cures {named}, which is a cure itself");
            let undone =
                match OF_OPERATORS.contains(&named.as_str()) && cure.faults != failure.faults {
                    true => cure.clone().but(|s| s.faults.clone_from(&failure.faults)),
                    false => undone(cure, failure),
                };
            assert_eq!(undone.seed, failure.seed, "{name}");
            // A hunt of a cure needs a fault, also if its failure needs none.
            assert!(undone.faults == failure.faults || failure.faults.is_empty(), "{name}");

            let [cured, broken] = [cure, &undone].map(|scenario| outcome_of(scenario).verdict);
            assert_eq!(Some(broken.kinds()), failure.expect, "{name} without its change");
            let is_cured = match named == FALSE_ERROR.0 {
                true => {
                    [&undone, cure]
                        .map(|it| report::trace(cure, &outcome_of(it)).contains(FALSE_ERROR.1))
                        == [true, false]
                }
                false => !broken.kinds().is_subset(&cured.kinds()),
            };
            assert!(is_cured, "{name} has all that is wrong in {named}");
            let checks = |it: &Scenario| (it.fencing(), it.store_issues_tokens());
            if cure.fencing() != Fencing::Off && checks(cure) != checks(failure) {
                assert!(cured.books.fenced_off > 0, "{name} refuses no request");
            }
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
