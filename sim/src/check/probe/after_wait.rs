//! Watches a holder that had to wait. If a lease begins before the wait, such a holder gets the lock with less of it.

use std::time::Duration;

use fencepost_faults::{Action, Fault, Start, Trigger};
use fencepost_models::shop::WithoutLock;

use super::{BURST, Moment, Probe, TICKS, alone, last_until, time};
use crate::check::runner::Runner;
use crate::check::times;
use crate::scenario::Scenario;
use crate::world::history::Event;

/// The first holder asks this much earlier than the one that waits.
const HEAD_START: Duration = Duration::from_millis(100);

/// A client spreads its requests over the servers by chance.
const SEEDS: u64 = 12;

impl Probe {
    /// Returns the probe of a second holder whose grant comes just before a renewal. `None` if the renewals begin with
    /// the grant, so that a wait changes nothing.
    pub fn after_wait(&self, base: &Scenario, runner: &mut Runner<'_>) -> Option<Self> {
        let lock = &base.lock;
        let can_wait = lock.waits() && lock.permits() == 1 && !lock.is_role();
        // A server that alone expires a lock begins the lease at the grant.
        let may_be_early = can_wait && lock.is_renewed() && self.rival_waits();
        let lease = times::lease_in_reach(base).filter(|_| may_be_early)?;
        let seed = self.scenario.seed;
        let period = Self::watch(base, lease, None, seed, runner)?.renewals.first()?.used();
        let halfway = Self::watch(base, period, Some(period / 2), seed, runner)?;
        let left = halfway.renewals.first()?.at - halfway.granted;
        let wait = (period / 2 + left).checked_sub(self.lead() + BURST / 2)?;
        (left < period * 3 / 4).then(|| Self::watch(base, self.hold, Some(wait), seed, runner))?
    }

    /// Returns the probe of a holder that works until that renewal, if this one is done before. It stands for one with
    /// a later grant.
    pub fn renewing(&self, base: &Scenario, runner: &mut Runner<'_>) -> Option<Self> {
        let hold = self.hold + 2 * (self.lead() + BURST);
        (!self.renews()).then(|| self.again(base, hold, self.scenario.seed, runner))?
    }

    /// Returns the probe of a holder that has waited for less, so that it writes just before that renewal.
    pub fn writing_first(&self, base: &Scenario, runner: &mut Runner<'_>) -> Option<Self> {
        let wait = self.waited?.0.checked_sub(self.hold)?;
        Self::watch(base, self.hold, Some(wait), self.scenario.seed, runner)
    }

    /// Returns the probe of a holder that has waited for this many more renewals.
    pub fn waiting_longer(
        &self,
        base: &Scenario,
        renewals: u32,
        runner: &mut Runner<'_>,
    ) -> Option<Self> {
        // The first wait lasts until the first renewal.
        let wait = self.waited?.0;
        let period = wait + self.lead() + BURST / 2;
        Self::watch(base, self.hold, Some(wait + period * renewals), self.scenario.seed, runner)
    }

    /// Returns the probe of a first holder whose cut stops one more answer than its grant, if a seed has two of them on
    /// the way. A client that gets no answer to its first renewal may send no other one.
    pub fn with_two_answers(&self, base: &Scenario, runner: &mut Runner<'_>) -> Option<Self> {
        (0..SEEDS).find_map(|seed| {
            let probe = Self::new(base, self.hold.min(BURST), seed, runner)?;
            let (reply, history) = (probe.reply?, runner.run(&probe.scenario)?.run.history);
            let (mut asked, mut answers) = (None, Vec::new());
            for record in history.records() {
                let (Event::Delivered(message), at) = (&record.event, time(record.at)) else {
                    continue;
                };
                let message = history.message(*message);
                if reply.renewed < at && at <= probe.granted {
                    asked = (history.name(message.from) == probe.holder).then_some(at).or(asked);
                    answers.extend((history.name(message.to) == probe.holder).then_some(at));
                }
            }
            let asked = asked.filter(|asked| answers.len() > 1 && *asked < answers[0])?;
            let reply = Some(Moment { at: asked + Duration::from_nanos(1), ..reply });
            Some(Self { reply, ..Self::new(base, self.hold, seed, runner)? })
        })
    }
}

/// Returns a run in which the second client waits for this time. If the work of the first one is shorter, that client
/// pauses, as if a queue stood between them. It comes back as the rival.
pub fn behind_another(
    base: &Scenario,
    (hold, wait): (Duration, Duration),
    seed: u64,
    spare: Duration,
) -> Scenario {
    // A client that gives up, or waits for the tick of a job, may keep its lease for the next try.
    let patient = base.clone().but(|s| {
        (s.shop.lock_use.try_for, s.shop.lock_use.job) = (None, None);
        s.shop.lock_use.without_lock = WithoutLock::default();
    });
    alone(&patient, hold, seed, spare).but(|s| {
        // The second client meets the servers' ticks as a first one would.
        s.shop.opens = Some(s.opens_after() + TICKS - HEAD_START);
        s.shop.lock_use.rivals_after = hold.saturating_sub(wait).max(HEAD_START);
        let first = s.stage().buyers.into_iter().next().filter(|_| hold < wait + HEAD_START);
        s.faults.extend(first.map(|node| {
            let (event, after) = ("stock-seen".to_owned(), Duration::ZERO);
            let start = Start::When(Trigger { node: Some(node.clone()), event, nth: 1, after });
            let length = Some(wait + HEAD_START);
            Fault { start, length, action: Action::Pause { node } }
        }));
        last_until(s, s.duration + TICKS + hold.max(wait + HEAD_START));
    })
}
