//! The second half of the short answer: what to change, and the next commands.

use std::fmt;

use anstyle::Style;
use fencepost_scenario::fix::Syntax;
use fencepost_timeline::paint::{PAGE_WIDTH, printable};
use fencepost_world::judge::Level;
use unicode_width::UnicodeWidthStr as _;

use super::effect::worse;
use super::text::{Screen, TextOptions, painted, paragraph};
use crate::answer::report::CheckReport;
use crate::answer::sentences::in_words;
use crate::fix::recommend::Part;

const NO_LOCK: &str = "You need no lock if one statement can make the whole change: \
                       `UPDATE stock SET items = items - 1 WHERE id = :id AND items > 0`";

const VERSION: &str = "A version column is enough in the place of the token, if each write follows a read of the \
                       same row. Your ORM may have one already. `--set shop.token_from=version` checks it, and \
                       `--about` shows its SQL.";

/// Shows the recommendation and the next commands. They follow [`brief_text`](super::brief_text).
pub fn advice_text(report: &CheckReport, options: &TextOptions<'_>) -> String {
    painted(options, |screen| {
        write(screen, report)?;
        options.command.map_or(Ok(()), |command| screen.plain(&next(report, command)))
    })
}

/// Writes each change with its code, and then their result.
pub fn write(screen: &mut Screen<'_>, report: &CheckReport) -> fmt::Result {
    for (heading, Part { code, catch, requirement, .. }) in fixes(report) {
        paragraph(screen, Style::new().bold(), &heading)?;
        let indent = if code.lines().all(|it| it.len() + 2 <= PAGE_WIDTH) { "  " } else { "" };
        for (number, line) in code.lines().enumerate() {
            let begins_step = number == 0 || line.starts_with("-- ") && line.ends_with(':');
            screen.plain(&format!("{}{indent}{line}\n", if begins_step { "\n" } else { "" }))?;
        }
        paragraph(screen, Style::new(), &format!("Note: {catch}"))?;
        requirement.map_or(Ok(()), |line| screen.paragraph("", Style::new(), line))?;
    }
    closing(report).try_for_each(|it| paragraph(screen, Style::new(), &it))
}

/// Returns the paragraphs below the changes.
pub fn closing(report: &CheckReport) -> impl Iterator<Item = String> {
    let version =
        report.recommendation.iter().filter(|it| it.is_version_enough).map(|_| VERSION.to_owned());
    result(report).into_iter().chain(version).chain(report.over_budget.iter().cloned())
}

/// Returns the recommended changes, each with its heading.
pub fn fixes(report: &CheckReport) -> impl Iterator<Item = (String, &Part)> {
    let all = report.recommendation.as_ref().map_or(&[][..], |it| &it.parts);
    all.iter().zip(1..).map(move |(fix, number)| {
        let part =
            if all.len() > 1 { format!(", part {number} of {}", all.len()) } else { String::new() };
        let need =
            if is_protected(report) { " (only if the work itself must not overlap)" } else { "" };
        (format!("Fix{part}{need}: {}.", fix.instruction), fix)
    })
}

/// Says what the changes achieve. `None` if the lock needs no change, or the check has not looked for one.
fn result(report: &CheckReport) -> Option<String> {
    let Some(it) = &report.recommendation else {
        let noun = report.lock.noun();
        return (report.is_advised && !is_protected(report)).then(|| {
            format!("The check has found no change that gives this {noun} a better level.")
        });
    };
    let noun = it.after.lock.noun();
    let result = match it.level {
        Level::Holds => format!("With this fix, the {noun} holds."),
        Level::Overlaps if report.level == Level::Overlaps => {
            "With this fix, only a fault lets two clients act at once.".to_owned()
        }
        Level::Overlaps => {
            let is_sure = it.is_confirmed || it.is_protected_by_store;
            let data =
                if is_sure { "no data is lost" } else { "a short search finds no lost data" };
            format!("With this fix, {data}{}", it.after.protection.in_words())
        }
        level => format!(
            "This fix repairs only a part. The {noun} {}{}.",
            in_words(level),
            it.after.worst_cause().map(|it| format!(": {it}")).unwrap_or_default()
        ),
    };
    let why = if it.replaces_lock {
        " The check has found no change of your own lock that is as good."
    } else {
        ""
    };
    Some(result + why)
}

/// Returns what only `--full` and the page say about the recommendation.
pub fn side_remarks(report: &CheckReport) -> Vec<String> {
    let mut all = Vec::new();
    if let Some(it) = &report.recommendation {
        all.extend(
            Some(worse(report, &it.after.margins, &it.after.cases)).filter(|it| !it.is_empty()),
        );
        all.extend(it.second_choice.iter().map(|it| format!("Second choice: {it}.")));
    }
    let is_new = report.lock.is_lock;
    all.extend(
        (is_new && result(report).is_some() && !report.margins.is_empty())
            .then(|| NO_LOCK.to_owned()),
    );
    all
}

/// Whether the lock needs no change, if the user accepts overlaps.
fn is_protected(report: &CheckReport) -> bool {
    report.level == Level::Overlaps && report.protection.is_by_design() && report.is_all_judged()
}

/// Returns the further arguments with which the check passes.
pub fn passing(report: &CheckReport) -> Option<String> {
    let (after, settings) = match &report.recommendation {
        _ if report.passes() => return None,
        Some(it) if !is_protected(report) => {
            (&*it.after, format!(" {}", it.fix.code(Syntax::Options)))
        }
        _ => (report, String::new()),
    };
    match after.level {
        Level::Holds => Some(settings),
        _ => (is_protected(after) || after.passes()).then(|| settings + " --accept overlaps"),
    }
}

pub fn next(report: &CheckReport, command: &str) -> String {
    let label = match &report.recommendation {
        Some(it) if !is_protected(report) && it.is_confirmed => {
            "This check has the fix, and passes:"
        }
        Some(_) if !is_protected(report) => "Confirm the fix with the whole search:",
        _ => "This check accepts the overlaps, and passes:",
    };
    let passing = passing(report).map(|more| wrapped(label, &with_settings(command, &more)));
    let (label, command) = match report.worst_run() {
        _ if report.passes() => (
            match report.lock.is_lock {
                true => {
                    "This answer assumes that you use the lock correctly. Test your own code next:"
                }
                false => "Test your own code next:",
            },
            "fencepost try --assume everyday -- YOUR-PROGRAM".to_owned(),
        ),
        Some(name) if is_protected(report) => {
            ("See an overlap step by step:", format!("{command} --run {name}"))
        }
        Some(name) => ("See the failure step by step:", format!("{command} --run {name}")),
        None => ("See all results:", format!("{command} --full")),
    };
    passing.unwrap_or_default() + &wrapped(label, &command)
}

/// Adds arguments to a command. A new place of the stock takes the place of the old one.
fn with_settings(command: &str, more: &str) -> String {
    let is_place = |it: &str| it.starts_with("set ") && it.contains("stock_in=");
    let has_place = more.split(" --").any(is_place);
    Vec::from_iter(command.split(" --").filter(|it| !(has_place && is_place(it)))).join(" --")
        + more
}

/// Breaks a long command in a way that a shell accepts.
fn wrapped(label: &str, command: &str) -> String {
    let mut text = format!("\n{label}\n ");
    for (place, part) in command.split(" --").enumerate() {
        let part = if place == 0 { format!(" {part}") } else { format!(" --{part}") };
        let is_in_quotes = text.matches('\'').count() % 2 == 1;
        if text.lines().last().unwrap_or_default().width() + part.width() + 2 > PAGE_WIDTH
            && !is_in_quotes
        {
            text += " \\\n   ";
        }
        text.extend(part.chars().map(printable));
    }
    text + "\n"
}
