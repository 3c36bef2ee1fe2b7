//! Ends a run when its faults can do no more harm, or when no client gets the lock any more.
//!
//! For example, busy clients meet a cut of 4 s. The run goes on until the cut is over, the messages
//! that it has kept back have arrived, and two more grants have had no overlap.
//!
//! The search does not see harm that would come after that end.

use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_world::history::{Event, History, MessageId, Record};
use fencepost_world::{MAX_RETRANSMISSION_TIMEOUT, Role};

use crate::base::Base;
use crate::clients::{Clients, State, Step};
use crate::moments::time;
use crate::place::{Placed, waits_for_event};
use crate::subject::{Facts, NEVER};

/// A run of busy clients goes on for this many grants without an overlap.
const CLEAN_GRANTS: u32 = 2;

/// Readers overlap all the time, and a client that does not wait may never get its turn. Such a run
/// ends after this many grants.
const MOST_GRANTS: u32 = 12;

/// The shortest time between two looks at a run.
const STEP: Duration = Duration::from_millis(20);

/// A client gets a lock within this time after its lease has ended and it has asked again.
const GRANTED_WITHIN: Duration = Duration::from_secs(10);

/// Returns for how long a run goes on without a grant, unless it is to show a stuck lock.
pub fn usual_patience(facts: &Facts) -> Duration {
    let freed_within =
        facts.lease.unwrap_or_default().min(facts.longest_wait.max(facts.longest_busy_fault()));
    // A job asks only at its next tick. The second tick is a safety margin.
    2 * facts.every + freed_within + facts.round + GRANTED_WITHIN
}

/// The wait of a rival for its first grant after the fault.
#[derive(Clone, Copy, Default)]
pub struct Blocked {
    /// It counts from the fault, or from the end of a later hold.
    pub length: Duration,
    /// The time of the grant, or the end of a run without one.
    pub until: Duration,
}

/// Watches a run while it goes on.
pub struct Ending<'e> {
    facts: &'e Facts,
    base: &'e Base,
    placed: &'e Placed,
    /// The run ends if no client gets the lock for this time.
    patience: Duration,
    clients: Option<Clients>,
    /// The number of records that it has read.
    read: usize,
    /// When the faults are over and all clients have come.
    over: Duration,
    /// The messages from and to clients that a fault still keeps back.
    delayed: Vec<MessageId>,
    /// The grants since `over` or a late message, and those of them since the last overlap. The
    /// orders of a leader count too.
    grants: u32,
    clean_grants: u32,
    last_step_at: Duration,
    /// Since when the lock has had no holder.
    free_since: Duration,
    pub blocked: Option<Blocked>,
    /// Whether the run has ended because no client got the lock.
    pub stays_blocked: bool,
    /// Whether some faults wait for an event, and none of them has begun.
    pub awaits_event: bool,
}

impl<'e> Ending<'e> {
    pub fn new(facts: &'e Facts, base: &'e Base, placed: &'e Placed, patience: Duration) -> Self {
        let comes = Some(placed.experiment.workload.rivals_come).filter(|it| *it != NEVER);
        Self {
            facts,
            base,
            placed,
            patience,
            clients: None,
            read: 0,
            over: placed.over.max(comes.unwrap_or_default()),
            delayed: Vec::new(),
            grants: 0,
            clean_grants: 0,
            last_step_at: Duration::ZERO,
            free_since: placed.begins,
            blocked: None,
            stays_blocked: false,
            awaits_event: placed.experiment.faults.iter().any(waits_for_event),
        }
    }

    /// See [`Next`](crate::Next).
    pub fn next(&mut self, history: &History, now: Duration) -> Option<Duration> {
        let mut clients = self.clients.take().unwrap_or_else(|| Clients::of(history));
        self.follow_new_records(&mut clients, history);
        if now > self.delays_until() {
            self.delayed.clear();
        }
        let is_settled =
            now > self.over && self.delayed.is_empty() && self.is_settled(&clients, now);
        let workload = &self.placed.experiment.workload;
        // One lead covers the grant and the read. The other is room for the write and the release.
        let turn = workload.work + workload.longest_idle() + 2 * self.base.lead;
        // No lock counts as stuck while a lag goes on. The attempt repeats such a run with a lag that ends.
        let is_lagging = self.awaits_event && self.placed.endless_lag().is_some();
        let patience = if is_lagging { usual_patience(self.facts) } else { self.patience };
        self.stays_blocked =
            !is_settled && now > self.over.max(self.last_step_at + turn) + patience;
        if self.stays_blocked && self.blocked.is_none() {
            self.blocked =
                Some(Blocked { length: now.saturating_sub(self.free_since), until: now });
        }
        self.clients = Some(clients);
        // Growing steps keep the looks few. They add at most 1/64 to a long wait for the end.
        let step = (now.saturating_sub(self.over) / 64).max(STEP);
        (!is_settled && !self.stays_blocked).then(|| (now + step).max(self.over))
    }

    /// Returns the latest time at which a delayed message can arrive.
    ///
    /// TCP waits for at most as long as a cut has lasted. A message that is not there by then has
    /// no receiver.
    fn delays_until(&self) -> Duration {
        let lasted = self.placed.over.saturating_sub(self.placed.begins);
        // The 1 s is a safety margin.
        self.over + (lasted + Duration::from_secs(1)).min(MAX_RETRANSMISSION_TIMEOUT)
    }

    fn follow_new_records(&mut self, clients: &mut Clients, history: &History) {
        for record in &history.records()[self.read..] {
            // Nearly all records are of these kinds.
            let is_usual =
                matches!(record.event, Event::Sent(_) | Event::TimerFired | Event::Delivered(_));
            if !is_usual || !self.delayed.is_empty() {
                self.follow(clients, history, record);
            }
        }
        self.read = history.records().len();
    }

    fn follow(&mut self, clients: &mut Clients, history: &History, record: &Record) {
        let is_client = |node: NodeId| history.role(node) == Some(Role::Client);
        let at = time(record.at);
        match record.event {
            Event::Blocked(id) | Event::Held(id) => {
                let message = history.message(id);
                let is_of_client = is_client(message.from) || is_client(message.to);
                if is_of_client && at < self.delays_until() {
                    self.delayed.push(id);
                }
            }
            Event::Delivered(id) | Event::Lost { message: id, .. }
                if self.delayed.contains(&id) =>
            {
                self.delayed.retain(|it| *it != id);
                // A late message needs some more grants to do its harm.
                self.grants = 0;
                self.clean_grants = 0;
                self.last_step_at = at;
            }
            // The time of a fault that waits for an event is known only now.
            Event::FaultBegan(id)
                if waits_for_event(&self.placed.experiment.faults[id.0 as usize]) =>
            {
                self.awaits_event = false;
                self.over = self.over.max(at + self.placed.over - self.placed.begins);
                self.grants = 0;
                self.clean_grants = 0;
                self.blocked = None;
                self.free_since = at;
            }
            _ => {
                if let Some(step) = clients.follow(history, record) {
                    let is_own = history.name(record.node) == self.base.client;
                    self.follow_step(step, record, clients, is_own);
                }
            }
        }
    }

    fn follow_step(&mut self, step: Step, record: &Record, clients: &Clients, is_own: bool) {
        let at = time(record.at);
        let counts_orders = self.facts.is_role || !self.facts.is_lock;
        match step {
            Step::Granted => {
                self.count_grant(at, clients);
                if !is_own {
                    self.measure_first_wait(at, clients);
                }
            }
            Step::Ordered if counts_orders => self.count_grant(at, clients),
            Step::Ordered => {}
            Step::Left => self.end_hold(record, clients, is_own),
        }
    }

    fn has_overlap(&self, clients: &Clients) -> bool {
        clients.holding() > usize::from(self.facts.permits)
    }

    fn count_grant(&mut self, at: Duration, clients: &Clients) {
        let is_clean = self.delayed.is_empty() && !self.has_overlap(clients);
        let is_after_faults = at > self.over;
        self.grants += u32::from(is_after_faults);
        self.clean_grants = if is_clean && is_after_faults { self.clean_grants + 1 } else { 0 };
        self.last_step_at = at;
    }

    /// Sets `blocked` at the first grant to a rival since the faults have begun.
    fn measure_first_wait(&mut self, granted_at: Duration, clients: &Clients) {
        if granted_at > self.placed.begins && self.blocked.is_none() {
            // The wait counts from the end of the last hold. In an overlap, that hold goes on.
            let length = if self.has_overlap(clients) {
                Duration::ZERO
            } else {
                granted_at.saturating_sub(self.free_since)
            };
            self.blocked = Some(Blocked { length, until: granted_at });
        }
    }

    fn end_hold(&mut self, record: &Record, clients: &Clients, is_own: bool) {
        let at = time(record.at);
        self.free_since = self.free_since.max(at);
        if !self.is_single_order() {
            return;
        }
        if is_own {
            // `is_settled` looks for a grant after the client's own hold.
            self.clean_grants = 0;
        }
        // The count includes this hold, unless the client has died in it.
        let is_first_hold = clients.get(record.node).is_some_and(|it| it.holds_ended <= 1);
        if is_first_hold {
            self.last_step_at = self.last_step_at.max(at);
        }
    }

    /// Whether the run is about one order of the client, so that no later one matters.
    fn is_single_order(&self) -> bool {
        let facts = self.facts;
        let is_plain_lock = facts.is_lock && !facts.is_role && !facts.is_job();
        is_plain_lock && self.placed.experiment.workload.idle.is_none()
    }

    /// Whether the clients have done enough since the faults for the run to end.
    fn is_settled(&self, clients: &Clients, now: Duration) -> bool {
        let mut alive = clients.all().filter(|it| it.state != State::Dead).peekable();
        if alive.peek().is_none() {
            return true;
        }
        if self.is_single_order() {
            let own = clients.all().nth(self.base.place);
            let is_done = own.is_some_and(|it| it.finished > 0 || it.state == State::Dead);
            // A write can follow the release.
            let is_quiet = now > self.last_step_at.max(self.over) + self.base.lead;
            let is_handed_over = is_done && self.clean_grants > 0;
            let have_all_left = alive.all(|it| it.holds_ended > 0);
            return is_quiet && (is_handed_over || have_all_left) || self.grants >= MOST_GRANTS;
        }
        let has_enough_grants = self.clean_grants >= CLEAN_GRANTS || self.grants >= MOST_GRANTS;
        now > self.over + self.placed.aftermath && has_enough_grants
    }
}

#[cfg(test)]
mod tests;
