//! A scenario: a shop, its buyers, the lock that protects the shop, and the faults.
//!
//! Write a scenario in TOML ([`Scenario::from_toml`]) or in Rust. [`Scenario::run`] runs it under a
//! seed.
//!
//! ```
//! use std::time::Duration;
//! use fencepost::models::locks::redis::RedisLockSettings;
//! use fencepost::scenario::{FaultKind, Recipe, Scenario};
//!
//! let settings = RedisLockSettings { ttl: Duration::from_secs(2), ..Default::default() };
//! let sale = Scenario::default().but(|s| (s.lock, s.shop.buyers) = (Recipe::SetNx(settings), 3));
//! assert!(sale.run(1)?.verdict.violations.is_empty(), "nothing goes wrong yet");
//! assert_eq!(Scenario::from_toml("sale.toml", &sale.to_toml())?, sale);
//!
//! let in_bad_times = sale.under(&[FaultKind::Pause, FaultKind::Partition], 3);
//! let outcome = in_bad_times.run(1)?;
//! assert!(!outcome.plan.is_empty(), "what seed 1 draws");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! The seed decides only what is random: how long messages and work take, which server wins an
//! election, and which faults are drawn.

mod build;
mod diagnostic;
mod faults;
mod file;
mod first;
mod network;
mod reference;
mod release;
mod render;
mod task;
#[cfg(test)]
mod tests;
mod toml;

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_faults::Plan;
use fencepost_models::load::LoadSettings;
use fencepost_models::locks::redis::RedisLockSettings;
use fencepost_models::locks::redisson::Subscriptions;
use fencepost_models::machine::NodeId;
use fencepost_models::note::Name;
use fencepost_models::redis::server::RedisSettings;
use fencepost_models::shop::buyer::{BuyerSettings, LeaseCheck};
use fencepost_models::shop::{
    Commit, Conversion, LockUse, Orders, Schedule, Scheduler, SecondLock, WithoutLock,
};

pub use fencepost_faults::{FaultKind, FaultLimits, FaultTargets, RandomFaults};
pub use fencepost_models::shop::Fencing;

pub use self::build::{Failure, Outcome};
pub use self::diagnostic::{InvalidScenario, Located, ScenarioError};
pub use self::file::MAX_FILE_BYTES;
pub use self::first::{SCHEMA_FILE, first};
pub use self::network::{LinkSettings, NetworkSettings};
pub use self::reference::{reference, schema};
pub use self::render::render;
pub use self::task::Task;
pub use self::toml::{Section, sections};
pub use crate::backends::PostgreSql;
pub use crate::backends::{
    Backend, Deployment, RedisCluster, RedisIndependent, RedisSentinel, Version, ZooKeeper,
};
use crate::judge::{Invariant, JudgeSettings, LockHome, ViolationKind};
pub use crate::recipes::{Recipe, RedissonMulti};
use crate::world::{Limits, Role};

/// One scenario. All fields are public: start from [`Scenario::default`] and change what differs.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Scenario {
    /// One line that says what the scenario shows.
    pub title: String,
    /// An explanation: what happens, why, how to prevent it, and where it is described.
    pub explain: String,
    /// The seed that the commands use if the user gives none.
    pub seed: u64,
    /// The simulated time of a run.
    pub duration: Duration,
    /// The servers that keep the lock. `None` for recipes that need no server.
    pub backend: Option<Backend>,
    /// The release that these servers run.
    pub deployment: Deployment,
    pub lock: Recipe,
    /// The data that the lock protects, and the buyers.
    pub shop: Shop,
    /// Another client that writes to the lock's server: the node `load`.
    pub load: Option<LoadSettings>,
    /// The latencies of messages.
    pub network: NetworkSettings,
    /// The faults of every run.
    pub faults: Plan,
    /// Further faults, which each seed draws anew.
    pub random_faults: Option<RandomFaults>,
    /// The group of nodes that the random faults hit. `None` lets them hit any node.
    pub random_on: Option<FaultTargets>,
    /// Whether the random faults of a run meet around one client's turn with the lock. Otherwise each
    /// fault is drawn on its own.
    pub random_focused: bool,
    /// Whether a random fault of a process can hit a second server, or the next holder, too.
    pub random_pairs: bool,
    /// The largest sizes of the random faults.
    pub random_limits: FaultLimits,
    /// The limits on events, simulated time and memory.
    pub limits: Limits,
    /// The judge calls a lock stuck if it stays free for longer than this while a client waits for
    /// it. `None` computes the bound from the lock's lease ([`Recipe::stuck_after`]) and the time
    /// that the backend needs to recover.
    pub stuck_after: Option<Duration>,
    /// The longest time that a client may wait for the lock. A longer wait is a violation of the
    /// kind [`LongWait`](ViolationKind::LongWait). `None` accepts every wait.
    pub max_wait: Option<Duration>,
    /// The user's own laws, written in code, that every run must keep. Scenario files cannot
    /// contain them.
    pub invariants: Vec<Invariant>,
    /// The exact kinds of violations that a run must show. `None` sets no expectation.
    pub expect: Option<BTreeSet<ViolationKind>>,
    /// Tasks for students, in order. `fencepost lab` shows them.
    pub tasks: Vec<Task>,
}

/// The shop: the node `store`, the buyers, and the node `orders` if orders have a store of their
/// own ([`BuyerSettings::orders`]).
///
/// Each buyer is a node: `buyer-1`, `buyer-2` and so on. On [`Backend::Memory`], buyers are threads
/// of processes instead.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Shop {
    /// The number of pieces for sale.
    pub stock: u64,
    /// The number of buyers, with those that only read.
    pub buyers: u16,
    /// How many of the buyers, the last ones, only read. `None` stands for half of them if the lock is a
    /// read-write lock, and for none of them otherwise. See [`Scenario::readers`].
    pub readers: Option<u16>,
    /// The requests on which the store checks fencing tokens.
    pub fencing: Fencing,
    /// Whether orders carry an idempotency key, by which the store recognizes a repeated order. It
    /// matters if buyers repeat requests ([`BuyerSettings::retries`]).
    pub order_id: bool,
    /// The time at which the buyers start. `None` starts them as soon as the backend is ready
    /// ([`Backend::settles_after`]).
    pub opens: Option<Duration>,
    /// The behaviour of the buyers.
    pub buyer: BuyerSettings,
    /// How the code of the buyers uses the lock. It has no effect on a recipe that is your own code.
    pub lock_use: LockUse,
}

impl Shop {
    /// The highest number of buyers: every pair of nodes has a link.
    pub const MAX_BUYERS: u16 = 1_000;

    /// Returns the default shop for a lock.
    ///
    /// Under a read-write lock, it has five pieces, four buyers, two of which only read, and a second store
    /// that records the orders after the stock has changed. So an order changes two values one after the
    /// other, and readers can see the state between.
    pub fn for_lock(lock: &Recipe) -> Self {
        let mut shop = Self::default();
        if lock.is_read_write() {
            (shop.stock, shop.buyers) = (5, 4);
            shop.buyer.orders = Orders::AfterStock;
        }
        shop
    }

    /// Whether a second store records the orders.
    pub const fn has_order_store(&self) -> bool {
        !matches!(self.buyer.orders, Orders::WithStock)
    }
}

impl Default for Scenario {
    /// Two buyers, one piece, one Redis, the recipe `set-nx`, no faults, and 60 s of simulated
    /// time.
    fn default() -> Self {
        Self {
            title: "untitled".to_owned(),
            explain: String::new(),
            seed: 0,
            duration: Duration::from_secs(60),
            backend: Some(Backend::Redis(RedisSettings::default())),
            deployment: Deployment::default(),
            lock: Recipe::SetNx(RedisLockSettings::default()),
            shop: Shop::default(),
            load: None,
            network: NetworkSettings::default(),
            faults: Plan::new(),
            random_faults: None,
            random_on: None,
            random_focused: false,
            random_pairs: false,
            random_limits: FaultLimits::default(),
            limits: Limits::default(),
            stuck_after: None,
            max_wait: None,
            invariants: Vec::new(),
            expect: None,
            tasks: Vec::new(),
        }
    }
}

impl Default for Shop {
    fn default() -> Self {
        Self {
            stock: 1,
            buyers: 2,
            readers: None,
            fencing: Fencing::Off,
            order_id: false,
            opens: None,
            buyer: BuyerSettings::default(),
            lock_use: LockUse::default(),
        }
    }
}

impl Scenario {
    /// Returns the scenario with a change:
    /// `flash_sale().but(|s| s.shop.fencing = Fencing::Writes)`.
    #[must_use]
    pub fn but(mut self, change: impl FnOnce(&mut Self)) -> Self {
        change(&mut self);
        self
    }

    /// Returns the release that the scenario names, if its servers can run that release.
    ///
    /// Without one, a lock that needs newer commands gets the first release that has them.
    pub fn version(&self) -> Option<Version> {
        let backend = self.backend.as_ref()?;
        let named = self.deployment.version.filter(|version| backend.versions().contains(version));
        named.or_else(|| self.needed_version())
    }

    /// Returns the time at which the buyers start.
    pub fn opens_after(&self) -> Duration {
        let settled = || self.backend.as_ref().map(Backend::settles_after).unwrap_or_default();
        self.shop.opens.unwrap_or_else(settled)
    }

    /// Returns the number of buyers that only read. They are the last ones.
    pub fn readers(&self) -> u16 {
        let Shop { buyers, readers, .. } = self.shop;
        let usual = if self.lock.is_read_write() { buyers / 2 } else { 0 };
        readers.unwrap_or(usual).min(buyers)
    }

    /// Whether any client compares the stock with the number of orders. Only such a client can show a
    /// [`TornRead`](ViolationKind::TornRead).
    pub(crate) fn has_readers(&self) -> bool {
        self.readers() > 0 || self.shop.lock_use.conversion == Conversion::Downgrade
    }

    /// Returns the judge's settings for runs of this scenario.
    pub fn judge_settings(&self) -> JudgeSettings {
        let recovery = self.backend.as_ref().map(Backend::recovers_after).unwrap_or_default();
        let enough = || self.lock.stuck_after().saturating_add(recovery);
        let stuck_after = self.stuck_after.unwrap_or_else(enough);
        JudgeSettings {
            stuck_after,
            max_wait: self.max_wait,
            job_every: self.shop.lock_use.job.as_ref().map(|job| job.every),
            locks: self.lock_home(),
            invariants: self.invariants.clone(),
        }
    }

    /// Where the locks are, by the numbers that the nodes have.
    fn lock_home(&self) -> LockHome {
        let servers = self.lock_server_names();
        let nodes = (0..).map(NodeId).zip(self.node_names());
        let servers = nodes.filter(|(_, name)| servers.contains(name)).map(|(node, _)| node);
        match &self.backend {
            Some(backend) if backend.processes().is_some() => LockHome::Memory,
            Some(backend) if backend.is_majority() => LockHome::Majority(servers.collect()),
            _ => LockHome::Servers(servers.collect()),
        }
    }

    /// Describes the settings that have no effect or cannot work in this scenario, for example
    /// fencing with a lock that gives no tokens.
    ///
    /// They are not errors, so that two scenarios can differ in a single word.
    ///
    /// ```
    /// use fencepost::scenario::{Recipe, Scenario};
    /// use fencepost::models::shop::Fencing;
    ///
    /// let fenced = Scenario::default().but(|s| s.shop.fencing = Fencing::Writes);
    /// assert!(fenced.misplaced_settings().is_empty());
    /// let race = fenced.but(|s| s.lock = Recipe::None);
    /// let said = "fencing: `none` gives no tokens, so the store refuses each request that it checks";
    /// assert_eq!(race.misplaced_settings(), [said]);
    /// ```
    pub fn misplaced_settings(&self) -> Vec<String> {
        let recipe = self.lock.as_str();
        let mut misplaced = Vec::new();
        if self.shop.fencing != Fencing::Off
            && !self.lock.sends_tokens()
            && !self.lock.gives_tokens()
        {
            let why = match self.lock {
                Recipe::ConditionalUpdate => "and needs none",
                _ => "so the store refuses each request that it checks",
            };
            misplaced.push(format!("fencing: `{recipe}` gives no tokens, {why}"));
        }
        if self.shop.buyer.lease_check != LeaseCheck::None {
            if self.lock.is_lock() && self.lock.lease().is_none() {
                misplaced.push(format!("lease_check: a grant of `{recipe}` has no lease here"));
            } else if !self.lock.knows_its_end() {
                misplaced.push(format!(
                    "lease_check: a client of `{recipe}` does not know when its lease ends"
                ));
            }
            if self.lock.is_renewed() {
                misplaced.push(
                    "lease_check: a watchdog renews the lease, so it has no fixed end".to_owned(),
                );
            }
        }
        if self.shop.buyer.reenters && !self.lock.is_reentrant() {
            let why = match (self.lock.is_lock(), self.lock.lease()) {
                _ if self.lock.is_role() => {
                    "a role, and a leader has no need to stand for it again"
                }
                (true, Some(_)) => "not reentrant, so a buyer waits until its own lease ends",
                (true, None) => "not reentrant, so a buyer waits for itself for ever",
                (false, _) => "not a lock",
            };
            misplaced.push(format!("reenters: `{recipe}` is {why}"));
        }
        if self.lock.has_stock() && self.shop.fencing != Fencing::Off {
            misplaced.push("fencing: the database with the stock checks no tokens".to_owned());
        }
        if self.lock.has_stock() && self.shop.buyer.retries > 0 && !self.shop.has_order_store() {
            misplaced.push("retries: a buyer repeats no statement to the database".to_owned());
        }
        misplaced.extend(self.misplaced_lock_use());
        misplaced.extend(self.misplaced_readers());
        let backend = self.backend.as_ref();
        misplaced.extend(self.lock.misplaced(backend));
        misplaced.extend(self.lock.misplaced_option(&self.shop.lock_use));
        misplaced.extend(backend.map(|it| it.misplaced(&self.lock)).unwrap_or_default());
        if let Some(named) = self.deployment.version.filter(|it| Some(*it) != self.version()) {
            misplaced.push(format!("version: no server here can run `{}`", named.as_str()));
        }
        misplaced.extend(self.misplaced_kinds());
        misplaced.extend(self.misplaced_messages());
        misplaced
    }

    /// Why nobody only reads, although the scenario says so.
    fn misplaced_readers(&self) -> Option<String> {
        let has_threads = self.backend.as_ref().is_some_and(|it| it.processes().is_some());
        let who = match self.lock {
            Recipe::Own(_) => "your own code decides what a buyer does",
            _ if has_threads => "the threads of a process all buy",
            _ => return None,
        };
        (self.readers() > 0).then(|| format!("readers: {who}"))
    }

    /// The settings of [`LockUse`] that have no effect here.
    fn misplaced_lock_use(&self) -> Vec<String> {
        let LockUse {
            try_for,
            without_lock,
            commit,
            second_lock,
            conversion,
            job,
            subscriptions,
            ..
        } = &self.shop.lock_use;
        let (recipe, mut misplaced) = (self.lock.as_str(), Vec::new());
        if matches!(self.lock, Recipe::Own(_)) && self.shop.lock_use != LockUse::default() {
            let why = "your own code decides when it runs, how long it tries and when it commits";
            return vec![format!("try_for, without_lock, commit, job, hold, rivals_after: {why}")];
        }
        if !self.lock.waits() && try_for.is_some() {
            misplaced.push(format!("try_for: a buyer never waits for `{recipe}`"));
        }
        if !self.lock.is_lock() && *commit != Commit::default() {
            misplaced.push(format!("commit: `{recipe}` is not a lock, so nothing is released"));
        }
        if self.lock.is_role() && *commit != Commit::default() {
            misplaced.push("commit: a leader commits each order while it leads".to_owned());
        }
        if let Some(why) = job.as_ref().and_then(|job| self.misplaced_job(job)) {
            misplaced.push(format!("job: {why}"));
        }
        if try_for.is_none() && self.lock.waits() && *without_lock != WithoutLock::default() {
            misplaced.push("without_lock: without `try_for`, a buyer never gives up".to_owned());
        }
        if *second_lock != SecondLock::None && !self.lock.can_be_two() {
            misplaced.push(format!("second_lock: a buyer of `{recipe}` takes one lock only"));
        }
        if *conversion != Conversion::default() && !self.lock.is_read_write() {
            misplaced.push(format!("conversion: `{recipe}` is not a read-write lock"));
        }

        if !self.lock.needs_subscription() && *subscriptions != Subscriptions::default() {
            misplaced.push(format!("other_subscriptions: `{recipe}` needs no subscription"));
        }
        misplaced
    }

    /// Why a schedule has no effect, or another one than users of the lock expect.
    fn misplaced_job(&self, job: &Schedule) -> Option<&'static str> {
        match self.lock {
            Recipe::ConditionalUpdate => Some("buyers without a lock have no schedule"),
            _ if self.lock.is_role() => Some("a leader works for as long as it leads"),
            _ if self.lock.is_read_write() => Some("readers and writers have no schedule"),
            _ if self.shop.lock_use.second_lock != SecondLock::None => {
                Some("buyers with two locks have no schedule")
            }
            Recipe::LaravelSchedule(_) if job.scheduler != Scheduler::Laravel => {
                Some("Laravel skips a job that is late; `scheduler = \"laravel\"` does too")
            }
            _ => None,
        }
    }

    /// Returns the names of all nodes, in the order of their numbers: the store, the store of the
    /// orders, the backend's servers, the Sentinels, the buyers or their processes, the load, the
    /// operator.
    pub fn node_names(&self) -> Vec<String> {
        self.nodes().into_iter().map(|(name, _)| name).collect()
    }

    /// The same, each with what it is there for.
    pub(crate) fn nodes(&self) -> Vec<(String, Role)> {
        let masters = self.backend.as_ref().map_or(0, Backend::masters);
        let keeps = |place| if place < masters { Role::Server } else { Role::Replica };
        let stores = ["store".to_owned()].into_iter().chain(self.orders_name());
        let stores = stores.map(|name| (name, Role::Store));
        let servers = self.lock_server_names().into_iter().enumerate();
        let servers = servers.map(|(place, name)| (name, keeps(place)));
        let watchers = self.watcher_names().into_iter().map(|name| (name, Role::Sentinel));
        let clients = self.client_names().into_iter().map(|name| (name, Role::Client));
        let load = self.load.as_ref().map(|_| ("load".to_owned(), Role::Other));
        let operator = self.moves_slot().map(|_| ("operator".to_owned(), Role::Other));
        stores.chain(servers).chain(watchers).chain(clients).chain(load).chain(operator).collect()
    }

    /// The key whose slot an operator moves, and when, if one does.
    fn moves_slot(&self) -> Option<(&Name, Duration)> {
        let Some(Backend::RedisCluster(RedisCluster { moves_slot_after, .. })) = &self.backend
        else {
            return None;
        };
        Some((self.lock.key()?, (*moves_slot_after)?))
    }

    /// The name of the store of the orders, if there is one.
    fn orders_name(&self) -> Option<String> {
        self.shop.has_order_store().then(|| "orders".to_owned())
    }

    /// The names of the servers that the lock lives on.
    fn lock_server_names(&self) -> Vec<String> {
        self.backend.as_ref().map(Backend::server_names).unwrap_or_default()
    }

    /// The names of the servers that watch those.
    fn watcher_names(&self) -> Vec<String> {
        self.backend.as_ref().map(Backend::watcher_names).unwrap_or_default()
    }

    /// The names of the nodes that can be told to put a replica in its master's place.
    fn failover_targets(&self) -> Vec<String> {
        self.backend.as_ref().map(Backend::failover_targets).unwrap_or_default()
    }

    /// The names of the nodes that the buyers are on.
    fn client_names(&self) -> Vec<String> {
        let processes = self.backend.as_ref().and_then(Backend::processes);
        let (kind, number) = match processes {
            Some(processes) => ("jvm", processes),
            None => ("buyer", self.shop.buyers),
        };
        (1..=number).map(|number| format!("{kind}-{number}")).collect()
    }
}
