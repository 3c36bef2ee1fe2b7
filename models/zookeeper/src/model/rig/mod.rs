//! An ensemble on a small network, for tests of what its servers do together.

mod seen;

use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use crate::machine::{Boot, ConnectionId, Machine, NodeId};
use crate::message::Message;
use crate::model::protocol::Packet;
use crate::model::server::Server;
use crate::model::{EnsembleSettings, Release};
use crate::network::{MILLI, Network};
use crate::process::{Host, Process};
use crate::random::Random;

/// Who is on the network. Clients that are machines are recipes.
pub enum Member {
    Server(Box<Server>),
    Client(Process),
}

impl AsMut<dyn Machine> for Member {
    fn as_mut(&mut self) -> &mut (dyn Machine + 'static) {
        match self {
            Self::Server(server) => &mut **server,
            Self::Client(process) => process,
        }
    }
}

/// Servers 1 to N on the nodes 1 to N.
pub struct Rig {
    pub settings: EnsembleSettings,
    release: Release,
    network: Network<Member>,
}

impl Deref for Rig {
    type Target = Network<Member>;

    fn deref(&self) -> &Self::Target {
        &self.network
    }
}

impl DerefMut for Rig {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.network
    }
}

impl Rig {
    /// An ensemble that has just been started.
    pub fn of(servers: u16, seed: u64, adjust: impl FnOnce(&mut EnsembleSettings)) -> Self {
        Self::of_release(Release::default(), servers, seed, adjust)
    }

    pub fn of_release(
        release: Release,
        servers: u16,
        seed: u64,
        adjust: impl FnOnce(&mut EnsembleSettings),
    ) -> Self {
        let mut settings = EnsembleSettings::new((1..=servers).map(NodeId));
        adjust(&mut settings);
        let mut rig =
            Self { settings, release, network: Network::empty(MILLI / 5..=2 * MILLI, seed) };
        rig.sync_takes_ms = 1;
        (1..=servers).for_each(|server| rig.start(server));
        rig
    }

    pub fn servers(&self) -> u16 {
        u16::try_from(self.settings.servers.len()).expect("a test has few servers")
    }

    pub fn server(&self, server: u16) -> Option<&Server> {
        match self.machine(server)? {
            Member::Server(server) => Some(server),
            Member::Client(_) => None,
        }
    }

    pub fn is_up(&self, server: u16) -> bool {
        self.server(server).is_some()
    }

    /// Starts a server's process, with the files that the last one has left.
    pub fn start(&mut self, server: u16) {
        let (settings, release) = (self.settings.clone(), self.release);
        let make = |boot| Member::Server(Box::new(Server::of_release(&boot, settings, release)));
        self.network.start(server, make);
    }

    /// Starts a client's process, on a node that no server has.
    pub fn start_process<F: Future<Output = ()> + 'static>(
        &mut self,
        node: u16,
        main: impl FnOnce(Host) -> F,
    ) {
        let random = Random::new(self.random.bits(), u64::from(node));
        let make = |boot| Member::Client(Process::new(Boot { random, ..boot }, main));
        self.network.start(node, make);
    }

    /// Whether a client's process has come to its end.
    pub fn is_finished(&self, node: u16) -> bool {
        match self.machine(node) {
            Some(Member::Client(process)) => process.is_finished(),
            _ => true,
        }
    }

    /// Cuts a node off from all servers; a server hears clients all the same.
    pub fn cut_off(&mut self, node: u16) {
        (1..=self.servers()).for_each(|server| self.cut(node, server));
    }

    /// Lets nothing that a server says get to the others.
    pub fn silence(&mut self, server: u16) {
        (1..=self.servers()).for_each(|other| self.cut_one_way(server, other));
    }

    /// Lets nothing that servers say get to a node, which they go on hearing.
    pub fn deafen(&mut self, node: u16) {
        (1..=self.servers()).for_each(|server| self.cut_one_way(server, node));
    }

    pub fn tell(&mut self, connection: ConnectionId, packet: Packet) {
        self.say(connection, Message::ZooKeeper(Arc::new(packet)));
    }

    /// The next thing that a client has been told, if there is one.
    pub fn hear(&mut self, connection: ConnectionId) -> Option<Packet> {
        match self.heard(connection).pop_front()? {
            Message::ZooKeeper(packet) => Some(Arc::unwrap_or_clone(packet)),
            other => panic!("not for a client: {other:?}"),
        }
    }
}
