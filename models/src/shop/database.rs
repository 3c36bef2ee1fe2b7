//! A stock in the database that has the lock.

use super::protocol::{ShopReply, ShopRequest};
use crate::message::Message;
use crate::postgresql::{Client, Query, Reply, Statement};

/// The connection of a lock, on which a buyer reads and writes the stock too. The database checks no
/// tokens. A new connection would not have the lock, so the buyer repeats no statement unless its driver does.
#[derive(Clone)]
pub struct Database {
    pub(crate) client: Client,
    /// Whether the release of the lock is the commit of the writes under it.
    pub(crate) release_commits: bool,
    /// Whether the driver begins the transaction of a write on a new connection if the old one is gone.
    pub(crate) reconnects: bool,
}

impl ShopRequest {
    /// Returns the request that a buyer makes with this message, to a store or to a database.
    pub fn of(message: &Message) -> Option<Self> {
        if let Message::Shop(request) = message {
            return Some(*request);
        }
        match message.get::<Query>().filter(|_| !message.is_passed_on())?.statement {
            Statement::Read => Some(Self::Read { token: None }),
            Statement::Write { order, stock } => Some(Self::Write { order, stock, token: None }),
            _ => None,
        }
    }
}

impl Database {
    pub(super) async fn ask(&self, request: ShopRequest) -> Option<ShopReply> {
        match request {
            ShopRequest::Read { .. } => {
                Some(ShopReply::Stock { stock: self.number(Statement::Read).await? })
            }
            ShopRequest::Write { order, stock, .. } => {
                let write = Statement::Write { order, stock };
                let is_stored = if self.reconnects && !self.release_commits {
                    self.in_own_transaction(write).await? == Reply::Committed
                } else {
                    self.client.ask(write).await? == Reply::Updated
                };
                is_stored.then_some(ShopReply::Taken)
            }
            // These are for semaphores and for the store of the orders.
            ShopRequest::Take { .. } | ShopRequest::Record { .. } => None,
        }
    }

    /// Returns the answer to the commit.
    async fn in_own_transaction(&self, write: Statement) -> Option<Reply> {
        if self.client.ask(Statement::Begin).await != Some(Reply::Begun) {
            self.client.connect().await;
            self.client.ask(Statement::Begin).await?;
        }
        self.client.ask(write).await?;
        self.client.ask(Statement::Commit).await
    }

    pub(super) async fn count_orders(&self) -> Option<u64> {
        self.number(Statement::CountOrders).await
    }

    async fn number(&self, statement: Statement) -> Option<u64> {
        match self.client.ask(statement).await? {
            Reply::Number(number) => Some(number),
            _ => None,
        }
    }
}
