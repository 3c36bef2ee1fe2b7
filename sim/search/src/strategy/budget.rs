//! How many events each step of the search may take.
//!
//! Events stand for time, but they are the same on every machine. For example, a run of 5,000 events
//! fits a hundred times into [`USUAL`].
//!
//! The budgets are rough weights, and no measured limits. A larger one meets a rarer race, and slows
//! each check that comes to its step. The search misses a race that only a later seed has.

/// A margin or a case ends early when its runs have taken this many events. It is then not judged.
pub const MOST_EVENTS: u64 = 40_000_000;

/// Each size of a fault meets one pair of base runs. It meets the other pairs too, until its margin
/// has taken this many events. A step that is not named below gets as many.
pub const USUAL: u64 = 500_000;

/// A lock has several times as many cases as margins, so a case gets less for its other pairs.
pub const CASE: u64 = USUAL / 2;

/// Another pair may turn a near miss into lost data.
pub const CASE_WITH_NEAR_MISS: u64 = 4 * USUAL;

/// A near miss runs again under more seeds, until these events are used up.
pub const NEAR_MISSES: u64 = 3 * USUAL;

/// A miss costs most if the case would pass, so such a case gets this many times [`NEAR_MISSES`].
pub const FACTOR_IF_CASE_HOLDS: u64 = 5;

/// A client comes back too late, or picks the old leader, in only a few of a hundred runs.
pub const RANDOM_RECONNECTS: u64 = 2 * USUAL;

/// Only some sizes end an outage as the failover begins, and then only some seeds win the race.
pub const FAILOVER_RACE: u64 = 6 * USUAL;

/// A late release does harm only under the few seeds that have the right holder.
pub const LATE_RELEASES: u64 = 3 * USUAL;

/// A cut also changes the order of messages, so it needs more drawn times than a pause.
pub const CUT_AT_DRAWN_TIMES: u64 = 2 * USUAL;

/// A sum sweeps each pair several times, once for each order of its faults.
pub const ORDERS_OF_SUM: u64 = 2 * USUAL;

/// The drawn times of a sum have the pause and the cut, and so the budgets of both.
pub const SUM_AT_DRAWN_TIMES: u64 = USUAL + CUT_AT_DRAWN_TIMES;

/// Each seed of a case with a second fault takes two base runs before its first attempt.
pub const CASE_WITH_DELAY: u64 = USUAL * 3 / 2;
