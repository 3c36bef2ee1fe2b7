//! A failover from end to end.

use super::*;

/// A step of the failover as the one that leads it tells it.
const STEPS: [&str; 12] = [
    "+try-failover",
    "+vote-for-leader",
    "+elected-leader",
    "+failover-state-select-slave",
    "+selected-slave",
    "+failover-state-send-slaveof-noone",
    "+failover-state-wait-promotion",
    "+promoted-slave",
    "+failover-state-reconf-slaves",
    "+slave-reconf-sent",
    "+failover-end",
    "+switch-master",
];

#[test]
fn the_master_dies_and_a_replica_takes_its_place() {
    let mut rig = group();
    rig.ask(1, "SET lock mine");
    rig.pass(100);
    rig.notes.clear();
    rig.crash(1);
    rig.pass(25_000);
    let [leader] = &events_of(&rig, "+elected-leader")[..] else { panic!("one is elected") };
    let told = events(&rig, leader.0);
    let mut rest = told.iter();
    for step in STEPS {
        assert!(rest.any(|event| *event == step), "{step} in {told:?}");
    }
    let masters = SENTINELS.map(|node| master_by(&mut rig, node));
    let new = masters[0].expect("a master");
    assert!(new != 1 && masters == [Some(new); 3], "{masters:?}");
    assert_eq!(rig.info(new, "role").as_deref(), Some("master"));
    assert_eq!(rig.info(5 - new, "master_link_status").as_deref(), Some("up"));
    assert_eq!(rig.ask(new, "GET lock"), Some(Reply::Bulk("mine".into())));
    let learnt = events_of(&rig, "+config-update-from");
    assert_eq!(learnt.len(), 2, "the others learn of it from the leader's hello: {learnt:?}");
}

#[test]
fn the_old_master_comes_back_as_one_and_is_made_a_replica() {
    let mut rig = group();
    rig.crash(1);
    rig.pass(25_000);
    start_server(&mut rig, 1);
    rig.pass(1000);
    assert_eq!(rig.info(1, "role").as_deref(), Some("master"), "nobody has told it yet");
    assert_eq!(rig.ask(1, "SET lock other"), Some(Reply::OK), "two masters take writes");
    rig.pass(30_000);
    assert_eq!(rig.info(1, "role").as_deref(), Some("slave"));
    assert!(!events_of(&rig, "+convert-to-slave").is_empty());
    rig.pass(10_000);
    assert_eq!(rig.ask(1, "GET lock"), Some(Reply::Nil), "what it took alone is gone");
}

#[test]
fn a_master_that_was_cut_off_goes_on_until_it_is_reached() {
    let mut rig = group();
    for node in SERVERS.into_iter().chain(SENTINELS).filter(|node| *node != 1) {
        rig.cut(1, node);
    }
    rig.pass(25_000);
    let new = master_by(&mut rig, 12).expect("a master");
    assert_ne!(new, 1);
    assert_eq!(rig.ask(1, "SET lock mine NX"), Some(Reply::OK));
    assert_eq!(rig.ask(new, "SET lock other NX"), Some(Reply::OK), "one lock, two holders");
    rig.heal();
    rig.pass(60_000);
    assert_eq!(rig.info(1, "role").as_deref(), Some("slave"));
}

#[test]
fn the_replica_with_most_of_the_stream_is_chosen() {
    // One of the two would also win by its run id.
    for (behind, ahead) in [(2, 3), (3, 2)] {
        let mut rig = group();
        rig.cut(1, behind);
        rig.ask(1, "SET lock mine");
        rig.crash(1);
        rig.pass(12_000);
        assert_eq!(master_by(&mut rig, 11), Some(ahead));
    }
}

#[test]
fn a_replica_that_lost_its_master_long_ago_is_not_chosen() {
    let mut rig = group();
    rig.cut(1, 2);
    rig.cut(1, 3);
    // A replica notices after 60 s, and stays usable for ten times `down_after`.
    rig.pass(120_000);
    rig.crash(1);
    rig.pass(12_000);
    assert_ne!(events_of(&rig, "-failover-abort-no-good-slave"), []);
    assert_eq!(events_of(&rig, "+switch-master"), []);
}

#[test]
fn a_replica_of_priority_zero_is_never_chosen() {
    let mut rig = group();
    for node in [2, 3] {
        rig.ask(node, "CONFIG SET replica-priority 0");
    }
    rig.pass(12_000);
    rig.crash(1);
    rig.pass(25_000);
    assert!(!events_of(&rig, "-failover-abort-no-good-slave").is_empty());
    assert_eq!(events_of(&rig, "+switch-master"), []);
    assert_eq!(
        rig.ask(11, "SENTINEL FAILOVER mymaster"),
        Some(Reply::error("NOGOODSLAVE No suitable replica to promote"))
    );
}

#[test]
fn a_failover_by_command_needs_nobodys_vote_and_loses_the_old_masters_clients() {
    let mut rig = group();
    rig.notes.clear();
    let client = rig.client(1);
    assert_eq!(rig.ask(11, "SENTINEL FAILOVER mymaster"), Some(Reply::OK));
    let again = rig.ask(11, "SENTINEL FAILOVER mymaster");
    assert_eq!(again, Some(Reply::error("INPROG Failover already in progress")));
    rig.pass(10_000);
    let new = master_by(&mut rig, 11).expect("a master");
    assert_ne!(new, 1);
    // The old master is up: it is one of those who are told to follow.
    rig.pass(30_000);
    assert_eq!(rig.info(1, "role").as_deref(), Some("slave"));
    assert!(!rig.is_open(client), "it was hung up on, so that it asks who the master is");
}

#[test]
fn without_a_majority_of_sentinels_nobody_is_elected() {
    // With a greater quorum, the last Sentinel would begin no election.
    let mut rig = group_with(&SentinelSettings { quorum: 1, ..settings() });
    for node in [12, 13, 1] {
        rig.crash(node);
    }
    rig.pass(20_000);
    assert_eq!(events_of(&rig, "+elected-leader"), []);
    assert_ne!(events_of(&rig, "-failover-abort-not-elected"), []);
}

/// A replica that is told to follow the new master and does not is told once more, and not waited for.
#[test]
fn a_failover_does_not_wait_for_a_replica_that_does_not_follow() {
    let down_after = Duration::from_secs(30);
    let mut rig = group_with(&SentinelSettings { down_after, parallel_syncs: 2, ..settings() });
    rig.ask(11, "SENTINEL FAILOVER mymaster");
    let deadline_ms = rig.now_ms() + 10_000;
    while events_of(&rig, "+slave-reconf-sent").is_empty() {
        assert!(rig.now_ms() < deadline_ms, "no replica is told");
        rig.pass(1);
    }
    let told = events_of(&rig, "+slave-reconf-sent")[0].1.clone();
    let slow = SERVERS.into_iter().find(|node| told.starts_with(&format!("slave 10.0.0.{node}:")));
    let slow = slow.expect("a replica");
    for sentinel in SENTINELS {
        rig.cut(slow, sentinel);
    }
    rig.pass(14_000);
    let ended = events_of(&rig, "+failover-end");
    assert_eq!(
        (ended.len(), events_of(&rig, "-slave-reconf-sent-timeout").len()),
        (1, 1),
        "{ended:?}"
    );
}
