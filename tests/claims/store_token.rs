//! A token that the store issues prevents oversell under every lock with one holder.

use std::time::Duration;

use fencepost::judge::Level;
use fencepost::judge::ViolationKind::{NoProgress, Oversell, TornRead, TwoHolders};
use fencepost::prelude::*;
use fencepost_core::shop::Orders;
use fencepost_explore::exhaust::Exhaust;
use fencepost_scale::{first, seeds};
use fencepost_stories::{corpus, of_corpus, outcome_of, sale};

fn hunts() -> [Scenario; 5] {
    ["redis", "sentinel", "cluster", "redlock", "zookeeper"]
        .map(|it| of_corpus(&format!("store-token-{it}")))
}

fn with(from: TokenFrom, scenario: Scenario) -> Scenario {
    scenario.but(|s| s.shop.lock_use.token_from = from)
}

#[test]
fn each_oversale_from_two_holders_on_redis_or_zookeeper_has_this_cure() {
    let corpus = corpus();
    let is_meant = |it: &Scenario| {
        let servers = it.backend.as_ref().map_or("", |it| it.as_str());
        (servers.starts_with("redis") || servers == "zookeeper")
            && it.expect.as_ref().unwrap().is_superset(&[TwoHolders, Oversell].into())
    };
    let failures = Vec::from_iter(corpus.iter().filter(|it| is_meant(&it.1)));
    assert!(failures.len() >= 52, "{}", failures.len());
    for (name, _) in failures {
        let cure = corpus.iter().find(|it| it.1.cures.contains(name) && it.1.store_issues_tokens());
        let (_, cure) = cure.unwrap_or_else(|| panic!("{name} has no cure with the store's token"));
        let verdict = outcome_of(cure).verdict;
        assert_eq!(Level::of(verdict.kinds()), Level::Overlaps, "{name}");
        assert!(verdict.max_holders > 1 && verdict.books.sold > 0, "{name}");
    }
}

#[test]
fn random_faults_give_two_holders_and_oversell_only_without_the_token() {
    for hunt in hunts() {
        hunt.clone().sweep(0..500).must_find(TwoHolders);
        hunt.clone().sweep(seeds(120, 500)).must_never(Oversell);
        with(TokenFrom::Lock, hunt).sweep(0..500).must_find(Oversell);
    }
}

#[test]
fn so_does_each_single_fault() {
    for hunt in first(1, hunts()) {
        for (from, oversells) in [(TokenFrom::Store, false), (TokenFrom::Lock, true)] {
            let report =
                Exhaust::of(with(from, hunt.clone()), 1).unwrap().at_changes().run().unwrap();
            let found = [TwoHolders, Oversell].map(|kind| report.first.contains_key(&kind));
            assert_eq!(
                (report.counts.failed_seeds, found),
                (0, [true, oversells]),
                "{}",
                hunt.title
            );
        }
    }
}

#[test]
fn every_recipe_claims_its_tokens_or_has_a_warning() {
    for recipe in Recipe::list() {
        let scenario = with(TokenFrom::Store, sale(recipe.clone(), recipe.backends()[0].clone()));
        let scenario = scenario.but(|s| s.shop.readers = Some(0));
        let trace = report::trace(&scenario, &scenario.run(0).unwrap());
        let is_warned = scenario.misplaced_settings().iter().any(|it| it.starts_with("token_from"));
        let needs_none = recipe.permits() > 1 || *recipe == Recipe::ConditionalUpdate;
        assert_eq!(
            [is_warned, !trace.contains("store issues token 1")],
            [needs_none; 2],
            "{trace}"
        );
        assert!(trace.contains("accepts an order") && !trace.contains("oversell"), "{trace}");
    }
}

#[test]
fn a_late_claim_makes_the_store_refuse_the_rightful_holder() {
    let late = of_corpus("stale-claim");
    let trace = report::trace(&late, &late.run(late.seed).unwrap());
    assert!(trace.contains("refuses a write of buyer-2: its token 1 is behind 2"), "{trace}");
    assert!(trace.contains("accepts an order of buyer-1, token 2"), "{trace}");
}

#[test]
fn a_claim_that_is_sent_twice_can_outdate_the_token_of_its_own_client() {
    let twice = of_corpus("stale-claim").but(|s| {
        (s.shop.buyer.retries, s.shop.buyer.store_timeout) = (1, Duration::from_secs(1));
        s.faults[0].length = Some(Duration::from_secs(2));
    });
    let outcome = twice.run(twice.seed).unwrap();
    let trace = report::trace(&twice, &outcome);
    assert!(trace.contains("refuses a write of buyer-1: its token 1 is behind 2"), "{trace}");
    assert_eq!((outcome.verdict.kinds(), outcome.verdict.books.sold), ([].into(), 1));
}

#[test]
fn a_reader_that_holds_the_lock_alone_claims_a_token_too() {
    let sale = Scenario::default().under(&[FaultKind::Pause], 3).but(|s| {
        (s.shop.stock, s.shop.readers, s.shop.buyer.orders) = (3, Some(1), Orders::WithStock);
    });
    let torn = sale.clone().sweep(0..300).must_find(TornRead);
    let verdict = with(TokenFrom::Store, torn.scenario).run(torn.outcome.run.seed).unwrap().verdict;
    assert!(verdict.first(TornRead).is_none() && verdict.books.fenced_off > 0, "{verdict:?}");
    with(TokenFrom::Store, sale).sweep(seeds(100, 1_000)).must_never(TornRead);
}

#[test]
fn a_shop_that_sells_nothing_gets_stuck_and_still_meets_a_released_expectation() {
    let stuck = of_corpus("every-order-refused");
    let verdict = stuck.run(stuck.seed).unwrap().verdict;
    assert_eq!((Level::of(verdict.kinds()), verdict.books.sold), (Level::GetsStuck, 0));
    let expecting =
        |kind| stuck.clone().but(|s| s.expect = Some([kind].into())).is_met_by(&verdict);
    assert_eq!([TwoHolders, NoProgress].map(expecting), [true, false]);
}
