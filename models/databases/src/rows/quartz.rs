//! The transactions of Quartz's JDBC job store, for one job with `@DisallowConcurrentExecution`.
//!
//! | item | in Quartz |
//! |---|---|
//! | `Process` | a row of `SCHEDULER_STATE` |
//! | `Trigger` | a row of `TRIGGERS` with its next fire time. With a holder, its state is `ACQUIRED`. |
//! | `Run` | a node's row of `FIRED_TRIGGERS`. With a holder, its state is `EXECUTING`. |
//! | `Lock` | the state `BLOCKED` of the job's triggers. No transaction asks which node has set it. |
//!
//! Source: Quartz 2.5.2, `JobStoreSupport.java`.

use std::time::Duration;

use serde::Serialize;

use super::call::Reply;
use super::items::{Id, Item, Key, Transaction};
use crate::time::Wall;

/// The trigger of the schedule. All others fire once, to repeat the run of a failed node.
const SCHEDULE: Id = 0;

/// A trigger that is later than this fires once for all times that it has missed. Source: `misfireThreshold`.
const MISFIRE_THRESHOLD: Duration = Duration::from_secs(60);

/// All times are by the clock of the node that asks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Step {
    /// `doCheckin`, with `clusterRecover` for the nodes that have not checked in since `failed_before`.
    CheckIn { node: Id, now: Wall, failed_before: Wall, is_first: bool, requests_recovery: bool },
    /// `acquireNextTrigger`. The first node stores the trigger, with the time `first`. If the node reserves none, the
    /// answer is the trigger of the schedule.
    Acquire { node: Id, now: Wall, no_later_than: Wall, first: Wall },
    /// `triggerFired`.
    Fire { node: Id, trigger: Id, next: Wall },
    /// `releaseAcquiredTrigger`.
    Release { node: Id, trigger: Id },
    /// `triggeredJobComplete`.
    Complete { node: Id },
}

impl Step {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::CheckIn { .. } => "check-in",
            Self::Acquire { .. } => "acquire-trigger",
            Self::Fire { .. } => "fire-trigger",
            Self::Release { .. } => "release-trigger",
            Self::Complete { .. } => "finish-job",
        }
    }

    pub(super) fn carry_out(self, items: &mut Transaction<'_>) -> Reply {
        match self {
            Self::CheckIn { node, now, failed_before, is_first, requests_recovery } => {
                items.put(Key::Process(node), at(now));
                let mut failed = items.select(Key::Process);
                failed.retain(|(id, state)| *id != node && state.time < failed_before);
                if is_first {
                    // `findOrphanedFailedInstances`.
                    let runs = items.select(Key::Run).into_iter();
                    failed.extend(runs.filter(|(id, _)| items.get(Key::Process(*id)).is_none()));
                }
                failed.iter().for_each(|(id, _)| recover(items, *id, requests_recovery));
                Reply::Removed(failed.iter().map(|(_, state)| state.time).collect())
            }
            Self::Acquire { node, now, no_later_than, first } => {
                let key = Key::Trigger(SCHEDULE);
                let schedule = items.get(key).unwrap_or_else(|| items.put(key, at(first)));
                acquire(items, node, now, no_later_than).unwrap_or(Reply::Item(schedule))
            }
            Self::Fire { node, trigger, next } => Reply::done_if(fire(items, node, trigger, next)),
            Self::Release { node, trigger } => {
                if let Some(item) = items.get(Key::Trigger(trigger)) {
                    items.put(Key::Trigger(trigger), at(item.time));
                    // Quartz also changes `BLOCKED` to `WAITING` here.
                    items.delete(Key::Lock);
                }
                Reply::done_if(items.delete(Key::Run(node)))
            }
            Self::Complete { node } => {
                items.delete(Key::Run(node));
                Reply::done_if(items.delete(Key::Lock))
            }
        }
    }
}

fn at(time: Wall) -> Item {
    Item { time, ..Item::default() }
}

fn acquire(items: &mut Transaction<'_>, node: Id, now: Wall, latest: Wall) -> Option<Reply> {
    let triggers = items.select(Key::Trigger);
    // A node that got no answer looks whether its transaction has been committed (`TransactionValidator`).
    if let Some((trigger, item)) = triggers.iter().find(|(_, item)| item.holder == Some(node)) {
        return Some(Reply::Reserved { trigger: *trigger, due: item.time });
    }
    let waits = |item: &Item| !items.is_locked() && item.holder.is_none() && item.time <= latest;
    let waiting = triggers.into_iter().filter(|(_, item)| waits(item));
    let (trigger, item) = waiting.min_by_key(|(_, item)| item.time)?;
    let has_misfired = trigger == SCHEDULE && item.time < now - MISFIRE_THRESHOLD;
    let due = if has_misfired { now } else { item.time };
    items.put(Key::Trigger(trigger), Item { holder: Some(node), ..at(due) });
    items.put(Key::Run(node), at(due));
    Some(Reply::Reserved { trigger, due })
}

fn fire(items: &mut Transaction<'_>, node: Id, trigger: Id, next: Wall) -> bool {
    let run = items.get(Key::Run(node));
    // The node asks again, because it got no answer.
    if run.is_some_and(|run| run.holder.is_some()) {
        return true;
    }
    // The state `ACQUIRED` is enough, even if another node has set it.
    if items.get(Key::Trigger(trigger)).is_none_or(|item| item.holder.is_none()) {
        return false;
    }
    if let Some(run) = run {
        items.put(Key::Run(node), Item { holder: Some(node), ..run });
    }
    match trigger {
        SCHEDULE => _ = items.put(Key::Trigger(trigger), at(next)),
        _ => _ = items.delete(Key::Trigger(trigger)),
    }
    end_reservations(items, |_| true);
    items.put(Key::Lock, Item { holder: Some(node), ..Item::default() });
    true
}

fn recover(items: &mut Transaction<'_>, failed: Id, requests_recovery: bool) {
    end_reservations(items, |holder| holder == failed);
    if let Some(run) = items.get(Key::Run(failed)).filter(|run| run.holder.is_some()) {
        if requests_recovery {
            // No other trigger has this number.
            items.put(Key::Trigger(run.version), at(run.time));
        }
        items.expire();
    }
    items.delete(Key::Run(failed));
    items.delete(Key::Process(failed));
}

fn end_reservations(items: &mut Transaction<'_>, of: impl Fn(Id) -> bool) {
    for (trigger, item) in items.select(Key::Trigger) {
        if item.holder.is_some_and(&of) {
            items.put(Key::Trigger(trigger), at(item.time));
        }
    }
}
