//! The answer of a plain `try`: the everyday faults, the long delays, and then the outages of its servers.
//!
//! For example, a script deducts a stock on Sentinel. No pause harms it, and a failover sells the
//! same items again. The outages come last, since they take longest, and as `--faults` makes them.

use std::sync::Arc;

use fencepost_product::{Group, Need};
use fencepost_search::Limits;
use fencepost_search::table::CUT_OFF;
use fencepost_search::words::result;
use fencepost_world::judge::Level;

use super::answer::Answer;
use super::runner::{Judged, RunError, Runner};
use super::summary::GroupResult;
use super::verdict::{Scope, verdict};
use crate::plan::{Faults, Named, Plan};
use crate::time::Time;

/// `first` is a run without faults. `then` has the long delays, and `outages` are those that the servers can have.
pub fn plain(
    runner: &dyn Runner,
    first: &Arc<Judged>,
    limits: &Limits,
    then: &Plan,
    outages: &[Named],
) -> Result<Answer, RunError> {
    let mut answer = verdict(runner, first, (&Scope::Plain, limits.clone()), then)?;
    if let Some(reason) = why_no_outages(runner, first, &answer) {
        set_outages(&mut answer, Level::NotJudged, Some(reason.to_owned()));
        return Ok(answer);
    }
    let plan = then.with(Faults::InHolds(outages.to_vec()));
    let mut found = verdict(runner, first, (&Scope::Cases(Vec::new()), limits.clone()), &plan)?;
    let has_passed = !found.run.findings.has_failed && found.doubts.is_empty();
    if has_passed && first.log.lock.facts.has(Need::Replicas) {
        // A token lets a program survive a long pause. But a new master can give that token out again.
        let mut limits = limits.clone();
        limits.sizes.pause = None;
        let (scope, plan) =
            (Scope::Cases(vec![CUT_OFF.name]), then.with(Faults::InHolds(Vec::new())));
        let split = verdict(runner, first, (&scope, limits), &plan)?;
        found = joined(found, split, &format!("`{}`", CUT_OFF.name));
    }
    let names = Vec::from_iter(outages.iter().map(|it| format!("`{}`", it.name()))).join(", ");
    let (has_failed, level) = found.run.findings.rank();
    match found.doubts.first().filter(|_| !has_failed) {
        Some(doubt) => set_outages(&mut answer, Level::NotJudged, Some(doubt.cause.clone())),
        None => {
            let harm = result(&Vec::from_iter(found.run.findings.verdict.kinds()));
            let cause = (level > Level::Holds).then(|| format!("an outage {harm}"));
            set_outages(&mut answer, level, cause);
        }
    }
    Ok(joined(answer, found, &names))
}

fn why_no_outages(runner: &dyn Runner, first: &Judged, so_far: &Answer) -> Option<&'static str> {
    let (has_failed, level) = so_far.run.findings.rank();
    let has_servers = first.log.uses_simulated() || !runner.settings().servers.real.is_empty();
    if runner.is_stopped() {
        Some("the search was broken off")
    } else if first.findings.has_failed || has_failed && level > Level::Overlaps {
        Some("the program fails without them")
    } else if !first.findings.doubts.is_empty() {
        Some("the run without faults was not judged")
    } else if first.log.span.time == Time::Real {
        Some("in real time, only `--faults` tries them")
    } else {
        (!has_servers).then_some("the copies use no server")
    }
}

fn set_outages(answer: &mut Answer, level: Level, cause: Option<String>) {
    if let Some(group) = answer.groups.iter_mut().find(|it| it.group == Group::Outages) {
        *group = GroupResult { group: Group::Outages, level, cause };
    }
}

/// Adds the answer for the outages. Its run is shown if it is worse.
fn joined(mut all: Answer, outages: Answer, names: &str) -> Answer {
    if outages.run.findings.rank() > all.run.findings.rank() {
        (all.run, all.causes) = (outages.run, outages.causes);
    }
    for doubt in outages.doubts {
        all.doubts.extend((!all.doubts.contains(&doubt)).then_some(doubt));
    }
    for warning in outages.warnings {
        all.warnings.extend((!all.warnings.contains(&warning)).then_some(warning));
    }
    if let Some((extent, more)) = all.extent.as_mut().zip(outages.extent) {
        *extent += &format!("; for {names}, {more}");
    }
    all.evidence.provisos.extend(outages.evidence.provisos);
    all.evidence.faults += outages.evidence.faults;
    all.evidence.fencing = [all.evidence.fencing, outages.evidence.fencing].into_iter().sum();
    all
}
