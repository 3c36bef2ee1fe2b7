//! The parts of a check that `try` shares, so that both answer alike.

pub use super::margin::SizedFault;
pub use super::question::changed;
pub use super::show::{group_table, tables};
pub use super::subject::facts;
