//! The commands and their arguments, with the texts of `--help`.

use std::num::{NonZeroU64, NonZeroUsize};
use std::ops::Range;
use std::path::PathBuf;

use clap::{Parser, Subcommand, ValueEnum};
use fencepost_faults::FaultKind;

use super::{
    check, compare, counterfactual, exhaust, hunt, lab, likelihood, new, output, scenarios, schema,
    serve, shell, shrink, source, try_program,
};
use fencepost_explore::hunt::Shard;
use fencepost_scenario::setting::Setting;
use fencepost_world::judge::ViolationKind;

/// Tests distributed locks: runs them in a simulation under pauses, crashes, network partitions and wrong clocks, and shows when
/// two clients hold the same lock.
#[derive(Parser)]
#[command(
    version,
    max_term_width = 100,
    mut_subcommands = super::kept::with_force,
    after_help = "\
First steps:
  fencepost demo paused-holder         see a lock fail, and its fix
  fencepost lab paused-holder          solve its task in the browser
  fencepost check redis-py             is this lock safe, and what would help?
  fencepost try -- python3 worker.py   test your own program
  fencepost new my-lock.toml           describe your own lock
  fencepost hunt my-lock.toml          look for failures

Exit codes: 0 the result is as expected, 1 it is not, 2 wrong input or a failure of fencepost,
3 two runs of one seed differed, 4 the result is inconclusive, 130 interrupted.
RUST_LOG=fencepost=debug (or =trace) logs every event to standard error."
)]
pub struct Arguments {
    #[command(subcommand)]
    pub command: Command,
}

#[derive(Subcommand)]
pub enum Command {
    /// Answers the question "is my lock safe?" for a lock library, and measures what would help.
    ///
    /// It finds the smallest pause, network partition, clock jump and late write that break the lock, simulates failures of its servers, and
    /// recommends a fix. The exit code is 0 if the lock holds within the limits of --assume, or if --accept names its level. It is 1 if the lock
    /// has two holders ("overlaps"), gets stuck or loses data, and 4 if the result is inconclusive ("not judged").
    ///
    /// Use `check` for a library, and `try` for your own program.
    #[command(
        after_help = "Example: fencepost check redis-py --on sentinel --set timeout=10s --set work=2s"
    )]
    Check(check::Arguments),
    /// Shows a lesson about distributed locks: a question, and runs that answer it.
    ///
    /// Without a name, it lists the lessons. On a terminal, it waits for Enter between two runs.
    ///
    /// Use `demo` to read a lesson, and `lab` to solve its tasks.
    #[command(after_help = "Example: fencepost demo paused-holder")]
    Demo(DemoArguments),
    /// Opens a lab in the browser: change a setting or drag a fault, and see the new run at once.
    ///
    /// It prints its address and serves until Ctrl-C. Only this machine can reach it.
    ///
    /// Use `lab` to solve the tasks of a lesson, and `demo` to read it.
    #[command(after_help = "Example: fencepost lab paused-holder")]
    Lab(lab::Arguments),
    /// Lists or searches the built-in scenarios, or prints one.
    ///
    /// Each known failure of a lock has a scenario, and so has its fix. Every command that takes a scenario file takes such a
    /// name too. A file of that name in the current folder comes first.
    ///
    /// Other words start a search in the names, descriptions and faults: failover, split brain, GC pause.
    #[command(after_help = "Example: fencepost scenarios paused-holder --out mine.toml")]
    Scenarios(scenarios::Arguments),
    /// Writes a first scenario of your lock, or a first program with your library, for you to change.
    ///
    /// Use `new` for a fresh file, `scenarios --out` for a known failure, and `check --out` for a failure of your lock.
    #[command(after_help = "Example: fencepost new my-lock.toml --lock redisson --on sentinel")]
    New(new::Arguments),
    /// Prints the JSON schema of scenario files. Editors complete and check keys with it.
    #[command(after_help = "Example: fencepost schema --out fencepost.schema.json")]
    Schema(schema::Arguments),
    /// Runs a scenario once and explains what happened, with the real commands.
    ///
    /// The exit code is 0 if the run shows exactly the violations that the scenario expects, and 1 if not. It is 4 if the run is
    /// inconclusive, because it could not have shown a failure.
    ///
    /// Use `run` for one seed, and `hunt` for many.
    #[command(after_help = "Example: fencepost run paused-holder --format html --out page.html")]
    Run(RunArguments),
    /// Runs a scenario under many seeds and says how often it goes wrong, and how.
    ///
    /// The faults come from the scenario file. With a section `[random_faults]`, each seed has its own random faults. Without any faults,
    /// a hunt finds only the failures that need none.
    ///
    /// The exit code is 0 if no run goes wrong, and 1 if one does. If the scenario has an `[expect]` section, the code is 0 if the hunt
    /// finds exactly the kinds of violations that are listed there. It is 4 if the hunt is inconclusive. Ctrl-C ends the hunt early
    /// and prints its result so far (exit code 130). A second Ctrl-C ends it at once.
    ///
    /// Use `hunt` for the faults of your own scenario, and `check --rates` for a library.
    #[command(after_help = "Example: fencepost hunt my-lock.toml --seeds 0..5000 --shrink")]
    Hunt(HuntArguments),
    /// Merges the reports of a hunt that was split with `hunt --shard`.
    ///
    /// The result is byte-identical to the report of the whole hunt. All parts have to be there, complete, and made by the same
    /// build of fencepost. A single report of an interrupted hunt is printed as far as it goes. The exit codes are those of
    /// `hunt`.
    #[command(after_help = "Example: fencepost merge part-1 part-2")]
    Merge(MergeArguments),
    /// Tries every single fault at every moment of a run, or every pair of faults.
    ///
    /// Each kind of fault hits each node, right after each event of the run without faults. Faults of the scenario itself are left
    /// out. The exit code is 0 if it finds exactly the kinds of violations that the scenario expects, 1 if not, and 4 if the
    /// search is inconclusive.
    ///
    /// Use `exhaust` to miss no moment of a short run, and `hunt` for long runs or many faults.
    #[command(after_help = "Example: fencepost exhaust conditional-update")]
    Exhaust(ExhaustArguments),
    /// Compares all locks under every kind of fault: what breaks them, and what they cost.
    ///
    /// The exit code is 0 whatever the tables show, and 1 if some runs failed.
    ///
    /// Use `compare` for lock algorithms (recipes) and their costs, and `check A B` to choose among libraries.
    #[command(after_help = "Example: fencepost compare --rows set-nx,redlock,pg-advisory")]
    Compare(CompareArguments),
    /// Reduces a run that goes wrong to the smallest one that fails in the same way, and writes it as a scenario.
    ///
    /// It removes faults, buyers, servers and time that the failure does not need, and makes the remaining numbers round. The new
    /// scenario may have another seed, and fails under `run` until the failure is fixed. The exit code is 1 if the run shows no violation.
    ///
    /// Use `shrink` for a seed that you know, and `hunt --shrink` to find one first.
    #[command(after_help = "Example: fencepost shrink my-lock.toml --seed 285 --out small.toml")]
    Shrink(ShrinkArguments),
    /// Runs a seed twice, as the scenario is and with other settings, and compares the two runs.
    ///
    /// Both runs have the same faults, unless you change these. The report names the first event at which the runs differ, and how
    /// each run ends. The exit code is 0 whatever that is.
    ///
    /// Use `counterfactual` for any setting. The HTML page of a run compares it only with a run that has fencing tokens.
    #[command(
        after_help = "Example: fencepost counterfactual paused-holder --set shop.fencing=writes"
    )]
    Counterfactual(CounterfactualArguments),
    /// Finds the moment in a run at which its failure became likely.
    ///
    /// It continues the run from several of its moments, many times each, with other latencies and other random faults, and counts how
    /// many of these continuations go wrong too. The faults of the scenario file stay. The exit code is 1 if the run shows no
    /// violation.
    ///
    /// Use `likelihood` to ask when a failure became likely, and `counterfactual` to ask what prevents it.
    #[command(after_help = "Example: fencepost likelihood single-redis --seed 13")]
    Likelihood(LikelihoodArguments),
    /// Serves the simulated Redis or ZooKeeper on real sockets, and injects faults when you say so.
    ///
    /// It prints the address of each node and serves until Ctrl-C. To inject a fault, type a line such as `pause node=redis-1 for=5s`.
    /// `node=client` means all programs that connect. `heal` ends all faults, `status` lists the nodes, and `help` lists the commands.
    ///
    /// Use `serve` to inject faults by hand, and `try` to test your program automatically.
    #[command(after_help = "Example: fencepost serve redis-sentinel --control 127.0.0.1:7070")]
    Serve(serve::Arguments),
    /// Tests a real program in any language: runs copies of it against simulated servers and a shop, under faults.
    ///
    /// The program prints `fencepost: acquired` when it has the lock, and `fencepost: released` when it no longer has it. These lines
    /// are optional if the shop or --verify checks the data. The exit code is 0
    /// if the run shows no violation, and 1 if it shows one. It is 4 if the run is inconclusive, because it could not have shown a failure; the result then has the cause and the next step.
    ///
    /// Use `try` for your own program, `check` for a model of its library, and `serve` for faults by hand.
    #[command(
        after_help = "Examples:\n  fencepost try --assume everyday -- python3 my_worker.py\n  fencepost try --on sentinel --faults pause,failover -- python3 my_worker.py\n\n\
            A service that listens on PORT, and has its data in PostgreSQL:\n  \
            fencepost try --with postgres --setup ./seed.sh --load ./buy.sh --verify ./check.sh -- ./my_shop"
    )]
    Try(Box<try_program::Arguments>),
    /// Prints the script that completes this command line in your shell.
    #[command(
        after_help = "Example: fencepost completions bash > ~/.local/share/bash-completion/completions/fencepost"
    )]
    Completions(shell::CompletionsArguments),
    /// Prints the manual page of fencepost, or of one command.
    #[command(after_help = "Example: fencepost man hunt | man -l -")]
    Man(shell::ManArguments),
}

#[derive(clap::Args)]
pub struct DemoArguments {
    /// The lesson. Without it, the command lists all lessons.
    pub name: Option<String>,
    /// Writes the lesson as a page for a browser into this folder; without a name, all lessons, a list and the slides.
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Prints the timeline of each run with the servers' own log lines, its violations, and the sources.
    #[arg(long, requires = "name", conflicts_with = "out")]
    pub full: bool,
}

#[derive(clap::Args)]
pub struct RunArguments {
    /// The scenario: a file, or a name that `fencepost scenarios` lists.
    #[arg(value_name = "SCENARIO")]
    pub scenario: PathBuf,
    /// The seed, instead of the one in the file.
    #[arg(long, allow_negative_numbers = true)]
    pub seed: Option<u64>,
    /// Sets a key of the scenario, as if its file had it: shop.fencing=writes, lock.ttl=5s, faults.1.for=20s. Use it as often as you like.
    #[arg(long, value_name = "KEY=VALUE", value_parser = source::read_set)]
    pub set: Vec<source::Set>,
    /// Continues the run in another way from this event on.
    #[arg(long, value_name = "EVENT", requires = "continuation")]
    pub from: Option<u32>,
    /// The number of that continuation, as `fencepost likelihood` prints it.
    #[arg(long, value_name = "N", requires = "from")]
    pub continuation: Option<NonZeroU64>,
    /// Prints the timeline of all nodes, as --format text does.
    #[arg(long)]
    pub full: bool,
    /// The format of the result. The default is an explanation with the deciding steps, or html or svg if the name in --out ends so.
    #[arg(long, value_enum)]
    pub format: Option<Format>,
    /// Writes the result to this file instead of standard output.
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Runs the seed twice and compares every event.
    #[arg(long)]
    pub check_determinism: bool,
}

#[derive(clap::Args)]
pub struct HuntArguments {
    /// The scenario: a file, or a name that `fencepost scenarios` lists.
    #[arg(value_name = "SCENARIO")]
    pub scenario: PathBuf,
    /// The number of seeds, or the seeds from A to B - 1 as A..B.
    #[arg(
        long,
        value_name = "N",
        default_value = "0..1000",
        value_parser = compare::read_seeds,
        allow_hyphen_values = true
    )]
    pub seeds: Range<u64>,
    /// Sets a key of the scenario, as if its file had it: shop.fencing=writes, lock.ttl=5s, faults.1.for=20s. Use it as often as you like.
    #[arg(long, value_name = "KEY=VALUE", value_parser = source::read_set)]
    pub set: Vec<source::Set>,
    /// Makes the exit code 0 if no run is worse than this level, and 1 if one is, whatever the scenario expects. An inconclusive hunt
    /// still exits with 4.
    #[arg(
        long,
        value_name = "LEVEL",
        value_enum,
        ignore_case = true,
        conflicts_with = "stop_at_first"
    )]
    pub accept: Option<check::Accepted>,
    /// Runs part I of N of the seeds. `fencepost merge` combines the parts.
    #[arg(long, value_name = "I/N", value_parser = hunt::read_shard, allow_hyphen_values = true)]
    pub shard: Option<Shard>,
    /// The number of seeds that run at the same time. The default is the number of cores.
    #[arg(long, value_name = "N", value_parser = hunt::read_jobs, allow_hyphen_values = true)]
    pub jobs: Option<NonZeroUsize>,
    /// Stops at the first seed that shows a violation or fails.
    #[arg(long)]
    pub stop_at_first: bool,
    /// Reduces the first run of each kind of violation to its smallest form.
    #[arg(long)]
    pub shrink: bool,
    /// Groups the violations by cause: the faults, their targets, and the reason why the first holder had lost the lock. For that, it
    /// reduces the first N runs of each kind (20 without `=N`), which takes some hundred runs for each.
    #[arg(
        long,
        value_name = "N",
        num_args = 0..=1,
        require_equals = true,
        default_missing_value = "20",
        value_parser = clap::value_parser!(u32).range(1..=1_000)
    )]
    pub causes: Option<u32>,
    /// The format of the report.
    #[arg(long, value_enum, default_value_t = HuntFormat::Text)]
    pub format: HuntFormat,
    /// Saves the report as DIR/report.json, once a second. The same command resumes the hunt in DIR.
    #[arg(long, value_name = "DIR", value_parser = output::report_folder())]
    pub out: Option<PathBuf>,
}

#[derive(clap::Args)]
pub struct MergeArguments {
    /// The reports: JSON files, or folders that `hunt --out` has written.
    #[arg(value_name = "REPORT.json", required = true)]
    pub reports: Vec<PathBuf>,
    /// Makes the exit code 0 if no run is worse than this level, and 1 if one is, whatever the scenario expects. An inconclusive hunt
    /// still exits with 4.
    #[arg(long, value_name = "LEVEL", value_enum, ignore_case = true)]
    pub accept: Option<check::Accepted>,
    /// The format of the report.
    #[arg(long, value_enum, default_value_t = HuntFormat::Text)]
    pub format: HuntFormat,
    /// Writes the report to this file instead of standard output.
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

#[derive(clap::Args)]
pub struct ExhaustArguments {
    /// The scenario: a file, or a name that `fencepost scenarios` lists.
    #[arg(value_name = "SCENARIO")]
    pub scenario: PathBuf,
    /// Sets a key of the scenario, as if its file had it: shop.fencing=writes, lock.ttl=5s. Use it as often as you like.
    #[arg(long, value_name = "KEY=VALUE", value_parser = source::read_set)]
    pub set: Vec<source::Set>,
    /// The number of faults in one run: 1 tries all single faults, 2 all pairs as well.
    #[arg(long, value_name = "K", default_value_t = 1, value_parser = clap::value_parser!(u32).range(0..=3))]
    pub max_faults: u32,
    /// Tries only these kinds of faults, separated by commas.
    #[arg(long, value_name = "KINDS", value_delimiter = ',', value_parser = exhaust::read_kind)]
    pub kinds: Vec<FaultKind>,
    /// Tries only moments at which a client's view of its lock or a server's data changes. That is much faster.
    #[arg(long)]
    pub at_changes: bool,
    /// Runs part I of N.
    #[arg(long, value_name = "I/N", value_parser = hunt::read_shard, allow_hyphen_values = true)]
    pub shard: Option<Shard>,
    /// The number of runs at the same time. The default is the number of cores.
    #[arg(long, value_name = "N", value_parser = hunt::read_jobs, allow_hyphen_values = true)]
    pub jobs: Option<NonZeroUsize>,
    /// The format of the report.
    #[arg(long, value_enum, default_value_t = HuntFormat::Text)]
    pub format: HuntFormat,
    /// Saves the report in this folder, once a second. The same command resumes the search in DIR.
    #[arg(long, value_name = "DIR", value_parser = output::report_folder())]
    pub out: Option<PathBuf>,
}

#[derive(clap::Args)]
pub struct CompareArguments {
    /// The seeds of every cell: a number, or A..B. With the default, all rows take about five minutes on two cores.
    #[arg(long, value_name = "N", value_parser = compare::read_seeds, allow_hyphen_values = true)]
    pub seeds: Option<Range<u64>>,
    /// Compares only these rows, separated by commas.
    #[arg(long, value_name = "ROWS", value_delimiter = ',')]
    pub rows: Vec<String>,
    /// Writes the scenario of one cell, for `run`, `hunt` and `shrink`, and measures nothing.
    #[arg(long, value_name = "ROW:COLUMN", conflicts_with_all = ["seeds", "rows", "jobs", "format"])]
    pub cell: Option<String>,
    /// The number of runs at the same time. The default is the number of cores.
    #[arg(long, value_name = "N", value_parser = hunt::read_jobs, allow_hyphen_values = true)]
    pub jobs: Option<NonZeroUsize>,
    /// Adds all numbers, and the evidence for the advice. JSON and HTML always have them.
    #[arg(long, conflicts_with = "cell")]
    pub details: bool,
    /// The format of the tables. The default is text, or html if the name in --out ends with .html.
    #[arg(long, value_enum)]
    pub format: Option<CompareFormat>,
    /// Writes the result to this file instead of standard output.
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum CompareFormat {
    /// Tables to read.
    Text,
    /// One JSON object.
    Json,
    /// One page for a browser.
    Html,
}

#[derive(clap::Args)]
pub struct ShrinkArguments {
    /// The scenario: a file, or a name that `fencepost scenarios` lists.
    #[arg(value_name = "SCENARIO")]
    pub scenario: PathBuf,
    /// The seed that shows the violation, instead of the one in the file.
    #[arg(long, allow_negative_numbers = true)]
    pub seed: Option<u64>,
    /// Sets a key of the scenario, as if its file had it: shop.fencing=writes, lock.ttl=5s, faults.1.for=20s. Use it as often as you like.
    #[arg(long, value_name = "KEY=VALUE", value_parser = source::read_set)]
    pub set: Vec<source::Set>,
    /// The kind of violation to keep. The default is the worst that the run shows.
    #[arg(long, value_parser = shrink::read_kind)]
    pub kind: Option<ViolationKind>,
    /// Writes the scenario to this file instead of standard output.
    #[arg(long, value_name = "FILE", value_parser = output::scenario_file())]
    pub out: Option<PathBuf>,
}

#[derive(clap::Args)]
pub struct CounterfactualArguments {
    /// The scenario: a file, or a name that `fencepost scenarios` lists.
    #[arg(value_name = "SCENARIO")]
    pub scenario: PathBuf,
    /// The seed of both runs, instead of the one in the file.
    #[arg(long, allow_negative_numbers = true)]
    pub seed: Option<u64>,
    /// Sets a key of the scenario file: shop.fencing=writes, lock.ttl=5s, faults.1.for=20s (items of lists are counted from 1). Use it
    /// as often as you like.
    #[arg(
        long,
        value_name = "KEY=VALUE",
        value_parser = counterfactual::read_setting,
        required_unless_present = "unset"
    )]
    pub set: Vec<Setting>,
    /// Removes a key or a section of the scenario file.
    #[arg(long, value_name = "KEY", value_parser = counterfactual::read_unset)]
    pub unset: Vec<Setting>,
    /// The format of the comparison.
    #[arg(long, value_enum, default_value_t = HuntFormat::Text)]
    pub format: HuntFormat,
    /// Writes the changed scenario to this file, with the faults of the seed.
    #[arg(long, value_name = "FILE", value_parser = output::scenario_file())]
    pub out: Option<PathBuf>,
}

#[derive(clap::Args)]
pub struct LikelihoodArguments {
    /// The scenario: a file, or a name that `fencepost scenarios` lists.
    #[arg(value_name = "SCENARIO")]
    pub scenario: PathBuf,
    /// The seed that shows the violation, instead of the one in the file.
    #[arg(long, allow_negative_numbers = true)]
    pub seed: Option<u64>,
    /// The kind of violation to look for. The default is the first that the run shows.
    #[arg(long, value_parser = shrink::read_kind)]
    pub kind: Option<ViolationKind>,
    /// The number of moments from which the run is continued.
    #[arg(
        long,
        value_name = "N",
        default_value = "20",
        value_parser = likelihood::read_points,
        allow_hyphen_values = true
    )]
    pub points: usize,
    /// The number of continuations from each moment.
    #[arg(
        long,
        value_name = "N",
        default_value_t = 100,
        value_parser = clap::value_parser!(u32).range(1..=1_000_000)
    )]
    pub continuations: u32,
    /// The number of runs at the same time. The default is the number of cores.
    #[arg(long, value_name = "N", value_parser = hunt::read_jobs, allow_hyphen_values = true)]
    pub jobs: Option<NonZeroUsize>,
    /// The format of the result.
    #[arg(long, value_enum, default_value_t = HuntFormat::Text)]
    pub format: HuntFormat,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum HuntFormat {
    /// A table to read.
    Text,
    /// One JSON object.
    Json,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// A timeline to read.
    Text,
    /// One JSON object with the outcome.
    Json,
    /// Every record, one JSON object a line.
    Jsonl,
    /// One page for a browser, with the same seed under a defence.
    Html,
    /// One line for each event, for snapshots in tests.
    Trace,
    /// The picture of the page, as an image that plays.
    Svg,
    /// The steps as lanes over time, in a still SVG.
    Diagram,
    /// The steps as a sequence diagram for Mermaid, which GitHub shows.
    Mermaid,
    /// A trace for ui.perfetto.dev and chrome://tracing.
    Perfetto,
    /// A log for ShiViz, with vector clocks.
    Shiviz,
    /// An operation history in JSON lines, for Jepsen's checkers.
    Operations,
}
