//! The answer of a plain `try`: the everyday faults, the long delays, the outages of its servers, and
//! a call that hangs.
//!
//! For example, a script deducts a stock on Sentinel. No pause harms it, and a failover sells the
//! same items again. The outages come late, since they take longest, and as `--faults` makes them.
//! A call that hangs comes last, so that a stuck lock does not hide lost data.

use std::sync::Arc;

use fencepost_product::{Group, Need};
use fencepost_search::Limits;
use fencepost_search::table::{CUT_OFF, NO_ANSWER};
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
    let answer =
        with_outages(runner, first, limits, &then.with(Faults::InHolds(outages.to_vec())), answer)?;
    match answer.run.findings.rank() > (true, Level::Overlaps) || runner.is_stopped() {
        true => Ok(answer),
        false => with_hanging_call(runner, first, limits, answer),
    }
}

/// `plan` names the outages.
fn with_outages(
    runner: &dyn Runner,
    first: &Arc<Judged>,
    limits: &Limits,
    plan: &Plan,
    mut answer: Answer,
) -> Result<Answer, RunError> {
    let mut found = verdict(runner, first, (&Scope::Cases(Vec::new()), limits.clone()), plan)?;
    let has_passed = !found.run.findings.has_failed && found.doubts.is_empty();
    if has_passed && first.log.lock.facts.has(Need::Replicas) {
        // A token lets a program survive a long pause. But a new master can give that token out again.
        let mut limits = limits.clone();
        limits.sizes.pause = None;
        let (scope, plan) =
            (Scope::Cases(vec![CUT_OFF.name]), plan.with(Faults::InHolds(Vec::new())));
        let split = verdict(runner, first, (&scope, limits), &plan)?;
        found = joined(found, split, &format!("`{}`", CUT_OFF.name));
    }
    let names = Vec::from_iter(plan.named().iter().map(|it| format!("`{}`", it.name()))).join(", ");
    let (level, cause) = group_result(&found, "an outage");
    set_outages(&mut answer, level, cause);
    Ok(joined(answer, found, &names))
}

/// Adds the rounds of `no-answer`, which count among the long delays.
fn with_hanging_call(
    runner: &dyn Runner,
    first: &Arc<Judged>,
    limits: &Limits,
    mut answer: Answer,
) -> Result<Answer, RunError> {
    let scope = Scope::Cases(vec![NO_ANSWER.name]);
    let plan = first.log.plan.with(Faults::InHolds(Vec::new()));
    let found = verdict(runner, first, (&scope, limits.clone()), &plan)?;
    // A program that only talks to its lock and to the shop has no call that could hang.
    if found.evidence.faults == 0 && !found.run.findings.has_failed && !runner.is_stopped() {
        return Ok(answer);
    }
    let (level, cause) = group_result(&found, NO_ANSWER.in_words);
    let group = answer.groups.iter_mut().find(|it| it.group == Group::LongDelays);
    if let Some(group) = group.filter(|it| it.level < level) {
        (group.level, group.cause) = (level, cause);
    }
    answer.has_hanging_call = true;
    Ok(joined(answer, found, &format!("`{}`", NO_ANSWER.name)))
}

/// Returns the level and the cause that the answer for a fault gives its group.
fn group_result(found: &Answer, fault: &str) -> (Level, Option<String>) {
    let (has_failed, level) = found.run.findings.rank();
    match found.doubts.first().filter(|_| !has_failed) {
        Some(doubt) => (Level::NotJudged, Some(doubt.cause.clone())),
        None => {
            let harm = result(&Vec::from_iter(found.run.findings.verdict.kinds()));
            (level, (level > Level::Holds).then(|| format!("{fault} {harm}")))
        }
    }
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

/// Adds the answer for further faults. Its run is shown if it is worse.
fn joined(mut all: Answer, further: Answer, names: &str) -> Answer {
    if further.run.findings.rank() > all.run.findings.rank() {
        (all.run, all.causes) = (further.run, further.causes);
    }
    for doubt in further.doubts {
        all.doubts.extend((!all.doubts.contains(&doubt)).then_some(doubt));
    }
    for warning in further.warnings {
        all.warnings.extend((!all.warnings.contains(&warning)).then_some(warning));
    }
    if let Some((extent, more)) = all.extent.as_mut().zip(further.extent) {
        *extent += &format!("; for {names}, {more}");
    }
    all.evidence.provisos.extend(further.evidence.provisos);
    all.evidence.faults += further.evidence.faults;
    all.evidence.fencing = [all.evidence.fencing, further.evidence.fencing].into_iter().sum();
    all
}
