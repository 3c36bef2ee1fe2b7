//! When somebody is taken to be down.

use super::*;
use crate::model::sentinel::answers::tests::reply;
use crate::model::sentinel::down::Peers;
use crate::model::sentinel::link::Asked;

#[test]
fn one_that_does_not_answer_is_down_after_the_time_that_was_set() {
    let mut rig = group();
    rig.notes.clear();
    rig.crash(2);
    rig.pass(4900);
    assert_eq!(events_of(&rig, "+sdown"), []);
    rig.pass(1300);
    let down = "slave 10.0.0.2:6379 10.0.0.2 6379 @ mymaster 10.0.0.1 6379".to_owned();
    let mut seen = events_of(&rig, "+sdown");
    seen.sort();
    assert_eq!(seen, SENTINELS.map(|node| (node, down.clone())));
    assert_eq!(events_of(&rig, "+odown"), [], "nobody is asked about a replica");
    start_server(&mut rig, 2);
    rig.pass(3000);
    assert_eq!(events_of(&rig, "-sdown").len(), 3);
}

#[test]
fn one_sentinel_alone_finds_the_master_down_and_does_nothing() {
    let mut rig = group();
    rig.notes.clear();
    rig.cut(11, 1);
    rig.pass(30_000);
    assert!(events(&rig, 11).contains(&"+sdown"));
    assert_eq!(events_of(&rig, "+odown"), []);
    assert_eq!(events_of(&rig, "+try-failover"), []);
    assert_eq!(master_by(&mut rig, 11), Some(1));
    rig.heal();
    rig.pass(20_000);
    assert!(events(&rig, 11).contains(&"-sdown"));
}

#[test]
fn a_master_that_says_it_is_a_replica_is_down_in_the_end() {
    let mut rig = group();
    rig.notes.clear();
    rig.ask(1, "REPLICAOF 10.0.0.9 6379");
    // Ten seconds to the next INFO, then five and twice ten.
    rig.pass(24_000);
    assert_eq!(events_of(&rig, "+sdown"), []);
    rig.pass(15_000);
    assert!(events_of(&rig, "+sdown").iter().any(|(_, what)| what.starts_with("master ")));
    assert!(!events_of(&rig, "+switch-master").is_empty());
}

fn look(sentinel: &mut Sentinel, after_ms: i64) -> Vec<&'static str> {
    events_at(sentinel, after_ms, |it, context| {
        it.look_whether_down(Id::Master, context);
        it.ask_others(Peers::WithoutFreshAnswer, context);
        it.look_whether_objectively_down(context);
    })
}

#[test]
fn a_master_is_down_only_when_its_limit_is_past() {
    for (unanswered_since_ms, role, limit_ms) in
        [(Some(NOW_MS), Role::Master, 5000), (None, Role::Replica, 25_000)]
    {
        let mut sentinel = lone_sentinel(0, 2);
        if let Some(sent_ms) = unanswered_since_ms {
            sentinel.group.master.link.pulse.record_ping(sent_ms);
        }
        sentinel.group.master.role.value = role;
        assert_eq!(look(&mut sentinel, limit_ms), NOTHING);
        assert_eq!(look(&mut sentinel, limit_ms + 1), ["+sdown"]);
    }
}

#[test]
fn the_answer_of_a_peer_counts_for_five_seconds() {
    let mut sentinel = lone_sentinel(0, 2);
    sentinel.group.master.link.pulse.record_ping(1);
    let peer = &mut sentinel.group.sentinels[0].peer;
    peer.answers.file(&reply(1, "me", 0), NOW_MS);
    assert_eq!(look(&mut sentinel, 0), ["+sdown", "+odown"]);
    assert_eq!(look(&mut sentinel, 5000), NOTHING);
    assert_eq!(look(&mut sentinel, 5001), ["-odown"]);
    assert_eq!(sentinel.group.sentinels[0].peer.answers.vote(), None);
}

#[test]
fn only_a_new_candidate_asks_a_peer_that_has_answered_within_a_second() {
    for (peers, after_ms, asks) in [
        (Peers::All, 0, true),
        (Peers::WithoutFreshAnswer, 999, false),
        (Peers::WithoutFreshAnswer, 1000, true),
    ] {
        let mut sentinel = lone_sentinel(0, 1);
        sentinel.group.master.is_down = true;
        sentinel.group.sentinels[0].link.is_disconnected = true;
        events_at(&mut sentinel, 0, |it, context| it.reconnect(Id::Sentinel(0), context));
        events_at(&mut sentinel, after_ms, |it, context| it.ask_others(peers, context));
        let pending = &sentinel.group.sentinels[0].link.pending;
        assert_eq!(pending.contains(&Asked::IsMasterDown), asks, "after {after_ms} ms");
    }
}
