//! How long a run, its faults and the waits of its copies may last.
//!
//! Most bounds follow the lease. With a lease of 2 s and no fault of a server, a lock is stuck if
//! a copy waits for 12 s while nobody holds it. So a run goes on for 13 s after its last fault.
//!
//! A limit that the user has set does not grow with the lease, and can end a run before that.

use std::time::Duration;

use fencepost_search::table::SIGTERM;
use fencepost_world::SimTime;

use crate::lease::{Expiry, LONGEST_LEASE, NO_LEASE, UNKNOWN_LEASE};
use crate::plan::{Attempt, Named, Plan, Round, Workload};
use crate::settings::Settings;
use crate::time::Time;

/// A lock that is free for this long after the end of its lease is stuck, if a copy waits for it.
const STUCK_AFTER_LEASE: Duration = Duration::from_secs(10);

/// Servers grant locks again within this time after one restart or one ordered failover.
/// [`Servers::recover_after`](crate::settings::Servers::recover_after) is much longer: it leaves
/// time for failovers that fail at first.
pub const RECOVERY: Duration = Duration::from_secs(30);

/// SIGKILL follows SIGTERM after this time. Source: Kubernetes, `terminationGracePeriodSeconds`.
pub const GRACE: Duration = Duration::from_secs(30);

/// In a search, a lock is stuck only after this time, because a copy may wait for long after an
/// error.
pub const LEAST_STUCK: Duration = Duration::from_secs(60);

/// After a fault, a run goes on for at least this long.
const AFTERMATH: Duration = Duration::from_secs(10);

/// The harm of a fault shows within this time after its end.
pub const SHOWS_WITHIN: Duration = Duration::from_secs(1);

/// A fault waits for this much longer if no other copy has asked for the lock: they may still
/// start.
pub const SLOW_RIVAL: Duration = Duration::from_secs(60);

/// A program may take this long until its first request, unless the user has set a limit.
pub const SLOW_START: Duration = Duration::from_secs(300);

/// In a round, each rival has the lock once. The usual `--max-wait` has time for many short rounds.
/// A round above this time is a long one.
const LONG_ROUND: Duration = Duration::from_secs(30);

/// A lock need not be fair, so a copy may wait for so many long rounds.
const UNFAIR_ROUNDS: u32 = 5;

/// With a server down, a copy gets so many turns besides its wait and a lease.
const TURNS_WITH_SERVER_DOWN: u32 = 3;

/// The bounds of one run.
#[derive(Clone, Copy, Debug)]
pub struct Bounds {
    limit: Duration,
    follows_lease: bool,
    /// The most rounds that the named faults can have together.
    faults: u32,
    /// How long the servers need to replace a master, if one dies in this trial.
    replacement: Duration,
    /// How long the servers may need after the faults of this trial.
    pub recovery: Duration,
    max_wait: Option<Duration>,
    rivals: u32,
    /// How long a pause waits for a rival if fencepost cannot see the lease.
    unseen_lease: Duration,
}

impl Bounds {
    pub fn of(settings: &Settings, plan: &Plan, time: Time) -> Self {
        let named = plan.named();
        let hits_servers = named.iter().any(|it| it.hits_servers())
            || plan.attempts().iter().any(Attempt::hits_servers)
            || plan.rounds().is_some_and(|it| it.list.iter().any(Round::is_outage));
        let recovery = match hits_servers {
            true => settings.servers.recover_after.min(RECOVERY),
            // Nothing but the lease can keep the lock from other copies.
            false => Duration::ZERO,
        };
        let kills_master = named.iter().any(|it| it.kills_master());
        let replaces_after = settings.servers.facts.replaces_after.filter(|_| kills_master);
        let rounds = named.iter().map(|it| Named::most_rounds(*it, settings.has_verify));
        Self {
            limit: settings.limit,
            follows_lease: settings.limit_follows_lease,
            faults: rounds.fold(0, u32::saturating_add),
            // The election follows, and then the clients have to find the new master.
            replacement: replaces_after.unwrap_or_default().saturating_mul(2),
            recovery,
            max_wait: settings.max_wait.filter(|_| !plan.is_of_search()),
            rivals: settings.copies.len().saturating_sub(1) as u32,
            unseen_lease: if time == Time::Virtual { LONGEST_LEASE } else { UNKNOWN_LEASE },
        }
    }

    /// Returns the time at which a run ends at the latest. It has begun at `began`, and the two
    /// other times are those of the first request and of the first grant.
    pub fn deadline(
        &self,
        began: SimTime,
        request: Option<SimTime>,
        grant: Option<SimTime>,
        expiry: Expiry,
    ) -> SimTime {
        match (request, grant) {
            _ if !self.follows_lease => began + self.limit,
            (None, None) => began + SLOW_START,
            (Some(request), None) => request + self.limit,
            (_, Some(grant)) => {
                let each_fault = self.until_replaced(expiry).min(self.longest_fault(expiry));
                let after_last_fault = self.stuck_after(Some(expiry.enough().min(LONGEST_LEASE)));
                let all_faults = each_fault.saturating_mul(self.faults);
                grant + self.limit.saturating_add(all_faults).saturating_add(after_last_fault)
            }
        }
    }

    /// Returns how long a fault that ends the lease waits for a rival.
    pub const fn until_taken(&self, expiry: Expiry) -> Duration {
        if matches!(expiry, Expiry::Unknown) { self.unseen_lease } else { expiry.until_taken() }
    }

    /// Whether the user has set the limit of a run.
    pub const fn is_fixed(&self) -> bool {
        !self.follows_lease
    }

    /// Returns how long a run goes on after its last fault.
    pub fn aftermath(&self, lease: Option<Duration>) -> Duration {
        // The extra second takes the run past the time at which a lock counts as stuck.
        self.stuck_after(lease).saturating_add(Duration::from_secs(1))
    }

    /// Returns the time within which a copy has the lock again after its master has died.
    pub const fn until_replaced(&self, expiry: Expiry) -> Duration {
        self.replacement.saturating_add(self.until_taken(expiry))
    }

    /// Returns the time within which a copy has the lock from the new master after an ordered
    /// failover.
    pub const fn until_moved(&self, expiry: Expiry) -> Duration {
        self.recovery.saturating_add(expiry.until_taken())
    }

    /// Returns the time after which a fault ends, whatever it waits for.
    pub fn longest_fault(&self, expiry: Expiry) -> Duration {
        match self.follows_lease {
            true if expiry.enough() > LONGEST_LEASE => self.replacement + NO_LEASE,
            true => Duration::MAX,
            // A short limit has no room for the whole aftermath. The fault then gets half of it.
            false => self.limit.saturating_sub(AFTERMATH).max(self.limit / 2),
        }
    }

    /// Returns how long a lock can be free while a copy waits for it.
    /// A lock that is free for longer without a fault is stuck.
    pub fn stuck_after(&self, lease: Option<Duration>) -> Duration {
        lease.unwrap_or_default().saturating_add(STUCK_AFTER_LEASE + self.recovery)
    }

    /// Returns the longest wait that is no violation.
    /// `kept` is the time for which faults can have kept the lock from a copy.
    /// It is measured, so a bound that includes it is rounded up to whole seconds.
    /// Each rival may also have the lock for the usual `hold` before it is that copy's turn.
    pub fn max_wait(&self, kept: Duration, hold: Duration) -> Option<Duration> {
        let round = Duration::from_secs(hold.saturating_mul(self.rivals).as_secs());
        let rounds = if round > LONG_ROUND { UNFAIR_ROUNDS } else { 1 };
        let kept = kept.saturating_add(round.saturating_mul(rounds));
        let most = self.max_wait?.saturating_add(kept);
        let seconds = most.as_secs().saturating_add(u64::from(most.subsec_nanos() > 0));
        Some(if kept.is_zero() { most } else { Duration::from_secs(seconds) })
    }
}

/// Returns the time by which the work has to go on, if the fault has a limit of its own.
pub fn work_goes_on_by(
    settings: &Settings,
    round: &Round,
    workload: &Workload,
    healed: SimTime,
) -> Option<SimTime> {
    let kind = &workload.kinds[round.kind];
    let fleet = &workload.fleets[kind.fleet];
    // A worker that goes through its items comes back to one only after all others.
    let comes_back = !fleet.is_service && kind.repeats_items();
    let items = if comes_back { kind.done.len() as u32 } else { 1 };
    let turn = (fleet.period + kind.length) * items;
    match settings.max_wait {
        // A copy that ends in good order need not leave its lock to the lease.
        Some(most) if round.row == SIGTERM && !round.may_leave_lock => Some(healed + most + turn),
        // Without a time-out of its own, each request waits for minutes until TCP gives up the
        // server.
        most if round.keeps_server_down() => {
            let lease = workload.shortest_ttl.unwrap_or_default();
            let wait = most.unwrap_or_default().max(LEAST_STUCK);
            Some(healed + wait + lease + TURNS_WITH_SERVER_DOWN * turn)
        }
        _ => None,
    }
}
