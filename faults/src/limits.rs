//! The largest faults that a user expects.

use std::time::Duration;

use crate::kind::{Details, FaultClass};
use crate::plan::{Fault, Groups, Plan};
use crate::stage::Stage;

/// Upper limits for the faults of one run. `None` is no limit. All faults of one kind share its limit: two pauses
/// in a row are one longer pause.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct FaultLimits {
    /// How long processes stop.
    pub pause: Option<Duration>,
    /// How long the lock's servers cannot be reached.
    pub cut: Option<Duration>,
    /// By how much clocks are wrong.
    pub clock: Option<Duration>,
    /// How late a request to the store is.
    pub late_write: Option<Duration>,
}

/// TCP doubles its wait after each lost packet, so a cut delays a message by up to twice its length.
const BACKOFF: u32 = 2;

/// TCP waits this long after the first packet of a connection is lost, however short the cut is. Source: Linux,
/// `TCP_TIMEOUT_INIT`.
const FIRST_WAIT: Duration = Duration::from_secs(1);

impl FaultLimits {
    /// Shortens the faults of a plan to the limits. Removes those for which nothing is left.
    pub fn apply(mut self, plan: &mut Plan, stage: &Stage) {
        plan.retain_mut(|fault| self.shorten(fault, stage));
    }

    /// Takes a fault's size from what is left. Returns whether anything of the fault remains.
    fn shorten(&mut self, fault: &mut Fault, stage: &Stage) -> bool {
        let is_store = |node: &str| node == stage.store || stage.orders.as_deref() == Some(node);
        let ((one, other), mut details) = fault.action.parts();
        let is_against_all = fault.kind().is_of_links() && other.is_empty();
        let hits_store = is_against_all || fault.action.nodes().into_iter().any(is_store);
        let only_store =
            [one, other].iter().any(|side| !side.is_empty() && side.iter().all(|it| is_store(it)));
        let nodes = Groups { one: one.to_vec(), other: other.to_vec() };
        let (length, Details { by, by_nanos, ppm, .. }) = (&mut fault.length, &mut details);
        let remains = match fault.action.kind().class() {
            FaultClass::Stops | FaultClass::Holds if hits_store => {
                take_length(&mut self.late_write, length, 1)
            }
            FaultClass::Stops => take_length(&mut self.pause, length, 1),
            FaultClass::Holds => take_length(&mut self.cut, length, 1),
            FaultClass::CutsLinks => {
                (only_store || take_length(&mut self.cut, length, 1))
                    && (!hits_store || take_cut(&mut self.late_write, length))
            }
            FaultClass::Slows => {
                (only_store || take_delay(&mut self.cut, by, length))
                    && (!hits_store || take_delay(&mut self.late_write, by, length))
            }
            FaultClass::StepsClock => {
                let mut step = Duration::from_nanos(by_nanos.unsigned_abs());
                let remains = take(&mut self.clock, &mut step, 1);
                *by_nanos = by_nanos.signum() * i64::try_from(step.as_nanos()).unwrap_or(i64::MAX);
                remains
            }
            FaultClass::DriftsClock if self.clock.is_some() => {
                let (ppm, million) = (ppm.unsigned_abs().max(1), 1_000_000);
                let mut error = length.unwrap_or(stage.duration).saturating_mul(ppm) / million;
                let remains = take(&mut self.clock, &mut error, 1);
                *length = Some(error.saturating_mul(million) / ppm);
                remains
            }
            // A buyer waits for a store that is down until its own timeout ends.
            FaultClass::Kills | FaultClass::CutsPower => !hits_store || self.late_write.is_none(),
            FaultClass::DriftsClock | FaultClass::Other => true,
        };
        fault.action = fault.kind().action(nodes, details);
        remains
    }
}

/// Shortens a size, which counts `times`, to what is left of a limit. Returns whether anything of it remains.
fn take(left: &mut Option<Duration>, size: &mut Duration, times: u32) -> bool {
    let Some(left) = left else { return true };
    *size = (*size).min(*left / times);
    *left -= *size * times;
    !size.is_zero()
}

/// The same for the length of a fault. A fault without a length lasts for ever.
fn take_length(left: &mut Option<Duration>, length: &mut Option<Duration>, times: u32) -> bool {
    left.is_none() || take(left, length.get_or_insert(Duration::MAX), times)
}

/// Shortens a cut, so that it delays no request by more than what is left.
fn take_cut(left: &mut Option<Duration>, length: &mut Option<Duration>) -> bool {
    let Some(all) = *left else { return true };
    let mut rest = Some(all.saturating_sub(FIRST_WAIT));
    let remains = take_length(&mut rest, length, BACKOFF);
    *left = if remains { rest } else { *left };
    remains
}

/// Shortens a delay and the time for which it lasts. A client can send any number of messages in a row, and each is
/// slow. But together they lose no more than the fault's length and one last delay.
fn take_delay(
    left: &mut Option<Duration>,
    by: &mut Duration,
    length: &mut Option<Duration>,
) -> bool {
    *by = (*by).min(left.map_or(*by, |left| left / 2));
    take(left, by, 1) && take_length(left, length, 1)
}
