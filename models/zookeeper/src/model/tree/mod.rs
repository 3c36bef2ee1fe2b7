//! The tree of znodes, and the watches on it.

#[cfg(test)]
mod tests;
mod watchers;
mod watches;

pub use fencepost_core::released::zookeeper::tree::*;

pub(super) use self::watches::{Notice, Watches};
