//! Tests your own lock under the same faults, verdicts, hunts and timelines as the built-in
//! recipes.

mod node;
pub(crate) mod panics;
mod recipe;
#[cfg(feature = "redis")]
pub mod redis;
pub mod sale;
mod servers;
#[cfg(madsim)]
#[cfg(test)]
mod testing;
pub mod zookeeper;

/// The byte buffer of messages and znodes, from the `bytes` crate.
pub use bytes::Bytes;
pub use fencepost_core::locks::own::OwnLock;
pub use fencepost_core::machine;
pub use fencepost_core::message::Message;
pub use fencepost_core::note::{Name, Note, ReleaseOutcome};
pub use fencepost_core::process::{Connection, Host, TimedOut};
pub use fencepost_core::random::Random;
pub use fencepost_core::shop::buyer::BuyerSettings;
pub use fencepost_core::time::{LocalClock, Mono, Wall};
pub use fencepost_redis::model::resp::Reply;

pub use self::node::{NoSuchNode, Node, NotConnected};
pub use self::recipe::{OwnRecipe, recipe, worker};
pub use self::sale::{Result, TransactionError};
pub(crate) use self::servers::OwnServer;
pub use self::servers::OwnServers;
