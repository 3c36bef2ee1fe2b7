//! Makes the scenario from which a search starts: a busy shop without faults.

use std::time::Duration;

use fencepost_scenario::scenario::{Reload, Scenario, Shop};
use fencepost_scenario::setting::{Setting, Unsettable, read_with};
use toml::Value;

use crate::times;

/// The items to sell. No run sells all of them, so the lock is busy to the end.
const STOCK: u64 = 1_000_000;

/// The time between two requests of a client in the runs that count rates, if the user sets no work.
const USUAL_WORK: (Duration, Duration) = (Duration::from_millis(100), Duration::from_secs(1));

/// A run that counts rates simulates at least this time.
const LEAST_DURATION: Duration = Duration::from_secs(60);

/// A long lease makes it at most this long: an hour of a busy shop takes seconds to simulate.
const LONGEST_DURATION: Duration = Duration::from_secs(600);

pub fn without_faults(scenario: Scenario) -> Scenario {
    scenario.but(|s| {
        s.faults.clear();
        s.random_faults = None;
        s.expect = None;
        s.tasks.clear();
    })
}

/// Makes the sale last, and long enough for the runs that count rates.
pub fn busy(scenario: Scenario) -> Scenario {
    scenario.but(|s| {
        // Such a reload can sell an item twice, but only after Redis has sold the last one.
        let must_sell_out =
            s.redis_stock().is_some_and(|it| !it.is_filter && it.reload == Reload::WhenSoldOut);
        s.shop.stock = if must_sell_out { 1 } else { STOCK };
        s.shop.lock_use.rivals_after = Duration::ZERO;
        // With fewer clients, no lock can have a holder too many.
        let permits = u16::try_from(s.lock.permits()).unwrap_or(Shop::MAX_BUYERS);
        s.shop.buyers = s.shop.buyers.max(permits.saturating_add(1).min(Shop::MAX_BUYERS));
        let hold = times::users_hold(s, true);
        if hold.is_none() {
            s.shop.buyer.work = USUAL_WORK;
        }
        // Long enough to see a lease end twice, and for three holds and ticks.
        let leases = s.lock.lease().unwrap_or_default().saturating_mul(3);
        let holds = 3 * hold.unwrap_or_default().max(times::every(s));
        s.duration = s.opens_after() + leases.clamp(LEAST_DURATION, LONGEST_DURATION).max(holds);
        s.limits.simulated = s.limits.simulated.max(s.duration);
    })
}

/// Returns the longest hold that the user has set in a scenario that is [`busy`] now.
pub fn busy_hold(scenario: &Scenario, has_own_work: bool) -> Option<Duration> {
    times::users_hold(scenario, scenario.shop.buyer.work != USUAL_WORK || has_own_work)
}

/// Moves a cluster's lock to another shard if it is on the node that a new client asks first. When that node goes silent,
/// each new client would wait for its time-out, and that would hide the failures of a failover.
pub fn off_the_first_node(scenario: &Scenario) -> Scenario {
    let is_on_first = |it: &Scenario| match &it.backend {
        Some(backend) if backend.behaviour().is_sharded => {
            backend.grantors(it.key().as_ref()).first() == backend.server_names().first()
        }
        _ => false,
    };
    let key = scenario.lock.key().filter(|_| is_on_first(scenario));
    let settings = key.into_iter().flat_map(|key| {
        ('a'..='z').map(move |tag| format!("lock.key={}", Value::from(format!("{{{tag}}}{key}"))))
    });
    let mut moved = settings.filter_map(|setting| changed(scenario, &[&setting]).ok());
    moved.find(|it| !is_on_first(it)).unwrap_or_else(|| scenario.clone())
}

/// Returns a scenario with other values of some keys of its file.
pub(crate) fn changed(scenario: &Scenario, settings: &[&str]) -> Result<Scenario, Unsettable> {
    let settings: Result<Vec<Setting>, _> = settings.iter().map(|it| it.parse()).collect();
    read_with("check", &scenario.to_toml(), &settings?)
}
