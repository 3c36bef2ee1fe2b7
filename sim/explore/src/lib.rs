//! The commands that make many runs, each with its text and its JSON. `fencepost` has their modules
//! under the same names.
//!
//! `fencepost-report` stands above this crate, because the page of a run shows a likelihood and a
//! counterfactual. So [`run_report`] and [`web`], which both crates need, are here.

pub mod catalogue;
pub mod compare;
pub mod counterfactual;
pub mod exhaust;
pub mod hunt;
pub mod likelihood;
pub mod run_report;
pub mod web;
