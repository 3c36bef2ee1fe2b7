//! Watches a holder that had to wait. If a lease begins before the wait, such a holder gets the lock with less of it.

use std::time::Duration;

use fencepost_faults::{Action, Fault};
use fencepost_models::shop::WithoutLock;

use super::{BURST, Moment, Probe, TICKS, TRIP, alone, at_first, last_until, time};
use crate::check::runner::Runner;
use crate::check::times;
use crate::scenario::Scenario;
use crate::world::Latency;
use crate::world::history::Event;

/// The first holder asks at least this much earlier than the one that waits.
const HEAD_START: Duration = Duration::from_millis(100);
/// On a slow network it asks this many trips earlier, since its server may be further from the leader.
const TRIPS_AHEAD: u32 = 10;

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
        let period = Self::watch(base, lease, None, seed, runner)?.latest_renewal()?.used();
        // On a slow network, the way to a grant can take half a period too.
        let tries = if self.lead() > BURST { 2 } else { 1 };
        let wait = (1..=tries).map(|halves| period * halves / 2).find_map(|wait| {
            let trial = Self::watch(base, period, Some(wait), seed, runner)?;
            let left = trial.renewals.first()?.at - trial.granted;
            (wait + left).checked_sub(self.lead() + BURST / 2).filter(|_| left < period * 3 / 4)
        })?;
        Self::watch(base, self.hold, Some(wait), seed, runner)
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

    /// Returns the probe of a holder that has waited for longer, so that this renewal is due while its grant is on the way.
    /// Also returns the moment at which the server has sent that grant.
    pub fn renewing_at_grant(
        &self,
        base: &Scenario,
        runner: &mut Runner<'_>,
    ) -> Option<(Self, Moment)> {
        let later = self.renewals.first()?.at.checked_sub(self.reply?.at + TRIP)?;
        let wait = self.waited?.0 + later;
        let probe = Self::watch(base, self.hold, Some(wait), self.scenario.seed, runner)?;
        let at = probe.granted.checked_sub(self.granted - self.reply?.at)?;
        Some((probe, Moment { at, renewed: at }))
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

    /// Returns this probe once for each answer before its grant, with a cut that stops that answer. One of them answers
    /// the first renewal of a leader.
    pub fn with_earlier_answers(&self, runner: &mut Runner<'_>) -> Vec<Self> {
        let Some((reply, outcome)) = self.reply.zip(runner.run(&self.scenario)) else {
            return Vec::new();
        };
        let history = &outcome.run.history;
        let answers = history.messages().iter().filter(|it| history.name(it.to) == self.holder);
        let times = answers.map(|it| time(history.sent_at(it)) + Duration::from_nanos(1));
        let stopping = |at| Self { reply: Some(Moment { at, ..reply }), ..self.clone() };
        times.filter(|at| *at < reply.at).map(stopping).collect()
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
        let least = least_head_start(s);
        let asks = s.opens_after() + TICKS - HEAD_START + hold.saturating_sub(wait).max(least);
        let_wait(s, asks, (hold, wait));
        last_until(s, s.duration + TICKS + hold.max(wait + least));
    })
}

fn least_head_start(scenario: &Scenario) -> Duration {
    let trip = match scenario.network.latency {
        Latency::Fixed(max) | Latency::Uniform { max, .. } | Latency::Spiky { max, .. } => max,
        Latency::Exponential { min, mean_rest } => min + mean_rest,
        _ => Duration::ZERO,
    };
    HEAD_START.max(TRIPS_AHEAD * trip)
}

/// Sets the work, and times the first holder so that the second client asks at `asks` and waits for `wait`.
pub fn let_wait(scenario: &mut Scenario, asks: Duration, (hold, wait): (Duration, Duration)) {
    let head_start = hold.saturating_sub(wait).max(least_head_start(scenario));
    scenario.shop.lock_use.hold = Some((hold, hold));
    scenario.shop.lock_use.rivals_after = head_start;
    scenario.shop.opens = Some(asks.saturating_sub(head_start));
    let first = scenario.stage().buyers.into_iter().next().filter(|_| hold < wait + head_start);
    scenario.faults.retain(|it| !matches!(it.action, Action::Pause { .. }));
    scenario.faults.extend(first.map(|node| {
        // The pause is as short as possible, since the first holder renews nothing during it.
        let after = hold.saturating_sub(TRIP);
        let start = at_first("stock-seen", Some(&node), after);
        Fault { start, length: Some(wait + head_start - after), action: Action::Pause { node } }
    }));
}
