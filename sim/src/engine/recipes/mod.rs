//! The recipes of a scenario: how the buyers lock, with their settings.

mod any_lock;
mod client;
mod compared;
mod curator;
mod ephemeral_node;
mod jvm;
mod laravel_schedule;
mod leader;
mod lease_row;
mod lock_registry;
mod method;
mod node_redlock;
mod options;
mod own;
mod postgresql;
mod read_write;
mod redis;
mod redis_py;
mod redisson;
mod redlock;
mod rows;
mod semaphore;
mod set_nx_ifeq;
mod set_nx_renewed;
mod shedlock;
mod unlocked;
mod zookeeper;

use std::sync::LazyLock;
use std::time::Duration;

use fencepost_faults::toml::{Keys, Table, same_name};
use fencepost_models::locks::curator::{
    CuratorReadWriteSettings, CuratorSemaphoreSettings, CuratorSettings, LeaderLatchSettings,
    LeaderSelectorSettings,
};
use fencepost_models::locks::jvm::JvmLockSettings;
use fencepost_models::locks::laravel_schedule::LaravelScheduleSettings;
use fencepost_models::locks::lease_row::LeaseRowSettings;
use fencepost_models::locks::lock_registry::LockRegistrySettings;
use fencepost_models::locks::postgresql::{PgLockSettings, StockIn};
use fencepost_models::locks::redis::RedisLockSettings;
use fencepost_models::locks::redis::redis_py::RedisPySettings;
use fencepost_models::locks::redis::set_nx_ifeq::IfeqLockSettings;
use fencepost_models::locks::redis::set_nx_renewed::RenewedLockSettings;
use fencepost_models::locks::redis_semaphore::RedisSemaphoreSettings;
use fencepost_models::locks::redisson::RedissonSettings;
use fencepost_models::locks::redisson::fair::FairLockSettings;
use fencepost_models::locks::redisson::spin::SpinLockSettings;
use fencepost_models::locks::redlock::RedlockSettings;
use fencepost_models::locks::redlock::node::NodeRedlockSettings;
use fencepost_models::locks::rows::dynamodb::DynamoDbLockSettings;
use fencepost_models::locks::rows::kubernetes::KubernetesLeaseSettings;
use fencepost_models::locks::rows::quartz::QuartzSettings;
use fencepost_models::locks::rows::s3::S3LockSettings;
use fencepost_models::locks::rows::solid_queue::SolidQueueSettings;
use fencepost_models::locks::shedlock::ShedLockSettings;
use fencepost_models::locks::zookeeper::{EphemeralNodeSettings, ZooKeeperLockSettings};
use fencepost_models::machine::Boot;
use fencepost_models::note::Name;
use fencepost_models::process::Process;

pub use self::client::{Buyers, Client};
pub use self::compared::{Compared, LEASE};
use self::method::Method;
pub use self::redisson::RedissonMulti;
use crate::backends::{Backend, Servers, Version};
use crate::own::OwnRecipe;

/// How the buyers lock.
///
/// ```
/// use std::time::Duration;
/// use fencepost::models::locks::redlock::RedlockSettings;
/// use fencepost::scenario::{Backend, Recipe, RedisIndependent, Scenario};
///
/// let five = Backend::RedisIndependent(RedisIndependent::default());
/// let redlock = Recipe::Redlock(RedlockSettings { ttl: Duration::from_secs(3), ..Default::default() });
/// assert!(redlock.fits(Some(&five)) && !redlock.gives_tokens());
/// let sale = Scenario::default().but(|s| (s.lock, s.backend) = (redlock, Some(five)));
/// assert!(sale.run(1)?.verdict.violations.is_empty());
/// # Ok::<(), fencepost::scenario::Failure>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Recipe {
    /// No lock: the buyers race.
    None,
    /// No lock: the store changes the stock only if it is still what the buyer has read.
    ConditionalUpdate,
    /// A lock in the memory of each process.
    Jvm(JvmLockSettings),
    /// `SET NX PX`, released with compare-and-delete.
    SetNx(RedisLockSettings),
    /// `SET NX PX`, released with a bare `DEL`.
    SetNxPlainDel(RedisLockSettings),
    /// `SETNX`, then `EXPIRE`, released with compare-and-delete. The lease is in whole seconds.
    SetnxExpire(RedisLockSettings),
    /// Redisson's `RLock`: a hash with the holder's id, a watchdog that renews the lease, and a
    /// channel that wakes waiting clients.
    Redisson(RedissonSettings),
    /// Redisson's `RFencedLock`: an `RLock` with fencing tokens.
    RedissonFenced(RedissonSettings),
    /// Redisson's `RedissonMultiLock` and `RedissonRedLock`: an `RLock` on each of several servers.
    RedissonMulti(RedissonMulti),
    /// RedLock: a majority of independent Redis servers.
    Redlock(RedlockSettings),
    /// The recipe of ZooKeeper's documentation: each client creates an ephemeral sequential node,
    /// and the lowest node holds the lock.
    ZooKeeper(ZooKeeperLockSettings),
    /// Curator's `InterProcessMutex`.
    Curator(CuratorSettings),
    /// A lease in a database row, as in ShedLock.
    LeaseRow(LeaseRowSettings),
    /// Spring Integration's `RedisLockRegistry`: a lock in the memory of each process, and one on Redis
    /// behind it.
    LockRegistry(LockRegistrySettings),
    /// Curator's `LeaderLatch`: a role that a client keeps until it loses it.
    LeaderLatch(LeaderLatchSettings),
    /// Curator's `LeaderSelector`: a role that clients take in turn.
    LeaderSelector(LeaderSelectorSettings),
    /// One ephemeral node of ZooKeeper: the client that creates it holds the lock.
    EphemeralNode(EphemeralNodeSettings),
    /// Redisson's `RReadWriteLock`.
    RedissonReadWrite(RedissonSettings),
    /// Curator's `InterProcessReadWriteLock`.
    CuratorReadWrite(CuratorReadWriteSettings),
    /// Redisson's `RedissonSpinLock`: an `RLock` whose waiting clients ask again and again.
    RedissonSpin(SpinLockSettings),
    /// Redisson's `RedissonFairLock`: an `RLock` whose waiting clients stand in a queue.
    RedissonFair(FairLockSettings),
    /// redis-py's `Lock`, on a client that sends a command again if it got no answer.
    RedisPy(RedisPySettings),
    /// node-redlock, the npm package `redlock`, on ioredis.
    NodeRedlock(NodeRedlockSettings),
    /// The `Semaphore` of redis-semaphore, an npm package.
    RedisSemaphore(RedisSemaphoreSettings),
    /// Curator's `InterProcessSemaphoreV2`.
    CuratorSemaphore(CuratorSemaphoreSettings),
    /// An advisory lock of PostgreSQL.
    PgAdvisory(PgLockSettings),
    /// The lock of a row in PostgreSQL: `SELECT … FOR UPDATE`.
    PgRow(PgLockSettings),
    /// Your own lock. See [`crate::own`]. A scenario file cannot name it.
    Own(OwnRecipe),
    /// `SET NX PX`, released with `GET`, then `DEL`.
    SetNxGetDel(RedisLockSettings),
    /// `SET NX PX` with a lease that the holder renews.
    SetNxRenewed(RenewedLockSettings),
    /// `SET NX PX` with `IFEQ`, and `DELEX` or `DELIFEQ`, in place of scripts. It can wait for the disk.
    SetNxIfeq(IfeqLockSettings),
    /// ShedLock, for scheduled jobs, on Redis or in a database.
    ShedLock(ShedLockSettings),
    /// A job of a Quartz cluster that must not run twice at the same time.
    Quartz(QuartzSettings),
    /// Solid Queue's `limits_concurrency`, with the heartbeats of its workers.
    SolidQueue(SolidQueueSettings),
    /// The leader election of Kubernetes' client-go: a role, with a Lease.
    KubernetesLease(KubernetesLeaseSettings),
    /// The DynamoDB lock client of AWS.
    DynamoDbLock(DynamoDbLockSettings),
    /// A lock file in an object store with conditional writes.
    S3Lock(S3LockSettings),
    /// `withoutOverlapping` and `onOneServer` of Laravel's scheduler.
    LaravelSchedule(LaravelScheduleSettings),
}

/// The list of all recipes: for each the type that has all that is special about it. `$Method` is that type, and `$it` the
/// settings.
macro_rules! each {
    ($recipe:expr, $Method:ident, $it:ident => $value:expr) => {
        match $recipe {
            Recipe::None => each!(@ unlocked::Unlocked, $Method => { let $it = &mut (); $value }),
            Recipe::ConditionalUpdate => each!(@ unlocked::ConditionalUpdate, $Method => { let $it = &mut (); $value }),
            Recipe::Jvm($it) => each!(@ jvm::Jvm, $Method => $value),
            Recipe::SetNx($it) => each!(@ redis::SetNx, $Method => $value),
            Recipe::SetNxPlainDel($it) => each!(@ redis::SetNxPlainDel, $Method => $value),
            Recipe::SetnxExpire($it) => each!(@ redis::SetnxExpire, $Method => $value),
            Recipe::Redisson($it) => each!(@ redisson::Redisson, $Method => $value),
            Recipe::RedissonFenced($it) => each!(@ redisson::Fenced, $Method => $value),
            Recipe::RedissonMulti($it) => each!(@ redisson::Multi, $Method => $value),
            Recipe::Redlock($it) => each!(@ redlock::Redlock, $Method => $value),
            Recipe::ZooKeeper($it) => each!(@ zookeeper::ZooKeeper, $Method => $value),
            Recipe::Curator($it) => each!(@ curator::Curator, $Method => $value),
            Recipe::LeaseRow($it) => each!(@ lease_row::LeaseRow, $Method => $value),
            Recipe::LockRegistry($it) => each!(@ lock_registry::Registry, $Method => $value),
            Recipe::LeaderLatch($it) => each!(@ leader::Latch, $Method => $value),
            Recipe::LeaderSelector($it) => each!(@ leader::Selector, $Method => $value),
            Recipe::EphemeralNode($it) => each!(@ ephemeral_node::EphemeralNode, $Method => $value),
            Recipe::RedissonReadWrite($it) => each!(@ read_write::RedissonReadWrite, $Method => $value),
            Recipe::CuratorReadWrite($it) => each!(@ read_write::CuratorReadWrite, $Method => $value),
            Recipe::RedissonSpin($it) => each!(@ redisson::Spin, $Method => $value),
            Recipe::RedissonFair($it) => each!(@ redisson::Fair, $Method => $value),
            Recipe::RedisPy($it) => each!(@ redis_py::RedisPy, $Method => $value),
            Recipe::NodeRedlock($it) => each!(@ node_redlock::NodeRedlock, $Method => $value),
            Recipe::RedisSemaphore($it) => each!(@ semaphore::RedisSemaphore, $Method => $value),
            Recipe::CuratorSemaphore($it) => each!(@ semaphore::CuratorSemaphore, $Method => $value),
            Recipe::PgAdvisory($it) => each!(@ postgresql::Advisory, $Method => $value),
            Recipe::PgRow($it) => each!(@ postgresql::Row, $Method => $value),
            Recipe::Own($it) => each!(@ own::Own, $Method => $value),
            Recipe::SetNxGetDel($it) => each!(@ redis::SetNxGetDel, $Method => $value),
            Recipe::SetNxIfeq($it) => each!(@ set_nx_ifeq::SetNxIfeq, $Method => $value),
            Recipe::SetNxRenewed($it) => each!(@ set_nx_renewed::SetNxRenewed, $Method => $value),
            Recipe::ShedLock($it) => each!(@ shedlock::ShedLock, $Method => $value),
            Recipe::Quartz($it) => each!(@ rows::Quartz, $Method => $value),
            Recipe::SolidQueue($it) => each!(@ rows::SolidQueue, $Method => $value),
            Recipe::KubernetesLease($it) => each!(@ rows::Kubernetes, $Method => $value),
            Recipe::DynamoDbLock($it) => each!(@ rows::DynamoDb, $Method => $value),
            Recipe::S3Lock($it) => each!(@ rows::S3, $Method => $value),
            Recipe::LaravelSchedule($it) => each!(@ laravel_schedule::LaravelSchedule, $Method => $value),
        }
    };
    (@ $method:ty, $Method:ident => $value:expr) => {{
        type $Method = $method;
        $value
    }};
}

impl Recipe {
    /// Returns every recipe that a scenario file can name, with its default settings.
    pub fn list() -> &'static [Self] {
        static LIST: LazyLock<Vec<Recipe>> = LazyLock::new(Recipe::with_defaults);
        &LIST
    }

    /// Returns the first 37 of [`Recipe::list`]. The array never grows, because its length is part of its type.
    #[deprecated(note = "lacks every newer recipe: use `Recipe::list`")]
    pub fn all() -> [Self; 37] {
        std::array::from_fn(|place| Self::list()[place].clone())
    }

    /// A new recipe comes last, so that `all` stays as it is.
    fn with_defaults() -> Vec<Self> {
        let redis = RedisLockSettings::default;
        let redisson = RedissonSettings::default;
        vec![
            Self::None,
            Self::ConditionalUpdate,
            Self::Jvm(JvmLockSettings::default()),
            Self::SetNx(redis()),
            Self::SetNxPlainDel(redis()),
            Self::SetnxExpire(redis()),
            Self::Redisson(redisson()),
            Self::RedissonFenced(redisson()),
            Self::RedissonMulti(RedissonMulti::default()),
            Self::Redlock(RedlockSettings::default()),
            Self::ZooKeeper(ZooKeeperLockSettings::default()),
            Self::Curator(CuratorSettings::default()),
            Self::LeaseRow(LeaseRowSettings::default()),
            Self::LockRegistry(LockRegistrySettings::default()),
            Self::LeaderLatch(LeaderLatchSettings::default()),
            Self::LeaderSelector(LeaderSelectorSettings::default()),
            Self::EphemeralNode(EphemeralNodeSettings::default()),
            Self::RedissonReadWrite(redisson()),
            Self::CuratorReadWrite(CuratorReadWriteSettings::default()),
            Self::SetNxGetDel(redis()),
            Self::SetNxRenewed(RenewedLockSettings::default()),
            Self::SetNxIfeq(IfeqLockSettings::default()),
            Self::ShedLock(ShedLockSettings::default()),
            Self::LaravelSchedule(LaravelScheduleSettings::default()),
            Self::Quartz(QuartzSettings::default()),
            Self::SolidQueue(SolidQueueSettings::default()),
            Self::KubernetesLease(KubernetesLeaseSettings::default()),
            Self::DynamoDbLock(DynamoDbLockSettings::default()),
            Self::S3Lock(S3LockSettings::default()),
            Self::PgAdvisory(postgresql::Advisory::defaults()),
            Self::PgRow(postgresql::Row::defaults()),
            Self::RedissonSpin(SpinLockSettings::default()),
            Self::RedissonFair(FairLockSettings::default()),
            Self::RedisPy(RedisPySettings::default()),
            Self::NodeRedlock(NodeRedlockSettings::default()),
            Self::RedisSemaphore(RedisSemaphoreSettings::default()),
            Self::CuratorSemaphore(CuratorSemaphoreSettings::default()),
        ]
    }

    /// Returns the recipe with that name, with its default settings, or `None` if the name is
    /// unknown. Upper and lower case are the same.
    ///
    /// ```
    /// use fencepost::scenario::Recipe;
    ///
    /// assert_eq!(Recipe::named("SET_NX"), Recipe::named("set-nx"));
    /// assert_eq!(Recipe::named("advisory"), None);
    /// ```
    pub fn named(name: &str) -> Option<Self> {
        let all = Self::list();
        let meant = same_name(name, all.iter().map(Self::as_str))?;
        all.iter().find(|recipe| recipe.as_str() == meant).cloned()
    }

    /// Returns the recipe's name in scenario files.
    pub const fn as_str(&self) -> &'static str {
        each!(self, M, _it => M::NAME)
    }

    /// Returns the settings of a lock that polls one key of a Redis, or `None` for other recipes.
    pub const fn redis(&self) -> Option<&RedisLockSettings> {
        match self {
            Self::SetNx(settings)
            | Self::SetNxPlainDel(settings)
            | Self::SetNxGetDel(settings)
            | Self::SetnxExpire(settings)
            | Self::SetNxIfeq(IfeqLockSettings { lock: settings, .. })
            | Self::SetNxRenewed(RenewedLockSettings { lock: settings, .. }) => Some(settings),
            _ => None,
        }
    }

    /// Returns the command that the recipe needs and a release lacks, if there is one.
    pub(crate) fn missing_in(&self, version: Version) -> Option<&'static str> {
        each!(self, M, it => M::missing_in(it, version))
    }

    /// Returns the settings of a Redisson lock, or `None` for other recipes.
    pub const fn redisson(&self) -> Option<&RedissonSettings> {
        match self {
            Self::Redisson(settings)
            | Self::RedissonFenced(settings)
            | Self::RedissonReadWrite(settings)
            | Self::RedissonMulti(RedissonMulti { lock: settings, .. })
            | Self::RedissonSpin(SpinLockSettings { lock: settings, .. })
            | Self::RedissonFair(FairLockSettings { lock: settings, .. }) => Some(settings),
            _ => None,
        }
    }

    /// Returns the Redis key of the lock, or `None` if the lock is not on a Redis. For your own
    /// lock, this is its name.
    pub fn key(&self) -> Option<&Name> {
        match self {
            Self::Own(own) => return Some(&own.name),
            Self::RedisPy(settings) => return Some(&settings.key),
            Self::ShedLock(settings) => return Some(&settings.key),
            Self::LaravelSchedule(settings) => return Some(&settings.key),
            Self::RedisSemaphore(semaphore) => return Some(&semaphore.key),
            _ => {}
        }
        let redis = self.redis().map(|settings| &settings.key);
        let registry = match self {
            Self::LockRegistry(settings) => Some(&settings.key),
            _ => None,
        };
        redis.or_else(|| self.redisson().map(|settings| &settings.key)).or(registry)
    }

    /// Returns whether a client that waits for the lock needs a subscription of its Redisson object.
    pub(crate) const fn needs_subscription(&self) -> bool {
        self.redisson().is_some() && !matches!(self, Self::RedissonSpin(_))
    }

    /// Returns whether the lock gives fencing tokens that grow with every grant.
    pub const fn gives_tokens(&self) -> bool {
        match self {
            Self::Own(own) => own.gives_tokens,
            recipe => each!(recipe, M, _it => M::GIVES_TOKENS) && !recipe.has_stock(),
        }
    }

    /// Returns whether the client knows when its lease ends. Only the servers know when a session
    /// ends.
    pub const fn knows_its_end(&self) -> bool {
        self.lease().is_some() && each!(self, M, _it => M::KNOWS_ITS_END)
    }

    /// Returns whether a client that holds the lock can enter it again. With other locks, the
    /// client waits for itself until its lease is over.
    pub const fn is_reentrant(&self) -> bool {
        each!(self, M, _it => M::IS_REENTRANT)
    }

    /// Returns whether clients that only read can share the lock.
    pub const fn is_read_write(&self) -> bool {
        each!(self, M, _it => M::IS_READ_WRITE)
    }

    /// Returns whether a client can wait for the lock. Otherwise there is no lock, or the client asks
    /// only once.
    pub const fn waits(&self) -> bool {
        each!(self, M, _it => M::WAITS)
    }

    /// Returns whether the recipe locks anything.
    pub const fn is_lock(&self) -> bool {
        each!(self, M, _it => M::IS_LOCK)
    }

    /// Returns how long a grant lasts unless it is renewed. For a session, this is the timeout that
    /// the client asks for.
    ///
    /// `None` if the recipe is not a lock, or if only the holder can end the grant.
    pub const fn lease(&self) -> Option<Duration> {
        each!(self, M, it => M::lease(it))
    }

    /// Returns the key in `[lock]` that sets the lease.
    pub const fn lease_key(&self) -> &'static str {
        each!(self, M, _it => M::LEASE_KEY)
    }

    /// Returns the longest time that a correct lock stays taken after its holder has died, without
    /// faults. It is the rest of the lease, and the time until a waiting client looks again.
    pub fn free_again_after(&self) -> Duration {
        self.lease().unwrap_or_default().saturating_add(each!(self, M, it => M::round(it)))
    }

    /// Returns after how long the judge calls a free lock stuck, if clients wait for it and the
    /// scenario sets no other time.
    ///
    /// The time is two leases and two rounds of polling, rounded up to the next second, and at
    /// least ten seconds. A correct lock needs less. When the last fault is over and the last
    /// holder is gone, the key may last for one more lease. A delayed request may then set it once
    /// again, for a client that no longer waits for the answer. A waiting client looks at most one
    /// round after the key is gone.
    ///
    /// The time is ten minutes at most. With a lease of a day, a client that waits for a dead
    /// holder does no work for a day, even if the lock works as designed.
    pub fn stuck_after(&self) -> Duration {
        const LEAST_SECONDS: u64 = 10;
        const MOST_SECONDS: u64 = 600;
        let enough = self.free_again_after().saturating_mul(2);
        let seconds = enough.as_secs().saturating_add(1);
        Duration::from_secs(seconds.clamp(LEAST_SECONDS, MOST_SECONDS))
    }

    /// Returns the backends on which the recipe can lock, with their default settings.
    pub fn backends(&self) -> Vec<Backend> {
        Backend::list().iter().filter(|backend| self.fits(Some(backend))).cloned().collect()
    }

    /// Returns whether the recipe can lock on that backend. A recipe without a lock fits every
    /// backend.
    pub const fn fits(&self, backend: Option<&Backend>) -> bool {
        match (self, backend) {
            // Whose threads would it lock out?
            (Self::Own(_), backend) => !matches!(backend, Some(Backend::Memory { .. })),
            (recipe, _) if !recipe.is_lock() => true,
            (recipe, Some(backend)) => {
                each!(recipe, M, _it => contains(M::ON, backend.as_str()))
            }
            (_, None) => false,
        }
    }

    /// See [`Method::CAN_BE_TWO`].
    pub(crate) const fn can_be_two(&self) -> bool {
        each!(self, M, _it => M::CAN_BE_TWO)
    }

    /// See [`Method::ADDS_TOKENS`].
    pub(crate) const fn adds_tokens(&self) -> bool {
        each!(self, M, _it => M::ADDS_TOKENS)
    }

    /// See [`Method::CAN_ASK_ONCE`].
    pub(crate) const fn can_ask_once(&self) -> bool {
        !self.waits() || each!(self, M, _it => M::CAN_ASK_ONCE)
    }

    /// See [`Method::IS_ROLE`].
    pub(crate) const fn is_role(&self) -> bool {
        each!(self, M, _it => M::IS_ROLE)
    }

    /// See [`Method::EVENTS`].
    pub(crate) const fn events(&self) -> &'static [&'static str] {
        each!(self, M, _it => M::EVENTS)
    }

    /// See [`Method::GRANTS`].
    pub(crate) const fn grants(&self) -> Option<&'static [&'static str]> {
        each!(self, M, _it => M::GRANTS)
    }

    /// See [`Method::sends_tokens`].
    pub(crate) fn sends_tokens(&self) -> bool {
        each!(self, M, it => M::sends_tokens(it))
    }

    /// How many clients can hold the lock at the same time, unless they share it to read.
    pub(crate) const fn permits(&self) -> u32 {
        match self {
            Self::RedisSemaphore(semaphore) => semaphore.permits,
            Self::CuratorSemaphore(semaphore) => semaphore.permits,
            _ => 1,
        }
    }

    /// Whether the stock is in the lock's database, and not in the store.
    pub(crate) const fn has_stock(&self) -> bool {
        match self {
            Self::PgAdvisory(it) | Self::PgRow(it) => matches!(it.stock_in, StockIn::Database),
            _ => false,
        }
    }

    /// See [`Method::is_renewed`].
    pub(crate) fn is_renewed(&self) -> bool {
        each!(self, M, it => M::is_renewed(it))
    }

    /// See [`Method::keys`].
    pub(crate) fn keys(&mut self, keys: &mut Keys<'_, '_>) {
        each!(self, M, it => M::keys(it, keys));
    }

    /// See [`Method::check`].
    pub(crate) fn check(&self, table: &mut Table<'_>) {
        each!(self, M, it => M::check(it, table));
    }

    /// See [`Method::misplaced`].
    pub(crate) fn misplaced(&self, backend: Option<&Backend>) -> Vec<String> {
        each!(self, M, it => M::misplaced(it, backend))
    }

    /// See [`Method::start`].
    pub(crate) fn start(&self, boot: Boot, client: &Client, servers: &Servers) -> Process {
        each!(self, M, it => M::start(it, boot, client, servers))
    }

    /// See [`Method::compared`].
    pub(crate) fn compared(&self) -> Vec<Compared> {
        each!(self, M, _it => M::compared())
    }
}

/// Whether a name is in a list.
const fn contains(names: &[&str], name: &str) -> bool {
    let mut place = 0;
    while place < names.len() {
        if is_same(names[place].as_bytes(), name.as_bytes()) {
            return true;
        }
        place += 1;
    }
    false
}

const fn is_same(one: &[u8], other: &[u8]) -> bool {
    let mut place = 0;
    while place < one.len() && place < other.len() && one[place] == other[place] {
        place += 1;
    }
    place == one.len() && place == other.len()
}
