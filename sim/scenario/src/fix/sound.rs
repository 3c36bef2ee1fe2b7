//! Decides which fixes are sound for a scenario: they keep its data right under any fault and any seed.
//!
//! A rerun of one seed cannot show that. So a fix has a part for each way in which the shop's design can lose data,
//! whether or not the failing run has met it:
//!
//! | the design | how it loses data | the part of the fix |
//! |---|---|---|
//! | a read and a write under a lock | a former holder writes | a token, or a version column |
//! | Redis has the only stock | Redis loses a deduction | a database that decides each sale, and a reload |
//! | an order is two writes | the buyer dies between them | one transaction |
//! | a buyer repeats a write | the database takes it twice | a version column, or order ids |

use super::{Change, Fix};
use crate::scenario::{ConsulToken, Fencing, Recipe, Scenario};

impl Fix {
    /// Returns the sound fixes for a scenario, the preferred one first, each with the fixed scenario.
    ///
    /// # Errors
    ///
    /// No change of the shop is enough, for the given reason.
    pub fn sound_for(scenario: &Scenario) -> Result<Vec<(Self, Scenario)>, &'static str> {
        let is_new =
            |change: &Change| change.apply(scenario.clone()).is_ok_and(|it| it != *scenario);
        let known = scenario.warnings();
        let complete = |guard: Vec<Change>| {
            // A version column refuses the retry of a write that it has taken.
            let needs_ids = repeats_writes(scenario) && !guard.contains(&Change::VersionColumn);
            let rest =
                [Change::OneTransaction].into_iter().chain(needs_ids.then_some(Change::OrderIds));
            let fix: Self = guard.into_iter().chain(rest).filter(is_new).collect();
            let fixed = fix.apply(scenario).ok()?;
            let works = fixed.warnings().iter().all(|warning| known.contains(warning));
            (works && !fix.changes.is_empty()).then_some((fix, fixed))
        };
        Ok(guards(scenario)?.into_iter().filter_map(complete).collect())
    }
}

/// Returns the alternatives that stop a write of a stale stock. An empty one says that the shop does that already.
fn guards(scenario: &Scenario) -> Result<Vec<Vec<Change>>, &'static str> {
    if scenario.shop.lock_use.job.is_some() {
        return Err("a scheduled job can also run twice for one tick, which no token prevents");
    }
    if scenario.redis_stock().is_some() {
        return Ok(vec![vec![Change::DecidingDatabase, Change::Reload]]);
    }
    if scenario.lock == Recipe::ConditionalUpdate || scenario.lock.permits() > 1 {
        return Ok(vec![Vec::new()]);
    }
    if let Some(reason) = scenario.why_no_claims() {
        return Err(reason);
    }
    let checks_reads = matches!(scenario.shop.fencing, Fencing::ReadsAndWrites | Fencing::Strict);
    let mut guards = Vec::new();
    if scenario.store_issues_tokens() || checks_reads && scenario.has_durable_tokens() {
        guards.push(Vec::new());
    } else if scenario.has_durable_tokens() {
        guards.push(vec![Change::LockToken]);
    }
    // Without a lock, each new token cancels the order before it, and a busy shop sells almost nothing.
    if scenario.lock.is_lock() && !scenario.store_issues_tokens() {
        guards.push(vec![Change::DatabaseToken]);
    }
    // A version column does not shut the old holder out, but it still sells if the work outlasts the lease. It is
    // also the smaller change for a shop that repeats its writes.
    let is_preferred =
        scenario.store_has_version() || repeats_writes(scenario) || can_outlast_lease(scenario);
    guards.insert(if is_preferred { 0 } else { guards.len() }, vec![Change::VersionColumn]);
    Ok(guards)
}

/// Whether an order can take longer than a lease that nothing renews. The next holder's token then cancels that order.
fn can_outlast_lease(scenario: &Scenario) -> bool {
    let is_fixed = scenario.lock.knows_its_end() && !scenario.lock.is_renewed();
    let (_, work) = scenario.shop.lock_use.hold.unwrap_or(scenario.shop.buyer.work);
    is_fixed && scenario.granted_lease().is_some_and(|lease| lease <= work)
}

const fn repeats_writes(scenario: &Scenario) -> bool {
    scenario.shop.buyer.retries > 0 && !scenario.shop.order_id
}

impl Scenario {
    /// Whether the lock's tokens keep growing through the crash or the loss of any one server. Other servers can repeat a
    /// token, so a fix for them takes its token from the database.
    #[doc(hidden)]
    pub fn has_durable_tokens(&self) -> bool {
        // Consul's `LockIndex` starts again when the key is deleted.
        let can_restart =
            matches!(&self.lock, Recipe::ConsulLock(it) if it.token == ConsulToken::LockIndex);
        self.has_consensus()
            && !can_restart
            && self.lock_gives_tokens()
            && self.lock.falling_token().is_none()
            && !matches!(self.lock, Recipe::Own(_))
    }

    /// Whether the shop relies on a token that its lock can repeat.
    #[doc(hidden)]
    pub fn relies_on_repeatable_token(&self) -> bool {
        self.shop.fencing != Fencing::Off
            && !self.store_issues_tokens()
            && !self.has_durable_tokens()
    }

    /// Whether a majority of the servers has each write before a client gets its reply.
    pub(super) fn has_consensus(&self) -> bool {
        self.backend.as_ref().is_some_and(|backend| backend.behaviour().leader_event.is_some())
    }
}
