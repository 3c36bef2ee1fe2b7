//! Faults as plain data. A [`Plan`] is a list of [`Fault`]s. Each fault has a kind, a start (an
//! absolute time or a [`Trigger`]), a target and a length. The simulated world carries the faults
//! out. This crate depends neither on the world nor on madsim.
//!
//! ```
//! use std::time::Duration;
//! use fencepost_faults::{Action, Fault, Start};
//!
//! let fault = Fault {
//!     start: Start::At(Duration::from_secs(2)),
//!     length: Some(Duration::from_secs(15)),
//!     action: Action::Pause { node: "buyer-1".into() },
//! };
//! assert_eq!(fault.to_string(), "pause buyer-1 at 2s for 15s");
//! ```

mod candidates;
mod choices;
mod describe;
mod draw;
#[doc(hidden)]
pub mod group;
mod kind;
mod limits;
mod plan;
mod shrink;
mod stage;
#[doc(hidden)]
pub mod toml;

#[doc(hidden)]
pub use crate::choices::{Choices, Enumerator, Recorded, Recorder};
#[doc(hidden)]
pub use crate::describe::{in_words, show, show_signed};
pub use crate::draw::{Focus, RandomFaults, draw_fault};
#[doc(hidden)]
pub use crate::kind::FaultClass;
pub use crate::kind::FaultKind;
pub use crate::limits::FaultLimits;
pub use crate::plan::{Action, Fault, Groups, HOLDER, MASTER, Plan, REQUESTER, Start, Trigger};
pub use crate::stage::{FaultTargets, Stage};
