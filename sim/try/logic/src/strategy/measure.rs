//! Measures the baseline in the log of a run without faults.
//!
//! The baseline has what a strategy needs to aim and size its faults: the moments, the lease and
//! the length of a hold. For example, holds of 0.1 s, 0.4 s and 0.9 s give a usual hold of 0.4 s
//! and a longest one of 0.9 s. The baseline knows nothing of code that runs only after an error.

use std::time::Duration;

use fencepost_core::lean::{Order as _, VecMap};
use fencepost_product::Need;
use fencepost_protocols::{Purpose, Ttl};
use fencepost_search::table::EVERYDAY;
use fencepost_search::{Phase, State};
use fencepost_world::SimTime;
use fencepost_world::judge::{self, HoldEnd, ViolationKind};

use super::moments::Found;
use crate::bounds::LEAST_STUCK;
use crate::lease::LONGEST_LEASE;
use crate::log::Log;
use crate::plan::{Baseline, ORDERS_OF_LEADER, Writes};
use crate::settings::Settings;
use crate::step::{Step, longest_rest};
use crate::time::{TICK, at_tick};

/// A server tells a waiting copy of its grant within this time.
const HANDOVER: Duration = Duration::from_millis(100);

pub fn baseline(settings: &Settings, log: &Log) -> Baseline {
    let steps = &log.steps;
    let holds = judge::holds(&log.run.history);
    let lock = &log.lock.last;
    let shop = &log.observations.shop;
    let orders =
        || steps.iter().filter(|it| it.kind.phase == Phase::Sent && it.kind.request.is_order());
    let writes = Writes::of(steps).filter(|_| !shop.is_used);
    let never_releases =
        !log.plan.reading.infers_jobs && holds.iter().all(|it| it.ended_by == HoldEnd::Open);
    let has_all_orders_in_first_hold =
        orders().count() >= ORDERS_OF_LEADER && orders().all(|it| it.grants == 1);
    let is_role = never_releases || has_all_orders_in_first_hold;
    let mut lengths: Vec<Duration> =
        holds.iter().map(|it| it.until.saturating_since(it.from)).collect();
    lengths.order();
    let median = lengths.get(lengths.len() / 2).copied().unwrap_or_default();
    let usual = if is_role { median.min(lock.expiry.enough()) } else { median };
    // The two ticks are a safety margin, so that a fault at this time is still within the hold.
    let writes_after = at_tick(usual).saturating_sub(2 * TICK);
    let Found { moments, other_renewals } =
        Found::of(settings, log, writes.as_ref(), is_role, usual, writes_after);
    let mut facts = log.lock.facts.clone();
    // A service may connect as it starts. Its wait for the load is no rest between two requests.
    let start = steps.partition_point(|it| settings.has_load && it.grants == 0);
    facts.is_role = is_role;
    facts.round = longest_rest(&steps[start..]);
    facts.has_sessions |= facts.leader_event.is_some();
    // fencepost does not see a token that goes to the user's database.
    // A user who accepts two holders relies on one. Without lines, no run reports two holders.
    let has_unseen_token =
        settings.has_verify && (settings.accepts(ViolationKind::TwoHolders) || log.is_silent());
    let has_token = lock.has_tokens || shop.has_token_on_order || has_unseen_token;
    facts.has.extend(has_token.then_some(Need::Fencing));
    // The cap is above `until_taken` of the longest lease, so it affects only longer leases.
    // A waiting copy asks within one round. The second round is a safety margin.
    facts.stuck_after =
        (lock.expiry.until_taken().min(3 * LONGEST_LEASE) + 2 * facts.round).max(LEAST_STUCK);
    let grants = steps.last().map_or(0, |it| it.grants);
    Baseline {
        are_grants_seen: lock.ungranted == 0 && !facts.has(Need::IndependentServers),
        frees_lock: lock.reentries == 0,
        has_unseen_queue: lock.home.is_none() && has_unseen_queue(steps),
        real_lease: None,
        longest_expiry: longest_expiry(log).filter(|_| log.plan.reading.follows_files),
        facts,
        other_renewals,
        moments,
        expiry: lock.expiry,
        home: lock.home.clone(),
        hold: lengths.last().copied().unwrap_or_default(),
        writes_after,
        length: log.length(),
        grants,
        orders: orders().count(),
        has_unfenced_order: shop.has_order_without_token,
        uses_shop: shop.is_used,
        has_load: settings.has_load,
        has_jobs: log.plan.reading.infers_jobs,
        is_scheduled: false,
        real_servers: settings.servers.real.clone(),
        writes,
        items: Default::default(),
        silence: steps.iter().map(|it| it.silent_for).max().unwrap_or_default(),
        steps_of_grant: steps.len() / grants.max(1) as usize,
    }
}

fn longest_expiry(log: &Log) -> Option<Duration> {
    let accesses = log.traffic.exchanges.iter().flat_map(|it| &it.request.accesses);
    let expiries = accesses.filter_map(|it| match it.ttl? {
        Ttl::After(time) if time <= LONGEST_LEASE => Some(time),
        _ => None,
    });
    expiries.max()
}

/// Whether the lock passes to a rival at once, on a server whose requests may renew a session.
fn has_unseen_queue(steps: &[Step]) -> bool {
    let may_renew =
        |it: &Step| matches!(it.kind.request.purpose(), Some(Purpose::Unknown | Purpose::Renewal));
    let lines = || steps.iter().filter(|it| matches!(it.kind.phase, Phase::Start | Phase::Done));
    steps.iter().any(may_renew)
        && lines()
            .zip(lines().skip(1))
            .any(|(one, next)| one.copy != next.copy && next.at <= one.at + HANDOVER)
}

/// A long time in which a copy does nothing, until its timer fires.
struct Rest {
    from: SimTime,
    until: SimTime,
}

/// Whether the copies wake up together after each long rest, although their rests have begun at
/// different times.
pub fn is_scheduled(steps: &[Step], copies: usize) -> bool {
    let mut last = VecMap::new();
    let mut rests = Vec::new();
    for step in steps.iter().filter(|it| !it.kind.request.is_ping) {
        let Some(before) = last.insert(step.copy, step) else { continue };
        let has_rested = step.at > before.at + EVERYDAY && before.kind.state != State::Holding;
        if has_rested && step.follows_timer {
            rests.push(Rest { from: before.at, until: step.at });
        }
    }
    // The work of a holder is a rest too, if no line shows it. Only that copy wakes up after it.
    let mut ticks = Vec::from_iter(rests.chunk_by(|one, next| next.until <= one.until + HANDOVER));
    ticks.retain(|tick| {
        let began_later = |one: &Rest| tick.iter().any(|other| one.from > other.from + HANDOVER);
        tick.len() == copies && tick.iter().any(began_later)
    });
    let is_repeated = ticks.len() > 1;
    let has_rivals = copies > 1;
    is_repeated && has_rivals
}
