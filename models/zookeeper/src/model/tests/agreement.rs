//! What is written, who has it, and what becomes of it when servers fail.

use super::client::{Client, create};
use super::rig::Rig;
use crate::model::Release;
use crate::model::protocol::{Answer, CreateMode, Op, Zxid};

const PERSISTENT: CreateMode = CreateMode::PERSISTENT;

/// Writes as many nodes through a client.
fn write(rig: &mut Rig, client: &mut Client, prefix: &str, count: u32) {
    for number in 0..count {
        assert!(client.create(rig, &format!("{prefix}{number}"), PERSISTENT).is_some());
    }
}

#[test]
fn what_is_written_through_one_server_is_read_at_all() {
    let mut rig = Rig::of(3, 1, |_| {});
    rig.settle();
    let mut client = Client::new(&mut rig, 1, 10_000).unwrap();
    assert_eq!(client.create(&mut rig, "/a", PERSISTENT).as_deref(), Some("/a"));
    rig.pass(10);
    for server in 1..=3 {
        let mut reader = Client::new(&mut rig, server, 10_000).unwrap();
        let stat = reader.stat(&mut rig, "/a").unwrap();
        // 1 began the session, 2 created the node.
        assert_eq!((stat.czxid, stat.version), (Zxid::new(1, 2), 0), "{server}");
    }
    let last = rig.last_zxids();
    assert_eq!(last, [last[0]; 3]);
}

#[test]
fn a_follower_that_is_cut_off_serves_what_it_has_and_is_sent_the_rest_later() {
    let mut rig = Rig::of(3, 2, |_| {});
    rig.settle();
    let mut reader = Client::new(&mut rig, 1, 40_000).unwrap();
    let mut writer = Client::new(&mut rig, 3, 40_000).unwrap();
    write(&mut rig, &mut writer, "/before", 1);
    rig.cut_off(1);
    write(&mut rig, &mut writer, "/after", 1);
    assert!(reader.stat(&mut rig, "/before0").is_some());
    assert_eq!(reader.stat(&mut rig, "/after0"), None, "a stale read");
    // A `sync` would have to come back from the leader, and what follows it waits.
    let sync = reader.send(&mut rig, Op::Sync { path: "/".into() });
    let read = reader.send(&mut rig, Op::Exists { path: "/after0".into(), watch: false });
    rig.pass(5000);
    reader.listen(&mut rig);
    assert_eq!((reader.answer(sync), reader.answer(read)), (None, None));
    rig.heal();
    rig.pass(100);
    reader.listen(&mut rig);
    assert_eq!(reader.answer(sync), Some(Ok(Answer::Synced { path: "/".into() })));
    assert!(matches!(reader.answer(read), Some(Ok(Answer::Stat(_)))));
    assert_eq!(rig.events("sync-diff").len(), 2, "the connection has outlived it");
}

#[test]
fn who_was_away_for_a_while_is_sent_what_it_lacks() {
    let mut rig = Rig::of(3, 3, |_| {});
    rig.settle();
    let mut client = Client::new(&mut rig, 3, 40_000).unwrap();
    write(&mut rig, &mut client, "/a", 10);
    rig.crash(1);
    write(&mut rig, &mut client, "/b", 10);
    rig.start(1);
    rig.settle();
    assert_eq!(rig.events("sync-diff").last(), Some(&(3, "server 1 up to 0x100000015".into())));
    assert!(rig.server(1).unwrap().tree().stat("/b9").is_ok());
}

#[test]
fn who_was_away_for_long_is_sent_everything() {
    let mut rig = Rig::of(3, 4, |_| {});
    rig.settle();
    let mut client = Client::new(&mut rig, 3, 40_000).unwrap();
    rig.crash(1);
    for number in 0..600 {
        client.send(&mut rig, create(&format!("/n{number}"), PERSISTENT));
    }
    rig.pass(1000);
    rig.start(1);
    rig.settle();
    assert_eq!(rig.events("sync-snap").last().map(|(leader, _)| *leader), Some(3));
    let tree = rig.server(3).unwrap().tree().clone();
    assert_eq!(rig.server(1).unwrap().tree(), &tree);
    // It has it on disk: the same again from there.
    rig.lose_power(1);
    rig.start(1);
    rig.settle();
    assert_eq!(rig.server(1).unwrap().tree(), &tree);
    assert!(rig.events("sync-diff").iter().any(|(_, to)| to.starts_with("server 1")));
}

#[test]
fn what_only_the_old_leader_has_is_taken_back() {
    let mut rig = Rig::of(3, 5, |_| {});
    rig.settle();
    let mut client = Client::new(&mut rig, 3, 40_000).unwrap();
    write(&mut rig, &mut client, "/a", 3);
    rig.cut_off(3);
    client.send(&mut rig, create("/lost", PERSISTENT));
    rig.pass(100);
    // Had only the process ended, then its kernel would still have sent what it had proposed.
    rig.lose_power(3);
    rig.heal();
    assert_eq!(rig.leader(), 2);
    rig.start(3);
    rig.settle();
    assert!(rig.events("sync-trunc").iter().any(|(by, to)| *by == 2 && to.starts_with("server 3")));
    assert!(rig.server(3).unwrap().tree().stat("/lost").is_err());
    assert!(rig.server(3).unwrap().tree().stat("/a2").is_ok());
}

#[test]
fn what_no_client_was_told_may_be_there_all_the_same() {
    let mut rig = Rig::of(3, 6, |_| {});
    rig.settle();
    let mut client = Client::new(&mut rig, 3, 40_000).unwrap();
    write(&mut rig, &mut client, "/a", 1);
    let xid = client.send(&mut rig, create("/perhaps", PERSISTENT));
    // Long enough for the followers to have it, too short for their word to come back.
    rig.sync_takes_ms = 20;
    rig.pass(15);
    rig.crash(3);
    rig.settle();
    client.listen(&mut rig);
    assert_eq!(client.answer(xid), None);
    let leader = rig.leader();
    assert!(rig.server(leader).unwrap().tree().stat("/perhaps").is_ok());
}

#[test]
fn a_write_waits_for_a_majority_of_disks() {
    let mut rig = Rig::of(3, 7, |_| {});
    rig.settle();
    let mut client = Client::new(&mut rig, 3, 10_000).unwrap();
    rig.sync_takes_ms = 50;
    let xid = client.send(&mut rig, create("/a", PERSISTENT));
    rig.pass(50);
    client.listen(&mut rig);
    assert_eq!(client.answer(xid), None);
    rig.pass(10);
    client.listen(&mut rig);
    assert!(client.answer(xid).is_some());
}

/// Every host loses its power at once, right after the answer.
#[test]
fn what_was_answered_survives_the_loss_of_all_power() {
    for seed in 0..20 {
        let mut rig = Rig::of(3, seed, |_| {});
        rig.settle();
        let mut client = Client::new(&mut rig, 1, 10_000).unwrap();
        assert!(client.create(&mut rig, "/a", PERSISTENT).is_some());
        (1..=3).for_each(|server| rig.lose_power(server));
        (1..=3).for_each(|server| rig.start(server));
        rig.settle();
        let leader = rig.leader();
        assert!(rig.server(leader).unwrap().tree().stat("/a").is_ok(), "seed {seed}");
    }
}

/// A follower of ZooKeeper 3.8.0 says that it has the new leader's log before that is on its disk, and has written
/// down already that the epoch is its own. When it loses its power then, it wins the next election against
/// one that has the whole log and not the epoch: what a client was told is written is taken back everywhere.
/// Later versions write the log first. Source: issues ZOOKEEPER-4643, ZOOKEEPER-4646.
#[test]
fn a_follower_that_acknowledges_a_log_before_it_is_on_disk_loses_what_was_answered() {
    let (old, new) = (Release::ZooKeeper38, Release::ZooKeeper39);
    for (release, logs_before_ack, is_kept) in
        [(old, false, false), (old, true, true), (new, false, true)]
    {
        let mut rig =
            Rig::of_release(release, 3, 8, |settings| settings.logs_before_ack = logs_before_ack);
        rig.settle();
        let mut client = Client::new(&mut rig, 3, 40_000).unwrap();
        rig.crash(1);
        assert!(client.create(&mut rig, "/answered", PERSISTENT).is_some());
        rig.sync_takes_ms = 100;
        rig.crash(3);
        rig.start(1);
        while rig.events("sync-diff").last().is_none_or(|(leader, _)| *leader != 2) {
            rig.pass(1);
        }
        rig.pass(150);
        assert_eq!(rig.leads() == Some(2), !is_kept);
        rig.lose_power(1);
        rig.crash(2);
        rig.start(1);
        rig.start(3);
        let leader = rig.leader();
        assert_eq!(leader, if is_kept { 3 } else { 1 });
        rig.start(2);
        rig.pass(30_000);
        rig.settle();
        for server in 1..=3 {
            let tree = rig.server(server).unwrap().tree();
            assert_eq!(tree.stat("/answered").is_ok(), is_kept, "{server}");
        }
    }
}

/// Whatever a follower had written of a snapshot when it lost its power, or its leader: it comes to have the whole.
#[test]
fn a_snapshot_that_is_cut_short_leaves_what_was_there_before() {
    for after_ms in [0, 2, 30, 60, 90, 120, 150, 180, 240] {
        for loses_power in [true, false] {
            let mut rig = Rig::of(3, 9, |settings| settings.logs_before_ack = true);
            rig.settle();
            let mut client = Client::new(&mut rig, 3, 40_000).unwrap();
            write(&mut rig, &mut client, "/first", 3);
            rig.crash(1);
            for number in 0..600 {
                client.send(&mut rig, create(&format!("/n{number}"), PERSISTENT));
            }
            rig.pass(1000);
            rig.sync_takes_ms = 50;
            let snaps = rig.events("sync-snap").len();
            rig.start(1);
            while rig.events("sync-snap").len() == snaps {
                rig.pass(1);
            }
            rig.pass(after_ms);
            if loses_power {
                rig.lose_power(1);
                rig.start(1);
            } else {
                rig.cut_off(1);
                rig.pass(30_000);
                rig.heal();
            }
            rig.settle();
            let leader = rig.leader();
            let tree = rig.server(leader).unwrap().tree().clone();
            assert_eq!(rig.server(1).unwrap().tree(), &tree, "{after_ms} {loses_power}");
            assert!(tree.stat("/n599").is_ok() && tree.stat("/first2").is_ok());
        }
    }
}
