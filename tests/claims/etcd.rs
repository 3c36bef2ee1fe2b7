//! etcd's locks: a write that compares the key of a mutex is safe, and the lock alone is not.

use fencepost::claim::Claims as _;
use fencepost::judge::ViolationKind::{self, Oversell, TokenRegression, TwoHolders};
use fencepost::scenario::{Outcome, Recipe, Scenario};
use fencepost_scale::{first, seeds};
use fencepost_scenario::scenario::Version;
use fencepost_stories::of_corpus;

fn lacks(kind: ViolationKind) -> impl Fn(&Outcome) -> Result<(), String> + Sync {
    move |outcome| outcome.verdict.first(kind).map_or(Ok(()), |it| Err(it.detail.clone()))
}

/// Returns the hunt with the mutex and with the election, on each release.
fn variants() -> Vec<Scenario> {
    let hunt = of_corpus("etcd");
    let Recipe::EtcdMutex(lock) = hunt.lock.clone() else { panic!("{:?}", hunt.lock) };
    let election = hunt.clone().but(|s| s.lock = Recipe::EtcdElection(lock));
    let on = |scenario: Scenario| {
        ["etcd-3.4", "etcd-3.6"].map(|release| {
            scenario
                .clone()
                .but(|s| s.backend.as_mut().expect("servers").set_version(Version::named(release)))
        })
    };
    [hunt, election].into_iter().flat_map(on).collect()
}

#[test]
fn a_write_that_compares_the_key_of_a_mutex_never_oversells() {
    for scenario in first(1, variants().into_iter().filter(|it| !it.lock.is_role())) {
        scenario.clone().sweep(0..200).must_find(TwoHolders);
        scenario.sweep(seeds(100, 200)).must_hold("the books are right", lacks(Oversell));
    }
}

/// A write that has timed out can take effect later, and the leader's key is still the same then.
#[test]
fn the_key_of_a_leader_does_not_stop_its_own_late_write() {
    for scenario in variants().into_iter().filter(|it| it.lock.is_role()) {
        scenario.sweep(0..200).must_find(Oversell);
    }
}

#[test]
fn the_same_faults_oversell_with_a_plain_write() {
    let plain = of_corpus("etcd").but(|s| {
        if let Recipe::EtcdMutex(lock) = &mut s.lock {
            lock.compares_key = false;
        }
    });
    plain.sweep(0..200).must_find(Oversell);
}

#[test]
fn create_revisions_grow_from_holder_to_holder() {
    for scenario in first(1, variants()) {
        scenario.sweep(seeds(100, 200)).must_hold("tokens grow", lacks(TokenRegression));
    }
}
