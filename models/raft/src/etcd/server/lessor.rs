//! The expiry of leases. Only the leader knows when a lease ends, and renewals are not in the log.
//! Source: `server/lease/lessor.go`.

use std::time::Duration;

use fencepost_core::lean::VecMap;
use fencepost_core::machine::Context;
use fencepost_core::note::Note;
use fencepost_core::time::Mono;

use super::Server;
use super::requests::Asker;
use crate::etcd::protocol::{Change, Reply, Request};
use crate::etcd::{LEASE_EXPIRED, next_turn};

/// The time between two looks for expired leases. Source: `runLoop`.
const SWEEP: Duration = Duration::from_millis(500);

/// A leader doubts its role after this many heartbeats without a tick. Source: `isActive`.
const MISSED_TICKS: u32 = 3;

pub type Lessor = VecMap<u64, Expiry>;

pub struct Expiry {
    at: Mono,
    /// The lessor tries to revoke the lease at its first look after this time.
    revoke_after: Mono,
}

impl Expiry {
    fn new(from: Mono, ttl: u64) -> Self {
        let at = from + Duration::from_secs(ttl);
        Self { at, revoke_after: at }
    }
}

impl Server {
    /// Gives each lease its whole TTL again, and one election timeout more. Source: `Promote`.
    pub(super) fn promote(&mut self, now: Mono) {
        let (from, mut lessor) = (now + self.cluster.settings.election_timeout, Lessor::new());
        for (lease, ttl) in self.store.leases.iter() {
            lessor.insert(*lease, Expiry::new(from, *ttl));
        }
        self.lessor = Some(lessor);
    }

    pub(super) fn update_lease(&mut self, id: u64, change: &Change, now: Mono) {
        let Some(lessor) = &mut self.lessor else { return };
        match change {
            Change::Grant { ttl } => _ = lessor.insert(id, Expiry::new(now, *ttl)),
            Change::Revoke { lease } => _ = lessor.remove(lease),
            _ => {}
        }
        debug_assert!(lessor.keys().eq(self.store.leases.keys()), "each lease has an expiry");
    }

    /// Returns whether the server acts as the leader. While its disk hangs, it cannot learn of a successor.
    pub(super) fn trusts_its_role(&self, now: Mono) -> bool {
        let limit = MISSED_TICKS * self.cluster.settings.heartbeat_interval;
        !self.cluster.release.ensures_leadership()
            || self.raft.syncs_since().is_none_or(|since| now < since + limit)
    }

    /// Returns `None` if the lease has expired. The renewal then waits for the revocation.
    pub(super) fn renew(&mut self, lease: u64, now: Mono) -> Option<Reply> {
        let Some(&ttl) = self.store.leases.get(&lease) else { return Some(Reply::LeaseNotFound) };
        let expiry = self.lessor.as_mut()?.get_mut(&lease).filter(|expiry| now < expiry.at)?;
        *expiry = Expiry::new(now, ttl);
        Some(Reply::Lease { id: lease, ttl })
    }

    pub(super) fn next_revocation(&self) -> Option<Mono> {
        let first = self.lessor.as_ref()?.values().map(|expiry| expiry.revoke_after).min()?;
        Some(next_turn(self.started, SWEEP, first))
    }

    /// Proposes to revoke the expired leases. Raft forwards the proposals if it has a new leader by now.
    pub(super) fn revoke_expired(&mut self, context: &mut Context<'_>) {
        let now = context.clock.mono;
        let (is_trusted, again) = (self.trusts_its_role(now), now + self.request_timeout());
        let mut expired = Vec::new();
        for (lease, expiry) in self.lessor.iter_mut().flat_map(VecMap::iter_mut) {
            if next_turn(self.started, SWEEP, expiry.revoke_after) <= now {
                expiry.revoke_after = if is_trusted { again } else { now };
                expired.extend(is_trusted.then_some(*lease));
            }
        }
        for lease in expired {
            context.note(Note::Event { event: LEASE_EXPIRED, detail: format!("{lease:x}") });
            self.begin(Asker::Itself, Request::Change(Change::Revoke { lease }), context);
        }
    }
}
