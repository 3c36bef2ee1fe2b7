//! Turns the options into the settings of a trial, and refuses those that do not go together.

use fencepost_scenario::scenario::Backend;
use fencepost_try_runner::{self as trial, SavedPlan, Settings, TrialError};
use miette::{IntoDiagnostic as _, Report, miette};

use super::arguments::{Arguments, Clock, TrialFormat};
use crate::cli::serve;

/// The options of the command line take the place of those of a saved plan.
pub(super) fn settings(
    arguments: &Arguments,
    saved: Option<&SavedPlan>,
) -> Result<Settings, Report> {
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
        settings.backend = on.clone().installed_like(&settings.backend);
    }
    if let Some(name) = &arguments.release {
        if !arguments.with.is_empty() && is_foreign_release(name, &settings.backend) {
            return Err(miette!(
                "--release: the simulated servers have no release {name}. A path picks that of a real server: `--with /usr/lib/postgresql/15/bin/postgres`"
            ));
        }
        settings.backend.set_version(Some(serve::read_release(name, &settings.backend)?));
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
    settings.names_stock = arguments.stock.is_some();
    settings.seed = arguments
        .seeds
        .as_ref()
        .map(|seeds| seeds.start)
        .or(arguments.seed)
        .unwrap_or(settings.seed);
    settings.time = match arguments.time {
        // Real time has no search.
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
        // A run in real time could not answer.
        settings.time = Some(trial::Time::Virtual);
    }
    if arguments.margins || has_limits {
        settings.troubles.clear();
    }
    saved.map_or(Ok(()), |it| it.check(&settings)).map_err(|why| miette!("--plan: {why}"))?;
    Ok(settings)
}

/// Whether a bare number is far from all releases of the simulated servers.
fn is_foreign_release(name: &str, backend: &Backend) -> bool {
    let major = name.trim().split('.').next().and_then(|it| it.parse::<u32>().ok());
    major.is_some_and(|major| {
        backend.versions().iter().all(|it| !it.as_str().contains(&format!("-{major}")))
    })
}
