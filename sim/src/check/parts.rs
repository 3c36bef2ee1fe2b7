//! The parts of a check that `try` shares, so that both answer alike.

pub use super::answer::clause;
pub use super::cause::{is_two_holders, result};
pub use super::margin::SizedFault;
pub use super::question::changed;
pub use super::show::{group_table, tables};
pub use super::subject::facts;
pub use super::times::{about, millis};
