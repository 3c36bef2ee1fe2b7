//! The scenario in which an assertion runs its seeds again, if its own one left no room for a failure.

use std::time::Duration;

use super::duration::PATIENCE;
use super::{FaultKind, Scenario, Shop};

/// The stock, the work and the faults are those of [`Scenario::redis`] and the other built-in systems.
const STOCK: u64 = 1_000;
const LONGEST_WORK: Duration = Duration::from_secs(2);
const KINDS: [FaultKind; 4] =
    [FaultKind::Pause, FaultKind::Crash, FaultKind::Partition, FaultKind::Failover];
const MOST_FAULTS: u32 = 6;

/// A buyer backs off for up to two minutes, and then needs the lock.
const RECOVERY: Duration = Duration::from_secs(180);

impl Scenario {
    /// Whether most random faults would find the shop sold out, because it has the one item of [`Scenario::default`].
    #[doc(hidden)]
    pub fn sells_out_at_once(&self) -> bool {
        self.random_faults.is_some()
            && self.has_faults()
            && self.uses_shop()
            && self.shop.stock == Shop::default().stock
    }

    /// Returns the scenario with random faults if its author has not thought of any, and with time for its leases
    /// and its faults.
    #[doc(hidden)]
    #[must_use]
    pub fn with_faults_and_time(mut self) -> Self {
        if !self.has_faults() && !self.is_calm_on_purpose() {
            let mut kinds = self.fault_kinds();
            kinds.retain(|it| KINDS.contains(it));
            self.draw_faults(kinds, MOST_FAULTS).focused = true;
        }
        let now = self.current_duration();
        self.duration = self.needed_time().clamp(now, now.saturating_add(PATIENCE));
        self
    }

    /// Returns the scenario with time for buyers that back off after a long outage.
    #[doc(hidden)]
    #[must_use]
    pub fn with_time_to_recover(mut self) -> Self {
        self.duration = self.current_duration().saturating_add(RECOVERY);
        self
    }

    /// Returns the scenario with a shop that sells until the end of a run.
    #[doc(hidden)]
    #[must_use]
    pub fn with_busy_shop(mut self) -> Self {
        if !self.uses_shop() {
            return self;
        }
        self.shop.stock = self.shop.stock.max(STOCK);
        if !self.has_own_work() && self.shop.lock_use.hold.is_none() {
            let longest = self.granted_lease().map_or(LONGEST_WORK, |it| LONGEST_WORK.min(it / 2));
            self.shop.lock_use.hold = Some((longest / 2, longest));
            self.notes.preset_work = self.shop.lock_use.hold;
        }
        self
    }
}
