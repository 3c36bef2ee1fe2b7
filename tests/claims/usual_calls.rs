//! The calls that choose a lock and its faults without `but`, and what a failing test then says.

use std::panic::{AssertUnwindSafe, catch_unwind};

use fencepost::judge::ViolationKind::{Oversell, TwoHolders};
use fencepost::models::locks::redis::RedisLockSettings;
use fencepost::prelude::*;

const SECOND: Duration = Duration::from_secs(1);

fn pause(seconds: u32) -> Fault {
    Fault::pause(Who::Holder).at(When::StockSeen).lasting(seconds * SECOND)
}

fn etcd() -> Recipe {
    Recipe::EtcdMutex(Default::default())
}

fn failure<T>(claim: impl FnOnce() -> T) -> String {
    let Err(panic) = catch_unwind(AssertUnwindSafe(claim)) else { panic!("the claim holds") };
    *panic.downcast().expect("a message")
}

#[test]
fn each_lock_brings_servers_that_it_runs_on_and_keeps_the_lease() {
    for lock in Recipe::list() {
        let sale = Scenario::sentinel().with_lease(60 * SECOND).with_lock(lock.clone());
        let name = lock.as_str();
        assert_eq!(sale.granted_lease(), lock.lease().map(|_| 60 * SECOND), "{name}");
        assert!(lock.fits(sale.backend.as_ref()), "{name}");
        assert_eq!(Scenario::from_toml(name, &sale.to_toml()).unwrap(), sale);
    }
}

#[test]
fn servers_that_fit_stay_and_the_title_names_them() {
    let sale = Scenario::sentinel().with_lock(Recipe::Redisson(Default::default()));
    assert_eq!(
        (&*sale.title, sale.backend),
        ("redisson on Redis with Sentinel", Scenario::sentinel().backend)
    );
}

#[test]
fn a_lease_in_the_recipe_counts_and_so_does_a_later_one() {
    let own = RedisLockSettings { ttl: 7 * SECOND, ..Default::default() };
    assert_eq!(Scenario::redis().with_lock(Recipe::SetNx(own)).lock.lease(), Some(7 * SECOND));
    let consul = || Recipe::ConsulLock(Default::default());
    let sale = Scenario::redis().with_lock(consul()).with_lease(20 * SECOND);
    assert_eq!(sale, Scenario::redis().with_lease(20 * SECOND).with_lock(consul()));
    assert_eq!(sale.lost_settings(), [""; 0]);
}

#[test]
fn each_of_many_buyers_has_a_turn() {
    let run = Scenario::zookeeper().with_buyers(20).with_faults([]).run(0).unwrap();
    let holders = std::collections::BTreeSet::from_iter(run.holders().into_iter().map(|it| it.0));
    assert_eq!(holders.len(), 20);
}

#[test]
fn a_late_write_breaks_a_renewed_lock_only_after_its_buyer_has_given_up() {
    let sale = |seconds: u32| {
        Scenario::redis()
            .with_lock(etcd())
            .with_faults([Fault::late_write(Who::Holder).lasting(seconds * SECOND)])
    };
    sale(40).sweep(0..1).must_find(Oversell);
    let message = failure(|| sale(10).sweep(0..1).must_find(Oversell));
    assert!(message.contains("keeps its lock while it waits up to 30s for the store"), "{message}");
}

#[test]
fn a_delay_adds_to_each_message_of_its_node() {
    let hold = |by| {
        let sale = Scenario::redis().with_lease(9 * SECOND).with_work(SECOND);
        let run =
            sale.with_faults([Fault::delay(Who::Store, by).at(When::StockSeen)]).run(0).unwrap();
        let (_, hold) = run.holders().remove(0);
        (hold.end - hold.start).as_secs()
    };
    assert_eq!([SECOND, 2 * SECOND].map(hold), [3, 5]);
}

#[test]
fn a_connection_reset_ends_the_lock_of_a_session() {
    let reset = Fault::connection_reset(Who::Holder).at(When::StockSeen);
    let sale = Scenario::redis().with_faults([reset]);
    sale.clone().sweep(0..1).must_never(TwoHolders);
    sale.with_lock(Recipe::named("pg-advisory").unwrap()).sweep(0..1).must_find(TwoHolders);
}

#[test]
fn an_outcome_has_a_short_text() {
    let run: Outcome = Scenario::redis()
        .with_faults([pause(6), pause(1).nth(99)])
        .but(|s| s.duration = 9 * SECOND)
        .run(0)
        .unwrap();
    insta::assert_snapshot!(run);
}

#[test]
fn the_smallest_run_has_no_longer_pause_than_the_test() {
    let sale = Scenario::redis().with_lease(30 * SECOND).with_work(15 * SECOND);
    let found: Found = sale.with_faults([pause(16)]).sweep(0..1).must_find(Oversell).shrunk_to(1);
    assert_eq!(found.scenario.faults[0].length, Some(16 * SECOND));
}

#[test]
fn the_smallest_run_stays_within_the_limits_of_a_search() {
    let found = Scenario::redis().search(Faults::everyday()).must_find(Oversell).shrunk_to(4);
    let faults = found.scenario.faults;
    assert!(faults.iter().all(|it| it.length <= Some(SECOND)), "{faults:?}");
}

#[test]
fn a_failure_names_the_lock_under_test_and_advises_in_rust() {
    let sale = Scenario::redis().but(|s| s.lock = Recipe::SetNxPlainDel(Default::default()));
    let sale = sale.with_lease(4 * SECOND).with_faults([pause(6)]);
    let message = failure(|| sale.sweep(0..1).must_never(Oversell));
    assert!(message.contains("seed 0 of \"set-nx-plain-del on one Redis\" shows it"), "{message}");
    assert!(
        message.contains(".with_token(TokenFrom::Store)") && !message.contains("shop."),
        "{message}"
    );
}

#[test]
fn a_lost_deduction_gets_its_advice_in_rust_too() {
    let dies = Fault::power_loss(Who::Master).at(When::UnreplicatedDeduction);
    let sale = Scenario::sentinel().with_stock_in(StockPlace::Redis).with_faults([dies]);
    let message = failure(|| {
        sale.sweep(0..1).must_hold("right books", |run| {
            if run.oversold() == 0 { Ok(()) } else { Err("oversold".to_owned()) }
        })
    });
    assert!(message.contains(".with_stock_in(StockPlace::RedisAndStore)"), "{message}");
}
