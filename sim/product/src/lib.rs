//! What a product implements. A product is a lock server with its locks, in a crate of its own.
//!
//! | trait | one for each | describes |
//! |---|---|---|
//! | [`System`] | backend | the servers: their names, their keys in `[backend]`, their start |
//! | [`Method`] | recipe | a lock: its keys in `[lock]`, its properties, the start of its clients |
//! | [`protocol::ClientProtocol`] | product with real clients | the wire format and the meaning of requests, for `serve` and `try` |
//! | [`timeline::Timeline`] | product with notes of its own | the sentences of the reports |
//!
//! A [`Product`] has the rest. `fencepost-scenario` lists all products, backends and recipes.

mod any_lock;
mod behaviour;
mod case;
mod client;
mod config;
pub mod keys;
pub mod log;
mod method;
pub mod protocol;
mod system;
pub mod timeline;
mod warning;

pub use self::behaviour::Behaviour;
pub use self::case::{Act, Group, Length, Need, Row, Sizes, Target, Then};
pub use self::client::{Buyers, Client, ConnectStock, second};
pub use self::config::{Config, ConfigFile, ConfigKey, MonitoredMaster};
pub use self::method::{Method, Topology};
pub use self::system::{
    Count, Operator, Servers, Setup, System, next_nodes, numbered, release_named,
};
pub use self::warning::Warning;

/// The parts of a product that belong to none of its backends and recipes.
pub struct Product {
    /// The text of its `catalogue.toml`: the locks of `check`, their cures, and the rows of `compare`.
    pub catalogue: &'static str,
    /// Returns the names of its messages. A fault that is to hold a message of another name would wait in vain.
    pub messages: fn() -> Vec<&'static str>,
    /// The names of its `Note::Event`s. A fault can wait for them.
    pub events: &'static [&'static str],
    /// The sentences for its notes. A product that writes only neutral notes needs none.
    pub timeline: Option<&'static dyn timeline::Timeline>,
    /// Words a message between its clients and its servers. Returns `None` for any other message.
    pub log: fn(&fencepost_core::message::Message) -> Option<log::Logged>,
    /// Words a request as the real library makes it. Returns `None` if the model's is the same.
    pub shown: fn(&log::Sent<'_>) -> Option<log::Shown>,
}
