//! Counts how often random faults of each kind break a lock. The rates describe the drawn faults as much as the lock.

mod measure;
pub(super) mod table;
mod trouble;
mod worst;

use std::num::NonZeroUsize;
use std::ops::Range;

pub use self::measure::TroubleReport;
use self::measure::{Runs, measure};
pub use self::trouble::{MOST_FAULTS, Trouble};
pub use self::worst::Worst;
use super::{CheckError, Progress, Question};
use crate::hunt::{HuntError, HuntReport};
use crate::scenario::Scenario;

/// Runs kinds of trouble, and counts their runs for one progress function.
pub struct Rates<'p> {
    seeds: Range<u64>,
    jobs: Option<NonZeroUsize>,
    runs: u64,
    progress: Progress<'p>,
}

impl<'p> Rates<'p> {
    pub const fn new(
        seeds: Range<u64>,
        jobs: Option<NonZeroUsize>,
        progress: Progress<'p>,
    ) -> Self {
        Self { seeds, jobs, runs: 0, progress }
    }

    /// `None` if the trouble cannot affect the lock.
    pub fn of(
        &mut self,
        trouble: Trouble,
        question: &Question,
    ) -> Result<Option<TroubleReport>, CheckError> {
        let Some(scenario) = trouble.apply(&question.scenario) else { return Ok(None) };
        let runs =
            Runs { seeds: self.seeds.clone(), jobs: self.jobs, has_token: question.has_token() };
        let mut progress = |so_far: &HuntReport| {
            let mut all = so_far.clone();
            all.seeds += self.runs;
            (self.progress)(&all)
        };
        let measured =
            measure(trouble, &scenario, &runs, &mut progress)?.ok_or(CheckError::Interrupted)?;
        self.runs += measured.runs;
        Ok(Some(measured))
    }
}

/// Describes the run that shows best how the lock fails.
pub fn worst(troubles: &[TroubleReport], scenario: &Scenario) -> Result<Option<Worst>, HuntError> {
    // The mix explains less than its parts.
    let worst = troubles.iter().filter_map(|it| Some((it.kind, it.worst_seed?, it))).min_by_key(
        |(kind, _, it)| (*kind == Trouble::Mixed, u64::MAX - it.harmful, u64::MAX - it.violating),
    );
    match worst.and_then(|(kind, seed, _)| Some((kind, kind.apply(scenario)?, seed))) {
        Some((kind, scenario, seed)) => Ok(worst::describe(kind, &scenario, seed)?),
        None => Ok(None),
    }
}

/// Returns the number of seeds for each kind of trouble. Two cores run them within ten seconds.
pub fn usual_seeds(scenario: &Scenario) -> u64 {
    // Several servers talk to each other all the time, so their runs take longer.
    let servers = scenario.backend.as_ref().map_or(0, |backend| backend.server_names().len());
    let seeds = if servers > 1 { 100 } else { 400 };
    let seconds = scenario.duration.as_secs().max(60);
    // With fewer than 20 runs, a rate of zero says little. Runs of hours take too long for that many.
    let least = if seconds <= 1_200 { 20 } else { 2 };
    (seeds * 60 / seconds).max(least)
}
