//! Puts one run into words: the timeline for a terminal, and the sentences that all formats share.
//!
//! The crate needs neither threads nor HTML, so the first look compiles soon.

use fencepost_scenario::{judge, owners, scenario, world};

pub mod describe;
pub mod evidence;
pub mod paint;
pub mod roles;
pub mod setting;
pub mod story;
pub mod testing;
pub mod text;
pub mod words;
