//! `SET NX PX` on a master with two replicas and three Sentinels. A new master can lack the lock, and an old
//! master grants it until it learns of the new one. Both count tokens, so the token has to come from the store.

use fencepost::prelude::*;

use crate::{SECOND, oversells_without, seeds, survives};

#[test]
fn a_master_that_dies_before_it_replicates_oversells() {
    let death = Fault::power_loss(Who::Master).at(When::BeforeReplication);
    let sale = Scenario::sentinel()
        .with_lease(Duration::from_secs(30))
        .with_work(Duration::from_secs(10))
        .with_faults([death])
        .but(|s| s.duration = Duration::from_secs(26));
    assert!((0..20).all(|seed| sale.run(seed).unwrap().oversold() > 0));
}

fn master_dies() -> Scenario {
    let death = Fault::power_loss(Who::Master).at(When::BeforeReplication);
    Scenario::sentinel().with_lease(30 * SECOND).with_work(10 * SECOND).with_faults([death])
}

/// The counter dies with the lock, so both holders have the same token.
#[test]
fn the_locks_token_repeats_on_the_new_master() {
    let sale = master_dies().with_token(TokenFrom::Lock);
    let run = sale.run(0).unwrap();
    assert!(run.oversold() > 0 && run.verdict.first(ViolationKind::TokenRegression).is_some());
    insta::assert_snapshot!(sale.story(&run));
}

#[test]
fn the_stores_token_outlives_the_master() {
    insta::assert_snapshot!(oversells_without(TokenFrom::Store, master_dies()));
}

fn waits_for_a_replica(sale: &mut Scenario) {
    let Recipe::SetNx(lock) = &mut sale.lock else { unreachable!() };
    lock.wait_replicas = 1;
}

/// The client gets no reply to `WAIT 1`, so it does not use the lock. It asks the new master.
#[test]
fn wait_survives_that_death() {
    master_dies().but(waits_for_a_replica).sweep(0..20).must_never(ViolationKind::TwoHolders);
}

/// `WAIT 1` counts any replica, also one that the Sentinels cannot reach.
#[test]
fn wait_oversells_if_a_replica_stays_with_the_old_master() {
    let cut =
        Fault::partition([Who::Master, Who::Node("redis-2"), Who::Holder]).lasting(10 * SECOND);
    let sale = Scenario::sentinel().but(waits_for_a_replica).with_faults([cut]);
    assert!(sale.run(0).unwrap().oversold() > 0);
}

#[test]
fn it_survives_a_short_pause_and_the_death_of_a_master_whose_lock_is_copied() {
    survives(Scenario::sentinel().with_faults([Fault::pause(Who::Holder).lasting(SECOND)]));
    survives(Scenario::sentinel().with_faults([Fault::power_loss(Who::Master).after(SECOND / 2)]));
}

#[test]
fn a_pause_longer_than_the_lease_oversells() {
    let pause = Fault::pause(Who::Holder).at(When::StockSeen).lasting(15 * SECOND);
    let sale = Scenario::sentinel().with_faults([pause]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Store, sale));
}

#[test]
fn a_partition_around_master_and_holder_oversells() {
    let cut = Fault::partition([Who::Master, Who::Holder]).lasting(10 * SECOND);
    let sale = Scenario::sentinel().with_faults([cut]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Store, sale));
}

#[test]
fn a_planned_failover_oversells() {
    let failover = Fault::failover();
    let sale = Scenario::sentinel().with_faults([failover]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Store, sale));
}

#[test]
fn the_stores_token_cures_random_faults() {
    let sale = Scenario::sentinel().with_token(TokenFrom::Store);
    sale.sweep(seeds(100, 300)).must_never(ViolationKind::Oversell);
}
