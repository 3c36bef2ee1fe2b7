//! Makes the faults `pause` and `late-write` once more, just before each kind of write.
//!
//! A named fault hits a holder early in its work. A copy that then checks its lock or its clock
//! survives that, and still loses data if the fault comes between the check and the write.
//! Rounds reach this moment by themselves, so only the other programs come here.

use std::sync::Arc;
use std::time::Duration;

use fencepost_product::Row;
use fencepost_search::Limits;
use fencepost_search::table::{LATE_WRITE, PAUSE};

use super::answer::Answer;
use super::progress::Progress;
use super::results::FaultResult;
use super::runner::{RunError, Runner, run_unless_stopped};
use super::search::Search;
use super::sizes;
use super::smallest::smallest;
use super::summary::broken_off;
use crate::checkers::NO_MOMENT;
use crate::lease::{Expiry, LONGEST_LEASE};
use crate::log::Log;
use crate::plan::{Faults, Named, Plan};
use crate::time::Time;

/// Returns a failure with the faults of `named` before a write, or else `pass` with their number.
pub fn try_before_writes(
    runner: &dyn Runner,
    named: &[Named],
    mut pass: Answer,
) -> Result<Answer, RunError> {
    let (settings, log) = (runner.settings(), &pass.run.log);
    let rows = [(Named::Pause, PAUSE), (Named::LateWrite, LATE_WRITE)].into_iter();
    let rows = Vec::from_iter(rows.filter(|(it, _)| named.contains(it)).map(|(_, row)| row));
    let has_data = settings.has_verify || log.observations.shop.is_used;
    let can_search = has_data && log.can_be_repeated(settings) && !runner.is_stopped();
    if rows.is_empty() || pass.run.findings.has_failed || !can_search {
        return Ok(pass);
    }
    let plan =
        Plan { is_for_rounds: false, time: Some(Time::Virtual), ..log.plan.with(Faults::None) };
    if let Some(calm) = run_unless_stopped(runner, &plan)? {
        if calm.findings.has_failed {
            return Ok(Answer::of(Arc::new(calm), settings));
        }
        let is_whole = false;
        let mut search = Search::new(runner, &calm, Limits::default(), is_whole);
        let results = until_rival(&mut search, &rows, log)?;
        // After an obstacle, the copies may stop for a reason that is not the fault.
        let counts = |it: &&FaultResult| search.obstacle.is_none() || it.has_lost_data();
        let failures = results.iter().filter(|it| it.has_failed).filter(counts);
        if let Some(failure) = smallest(&search, failures.collect())? {
            return Ok(Answer { extent: pass.extent, ..failure });
        }
        add_to_pass(&mut pass, &search, &results);
    }
    pass.doubts.extend(runner.is_stopped().then(|| broken_off("")));
    Ok(pass)
}

/// Notes what the results have settled, and what they leave open.
fn add_to_pass(pass: &mut Answer, search: &Search<'_>, results: &[FaultResult]) {
    let judged = Vec::from_iter(results.iter().filter(|it| it.doubt.is_none()));
    // A leader keeps its lock, so a run of named faults has no new hold for the second one.
    // The uses of a file give it no hold at all.
    let is_made = |named: Named| judged.iter().any(|it| it.attempt.row.name == named.name());
    if (search.baseline.uses_shop || pass.run.log.plan.reading.follows_files)
        && search.obstacle.is_none()
        && pass.run.log.never_began().all(is_made)
    {
        pass.doubts.retain(|it| !it.cause.starts_with(NO_MOMENT));
    }
    // The orders with a token say nothing about one without it.
    let mut unfenced = results.iter().filter(|it| it.attempt.moment.lacks_token);
    pass.doubts.extend(unfenced.find_map(|it| it.doubt.clone()));
    match judged.len() {
        0 => pass.gap = Some("faults just before a write: no run could show their effect"),
        faults => pass.add_faults(faults as u64, "at the steps before a write"),
    }
}

/// Makes the faults of the rows before each write, until a rival has worked.
fn until_rival(
    search: &mut Search<'_>,
    rows: &[Row],
    named_run: &Log,
) -> Result<Vec<FaultResult>, RunError> {
    let baseline = &search.baseline;
    if matches!(baseline.expiry, Expiry::After(lease) if lease > LONGEST_LEASE) {
        return Ok(Vec::new());
    }
    let attempts = Vec::from_iter(rows.iter().flat_map(|row| {
        let most = sizes::reach(row, baseline).max(enough_for_rival(named_run).unwrap_or_default());
        sizes::until_rival(row, most, baseline)
    }));
    search.progress = Progress::new([(rows[0].name, attempts.clone())]);
    let mut runs = search.runs(rows[0].name);
    runs.make(attempts)?;
    Ok(runs.case.results)
}

/// Returns a length of a fault in which a rival gets the lock, if one has done so in this run.
/// A real server does not show its lease in any other way. The factor 2 is a safety margin.
pub fn enough_for_rival(log: &Log) -> Option<Duration> {
    log.made.iter().filter(|it| it.handover.granted.is_some()).map(|it| 2 * it.size).max()
}
