//! A stock in the database that has the lock.

use std::pin::Pin;
use std::rc::Rc;

use super::protocol::{ShopReply, ShopRequest};
use crate::message::Message;

/// The connection of a lock, on which a buyer reads and writes the stock too. The database checks no
/// tokens. A new connection would not have the lock, so the buyer repeats no statement unless its driver does.
#[derive(Clone)]
pub struct Database(pub Rc<dyn Statements>);

/// The answer of a database. It is `None` if the statement has failed.
pub type Answered<'a, T> = Pin<Box<dyn Future<Output = Option<T>> + 'a>>;

/// The statements with which a product reads and writes the stock.
pub trait Statements {
    fn ask(&self, request: ShopRequest) -> Answered<'_, ShopReply>;

    fn count_orders(&self) -> Answered<'_, u64>;

    /// Whether the release of the lock is the commit of the writes under it.
    fn release_commits(&self) -> bool;

    /// Whether the key of the stock exists. Only Redis has one.
    fn has_key(&self) -> Answered<'_, bool> {
        Box::pin(std::future::ready(None))
    }

    /// Sets that key for a [`Reload`](super::Reload).
    fn reload(&self, _stock: u64) -> Answered<'_, ()> {
        Box::pin(std::future::ready(None))
    }
}

impl ShopRequest {
    /// Returns the request that a buyer makes with this message, to a store or to a database.
    pub fn of(message: &Message) -> Option<Self> {
        match message {
            Message::Shop(request) => Some(*request),
            Message::Other(payload) if !message.is_passed_on() => payload.shop_request(),
            _ => None,
        }
    }
}
