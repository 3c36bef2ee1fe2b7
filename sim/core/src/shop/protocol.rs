//! The requests to the store and its answers.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use crate::message::Sort;
use crate::payload::Protocol;

/// How the store checks fencing tokens. The store keeps the highest token that it has seen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Fencing {
    /// The store does not check tokens.
    #[default]
    Off,
    /// The store checks the tokens of writes. It refuses a write whose token is lower than the
    /// highest one.
    Writes,
    /// The store checks the tokens of reads too. This is Kleppmann's check, which accepts an equal token. So two
    /// holders that have got the same token can both write.
    ReadsAndWrites,
    /// The SQL that fencepost prints. A new holder first stores its token, which has to be higher than every earlier
    /// one. The store then accepts only requests with exactly that token. A repeated token loses no data, but the
    /// store refuses every holder until the tokens have caught up.
    Strict,
}

/// Where and when orders are recorded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Orders {
    /// In the store, in one transaction with the stock.
    #[default]
    WithStock,
    /// In a second store, after the change of the stock. If the buyer fails between the two, the
    /// stock is one lower and no order exists.
    AfterStock,
    /// In a second store, before the change of the stock. If the buyer fails between the two, or if
    /// the store refuses the change, an order exists without an item for it. With a conditional
    /// update this also happens to every buyer who comes after the last item is sold, because the
    /// buyer does not read the stock first.
    BeforeStock,
}

/// A request to the store, or to the store of the orders.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "request", rename_all = "kebab-case")]
pub enum ShopRequest {
    Read {
        /// The fencing token of the reader's lock.
        token: Option<u64>,
    },
    /// `UPDATE SET stock = …`. If the store keeps the orders too, the same transaction has the
    /// `INSERT` of the order.
    Write {
        /// The buyer's number for the order. It stays the same if the request is repeated.
        order: u64,
        stock: u64,
        /// The fencing token of the writer's lock.
        token: Option<u64>,
    },
    /// `UPDATE SET stock = stock - 1 WHERE stock > 0`. If a row was changed and the store keeps the
    /// orders too, the same transaction has the `INSERT` of the order.
    Take { order: u64 },
    /// `INSERT` of the order alone, in a store that has no stock and checks no tokens.
    Record { order: u64 },
}

impl ShopRequest {
    /// Returns the request's name: `read`, `write`, `take` or `record`.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Read { .. } => "read",
            Self::Write { .. } => "write",
            Self::Take { .. } => "take",
            Self::Record { .. } => "record",
        }
    }
}

/// An answer of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "reply", rename_all = "kebab-case")]
pub enum ShopReply {
    Stock {
        stock: u64,
    },
    /// The store has recorded the order.
    Taken,
    /// The store had already recorded this order and recognises its id. Nothing has changed.
    TakenBefore,
    SoldOut,
    /// The store has refused the request because its token was too old.
    Fenced {
        /// The highest token that the store has seen.
        mark: u64,
    },
}

/// A request for the number of orders, to the store that keeps them. It is a message of its own type,
/// see [`payload`](crate::payload).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct CountOrders {
    /// The fencing token of the reader's lock. A store that has no stock does not check it.
    pub token: Option<u64>,
}

impl CountOrders {
    /// The request's name.
    pub const NAME: &'static str = "count-orders";
}

impl Protocol for CountOrders {
    fn name(&self) -> Cow<'_, str> {
        Self::NAME.into()
    }
}

/// The answer to [`CountOrders`]. A store that refuses the token answers [`ShopReply::Fenced`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct OrderCount {
    pub orders: u64,
}

impl Protocol for OrderCount {
    fn name(&self) -> Cow<'_, str> {
        "reply".into()
    }

    fn sort(&self) -> Sort {
        Sort::Answer
    }
}

/// The first read under a grant with [`Fencing::Strict`]: `UPDATE SET token = … WHERE token < …`, and then the `SELECT`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "request", rename = "store-token")]
pub(super) struct StoreToken {
    pub token: Option<u64>,
}

impl Protocol for StoreToken {
    fn name(&self) -> Cow<'_, str> {
        ShopRequest::Read { token: self.token }.name().into()
    }

    fn shop_request(&self) -> Option<ShopRequest> {
        Some(ShopRequest::Read { token: self.token })
    }
}

/// A read that also gives the stock a new fencing token: `UPDATE SET token = …`, and then the `SELECT`.
///
/// The printed SQL stores a random value. Only its equality matters, so the model numbers these values from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "request", rename = "claim")]
pub(super) struct Claim {}

impl Claim {
    pub const NAME: &'static str = "claim";
}

impl Protocol for Claim {
    fn name(&self) -> Cow<'_, str> {
        Self::NAME.into()
    }

    fn shop_request(&self) -> Option<ShopRequest> {
        Some(ShopRequest::Read { token: None })
    }
}

/// The answer to a [`Claim`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "reply", rename = "claimed")]
pub(super) struct Claimed {
    pub stock: u64,
    pub token: u64,
}

impl Protocol for Claimed {
    fn name(&self) -> Cow<'_, str> {
        "reply".into()
    }

    fn sort(&self) -> Sort {
        Sort::Answer
    }
}

/// The answer to a read in a store with a version column: `SELECT stock, version`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "reply", rename = "stock")]
pub(super) struct Versioned {
    pub stock: u64,
    pub version: u64,
}

impl Protocol for Versioned {
    fn name(&self) -> Cow<'_, str> {
        "reply".into()
    }

    fn sort(&self) -> Sort {
        Sort::Answer
    }
}
