//! The recipe of Redisson's fair lock.

use std::time::Duration;

use fencepost_faults::toml::{Keys, Time, Unit};
use fencepost_models::locks::redisson::fair::FairLockSettings;
use fencepost_models::locks::redisson::rlock::RLock;
use fencepost_models::machine::Boot;
use fencepost_models::process::Process;
use fencepost_models::redis::server::Persistence;

use super::{Redisson, lock_keys, misplaced, round, watchdog};
use crate::backends::{Backend, Servers};
use crate::keys::MILLISECOND;
use crate::recipes::Recipe;
use crate::recipes::client::Client;
use crate::recipes::compared::{Compared, LEASE, redis};
use crate::recipes::method::Method;
use crate::recipes::redis::ON_ONE_KEY;

const MILLISECONDS_OF_QUEUE: Unit =
    Unit { one: MILLISECOND, name: "milliseconds", why: "`fairLockWaitTimeout` has no fractions" };

/// The recipe `redisson-fair`.
pub struct Fair;

impl Fair {
    pub const fn lease(it: &FairLockSettings) -> Option<Duration> {
        Some(it.lock.lasts())
    }
}

impl Method for Fair {
    type Settings = FairLockSettings;

    const NAME: &'static str = "redisson-fair";
    const ON: &'static [&'static str] = ON_ONE_KEY;
    const CAN_ASK_ONCE: bool = true;
    const GIVES_TOKENS: bool = false;
    const IS_REENTRANT: bool = true;
    const LEASE_KEY: &'static str = Redisson::LEASE_KEY;

    /// The time for which a dead client keeps its place does not count: no client has the lock meanwhile.
    fn round(it: &FairLockSettings) -> Duration {
        round(&it.lock)
    }

    fn keys(it: &mut FairLockSettings, keys: &mut Keys<'_, '_>) {
        lock_keys(&mut it.lock, keys);
        let timeout = "how long a waiting client keeps its place in the queue after the turn of the \
                       client before it (`fairLockWaitTimeout`)";
        keys.key(
            "wait_timeout",
            timeout,
            Time::whole(&MILLISECONDS_OF_QUEUE),
            &mut it.wait_timeout,
        );
    }

    fn is_renewed(it: &FairLockSettings) -> bool {
        it.lock.lease.is_none()
    }

    fn misplaced(it: &FairLockSettings, backend: Option<&Backend>) -> Vec<String> {
        misplaced(&it.lock, backend)
    }

    fn start(it: &FairLockSettings, boot: Boot, client: &Client, servers: &Servers) -> Process {
        let (address, settings) = (servers.address.clone(), it.clone());
        let retries = client.lock_use.redisson.retries;
        let subscriptions = client.lock_use.subscriptions;
        client.buys_under(boot, move |host| {
            RLock::fair(host, address.clone(), settings.clone())
                .sharing(subscriptions)
                .retrying(retries)
        })
    }

    fn compared() -> Vec<Compared> {
        let mut lock = FairLockSettings::default();
        (lock.lock, lock.wait_timeout) = (watchdog(), LEASE);
        let title = "Redisson fair lock, one Redis, 10s watchdog, 10s in queue";
        let lock = Recipe::RedissonFair(lock);
        vec![Compared::new(Self::NAME, title, lock, redis(Persistence::None))]
    }
}
