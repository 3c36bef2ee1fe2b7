//! Who chooses the moment of a written fault.

use crate::plan::{Fault, Start};

/// The moments at which a sweep tries a fault. A single run and a scenario file have only the written one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timing {
    /// The test has not named an event. Unless it names a number or a delay, a sweep spreads all moments over its seeds.
    Usual,
    /// The written moment. A pause in the work also comes later in that work.
    Written,
    /// Only the written moment.
    Exactly,
    /// Each event, and each kind of message, under each seed.
    Anytime,
}

impl Fault {
    /// Whether the test has said nothing about the moment of the fault.
    #[doc(hidden)]
    pub fn has_no_moment(&self) -> bool {
        self.timing == Timing::Usual
            && matches!(&self.start, Start::When(it) if it.nth == 1 && it.after.is_zero())
    }

    /// Returns the fault as a run reports it, and as a scenario file has it.
    #[doc(hidden)]
    #[must_use]
    pub fn without_timing(&self) -> Self {
        Self { timing: Timing::Written, ..self.clone() }
    }
}
