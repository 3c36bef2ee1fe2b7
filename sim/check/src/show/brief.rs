//! The first half of the short answer: what breaks the lock, and what the check has assumed.

use std::cmp::Reverse;

use anstyle::Style;
use fencepost_product::Group;
use fencepost_report::html::drawing::capitalised;
use fencepost_timeline::paint::Styled as _;
use fencepost_world::judge::Level;

use super::rows;
use super::text::{TextOptions, head_text, painted, paragraph};
use crate::answer::groups;
use crate::answer::report::{CheckReport, GroupReport};
use fencepost_subject::times::about;

/// The columns for the name and the level of a group.
const NAME_WIDTH: usize = 18;
const LEVEL_WIDTH: usize = 13;

/// The names of [`Group::ALL`] for a reader.
pub const GROUPS: [&str; 3] = ["everyday faults", "outages", "long delays"];

pub const SCOPE: &str =
    "The check assumes that you use the library correctly. `fencepost try` tests your own code.";

/// Shows the lock, its level and its groups.
pub fn brief_text(report: &CheckReport, options: &TextOptions<'_>) -> String {
    head_text(report, options)
        + &painted(options, |screen| {
            screen.end_line()?;
            for (name, level, cause) in causes(report) {
                let first = format!("  {name:<NAME_WIDTH$}{:<LEVEL_WIDTH$}", level.as_str());
                screen.paragraph(
                    if cause.is_empty() { first.trim_end() } else { &first },
                    level.style(),
                    &cause,
                )?;
            }
            let mut all = remarks(report).into_iter().chain(doubt(report));
            all.try_for_each(|it| paragraph(screen, Style::new(), &it))?;
            screen.end_line()?;
            // With a line for each sentence, no number is parted from its unit.
            for sentence in rows::assumptions(report).split_inclusive(". ") {
                screen.paragraph("", Style::new(), sentence)?;
            }
            Ok(())
        })
}

/// Returns each group with its level, and a sentence about the fault that leads to it.
pub fn causes(report: &CheckReport) -> Vec<(&'static str, Level, String)> {
    let cause = |((group, name), it): ((Group, &'static str), &GroupReport)| {
        let room = || report.room().filter(|_| group == groups::delays(&report.assumed));
        let cause = it.cause.as_ref().map(|it| capitalised(it) + ".");
        (name, it.level, cause.or_else(room).unwrap_or_default())
    };
    Group::ALL.into_iter().zip(GROUPS).zip(&report.groups).map(cause).collect()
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
        .chain(report.missing.in_words())
        .collect()
}

/// Says why the real lock may be worse than its level.
fn doubt(report: &CheckReport) -> Option<String> {
    if !report.is_all_judged() && report.level != Level::NotJudged {
        return Some(match &report.failure {
            Some(why) => format!("The result is incomplete: {why}."),
            None => "Some faults were not judged. --full names them.".to_owned(),
        });
    }
    rows::evidence(&report.lock).filter(|_| report.passes() && report.lock.run_version.is_none())
}
