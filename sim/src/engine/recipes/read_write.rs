//! The recipes of read-write locks.

use std::time::Duration;

use fencepost_faults::toml::{Keys, Switch};
use fencepost_models::locks::curator::{
    CuratorReadWriteSettings, CuratorSettings, InterProcessMutex,
};
use fencepost_models::locks::redisson::RedissonSettings;
use fencepost_models::locks::redisson::rlock::RLock;
use fencepost_models::machine::Boot;
use fencepost_models::process::Process;
use fencepost_models::redis::server::Persistence;

use super::Recipe;
use super::client::Client;
use super::compared::{Compared, LEASE, redis, sentinel};
use super::curator::Curator;
use super::method::Method;
use super::redisson::{Redisson, watchdog};
use super::zookeeper::{ensemble, session_end};
use crate::backends::{Backend, Servers};

/// The recipe `redisson-read-write`.
pub struct RedissonReadWrite;

/// The recipe `curator-read-write`.
pub struct CuratorReadWrite;

impl RedissonReadWrite {
    pub const fn lease(it: &RedissonSettings) -> Option<Duration> {
        Redisson::lease(it)
    }
}

impl CuratorReadWrite {
    pub const fn lease(it: &CuratorReadWriteSettings) -> Option<Duration> {
        Curator::lease(&it.lock)
    }
}

impl Method for RedissonReadWrite {
    type Settings = RedissonSettings;

    const NAME: &'static str = "redisson-read-write";
    const ON: &'static [&'static str] = Redisson::ON;
    const CAN_ASK_ONCE: bool = true;
    const GIVES_TOKENS: bool = false;
    const IS_REENTRANT: bool = true;
    const IS_READ_WRITE: bool = true;
    const LEASE_KEY: &'static str = Redisson::LEASE_KEY;

    fn round(it: &RedissonSettings) -> Duration {
        Redisson::round(it)
    }

    fn keys(it: &mut RedissonSettings, keys: &mut Keys<'_, '_>) {
        Redisson::keys(it, keys);
    }

    fn is_renewed(it: &RedissonSettings) -> bool {
        Redisson::is_renewed(it)
    }

    fn misplaced(it: &RedissonSettings, backend: Option<&Backend>) -> Vec<String> {
        Redisson::misplaced(it, backend)
    }

    fn start(it: &RedissonSettings, boot: Boot, client: &Client, servers: &Servers) -> Process {
        let (address, settings) = (servers.address.clone(), it.clone());
        let retries = client.lock_use.redisson.retries;
        let subscriptions = client.lock_use.subscriptions;
        client.shares(boot, move |host| {
            RLock::read_write(host, address.clone(), &settings)
                .sharing(subscriptions)
                .retrying(retries)
        })
    }

    fn compared() -> Vec<Compared> {
        let row = |name, title, backend| {
            Compared::new(name, title, Recipe::RedissonReadWrite(watchdog()), backend)
        };
        let one = "Redisson RReadWriteLock, one Redis, 10s watchdog";
        let replicated = "Redisson RReadWriteLock, Sentinel, 10s, down after 5s";
        vec![
            row(Self::NAME, one, redis(Persistence::None)),
            row("redisson-rw-sentinel", replicated, sentinel()),
        ]
    }
}

impl Method for CuratorReadWrite {
    type Settings = CuratorReadWriteSettings;

    const NAME: &'static str = "curator-read-write";
    const ON: &'static [&'static str] = Curator::ON;
    const ADDS_TOKENS: bool = true;
    const CAN_ASK_ONCE: bool = true;
    const KNOWS_ITS_END: bool = Curator::KNOWS_ITS_END;
    const IS_REENTRANT: bool = true;
    const IS_READ_WRITE: bool = true;
    const LEASE_KEY: &'static str = Curator::LEASE_KEY;

    fn round(it: &CuratorReadWriteSettings) -> Duration {
        Curator::round(&it.lock)
    }

    fn keys(it: &mut CuratorReadWriteSettings, keys: &mut Keys<'_, '_>) {
        Curator::keys(&mut it.lock, keys);
        let place = "whether a client that holds the write lock gets the read lock in the same place of the \
                     queue, as in Curator 5.5.0 and later";
        keys.key("keeps_place", place, Switch, &mut it.keeps_place);
    }

    fn start(
        it: &CuratorReadWriteSettings,
        boot: Boot,
        client: &Client,
        servers: &Servers,
    ) -> Process {
        let (nodes, settings) = (servers.nodes.clone(), it.clone());
        let end = session_end(client, servers);
        client.shares(boot, move |host| InterProcessMutex::read_write(host, &nodes, &settings, end))
    }

    fn compared() -> Vec<Compared> {
        let mut lock = CuratorReadWriteSettings::default();
        lock.lock = CuratorSettings { session_timeout: LEASE, ..CuratorSettings::default() };
        let title = "Curator InterProcessReadWriteLock, 3 servers, 10s session";
        vec![Compared::new(Self::NAME, title, Recipe::CuratorReadWrite(lock), ensemble())]
    }
}
