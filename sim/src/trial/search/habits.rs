//! What a run without faults shows of a program: its moments and its times.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_product::{Need, Row};
use fencepost_search::table::EVERYDAY;
use fencepost_search::{Facts, Phase, State};

use super::moment::{Found, Moment};
use super::writes::Writes;
use crate::check::parts::facts;
use crate::judge::{self, HoldEnd};
use crate::trial::Trial;
use crate::trial::beliefs::Beliefs;
use crate::trial::bounds::{Expiry, LONGEST_LEASE};
use crate::trial::servers::statement::Purpose;
use crate::trial::steps::Step;
use crate::trial::supervised::{TICK, at_tick};

/// A server tells a waiting copy of its grant within this time.
const HANDOVER: Duration = Duration::from_millis(100);

/// A copy that places so many orders in its only hold is a leader.
pub const ORDERS_OF_LEADER: usize = 3;

/// A lock is stuck only after this time, because a copy may wait for long after an error.
pub const LEAST_STUCK: Duration = Duration::from_secs(60);

#[derive(Debug)]
pub struct Habits {
    pub facts: Facts,
    pub moments: Vec<Moment>,
    other_renewals: Vec<Moment>,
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
    /// Whether a silent copy may be waiting under a session of a real server.
    has_unseen_queue: bool,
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

        let Found { moments, other_renewals } =
            Found::of(calm, writes.as_ref(), is_role, usual, writes_after);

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
            has_unseen_queue: calm.home.is_none() && has_unseen_queue(steps),
            real_lease: None,
            facts,
            other_renewals,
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

    pub const fn may_have_sessions(&self) -> bool {
        self.facts.has_sessions || self.has_unseen_queue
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

    /// A holder that stops when it notices its loss does harm only near the end of its work. So a fault that has
    /// lost no data also meets the renewals before the last one.
    pub fn other_renewals_of<'h>(&'h self, row: &'h Row) -> impl Iterator<Item = &'h Moment> {
        self.other_renewals.iter().filter(|it| it.matters_to(row, self))
    }
}

/// Whether the lock passes to a rival at once, on a server whose requests may renew a session.
fn has_unseen_queue(steps: &[Step]) -> bool {
    let may_renew =
        |it: &Step| matches!(it.kind.request.purpose(), Some(Purpose::Unknown | Purpose::Renewal));
    let lines = || steps.iter().filter(|it| matches!(it.kind.phase, Phase::Start | Phase::Done));
    steps.iter().any(may_renew)
        && lines()
            .zip(lines().skip(1))
            .any(|(one, next)| one.copy != next.copy && next.at <= one.at + HANDOVER)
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
