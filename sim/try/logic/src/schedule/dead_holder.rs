//! Pauses the rivals that poll through the lease of a dead holder, so that a long lease costs a
//! search no more time than a short one.
//!
//! With a lease of 60 s, they poll for 2 s after the crash, and again from 2 s before the expiry.
//! The dead job is over by then, so no pause keeps two jobs apart.
//!
//! A client may count its tries. So each run first shows one whole wait.

use std::time::Duration;

use fencepost_faults::Action;
use fencepost_search::{Phase, fault};

use super::active::{Active, Turn};
use crate::lease::Expiry;
use crate::log::AttemptRecord;
use crate::plan::Baseline;
use crate::step::Step;

/// The rivals run freely for this long at each end of their wait.
const FREE: Duration = Duration::from_secs(2);

/// `new` are the steps of this turn, and `made` the earlier attempts. Returns whether a pause begins.
pub fn pause_waiters(
    active: &mut Active,
    new: &[Step],
    made: &[AttemptRecord],
    baseline: &Baseline,
    turn: &mut Turn<'_>,
) -> bool {
    let view = turn.view;
    let Expiry::After(lease) = view.lock.expiry else { return false };
    let is_whole_wait = |it: &AttemptRecord| {
        it.attempt.kills_copy()
            && it.aftermath.blocked > lease / 2
            && it.aftermath.near_miss.is_none()
    };
    // A paused copy would lose its session, or let its customers time out.
    let can_pause = baseline.are_grants_seen && !baseline.may_have_sessions() && !baseline.has_load;
    let record = &mut active.record;
    let awaits_expiry = record.attempt.kills_copy()
        && record.aftermath.first_grant.is_none()
        && !view.lock.is_held()
        && view.now > active.faults.over + FREE;
    let lease_left = lease.saturating_sub(view.steps[record.step].held_for + FREE);
    let length = (record.began + lease_left).saturating_since(view.now);
    if !(can_pause && awaits_expiry && length > FREE && made.iter().any(is_whole_wait)) {
        return false;
    }
    let before = record.paused_waiters.len();
    for step in new.iter().filter(|it| it.kind.phase == Phase::BeforeSending && it.kind.is_queued) {
        if record.paused_waiters.insert(step.copy) {
            let node = turn.copies[step.copy].clone();
            turn.commands.begin(fault(Duration::ZERO, Some(length), Action::Pause { node }));
        }
    }
    record.paused_waiters.len() > before
}
