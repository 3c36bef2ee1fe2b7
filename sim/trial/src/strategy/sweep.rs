//! Tries the rows of one margin or case, on any core.

use std::sync::Arc;

use fencepost_product::Row;
use fencepost_search::Limits;
use fencepost_search::table::{self, ALL_LIMITS};

use super::runner::{RunError, Runner};
use super::runs::Runs;
use super::tried::{Part, Tried};
use super::{cases, margin, near_misses};
use crate::plan::{Baseline, Plan, STALL};

/// What the tasks of one search share. [`Runs`] explains the fields.
#[derive(Clone, Copy)]
pub struct Shared<'s> {
    pub first: &'s Plan,
    pub baseline: &'s Arc<Baseline>,
    pub limits: &'s Limits,
    pub is_whole: bool,
}

impl<'s> Shared<'s> {
    pub fn runs(self, runner: &'s dyn Runner, name: &'static str) -> Runs<'s> {
        let Self { first, baseline, limits, is_whole } = self;
        // A stall is a pause, and adds to another fault.
        let may_stall = limits.sizes.pause.is_none_or(|it| it >= STALL)
            && !limits.never.contains(ALL_LIMITS.name);
        Runs {
            runner,
            first,
            baseline,
            is_whole,
            may_stall,
            stage: "",
            part: Part { name, ..Part::default() },
        }
    }

    /// Tries the rows at one place of `by_name`. `known` are the results that they have already.
    pub fn sweep(
        self,
        runner: &dyn Runner,
        by_name: &[&[Row]],
        place: usize,
        known: Vec<Tried>,
    ) -> Result<Part, RunError> {
        let (rows, stage) =
            (by_name[place], &format!("{} of {} kinds of faults, ", place + 1, by_name.len()));
        let mut runs = Runs { stage, ..self.runs(runner, rows[0].name) };
        runs.part.tried = known;
        if table::has_margin(&rows[0]) {
            margin::search(&mut runs, rows, self.limits.of(rows[0].name))?;
            return Ok(runs.part);
        }
        runs.make(cases::attempts(rows, self.limits, runs.baseline))?;
        // Only one attempt of a run meets its first hold.
        for attempt in near_misses::in_first_hold(&runs.part.tried, runs.baseline) {
            if !runs.part.tried.iter().any(Tried::has_lost_data) {
                let lost = runs.alone(attempt)?.filter(Tried::has_lost_data);
                runs.part.tried.extend(lost);
            }
        }
        if runs.is_whole {
            runs.make(near_misses::attempts(&runs.part.tried, runs.baseline))?;
        }
        Ok(runs.part)
    }
}
