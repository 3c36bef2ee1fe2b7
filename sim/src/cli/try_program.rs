//! `fencepost try`.

mod plans;
mod progress;
mod search;

use std::ffi::OsString;
use std::io::{self, Write as _};
use std::num::NonZeroUsize;
use std::ops::Range;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fmt, fs};

use clap::ValueEnum;
use clap::builder::ArgPredicate::IsPresent;
use fencepost_faults::show;
use fencepost_faults::toml::{QuantityError, parse_duration, same_name};
use miette::{IntoDiagnostic as _, Report, WrapErr as _, miette};

use self::progress::{announce, spinner, with_reports};
use self::search::Search;
use super::{Ending, Failed, compare, hunt, output, serve, shrink};
use crate::check::Assumed;
use crate::judge::{Level, ViolationKind};
use crate::scenario::Backend;
use crate::trial::{
    self, End, Repeats, SavedPlan, Scope, Settings, Trial, TrialError, Trials, Trouble, Workers,
};

/// The number of runs of a failing plan, unless it replays or the user sets one.
const REPEATS: u32 = 3;

/// A run takes a second or more, so a hunt with more seeds takes days.
const MOST_SEEDS: u64 = 100_000;

/// A fault of this length takes minutes if a copy polls meanwhile.
const LONGEST_LIMIT: Duration = Duration::from_secs(2 * 3600);

// The headings of `--help`.
const PROGRAM: &str = "Your program";
const SERVERS: &str = "Servers";
const DATA: &str = "Data and checks";
const FAULTS: &str = "Faults";
const RUNS: &str = "Time and runs";
const RESULT: &str = "Result and replay";

#[derive(Clone, clap::Args)]
#[command(group = clap::ArgGroup::new("search").args(["seeds", "margins"]))]
pub struct Arguments {
    /// The program and its arguments, after `--`.
    #[arg(last = true, required = true, value_name = "PROGRAM")]
    command: Vec<OsString>,
    /// The number of copies that run at the same time.
    #[arg(long, help_heading = PROGRAM, value_name = "N", default_value = &*usual().copies.to_string().leak(), default_value_if("plan", IsPresent, None), value_parser = read_copies())]
    copies: Option<u16>,
    /// A shell command for a further kind of process, such as a queue worker. It has as many copies as the program, and gets
    /// faults too. The option can be repeated.
    #[arg(long, help_heading = PROGRAM, value_name = "COMMAND", value_parser = read_command)]
    worker: Vec<OsString>,
    /// A shell command that sends requests to the copies, once each listens on PORT or on a fixed port. FENCEPOST_URLS has their addresses.
    #[arg(long, help_heading = PROGRAM, value_name = "COMMAND", value_parser = read_command)]
    load: Option<OsString>,
    #[arg(long, help_heading = SERVERS, value_name = "SERVERS", default_value = usual().backend.as_str(), default_value_if("plan", IsPresent, None), value_parser = read_servers, help = format!("The servers: {}", serve::backends()))]
    on: Option<Backend>,
    /// The release that the simulated servers run, such as redis-8.4, valkey-9 or zookeeper-3.9. The default for Redis is
    /// redis-7.0, or a later release if the program sends a command that needs it.
    #[arg(long, help_heading = SERVERS, value_name = "VERSION")]
    release: Option<String>,
    /// Sets up the simulated servers with a key of a scenario file: backend.persistence=aof-always.
    #[arg(long, help_heading = SERVERS, value_name = "backend.KEY=VALUE")]
    set: Vec<String>,
    /// Runs a real server from your installation: postgres, mariadb, mysql, etcd, consul, or any other as NAME:PORT=COMMAND.
    /// redis-server takes the place of the simulated Redis. postgres:5435 sets the port. The option can be repeated.
    #[arg(long, help_heading = SERVERS, value_name = "SERVER")]
    with: Vec<OsString>,
    /// A shell command that prepares the data from which each run starts. It has the variables and the servers of the copies.
    #[arg(long, help_heading = DATA, value_name = "COMMAND", value_parser = read_command)]
    setup: Option<OsString>,
    /// A shell command that checks the data after each run. If it fails, the program has lost data.
    #[arg(long, help_heading = DATA, value_name = "COMMAND", value_parser = read_command)]
    verify: Option<OsString>,
    /// The number of units in stock at the built-in shop: 10 by default, and 20 with the fault `clock`.
    #[arg(long, help_heading = DATA, value_name = "N")]
    stock: Option<u64>,
    /// Violations of these kinds are no failure, separated by commas. `overlaps` names all kinds of that level.
    #[arg(long, help_heading = DATA, value_name = "KINDS", value_delimiter = ',', value_parser = read_accepted)]
    accept: Vec<Accepted>,
    /// A copy that waits longer for the lock is a violation. Each fault adds its length, and at least the lease.
    #[arg(long, help_heading = DATA, value_name = "TIME", default_value = &*usual_wait().to_string().leak(), default_value_if("plan", IsPresent, None), value_parser = read_time)]
    max_wait: Option<Time>,
    /// The faults, separated by commas: pause, late-write, crash, partition, delay, drop-connection, restart, failover, master-dies,
    /// master-dies-replica-behind, clock, or none. It also takes sigterm (a rolling deploy), no-answer (a call that hangs) and the
    /// cases of `fencepost check`, such as long-outage. In virtual time, fencepost tries a case, a crash, a partition, a dropped
    /// connection and each fault of a server at each kind of message.
    /// Without this option, it tries no fault, then the group everyday, then pause and late-write.
    #[arg(long, help_heading = FAULTS, value_name = "FAULTS", value_parser = read_faults)]
    faults: Option<Faults>,
    /// Tries all faults within these limits, as `fencepost check` takes them: everyday, or pause=4s,clock=1s,long-outage=never.
    #[arg(long, help_heading = FAULTS, value_name = "LIMITS", conflicts_with_all = ["seeds", "faults", "max_wait"])]
    assume: Vec<String>,
    /// Finds the thresholds, which are the smallest faults that break the program, and runs the cases of `fencepost check`.
    #[arg(long, help_heading = FAULTS, conflicts_with_all = ["faults", "limit", "max_wait", "repeat"])]
    margins: bool,
    /// The recorder of the drivers renews single margins and cases.
    #[arg(long, help_heading = FAULTS, hide = true, requires = "margins")]
    only: Vec<String>,
    /// Decides the moments of the faults. In virtual time, also the order of the threads and the program's random numbers.
    #[arg(long, help_heading = FAULTS, default_value = &*usual().seed.to_string().leak(), default_value_if("plan", IsPresent, None))]
    seed: Option<u64>,
    /// Runs many seeds: their number, or those from A to B - 1 as A..B.
    #[arg(long, help_heading = FAULTS, value_name = "N", value_parser = read_seeds, allow_hyphen_values = true, conflicts_with_all = ["seed", "repeat"])]
    seeds: Option<Range<u64>>,
    /// The clock of the copies. `auto` takes virtual time, and real time where that cannot test the program.
    /// --assume, --margins and a case never take real time.
    #[arg(long, help_heading = RUNS, value_enum, ignore_case = true, default_value_t = Clock::Auto)]
    time: Clock,
    /// The date at which the clocks begin in virtual time: 2026-03-01, 2026-03-01T10:30:00Z or now. The default is 2025-01-01.
    #[arg(long, help_heading = RUNS, value_name = "DATE")]
    date: Option<trial::Date>,
    /// A run ends after this time at the latest. Without it, the limit follows the program's start and its lease.
    #[arg(long, help_heading = RUNS, value_name = "TIME", value_parser = read_limit)]
    limit: Option<Time>,
    /// The number of runs at the same time, in a search or with --seeds. The default is the number of cores,
    /// or 1 if the program writes files. `--setup` and `--verify` need a real database for more than 1.
    #[arg(long, help_heading = RUNS, value_name = "N", value_parser = hunt::read_jobs, allow_hyphen_values = true)]
    jobs: Option<NonZeroUsize>,
    /// A plan that fails runs this many times in all. The default is 3, or 2 if the second run is the same as the first.
    /// With --plan or --margins, it is 1.
    #[arg(long, help_heading = RUNS, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000))]
    repeat: Option<u32>,
    /// The format of the result.
    #[arg(long, help_heading = RESULT, value_enum, default_value_t = TrialFormat::Text)]
    format: TrialFormat,
    /// Writes the result to this file instead of standard output.
    #[arg(long, help_heading = RESULT, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Shows the long timeline, the measures of the run, and the same failure as a scenario file.
    #[arg(long, help_heading = RESULT, conflicts_with_all = ["seeds", "margins"])]
    full: bool,
    /// Writes the plan of a failure to this file, for --plan. It has the options and the faults, and no output or data.
    #[arg(long, help_heading = RESULT, value_name = "FILE")]
    save_plan: Option<PathBuf>,
    /// Runs the plan of an earlier failure again. The file is that of --save-plan, or a report of `--format json`. The plan keeps the options,
    /// apart from --with, --worker, --setup, --load and --verify. It has its own faults, so it takes no --faults, --assume, --margins, --seeds or --jobs.
    #[arg(long, help_heading = RESULT, value_name = "FILE", conflicts_with_all = ["search", "faults", "assume", "jobs"])]
    plan: Option<PathBuf>,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum TrialFormat {
    /// A timeline to read.
    Text,
    /// One JSON object, with the keys of `fencepost run --format json`.
    Json,
    /// One page for a browser, with the output of the program.
    Html,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Clock {
    Auto,
    Virtual,
    Real,
}

/// The settings of a trial without options.
fn usual() -> Settings {
    Settings::new(Vec::new())
}

fn usual_wait() -> Time {
    Time(usual().max_wait.unwrap_or_default())
}

/// A list of faults, as one value of an option.
#[derive(Clone, Default)]
struct Faults {
    troubles: Vec<Trouble>,
    /// The cases of `check` that are no trouble.
    cases: Vec<&'static str>,
}

impl Faults {
    /// Turns each case that means the same as a trouble into that trouble.
    fn on(&self, backend: &Backend) -> Self {
        let mut all = self.clone();
        all.cases.retain(|case| {
            let same =
                Trouble::list().iter().find(|it| it.case() == Some(*case) && it.fits(backend));
            all.troubles.extend(same);
            same.is_none()
        });
        all
    }

    fn start_search(&self, arguments: &Arguments) -> bool {
        let can_search = arguments.seeds.is_none() && arguments.time != Clock::Real;
        !self.cases.is_empty() || can_search && self.troubles.iter().any(|it| it.case().is_some())
    }
}

impl fmt::Display for Faults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<&str> = self
            .troubles
            .iter()
            .map(|trouble| trouble.as_str())
            .chain(self.cases.iter().copied())
            .collect();
        let names = if names.is_empty() { vec!["none"] } else { names };
        f.write_str(&names.join(","))
    }
}

/// A time, as an option has it.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Time(Duration);

impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&show(self.0))
    }
}

/// A value of `--accept`.
#[derive(Clone)]
struct Accepted {
    name: &'static str,
    kinds: Vec<ViolationKind>,
}

fn read_accepted(text: &str) -> Result<Accepted, String> {
    let (text, overlaps) = (text.trim(), Level::Overlaps.as_str());
    if same_name(text, [overlaps]).is_some() {
        let all = ViolationKind::BUILT_IN.iter().copied();
        let kinds = all.filter(|kind| Level::of([*kind]) == Level::Overlaps).collect();
        return Ok(Accepted { name: overlaps, kinds });
    }
    let kind = shrink::read_kind(text).map_err(|kinds| format!("{kinds}, or {overlaps}"))?;
    Ok(Accepted { name: kind.as_str(), kinds: vec![kind] })
}

fn read_servers(name: &str) -> Result<Backend, String> {
    serve::read_backend(name)
        .map_err(|why| format!("{why}. A real server needs `--with`, as in `--with postgres`"))
}

/// Whether a bare number is far from all releases of the simulated servers.
fn is_foreign_release(name: &str, backend: &Backend) -> bool {
    let major = name.trim().split('.').next().and_then(|it| it.parse::<u32>().ok());
    major.is_some_and(|major| {
        backend.versions().iter().all(|it| !it.as_str().contains(&format!("-{major}")))
    })
}

fn read_copies() -> clap::builder::RangedI64ValueParser<u16> {
    clap::value_parser!(u16).range(1..=i64::from(Settings::MOST_COPIES))
}

fn read_faults(text: &str) -> Result<Faults, String> {
    let (mut faults, mut cases) = (Faults::default(), trial::case_names());
    if same_name(text.trim(), ["none", "no-fault"]).is_some() {
        return Ok(faults);
    }
    let troubles = || Trouble::list().iter().map(|it| it.as_str());
    cases.retain(|name| troubles().all(|it| it != *name));
    for name in text.split(',') {
        // A case keeps its own name until the servers are known: see `Faults::on`.
        let meant = same_name(name.trim(), troubles().chain(cases.iter().copied()));
        match (name.parse(), meant.filter(|it| cases.contains(it))) {
            (_, Some(case)) => faults.cases.push(case),
            (Ok(trouble), None) => faults.troubles.push(trouble),
            (Err(error), None) => {
                return Err(format!(
                    "{error}; the cases are {}; `none` alone means no fault, and `--assume everyday` tries that group",
                    cases.join(", ")
                ));
            }
        }
    }
    Ok(faults)
}

fn read_seeds(text: &str) -> Result<Range<u64>, String> {
    let seeds = compare::read_seeds(text)?;
    (seeds.end - seeds.start <= MOST_SEEDS)
        .then_some(seeds)
        .ok_or_else(|| format!("accepted are up to {MOST_SEEDS} seeds"))
}

fn read_limit(text: &str) -> Result<Time, String> {
    let limit = read_time(text)?;
    let is_enough = limit.0 >= Duration::from_secs(1);
    is_enough.then_some(limit).ok_or_else(|| "a run needs 1s or more".to_owned())
}

/// An empty command always succeeds. It is mostly a variable of the shell that is not set.
fn read_command(text: &str) -> Result<OsString, &'static str> {
    if text.trim().is_empty() { Err("expected a shell command") } else { Ok(text.into()) }
}

fn read_time(text: &str) -> Result<Time, String> {
    parse_duration(text).map(Time).map_err(|error| match error {
        QuantityError::NoUnit => format!("{error}: write {}s", text.trim()),
        _ => error.to_string(),
    })
}

pub fn main(arguments: &Arguments) -> Result<Ending, Failed> {
    arguments.out.as_deref().map_or(Ok(()), check_writable)?;
    plans::check_files(arguments)?;
    let fencepost = std::env::current_exe().into_diagnostic().wrap_err("cannot find fencepost")?;
    let stop = serve::stop_signal().into_diagnostic().wrap_err("cannot listen for Ctrl-C")?;
    // A server that is broken off while it starts gives an error.
    judge(arguments, &fencepost, &stop).or_else(|error| {
        if trial::is_stopped(&stop) { Ok(Ending::Interrupted) } else { Err(error) }
    })
}

fn judge(arguments: &Arguments, fencepost: &Path, stop: &UnixStream) -> Result<Ending, Failed> {
    let assumed: Assumed =
        arguments.assume.join(",").parse().map_err(|why| miette!("--assume: {why}"))?;
    if assumed.outage.is_some() {
        return Err(miette!(
            "--assume: only `check` takes `outage`, since a program does not say why it stops"
        )
        .into());
    }
    let limits = assumed.limits();
    if [limits.pause, limits.cut, limits.clock, limits.late_write]
        .iter()
        .any(|limit| *limit > Some(LONGEST_LIMIT))
    {
        return Err(
            miette!("--assume: a program takes limits of up to {}", show(LONGEST_LIMIT)).into()
        );
    }
    let saved = arguments.plan.as_deref().map(plans::read).transpose()?;
    let mut first = settings(arguments, saved.as_ref())?;
    first.picks_release = saved.is_none() && first.deployment.version.is_none();
    let trials = Trials::open(first.clone(), fencepost).into_diagnostic()?;
    let ending = report(arguments, &first, &trials, saved.as_ref(), &assumed, stop);
    let (Err(_), Some(release)) = (&ending, trials.needed_release()) else { return ending };
    drop(trials);
    _ = writeln!(
        io::stderr(),
        "the servers lack a command of the program; starting again with `--release {release}`"
    );
    // The command of a replay and a saved plan then name this release too.
    let arguments = &Arguments { release: Some(release.to_owned()), ..arguments.clone() };
    let mut second = settings(arguments, None)?;
    second.picks_release = true;
    let trials = Trials::open(second.clone(), fencepost).into_diagnostic()?;
    report(arguments, &second, &trials, None, &assumed, stop)
}

/// Runs the program, and writes the result.
fn report(
    arguments: &Arguments,
    settings: &Settings,
    trials: &Trials,
    saved: Option<&SavedPlan>,
    assumed: &Assumed,
    stop: &UnixStream,
) -> Result<Ending, Failed> {
    check_jobs(arguments, trials)?;
    let scope = match arguments.faults.as_ref().map(|it| it.on(&settings.backend)) {
        _ if !arguments.assume.is_empty() || arguments.margins => Some(Scope::All),
        None => (arguments.seeds.is_none() && saved.is_none()).then_some(Scope::Plain),
        Some(faults) => faults.start_search(arguments).then_some(Scope::Cases(faults.cases)),
    };
    let mut first = run(trials, stop, "run 1", |workers| match saved {
        Some(saved) => workers.saved(saved),
        // Only the holds show a wait that is longer than the user allows.
        None if arguments.seeds.is_some()
            || arguments.margins
            || scope.is_none() && settings.max_wait != usual().max_wait =>
        {
            workers.first(scope.is_some())
        }
        None => workers.first_before_rounds(scope.is_some()),
    })?;
    if let Some((message, help)) = trial::complaint(&first) {
        first.misspelt.iter().for_each(|line| eprintln!("{line}"));
        return Err(miette!(help = help, "{message}").into());
    }
    // Only the first run shows whether `--setup` uses a server of `--with`.
    check_jobs(arguments, trials)?;
    let search =
        Search { arguments, settings, trials, stop, shares_files: first.has_written_files() };
    if let Some(seeds) = &arguments.seeds {
        return Ok(search.hunt(&first, seeds)?);
    }
    if arguments.margins {
        return Ok(search.margins(&first, assumed, &arguments.only)?);
    }
    if let Some(scope) = scope.filter(|_| !trial::is_stopped(stop)) {
        first = search.verdict(&first, &scope, assumed)?;
    } else if saved.is_none() {
        first = search.after_named(&first)?;
    }
    search.explain(&mut first)?;
    let is_text = arguments.format == TrialFormat::Text && arguments.out.is_none();
    let replay = replay(
        arguments,
        &first,
        settings.seed,
        arguments.faults.as_ref(),
        if first.has_restocked() { first.scenario.shop.stock } else { settings.stock },
    );
    if is_text {
        let colour = output::wants_colour(&io::stdout());
        output::to_stdout(|out| write_text(out, &first, &replay, arguments.full, colour))?;
    }
    let repeats = repeat(arguments, trials, &mut first, stop)?;
    let has_failed = repeats.failed > 0;
    let is_shown = arguments.full || arguments.format != TrialFormat::Text;
    let simulated = if has_failed && is_shown { first.simulated(stop) } else { None };
    let closing = |out: &mut output::Out<'_>| -> io::Result<()> {
        let second_run = trial::replayed(&first);
        if let Some((name, line)) =
            second_run.as_ref().filter(|it| arguments.full || it.0 == "differs")
        {
            writeln!(out, "{name:<10}{line}")?;
        }
        if repeats.runs > 1 && (second_run.is_none() || repeats.runs > 2) {
            writeln!(
                out,
                "repeats   the same plan failed in {} of {} runs",
                repeats.failed, repeats.runs
            )?;
        }
        if let Some(scenario) = &simulated {
            writeln!(
                out,
                "\nThe simulator shows the same failure. Save this as a file for `fencepost run`:\n"
            )?;
            writeln!(out, "{}", scenario.to_toml().trim_end())?;
        }
        Ok(())
    };
    let write = |out: &mut output::Out<'_>| match arguments.format {
        TrialFormat::Text => {
            if !is_text {
                write_text(out, &first, &replay, arguments.full, false)?;
            }
            closing(out)
        }
        TrialFormat::Json => trial::json(&first, repeats, simulated.as_ref(), out),
        TrialFormat::Html => {
            let page = trial::page(&first, repeats, simulated.as_ref(), Some(&replay));
            out.write_all(page.as_bytes())
        }
    };
    match &arguments.out {
        Some(path) => output::to_file(path, write)?,
        None => output::to_stdout(write)?,
    }
    plans::save(arguments, SavedPlan::of_failure(&first).as_ref())?;
    Ok(match has_failed {
        _ if trial::is_stopped(stop) => Ending::Interrupted,
        true => Ending::NotAsExpected,
        false if first.is_conclusive() => Ending::AsExpected,
        false => Ending::NotJudged,
    })
}

/// The options of the command line take the place of those of a saved plan.
fn settings(arguments: &Arguments, saved: Option<&SavedPlan>) -> Result<Settings, Report> {
    let mut settings = match saved {
        Some(saved) => {
            saved.settings(arguments.command.clone()).map_err(|why| miette!("--plan: {why}"))?
        }
        None => {
            let mut usual = Settings::new(arguments.command.clone());
            usual.limit_follows_lease = true;
            usual
        }
    };
    settings.copies = arguments.copies.unwrap_or(settings.copies);
    if let Some(on) = arguments.on.as_ref().filter(|it| it.as_str() != settings.backend.as_str()) {
        settings.backend = on.clone();
    }
    if let Some(name) = &arguments.release {
        if !arguments.with.is_empty() && is_foreign_release(name, &settings.backend) {
            return Err(miette!(
                "--release: the simulated servers have no release {name}. A path picks that of a real server: `--with /usr/lib/postgresql/15/bin/postgres`"
            ));
        }
        settings.deployment.version = Some(super::serve::read_release(name, &settings.backend)?);
    }
    if !arguments.set.is_empty() {
        settings.set_up_servers(&arguments.set).map_err(|why| miette!("--set: {why}"))?;
    }
    let faults = arguments.faults.as_ref().map(|it| it.on(&settings.backend));
    if let Some(faults) = &faults {
        settings.troubles.clone_from(&faults.troubles);
    }
    settings.stock =
        arguments.stock.or(saved.map(|_| settings.stock)).unwrap_or(settings.usual_stock());
    settings.seed = arguments
        .seeds
        .as_ref()
        .map(|seeds| seeds.start)
        .or(arguments.seed)
        .unwrap_or(settings.seed);
    settings.time = match arguments.time {
        // A case never reaches the user's own servers unasked.
        Clock::Auto if arguments.faults.as_ref().is_some_and(|it| !it.cases.is_empty()) => {
            Some(trial::Time::Virtual)
        }
        Clock::Auto => None,
        Clock::Virtual => Some(trial::Time::Virtual),
        Clock::Real => Some(trial::Time::Real),
    };
    settings.limit = arguments.limit.map_or(settings.limit, |limit| limit.0);
    settings.limit_follows_lease &= arguments.limit.is_none();
    settings.max_wait = arguments.max_wait.map(|it| it.0).or(settings.max_wait);
    (settings.setup, settings.verify) = (arguments.setup.clone(), arguments.verify.clone());
    settings.load.clone_from(&arguments.load);
    settings.workers.clone_from(&arguments.worker);
    settings.date = arguments.date.or(settings.date);
    arguments
        .with
        .iter()
        .try_for_each(|it| settings.add_servers(it))
        .map_err(|why| miette!("--with: {why}"))?;
    if settings.with.is_some() && (arguments.release.is_some() || !arguments.set.is_empty()) {
        return Err(miette!(
            "`--release` and `--set` are for the simulated servers, and cannot be used with a Redis of `--with`"
        ));
    }
    settings.accept.extend(arguments.accept.iter().flat_map(|one| one.kinds.clone()));
    if arguments.format == TrialFormat::Html && (arguments.margins || arguments.seeds.is_some()) {
        return Err(miette!(
            "a page shows one run: `--seeds` and `--margins` accept the formats text and json"
        ));
    }
    let case = faults.as_ref().and_then(|it| it.cases.first());
    if let Some(case) = case.filter(|_| arguments.seeds.is_some()) {
        return Err(miette!(
            "the case `{case}` is tried at all moments of one seed: use `--seed`, and not `--seeds`"
        ));
    }
    if arguments.jobs.is_some()
        && faults.as_ref().is_some_and(|it| !it.start_search(arguments))
        && arguments.seeds.is_none()
    {
        return Err(miette!(
            "the runs of these faults follow one another: `--jobs` needs `--seeds`, `--assume`, `--margins` or a case"
        ));
    }
    let has_limits = !arguments.assume.is_empty();
    settings.has_limits |= has_limits;
    let searches = [
        (arguments.margins, "`--margins`"),
        (has_limits, "`--assume`"),
        (case.is_some(), "a case in `--faults`"),
    ];
    if let Some((_, search)) = searches.into_iter().find(|it| it.0) {
        if arguments.time == Clock::Real {
            return Err(TrialError::NeedsVirtualTime(search)).into_diagnostic();
        }
        // A run in real time could not answer, and would reach the user's own servers.
        settings.time = Some(trial::Time::Virtual);
    }
    if arguments.margins || has_limits {
        settings.troubles.clear();
    }
    saved.map_or(Ok(()), |it| it.check(&settings)).map_err(|why| miette!("--plan: {why}"))?;
    Ok(settings)
}

fn check_jobs(arguments: &Arguments, trials: &Trials) -> Result<(), Report> {
    if trials.shares_data() && arguments.jobs > Some(NonZeroUsize::MIN) {
        return Err(miette!(
            "runs with `--setup` or `--verify` may share their data, unless `--with` gives each a database: accepted is `--jobs 1`"
        ));
    }
    Ok(())
}

/// Runs a plan that has failed again.
fn repeat(
    arguments: &Arguments,
    trials: &Trials,
    first: &mut Trial,
    stop: &UnixStream,
) -> Result<Repeats, Report> {
    let mut repeats = Repeats { runs: 1, failed: u32::from(first.has_failed()) };
    let most = arguments.repeat.unwrap_or(if arguments.plan.is_some() { 1 } else { REPEATS });
    while first.has_failed() && !trial::is_stopped(stop) && repeats.runs < most {
        let again = run(trials, stop, &format!("run {}", repeats.runs + 1), |it| it.again(first))?;
        if again.end == End::Interrupted {
            break;
        }
        repeats.runs += 1;
        repeats.failed += u32::from(again.has_failed());
        if first.compare_with(&again) && arguments.repeat.is_none() {
            break;
        }
    }
    Ok(repeats)
}

fn write_text(
    out: &mut output::Out<'_>,
    trial: &Trial,
    replay: &str,
    is_full: bool,
    colour: bool,
) -> io::Result<()> {
    out.write_all(trial::text(trial, replay, is_full, colour, output::width()).as_bytes())
}

/// Runs the program once. A terminal shows meanwhile what the run waits for.
fn run(
    trials: &Trials,
    stop: &UnixStream,
    name: &str,
    work: impl FnOnce(&Workers<'_>) -> Result<Trial, TrialError>,
) -> Result<Trial, Report> {
    let line = spinner(name)?;
    let on_progress = &|status: &str| line.set_message(status.to_owned());
    let trial = with_reports(&line, || {
        work(&Workers {
            trials,
            jobs: NonZeroUsize::MIN,
            stop,
            on_progress,
            on_failure: &|text| announce(&line, text),
        })
    });
    line.finish_and_clear();
    trial.into_diagnostic()
}

/// Fails if the result could not be written to this file. A trial takes too long to learn that afterwards.
fn check_writable(path: &Path) -> Result<(), Report> {
    let target = fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
    let checked = match fs::metadata(&target) {
        Ok(metadata) if metadata.is_dir() => Err(io::ErrorKind::IsADirectory.into()),
        // To open a pipe would end it for its reader.
        Ok(metadata) if !metadata.is_file() || output::descriptor(path).is_some() => Ok(()),
        _ => {
            let mut beside = target.into_os_string();
            beside.push(format!(".{}{}", std::process::id(), output::PART));
            fs::File::create(&beside).and_then(|_| fs::remove_file(&beside))
        }
    };
    checked.into_diagnostic().wrap_err_with(|| format!("cannot write {}", path.display()))
}

/// The command that runs a seed with these faults again.
fn replay(
    arguments: &Arguments,
    trial: &Trial,
    seed: u64,
    faults: Option<&Faults>,
    stock: u64,
) -> String {
    // The result of a hunt is not to be written over.
    let is_single = arguments.seeds.is_none();
    let time = arguments.time.to_possible_value().filter(|_| arguments.time != Clock::Auto);
    let text = |value: &OsString| trial.hidden_words(std::slice::from_ref(value)).concat();
    let accept: Vec<&str> = arguments.accept.iter().map(|one| one.name).collect();
    let format = arguments
        .format
        .to_possible_value()
        .filter(|_| is_single && arguments.format != TrialFormat::Text);
    let options = [
        ("--plan", arguments.plan.as_ref().map(|path| path.to_string_lossy().into_owned())),
        ("--copies", arguments.copies.map(|it| it.to_string())),
        ("--on", arguments.on.as_ref().map(|it| it.as_str().to_owned())),
        ("--release", arguments.release.clone()),
        ("--faults", faults.map(Faults::to_string)),
        ("--assume", (!arguments.assume.is_empty()).then(|| arguments.assume.join(","))),
        (
            "--stock",
            (arguments.load.is_none() && arguments.plan.is_none() || arguments.stock.is_some())
                .then(|| stock.to_string()),
        ),
        ("--seed", arguments.seed.map(|_| seed.to_string())),
        ("--time", time.map(|time| time.get_name().to_owned())),
        ("--date", arguments.date.map(|date| date.to_string())),
        ("--limit", arguments.limit.map(|limit| limit.to_string())),
        (
            "--max-wait",
            arguments
                .max_wait
                .filter(|it| *it != usual_wait() || arguments.plan.is_some())
                .map(|it| it.to_string()),
        ),
        ("--accept", (!accept.is_empty()).then(|| accept.join(","))),
        ("--setup", arguments.setup.as_ref().map(text)),
        ("--verify", arguments.verify.as_ref().map(text)),
        ("--repeat", arguments.repeat.map(|runs| runs.to_string())),
        ("--load", arguments.load.as_ref().map(text)),
        ("--format", format.map(|format| format.get_name().to_owned())),
        (
            "--out",
            arguments
                .out
                .as_ref()
                .filter(|_| is_single)
                .map(|path| path.to_string_lossy().into_owned()),
        ),
    ];
    let mut words = vec!["fencepost".to_owned(), "try".to_owned()];
    words.extend(
        options.into_iter().filter_map(|(name, value)| Some([name.to_owned(), value?])).flatten(),
    );
    words.extend(arguments.set.iter().flat_map(|key| ["--set".to_owned(), key.clone()]));
    words.extend(arguments.with.iter().flat_map(|it| ["--with".to_owned(), text(it)]));
    words.extend(arguments.worker.iter().flat_map(|it| ["--worker".to_owned(), text(it)]));
    words.push("--".to_owned());
    words.extend(trial.hidden_words(&arguments.command));
    let line = shlex::try_join(words.iter().map(String::as_str));
    line.unwrap_or_else(|_| words.join(" "))
}
