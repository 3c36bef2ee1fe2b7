//! Curator's lock on three ZooKeeper servers. The lease is the holder's session, which its heartbeats renew. A new
//! leader keeps the lock and its token, so the lock's own token is safe.

use fencepost::prelude::*;

use crate::{SECOND, oversells_without, seeds, survives};

fn works_long(sale: &mut Scenario) {
    sale.shop.lock_use.hold = Some((15 * SECOND, 15 * SECOND));
}

#[test]
fn it_survives_a_short_pause_a_new_leader_and_a_clock_step() {
    // The session has to outlast the election of 3 s and the reconnect. One of 4 s seldom fails, but it can.
    let sale = || Scenario::zookeeper().with_lease(10 * SECOND);
    survives(sale().with_faults([Fault::pause(Who::Holder).lasting(SECOND)]));
    survives(sale().with_faults([Fault::power_loss(Who::Master)]));
    survives(sale().with_faults([Fault::partition([Who::Master]).lasting(5 * SECOND)]));
    survives(sale().with_faults([Fault::clock_step(Who::Master, 3600 * SECOND)]));
}

#[test]
fn a_pause_longer_than_the_lease_oversells() {
    let pause = Fault::pause(Who::Holder).at(When::StockSeen).lasting(15 * SECOND);
    let sale = Scenario::zookeeper().with_faults([pause]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Lock, sale));
}

#[test]
fn a_partition_around_a_slow_holder_oversells() {
    let cut = Fault::partition([Who::Holder]).lasting(8 * SECOND);
    let sale = Scenario::zookeeper().but(works_long).with_faults([cut]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Lock, sale));
}

/// Curator gives its session up while no majority runs, and the holder works on.
#[test]
fn a_slow_restart_of_two_servers_oversells() {
    let one = Fault::restart(Who::Node("zk-1")).lasting(6 * SECOND);
    let other = Fault::restart(Who::Node("zk-2")).lasting(6 * SECOND);
    let sale = Scenario::zookeeper().but(works_long).with_faults([one, other]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Lock, sale));
}

#[test]
fn the_stores_token_cures_random_faults() {
    let sale = Scenario::zookeeper().with_token(TokenFrom::Store);
    sale.sweep(seeds(100, 300)).must_never(ViolationKind::Oversell);
}
