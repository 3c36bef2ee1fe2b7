//! The parts of a check that `try --margins` shares, so that both answer alike.

pub use fencepost_search::{Goal, fault, narrow, tolerance};

pub use super::cause::{is_two_holders, result};
pub use super::margin::SizedFault;
pub use super::show::tables;
pub use super::times::{about, millis};
