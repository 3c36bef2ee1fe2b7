//! Faults as plain data. A [`Plan`] is a list of [`Fault`]s. Each fault has a kind, a start (an
//! absolute time or a [`Trigger`]), a target and a length. The simulated world carries the faults
//! out. This crate depends neither on the world nor on madsim.

mod calls;
mod candidates;
mod choices;
mod describe;
mod draw;
pub mod group;
mod kind;
mod limits;
mod names;
mod plan;
mod shrink;
mod stage;
mod timing;
pub mod toml;

pub use crate::calls::{When, Who};
pub use crate::choices::{Choices, Enumerator, Recorded, Recorder};
pub use crate::describe::{rounded, show, show_signed};
pub use crate::draw::{Focus, RandomFaults, Rush, draw_fault};
pub use crate::kind::FaultClass;
pub use crate::kind::FaultKind;
pub use crate::limits::FaultLimits;
pub use crate::plan::{Action, Fault, Groups, HOLDER, MASTER, Plan, REQUESTER, Start, Trigger};
pub use crate::plan::{BEFORE_REPLICATION, REPLICATION_EVENTS, REST, UNREPLICATED_DEDUCTION};
pub use crate::stage::{FaultTargets, Stage};
pub use crate::timing::Timing;
