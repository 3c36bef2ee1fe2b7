//! Answers the question "is my lock safe?" for a lock that people know by the name of its library.
//!
//! ```
//! use fencepost::check::{Check, Question, Trouble};
//!
//! let question = Question::about("redis-py", None, &["timeout=10s".to_owned()])?;
//! let report = Check::new(question).seeds(0..40).run()?;
//! assert_eq!(report.safe, Some(false));
//! let pauses = report.trouble(Trouble::Pause).expect("clients can pause");
//! assert!(pauses.violating > 0);
//! println!("{}", report.answer());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! A check runs the lock under each kind of trouble alone, then under all of them together. It then
//! makes one change after the other and repeats the runs with all kinds of trouble.

mod catalogue;
mod cure;
mod measure;
mod overview;
mod page;
mod question;
mod report;
mod text;
mod trouble;
mod worst;

use std::num::NonZeroUsize;
use std::ops::{ControlFlow, Range};

pub use self::catalogue::{KnownLock, UnknownLock, known_locks};
use self::cure::{Cure, cures};
pub use self::measure::TroubleReport;
use self::measure::{Runs, measure};
pub use self::overview::{Overview, overview};
pub use self::page::page;
pub use self::question::{NoQuestion, Question};
pub use self::report::{Base, CheckReport, Cost, CureReport, LockReport};
pub use self::text::{TextOptions, cures_text, text};
pub use self::trouble::Trouble;
pub use self::worst::Worst;
use crate::compare::costs;
use crate::hunt::{HuntError, HuntReport, pool_of};
use crate::scenario::{Backend, Scenario};

/// A check of one lock.
#[derive(Clone, Debug)]
#[must_use = "a check runs nothing until you call `run`"]
pub struct Check {
    question: Question,
    seeds: Range<u64>,
    jobs: Option<NonZeroUsize>,
}

/// The reasons why a check has no answer.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CheckError {
    #[error(transparent)]
    Hunt(#[from] HuntError),
    /// The progress function stopped the check.
    #[error("interrupted: the check has no complete answer")]
    Interrupted,
}

/// Called about ten times a second. It can stop the check.
pub type Progress<'p> = &'p mut dyn FnMut(&HuntReport) -> ControlFlow<()>;

impl Check {
    /// Prepares a check with the usual number of seeds.
    pub fn new(question: Question) -> Self {
        let seeds = 0..usual_seeds(&question.scenario);
        Self { question, seeds, jobs: None }
    }

    /// Runs each kind of trouble under these seeds.
    pub const fn seeds(mut self, seeds: Range<u64>) -> Self {
        self.seeds = seeds;
        self
    }

    /// Runs this number of seeds at the same time. The result does not depend on it.
    pub const fn jobs(mut self, jobs: NonZeroUsize) -> Self {
        self.jobs = Some(jobs);
        self
    }

    /// Returns the number of runs for the troubles, and for the cures after them.
    pub fn runs(&self) -> (u64, u64) {
        let seeds = self.seeds.end.saturating_sub(self.seeds.start);
        let scenario = &self.question.scenario;
        let troubles = Trouble::ALL.iter().filter(|trouble| trouble.apply(scenario).is_some());
        (troubles.count() as u64 * seeds, cures(&self.question).len() as u64 * seeds)
    }

    /// Runs the whole check.
    ///
    /// # Errors
    ///
    /// The lock cannot be run, or the threads cannot be started.
    pub fn run(&self) -> Result<CheckReport, CheckError> {
        let mut progress = |_: &HuntReport| ControlFlow::Continue(());
        let mut report = self.troubles(&mut progress)?;
        self.add_cures(&mut report, &mut progress)?;
        Ok(report)
    }

    /// Runs the lock under each kind of trouble. The report has no cures yet.
    ///
    /// # Errors
    ///
    /// The same as those of [`Check::run`], or `progress` stopped the check.
    pub fn troubles(&self, progress: Progress<'_>) -> Result<CheckReport, CheckError> {
        let scenario = &self.question.scenario;
        let mut tally = Tally { runs: 0, progress };
        let mut troubles = Vec::new();
        for trouble in Trouble::ALL {
            let Some(scenario) = trouble.apply(scenario) else { continue };
            troubles.push(self.measure(trouble, &scenario, &mut tally)?);
        }
        // The mix explains less than its parts.
        let worst = troubles
            .iter()
            .filter_map(|it| Some((it.kind, it.worst_seed?, it)))
            .min_by_key(|(kind, _, it)| {
                (*kind == Trouble::Mixed, u64::MAX - it.harmful, u64::MAX - it.violating)
            });
        let worst =
            match worst.and_then(|(kind, seed, _)| Some((kind, kind.apply(scenario)?, seed))) {
                Some((kind, scenario, seed)) => {
                    worst::describe(kind, &scenario, seed).map_err(HuntError::from)?
                }
                None => None,
            };
        Ok(CheckReport {
            lock: self.lock(),
            servers: scenario.backend.as_ref().map_or("none", Backend::as_str),
            safe: CheckReport::verdict(&troubles),
            troubles,
            worst,
            cures: Vec::new(),
            cost: None,
            base: Base::new(scenario),
            seeds: self.seeds.clone(),
            elapsed_ms: 0,
        })
    }

    /// Adds the effect and the cost of each change to a report.
    ///
    /// # Errors
    ///
    /// The same as those of [`Check::troubles`].
    pub fn add_cures(
        &self,
        report: &mut CheckReport,
        progress: Progress<'_>,
    ) -> Result<(), CheckError> {
        let mut tally = Tally { runs: 0, progress };
        report.cost = Some(self.cost(&self.question.scenario)?);
        for Cure { change, settings, scenario } in cures(&self.question) {
            let Some(mixed) = Trouble::Mixed.apply(&scenario) else { continue };
            let measured = self.measure(Trouble::Mixed, &mixed, &mut tally)?;
            report.cures.push(CureReport {
                change,
                settings,
                violating: measured.violating,
                harmful: measured.harmful,
                runs: measured.runs,
                cost: self.cost(&scenario)?,
            });
        }
        report.cures.sort_by_key(|cure| (cure.harmful, cure.violating));
        Ok(())
    }

    fn measure(
        &self,
        trouble: Trouble,
        scenario: &Scenario,
        tally: &mut Tally<'_>,
    ) -> Result<TroubleReport, CheckError> {
        let has_token = self.question.has_token();
        let runs = Runs { seeds: self.seeds.clone(), jobs: self.jobs, has_token };
        let before = tally.runs;
        let mut progress = |so_far: &HuntReport| {
            let mut all = so_far.clone();
            all.seeds += before;
            (tally.progress)(&all)
        };
        let measured = measure(trouble, scenario, &runs, &mut progress)?;
        let measured = measured.ok_or(CheckError::Interrupted)?;
        tally.runs += measured.runs;
        Ok(measured)
    }

    fn cost(&self, scenario: &Scenario) -> Result<Cost, CheckError> {
        let pool = pool_of(self.jobs).map_err(HuntError::from)?;
        let (load, crash) = costs(scenario, &pool).map_err(HuntError::from)?;
        Ok(Cost {
            latency_us: load.wait_p50_us,
            messages_per_1000_grants: load.messages_per_1000_grants,
            blocked_ms: crash.as_ref().and_then(|crash| crash.free_p50_ms),
            crashes: crash.as_ref().map_or(0, |crash| crash.crashes),
            freed: crash.as_ref().map_or(0, |crash| crash.freed),
        })
    }

    fn lock(&self) -> LockReport {
        let (known, scenario) = (self.question.lock.as_ref(), &self.question.scenario);
        let lease = scenario.lock.lease().map(|lease| lease.as_millis());
        let usual = scenario.backend.as_ref().and_then(Backend::product);
        LockReport {
            name: self.question.name().to_owned(),
            class: known.map(|lock| lock.lock.clone()),
            library: known.map(|lock| lock.library.clone()),
            version: self.question.library_version(),
            language: known.map(|lock| lock.language.clone()),
            server: scenario.version().map(|it| it.product()).or(usual),
            recipe: scenario.lock.as_str(),
            has_token: self.question.has_token(),
            lease_ms: lease.map(|lease| u64::try_from(lease).unwrap_or(u64::MAX)),
            differs: known.map(|lock| lock.differs.clone()).unwrap_or_default(),
        }
    }
}

/// Counts the runs of all parts of a check.
struct Tally<'p> {
    runs: u64,
    progress: Progress<'p>,
}

/// Returns the number of seeds for each kind of trouble. Two cores run them within ten seconds.
fn usual_seeds(scenario: &Scenario) -> u64 {
    /// With fewer runs, a rate of zero would say little.
    const LEAST: u64 = 20;
    // Several servers talk to each other all the time, so their runs take longer.
    let servers = scenario.backend.as_ref().map_or(0, |backend| backend.server_names().len());
    let seeds = if servers > 1 { 100 } else { 400 };
    // A long lease needs long runs.
    (seeds * 60 / scenario.duration.as_secs().max(60)).max(LEAST)
}

#[cfg(test)]
mod tests;
