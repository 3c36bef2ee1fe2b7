//! Tells a run in a few steps with one sentence each.
//!
//! Users keep these sentences as snapshots, so one may change only where it is false or a deciding step is missing.
//!
//! ```text
//! focus      the event that the steps lead to, and its clients     machines   the state of all nodes
//! events     a step for each event that can explain it             copies     the queue on each ZooKeeper server
//! steps      chooses the steps                                     sentinels  the opinion of each Sentinel
//! tokens     short names for long tokens
//! ```

pub mod copies;
mod events;
pub mod focus;
pub mod machines;
mod sentinels;
pub mod steps;
pub mod tokens;

use fencepost_models::shop::Fencing;

use self::focus::Focus;
use self::machines::Machines;
use self::steps::Step;
use crate::roles::Roles;
use crate::scenario::Outcome;

pub struct Story<'o> {
    pub focus: Focus<'o>,
    pub steps: Vec<Step>,
}

impl<'o> Story<'o> {
    /// Returns the steps up to the worst violation, or up to the request that the store refuses.
    pub fn of(outcome: &'o Outcome, fencing: Fencing) -> Self {
        let focus = Focus::of(outcome);
        Self::about(Focus { end: focus.result, ..focus }, outcome, fencing)
    }

    /// Returns a story that goes on from a refusal to the rival's sale, as a picture does.
    pub fn to_next_sale(outcome: &'o Outcome, fencing: Fencing) -> Self {
        Self::about(Focus::of(outcome), outcome, fencing)
    }

    fn about(focus: Focus<'o>, outcome: &'o Outcome, fencing: Fencing) -> Self {
        let roles = Roles::of(&outcome.run.history);
        let all = events::all(outcome, &focus, Machines::new(outcome, &roles, fencing));
        Self { focus, steps: steps::choose(all) }
    }
}
