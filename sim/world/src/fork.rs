//! Repeats a run up to some point, and lets it continue differently from there.
//!
//! The world keeps no snapshots. It runs again from the start, with the same random numbers and so
//! with the same events. From the fork on, every random stream gives other numbers
//! ([`OtherFuture`]). Messages under way keep their latencies, and timers keep their times, since
//! both were drawn before the fork.
//!
//! Random faults change too. Those that have begun go on and end as before. Those that have not
//! begun are cancelled, and replaced by the faults of a newly drawn plan that begin after the fork.

use std::num::NonZeroU64;

use fencepost_core::random::OtherFuture;
use fencepost_faults::{Plan, Start};

use super::history::RecordId;
use super::injector::{Injector, UnknownNode};
use super::running::Running;
use super::time::SimTime;

/// A point of a run, and how the run continues differently from there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fork {
    /// The first record that may differ. All earlier records are the same. The records of one event
    /// of the loop are never split, so the first difference may come a little later.
    pub at: RecordId,
    /// The number of the continuation. Each number gives other random numbers.
    pub future: NonZeroU64,
    /// How many faults at the front of the plan stay, even if they have not begun: those that were
    /// not drawn at random.
    pub kept_faults: usize,
    /// The random faults of this continuation.
    pub drawn: Plan,
}

/// A fork that the run has not reached yet.
pub(super) struct Ahead {
    pub at: RecordId,
    pub future: NonZeroU64,
    pub kept_faults: usize,
    /// The drawn plan, armed as if the run had just begun.
    pub injector: Injector,
}

impl Ahead {
    pub fn new(fork: Fork, names: &[String]) -> Result<Self, UnknownNode> {
        let Fork { at, future, kept_faults, drawn } = fork;
        Ok(Self { at, future, kept_faults, injector: Injector::new(&drawn, names)? })
    }
}

impl Running {
    #[cold]
    pub(super) fn fork(&mut self) {
        let Some(ahead) =
            self.ahead.take_if(|ahead| self.kernel.history.records().len() >= ahead.at.0 as usize)
        else {
            return;
        };
        self.future = Some(OtherFuture::begin(ahead.future));
        self.network.forget_draws();
        self.injector.call_off(ahead.kept_faults);
        for mut armed in ahead.injector.faults {
            let begins = match armed.fault.start {
                Start::At(at) => Some(SimTime::after(at)),
                Start::When(_) => armed.pulled_in(&self.kernel.history),
            };
            if begins.is_some_and(|begins| begins <= self.kernel.now) {
                continue;
            }
            self.add_fault(armed, begins);
        }
    }
}
