//! The logic of `fencepost try`. It knows no socket, process, real clock or product.
//!
//! ```text
//! Settings → Strategy → Plan → Runner ⇄ Scheduler
//!               ↑                ↓
//!           Findings ← Checker ← Log
//! ```
//!
//! Each module uses only those above it:
//!
//! ```text
//! time, lease         the vocabulary
//! format              how a saved plan writes times, and the types of other crates
//! step                a request, an answer or a line of a copy
//! settings            what the user has said
//! plan/               the faults of one run, as data
//! bounds              how long a run, a fault and a wait may last
//! log/                what a run has shown
//! schedule/           begins and ends the faults of a plan while the run lasts
//! checkers/           judges a log
//! strategy/           chooses the next plan
//! ```

pub mod bounds;
pub mod checkers;
mod format;
pub mod lease;
pub mod log;
pub mod plan;
pub mod schedule;
pub mod settings;
pub mod step;
pub mod strategy;
pub mod time;

#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
