//! The options of `fencepost try`, and the readers of their values.

use std::ffi::OsString;
use std::fmt;
use std::num::NonZeroUsize;
use std::ops::Range;
use std::path::PathBuf;
use std::time::Duration;

use clap::ValueEnum;
use clap::builder::ArgPredicate::IsPresent;
use fencepost_faults::show;
use fencepost_faults::toml::{QuantityError, parse_duration, same_name};
use fencepost_scenario::scenario::Backend;
use fencepost_try_runner::{self as trial, Named, Settings};
use fencepost_world::judge::{Level, ViolationKind};

use crate::cli::{compare, hunt, serve, shrink};

/// A run takes a second or more, so a hunt with more seeds takes days.
const MOST_SEEDS: u64 = 100_000;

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
    pub(super) command: Vec<OsString>,
    /// The number of copies that run at the same time.
    #[arg(long, help_heading = PROGRAM, value_name = "N", default_value = &*usual().copies.to_string().leak(), default_value_if("plan", IsPresent, None), value_parser = read_copies())]
    pub(super) copies: Option<u16>,
    /// A shell command for a further kind of process, such as a queue worker. It has as many copies as the program, and gets
    /// faults too. The option can be repeated.
    #[arg(long, help_heading = PROGRAM, value_name = "COMMAND", value_parser = read_command)]
    pub(super) worker: Vec<OsString>,
    /// A shell command that sends requests to the copies, once each listens on PORT or on a fixed port. FENCEPOST_URLS has their addresses.
    #[arg(long, help_heading = PROGRAM, value_name = "COMMAND", value_parser = read_command)]
    pub(super) load: Option<OsString>,
    #[arg(long, help_heading = SERVERS, value_name = "SERVERS", default_value = usual().backend.as_str(), default_value_if("plan", IsPresent, None), value_parser = read_servers, help = format!("The servers: {}", serve::backends()))]
    pub(super) on: Option<Backend>,
    /// The release that the simulated servers run, such as redis-8.4, valkey-9 or zookeeper-3.9. The default for Redis is
    /// redis-7.0, or a later release if the program sends a command that needs it.
    #[arg(long, help_heading = SERVERS, value_name = "VERSION")]
    pub(super) release: Option<String>,
    /// Sets up the simulated servers with a key of a scenario file: backend.persistence=aof-always.
    #[arg(long, help_heading = SERVERS, value_name = "backend.KEY=VALUE")]
    pub(super) set: Vec<String>,
    /// Runs a real server from your installation: postgres, mariadb, mysql, etcd, consul, or any other as NAME:PORT=COMMAND.
    /// redis-server takes the place of the simulated Redis. postgres:5435 sets the port. The option can be repeated.
    #[arg(long, help_heading = SERVERS, value_name = "SERVER")]
    pub(super) with: Vec<OsString>,
    /// A shell command that prepares the data from which each run starts. It has the variables and the servers of the copies.
    #[arg(long, help_heading = DATA, value_name = "COMMAND", value_parser = read_command)]
    pub(super) setup: Option<OsString>,
    /// A shell command that checks the data after each run. If it fails, the program has lost data.
    #[arg(long, help_heading = DATA, value_name = "COMMAND", value_parser = read_command)]
    pub(super) verify: Option<OsString>,
    /// The number of units in stock at the built-in shop: 10 by default, and 20 with the fault `clock`.
    #[arg(long, help_heading = DATA, value_name = "N")]
    pub(super) stock: Option<u64>,
    /// Violations of these kinds are no failure, separated by commas. `overlaps` names all kinds of that level.
    #[arg(long, help_heading = DATA, value_name = "KINDS", value_delimiter = ',', value_parser = read_accepted)]
    pub(super) accept: Vec<Accepted>,
    /// A copy that waits longer for the lock is a violation. Each fault adds its length, and at least the lease.
    #[arg(long, help_heading = DATA, value_name = "TIME", default_value = &*usual_wait().to_string().leak(), default_value_if("plan", IsPresent, None), value_parser = read_time)]
    pub(super) max_wait: Option<Time>,
    /// The faults, separated by commas: pause, late-write, crash, partition, delay, drop-connection, restart, failover, master-dies,
    /// master-dies-replica-behind, clock, or none. It also takes sigterm (a rolling deploy), no-answer (a call that hangs) and the
    /// cases of `fencepost check`, such as long-outage. In virtual time, fencepost tries a case, a crash, a partition, a dropped
    /// connection and each fault of a server at each kind of message.
    /// Without this option, it tries no fault, then the group everyday, then pause and late-write, then restart, failover and master-dies, then no-answer.
    #[arg(long, help_heading = FAULTS, value_name = "FAULTS", value_parser = read_faults)]
    pub(super) faults: Option<Faults>,
    /// Tries all faults within these limits, as `fencepost check` takes them: everyday, or pause=4s,clock=1s,long-outage=never.
    #[arg(long, help_heading = FAULTS, value_name = "LIMITS", conflicts_with_all = ["seeds", "faults", "max_wait"])]
    pub(super) assume: Vec<String>,
    /// Finds the thresholds, which are the smallest faults that break the program, and runs the cases of `fencepost check`.
    #[arg(long, help_heading = FAULTS, conflicts_with_all = ["faults", "limit", "max_wait", "repeat"])]
    pub(super) margins: bool,
    /// The recorder of the drivers renews single margins and cases.
    #[arg(long, help_heading = FAULTS, hide = true, requires = "margins")]
    pub(super) only: Vec<String>,
    /// Decides the moments of the faults. In virtual time, also the order of the threads and the program's random numbers.
    #[arg(long, help_heading = FAULTS, default_value = &*usual().seed.to_string().leak(), default_value_if("plan", IsPresent, None))]
    pub(super) seed: Option<u64>,
    /// Runs many seeds: their number, or those from A to B - 1 as A..B.
    #[arg(long, help_heading = FAULTS, value_name = "N", value_parser = read_seeds, allow_hyphen_values = true, conflicts_with_all = ["seed", "repeat"])]
    pub(super) seeds: Option<Range<u64>>,
    /// The clock of the copies. `auto` takes virtual time, and real time where that cannot test the program.
    /// --assume, --margins and a case never take real time. Only `real` lets the run reach your own servers.
    #[arg(long, help_heading = RUNS, value_enum, ignore_case = true, default_value_t = Clock::Auto)]
    pub(super) time: Clock,
    /// The date at which the clocks begin in virtual time: 2026-03-01, 2026-03-01T10:30:00Z or now. The default is 2025-01-01.
    #[arg(long, help_heading = RUNS, value_name = "DATE")]
    pub(super) date: Option<trial::Date>,
    /// A run ends after this time at the latest. Without it, the limit follows the program's start and its lease.
    #[arg(long, help_heading = RUNS, value_name = "TIME", value_parser = read_limit)]
    pub(super) limit: Option<Time>,
    /// The number of runs at the same time, in a search or with --seeds. The default is the number of cores,
    /// or 1 if the program writes files. `--setup` and `--verify` need a real database for more than 1.
    #[arg(long, help_heading = RUNS, value_name = "N", value_parser = hunt::read_jobs, allow_hyphen_values = true)]
    pub(super) jobs: Option<NonZeroUsize>,
    /// A plan that fails runs this many times in all. The default is 3, or 2 if the second run is the same as the first.
    /// With --plan or --margins, it is 1.
    #[arg(long, help_heading = RUNS, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000))]
    pub(super) repeat: Option<u32>,
    /// The format of the result.
    #[arg(long, help_heading = RESULT, value_enum, default_value_t = TrialFormat::Text)]
    pub(super) format: TrialFormat,
    /// Writes the result to this file instead of standard output.
    #[arg(long, help_heading = RESULT, value_name = "FILE")]
    pub(super) out: Option<PathBuf>,
    /// Shows the long timeline, the measures of the run, and the same failure as a scenario file.
    #[arg(long, help_heading = RESULT, conflicts_with_all = ["seeds", "margins"])]
    pub(super) full: bool,
    /// Writes the plan of a failure to this file, for --plan. It has the options and the faults, and no output or data.
    #[arg(long, help_heading = RESULT, value_name = "FILE")]
    pub(super) save_plan: Option<PathBuf>,
    /// Runs the plan of an earlier failure again. The file is that of --save-plan, or a report of `--format json`. The plan keeps the options,
    /// apart from --with, --worker, --setup, --load and --verify. It has its own faults, so it takes no --faults, --assume, --margins, --seeds or --jobs.
    #[arg(long, help_heading = RESULT, value_name = "FILE", conflicts_with_all = ["search", "faults", "assume", "jobs"])]
    pub(super) plan: Option<PathBuf>,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum TrialFormat {
    /// A timeline to read.
    Text,
    /// One JSON object, with the keys of `fencepost run --format json`.
    Json,
    /// One page for a browser, with the output of the program.
    Html,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum Clock {
    Auto,
    Virtual,
    Real,
}

/// The settings of a trial without options.
pub(super) fn usual() -> Settings {
    Settings::new(Vec::new())
}

pub(super) fn usual_wait() -> Time {
    Time(usual().max_wait.unwrap_or_default())
}

/// A list of faults, as one value of an option.
#[derive(Clone, Default)]
pub(super) struct Faults {
    pub(super) troubles: Vec<Named>,
    /// The cases of `check` that are no trouble.
    pub(super) cases: Vec<&'static str>,
}

impl Faults {
    /// Turns each case that means the same as a trouble into that trouble.
    pub(super) fn on(&self, backend: &Backend) -> Self {
        let mut all = self.clone();
        all.cases.retain(|case| {
            let same = Named::list()
                .iter()
                .find(|it| it.case() == Some(*case) && trial::can_have(backend, **it));
            all.troubles.extend(same);
            same.is_none()
        });
        all
    }

    pub(super) fn start_search(&self, arguments: &Arguments) -> bool {
        let can_search = arguments.seeds.is_none() && arguments.time != Clock::Real;
        !self.cases.is_empty() || can_search && self.troubles.iter().any(|it| it.case().is_some())
    }
}

impl fmt::Display for Faults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<&str> = self
            .troubles
            .iter()
            .map(|trouble| trouble.name())
            .chain(self.cases.iter().copied())
            .collect();
        let names = if names.is_empty() { vec!["none"] } else { names };
        f.write_str(&names.join(","))
    }
}

/// A time, as an option has it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Time(pub(super) Duration);

impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&show(self.0))
    }
}

/// A value of `--accept`.
#[derive(Clone)]
pub(super) struct Accepted {
    pub(super) name: &'static str,
    pub(super) kinds: Vec<ViolationKind>,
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

fn read_copies() -> clap::builder::RangedI64ValueParser<u16> {
    clap::value_parser!(u16).range(1..=i64::from(Settings::MOST_COPIES))
}

fn read_faults(text: &str) -> Result<Faults, String> {
    let (mut faults, mut cases) = (Faults::default(), trial::case_names());
    if same_name(text.trim(), ["none", "no-fault"]).is_some() {
        return Ok(faults);
    }
    let troubles = || Named::list().iter().map(|it| it.name());
    cases.retain(|name| troubles().all(|it| it != *name));
    for name in text.split(',') {
        // A case keeps its own name until the servers are known: see `Faults::on`.
        let meant = same_name(name.trim(), troubles().chain(cases.iter().copied()));
        let trouble = same_name(name.trim(), troubles());
        let trouble = Named::list().iter().find(|it| Some(it.name()) == trouble);
        match (trouble, meant.filter(|it| cases.contains(it))) {
            (_, Some(case)) => faults.cases.push(case),
            (Some(trouble), None) => faults.troubles.push(*trouble),
            (None, None) => {
                return Err(format!(
                    "`{name}` is no fault for a program (accepted are {}); the cases are {}; `none` alone means no fault, and `--assume everyday` tries that group",
                    Vec::from_iter(troubles()).join(", "),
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn faults_are_read_as_people_type_them() {
        let read = |text| read_faults(text).map(|it| it.troubles);
        for fault in Named::list() {
            assert_eq!(read(fault.name()), Ok(vec![*fault]));
        }
        assert_eq!(read("Network_Cut, clock-jump"), Ok(vec![Named::Partition, Named::Clock]));
        let error = read("slow-disc").unwrap_err();
        assert!(error.contains("slow-disc") && error.contains("drop-connection"), "{error}");
    }
}
