//! Repeats the experiments of `etcd/measure/record.py` on the model, and compares the results with those of the
//! real server.

use std::cell::RefCell;
use std::rc::Rc;

use fencepost_core::locks::{Guarded, Reaction};
use fencepost_core::machine::{LOST_AND_FOUND, Machine, NodeId};
use fencepost_core::network::{MILLI, Network};
use fencepost_core::process::Process;

use super::backend::Etcd;
use super::lock::EtcdLock;
use super::protocol::{Answer, Call, Change, Operation, Query, Reply, Request, Txn};
use super::server::{Cluster, Server};
use super::*;

const RECORDED: &str = include_str!("../../etcd/measure/recorded.txt");

/// The script polls, and shares its machine with other work.
const TOLERANCE_MS: u64 = 250;

fn recorded(what: &str) -> &'static str {
    let line = RECORDED.lines().find_map(|line| line.strip_prefix(what)?.strip_prefix(": "));
    line.unwrap_or_else(|| panic!("nothing is recorded for {what}"))
}

#[track_caller]
fn same(what: &str, model: impl ToString) {
    assert_eq!(model.to_string(), recorded(what), "{what}");
}

/// Each real time lies among those of the model, which spread over no more than `spread`.
#[track_caller]
fn among(what: &str, model: &[u64], spread: u64) {
    let (least, most) = (*model.iter().min().unwrap(), *model.iter().max().unwrap());
    assert!(most - least <= spread, "{what}: {model:?}");
    for real in recorded(what).split(' ').map(|time| time.parse::<u64>().unwrap()) {
        let is_near = least <= real + TOLERANCE_MS && real <= most + TOLERANCE_MS;
        assert!(is_near, "{what}: {real} against {least}..{most}");
    }
}

struct Rig {
    network: Network<Box<dyn Machine>>,
    cluster: Rc<Cluster>,
    seed: u64,
}

impl Rig {
    /// Starts three servers. Server 0 leads.
    fn new(release: Release, seed: u64) -> Self {
        let (nodes, settings) = ([0, 1, 2].map(NodeId).into(), Etcd::default());
        let witness = RefCell::default();
        let cluster = Rc::new(Cluster { nodes, settings, release, stock: None, witness });
        let mut rig = Self { network: Network::empty(MILLI..=MILLI, seed), cluster, seed };
        (0..3).for_each(|node| rig.start(node, false));
        rig.network.pass(100 + seed * 61);
        rig
    }

    fn start(&mut self, node: u16, is_disk_new: bool) {
        self.network.start(node, |mut boot| {
            (0..self.seed).for_each(|_| _ = boot.random.bits());
            if is_disk_new {
                boot.files = [(LOST_AND_FOUND, Default::default())].into();
            }
            Box::new(Server::new(boot, Rc::clone(&self.cluster)))
        });
    }

    /// Starts a client that takes the lock, and holds it for a time.
    fn start_client(&mut self, node: u16, ttl: u64, on_lost: Reaction, hold: u64) {
        let settings =
            EtcdLockSettings { ttl: Duration::from_secs(ttl), on_lost, ..Default::default() };
        let cluster = Rc::clone(&self.cluster);
        let main = async move |host: fencepost_core::process::Host| {
            let mut lock =
                Guarded::new(host.clone(), EtcdLock::new(&host, cluster, settings, false));
            let held = lock.acquire().await;
            host.sleep(Duration::from_secs(hold)).await;
            lock.release(held).await;
        };
        self.network.start(node, |boot| Box::new(Process::new(boot, main)));
    }

    fn ask(&mut self, node: u16, request: Request) -> Reply {
        let connection = self.network.client(node);
        self.network.say(connection, Call { id: 1, request, shop: None }.into());
        for _ in 0..20_000 {
            self.network.pass(1);
            let mut answers = self.network.heard(connection).iter().filter_map(|it| it.get());
            if let Some(Answer { reply, .. }) = answers.find(|it: &&Answer| it.id == 1) {
                return reply.clone();
            }
        }
        panic!("no answer");
    }

    fn grant(&mut self, ttl: u64) -> (u64, u64) {
        match self.ask(0, Request::Change(Change::Grant { ttl })) {
            Reply::Lease { id, ttl } => (id, ttl),
            other => panic!("{other:?}"),
        }
    }

    fn leased_key(&mut self, ttl: u64) -> u64 {
        let (lease, _) = self.grant(ttl);
        self.ask(0, write(put("l/key", Some(lease))));
        lease
    }

    fn renew(&mut self, node: u16, lease: u64) -> u64 {
        match self.ask(node, Request::KeepAlive { lease, opens_stream: true }) {
            Reply::Lease { ttl, .. } => ttl,
            _ => 0,
        }
    }

    fn count(&mut self, node: u16, prefix: &str) -> u64 {
        let query = Query::First(prefix.to_owned());
        match self.ask(node, Request::Range { query, is_serializable: true }) {
            Reply::Done(outcome) => outcome.found[0].count,
            other => panic!("{other:?}"),
        }
    }

    /// Lets time pass until one of the nodes writes such a note. Returns how long that took.
    fn until(&mut self, kind: &str, nodes: &[u16]) -> Option<u64> {
        let (start, old) = (self.network.now_ms(), self.network.notes.len());
        (0..120).find_map(|_| {
            self.network.pass(50);
            let mut notes = self.network.notes[old..].iter();
            let found =
                notes.find(|(_, node, note)| note.kind() == kind && nodes.contains(&node.0));
            found.map(|(at, ..)| at - start)
        })
    }

    fn cut_off(&mut self, node: u16) {
        (0..3).for_each(|server| self.network.cut(node, server));
    }
}

fn put(key: &str, lease: Option<u64>) -> Operation {
    Operation::Put { key: key.to_owned(), value: 0, lease }
}

fn write(operation: Operation) -> Request {
    Request::Change(Change::Txn(Txn { then: vec![operation], ..Txn::default() }))
}

fn summary(reply: Reply) -> String {
    let outcome = match reply {
        Reply::Done(outcome) => outcome,
        Reply::Deleted { revision } => return format!("deleted at {revision}"),
        Reply::Compacted => return "compacted".to_owned(),
        Reply::LeaseNotFound => return "etcdserver: requested lease not found".to_owned(),
        other => panic!("{other:?}"),
    };
    let branch = if outcome.succeeded { "then" } else { "else" };
    let mut words = vec![format!("revision {} {branch}", outcome.revision)];
    words.extend(outcome.found.into_iter().map(|found| {
        found.first.map_or("nothing".to_owned(), |it| format!("{}@{}", it.key, it.created))
    }));
    words.extend((outcome.deleted > 0).then(|| "deleted".to_owned()));
    words.join(" ")
}

/// Returns the results of an experiment on several clusters.
fn rounds<T>(count: u64, experiment: impl Fn(&mut Rig) -> T) -> Vec<T> {
    (0..count).map(|seed| experiment(&mut Rig::new(Release::Etcd34, seed))).collect()
}

#[test]
fn the_answers_are_those_of_the_real_server() {
    assert_eq!(format!("etcd {}", recorded("version")), Release::Etcd34.product());
    let rig = &mut Rig::new(Release::Etcd34, 0);
    let txn = |rig: &mut Rig, what, key: &str, created, then: &[Operation]| {
        let txn = Txn { compare: Some((key.into(), created)), then: then.into(), ..Txn::default() };
        same(what, summary(rig.ask(1, Request::Change(Change::Txn(txn)))));
    };
    let watch = |rig: &mut Rig, what, key: &str, from| {
        same(what, summary(rig.ask(1, Request::Watch { key: key.into(), from })));
    };
    let first = || Operation::Get(Query::First("l/".into()));
    let ahead = [Operation::Get(Query::LastBefore("l/".into(), 4))];
    let delete = [Operation::Delete("l/a".into())];

    same("granted for a TTL of 1 s", rig.grant(1).1);
    let [a, b, c] = [(); 3].map(|()| rig.grant(60).0);
    txn(rig, "a queues", "l/a", 0, &[put("l/a", Some(a)), first()]);
    txn(rig, "b queues", "l/b", 0, &[put("l/b", Some(b)), first()]);
    txn(rig, "c queues", "l/c", 0, &[put("l/c", Some(c)), first()]);
    txn(rig, "a queues again", "l/a", 0, &[put("l/a", Some(a))]);
    txn(rig, "c looks ahead", "l/c", 4, &ahead);
    txn(rig, "a writes", "l/a", 2, &[put("stock", None), put("orders/1", None)]);
    txn(rig, "a unlocks", "l/a", 2, &delete);
    txn(rig, "a unlocks again", "l/a", 0, &delete);
    txn(rig, "a writes late", "l/a", 2, &[put("stock", None)]);
    rig.ask(1, Request::Change(Change::Revoke { lease: b }));
    txn(rig, "c looks ahead after b's lease", "l/c", 4, &ahead);
    txn(rig, "b queues without its lease", "l/b", 0, &[put("l/b", Some(b))]);
    same("b renews", rig.renew(1, b));
    same("c renews", rig.renew(1, c));
    watch(rig, "watch of a", "l/a", 3);
    rig.ask(1, Request::Change(Change::Compact { revision: 6 }));
    watch(rig, "watch of b before the compaction", "l/b", 5);
    watch(rig, "watch of b at the compaction", "l/b", 6);
}

#[test]
fn a_lease_expires_as_late_as_on_the_real_server() {
    let times = rounds(8, |rig| {
        rig.leased_key(2);
        rig.until("session-ended", &[0]).unwrap()
    });
    among("ms until a lease of 2 s expires", &times, 500);
}

#[test]
fn a_new_leader_comes_as_soon_as_the_real_one_and_renews_each_lease() {
    let (elections, rests): (Vec<u64>, Vec<u64>) = rounds(16, |rig| {
        rig.leased_key(4);
        rig.network.pass(2_000);
        rig.network.crash(0);
        (rig.until(raft::ELECTED, &[1, 2]).unwrap(), rig.until("session-ended", &[1, 2]).unwrap())
    })
    .into_iter()
    .unzip();
    among("ms from the leader's death to the next leader", &elections, 2_000);
    among("ms from then until a lease of 4 s expires", &rests, 550);
}

#[test]
fn a_leader_without_a_quorum_acts_like_the_real_one() {
    let steps = rounds(16, |rig| {
        rig.cut_off(0);
        rig.until(raft::STEPS_DOWN, &[0]).unwrap()
    });
    among("ms until it steps down", &steps, 1_000);

    let rig = &mut Rig::new(Release::Etcd34, 0);
    let lease = rig.leased_key(3);
    rig.cut_off(0);
    rig.network.cut(1, 2);
    same("a leader that has just lost its quorum renews", rig.renew(0, lease));
    rig.until(raft::STEPS_DOWN, &[0]);
    let start = rig.network.now_ms();
    assert_eq!(rig.ask(0, write(put("other", None))), Reply::Unavailable);
    among("ms until a write without a quorum fails", &[rig.network.now_ms() - start], 0);
    let read = Request::Range { query: Query::Key("l/key".into()), is_serializable: false };
    let has_failed = rig.ask(0, read) == Reply::Unavailable;
    same("a linearizable read without a quorum", if has_failed { "fails" } else { "succeeds" });
    same("keys that a serializable read finds", rig.count(0, "l/"));
    rig.network.heal();
    rig.until(raft::ELECTED, &[0, 1, 2]);
    same("renewal after an outage of three leases", rig.renew(0, lease));
}

#[test]
fn only_the_old_release_revokes_a_renewed_lease_after_its_disk_has_hung() {
    let keys = |release| {
        let rig = &mut Rig::new(release, 0);
        let lease = rig.leased_key(5);
        let (connection, request) = (rig.network.client(0), write(put("other", None)));
        rig.network.pass(10);
        rig.network.sync_takes_ms = 12_000;
        rig.network.say(connection, Call { id: 1, request, shop: None }.into());
        rig.network.pass(1);
        rig.network.sync_takes_ms = 0;
        let end = rig.network.now_ms() + 11_000;
        rig.until(raft::ELECTED, &[1, 2]).unwrap();
        while rig.network.now_ms() < end {
            same("renewals while the old leader's disk hangs", rig.renew(1, lease));
            rig.network.pass(500);
        }
        rig.network.pass(2_000);
        rig.count(1, "l/")
    };
    same("keys of that lease 2 s after the disk is back", keys(Release::Etcd34));
    assert_eq!(keys(Release::Etcd36), 1);
}

#[test]
fn a_member_with_an_empty_disk_does_not_come_back() {
    let rig = &mut Rig::new(Release::Etcd34, 0);
    rig.network.crash(2);
    rig.start(2, true);
    let connection = rig.network.client(2);
    rig.network.pass(5_000);
    let runs = rig.network.is_open(connection);
    same("a member with an empty disk", if runs { "runs" } else { "exits" });
}

#[test]
fn a_holder_that_is_cut_off_loses_its_lock_and_learns_it_like_the_real_client() {
    let (grants, dones): (Vec<u64>, Vec<u64>) = rounds(8, |rig| {
        rig.start_client(3, 3, Reaction::Stops, 60);
        rig.until("acquired", &[3]);
        rig.network.pass(100);
        rig.cut_off(3);
        rig.start_client(4, 60, Reaction::Stops, 60);
        let start = rig.network.now_ms();
        rig.network.pass(5_000);
        let last = |kind| rig.network.notes.iter().rfind(|it| it.2.kind() == kind).unwrap().0;
        (last("acquired") - start, last("lock-lost") - start)
    })
    .into_iter()
    .unzip();
    among("ms from a cut to the next grant, with a lease of 3 s", &grants, 500);
    among("ms from that cut to the holder's Done", &dones, 1_000);
}

#[test]
fn a_rival_waits_for_as_long_as_the_holder_renews() {
    let rig = &mut Rig::new(Release::Etcd34, 0);
    let rival = |rig: &mut Rig| rig.until("acquired", &[4]).map_or("waits", |_| "holds");
    rig.start_client(3, 3, Reaction::Stops, 60);
    rig.until("acquired", &[3]);
    rig.start_client(4, 60, Reaction::Stops, 60);
    same("a rival of a holder that renews for two leases", rival(rig));
    // The servers cannot tell a pause from a cut.
    rig.cut_off(3);
    same("a rival of a paused holder", rival(rig));
}

#[test]
fn only_the_old_release_gives_the_lock_to_a_waiter_whose_lease_has_expired() {
    let keys_at_grant = |release| {
        let rig = &mut Rig::new(release, 0);
        rig.start_client(3, 60, Reaction::GoesOn, 6);
        rig.until("acquired", &[3]);
        rig.start_client(4, 2, Reaction::GoesOn, 60);
        rig.network.pass(200);
        rig.cut_off(4);
        rig.network.pass(3_500);
        rig.network.heal();
        rig.until("acquired", &[4]).unwrap();
        rig.count(0, "stock-lock/")
    };
    assert_eq!(recorded("Lock of a waiter whose lease has expired"), "succeeds");
    same("keys of the lock after that", keys_at_grant(Release::Etcd34));
    // The client begins again with a new session, and gets the lock with a key.
    assert_eq!(keys_at_grant(Release::Etcd36), 1);
}
