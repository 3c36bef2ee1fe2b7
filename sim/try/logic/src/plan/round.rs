//! One fault at one step of a job, while a rival works on the same data.
//!
//! An example is "a pause of 1 s before `SET stock`, until the rival has finished". A round names
//! no copy, no item and no time of the run. The scheduler picks these.

use std::sync::Arc;
use std::time::Duration;

use fencepost_product::{Act, Group, Row, Target, Then};
use fencepost_search::table::{NO_ANSWER, PAUSE, SERVER_DOWN, SIGTERM};
use fencepost_search::{Phase, Sum};
use serde::{Deserialize, Serialize};

use super::attempt::Attempt;
use super::moment::Moment;
use super::workload::{JobKind, StepId, Workload};
use crate::format::{self, is_default};
use crate::time::size_in_words;

/// The rounds of one run. Without any, the run does the jobs one after the other.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Rounds {
    pub list: Vec<Round>,
    /// The run plays only so many rounds. Until then, it is the same as without this limit.
    #[serde(skip_serializing_if = "is_default")]
    pub most: Option<usize>,
    /// Once the copies have sent so many requests and the faults are over, no further job begins.
    #[serde(skip_serializing_if = "is_default")]
    pub most_requests: Option<usize>,
    /// A job that has begun waits for the other one for at most this long.
    /// It is within the user's limit for a pause.
    #[serde(with = "format::time")]
    pub longest_stop: Duration,
    /// Whether that limit also holds for a worker between two jobs.
    #[serde(skip_serializing_if = "is_default")]
    pub keeps_schedule: bool,
    /// Whether a probe may send a request once more although the load has had its answer.
    #[serde(skip_serializing_if = "is_default")]
    pub repeats_requests: bool,
    /// See [`RoundsRecord::refuses_repeats`](crate::log::RoundsRecord::refuses_repeats).
    #[serde(skip_serializing_if = "is_default")]
    pub refuses_repeats: bool,
    /// The run holds the same jobs back, and makes no fault. It shows whether that alone does harm.
    #[serde(skip)]
    pub is_control: bool,
    /// A probe gives up after a minute, unless its round is the first.
    /// The search then plays that round alone.
    #[serde(skip)]
    pub is_hasty: bool,
    /// A saved plan measures this again.
    #[serde(skip)]
    pub workload: Arc<Workload>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Round {
    #[serde(with = "format::row", rename = "fault")]
    pub row: Row,
    #[serde(default, skip_serializing_if = "is_default", with = "format::time")]
    pub size: Duration,
    #[serde(with = "format::PhaseName", rename = "at")]
    pub phase: Phase,
    pub step: StepId,
    /// The place of the job's kind in the workload, and that of the rival among the rivals of this
    /// kind.
    #[serde(default, skip_serializing_if = "is_default", rename = "job")]
    pub kind: usize,
    #[serde(default, skip_serializing_if = "is_default")]
    pub rival: usize,
    #[serde(default, skip_serializing_if = "is_default")]
    pub order: Order,
    /// The place of the step before which the rival waits in [`Order::RivalReads`].
    /// `None` for the middle of its job.
    #[serde(default, skip_serializing_if = "is_default")]
    pub rival_step: Option<usize>,
    /// The job stops at `step`, and the fault hits its rival after so many different requests.
    #[serde(default, skip_serializing_if = "is_default")]
    pub hits_waiter: Option<usize>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_last_piece: bool,
    /// Whether the job of a service gets its fault without a rival.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_alone: bool,
    /// The place of the job's endpoint among those of its kind. `None` for any.
    #[serde(default, skip_serializing_if = "is_default")]
    pub endpoint: Option<usize>,
    /// Whether a reset leaves the job its other connections to that server.
    #[serde(default, skip_serializing_if = "is_default")]
    pub spares_connections: bool,
    /// The faults that follow the first one, before the job sends its request.
    #[serde(default, skip_serializing_if = "is_default", with = "format::SumKeys")]
    pub then: Sum,
    #[serde(default, skip_serializing_if = "is_default", with = "format::time")]
    pub then_cut: Duration,
    /// See [`Attempt::split_vote`].
    #[serde(default, skip_serializing_if = "is_default", with = "format::time")]
    pub split_vote: Duration,
    /// Whether a copy may leave its lock to the lease after SIGTERM, as it does in a crash.
    #[serde(default, skip_serializing_if = "is_default")]
    pub may_leave_lock: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    pub prelude: Prelude,
    /// Whether the job begins just after a rival's write, and the outage just after the job's read.
    /// In [`Order::RivalReads`], the job then writes as soon as its rival has read.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_early: bool,
}

/// What an outage has done by the time at which the job begins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Prelude {
    #[default]
    None,
    /// The replicas are behind. The master dies at the step.
    Lag,
    /// A replica has just become a master, and no client knows that.
    Promotion,
    /// The job's copy is still with the old master, and its rivals find the new one.
    TwoMasters,
    /// The job's copy reaches a majority of independent servers, and its rivals reach the others.
    TwoSides,
    /// The job can get only a bare majority. The other servers are back at the step.
    MinorityDown,
}

/// Whether a row hits the servers. `server-down` is apart, since no server takes over or comes back.
pub fn is_outage(row: &Row) -> bool {
    let hits_copy = matches!(row.target, Target::Client | Target::Waiter | Target::Rivals);
    row.group == Group::Outages
        && !hits_copy
        && row.name != SERVER_DOWN.name
        && row.settings.is_empty()
}

/// How far the rival gets before the job goes on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Order {
    #[default]
    RivalFinishes,
    /// The rival reads, and writes only after the job. A token on the writes alone fails only then.
    RivalReads,
    /// The rival does several jobs, so that the lock changes hands again.
    RivalGoesOn,
    /// The same, and the job goes on after the read of the last one, which still has the lock.
    RivalReadsLater,
    /// Both send each request at the same time. A lock that is taken in two steps fails only then.
    Abreast,
}

impl Rounds {
    /// Says what the last round does. Any copy can meet its fault.
    pub fn comment(&self) -> String {
        let last = self.list.last().filter(|_| self.most.is_none());
        let any_copy = 1;
        let size = |it: &Round| if it.is_outage() { Duration::ZERO } else { it.size };
        let sentence =
            last.map(|it| it.sentence(any_copy, size(it), &it.step.request)).unwrap_or_default();
        sentence.replace("Copy 1", "A copy").replace("copy 1", "a copy")
    }
}

impl Round {
    pub fn new(row: Row, size: Duration, phase: Phase, kind: usize, step: &StepId) -> Self {
        Self {
            row,
            size,
            phase,
            kind,
            step: step.clone(),
            rival: 0,
            order: Order::default(),
            rival_step: None,
            hits_waiter: None,
            is_last_piece: false,
            is_alone: false,
            endpoint: None,
            spares_connections: false,
            then: Sum::default(),
            then_cut: Duration::ZERO,
            split_vote: Duration::ZERO,
            may_leave_lock: false,
            prelude: Prelude::None,
            is_early: false,
        }
    }

    /// Returns the step before which the rival waits for the job, if it does.
    pub fn rival_stop<'k>(&self, kind: &'k JobKind) -> Option<&'k StepId> {
        let step = self.rival_step.and_then(|it| kind.steps.get(it));
        matches!(self.order, Order::RivalReads | Order::RivalReadsLater)
            .then(|| &step.unwrap_or_else(|| kind.middle()).id)
    }

    /// Returns how many jobs the rivals begin during the fault.
    pub const fn jobs_of_rivals(&self) -> usize {
        match self.order {
            // The one that takes the lock over, and two more.
            Order::RivalGoesOn | Order::RivalReadsLater => 3,
            _ => 1,
        }
    }

    /// Whether the fault does this to the job's copy, and not to a server.
    pub fn hits_copy_with(&self, act: Act) -> bool {
        self.row.act == act && !self.keeps_server_down() && !self.is_outage()
    }

    /// Whether the job and an order of another item want the same last piece.
    pub const fn is_for_shared_piece(&self) -> bool {
        self.is_last_piece && self.rival > 0
    }

    pub fn is_outage(&self) -> bool {
        is_outage(&self.row)
    }

    /// Whether the servers are down for less time than the job waits.
    pub fn is_quick_restart(&self, longest_stop: Duration) -> bool {
        let restarts = matches!(self.row.act, Act::Kill | Act::PowerLoss) && !self.size.is_zero();
        self.is_outage()
            && restarts
            && self.size < longest_stop
            && self.phase == Phase::BeforeSending
    }

    /// Whether both jobs wait from the order for a failover until the Sentinels name the new master.
    pub fn awaits_failover(&self) -> bool {
        self.row.act == Act::Failover && self.prelude == Prelude::TwoMasters
    }

    pub fn kills_master(&self) -> bool {
        self.is_outage() && (self.size.is_zero() || self.row.act == Act::Lag)
    }

    pub fn keeps_server_down(&self) -> bool {
        self.row.name == SERVER_DOWN.name
    }

    pub fn ends_copy(&self) -> bool {
        self.hits_copy_with(Act::Kill)
            || self.hits_copy_with(Act::PowerLoss)
            || self.row.then.contains(&Then::ClientKilled)
            || self.row == SIGTERM
    }

    /// Whether the fault only takes time, so that it shows nothing unless the rival comes
    /// meanwhile.
    pub fn is_delay(&self) -> bool {
        matches!(self.row.act, Act::Pause | Act::LateWrite | Act::SlowDisk) && !self.ends_copy()
    }

    /// Returns the round without a rival, if its fault can also break a job off by itself.
    pub fn alone(&self) -> Option<Self> {
        let needs_rival = self.is_delay() || self.hits_waiter.is_some() || self.is_outage();
        (!needs_rival && !self.is_alone).then(|| Self { is_alone: true, ..self.clone() })
    }

    /// Returns a round that only probes the same jobs. Unlike a control, a plan can save it.
    pub fn without_fault(&self) -> Self {
        let empty = Self::new(PAUSE, Duration::ZERO, Phase::BeforeSending, self.kind, &self.step);
        Self { is_alone: self.is_alone, ..empty }
    }

    pub fn has_fault(&self) -> bool {
        *self != self.without_fault()
    }

    pub fn is_sum(&self) -> bool {
        self.then != Sum::default() || !self.then_cut.is_zero()
    }

    /// Returns the fault as the summary of a search counts it.
    /// `request` is the one that it has hit.
    pub fn attempt(&self, request: &str) -> Attempt {
        let mut moment = Moment::default();
        request.clone_into(&mut moment.kind.request.name);
        Attempt {
            slow: self.then,
            cut: self.then_cut,
            split_vote: self.split_vote,
            ..Attempt::new(&self.row, Some(self.size), &moment)
        }
    }

    /// Says what has happened to the copy with this number, and at which request.
    pub fn sentence(&self, copy: usize, size: Duration, request: &str) -> String {
        let place = match self.phase {
            Phase::Sent => format!("while `{request}` was on its way"),
            Phase::Coming => format!("between `{request}` and its answer"),
            _ => format!("before `{request}`"),
        };
        let fault = match self.row {
            _ if !self.has_fault() => format!("Copy {copy} did its job without any fault."),
            _ if self.is_outage() => self.outage_in_words(copy, size, &place),
            _ if self.order == Order::Abreast => {
                format!("Copy {copy} sent each request at the same time as another copy.")
            }
            _ if self.resets_one_connection() => {
                format!("One connection of copy {copy} was reset {place}.")
            }
            row if row == SIGTERM => format!("Copy {copy} got SIGTERM {place}."),
            row if row == NO_ANSWER => format!("Copy {copy} got no answer to `{request}`."),
            Row { act: Act::SlowMessage, .. } => {
                format!("Each message of copy {copy} took {} longer.", size_in_words(self.size))
            }
            _ => {
                let was_slow = true;
                self.attempt(request).sentence(copy, size, &place, was_slow)
            }
        };
        match (self.hits_waiter, self.is_last_piece) {
            (Some(_), _) => fault + " Another copy was in the middle of its work.",
            (_, true) => fault + " Only one item was left.",
            _ => fault,
        }
    }

    fn outage_in_words(&self, copy: usize, waited: Duration, place: &str) -> String {
        let name = self.row.in_words;
        let moment = if self.is_early { "just after its read" } else { place };
        let at_step = self.attempt("").sentence(copy, self.size, moment, false);
        let (outage, place) = match self.prelude {
            Prelude::None if self.is_early => (at_step, place),
            Prelude::None | Prelude::Lag => (at_step, "there"),
            Prelude::MinorityDown => (
                format!(
                    "Only a bare majority of the servers was up when copy {copy} asked for its lock. {at_step}"
                ),
                if self.is_early { place } else { "there" },
            ),
            Prelude::Promotion => {
                (format!("Copy {copy} began a job in the middle of {name}."), place)
            }
            Prelude::TwoMasters => (
                format!(
                    "Copy {copy} met {name}. Its rival connected anew while there were two masters."
                ),
                place,
            ),
            Prelude::TwoSides => (
                format!(
                    "A partition left copy {copy} with a majority of the servers, and its rival with the others."
                ),
                place,
            ),
        };
        match waited.is_zero() {
            true => outage,
            false => format!("{outage} Copy {copy} waited {place} for {}.", size_in_words(waited)),
        }
    }

    /// Whether a job loses only the connection of its request. A waiter can then go on to the data,
    /// and a holder can release its lock, also on the same server.
    pub fn resets_one_connection(&self) -> bool {
        let is_at_answer = self.row.act == Act::Reset && self.phase == Phase::Coming;
        is_at_answer && (self.hits_waiter.is_some() || self.spares_connections)
    }
}
