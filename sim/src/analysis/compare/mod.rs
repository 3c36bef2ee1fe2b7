//! The comparison runs every lock under every kind of fault and counts the violations.
//!
//! ```
//! use fencepost::compare::{Column, Compare, rows};
//! use fencepost::judge::ViolationKind::Oversell;
//!
//! let two = rows().into_iter().filter(|row| ["none", "conditional-update"].contains(&row.name));
//! let report = Compare::new(two.collect(), 0..5).run()?;
//! let oversold = |row: &str| Some(report.row(row)?.cell(Column::Mixed)?.count(Oversell));
//! assert_eq!(oversold("none"), Some(5));
//! assert_eq!(oversold("conditional-update"), Some(0));
//! # Ok::<(), fencepost::compare::CompareError>(())
//! ```
//!
//! The result is a table with a row for each lock and a column for each kind of fault. Each cell is
//! a hunt in the scenario of its row, with the faults of its column only. All cells use the same
//! seeds.
//!
//! A cell counts the same as `fencepost hunt`, and you can repeat each of its runs
//! ([`scenario_of`]). A cell without violations shows only that these seeds found none.

mod advice;
mod cell;
mod column;
mod figures;
mod first;
mod html;
mod quiet;
mod report;
mod rows;
#[cfg(test)]
mod tests;
mod text;

use std::num::NonZeroUsize;
use std::ops::{ControlFlow, Range};

use rayon::ThreadPool;

pub use self::advice::Sentence;
pub use self::cell::{Cell, CellName, NoCell, find_row, letter, scenario_of};
pub use self::column::{Clients, Column};
pub use self::first::SeedsToFirst;
pub use self::html::html;
pub use self::quiet::{Crash, Load, Quiet};
pub(crate) use self::quiet::{crash_cost, load_cost};
pub use self::report::{CompareReport, Gap, RowReport};
pub use self::rows::{Row, rows};
pub use self::text::{TextOptions, details, text};
use crate::hunt::{Hunt, HuntError, HuntReport, NoThreads, pool_of};
use crate::judge::{Level, ViolationKind};
use crate::scenario::{Failure, Scenario};

/// The default number of seeds for each cell. The whole comparison then takes less than two minutes
/// on two cores.
pub const DEFAULT_SEEDS: u64 = 100;

/// A hunt for the first `two-holders` ends after so many seeds, or after as many as a cell has.
const SEEDS_TO_FIRST: u64 = 50;

/// The rows of a comparison, and the seeds for each of their cells.
#[derive(Clone, Debug)]
#[must_use = "a comparison runs nothing until you call `run` or `watch`"]
pub struct Compare {
    rows: Vec<Row>,
    seeds: Range<u64>,
    jobs: Option<NonZeroUsize>,
}

/// The reasons why a comparison has no report.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CompareError {
    /// The hunt in a cell failed.
    #[error("{cell}: {source}")]
    Hunt {
        /// The name of the cell.
        cell: String,
        source: HuntError,
    },
    /// `progress` interrupted the comparison. There is no partial report, because a reader could
    /// take half a table for a whole one.
    #[error("interrupted: an incomplete table is not printed")]
    Interrupted,
}

/// Told ten times a second what all cells so far have counted.
type Progress<'p> = &'p mut dyn FnMut(&HuntReport) -> ControlFlow<()>;

impl Compare {
    /// Creates a comparison on as many threads as the machine has cores.
    pub const fn new(rows: Vec<Row>, seeds: Range<u64>) -> Self {
        Self { rows, seeds, jobs: None }
    }

    /// Sets the number of seeds that run at the same time. It does not change the result.
    pub const fn jobs(mut self, jobs: NonZeroUsize) -> Self {
        self.jobs = Some(jobs);
        self
    }

    /// Returns the highest number of runs that the comparison can take.
    pub fn runs(&self) -> u64 {
        let seeds = self.seeds.end.saturating_sub(self.seeds.start);
        let cells = |row: &Row| {
            Column::of_faults().filter(|column| column.scenario(row).is_ok()).count() as u64
        };
        let runs = |row: &Row| {
            let first = first::runs(self.seeds_to_first()) * u64::from(row.scenario.lock.is_lock());
            cells(row) * seeds + quiet::runs(row, &self.seeds) + first
        };
        self.rows.iter().map(runs).sum()
    }

    fn seeds_to_first(&self) -> u64 {
        SEEDS_TO_FIRST.min(self.seeds.end.saturating_sub(self.seeds.start))
    }

    /// Runs the comparison.
    ///
    /// # Errors
    ///
    /// The threads cannot be started, or the scenario of a row cannot be run. A seed whose run
    /// fails is counted and is not an error.
    pub fn run(&self) -> Result<CompareReport, CompareError> {
        self.watch(|_| ControlFlow::Continue(()))
    }

    /// Runs the comparison and reports its progress on the caller's thread.
    ///
    /// # Errors
    ///
    /// The same as those of [`Compare::run`], or `progress` interrupted the comparison.
    pub fn watch(
        &self,
        mut progress: impl FnMut(&HuntReport) -> ControlFlow<()>,
    ) -> Result<CompareReport, CompareError> {
        let mut tally = Tally::new(&mut progress);
        let mut report = CompareReport::new(self.seeds.clone());
        let pool = self.pool()?;
        for row in &self.rows {
            let mut measured = RowReport::new(row);
            self.unjudged(row, &mut measured)?;
            for column in Column::of_faults() {
                self.cell(row, column, &mut measured, &mut tally)?;
            }
            let failed = |source| failed(row.name, source);
            measured.quiet = quiet::measure(row, &self.seeds, &pool).map_err(failed)?;
            tally.runs(quiet::runs(row, &self.seeds))?;
            let (start, most) = (self.seeds.start, self.seeds_to_first());
            measured.first = first::measure(row, start, most, &pool).map_err(failed)?;
            if measured.first.is_some() {
                tally.runs(first::runs(most))?;
            }
            measured.level =
                measured.cells.iter().map(|cell| cell.level).max().unwrap_or(Level::NotJudged);
            let warnings = row.scenario.misplaced_settings().into_iter();
            report.warnings.extend(warnings.map(|warning| format!("{}: {warning}", row.name)));
            report.rows.push(measured);
        }
        report.advice = advice::advise(&report);
        Ok(report)
    }

    fn cell(
        &self,
        row: &Row,
        column: Column,
        measured: &mut RowReport,
        tally: &mut Tally<'_>,
    ) -> Result<(), CompareError> {
        let scenario = match column.scenario(row) {
            Ok(scenario) => scenario,
            Err(why) => {
                measured.empty.push(Gap { what: column, why: why.to_owned() });
                return Ok(());
            }
        };
        let name = CellName { row: row.name.to_owned(), column };
        let mut hunt = Hunt::new(scenario, self.seeds.clone());
        if let Some(jobs) = self.jobs {
            hunt = hunt.jobs(jobs);
        }
        let report = hunt.watch(|so_far| tally.with(so_far));
        let report =
            report.map_err(|source| CompareError::Hunt { cell: name.to_string(), source })?;
        if report.interrupted || tally.count(&report).is_break() {
            return Err(CompareError::Interrupted);
        }
        measured.cells.push(Cell::of(name, &report));
        Ok(())
    }

    /// The threads of what is no hunt.
    fn pool(&self) -> Result<ThreadPool, CompareError> {
        let wrong =
            |none: NoThreads| CompareError::Hunt { cell: "all".to_owned(), source: none.into() };
        pool_of(self.jobs).map_err(wrong)
    }

    /// What the row's runs are too short to show, faults or not.
    fn unjudged(&self, row: &Row, measured: &mut RowReport) -> Result<(), CompareError> {
        let outcome = row.scenario.run(self.seeds.start);
        let outcome = outcome.map_err(|source| CompareError::Hunt {
            cell: row.name.to_owned(),
            source: source.into(),
        })?;
        let gap = |kind: ViolationKind| {
            let why = outcome.verdict.why_unjudged(kind)?.to_owned();
            Some(Gap { what: kind, why })
        };
        measured.unjudged = ViolationKind::BUILT_IN.iter().copied().filter_map(gap).collect();
        Ok(())
    }
}

/// What all cells have counted, for whoever watches.
struct Tally<'p> {
    sum: HuntReport,
    progress: Progress<'p>,
}

impl<'p> Tally<'p> {
    fn new(progress: Progress<'p>) -> Self {
        Self { sum: Hunt::new(Scenario::default(), 0..0).blank(), progress }
    }

    /// Says how it stands, a hunt that is under way included.
    fn with(&mut self, hunt: &HuntReport) -> ControlFlow<()> {
        let mut sum = self.sum.clone();
        add(&mut sum, hunt);
        (self.progress)(&sum)
    }

    /// Counts runs that are none of a hunt.
    fn runs(&mut self, runs: u64) -> Result<(), CompareError> {
        self.sum.seeds += runs;
        if (self.progress)(&self.sum).is_break() { Err(CompareError::Interrupted) } else { Ok(()) }
    }

    /// Counts a hunt that is over.
    fn count(&mut self, hunt: &HuntReport) -> ControlFlow<()> {
        add(&mut self.sum, hunt);
        (self.progress)(&self.sum)
    }
}

fn failed(row: &str, failure: Failure) -> CompareError {
    CompareError::Hunt { cell: row.to_owned(), source: failure.into() }
}

fn add(sum: &mut HuntReport, hunt: &HuntReport) {
    sum.seeds += hunt.seeds;
    sum.violating_seeds += hunt.violating_seeds;
    sum.failed_seeds += hunt.failed_seeds;
}
