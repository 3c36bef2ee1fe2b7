//! The state of one server's replication, without a network.

use std::sync::Arc;

use bytes::Bytes;

use crate::machine::{ConnectionId, NodeId};
use crate::message::Message;
use crate::model::commands::Flags;
use crate::model::keyspace::Database;
use crate::model::propagation::Passed;
use crate::model::replication::{Identity, Master, Out, Phase, Replica, Replication, Standing};
use crate::process::testing::boot;

const ONLINE: Phase = Phase::Online { is_streamed: true };

/// A master whose replicas have the connections 0, 1 and so on.
fn master(phases: &[Phase]) -> Replication {
    let replica = |(number, phase): (u32, &Phase)| Replica {
        connection: ConnectionId(number),
        peer: NodeId(2),
        port: 6379,
        phase: *phase,
        sent: 0,
        acknowledged: 0,
        synced: 0,
        heard_s: 0,
        asked_s: 0,
    };
    let mut master = Replication::new(&boot(NodeId(1)));
    master.create_backlog();
    master.replicas = (0..).zip(phases).map(replica).collect();
    master
}

fn write(master: &mut Replication, database: i64, word: &'static str) {
    let (database, arguments) = (Database::new(database).unwrap(), Arc::new([Bytes::from(word)]));
    master.feed(&Passed { database, arguments, is_for_replicas_alone: false });
}

/// Returns the words of each message that the master sends now.
fn sent(master: &mut Replication) -> Vec<String> {
    master.send_stream(1000);
    let words = |out| {
        let Out::Send { message: Message::RedisStream(commands), .. } = out else {
            panic!("no stream")
        };
        let words = commands.iter().flat_map(|it| it.iter());
        Vec::from_iter(words.map(|it| String::from_utf8_lossy(it))).join(" ")
    };
    master.take_out().map(words).collect()
}

#[test]
fn the_stream_names_a_database_when_it_changes_or_a_replica_may_not_know_it() {
    let mut master = master(&[ONLINE]);
    for (database, word) in [(0, "a"), (0, "b"), (1, "c")] {
        write(&mut master, database, word);
    }
    master.forget_selection();
    write(&mut master, 1, "d");
    assert_eq!(sent(&mut master), ["SELECT 0 a b SELECT 1 c SELECT 1 d"]);
}

#[test]
fn each_replica_gets_the_stream_from_its_own_offset_and_only_once() {
    let mut master = master(&[ONLINE, Phase::Copying]);
    write(&mut master, 0, "a");
    assert!(master.is_copying());
    assert_eq!(sent(&mut master), ["SELECT 0 a"]);
    master.replicas[1].phase = ONLINE;
    write(&mut master, 0, "b");
    assert_eq!(sent(&mut master), ["b", "SELECT 0 a b"]);
    assert_eq!(sent(&mut master), [""; 0]);
}

#[test]
fn waitaof_counts_the_online_replicas_that_have_the_offset_on_disk() {
    let mut master = master(&[ONLINE, ONLINE, Phase::Copying]);
    for (replica, synced) in master.replicas.iter_mut().zip([10, 20, 30]) {
        replica.synced = synced;
    }
    assert_eq!([10, 11, 21].map(|offset| master.synced(offset)), [2, 1, 0]);
}

#[test]
fn the_backlog_ages_from_the_loss_of_the_last_replica() {
    let mut master = master(&[ONLINE, ONLINE]);
    for (connection, now_s, expected) in [(0, 5, (true, 0)), (1, 6, (true, 6)), (9, 7, (false, 6))]
    {
        let is_replica = master.forget(ConnectionId(connection), now_s);
        assert_eq!((is_replica, master.without_replicas_since_s), expected);
    }
    assert!(master.needs_cron(), "the cron frees the backlog");
}

#[test]
fn a_replica_has_its_server_open_and_close_the_link() {
    let mut replica = Replication::new(&boot(NodeId(2)));
    replica.master = Some(Master::new(NodeId(1), false));
    replica.connect(0);
    assert_eq!(replica.master.as_ref().map(Master::state), Some("connecting"));
    replica.close(ConnectionId(7));
    let out = Vec::from_iter(replica.take_out());
    assert!(matches!(
        out[..],
        [Out::Connect { master: NodeId(1) }, Out::Close { connection: ConnectionId(7) }]
    ));
    assert!(!replica.has_out());
}

#[test]
fn an_old_history_can_be_continued_only_up_to_where_the_new_one_began() {
    let changes: [fn(&mut Identity); 2] = [|it| it.shift(100), |it| it.follow_on("new", 100)];
    for change in changes {
        let mut identity = Identity::new(&boot(NodeId(1)));
        let old = identity.id().to_owned();
        change(&mut identity);
        assert_eq!([101, 102].map(|at| identity.is_known(old.as_bytes(), at)), [true, false]);
        assert!(!identity.is_known(b"another", 101));
        let new = identity.id().to_owned();
        identity.begin_anew();
        assert_eq!([old, new].map(|id| identity.is_known(id.as_bytes(), 101)), [false; 2]);
    }
}

#[test]
fn a_script_on_a_stale_replica_may_call_only_what_needs_no_data() {
    let stale = Standing { is_stale: true, ..Standing::default() };
    assert!(stale.refuses_script(Flags::WRITE).is_some());
    assert_eq!(stale.refuses_script(Flags::STALE), None);
    assert!(!stale.is_free() && Standing::default().is_free());
}
