//! The analysis of runs. A scenario says what to run and what to expect. The judge says what was
//! wrong with one run. The other modules go through many runs.

pub mod beside;
pub mod catalogue;
pub mod compare;
pub mod counterfactual;
pub mod determinism;
pub mod exhaust;
pub mod hunt;
pub mod judge;
pub mod likelihood;
pub mod owners;
pub mod run_report;
pub mod scenario;
pub mod seeds;
pub mod shrink;
pub mod story;
pub mod writing;
