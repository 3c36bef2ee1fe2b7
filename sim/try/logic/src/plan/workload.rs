//! The jobs of a program, as a run without faults shows them.
//!
//! A job is one request of the load, or one turn of a worker's loop.
//! Its steps are its requests to the servers.
//! Its item is the first key or row that differs between jobs, and that several copies use.
//!
//! Two jobs that send `GET stock:7`, `SET stock:7` and `GET stock:8`, `SET stock:8` are of one
//! kind, and have different items. Steps that only a fault brings about are not listed here.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use fencepost_product::Target;
use fencepost_protocols::{Purpose, Request, family_of_key};
use fencepost_search::ELECTION;
use serde::{Deserialize, Serialize};

use crate::format::is_default;

/// A rival that needs longer to come to the data would miss a part of a short fault.
const SLOW_ENTRY: Duration = Duration::from_millis(100);

/// `None` if all jobs work on the same data.
pub type Item = Option<String>;

#[derive(Clone, Debug, Default)]
pub struct Workload {
    pub fleets: Vec<Fleet>,
    pub kinds: Vec<JobKind>,
    pub roles: Roles,
    /// The shapes of the requests that name an item, each with the place of that name in its data.
    pub item_names: BTreeMap<u64, usize>,
    /// The requests of the load to each copy, in their order.
    pub requests: Vec<Vec<Expected>>,
    /// Whether the work on an item has needed a new request each time, as it does with idempotency
    /// keys. A request that the load sends twice is then no fresh one.
    pub has_unique_orders: bool,
    /// The items to which each copy has turned, in their order.
    pub item_orders: Vec<Vec<String>>,
    /// The shortest time after which a key of the program expires.
    pub shortest_ttl: Option<Duration>,
}

/// The copies of one command.
#[derive(Clone, Debug, Default)]
pub struct Fleet {
    pub copies: Range<usize>,
    pub is_service: bool,
    /// The shape of the request with which each turn of a worker begins.
    pub opening: Option<u64>,
    /// The time between two jobs of a copy: the longest one of a worker, the median of a service.
    pub period: Duration,
    /// Whether one copy does all the work, and the others stand by.
    pub has_leader: bool,
    /// Whether the clock starts the jobs, as under cron.
    pub is_scheduled: bool,
}

/// Jobs that take the same locks and make the same writes, apart from the ids.
#[derive(Clone, Debug, Default)]
pub struct JobKind {
    pub fleet: usize,
    pub steps: Vec<JobStep>,
    /// The shapes of its writes of data, and of its requests for locks.
    pub writes: BTreeSet<u64>,
    pub takes: BTreeSet<u64>,
    /// The copy of each job that has done its work, by item.
    pub done: BTreeMap<Item, Vec<usize>>,
    /// The items for which later jobs have found nothing to do.
    pub sold_out: BTreeSet<Item>,
    /// Whether the work has come to an end within the run.
    pub is_finite: bool,
    pub idle: Vec<Idle>,
    /// The jobs that can meet it. The first one is the most like it.
    pub rivals: Vec<RivalKind>,
    /// See [`Expected::endpoint`]. The most frequent one comes first.
    pub endpoints: Vec<String>,
    pub length: Duration,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RivalKind {
    pub has_other_item: bool,
    /// `None` for the same kind, and for a job that has found nothing to do.
    pub other_kind: Option<usize>,
}

/// A job that finds nothing to do, as in a shop that is sold out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Idle {
    /// See [`Job::path`](crate::log::Job::path).
    pub path: BTreeSet<u64>,
    pub is_refused: bool,
}

/// What a request of the load has done.
#[derive(Clone, Debug, Default)]
pub struct Expected {
    pub fingerprint: u64,
    /// Its method and its path, without the ids.
    pub endpoint: String,
    /// `None` if it has written no data.
    pub kind: Option<usize>,
    pub item: Item,
    /// The data that jobs of several copies touch, and the part of it that this one reads.
    pub names: BTreeSet<String>,
    pub reads: BTreeSet<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StepId {
    pub request: String,
    pub shape: u64,
    /// How many requests of this shape the job has sent before.
    #[serde(default, skip_serializing_if = "is_default")]
    pub nth: usize,
}

/// A request of a job, or several that it sends at once.
#[derive(Clone, Debug, Default)]
pub struct JobStep {
    pub id: StepId,
    pub role: Role,
    pub server: String,
    /// The time since the job began.
    pub offset: Duration,
    /// The longest such time among all jobs of the kind.
    pub latest: Duration,
    /// Whether jobs of several copies touch its data, and some job writes it.
    pub is_shared: bool,
    pub names_item: bool,
    /// Whether it commits a write, and whether one of these is data.
    pub commits: bool,
    pub commits_data: bool,
    pub is_opaque: bool,
    pub is_of_shop: bool,
    /// Whether the job also uses another connection to this server.
    pub has_other_connection: bool,
    /// Whether some jobs of the kind lack it.
    pub is_optional: bool,
}

/// What a request is for. Of the requests in one step, the highest role counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    #[default]
    Other,
    Read,
    /// A write to a place that `--verify` does not read, such as a queue or a log.
    SideWrite,
    Renewal,
    Release,
    Take,
    Write,
}

/// The roles of writes, as far as a whole run has shown them.
#[derive(Clone, Debug, Default)]
pub struct Roles {
    /// The key is [`Request::action`].
    pub by_action: BTreeMap<u64, Role>,
    /// For a write that only a fault brings about, such as the renewal in a long job.
    pub by_place: BTreeMap<String, Role>,
    /// The same action can take a lock and fill a cache, if their keys begin alike.
    pub other_keys: OtherKeys,
}

/// The families of keys that look like locks, and are none. `log/keys.rs` finds them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct OtherKeys {
    /// The copies use their values.
    pub data: BTreeSet<u64>,
    /// They can refuse a job, and have no holder.
    pub marks: BTreeSet<u64>,
}

impl OtherKeys {
    pub fn is_data(&self, key: &str) -> bool {
        !self.data.is_empty() && self.data.contains(&family_of_key(key))
    }

    pub fn has(&self, key: &str) -> bool {
        self.is_data(key) || !self.marks.is_empty() && self.marks.contains(&family_of_key(key))
    }

    /// Whether a request to Redis names such data first.
    pub fn is_on_data(&self, request: &Request) -> bool {
        first_key(request).is_some_and(|it| self.is_data(it))
    }

    /// The same for such data and for marks.
    pub fn is_on_any(&self, request: &Request) -> bool {
        first_key(request).is_some_and(|it| self.has(it))
    }
}

fn first_key(request: &Request) -> Option<&str> {
    request.accesses.first().filter(|_| !request.statement.is_sql()).map(|it| it.place.as_str())
}

impl Roles {
    /// Returns the key or the table that a request writes, without its ids.
    pub fn place_of(request: &Request) -> Option<String> {
        let place = &request.accesses.iter().find(|it| it.is_write)?.place;
        let without_ids = place.split(':').filter(|it| !it.contains(|c: char| c.is_ascii_digit()));
        Some(if request.statement.is_sql() {
            format!("table {place}")
        } else {
            Vec::from_iter(without_ids).join(":")
        })
    }

    /// Whether a request asks for a lock. An idempotency key is taken too, and is none.
    pub fn takes_lock(&self, request: &Request) -> bool {
        self.of(request) == Role::Take && !self.other_keys.is_on_any(request)
    }

    pub fn of(&self, request: &Request) -> Role {
        let known = self
            .by_action
            .get(&request.action())
            .or_else(|| self.by_place.get(&Self::place_of(request)?));
        let is_of_lock = matches!(known, Some(Role::Take | Role::Renewal | Role::Release));
        if is_of_lock && self.other_keys.is_on_data(request) {
            return Role::SideWrite;
        }
        known.copied().unwrap_or_else(|| match request.statement.purpose {
            Purpose::Lock => Role::Take,
            Purpose::Release => Role::Release,
            Purpose::Renewal => Role::Renewal,
            _ if request.may_write() => Role::Write,
            _ if request.accesses.iter().any(|it| it.locks_rows) => Role::Take,
            Purpose::Read => Role::Read,
            _ => Role::Other,
        })
    }
}

impl Workload {
    /// Returns the server that stays down: the first one that the jobs use, or a later one.
    /// It has only locks, since no program can work without its data.
    pub fn server_to_stop<'s>(&self, target: Target, servers: &'s [String]) -> Option<&'s String> {
        let steps = || self.kinds.iter().flat_map(|it| &it.steps);
        let has_only_locks = |server: &&String| {
            let is_data =
                |step: &&JobStep| matches!(step.role, Role::Read | Role::SideWrite | Role::Write);
            let goes_elsewhere_too = |own: &JobStep| {
                steps().any(|it| it.server != own.server && it.id.shape == own.id.shape)
            };
            steps().filter(|it| it.server == **server).filter(is_data).all(goes_elsewhere_too)
        };
        let mut used = servers.iter().filter(|server| steps().any(|it| it.server == **server));
        match target {
            Target::Master => used.next().filter(has_only_locks),
            _ => used.skip(1).find(has_only_locks),
        }
    }

    /// Returns the item that has followed these, of which the latest comes first.
    pub fn item_after(&self, copy: usize, latest: &[&String]) -> Option<&String> {
        let windows = self.item_orders.get(copy)?.windows(latest.len() + 1);
        let mut steps = windows.filter_map(<[String]>::split_last);
        steps
            .find(|(_, before)| before.iter().rev().eq(latest.iter().copied()))
            .map(|(next, _)| next)
    }

    /// Whether the jobs of a kind are more than the first one of each copy.
    pub fn recurs(&self, kind: usize) -> bool {
        let kind = &self.kinds[kind];
        kind.count() > self.fleets[kind.fleet].copies.len()
    }

    pub fn fleet_of(&self, copy: usize) -> usize {
        self.fleets.iter().position(|it| it.copies.contains(&copy)).unwrap_or_default()
    }
}

impl Fleet {
    /// Whether two jobs can begin in the few seconds in which the servers disagree.
    pub fn can_follow_outage(&self) -> bool {
        self.is_service || !self.has_leader && !self.is_scheduled && self.period < ELECTION
    }
}

impl JobStep {
    /// Whether a fault here can do what it cannot do at the steps around it.
    pub fn matters(&self) -> bool {
        let changes_lock_or_data = self.role > Role::SideWrite;
        self.is_shared || self.commits || changes_lock_or_data
    }
}

impl JobKind {
    pub fn count(&self) -> usize {
        self.done.values().map(Vec::len).sum()
    }

    pub fn count_of(&self, item: &Item) -> usize {
        self.done.get(item).map_or(0, Vec::len)
    }

    /// Whether two of its jobs have worked on the same item.
    pub fn repeats_items(&self) -> bool {
        self.done.values().any(|it| it.len() > 1)
    }

    pub fn place_of(&self, step: &StepId) -> Option<usize> {
        self.steps.iter().position(|it| it.id == *step)
    }

    /// Returns the place of the step at which the job comes to its lock or its item, if it may take
    /// long to get there.
    pub fn slow_entry(&self) -> Option<usize> {
        let own = self.steps.iter().position(|it| it.names_item || it.role == Role::Take);
        own.or_else(|| self.steps.iter().position(|it| it.is_shared))
            .filter(|place| self.steps[*place].latest > SLOW_ENTRY)
    }

    /// Returns the places of the writes with which the job acts on what it has read: each first
    /// write after a read or a commit.
    pub fn first_writes(&self) -> Vec<usize> {
        let mut all = Vec::new();
        let mut awaits_first_write = true;
        for (place, step) in self.steps.iter().enumerate() {
            if step.role == Role::Write && awaits_first_write {
                all.push(place);
                awaits_first_write = false;
            }
            awaits_first_write |= step.commits || step.role == Role::Read && step.is_shared;
        }
        all
    }

    /// Returns the first step on the data after the job has got its lock.
    pub fn after_grant(&self) -> Option<&JobStep> {
        let until_middle = &self.steps[..=self.place_of(&self.middle().id)?];
        let take = until_middle.iter().rposition(|it| it.role == Role::Take)?;
        until_middle[take..]
            .iter()
            .find(|it| it.matters() && matches!(it.role, Role::Read | Role::Write))
    }

    /// Returns the places of the writes that follow a read of shared data.
    pub fn writes_after_reads(&self) -> Vec<usize> {
        let follows_read = |place: &usize| {
            let mut since_write =
                self.steps[..*place].iter().rev().take_while(|it| it.role != Role::Write);
            since_write.any(|it| it.role == Role::Read && it.is_shared)
        };
        self.first_writes().into_iter().filter(follows_read).collect()
    }

    /// Returns the step before which the job has read all that it needs, and has written the least.
    pub fn middle(&self) -> &JobStep {
        let place = self.writes_after_reads().pop().or_else(|| self.first_writes().pop());
        &self.steps[place.unwrap_or_default()]
    }
}

impl Expected {
    /// Returns what `rival` is to this job, if that has this kind.
    /// `None` if the two cannot disturb each other.
    pub fn meets(&self, kind: usize, rival: &Self) -> Option<RivalKind> {
        let has_other_item = self.item != rival.item;
        let other_kind = rival.kind.filter(|it| *it != kind);
        let reads_other =
            !self.reads.is_disjoint(&rival.names) || !rival.reads.is_disjoint(&self.names);
        let can_meet = match has_other_item {
            true => reads_other && rival.kind.is_some(),
            false => !self.names.is_disjoint(&rival.names),
        };
        can_meet.then_some(RivalKind { has_other_item, other_kind })
    }
}
