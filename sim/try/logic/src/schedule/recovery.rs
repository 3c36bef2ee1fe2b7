//! Says when the copies work as they did before an attempt.
//!
//! For example, a pause ends, and two grants follow without a second holder. The next attempt may
//! then begin. A leader gets no further grants, so its orders count in their place.
//!
//! This module sees only grants and writes. It cannot say whether the data is still right.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_search::table::EVERYDAY;
use fencepost_search::{Phase, is_of_clock};
use fencepost_world::SimTime;

use super::injected::Injected;
use super::view::{Activity, View};
use crate::bounds::RECOVERY;
use crate::lease::{Expiry, LONGEST_LEASE};
use crate::log::{AttemptRecord, LockState};
use crate::plan::{Baseline, Orders};

/// The copies have recovered after this many grants without an overlap.
const CLEAN_GRANTS: u32 = 2;

/// An attempt is also over after this many grants with one.
const MOST_GRANTS: u32 = 12;

pub struct Recovery {
    /// The grants since the faults are over. The orders of a leader count too.
    pub grants: u32,
    /// Those of them since the last overlap.
    pub clean_grants: u32,
    /// The copies that have got these grants.
    served: BTreeSet<usize>,
    /// See [`Aftermath::kept_for`](crate::log::Aftermath::kept_for).
    pub kept_for: Option<Duration>,
    pub last_change: SimTime,
    /// The writes since the attempt began, if the data is on a real server.
    pub written: Option<Orders>,
    /// How many more orders the run without faults has placed at the shop.
    orders_left: usize,
    /// Whether this is the first attempt of its run, so that the copies have all their work before
    /// them.
    is_first_attempt: bool,
    /// Whether one of RedLock's servers stays down.
    lacks_server: bool,
}

impl Recovery {
    pub fn new(
        record: &AttemptRecord,
        is_first_attempt: bool,
        baseline: &Baseline,
        view: &View<'_>,
    ) -> Self {
        let begins = record.began + record.attempt.moment.delay;
        let written = baseline.writes.as_ref().map(|it| it.orders(view.steps));
        let orders = view
            .steps
            .iter()
            .filter(|it| it.kind.phase == Phase::Sent && it.kind.request.is_order());
        Self {
            grants: 0,
            clean_grants: 0,
            served: BTreeSet::new(),
            kept_for: None,
            last_change: begins,
            written,
            orders_left: baseline.orders.saturating_sub(orders.count()),
            is_first_attempt,
            lacks_server: record.attempt.keeps_server_down(),
        }
    }

    /// A fault has begun or ended, so the earlier grants no longer count.
    pub const fn start_again(&mut self) {
        self.grants = 0;
        self.clean_grants = 0;
    }

    /// `are_faults_over` also requires that all delayed messages have arrived.
    pub fn follow(
        &mut self,
        activity: Activity,
        are_faults_over: bool,
        baseline: &Baseline,
        view: &View<'_>,
    ) {
        // Without lines, the vote of one server looks like a grant.
        // Only an order shows that the copy had a majority.
        let needs_order =
            self.lacks_server && baseline.uses_shop && !view.observations.lines.has_any;
        let is_order = matches!(activity, Activity::Ordered(_));
        if needs_order && !is_order {
            return;
        }
        let is_progress = matches!(activity, Activity::Acquired(_))
            || is_order && (baseline.facts.is_role || needs_order);
        if is_order {
            self.orders_left = self.orders_left.saturating_sub(1);
        }
        if is_progress && are_faults_over {
            if let Activity::Acquired(copy) = activity {
                self.served.insert(copy);
                let kept_for = view.lock.kept_for.filter(|_| baseline.frees_lock);
                self.kept_for = if kept_for.is_some() { self.kept_for.max(kept_for) } else { None };
            }
            self.grants += 1;
            let is_clean = is_in_order(&view.lock, baseline) && self.kept_for.is_none();
            self.clean_grants = if is_clean { self.clean_grants + 1 } else { 0 };
        }
        if is_progress || matches!(activity, Activity::Left(_)) {
            self.last_change = view.now;
        }
    }

    /// Whether the faults are over, and the copies work as before.
    pub fn is_done(
        &self,
        record: &AttemptRecord,
        faults: &Injected,
        baseline: &Baseline,
        view: &View<'_>,
    ) -> bool {
        let now = view.now;
        let facts = &baseline.facts;
        let has_gone_on = self.clean_grants >= CLEAN_GRANTS || self.grants >= MOST_GRANTS;
        if self.written.as_ref().is_some_and(|it| it.last() <= faults.over) {
            return false;
        }
        // No message shows when a client of a real server looks at its clock.
        // It does so within a lease.
        let is_clock_step_at_real_lock =
            is_of_clock(record.attempt.row.act) && baseline.locks_on_real_server();
        let may_still_harm = |lease: Duration| {
            // A small step leaves time for a renewal. A third of the lease is a rough bound.
            let is_large = record.size > lease / 3;
            is_large && now < faults.begins + lease
        };
        if is_clock_step_at_real_lock && facts.lease.is_some_and(may_still_harm) {
            return false;
        }
        if !facts.is_role {
            // A queue serves each copy in turn. One that it has left out still repeats a request,
            // and the next fault would use up its retries.
            let has_straggler = facts.has_sessions
                && now < faults.over + RECOVERY
                && view.running().any(|it| !self.served.contains(&it));
            return now > faults.over && has_gone_on && !has_straggler;
        }
        // A fault can stop the renewals of a leader. That shows when its lease ends.
        let aftermath = baseline.expiry.until_renewed().min(LONGEST_LEASE);
        now > faults.over + aftermath && (has_gone_on || !baseline.uses_shop && view.lock.is_held())
    }

    /// Whether the copies have stopped their orders, although they have work left.
    /// The judge sees neither the lock of a job, nor a holder that keeps its lock and does nothing.
    pub fn has_stopped(&self, faults: &Injected, baseline: &Baseline, view: &View<'_>) -> bool {
        let has_work_left = match &self.written {
            Some(written) => {
                // With jobs, a write has stopped if it has not come since the faults.
                // A holder may have ended an order or two since then, and block its rivals now.
                // So with holds, any earlier write counts if it has work left.
                let missing_since = if baseline.has_jobs { faults.over } else { view.now };
                written.have_stopped(missing_since)
            }
            // As in `Orders::have_stopped`, a single missing order is not enough.
            None => self.orders_left > 1,
        };
        if self.lacks_server {
            return self.has_stopped_without_server(has_work_left, baseline, view);
        }
        let holder_blocks_rival = view.lock.is_held() && view.lock.waits_since().is_some();
        let is_hidden_from_judge = baseline.has_jobs || holder_blocks_rival;
        // Only in the first attempt do the copies have all their work before them.
        self.is_first_attempt && has_work_left && is_hidden_from_judge
    }

    /// Whether the copies have stopped while one of RedLock's servers stays down.
    fn has_stopped_without_server(
        &self,
        has_work_left: bool,
        baseline: &Baseline,
        view: &View<'_>,
    ) -> bool {
        // A copy that fails at the first server sends nothing, so its wait does not show.
        let grants = view.steps.last().map_or(0, |it| it.grants);
        let has_several_holds_left =
            !baseline.uses_shop && self.written.is_none() && grants + 1 < baseline.grants;
        let leaves_work = self.is_first_attempt && (has_work_left || has_several_holds_left);
        let is_known_free = view.observations.lines.has_any && !view.lock.is_held();
        let has_long_wait = || view.lock.waits_since().is_some_and(|it| view.now > it + RECOVERY);
        let is_wanted = is_known_free && has_long_wait();
        // No run waits for the end of a longer lease.
        let is_lease_too_long = matches!(baseline.expiry, Expiry::After(it) if it > LONGEST_LEASE);
        !is_lease_too_long && (is_wanted || leaves_work)
    }

    /// Whether a copy has taken all grants with a lock that it has failed to free, while a rival
    /// waits.
    pub fn is_locked_out(&self, view: &View<'_>) -> bool {
        let has_rival = view.lock.waiting().any(|it| !self.served.contains(&it));
        let has_one_taken_all = self.grants >= MOST_GRANTS && self.served.len() == 1;
        has_one_taken_all && has_rival && self.kept_for.is_some()
    }

    /// Returns the time after which the attempt no longer waits for the copies.
    pub fn deadline(
        &self,
        record: &AttemptRecord,
        faults: &Injected,
        baseline: &Baseline,
        view: &View<'_>,
    ) -> SimTime {
        let servers = if record.attempt.hits_servers() { RECOVERY } else { Duration::ZERO };
        let is_lease_seen = self.lacks_server && baseline.expiry != Expiry::Unknown;
        let may_expire = !is_lease_seen && self.has_stopped(faults, baseline, view);
        let unseen_lease = if may_expire { LONGEST_LEASE } else { Duration::ZERO };
        // The two holds, each with an everyday delay, are a safety margin.
        let patience =
            baseline.facts.stuck_after.max(unseen_lease) + servers + 2 * (baseline.hold + EVERYDAY);
        faults.over.max(self.written.as_ref().map_or(self.last_change, Orders::last)) + patience
    }
}

/// Whether at most one copy takes itself for the holder, and is right.
fn is_in_order(lock: &LockState, baseline: &Baseline) -> bool {
    match lock.holders()[..] {
        [] => true,
        [holder] => lock.owns(holder) || !baseline.are_grants_seen,
        _ => false,
    }
}
