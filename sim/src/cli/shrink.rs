//! `fencepost shrink`.

use std::cmp::Reverse;
use std::io::Write as _;

use fencepost_faults::toml::same_name;
use miette::miette;

use fencepost_timeline::explain::Explanation;
use fencepost_timeline::story::about;

use super::{Ending, Failed, ShrinkArguments, output, source};
use fencepost_scenario::scenario::{Failure, Scenario};
use fencepost_scenario::shrink::{Shrink, Shrunk};
use fencepost_world::judge::{Level, ViolationKind};

pub fn main(arguments: &ShrinkArguments) -> Result<Ending, Failed> {
    let scenario = source::scenario_with(&arguments.scenario, &arguments.set)?;
    output::warn(&scenario);
    let seed = arguments.seed.unwrap_or(scenario.seed);
    let file = arguments.scenario.display();
    let shrunk = shrink(scenario, seed, arguments.kind)
        .map_err(|failure| miette!("seed {seed} of {file} could not be run: {failure}"))?;
    let Some(shrunk) = shrunk else {
        let kind =
            arguments.kind.map_or_else(|| "no violation".to_owned(), |kind| format!("no {kind}"));
        eprintln!("seed {seed} of {file} shows {kind}: there is nothing to shrink");
        return Ok(Ending::NotAsExpected);
    };
    let origin = format!("{file}{} under seed {seed}", source::options(&arguments.set));
    let toml = explained(&shrunk, &origin).to_toml();
    let write = |out: &mut output::Out<'_>| out.write_all(toml.as_bytes());
    match &arguments.out {
        Some(path) => output::to_file(path, write)?,
        None => output::to_stdout(write)?,
    }
    eprintln!("{}", summary(&shrunk));
    eprintln!("cause: {}", shrunk.mechanism);
    let steps =
        Explanation::of(&shrunk.scenario, &about(&shrunk.outcome, Some(shrunk.kind))).text();
    eprintln!("\n{}", steps.trim_end());
    if let Some(path) = &arguments.out {
        eprintln!("replay: {}", output::replay(path));
    }
    Ok(Ending::AsExpected)
}

/// Keeps `kind`, or else the first violation of the worst level. Two holders come before the oversale that they cause, and
/// their smallest run sells nothing.
fn shrink(
    scenario: Scenario,
    seed: u64,
    mut kind: Option<ViolationKind>,
) -> Result<Option<Shrunk>, Failure> {
    if kind.is_none() {
        let violations = scenario.run(seed)?.verdict.violations;
        kind = violations.iter().map(|it| it.kind).min_by_key(|it| Reverse(Level::of([*it])));
    }
    kind.map_or(Ok(None), |kind| Shrink::new(scenario, seed).kind(kind).carry_out())
}

/// Returns a line such as `two-holders: 7 faults → 1, after 213 runs`.
pub fn summary(shrunk: &Shrunk) -> String {
    let Shrunk { scenario, kind, faults_before, runs, .. } = shrunk;
    let faults = if *faults_before == 1 { "fault" } else { "faults" };
    format!("{kind}: {faults_before} {faults} → {}, after {runs} runs", scenario.faults.len())
}

/// Returns the smallest scenario, with its origin in its explanation.
pub fn explained(shrunk: &Shrunk, origin: &str) -> Scenario {
    shrunk.regression_test().but(|s| {
        s.explain = format!("Shrunk from {origin}; {}.", summary(shrunk));
        s.cures.clear();
    })
}

/// Reads `--kind`.
pub fn read_kind(text: &str) -> Result<ViolationKind, String> {
    let names = ViolationKind::BUILT_IN.iter().map(|kind| kind.as_str());
    let names: Vec<&str> = names.collect();
    let kind = same_name(text, names.iter().copied()).and_then(ViolationKind::built_in);
    kind.ok_or_else(|| format!("accepted: {}", names.join(", ")))
}
