//! `fencepost scenarios`.

use std::io::{self, Write as _};
use std::path::PathBuf;

use fencepost::corpus::{self, Known};
use fencepost::scenario::Scenario;

use super::output::{self, Out};
use super::{Ending, Failed, source};

#[derive(clap::Args)]
pub struct Arguments {
    /// The scenario to print. Without it, the command lists all names.
    name: Option<PathBuf>,
    /// Writes the scenario to this file, for you to change.
    #[arg(long, value_name = "FILE", requires = "name", value_parser = output::scenario_file())]
    out: Option<PathBuf>,
}

pub fn main(arguments: &Arguments) -> Result<Ending, Failed> {
    let Some(name) = &arguments.name else {
        output::to_stdout(list)?;
        return Ok(Ending::AsExpected);
    };
    let (_, text) = source::text(name)?;
    output::text(arguments.out.as_deref(), &text)?;
    Ok(Ending::AsExpected)
}

fn list(out: &mut Out<'_>) -> io::Result<()> {
    let all = || corpus::scenarios().iter().chain(corpus::hunts());
    let width = all().map(|known| known.name.len()).max().unwrap_or_default();
    let mut group = |title: &str, group: &[Known]| {
        writeln!(out, "{title}")?;
        for known in group {
            let title = Scenario::from_toml(known.name, known.toml).map(|known| known.title);
            writeln!(out, "  {:<width$}  {}", known.name, title.unwrap_or_default())?;
        }
        writeln!(out)
    };
    group("Known failures and their cures: `fencepost run NAME`", corpus::scenarios())?;
    group("Scenarios with random faults: `fencepost hunt NAME`", corpus::hunts())?;
    writeln!(out, "`fencepost scenarios NAME --out FILE` writes one to a file that you can change.")
}
