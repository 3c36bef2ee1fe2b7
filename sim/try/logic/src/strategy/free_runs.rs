//! Checks a pass of `--faults` in runs that nobody steers.
//!
//! To arrange a race, a search makes some copies wait. That can keep two jobs apart which would have
//! collided. Here, each named fault strikes several times, at random moments and for random lengths,
//! as under `--seeds`.
//!
//! These runs judge the data and the holders. The search has judged whether the work goes on.

use std::sync::Arc;

use super::answer::Answer;
use super::reading::reading_of_holds;
use super::runner::{RunError, Runner, run_unless_stopped};
use super::seeds::seeds;
use super::summary::broken_off;
use crate::log::Log;
use crate::plan::{Faults, Plan};
use crate::time::Time;

/// The start of the copies costs more than a fault does, so few runs have several faults each.
const RUNS: u64 = 2;
const STRIKES: usize = 4;

/// Returns the failure of a free run with the faults of `named`, or else the pass with their number.
/// `calm` is the first run of the search.
pub fn confirm_pass(
    runner: &dyn Runner,
    calm: &Log,
    named: &Plan,
    mut pass: Answer,
) -> Result<Answer, RunError> {
    let is_pass = !pass.run.findings.has_failed && pass.doubts.is_empty();
    if !is_pass || named.named().is_empty() || !calm.can_be_repeated(runner.settings()) {
        return Ok(pass);
    }
    // A dead master stays dead, so it dies once and last.
    let (deaths, others): (Vec<_>, Vec<_>) = named.named().iter().partition(|it| it.kills_master());
    let faults = Faults::InHolds([others.repeat(STRIKES), deaths].concat());
    let plan = Plan { draws_faults: true, time: Some(Time::Virtual), ..named.with(faults) };
    let plan = Plan { reading: reading_of_holds(runner.settings(), calm), ..plan };
    if let Some(first) = run_unless_stopped(runner, &plan)? {
        let runs = if first.findings.has_failed { 1 } else { RUNS };
        let start = plan.seed.min(u64::MAX - runs);
        let found = seeds(runner, &plan, Arc::new(first), &(start..start + runs))?;
        if let Some(failure) = found.failure {
            let answer = Answer::of(failure, runner.settings());
            return Ok(Answer { doubts: Vec::new(), extent: pass.extent, ..answer });
        }
        let faults = found.all.iter().map(|it| it.faults).sum();
        if faults == 0 {
            pass.gap = Some("faults while all copies run freely: fencepost saw no holder to hit");
        } else {
            pass.add_faults(faults, "while all copies ran freely");
        }
        pass.add_rollback(found.all.iter().filter_map(|it| it.rollback.as_ref()));
        pass.doubts.extend(
            found.all.into_iter().find(|it| it.is_excused).into_iter().flat_map(|it| it.doubts),
        );
    }
    pass.doubts.extend(runner.is_stopped().then(|| broken_off("")));
    Ok(pass)
}
