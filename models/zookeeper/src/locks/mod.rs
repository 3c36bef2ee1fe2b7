//! The locks, written like the original libraries.

pub mod curator;
pub mod zookeeper;

pub(crate) use fencepost_core::locks::*;
