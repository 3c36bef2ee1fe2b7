//! Runs the same seed again: with a fix, and without each of its faults.

use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_scenario::story::Mechanism;

use super::chain::Chain;
use crate::judge::{Violation, ViolationKind};
use crate::scenario::{Failure, Outcome, Scenario};
use crate::words::{list, struck_at};
use crate::world::history::FaultId;
use crate::world::{RunError, logging};

/// The further runs of one report have at most this many events together, which take some seconds.
pub const MOST_EVENTS: u64 = 3_000_000;

/// A violation of the same clients within this time is the same failure, if the first holder loses its lock in the same way.
const SAME_TIME: Duration = Duration::from_secs(1);

fn is_same(one: &Violation, other: &Violation) -> bool {
    (one.kind, &one.nodes) == (other.kind, &other.nodes)
        && (one.kind.row().is_late || one.at.elapsed().abs_diff(other.at.elapsed()) <= SAME_TIME)
}

pub struct Reruns<'r> {
    pub scenario: &'r Scenario,
    pub outcome: &'r Outcome,
    pub events_left: u64,
}

impl Reruns<'_> {
    /// The error says why there is no run.
    pub fn run(&mut self, mut scenario: Scenario) -> Result<Outcome, String> {
        let too_long = || format!("the further runs would have more than {MOST_EVENTS} events");
        if self.outcome.is_continuation() {
            return Err("a continuation belongs to the unchanged scenario".to_owned());
        }
        if self.outcome.run.events > self.events_left {
            return Err(too_long());
        }
        scenario.limits.events = scenario.limits.events.min(self.events_left);
        let (seed, has_own_code) = (self.outcome.run.seed, scenario.has_own_code());
        let run = || if has_own_code { scenario.run_until_panic(seed) } else { scenario.run(seed) };
        let outcome = logging::muted(true, run);
        let used = match &outcome {
            Ok(outcome) => outcome.run.events,
            Err(Failure::Run(RunError::Limit(_))) => scenario.limits.events,
            Err(_) => 0,
        };
        self.events_left = self.events_left.saturating_sub(used);
        outcome.map_err(|it| it.to_string())
    }

    /// Tries the seed without each of the faults that have struck, and returns those that the failure does not need.
    ///
    /// The failure includes the `marked` violations, which the same steps show. Each removal stays if the failure does, because two faults can stand in for each other. So the faults off the
    /// chain go first, the main ones last, and the certain ones stay. The error has the removals so far, and says why there are no more.
    pub fn needless(
        &mut self,
        violation: &Violation,
        marked: &[&Violation],
        struck: &[FaultId],
        chain: &Chain,
    ) -> Result<Vec<FaultId>, (Vec<FaultId>, String)> {
        let scenario = self.scenario;
        let ending = |it: &Outcome| Mechanism::of(scenario, it, violation.kind).map(|it| it.ending);
        let as_it_is = ending(self.outcome);
        // These show at once, so the rest of the run is not needed.
        let shows_at_once =
            matches!(violation.kind, ViolationKind::TwoHolders | ViolationKind::Oversell);
        let all = || marked.iter().copied().chain([violation]);
        let last = all().map(|it| it.at.elapsed()).max().unwrap_or_default();
        let enough = if shows_at_once { last + SAME_TIME } else { Duration::MAX };
        let has_all = |it: &Outcome| {
            all().all(|one| it.verdict.violations.iter().any(|other| is_same(one, other)))
        };
        let links = |id: FaultId| chain.links.iter().filter(move |it| it.fault == id);
        let is_certain = |id: &FaultId| links(*id).any(|it| it.is_certain);
        let is_main = |id: &FaultId| links(*id).any(|it| it.is_main);
        let mut open = Vec::from_iter(struck.iter().copied().filter(|it| !is_certain(it)));
        open.order_by_key(|it| (chain.names(*it), is_main(it), *it));
        let mut needless = Vec::new();
        for (tried, fault) in open.iter().enumerate() {
            if is_main(fault) && needless.len() + 1 == struck.len() {
                break;
            }
            let kept = struck.iter().filter(|it| *it != fault && !needless.contains(*it));
            match self.run_with(kept, enough) {
                Ok(it) if has_all(&it) && ending(&it) == as_it_is => needless.push(*fault),
                Ok(_) => {}
                Err(reason) => {
                    let (rest, all) = (open.len() - tried, struck.len());
                    let text = format!(
                        "The seed has not run without {rest} of its {all} faults: {reason}."
                    );
                    return Err((needless, text));
                }
            }
        }
        Ok(needless)
    }

    /// Returns those of the `open` faults without which the `needed` ones cause the same kinds of violations, by the same
    /// mechanism. It then comes at another time, or to other clients.
    pub fn only_for_timing(
        &mut self,
        kind: ViolationKind,
        marked: &[&Violation],
        needed: &[FaultId],
        open: &[FaultId],
    ) -> Vec<FaultId> {
        let scenario = self.scenario;
        let ending = |it: &Outcome| Mechanism::of(scenario, it, kind).map(|it| it.ending);
        let as_it_is = ending(self.outcome);
        let has_all = |it: &Outcome| {
            marked
                .iter()
                .map(|it| it.kind)
                .chain([kind])
                .all(|kind| it.verdict.first(kind).is_some())
        };
        let mut timing = Vec::new();
        for fault in open {
            let kept = needed.iter().filter(|it| *it != fault && !timing.contains(*it));
            let without = self.run_with(kept, Duration::MAX);
            if without.is_ok_and(|it| has_all(&it) && ending(&it) == as_it_is) {
                timing.push(*fault);
            }
        }
        timing
    }

    /// Runs the seed with only these of its faults, for no longer than it has run.
    fn run_with<'f>(
        &mut self,
        faults: impl Iterator<Item = &'f FaultId>,
        longest: Duration,
    ) -> Result<Outcome, String> {
        let mut fewer = self.scenario.clone().with_fixed_duration(None);
        fewer.random_faults = None;
        fewer.faults = faults.map(|it| self.outcome.plan[it.0 as usize].clone()).collect();
        fewer.duration = longest.min(self.outcome.run.simulated);
        self.run(fewer)
    }

    /// Says which faults are enough, and which of these only shift the timing.
    pub fn faults(
        &self,
        struck: &[FaultId],
        needless: &[FaultId],
        timing: &[FaultId],
    ) -> Option<String> {
        let names = |faults: &[FaultId]| {
            let fault = |id: &FaultId| &self.outcome.run.faults[id.0 as usize];
            let at =
                |id: &FaultId| struck_at(&self.outcome.run.history, fault(id)).unwrap_or_default();
            let short = |id: &FaultId| format!("{} at {}", fault(id).fault.kind(), at(id));
            let name =
                |id: &FaultId| match struck.iter().any(|it| it != id && short(it) == short(id)) {
                    true => format!("{} on {}", short(id), list(fault(id).fault.action.sides().0)),
                    false => short(id),
                };
            let mut faults = faults.to_vec();
            faults.order_by_key(at);
            Vec::from_iter(faults.iter().map(name)).join(" and the ")
        };
        let needed = Vec::from_iter(struck.iter().copied().filter(|it| !needless.contains(it)));
        let enough = match (needed.len(), struck.len()) {
            (some, all) if some == all => None,
            (0, 1) => Some("This seed fails in the same way without its fault.".to_owned()),
            (0, all) => Some(format!("This seed fails in the same way without its {all} faults.")),
            (some, all) => Some(format!(
                "{some} of {all} {} enough: this seed fails in the same way with the {} alone.",
                if some == 1 { "is" } else { "are" },
                names(&needed)
            )),
        };
        let shifts = if timing.len() == 1 { "shifts" } else { "shift" };
        let timing = (!timing.is_empty())
            .then(|| format!("The {} only {shifts} the timing.", names(timing)));
        Some(Vec::from_iter(enough.into_iter().chain(timing)).join(" ")).filter(|it| !it.is_empty())
    }
}

#[cfg(test)]
mod tests;
