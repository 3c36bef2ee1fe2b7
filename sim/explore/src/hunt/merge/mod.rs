//! Merges the reports of a hunt's parts into the report of the whole hunt.
//!
//! Everything in a report is a sum, a minimum, a maximum, or the beginning of a list in the order of
//! the seeds. So the merged report equals that of an undivided hunt, however the hunt was split.
//! Reports that cannot be added up exactly are refused.

use std::fmt;
use std::ops::Range;
use std::time::Duration;

use fencepost_core::lean::Order as _;
use fencepost_scenario::seeds::show_range;
use fencepost_world::Digest;

use super::identity::{Difference, join};
use super::report::{HuntReport, MAX_FAILURES};
use super::stories::Stories;
use super::waits::HuntWaits;
use fencepost_scenario::evidence::Evidence;

/// The reasons why reports cannot be merged. Errors use the names that the caller gave to the
/// reports.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum MergeError {
    /// The list of reports is empty.
    #[error("there is no report to merge")]
    Nothing,
    /// Two reports are of different hunts.
    #[error("{one} and {other} are of different hunts: {}", join(.differences, "; "))]
    DifferentHunts {
        /// The name of the first report.
        one: String,
        /// The name of the second report.
        other: String,
        differences: Vec<Difference>,
    },
    /// The hunt of a report was interrupted.
    #[error("{name} has {seeds} of {all} seeds: its hunt was interrupted")]
    Unfinished {
        /// The name of the report.
        name: String,
        /// The number of seeds in the report.
        seeds: u64,
        /// The number of seeds that the report should have.
        all: u64,
    },
    /// Two reports have seeds in common.
    #[error("{one} and {other} have both run the seeds {}", show_range(.seeds))]
    Overlap {
        /// The name of the first report.
        one: String,
        /// The name of the second report.
        other: String,
        /// The seeds that both reports have.
        seeds: Range<u64>,
    },
    /// No report has these seeds.
    #[error("no report has the seeds {}{}", join(.seeds, ", "), missing(.shards))]
    Missing {
        /// The missing seeds.
        seeds: Vec<Seeds>,
        /// The missing shards, for example `2/3`, if all reports come from the same split.
        shards: Vec<String>,
    },
    /// Some reports have shrunk the first run of each kind of violation, and this one has not.
    #[error("{name} has no shrunk run of {kind}, but other reports have shrunk runs")]
    NotShrunk {
        /// The name of the report.
        name: String,
        /// The kind of violation whose run was not shrunk.
        kind: String,
    },
    /// A report lacks the causes of some violations, because its hunt was interrupted.
    #[error("{name} does not have all causes: its hunt was interrupted")]
    Untold {
        /// The name of the report.
        name: String,
    },
}

impl MergeError {
    /// Returns advice for the user.
    pub const fn remedy(&self) -> &'static str {
        match self {
            Self::Nothing => "name the reports of all shards",
            Self::DifferentHunts { .. } => {
                "merge shards of one hunt: same scenario, same seeds, same options, same build of fencepost"
            }
            Self::Unfinished { .. } => {
                "run its hunt again; with the same `--out DIR` the hunt resumes"
            }
            Self::Overlap { .. } => "name each shard's report once",
            Self::Missing { .. } => {
                "name the reports of all shards, and run the shards that are missing"
            }
            Self::Untold { .. } => "the same `hunt` command with the same `--out DIR` adds them",
            Self::NotShrunk { .. } => "hunt all shards with `--shrink`, or none",
        }
    }
}

/// A range of seeds, shown as `A..B`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Seeds(pub Range<u64>);

impl fmt::Display for Seeds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&show_range(&self.0))
    }
}

/// Merges the reports of a hunt's parts into the report of the whole hunt.
///
/// Each report comes with the name that errors use for it. The order of the reports does not
/// matter, and the parts may come from different splits.
///
/// ```
/// use fencepost_explore::hunt::{Hunt, Shard, merge};
/// use fencepost_scenario::scenario::{Recipe, Scenario};
///
/// let race = Scenario::default().but(|s| (s.lock, s.backend) = (Recipe::None, None));
/// let hunt = Hunt::new(race, 0..30);
/// let shard = |number| hunt.clone().shard(Shard::new(number, 2).unwrap()).run().unwrap();
/// let parts = vec![("two".to_owned(), shard(2)), ("one".to_owned(), shard(1))];
/// assert_eq!(merge(parts), Ok(hunt.run().unwrap()));
/// ```
///
/// # Errors
///
/// The reports are of different hunts, one of them is unfinished, or seeds are missing or occur
/// twice.
pub fn merge(mut reports: Vec<(String, HuntReport)>) -> Result<HuntReport, MergeError> {
    let (name, first) = reports.first().cloned().ok_or(MergeError::Nothing)?;
    for (other, report) in &reports {
        let differences = first.differences(report);
        if !differences.is_empty() {
            let (one, other) = (name, other.clone());
            return Err(MergeError::DifferentHunts { one, other, differences });
        }
        if !report.is_complete() {
            let all = report.asked.end.saturating_sub(report.asked.start);
            let (name, seeds) = (other.clone(), report.seeds);
            return Err(MergeError::Unfinished { name, seeds, all });
        }
        if report.stories.as_ref().is_some_and(|stories| stories.untold() > 0) {
            return Err(MergeError::Untold { name: other.clone() });
        }
    }
    reports.order_by_key(|(_, report)| (report.asked.start, report.asked.end));
    check_seeds(&reports, first.whole())?;
    let whole = first.whole().clone();
    let mut merged = HuntReport {
        range: whole.start..whole.start,
        asked: whole,
        part: None,
        interrupted: false,
        ..emptied(first)
    };
    let mut counted = Vec::new();
    for (name, report) in reports {
        // A hunt that stops at the first finding would not have come to the rest.
        if !(merged.stop_at_first && merged.has_findings()) {
            merged.add(&report);
            counted.push((name, report));
        }
    }
    check_shrunk(&merged, &counted)?;
    Ok(merged)
}

/// Every seed of the whole must be there once.
fn check_seeds(sorted: &[(String, HuntReport)], whole: &Range<u64>) -> Result<(), MergeError> {
    let mut gaps = Vec::new();
    let mut last: Option<&(String, HuntReport)> = None;
    let mut next = whole.start;
    for one in sorted.iter().filter(|(_, report)| !report.asked.is_empty()) {
        let (name, Range { start, end }) = (&one.0, one.1.asked.clone());
        if let Some((before, report)) = last
            && start < next
        {
            let seeds = start..end.min(report.asked.end);
            return Err(MergeError::Overlap { one: before.clone(), other: name.clone(), seeds });
        }
        if start > next {
            gaps.push(Seeds(next..start));
        }
        (next, last) = (end, Some(one));
    }
    if next < whole.end {
        gaps.push(Seeds(next..whole.end));
    }
    if gaps.is_empty() {
        return Ok(());
    }
    Err(MergeError::Missing { seeds: gaps, shards: missing_shards(sorted) })
}

/// Returns the names of the missing shards. Returns none if the reports come from different splits.
fn missing_shards(sorted: &[(String, HuntReport)]) -> Vec<String> {
    /// A longer list would not help.
    const MAX_NAMED: usize = 10;
    let shards = sorted.iter().map(|(_, report)| report.part.as_ref().map(|part| part.shard));
    let Some(shards) = shards.collect::<Option<Vec<_>>>() else { return Vec::new() };
    let Some(of) = shards.first().map(|shard| shard.of()) else { return Vec::new() };
    if shards.iter().any(|shard| shard.of() != of) {
        return Vec::new();
    }
    let is_missing = |number: &u32| !shards.iter().any(|shard| shard.number() == *number);
    let missing = (1..=of).filter(is_missing);
    missing.take(MAX_NAMED).map(|number| format!("{number}/{of}")).collect()
}

/// Checks that the first runs were shrunk in all reports or in none.
fn check_shrunk(merged: &HuntReport, counted: &[(String, HuntReport)]) -> Result<(), MergeError> {
    if counted.iter().all(|(_, report)| report.shrunk.is_empty()) {
        return Ok(());
    }
    for (kind, seed) in &merged.first {
        let of_seed = counted.iter().find(|(_, report)| report.range.contains(seed));
        if let Some((name, report)) = of_seed
            && !report.shrunk.contains_key(kind)
        {
            return Err(MergeError::NotShrunk { name: name.clone(), kind: kind.to_string() });
        }
    }
    Ok(())
}

/// The same hunt with nothing counted.
fn emptied(report: HuntReport) -> HuntReport {
    HuntReport {
        seeds: 0,
        violating_seeds: 0,
        violations_by_kind: [].into(),
        first: [].into(),
        shrunk: [].into(),
        stories: report.stories.as_ref().map(|stories| Stories::new(stories.sample)),
        failed_seeds: 0,
        failures: Vec::new(),
        faults: [].into(),
        simulated: Duration::ZERO,
        messages: 0,
        events: 0,
        waits: Some(HuntWaits::default()),
        digest: Some(Digest(0)),
        evidence: Some(Evidence::default()),
        ..report
    }
}

impl HuntReport {
    /// Adds the report of the following seeds.
    fn add(&mut self, next: &Self) {
        self.range.end = self.range.end.max(next.range.end);
        self.seeds = self.seeds.saturating_add(next.seeds);
        self.violating_seeds = self.violating_seeds.saturating_add(next.violating_seeds);
        for (kind, seeds) in &next.violations_by_kind {
            let count = self.violations_by_kind.entry(*kind).or_default();
            *count = count.saturating_add(*seeds);
        }
        for (kind, seed) in &next.first {
            if !self.first.contains_key(kind) {
                self.first.insert(*kind, *seed);
                let shrunk = next.shrunk.get(kind).cloned();
                self.shrunk.extend(shrunk.map(|shrunk| (*kind, shrunk)));
            }
        }
        if let Some((stories, next)) = self.stories.as_mut().zip(next.stories.as_ref()) {
            for (kind, seeds) in &next.seeds {
                stories.add(*kind, seeds.iter().cloned());
            }
        }
        self.failed_seeds = self.failed_seeds.saturating_add(next.failed_seeds);
        let room = MAX_FAILURES.saturating_sub(self.failures.len());
        self.failures.extend(next.failures.iter().take(room).cloned());
        for (kind, more) in &next.faults {
            let runs = self.faults.entry(*kind).or_default();
            runs.planned = runs.planned.saturating_add(more.planned);
            runs.fired = runs.fired.saturating_add(more.fired);
        }
        self.simulated = self.simulated.saturating_add(next.simulated);
        self.messages = self.messages.saturating_add(next.messages);
        self.events = self.events.saturating_add(next.events);
        self.add_waits(next.waits.as_ref());
        self.add_digest(next.digest);
        self.evidence = self.evidence.zip(next.evidence).map(|(one, more)| one.plus(more));
    }
}

fn missing(shards: &[String]) -> String {
    match shards {
        [] => String::new(),
        [one] => format!(": shard {one} is missing"),
        more => format!(": the shards {} are missing", more.join(", ")),
    }
}

#[cfg(test)]
mod tests;
