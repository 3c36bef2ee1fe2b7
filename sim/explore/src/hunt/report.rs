//! The results of a hunt as plain data.
//!
//! A report holds all that a hunt has to remember, so a hunt can continue from a saved one. It leaves out
//! how long the hunt took, so that the reports of the parts add up exactly.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use fencepost_faults::FaultKind;
use fencepost_scenario::scenario::{Failure, Scenario};
use fencepost_scenario::seeds::show_range;
use fencepost_world::judge::{Level, ViolationKind};
use fencepost_world::{Digest, LimitReached, RunError};
use serde::{Deserialize, Serialize, Serializer};

use super::identity::scenario_digest;
use super::ledger::Seen;
use super::shard::Part;
use super::shrunk::ShrunkRun;
use super::stories::Stories;
use super::waits::HuntWaits;
use fencepost_scenario::evidence::Evidence;

/// The highest number of failures that a report keeps: those of the lowest seeds. It only counts
/// the others.
pub const MAX_FAILURES: usize = 100;

/// The most characters in the message of a failure.
const MAX_MESSAGE: usize = 500;

/// Nanoseconds in a millisecond.
pub(super) const NANOS_PER_MILLI: u32 = 1_000_000;

/// The results of a hunt. They depend only on the scenario and the seeds. A [`Pace`] has the
/// duration of the hunt and its number of threads.
///
/// ```
/// use fencepost_explore::hunt::{self, Hunt, HuntReport, TextOptions};
/// use fencepost_scenario::scenario::{Recipe, Scenario};
///
/// let race = Scenario::default().but(|s| (s.lock, s.backend) = (Recipe::None, None));
/// let report = Hunt::new(race, 0..20).run()?;
/// assert!(report.has_findings() && report.is_complete());
/// println!("{}", hunt::text(&report, &TextOptions::default()));
///
/// let mut written = Vec::new();
/// hunt::json(&report, None, &mut written)?;
/// assert_eq!(HuntReport::from_json("report.json", &String::from_utf8(written)?)?, report);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct HuntReport {
    /// The title of the scenario.
    pub scenario: String,
    /// The digest of the scenario, without the parts that do not affect a hunt, such as its
    /// explanation.
    pub scenario_digest: Digest,
    /// The program that ran the hunt, if [`Hunt::build`](super::Hunt::build) named it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub build: Option<String>,
    /// The part of the hunt that this report covers. `None` for a whole hunt.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub part: Option<Part>,
    /// The seeds that the hunt, or this part of it, had to run.
    #[serde(serialize_with = "as_text")]
    pub asked: Range<u64>,
    /// Whether the hunt had to end at the lowest seed with a finding.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub stop_at_first: bool,
    /// The seeds that were run and counted. They are fewer than `asked` if the hunt stopped at a
    /// finding or was interrupted.
    #[serde(serialize_with = "as_text")]
    pub range: Range<u64>,
    /// The number of seeds in `range`.
    pub seeds: u64,
    /// Whether the caller interrupted the hunt before all seeds had run.
    pub interrupted: bool,
    /// The number of seeds that show a violation, expected or not.
    pub violating_seeds: u64,
    /// The number of seeds that show each kind of violation. Kinds that no seed shows are absent.
    pub violations_by_kind: BTreeMap<ViolationKind, u64>,
    /// The lowest seed that shows each kind.
    pub first: BTreeMap<ViolationKind, u64>,
    /// The smallest version of the first run of each kind, if [`HuntReport::shrink`] was called.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub shrunk: BTreeMap<ViolationKind, ShrunkRun>,
    /// The causes of the first violations of each kind, if the hunt was asked for them.
    #[serde(rename = "told", skip_serializing_if = "Option::is_none")]
    pub stories: Option<Stories>,
    /// The number of seeds whose run panicked or reached a limit, so that the judge could not judge
    /// it.
    pub failed_seeds: u64,
    /// The first [`MAX_FAILURES`] of the failed seeds.
    pub failures: Vec<FailedSeed>,
    /// Each kind of fault that the scenario contains or can draw, with its number of runs. Failed
    /// runs do not count.
    #[serde(serialize_with = "by_name")]
    pub faults: BTreeMap<FaultKind, FaultRuns>,
    /// The total simulated time of the runs that did not fail.
    #[serde(flatten, serialize_with = "as_millis_and_rest")]
    pub simulated: Duration,
    /// The number of messages that reached a process in those runs.
    pub messages: u64,
    /// The number of events in those runs.
    pub events: u64,
    /// How long clients waited for a lock. `None` if an older fencepost, which did not measure it,
    /// counted some of the runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub waits: Option<HuntWaits>,
    /// One digest of all runs that reached their end. `None` if an older fencepost, which had no
    /// digests, counted some of them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub digest: Option<Digest>,
    /// The kinds of violations that the scenario expects. `None` if it sets no expectation.
    pub expected: Option<BTreeSet<ViolationKind>>,
    /// The kinds that `expect.never` names. If there are any, they decide in the place of `expected`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub never: BTreeSet<ViolationKind>,
    /// The settings of the scenario that have no effect or cannot work: see
    /// [`Scenario::misplaced_settings`].
    pub warnings: Vec<String>,
    /// `None` if an older fencepost, which did not count sales, counted some of the runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) evidence: Option<Evidence>,
}

/// A seed whose run did not reach its end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FailedSeed {
    /// The seed that repeats the failure.
    pub seed: u64,
    /// The kind of the failure.
    pub kind: FailureKind,
    /// The message of the panic or the limit. Very long messages are cut.
    pub message: String,
    /// The place of the panic, as `file:line:column`.
    pub at: Option<String>,
}

/// The kinds of failures that stop a run before its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FailureKind {
    /// A model or the user's own code panicked.
    Panic,
    /// The run reached one of the scenario's limits.
    Limit,
}

impl FailureKind {
    /// Returns the name that reports use.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Panic => "panic",
            Self::Limit => "limit",
        }
    }
}

/// The numbers of runs with a kind of fault.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FaultRuns {
    /// The number of runs whose plan had such a fault.
    pub planned: u64,
    /// The number of runs in which such a fault happened and hit something.
    pub fired: u64,
}

/// The real time that a hunt took, and its number of threads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pace {
    /// The time from the beginning of the hunt to its end.
    pub elapsed: Duration,
    /// The number of seeds that ran at the same time.
    pub jobs: usize,
    /// The number of seeds that an earlier hunt had run, if this one continued it.
    pub seeds_before: u64,
    /// The simulated time of the earlier hunt.
    pub simulated_before: Duration,
}

impl HuntReport {
    /// Returns an empty report.
    pub fn new(scenario: &Scenario, asked: Range<u64>) -> Self {
        let declared = scenario.faults.iter().map(|fault| fault.kind());
        let random = scenario.random_faults.iter().filter(|random| random.max > 0);
        let drawn = random.flat_map(|random| random.kinds.iter().copied());
        Self {
            scenario: scenario.title.clone(),
            scenario_digest: scenario_digest(scenario),
            build: None,
            part: None,
            range: asked.start..asked.start,
            asked,
            stop_at_first: false,
            seeds: 0,
            interrupted: false,
            violating_seeds: 0,
            violations_by_kind: BTreeMap::new(),
            first: BTreeMap::new(),
            shrunk: BTreeMap::new(),
            stories: None,
            failed_seeds: 0,
            failures: Vec::new(),
            faults: declared.chain(drawn).map(|kind| (kind, FaultRuns::default())).collect(),
            simulated: Duration::ZERO,
            messages: 0,
            events: 0,
            waits: Some(HuntWaits::default()),
            digest: Some(Digest(0)),
            expected: scenario.expect.clone(),
            never: scenario.never().collect(),
            warnings: scenario.misplaced_settings(),
            evidence: Some(Evidence::default()),
        }
    }

    /// Counts the next seed.
    pub(super) fn count(&mut self, seen: Seen) {
        let seed = self.range.end;
        self.range.end += 1;
        self.seeds += 1;
        self.violating_seeds += u64::from(!seen.violations.is_empty());
        for kind in seen.violations {
            *self.violations_by_kind.entry(kind).or_default() += 1;
            self.first.entry(kind).or_insert(seed);
            if let Some(stories) = &mut self.stories {
                stories.count(kind, seed);
            }
        }
        self.failed_seeds += u64::from(seen.failure.is_some());
        if self.failures.len() < MAX_FAILURES {
            self.failures.extend(seen.failure);
        }
        for (kind, fired) in seen.faults {
            let runs = self.faults.entry(kind).or_default();
            runs.planned += 1;
            runs.fired += u64::from(fired);
        }
        self.simulated = self.simulated.saturating_add(seen.simulated);
        self.messages += seen.messages;
        self.events += seen.events;
        self.add_waits(Some(&seen.waits));
        self.add_digest(Some(seen.digest));
        self.evidence = self.evidence.map(|evidence| evidence.plus(seen.evidence));
    }

    /// Returns the level of the worst run. Without violations, it is [`Level::NotJudged`] if the hunt was
    /// interrupted, if a run has failed, or if no run could have shown a failure ([`HuntReport::untested`]).
    pub fn level(&self) -> Level {
        let found = Level::of(self.violations_by_kind.keys().copied());
        let has_all_runs = self.seeds > 0 && self.is_complete() && self.failed_seeds == 0;
        let is_judged = has_all_runs && self.untested().is_none();
        if is_judged { found } else { found.max(Level::NotJudged) }
    }

    /// Whether the runs show that nothing worse than an overlap happens.
    pub fn overlaps_at_most(&self) -> bool {
        let is_tested = self.evidence.is_some_and(|evidence| evidence.is_tested);
        matches!(self.level(), Level::Holds | Level::Overlaps)
            && is_tested
            && self.failed_seeds == 0
    }

    /// Takes what older releases did not count from a report of the same runs.
    pub fn complete_from(&mut self, again: Self) {
        (self.digest, self.waits, self.evidence) = (again.digest, again.waits, again.evidence);
    }

    /// Whether the hunt ran all its seeds, or all up to the finding that had to end it.
    pub const fn is_complete(&self) -> bool {
        let found = self.stop_at_first && self.has_findings();
        self.range.end == self.asked.end || found
    }

    /// Whether a seed shows a violation or has failed.
    pub const fn has_findings(&self) -> bool {
        self.violating_seeds > 0 || self.failed_seeds > 0
    }

    /// Whether the hunt found exactly the kinds that the scenario expects and no seed failed. If
    /// the scenario has no expectation or expects no violation, the hunt must have no findings.
    pub fn is_as_expected(&self) -> bool {
        if self.shows_no_forbidden() {
            return self.failed_seeds == 0 && (!self.has_findings() || self.overlaps_at_most());
        }
        let found = self.violations_by_kind.keys().copied().collect();
        self.failed_seeds == 0 && ViolationKind::are_expected(found, self.expected.as_ref())
    }

    /// Whether the scenario has `expect.never`, and the hunt has found nothing that this key forbids.
    #[doc(hidden)]
    pub fn shows_no_forbidden(&self) -> bool {
        let mut found = self.violations_by_kind.keys();
        !self.never.is_empty() && !found.any(|it| it.is_forbidden_by(&self.never))
    }
}

impl Pace {
    /// Returns the number of runs per second of real time.
    pub fn runs_per_second(self, report: &HuntReport) -> f64 {
        self.per_second(report.seeds.saturating_sub(self.seeds_before) as f64)
    }

    /// Returns the number of simulated seconds per second of real time.
    pub fn simulated_seconds_per_second(self, report: &HuntReport) -> f64 {
        self.per_second(report.simulated.saturating_sub(self.simulated_before).as_secs_f64())
    }

    #[expect(clippy::float_arithmetic, reason = "statistics to print: no run depends on them")]
    fn per_second(self, amount: f64) -> f64 {
        amount / self.elapsed.as_secs_f64().max(1e-9)
    }
}

impl FailedSeed {
    /// Describes a run that did not finish.
    ///
    /// # Errors
    ///
    /// The failure itself, if the scenario causes it under every seed.
    pub(super) fn new(seed: u64, failure: Failure, at: Option<String>) -> Result<Self, Failure> {
        let (kind, message) = match failure {
            Failure::Panicked { message, .. } => (FailureKind::Panic, message),
            Failure::Run(RunError::Limit(
                limit @ (LimitReached::Events { .. } | LimitReached::Memory { .. }),
            )) => (FailureKind::Limit, limit.to_string()),
            _ => return Err(failure),
        };
        Ok(Self { seed, kind, message: cut(message), at })
    }
}

fn cut(mut message: String) -> String {
    if let Some((place, _)) = message.char_indices().nth(MAX_MESSAGE) {
        message.truncate(place);
        message.push('…');
    }
    message
}

fn as_text<S: Serializer>(range: &Range<u64>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&show_range(range))
}

/// Milliseconds are for people; with the rest, sums of parts are exact.
fn as_millis_and_rest<S: Serializer>(
    duration: &Duration,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Simulated {
        simulated_ms: u64,
        #[serde(skip_serializing_if = "Option::is_none")]
        simulated_rest_ns: Option<u32>,
    }
    let rest = duration.subsec_nanos() % NANOS_PER_MILLI;
    let simulated = Simulated {
        simulated_ms: u64::try_from(duration.as_millis()).unwrap_or(u64::MAX),
        simulated_rest_ns: (rest > 0).then_some(rest),
    };
    simulated.serialize(serializer)
}

fn by_name<S: Serializer>(
    faults: &BTreeMap<FaultKind, FaultRuns>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_map(faults.iter().map(|(kind, runs)| (kind.as_str(), runs)))
}

#[cfg(test)]
mod tests {
    use fencepost_world::judge::ViolationKind::{Oversell, TwoHolders};

    use super::*;

    fn expecting(expect: Option<&[ViolationKind]>) -> HuntReport {
        let expect = expect.map(|kinds| kinds.iter().copied().collect());
        HuntReport::new(&Scenario::default().but(|s| s.expect = expect), 0..10)
    }

    fn seen(violations: &[ViolationKind]) -> Seen {
        Seen { violations: violations.iter().copied().collect(), ..Seen::default() }
    }

    fn panicked(message: &str) -> Failure {
        Failure::Panicked { seed: 4, message: message.to_owned() }
    }

    #[test]
    fn a_hunt_is_as_expected_when_it_found_exactly_the_kinds_as_a_whole() {
        type Kinds = &'static [ViolationKind];
        let both: Kinds = &[TwoHolders, Oversell];
        let cases: [(Option<Kinds>, &[Kinds], bool); 8] = [
            (None, &[&[], &[]], true),
            (None, &[&[], &[Oversell]], false),
            (Some(&[]), &[&[], &[]], true),
            (Some(&[]), &[&[], &[Oversell]], false),
            (Some(both), &[&[TwoHolders], &[], &[Oversell]], true),
            (Some(both), &[both], true),
            (Some(both), &[&[TwoHolders], &[]], false),
            (Some(&[Oversell]), &[both], false),
        ];
        for (expect, runs, as_expected) in cases {
            let mut report = expecting(expect);
            runs.iter().for_each(|violations| report.count(seen(violations)));
            assert_eq!(report.is_as_expected(), as_expected, "{expect:?}: {runs:?}");
        }
    }

    #[test]
    fn a_failure_is_never_as_expected() {
        for expect in [None, Some(&[Oversell][..])] {
            let mut report = expecting(expect);
            report.count(seen(expect.unwrap_or_default()));
            assert!(report.is_as_expected());
            let failure = FailedSeed::new(1, panicked("boom"), None).ok();
            report.count(Seen { failure, ..Seen::default() });
            assert!(!report.is_as_expected() && report.has_findings());
        }
    }

    #[test]
    fn of_very_many_failures_the_lowest_are_kept_and_all_counted() {
        let mut report = HuntReport::new(&Scenario::default(), 50..10_000);
        for seed in 50..500 {
            let failure = FailedSeed::new(seed, panicked(&"ä".repeat(10_000)), None).ok();
            report.count(Seen { failure, ..Seen::default() });
        }
        assert_eq!(report.failed_seeds, 450);
        let seeds: Vec<u64> = report.failures.iter().map(|failure| failure.seed).collect();
        assert_eq!(seeds, (50..150).collect::<Vec<_>>());
        assert!(report.failures.iter().all(|one| one.message.chars().count() == MAX_MESSAGE + 1));
    }

    #[test]
    fn only_what_depends_on_the_seed_is_a_finding() {
        let simulated = Duration::from_secs(1);
        let limit = |limit: LimitReached| Failure::Run(limit.into());
        let found = |failure| FailedSeed::new(4, failure, None).map(|failed| failed.kind);
        assert_eq!(found(panicked("boom")), Ok(FailureKind::Panic));
        let events = limit(LimitReached::Events { limit: 5, simulated });
        assert_eq!(found(events), Ok(FailureKind::Limit));
        let memory = limit(LimitReached::Memory { limit: 5, simulated });
        assert_eq!(found(memory), Ok(FailureKind::Limit));
        let too_long = limit(LimitReached::Simulated { limit: simulated, asked: 2 * simulated });
        assert_eq!(found(too_long.clone()), Err(too_long));
    }
}
