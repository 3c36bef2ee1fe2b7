//! The locks, written like the original libraries.

pub mod lease_row;
pub mod postgresql;
pub mod rows;
mod stock;

pub(crate) use fencepost_core::locks::*;
