//! Consul's lock: what its indexes guarantee, and what the lock delay does not.

use fencepost::claim::Claims as _;
use fencepost::judge::ViolationKind::{Oversell, TokenRegression, TwoHolders};
use fencepost::scenario::{FaultKind, Fencing, Recipe, Scenario};
use fencepost_stories::of_corpus;

fn fenced() -> Scenario {
    of_corpus("consul").but(|s| s.shop.fencing = Fencing::ReadsAndWrites)
}

#[test]
fn a_store_that_checks_the_lock_index_is_safe_although_holders_overlap() {
    of_corpus("consul").sweep(500..800).must_find(Oversell);
    fenced().sweep(500..800).must_find(TwoHolders);
    fenced().sweep(500..800).must_never(Oversell);
}

#[test]
fn only_the_lock_index_starts_again_with_a_deleted_key() {
    let deleting = |name| {
        fenced()
            .but(|s| s.lock = of_corpus(name).lock)
            .under(&[FaultKind::Pause, FaultKind::Crash], 3)
    };
    deleting("consul-deleted-key").sweep(0..100).must_find(TokenRegression);
    deleting("consul-modify-index").sweep(0..100).must_never(TokenRegression);
}

#[test]
fn the_longest_lock_delay_outlasts_the_wait_of_a_holder_that_is_cut_off() {
    let cut_off = |seconds| {
        of_corpus("consul-cut-holder").but(|s| {
            let Recipe::ConsulLock(lock) = &mut s.lock else { panic!("{:?}", s.lock) };
            lock.lock_delay = std::time::Duration::from_secs(seconds);
            s.faults[0].length = None;
            s.shop.lock_use.hold = Some((s.duration, s.duration));
        })
    };
    cut_off(15).sweep(0..30).must_find(TwoHolders);
    cut_off(60).sweep(0..30).must_never(TwoHolders);
}

#[test]
fn a_holder_releases_its_own_lock_after_a_restart_of_the_server() {
    let text = r#"
        title = "A restart under the holder"
        duration = "20s"
        backend = { kind = "consul", servers = 1 }
        lock = { recipe = "consul-lock" }
        shop = { stock = 100, buyers = 2, hold = "5s" }
        faults = [{ kind = "crash", node = "consul-1", when = { event = "stock-seen", after = "2s" }, for = "1ms" }]
    "#;
    let sale = fencepost::scenario::Scenario::from_toml("restart.toml", text).unwrap();
    assert_eq!(sale.run(271).unwrap().verdict.violations, []);
}
