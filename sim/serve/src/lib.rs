//! Real sockets and real processes, for `fencepost serve` and `fencepost try`. `fencepost` has these
//! modules under the same names.

#![cfg(unix)]

use fencepost_scenario::{backends, scenario, world};

pub mod processes;
pub mod serve;
