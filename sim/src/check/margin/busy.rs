//! Lets a pause or a cut meet any message of clients that keep coming back.
//!
//! The worst moments of one holder miss faults that hit a waiting client, a release or a later hold.

use std::time::Duration;

use fencepost_faults::{Action, Groups};
use fencepost_models::message::Sort;

use super::SizedFault;
use crate::check::probe::{Probe, fault, holding, last_until, time};
use crate::check::runner::Runner;
use crate::check::times;
use crate::scenario::Scenario;
use crate::world::Role;

/// The faults begin within this many orders of each client.
const ORDERS: u32 = 3;
/// A seed has at most this many faults. Each seed has its messages in another order, which matters as much.
const MOMENTS: usize = 8;
/// A client waits for up to one of these parts of the run before its next order.
const IDLE_PARTS: [u32; 2] = [200, 20];

/// A run without faults, and the moments in it at which a fault can hit a client.
pub struct Busy {
    scenario: Scenario,
    pub moments: Vec<(Duration, String)>,
}

impl Busy {
    /// The run outlasts a fault of `size`. `None` if it fails or has a violation.
    pub fn new(
        base: &Scenario,
        probe: &Probe,
        (seed, size): (u64, Duration),
        runner: &mut Runner<'_>,
    ) -> Option<Self> {
        // TCP may wait for as long as the cut has lasted. A lease that nobody renews ends later still.
        let lease = times::lease_in_reach(base).unwrap_or_default();
        let rest = 2 * size + lease + times::round(base) + probe.tail();
        let idle = rest / IDLE_PARTS[seed as usize % IDLE_PARTS.len()];
        let order = probe.released.saturating_sub(probe.scenario.opens_after()).min(probe.tail());
        let last = probe.granted + ORDERS * (order + idle);
        let scenario = holding(base, probe.hold).but(|s| {
            (s.seed, s.shop.buyer.browse) = (seed, (idle / 5, idle));
            last_until(s, last + rest);
        });
        let outcome = runner.run(&scenario).filter(|it| it.verdict.violations.is_empty())?;
        let history = &outcome.run.history;
        let messages = history.messages().iter().filter(|it| it.message.sort() != Sort::Chatter);
        let all = messages.filter_map(|it| {
            let client =
                [it.from, it.to].into_iter().find(|it| history.role(*it) == Some(Role::Client))?;
            // The message is on its way then.
            let at = time(history.sent_at(it)) + Duration::from_nanos(1);
            (at < last).then(|| (at, history.name(client).to_owned()))
        });
        let all: Vec<_> = all.collect();
        let step = all.len().div_ceil(MOMENTS).max(1);
        let skipped = seed as usize / IDLE_PARTS.len() % step;
        Some(Self { scenario, moments: all.into_iter().skip(skipped).step_by(step).collect() })
    }

    /// Returns the run in which a client stops, or reaches only the store.
    pub fn with(
        &self,
        kind: SizedFault,
        (at, client): &(Duration, String),
        size: Duration,
    ) -> Scenario {
        let stage = self.scenario.stage();
        let mut other = [stage.servers, stage.watchers, stage.buyers].concat();
        other.retain(|node| node != client);
        let action = match kind {
            SizedFault::Cut => Action::Partition(Groups { one: vec![client.clone()], other }),
            _ => Action::Pause { node: client.clone() },
        };
        self.scenario.clone().but(|s| s.faults.push(fault(*at, Some(size), action)))
    }
}
