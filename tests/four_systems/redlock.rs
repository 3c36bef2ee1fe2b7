//! RedLock on five independent servers. The holder needs three of them. It gets no token, so the store issues one.
//! The client follows redsync, which has a time-out for a silent server. node-redlock 5 has none.

use fencepost::prelude::*;

use crate::{SECOND, oversells_without, seeds, survives};

#[test]
fn it_survives_a_short_pause_and_the_loss_of_a_minority() {
    survives(Scenario::redlock().with_faults([Fault::pause(Who::Holder).lasting(SECOND)]));
    survives(Scenario::redlock().with_faults([Fault::power_loss(Who::Node("redis-1"))]));
    survives(
        Scenario::redlock()
            .with_faults([Fault::partition([Who::Node("redis-1"), Who::Node("redis-2")])]),
    );
}

#[test]
fn a_pause_longer_than_the_lease_oversells() {
    let pause = Fault::pause(Who::Holder).at(When::StockSeen).lasting(15 * SECOND);
    let sale = Scenario::redlock().with_faults([pause]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Store, sale));
}

#[test]
fn a_partition_between_holder_and_store_oversells() {
    let cut = Fault::partition_between([Who::Holder], [Who::Store])
        .at(When::StockSeen)
        .lasting(8 * SECOND);
    let sale = Scenario::redlock().with_faults([cut]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Store, sale));
}

#[test]
fn a_restart_under_a_bare_majority_oversells() {
    let two = [Who::Node("redis-4"), Who::Node("redis-5")];
    let cut = Fault::partition(two).at(When::Start).lasting(SECOND / 2);
    let restart = Fault::restart(Who::Node("redis-3"));
    let sale = Scenario::redlock().with_faults([cut, restart]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Store, sale));
}

#[test]
fn a_clock_step_under_a_bare_majority_oversells() {
    let two = [Who::Node("redis-4"), Who::Node("redis-5")];
    let cut = Fault::partition(two).at(When::Start).lasting(SECOND / 2);
    let step = Fault::clock_step(Who::Node("redis-3"), 5 * SECOND);
    let sale = Scenario::redlock().with_faults([cut, step]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Store, sale));
}

#[test]
fn the_stores_token_cures_random_faults() {
    let sale = Scenario::redlock().with_token(TokenFrom::Store);
    sale.sweep(seeds(100, 300)).must_never(ViolationKind::Oversell);
}
