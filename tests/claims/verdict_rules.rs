//! Each of these sweeps has another verdict without one rule of the choice of moments, or of the judge.

use fencepost::judge::ViolationKind::{Oversell, StuckLock, TwoHolders};
use fencepost::prelude::*;
use fencepost_stories::finds;

const MS: Duration = Duration::from_millis(1);

/// The pause outlasts the lease only if it begins just before a renewal, and only the last turn has that phase.
#[test]
fn anytime_tries_the_last_moment_of_each_kind() {
    let pause = Fault::pause(Who::Holder).at(When::StockSeen).lasting(6_003 * MS).anytime();
    let etcd = Scenario::redis().with_lock(Recipe::EtcdMutex(Default::default()));
    etcd.with_lease(9_000 * MS).with_faults([pause]).sweep(0..1).must_find(Oversell);
}

/// The work takes 1 to 2 s under a lease of 4 s, so this pause needs almost the longest one.
#[test]
fn anytime_takes_the_longest_work() {
    let pause = Fault::pause(Who::Holder).lasting(2_050 * MS).anytime();
    Scenario::redis().with_faults([pause]).sweep(0..1).must_find(TwoHolders);
}

/// One Sentinel of three can find a master down under a quorum of 1, but cannot lead a failover. No lock could work.
#[test]
fn a_lock_is_not_stuck_if_the_sentinels_have_a_quorum_but_no_majority() {
    let dead = ["redis-1", "sentinel-1", "sentinel-2"];
    let dead = dead.map(|it| Fault::power_loss(Who::Node(it)).exactly());
    let mut sale = Scenario::sentinel().with_faults(dead).but(|s| s.duration = 12_000 * MS);
    let Some(Backend::RedisSentinel(group)) = &mut sale.backend else { unreachable!() };
    group.quorum = 1;
    assert!(!finds(|| drop(sale.sweep(0..1).must_find(StuckLock))), "a stuck lock");
}
