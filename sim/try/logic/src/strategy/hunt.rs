//! Answers `--seeds`: runs all seeds, and searches with the first one if they pass.
//!
//! A seed puts its faults at drawn moments, and so can miss the short time before a write.
//! The search is that of `--faults pause` or `--faults late-write`, so that command replays its failure.

use std::ops::Range;
use std::sync::Arc;

use fencepost_search::Limits;

use super::answer::Answer;
use super::runner::{Judged, RunError, Runner, run_unless_stopped};
use super::seeds::{Seed, seeds};
use super::verdict::{after_named, first_plan};
use crate::plan::{Faults, Named, Plan};

const FOUND_BY_SEARCH: &str = "No seed failed by itself. The first one failed in the search that follows, so the rates do not say how \
    often that happens.";

pub struct Hunt {
    pub all: Vec<Seed>,
    pub failure: Option<HuntFailure>,
}

/// The first failure, with the values of `--seed` and `--faults` that find it again.
pub struct HuntFailure {
    pub answer: Answer,
    pub seed: u64,
    pub faults: Vec<Named>,
}

/// `first` is the run of `plan` with the first seed.
pub fn hunt(
    runner: &dyn Runner,
    plan: &Plan,
    first: &Arc<Judged>,
    range: &Range<u64>,
    limits: &Limits,
) -> Result<Hunt, RunError> {
    let found = seeds(runner, plan, first.clone(), range)?;
    let mut all = found.all;
    if let Some(run) = found.failure {
        let (seed, faults) = (run.log.plan.seed, run.log.plan.named().to_vec());
        let answer = Answer::of(run, runner.settings());
        return Ok(Hunt { all, failure: Some(HuntFailure { answer, seed, faults }) });
    }
    let can_search = !first.findings.has_failed && first.log.can_be_repeated(runner.settings());
    let searched = [Named::Pause, Named::LateWrite].into_iter();
    for fault in searched.filter(|it| can_search && plan.named().contains(it)) {
        let alone = first_plan(&plan.with(Faults::InHolds(vec![fault])));
        let Some(run) = run_unless_stopped(runner, &alone)? else { break };
        let may_restock = false;
        let answer = after_named(runner, Arc::new(run), limits.clone(), may_restock)?;
        if let Some((seed, mut failed)) = all.first_mut().zip(Seed::of(&answer.run))
            && failed.has_failed
        {
            failed.warnings.push(FOUND_BY_SEARCH.to_owned());
            *seed = Seed { seed: seed.seed, length: seed.length, ..failed };
            let failure = HuntFailure { answer, seed: seed.seed, faults: vec![fault] };
            return Ok(Hunt { all, failure: Some(failure) });
        }
    }
    Ok(Hunt { all, failure: None })
}
