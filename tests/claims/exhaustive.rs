//! Exhaustive placement of faults: no single fault makes a fenced sale on an ensemble oversell, and no pair does.
//!
//! Two pauses or crashes have 178,000 placements, and two faults of any kinds have 5,446,651. Each takes about a
//! millisecond, so the tests of pairs run one shard. `FENCEPOST_SHARD=I/N` chooses another, and `1/1` runs them all.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost::judge::ViolationKind::{Oversell, TokenRegression, TwoHolders};
use fencepost::scenario::{Backend, Recipe, Scenario, ZooKeeper};
use fencepost_core::shop::Fencing;
use fencepost_explore::exhaust::{Exhaust, ExhaustReport};
use fencepost_explore::hunt::Shard;
use fencepost_faults::FaultKind;
use fencepost_scale::scaled;
use fencepost_stories::sale;
use fencepost_zookeeper::locks::zookeeper::ZooKeeperLockSettings;

/// Two buyers and one piece on three servers, which a store guards that checks tokens on reads and writes.
fn fenced_sale() -> Scenario {
    let lock = ZooKeeperLockSettings {
        session_timeout: Duration::from_secs(4),
        ..ZooKeeperLockSettings::default()
    };
    let ensemble = ZooKeeper {
        tick: Duration::from_millis(500),
        logs_before_ack: true,
        ..ZooKeeper::default()
    };
    sale(Recipe::ZooKeeper(lock), Backend::ZooKeeper(ensemble)).but(|s| {
        s.duration = Duration::from_secs(30);
        (s.shop.stock, s.shop.buyers) = (1, 2);
        s.shop.fencing = Fencing::ReadsAndWrites;
        s.shop.buyer.store_timeout = Duration::from_secs(3);
    })
}

/// Nothing was sold twice and no token went back, in whatever part of the placements was run.
fn holds_within_its_bound(report: &ExhaustReport) {
    assert_eq!(report.counts.failed_seeds, 0, "{:?}", report.counts.failures);
    for kind in [Oversell, TokenRegression] {
        assert!(!report.first.contains_key(&kind), "{:#?}", report.first[&kind]);
    }
}

/// All of them were run, and there was something to see.
fn is_complete(report: &ExhaustReport) {
    assert_eq!(report.counts.seeds, report.placements, "all of them are run");
    assert!(report.first.contains_key(&TwoHolders), "a pause is enough for two holders");
}

#[test]
fn no_single_fault_makes_a_fenced_sale_on_an_ensemble_oversell() {
    let exhaust = Exhaust::of(fenced_sale(), 1).expect("runs").at_changes();
    let report = exhaust.run().expect("threads");
    assert_eq!(report.kinds.len(), 11, "all but failovers, which an ensemble has none of");
    holds_within_its_bound(&report);
    is_complete(&report);
}

/// Runs one of `shards` shards of the placements.
fn holds_in_a_shard(exhaust: Exhaust, shards: u32) {
    let shard = std::env::var("FENCEPOST_SHARD").unwrap_or_else(|_| format!("1/{shards}"));
    let shard = Shard::parse(&shard).expect("FENCEPOST_SHARD=I/N");
    let report = exhaust.shard(shard).run().expect("threads");
    holds_within_its_bound(&report);
    let own = shard.seeds(&(0..report.placements));
    assert_eq!(report.counts.seeds, own.end - own.start, "all of its part are run");
    if own == (0..report.placements) {
        is_complete(&report);
    }
}

#[test]
fn nor_do_two_pauses_or_crashes() {
    let kinds = BTreeSet::from([FaultKind::Pause, FaultKind::Crash]);
    let exhaust = Exhaust::of(fenced_sale(), 2).expect("runs").at_changes();
    holds_in_a_shard(exhaust.only(&kinds), scaled(500, 1));
}

#[test]
fn nor_do_two_of_any_kinds() {
    holds_in_a_shard(Exhaust::of(fenced_sale(), 2).expect("runs").at_changes(), scaled(15_000, 50));
}
