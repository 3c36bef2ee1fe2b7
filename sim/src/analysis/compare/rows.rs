//! The rows of a comparison: each recipe on its backends, with the settings that matter.

use std::time::Duration;

use fencepost_models::locks::redis::RedisLockSettings;
use fencepost_models::shop::buyer::BuyerSettings;

pub use crate::recipes::LEASE;
use crate::recipes::{Compared, Recipe};
use crate::scenario::{Scenario, Shop};

/// The number of buyers in each scenario.
pub const BUYERS: u16 = 3;

/// The length of a run in leases. A run has to be long enough for a lease to end in it.
const LEASES: u32 = 6;

/// A lock on a backend, with a scenario that keeps the lock busy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The name that the row's cells use, for example `set-nx-sentinel`.
    pub name: &'static str,
    /// The library or the command, the servers, and the settings that differ from the product's
    /// defaults.
    pub title: &'static str,
    /// The scenario, without faults and without fencing.
    pub scenario: Scenario,
}

/// Returns all rows. All recipes have the same shop.
pub fn rows() -> Vec<Row> {
    Recipe::list().iter().flat_map(Recipe::compared).map(Row::from).collect()
}

/// Returns buyers who want the lock again soon. If a lock does not let them wait, they come back as often as others
/// poll, and not more often.
pub(super) fn buyer(lock: &Recipe) -> BuyerSettings {
    let mut buyer = BuyerSettings::default();
    if lock.is_lock() && !lock.waits() {
        let RedisLockSettings { poll, poll_jitter, .. } = RedisLockSettings::default();
        buyer.browse = (poll, poll + poll_jitter);
    }
    buyer
}

impl From<Compared> for Row {
    fn from(compared: Compared) -> Self {
        let Compared { name, title, lock, backend, lease_check } = compared;
        let scenario = Scenario::default().but(|s| {
            s.title = title.to_owned();
            s.duration = lock.lease().unwrap_or(LEASE) * LEASES;
            s.shop = Shop::for_lock(&lock);
            s.shop.buyer.browse = buyer(&lock).browse;
            s.lock = lock;
            s.backend = backend;
            // More than can be sold, and long critical sections: the lock is busy to the end.
            (s.shop.stock, s.shop.buyers) = (1_000, BUYERS);
            s.shop.buyer.work = (Duration::from_millis(100), Duration::from_secs(1));
            s.shop.buyer.lease_check = lease_check;
        });
        Self { name, title, scenario }
    }
}
