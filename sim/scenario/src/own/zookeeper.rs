//! A ZooKeeper client for your own lock, with the requests, watches and connection states of the
//! usual clients.

use std::time::Duration;

use bytes::Bytes;
use fencepost_zookeeper::model::client;
pub use fencepost_zookeeper::model::client::{Event, Events, KeeperState};
use fencepost_zookeeper::model::protocol::Path;
pub use fencepost_zookeeper::model::protocol::{
    Answer, CreateMode, ErrorCode, EventKind, Op, SessionId, Stat, WatchedEvent, Zxid,
};

impl super::Node {
    /// Returns a client of the scenario's ZooKeeper ensemble, with a session of its own.
    ///
    /// The client has the requests, the watches and the connection states of Java's client. See
    /// [`own::zookeeper`](self) for a lock that uses it.
    ///
    /// In your own sale, the requests of a client share one session, until it expires or is closed.
    ///
    /// # Panics
    ///
    /// The servers of the scenario are those of Redis.
    #[track_caller]
    pub fn zookeeper(&self, session_timeout: Duration) -> ZooKeeper {
        let call = self.call_for_servers();
        assert!(
            !call.starts_with("redis"),
            "`zookeeper` needs ZooKeeper: use `Scenario::zookeeper()`, or call `{call}` for these servers"
        );
        let Some(pool) = &self.pool else { return self.new_session(session_timeout) };
        let mut kept = pool.zookeeper.borrow_mut();
        let is_alive = |it: &ZooKeeper| it.state() != KeeperState::Expired;
        kept.get(&session_timeout).cloned().filter(is_alive).unwrap_or_else(|| {
            let new = self.new_session(session_timeout);
            kept.insert(session_timeout, new.clone());
            new
        })
    }

    fn new_session(&self, session_timeout: Duration) -> ZooKeeper {
        let servers = self.servers.to_vec();
        let settings = client::ClientSettings { servers, session_timeout };
        let release = match self.version {
            Some(crate::backends::Version::ZooKeeper(release)) => release,
            _ => Default::default(),
        };
        let end = client::SessionEnd::default().or_as_in(release);
        ZooKeeper::new(client::ZooKeeper::with_session_end(self.host(), &settings, end))
    }
}

/// Whatever version a node has.
const ANY: i32 = -1;

/// A ZooKeeper client with a session of its own, made by
/// [`Node::zookeeper`](super::Node::zookeeper). A clone is cheap, and all clones share the session
/// and the connection.
///
/// Requests are sent in the order in which they are made. Without a connection, a request waits for
/// the next attempt to connect. If the connection is lost or the attempt fails, the request fails
/// with [`ErrorCode::ConnectionLoss`], even if the server has carried it out. After the end of the
/// session, requests fail with [`ErrorCode::SessionExpired`]. Use
/// [`Host::timeout`](super::Host::timeout) to wait for less time.
#[derive(Clone)]
pub struct ZooKeeper(client::ZooKeeper);

impl ZooKeeper {
    pub(crate) const fn new(client: client::ZooKeeper) -> Self {
        Self(client)
    }

    /// Creates a node. Returns its path, which includes the number of a sequential node, and its
    /// [`Stat`].
    ///
    /// # Errors
    ///
    /// Returns the server's error, such as [`ErrorCode::NodeExists`], or [`ErrorCode::NoNode`] if
    /// the parent does not exist. Also fails if no server answers.
    pub async fn create(
        &self,
        path: &str,
        data: impl Into<Bytes>,
        mode: CreateMode,
    ) -> Result<(String, Stat), ErrorCode> {
        let op = Op::Create { path: Path::from(path), data: data.into(), mode, with_stat: true };
        match self.ask(op).await? {
            Answer::Created { path, stat: Some(stat) } => Ok((path.to_string(), stat)),
            _ => Err(ErrorCode::RuntimeInconsistency),
        }
    }

    /// Deletes a node that has no children. With a `version`, only if the node has that version.
    ///
    /// # Errors
    ///
    /// Returns the server's error, or fails if no server answers.
    pub async fn delete(&self, path: &str, version: Option<i32>) -> Result<(), ErrorCode> {
        let version = version.unwrap_or(ANY);
        self.ask(Op::Delete { path: Path::from(path), version }).await.map(drop)
    }

    /// Returns the [`Stat`] of a node, or `None` if the node does not exist. A watch fires when the
    /// node is created, changed or deleted.
    ///
    /// # Errors
    ///
    /// Returns the server's error, or fails if no server answers. A missing node is not an error.
    pub async fn exists(&self, path: &str, watch: bool) -> Result<Option<Stat>, ErrorCode> {
        match self.ask(Op::Exists { path: Path::from(path), watch }).await {
            Ok(Answer::Stat(stat)) => Ok(Some(stat)),
            Err(ErrorCode::NoNode) => Ok(None),
            Ok(_) => Err(ErrorCode::RuntimeInconsistency),
            Err(error) => Err(error),
        }
    }

    /// Returns the data and the [`Stat`] of a node. A watch fires when the data changes or the node
    /// is deleted.
    ///
    /// # Errors
    ///
    /// Returns the server's error, or fails if no server answers.
    pub async fn get_data(&self, path: &str, watch: bool) -> Result<(Bytes, Stat), ErrorCode> {
        match self.ask(Op::GetData { path: Path::from(path), watch }).await? {
            Answer::Data { data, stat } => Ok((data, stat)),
            _ => Err(ErrorCode::RuntimeInconsistency),
        }
    }

    /// Replaces the data of a node. With a `version`, only if the node has that version.
    ///
    /// # Errors
    ///
    /// Returns the server's error, such as [`ErrorCode::BadVersion`], or fails if no server
    /// answers.
    pub async fn set_data(
        &self,
        path: &str,
        data: impl Into<Bytes>,
        version: Option<i32>,
    ) -> Result<Stat, ErrorCode> {
        let (path, version) = (Path::from(path), version.unwrap_or(ANY));
        match self.ask(Op::SetData { path, data: data.into(), version }).await? {
            Answer::Stat(stat) => Ok(stat),
            _ => Err(ErrorCode::RuntimeInconsistency),
        }
    }

    /// Returns the names of a node's children, and the node's [`Stat`]. A watch fires when a child
    /// is created or deleted, or the node itself is deleted.
    ///
    /// # Errors
    ///
    /// Returns the server's error, or fails if no server answers.
    pub async fn get_children(
        &self,
        path: &str,
        watch: bool,
    ) -> Result<(Vec<String>, Stat), ErrorCode> {
        match self.ask(Op::GetChildren { path: Path::from(path), watch, with_stat: true }).await? {
            Answer::Children { names, stat: Some(stat) } => {
                Ok((names.iter().map(ToString::to_string).collect(), stat))
            }
            _ => Err(ErrorCode::RuntimeInconsistency),
        }
    }

    /// Carries out several writes ([`Op::Create`], [`Op::Delete`], [`Op::SetData`], [`Op::Check`]),
    /// all or none, and returns the result of each.
    ///
    /// If one write fails, the results before it are [`ErrorCode::Ok`], and those after it are
    /// [`ErrorCode::RuntimeInconsistency`].
    ///
    /// # Errors
    ///
    /// Fails if no server answers.
    pub async fn multi(
        &self,
        writes: Vec<Op>,
    ) -> Result<Vec<Result<Answer, ErrorCode>>, ErrorCode> {
        match self.ask(Op::Multi(writes)).await? {
            Answer::Multi(answers) => Ok(answers),
            _ => Err(ErrorCode::RuntimeInconsistency),
        }
    }

    /// Lets the server catch up with its leader. A later read sees everything that the leader had
    /// committed.
    ///
    /// # Errors
    ///
    /// Returns the server's error, or fails if no server answers.
    pub async fn sync(&self, path: &str) -> Result<(), ErrorCode> {
        self.ask(Op::Sync { path: Path::from(path) }).await.map(drop)
    }

    /// Ends the session, which deletes its ephemeral nodes.
    ///
    /// # Errors
    ///
    /// Fails if no server confirms the end. The session then ends by its timeout.
    pub async fn close(&self) -> Result<(), ErrorCode> {
        self.ask(Op::CloseSession).await.map(drop)
    }

    /// Gives up the session without telling the servers. The client sends no more pings, and the
    /// servers end the session after its timeout.
    pub fn give_up_session(&self) {
        self.0.give_up_session();
    }

    /// Returns the events from now on: watches that fire, and changes of the connection and the
    /// session.
    pub fn events(&self) -> Events {
        self.0.listen()
    }

    /// Returns the state of the connection and the session, as the client knows it.
    pub fn state(&self) -> KeeperState {
        self.0.keeper_state()
    }

    /// Returns the session, or [`SessionId::NONE`] before the session has begun.
    pub fn session(&self) -> SessionId {
        self.0.session()
    }

    /// Returns the session's timeout, as the servers have granted it.
    pub fn session_timeout(&self) -> Duration {
        self.0.session_timeout()
    }

    async fn ask(&self, op: Op) -> Result<Answer, ErrorCode> {
        self.0.request(op).await.result
    }
}

#[cfg(madsim)]
#[cfg(test)]
mod tests;
