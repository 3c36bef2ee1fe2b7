//! Consul and its locks.

use fencepost_product::Product;

pub const CONSUL: Product = Product {
    catalogue: include_str!("../../consul/catalogue.toml"),
    messages: || crate::raft::MESSAGES.to_vec(),

    events: crate::raft::EVENTS,
    timeline: None,
};
