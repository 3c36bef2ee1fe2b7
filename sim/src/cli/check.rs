//! `fencepost check`.

mod about;

use std::io::{self, Write as _};
use std::num::NonZeroUsize;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::ValueEnum;
use fencepost_core::lean::Order as _;
use fencepost_faults::toml::same_name;
use fencepost_scenario::shell;
use fencepost_timeline::paint::printable;
use miette::{Report, miette};

use self::about::{about, list};
use super::{Ending, Failed, compare, hunt, output, progress, source};
use fencepost_check::{
    self as check, Assumed, Check, CheckError, CheckReport, Choice, GroupReport, NoQuestion,
    Question, TextOptions, Trouble, UnknownLock, known_locks,
};
use fencepost_report::html::page_with_fix;
use fencepost_scenario::scenario::Scenario;

#[derive(clap::Args)]
pub struct Arguments {
    /// The lock: a name such as redis-py or redisson, NAME@SERVERS, or a scenario file. Name several locks to compare them.
    /// Without one, the command lists all names.
    lock: Vec<PathBuf>,
    /// The servers that the lock runs on: a backend such as redis, sentinel, cluster, redlock or postgresql. The default is the usual backend
    /// of that lock. Without a lock, the command lists those that run on these servers.
    #[arg(long, value_name = "SERVERS")]
    on: Option<String>,
    /// Sets an option of the library (timeout=10s), the length of the critical section (work=2s), the number of clients
    /// (clients=5), or a key of a scenario file (network.latency=5ms).
    #[arg(long, value_name = "NAME=VALUE", requires = "lock")]
    set: Vec<String>,
    /// Checks only faults within your own limits: pause=4s,partition=10s,clock=1s,late-write=2s. `cut` is another name for `partition`.
    /// FAULT=never leaves a fault out, as in master-dies=never.
    /// `everyday` checks only faults of up to 1 s, a crashed client and a connection reset. With outage=10s, a holder has to keep its
    /// lock while the servers are down for that long.
    #[arg(long, value_name = "FAULT=LIMIT,…", requires = "lock")]
    assume: Vec<String>,
    /// Makes the exit code 0 for this level too.
    #[arg(
        long,
        value_name = "LEVEL",
        value_enum,
        ignore_case = true,
        requires = "lock",
        conflicts_with = "run"
    )]
    accept: Option<Accepted>,
    /// Shows all faults and fixes in tables. A "margin" there is a threshold: the smallest size of a fault that breaks the lock.
    /// With --run, shows the timeline of all nodes.
    #[arg(long, requires = "lock", conflicts_with = "about")]
    full: bool,
    /// Also shows how often random faults of each kind break the lock.
    #[arg(long, requires = "lock", conflicts_with = "run")]
    rates: bool,
    /// The number of runs with random faults, or their seeds as A..B.
    #[arg(long, value_name = "N", value_parser = compare::read_seeds, allow_hyphen_values = true)]
    seeds: Option<Range<u64>>,
    /// The number of runs at the same time. The default is the number of cores. A check uses at most 16.
    #[arg(long, value_name = "N", value_parser = hunt::read_jobs, allow_hyphen_values = true)]
    jobs: Option<NonZeroUsize>,
    /// Shows the run in which this fault breaks the lock, such as pause or master-dies. pause:17 is a run of --rates.
    #[arg(long, value_name = "NAME", value_parser = read_run, requires = "lock")]
    run: Option<Wanted>,
    /// Describes the lock's model: the library's defaults, their source, and the differences.
    #[arg(long, requires = "lock", conflicts_with_all = ["run", "out", "seeds", "format", "assume", "accept", "rates"])]
    about: bool,
    /// Checks all known locks on all their servers, and writes a page with the results. To choose among a few, name them instead.
    #[arg(long, conflicts_with_all = ["lock", "on", "set", "assume", "accept", "full", "rates", "run", "about"])]
    all: bool,
    /// The writer of the lock report renews single rows. The others stay as they are in the file of --out.
    #[arg(long, hide = true, requires_all = ["all", "out"], conflicts_with = "format")]
    only: Vec<String>,
    /// The format of the result. The default is text.
    #[arg(long, value_enum)]
    format: Option<CheckFormat>,
    /// Writes the scenario behind the result to this file, for `run`, `hunt` and `shrink`. A name that ends with the
    /// --format (.html, .json) gets the result instead. With --all, writes the page.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Accepted {
    /// Two holders, a stale write or an older token, and no data lost.
    Overlaps,
}

/// The run that `--run` names.
#[derive(Clone)]
pub enum Wanted {
    /// A margin, a case or a find of the random faults.
    Named(String),
    Rate(Trouble, u64),
}

impl Arguments {
    /// The locks. Commas separate them too, except in the name of a file.
    fn locks(&self) -> Vec<PathBuf> {
        let split =
            |lock: &PathBuf| match lock.to_str().filter(|it| it.contains(',') && !lock.exists()) {
                Some(names) => names.split_terminator(',').map(|it| it.trim().into()).collect(),
                None => vec![lock.clone()],
            };
        self.lock.iter().flat_map(split).collect()
    }

    fn format(&self) -> CheckFormat {
        self.format.unwrap_or(CheckFormat::Text)
    }

    /// Whether the answer has all margins, cases and cures.
    fn is_full(&self) -> bool {
        self.full || self.rates || self.format() != CheckFormat::Text
    }

    /// The file for the result. Other files get the scenario.
    fn result_file(&self) -> Option<&Path> {
        let ending = match self.format() {
            CheckFormat::Text => return None,
            CheckFormat::Json => "json",
            CheckFormat::Html => "html",
        };
        self.out
            .as_deref()
            .filter(|path| path.extension().is_some_and(|it| it.eq_ignore_ascii_case(ending)))
    }

    /// Whether the file of `--out` gets a scenario.
    pub fn writes_scenario(&self) -> bool {
        !self.all && self.result_file().is_none()
    }

    fn write_scenario(&self, scenario: &Scenario) -> Result<(), Report> {
        let path = self.out.as_deref().filter(|_| self.result_file().is_none());
        path.map_or(Ok(()), output::refuse_page).map_err(|why| {
            miette!(help = "`--format html` writes the answer as a page", "--out: {why}")
        })?;
        // A release has written the scenario to such a file, so this is no error.
        if path.and_then(Path::extension).is_some_and(|it| it.eq_ignore_ascii_case("json")) {
            eprintln!(
                "warning: --out gets the scenario as TOML; `--format json` writes the answer"
            );
        }
        path.map_or(Ok(()), |path| output::text(Some(path), &scenario.to_toml()))
    }

    /// The command that gives the same answer.
    fn command(&self, question: &Question) -> String {
        let limits: String = self.assume.join(",").split_whitespace().collect();
        let assume = (!limits.is_empty()).then(|| format!(" --assume {}", shell::quote(&limits)));
        let seeds =
            self.seeds.as_ref().map(|seeds| format!(" --seeds {}..{}", seeds.start, seeds.end));
        format!(
            "fencepost check {}{}{}",
            question.asked,
            assume.unwrap_or_default(),
            seeds.unwrap_or_default()
        )
    }
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum CheckFormat {
    /// A page to read.
    Text,
    /// One JSON object.
    Json,
    /// One page for a browser.
    Html,
}

pub fn main(arguments: &Arguments) -> Result<Ending, Failed> {
    if arguments.all {
        return all(arguments);
    }
    let assumed: Assumed =
        arguments.assume.join(",").parse().map_err(|why| miette!("--assume: {why}"))?;
    let servers = arguments.on.as_deref().map(Question::servers).transpose().map_err(explain)?;
    let locks = arguments.locks();
    let lock = match locks.as_slice() {
        [] => {
            output::to_stdout(|out| list(out, servers.as_ref()))?;
            return Ok(Ending::AsExpected);
        }
        [one] => one,
        _ => return side_by_side(arguments, &assumed),
    };
    let question = question(lock, arguments)?;
    if arguments.about {
        let text = about(&question);
        output::to_stdout(|out| out.write_all(text.as_bytes()))?;
        return Ok(Ending::AsExpected);
    }
    let limits = assumed.limits();
    let check = prepared(arguments, Check::new(question.clone())).assume(assumed);
    if let Some(wanted) = &arguments.run {
        return show_run(arguments, &question, check, wanted);
    }
    arguments.write_scenario(
        &scenario(&question, Trouble::Mixed)?
            .but(|s| s.random_faults.iter_mut().for_each(|it| it.limits = limits)),
    )?;
    // JSON has the keys of the rates in any case.
    let is_json = arguments.format() == CheckFormat::Json;
    let check = check.rates(arguments.rates || is_json).second_choice(!is_json);
    answer(arguments, &check.brief(!arguments.is_full()), &arguments.command(&question))
}

/// Prints the level and each group that loses data as soon as they are known, then the answer, and the cures last.
fn answer(arguments: &Arguments, check: &Check, command: &str) -> Result<Ending, Failed> {
    let colour = output::wants_colour(&io::stdout());
    let options = TextOptions { colour, command: Some(command) };
    let print = |text: String| output::text(arguments.result_file(), &text);

    let is_text = arguments.format() == CheckFormat::Text;
    let is_full = arguments.is_full();
    let (mut head, mut told) = ((String::new(), Ok(())), 0);
    let found = watched(|progress, beside| {
        check.troubles_with_level(progress, &mut |early| {
            if !is_text {
                return;
            }
            if head.0.is_empty() {
                head.0 = check::head_text(early, &options);
                head.1 = beside.print(|| print(head.0.clone()));
            }
            for GroupReport { name, level, cause, .. } in &early.groups[told..] {
                beside.tell(&format!(
                    "{name} {level}, under {}",
                    cause.as_deref().unwrap_or_default()
                ));
            }
            told = early.groups.len();
        })
    })?;
    head.1?;
    let Some((mut report, elapsed)) = found else { return Ok(Ending::Interrupted) };
    if is_text {
        let text = if is_full { check::text } else { check::brief_text }(&report, &options);
        print(text.strip_prefix(&head.0).unwrap_or(&text).to_owned())?;
    }
    let cured = watched(|progress, _| {
        if is_full {
            check.add_cures(&mut report, progress)?;
        }
        check.recommend(&mut report, progress)
    })?;
    let Some(((), more)) = cured else { return Ok(Ending::Interrupted) };
    report.elapsed_ms = u64::try_from((elapsed + more).as_millis()).unwrap_or(u64::MAX);
    print(match arguments.format() {
        CheckFormat::Text if is_full => check::cures_text(&report, &options),
        CheckFormat::Text => check::advice_text(&report, &options),
        CheckFormat::Html => check::page_of_command(&report, Some(command)),
        CheckFormat::Json => serde_json::to_string_pretty(&report).unwrap_or_default() + "\n",
    })?;
    Ok(ending(&report, arguments.accept))
}

fn side_by_side(arguments: &Arguments, assumed: &Assumed) -> Result<Ending, Failed> {
    let of_one = [
        ("--run", arguments.run.is_some()),
        ("--about", arguments.about),
        ("--full", arguments.full),
        ("--rates", arguments.rates),
        (
            "--out with a scenario file",
            arguments.out.is_some() && arguments.result_file().is_none(),
        ),
    ];
    if let Some((option, _)) = of_one.into_iter().find(|it| it.1) {
        return Err(
            miette!("{option} takes one lock, and there are {}", arguments.locks().len()).into()
        );
    }
    let questions = arguments
        .locks()
        .iter()
        .map(|lock| question(lock, arguments))
        .collect::<Result<Vec<_>, _>>()?;
    let check = |question| {
        let check = prepared(arguments, Check::new(question)).assume(assumed.clone());
        check.rates(false).second_choice(arguments.format() == CheckFormat::Html)
    };
    let checks: Vec<Check> = questions.into_iter().map(check).collect();
    let names: Vec<String> =
        arguments.locks().iter().map(|it| it.to_string_lossy().into_owned()).collect();
    let is_text = arguments.format() == CheckFormat::Text;
    let found = watched(|progress, beside| one_by_one(&checks, &names, is_text, progress, beside))?;
    let Some((reports, _)) = found else { return Ok(Ending::Interrupted) };
    let choice = Choice::new(names, reports);
    let options = TextOptions { colour: output::wants_colour(&io::stdout()), command: None };
    let text = match arguments.format() {
        CheckFormat::Text => check::choice_text(&choice, &options),
        CheckFormat::Html => check::choice_page(&choice),
        CheckFormat::Json => serde_json::to_string_pretty(&choice).unwrap_or_default() + "\n",
    };
    output::text(arguments.result_file(), &text)?;
    let worst = choice.checks.iter().max_by_key(|it| (!it.passes(), it.level));
    Ok(worst.map_or(Ending::AsExpected, |it| ending(it, arguments.accept)))
}

/// Checks several locks. The levels of all come before the first recommendation, which takes longer.
fn one_by_one(
    checks: &[Check],
    names: &[String],
    tells: bool,
    progress: progress::Progress<'_>,
    beside: progress::Beside<'_>,
) -> Result<Vec<CheckReport>, CheckError> {
    let tell = |name: &str, part: String| {
        if tells {
            beside.tell(&format!("{name}: {part}").chars().map(printable).collect::<String>());
        }
    };
    let since =
        |start: Duration| u64::try_from((beside.elapsed() - start).as_millis()).unwrap_or(u64::MAX);
    let mut reports = Vec::new();
    for (check, name) in checks.iter().zip(names) {
        let start = beside.elapsed();
        let mut report = check.troubles(progress)?;
        report.elapsed_ms = since(start);
        let levels = report.groups.iter().map(|it| format!("{} {}", it.name, it.level));
        tell(name, levels.collect::<Vec<_>>().join(", "));
        reports.push(report);
    }
    for ((check, name), report) in checks.iter().zip(names).zip(&mut reports) {
        let start = beside.elapsed();
        check.recommend(report, progress)?;
        report.elapsed_ms = report.elapsed_ms.saturating_add(since(start));
        if let Some(it) = &report.recommendation {
            tell(name, format!("{} with: {}", it.level, it.changes.join(" + ")));
        }
    }
    Ok(reports)
}

fn ending(report: &CheckReport, accepted: Option<Accepted>) -> Ending {
    Ending::of(report.level, report.passes(), accepted.is_some())
}

/// Works with a progress bar. `None` if the user interrupted the work.
fn watched<T>(
    work: impl FnOnce(progress::Progress<'_>, progress::Beside<'_>) -> Result<T, CheckError>,
) -> Result<Option<(T, Duration)>, Report> {
    let (done, elapsed) = progress::count(|progress, beside| match work(progress, beside) {
        Err(CheckError::Interrupted) => Ok(None),
        other => other.map(Some),
    })?;
    if done.is_none() {
        eprintln!("{}", CheckError::Interrupted);
    }
    Ok(done.map(|done| (done, elapsed)))
}

fn prepared(arguments: &Arguments, mut check: Check) -> Check {
    if let Some(seeds) = &arguments.seeds {
        check = check.seeds(seeds.clone());
    }
    if let Some(jobs) = arguments.jobs {
        check = check.jobs(jobs);
    }
    check.accept_overlaps(arguments.accept.is_some())
}

/// A lock of the catalogue, or that of a scenario file. A path or the ending `.toml` means a file.
fn question(lock: &Path, arguments: &Arguments) -> Result<Question, Report> {
    let name = lock.to_string_lossy();
    if name.contains('=') && !lock.is_file() {
        return Err(miette!(
            "`{name}` is no lock: each setting needs its own --set, and limits need --assume"
        ));
    }
    let known = Question::typed(&name, arguments.on.as_deref(), &arguments.set);
    let is_known = || !matches!(known, Err(NoQuestion::Lock(UnknownLock::Name { .. })));
    let is_file = lock.is_file() || name.ends_with(".toml");
    let question =
        if is_file || (name.contains(['/', '\\']) && !is_known()) {
            // Packages of npm and Go have a slash in their names too.
            let (name, text) = source::text(lock).map_err(|error| match is_file {
                true => error,
                false => error.wrap_err(format!(
                    "fencepost knows no lock `{name}` (`fencepost check` lists all names)"
                )),
            })?;
            if let Some(on) = &arguments.on {
                let on = Question::servers(on).map_err(explain)?.as_str();
                let help = format!("use `--set 'backend={{kind=\"{on}\"}}'`");
                return Err(miette!(help = help, "`--on` does not apply to a scenario file"));
            }
            Question::of_file(&name, &text, &arguments.set)
        } else {
            if let Some(on) = arguments.on.as_ref().filter(|_| {
                arguments.lock.iter().all(|it| it.to_string_lossy().rfind('@') > Some(0))
            }) {
                return Err(miette!("`--on {on}` has no effect, since `{name}` names its servers"));
            }
            known
        };
    question.map_err(explain)
}

/// Adds advice to an error.
fn explain(error: NoQuestion) -> Report {
    let meant = |similar: &Option<String>| match similar {
        Some(similar) => format!("did you mean `{similar}`? "),
        None => String::new(),
    };
    // The user may have named only the servers, as in `check @valkey`.
    let servers = match &error {
        NoQuestion::Lock(UnknownLock::Name { name, .. }) => {
            match Question::servers(name.trim_start_matches('@')) {
                Err(service @ NoQuestion::Lock(_)) => return miette!("{service}"),
                other => other.ok(),
            }
        }
        _ => None,
    };
    let help = match &error {
        _ if servers.is_some() => {
            let mut locks: Vec<String> = known_locks().into_iter().map(|it| it.name).collect();
            locks.retain(|lock| Question::about(lock, servers.as_ref(), &[]).is_ok());
            locks.order();
            locks.dedup();
            format!("these locks run on such servers: {}", locks.join(", "))
        }
        NoQuestion::Lock(UnknownLock::Name { similar, .. }) => format!(
            "{}`fencepost check` lists all names. For another lock, write a scenario file: `fencepost new my-lock.toml`",
            meant(similar)
        ),
        NoQuestion::Option { similar, .. } => {
            format!(
                "{}keys of a scenario file work too, such as network.latency=5ms",
                meant(similar)
            )
        }
        NoQuestion::Invalid(_) => {
            let NoQuestion::Invalid(invalid) = error else { unreachable!("it is one") };
            return Report::new(invalid);
        }
        _ => return miette!("{error}"),
    };
    miette!(help = help, "{error}")
}

fn scenario(question: &Question, trouble: Trouble) -> Result<Scenario, Report> {
    let label = trouble.label();
    trouble.apply(&question.scenario).ok_or_else(|| {
        let applies = |trouble: &Trouble| trouble.apply(&question.scenario).is_some();
        let known = Trouble::ALL.into_iter().filter(applies).map(Trouble::as_str);
        let known = known.collect::<Vec<_>>().join(", ");
        miette!("these servers have no {label} (they have: {known})")
    })
}

/// Shows one run, as `fencepost run` does.
fn show_run(
    arguments: &Arguments,
    question: &Question,
    check: Check,
    wanted: &Wanted,
) -> Result<Ending, Failed> {
    output::check_full(arguments.full, arguments.format() == CheckFormat::Text)?;
    question.warnings.iter().for_each(|it| eprintln!("warning: {it}"));
    let (scenario, name) = match wanted {
        Wanted::Rate(trouble, seed) => {
            (scenario(question, *trouble)?.but(|s| s.seed = *seed), format!("{trouble}:{seed}"))
        }
        Wanted::Named(name) => {
            let check = check.rates(false);
            let Some((report, _)) = watched(|progress, _| check.for_run(name, progress))? else {
                return Ok(Ending::Interrupted);
            };
            let run = report.run(name).ok_or_else(|| match report.run_names().join(", ") {
                none if none.is_empty() => {
                    miette!("this check has no run to show. {}", report.answer())
                }
                known => miette!("this check has no run `{name}` (it has: {known})"),
            })?;
            (run.clone().but(|s| s.title = format!("{} ({name})", s.title)), name.clone())
        }
    };
    let scenario = fencepost_check::with_small_stock(&scenario);
    let outcome = scenario.run(scenario.seed).map_err(|failure| miette!("{failure}"))?;
    arguments.write_scenario(&scenario)?;
    let replay = format!("{} --run {name}", arguments.command(question));
    let write = |out: &mut output::Out<'_>| match arguments.format() {
        CheckFormat::Text => {
            let colour = output::wants_colour(&io::stdout());
            match arguments.full || arguments.format.is_some() {
                true => output::page(out, &scenario, &outcome, colour, Some(&replay)),
                false => output::explanation(out, &scenario, &outcome, colour, &replay, None),
            }
        }
        CheckFormat::Json => fencepost_report::json(&scenario, &outcome, out),
        CheckFormat::Html => {
            out.write_all(page_with_fix(&scenario, &outcome, Some(&replay)).as_bytes())
        }
    };
    match arguments.result_file() {
        Some(path) => output::to_file(path, write)?,
        None => output::to_stdout(write)?,
    }
    let is_clean = outcome.verdict.violations.is_empty();
    Ok(if is_clean { Ending::AsExpected } else { Ending::NotAsExpected })
}

fn all(arguments: &Arguments) -> Result<Ending, Failed> {
    if arguments.format() == CheckFormat::Html {
        return Err(miette!("--all writes Markdown or JSON: leave out `--format html`").into());
    }
    let prepare = |check| prepared(arguments, check).rates(arguments.format() == CheckFormat::Json);
    if let Some(path) = arguments.out.as_deref().filter(|_| !arguments.only.is_empty()) {
        let old =
            std::fs::read_to_string(path).map_err(|why| miette!("{}: {why}", path.display()))?;
        let page = watched(|progress, _| {
            check::renewed_overview(&old, &arguments.only, prepare, progress)
        })?;
        let Some((page, _)) = page else { return Ok(Ending::Interrupted) };
        output::text(Some(path), &page)?;
        return Ok(Ending::AsExpected);
    }
    let overview = watched(|progress, _| check::overview(prepare, progress))?;
    let Some((overview, _)) = overview else { return Ok(Ending::Interrupted) };
    let text = match arguments.format() {
        CheckFormat::Json => serde_json::to_string_pretty(&overview).unwrap_or_default() + "\n",
        _ => overview.to_markdown(),
    };
    output::text(arguments.out.as_deref(), &text)?;
    Ok(Ending::AsExpected)
}

/// Reads `--run`.
fn read_run(text: &str) -> Result<Wanted, String> {
    let Some((name, seed)) = text.split_once(':').filter(|(name, _)| name.trim() != "random")
    else {
        return Ok(Wanted::Named(text.trim().to_owned()));
    };
    let names = Trouble::ALL.map(Trouble::as_str);
    let name = same_name(name.trim(), names);
    let trouble = Trouble::ALL.into_iter().find(|trouble| Some(trouble.as_str()) == name);
    trouble.zip(seed.trim().parse().ok()).map(|(trouble, seed)| Wanted::Rate(trouble, seed)).ok_or_else(|| {
        format!(
            "write the name of a margin or a case, such as pause, or TROUBLE:SEED, such as pause:17. \
             The troubles are: {}",
            names.join(", ")
        )
    })
}
