//! The front ends: tests, reports, lessons, `serve` and the command line. The command line is in
//! `cli` and belongs to the program, not to the library.

pub mod check;
pub mod claim;
pub mod corpus;
pub mod gallery;
#[cfg(feature = "lab")]
pub mod lab;
pub mod lessons;
#[cfg(feature = "serve")]
pub mod processes;
pub mod report;
#[cfg(feature = "serve")]
pub mod serve;
#[cfg(feature = "try")]
pub mod trial;
