//! Runs a world with a user's own code. Its executor cannot stop and go on, and the code can panic.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use super::history::History;
use super::time::SimTime;
use super::{Run, RunError, World, foreign};

type Next<'n> = &'n mut dyn FnMut(&History, Duration) -> Option<Duration>;

pub type Panic = Box<dyn Any + Send>;

/// Decides from within the event loop how long a run lasts.
pub struct Steps<'n> {
    /// The end of the current step.
    end: Duration,
    /// No run lasts longer.
    pub limit: Duration,
    next: Option<Next<'n>>,
}

impl Steps<'_> {
    pub const fn one(duration: Duration) -> Self {
        Self { end: duration, limit: duration, next: None }
    }

    pub fn end(&self) -> SimTime {
        SimTime::after(self.end.min(self.limit))
    }

    /// Begins the next step. Returns `false` if the run is over.
    pub fn go_on(&mut self, history: &History) -> bool {
        let end = self.next.as_mut().and_then(|next| next(history, self.end));
        self.end = end.unwrap_or(self.end);
        end.is_some_and(|end| end <= self.limit)
    }
}

impl World {
    /// Lets the clocks of `std` show a later time from the start. That changes the run only if the user's code reads them.
    #[doc(hidden)]
    pub const fn set_std_clock_ahead(&mut self, by: Duration) {
        self.std_clock_ahead = by;
    }

    /// The same as [`World::run_in_steps`], without its short cuts. The world may have foreign processes.
    #[doc(hidden)]
    pub fn run_own_code_in_steps(self, next: Next<'_>) -> Result<Run, RunError> {
        let limits = self.limits;
        let mut steps = Steps { end: Duration::ZERO, limit: limits.simulated, next: Some(next) };
        let mut running = self.start()?;
        foreign::run(&mut running, &mut steps)?;
        limits.check_duration(steps.end)?;
        Ok(running.close(steps.end))
    }

    /// The same as [`World::run`], but a panic ends the run and leaves its history.
    #[doc(hidden)]
    pub fn run_until_panic(self, duration: Duration) -> Result<(Run, Option<Panic>), RunError> {
        self.limits.check_duration(duration)?;
        let duration = self.longest(duration);
        let mut running = self.start()?;
        let run = || foreign::run(&mut running, &mut Steps::one(duration));
        let (lasted, panic) = match catch_unwind(AssertUnwindSafe(run)) {
            Ok(result) => (result.map(|()| duration)?, None),
            Err(panic) => (running.kernel.now.elapsed(), Some(panic)),
        };
        Ok((running.close(lasted), panic))
    }
}
