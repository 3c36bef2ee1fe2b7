//! Roles that a client holds for long, and a lock that is one znode: what sets them apart from a queue of clients that
//! each hold a lock for one order. Under many seeds.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost::claim::Claims as _;
use fencepost::corpus;
use fencepost::judge::ViolationKind::{ForeignRelease, StuckLock, TwoHolders};
use fencepost::scenario::{Backend, FaultKind, Recipe, Scenario, ZooKeeper};
use fencepost_core::note::Note;
use fencepost_scenario::scenario::FaultTargets;
use fencepost_stories::sale;
use fencepost_zookeeper::locks::zookeeper::EphemeralNodeSettings;

/// A scenario that comes with fencepost.
fn known(name: &str) -> Scenario {
    let known = corpus::find(name).unwrap_or_else(|| panic!("there is no {name}"));
    Scenario::from_toml(known.name, known.toml).unwrap_or_else(|error| panic!("{error:?}"))
}

fn ensemble() -> Backend {
    Backend::ZooKeeper(ZooKeeper::default())
}

#[test]
fn only_the_leader_orders_and_turns_bring_every_client_to_it() {
    for (name, leaders) in [("leader-latch", 1), ("leader-selector", 3)] {
        let lock = Recipe::named(name).expect("a recipe");
        let scenario = sale(lock, ensemble()).but(|s| {
            s.shop.stock = 1_000;
            s.shop.buyer.browse.1 = s.duration / 60;
        });
        scenario.sweep(0..20).must_hold("the leaders order, one at a time", |outcome| {
            let writers = outcome.run.history.notes().filter_map(|(.., note)| match note {
                Note::WriteTaken { from, .. } => Some(*from),
                _ => None,
            });
            let writers: BTreeSet<_> = writers.collect();
            match (writers.len(), outcome.verdict.violations.first()) {
                (number, None) if number == leaders => Ok(()),
                (number, violation) => Err(format!("{number} have ordered; {violation:?}")),
            }
        });
    }
}

#[test]
fn after_an_outage_a_latch_that_does_not_check_its_session_lets_two_clients_lead() {
    known("leader-latch-old-node").sweep(0..20).must_find(TwoHolders);
    known("leader-latch-own-session").sweep(0..20).must_never(TwoHolders);
}

#[test]
fn a_latch_that_finds_no_parent_leaves_its_role_free_until_curator_5_8() {
    known("leader-latch-empty-disk").sweep(0..10).must_find(StuckLock);
    known("leader-latch-new-parent").sweep(0..10).must_never(StuckLock);
}

#[test]
fn a_broken_connection_leaves_a_role_free_unless_its_clients_queue_up_again() {
    known("leader-selector-no-requeue").sweep(0..10).must_find(StuckLock);
    known("leader-selector-requeue").sweep(0..10).must_never(StuckLock);
}

#[test]
fn a_release_that_checks_the_owner_deletes_no_other_clients_node_while_the_servers_agree() {
    let in_bad_times = |checks_owner| {
        let mut lock = EphemeralNodeSettings::default();
        lock.session_timeout = Duration::from_secs(4);
        lock.release_checks_owner = checks_owner;
        let kinds = [FaultKind::Pause, FaultKind::Partition, FaultKind::DropConnection];
        sale(Recipe::EphemeralNode(lock), ensemble()).but(|s| {
            s.shop.stock = 1_000;
            let random = s.draw_faults(kinds.to_vec(), 6);
            (random.on, random.focused) = (Some(FaultTargets::Clients), true);
        })
    };
    in_bad_times(false).sweep(0..400).must_find(ForeignRelease);
    in_bad_times(true).sweep(0..100).must_never(ForeignRelease);
}
