//! The recipes of Redisson's locks.

mod fair;
mod spin;

use std::time::Duration;

use fencepost_faults::toml::{Keys, Maybe, OneOf, Switch, Time, Unit};
use fencepost_models::locks::redisson::multi::{Needs, RedissonMultiLock};
use fencepost_models::locks::redisson::rlock::RLock;
use fencepost_models::locks::redisson::{RedissonOptions, RedissonSettings};
use fencepost_models::machine::Boot;
use fencepost_models::process::Process;
use fencepost_models::redis::server::Persistence;

pub use self::fair::Fair;
pub use self::spin::Spin;
use super::Recipe;
use super::client::{Client, second};
use super::compared::{Compared, LEASE, masters, redis, sentinel};
use super::method::Method;
use super::options::ignores_lease;
use super::redis::ON_ONE_KEY;
use crate::backends::{Backend, Servers};
use crate::keys::{INSTANT, KEY, MILLISECOND};

/// A Redisson lock on each of several servers, used as one lock.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RedissonMulti {
    /// The settings of the lock on each server.
    pub lock: RedissonSettings,
    /// How many of the locks a client needs.
    pub needs: Needs,
}

pub const MILLISECONDS_OF_PEXPIRE: Unit =
    Unit { one: MILLISECOND, name: "milliseconds", why: "`PEXPIRE` accepts no fractions" };

/// The recipe `redisson`.
pub struct Redisson;

/// The recipe `redisson-fenced`.
pub struct Fenced;

/// The recipe `redisson-multi`.
pub struct Multi;

impl Redisson {
    pub const fn lease(it: &RedissonSettings) -> Option<Duration> {
        Some(it.lasts())
    }
}

impl Fenced {
    pub const fn lease(it: &RedissonSettings) -> Option<Duration> {
        Some(it.lasts())
    }
}

impl Multi {
    pub const fn lease(it: &RedissonMulti) -> Option<Duration> {
        Some(it.lock.lasts())
    }
}

impl Method for Redisson {
    type Settings = RedissonSettings;

    const NAME: &'static str = "redisson";
    const ON: &'static [&'static str] = ON_ONE_KEY;
    const CAN_ASK_ONCE: bool = true;
    const CAN_BE_TWO: bool = true;
    const GIVES_TOKENS: bool = false;
    const IS_REENTRANT: bool = true;
    const LEASE_KEY: &'static str = "watchdog_timeout";

    fn round(it: &RedissonSettings) -> Duration {
        round(it)
    }

    fn keys(it: &mut RedissonSettings, keys: &mut Keys<'_, '_>) {
        lock_keys(it, keys);
    }

    fn is_renewed(it: &RedissonSettings) -> bool {
        it.lease.is_none()
    }

    fn misplaced(it: &RedissonSettings, backend: Option<&Backend>) -> Vec<String> {
        misplaced(it, backend)
    }

    fn start(it: &RedissonSettings, boot: Boot, client: &Client, servers: &Servers) -> Process {
        let retries = client.lock_use.redisson.retries;
        let (address, subscriptions) = (servers.address.clone(), client.lock_use.subscriptions);
        client.buys_under_one_or_two(boot, both(it), move |host, it| {
            RLock::plain(host, address.clone(), it.clone()).sharing(subscriptions).retrying(retries)
        })
    }

    fn compared() -> Vec<Compared> {
        let lease = RedissonSettings { lease: Some(LEASE), ..RedissonSettings::default() };
        let row = |name, title, lock| {
            Compared::new(name, title, Recipe::Redisson(lock), redis(Persistence::None))
        };
        // As an application has it that sets nothing: its lease is longer than those of the other rows.
        let usual = Recipe::Redisson(RedissonSettings::default());
        let title = "Redisson RLock, Redis Sentinel, down after 5s";
        vec![
            row("redisson", "Redisson RLock, one Redis, 10s watchdog", watchdog()),
            row("redisson-lease", "Redisson RLock with a 10s lease, one Redis", lease),
            Compared::new("rlock-sentinel", title, usual, sentinel()),
        ]
    }
}

impl Method for Fenced {
    type Settings = RedissonSettings;

    const NAME: &'static str = "redisson-fenced";
    const ON: &'static [&'static str] = ON_ONE_KEY;
    const CAN_ASK_ONCE: bool = true;
    const CAN_BE_TWO: bool = true;
    const IS_REENTRANT: bool = true;
    const LEASE_KEY: &'static str = Redisson::LEASE_KEY;

    fn round(it: &RedissonSettings) -> Duration {
        round(it)
    }

    fn keys(it: &mut RedissonSettings, keys: &mut Keys<'_, '_>) {
        lock_keys(it, keys);
    }

    fn is_renewed(it: &RedissonSettings) -> bool {
        it.lease.is_none()
    }

    fn misplaced(it: &RedissonSettings, backend: Option<&Backend>) -> Vec<String> {
        misplaced(it, backend)
    }

    fn start(it: &RedissonSettings, boot: Boot, client: &Client, servers: &Servers) -> Process {
        let retries = client.lock_use.redisson.retries;
        let (address, subscriptions) = (servers.address.clone(), client.lock_use.subscriptions);
        let lease = it.lease.filter(|_| !ignores_lease(&client.lock_use));
        let it = &RedissonSettings { lease, ..it.clone() };
        client.buys_under_one_or_two(boot, both(it), move |host, it| {
            RLock::fenced(host, address.clone(), it.clone())
                .sharing(subscriptions)
                .retrying(retries)
        })
    }

    fn compared() -> Vec<Compared> {
        let lock = Recipe::RedissonFenced(watchdog());
        let title = "Redisson RFencedLock, Sentinel, 10s watchdog, down after 5s";
        vec![Compared::new("redisson-sentinel", title, lock, sentinel())]
    }
}

impl Method for Multi {
    type Settings = RedissonMulti;

    const NAME: &'static str = "redisson-multi";
    const ON: &'static [&'static str] = &["redis-independent"];
    const GIVES_TOKENS: bool = false;
    const IS_REENTRANT: bool = true;
    const LEASE_KEY: &'static str = Redisson::LEASE_KEY;

    fn round(it: &RedissonMulti) -> Duration {
        round(&it.lock)
    }

    fn keys(it: &mut RedissonMulti, keys: &mut Keys<'_, '_>) {
        lock_keys(&mut it.lock, keys);
        let needs = "how many of the servers have to grant the lock";
        keys.key("needs", needs, OneOf("quorum", &Needs::ALL), &mut it.needs);
    }

    fn is_renewed(it: &RedissonMulti) -> bool {
        it.lock.lease.is_none()
    }

    fn misplaced(it: &RedissonMulti, backend: Option<&Backend>) -> Vec<String> {
        misplaced(&it.lock, backend)
    }

    fn start(it: &RedissonMulti, boot: Boot, client: &Client, servers: &Servers) -> Process {
        let (nodes, settings, needs) = (servers.nodes.clone(), it.lock.clone(), it.needs);
        let subscriptions = client.lock_use.subscriptions;
        let RedissonOptions { retries, lease_unit, .. } = client.lock_use.redisson;
        client.buys_under(boot, move |host| {
            RedissonMultiLock::new(host, &nodes, settings.clone(), needs)
                .with_lease_in(lease_unit)
                .sharing(subscriptions)
                .retrying(retries)
        })
    }

    fn compared() -> Vec<Compared> {
        let lock = RedissonMulti { lock: watchdog(), needs: Needs::Majority };
        let title = "RedissonRedLock, 5 Redis, 10s watchdog";
        let (lock, backend) = (Recipe::RedissonMulti(lock), masters(Persistence::None));
        vec![Compared::new(Self::NAME, title, lock, backend)]
    }
}

/// A try that gets no answer is made five times, with two seconds between them at most. A client sleeps for as long as the
/// holder's lease was to last, which the lease itself stands for.
fn round(it: &RedissonSettings) -> Duration {
    const PAUSE: Duration = Duration::from_secs(2);
    let attempt = it.timeout.saturating_mul(2).saturating_add(it.slaves_sync_timeout);
    attempt.saturating_add(PAUSE).saturating_mul(5).saturating_add(it.retry)
}

fn lock_keys(it: &mut RedissonSettings, keys: &mut Keys<'_, '_>) {
    const WHOLE: Time = Time::whole(&MILLISECONDS_OF_PEXPIRE);
    let lease = "how long a grant lasts; without this key, a watchdog renews it";
    keys.key("lease", lease, Maybe(WHOLE), &mut it.lease);
    let watchdog =
        "how long a grant lasts if the watchdog does not renew it (`lockWatchdogTimeout`)";
    keys.key("watchdog_timeout", watchdog, WHOLE, &mut it.watchdog_timeout);
    let check = "whether a grant needs a replica's acknowledgement (`checkLockSyncedSlaves`)";
    keys.key("check_synced_slaves", check, Switch, &mut it.check_synced_slaves);
    let sync = "how long the replicas have to acknowledge a grant; shorter than `timeout` \
                (`slavesSyncTimeout`)";
    keys.key("slaves_sync_timeout", sync, Time::from(MILLISECOND), &mut it.slaves_sync_timeout);
    let timeout = "how long the client waits for a connection or an answer";
    keys.key("timeout", timeout, Time::from(INSTANT), &mut it.timeout);
    let retry = "how long a buyer waits before it calls `lock()` again after an exception";
    keys.key("retry", retry, Time::from(INSTANT), &mut it.retry);
    keys.key("key", "the lock's name, and its key in Redis", KEY, &mut it.key);
}

fn misplaced(it: &RedissonSettings, backend: Option<&Backend>) -> Vec<String> {
    let defaults = RedissonSettings::default();
    let mut misplaced = Vec::new();
    if it.lease.is_some() && it.watchdog_timeout != defaults.watchdog_timeout {
        misplaced.push("watchdog_timeout: a lock with a lease has no watchdog".to_owned());
    }
    if backend.map_or(0, Backend::replicas) == 0 {
        if it.check_synced_slaves != defaults.check_synced_slaves {
            misplaced.push("check_synced_slaves: has no effect without replicas".to_owned());
        }
        if it.slaves_sync_timeout != defaults.slaves_sync_timeout {
            misplaced.push("slaves_sync_timeout: has no effect without replicas".to_owned());
        }
    }
    misplaced
}

/// The settings of a lock, and of a second one with another name.
fn both(it: &RedissonSettings) -> [RedissonSettings; 2] {
    [it.clone(), RedissonSettings { key: second(&it.key), ..it.clone() }]
}

pub fn watchdog() -> RedissonSettings {
    RedissonSettings { watchdog_timeout: LEASE, ..RedissonSettings::default() }
}
