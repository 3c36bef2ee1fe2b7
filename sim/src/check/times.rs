//! The times that a check takes from the lock: its lease, the holds to try, and the limits of the search.

use std::time::Duration;

use super::catalogue::UsedFor;
use super::probe::{Probe, behaviour, last_until};
use super::question::Question;
use super::runner::Runner;
use crate::scenario::{Scenario, Shop};

/// The hold of a request.
const SHORT_HOLD: Duration = Duration::from_millis(200);

/// The least hold of a long job under a lease that is renewed, or without a lease. Failovers end within it.
const LONG_HOLD: Duration = Duration::from_secs(60);

/// One order of a leader. A leader holds its role across orders.
const LEADERS_ORDER: Duration = Duration::from_secs(1);

/// A check tries faults of this size, and waits this long for a lock, whatever the lease is.
pub const TEN_MINUTES: Duration = Duration::from_secs(600);

/// A check does not wait for the end of a longer lease, since such runs take minutes of real time.
const LONGEST_LEASE: Duration = Duration::from_secs(12 * 3600);

/// A check has hundreds of runs that outlast a lease. It refuses a lock if the idle servers alone would take more events in one.
const MOST_IDLE_EVENTS: u32 = 60_000;
const IDLE_SAMPLE: Duration = Duration::from_secs(60);

/// The longest time that a user can give for a lease, a hold, a schedule or a limit.
pub const LONGEST_TIME: Duration = Duration::from_secs(400 * 24 * 3600);

/// A buyer waits `shop.work` before its read, before its write and before its release.
const WORKS_PER_ORDER: u32 = 3;

/// Returns the lease, if runs can last until it ends.
pub fn lease_in_reach(scenario: &Scenario) -> Option<Duration> {
    scenario.granted_lease().filter(|lease| *lease <= LONGEST_LEASE)
}

/// Returns the lock's second lease, as far as runs can last.
pub fn second_lease(scenario: &Scenario) -> Option<Duration> {
    scenario.lock.second_lease().map(|lease| lease.min(LONGEST_LEASE))
}

/// Returns the silence after which the servers end a session, if runs can last for this long.
pub fn idle_timeout_in_reach(scenario: &Scenario) -> Option<Duration> {
    behaviour(scenario).idle_timeout.filter(|timeout| *timeout <= LONGEST_LEASE)
}

/// Returns how long the grant of a silent holder lasts, by its lease or by its session.
pub fn grant_in_reach(scenario: &Scenario) -> Option<Duration> {
    lease_in_reach(scenario).or_else(|| idle_timeout_in_reach(scenario))
}

/// Returns the time between two ticks of the job. It is zero without a schedule.
pub fn every(scenario: &Scenario) -> Duration {
    scenario.shop.lock_use.job.as_ref().map(|job| job.every).unwrap_or_default()
}

/// Returns the time after which a waiting client asks again.
pub fn round(scenario: &Scenario) -> Duration {
    scenario.lock.free_again_after().saturating_sub(scenario.lock.lease().unwrap_or_default())
}

/// Returns after how long a lock that no client gets is stuck. A lock that waits for its lease is not.
pub fn stuck_after(scenario: &Scenario) -> Duration {
    let spare = Duration::from_secs(30);
    let lease = lease_in_reach(scenario).map(|lease| lease + round(scenario) + spare);
    scenario.stuck_after.unwrap_or_else(|| lease.unwrap_or_default().max(TEN_MINUTES))
}

/// Says why a check would take minutes or hours, if the servers talk all the time and a rival has to wait for long.
pub fn too_long(scenario: &Scenario, runner: &mut Runner<'_>) -> Option<String> {
    let wait = lease_in_reach(scenario).unwrap_or_default() + round(scenario);
    if behaviour(scenario).expires_locks || wait <= TEN_MINUTES {
        return None;
    }
    let idle = scenario.clone().but(|s| {
        s.shop.opens = Some(IDLE_SAMPLE);
        last_until(s, IDLE_SAMPLE);
    });
    let events = u32::try_from(runner.run(&idle)?.run.events).unwrap_or(u32::MAX);
    let most = TEN_MINUTES.max((IDLE_SAMPLE * MOST_IDLE_EVENTS).checked_div(events)?);
    let [wait, most] = [wait, most].map(millis);
    (wait > most).then(|| {
        format!(
            "a dead holder can block the lock for {}, and a check follows the heartbeats of these servers for at most {}. \
             Set a shorter lease",
            about(wait),
            about(most)
        )
    })
}

/// Returns the longest hold that the user has set.
pub fn users_hold(scenario: &Scenario, is_work_the_users: bool) -> Option<Duration> {
    let work = scenario.shop.buyer.work;
    let is_set = is_work_the_users && work != Shop::default().buyer.work;
    let around = if is_set { work.1 } else { Duration::ZERO };
    match scenario.shop.lock_use.hold {
        Some((_, most)) => Some(most.saturating_add(around.saturating_mul(WORKS_PER_ORDER - 1))),
        None => is_set.then(|| work.1.saturating_mul(WORKS_PER_ORDER)),
    }
}

/// Whether a holder talks to the servers within one lease. A run shows that for every recipe.
pub fn is_renewed(scenario: &Scenario, runner: &Runner<'_>) -> bool {
    let Some(lease) = lease_in_reach(scenario) else { return scenario.lock.is_renewed() };
    scenario.lock.is_renewed()
        || Probe::new(scenario, lease, 0, &mut runner.fresh()).is_some_and(|it| it.renews())
}

/// Returns the holds to try. The first one is the usual one for the library.
pub fn holds(question: &Question, is_renewed: bool) -> Vec<Duration> {
    let scenario = &question.scenario;
    if let Some(hold) = question.hold() {
        return vec![hold];
    }
    if scenario.lock.is_role() {
        return vec![LEADERS_ORDER];
    }
    let mut long = match scenario.granted_lease() {
        // Work that outlasts a fixed lease fails without any fault. The user knows that.
        Some(lease) if !is_renewed => lease / 2,
        lease => LONG_HOLD.max(2 * lease.unwrap_or_default()),
    };
    long = second_lease(scenario).map_or(long, |semaphore| long.min(semaphore / 2));
    if !every(scenario).is_zero() {
        long = long.min(every(scenario) / 2);
    }
    let long = long.min(TEN_MINUTES);
    match question.lock.as_ref().map(|lock| lock.used_for).unwrap_or_default() {
        _ if long <= SHORT_HOLD => vec![long],
        _ if !scenario.lock.is_lock() => vec![SHORT_HOLD],
        UsedFor::Request => vec![SHORT_HOLD, long],
        UsedFor::Job => vec![long, SHORT_HOLD],
        UsedFor::Role => vec![long],
    }
}

pub fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

/// Writes a time with about three digits, rounded down: `610 ms`, `29.8 s`, `10 min`.
pub fn about(millis: u64) -> String {
    let (unit, name) = match millis {
        0..1_000 => return format!("{millis} ms"),
        1_000..300_000 => (1_000, "s"),
        300_000..7_200_000 => (60_000, "min"),
        _ => (3_600_000, "h"),
    };
    match (millis / unit, millis % unit * 10 / unit) {
        (whole @ 100.., _) | (whole, 0) => format!("{whole} {name}"),
        (whole, tenths) => format!("{whole}.{tenths} {name}"),
    }
}
