//! `fencepost hunt`.

use std::fs::File;
use std::io;
use std::num::NonZeroUsize;
use std::ops::ControlFlow;
use std::sync::atomic::Ordering;

use miette::{IntoDiagnostic, Report, WrapErr};
use xxhash_rust::xxh3::Xxh3;

use super::check::Accepted;
use super::folder::{self, Folder};
use super::resume::resume;
use super::{Ending, Failed, HuntArguments, HuntFormat, output, progress, source};
use fencepost_explore::hunt::{self, Hunt, HuntReport, Pace, Shard, Stories, TextOptions};
use fencepost_scenario::scenario::Scenario;
use fencepost_world::judge::Level;

/// A higher number of threads is a typing error.
const MAX_JOBS: usize = 1024;

pub fn main(arguments: &HuntArguments) -> Result<Ending, Failed> {
    let scenario = source::scenario_with(&arguments.scenario, &arguments.set)?;
    let mut hunt = set_up(arguments, scenario.clone())?;
    let mut folder = arguments.out.as_deref().map(Folder::open).transpose()?;
    let earlier = folder.as_ref().map(Folder::earlier).transpose()?.flatten();
    let before = earlier.clone().unwrap_or_else(|| hunt.blank());
    if let Some((out, earlier)) = arguments.out.as_deref().zip(earlier) {
        let Some(resumed) = resume(hunt, out, earlier)? else { return Ok(Ending::Interrupted) };
        hunt = resumed;
    }
    let seeds = before.asked.end - before.asked.start;
    let (report, elapsed) = progress::show(seeds, "seeds", |progress| {
        folder::watch(folder.as_mut(), progress, |tick| hunt.watch(tick))
    })?;
    let mut report = report?;
    if arguments.shrink {
        report.shrink(&scenario).into_diagnostic()?;
    } else {
        // An earlier call may have shrunk runs that this call has not asked for.
        report.shrunk.clear();
    }
    let has_all_causes = find_causes(&mut report, &scenario, hunt.threads())?;
    if let Some(folder) = &mut folder {
        folder.write(&report)?;
    }
    let pace = Pace {
        elapsed,
        jobs: hunt.threads(),
        seeds_before: before.seeds,
        simulated_before: before.simulated,
    };
    print(arguments, &report, pace)?;
    Ok(if has_all_causes { ending(&report, arguments.accept) } else { Ending::Interrupted })
}

/// Returns the ending of a hunt, of its merged parts, or of an exhaustive search.
pub fn ending(report: &HuntReport, accept: Option<Accepted>) -> Ending {
    if !report.is_complete() {
        return Ending::Interrupted;
    }
    match accept {
        Some(Accepted::Overlaps) => Ending::of(report.level(), is_accepted(report), true),
        None if report.is_as_expected() && report.untested_setting().is_some() => Ending::NotJudged,
        None => Ending::of(report.level(), report.is_as_expected(), report.shows_no_forbidden()),
    }
}

/// Whether `--accept` lets a hunt pass. One that stops at its first overlap has not looked for worse.
fn is_accepted(report: &HuntReport) -> bool {
    report.overlaps_at_most() && report.range == report.asked
}

/// Returns the report as text, with what `--accept` has made of it.
pub fn text(report: &HuntReport, options: &TextOptions<'_>, accept: Option<Accepted>) -> String {
    let changes_nothing = report.is_as_expected() && is_accepted(report);
    if accept.is_none() || changes_nothing || !report.is_complete() {
        return hunt::text(report, options);
    }
    if !is_accepted(report) {
        let why = match report.level() {
            Level::GetsStuck | Level::LosesData => "a run is worse than `overlaps`",
            _ => "these runs do not show that an overlap is the worst that happens",
        };
        return format!("{}accepted  no: {why}\n", hunt::text(report, options));
    }
    // The expectation of the scenario no longer decides.
    let mut report = report.clone();
    report.expected = None;
    report.never.clear();
    format!("{}accepted  yes: no run is worse than `overlaps`\n", hunt::text(&report, options))
}

/// Finds the causes of the violations, unless the hunt was interrupted. Returns whether it has
/// found all.
fn find_causes(report: &mut HuntReport, scenario: &Scenario, jobs: usize) -> Result<bool, Report> {
    let untold = |report: &HuntReport| report.stories.as_ref().map_or(0, Stories::untold);
    if report.interrupted || untold(report) == 0 {
        return Ok(true);
    }
    let jobs = NonZeroUsize::new(jobs).unwrap_or(NonZeroUsize::MIN);
    let interrupted = progress::listen_for_interrupts()?;
    let bar = progress::bar(untold(report) as u64, "causes")?;
    let told = report.tell_stories(scenario, jobs, || {
        bar.inc(1);
        if interrupted.load(Ordering::Relaxed) {
            ControlFlow::Break(())
        } else {
            ControlFlow::Continue(())
        }
    });
    bar.finish_and_clear();
    told.into_diagnostic()?;
    Ok(untold(report) == 0)
}

fn set_up(arguments: &HuntArguments, scenario: Scenario) -> Result<Hunt, Report> {
    let mut hunt = Hunt::new(scenario, arguments.seeds.clone());
    // Only JSON reports name the build, and its hash can take longer than a short hunt.
    if arguments.out.is_some() || matches!(arguments.format, HuntFormat::Json) {
        hunt = hunt.build(build()?);
    }
    if let Some(shard) = arguments.shard {
        hunt = hunt.shard(shard);
    }
    if let Some(jobs) = arguments.jobs {
        hunt = hunt.jobs(jobs);
    }
    if let Some(sample) = arguments.causes {
        hunt = hunt.stories(sample);
    }
    Ok(if arguments.stop_at_first { hunt.stop_at_first() } else { hunt })
}

fn print(arguments: &HuntArguments, report: &HuntReport, pace: Pace) -> Result<(), Report> {
    let replay = source::replay(&arguments.scenario, &arguments.set);
    output::to_stdout(|out| match arguments.format {
        HuntFormat::Json => hunt::json(report, Some(pace), out),
        HuntFormat::Text => {
            let colour = output::wants_colour(&io::stdout());
            let options = TextOptions { colour, replay: Some(&replay), pace: Some(pace) };
            io::Write::write_all(out, text(report, &options, arguments.accept).as_bytes())
        }
    })
}

/// Returns the version of this program and the hash of its file. Any difference can change a
/// simulation.
pub fn build() -> Result<String, Report> {
    let digest = || {
        let mut hasher = Xxh3::new();
        let mut program =
            io::BufReader::with_capacity(1 << 17, File::open(std::env::current_exe()?)?);
        io::copy(&mut program, &mut Hashing(&mut hasher))?;
        io::Result::Ok(hasher.digest128())
    };
    let digest = digest().into_diagnostic().wrap_err("cannot read this program's own file")?;
    Ok(format!("fencepost {} (file {digest:032x})", env!("CARGO_PKG_VERSION")))
}

/// Hashes what is written to it.
struct Hashing<'a>(&'a mut Xxh3);

impl io::Write for Hashing<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.update(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Reads `--shard`.
pub fn read_shard(text: &str) -> Result<Shard, String> {
    let accepted = "write I/N, such as 1/3: the shards of three are 1/3, 2/3 and 3/3";
    Shard::parse(text).ok_or_else(|| accepted.to_owned())
}

/// Reads `--jobs`.
pub fn read_jobs(text: &str) -> Result<NonZeroUsize, String> {
    let jobs = text.parse::<NonZeroUsize>().ok().filter(|jobs| jobs.get() <= MAX_JOBS);
    jobs.ok_or_else(|| format!("write a whole number from 1 to {MAX_JOBS}"))
}
