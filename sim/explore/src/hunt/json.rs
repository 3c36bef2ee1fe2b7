//! Writes a hunt as a JSON object.

use std::collections::BTreeMap;
use std::io;

use fencepost_world::judge::{Level, ViolationKind};
use serde::Serialize;

use super::report::{HuntReport, Pace};
use super::stories::{Stories, Story, StoryCount};
use super::untested::Untested;
use super::wilson::{Interval, wilson};

/// The output of `fencepost hunt --format json`.
#[derive(Serialize)]
struct Object<'a> {
    #[serde(flatten)]
    report: &'a HuntReport,
    as_expected: bool,
    level: Level,
    /// The reason why a hunt without findings proves little. Absent if there is no such reason.
    #[serde(skip_serializing_if = "Option::is_none")]
    untested: Option<Untested>,
    /// The rate of each kind that was found, and of `any` kind.
    rates: BTreeMap<&'static str, Rate>,
    /// The causes of the violations. Absent if the hunt did not look for causes.
    #[serde(skip_serializing_if = "Option::is_none")]
    stories: Option<Vec<CauseObject<'a>>>,
    #[serde(flatten)]
    pace: Option<PaceObject>,
}

/// A cause, with the number of examined seeds that have it.
#[derive(Serialize)]
struct CauseObject<'a> {
    kind: ViolationKind,
    #[serde(flatten)]
    story: &'a Story,
    seeds: u64,
    of: u64,
    first: u64,
    #[serde(flatten)]
    rate: Rate,
}

/// The figures that differ between two hunts with the same result.
#[derive(Serialize)]
struct PaceObject {
    jobs: usize,
    elapsed_ms: u64,
    runs_per_second: f64,
    simulated_seconds_per_second: f64,
}

/// A rate in seeds per million, with its 95 % interval.
#[derive(Serialize)]
pub(crate) struct Rate {
    ppm: f64,
    low_ppm: f64,
    high_ppm: f64,
}

/// Writes a hunt as an indented JSON object with a newline at its end.
///
/// Without the pace, the output depends only on the scenario and the seeds.
/// [`HuntReport::from_json`] reads it.
///
/// # Errors
///
/// The errors of the writer.
pub fn json(
    report: &HuntReport,
    pace: Option<Pace>,
    out: &mut (impl io::Write + ?Sized),
) -> io::Result<()> {
    let kinds = report.violations_by_kind.iter().map(|(kind, seeds)| (kind.as_str(), *seeds));
    let counts = kinds.chain([("any", report.violating_seeds)]);
    let object = Object {
        report,
        as_expected: report.is_as_expected(),
        level: report.level(),
        untested: report.untested(),
        rates: counts.map(|(kind, count)| (kind, rate(count, report.seeds))).collect(),
        stories: report.stories.as_ref().map(stories),
        pace: pace.map(|pace| PaceObject {
            jobs: pace.jobs,
            elapsed_ms: u64::try_from(pace.elapsed.as_millis()).unwrap_or(u64::MAX),
            runs_per_second: places(pace.runs_per_second(report), 1),
            simulated_seconds_per_second: places(pace.simulated_seconds_per_second(report), 1),
        }),
    };
    serde_json::to_writer_pretty(&mut *out, &object)?;
    out.write_all(b"\n")
}

fn stories(stories: &Stories) -> Vec<CauseObject<'_>> {
    let of_kind = |kind: &ViolationKind| {
        let (kind, of) = (*kind, stories.told(*kind));
        let counts = stories.of(kind).into_iter();
        let counts = counts.map(move |StoryCount { story, seeds, first }| CauseObject {
            kind,
            story,
            seeds,
            of,
            first,
            rate: rate(seeds, of),
        });
        counts.collect::<Vec<_>>()
    };
    stories.seeds.keys().flat_map(of_kind).collect()
}

#[expect(clippy::float_arithmetic, reason = "statistics to print: no run depends on them")]
pub(crate) fn rate(count: u64, of: u64) -> Rate {
    let Interval { rate, low, high } = wilson(count, of);
    let [ppm, low_ppm, high_ppm] = [rate, low, high].map(|share| places(share * 1e6, 3));
    Rate { ppm, low_ppm, high_ppm }
}

/// Rounds a number, because more digits would suggest a precision that it lacks.
#[expect(clippy::float_arithmetic, reason = "statistics to print: no run depends on them")]
fn places(number: f64, places: i32) -> f64 {
    let scale = 10_f64.powi(places);
    (number * scale).round() / scale
}
