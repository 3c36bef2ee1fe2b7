//! A database table with conditional updates. One statement changes one row, completely or not at
//! all. Users who have a database and no lock server keep their locks in such a table.
//!
//! ```
//! use std::time::Duration;
//!
//! use fencepost_core::note::Name;
//! use fencepost_databases::rows::{Change, Condition, Now, Request, Set};
//! use fencepost_core::time::Wall;
//!
//! // INSERT … SET locked_by = ?, lock_until = now + 30 s ON CONFLICT DO UPDATE … WHERE lock_until <= now
//! let take = |owner: &str| {
//!     Request::Insert(Change {
//!         row: Name::from("stock"),
//!         now: Now::Server,
//!         set: vec![Set::Owner(Name::from(owner)), Set::Until(Duration::from_secs(30))],
//!         conditions: vec![Condition::IsOver],
//!     })
//! };
//! let at_s = |s: u64| Wall::from_nanos(s * 1_000_000_000);
//! let row = take("alice").carry_out(None, at_s(0));
//! assert_eq!(take("bob").carry_out(row.as_ref(), at_s(29)), None);
//! let row = take("bob").carry_out(row.as_ref(), at_s(30)).expect("alice's lease is over");
//! assert_eq!((row.owner, row.until), (Name::from("bob"), at_s(60)));
//! ```
//!
//! The same server stands for the API server of Kubernetes, for DynamoDB, for S3 and for the tables of job systems.
//! Their clients are in [`locks::rows`](crate::locks::rows).
//!
//! `models/databases/rows/FIDELITY.md` compares the model with a real database.

mod call;
mod caller;
mod client;
mod items;
pub(crate) mod log;
pub(crate) mod quartz;
mod record;
mod row_locks;
mod server;
pub(crate) mod solid_queue;
mod statement;

pub(crate) use self::call::{Operation, Reply};
pub(crate) use self::caller::{Caller, Retries};
pub(crate) use self::client::{Client, NoAnswer};
pub(crate) use self::items::{Id, Item};
pub use self::server::{RowsSettings, Server};
pub use self::statement::{Answer, Change, Condition, Now, Request, Row, Set};
