//! The steps of a program at which a fault can begin.
//!
//! A moment is a pattern, such as "a holder is about to send `POST /order`, at least 0.2 s after
//! its grant". It names no copy and no time of the run, so it still fits after earlier faults have
//! shifted the steps. Only [`Moment::delay`] reaches a point between two steps.

use std::time::Duration;

use fencepost_protocols::Purpose;
use fencepost_search::{self as search, Phase, State};
use serde::{Deserialize, Serialize};

use crate::format::{self, Retired};
use crate::step::{Kind, Step};

/// The steps at which one fault can begin. Any copy and any hold can have them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Moment {
    pub kind: Kind,
    pub follows_timer: bool,
    /// Whether the step is a release on its way, or the answer to one.
    pub is_release: bool,
    pub is_after_release: bool,
    /// Whether a copy has this step only as it starts.
    pub is_of_start: bool,
    pub is_before_keepalive: bool,
    /// The number of such steps in the run without faults.
    #[serde(skip)]
    pub count: usize,
    /// An older plan can aim at the lock of one item with these keys.
    /// Rounds then try its fault at each step.
    #[serde(skip_serializing)]
    pub item: Retired,
    #[serde(skip_serializing)]
    pub value: Retired,
    #[serde(skip_serializing)]
    pub is_after_work: Retired,
    #[serde(skip_serializing)]
    pub work: Retired,
    /// The least values that a step must have.
    pub is_next: bool,
    #[serde(skip_serializing_if = "format::is_default")]
    pub lacks_token: bool,
    pub unread_answers: usize,
    pub grants: u32,
    pub writes: u32,
    pub servers_before: usize,
    #[serde(with = "format::time")]
    pub held_for: Duration,
    #[serde(with = "format::time")]
    pub silent_for: Duration,
    /// The fault begins this long after the step, where the copy has no message.
    #[serde(with = "format::time")]
    pub delay: Duration,
}

impl Moment {
    /// Returns the moment that each step of this kind has.
    pub fn of(step: &Step) -> Self {
        Self { kind: step.kind.clone(), follows_timer: step.follows_timer, ..Self::default() }
    }

    /// Whether a step has the same request, inside of a hold or outside.
    /// A fix often moves a request into the hold.
    pub fn resembles(&self, step: &Step) -> bool {
        step.kind.phase == self.kind.phase && step.kind.request.name == self.kind.request.name
    }

    pub fn is_at(&self, step: &Step) -> bool {
        step.kind == self.kind
            && (step.is_next || !self.is_next)
            && (step.lacks_token || !self.lacks_token)
            && step.unread_answers >= self.unread_answers
            && step.grants >= self.grants
            && step.writes >= self.writes
            && step.servers_before >= self.servers_before
            && step.held_for >= self.held_for
            && step.silent_for >= self.silent_for
    }

    /// Whether the lock is about to be in most danger: a hold begins, or a renewal is on its way.
    pub fn is_central(&self) -> bool {
        let begins_hold = self.kind.phase == Phase::Start && self.delay.is_zero();
        let renews = self.kind.is_renewal && self.kind.phase == Phase::Sent;
        begins_hold || self.is_next || renews
    }

    /// Whether it is central, or a request for the lock or its release goes to its first server.
    pub fn is_main(&self) -> bool {
        let is_of_lock = self.is_release || self.kind.request.form.is_some();
        self.is_central()
            || is_of_lock && self.kind.phase == Phase::Sent && self.servers_before == 0
    }

    /// Whether the copy may be about to write.
    pub fn is_before_write(&self) -> bool {
        match self.kind.phase {
            Phase::BeforeSending => self.kind.request.is_order() || self.changes_data(),
            // A write that fencepost cannot see may follow any point within a hold.
            Phase::Start => !self.delay.is_zero() && !self.is_before_keepalive,
            _ => false,
        }
    }

    pub fn changes_data(&self) -> bool {
        matches!(self.kind.request.purpose(), Some(Purpose::Write | Purpose::Commit))
    }

    pub fn is_unlocked_statement(&self) -> bool {
        self.kind.request.statement.is_some() && self.kind.state != State::Holding
    }

    /// Whether the copy is about to send a statement that a rival may send at the same time.
    pub fn can_race(&self) -> bool {
        self.is_unlocked_statement() && self.kind.phase == Phase::BeforeSending
    }

    pub fn later_by(&self, delay: Duration) -> Self {
        Self { delay, ..self.clone() }
    }

    pub fn at_first_step(&self) -> Self {
        Self { grants: 0, is_next: false, ..self.clone() }
    }

    /// Whether it is a read on which the last order of the run rests.
    pub const fn is_before_last_write(&self) -> bool {
        self.writes > 0
    }

    /// Returns the moment as the table's rows take it. `server` is the copy's own.
    pub fn for_search(&self, server: Option<String>) -> search::Moment {
        let Kind { phase, state, request, is_queued, .. } = &self.kind;
        // Here `Start` is the line `acquired`.
        // The table would take it for the start of the process.
        let phase = if *phase == Phase::Start { Phase::Coming } else { *phase };
        search::Moment {
            at: self.delay,
            unread_until: self.delay,
            kind: search::Kind {
                phase,
                state: *state,
                name: request.name.clone(),
                is_of_store: request.is_of_shop,
            },
            peer: server
                .clone()
                .filter(|_| !request.is_of_shop)
                .unwrap_or_else(|| "store".to_owned()),
            own_server: server,
            is_queued: *is_queued,
            follows_input: phase == Phase::Sent
                || phase == Phase::BeforeSending && !self.follows_timer,
            is_timed: self.follows_timer,
            follows_disk: false,
            is_read: false,
        }
    }
}
