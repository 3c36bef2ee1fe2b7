//! Sentinels with real servers of the model, one file for each part of it.

mod clients;
mod discovery;
mod down;
mod failover;
mod reconfigure;
mod restart;
mod select;
mod steps;
mod tilt;
mod votes;

use std::time::Duration;

use super::super::resp::Reply;
use super::super::rig::Rig;
use super::super::server::{RedisSettings, Server};
use super::instance::{Instance, Role};
use super::*;
use crate::note::Note;
use crate::process::testing::boot;

/// The master is node 1, the replicas 2 and 3, the Sentinels 11 to 13.
const SERVERS: [u16; 3] = [1, 2, 3];
const SENTINELS: [u16; 3] = [11, 12, 13];

fn settings() -> SentinelSettings {
    SentinelSettings { down_after: Duration::from_secs(5), ..SentinelSettings::new(NodeId(1), 2) }
}

fn start_server(rig: &mut Rig, node: u16) {
    let settings = RedisSettings {
        replica_of: (node != 1).then_some(NodeId(1)),
        has_config_file: true,
        ..RedisSettings::default()
    };
    rig.start(node, |boot| Box::new(Server::new(boot, settings)));
}

fn start_sentinel(rig: &mut Rig, node: u16) {
    rig.start(node, |boot| Box::new(Sentinel::new(boot, settings())));
}

/// A group in which everybody knows everybody and all replicas are in step.
fn group() -> Rig {
    group_with(&settings())
}

fn group_with(settings: &SentinelSettings) -> Rig {
    let mut rig = Rig::new();
    for node in SERVERS {
        start_server(&mut rig, node);
    }
    rig.pass(8000);
    for node in SENTINELS {
        rig.start(node, |boot| Box::new(Sentinel::new(boot, settings.clone())));
    }
    rig.pass(15_000);
    rig
}

const NOW_MS: i64 = 1_000_000;

/// A Sentinel without a network, whose facts a test sets. All instances have just answered it.
fn lone_sentinel(replicas: u16, peers: u16) -> Sentinel {
    let healthy = |node, role| {
        let mut instance = Instance::new(NodeId(node), role, NOW_MS);
        instance.info_ms = NOW_MS;
        instance.link.is_disconnected = false;
        instance.link.pulse.record_reply(&Reply::status("PONG"), NOW_MS);
        instance
    };
    let mut sentinel = Sentinel::new(boot(NodeId(11)), settings());
    sentinel.now_ms = NOW_MS;
    sentinel.my_id = "me".to_owned();
    sentinel.group.master = healthy(1, Role::Master);
    sentinel.group.replicas = (0..replicas).map(|at| healthy(2 + at, Role::Replica)).collect();
    sentinel.group.sentinels = (0..peers).map(|at| healthy(12 + at, Role::Master)).collect();
    sentinel
}

/// Lets a lone Sentinel act so long after `NOW_MS`, and returns its events.
fn events_at(
    sentinel: &mut Sentinel,
    after_ms: i64,
    act: impl FnOnce(&mut Sentinel, &mut Context<'_>),
) -> Vec<&'static str> {
    let mut effects = Vec::new();
    sentinel.now_ms = NOW_MS + after_ms;
    act(sentinel, &mut Context::new(Default::default(), &mut 0, &mut effects));
    let event = |effect| match effect {
        Effect::Note(Note::Sentinel { event, .. }) => Some(event),
        _ => None,
    };
    effects.into_iter().filter_map(event).collect()
}

const NOTHING: [&str; 0] = [];

fn go_on(sentinel: &mut Sentinel, after_ms: i64) -> Vec<&'static str> {
    events_at(sentinel, after_ms, Sentinel::go_on_with_failover)
}

/// A lone Sentinel that has just told its first replica to become the master.
fn promoting(replicas: u16) -> Sentinel {
    let mut sentinel = lone_sentinel(replicas, 2);
    events_at(&mut sentinel, 0, |it, context| it.start_failover(true, context));
    let told = [(); 3].map(|()| go_on(&mut sentinel, 0));
    assert_eq!(told[2], ["+failover-state-wait-promotion"]);
    sentinel
}

/// The events of a Sentinel so far, by their names.
fn events(rig: &Rig, node: u16) -> Vec<&'static str> {
    let event = |(_, of, note): &(u64, NodeId, Note)| match note {
        Note::Sentinel { event, .. } if of.0 == node => Some(*event),
        _ => None,
    };
    rig.notes.iter().filter_map(event).collect()
}

/// The events of all Sentinels of one name: who, and about what.
fn events_of(rig: &Rig, name: &str) -> Vec<(u16, String)> {
    let event = |(_, of, note): &(u64, NodeId, Note)| match note {
        Note::Sentinel { event, detail } if *event == name => Some((of.0, detail.clone())),
        _ => None,
    };
    rig.notes.iter().filter_map(event).collect()
}

/// Whom a Sentinel names as the master, by the last number of its address.
fn master_by(rig: &mut Rig, sentinel: u16) -> Option<u16> {
    let reply = rig.ask(sentinel, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")?;
    let Reply::Array(items) = reply else { return None };
    let [Reply::Bulk(ip), Reply::Bulk(port)] = &items[..] else { return None };
    crate::model::address::node(ip, port).map(|node| node.0)
}

/// A field of `SENTINEL MASTER`.
fn field(rig: &mut Rig, sentinel: u16, name: &str) -> Option<String> {
    let Some(Reply::Array(items)) = rig.ask(sentinel, "SENTINEL MASTER mymaster") else {
        return None;
    };
    let text = |reply: &Reply| match reply {
        Reply::Bulk(text) => String::from_utf8_lossy(text).into_owned(),
        _ => String::new(),
    };
    let mut pairs = items.as_chunks::<2>().0.iter();
    pairs.find(|[key, _]| text(key) == name).map(|[_, value]| text(value))
}
