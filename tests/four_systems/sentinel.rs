//! `SET NX PX` on a master with two replicas and three Sentinels. An old master grants the lock until it learns of
//! the new one. Both count tokens, so the token has to come from the store.

use fencepost::prelude::*;

use crate::{SECOND, oversells_without, seeds, survives};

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
    sale.sweep(seeds(8, 300)).must_never(ViolationKind::Oversell);
}
