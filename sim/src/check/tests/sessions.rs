//! Locks that end with a session or a connection.

use super::super::margin::{SizedFault, margin};
use super::super::probe::Probe;
use super::super::runner::Runner;
use super::*;

/// Returns the margins for two holders and for lost data, in milliseconds.
fn margins(lock: &str, settings: &str, work_ms: u64, fault: SizedFault) -> [Option<u64>; 2] {
    let base = question(lock, "", settings).unwrap().scenario;
    let watch = Watch::default();
    let mut runner = Runner::new(&watch, false);
    let probe = Probe::new(&base, Duration::from_millis(work_ms), 0, &mut runner).unwrap();
    let found = margin(&base, &probe, fault, None, &mut runner);
    [found.two_holders_ms, found.lost_data_ms]
}

#[track_caller]
fn assert_near(found: Option<u64>, expected: u64) {
    assert!(found.is_some_and(|it| it.abs_diff(expected) <= 500), "{found:?}, not {expected}");
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn a_holder_that_had_to_wait_has_less_of_its_lease() {
    // The TTL less the time between two renewals. Consul adds a second TTL and its lock delay.
    assert_near(margins("etcd", "", 10_000, SizedFault::Pause)[1], 39_500);
    assert_near(margins("consul", "", 3_000, SizedFault::Pause)[1], 37_500);
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn a_grant_can_arrive_after_its_session_has_ended() {
    // TCP sends a message again after 6.2 s, 12.6 s and 25.4 s. A cut that outlasts one try waits for the next.
    // With the loss probes of Consul's kernels, those times are 6.7 s, 13.3 s and 26.6 s.
    let at_most =
        |found: Option<u64>, most| assert!(found.is_some_and(|it| it <= most), "{found:?}");
    at_most(margins("consul", "lock.lock_delay=0s", 2_000, SizedFault::Cut)[0], 6_500);
    assert_near(margins("consul", "", 3_000, SizedFault::Cut)[0], 13_300);
    at_most(margins("etcd", "WithTTL=10", 1_000, SizedFault::Cut)[1], 6_500);
    assert_near(margins("etcd", "", 200, SizedFault::Cut)[0], 25_400);
}

#[test]
#[cfg_attr(not(long_tests), ignore = "second tier")]
fn a_client_that_misses_the_first_node_of_galera_locks_on_another() {
    let first = "backend.galera_nodes=3 backend.balance=first";
    let lost = margins("GET_LOCK", first, 2_000, SizedFault::Cut)[1];
    assert!(lost.is_some_and(|it| it <= 8_000), "{lost:?}");
}

#[test]
fn a_reset_connection_takes_its_lock_along() {
    for lock in ["GET_LOCK", "django-pglock"] {
        let report = answered(lock, "", "work=50ms", "");
        assert_eq!(level(&report.cases, "connection-reset"), Level::LosesData, "{lock}");
    }
}
