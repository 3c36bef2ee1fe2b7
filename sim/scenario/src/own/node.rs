//! The node that your own lock runs on.

use std::rc::Rc;

use fencepost_core::machine::{CloseReason, NodeId};
use fencepost_core::process::{Connection, Host};

use super::sale::Pool;
use crate::backends::Version;

/// The node that your own code runs on. A clone is cheap.
///
/// ```
/// # use fencepost_scenario as fencepost;
/// use std::time::Duration;
/// use fencepost::own::{Message, Node, Note, NotConnected, OwnLock, ReleaseOutcome, Reply, recipe};
/// use fencepost::scenario::Scenario;
///
/// struct Curious(Node);
///
/// impl OwnLock for Curious {
///     type Guard = ();
///
///     async fn acquire(&self) {
///         let Self(node) = self;
///         assert_eq!(node.name(), "buyer-1");
///         assert_eq!(node.servers().collect::<Vec<_>>(), ["redis"]);
///         assert!(node.find("store").is_ok());
///         let nobody = node.connect("redis-7").await.err();
///         assert!(matches!(nobody, Some(NotConnected::NoSuchNode(error)) if error.known.contains("redis, buyer-1")));
///
///         let host = node.host();
///         let (begin, length) = (host.mono(), Duration::from_millis(5));
///         host.sleep(length).await;
///         assert!(host.mono().saturating_since(begin) >= length);
///         assert!(host.timeout(length, host.sleep(2 * length)).await.is_err());
///         let die = host.random(|random| random.range(1..=6));
///         host.note(Note::Remark { text: format!("throws {die}") });
///
///         let connection = node.connect("redis").await.expect("it is up");
///         connection.send(Message::Redis([b"PING".as_slice().into()].into()));
///         assert_eq!(connection.receive().await, Ok(Message::RedisReply(Reply::Status("PONG".into()))));
///     }
///
///     async fn release(&self, (): &()) -> ReleaseOutcome {
///         ReleaseOutcome::Removed
///     }
/// }
///
/// let scenario = Scenario::default().but(|s| {
///     s.lock = recipe("none", async |node| Curious(node)).into();
///     s.shop.buyers = 1;
/// });
/// assert!(scenario.run(1).is_ok());
/// ```
#[derive(Clone)]
pub struct Node {
    host: Host,
    names: Rc<[String]>,
    pub(super) servers: Rc<[NodeId]>,
    /// The release that these servers run.
    pub(super) version: Option<Version>,
    is_cluster: bool,
    /// Only the nodes of a user's own sale have one.
    pub(super) pool: Option<Rc<Pool>>,
}

/// The error for a name that no node has.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there is no node `{name}` (there are: {known})")]
#[non_exhaustive]
pub struct NoSuchNode {
    /// The name that was asked for.
    pub name: String,
    /// The names of all nodes, separated by commas.
    pub known: String,
}

/// Why a connection could not be opened.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum NotConnected {
    /// No node has that name.
    #[error(transparent)]
    NoSuchNode(#[from] NoSuchNode),
    /// The kernel could not open the connection.
    #[error("connection {0}")]
    Closed(CloseReason),
}

impl Node {
    pub(crate) const fn new(
        host: Host,
        names: Rc<[String]>,
        servers: Rc<[NodeId]>,
        version: Option<Version>,
        is_cluster: bool,
    ) -> Self {
        Self { host, names, servers, version, is_cluster, pool: None }
    }

    pub(super) fn in_sale(self, pool: Pool) -> Self {
        Self { pool: Some(Rc::new(pool)), ..self }
    }

    /// Returns the node's host: its clocks, sockets and random numbers.
    pub const fn host(&self) -> &Host {
        &self.host
    }

    /// Returns the node's name, such as `buyer-1`.
    pub fn name(&self) -> &str {
        self.name_of(self.host.node())
    }

    pub(super) fn name_of(&self, node: NodeId) -> &str {
        self.names.get(usize::from(node.0)).map_or("?", String::as_str)
    }

    /// Returns the name of the call that connects to the servers of the scenario.
    pub(super) fn call_for_servers(&self) -> &'static str {
        match self.servers().next() {
            _ if self.is_cluster => "redis_cluster",
            _ if self.sentinels().next().is_some() => "redis_sentinel",
            Some(name) if name.starts_with("zk") => "zookeeper",
            Some(name) if name.starts_with("redis") => "redis_manager",
            _ => "connect",
        }
    }

    pub(super) fn sentinels(&self) -> impl Iterator<Item = &str> {
        self.names.iter().map(String::as_str).filter(|name| name.starts_with("sentinel-"))
    }

    /// Returns the names of the servers that keep the lock. If there is a master, it comes first.
    pub fn servers(&self) -> impl Iterator<Item = &str> {
        self.servers
            .iter()
            .filter_map(|server| self.names.get(usize::from(server.0)))
            .map(String::as_str)
    }

    /// Returns the node with that name, such as `redis`, `redis-1`, `sentinel-1`, `zk-1` or
    /// `store`.
    ///
    /// # Errors
    ///
    /// Returns [`NoSuchNode`], with the names of all nodes, if no node has that name.
    pub fn find(&self, name: &str) -> Result<NodeId, NoSuchNode> {
        let place = self.names.iter().position(|known| known == name);
        let node = place.and_then(|place| u16::try_from(place).ok()).map(NodeId);
        node.ok_or_else(|| NoSuchNode { name: name.to_owned(), known: self.names.join(", ") })
    }

    /// Opens a connection to the node with that name.
    ///
    /// It waits for as long as a kernel does. Use [`Host::timeout`] for a shorter limit.
    ///
    /// # Errors
    ///
    /// Fails if no node has that name, or if the connection could not be opened.
    pub async fn connect(&self, name: &str) -> Result<Connection, NotConnected> {
        let peer = self.find(name)?;
        self.host.connect(peer).await.map_err(NotConnected::Closed)
    }
}
