//! The reports on one run and on many runs. `fencepost` has these modules under the same names.
//!
//! The module [`report`] writes text, HTML and traces. The other modules make the runs and count. They
//! share this crate because their released types have methods that write them.

pub use fencepost_scenario::{
    corpus, determinism, faults, judge, models, own, owners, quiet, scenario, seeds, shrink, story,
    world,
};

pub mod catalogue;
pub mod compare;
mod comparison;
pub mod counterfactual;
pub mod exhaust;
pub mod hunt;
pub mod likelihood;
pub mod report;
mod run_report;
pub mod writing;
