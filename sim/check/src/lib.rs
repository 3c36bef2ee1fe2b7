//! The questions and answers of `fencepost check`. `fencepost` has this module under the same name.

use fencepost_report::{catalogue, compare, counterfactual, hunt, report, writing};
#[cfg(test)]
use fencepost_scenario::corpus;
use fencepost_scenario::{judge, owners, scenario, seeds, story, world};

pub mod check;

/// The allocator of the command, which makes the runs of the tests faster.
#[cfg(all(test, target_os = "linux", not(madsim)))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
