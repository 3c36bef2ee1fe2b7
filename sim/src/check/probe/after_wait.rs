//! Finds the holder that gets the lock with the least of its lease, if the lease begins before the wait.

use std::time::Duration;

use fencepost_faults::Action;

use super::{BURST, Moment, Probe, behaviour, fault};
use crate::check::runner::Runner;
use crate::check::times;
use crate::scenario::Scenario;

impl Probe {
    /// Returns the probe of a holder that has waited for so long that it writes just before a renewal. A pause before
    /// its last request stands for the wait. `None` if this holder comes to a renewal by its work.
    pub fn after_wait(&self, base: &Scenario, runner: &mut Runner<'_>) -> Option<Self> {
        let is_early = behaviour(base).lease_begins_early && !self.renews();
        let (lease, seed) = (times::lease_in_reach(base).filter(|_| is_early)?, self.scenario.seed);
        let renewal = *Self::new(base, lease, seed, runner)?.renewals.first()?;
        let wait = renewal.at.checked_sub(self.write.at + BURST)?;
        let wait = Duration::from_millis(times::millis(wait));
        let at = self.reply?.renewed.checked_sub(Duration::from_micros(1))?;
        let pause = fault(at, Some(wait), Action::Pause { node: self.holder.clone() });
        let base = base.clone().but(|s| s.faults.push(pause));
        let probe = Self::new(&base, self.hold, seed, runner).filter(|_| !wait.is_zero())?;
        let older = |it: Moment| Moment { renewed: self.write.renewed, ..it };
        Some(Self { reply: probe.reply.map(older), write: older(probe.write), ..probe })
    }
}
