//! `fencepost new`.

mod program;

use std::fs::File;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use miette::{IntoDiagnostic as _, Report, WrapErr as _, miette};

use super::{Ending, Failed, output, schema};
use fencepost_scenario::scenario::{Backend, Recipe, SCHEMA_FILE as SCHEMA, first};

#[derive(clap::Args)]
pub struct Arguments {
    /// The new file. With --program, the default is a name that suits the program.
    #[arg(value_parser = output::scenario_file(), required_unless_present = "program")]
    file: Option<PathBuf>,
    /// Writes a first program for `fencepost try` with the lock of this library, such as redis-py.
    #[arg(long, value_name = "LIBRARY", conflicts_with_all = ["lock", "on"])]
    program: Option<String>,
    /// The lock: the name of a recipe, such as set-nx, redisson, redlock, zookeeper or lease-row. The default is the usual lock
    /// of the servers in --on, or else set-nx.
    #[arg(long, value_name = "RECIPE", value_parser = read_recipe)]
    lock: Option<Recipe>,
    /// The servers: the name of a backend, such as sentinel or cluster. The default is the first that the lock works on.
    #[arg(long, value_name = "BACKEND", value_parser = read_backend)]
    on: Option<Backend>,
}

pub fn main(arguments: &Arguments) -> Result<Ending, Failed> {
    match (&arguments.program, &arguments.file) {
        (Some(library), file) => program::main(library, file.as_deref()),
        (None, Some(file)) => scenario(arguments, file),
        (None, None) => Err(miette!("name the new file, or a library after --program").into()),
    }
}

fn scenario(arguments: &Arguments, file: &Path) -> Result<Ending, Failed> {
    let recipe = &match (&arguments.lock, &arguments.on) {
        (Some(recipe), _) => recipe.clone(),
        (None, Some(backend)) => {
            usual_lock(backend).ok_or_else(|| miette!("name a lock with --lock"))?.clone()
        }
        (None, None) => Recipe::SetNx(Default::default()),
    };
    let backend = match &arguments.on {
        Some(backend) if !recipe.fits(Some(backend)) => return Err(unfit(recipe, backend).into()),
        Some(backend) => Some(backend.clone()),
        None if !recipe.is_lock() => None,
        None => recipe.backends().into_iter().next(),
    };
    let text = first(recipe, backend.as_ref(), &output::quoted(file));
    write(file, &text)
        .into_diagnostic()
        .wrap_err_with(|| format!("cannot write {}", file.display()))?;
    let schema = write_schema(file)
        .into_diagnostic()
        .wrap_err_with(|| format!("cannot write {SCHEMA} beside {}", file.display()))?;
    output::to_stdout(|out| {
        writeln!(
            out,
            "{} is written. To look for failures, run: fencepost hunt {0}",
            output::quoted(file)
        )?;
        if schema {
            writeln!(
                out,
                "{SCHEMA} is written beside it. Editors use it to complete and check the keys."
            )?;
        }
        Ok(())
    })?;
    Ok(Ending::AsExpected)
}

/// Returns the lock after which the servers are named, or else the first that was made for them, or else the first that fits.
fn usual_lock(backend: &Backend) -> Option<&'static Recipe> {
    let is_other = |it: Option<&Backend>| it.map(Backend::as_str) != Some(backend.as_str());
    let fitting = Recipe::list().iter().filter(|it| it.is_lock() && it.fits(Some(backend)));
    fitting.min_by_key(|it| {
        (is_other(Backend::named(it.as_str()).as_ref()), is_other(it.backends().first()))
    })
}

/// Writes the schema beside a scenario, unless one is there.
fn write_schema(scenario: &Path) -> io::Result<bool> {
    match write(&scenario.with_file_name(SCHEMA), &schema::json()) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Ok(false),
        written => written.map(|()| true),
    }
}

/// Never writes over a file that is there.
fn write(file: &Path, text: &str) -> io::Result<()> {
    File::create_new(file)?.write_all(text.as_bytes())
}

fn unfit(recipe: &Recipe, backend: &Backend) -> Report {
    let (recipe_name, backend) = (recipe.as_str(), backend.as_str());
    let fitting = recipe.backends();
    let fitting: Vec<&str> = fitting.iter().map(Backend::as_str).collect();
    let help = format!("`{recipe_name}` locks on: {}", fitting.join(", "));
    miette!(help = help, "`{recipe_name}` cannot lock on `{backend}`")
}

fn read_recipe(name: &str) -> Result<Recipe, String> {
    let names = || Recipe::list().iter().map(Recipe::as_str).collect::<Vec<_>>().join(", ");
    Recipe::named(name).ok_or_else(|| format!("expected one of: {}", names()))
}

/// Reads a backend's name, the full one or a short one.
pub fn read_backend(name: &str) -> Result<Backend, String> {
    let names = || Backend::list().iter().map(Backend::as_str).collect::<Vec<_>>().join(", ");
    Backend::named(name).ok_or_else(|| format!("expected one of: {}", names()))
}

#[cfg(test)]
mod tests {
    use fencepost_scale::scaled;

    use super::*;
    use fencepost_explore::hunt::Hunt;
    use fencepost_scenario::scenario::Scenario;
    use fencepost_world::judge::ViolationKind::TwoHolders;

    #[test]
    fn every_lock_on_every_backend_that_fits_gives_a_scenario_that_runs() {
        for recipe in Recipe::list() {
            let none = if recipe.is_lock() { None } else { Some(None) };
            let fitting = recipe.backends().into_iter().map(Some);
            for backend in none.into_iter().chain(fitting) {
                let text = first(recipe, backend.as_ref(), "first.toml");
                let scenario = Scenario::from_toml("first.toml", &text).unwrap();
                assert_eq!(scenario.lock, *recipe, "the defaults are the lock's own");
                let report = Hunt::new(scenario, 0..scaled(1, 5)).run().unwrap();
                assert_eq!((report.seeds, report.failed_seeds), (scaled(1, 5), 0), "{text}");
            }
        }
    }

    #[test]
    fn a_first_scenario_finds_what_is_wrong_with_its_lock() {
        let (lock, redis) = (Recipe::named("set-nx").unwrap(), Backend::named("redis"));
        let text = first(&lock, redis.as_ref(), "first.toml");
        let scenario = Scenario::from_toml("first.toml", &text).unwrap();
        let report = Hunt::new(scenario, 0..100).run().unwrap();
        // A sale of one piece has two holders in two of these seeds.
        assert!(report.violations_by_kind.get(&TwoHolders) > Some(&5), "{report:?}");
    }
}
