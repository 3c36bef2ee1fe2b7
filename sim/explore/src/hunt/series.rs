//! Runs several hunts under the same seeds. `check` and `compare` count their runs with it.

use std::num::NonZeroUsize;
use std::ops::{ControlFlow, Range};
use std::sync::{Mutex, PoisonError};

use fencepost_scenario::scenario::{Outcome, Scenario};
use fencepost_world::judge::ViolationKind;

use super::{Hunt, HuntError, HuntReport};

/// Called about ten times a second. It can stop the runs.
type Progress<'p> = &'p mut dyn FnMut(&HuntReport) -> ControlFlow<()>;

/// The violations that harm the user, the worst first.
pub const HARM: [ViolationKind; 7] = [
    ViolationKind::Oversell,
    ViolationKind::JobRanTwice,
    ViolationKind::TornRead,
    ViolationKind::StuckLock,
    ViolationKind::Deadlock,
    ViolationKind::JobMissed,
    ViolationKind::NoProgress,
];

/// Hunts that run one after the other. Their progress has the sums of all of them.
pub struct Series<'p> {
    seeds: Range<u64>,
    jobs: Option<NonZeroUsize>,
    finished: HuntReport,
    progress: Progress<'p>,
}

impl<'p> Series<'p> {
    pub fn new(seeds: Range<u64>, jobs: Option<NonZeroUsize>, progress: Progress<'p>) -> Self {
        Self { seeds, jobs, finished: Hunt::new(Scenario::default(), 0..0).blank(), progress }
    }

    /// Runs a scenario under all seeds. Violations of the kind `ignored` do not count. Returns `None` if the progress
    /// function has stopped the hunt.
    ///
    /// # Errors
    ///
    /// The same as those of [`Hunt::run`].
    pub fn hunt(
        &mut self,
        scenario: &Scenario,
        ignored: Option<ViolationKind>,
    ) -> Result<Option<(HuntReport, Tally)>, HuntError> {
        let hunt = Hunt { jobs: self.jobs, ..Hunt::new(scenario.clone(), self.seeds.clone()) };
        let tally = Mutex::new(Tally::default());
        let run = |seed| {
            let mut outcome = scenario.run_for_verdict(seed)?;
            outcome.verdict.violations.retain(|one| Some(one.kind) != ignored);
            tally.lock().unwrap_or_else(PoisonError::into_inner).count(seed, &outcome);
            Ok(outcome)
        };
        let report = hunt.carry_out(run, |so_far| (self.progress)(&sum(&self.finished, so_far)))?;
        self.finished = sum(&self.finished, &report);
        let is_stopped = report.interrupted || self.add_runs(0).is_break();
        let tally = tally.into_inner().unwrap_or_else(PoisonError::into_inner);
        Ok((!is_stopped).then_some((report, tally)))
    }

    /// Counts runs that belong to no hunt, and reports the progress.
    pub fn add_runs(&mut self, runs: u64) -> ControlFlow<()> {
        self.finished.seeds += runs;
        (self.progress)(&self.finished)
    }
}

fn sum(earlier: &HuntReport, hunt: &HuntReport) -> HuntReport {
    HuntReport {
        seeds: earlier.seeds + hunt.seeds,
        violating_seeds: earlier.violating_seeds + hunt.violating_seeds,
        failed_seeds: earlier.failed_seeds + hunt.failed_seeds,
        ..hunt.clone()
    }
}

/// The counts of runs that the report of a hunt does not have.
#[derive(Debug, Default)]
pub struct Tally {
    /// The runs in which a fault had an effect.
    pub hit: u64,
    /// The runs with a violation of [`HARM`].
    pub harmful: u64,
    /// The runs that were long enough to show a stuck lock.
    pub stuck_judged: u64,
    /// The severity, the number of faults and the seed of the run that is least in this order.
    worst: Option<(usize, usize, u64)>,
}

impl Tally {
    /// Returns the seed with the worst violation and the fewest faults.
    pub fn worst_seed(&self) -> Option<u64> {
        self.worst.map(|(.., seed)| seed)
    }

    fn count(&mut self, seed: u64, outcome: &Outcome) {
        let kinds = outcome.verdict.kinds();
        let harm = HARM.iter().position(|kind| kinds.contains(kind));
        let faults = outcome.run.faults.iter().filter(|fault| fault.fired).count();
        self.hit += u64::from(faults > 0);
        self.harmful += u64::from(harm.is_some());
        let unjudged = outcome.verdict.why_unjudged(ViolationKind::StuckLock);
        self.stuck_judged += u64::from(unjudged.is_none());
        if !kinds.is_empty() {
            let rank = (harm.unwrap_or(HARM.len()), faults, seed);
            self.worst = Some(self.worst.map_or(rank, |worst| worst.min(rank)));
        }
    }
}

#[cfg(test)]
mod tests {
    use fencepost_world::judge::Level;

    use super::*;

    /// The judge looks for long waits, lost locks and unsold items only on request, and no series asks.
    #[test]
    fn each_kind_that_is_worse_than_an_overlap_counts_as_harm() {
        for kind in ViolationKind::BUILT_IN.iter().filter(|it| {
            !matches!(
                it,
                ViolationKind::LongWait | ViolationKind::LostLock | ViolationKind::Undersell
            )
        }) {
            assert_eq!(HARM.contains(kind), Level::of([*kind]) > Level::Overlaps, "{kind}");
        }
    }
}
