//! The short answer: what breaks the lock, what to change, and the next command.

use std::cmp::Reverse;

use anstyle::Style;
use fencepost_product::Group;
use unicode_width::UnicodeWidthStr as _;

use super::effect::worse;
use super::text::{DIM, TextOptions, head_text, painted};
use crate::check::question::shown;
use crate::check::report::{CheckReport, Tried};
use crate::check::times::about;
use crate::check::{Assumed, groups};
use crate::judge::Level;
use crate::writing::paint::{PAGE_WIDTH, Styled as _, printable};

const MOST_LINES: usize = 25;

/// An answer has empty lines only if it is no longer than this.
const USUAL_LINES: usize = 20;

/// The columns for the name and the level of a group.
const NAME_WIDTH: usize = 13;
const LEVEL_WIDTH: usize = 12;

pub const SCOPE: &str =
    "This judges the library as correctly used. `fencepost try` judges your code.";
const NO_LOCK: &str = "No lock is needed for one statement: `UPDATE stock SET pieces=pieces-1 WHERE id=:id AND pieces>0`";

/// Shows the lock, its level and its groups.
pub fn brief_text(report: &CheckReport, options: &TextOptions<'_>) -> String {
    head_text(report, options)
        + &painted(options, |screen| {
            for (name, level, cause) in causes(report) {
                let first = format!("{name:<NAME_WIDTH$}{:<LEVEL_WIDTH$}", level.as_str());
                screen.paragraph(
                    if cause.is_empty() { first.trim_end() } else { &first },
                    level.style(),
                    &cause,
                )?;
            }
            remarks(report).iter().try_for_each(|it| screen.paragraph("", Style::new(), it))?;
            screen.paragraph("", DIM, &tried(report))?;
            screen.paragraph("", DIM, SCOPE)
        })
}

/// Returns each group with its level and the fault that leads to it. Further faults with that level follow if there is room.
pub fn causes(report: &CheckReport) -> Vec<(&'static str, Level, String)> {
    let cause = |(group, it): (Group, &crate::check::GroupReport)| {
        let room = || report.room().filter(|_| group == groups::delays(&report.assumed));
        let cause = it.cause.clone().or_else(room).unwrap_or_default();
        let others = groups::items(report, group).into_iter().skip(1);
        let others: Vec<String> = others
            .filter(|other| other.level == it.level && it.level > Level::NotJudged)
            .map(|it| it.name)
            .collect();
        let longer = [
            format!("{cause}; also {}", others.join(", ")),
            format!("{cause} (+{} more)", others.len()),
        ];
        let fits = |text: &String| {
            !others.is_empty() && NAME_WIDTH + LEVEL_WIDTH + text.width() <= PAGE_WIDTH
        };
        (it.name, it.level, longer.into_iter().find(fits).unwrap_or(cause))
    };
    Group::ALL.into_iter().zip(&report.groups).map(cause).collect()
}

/// Returns what the groups do not say: which outage needs longer work, and why an overlap loses no data.
pub fn remarks(report: &CheckReport) -> Vec<String> {
    let long = report.cases.iter().filter(|it| it.needs_long_work && it.level > Level::Overlaps);
    let long = long.min_by_key(|it| (Reverse(it.level), it.hold_ms));
    let long = long
        .filter(|it| report.groups.iter().all(|group| group.cause.as_ref() != Some(&it.summary)));
    let long = long.map(|it| {
        format!("From {} of work, {} {}.", about(it.hold_ms), it.sentence.0, it.sentence.1)
    });
    let is_kept = report.level == Level::Overlaps && report.is_all_judged();
    long.into_iter()
        .chain(is_kept.then(|| format!("No data is lost{}", report.protection.in_words())))
        .collect()
}

/// Whether the lock needs no change, if the user accepts overlaps.
fn is_protected(report: &CheckReport) -> bool {
    report.level == Level::Overlaps && report.protection.is_by_design() && report.is_all_judged()
}

fn tried(report: &CheckReport) -> String {
    let Tried { moments, runs, .. } = report.search;
    let tried =
        if runs > 0 { format!("Tried {moments} moments in {runs} runs. ") } else { String::new() };
    match report.is_all_judged() || report.level == Level::NotJudged {
        true if report.assumed == Assumed::default() => {
            tried + "--assume pause=5s,cut=5s sets limits; --full shows all."
        }
        true => tried + "--full shows each margin, case and cure.",
        false => tried + "Some faults were not judged: --full names them.",
    }
}

/// The recommendation in words.
pub struct Advice<'r> {
    pub change: String,
    pub code: &'r str,
    /// The result of the change, and the way without a lock.
    pub after: Vec<String>,
}

/// `None` if the lock needs no change, or the check has not looked for one.
pub fn advice(report: &CheckReport) -> Option<Advice<'_>> {
    let no_lock = Vec::from_iter((!report.margins.is_empty()).then(|| NO_LOCK.to_owned()));
    let Some(it) = &report.recommendation else {
        let change =
            "The check has found no change that gives this lock a better level.".to_owned();
        return (report.is_advised && !is_protected(report)).then_some(Advice {
            change,
            code: "",
            after: no_lock,
        });
    };
    let why = if it.replaces_lock { " No tried change of your lock is as good." } else { "" };
    let mut result = match it
        .groups
        .iter()
        .find(|group| group.level == it.level)
        .and_then(|it| it.cause.as_ref())
    {
        _ if it.level == Level::Overlaps => {
            // The store's token protects the data under any lock.
            let is_sure = it.is_confirmed || it.has_token_of_store;
            let subject = if is_sure { "it" } else { "a short search" };
            format!("Then {subject} loses no data{}", it.after.protection.in_words())
        }
        Some(cause) => format!("That repairs only a part, and leaves {}: {cause}.", it.level),
        None => "Then it holds.".to_owned(),
    };
    result += &worse(report, &it.after.margins, &it.after.cases);
    let second = it.second_choice.iter().map(|it| format!("Second choice: {it}.")).collect();
    let label =
        if is_protected(report) { "Only if the work itself must not overlap" } else { "Change" };
    let change = format!("{label}: {}.{why}", it.changes.join(" + "));
    Some(Advice {
        change,
        code: &it.code,
        after: [vec![format!("{result} {}", it.catch)], second, no_lock].concat(),
    })
}

/// Shows the recommendation and the next command. They follow [`brief_text`], and get the lines that it leaves.
pub fn advice_text(report: &CheckReport, options: &TextOptions<'_>) -> String {
    let used = brief_text(report, options).lines().count();
    let within = |most, has_gaps| {
        Some(with_code(report, options, has_gaps, true))
            .filter(|it| used + it.lines().count() <= most)
    };
    within(USUAL_LINES, true)
        .or_else(|| within(MOST_LINES, false))
        .unwrap_or_else(|| with_code(report, options, false, false))
}

pub fn with_code(
    report: &CheckReport,
    options: &TextOptions<'_>,
    has_gaps: bool,
    has_code: bool,
) -> String {
    let gap = if has_gaps { "\n" } else { "" };
    painted(options, |screen| {
        if let Some(Advice { change, code, after }) = advice(report) {
            screen.plain(gap)?;
            screen.paragraph("", Style::new().bold(), &change)?;
            // A part of the code would look like a whole cure.
            let code = if has_code { code } else { "--full has the code." };
            let indent = if code.lines().all(|it| it.len() + 2 <= PAGE_WIDTH) { "  " } else { "" };
            code.lines().try_for_each(|line| screen.plain(&format!("{indent}{line}\n")))?;
            after.iter().try_for_each(|line| screen.paragraph("", Style::new(), line))?;
        }
        options
            .command
            .map_or(Ok(()), |command| screen.plain(&format!("{gap}{}", next(report, command))))
    })
}

/// Returns the further arguments with which the check passes.
pub fn passing(report: &CheckReport) -> Option<String> {
    let (after, settings) = match &report.recommendation {
        _ if report.passes() => return None,
        Some(it) if !is_protected(report) => (&*it.after, shown(&it.settings)),
        _ => (report, String::new()),
    };
    match after.level {
        Level::Holds => Some(settings),
        _ => (is_protected(after) || after.passes()).then(|| settings + " --accept overlaps"),
    }
}

fn next(report: &CheckReport, command: &str) -> String {
    let is_open = report.recommendation.as_ref().is_some_and(|it| !it.is_confirmed);
    let label = if is_open && !is_protected(report) { "Confirm it:" } else { "This passes:" };
    let passing = passing(report).map(|more| wrapped(label, &format!("{command}{more}")));
    let (label, command) = match report.worst_run() {
        _ if report.passes() => {
            ("Next, your code:", "fencepost try --assume everyday -- YOUR-PROGRAM".to_owned())
        }
        Some(name) if is_protected(report) => {
            ("See it overlap:", format!("{command} --run {name}"))
        }
        Some(name) => ("See it fail:", format!("{command} --run {name}")),
        None => ("Next:", format!("{command} --full")),
    };
    passing.unwrap_or_default() + &wrapped(label, &command)
}

/// Breaks a long command in a way that a shell accepts.
fn wrapped(label: &str, command: &str) -> String {
    let mut text = label.to_owned();
    for (place, part) in command.split(" --").enumerate() {
        let part = if place == 0 { format!(" {part}") } else { format!(" --{part}") };
        let is_in_quotes = text.matches('\'').count() % 2 == 1;
        if text.lines().last().unwrap_or_default().width() + part.width() + 2 > PAGE_WIDTH
            && !is_in_quotes
        {
            text += " \\\n ";
        }
        text.extend(part.chars().map(printable));
    }
    text + "\n"
}
