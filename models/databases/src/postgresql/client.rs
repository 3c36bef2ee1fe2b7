//! A client's connection. The code that locks and the code that works under the lock share it.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use super::protocol::{Answer, Query, Reply, Statement};
use crate::machine::NodeId;
use crate::process::{Connection, Host};

/// How long a client waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Timeouts {
    /// For a session on one server.
    pub connect: Duration,
    /// For an answer. `None` waits without end.
    pub answer: Option<Duration>,
}

impl Default for Timeouts {
    fn default() -> Self {
        // pgjdbc, `PGProperty.java`: `connectTimeout` is 10 s, and `socketTimeout` is off.
        Self { connect: Duration::from_secs(10), answer: None }
    }
}

/// A client with at most one connection. Clones share it.
#[derive(Clone)]
pub struct Client {
    host: Host,
    servers: Rc<[NodeId]>,
    timeouts: Timeouts,
    connection: Rc<Cell<Option<Connection>>>,
}

impl Client {
    /// Creates a client that is not connected yet.
    pub fn new(host: Host, servers: &[NodeId], timeouts: Timeouts) -> Self {
        Self { host, servers: servers.into(), timeouts, connection: Rc::default() }
    }

    /// Connects to the first server that is a primary, unless the client has a connection. Returns
    /// whether it has one then. Source: libpq, `target_session_attrs=primary`.
    pub async fn connect(&self) -> bool {
        let mut connection = self.connection.take();
        for server in self.servers.iter() {
            if connection.is_none() {
                let opened = self.host.timeout(self.timeouts.connect, self.open(*server)).await;
                connection = opened.ok().flatten();
            }
        }
        let is_connected = connection.is_some();
        self.connection.set(connection);
        is_connected
    }

    async fn open(&self, server: NodeId) -> Option<Connection> {
        let connection = self.host.connect(server).await.ok()?;
        (exchange(&connection, Statement::Startup).await? == Reply::Ready).then_some(connection)
    }

    /// Sends a statement. Returns `None` if the connection is gone or no answer comes in time.
    ///
    /// It never connects by itself: a new session would have neither the locks nor the transaction of
    /// the old one.
    pub async fn ask(&self, statement: Statement) -> Option<Reply> {
        let connection = self.connection.take()?;
        let reply = exchange(&connection, statement);
        let reply = match self.timeouts.answer {
            Some(limit) => self.host.timeout(limit, reply).await.ok()?,
            None => reply.await,
        }?;
        if !matches!(reply, Reply::Error(error) if error.is_fatal()) {
            self.connection.set(Some(connection));
        }
        Some(reply)
    }
}

async fn exchange(connection: &Connection, statement: Statement) -> Option<Reply> {
    connection.send(Query::from(statement).into());
    Some(connection.receive().await.ok()?.get::<Answer>()?.reply)
}
