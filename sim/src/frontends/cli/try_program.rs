//! `fencepost try`.

use std::ffi::OsString;
use std::fmt;
use std::io::{self, Write as _};
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::time::Duration;

use clap::ValueEnum;
use fencepost::judge::{Level, ViolationKind};
use fencepost::scenario::Backend;
use fencepost::trial::{self, End, Repeats, Settings, Trial, Trials, Trouble};
use fencepost_faults::show;
use fencepost_faults::toml::{parse_duration, same_name};
use miette::{IntoDiagnostic as _, Report, WrapErr as _, miette};

use super::{Ending, Failed, output, serve, shrink};

#[derive(clap::Args)]
pub struct Arguments {
    /// The program and its arguments, after `--`.
    #[arg(last = true, required = true, value_name = "PROGRAM")]
    command: Vec<OsString>,
    /// The number of copies that run at the same time.
    #[arg(long, value_name = "N", default_value_t = usual().copies, value_parser = read_copies())]
    copies: u16,
    /// The servers: redis, sentinel, cluster, independent or zookeeper.
    #[arg(long, value_name = "SERVERS", default_value = usual().backend.as_str(), value_parser = serve::read_backend)]
    on: Backend,
    /// The release that the simulated servers run, such as redis-8.4, valkey-9 or zookeeper-3.9.
    #[arg(long, value_name = "VERSION", conflicts_with = "with")]
    release: Option<String>,
    /// The faults, separated by commas: pause, crash, partition, delay, drop-connection, restart, failover, or none. Each begins while a
    /// copy has the lock.
    #[arg(long, value_name = "FAULTS", default_value_t = Troubles(usual().troubles), value_parser = read_troubles)]
    faults: Troubles,
    /// The number of pieces in the shop.
    #[arg(long, value_name = "N", default_value_t = usual().stock)]
    stock: u64,
    /// Decides which grant the first fault hits.
    #[arg(long, default_value_t = usual().seed)]
    seed: u64,
    /// A run ends after this time at the latest.
    #[arg(long, value_name = "TIME", default_value_t = Time(usual().limit), value_parser = read_time)]
    limit: Time,
    /// A copy that waits longer for the lock is a violation. The lease is added for each fault.
    #[arg(long, value_name = "TIME", default_value_t = usual_wait(), value_parser = read_time)]
    max_wait: Time,
    /// Violations of these kinds are no failure, separated by commas. `overlaps` names all kinds of that level.
    #[arg(long, value_name = "KINDS", value_delimiter = ',', value_parser = read_accepted)]
    accept: Vec<Accepted>,
    /// A plan that fails runs this many times in all.
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    repeat: u32,
    /// Runs your own Redis or Valkey server in place of the simulated one, for commands that the model does not have: redis-server.
    #[arg(long, value_name = "SERVER")]
    with: Option<OsString>,
    /// The format of the result.
    #[arg(long, value_enum, default_value_t = TrialFormat::Text)]
    format: TrialFormat,
    /// Writes the result to this file instead of standard output.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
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

/// The settings of a trial without options.
fn usual() -> Settings {
    Settings::new(Vec::new())
}

fn usual_wait() -> Time {
    Time(usual().max_wait.unwrap_or_default())
}

/// A list of faults, as one value of an option.
#[derive(Clone)]
struct Troubles(Vec<Trouble>);

impl fmt::Display for Troubles {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<&str> = self.0.iter().map(|trouble| trouble.as_str()).collect();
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

fn read_copies() -> clap::builder::RangedI64ValueParser<u16> {
    clap::value_parser!(u16).range(1..=i64::from(Settings::MOST_COPIES))
}

fn read_troubles(text: &str) -> Result<Troubles, String> {
    if text.trim() == "none" {
        return Ok(Troubles(Vec::new()));
    }
    let troubles: Result<_, _> = text.split(',').map(str::parse).collect();
    troubles.map(Troubles).map_err(|error| format!("{error}"))
}

fn read_time(text: &str) -> Result<Time, String> {
    parse_duration(text).map(Time).map_err(|error| error.to_string())
}

pub fn main(arguments: &Arguments) -> Result<Ending, Failed> {
    let fencepost = std::env::current_exe().into_diagnostic().wrap_err("cannot find fencepost")?;
    let stop =
        serve::listen_for_the_end().into_diagnostic().wrap_err("cannot listen for Ctrl-C")?;
    let trials = Trials::open(settings(arguments)?, &fencepost).into_diagnostic()?;
    let first = trials.run(&stop).into_diagnostic()?;
    for line in &first.misspelt {
        eprintln!("{line}");
    }
    if let Some(complaint) = complaint(&first) {
        return Err(complaint.into());
    }
    let is_text = arguments.format == TrialFormat::Text && arguments.out.is_none();
    let replay = replay(arguments);
    if is_text {
        output::to_stdout(|out| write_text(out, &first, &replay))?;
    }
    let repeats = repeat(arguments, &trials, &first, &stop)?;
    let has_failed = repeats.failed > 0;
    let simulated = if has_failed { first.simulated(&stop) } else { None };
    let closing = |out: &mut output::Out<'_>| -> io::Result<()> {
        if repeats.runs > 1 {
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
                write_text(out, &first, &replay)?;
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
    Ok(match has_failed {
        _ if trial::is_stopped(&stop) => Ending::Interrupted,
        true => Ending::NotAsExpected,
        false if first.is_conclusive() => Ending::AsExpected,
        false => Ending::NotJudged,
    })
}

fn settings(arguments: &Arguments) -> Result<Settings, Report> {
    let mut settings = Settings::new(arguments.command.clone());
    settings.copies = arguments.copies;
    settings.backend = arguments.on.clone();
    if let Some(name) = &arguments.release {
        settings.deployment.version = Some(super::serve::read_release(name, &arguments.on)?);
    }
    settings.troubles = arguments.faults.0.clone();
    (settings.stock, settings.seed) = (arguments.stock, arguments.seed);
    (settings.limit, settings.max_wait) = (arguments.limit.0, Some(arguments.max_wait.0));
    settings.with = arguments.with.clone();
    settings.accept = arguments.accept.iter().flat_map(|one| one.kinds.clone()).collect();
    Ok(settings)
}

/// Runs a plan that has failed again.
fn repeat(
    arguments: &Arguments,
    trials: &Trials,
    first: &Trial,
    stop: &UnixStream,
) -> Result<Repeats, Report> {
    let mut repeats = Repeats { runs: 1, failed: u32::from(first.has_failed()) };
    while first.has_failed() && first.end != End::Interrupted && repeats.runs < arguments.repeat {
        let again = trials.run(stop).into_diagnostic()?;
        if again.end == End::Interrupted {
            break;
        }
        repeats.runs += 1;
        repeats.failed += u32::from(again.has_failed());
    }
    Ok(repeats)
}

fn write_text(out: &mut output::Out<'_>, trial: &Trial, replay: &str) -> io::Result<()> {
    let colour = output::wants_colour(&io::stdout());
    output::page(out, &trial.scenario, &trial.outcome, colour, Some(replay))?;
    out.write_all(trial::closing(trial).as_bytes())
}

/// Explains why a run says nothing about the lock: no copy has ever had it.
fn complaint(trial: &Trial) -> Option<Report> {
    if trial.outcome.verdict.waits.grants > 0 || trial.end == End::Interrupted {
        return None;
    }
    let failed = trial.copies.iter().find(|copy| copy.failed);
    let copy = failed.or_else(|| trial.copies.first())?;
    let message = match (&copy.ended, failed) {
        (Some(status), Some(copy)) => {
            format!("{} ended with {status} before a copy had the lock", copy.name)
        }
        _ => "no copy printed `fencepost: acquired`, so there is nothing to judge".to_owned(),
    };
    let lines = copy.last_lines();
    let help = match lines.is_empty() {
        true => format!("{} printed nothing", copy.name),
        false => format!("{} printed:\n{}", copy.name, lines.join("\n")),
    };
    Some(miette!(help = help, "{message}"))
}

/// The command that runs the same plan again.
fn replay(arguments: &Arguments) -> String {
    let mut words = vec!["fencepost".to_owned(), "try".to_owned()];
    let (limit, max_wait) = (arguments.limit, arguments.max_wait);
    let limit = (limit != Time(usual().limit)).then(|| ("--limit", limit.to_string()));
    let max_wait = (max_wait != usual_wait()).then(|| ("--max-wait", max_wait.to_string()));
    let accept: Vec<&str> = arguments.accept.iter().map(|one| one.name).collect();
    let accept = (!accept.is_empty()).then(|| ("--accept", accept.join(",")));
    let with = arguments.with.as_ref();
    let with = with.map(|with| ("--with", with.to_string_lossy().into_owned()));
    let options = [
        ("--copies", arguments.copies.to_string()),
        ("--on", arguments.on.as_str().to_owned()),
        ("--faults", arguments.faults.to_string()),
        ("--stock", arguments.stock.to_string()),
        ("--seed", arguments.seed.to_string()),
    ];
    let options = options.into_iter().chain(limit).chain(max_wait).chain(accept).chain(with);
    words.extend(options.flat_map(|(name, value)| [name.to_owned(), value]));
    words.push("--".to_owned());
    words.extend(arguments.command.iter().map(|word| word.to_string_lossy().into_owned()));
    let line = shlex::try_join(words.iter().map(String::as_str));
    line.unwrap_or_else(|_| words.join(" "))
}
