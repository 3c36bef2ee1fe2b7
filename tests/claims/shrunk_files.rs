//! The file of a shrunk run fails until its failure is fixed.

use fencepost::judge::ViolationKind::{Oversell, StuckLock, TwoHolders};
use fencepost::prelude::*;
use fencepost_scenario::shrink::Shrink;
use fencepost_stories::of_corpus;

/// Shrinks a run, and reads its file again.
fn file_of(sale: Scenario, seed: u64, kind: ViolationKind) -> Scenario {
    let shrunk =
        Shrink::new(sale, seed).kind(kind).carry_out().expect("it runs").expect("a violation");
    Scenario::from_toml("small", &shrunk.regression_test().to_toml()).expect("a scenario")
}

fn passes(file: &Scenario) -> bool {
    file.is_met_by(&file.run(file.seed).expect("it runs").verdict)
}

#[test]
fn a_fix_may_leave_an_overlap_unless_that_is_the_failure() {
    let sale = of_corpus("paused-holder");
    for (kind, is_fixed) in [(Oversell, true), (TwoHolders, false)] {
        let file = file_of(sale.clone(), sale.seed, kind);
        assert!(!passes(&file));
        assert_eq!(passes(&file.with_token(TokenFrom::Store)), is_fixed, "{kind}");
    }
}

#[test]
fn a_worse_failure_of_another_kind_is_no_fix() {
    let text = of_corpus("paused-holder").but(|s| s.expect = None).to_toml();
    let file =
        Scenario::from_toml("other", &format!("{text}\n[expect]\nnever = ['foreign-release']"));
    let file = file.unwrap();
    assert!(!passes(&file));
    assert!(passes(&file.with_token(TokenFrom::Store)));
}

#[test]
fn the_file_of_a_lock_that_sticks_beside_an_endless_fault_still_shows_that() {
    let cut = Fault::partition([Who::Holder]).at(When::KeySet).exactly();
    let sale = Scenario::redis().with_lock(Recipe::SetnxExpire(Default::default()));
    let found = sale.with_faults([cut]).sweep(0..1).must_find(StuckLock);
    let mut file = file_of(found.scenario, 0, StuckLock);
    assert!(file.faults.iter().any(|it| it.length.is_none()));
    assert!(file.run(file.seed).unwrap().verdict.first(StuckLock).is_some() && !passes(&file));
    file.lock = Scenario::redis().lock;
    assert!(passes(&file));
}
