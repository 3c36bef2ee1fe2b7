//! A written pause and the work add up.

use std::panic::{AssertUnwindSafe, catch_unwind};

use fencepost::judge::ViolationKind::{Oversell, TwoHolders};
use fencepost::models::shop::buyer::LeaseCheck;
use fencepost::prelude::*;
use fencepost_core::random::Random;
use fencepost_scale::every;
use fencepost_stories::{finds, systems};

const SECOND: Duration = Duration::from_secs(1);

fn pause(seconds: u32) -> Fault {
    Fault::pause(Who::Holder).at(When::StockSeen).lasting(seconds * SECOND)
}

fn sale() -> Scenario {
    Scenario::redis().with_lease(30 * SECOND).with_work(15 * SECOND)
}

#[test]
fn a_sweep_adds_them_up_and_its_failure_replays() {
    let found = sale().with_faults([pause(29)]).sweep(0..1).must_find(Oversell);
    let saved = Scenario::from_toml("found", &found.scenario.to_toml()).unwrap();
    assert_eq!(saved.run(found.seed()).unwrap().verdict, found.outcome.verdict);
}

#[test]
fn a_sum_below_the_lease_passes() {
    let sale = sale().with_faults([pause(14)]);
    assert_eq!(sale.run(0).unwrap().oversold(), 0);
    sale.sweep(0..1).must_never(TwoHolders);
}

#[test]
fn a_pause_counts_wherever_it_meets_the_work() {
    for when in [When::Start, When::Acquired, When::StockSeen] {
        let sale = Scenario::redis().with_faults([pause(3).at(when).after(SECOND / 2)]);
        sale.sweep(0..1).must_find(Oversell);
    }
}

/// The client pings after 2 s, so the session is fresh at the start of the work and at its end.
#[test]
fn a_pause_also_comes_just_before_a_renewal() {
    let sale = Scenario::zookeeper()
        .with_lease(6 * SECOND)
        .with_work(SECOND * 22 / 10)
        .with_faults([pause(5)]);
    let run = sale.run(0).unwrap();
    assert!(catch_unwind(AssertUnwindSafe(|| run.oversold())).is_err());
    sale.sweep(0..1).must_find(Oversell);
}

#[test]
fn a_pause_before_the_read_moves_into_the_work() {
    let early = Fault::pause(Who::Holder).lasting(5 * SECOND);
    let sale =
        Scenario::zookeeper().with_lease(6 * SECOND).with_work(3 * SECOND).with_faults([early]);
    assert_eq!(sale.run(0).unwrap().verdict.max_holders, 1);
    sale.sweep(0..1).must_find(Oversell);
}

#[test]
fn a_pause_before_the_reply_of_the_grant_still_meets_the_longest_work() {
    let early = Fault::pause(Who::Holder).at(When::KeySet).lasting(SECOND * 22 / 10);
    let sale = Scenario::redis().with_faults([early]);
    assert_eq!(sale.run(0).unwrap().verdict.max_holders, 1);
    let found = sale.clone().sweep(0..1).must_find(TwoHolders);
    assert_eq!(found.scenario.faults, sale.faults);
}

/// RedLock sees that the grant has taken too long, and drops it.
#[test]
fn a_pause_before_the_reply_of_the_grant_stays_there() {
    let sale = |pause| Scenario::redlock().but(|s| s.shop.stock = 3).with_faults([pause]);
    let pause = pause(15).at(When::KeySet);
    sale(pause.clone()).sweep(0..2).must_never(TwoHolders);
    sale(pause.anytime()).sweep(0..1).must_find(TwoHolders);
}

#[test]
fn an_exact_pause_stays_at_the_start_of_the_work() {
    let sale = sale().with_faults([pause(29).exactly()]);
    assert_eq!(sale.run(0).unwrap().oversold(), 0);
    sale.sweep(0..1).must_never(Oversell);
}

#[test]
fn a_pause_also_comes_between_a_check_of_the_lease_and_the_write() {
    for work in [SECOND, SECOND / 1_000] {
        let sale = Scenario::redis()
            .but(|s| s.shop.buyer.lease_check = LeaseCheck::BeforeWrite)
            .but(|s| s.shop.stock = 3)
            .with_work(work)
            .with_faults([pause(6)]);
        let run = sale.run(0).unwrap();
        assert!(catch_unwind(AssertUnwindSafe(|| run.oversold())).is_err());
        sale.clone().sweep(0..1).must_find(Oversell);
        sale.with_token(TokenFrom::Store).sweep(0..1).must_never(Oversell);
    }
}

#[test]
fn a_pause_of_the_store_adds_to_the_work_too() {
    let sale = |seconds: u32| {
        let pause = Fault::pause(Who::Store).at(When::StockSeen).lasting(seconds * SECOND);
        Scenario::redis().with_work(2 * SECOND).with_faults([pause])
    };
    assert_eq!(sale(3).run(0).unwrap().verdict.max_holders, 1);
    sale(3).sweep(0..1).must_find(TwoHolders);
    sale(1).sweep(0..1).must_never(TwoHolders);
}

#[test]
fn two_pauses_add_up_unless_they_overlap() {
    let sale = |gap| {
        Scenario::redis().with_work(SECOND * 5 / 2).with_faults([pause(1), pause(1).after(gap)])
    };
    sale(SECOND * 6 / 5).sweep(0..1).must_find(Oversell);
    sale(SECOND / 5).sweep(0..1).must_never(Oversell);
}

#[test]
#[should_panic(expected = "(14999ms after anybody's stock-seen), it oversells")]
fn one_run_does_not_answer_zero() {
    let _ = sale().with_faults([pause(29)]).run(0).unwrap().oversold();
}

#[test]
#[should_panic(expected = "breaks it: oversold")]
fn a_check_of_the_user_sees_the_sum_too() {
    Scenario::redis().with_faults([pause(3)]).sweep(0..1).must_hold("the books are right", |run| {
        if run.oversold() == 0 { Ok(()) } else { Err("oversold".to_owned()) }
    });
}

#[test]
fn a_written_pause_and_the_search_agree() {
    let mut answers = Vec::new();
    for (seed, sale) in every(5, (0..16).zip(systems().into_iter().cycle())) {
        let mut random = Random::new(seed, 0);
        let mut draw = |least: u64, most: Duration| {
            Duration::from_millis(random.range(least..=most.as_millis() as u64))
        };
        let lease = draw(4_000, 10 * SECOND);
        let (work, length) = (draw(100, lease * 3 / 4), draw(100, lease * 5 / 4));
        let when = [When::StockSeen, When::Acquired][(seed / 4 % 2) as usize];
        let check = [LeaseCheck::None, LeaseCheck::BeforeWrite][(seed / 8) as usize];
        let sale = sale.with_lease(lease).with_work(work).but(|s| s.shop.buyer.lease_check = check);
        let written = sale.clone().with_faults([pause(0).at(when).lasting(length)]).sweep(0..20);
        let zero = Duration::ZERO;
        let search =
            sale.search(Faults::everyday().cut(zero).clock(zero).late_write(zero).pause(length));
        let breaks = finds(|| drop(written.must_find(Oversell)));
        assert_eq!(
            breaks,
            finds(|| drop(search.must_find(Oversell))),
            "case {seed}: lease {lease:?}, work {work:?}, pause {length:?}"
        );
        answers.push(breaks);
    }
    assert!(answers.contains(&true) && answers.contains(&false));
}
