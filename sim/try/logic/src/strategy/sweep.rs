//! Tries one margin, such as `pause`, or one case, such as `holder-killed`.
//! Each has one or more rows in the table of faults.
//!
//! A margin goes up through its sizes. A case makes its planned attempts, and then those that their
//! results suggest. For example, an outage gives two holders, and fencing tokens save the data.
//! The sweep repeats that outage in the first hold, whose token a server may give out twice.
//!
//! A sweep sees no result of another margin or case, so it can run on any core.
//! It cannot find a failure that needs two of them together. `search` tries the sums of faults.

use std::sync::Arc;
use std::time::Duration;

use fencepost_product::Row;
use fencepost_search::Limits;
use fencepost_search::table::{self, ALL_LIMITS};
use fencepost_world::judge::Level;

use super::progress::Progress;
use super::results::{CaseResults, FaultResult};
use super::runner::{RunError, Runner};
use super::runs::Runs;
use super::{cases, margin, near_misses};
use crate::plan::{Attempt, Baseline, Plan, STALL};

/// What the tasks of one search share. [`Runs`] explains the fields.
#[derive(Clone, Copy)]
pub struct Shared<'s> {
    pub first: &'s Plan,
    pub baseline: &'s Arc<Baseline>,
    pub limits: &'s Limits,
    pub is_whole: bool,
    /// See [`cases::with_wait`].
    pub wait_in_outage: Duration,
    pub progress: &'s Progress,
}

impl<'s> Shared<'s> {
    pub fn runs(self, runner: &'s dyn Runner, name: &'static str) -> Runs<'s> {
        let Self { first, baseline, limits, is_whole, progress, .. } = self;
        // A stall is a pause, and adds to another fault.
        let may_stall = limits.sizes.pause.is_none_or(|it| it >= STALL)
            && !limits.never.contains(ALL_LIMITS.name);
        Runs {
            runner,
            first,
            baseline,
            is_whole,
            may_stall,
            progress,
            case: CaseResults { name, ..CaseResults::default() },
        }
    }

    /// Returns the attempts that [`Self::sweep`] makes unless a result rules them out.
    pub fn planned(self, rows: &[Row]) -> Vec<Attempt> {
        match table::has_margin(&rows[0]) {
            true => {
                margin::planned(rows, self.limits.of(rows[0].name), self.is_whole, self.baseline)
            }
            false => cases::attempts(rows, self.limits, self.baseline),
        }
    }

    /// Makes the attempts of one margin or case. All `rows` have its name.
    /// `known` are the results that the rows have already.
    pub fn sweep(
        self,
        runner: &dyn Runner,
        rows: &[Row],
        known: Vec<FaultResult>,
    ) -> Result<CaseResults, RunError> {
        let mut runs = self.runs(runner, rows[0].name);
        runs.case.results = known;
        if table::has_margin(&rows[0]) {
            margin::search(&mut runs, rows, self.limits.of(rows[0].name))?;
            return Ok(runs.case);
        }
        // `--margins` gives each fault alone, and this attempt has a pause.
        if !self.is_whole
            && let Some(attempt) = cases::to_free_master(&rows[0], self.limits, self.baseline)
        {
            runs.make(vec![attempt])?;
        }
        let planned = self.planned(rows);
        let waiting = cases::with_wait(&planned, self.wait_in_outage, self.baseline);
        runs.make(planned)?;
        runs.make(waiting.clone())?;
        // Only one attempt of a run meets its first hold.
        for attempt in near_misses::in_first_hold(&runs.case.results, &waiting, runs.baseline) {
            if !runs.case.results.iter().any(FaultResult::has_lost_data) {
                let lost = runs.alone(attempt)?.filter(FaultResult::has_lost_data);
                runs.case.results.extend(lost);
            }
        }
        if runs.is_whole {
            runs.make(near_misses::attempts(&runs.case.results, runs.baseline))?;
        }
        if runs.case.results.iter().all(|it| it.level() < Level::GetsStuck) {
            let mut more = cases::at_new_node(rows, self.limits, self.baseline);
            more.retain(|it| runs.case.results.iter().all(|result| result.attempt != *it));
            runs.make(more)?;
        }
        Ok(runs.case)
    }
}
