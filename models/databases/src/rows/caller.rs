//! A client's side of the requests for [items](super::items).

use std::time::Duration;

use super::call::{Call, Operation, Reply};
use super::client::{Client, NoAnswer};
use super::items::Item;
use super::{Change, Now, Request};
use crate::machine::NodeId;
use crate::note::Name;
use crate::process::Host;

/// How a client of AWS repeats a request that got no answer. It waits for a random time, whose limit doubles.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Retries {
    pub(crate) most: u32,
    /// The limit of the first wait.
    pub(crate) base: Duration,
}

/// Source: AWS SDK for Go v2, `aws/retry/standard.go`, `DefaultMaxBackoff`.
const MAX_BACKOFF: Duration = Duration::from_secs(20);

/// A client of one lock, with one connection.
pub(crate) struct Caller {
    client: Client,
    lock: Name,
    retries: Retries,
}

impl Caller {
    /// Without a `timeout`, the client waits for as long as its connection is open.
    pub(crate) fn new(host: &Host, server: NodeId, lock: &Name, timeout: Option<Duration>) -> Self {
        let client = Client::waiting(host.clone(), server, timeout);
        Self { client, lock: lock.clone(), retries: Retries::default() }
    }

    pub(crate) fn with(self, retries: Retries) -> Self {
        Self { retries, ..self }
    }

    /// The same client on another connection.
    pub(crate) fn sibling(&self) -> Self {
        Self { client: self.client.sibling(), lock: self.lock.clone(), retries: self.retries }
    }

    pub(crate) async fn call(&mut self, operation: Operation) -> Result<Reply, NoAnswer> {
        let Retries { most: mut left, base: mut limit } = self.retries;
        loop {
            let reply = self.client.exchange(Call { lock: self.lock.clone(), operation }).await;
            if reply.is_ok() || left == 0 {
                return reply;
            }
            self.client.host.work(Duration::ZERO..=limit).await;
            (left, limit) = (left - 1, MAX_BACKOFF.min(limit * 2));
        }
    }

    /// Locks a row first, as `SELECT … FOR UPDATE` does. The operation commits.
    pub(crate) async fn call_under(
        &mut self,
        row: Name,
        operation: Operation,
    ) -> Result<Reply, NoAnswer> {
        let lock = Request::Insert(Change {
            row,
            now: Now::Server,
            set: Vec::new(),
            conditions: Vec::new(),
        });
        self.client
            .transact(lock, Call { lock: self.lock.clone(), operation })
            .await?
            .ok_or(NoAnswer)
    }

    pub(crate) async fn get(&mut self) -> Result<Option<Item>, NoAnswer> {
        Ok(self.call(Operation::Get).await?.item())
    }

    /// Returns the item as the server has it now, or `None` if the lock is no longer as the client has `seen` it.
    pub(crate) async fn put(
        &mut self,
        item: Item,
        seen: Option<Item>,
    ) -> Result<Option<Item>, NoAnswer> {
        Ok(self.call(Operation::Put { item, seen }).await?.item())
    }

    pub(crate) async fn delete(&mut self, only: Option<Item>) -> Result<bool, NoAnswer> {
        Ok(self.call(Operation::Delete { only }).await? == Reply::Done)
    }
}
