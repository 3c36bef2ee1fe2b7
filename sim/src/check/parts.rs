//! The parts of a check that `try --margins` shares, so that both answer alike.

pub use super::case::{CaseName, RESTARTS, death, longest_restart};
pub use super::cause::{is_two_holders, result};
pub use super::margin::{Goal, SizedFault, narrow, tolerance};
pub use super::probe::fault;
pub use super::show::tables;
pub use super::times::{about, millis};
