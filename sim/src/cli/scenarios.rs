//! `fencepost scenarios`.

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use miette::miette;

use super::output::{self, Out};
use super::{Ending, Failed, source};
use crate::corpus::{self, Known};
use crate::scenario::Scenario;

#[derive(clap::Args)]
pub struct Arguments {
    /// The scenario to print, or the group to list, such as `redis/`. Without it, the command lists all groups.
    name: Option<PathBuf>,
    /// Writes the scenario to this file, for you to change.
    #[arg(long, value_name = "FILE", requires = "name", value_parser = output::scenario_file())]
    out: Option<PathBuf>,
}

pub fn main(arguments: &Arguments) -> Result<Ending, Failed> {
    let Some(name) = &arguments.name else {
        output::to_stdout(|out| list(out, &groups(|_| true)))?;
        return Ok(Ending::AsExpected);
    };
    let named = groups_named(name);
    let shown = name.display();
    match source::text(name) {
        Ok((_, text)) => {
            output::text(arguments.out.as_deref(), &text)?;
            if !named.is_empty() && arguments.out.is_none() {
                eprintln!("`fencepost scenarios {shown}/` lists the group of this name.");
            }
        }
        Err(error) if named.is_empty() => return Err(error.into()),
        Err(_) if arguments.out.is_some() => {
            let help = format!("name one of those that `fencepost scenarios {shown}` lists");
            return Err(miette!(
                help = help,
                "`{shown}` is a group, and `--out` writes one scenario"
            )
            .into());
        }
        Err(_) => output::to_stdout(|out| list(out, &named))?,
    }
    Ok(Ending::AsExpected)
}

fn all() -> impl Iterator<Item = &'static Known> {
    corpus::scenarios().iter().chain(corpus::hunts())
}

fn groups(is_wanted: impl Fn(&str) -> bool) -> BTreeSet<&'static str> {
    all().map(|known| known.group).filter(|group| is_wanted(group)).collect()
}

/// Returns the groups that have `name` in their path: `redis`, `sentinel/` or `seeds/redis/sentinel`.
fn groups_named(name: &Path) -> BTreeSet<&'static str> {
    let name = output::with_slashes(name).to_lowercase();
    let name = format!("/{}/", name.trim_start_matches("./").trim_end_matches('/'));
    groups(|group| format!("/seeds/{group}/").contains(&name))
}

fn list(out: &mut Out<'_>, groups: &BTreeSet<&str>) -> io::Result<()> {
    let read =
        |known: &'static Known| Some((known, Scenario::from_toml(known.name, known.toml).ok()?));
    let scenarios: Vec<(&Known, Scenario)> = all().filter_map(read).collect();
    let width = all().map(|known| known.name.len()).max().unwrap_or_default() + 2;
    let (hunts, others): (Vec<&str>, Vec<&str>) =
        groups.iter().partition(|group| **group == "hunts");
    for (heading, groups) in [
        ("Known failures, with their cures indented below them: `fencepost run NAME`", others),
        ("Scenarios with random faults: `fencepost hunt NAME`", hunts),
    ] {
        if !groups.is_empty() {
            writeln!(out, "{heading}\n")?;
        }
        for group in groups {
            writeln!(out, "{group}/")?;
            let members = || scenarios.iter().filter(|(known, _)| known.group == group);
            let is_cure_of =
                |cure: &Scenario, it: &Known| cure.cures.iter().any(|name| name == it.name);
            for (known, scenario) in members() {
                if members().any(|(failure, _)| is_cure_of(scenario, failure)) {
                    continue;
                }
                writeln!(out, "  {:<width$}  {}", known.name, scenario.title)?;
                for (cure, it) in scenarios.iter().filter(|(_, it)| is_cure_of(it, known)) {
                    writeln!(out, "  {:<width$}  {}", format!("  {}", cure.name), it.title)?;
                }
            }
            writeln!(out)?;
        }
    }
    writeln!(out, "`fencepost scenarios GROUP/` lists one group.")?;
    writeln!(out, "`fencepost scenarios NAME --out FILE` writes one to a file that you can change.")
}
