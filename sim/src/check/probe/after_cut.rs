//! Finds when a holder writes after a fault of the network, so that further faults can hit that write.

use std::time::Duration;

use fencepost_faults::Fault;
use fencepost_models::message::Message;
use fencepost_models::shop::ShopRequest;

use super::after_wait::let_wait;
use super::{BEFORE_WRITE, BURST, Moment, Probe, time};
use crate::check::runner::Runner;
use crate::check::times;
use crate::judge::{Hold, holds};

impl Probe {
    /// Returns the holder's times after a cut that begins at this moment. If the cut would stop the holder, its work ends
    /// just before that.
    pub fn after_cut(&self, moment: Moment, cut: &Fault, runner: &mut Runner<'_>) -> Option<Self> {
        let (first, writes) = self.under(cut, runner)?;
        let at_write = |probe: Self, at| Self { write: Moment { at, ..moment }, ..probe };
        if self.scenario.lock.is_role() {
            // Each of the leader's orders takes a little longer, so that the last one ends just before the leader stops.
            let spare = time(first.until).saturating_sub(*writes.last()? + BURST);
            let slower = self.holding(self.hold + spare / u32::try_from(writes.len()).ok()?);
            let last = slower.under(cut, runner)?.1.pop()?;
            return Some(at_write(slower, last - BEFORE_WRITE));
        }
        let held = first.until.saturating_since(first.from);
        let is_stopped = held + self.granted < self.write.at;
        let hold = if is_stopped { held.checked_sub(self.around_work())? } else { self.hold };
        let at = (time(first.from) + hold + self.write.at).checked_sub(self.granted + self.hold)?;
        Some(at_write(self.holding(hold), at))
    }

    /// Returns the holder's first hold under a fault and without rivals, and the times of its writes.
    fn under(&self, fault: &Fault, runner: &mut Runner<'_>) -> Option<(Hold, Vec<Duration>)> {
        let lease = times::lease_in_reach(&self.scenario).unwrap_or_default();
        let end = self.write.at + 2 * lease + self.tail();
        let history = runner.run(&self.with(vec![fault.clone()], end, end))?.run.history;
        let first = holds(&history).into_iter().find(|it| history.name(it.node) == self.holder)?;
        let own = history.messages().iter().filter(|it| it.from == first.node);
        let writes =
            own.filter(|it| matches!(it.message, Message::Shop(ShopRequest::Write { .. })));
        let writes = writes.map(|it| history.sent_at(it)).filter(|at| *at <= first.until);
        let writes = writes.map(time).collect();
        Some((first, writes))
    }

    fn holding(&self, hold: Duration) -> Self {
        let scenario = self.scenario.clone().but(|s| match self.waited {
            Some((wait, _)) => {
                let_wait(s, s.opens_after() + s.shop.lock_use.rivals_after, (hold, wait));
            }
            None => s.shop.lock_use.hold = Some((hold, hold)),
        });
        Self { scenario, hold, ..self.clone() }
    }
}
