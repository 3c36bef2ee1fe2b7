//! A stock in the database that has the lock.

use fencepost_core::shop::{Answered, ShopReply, ShopRequest, Statements};

use crate::postgresql::{Client, Reply, Statement};

/// The connection of a lock, on which a buyer reads and writes the stock too.
pub(super) struct Stock {
    pub client: Client,
    /// Whether the release of the lock is the commit of the writes under it.
    pub release_commits: bool,
    /// Whether the driver begins the transaction of a write on a new connection if the old one is gone.
    pub reconnects: bool,
}

impl Statements for Stock {
    fn ask(&self, request: ShopRequest) -> Answered<'_, ShopReply> {
        Box::pin(self.carry_out(request))
    }

    fn count_orders(&self) -> Answered<'_, u64> {
        Box::pin(self.number(Statement::CountOrders))
    }

    fn release_commits(&self) -> bool {
        self.release_commits
    }
}

impl Stock {
    async fn carry_out(&self, request: ShopRequest) -> Option<ShopReply> {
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

    async fn number(&self, statement: Statement) -> Option<u64> {
        match self.client.ask(statement).await? {
            Reply::Number(number) => Some(number),
            _ => None,
        }
    }
}
