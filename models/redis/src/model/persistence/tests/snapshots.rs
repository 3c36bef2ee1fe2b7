//! What a restart brings back from a snapshot.

use crate::machine::NodeId;
use crate::model::resp::Reply;
use crate::model::rig::Rig;
use crate::model::server::{RedisSettings, Server};
use crate::model::{Installation, Release};

fn start(rig: &mut Rig, node: u16, master: Option<u16>) {
    let settings = RedisSettings { replica_of: master.map(NodeId), ..RedisSettings::default() };
    let installation = Installation::of(Release::CURRENT);
    rig.start(node, |boot| Box::new(Server::installed(boot, settings, &installation)));
    rig.pass(10);
}

/// A master on node 1 that has carried out these commands.
fn master(lines: &[&str]) -> Rig {
    let mut rig = Rig::new();
    start(&mut rig, 1, None);
    lines.iter().for_each(|line| drop(rig.ask(1, line)));
    rig
}

fn after_power_loss(rig: &mut Rig, line: &str) -> Option<Reply> {
    rig.lose_power(1);
    start(rig, 1, None);
    rig.ask(1, line)
}

#[test]
fn a_released_lock_and_an_old_counter_come_back() {
    let mut rig = master(&["SET lock a PX 9000", "INCR token", "SAVE", "DEL lock", "INCR token"]);
    let old = Reply::Array(vec![Reply::Bulk("a".into()), Reply::Bulk("1".into())]);
    assert_eq!(after_power_loss(&mut rig, "MGET lock token"), Some(old));
    assert_eq!(rig.info(1, "rdb_changes_since_last_save").as_deref(), Some("0"));
    rig.pass(9_000);
    assert_eq!(after_power_loss(&mut rig, "DBSIZE"), Some(Reply::Int(1)), "the lease is over");
}

#[test]
fn an_idle_server_saves_one_change_after_an_hour_on_its_wall_clock() {
    for (jump_ms, keys) in [(3_590_000, 0), (3_600_000, 1)] {
        let mut rig = master(&["INCR token"]);
        rig.jump(1, jump_ms);
        rig.pass(3_000);
        assert_eq!(after_power_loss(&mut rig, "DBSIZE"), Some(Reply::Int(keys)));
    }
}

#[test]
fn flushed_keys_stay_away() {
    let mut rig = master(&["INCR token", "SAVE", "FLUSHALL"]);
    assert_eq!(after_power_loss(&mut rig, "DBSIZE"), Some(Reply::Int(0)));
}

#[test]
fn a_replica_goes_on_from_the_copy_that_it_has_kept() {
    let mut rig = master(&["INCR token"]);
    start(&mut rig, 2, Some(1));
    rig.pass(8_000);
    rig.crash(2);
    rig.ask(1, "INCR token");
    start(&mut rig, 2, Some(1));
    // A new copy would begin only after five seconds.
    rig.pass(1_500);
    assert_eq!(rig.ask(2, "GET token"), Some(Reply::Bulk("2".into())));
}

#[test]
fn a_master_takes_its_replica_back_to_the_snapshot_in_all_databases() {
    let mut rig = master(&["INCR token"]);
    start(&mut rig, 2, Some(1));
    rig.pass(8_000);
    ["SAVE", "INCR token", "COPY token other DB 3"].iter().for_each(|line| drop(rig.ask(1, line)));
    assert!(rig.info(2, "db3").is_some());
    rig.crash(1);
    start(&mut rig, 1, None);
    rig.pass(9_000);
    assert_eq!(rig.ask(2, "GET token"), Some(Reply::Bulk("1".into())));
    assert_eq!(rig.info(2, "db3"), None);
}
