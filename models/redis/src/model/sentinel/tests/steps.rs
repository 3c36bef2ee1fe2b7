//! When a Sentinel gives a failover up.

use super::*;

#[test]
fn an_election_is_lost_after_ten_seconds_and_less_than_one_more() {
    let mut sentinel = lone_sentinel(1, 2);
    events_at(&mut sentinel, 0, |it, context| it.start_failover(false, context));
    let delay_ms = sentinel.group.failover.started_ms - NOW_MS;
    assert!((0..1000).contains(&delay_ms), "{delay_ms}");
    assert_eq!(go_on(&mut sentinel, delay_ms + 10_000), ["+vote-for-leader"]);
    assert_eq!(go_on(&mut sentinel, delay_ms + 10_001), ["-failover-abort-not-elected"]);
}

#[test]
fn a_promotion_that_is_not_seen_within_the_timeout_is_given_up() {
    let mut sentinel = promoting(1);
    assert_eq!(go_on(&mut sentinel, 180_000), NOTHING);
    assert_eq!(sentinel.group.failover.step.map(|it| it.as_str()), Some("wait_promotion"));
    assert_eq!(go_on(&mut sentinel, 180_001), ["-failover-abort-slave-timeout"]);
    assert_eq!((sentinel.group.failover.step, sentinel.group.promoted()), (None, None));
}
