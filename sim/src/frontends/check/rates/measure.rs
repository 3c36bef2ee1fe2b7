//! Runs one kind of trouble under many seeds and counts what went wrong.

use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::ops::{ControlFlow, Range};
use std::sync::{Mutex, PoisonError};

use serde::Serialize;

use super::trouble::Trouble;
use crate::check::times::millis;
use crate::hunt::{Hunt, HuntError, HuntReport, HuntWaits, Most};
use crate::judge::ViolationKind;
use crate::scenario::{Outcome, Scenario};

/// The results of one kind of trouble.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct TroubleReport {
    pub kind: Trouble,
    /// The number of runs.
    pub runs: u64,
    /// The number of runs in which a fault had an effect.
    pub hit: u64,
    /// The number of runs that show a violation.
    pub violating: u64,
    /// The number of runs in which the shop sold wrong or the lock was stuck. Two holders alone do
    /// not count here.
    pub harmful: u64,
    /// The number of runs for each kind of violation.
    pub violations: BTreeMap<ViolationKind, u64>,
    /// The number of runs that were long enough to show a stuck lock.
    pub stuck_judged: u64,
    /// The lowest seed that shows a violation.
    pub first_seed: Option<u64>,
    /// The seed whose run explains the trouble best: it has the worst violation and few faults.
    pub worst_seed: Option<u64>,
    /// The median and the longest time that a client waited for the lock, in milliseconds. `None`
    /// if no client waited.
    pub median_wait_ms: Option<u64>,
    pub longest_wait_ms: Option<u64>,
    /// The longest time in which no client could work, although no fault was left.
    pub idle_ms: Option<u64>,
    /// The number of runs that failed and have no verdict.
    pub failed: u64,
}

impl TroubleReport {
    /// Whether at least one fault had an effect, or none was planned.
    pub fn is_judged(&self) -> bool {
        self.kind == Trouble::None || self.hit > 0
    }

    /// Returns the number of runs with a kind of violation.
    pub fn count(&self, kind: ViolationKind) -> u64 {
        self.violations.get(&kind).copied().unwrap_or_default()
    }

    /// Returns the number of runs with the worst of some kinds of violations.
    pub(super) fn most(&self, kinds: &[ViolationKind]) -> u64 {
        kinds.iter().map(|kind| self.count(*kind)).max().unwrap_or_default()
    }
}

/// The seeds and threads of a check.
#[derive(Clone, Debug)]
pub struct Runs {
    pub seeds: Range<u64>,
    pub jobs: Option<NonZeroUsize>,
    /// Whether a token that goes backwards is a violation. Without tokens from the library, the
    /// recipe's own tokens mean nothing to the user.
    pub has_token: bool,
}

/// Which run explains a trouble best. The smallest one does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    severity: usize,
    faults: usize,
    seed: u64,
}

/// The violations that harm the user, the worst first.
pub(super) const HARM: [ViolationKind; 6] = [
    ViolationKind::Oversell,
    ViolationKind::JobRanTwice,
    ViolationKind::TornRead,
    ViolationKind::StuckLock,
    ViolationKind::Deadlock,
    ViolationKind::JobMissed,
];

/// Runs a scenario under all seeds.
///
/// # Errors
///
/// The scenario cannot be run under any seed, or the threads cannot be started.
pub fn measure(
    kind: Trouble,
    scenario: &Scenario,
    runs: &Runs,
    progress: &mut dyn FnMut(&HuntReport) -> ControlFlow<()>,
) -> Result<Option<TroubleReport>, HuntError> {
    let mut hunt = Hunt::new(scenario.clone(), runs.seeds.clone());
    if let Some(jobs) = runs.jobs {
        hunt = hunt.jobs(jobs);
    }
    let tally = Mutex::new(Tally::default());
    let run = |seed| {
        let mut outcome = scenario.run_for_verdict(seed)?;
        if !runs.has_token {
            let violations = &mut outcome.verdict.violations;
            violations.retain(|one| one.kind != ViolationKind::TokenRegression);
        }
        tally.lock().unwrap_or_else(PoisonError::into_inner).count(seed, &outcome);
        Ok(outcome)
    };
    let report = hunt.carry_out(run, progress)?;
    if report.interrupted {
        return Ok(None);
    }
    let tally = tally.into_inner().unwrap_or_else(PoisonError::into_inner);
    let waits = report.waits;
    let most = |of: fn(&HuntWaits) -> Option<Most>| Some(of(waits.as_ref()?)?.most / 1_000);
    Ok(Some(TroubleReport {
        kind,
        runs: report.seeds,
        hit: tally.hit,
        violating: report.violating_seeds,
        harmful: tally.harmful,
        stuck_judged: tally.stuck_judged,
        first_seed: report.first.values().min().copied(),
        violations: report.violations_by_kind,
        worst_seed: tally.best.map(|best| best.seed),
        median_wait_ms: waits.as_ref().and_then(|waits| waits.percentile(50)).map(millis),
        longest_wait_ms: most(|waits| waits.longest),
        idle_ms: most(|waits| waits.idle),
        failed: report.failed_seeds,
    }))
}

/// The counts that the report of a hunt does not have.
#[derive(Debug, Default)]
struct Tally {
    hit: u64,
    harmful: u64,
    stuck_judged: u64,
    best: Option<Rank>,
}

impl Tally {
    fn count(&mut self, seed: u64, outcome: &Outcome) {
        let kinds = outcome.verdict.kinds();
        let worst = HARM.iter().position(|kind| kinds.contains(kind));
        let faults = outcome.run.faults.iter().filter(|fault| fault.fired).count();
        self.hit += u64::from(faults > 0);
        self.harmful += u64::from(worst.is_some());
        let unjudged = outcome.verdict.why_unjudged(ViolationKind::StuckLock);
        self.stuck_judged += u64::from(unjudged.is_none());
        if !kinds.is_empty() {
            let rank = Rank { severity: worst.unwrap_or(HARM.len()), faults, seed };
            self.best = Some(self.best.map_or(rank, |best| best.min(rank)));
        }
    }
}
