//! The recipe of Redisson's spin lock.

use std::time::Duration;

use fencepost_faults::toml::{Keys, Time, Unit};
use fencepost_models::locks::redisson::spin::{SpinLock, SpinLockSettings};
use fencepost_models::machine::Boot;
use fencepost_models::process::Process;
use fencepost_models::redis::server::Persistence;

use super::{Redisson, lock_keys, misplaced, round, watchdog};
use crate::backends::{Backend, Servers};
use crate::keys::MILLISECOND;
use crate::recipes::Recipe;
use crate::recipes::client::Client;
use crate::recipes::compared::{Compared, redis};
use crate::recipes::method::Method;
use crate::recipes::redis::ON_ONE_KEY;

/// More than any client multiplies its wait by.
const MAX_MULTIPLIER: u32 = 1_000;

const MILLISECONDS_OF_SLEEP: Unit =
    Unit { one: MILLISECOND, name: "milliseconds", why: "`Thread.sleep` accepts no fractions" };

/// The recipe `redisson-spin`.
pub struct Spin;

impl Spin {
    pub const fn lease(it: &SpinLockSettings) -> Option<Duration> {
        Some(it.lock.lasts())
    }
}

impl Method for Spin {
    type Settings = SpinLockSettings;

    const NAME: &'static str = "redisson-spin";
    const ON: &'static [&'static str] = ON_ONE_KEY;
    const CAN_ASK_ONCE: bool = true;
    const GIVES_TOKENS: bool = false;
    const IS_REENTRANT: bool = true;
    const LEASE_KEY: &'static str = Redisson::LEASE_KEY;

    fn round(it: &SpinLockSettings) -> Duration {
        round(&it.lock).saturating_add(it.initial_delay.max(it.max_delay))
    }

    fn keys(it: &mut SpinLockSettings, keys: &mut Keys<'_, '_>) {
        lock_keys(&mut it.lock, keys);
        const WHOLE: Time = Time::whole(&MILLISECONDS_OF_SLEEP);
        let first = "how long a waiting client waits before it asks again (`initialDelay`)";
        keys.key("initial_delay", first, WHOLE, &mut it.initial_delay);
        let most = "the longest time that a waiting client waits before it asks again (`maxDelay`)";
        keys.key("max_delay", most, WHOLE, &mut it.max_delay);
        let factor = "by how much each wait is longer than the one before (`multiplier`)";
        keys.key("multiplier", factor, 1..=MAX_MULTIPLIER, &mut it.multiplier);
    }

    fn is_renewed(it: &SpinLockSettings) -> bool {
        it.lock.lease.is_none()
    }

    fn misplaced(it: &SpinLockSettings, backend: Option<&Backend>) -> Vec<String> {
        misplaced(&it.lock, backend)
    }

    fn start(it: &SpinLockSettings, boot: Boot, client: &Client, servers: &Servers) -> Process {
        let (address, settings) = (servers.address.clone(), it.clone());
        let retries = client.lock_use.redisson.retries;
        client.buys_under(boot, move |host| {
            SpinLock::new(host, address.clone(), settings.clone()).retrying(retries)
        })
    }

    fn compared() -> Vec<Compared> {
        let mut lock = SpinLockSettings::default();
        lock.lock = watchdog();
        let title = "Redisson spin lock, one Redis, 10s watchdog";
        let lock = Recipe::RedissonSpin(lock);
        vec![Compared::new(Self::NAME, title, lock, redis(Persistence::None))]
    }
}
