//! What a run without faults shows of a program: its moments and its times.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fencepost_models::note::Note;
use fencepost_product::{Act, Need, Row, Target};
use fencepost_search::table::EVERYDAY;
use fencepost_search::{self as search, Facts, Phase, State};

use super::writes::Writes;
use crate::check::parts::facts;
use crate::judge::{self, HoldEnd};
use crate::trial::beliefs::Beliefs;
use crate::trial::bounds::{Expiry, LONGEST_LEASE};
use crate::trial::moments::POINTS;
use crate::trial::servers::statement::Purpose;
use crate::trial::steps::{Kind, Request, Step};
use crate::trial::supervised::{TICK, at_tick};
use crate::trial::{End, Trial};
use crate::world::SimTime;

/// A library loads its scripts in the first hold. So a fault waits for this grant if it can.
const WARM: u32 = 2;

/// Two times count as the same if they differ by less than a tenth and this time.
const ALIKE: Duration = Duration::from_millis(20);

/// A copy that places so many orders in its only hold is a leader.
pub const ORDERS_OF_LEADER: usize = 3;

/// A lock is stuck only after this time, because a copy may wait for long after an error.
pub const LEAST_STUCK: Duration = Duration::from_secs(60);

/// The steps at which one fault can begin. Any copy and any hold can have them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    pub kind: Kind,
    follows_timer: bool,
    /// Whether the step is the answer to a release.
    pub is_after_release: bool,
    /// Whether a copy has this step only as it starts.
    is_of_start: bool,
    /// The number of such steps in the run without faults.
    pub count: usize,
    /// The least values that a step must have.
    is_next: bool,
    grants: u32,
    writes: u32,
    held_for: Duration,
    silent_for: Duration,
    /// The fault begins this long after the step. Only that can hit the work on a database of the user.
    pub delay: Duration,
}

impl Moment {
    pub fn is_at(&self, step: &Step) -> bool {
        step.kind == self.kind
            && (step.is_next || !self.is_next)
            && step.grants >= self.grants
            && step.writes >= self.writes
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
            || !self.delay.is_zero()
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

#[derive(Debug)]
pub struct Habits {
    pub facts: Facts,
    pub moments: Vec<Moment>,
    pub expiry: Expiry,
    /// The server that has granted the lock.
    pub home: Option<String>,
    /// The longest hold, and the time from a grant until the end of the usual one.
    pub hold: Duration,
    pub writes_after: Duration,
    /// The length of the run, and its grants.
    pub length: Duration,
    pub grants: u32,
    pub uses_shop: bool,
    pub has_unfenced_order: bool,
    pub real_servers: Vec<String>,
    /// `None` unless the data is on a real server whose protocol fencepost reads.
    pub writes: Option<Writes>,
    pub steps_of_grant: usize,
    /// The longest time for which a holder has sent nothing to the servers.
    pub silence: Duration,
    are_grants_seen: bool,
    /// The lease on a real server. fencepost cannot see from when it counts.
    pub real_lease: Option<Duration>,
}

impl Habits {
    pub fn of(calm: &Trial) -> Self {
        let (steps, holds) = (&calm.steps, judge::holds(&calm.outcome.run.history));
        let orders =
            || steps.iter().filter(|it| it.kind.phase == Phase::Sent && it.kind.request.is_order());
        let writes = Writes::of(steps).filter(|_| !calm.has_used_shop);
        let is_role = !calm.settings.infers_jobs
            && holds.iter().all(|it| it.ended_by == HoldEnd::Open)
            || orders().count() >= ORDERS_OF_LEADER && orders().all(|it| it.grants == 1);
        let mut lengths: Vec<Duration> =
            holds.iter().map(|it| it.until.saturating_since(it.from)).collect();
        lengths.sort();
        let usual = lengths.get(lengths.len() / 2).copied().unwrap_or_default();
        let usual = if is_role { usual.min(calm.expiry.enough()) } else { usual };
        let writes_after = at_tick(usual).saturating_sub(2 * TICK);

        let alone_from = alone_from(calm);
        let own: Vec<&Step> = steps
            .iter()
            // A leader resigns only when nothing is left to do.
.take_while(|it| !is_role || it.kind.phase != Phase::Done)
            .filter(|it| !is_role || it.grants <= 1 && it.kind.state != State::Idle)
            .filter(|it| {
                calm.settings.servers.is_empty()
                    || !it.kind.request.opens_connection() && it.at < alone_from
            })
            .collect();
        let mut moments = first_and_last(&recurring(&own, writes.as_ref()), is_role);
        if let Some(writes) = &writes {
            let has_run_out = calm.end == End::AllEnded
                || steps.last().is_some_and(|it| it.grants > writes.grants + 1);
            if has_run_out && writes.grants <= 2 * WARM + u32::from(calm.settings.copies) {
                moments.iter_mut().for_each(|it| it.grants = 0);
            }
            for read in writes.last_reads.iter().filter(|_| has_run_out) {
                let first = moments.iter().find(|it| it.kind == read.kind).cloned();
                moments.extend(first.map(|it| Moment { writes: read.writes, ..it }));
            }
        }
        if calm.home.is_none() && !calm.settings.infers_jobs {
            moments.extend(before_grant(steps, &moments));
            moments.extend(first_writes(&own, &moments));
        }
        let is_data_unseen = writes.is_none()
            || calm.settings.shares_data()
            || steps.iter().any(|it| it.is(Phase::Sent, Purpose::Unknown));
        if let Some(grant) = moments
            .iter()
            .find(|it| it.kind.phase == Phase::Start)
            .cloned()
            .filter(|_| !calm.has_used_shop && is_data_unseen)
        {
            let points = POINTS.map(|tenths| at_tick(usual * tenths / 10).min(writes_after));
            let delays: BTreeSet<Duration> =
                points.into_iter().chain([writes_after]).filter(|it| !it.is_zero()).collect();
            moments.extend(delays.into_iter().rev().map(|delay| Moment { delay, ..grant.clone() }));
        }

        let mut facts = facts(
            &calm.scenario,
            steps
                .iter()
                .any(|it| it.kind.is_renewal && it.kind.phase == Phase::Sent && !it.is_release),
        );
        // A service may connect as it starts. Its wait for the load is no habit.
        let start = steps.partition_point(|it| calm.settings.load.is_some() && it.grants == 0);
        (facts.is_role, facts.round) = (is_role, longest_rest(&steps[start..]));
        facts.has_sessions |= facts.leader_event.is_some();
        facts.stuck_after =
            (calm.expiry.until_taken().min(3 * LONGEST_LEASE) + 2 * facts.round).max(LEAST_STUCK);
        Self {
            are_grants_seen: calm.are_grants_seen && !facts.has(Need::IndependentServers),
            real_lease: None,
            facts,
            moments,
            expiry: calm.expiry,
            home: calm.home.clone(),
            hold: lengths.last().copied().unwrap_or_default(),
            writes_after,
            length: calm.length,
            grants: steps.last().map_or(0, |it| it.grants),
            has_unfenced_order: calm.has_unfenced_order,
            uses_shop: calm.has_used_shop,
            real_servers: calm.settings.servers.iter().map(|it| it.name.clone()).collect(),
            writes,
            silence: steps.iter().map(|it| it.silent_for).max().unwrap_or_default(),
            steps_of_grant: steps.len() / steps.last().map_or(1, |it| it.grants.max(1) as usize),
        }
    }

    /// Adds the lease that a pause has shown on a real server.
    pub fn with_lease(mut self, lease: Duration) -> Self {
        self.facts.lease = Some(lease);
        // Any statement may be a renewal.
        self.facts.has.extend([Need::Lease, Need::Renewal]);
        self.real_lease = Some(lease);
        self
    }

    /// Returns the facts for a fault at a step with a real server. That fault hits no other server.
    pub fn facts_of_real(&self, step: &Step) -> Option<Facts> {
        let name = match &step.kind.request.statement {
            Some((server, _)) => server,
            None if step.kind.request.is_of_shop
                || matches!(step.kind.phase, Phase::Start | Phase::Done) =>
            {
                step.server
                    .as_ref()
                    .filter(|it| self.home.is_none() && self.real_servers.contains(it))?
            }
            None => return None,
        };
        let servers = vec![name.clone()];
        Some(Facts {
            shard: servers.clone(),
            servers,
            watchers: Vec::new(),
            failover_target: None,
            ..self.facts.clone()
        })
    }

    pub const fn locks_on_real_server(&self) -> bool {
        self.home.is_none() && !self.real_servers.is_empty()
    }

    /// Whether a rival may sleep through a whole everyday fault.
    pub fn has_rare_rivals(&self) -> bool {
        self.facts.round > EVERYDAY && !self.facts.is_role
    }

    /// Whether a copy may work on the data at this moment, although it has no lock.
    pub fn is_outside_hold(&self, moment: &Moment) -> bool {
        match self.uses_shop {
            true => moment.kind.state == State::Idle && moment.kind.request.is_of_shop,
            false => moment.is_after_release,
        }
    }

    /// Whether at most one copy believes that it has the lock, and is right.
    pub fn is_in_order(&self, beliefs: &Beliefs) -> bool {
        match beliefs.holders()[..] {
            [] => true,
            [holder] => beliefs.owns(holder) || !self.are_grants_seen,
            _ => false,
        }
    }

    /// Returns how often a copy has worked without the lock so far.
    pub const fn unprotected(&self, beliefs: &Beliefs) -> u32 {
        beliefs.unprotected + if self.are_grants_seen { beliefs.ungranted } else { 0 }
    }

    /// Returns the moments at which a row can do something new.
    pub fn moments_of<'h>(&'h self, row: &'h Row) -> impl Iterator<Item = &'h Moment> {
        self.moments.iter().filter(|it| it.matters_to(row, self))
    }
}

/// Returns the time from which at most one copy was left. No fault begins without a rival.
fn alone_from(calm: &Trial) -> SimTime {
    let history = &calm.outcome.run.history;
    let mut ends = history.notes().filter(|it| matches!(it.2, Note::Event { event: "ends", .. }));
    ends.nth(calm.copies.len().saturating_sub(2)).map_or(history.end(), |it| it.1.at)
}

/// Leaves out the requests with which a copy only connects, loads its scripts or ends. Each fault at them would need a
/// new process. Nothing is left out if each copy takes the lock once.
fn recurring<'s>(steps: &[&'s Step], writes: Option<&Writes>) -> Vec<&'s Step> {
    let mut first: BTreeMap<(usize, &Request), u32> = BTreeMap::new();
    let mut kept: BTreeSet<&Request> = BTreeSet::new();
    for Step { copy, kind, own_grants, .. } in steps {
        let is_repeated = first.entry((*copy, &kind.request)).or_insert(*own_grants) != own_grants;
        if is_repeated
            || kind.is_queued && *own_grants > 0
            || kind.is_renewal
            || kind.request.is_of_shop
            || kind
                .request
                .purpose()
                .zip(writes)
                .is_some_and(|(it, writes)| it > Purpose::Read || !writes.is_repeated)
        {
            kept.insert(&kind.request);
        }
    }
    // A library can load one script as it waits, and another one as it holds.
    let loads_later = steps.iter().any(|it| it.kind.request.loads_script() && it.own_grants > 1);
    kept.retain(|it| loads_later || !it.loads_script());
    let is_once = steps.iter().all(|it| it.own_grants <= 1);
    let is_late_wait = |it: &Step| it.kind.is_queued && it.follows_timer;
    steps
        .iter()
        .copied()
        .filter(|it| is_once || kept.contains(&it.kind.request) || is_late_wait(it))
        .collect()
}

/// Returns the first step of each kind. A holder's step also counts where the least of the lease is left: latest in a
/// hold, and after the longest silence.
fn first_and_last(steps: &[&Step], is_role: bool) -> Vec<Moment> {
    let mut seen = BTreeSet::new();
    let mut moments = Vec::new();
    for first in steps.iter().filter(|it| seen.insert(&it.kind)) {
        let same: Vec<&Step> = steps.iter().copied().filter(|it| it.kind == first.kind).collect();
        let far = |time: fn(&Step) -> Duration| {
            let most = same.iter().map(|it| time(it)).max()? * 9 / 10;
            same.iter().any(|it| time(it) + ALIKE < most).then_some(most)
        };
        let is_its_release = |it: &&Step| it.is_release && it.kind.request == first.kind.request;
        let is_after_release = first.kind.phase == Phase::Coming
            && first.kind.state == State::Idle
            && steps.iter().any(is_its_release);
        let zero = Duration::ZERO;
        let last = far(|it| it.held_for).filter(|_| !is_role).map(|it| (it, zero));
        let silent =
            far(|it| it.silent_for).filter(|it| Some((*it, zero)) != last).map(|it| (zero, it));
        for (held_for, silent_for) in [(zero, zero)].into_iter().chain(last).chain(silent) {
            let follows_timer = same.iter().any(|it| it.follows_timer);
            let moment = Moment {
                kind: first.kind.clone(),
                follows_timer,
                is_after_release,
                is_of_start: false,
                count: same.len(),
                is_next: false,
                grants: 0,
                writes: 0,
                held_for,
                silent_for,
                delay: zero,
            };
            let latest = same.iter().rfind(|it| moment.is_at(it)).map_or(0, |it| it.grants);
            // The copies need work for the time after the fault.
            let has_time = steps.iter().any(|it| it.own_grants > 1);
            moments.push(Moment { grants: if has_time { latest.min(WARM) } else { 0 }, ..moment });
        }
    }
    moments
}

/// Returns the moments of the statement that brings a grant, if the same statement can be refused. fencepost does not
/// read the answers of a real server, so it aims at the copy whose turn has come.
fn before_grant(steps: &[Step], moments: &[Moment]) -> Vec<Moment> {
    let grants = (0..steps.len()).filter(|it| steps[*it].kind.phase == Phase::Start);
    let answers = grants.filter_map(|at| steps[..at].iter().rfind(|it| it.copy == steps[at].copy));
    let granting: BTreeSet<&Kind> = answers
        .filter(|it| {
            it.is_next && it.kind.phase == Phase::Coming && it.kind.request.statement.is_some()
        })
        .map(|it| &it.kind)
        .collect();
    let grants = steps.last().map_or(0, |it| it.grants as usize);
    let own = moments.iter().filter(|it| granting.contains(&it.kind) && it.count > grants + 1);
    own.map(|it| Moment { is_next: true, ..it.clone() }).collect()
}

/// Returns the moments of the writes with which a copy registers itself. It may go on although one has failed.
fn first_writes(steps: &[&Step], moments: &[Moment]) -> Vec<Moment> {
    let is_new = |step: &&Step| {
        step.is(Phase::Sent, Purpose::Write)
            && step.grants == 0
            && moments.iter().all(|it| it.kind != step.kind)
    };
    let all = first_and_last(&Vec::from_iter(steps.iter().copied().filter(is_new)), false);
    all.into_iter().map(|it| Moment { is_of_start: true, ..it }).collect()
}

/// Returns the longest time for which a copy without the lock has sent nothing before its next request.
pub fn longest_rest(steps: &[Step]) -> Duration {
    let mut last = BTreeMap::new();
    let rests = steps.iter().filter(|it| !it.kind.request.is_ping).filter_map(|it| {
        let before = last.insert(it.copy, it.at).unwrap_or(steps[0].at);
        (it.kind.state != State::Holding && it.follows_timer)
            .then(|| it.at.saturating_since(before))
    });
    rests.max().unwrap_or_default()
}
