//! The recipes of semaphores.

use std::time::Duration;

use fencepost_faults::toml::{Keys, Maybe, OneOf, Time};
use fencepost_models::locks::curator::{
    CuratorSemaphoreSettings, CuratorSettings, InterProcessSemaphoreV2, Reaction,
};
use fencepost_models::locks::redis_semaphore::{RedisSemaphoreSettings, Semaphore};
use fencepost_models::machine::Boot;
use fencepost_models::process::Process;
use fencepost_models::redis::server::Persistence;

use super::Recipe;
use super::client::Client;
use super::compared::{Compared, LEASE, redis, sentinel};
use super::curator::{Curator, client_keys, reaction_keys};
use super::method::Method;
use super::redis::{MILLISECONDS_OF_PX, ON_ONE_KEY};
use super::zookeeper::{ensemble, path_key, session_end};
use crate::backends::Servers;
use crate::keys::{INSTANT, KEY, MILLISECOND, ZERO};

/// The recipe `redis-semaphore`.
pub struct RedisSemaphore;

/// The recipe `curator-semaphore`.
pub struct CuratorSemaphore;

/// More than any scenario has buyers.
const MAX_PERMITS: u32 = 1_000;

fn permits(keys: &mut Keys<'_, '_>, permits: &mut u32) {
    let meaning = "how many clients can hold the semaphore at the same time; 1 makes it a lock";
    keys.key("permits", meaning, 1..=MAX_PERMITS, permits);
}

impl RedisSemaphore {
    pub const fn lease(it: &RedisSemaphoreSettings) -> Option<Duration> {
        Some(it.ttl)
    }
}

impl CuratorSemaphore {
    pub const fn lease(it: &CuratorSemaphoreSettings) -> Option<Duration> {
        Curator::lease(&it.client)
    }
}

impl Method for RedisSemaphore {
    type Settings = RedisSemaphoreSettings;

    const NAME: &'static str = "redis-semaphore";
    const ON: &'static [&'static str] = ON_ONE_KEY;
    const GIVES_TOKENS: bool = false;
    /// The package tells its user only that a permit is lost.
    const KNOWS_ITS_END: bool = false;
    const EVENTS: &'static [&'static str] = &["acquired", "releasing"];
    const GRANTS: Option<&'static [&'static str]> = Some(&["member-set"]);

    fn round(it: &RedisSemaphoreSettings) -> Duration {
        /// The longest wait of ioredis before a new connection, with its jitter.
        const RECONNECTS: Duration = Duration::from_millis(5_200);
        let tries = it.timeout.saturating_mul(2).saturating_add(RECONNECTS);
        it.retry_interval.saturating_add(tries)
    }

    fn keys(it: &mut RedisSemaphoreSettings, keys: &mut Keys<'_, '_>) {
        permits(keys, &mut it.permits);
        let ttl = "how long a permit lasts unless it is refreshed (`lockTimeout`)";
        keys.key("ttl", ttl, Time::whole(&MILLISECONDS_OF_PX), &mut it.ttl);
        let refresh = "how often the holder refreshes its permit (`refreshInterval`); `0s` for never, \
                       and without this key, after 0.8 of `ttl`";
        keys.key("refresh_interval", refresh, Maybe(Time::from(ZERO)), &mut it.refresh_interval);
        let acquire = "how long a client tries before `acquire()` throws (`acquireTimeout`)";
        keys.key("acquire_timeout", acquire, Time::from(MILLISECOND), &mut it.acquire_timeout);
        let retry = "how long a client waits before it tries again (`retryInterval`)";
        keys.key("retry_interval", retry, Time::from(INSTANT), &mut it.retry_interval);
        let lost = "how the holder reacts when a refresh finds its permit gone (`onLockLost`)";
        keys.key("on_lost", lost, OneOf("reaction", Reaction::ALL), &mut it.on_lost);
        let timeout = "how long a client waits for a connection or an answer";
        keys.key("timeout", timeout, Time::from(INSTANT), &mut it.timeout);
        keys.key("key", "the semaphore's key", KEY, &mut it.key);
    }

    fn is_renewed(it: &RedisSemaphoreSettings) -> bool {
        !it.refresh_interval().is_zero()
    }

    fn start(
        it: &RedisSemaphoreSettings,
        boot: Boot,
        client: &Client,
        servers: &Servers,
    ) -> Process {
        let (address, settings) = (servers.address.clone(), it.clone());
        client.buys_under(boot, move |host| {
            Semaphore::new(host.clone(), address.clone(), settings.clone())
        })
    }

    fn compared() -> Vec<Compared> {
        let row = |name, title, backend| {
            let lock = Recipe::RedisSemaphore(RedisSemaphoreSettings::default());
            Compared::new(name, title, lock, backend)
        };
        let one = "redis-semaphore, 2 permits, one Redis";
        let replicated = "redis-semaphore, 2 permits, Sentinel, down after 5s";
        vec![
            row(Self::NAME, one, redis(Persistence::None)),
            row("semaphore-sentinel", replicated, sentinel()),
        ]
    }
}

impl Method for CuratorSemaphore {
    type Settings = CuratorSemaphoreSettings;

    const NAME: &'static str = "curator-semaphore";
    const ON: &'static [&'static str] = Curator::ON;
    const CAN_ASK_ONCE: bool = true;
    const GIVES_TOKENS: bool = false;
    const KNOWS_ITS_END: bool = Curator::KNOWS_ITS_END;
    const EVENTS: &'static [&'static str] = RedisSemaphore::EVENTS;
    const LEASE_KEY: &'static str = Curator::LEASE_KEY;

    /// A client that waits for a lease keeps all others waiting, and may have to begin a new session first.
    fn round(it: &CuratorSemaphoreSettings) -> Duration {
        Curator::round(&it.client).saturating_mul(2)
    }

    fn keys(it: &mut CuratorSemaphoreSettings, keys: &mut Keys<'_, '_>) {
        permits(keys, &mut it.permits);
        let client = &mut it.client;
        let times =
            [&mut client.session_timeout, &mut client.connection_timeout, &mut client.retry_base];
        client_keys(keys, times, &mut client.max_retries);
        reaction_keys(&mut it.client, keys);
        path_key(keys, &mut it.client.path);
    }

    fn start(
        it: &CuratorSemaphoreSettings,
        boot: Boot,
        client: &Client,
        servers: &Servers,
    ) -> Process {
        let (nodes, settings) = (servers.nodes.clone(), it.clone());
        let end = session_end(client, servers);
        client.buys_under(boot, move |host| {
            InterProcessSemaphoreV2::new(host, &nodes, &settings, end)
        })
    }

    fn compared() -> Vec<Compared> {
        let mut lock = CuratorSemaphoreSettings::default();
        lock.client = CuratorSettings { session_timeout: LEASE, ..lock.client };
        let title = "Curator InterProcessSemaphoreV2, 2 permits, 10s session";
        vec![Compared::new(Self::NAME, title, Recipe::CuratorSemaphore(lock), ensemble())]
    }
}
