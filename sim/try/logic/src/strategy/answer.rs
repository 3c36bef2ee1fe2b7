//! The run that a report shows, with what other runs add to it.
//!
//! The answer names the cause of a failure. For example, a run has faults at 1 s, 5 s and 9 s, and
//! oversells at 6 s. The answer names the fault at 5 s. This module goes by the times alone:
//! `shrink` finds out which faults the failure needs.

use std::sync::Arc;

use fencepost_product::Group;
use fencepost_search::words::result;
use fencepost_world::judge::Level;
use fencepost_world::words::count;

use super::lost_lock;
use super::results::{CaseResults, NO_FAULT_NEEDED};
use super::runner::Judged;
use super::summary::GroupResult;
use crate::checkers::{AfterRollback, Doubt, Evidence, VERIFY};
use crate::plan::Late;
use crate::settings::Settings;
use crate::time::Time;

/// A sentence names the waits of so many copies.
const MOST_WAITS: usize = 3;

#[derive(Clone, Debug)]
pub struct Answer {
    pub run: Arc<Judged>,
    /// The least fault that breaks the program, and the fault of this run if that is worse.
    /// Each has its moment.
    pub causes: Vec<String>,
    /// Why no run could have shown every failure.
    pub doubts: Vec<Doubt>,
    pub warnings: Vec<String>,
    pub evidence: Evidence,
    /// The results of the search that this run stands for, and how much that search has tried.
    pub groups: Vec<GroupResult>,
    pub extent: Option<String>,
    /// What that search could not cover, and why.
    pub gap: Option<&'static str>,
    /// Whether that search has sent SIGTERM.
    pub has_deploy: bool,
    /// Whether it has left a call without an answer.
    pub has_hanging_call: bool,
    /// The first lost write that is known. One is enough for a report.
    pub(super) rollback: Option<AfterRollback>,
}

impl Answer {
    /// Adds the doubts that have ended no search, unless it is a failure. No group holds then.
    #[must_use]
    pub fn with_provisos(mut self) -> Self {
        let provisos = std::mem::take(&mut self.evidence.provisos);
        if self.run.findings.has_failed {
            return self;
        }
        for proviso in provisos {
            for group in self.groups.iter_mut().filter(|it| it.level == Level::Holds) {
                (group.level, group.cause) = (Level::NotJudged, Some(proviso.cause.clone()));
            }
            if !self.doubts.contains(&proviso) {
                self.doubts.push(proviso);
            }
        }
        self
    }

    /// Adds further faults that a pass has survived to its extent.
    pub(super) fn add_faults(&mut self, faults: u64, how: &str) {
        let extent = self.extent.get_or_insert_with(|| "the faults in a row".to_owned());
        *extent += &format!("; then {} {how}", count(faults, "fault", "faults"));
    }

    /// Makes a pass tell of a lost write: the one that it knows, or else the first of these.
    /// The doubts of a search replace those of the run that it shows, so a known one may be untold.
    pub(super) fn add_rollback<'r>(&mut self, mut all: impl Iterator<Item = &'r AfterRollback>) {
        self.rollback = self.rollback.take().or_else(|| all.next().cloned());
        let Some(first) = &self.rollback else { return };
        let warning = first.warning().filter(|it| !self.warnings.contains(it));
        let doubt = first.doubt().filter(|it| !self.doubts.contains(it));
        self.warnings.extend(warning);
        doubt.into_iter().for_each(|it| self.doubt_outages(it));
    }

    /// Adds the writes and the locks that the servers have lost in these cases to a pass.
    pub(super) fn add_outages(&mut self, cases: &[CaseResults]) {
        self.add_rollback(cases.iter().filter_map(|it| it.rollback.as_ref()));
        lost_lock::unrivalled(cases).into_iter().for_each(|it| self.doubt_outages(it));
        if let Some((extent, wait)) = self.extent.as_mut().zip(lost_lock::long_wait(cases)) {
            *extent += &wait;
        }
    }

    /// Adds a reason why the outages could not have shown a failure.
    fn doubt_outages(&mut self, doubt: Doubt) {
        let outages = self.groups.iter_mut().find(|it| it.group == Group::Outages);
        if let Some(group) = outages.filter(|it| it.level == Level::Holds) {
            (group.level, group.cause) = (Level::NotJudged, Some(doubt.cause.clone()));
        }
        self.doubts.push(doubt);
    }

    /// Says so if a pass rests on one run of named faults.
    pub(super) fn with_warning_of_single_try(mut self) -> Self {
        let Judged { log, findings } = &*self.run;
        let named = log.plan.named();
        let made = log.made.iter().filter(|it| !it.is_repeated).count();
        let is_pass = !findings.has_failed && self.doubts.is_empty();
        if is_pass && self.extent.is_none() && (1..=named.len()).contains(&made) {
            let stronger = match log.span.time {
                Time::Real if named.iter().all(|it| it.case().is_some()) => {
                    "`--time virtual` tries the other moments"
                }
                _ => "`--seeds 20` tries more moments",
            };
            self.warnings.push(format!("Each fault came only once. {stronger}."));
        }
        self
    }

    /// Returns the answer that one run gives by itself.
    pub fn of(run: Arc<Judged>, settings: &Settings) -> Self {
        Self {
            causes: cause(&run, settings).into_iter().chain(waits(&run)).collect(),
            doubts: run.findings.doubts.clone(),
            warnings: run.findings.warnings.clone(),
            evidence: run.findings.evidence.clone(),
            groups: Vec::new(),
            extent: None,
            gap: None,
            has_deploy: false,
            has_hanging_call: false,
            rollback: run.findings.rollback.clone(),
            run,
        }
    }
}

/// Names the last fault before the first of the worst violations.
fn cause(Judged { log, findings }: &Judged, settings: &Settings) -> Option<String> {
    let violations = &findings.verdict.violations;
    let is_of_search = log.plan.needs_virtual_time();
    // A search shows a run with accepted violations only because of them.
    let counts = |kind| !settings.accepts(kind) || is_of_search && !findings.has_failed;
    let failures = violations.iter().filter(|it| counts(it.kind));
    let worst = failures.clone().rev().max_by_key(|it| Level::of([it.kind]))?;
    if let Some(late) = log.plan.late().and_then(Late::sentence) {
        return Some(format!(
            "{late} That {}.",
            result(&Vec::from_iter(failures.map(|it| it.kind)))
        ));
    }
    if findings.is_fault_unknown {
        let result = result(&Vec::from_iter(failures.map(|it| it.kind)));
        return Some(format!(
            "A run with several faults {result}. The search was stopped before it found the harmful one."
        ));
    }
    if let Some(played) = log.rounds.played.iter().rfind(|it| it.first_fault_at() <= worst.at) {
        let result = result(&Vec::from_iter(failures.map(|it| it.kind)));
        let rounds = log.rounds.played.len();
        let others =
            if rounds > 1 { format!(", in a run with {rounds} rounds") } else { String::new() };
        return Some(format!("{} That {result}{others}.", log.sentence_of_round(played)?));
    }
    let before = &log.made[..log.made.partition_point(|it| it.began <= worst.at)];
    let Some(last) = before.last() else { return Some(NO_FAULT_NEEDED.to_owned()) };
    let since = failures.filter(|it| it.at >= last.began).map(|it| it.kind);
    let result = result(&Vec::from_iter(since));
    Some(match before {
        [_, _, ..] if is_of_search => {
            format!("{} That {result}, in a run with {} faults.", log.sentence(last), before.len())
        }
        // The user's check comes after all faults.
        [first, _] if worst.kind == VERIFY => {
            format!("{} That or the next fault {result}.", log.sentence(first))
        }
        [first, later @ ..] if worst.kind == VERIFY && !later.is_empty() => {
            format!("{} That or one of {} later faults {result}.", log.sentence(first), later.len())
        }
        _ => format!("{} That {result}.", log.sentence(last)),
    })
}

/// Says who waits for whom at the end of a run that is stuck.
fn waits(Judged { log, findings }: &Judged) -> Option<String> {
    let clause = |(copy, other): &(usize, Option<usize>)| match other {
        Some(other) if other == copy => {
            format!("copy {} waits for a lock that it has left behind itself", copy + 1)
        }
        Some(other) => format!("copy {} waits for copy {}", copy + 1, other + 1),
        None => format!("copy {} waits for the lock", copy + 1),
    };
    let clauses = Vec::from_iter(log.lock.waits.iter().take(MOST_WAITS).map(clause));
    let (has_failed, level) = findings.rank();
    let is_stuck = has_failed && level == Level::GetsStuck;
    (is_stuck && !clauses.is_empty() && log.plan.rounds().is_none())
        .then(|| format!("At the end, {}.", clauses.join(", and ")))
}
