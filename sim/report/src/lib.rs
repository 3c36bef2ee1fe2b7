//! Writes a run in formats for people, tests and other programs. Each function needs only the
//! scenario and its outcome.
//!
//! | function | format |
//! |---|---|
//! | [`explain()`] | the steps with their commands, and the cause, as `fencepost run` prints them |
//! | [`text()`], [`write_text`] | a timeline for a terminal |
//! | [`html::page`] | a page for a browser |
//! | [`json()`] | the outcome as one JSON object |
//! | [`jsonl()`] | every record as a JSON line |
//! | [`trace()`] | a text for snapshots in tests |
//! | [`perfetto()`] | a trace for Perfetto and `chrome://tracing` |
//! | [`shiviz()`] | a log with vector clocks for ShiViz |
//! | [`operations()`] | a history for Jepsen's checkers |
//!
//! ```
//! use fencepost::report::{self, TextOptions};
//! use fencepost::scenario::{Recipe, Scenario};
//!
//! let scenario = Scenario::default().but(|s| (s.lock, s.backend) = (Recipe::None, None));
//! let outcome = scenario.run(1)?;
//! assert!(report::text(&scenario, &outcome).contains("VIOLATION oversell"));
//!
//! let mut page = String::new();
//! let options = TextOptions { colour: true, width: 80, ..TextOptions::default() };
//! report::write_text(&scenario, &outcome, &options, &mut page)?;
//!
//! let mut trace = Vec::new();
//! report::perfetto(&scenario, &outcome, &mut trace)?; // for ui.perfetto.dev
//! assert!(trace.starts_with(b"{"));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

pub mod html;
mod jsonl;
mod operations;
mod perfetto;
mod shiviz;
#[cfg(test)]
mod tests;
mod trace;

pub use fencepost_explore::run_report::{
    FaultReport, RunReport, ViolationReport, WaitsReport, json,
};
#[doc(inline)]
pub use fencepost_timeline::explain::explain;
#[doc(hidden)]
pub use fencepost_timeline::text::parts;
pub use fencepost_timeline::text::{TextOptions, text, write_text};

pub use self::jsonl::jsonl;
pub use self::operations::operations;
pub use self::perfetto::perfetto;
pub use self::shiviz::{SHIVIZ_REGEX, shiviz};
pub use self::trace::trace;
