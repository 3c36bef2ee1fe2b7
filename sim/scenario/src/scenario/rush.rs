//! Decides whether many buyers empty the shop early, so that random faults have to aim at the sale.
//!
//! The time of the sale is an estimate from the settings. A run would be exact, but would cost as much as the seed
//! itself, and a fix such as a fencing token would then change the faults of a seed.

use std::time::Duration;

use fencepost_faults::Rush;

use super::Scenario;
use super::duration::sum;

/// The usual draws wait for one of a buyer's first eight turns. They meet a sale of up to this many buyers.
const FEW_BUYERS: u16 = 5;

/// About the time that the requests of one order take in the default network.
const REQUESTS: Duration = Duration::from_millis(3);

impl Scenario {
    /// Returns the sale, if many buyers end it in the first half of their time.
    pub(super) fn rush(&self) -> Option<Rush> {
        let has_own_pace = !self.uses_shop() || self.shop.lock_use.job.is_some();
        if self.shop.buyers <= FEW_BUYERS || has_own_pace {
            return None;
        }
        let (opens, lasts) = (self.opens_after(), self.time_of_sale());
        let is_early = lasts < self.current_duration().saturating_sub(opens) / 2;
        is_early.then_some(Rush { opens, lasts, items: self.shop.stock })
    }

    fn time_of_sale(&self) -> Duration {
        let mean = |(least, most): (Duration, Duration)| least.saturating_add(most) / 2;
        let (buyer, lock_use) = (&self.shop.buyer, &self.shop.lock_use);
        let order = sum([mean(lock_use.hold.unwrap_or(buyer.work)), mean(buyer.work), REQUESTS]);
        let items = u32::try_from(self.shop.stock).unwrap_or(u32::MAX);
        let writers = u32::from(self.shop.buyers - self.readers()).max(1);
        let rounds = items.div_ceil(writers);
        let browsing = mean(buyer.browse).saturating_mul(rounds.saturating_sub(1));
        let side_by_side = order.saturating_mul(rounds).saturating_add(browsing);
        let turns =
            if self.lock.is_lock() { items.div_ceil(self.lock.permits().max(1)) } else { 0 };
        side_by_side.max(order.saturating_mul(turns)).saturating_add(lock_use.rivals_after)
    }
}
