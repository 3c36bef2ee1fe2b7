//! Fits a fault that a test has written to a shop that has no lock, or that does not read and write its stock.

use fencepost_faults::{Action, Fault, HOLDER, REQUESTER, Start, Timing};

use super::{Recipe, Scenario, StockPlace};

impl Scenario {
    /// Returns a fault as a run has it. The event of a scenario file or of `Fault::at` stays.
    pub(super) fn fitted(&self, written: &Fault) -> Fault {
        let mut fault = written.without_timing();
        if self.is_own_sale() {
            self.fit_to_sale(&mut fault);
            return fault;
        }
        let (has_lock, reads_stock) = (
            self.lock.is_lock(),
            self.lock != Recipe::ConditionalUpdate && self.lock.permits() == 1,
        );
        if let Start::When(trigger) = &mut fault.start
            && written.timing != Timing::Written
        {
            if trigger.event == "stock-seen" && !reads_stock {
                "acquired".clone_into(&mut trigger.event);
            }
            // An order takes the place of a grant, and its buyer that of the holder.
            if trigger.event == "acquired" && !has_lock {
                "order-placed".clone_into(&mut trigger.event);
            }
            if !has_lock {
                fault.action =
                    fault.action.renamed(|it| if it == HOLDER { REQUESTER } else { it }.to_owned());
            }
        }
        if let Action::HoldMessage { message: Some(message), .. } = &mut fault.action
            && written.counts_from_message
            && message == "write"
        {
            let write = match self.shop.stock_in {
                StockPlace::Redis => "record",
                place if place.is_in_redis() || !reads_stock => "take",
                _ => "write",
            };
            write.clone_into(message);
        }
        fault
    }
}
