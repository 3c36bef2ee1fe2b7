//! PostgreSQL, a table with conditional updates, and the locks in them. `postgresql/FIDELITY.md` and
//! `rows/FIDELITY.md` compare the models with the real servers.

pub mod backends;
pub mod locks;
pub mod postgresql;
pub mod recipes;
pub mod rows;
mod timeline;

#[cfg(test)]
use fencepost_core::network;
use fencepost_core::{lean, machine, message, named, note, payload, process, shop, time};
use fencepost_product::Product;

pub const PRODUCT: Product = Product {
    catalogue: include_str!("../catalogue.toml"),
    messages: || [ROWS, postgresql::MESSAGES].concat(),
    events: &[],
    timeline: Some(&timeline::PostgreSql),
};

/// The statements of a database with rows.
const ROWS: &[&str] = &[
    "update",
    "insert",
    "get",
    "put",
    "delete",
    "check-in",
    "acquire-trigger",
    "fire-trigger",
    "release-trigger",
    "register",
    "heartbeat",
    "claim-job",
    "finish-job",
    "prune",
    "expire-semaphores",
    "reply",
];
