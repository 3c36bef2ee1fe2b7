//! How the other replicas come to follow the promoted one.

use super::*;
use crate::model::sentinel::instance::Reconfiguration;

/// The first replica, node 2, has become the master, and the second one has been told to follow it.
fn promoted(replicas: u16, parallel_syncs: u32) -> Sentinel {
    let mut sentinel = promoting(replicas);
    sentinel.settings.parallel_syncs = parallel_syncs;
    events_at(&mut sentinel, 0, |it, context| it.promotion_is_seen(0, context));
    assert_eq!(go_on(&mut sentinel, 0), ["+slave-reconf-sent"]);
    sentinel
}

#[test]
fn the_next_replica_is_told_when_the_last_one_is_in_step_with_the_new_master() {
    let mut sentinel = promoted(3, 1);
    let mut reports = |master, is_link_up| {
        let facts = &mut sentinel.group.replicas[1].replica;
        (facts.follows, facts.is_link_up) = (Some(NodeId(master)), is_link_up);
        events_at(&mut sentinel, 0, |it, context| {
            it.track_reconfiguration(1, context);
            it.go_on_with_failover(context);
        })
    };
    assert_eq!(reports(1, true), NOTHING);
    assert_eq!(reports(2, false), ["+slave-reconf-inprog"]);
    assert_eq!(reports(2, true), ["+slave-reconf-done", "+slave-reconf-sent"]);
}

#[test]
fn a_replica_has_ten_seconds_to_obey() {
    let mut sentinel = promoted(2, 2);
    assert_eq!(go_on(&mut sentinel, 10_000), NOTHING);
    let told = go_on(&mut sentinel, 10_001);
    assert_eq!(told, ["-slave-reconf-sent-timeout", "+slave-reconf-sent", "+failover-end"]);
}

#[test]
fn a_failover_that_runs_out_of_time_tells_each_connected_replica_that_still_waits() {
    let mut sentinel = promoted(4, 1);
    sentinel.group.replicas[3].link.is_disconnected = true;
    let told = go_on(&mut sentinel, 180_001);
    assert_eq!(told, ["+failover-end-for-timeout", "+failover-end", "+slave-reconf-sent-be"]);
    assert_eq!(sentinel.group.replicas[2].replica.reconfiguration, Reconfiguration::Sent);
}
