//! The part of etcd's API that locks use. Values are numbers.

use std::borrow::Cow;

use fencepost_core::message::Sort;
use fencepost_core::payload::Protocol;
use fencepost_core::shop::ShopRequest;
use serde::{Deserialize, Serialize};

pub const MESSAGES: &[&str] =
    &["lease-grant", "lease-keep-alive", "lease-revoke", "txn", "range", "watch", "ping", "reply"];

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Query {
    Key(String),
    /// The key with this prefix that was created first.
    First(String),
    /// The key with this prefix that was created last before this revision.
    LastBefore(String, u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Operation {
    Put { key: String, value: u64, lease: Option<u64> },
    Delete(String),
    Get(Query),
}

/// A transaction. A single `Put` or `Delete` is one without a comparison.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Txn {
    /// A key and the create revision that it must have. A missing key has 0.
    pub compare: Option<(String, u64)>,
    pub then: Vec<Operation>,
    pub otherwise: Vec<Operation>,
}

/// A request that goes through the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Change {
    Grant { ttl: u64 },
    Revoke { lease: u64 },
    Txn(Txn),
    Compact { revision: u64 },
    // A server has started.
    Publish,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Request {
    Change(Change),
    Range { query: Query, is_serializable: bool },
    KeepAlive { lease: u64, opens_stream: bool },
    // Waits for the first deletion of a key at or after a revision.
    Watch { key: String, from: u64 },
    Ping,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct KeyValue {
    pub key: String,
    pub value: u64,
    pub created: u64,
    pub lease: Option<u64>,
}

/// The first match of a [`Query`], and the number of all matches.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Found {
    pub first: Option<KeyValue>,
    pub count: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Outcome {
    pub revision: u64,
    /// Whether the comparison was true.
    pub succeeded: bool,
    /// The result of each read.
    pub found: Vec<Found>,
    /// The number of deleted keys.
    pub deleted: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reply {
    Done(Outcome),
    Lease { id: u64, ttl: u64 },
    Deleted { revision: u64 },
    // The server takes requests on this connection. It stands for the frames of HTTP/2.
    Serving,
    LeaseNotFound,
    Compacted,
    // A timeout, no leader, a new leader or a broken connection. A change may still take effect.
    Unavailable,
}

#[derive(Debug, PartialEq, Serialize)]
pub struct Call {
    pub id: u64,
    pub request: Request,
    /// What the request means to the shop. It is for the judge.
    #[serde(skip)]
    pub shop: Option<ShopRequest>,
}

#[derive(Debug, PartialEq, Serialize)]
pub struct Answer {
    pub id: u64,
    pub reply: Reply,
}

impl Protocol for Call {
    fn name(&self) -> Cow<'_, str> {
        Cow::Borrowed(match self.request {
            Request::Change(Change::Grant { .. }) => "lease-grant",
            Request::Change(Change::Revoke { .. }) => "lease-revoke",
            Request::Change(_) => "txn",
            Request::Range { .. } => "range",
            Request::KeepAlive { .. } => "lease-keep-alive",
            Request::Watch { .. } => "watch",
            Request::Ping => "ping",
        })
    }

    fn sort(&self) -> Sort {
        if self.request == Request::Ping { Sort::Chatter } else { Sort::Plain }
    }

    fn shop_request(&self) -> Option<ShopRequest> {
        self.shop
    }
}

impl Protocol for Answer {
    fn name(&self) -> Cow<'_, str> {
        "reply".into()
    }

    fn sort(&self) -> Sort {
        match self.reply {
            Reply::Serving => Sort::Chatter,
            Reply::Deleted { .. } => Sort::Unasked,
            _ => Sort::Answer,
        }
    }
}
