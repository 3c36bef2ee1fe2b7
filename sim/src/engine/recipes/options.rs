//! The keys of `[lock]` that the settings of Redisson's locks, RedLock and `set-nx` have no field for. Programs
//! may name all fields of these settings, so the values are part of [`LockUse`].

use fencepost_faults::show;
use fencepost_faults::toml::{Keys, Maybe, OneOf, Switch, Time};
use fencepost_models::locks::redisson::{FencedCall, LeaseUnit};
use fencepost_models::shop::LockUse;

use super::Recipe;
use super::redis::MILLISECONDS_OF_PX;
use crate::keys::{MAX_RETRIES, MILLISECOND};

/// Whether an `RFencedLock` ignores its lease. A caller with a time limit needs `tryLockAndGetToken`.
pub fn ignores_lease(lock_use: &LockUse) -> bool {
    lock_use.redisson.call == FencedCall::LockAndGetToken && lock_use.try_for.is_none()
}

impl Recipe {
    /// Reads or writes the options that this recipe has.
    pub(crate) fn option_keys(&self, keys: &mut Keys<'_, '_>, lock_use: &mut LockUse) {
        let it = &mut lock_use.redisson;
        if self.redisson().is_some() {
            let attempts = "how often the client repeats a command (`retryAttempts`)";
            keys.key("retry_attempts", attempts, 0..=MAX_RETRIES, &mut it.retries.attempts);
            let interval = "how long the client waits before it repeats a command \
                            (`retryInterval`); without this key, 0.5s to 2s";
            let time = Maybe(Time::from(MILLISECOND));
            keys.key("retry_interval", interval, time, &mut it.retries.interval);
        }
        match self {
            Self::RedissonFenced(_) => {
                let call = "the method that takes the lock; `lock-and-get-token` ignores `lease`, \
                            unless there is a `try_for`";
                keys.key("call", call, OneOf("method", FencedCall::ALL), &mut it.call);
            }
            Self::RedissonMulti(_) => {
                let unit = "the unit in `lock(lease, unit)`; with `seconds`, each failed round \
                            multiplies `lease` by 1,000";
                keys.key("lease_unit", unit, OneOf("unit", LeaseUnit::ALL), &mut it.lease_unit);
            }
            Self::SetNx(_) => {
                let initial = "the lease with which a client takes the key, before a second script sets \
                               `ttl` (Symfony's `initialTtl`); without this key, there is one step";
                let time = Maybe(Time::whole(&MILLISECONDS_OF_PX));
                keys.key("initial_ttl", initial, time, &mut lock_use.initial_ttl);
            }
            Self::Redlock(_) => {
                let sets = "whether an extension sets a key that is gone (`WithSetNXOnExtend`)";
                keys.key("set_nx_on_extend", sets, Switch, &mut lock_use.set_nx_on_extend);
                let ignores =
                    "whether a holder still believes in its lock after the extensions have failed";
                keys.key("ignores_loss", ignores, Switch, &mut lock_use.ignores_loss);
            }
            _ => {}
        }
    }

    /// Takes a lease that the library ignores out of the settings. The judge, the reports and the random
    /// faults then go by the lease that the lock really has.
    pub(crate) fn set_ignored_lease_aside(&mut self, lock_use: &mut LockUse) {
        if let Self::RedissonFenced(settings) = self
            && ignores_lease(lock_use)
        {
            lock_use.redisson.ignored_lease = settings.lease.take();
        }
    }

    /// Returns the recipe as its file has it.
    pub(crate) fn with_ignored_lease(&self, lock_use: &LockUse) -> Self {
        let mut recipe = self.clone();
        if let Self::RedissonFenced(settings) = &mut recipe
            && ignores_lease(lock_use)
        {
            settings.lease = settings.lease.or(lock_use.redisson.ignored_lease);
        }
        recipe
    }

    /// Describes an option that has no effect.
    pub(crate) fn misplaced_option(&self, lock_use: &LockUse) -> Option<String> {
        match self {
            Self::SetNx(it) if lock_use.initial_ttl.is_some() && it.lease().is_none() => {
                Some("initial_ttl: has no effect on a lock without an expiry".to_owned())
            }
            Self::Redlock(it) if lock_use.set_nx_on_extend && !it.extend => {
                Some("set_nx_on_extend: has no effect without `extend`".to_owned())
            }
            Self::Redlock(it) if lock_use.ignores_loss && !it.extend => {
                Some("ignores_loss: has no effect without `extend`".to_owned())
            }
            Self::RedissonMulti(it) if it.lock.lease.is_none() => (lock_use.redisson.lease_unit
                != LockUse::default().redisson.lease_unit)
                .then(|| "lease_unit: has no effect without `lease`".to_owned()),
            Self::RedissonMulti(it) => {
                let unit = lock_use.redisson.lease_unit;
                let lease = show(it.lock.lease.filter(|lease| !unit.can_express(*lease))?);
                let unit = unit.as_str();
                Some(format!(
                    "lease_unit: {lease} is not whole {unit}, so the unit is milliseconds"
                ))
            }
            _ => None,
        }
    }
}
