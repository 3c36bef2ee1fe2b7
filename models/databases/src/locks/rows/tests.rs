//! The clients with their server, and the times that follow from the sources. A message takes a millisecond.

use super::dynamodb::{DynamoDbLock, DynamoDbLockSettings};
use super::kubernetes::{KubernetesLease, KubernetesLeaseSettings, Token};
use super::quartz::{Quartz, QuartzSettings};
use super::s3::{S3Lock, S3LockSettings};
use super::solid_queue::{SolidQueue, SolidQueueSettings};
use super::*;
use crate::locks::{Guarded, Lock};
use crate::machine::{Machine, NodeId};
use crate::network::Network;
use crate::process::Process;
use crate::rows::{RowsSettings, Server};

const SERVER: NodeId = NodeId(0);
const HOUR_MS: i64 = 3_600_000;
const NEVER: [u64; 0] = [];

struct Rig {
    network: Network<Box<dyn Machine>>,
    began_ms: u64,
}

impl Rig {
    /// Client 1 holds the lock, and a tenth of a second has passed.
    fn held<L: Lock + 'static>(lock: fn(Host) -> L) -> Self {
        let network = Network::empty(1_000_000..=1_000_000, 0);
        let mut rig = Self { began_ms: network.now_ms(), network };
        rig.start_server();
        rig.start(1, lock);
        rig.network.pass(100);
        rig
    }

    /// The same, and client 2 waits.
    fn contended<L: Lock + 'static>(lock: fn(Host) -> L) -> Self {
        let mut rig = Self::held(lock);
        rig.start(2, lock);
        rig
    }

    fn start_server(&mut self) {
        self.network.start(SERVER.0, |boot| Box::new(Server::new(boot, RowsSettings::default())));
    }

    /// Starts a client that takes the lock once, and keeps it for as long as it can.
    fn start<L: Lock + 'static>(&mut self, node: u16, lock: fn(Host) -> L) {
        let main = move |host: Host| async move {
            let mut lock = Guarded::new(host.clone(), lock(host));
            let held = lock.acquire().await;
            lock.lost().await;
            held.leave();
        };
        self.network.start(node, |boot| Box::new(Process::new(boot, main)));
    }

    fn until(&mut self, second: u64) -> &mut Network<Box<dyn Machine>> {
        self.network.pass(self.began_ms + second * 1_000 - self.network.now_ms());
        &mut self.network
    }

    /// The whole seconds at which a node has written notes of a kind.
    fn seconds(&self, node: u16, kind: &str) -> Vec<u64> {
        let notes = self.network.notes.iter();
        let notes = notes.filter(|(_, by, note)| by.0 == node && note.kind() == kind);
        notes.map(|(at, ..)| (at - self.began_ms) / 1_000).collect()
    }

    fn tokens(&self) -> Vec<u64> {
        let token = |(_, _, note): &(_, _, Note)| match note {
            Note::Acquired { token, .. } => *token,
            _ => None,
        };
        self.network.notes.iter().filter_map(token).collect()
    }
}

fn kubernetes(host: Host) -> KubernetesLease {
    KubernetesLease::new(host, SERVER, KubernetesLeaseSettings::default())
}

fn dynamodb(host: Host) -> DynamoDbLock {
    DynamoDbLock::new(host, SERVER, DynamoDbLockSettings::default())
}

fn quartz(host: Host) -> Quartz {
    Quartz::new(host, SERVER, QuartzSettings::default(), None)
}

fn solid_queue(host: Host) -> SolidQueue {
    let duration = Duration::from_secs(3_600);
    SolidQueue::new(host, SERVER, SolidQueueSettings { duration, ..Default::default() })
}

#[test]
fn derived_times_are_the_defaults_of_the_products() {
    let lease = KubernetesLeaseSettings::default();
    let times = [lease.deadline(), lease.period(), lease.jitter(), lease.timeout()];
    assert_eq!(times.map(seconds), ["10s", "2s", "2.4s", "5s"]);
    assert_eq!(seconds(DynamoDbLockSettings::default().period()), "5s");
    assert_eq!(seconds(SolidQueueSettings::default().interval()), "60s");
}

#[test]
fn a_candidate_counts_from_its_own_first_look_however_old_the_lease_is() {
    let mut rig = Rig::held(kubernetes);
    rig.until(1).crash(1);
    rig.until(600);
    rig.start(2, kubernetes);
    rig.until(700);
    assert!(matches!(rig.seconds(2, "acquired")[..], [615..=619]));
    assert_eq!(rig.tokens(), [0, 1]);
}

#[test]
fn a_leader_stops_a_period_and_a_deadline_after_its_last_renewal_or_after_its_release() {
    let releasing = |host| {
        let settings = KubernetesLeaseSettings { release_on_cancel: true, ..Default::default() };
        KubernetesLease::new(host, SERVER, settings)
    };
    for (mut rig, stops) in [(Rig::held(kubernetes), 4 + 12), (Rig::held(releasing), 4 + 17)] {
        rig.until(5).cut(0, 1);
        rig.until(60);
        assert_eq!(rig.seconds(1, "lock-lost"), [stops]);
    }
}

#[test]
fn the_holder_and_the_resource_version_outlast_restarts_of_the_server() {
    let mut rig = Rig::contended(|host| {
        let settings =
            KubernetesLeaseSettings { token: Token::ResourceVersion, ..Default::default() };
        KubernetesLease::new(host, SERVER, settings)
    });
    rig.until(1).crash(1);
    for second in [2, 3] {
        rig.until(second).lose_power(0);
        rig.start_server();
    }
    rig.until(60);
    assert!(matches!(rig.seconds(0, "granted")[..], [0, 2, 3, 15..=30]));
    assert_eq!(rig.tokens(), [1, 3], "the first leader has renewed once");
}

#[test]
fn a_client_of_dynamodb_takes_the_item_one_lease_after_it_has_begun_to_watch_its_version() {
    let mut rig = Rig::contended(dynamodb);
    rig.until(1).crash(1);
    rig.until(60);
    assert_eq!(rig.seconds(2, "acquired"), [20]);

    // The last heartbeat is at 5 s. The first call gives up at 21 s.
    let mut rig = Rig::contended(dynamodb);
    rig.until(6).crash(1);
    rig.until(60);
    assert_eq!(rig.seconds(2, "acquired"), [41]);
}

#[test]
fn only_a_session_monitor_tells_the_holder_that_its_heartbeats_fail() {
    let monitored = |host| {
        let safe_time = Some(Duration::from_secs(12));
        DynamoDbLock::new(host, SERVER, DynamoDbLockSettings { safe_time, ..Default::default() })
    };
    for (mut rig, stops) in [(Rig::held(dynamodb), vec![]), (Rig::held(monitored), vec![10 + 12])] {
        rig.until(11).cut(0, 1);
        rig.until(100);
        assert_eq!(rig.seconds(1, "lock-lost"), stops);
    }
}

#[test]
fn a_lock_file_lasts_for_its_ttl_or_while_its_renewals_succeed() {
    let mut rig = Rig::contended(|host| S3Lock::new(host, SERVER, S3LockSettings::default()));
    rig.until(40);
    assert_eq!(rig.seconds(2, "acquired"), [30]);

    let mut rig = Rig::contended(|host| {
        let renew_every = Some(Duration::from_secs(10));
        S3Lock::new(host, SERVER, S3LockSettings { renew_every, ..Default::default() })
    });
    rig.until(95).jump(2, HOUR_MS);
    rig.until(120);
    assert_eq!(rig.seconds(2, "acquired"), [95]);
    assert_eq!(rig.seconds(1, "lock-lost"), [100]);
}

#[test]
fn quartz_recovers_a_node_whose_check_in_is_fifteen_seconds_old() {
    let mut rig = Rig::contended(quartz);
    rig.until(61).cut(0, 1);
    rig.until(120);
    assert_eq!(rig.seconds(2, "acquired"), [75]);
    assert_eq!(rig.seconds(1, "lock-lost"), NEVER);
}

#[test]
fn a_quartz_node_that_could_not_check_in_itself_declares_no_other_failed() {
    let mut rig = Rig::contended(quartz);
    rig.until(10).crash(0);
    rig.until(100);
    rig.start_server();
    rig.until(200);
    assert_eq!(rig.seconds(2, "acquired"), NEVER);
}

#[test]
fn a_supervisor_prunes_a_dead_worker_at_its_first_look_after_five_minutes() {
    let mut rig = Rig::contended(solid_queue);
    rig.until(61).crash(1);
    rig.until(610);
    assert_eq!(rig.seconds(2, "acquired"), [600]);
}

#[test]
fn a_pruned_worker_stops_its_job_five_seconds_after_its_next_heartbeat() {
    let mut rig = Rig::held(solid_queue);
    rig.until(10).jump(2, HOUR_MS / 10);
    rig.start(2, solid_queue);
    rig.until(100);
    assert_eq!(rig.seconds(2, "acquired"), [10]);
    assert_eq!(rig.seconds(1, "lock-lost"), [65]);
}
