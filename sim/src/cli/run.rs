//! `fencepost run`.

use std::io::{self, Write as _};

use miette::{Report, miette};

use super::{Ending, Failed, Format, RunArguments, output, source};
use fencepost_report as report;
use fencepost_report::html::{Beside, Diagram, Shown};
use fencepost_scenario::corpus::{self, Known};
use fencepost_scenario::determinism::{self, NotTheSame};
use fencepost_scenario::scenario::{Failure, Outcome, Scenario};
use fencepost_timeline::evidence::{level_of, untested_setting};
use fencepost_world::history::RecordId;
use fencepost_world::{LimitReached, RunError};

pub fn main(arguments: &RunArguments) -> Result<Ending, Failed> {
    let scenario = source::scenario_with(&arguments.scenario, &arguments.set)?;
    let format = arguments.format.unwrap_or(match arguments.out.as_deref() {
        Some(path) if output::is_page(path) => Format::Html,
        Some(path) if path.extension().is_some_and(|it| it.eq_ignore_ascii_case("svg")) => {
            Format::Svg
        }
        _ => Format::Text,
    });
    output::check_full(arguments.full, matches!(format, Format::Text))?;
    if !matches!(format, Format::Text | Format::Json | Format::Jsonl) {
        output::warn(&scenario);
    }
    let seed = arguments.seed.unwrap_or(scenario.seed);
    let outcome = if arguments.check_determinism {
        run_twice(arguments, &scenario, seed)?
    } else {
        run(arguments, &scenario, seed).map_err(|failure| explain(arguments, seed, &failure))?
    };
    let mut replay =
        format!("{} --seed {seed}", source::replay(&arguments.scenario, &arguments.set));
    if let (Some(from), Some(future)) = (arguments.from, arguments.continuation) {
        replay.push_str(&format!(" --from {from} --continuation {future}"));
    }
    let cure =
        || cure(arguments, &scenario).filter(|_| seed == scenario.seed && arguments.from.is_none());
    let write = |out: &mut output::Out<'_>, colour: bool| match format {
        Format::Text if !arguments.full && arguments.format.is_none() => {
            output::explanation(out, &scenario, &outcome, colour, &replay, cure().as_deref())
        }
        Format::Text => output::page(out, &scenario, &outcome, colour, Some(&replay)),
        Format::Json => report::json(&scenario, &outcome, out),
        Format::Jsonl => report::jsonl(&scenario, &outcome, out),
        Format::Html => {
            // A second run would begin with the seed's own run, and not with this continuation.
            let beside =
                arguments.from.is_none().then(|| Beside::of(&scenario, &outcome)).flatten();
            let notice = cure().map(|it| format!("`{it}` runs this scenario with its fix."));
            let (replay, beside, notice) = (Some(&*replay), beside.as_ref(), notice.as_deref());
            let shown = Shown { replay, beside, notice, ..Shown::new(&scenario, &outcome) };
            out.write_all(report::html::page(&shown).as_bytes())
        }
        Format::Svg => out.write_all(report::html::animated(&scenario, &outcome).as_bytes()),
        Format::Diagram => out.write_all(Diagram::of(&scenario, &outcome).svg().as_bytes()),
        Format::Mermaid => out.write_all(Diagram::of(&scenario, &outcome).mermaid().as_bytes()),
        Format::Trace => out.write_all(report::trace(&scenario, &outcome).as_bytes()),
        Format::Perfetto => report::perfetto(&scenario, &outcome, out),
        Format::Shiviz => report::shiviz(&outcome, out),
        Format::Operations => report::operations(&scenario, &outcome, out),
    };
    match &arguments.out {
        Some(path) => output::to_file(path, |out| write(out, false))?,
        None => output::to_stdout(|out| write(out, output::wants_colour(&io::stdout())))?,
    }
    let (level, verdict) = (level_of(&scenario, &outcome), &outcome.verdict);
    if untested_setting(&scenario, &outcome).is_some() {
        return Ok(Ending::NotJudged);
    }
    Ok(Ending::of(level, scenario.is_met_by(verdict), scenario.cannot_show(verdict).is_some()))
}

/// Returns the command for a cure of an unchanged scenario of the corpus. The store's token comes first.
fn cure(arguments: &RunArguments, scenario: &Scenario) -> Option<String> {
    let read = |it: &Known| Scenario::from_toml(it.name, it.toml).ok();
    let known = corpus::find(arguments.scenario.file_stem()?.to_str()?);
    let name = known.filter(|it| read(it).as_ref() == Some(scenario))?.name;
    let near = corpus::scenarios().iter().filter(|it| it.toml.contains(name));
    // The corpus also shows tokens that survive only its own faults. They are no advice.
    let adds_weak_token = |cure: &Scenario| {
        cure.relies_on_repeatable_token() && !scenario.relies_on_repeatable_token()
    };
    let cures = near
        .filter_map(|it| Some((it.name, read(it)?)))
        .filter(|it| it.1.cures.iter().any(|it| it == name) && !adds_weak_token(&it.1));
    Some(output::replay(cures.min_by_key(|it| !it.1.store_issues_tokens())?.0.as_ref()))
}

/// Runs the scenario, or a continuation of it.
fn run(arguments: &RunArguments, scenario: &Scenario, seed: u64) -> Result<Outcome, Failure> {
    match (arguments.from, arguments.continuation) {
        (Some(from), Some(future)) => scenario.run_otherwise(seed, RecordId(from), future),
        _ => scenario.run(seed),
    }
}

fn run_twice(arguments: &RunArguments, scenario: &Scenario, seed: u64) -> Result<Outcome, Failed> {
    match determinism::check(|| run(arguments, scenario, seed), |outcome| &outcome.run.history) {
        Ok(outcome) => {
            let events = outcome.run.history.records().len();
            eprintln!(
                "deterministic: two runs of seed {seed} agree in all of their {events} events"
            );
            Ok(outcome)
        }
        Err(NotTheSame::Failed(failure)) => Err(explain(arguments, seed, &failure).into()),
        Err(NotTheSame::Diverged(divergence)) => Err(Failed::NotDeterministic(divergence)),
    }
}

/// Names the run that failed, and adds advice.
fn explain(arguments: &RunArguments, seed: u64, failure: &Failure) -> Report {
    let file = arguments.scenario.display();
    let message = format!("seed {seed} of {file} could not be run: {failure}");
    match failure {
        Failure::Run(RunError::Limit(limit @ LimitReached::NoMemory { .. })) => {
            let help = format!("simulate less time: {}", limit.remedy());
            miette!(help = help, "{message}")
        }
        Failure::Run(RunError::Limit(limit)) => {
            let help =
                format!("if the run does not loop forever, raise the limit: {}", limit.remedy());
            miette!(help = help, "{message}")
        }
        _ => miette!("{message}"),
    }
}
