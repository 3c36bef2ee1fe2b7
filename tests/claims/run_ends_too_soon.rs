//! A run that ends before a stale write arrives is no pass.

use fencepost::faults::{Start, Trigger};
use fencepost::judge::ViolationKind::{Oversell, TwoHolders};
use fencepost::prelude::*;
use fencepost_stories::systems;

const SECOND: Duration = Duration::from_secs(1);

/// Unlike `with_faults`, this keeps the duration.
fn under(sale: Scenario, fault: Fault) -> Scenario {
    sale.but(|s| (s.random_faults, s.faults) = (None, vec![fault]))
}

fn paused(sale: Scenario) -> Scenario {
    under(sale, Fault::pause(Who::Holder).at(When::StockSeen).lasting(30 * SECOND))
}

fn short_run_with_lease(seconds: u32) -> Scenario {
    Scenario::redis().with_lease(seconds * SECOND).but(|s| s.duration = 15 * SECOND)
}

#[test]
fn a_claim_waits_for_the_paused_holder_on_each_system() {
    for sale in systems().map(paused) {
        let verdict = sale.run(0).unwrap().verdict;
        assert!(verdict.first(Oversell).is_none() && verdict.why_unjudged(Oversell).is_some());
        let found = sale.clone().sweep(0..1).must_find(Oversell);
        assert_eq!(found.scenario.run(0).unwrap().verdict, found.outcome.verdict);
        sale.with_token(TokenFrom::Store).sweep(0..20).must_never(Oversell);
    }
}

#[test]
#[should_panic(expected = "oversell must never happen, but seed 0")]
fn must_never_fails_for_the_paused_holder() {
    paused(Scenario::redis()).sweep(0..1).must_never(Oversell);
}

#[test]
#[should_panic(expected = "breaks it: oversold")]
fn must_hold_fails_for_the_paused_holder() {
    paused(Scenario::redis()).sweep(0..1).must_hold("the books are right", |run| {
        if run.oversold() == 0 { Ok(()) } else { Err("oversold".to_owned()) }
    });
}

#[test]
#[should_panic(expected = "is not judged: the run ends before the store accepts or refuses")]
fn a_short_run_does_not_answer_zero() {
    let _ = paused(Scenario::redis()).run(0).unwrap().oversold();
}

#[test]
fn a_longer_lease_is_no_cure() {
    for seconds in [14, 30] {
        short_run_with_lease(seconds)
            .under(&[FaultKind::Pause], 3)
            .sweep(0..300)
            .must_find(Oversell);
    }
    paused(short_run_with_lease(20)).sweep(0..1).must_find(TwoHolders);
}

#[test]
fn a_claim_waits_for_a_write_whose_client_has_given_up() {
    let cut = Fault::partition_between([Who::Holder], [Who::Store])
        .at(When::StockSeen)
        .lasting(20 * SECOND);
    let sale = under(Scenario::redis(), cut).but(|s| s.shop.buyer.store_timeout = SECOND);
    assert!(sale.run(0).unwrap().verdict.why_unjudged(Oversell).is_some());
    sale.sweep(0..1).must_find(Oversell);
}

#[test]
fn a_safe_lock_passes_although_each_end_has_a_stale_holder() {
    let fenced = || Scenario::redis().with_token(TokenFrom::Store);
    under(fenced(), Fault::pause(Who::Holder).at(When::StockSeen)).sweep(0..2).must_never(Oversell);
    fenced().with_lease(SECOND).with_faults([]).sweep(0..5).must_never(Oversell);
}

#[test]
fn an_unknown_event_is_an_error() {
    let start = Start::When(Trigger { event: "stock-read".into(), ..Trigger::default() });
    let sale = under(Scenario::redis(), Fault { start, ..Fault::pause(Who::Holder) });
    for error in [sale.run(0).unwrap_err(), sale.record(0).unwrap_err()].map(|it| it.to_string()) {
        assert!(error.contains("no event `stock-read`") && error.contains("stock-seen"), "{error}");
    }
}

#[test]
#[should_panic(expected = "no run could have shown it")]
fn a_holder_that_never_wakes_does_not_pass_a_lock_without_a_token() {
    under(Scenario::redis(), Fault::pause(Who::Holder).at(When::StockSeen))
        .sweep(0..2)
        .must_never(Oversell);
}
