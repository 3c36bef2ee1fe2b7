//! The moments of a program, and the faults that each of them meets.

mod finding;

use std::time::Duration;

use fencepost_product::{Act, Row, Target};
use fencepost_search::{self as search, Phase, State};

pub use self::finding::Found;
use super::habits::Habits;
use crate::trial::servers::statement::Purpose;
use crate::trial::steps::{Kind, Step};

/// A step that comes so many times in a run is a habit.
const OFTEN: usize = 20;

/// The steps at which one fault can begin. Any copy and any hold can have them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    pub kind: Kind,
    follows_timer: bool,
    /// Whether the step is a release on its way, or the answer to one.
    pub is_release: bool,
    pub is_after_release: bool,
    /// Whether a copy has this step only as it starts.
    is_of_start: bool,
    is_before_keepalive: bool,
    /// The number of such steps in the run without faults.
    pub count: usize,
    /// The least values that a step must have.
    is_next: bool,
    unread_answers: usize,
    grants: u32,
    writes: u32,
    servers_before: usize,
    held_for: Duration,
    silent_for: Duration,
    /// The fault begins this long after the step, where the copy has no message.
    pub delay: Duration,
}

impl Moment {
    pub fn is_at(&self, step: &Step) -> bool {
        step.kind == self.kind
            && (step.is_next || !self.is_next)
            && step.unread_answers >= self.unread_answers
            && step.grants >= self.grants
            && step.writes >= self.writes
            && step.servers_before >= self.servers_before
            && step.held_for >= self.held_for
            && step.silent_for >= self.silent_for
    }

    /// Whether the lock is about to be in most danger: a hold begins, or a renewal is on its way.
    pub fn is_central(&self) -> bool {
        self.kind.phase == Phase::Start && self.delay.is_zero()
            || self.is_next
            || self.kind.is_renewal && self.kind.phase == Phase::Sent
    }

    /// Whether the copy may be about to write.
    pub fn is_before_write(&self) -> bool {
        self.kind.request.is_order() && self.kind.phase == Phase::BeforeSending
            || self.kind.phase == Phase::Start && !self.delay.is_zero() && !self.is_before_keepalive
            || self.kind.phase == Phase::BeforeSending && self.changes_data()
    }

    fn changes_data(&self) -> bool {
        matches!(self.kind.request.purpose(), Some(Purpose::Write | Purpose::Commit))
    }

    pub fn is_unlocked_statement(&self) -> bool {
        self.kind.request.statement.is_some() && self.kind.state != State::Holding
    }

    /// Whether the copy is about to send a statement that a rival may send at the same time.
    pub fn can_race(&self) -> bool {
        self.is_unlocked_statement() && self.kind.phase == Phase::BeforeSending
    }

    /// Whether a thread in the background has once sent the usual command while its copy was waiting again.
    /// Each fault at that coincidence would need a run of its own.
    fn is_stray_of(&self, usual: &Self) -> bool {
        self.count == 1
            && usual.count >= OFTEN
            && self.kind.state == State::Waiting
            && usual.kind == Kind { state: State::Idle, ..self.kind.clone() }
    }

    pub fn later_by(&self, delay: Duration) -> Self {
        Self { delay, ..self.clone() }
    }

    pub fn at_first_step(&self) -> Self {
        Self { grants: 0, is_next: false, ..self.clone() }
    }

    /// See [`Writes::last_reads`].
    pub const fn is_before_last_write(&self) -> bool {
        self.writes > 0
    }

    /// A program has many statements, so each meets only the faults that its neighbours cannot stand for.
    fn statement_matters_to(&self, row: &Row, purpose: Purpose) -> bool {
        let phase = self.kind.phase;
        match row.act {
            _ if self.is_of_start => row.act == Act::Reset,
            _ if self.is_before_last_write() => row.act == Act::Pause,
            _ if row.target == Target::Waiter || search::is_of_clock(row.act) => false,
            Act::Pause => {
                phase == Phase::BeforeSending || phase == Phase::Coming && purpose == Purpose::Lock
            }
            _ if purpose == Purpose::Session => false,
            Act::LateWrite => phase == Phase::BeforeSending && self.changes_data(),
            Act::Kill | Act::PowerLoss if row.target == Target::Client => {
                phase == Phase::Coming && purpose != Purpose::Read
            }
            // A read does nothing, so it is the same whether it is lost or its answer.
            _ => phase == Phase::Coming || phase == Phase::Sent && purpose != Purpose::Read,
        }
    }

    pub fn matters_to(&self, row: &Row, habits: &Habits) -> bool {
        if let Some(purpose) = self
            .kind
            .request
            .purpose()
            .filter(|it| !matches!(it, Purpose::Unknown | Purpose::Renewal))
        {
            return self.statement_matters_to(row, purpose);
        }
        let stops_copy = row.target == Target::Client && matches!(row.act, Act::Pause | Act::Kill);
        match self.kind.phase {
            _ if self.is_before_keepalive || self.unread_answers > 0 => {
                row.act == Act::Cut && row.target == Target::Client
            }
            // No copy has read its clock before it starts.
            _ if matches!(row.act, Act::WasAhead | Act::WasBehind) => false,
            // A wrong clock stays for some holds, so it meets each later wait and release.
            Phase::Sent if search::is_of_clock(row.act) => false,
            _ if search::is_of_clock(row.act)
                && (self.kind.is_queued || self.kind.state == State::Idle) =>
            {
                false
            }
            // All links of a copy have the same latency, so its end cannot overtake its request.
            Phase::Sent if stops_copy => false,
            // A job begins with an answer, which is a moment itself.
            Phase::Start if self.kind.state == State::Idle => {
                search::is_of_clock(row.act) || row.target != Target::Client
            }
            Phase::Start if self.delay.is_zero() => {
                search::is_of_clock(row.act) && !habits.real_servers.is_empty()
                    || !habits.uses_shop && row.act != Act::LateWrite
                    || row.target != Target::Client
            }
            Phase::Start => {
                stops_copy || search::is_of_clock(row.act) && self.delay == habits.writes_after
            }
            Phase::Done => stops_copy && !habits.uses_shop,
            // A program can look at its clock or its memory between an answer and the next request.
            Phase::BeforeSending if row.act == Act::Pause => true,
            _ => self.for_search(None).matters_to(row, &habits.facts),
        }
    }

    /// Returns the moment as the table's rows take it. `server` is the copy's own.
    pub fn for_search(&self, server: Option<String>) -> search::Moment {
        let Kind { phase, state, request, is_queued, .. } = &self.kind;
        // To the search, `Start` is the start of a client.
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
        }
    }
}
