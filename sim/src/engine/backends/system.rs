//! The interface of a backend.

use std::time::Duration;

use fencepost_faults::toml::Keys;
use fencepost_models::machine::NodeId;
use fencepost_models::note::Name;
use fencepost_models::redis::client::Address;

use crate::backends::{Deployment, Version};
use crate::recipes::Recipe;
use crate::world::World;

/// Everything that distinguishes one backend from another. No other code in `sim` does.
///
/// Rust has no `const` functions in traits. So each type has two functions in an `impl` of its own:
///
/// * `replicas(&Settings) -> u16` returns the number of replicas of each master.
/// * `recovers_after(&Settings) -> Duration` returns the longest time after all faults until the
///   servers grant locks again.
pub trait System {
    /// The settings of the backend in a scenario.
    type Settings: Default;

    /// The name of the backend in scenario files.
    const NAME: &'static str;
    /// The product and release that the servers are modelled on.
    const PRODUCT: Option<&'static str> = None;
    /// The release that new scenarios name, if the product has several.
    const CURRENT: Option<Version> = None;
    /// How long the servers take, without faults, to find each other and to have the same data.
    const SETTLES_AFTER: Duration = Duration::ZERO;
    /// The notes that a server writes when a lock is granted or freed. Faults can wait for them.
    const GRANTS: &'static [&'static str] = &["granted", "freed"];
    /// Other notes of the servers that faults can wait for.
    const EVENTS: &'static [&'static str] = &[];
    /// Whether the servers are independent, so that the owner of a lock is the client that a
    /// majority names.
    const IS_MAJORITY: bool = false;
    /// The protocol in which clients outside speak to the servers, or `None` if `fencepost serve`
    /// cannot serve them.
    const PROTOCOL: Option<Protocol> = None;
    /// Lines for a new scenario file, with comments.
    const FIRST_KEYS: &'static str = "";

    /// Returns the names of the servers that keep the lock, in the order of their numbers, masters
    /// first.
    fn servers(it: &Self::Settings) -> Vec<String>;

    /// Returns how many of the servers are not replicas when a run begins.
    fn masters(it: &Self::Settings) -> usize {
        Self::servers(it).len()
    }

    /// Returns the names of the servers that grant the lock when a run begins. `key` is the lock's key,
    /// if it has one.
    fn grantors(it: &Self::Settings, _key: Option<&Name>) -> Vec<String> {
        let mut servers = Self::servers(it);
        servers.truncate(Self::masters(it));
        servers
    }

    /// Returns the lease that the servers grant to a client that asks for this one.
    fn granted_lease(_: &Self::Settings, asked: Duration) -> Duration {
        asked
    }

    /// Returns how long a server can be silent before another server replaces it. `None` if no server
    /// does.
    fn replaces_after(_: &Self::Settings) -> Option<Duration> {
        None
    }

    /// Returns the names of the servers that watch the others.
    fn watchers(_: &Self::Settings) -> Vec<String> {
        Vec::new()
    }

    /// Returns the names of the nodes that can be told to promote a replica.
    fn failover_targets(it: &Self::Settings) -> Vec<String> {
        Self::watchers(it)
    }

    /// Returns whether a server of the lock waits for a disk.
    fn has_disk(_: &Self::Settings) -> bool {
        true
    }

    /// Reads or writes the keys in `[backend]`, except `kind`, for a scenario with `buyers` buyers.
    fn keys(it: &mut Self::Settings, keys: &mut Keys<'_, '_>, buyers: u16);

    /// Returns the settings of a file that sets only the numbers of nodes, with the numbers of
    /// `it`.
    fn usual(_: &Self::Settings) -> Self::Settings {
        Self::Settings::default()
    }

    /// Returns each number of nodes with its lowest useful value. A smaller scenario has fewer of
    /// these nodes.
    fn counts(_: &mut Self::Settings) -> Vec<Count<'_>> {
        Vec::new()
    }

    /// Brings the settings that depend on these numbers into range.
    fn fit(_: &mut Self::Settings) {}

    /// Returns a description of each setting that cannot work as intended.
    fn misplaced(_: &Self::Settings, _: &Recipe) -> Vec<String> {
        Vec::new()
    }

    /// Adds the servers to a world. Returns `None` if the lock is in the buyers' own memory.
    fn add(it: &Self::Settings, deployment: &Deployment, world: &mut World) -> Option<Servers>;
}

/// The number of nodes of one kind.
pub struct Count<'a> {
    /// The lowest useful value.
    pub least: u16,
    /// The present value.
    pub number: &'a mut u16,
}

/// A client protocol that `fencepost serve` speaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocol {
    /// RESP, the protocol of Redis and its Sentinels.
    Redis,
    /// Jute, the protocol of ZooKeeper.
    ZooKeeper,
}

/// The servers of a backend in a world.
#[derive(Clone)]
pub struct Servers {
    /// The servers that keep the lock, in the order of their numbers. If there is a master, it
    /// comes first when the run begins.
    pub nodes: Vec<NodeId>,
    /// How Redis clients find their server. For independent servers, this is the first one, and a
    /// client that locks on all of them uses [`Servers::nodes`]. Clients of other servers use
    /// [`Servers::nodes`] too.
    pub address: Address,
    /// Whether the server is a database with rows, for locks that work there and on Redis.
    pub is_database: bool,
    /// The release, for clients that come with the servers or use their newer commands.
    pub deployment: Deployment,
}

impl Servers {
    /// Returns servers that clients know by their node ids.
    pub fn of(nodes: Vec<NodeId>) -> Option<Self> {
        let address = (*nodes.first()?).into();
        Some(Self::at(nodes, address))
    }

    /// Returns servers that Redis clients find at this address.
    pub fn at(nodes: Vec<NodeId>, address: Address) -> Self {
        Self { nodes, address, is_database: false, deployment: Deployment::default() }
    }
}

/// Returns the names `redis-1`, `redis-2`, … for the kind `redis`.
pub fn numbered(kind: &str, count: u16) -> Vec<String> {
    (1..=count).map(|number| format!("{kind}-{number}")).collect()
}

/// Returns the ids of the nodes that are added next, for servers that must know each other from the
/// start.
pub fn next_nodes(world: &World, count: u16) -> Vec<NodeId> {
    let first = world.next_node().0;
    (first..).map(NodeId).take(usize::from(count)).collect()
}
