//! A buyer's side of one of the shop's servers, as an HTTP client has it: one connection, a timeout on
//! every answer, and as many retries as it has been given.

use std::time::Duration;

use super::Database;
use super::protocol::{
    Claim, Claimed, CountOrders, OrderCount, ShopReply, ShopRequest, StoreToken, Versioned,
};
use crate::machine::NodeId;
use crate::message::Message;
use crate::note::Note;
use crate::process::{Connection, Host};

/// A client with one connection, opened when it is needed and dropped when no answer comes.
pub(super) struct Client {
    host: Host,
    server: NodeId,
    timeout: Duration,
    retries: u32,
    connection: Option<Connection>,
    /// Takes the place of the server, if the data are in the database of the lock.
    pub database: Option<Database>,
}

impl Client {
    pub const fn new(host: Host, server: NodeId, timeout: Duration, retries: u32) -> Self {
        Self { host, server, timeout, retries, connection: None, database: None }
    }

    /// Asks, and asks the same again on a new connection when no answer comes. It cannot know
    /// whether the server has seen the request that went unanswered: a timeout and a broken
    /// connection look the same whether the request was lost or the answer. `None` when there was
    /// no answer to the last one either.
    pub async fn ask(&mut self, request: ShopRequest) -> Option<ShopReply> {
        if let Some(database) = &self.database {
            // Boxed, so that the future stays small for all other locks.
            return Box::pin(database.0.ask(request)).await;
        }
        self.ask_shop(request, Message::Shop(request)).await
    }

    /// Stores the token of a new grant and reads the stock in the same way. A database that has the lock too only reads.
    pub async fn store_token(&mut self, token: Option<u64>) -> Option<ShopReply> {
        let read = ShopRequest::Read { token };
        if self.database.is_some() {
            return self.ask(read).await;
        }
        self.ask_shop(read, StoreToken { token }.into()).await
    }

    async fn ask_shop(&mut self, request: ShopRequest, message: Message) -> Option<ShopReply> {
        match self.ask_for(request.name(), &message).await? {
            Message::ShopReply(reply) => Some(reply),
            _ => None,
        }
    }

    /// Asks for the stock and a new token in the same way. Each claim that arrives uses up a token.
    pub async fn claim(&mut self) -> Option<Claimed> {
        self.ask_for(Claim::NAME, &Claim {}.into()).await?.get().copied()
    }

    /// Asks for the stock and its version in the same way.
    pub async fn read_version(&mut self) -> Option<Versioned> {
        let read = ShopRequest::Read { token: None };
        self.ask_for(read.name(), &Message::Shop(read)).await?.get().copied()
    }

    /// Asks for the number of orders in the same way. `Err` has the highest token that a store has seen which refuses
    /// this one.
    pub async fn count_orders(&mut self, token: Option<u64>) -> Option<Result<u64, u64>> {
        if let Some(database) = &self.database {
            return Box::pin(database.0.count_orders()).await.map(Ok);
        }
        let answer = self.ask_for(CountOrders::NAME, &CountOrders { token }.into()).await?;
        match answer {
            Message::ShopReply(ShopReply::Fenced { mark }) => Some(Err(mark)),
            answer => answer.get::<OrderCount>().map(|count| Ok(count.orders)),
        }
    }

    async fn ask_for(&mut self, name: &'static str, request: &Message) -> Option<Message> {
        let mut answer = self.ask_once(request.clone()).await;
        for _ in 0..self.retries {
            if answer.is_some() {
                break;
            }
            self.host.note(Note::RequestResent { thread: self.host.thread(), request: name });
            answer = self.ask_once(request.clone()).await;
        }
        answer
    }

    async fn ask_once(&mut self, request: Message) -> Option<Message> {
        let connection = match self.connection.take() {
            Some(connection) => connection,
            None => {
                let connecting = self.host.connect(self.server);
                self.host.timeout(self.timeout, connecting).await.ok()?.ok()?
            }
        };
        connection.send(request);
        let answer = self.host.timeout(self.timeout, connection.receive()).await;
        match answer {
            Ok(Ok(answer)) => {
                self.connection = Some(connection);
                Some(answer)
            }
            _ => None,
        }
    }
}
