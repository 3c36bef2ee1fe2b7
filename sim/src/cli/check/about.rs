//! What `check` says without a run: the list of locks, and the model of one.

use std::io::{self, Write as _};

use fencepost_core::lean::Order as _;
use fencepost_timeline::paint::{PAGE_WIDTH, wrap};

use super::output;
use fencepost_check::{Check, KnownLock, Question, known_locks};
use fencepost_scenario::fix::NEEDS_SYNCHRONOUS_REPLICATION;
use fencepost_scenario::scenario::{Backend, Recipe};

/// Lists the known locks by language: all, or those that run on these servers.
pub fn list(out: &mut output::Out<'_>, servers: Option<&Backend>) -> io::Result<()> {
    let mut locks = known_locks();
    locks.retain(|lock| servers.is_none() || Question::about(&lock.name, servers, &[]).is_ok());
    let languages: Vec<String> = locks.iter().map(|lock| lock.language.clone()).collect();
    locks.order_by_key(|lock| languages.iter().position(|language| *language == lock.language));
    let width = locks.iter().map(|lock| lock.name.len()).max().unwrap_or_default();
    let mut language = "";
    for lock in &locks {
        if lock.language != language {
            writeln!(out, "{}{}", if language.is_empty() { "" } else { "\n" }, lock.language)?;
            language = &lock.language;
        }
        let on = match &lock.missing {
            Some(_) => "not modelled yet".to_owned(),
            None => format!("on {}", lock.on.join(", ")),
        };
        let class = format!("{} {}, {}", lock.library, lock.version, lock.lock);
        writeln!(out, "  {:<width$}  {class}; {on}", lock.name)?;
    }
    let fitting =
        Recipe::list().iter().filter(|it| servers.is_none() || it.is_lock() && it.fits(servers));
    let recipes: Vec<&str> = fitting.map(Recipe::as_str).collect();
    writeln!(out, "\nRecipes, for a lock of your own")?;
    wrap(&recipes.join(", "), PAGE_WIDTH - 2)
        .iter()
        .try_for_each(|line| writeln!(out, "  {line}"))?;
    writeln!(out, "\nExample: fencepost check redis-py --on sentinel --set timeout=10s")
}

/// Describes the model of a lock.
pub fn about(question: &Question) -> String {
    let mut text = String::new();
    let mut add = |title: &str, lines: &[String]| {
        if !lines.is_empty() {
            text += &format!("{title}\n");
            lines.iter().for_each(|line| text += &format!("  {line}\n"));
        }
    };
    add("Warnings", &question.warnings.iter().map(ToString::to_string).collect::<Vec<_>>());
    if let Some(lock) = &question.lock {
        let KnownLock { library, version, lock: class, .. } = lock;
        let servers = question.scenario.backend.as_ref().map_or("these servers", Backend::as_str);
        let run = match question.run_version() {
            Some(run) => format!(
                "The real {library} {run} was run on {servers}, and compared with the model."
            ),
            None => match &lock.partly_run {
                Some(client) => format!(
                    "The real {client} was run under some faults, and compared with the model."
                ),
                None => format!("No real library was run on {servers}."),
            },
        };
        let evidence = [format!("Source: {}", lock.source), run];
        add(&format!("{library} {version}, {class}"), &evidence);
        let options = lock.options.iter().map(|(name, key)| format!("{name} sets lock.{key}"));
        add("Options for --set", &options.collect::<Vec<_>>());
        add("Differences between the library and the model", &question.differences());
        add("Not verified", &lock.unverified);
    }
    for (change, code) in Check::new(question.clone()).cure_codes() {
        add(&format!("Fix: {change}"), &code.lines().map(str::to_owned).collect::<Vec<_>>());
    }
    add("For each fix in SQL", &[NEEDS_SYNCHRONOUS_REPLICATION.to_owned()]);
    let scenario = question.scenario.to_toml();
    add("The model as a scenario", &scenario.lines().map(str::to_owned).collect::<Vec<_>>());
    text
}
