//! Hosts, each with a [`Cluster`] and a server that only pretends: it has keys, a replication offset
//! and a master that it follows. Messages take a millisecond; what is cut off waits.

mod seen;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Deref, DerefMut};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use crate::machine::{Boot, ConnectionId, Context, DiskToken, Input, NodeId, TimerId};
use crate::message::Message;
use crate::model::cluster::{
    BusMessage, Cluster, ClusterSettings, Facts, Keys, Order, SlotSet, Turn, key_slot,
};
use crate::model::resp::Reply;
pub(super) use crate::network::START_MS;
use crate::network::{MILLI, Network};
use crate::note::{NOTE_KINDS, Note};
use crate::random::Random;

const CRON: TimerId = TimerId(0);
const CRON_MS: u64 = 100;

/// The keys that a server pretends to have.
#[derive(Debug, Default)]
pub(super) struct TestKeys(pub(super) BTreeSet<Bytes>);

impl Keys for TestKeys {
    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn contains(&self, key: &[u8]) -> bool {
        self.0.contains(key)
    }

    fn slots(&self) -> SlotSet {
        self.0.iter().map(|key| key_slot(key)).collect()
    }

    fn of_slot(&self, slot: u16) -> Vec<Bytes> {
        self.0.iter().filter(|key| key_slot(key) == slot).cloned().collect()
    }
}

/// A server.
pub(super) struct Host {
    pub(super) cluster: Cluster,
    pub(super) is_up: bool,
    pub(super) keys: TestKeys,
    pub(super) offset: u64,
    /// A replica whose stream has stopped.
    pub(super) is_lagging: bool,
    pub(super) follows: Option<NodeId>,
    /// When its master was heard of last.
    pub(super) heard_ms: u64,
    pub(super) is_paused: bool,
    /// Since when, what happened, about what.
    pub(super) notes: Vec<(u64, &'static str, String)>,
    pub(super) orders: Vec<Order>,
    /// Calls to a disk that does not answer.
    held_disk: Option<Vec<DiskToken>>,
    /// The nodes that have connected to it.
    peers: BTreeMap<ConnectionId, usize>,
}

/// What is told to a host.
enum Told<'a> {
    Start,
    Cron,
    Connected(ConnectionId),
    Closed(ConnectionId),
    Message(ConnectionId, usize, &'a BusMessage),
    Command(&'a [Bytes]),
    Verify,
    Publish(&'a str, bool),
}

/// The hosts on a network. The process of a node is only the place of its host, so that tests reach all hosts at once.
pub(super) struct Rig {
    network: Network<usize>,
    servers: Servers,
    settings: ClusterSettings,
    seed: u64,
}

#[derive(Default)]
pub(super) struct Servers {
    pub(super) now_ms: u64,
    pub(super) hosts: Vec<Host>,
    /// How many messages of each name were delivered.
    pub(super) delivered: BTreeMap<String, usize>,
    /// All that was said, and by whom.
    pub(super) said: Vec<(usize, Arc<BusMessage>)>,
    /// Which hosts are on the other side.
    apart: BTreeSet<usize>,
}

impl Deref for Rig {
    type Target = Servers;

    fn deref(&self) -> &Servers {
        &self.servers
    }
}

impl DerefMut for Rig {
    fn deref_mut(&mut self) -> &mut Servers {
        &mut self.servers
    }
}

impl Rig {
    /// A cluster of three masters and three replicas with a node timeout of five seconds, as
    /// `redis-cli --cluster create` leaves it, after it has found itself.
    pub(super) fn new(seed: u64) -> Self {
        let mut rig = Self::of(3, 3, seed, |_| {});
        rig.run(6_000);
        rig
    }

    /// A cluster before its first moment.
    pub(super) fn of(
        masters: u16,
        replicas: u16,
        seed: u64,
        change: impl FnOnce(&mut ClusterSettings),
    ) -> Self {
        let nodes: Vec<NodeId> = (0..masters + replicas).map(NodeId).collect();
        let (masters, replicas) = nodes.split_at(masters.into());
        let mut settings = ClusterSettings {
            node_timeout: Duration::from_secs(5),
            ..ClusterSettings::of(masters, replicas)
        };
        change(&mut settings);
        Self::with(nodes.len(), settings, seed)
    }

    /// Nodes that know whom the settings name.
    pub(super) fn with(nodes: usize, settings: ClusterSettings, seed: u64) -> Self {
        let mut network = Network::empty(MILLI..=MILLI, 0);
        (network.sent, network.write_takes_nanos) = (Some(Vec::new()), 0);
        let mut rig = Self {
            network,
            servers: Servers { now_ms: START_MS, ..Servers::default() },
            settings,
            seed,
        };
        (0..nodes).for_each(|place| rig.start(place));
        rig.run(0);
        rig
    }

    fn start(&mut self, place: usize) {
        self.network.start(place as u16, |boot| {
            let random = Random::new(self.seed, place as u64 + 1000 * u64::from(boot.incarnation));
            let heard_ms = boot.clock.wall.as_millis();
            let cluster = Cluster::new(&mut Boot { random, ..boot }, self.settings.clone());
            let hosts = &mut self.servers.hosts;
            let host = Host {
                cluster: cluster.expect("a good file"),
                is_up: true,
                keys: TestKeys::default(),
                offset: 100,
                is_lagging: false,
                follows: None,
                heard_ms,
                is_paused: false,
                notes: if place < hosts.len() { hosts.remove(place).notes } else { Vec::new() },
                orders: Vec::new(),
                held_disk: None,
                peers: BTreeMap::new(),
            };
            hosts.insert(place, host);
            place
        });
    }

    /// Ends a process: its peers see their connections close.
    pub(super) fn crash(&mut self, place: usize) {
        self.hosts[place].is_up = false;
        self.network.crash(place as u16);
    }

    /// Starts it again, with the files that it had, or, after a power loss, those that were synced.
    pub(super) fn restart(&mut self, place: usize, after_power_loss: bool) {
        if after_power_loss {
            self.network.disks.entry(NodeId(place as u16)).or_default().lose_power();
        }
        self.start(place);
        self.run(0);
    }

    /// Cuts these hosts off from the others, in place of an earlier cut.
    pub(super) fn cut(&mut self, apart: &[usize]) {
        self.apart = apart.iter().copied().collect();
        let others = (0..self.hosts.len()).filter(|place| !apart.contains(place));
        let pairs =
            others.flat_map(|one| apart.iter().map(move |other| (one as u16, *other as u16)));
        self.network.cut_only(pairs);
    }

    /// Ends the cut: what has waited arrives.
    pub(super) fn heal(&mut self) {
        self.cut(&[]);
    }

    /// Lets time pass.
    pub(super) fn run(&mut self, ms: u64) {
        let end_ms = self.now_ms + ms;
        while self.step(end_ms) {}
    }

    /// Lets time pass until something is so; says for how many milliseconds, or none when it did not
    /// come about.
    pub(super) fn wait(&mut self, most_ms: u64, is_so: impl Fn(&Self) -> bool) -> Option<u64> {
        let start_ms = self.now_ms;
        while !is_so(self) && self.step(start_ms + most_ms) {
            // The disks finish at once.
            self.run(0);
        }
        is_so(self).then(|| self.now_ms - start_ms)
    }

    /// Hands the next event to its host, if one comes until then.
    fn step(&mut self, end_ms: u64) -> bool {
        let Self { network, servers, .. } = self;
        let has_come =
            network.step(end_ms, |place, input, context| servers.handle(*place, input, context));
        servers.now_ms = network.now_ms();
        for (at_ms, node, note) in network.notes.drain(..) {
            let Note::Cluster { event, detail } = note else { panic!("unexpected: {note:?}") };
            assert!(NOTE_KINDS.contains(&event), "{event}");
            servers.hosts[usize::from(node.0)].notes.push((at_ms, event, detail));
        }
        for (node, message) in network.sent.iter_mut().flat_map(|sent| sent.drain(..)) {
            let Message::ClusterBus(message) = message else { panic!("unexpected: {message:?}") };
            servers.said.push((node.0.into(), message));
        }
        has_come
    }

    /// Tells a host something now.
    fn tell(&mut self, place: usize, told: Told<'_>) -> Option<Reply> {
        let reply =
            self.network.act(place as u16, |_, context| self.servers.tell(place, told, context));
        self.run(0);
        reply.expect("the host is up")
    }
}

impl Servers {
    fn handle(&mut self, place: usize, input: Input<'_>, context: &mut Context<'_>) {
        let host = &mut self.hosts[place];
        let told = match input {
            Input::Started => {
                context.set_timer(CRON, Duration::from_millis(1 + 7 * place as u64));
                Told::Start
            }
            Input::Timer(_) => {
                context.set_timer(CRON, Duration::from_millis(CRON_MS));
                Told::Cron
            }
            Input::Connected { connection } => Told::Connected(connection),
            Input::Closed { connection, .. } => Told::Closed(connection),
            Input::Message { connection, message: Message::ClusterBus(message) } => {
                *self.delivered.entry(message.name().into_owned()).or_default() += 1;
                match host.peers.get(&connection) {
                    Some(from) => Told::Message(connection, *from, message),
                    None if host.cluster.has_line(connection) => {
                        Told::Message(connection, place, message)
                    }
                    // It has closed this connection.
                    None => return,
                }
            }
            Input::Accepted { connection, peer } => {
                host.peers.insert(connection, peer.0.into());
                return;
            }
            Input::DiskDone(token) => {
                return match &mut host.held_disk {
                    Some(held) => held.push(token),
                    None => assert!(host.cluster.disk_done(token)),
                };
            }
            other => panic!("unexpected: {other:?}"),
        };
        self.tell(place, told, context);
    }

    fn tell(&mut self, place: usize, told: Told<'_>, context: &mut Context<'_>) -> Option<Reply> {
        self.now_ms = context.clock.wall.as_millis();
        self.replicate(place);
        let host = &mut self.hosts[place];
        let facts = Facts {
            offset: host.offset,
            follows: host.follows.is_some(),
            master_silent_s: self.now_ms / 1000 - host.heard_ms / 1000,
            repl_ping_replica_period_s: 10,
            keys: &host.keys,
        };
        let turn = Turn { facts, now_ms: self.now_ms as i64 };
        let cluster = &mut host.cluster;
        let mut reply = None;
        match told {
            Told::Start => cluster.start(),
            Told::Cron => cluster.cron(turn),
            Told::Connected(connection) => cluster.connected(connection, turn),
            Told::Closed(connection) => cluster.closed(connection),
            Told::Message(connection, from, message) => {
                if !cluster.has_line(connection) {
                    cluster.accept(connection, NodeId(from as u16));
                }
                cluster.receive(connection, message, turn);
            }
            Told::Verify => cluster.verify_keys(turn),
            Told::Publish(channel, sharded) => {
                let channel = Bytes::copy_from_slice(channel.as_bytes());
                cluster.publish(channel, Bytes::from("hello"), sharded, turn);
            }
            Told::Command(arguments) => reply = Some(cluster.command(arguments, turn)),
        }
        cluster.before_sleep(turn);
        cluster.flush(context);
        self.obey(place);
        reply
    }

    /// A replica that can reach its master has what that has.
    fn replicate(&mut self, place: usize) {
        let Some(master) = self.hosts[place].follows else { return };
        let master = usize::from(master.0);
        let is_near = self.apart.contains(&place) == self.apart.contains(&master);
        if self.hosts[master].is_up && is_near && !self.hosts[place].is_lagging {
            self.hosts[place].offset = self.hosts[master].offset;
            self.hosts[place].heard_ms = self.now_ms;
        }
    }

    fn obey(&mut self, place: usize) {
        let host = &mut self.hosts[place];
        for order in host.cluster.take_orders() {
            match &order {
                Order::Follow(master) => host.follows = Some(*master),
                Order::Lead => host.follows = None,
                Order::PauseWrites { .. } => host.is_paused = true,
                Order::ResumeWrites => host.is_paused = false,
                Order::DeleteKeys(slots) => {
                    host.keys.0.retain(|key| !slots.contains(key_slot(key)));
                }
                Order::DeleteAllKeys => host.keys.0.clear(),
                Order::DropShardChannels(_) | Order::Publish { .. } => {}
            }
            host.orders.push(order);
        }
    }
}
