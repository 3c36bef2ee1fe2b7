//! The variations of a scenario in which written faults begin at other moments.

use std::time::Duration;

use fencepost_faults::{Fault, Start};

use super::Scenario;
use super::duration::{sum, whole_seconds};

impl Scenario {
    /// Returns the scenario in which each order takes as long as it can.
    #[doc(hidden)]
    pub fn with_longest_work(mut self) -> Self {
        if self.uses_shop() {
            let work = self.shop.lock_use.hold.as_mut().unwrap_or(&mut self.shop.buyer.work);
            work.0 = work.1;
        }
        self
    }

    /// Returns the scenario with the faults of a seed, apart from those at these places.
    #[doc(hidden)]
    pub fn without_faults_at(&self, seed: u64, places: &[usize]) -> Self {
        let plan = self.plan(seed).into_iter().enumerate();
        self.with_plan(plan.filter(|it| !places.contains(&it.0)).map(|it| it.1).collect())
    }

    /// Returns the scenario with the faults of a seed, and with others at some places. The run has as much time after
    /// these as it had in all. `None` if one of them waits for an event that this scenario cannot have.
    #[doc(hidden)]
    pub fn with_faults_at(&self, seed: u64, faults: &[(usize, Fault)]) -> Option<Self> {
        let (mut moved, mut later) = (self.with_plan(self.plan(seed)), Duration::ZERO);
        for (place, fault) in faults {
            moved.faults[*place] = fault.clone();
            later = later.max(match &fault.start {
                Start::At(at) => at.saturating_sub(self.opens_after()),
                Start::When(it) => self.turn().saturating_mul(it.nth.saturating_sub(1)),
            });
        }
        // A user's own sale waits for its faults by itself.
        if !self.is_own_sale() {
            moved.duration = whole_seconds(sum([self.duration, later]));
        }
        moved.check_events().is_ok().then_some(moved)
    }
}
