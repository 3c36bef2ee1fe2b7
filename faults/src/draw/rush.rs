//! Aims a drawn plan at a rush: many buyers, and a shop that is sold out long before the run ends.
//!
//! The usual draws miss such a sale in two ways. A fault that waits for one of 300 buyers mostly finds the shop sold out.
//! And a failover takes longer than the whole sale, so it matters only if it begins before the first order.

use std::time::Duration;

use super::scale;
use crate::choices::Choices;
use crate::kind::FaultKind;
use crate::plan::{Fault, HOLDER, Plan, REQUESTER, Start, Trigger};
use crate::stage::Stage;

/// About the time from an operator's command until the clients use the new master. Source: Redis,
/// `sentinelSendPeriodicCommands`. During a failover, a Sentinel asks the replicas for their role once a second.
const FAILOVER_TAKES: Duration = Duration::from_secs(1);

/// The time in which the shop sells, in a run without faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rush {
    /// The time at which the buyers start.
    pub opens: Duration,
    /// About how long they need for the stock.
    pub lasts: Duration,
    /// The number of items, and so of the turns in which something is sold.
    pub items: u64,
}

impl Rush {
    /// Changes the starts of the faults, and the buyers that they hit.
    pub(super) fn aim(self, plan: &mut Plan, choices: &mut impl Choices, stage: &Stage) {
        let starts = self.starts(plan, choices, stage);
        for (fault, start) in plan.iter_mut().zip(starts) {
            let is_late = fault.kind() == FaultKind::Failover && self.lasts < FAILOVER_TAKES;
            fault.start = match is_late && !choices.ratio(1, 4) {
                true => Start::At(self.opens.saturating_sub(below(FAILOVER_TAKES, choices))),
                false => start,
            };
            let busy = match fault.start {
                Start::When(_) => Some(REQUESTER),
                Start::At(at) => Some(HOLDER)
                    .filter(|_| at > self.opens && stage.buyer_events.contains(&"acquired")),
            };
            if let Some((buyer, busy)) = lone_buyer(fault, stage).zip(busy) {
                fault.action =
                    fault.action.renamed(|name| if name == buyer { busy } else { name }.to_owned());
            }
        }
    }

    /// Draws a new start for each fault. Faults that begin together stay together.
    fn starts(self, plan: &Plan, choices: &mut impl Choices, stage: &Stage) -> Vec<Start> {
        let (mut starts, mut awaited) = (Vec::<Start>::new(), Vec::new());
        for fault in plan {
            let earlier = plan.iter().zip(&starts).find(|it| it.0.start == fault.start);
            let start = match (earlier, &fault.start) {
                (Some((_, start)), _) => start.clone(),
                // Some failures need a fault after the sale, such as a restart from an old snapshot.
                (_, Start::At(_)) if choices.ratio(1, 4) => fault.start.clone(),
                (_, Start::When(it))
                    if !self.can_lead(fault, plan, stage) || choices.ratio(2, 3) =>
                {
                    Start::When(self.of_any_buyer(it, &mut awaited, stage))
                }
                _ => Start::At(self.time_for(fault, choices, stage)),
            };
            starts.push(start);
        }
        starts
    }

    /// Whether a fault, and each that begins with it, can begin before there is any order.
    fn can_lead(self, fault: &Fault, plan: &Plan, stage: &Stage) -> bool {
        let mut together = plan.iter().filter(|it| it.start == fault.start);
        !self.opens.is_zero()
            && together.all(|it| {
                lone_buyer(it, stage).is_none() && !it.action.nodes().contains(&REQUESTER)
            })
    }

    /// Draws a moment of the sale, and lets the fault begin so much earlier that it still lasts at that moment.
    fn time_for(self, fault: &Fault, choices: &mut impl Choices, stage: &Stage) -> Duration {
        let moment = self.opens.saturating_add(below(self.lasts, choices));
        let mut leads = scale(stage.ttl);
        leads.retain(|lead| {
            lone_buyer(fault, stage).is_none()
                && *lead <= self.opens
                && fault.length.is_none_or(|length| *lead < length)
        });
        leads.push(Duration::ZERO);
        moment.saturating_sub(choices.pick(&leads).copied().unwrap_or_default())
    }

    /// Lets a trigger wait for whichever buyer comes first. A second buyer of the plan stands for the one that comes
    /// next. `awaited` has the buyers of the triggers so far.
    fn of_any_buyer(self, trigger: &Trigger, awaited: &mut Vec<String>, stage: &Stage) -> Trigger {
        let Some(buyer) = trigger.node.as_ref().filter(|it| stage.buyers.contains(it)) else {
            return trigger.clone();
        };
        if !awaited.contains(buyer) {
            awaited.push(buyer.clone());
        }
        let earlier = awaited.iter().take_while(|it| *it != buyer).count() as u32;
        let last_sale = u32::try_from(self.items.max(1)).unwrap_or(u32::MAX);
        Trigger { node: None, nth: trigger.nth.min(last_sale) + earlier, ..trigger.clone() }
    }
}

/// Draws a time below this one, in whole microseconds.
fn below(time: Duration, choices: &mut impl Choices) -> Duration {
    let micros = u64::try_from(time.as_micros()).unwrap_or(u64::MAX);
    Duration::from_micros(choices.below(micros.max(1)))
}

/// Returns the buyer that is alone on one side of a fault.
fn lone_buyer<'f>(fault: &'f Fault, stage: &Stage) -> Option<&'f str> {
    let (one, other) = fault.action.sides();
    [one, other].into_iter().find_map(|side| match side {
        [node] if stage.buyers.contains(node) => Some(node.as_str()),
        _ => None,
    })
}
