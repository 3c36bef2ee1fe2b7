//! The runner and the reports of `fencepost try`. `fencepost` has this module under the same name.

#![cfg(target_os = "linux")]

use fencepost_check as check;
use fencepost_report::{hunt, report, writing};
use fencepost_scenario::{backends, judge, own, owners, scenario, seeds, world};
use fencepost_serve::{self as serve, processes};

pub mod trial;
