//! A version that only a write raises loses no data, and keeps the shop selling where a token does not.

use std::time::Duration;

use fencepost::judge::Level;
use fencepost::judge::ViolationKind::{Oversell, StaleWrite, TornRead, TwoHolders};
use fencepost::prelude::*;
use fencepost_stories::{of_corpus, outcome_of, sale};

fn trace(scenario: &Scenario) -> String {
    report::trace(scenario, &scenario.run(scenario.seed).expect("it runs"))
}

#[test]
fn the_story_shows_the_write_that_raises_the_version_and_the_refusal() {
    let paused = of_corpus("paused-holder-version");
    insta::assert_snapshot!(paused.story(&paused.run(paused.seed).unwrap()));
}

#[test]
fn a_stale_holder_with_the_current_version_writes_and_loses_no_data() {
    let slow = of_corpus("every-order-refused").with_token(TokenFrom::Version);
    let verdict = outcome_of(&slow).verdict;
    assert_eq!(verdict.kinds(), [TwoHolders, StaleWrite].into());
    assert_eq!(Level::of(verdict.kinds()), Level::Overlaps);
    assert_eq!((verdict.books.sold, verdict.books.remaining), (3, 0));
    assert!(verdict.first(StaleWrite).unwrap().detail.contains("with the current version 0"));
}

#[test]
fn a_crowd_without_a_lock_buys_the_whole_stock() {
    let verdict = outcome_of(&of_corpus("no-lock-crowd").with_token(TokenFrom::Version)).verdict;
    assert_eq!((verdict.kinds(), verdict.books.sold), ([].into(), 10));
    assert!(verdict.books.fenced_off > 0);
}

#[test]
fn a_write_that_is_sent_twice_counts_once() {
    let doubled =
        |from| outcome_of(&of_corpus("retried-order").with_token(from)).verdict.books.doubled;
    assert_eq!([TokenFrom::Store, TokenFrom::Version].map(doubled), [1, 0]);
}

#[test]
fn random_faults_with_retries_and_late_writes_oversell_only_without_the_version() {
    for system in ["redis", "sentinel", "redlock", "zookeeper"] {
        let hunt = of_corpus(&format!("store-token-{system}")).but(|s| {
            (s.shop.buyer.retries, s.shop.buyer.store_timeout) = (2, Duration::from_secs(1));
            (s.shop.stock, s.shop.lock_use.token_from) = (3, TokenFrom::Lock);
        });
        let found = hunt.clone().sweep(0..200).must_find(Oversell);
        let seed = found.outcome.run.seed;
        hunt.with_token(TokenFrom::Version).sweep(seed..seed + 100).must_never(Oversell);
    }
}

#[test]
fn every_recipe_checks_the_version_or_has_a_warning() {
    for recipe in Recipe::list() {
        let scenario = sale(recipe.clone(), recipe.backends()[0].clone())
            .but(|s| s.shop.lock_use.token_from = TokenFrom::Version);
        let is_warned = scenario.misplaced_settings().iter().any(|it| it.starts_with("token_from"));
        let needs_none = recipe.permits() > 1 || *recipe == Recipe::ConditionalUpdate;
        let trace = trace(&scenario);
        assert_eq!([is_warned, !trace.contains("version 0→1")], [needs_none; 2], "{trace}");
        assert!(trace.contains("accepts an order") && !trace.contains("oversell"), "{trace}");
    }
}

#[test]
fn a_reader_notices_a_write_between_its_two_reads() {
    let sale = of_corpus("no-lock-store-token").but(|s| s.shop.readers = Some(1));
    let torn = sale.clone().but(|s| s.shop.lock_use.token_from = TokenFrom::Lock);
    assert!(outcome_of(&torn).verdict.first(TornRead).is_some());
    sale.with_token(TokenFrom::Version).sweep(0..100).must_never(TornRead);
}

#[test]
#[should_panic(expected = "The lease has to outlast the work")]
fn a_token_that_sells_nothing_names_the_lease() {
    let _ = of_corpus("every-order-refused").run(0).unwrap().oversold();
}

#[test]
#[should_panic(expected = "The lease has to outlast the work")]
fn so_does_a_sweep() {
    of_corpus("every-order-refused").sweep(0..1).must_never(Oversell);
}

#[test]
#[should_panic(expected = "Take a lock, or use `TokenFrom::Version`")]
fn a_token_that_sells_nothing_without_a_lock_names_the_version() {
    let crowd = of_corpus("no-lock-crowd").but(|s| {
        (s.shop.buyer.browse.1, s.duration) = (Duration::from_secs(1), Duration::from_secs(5));
        s.shop.lock_use.hold = Some((Duration::from_secs(1), Duration::from_secs(2)));
    });
    let _ = crowd.run(0).unwrap().oversold();
}
