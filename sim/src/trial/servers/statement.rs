//! The crate `fencepost-wire` names a request to a real server. [`Jobs`](crate::trial::jobs::Jobs) finds the writes that
//! its text hides.

pub use fencepost_wire::{Purpose, Statement};
