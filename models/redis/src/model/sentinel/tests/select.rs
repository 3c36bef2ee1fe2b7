//! Which replicas may become the master.

use super::*;

/// `outage_ms` says how long the master has been down.
fn is_usable(outage_ms: Option<i64>, change: impl FnOnce(&mut Instance)) -> bool {
    let mut sentinel = lone_sentinel(1, 0);
    sentinel.group.master.is_down = outage_ms.is_some();
    sentinel.group.master.down_since_ms = NOW_MS - outage_ms.unwrap_or(0);
    change(&mut sentinel.group.replicas[0]);
    sentinel.best_replica().is_some()
}

#[test]
fn a_replica_that_is_down_disconnected_or_silent_is_not_chosen() {
    assert!(!is_usable(None, |it| it.is_down = true));
    assert!(!is_usable(None, |it| it.link.is_disconnected = true));
    assert!(is_usable(None, |it| it
        .link
        .pulse
        .record_reply(&Reply::status("PONG"), NOW_MS - 5000)));
    assert!(!is_usable(None, |it| it
        .link
        .pulse
        .record_reply(&Reply::status("PONG"), NOW_MS - 5001)));
}

#[test]
fn a_replica_whose_info_is_old_is_not_chosen() {
    for (outage_ms, limit_ms) in [(None, 30_000), (Some(0), 5000)] {
        assert!(is_usable(outage_ms, |it| it.info_ms -= limit_ms));
        assert!(!is_usable(outage_ms, |it| it.info_ms -= limit_ms + 1));
    }
}

#[test]
fn a_replica_may_have_lost_its_master_ten_times_down_after_before_the_outage() {
    assert!(is_usable(Some(7000), |it| it.replica.link_down_ms = 57_000));
    assert!(!is_usable(Some(7000), |it| it.replica.link_down_ms = 57_001));
}
