//! Finds holders that stand for one that had to wait. If a lease begins before the wait, such a holder gets the lock
//! with less of its lease.

use std::time::Duration;

use fencepost_faults::Action;

use super::{BURST, Moment, Probe, behaviour, fault, time};
use crate::check::runner::Runner;
use crate::check::times;
use crate::scenario::Scenario;
use crate::world::history::Event;

/// A client spreads its requests over the servers by chance.
const SEEDS: u64 = 12;

impl Probe {
    /// Returns the probe of a holder whose last work of this length begins at a renewal. The work before it
    /// stands for the wait.
    pub fn with_older_lease(&self, base: &Scenario, runner: &mut Runner<'_>) -> Option<Self> {
        let wait = self.next_renewal(base, runner)?.at.checked_sub(self.granted)?;
        Self::new(base, wait + self.hold, self.scenario.seed, runner)
    }

    /// Returns the probe of a holder whose last request comes so late that it writes just before a renewal. Its grant
    /// is as late, which matters for a cut.
    pub fn with_late_request(&self, base: &Scenario, runner: &mut Runner<'_>) -> Option<Self> {
        let renewal = self.next_renewal(base, runner)?;
        // The renewals have to go on, so they must not wait behind the request.
        let mut seeds = (0..SEEDS).filter_map(|seed| Self::new(base, self.hold, seed, runner));
        let apart = seeds.find(|it| it.renews_on.is_some() && it.renews_on != it.asked_of);
        let (probe, node) = (apart.as_ref().unwrap_or(self), self.holder.clone());
        let action = match apart.as_ref().and_then(|it| it.asked_of.clone()) {
            Some(to) => Action::HoldMessage { from: node, to, message: None },
            None => Action::Pause { node },
        };
        let wait = times::millis(renewal.at.checked_sub(self.write.at + BURST)?).max(1);
        let at = probe.reply?.renewed.checked_sub(Duration::from_micros(1))?;
        let waits = fault(at, Some(Duration::from_millis(wait)), action);
        let base = base.clone().but(|s| s.faults.push(waits));
        let late = Self::new(&base, self.hold, probe.scenario.seed, runner)?;
        let older = |it: Moment| Moment { renewed: probe.write.renewed, ..it };
        Some(Self { reply: late.reply.map(older), write: older(late.write), ..late })
    }

    /// Returns the probe of a holder whose cut stops the answer to its first renewal too. It sends no other renewal until
    /// it has that answer.
    pub fn with_no_answer(&self, base: &Scenario, runner: &mut Runner<'_>) -> Option<Self> {
        behaviour(base).lease_begins_early.then_some(())?;
        (0..SEEDS).find_map(|seed| {
            let probe = Self::new(base, self.hold.min(BURST), seed, runner)?;
            let (reply, history) = (probe.reply?, runner.run(&probe.scenario)?.run.history);
            let arrivals = |to_holder: bool| {
                let all = history.records().iter().filter_map(|record| {
                    let Event::Delivered(message) = record.event else { return None };
                    let (message, at) = (history.message(message), time(record.at));
                    let node = if to_holder { message.to } else { message.from };
                    (history.name(node) == probe.holder
                        && (reply.renewed..=probe.granted).contains(&at))
                    .then_some(at)
                });
                all.filter(|at| *at > reply.renewed).collect::<Vec<_>>()
            };
            let (answers, asked) = (arrivals(true), *arrivals(false).last()?);
            let is_between = answers.len() > 1 && asked < answers[0];
            let reply = Some(Moment { at: asked + Duration::from_nanos(1), ..reply });
            Some(Self { reply, ..is_between.then(|| Self::new(base, self.hold, seed, runner))?? })
        })
    }

    /// Returns the worst renewal of a holder with long work, if this holder has written before that.
    fn next_renewal(&self, base: &Scenario, runner: &mut Runner<'_>) -> Option<Moment> {
        let is_early = behaviour(base).lease_begins_early && !base.lock.is_role();
        let lease = times::lease_in_reach(base).filter(|lease| is_early && self.hold < *lease)?;
        let long = Self::new(base, lease, self.scenario.seed, runner)?;
        long.latest_renewal().filter(|it| it.at > self.write.at)
    }
}
