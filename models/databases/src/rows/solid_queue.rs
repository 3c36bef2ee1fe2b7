//! The transactions of Solid Queue, for jobs with `limits_concurrency to: 1` and the same key.
//!
//! | item | in Solid Queue |
//! |---|---|
//! | `Process` | a worker's row of `processes` |
//! | `Run` | a row of `claimed_executions`. Its holder is the worker. |
//! | `Lock` | a row of `semaphores` with the value 0, and its `expires_at`. No transaction asks which job has taken it. |
//!
//! Source: Solid Queue 1.5.0 and 1.4.0, `app/models/solid_queue/`.

use serde::Serialize;

use super::call::Reply;
use super::items::{Id, Item, Key, Transaction};
use crate::time::Wall;

/// All times are by the clock of the host that asks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Step {
    /// `Process.register`.
    Register { worker: Id, now: Wall },
    /// `Process#heartbeat`.
    Heartbeat { worker: Id, now: Wall },
    /// `Semaphore.wait` and `ClaimedExecution.claiming`.
    Claim { worker: Id, job: Id, expires_at: Wall },
    /// `ClaimedExecution#finished` and `Semaphore.signal`.
    Finish { job: Id, checks_claim: bool },
    /// `Process.prune`.
    Prune { dead_since: Wall },
    /// `ClaimedExecution.orphaned.fail_all_with`.
    FailOrphans,
    /// `Semaphore.expired`, with `delete_all`.
    ExpireSemaphores { now: Wall },
}

impl Step {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Register { .. } => "register",
            Self::Heartbeat { .. } => "heartbeat",
            Self::Claim { .. } => "claim-job",
            Self::Finish { .. } => "finish-job",
            Self::Prune { .. } | Self::FailOrphans => "prune",
            Self::ExpireSemaphores { .. } => "expire-semaphores",
        }
    }

    pub(super) fn carry_out(self, items: &mut Transaction<'_>) -> Reply {
        match self {
            Self::Heartbeat { worker, .. } if items.get(Key::Process(worker)).is_none() => {
                Reply::Refused
            }
            Self::Register { worker, now } | Self::Heartbeat { worker, now } => {
                items.put(Key::Process(worker), Item { time: now, ..Item::default() });
                Reply::Done
            }
            Self::Claim { .. } if items.is_locked() => Reply::Refused,
            Self::Claim { worker, job, expires_at } => {
                let item = Item { holder: Some(worker), time: expires_at, ..Item::default() };
                items.put(Key::Run(job), item);
                items.put(Key::Lock, item);
                Reply::Done
            }
            Self::Finish { job, checks_claim } => {
                let was_claimed = items.delete(Key::Run(job));
                Reply::done_if((was_claimed || !checks_claim) && items.delete(Key::Lock))
            }
            Self::Prune { dead_since } => {
                let mut dead = items.select(Key::Process);
                dead.retain(|(_, process)| process.time <= dead_since);
                for (id, _) in &dead {
                    fail_jobs(items, |worker| worker == *id);
                    items.delete(Key::Process(*id));
                }
                Reply::Removed(dead.iter().map(|(_, process)| process.time).collect())
            }
            Self::FailOrphans => {
                let known = items.select(Key::Process);
                fail_jobs(items, |worker| known.iter().all(|(id, _)| *id != worker));
                Reply::Done
            }
            Self::ExpireSemaphores { now } => match items.get(Key::Lock) {
                Some(semaphore) if semaphore.time < now => {
                    items.expire();
                    Reply::Done
                }
                _ => Reply::Refused,
            },
        }
    }
}

/// A job that fails lets the next one begin.
fn fail_jobs(items: &mut Transaction<'_>, of: impl Fn(Id) -> bool) {
    for (job, claim) in items.select(Key::Run) {
        if claim.holder.is_some_and(&of) {
            items.delete(Key::Run(job));
            items.expire();
        }
    }
}
