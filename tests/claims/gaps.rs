//! Each reason why a run could not have shown a failure has a run, and a similar run without that reason.

use fencepost::judge::ViolationKind::{
    Deadlock, Oversell, StuckLock, TokenRegression, TooManyHolders,
};
use fencepost::prelude::*;
use fencepost_core::shop::SecondLock::{OppositeOrder, SameOrder};
use fencepost_redis::locks::redis_semaphore::RedisSemaphoreSettings;
use fencepost_scenario::evidence::Question::{self, About, Anything};
use fencepost_scenario::evidence::Untested::{self, *};

const SECOND: Duration = Duration::from_secs(1);

fn reason(sale: &Scenario, question: Question) -> Option<Untested> {
    sale.gap(&sale.run(0).expect("it runs"), question).map(|it| it.reason)
}

fn crash() -> Fault {
    Fault::restart(Who::Holder)
}

fn at(seconds: u32, fault: Fault) -> Fault {
    fault.at(When::Start).after(seconds * SECOND)
}

fn sale() -> Scenario {
    Scenario::redis().with_faults([crash()])
}

fn lasting(seconds: u32, sale: Scenario) -> Scenario {
    sale.but(|s| s.duration = seconds * SECOND)
}

#[test]
fn a_busy_shop_with_a_fault_answers_each_question() {
    for question in [Anything, About(Oversell), About(TokenRegression)] {
        assert_eq!(reason(&sale(), question), None, "{question:?}");
    }
}

#[test]
fn each_lack_has_its_reason_for_commands_and_for_assertions() {
    let without_lock = Scenario::redis().with_lock(Recipe::ConditionalUpdate);
    let late = at(10, Fault::restart(Who::Master));
    let stalls = at(13, Fault::pause(Who::Store).lasting(9 * SECOND));
    // Each buyer's token outdates that of the other, until one of them is gone.
    let starved = Scenario::redis().with_buyers(2).with_lease(SECOND).with_work(3 * SECOND);
    let starved = starved.with_token(TokenFrom::Store);
    for (sale, lack) in [
        (
            sale().but(|s| s.shop.stock = 0).with_faults([at(0, Fault::restart(Who::Master))]),
            NothingSold,
        ),
        (without_lock.with_faults([Fault::restart(Who::Master)]), UnusedServers),
        (Scenario::default(), NoFaultTried),
        (lasting(15, sale().with_faults([crash().nth(99)])), NoFaultFired),
        (lasting(15, sale().with_faults([crash(), crash().nth(99)])), FaultNeverFired),
        (sale().but(|s| s.shop.stock = 2).with_faults([late]), SoldOutEarly),
        (sale().with_buyers(1), NoRival),
        (lasting(9, sale().with_lease(8 * SECOND).with_faults([crash().nth(2)])), Blocked),
        (lasting(14, sale().with_faults([stalls])), NotSelling),
        (starved.with_faults([at(30, Fault::power_loss(Who::Node("buyer-2")))]), NotSelling),
    ] {
        assert_eq!(reason(&sale, About(Oversell)), Some(lack), "{}", sale.to_toml());
        let has_violation = !sale.run(0).unwrap().verdict.violations.is_empty();
        assert!(has_violation || reason(&sale, Anything) == Some(lack), "{lack:?}");
    }
}

#[test]
fn a_lease_has_to_end_within_a_run_of_random_faults() {
    let sale = |lease: u32| {
        let sale =
            Scenario::redis().under(&[FaultKind::DropConnection], 6).with_lease(lease * SECOND);
        lasting(15, sale)
    };
    for question in [Anything, About(Oversell)] {
        assert_eq!([14, 15].map(|it| reason(&sale(it), question)), [None, Some(NoLeaseCouldEnd)]);
    }
}

#[test]
fn a_run_has_to_outlast_the_paused_holder() {
    let pause = |seconds: u32| Fault::pause(Who::Holder).lasting(seconds * SECOND);
    let sale =
        |seconds| lasting(15, sale().with_token(TokenFrom::Store).with_faults([pause(seconds)]));
    assert_eq!([1, 30].map(|it| reason(&sale(it), Anything)), [None, Some(TooShort)]);
}

#[test]
fn a_semaphore_needs_more_clients_than_permits() {
    let mut settings = RedisSemaphoreSettings::default();
    settings.permits = 3;
    let sale =
        |buyers| sale().with_lock(Recipe::RedisSemaphore(settings.clone())).with_buyers(buyers);
    assert_eq!([3, 4].map(|it| reason(&sale(it), About(TooManyHolders))), [Some(NoRival), None]);
}

#[test]
fn a_run_with_two_locks_in_opposite_order_has_to_be_long_enough_for_a_deadlock() {
    let sale = |order, seconds| {
        let sale = sale().with_lease(SECOND).with_token(TokenFrom::Store);
        lasting(
            seconds,
            sale.but(|s| (s.shop.lock_use.second_lock, s.stuck_after) = (order, Some(30 * SECOND))),
        )
    };
    let cases = [(OppositeOrder, 15), (OppositeOrder, 90), (SameOrder, 15)];
    let reasons = cases.map(|(order, seconds)| reason(&sale(order, seconds), Anything));
    assert_eq!(reasons, [Some(TooShort), None, None]);
}

#[test]
fn a_shop_without_its_only_server_or_its_store_need_not_sell_but_may_be_stuck() {
    let dead = |who| Scenario::redis().with_faults([Fault::power_loss(who).nth(3)]);
    assert_eq!(reason(&dead(Who::Master), About(Oversell)), None);
    assert_eq!(
        reason(&dead(Who::Store).with_token(TokenFrom::Store), About(TokenRegression)),
        None
    );
    assert_eq!(reason(&dead(Who::Master), Anything), Some(Blocked));
    assert_eq!(reason(&dead(Who::Master), About(StuckLock)), Some(CannotShow));
}

#[test]
fn a_shop_without_a_lock_has_to_come_back_and_a_sweep_waits_for_that() {
    let script = Scenario::redis().with_lock(Recipe::ConditionalUpdate).with_buyers(2);
    let outage = Fault::restart(Who::Store).lasting(70 * SECOND).exactly();
    let sale = script.with_faults([outage]);
    assert_eq!(reason(&sale, Question::AsExpected), Some(NotSelling));
    sale.sweep(0..1).must_never(Oversell);
}

#[test]
fn one_lock_cannot_show_a_deadlock() {
    let sale = lasting(40, sale());
    let gap = sale.gap(&sale.run(0).unwrap(), About(Deadlock)).unwrap();
    assert!(gap.detail.contains("only one lock"), "{gap:?}");
}

#[test]
#[should_panic(expected = "End the fault with `lasting`")]
fn no_harmless_moment_passes_a_holder_that_never_wakes() {
    let sale = Scenario::redis().but(|s| s.shop.stock = 4).with_faults([Fault::pause(Who::Holder)]);
    sale.sweep(0..1).must_never(Oversell);
}

#[test]
#[should_panic(expected = "no run could have shown it")]
fn no_harmless_moment_passes_a_fault_that_stops_every_lock() {
    let sale =
        Scenario::redis().but(|s| s.shop.stock = 4).with_faults([Fault::power_loss(Who::Master)]);
    sale.sweep(0..1).must_never(StuckLock);
}
