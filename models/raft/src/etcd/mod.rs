//! etcd and its locks.

use fencepost_product::Product;

pub const ETCD: Product = Product {
    catalogue: include_str!("../../etcd/catalogue.toml"),
    messages: || crate::raft::MESSAGES.to_vec(),

    events: crate::raft::EVENTS,
    timeline: None,
};
