//! A scenario: a shop, its buyers, the lock that protects the shop, and the faults.

mod blocked;
mod build;
mod diagnostic;
mod duration;
mod endless;
mod eviction;
mod expectation;
mod faults;
mod file;
mod first;
mod fitted;
mod gaps;
mod later_pauses;
mod moved;
mod network;
mod outcome;
mod own_sale;
mod recovery;
mod redis_stock;
mod reference;
mod release;
mod render;
mod room;
mod rush;
mod short_work;
mod std_clock;
mod systems;
mod task;
mod test_notes;
#[cfg(test)]
mod tests;
mod toml;
mod warnings;

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::shop::buyer::BuyerSettings;
use fencepost_core::shop::{Conversion, LockUse, Orders};
use fencepost_faults::Plan;
use fencepost_product::{Operator, Topology};
use fencepost_redis::load::LoadSettings;
use fencepost_redis::locks::redis::RedisLockSettings;

pub use fencepost_core::shop::{Fencing, Reload, StockPlace, TokenFrom};
pub use fencepost_faults::{FaultKind, FaultLimits, FaultTargets, RandomFaults};

pub use self::build::Failure;
pub use self::diagnostic::{InvalidScenario, Located, ScenarioError};
use self::duration::Length;
pub use self::file::MAX_FILE_BYTES;
pub use self::first::{SCHEMA_FILE, first};
pub use self::gaps::delays_beyond;
pub use self::network::{LinkSettings, NetworkSettings};
pub use self::outcome::Outcome;
pub use self::reference::{reference, schema};
pub use self::render::render;
pub use self::short_work::Escape;
pub use self::task::Task;
use self::test_notes::TestNotes;
pub use self::toml::{Section, sections};
pub use crate::backends::{Backend, Version};
use crate::judge::{Invariant, JudgeSettings, LockHome, ViolationKind};
use crate::own::sale::OwnSale;
pub use crate::products::settings::*;
pub use crate::recipes::Recipe;
use crate::world::sale::TEST_NODE;
use crate::world::{Limits, Role};

/// One scenario. All fields are public: start from [`Scenario::redis`] or another system, and change what differs.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Scenario {
    /// One line that says what the scenario shows.
    pub title: String,
    /// An explanation: what happens, why, how to prevent it, and where it is described.
    pub explain: String,
    /// The names of the scenarios whose failure this one fixes. They have no effect on a run.
    pub cures: Vec<String>,
    /// The seed that the commands use if the user gives none.
    pub seed: u64,
    /// The simulated time of a run. After [`Scenario::with_faults`], [`Scenario::with_lease`] or [`Scenario::with_work`],
    /// it follows the other fields, unless you change it yourself.
    pub duration: Duration,
    length: Length,
    notes: TestNotes,
    /// The user's own sale, which takes the place of the shop and its lock.
    sale: Option<OwnSale>,
    /// The servers that keep the lock. `None` for recipes that need no server.
    pub backend: Option<Backend>,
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
    /// The limits on events, simulated time and memory.
    pub limits: Limits,
    /// The judge calls a lock stuck if it stays free for longer than this while a client waits for
    /// it. `None` computes the bound from the lock's lease ([`Recipe::stuck_after`]) and the time
    /// that the backend needs to recover.
    pub stuck_after: Option<Duration>,
    /// The longest time that a client may wait for the lock. A longer wait is a violation of the
    /// kind [`LongWait`](ViolationKind::LongWait). `None` accepts every wait.
    pub max_wait: Option<Duration>,
    /// Whether the judge looks for [`LostLock`](ViolationKind::LostLock). It does so too if `expect` or a task has that kind.
    pub judges_lost_lock: bool,
    /// The same for [`Undersell`](ViolationKind::Undersell).
    pub judges_undersell: bool,
    /// The user's own laws, written in code, that every run must keep. Scenario files cannot
    /// contain them.
    pub invariants: Vec<Invariant>,
    /// The exact kinds of violations that a run must show. `None` sets no expectation.
    pub expect: Option<BTreeSet<ViolationKind>>,
    /// See [`Scenario::never`].
    never: BTreeSet<ViolationKind>,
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
    /// The number of items for sale.
    pub stock: u64,
    /// Where the stock is.
    pub stock_in: StockPlace,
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
    /// How the code of the buyers uses the lock. Only `token_from`, `hold` and `rivals_after` have an effect on a recipe that is your own code.
    pub lock_use: LockUse,
}

impl Shop {
    /// The highest number of buyers: every pair of nodes has a link.
    pub const MAX_BUYERS: u16 = 10_000;

    /// Returns the default shop for a lock.
    ///
    /// Under a read-write lock, it has five items, four buyers, two of which only read, and a second store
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
        // With the stock in Redis, the first store has nothing but the orders.
        !matches!(self.buyer.orders, Orders::WithStock)
            && !matches!(self.stock_in, StockPlace::Redis)
    }
}

impl Default for Scenario {
    /// Two buyers, one item, one Redis, the recipe `set-nx`, no faults, and 60 s of simulated
    /// time. This shop is sold out within milliseconds, so a sweep also tries it with more items and random faults.
    fn default() -> Self {
        let duration = Duration::from_secs(60);
        Self {
            title: "untitled".to_owned(),
            explain: String::new(),
            cures: Vec::new(),
            seed: 0,
            duration,
            length: Length::given(duration),
            notes: TestNotes::default(),
            sale: None,
            backend: Some(Backend::Redis(RedisSettings::default())),
            lock: Recipe::SetNx(RedisLockSettings::default()),
            shop: Shop::default(),
            load: None,
            network: NetworkSettings::default(),
            faults: Plan::new(),
            random_faults: None,
            limits: Limits::default(),
            stuck_after: None,
            max_wait: None,
            judges_lost_lock: false,
            judges_undersell: false,
            invariants: Vec::new(),
            expect: None,
            never: BTreeSet::new(),
            tasks: Vec::new(),
        }
    }
}

impl Default for Shop {
    fn default() -> Self {
        Self {
            stock: 1,
            stock_in: StockPlace::Store,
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
        self.with_current_duration()
    }

    /// Returns the release that the backend names.
    ///
    /// Without one, a lock that needs newer commands gets the first release that has them.
    pub fn version(&self) -> Option<Version> {
        self.backend.as_ref()?.version().or_else(|| self.needed_version())
    }

    /// Returns the time at which the buyers start.
    pub fn opens_after(&self) -> Duration {
        let settled = || self.backend.as_ref().map(Backend::settles_after).unwrap_or_default();
        let setup = if self.is_own_sale() { own_sale::SETUP_TAKES } else { Duration::ZERO };
        self.shop.opens.unwrap_or_else(|| settled() + setup)
    }

    /// Returns the number of buyers that only read. They are the last ones.
    pub fn readers(&self) -> u16 {
        let Shop { buyers, readers, .. } = self.shop;
        let usual = if self.lock.is_read_write() { buyers / 2 } else { 0 };
        readers.unwrap_or(usual).min(buyers)
    }

    /// Whether any client compares the stock with the number of orders. Only such a client can show a
    /// [`TornRead`](ViolationKind::TornRead).
    #[doc(hidden)]
    pub fn has_readers(&self) -> bool {
        self.readers() > 0 || self.shop.lock_use.conversion == Conversion::Downgrade
    }

    /// Whether the buyers get the number for their writes from the store: a fencing token or a version.
    #[doc(hidden)]
    pub fn store_issues_tokens(&self) -> bool {
        self.shop.lock_use.token_from != TokenFrom::Lock && self.why_no_claims().is_none()
    }

    /// Whether the store checks a version that only a write raises.
    #[doc(hidden)]
    pub fn store_has_version(&self) -> bool {
        self.shop.lock_use.token_from == TokenFrom::Version && self.store_issues_tokens()
    }

    /// Returns the requests on which the store checks tokens. A store that issues tokens also checks them.
    #[doc(hidden)]
    pub fn fencing(&self) -> Fencing {
        match self.shop.fencing {
            Fencing::Off if self.store_issues_tokens() => Fencing::ReadsAndWrites,
            fencing => fencing,
        }
    }

    /// Whether the clients buy. Those of [`worker`](crate::own::worker) and of [`Scenario::with_clients`] do the user's work instead.
    #[doc(hidden)]
    pub const fn uses_shop(&self) -> bool {
        !matches!(&self.lock, Recipe::Own(own) if !own.buys) && !self.is_own_sale()
    }

    /// Whether the stock is in the lock's database, and not in the store.
    #[doc(hidden)]
    pub fn has_stock_in_database(&self) -> bool {
        self.shop.stock_in == StockPlace::Database && self.lock.can_keep_stock()
    }

    /// Whether the buyers get fencing tokens from the lock. They take none for a stock in the lock's database.
    #[doc(hidden)]
    pub fn lock_gives_tokens(&self) -> bool {
        self.lock.gives_tokens() && !self.has_stock_in_database()
    }

    /// Returns what the recipe knows of its servers.
    fn topology(&self) -> Topology<'_> {
        let servers = self.backend.as_ref().map_or(Topology::NONE, Backend::topology);
        Topology { has_stock: self.has_stock_in_database(), ..servers }
    }

    /// Whether the store checks the lock's tokens, although the lock has none.
    #[doc(hidden)]
    pub fn lacks_tokens(&self) -> bool {
        self.shop.fencing != Fencing::Off
            && !self.store_issues_tokens()
            && !self.lock.sends_tokens(self.topology())
            && !self.lock_gives_tokens()
    }

    /// Says why no buyer of this scenario can claim a token.
    #[doc(hidden)]
    pub fn why_no_claims(&self) -> Option<&'static str> {
        match &self.lock {
            _ if !self.uses_shop() => Some("your own code does the work under the lock"),
            _ if self.shop.stock_in.is_in_redis() => {
                Some("the store's token does not protect a stock in Redis")
            }
            _ if self.has_stock_in_database() => Some(
                "the database with the stock and the lock issues no tokens, and checks no version",
            ),
            lock if lock.permits() > 1 || *lock == Recipe::ConditionalUpdate => {
                Some("an order is one conditional update here, which needs no token")
            }
            _ => None,
        }
    }

    /// Returns the settings that apply to a user's own lock.
    fn lock_use_of_own_code(&self) -> LockUse {
        let mut lock_use = LockUse::default();
        lock_use.token_from = self.shop.lock_use.token_from;
        lock_use.rivals_after = self.shop.lock_use.rivals_after;
        lock_use.hold = self.shop.lock_use.hold.filter(|_| self.uses_shop());
        lock_use
    }

    /// Returns the judge's settings for runs of this scenario.
    pub fn judge_settings(&self) -> JudgeSettings {
        let recovery = self.backend.as_ref().map(Backend::recovers_after).unwrap_or_default();
        let enough = || self.lock.stuck_after().saturating_add(recovery);
        let stuck_after = self.stuck_after.unwrap_or_else(enough);
        let mut settings = JudgeSettings::new(stuck_after, self.lock_home());
        settings.max_wait = self.max_wait;
        settings.job_every = self.shop.lock_use.job.as_ref().map(|job| job.every);
        settings.invariants = self.invariants.clone();
        settings.judges_tokens = self.judges_tokens();
        let of_tasks = self.tasks.iter().flat_map(|it| it.shows.iter().chain(&it.avoids));
        let names = |kind| self.expectation_names(kind) || of_tasks.clone().any(|it| *it == kind);
        settings.judges_lost_lock = self.judges_lost_lock || names(ViolationKind::LostLock);
        settings.judges_undersell = self.judges_undersell || names(ViolationKind::Undersell);
        settings
    }

    /// A token that the real library does not hand out counts only if the scenario relies on it.
    fn judges_tokens(&self) -> bool {
        !self.lock.adds_tokens()
            || self.shop.fencing != Fencing::Off
            || self.expectation_names(ViolationKind::TokenRegression)
    }

    /// Returns the scenario such that the judge looks for this kind of violation.
    #[doc(hidden)]
    pub fn judged_for(mut self, kind: Option<ViolationKind>) -> Self {
        self.judges_lost_lock |= kind == Some(ViolationKind::LostLock);
        self.judges_undersell |= kind == Some(ViolationKind::Undersell);
        if kind == Some(ViolationKind::TokenRegression) && !self.judges_tokens() {
            self.expect.get_or_insert_default().extend(kind);
        }
        self
    }

    /// Returns the lease that the servers grant. ZooKeeper keeps a session within its own limits.
    #[doc(hidden)]
    pub fn granted_lease(&self) -> Option<Duration> {
        let asked = self.lock.lease()?;
        Some(self.backend.as_ref().map_or(asked, |servers| servers.granted_lease(asked)))
    }

    /// Returns the server that a fault means by `master` when a run begins. `None` if no single server
    /// has the lock.
    fn first_master(&self) -> Option<String> {
        let backend = self.backend.as_ref().filter(|backend| !backend.is_majority())?;
        backend.grantors(self.key().as_ref()).into_iter().next()
    }

    /// Whether one of the scenario's own faults names `master`.
    fn names_master(&self) -> bool {
        self.faults.iter().any(|fault| fault.action.nodes().contains(&fencepost_faults::MASTER))
    }

    /// Returns the servers that keep the locks, by their node ids.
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

    /// Returns the names of all nodes, in the order of their numbers: the store, the store of the
    /// orders, the backend's servers, the Sentinels, the buyers or their processes, the load, the
    /// operator.
    pub fn node_names(&self) -> Vec<String> {
        self.nodes().into_iter().map(|(name, _)| name).collect()
    }

    /// Returns the names of the nodes with their roles.
    #[doc(hidden)]
    pub fn nodes(&self) -> Vec<(String, Role)> {
        let masters = self.backend.as_ref().map_or(0, Backend::masters);
        let keeps = |place| if place < masters { Role::Server } else { Role::Replica };
        let stores = ["store".to_owned()].into_iter().chain(self.orders_name());
        let stores = stores.map(|name| (name, Role::Store));
        let servers = self.lock_server_names().into_iter().enumerate();
        let servers = servers.map(|(place, name)| (name, keeps(place)));
        let watchers = self.watcher_names().into_iter().map(|name| (name, Role::Sentinel));
        let clients = self.client_names().into_iter().map(|name| (name, Role::Client));
        let load = self.load.as_ref().map(|_| ("load".to_owned(), Role::Other));
        let operator = self.operator().map(|_| ("operator".to_owned(), Role::Other));
        let test = self.is_own_sale().then(|| (TEST_NODE.to_owned(), Role::Other));
        let others = test.into_iter().chain(load).chain(operator);
        stores.chain(servers).chain(watchers).chain(clients).chain(others).collect()
    }

    /// Returns the operator that changes the servers during a run, if there is one.
    fn operator(&self) -> Option<Operator> {
        self.backend.as_ref()?.operator(&self.key()?)
    }

    /// The name of the store of the orders, if there is one.
    fn orders_name(&self) -> Option<String> {
        (self.shop.has_order_store() && !self.is_own_sale()).then(|| "orders".to_owned())
    }

    /// The names of the servers that the lock lives on.
    fn lock_server_names(&self) -> Vec<String> {
        self.backend.as_ref().map(Backend::server_names).unwrap_or_default()
    }

    /// The names of the servers that watch those.
    fn watcher_names(&self) -> Vec<String> {
        self.backend.as_ref().map(Backend::watcher_names).unwrap_or_default()
    }

    /// Returns the names of the nodes that take the command for a failover.
    fn failover_targets(&self) -> Vec<String> {
        self.backend.as_ref().map(Backend::failover_targets).unwrap_or_default()
    }

    /// The names of the nodes that the buyers are on.
    fn client_names(&self) -> Vec<String> {
        let processes = self.backend.as_ref().and_then(Backend::processes);
        let (kind, number) = match processes {
            Some(processes) => ("jvm", processes),
            None if self.is_own_sale() => ("client", self.shop.buyers),
            None => ("buyer", self.shop.buyers),
        };
        (1..=number).map(|number| format!("{kind}-{number}")).collect()
    }
}
