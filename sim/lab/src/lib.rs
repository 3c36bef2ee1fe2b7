//! The server and the page of `fencepost lab`. `fencepost` has this module under the same name.

use fencepost_lessons::lessons;
use fencepost_report::{corpus, counterfactual, hunt, judge, report, scenario, world, writing};

pub mod lab;

/// The allocator of the command, which makes the runs of the tests faster.
#[cfg(all(test, target_os = "linux", not(madsim)))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
