//! Reads reports that [`json`](super::json()) has written. A report that was cut short or changed
//! by hand is refused, because its numbers do not fit together.

mod evidence;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use fencepost_faults::FaultKind;
use fencepost_world::Digest;
use fencepost_world::judge::ViolationKind;
use serde::Deserialize;

use self::evidence::StoredEvidence;
use super::report::{FailedSeed, FaultRuns, HuntReport, MAX_FAILURES, NANOS_PER_MILLI};
use super::shard::{Part, Shard};
use super::shrunk::ShrunkRun;
use super::stories::{Stories, StorySeed};
use super::waits::HuntWaits;

/// The error for a text that is not a valid report of a hunt.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{name} is not the report of a hunt: {reason}")]
pub struct UnreadableReport {
    /// The name of the text, for example a file name.
    pub name: String,
    /// A description of the problem.
    pub reason: String,
}

/// The fields that are read from a report. The derived fields and the pace are skipped.
#[derive(Deserialize)]
struct Stored {
    scenario: String,
    scenario_digest: String,
    build: Option<String>,
    part: Option<StoredPart>,
    asked: String,
    #[serde(default)]
    stop_at_first: bool,
    range: String,
    seeds: u64,
    interrupted: bool,
    violating_seeds: u64,
    violations_by_kind: BTreeMap<String, u64>,
    first: BTreeMap<String, u64>,
    #[serde(default)]
    shrunk: BTreeMap<String, ShrunkRun>,
    told: Option<StoredStories>,
    failed_seeds: u64,
    failures: Vec<FailedSeed>,
    faults: BTreeMap<String, FaultRuns>,
    simulated_ms: u64,
    #[serde(default)]
    simulated_rest_ns: u32,
    messages: u64,
    events: u64,
    waits: Option<HuntWaits>,
    digest: Option<String>,
    expected: Option<Vec<String>>,
    #[serde(default)]
    never: Vec<String>,
    #[serde(default)]
    warnings: Vec<String>,
    evidence: Option<StoredEvidence>,
}

#[derive(Deserialize)]
struct StoredStories {
    sample: u32,
    seeds: BTreeMap<String, Vec<StorySeed>>,
}

#[derive(Deserialize)]
struct StoredPart {
    shard: String,
    of: String,
}

impl HuntReport {
    /// Reads a report that [`json`](super::json()) has written, with or without its pace. `name` is
    /// the name of the text in error messages, for example a file name.
    ///
    /// # Errors
    ///
    /// The text is not JSON, lacks something, or has numbers that do not fit together.
    pub fn from_json(name: &str, text: &str) -> Result<Self, UnreadableReport> {
        let unreadable = |reason| UnreadableReport { name: name.to_owned(), reason };
        let stored: Stored =
            serde_json::from_str(text).map_err(|error| unreadable(error.to_string()))?;
        let report = Self::try_from(stored).map_err(unreadable)?;
        match report.contradiction() {
            None => Ok(report),
            Some(contradiction) => Err(unreadable(contradiction.to_owned())),
        }
    }

    /// Returns the reason why no hunt can have written this report.
    fn contradiction(&self) -> Option<&'static str> {
        let part_is_wrong = |part: &Part| part.shard.seeds(&part.of) != self.asked;
        let (counted, all) = (self.range.end.checked_sub(self.range.start), self.asked.end);
        let counts = self.violations_by_kind.values().chain([&self.violating_seeds]);
        let seeds = self.failures.iter().map(|failure| failure.seed);
        let kept = self.failed_seeds.min(MAX_FAILURES as u64);
        let finds = self.violating_seeds > 0;
        let contradictions = [
            (
                self.part.as_ref().is_some_and(part_is_wrong),
                "`asked` does not have the seeds of the shard",
            ),
            (
                self.range.start != self.asked.start || self.range.end > all,
                "`range` is not the first part of `asked`",
            ),
            (counted != Some(self.seeds), "`seeds` is not the length of `range`"),
            (
                counts.clone().chain([&self.failed_seeds]).any(|count| *count > self.seeds),
                "a count is higher than `seeds`",
            ),
            (
                !self.first.keys().eq(self.violations_by_kind.keys()),
                "`first` and `violations_by_kind` name different kinds",
            ),
            (
                self.violations_by_kind.values().any(|count| *count == 0)
                    || self.violations_by_kind.is_empty() == finds,
                "`violations_by_kind` and `violating_seeds` contradict each other",
            ),
            (
                self.first.values().copied().chain(seeds.clone()).any(|s| !self.range.contains(&s))
                    || self.waits.as_ref().is_some_and(|it| it.names_other_than(&self.range)),
                "the report names a seed outside of `range`",
            ),
            (
                !seeds.is_sorted_by(|one, next| one < next) || self.failures.len() as u64 != kept,
                "`failures` does not list the first failed seeds",
            ),
            (
                self.stories.as_ref().is_some_and(|stories| self.contradicts(stories)),
                "`told` does not list the first violating seeds",
            ),
        ];
        contradictions.into_iter().find_map(|(is_so, said)| is_so.then_some(said))
    }
}

impl HuntReport {
    /// Whether these cannot be the first seeds of each kind.
    fn contradicts(&self, stories: &Stories) -> bool {
        let is_wrong = |(kind, seeds): (&ViolationKind, &Vec<StorySeed>)| {
            let all = self.violations_by_kind.get(kind).copied().unwrap_or_default();
            let numbers = || seeds.iter().map(|one| one.seed);
            seeds.len() as u64 != all.min(u64::from(stories.sample))
                || !numbers().is_sorted_by(|one, next| one < next)
                || numbers().next() != self.first.get(kind).copied()
                || numbers().any(|seed| !self.range.contains(&seed))
        };
        !stories.seeds.keys().eq(self.first.keys()) || stories.seeds.iter().any(is_wrong)
    }
}

impl TryFrom<Stored> for HuntReport {
    type Error = String;

    fn try_from(stored: Stored) -> Result<Self, String> {
        let digest = |text: &str, key| {
            u128::from_str_radix(text, 16)
                .map(Digest)
                .map_err(|_| format!("`{key}` is not a digest"))
        };
        let expected: Option<Result<BTreeSet<_>, _>> =
            stored.expected.map(|kinds| kinds.iter().map(|kind| violation(kind)).collect());
        let rest = Duration::from_nanos(u64::from(stored.simulated_rest_ns));
        if stored.simulated_rest_ns >= NANOS_PER_MILLI {
            return Err("`simulated_rest_ns` is a millisecond or more".to_owned());
        }
        let evidence =
            stored.evidence.map(|it| it.read(&stored.faults, stored.violating_seeds > 0));
        Ok(Self {
            scenario: stored.scenario,
            scenario_digest: digest(&stored.scenario_digest, "scenario_digest")?,
            build: stored.build,
            part: stored.part.map(part).transpose()?,
            asked: range(&stored.asked)?,
            stop_at_first: stored.stop_at_first,
            range: range(&stored.range)?,
            seeds: stored.seeds,
            interrupted: stored.interrupted,
            violating_seeds: stored.violating_seeds,
            violations_by_kind: by_kind(stored.violations_by_kind, violation)?,
            first: by_kind(stored.first, violation)?,
            shrunk: by_kind(stored.shrunk, violation)?,
            stories: stored.told.map(stories).transpose()?,
            failed_seeds: stored.failed_seeds,
            failures: stored.failures,
            faults: by_kind(stored.faults, fault)?,
            simulated: Duration::from_millis(stored.simulated_ms) + rest,
            messages: stored.messages,
            events: stored.events,
            waits: stored.waits,
            digest: stored.digest.map(|text| digest(&text, "digest")).transpose()?,
            expected: expected.transpose()?,
            never: stored.never.iter().map(|kind| violation(kind)).collect::<Result<_, _>>()?,
            warnings: stored.warnings,
            evidence,
        })
    }
}

fn by_kind<K: Ord, V>(
    named: BTreeMap<String, V>,
    kind: impl Fn(&str) -> Result<K, String>,
) -> Result<BTreeMap<K, V>, String> {
    named.into_iter().map(|(name, value)| Ok((kind(&name)?, value))).collect()
}

fn violation(name: &str) -> Result<ViolationKind, String> {
    ViolationKind::built_in(name).ok_or_else(|| format!("`{name}` is not a kind of violation"))
}

fn fault(name: &str) -> Result<FaultKind, String> {
    let found = FaultKind::list().iter().copied().find(|kind| kind.as_str() == name);
    found.ok_or_else(|| format!("`{name}` is not a kind of fault"))
}

fn stories(stored: StoredStories) -> Result<Stories, String> {
    Ok(Stories { sample: stored.sample, seeds: by_kind(stored.seeds, violation)? })
}

fn part(stored: StoredPart) -> Result<Part, String> {
    let shard = Shard::parse(&stored.shard);
    let shard = shard.ok_or_else(|| format!("`{}` is not a shard", stored.shard))?;
    Ok(Part { shard, of: range(&stored.of)? })
}

/// Reads the format of [`show_range`](fencepost_scenario::seeds::show_range). The range may be empty.
fn range(text: &str) -> Result<Range<u64>, String> {
    let read = || {
        let (start, end) = text.split_once("..")?;
        Some(start.parse().ok()?..end.parse().ok()?)
    };
    read().ok_or_else(|| format!("`{text}` is not a range of seeds"))
}

#[cfg(test)]
mod tests;
