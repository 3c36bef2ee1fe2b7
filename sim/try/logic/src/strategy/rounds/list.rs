//! Lists the rounds for some faults.
//! The cheap rounds that find the most come first, and each crash costs a start.
//!
//! Take a job with the steps `SET lock NX`, `GET stock`, `SET stock` and `DEL lock`. It gets a
//! pause before each step, first before `SET stock`. It gets a crash after each of the two `SET`s.
//!
//! The list leaves out the middle of a loop, and the reads of data that no other copy uses.

use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_product::{Act, Row, Target};
use fencepost_search::table::{
    self, ALL_LIMITS, CUT, EVERYDAY, LATE_WRITE, NO_ANSWER, PAUSE, SERVER_AHEAD, SERVER_DOWN,
    SIGTERM,
};
use fencepost_search::{Limits, Phase, Sum};

use crate::lease::{Expiry, LONGEST_LEASE};
use crate::plan::{JobKind, JobStep, Named, Order, Role, Round, Workload, is_outage};
use crate::settings::Servers;

/// Of a statement in a loop, a fault meets so many at its beginning, and the last one.
const FIRST_OF_LOOP: usize = 2;
/// A job that waits has up to so many kinds of requests that a job without a rival lacks.
const STEPS_OF_WAIT: usize = 3;
/// A worker that draws its items misses a given one in so many laps with a chance below 2 %.
const LAPS: u32 = 4;
/// A rough factor for "much more often".
const MUCH_MORE: usize = 4;
/// Clients of HTTP and of databases mostly give up within this time.
pub const TIMEOUTS: Duration = Duration::from_secs(60);

/// The faults that the rounds shall try.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Wanted {
    /// Each has its size. A fault without one lasts until a rival has worked.
    pub rows: Vec<(Row, Option<Duration>)>,
    /// The sizes of the faults that also come together.
    pub sum: Sum,
    /// See [`Round::split_vote`].
    pub split_vote: Duration,
    /// See [`Round::may_leave_lock`].
    pub may_leave_lock: bool,
}

impl Wanted {
    /// Whether rounds can make the fault of a row, wherever the lock is.
    pub fn can_have(row: &Row) -> bool {
        let is_of_copy =
            matches!(row.target, Target::Client | Target::Rivals) && row.settings.is_empty();
        is_of_copy && table::ROWS.contains(row)
            || [SERVER_AHEAD.name, SERVER_DOWN.name].contains(&row.name)
    }

    /// Returns these rows within the limits, and no larger than `most`.
    pub fn within(
        rows: impl Iterator<Item = Row>,
        limits: &Limits,
        most: Option<Duration>,
    ) -> Self {
        let size = |name: &str| limits.of(name).into_iter().chain(most).min();
        let sized = |row: Row| {
            (row, size(if row.act == Act::LateWrite { LATE_WRITE.name } else { row.name }))
        };
        let size_in_sum = |row: Row| {
            let is_in_sum =
                limits.of(row.name).is_some() && !limits.never.contains(ALL_LIMITS.name);
            if is_in_sum { size(row.name).unwrap_or_default() } else { Duration::ZERO }
        };
        Self {
            rows: rows.map(sized).filter(|(_, size)| *size != Some(Duration::ZERO)).collect(),
            sum: Sum {
                pause: size_in_sum(PAUSE),
                late: size_in_sum(LATE_WRITE),
                cut: size_in_sum(CUT),
                clock: size_in_sum(SERVER_AHEAD),
            },
            split_vote: limits.of(CUT.name).map_or(EVERYDAY, |it| it.min(EVERYDAY)),
            may_leave_lock: false,
        }
    }

    /// Returns a deploy that the user has not asked for. A program need not handle SIGTERM, but a handler must lose no data.
    pub fn deploy() -> Self {
        Self { rows: vec![(SIGTERM, None)], may_leave_lock: true, ..Self::default() }
    }

    /// Returns those of the named faults that hit a copy and are no case.
    pub fn of_named(all: &[Named]) -> Self {
        let row = |named: &Named| match named {
            Named::Pause => Some((PAUSE, None)),
            Named::LateWrite => Some((LATE_WRITE, None)),

            Named::Partition => Some((CUT, None)),
            Named::Delay => Some((Row { act: Act::SlowMessage, ..CUT }, Some(EVERYDAY))),

            _ => None,
        };
        Self { rows: all.iter().filter_map(row).collect(), ..Self::default() }
    }

    /// Returns the fault of a round, for all steps.
    pub fn like(round: &Round) -> Self {
        let act = match round.row.act {
            Act::SlowDisk => Act::LateWrite,
            Act::CutFromServers if !round.is_outage() => Act::Cut,
            other => other,
        };
        let pause = if act == Act::Pause && round.is_sum() { round.size } else { round.then.pause };
        Self {
            rows: vec![(Row { act, ..round.row }, Some(round.size))],
            sum: Sum { pause, cut: round.then_cut, ..round.then },
            split_vote: round.split_vote,
            may_leave_lock: round.may_leave_lock,
        }
    }

    pub fn rounds(&self, workload: &Workload, servers: &Servers) -> Vec<Round> {
        let mut all: Vec<Round> = Vec::new();
        for (place, kind) in workload.kinds.iter().enumerate() {
            let list = List { wanted: self, workload, servers, place, kind };
            let mut own = Vec::from_iter(
                self.rows.iter().flat_map(|&(row, size)| list.of_row(row, size)).chain(list.sums()),
            );
            // A rare kind, such as the first job on an item, gets few chances.
            // Its other steps have had their rounds.
            if is_rare(place, workload) {
                own.retain(|it| {
                    workload.kinds[..place].iter().all(|kind| kind.place_of(&it.step).is_none())
                });
            }
            all.extend(if kind.rivals.is_empty() {
                own.into_iter()
                    .filter_map(|it| if it.is_alone { Some(it) } else { it.alone() })
                    .collect()
            } else {
                own
            });
        }
        all.order_by_key(|it| (Priority::of(it, workload), it.is_sum()));
        all
    }
}

/// The order of the rounds. A job of a large application has many reads and cache writes, and
/// the faults at these find the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    /// A delay before a lock, a write or a commit shows most races.
    Race,
    /// A reset at a request for a lock or at its release leaves that lock behind.
    LockLeft,
    OtherDelay,
    OtherFault,
    /// It costs the start of a copy.
    Crash,
    /// It needs the rest of the stock.
    LastPiece,
}

impl Priority {
    fn of(round: &Round, workload: &Workload) -> Self {
        let kind = &workload.kinds[round.kind];
        let role = kind.place_of(&round.step).map(|it| kind.steps[it].role).unwrap_or_default();
        let is_minor = matches!(role, Role::Read | Role::SideWrite | Role::Release);
        let is_at_lock = role == Role::Take || role == Role::Release || round.hits_waiter.is_some();
        match round {
            _ if round.is_last_piece => Self::LastPiece,
            _ if round.ends_copy() => Self::Crash,
            _ if round.is_early => Self::OtherDelay,
            _ if round.is_delay() && is_minor && round.order != Order::Abreast => Self::OtherDelay,
            _ if round.is_delay() => Self::Race,
            _ if round.is_outage() && round.phase == Phase::BeforeSending => Self::Race,
            _ if round.row.act == Act::Reset && is_at_lock => Self::LockLeft,
            _ => Self::OtherFault,
        }
    }
}

/// Whether another kind of job has the same writes, or fewer, and comes much more often.
pub fn is_rare(place: usize, workload: &Workload) -> bool {
    let kind = &workload.kinds[place];
    workload.kinds[..place].iter().any(|usual| {
        usual.writes.is_subset(&kind.writes) && usual.count() > MUCH_MORE * kind.count()
    })
}

/// Whether a kind of job only leaves out steps of another one that comes much more often.
/// A worker's last job does that, if it takes a token with its read and finds no stock.
pub fn is_rare_part(place: usize, workload: &Workload) -> bool {
    let kind = &workload.kinds[place];
    workload.kinds[..place].iter().any(|usual| {
        usual.fleet == kind.fleet
            && usual.count() > MUCH_MORE * kind.count()
            && kind.steps.iter().all(|it| usual.place_of(&it.id).is_some())
    })
}

/// The rounds of one kind of job.
pub(super) struct List<'l> {
    pub wanted: &'l Wanted,
    pub workload: &'l Workload,
    pub servers: &'l Servers,
    place: usize,
    pub kind: &'l JobKind,
}

impl<'l> List<'l> {
    fn of_row(&self, row: Row, size: Option<Duration>) -> Vec<Round> {
        // A watchdog runs on during these faults, so a rival may never get the lock.
        let reach = self
            .workload
            .shortest_ttl
            .map_or(TIMEOUTS, |it| Expiry::After(it).until_taken().clamp(TIMEOUTS, LONGEST_LEASE))
            .max(self.time_to_same_item());
        let before = |steps: Vec<&JobStep>, size| self.at(row, size, Phase::BeforeSending, steps);
        let first_use =
            self.steps(|it| matches!(it.role, Role::Read | Role::Write)).into_iter().take(1);
        match row.act {
            _ if row == SIGTERM => {
                // No signal comes between the requests of one pipeline.
                let mut steps = self.steps(|_| true);
                steps.dedup_by_key(|it| (it.offset, &it.server));
                let may_leave_lock = self.wanted.may_leave_lock;
                // A handler can also release a lock that its copy only waits for. The holder then
                // has all its work ahead, in which a new copy can start.
                let at_waiter = |it| Round { hits_waiter: Some(0), phase: Phase::Coming, ..it };
                let waiter = before(first_use.collect(), Duration::ZERO).into_iter().map(at_waiter);
                let rounds = before(steps, Duration::ZERO).into_iter().chain(waiter);
                rounds.map(|it| Round { may_leave_lock, ..it }).collect()
            }
            _ if row == NO_ANSWER => before(self.calls(), Duration::ZERO),
            _ if row.name == SERVER_DOWN.name => self.server_down(row),
            _ if is_outage(&row) => self.outages(row, size),
            Act::Pause => self.pauses(row, size.unwrap_or(LONGEST_LEASE)),
            Act::LateWrite if !row.then.is_empty() => {
                before(self.steps(|it| it.commits_data), size.unwrap_or(EVERYDAY))
            }
            Act::LateWrite => self.late_writes(row, size.unwrap_or(reach)),
            Act::Cut if size.is_none() => {
                [self.cuts(row, reach), self.comebacks(row, reach)].concat()
            }
            Act::Cut => self.cuts(row, size.unwrap_or(reach)),
            Act::Reset => self.resets(row),
            Act::Kill | Act::PowerLoss => self.crashes(row),
            Act::SlowMessage => {
                before(self.steps(|_| true).into_iter().take(1).collect(), size.unwrap_or(EVERYDAY))
            }
            // A step of the servers' clock hits all of them already.
            Act::ClockAhead | Act::ClockBehind if row.target != Target::AllServers => {
                before(first_use.collect(), size.unwrap_or(reach))
            }
            _ => Vec::new(),
        }
    }

    /// A refused worker goes on to other items. Returns the time within which it mostly comes back.
    fn time_to_same_item(&self) -> Duration {
        if self.kind.is_finite {
            return Duration::ZERO;
        }
        let turn = self.workload.fleets[self.kind.fleet].period + self.kind.length;
        let other_items = self.kind.done.len().saturating_sub(1) as u32;
        turn.saturating_mul(LAPS * other_items).min(LONGEST_LEASE)
    }

    /// Returns the steps that matter and pass a test.
    pub(super) fn steps(&self, test: impl Fn(&JobStep) -> bool) -> Vec<&'l JobStep> {
        let is_kept_in_loop = |step: &JobStep| {
            let is_among_first = step.id.nth < FIRST_OF_LOOP;
            let is_plain_commit = step.commits_data && step.role == Role::Other;
            is_among_first || self.is_last(step) || is_plain_commit
        };
        self.kind
            .steps
            .iter()
            .filter(|it| it.matters() && is_kept_in_loop(it) && test(it))
            .collect()
    }

    /// Whether the job sends no further request of this shape.
    fn is_last(&self, step: &JobStep) -> bool {
        self.kind.steps.iter().all(|it| it.id.shape != step.id.shape || it.id.nth <= step.id.nth)
    }

    /// Whether the job acts here on what it has read.
    /// The other writes of a transaction show only with its commit.
    pub(super) fn is_decisive(&self, step: &JobStep) -> bool {
        step.commits_data
            || self.kind.first_writes().iter().any(|it| self.kind.steps[*it].id == step.id)
    }

    /// Whether a server keeps something of this step when the connection breaks afterwards, or a
    /// lock begins.
    fn is_lasting(&self, step: &JobStep) -> bool {
        step.commits || matches!(step.role, Role::Take | Role::Release | Role::Renewal)
    }

    pub(super) fn at(
        &self,
        row: Row,
        size: Duration,
        phase: Phase,
        steps: Vec<&JobStep>,
    ) -> Vec<Round> {
        steps.into_iter().map(|it| Round::new(row, size, phase, self.place, &it.id)).collect()
    }

    pub(super) fn in_middle(&self, row: Row, size: Duration) -> Round {
        Round::new(row, size, Phase::BeforeSending, self.place, &self.kind.middle().id)
    }

    pub(super) fn after_grant(&self, row: Row, size: Duration) -> Option<Round> {
        self.at(row, size, Phase::BeforeSending, Vec::from_iter(self.kind.after_grant())).pop()
    }

    /// A job that is cut off from its lock comes back while its rival works, and after further jobs.
    fn comebacks(&self, row: Row, size: Duration) -> Vec<Round> {
        let act = if self.has_other_server() { Act::CutFromServers } else { row.act };
        let Some(cut) = self.after_grant(Row { act, ..row }, size) else { return Vec::new() };
        [Order::RivalReads, Order::RivalGoesOn, Order::RivalReadsLater]
            .map(|order| Round { order, ..cut.clone() })
            .to_vec()
    }

    /// Whether a fault also gets a round in which the rival stops before its write.
    /// A worker that begins with that write would not have begun.
    fn lets_rival_read(&self, size: Duration) -> bool {
        let is_service = self.workload.fleets[self.kind.fleet].is_service;
        size > EVERYDAY && (is_service || self.kind.middle().id != self.kind.steps[0].id)
    }

    fn pauses(&self, row: Row, size: Duration) -> Vec<Round> {
        let before = |steps| self.at(row, size, Phase::BeforeSending, steps);
        let decisive = before(self.steps(|it| self.is_decisive(it)));
        let others = before(self.steps(|it| !self.is_decisive(it) && it.role != Role::Write));
        // The rounds above have the rival at place 0.
        let with_others = (1..self.kind.rivals.len())
            .flat_map(|rival| decisive.iter().map(move |it| Round { rival, ..it.clone() }));
        let abreast = self.abreast(row, size);
        let of_endpoints = self.at_each_endpoint(&decisive);
        let mut all =
            [decisive.clone(), abreast.clone(), with_others.collect(), others, of_endpoints]
                .concat();
        if self.lets_rival_read(size) {
            all.extend(decisive.iter().map(|it| Round { order: Order::RivalReads, ..it.clone() }));
        }
        let sells_out_several_pieces =
            self.kind.sold_out.iter().any(|it| self.kind.count_of(it) > 1);
        if sells_out_several_pieces {
            all.extend(self.at_last_piece(row, size, abreast.last()));
        }
        all
    }

    /// Returns the rounds in which both jobs send each request at the same time.
    fn abreast(&self, row: Row, size: Duration) -> Vec<Round> {
        let fleet = &self.workload.fleets[self.kind.fleet];
        let first = self.steps(|_| !fleet.has_leader).first().copied();
        // Two workers, or two slow requests, can be lined up for one item only at the step that
        // names it.
        let meets_at_item = !fleet.is_service || self.kind.slow_entry().is_some();
        let at_item = self.steps(|it| it.names_item && meets_at_item).first().copied();
        let mut starts = Vec::from_iter(first.into_iter().chain(at_item));
        starts.dedup_by_key(|it| &it.id);
        let all = self.at(row, size.min(EVERYDAY), Phase::BeforeSending, starts);
        all.into_iter().map(|it| Round { order: Order::Abreast, ..it }).collect()
    }

    /// Both jobs check the stock before either takes a piece: without a lock, before it, or after
    /// an early release. Each of these rounds needs a run of its own.
    fn at_last_piece(&self, row: Row, size: Duration, abreast: Option<&Round>) -> Vec<Round> {
        let before_first =
            |steps| self.at(row, size, Phase::BeforeSending, steps).into_iter().next();
        let reads = self.steps(|it| it.role == Role::Read);
        let follows_read = |step: &JobStep| reads.first().is_some_and(|it| it.offset < step.offset);
        let take = before_first(self.steps(|it| it.role == Role::Take && follows_read(it)));
        let commits_work = |it: &JobStep| it.commits_data && it.offset >= self.kind.middle().offset;
        let has_lock = !self.steps(|it| it.role == Role::Take).is_empty();
        let main = match abreast {
            _ if size > EVERYDAY => Some(self.in_middle(row, size)),
            Some(abreast) if !has_lock => Some(abreast.clone()),
            _ => before_first(self.steps(commits_work)),
        };
        // An order of two articles can lose its last piece to an order that begins with another one.
        let is_service = self.workload.fleets[self.kind.fleet].is_service;
        let other = self
            .kind
            .rivals
            .iter()
            .position(|it| it.has_other_item)
            .filter(|it| is_service && *it > 0);
        let rivals = [0].into_iter().chain(other);
        let all = take.iter().chain(&main);
        all.flat_map(|it| {
            rivals.clone().map(|rival| Round { is_last_piece: true, rival, ..it.clone() })
        })
        .collect()
    }

    fn late_writes(&self, row: Row, size: Duration) -> Vec<Round> {
        let mut all =
            self.at(row, size, Phase::BeforeSending, self.steps(|it| self.is_decisive(it)));
        if self.lets_rival_read(size) {
            all.push(Round { order: Order::RivalReads, ..self.in_middle(row, size) });
        }
        // A statement that commits by itself can also be slow inside its server.
        let inside = self.steps(|it| {
            it.commits_data && it.role == Role::Write && self.servers.real.contains(&it.server)
        });
        let slow_disk = Row { act: Act::SlowDisk, ..row };
        all.extend(self.at(slow_disk, size.min(EVERYDAY), Phase::BeforeSending, inside));
        all
    }

    /// A cut delays a request or its answer, and a time-out may then fire.
    fn cuts(&self, row: Row, size: Duration) -> Vec<Round> {
        let steps = || self.steps(|it| self.is_lasting(it) && self.is_last(it) && !it.is_of_shop);
        let mut all =
            [Phase::Sent, Phase::Coming].map(|phase| self.at(row, size, phase, steps())).concat();
        all.extend(self.at_waiter(row, size, &[Phase::Sent]));
        if self.lets_rival_read(size) {
            all.push(Round { order: Order::RivalReads, ..self.in_middle(row, size) });
        }
        all.extend(
            self.has_other_server()
                .then(|| self.in_middle(Row { act: Act::CutFromServers, ..row }, size)),
        );
        all
    }

    /// A request without a lasting effect may as well be lost as its answer.
    fn resets(&self, row: Row) -> Vec<Round> {
        // The release comes first.
        // After an earlier reset, a release that fails in the client would look skipped.
        let mut steps = self.steps(|it| !it.is_of_shop);
        steps.order_by_key(|it| it.role != Role::Release);
        let requests = self.at(row, Duration::ZERO, Phase::Sent, steps);
        let answers = self.at(
            row,
            Duration::ZERO,
            Phase::Coming,
            self.steps(|it| self.is_lasting(it) && !it.is_of_shop),
        );
        let of_endpoints =
            self.at_each_endpoint(&Vec::from_iter(requests.iter().filter_map(Round::alone)));
        // The lock of a session ends with its connection, while a slow holder still writes to
        // another server.
        let then = Sum { clock: Duration::ZERO, cut: Duration::ZERO, ..self.wanted.sum };
        let of_lock =
            self.has_other_server().then(|| Round { then, ..self.in_middle(row, Duration::ZERO) });
        [
            self.at_waiter(row, Duration::ZERO, &[Phase::Sent, Phase::Coming]),
            self.at_waiters_for_other_items(row),
            Vec::from_iter(self.reset_of_one_connection(row)),
            requests,
            answers,
            Vec::from_iter(of_lock),
            of_endpoints,
        ]
        .concat()
    }

    /// Endpoints that send the same requests can still send them in another order, or handle an error differently.
    fn at_each_endpoint(&self, rounds: &[Round]) -> Vec<Round> {
        let count = self.kind.endpoints.len();
        let at = |place| rounds.iter().map(move |it| Round { endpoint: Some(place), ..it.clone() });
        (0..count).filter(|_| count > 1).flat_map(at).collect()
    }

    /// A reset of all connections also breaks the requests with which the job handles its error.
    fn reset_of_one_connection(&self, row: Row) -> Option<Round> {
        let is_read =
            |it: &JobStep| it.role == Role::Read && it.offset <= self.kind.middle().offset;
        let reads = self.steps(|it| is_read(it) && it.has_other_connection && !it.is_of_shop);
        let last = self.at(row, Duration::ZERO, Phase::Coming, reads).pop()?;
        Some(Round { spares_connections: true, ..last })
    }

    /// A leader may have its lock on a server that none of its jobs asks.
    fn has_other_server(&self) -> bool {
        self.workload.fleets[self.kind.fleet].has_leader
            || self.kind.steps.iter().any(|it| it.server != self.kind.middle().server)
    }

    /// Such a job may share only one lock with the holder.
    /// If it gets past that one, no other stops it.
    fn at_waiters_for_other_items(&self, row: Row) -> Vec<Round> {
        let rivals = (1..self.kind.rivals.len()).filter(|it| self.kind.rivals[*it].has_other_item);
        let round = |rival, phase| Round {
            rival,
            hits_waiter: Some(0),
            phase,
            ..self.in_middle(row, Duration::ZERO)
        };
        rivals.flat_map(|it| [round(it, Phase::Sent), round(it, Phase::Coming)]).collect()
    }

    /// Returns the rounds whose fault hits the rival, while the job stops in the middle.
    fn at_waiter(&self, row: Row, size: Duration, phases: &[Phase]) -> Vec<Round> {
        let last_lock = self.steps(|it| it.id.nth == 0).iter().rposition(|it| {
            matches!(it.role, Role::Take | Role::Renewal) && it.offset <= self.kind.middle().offset
        });
        let count = last_lock.map_or(1, |place| place + 1 + STEPS_OF_WAIT);
        let round =
            |(step, phase)| Round { hits_waiter: Some(step), phase, ..self.in_middle(row, size) };
        (0..count)
            .flat_map(|step| phases.iter().map(move |phase| (step, *phase)))
            .map(round)
            .collect()
    }

    /// A crash leaves the same behind anywhere between two lasting steps.
    fn crashes(&self, row: Row) -> Vec<Round> {
        let mut steps =
            self.steps(|it| self.is_lasting(it) && (it.commits_data || self.is_last(it)));
        steps.pop();
        // The late write of a crashed copy leaves the same as a crash after that write.
        let has_late_write = self.wanted.rows.iter().any(|(row, _)| !row.then.is_empty());
        steps.pop_if(|it| it.commits_data && has_late_write);
        let mut all = self.at(row, Duration::ZERO, Phase::Coming, steps);
        if all.is_empty() || row.act == Act::PowerLoss {
            let commits = self.steps(|it| it.commits_data);
            all.extend(self.at(row, Duration::ZERO, Phase::BeforeSending, commits).pop());
        }
        // A script can put a refused job into a queue.
        if self.kind.steps.iter().any(|it| it.role == Role::Take && it.is_opaque) {
            all.extend(self.at_waiter(row, Duration::ZERO, &[Phase::Coming]).into_iter().take(1));
        }
        all
    }

    /// The server stays down through the probe, so each step of a job meets it.
    /// It dies before the lock, and under it.
    fn server_down(&self, row: Row) -> Vec<Round> {
        if self.workload.server_to_stop(row.target, &self.servers.facts.servers).is_none() {
            return Vec::new();
        }
        let before_first = |role| {
            self.at(row, Duration::ZERO, Phase::BeforeSending, self.steps(|it| it.role == role))
                .into_iter()
                .next()
        };
        let split = before_first(Role::Release)
            .map(|it| Round { split_vote: self.wanted.split_vote, ..it });
        [before_first(Role::Take), Some(self.in_middle(row, Duration::ZERO)), split]
            .into_iter()
            .flatten()
            .collect()
    }

    /// Returns the first call to each server after each request for a lock, and each call that
    /// writes. The lock's own requests are none.
    fn calls(&self) -> Vec<&'l JobStep> {
        let mut all = Vec::from_iter(
            self.kind.steps.iter().filter(|it| !it.is_of_shop && it.id.nth < FIRST_OF_LOOP),
        );
        all.dedup_by(|next, first| {
            next.server == first.server && first.role.max(next.role) <= Role::Read
        });
        let first_lock = all.iter().position(|it| it.role == Role::Take).unwrap_or_default();
        all.split_off(first_lock)
            .into_iter()
            .filter(|it| !matches!(it.role, Role::Take | Role::Release | Role::Renewal))
            .collect()
    }

    fn sums(&self) -> Vec<Round> {
        let Sum { pause, late, cut, clock } = self.wanted.sum;
        let then = Sum { late, clock, ..Sum::default() };
        let is_sum = [pause, late, cut, clock].iter().filter(|it| !it.is_zero()).count() > 1;
        if !is_sum {
            return Vec::new();
        }
        let all =
            self.at(PAUSE, pause, Phase::BeforeSending, self.steps(|it| self.is_decisive(it)));
        all.into_iter().map(|it| Round { then, then_cut: cut, ..it }).collect()
    }
}
