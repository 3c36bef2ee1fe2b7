//! `SET NX PX` on one Redis. The key is the lock: it ends with its lease, and with the server's memory.

use fencepost::prelude::*;

use crate::{SECOND, oversells_without, seeds, survives};

#[test]
fn it_survives_a_short_pause_a_dead_holder_and_an_unreachable_server() {
    survives(Scenario::redis().with_faults([Fault::pause(Who::Holder).lasting(SECOND)]));
    survives(Scenario::redis().with_faults([Fault::power_loss(Who::Holder)]));
    survives(Scenario::redis().with_faults([Fault::partition([Who::Master]).lasting(5 * SECOND)]));
}

#[test]
fn a_pause_longer_than_the_lease_oversells() {
    let pause = Fault::pause(Who::Holder).at(When::StockSeen).lasting(15 * SECOND);
    let sale = Scenario::redis().with_faults([pause]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Lock, sale));
}

/// TCP sends the write again after the cut.
#[test]
fn a_partition_between_holder_and_store_oversells() {
    let cut = Fault::partition_between([Who::Holder], [Who::Store])
        .at(When::StockSeen)
        .lasting(8 * SECOND);
    let sale = Scenario::redis().with_faults([cut]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Lock, sale));
}

/// Redis forgets its counter too, so the token has to come from the store.
#[test]
fn a_restart_oversells() {
    let restart = Fault::restart(Who::Master).at(When::StockSeen);
    let sale = Scenario::redis().with_faults([restart]);
    insta::assert_snapshot!(oversells_without(TokenFrom::Store, sale));
}

/// The key never expires. `SET NX PX` does both in one command.
#[test]
fn a_crash_between_setnx_and_expire_blocks_all_clients() {
    let sale = Scenario::redis().with_faults([Fault::restart(Who::Holder).at(When::KeySet)]);
    sale.clone().sweep(0..20).must_never(ViolationKind::StuckLock);
    let two_steps =
        sale.but(|s| s.lock = Recipe::SetnxExpire(Default::default())).with_lease(4 * SECOND);
    insta::assert_snapshot!(two_steps.sweep(0..1).must_find(ViolationKind::StuckLock).story());
}

#[test]
fn the_stores_token_cures_random_faults() {
    let sale = Scenario::redis().with_token(TokenFrom::Store);
    sale.sweep(seeds(100, 300)).must_never(ViolationKind::Oversell);
}
