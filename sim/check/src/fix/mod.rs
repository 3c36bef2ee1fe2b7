//! The changes that may make a lock safe, and the choice among them.

pub mod cure;
pub mod recommend;
