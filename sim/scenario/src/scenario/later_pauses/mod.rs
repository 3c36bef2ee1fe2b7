//! Moves a written pause to where it lengthens the hold.
//!
//! A buyer's work is a sleep, and a sleep goes on during a pause. So 15 s of work with a pause of 29 s at their start
//! take 29 s. Work that computes would take 44 s, and so does the sleep if the pause comes at its end.
//!
//! That run shows two more bad moments. A renewed lease is oldest just before a renewal. And a client that checks its
//! lock before it writes is helpless between the check and the write.
//!
//! These rules serve a pause whose moment the test names. Other faults come at each kind of message, so add no rule here.

mod after_check;
mod before_renewal;
mod end_of_work;

use std::time::Duration;

use fencepost_faults::{Action, Fault, Timing};

use super::{Outcome, Scenario};
use crate::judge::ViolationKind;
use crate::world::{Role, logging};

/// A moved pause begins this long before the end of the work.
const LEAD: Duration = Duration::from_millis(1);

/// Less work than this is worth no second run. The requests of an order vary by as much from seed to seed.
const LEAST_WORK: Duration = Duration::from_millis(10);

impl Scenario {
    /// Whether a fault is a pause of a client or of the store that a sweep may move. A suspended machine stops its
    /// timers too, so its work and its pause add up at any moment.
    fn may_move_later(&self, fault: &Fault) -> bool {
        let is_server = |node: &str| {
            node == fencepost_faults::MASTER
                || self
                    .nodes()
                    .iter()
                    .any(|it| it.0 == node && !matches!(it.1, Role::Client | Role::Store))
        };
        matches!(&fault.action, Action::Pause { node } if !is_server(node))
            && fault.length.is_some()
            && fault.timing != Timing::Exactly
    }

    /// Returns the variations of a result of [`Scenario::with_later_pauses`] that its run suggests.
    #[doc(hidden)]
    pub fn with_sharper_pauses(&self, written: &Self, outcome: &Outcome) -> [Option<Self>; 2] {
        [self.with_pauses_before_renewals(written, outcome), self.with_pauses_after_check(outcome)]
    }

    pub(super) fn is_store(&self, node: &str) -> bool {
        self.nodes().iter().any(|it| it.0 == node && it.1 == Role::Store)
    }

    /// Returns the first of these scenarios that oversells.
    pub(super) fn oversells_later(&self, outcome: &Outcome) -> Option<Self> {
        let (later, seed) = (self.with_later_pauses(outcome)?, outcome.run.seed);
        let oversells = |it: &Self| it.shows(seed, ViolationKind::Oversell);
        if oversells(&later) {
            return Some(later);
        }
        let run = logging::muted(true, || later.run(seed)).ok()?;
        later.with_sharper_pauses(self, &run).into_iter().flatten().find(oversells)
    }

    /// Begins a sentence about the result of the moved pauses.
    #[doc(hidden)]
    pub fn moved_since(&self, written: &Self) -> String {
        let both = self.written_plan().into_iter().zip(written.written_plan());
        let moved = both.filter(|(later, written)| later != written);
        let starts = Vec::from_iter(moved.map(|it| it.0.start.to_string())).join(", and ");
        if starts.is_empty() {
            return "the work was short by luck. With the same pause and the longest work"
                .to_owned();
        }
        format!(
            "the pause came at a lucky moment. With the same pause at a later moment of the longest work ({starts})"
        )
    }
}
