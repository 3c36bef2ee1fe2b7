//! A client's side, as a pool with one connection has it: one statement at a time, and a time-out on every answer.

use std::time::Duration;

use super::row_locks::{Begin, Commit};
use super::{Answer, Request, Row};
use crate::machine::NodeId;
use crate::message::Message;
use crate::payload::Protocol;
use crate::process::{Connection, Host};

/// A pool doubles its wait after each refused connection. Source: HikariCP 7.0.2, `HikariPool.PoolEntryCreator`.
const FIRST_BACKOFF: Duration = Duration::from_millis(10);
const LONGEST_BACKOFF: Duration = Duration::from_secs(5);

/// There is no answer: the statement may have been carried out, or may yet be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NoAnswer;

/// A client with one connection, which it opens when it needs one and drops when no answer comes.
pub(crate) struct Client {
    pub(super) host: Host,
    server: NodeId,
    timeout: Option<Duration>,
    connection: Option<Connection>,
    /// Without this, the client commits each change with a second message.
    pub(crate) auto_commit: bool,
}

impl Client {
    /// A client that waits so long for a connection, and for an answer.
    pub(crate) const fn new(host: Host, server: NodeId, timeout: Duration) -> Self {
        Self::waiting(host, server, Some(timeout))
    }

    pub(super) const fn waiting(host: Host, server: NodeId, timeout: Option<Duration>) -> Self {
        Self { host, server, timeout, connection: None, auto_commit: true }
    }

    pub(super) fn sibling(&self) -> Self {
        Self { host: self.host.clone(), connection: None, ..*self }
    }

    /// Has the server carry out a statement. Gives the row that it has changed; `None` when it has changed none.
    pub(crate) async fn ask(&mut self, request: Request) -> Result<Option<Row>, NoAnswer> {
        if self.auto_commit {
            return Ok(self.exchange::<Answer>(request).await?.row);
        }
        Ok(self.transact::<Answer>(request, Commit).await?.and_then(|it| it.row))
    }

    /// Locks a row by a statement, and ends that transaction with `last`. `None` if the statement matches no row.
    pub(super) async fn transact<A: Protocol + Clone>(
        &mut self,
        first: Request,
        last: impl Protocol,
    ) -> Result<Option<A>, NoAnswer> {
        if self.exchange::<Answer>(Begin(first)).await?.row.is_none() {
            return Ok(None);
        }
        let same = self.connection.take().ok_or(NoAnswer)?;
        self.exchange_on(same, last).await.map(Some)
    }

    pub(crate) async fn wait_for_connection(&mut self) {
        let mut backoff = FIRST_BACKOFF;
        loop {
            self.connection = self.connection().await;
            if self.connection.is_some() {
                return;
            }
            self.host.sleep(backoff).await;
            backoff = LONGEST_BACKOFF.min(2 * backoff);
        }
    }

    pub(super) async fn exchange<A: Protocol + Clone>(
        &mut self,
        request: impl Protocol,
    ) -> Result<A, NoAnswer> {
        let connection = self.connection().await.ok_or(NoAnswer)?;
        self.exchange_on(connection, request).await
    }

    async fn exchange_on<A: Protocol + Clone>(
        &mut self,
        connection: Connection,
        request: impl Protocol,
    ) -> Result<A, NoAnswer> {
        connection.send(Message::from(request));
        let received = self.in_time(connection.receive()).await;
        let message = received.and_then(Result::ok).ok_or(NoAnswer)?;
        let answer = message.get::<A>().ok_or(NoAnswer)?.clone();
        self.connection = Some(connection);
        Ok(answer)
    }

    /// The connection, or a new one where it has been closed meanwhile. Source: HikariCP, `HikariPool.getConnection`,
    /// which hands out no connection that is dead.
    async fn connection(&mut self) -> Option<Connection> {
        if let Some(connection) = self.connection.take()
            && self.host.timeout(Duration::ZERO, connection.receive()).await.is_err()
        {
            return Some(connection);
        }
        self.in_time(self.host.connect(self.server)).await?.ok()
    }

    async fn in_time<T>(&self, future: impl Future<Output = T>) -> Option<T> {
        match self.timeout {
            Some(limit) => self.host.timeout(limit, future).await.ok(),
            None => Some(future.await),
        }
    }
}
