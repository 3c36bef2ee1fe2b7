//! What a run without faults shows of a program: its moments and its times.
//!
//! For example: the lease is 2 s, the longest hold takes 0.3 s, and the copies order at the shop.
//! The scheduler takes its waits from these values. A baseline has no step that only a fault
//! brings about, such as a retry after an error.

use std::time::Duration;

use fencepost_product::Need;
use fencepost_search::table::EVERYDAY;
use fencepost_search::{Facts, Phase, State};
use serde::{Deserialize, Serialize};

use super::moment::Moment;
use super::writes::Writes;
use crate::format::{self, Retired};
use crate::lease::Expiry;
use crate::step::Step;

/// A copy that places so many orders in its only hold is a leader.
pub const ORDERS_OF_LEADER: usize = 3;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Baseline {
    #[serde(with = "format::facts")]
    pub facts: Facts,
    #[serde(skip)]
    pub moments: Vec<Moment>,
    #[serde(skip)]
    pub other_renewals: Vec<Moment>,
    #[serde(with = "format::expiry")]
    pub expiry: Expiry,
    /// The server that has granted the lock.
    pub home: Option<String>,
    /// The longest hold, and the time from a grant until the end of the usual one.
    #[serde(with = "format::time")]
    pub hold: Duration,
    #[serde(with = "format::time")]
    pub writes_after: Duration,
    /// The length of the run, its grants, and its orders at the shop.
    #[serde(with = "format::time")]
    pub length: Duration,
    pub grants: u32,
    pub orders: usize,
    pub uses_shop: bool,
    pub has_load: bool,
    /// Whether the holds are only the jobs of a program, so that no judge sees a wait for a lock.
    pub has_jobs: bool,
    /// Whether all copies wake up at the same times, as under cron.
    /// No rival can then come at another time.
    pub is_scheduled: bool,
    pub has_unfenced_order: bool,
    pub real_servers: Vec<String>,
    /// `None` unless the data is on a real server whose protocol fencepost reads.
    pub writes: Option<Writes>,
    /// Older plans have this key.
    #[serde(skip_serializing)]
    pub items: Retired,
    pub steps_of_grant: usize,
    /// The longest time for which a holder has sent nothing to the servers.
    #[serde(with = "format::time")]
    pub silence: Duration,
    /// Whether each hold has followed a grant that fencepost has seen.
    pub are_grants_seen: bool,
    /// Whether the servers have freed the lock between any two holds of a copy.
    pub frees_lock: bool,
    /// Whether a silent copy may be waiting under a session of a real server.
    pub has_unseen_queue: bool,
    /// The lease on a real server. fencepost cannot see from when it counts.
    #[serde(with = "format::optional_time")]
    pub real_lease: Option<Duration>,
    /// With data in files, the longest expiry of a key for which a pause can wait.
    #[serde(skip)]
    pub longest_expiry: Option<Duration>,
}

impl Baseline {
    /// The steps do not show work on a file, or on the lock's own server.
    pub fn is_work_seen(&self) -> bool {
        self.uses_shop || self.writes.is_some() && !self.locks_on_real_server()
    }

    /// Returns a time in which each rival ends its job, and does another one.
    pub fn time_for_rivals(&self) -> Duration {
        EVERYDAY.max(3 * self.facts.round)
    }

    pub fn writes_only_files(&self) -> bool {
        self.writes.as_ref().is_some_and(Writes::are_to_files)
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
        let is_line = matches!(step.kind.phase, Phase::Start | Phase::Done);
        let has_lock = |server: &&String| self.home.is_none() && self.real_servers.contains(server);
        let name = match &step.kind.request.statement {
            Some((server, _)) => server,
            None if step.kind.request.is_of_shop || is_line => {
                step.server.as_ref().filter(has_lock)?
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
        self.facts.round > EVERYDAY && !self.facts.is_role && !self.is_scheduled
    }

    /// Whether a copy may work on the data at this moment, although it has no lock.
    pub fn is_outside_hold(&self, moment: &Moment) -> bool {
        match self.uses_shop {
            true => moment.kind.state == State::Idle && moment.kind.request.is_of_shop,
            false => moment.is_after_release,
        }
    }
}
