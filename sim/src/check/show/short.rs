//! Puts the margins and cases into few rows, so that the text fits one screen. The page has a row for each.

use std::cmp::Reverse;

use super::rows::{self, MARGIN_COLUMNS, NOTICED_MS};
use crate::check::case::Case;
use crate::check::margin::Margin;
use crate::check::report::CheckReport;
use crate::check::times::about;
use crate::judge::Level;

pub const CASE_COLUMNS: [&str; 2] = ["level", "cases (how long other clients are blocked): cause"];

/// With more rows of cases, a cause does not say which of the case's runs was the worst.
const MOST_LONG_ROWS: usize = 5;

/// The cells of a row, and its worst level.
pub type Cells = (Vec<String>, Level);

/// Returns the head and a row for each fault. A cell has the sizes for both holds where they differ.
pub fn margins(report: &CheckReport) -> (Vec<String>, Vec<Cells>) {
    let has_limits = report.margins.iter().any(|it| it.assumed_ms.is_some());
    let columns = MARGIN_COLUMNS.len() - usize::from(!has_limits);
    let mut head: Vec<String> =
        MARGIN_COLUMNS[..columns].iter().map(|it| (*it).to_owned()).collect();
    let margins: Vec<&Margin> = rows::margins(report).into_iter().map(|(_, it)| it).collect();
    let faults = || margins.chunk_by(|one, next| one.fault == next.fault);
    if let Some(group) = faults().find(|group| group.len() > 1) {
        head[1] = format!("{} ({} work)", head[1], each(group, |it| about(it.hold_ms)));
    }
    let row = |group: &[&Margin]| {
        let worst = group
            .iter()
            .min_by_key(|it| (Reverse(it.level), it.breaks_from().unwrap_or(u64::MAX)))?;
        let mut cells = rows::margin_cells(worst.fault, worst);
        cells[1] = each(group, |it| rows::size(it, it.two_holders_ms));
        cells[2] = each(group, |it| rows::size(it, it.lost_data_ms));
        cells.truncate(columns);
        Some((cells, worst.level))
    };
    (head, faults().filter_map(row).collect())
}

/// Returns a text for each hold, or one for all if it is the same.
fn each(group: &[&Margin], text: impl Fn(&Margin) -> String) -> String {
    let mut texts: Vec<String> = group.iter().map(|it| text(it)).collect();
    texts.dedup();
    texts.join(" / ")
}

/// Returns one row for all cases with the same level and cause, the worst first.
pub fn cases(report: &CheckReport) -> Vec<Cells> {
    let long = cases_by(report, |case| case.cause.as_ref());
    if long.len() <= MOST_LONG_ROWS {
        return long;
    }
    cases_by(report, |case| case.short_cause.as_ref().or(case.cause.as_ref()))
}

fn cases_by(report: &CheckReport, cause: fn(&Case) -> Option<&String>) -> Vec<Cells> {
    let mut groups: Vec<((Level, String), Vec<String>)> = Vec::new();
    for (name, case) in rows::cases(report) {
        let hold = (name != case.name).then(|| format!(", with {} work", about(case.hold_ms)));
        let cause = cause(case).map(|cause| format!(": {cause}"));
        let result = (case.level, hold.unwrap_or_default() + &cause.unwrap_or_default());
        match groups.iter_mut().find(|group| group.0 == result) {
            Some(group) => group.1.push(with_wait(case)),
            None => groups.push((result, vec![with_wait(case)])),
        }
    }
    groups.sort_by_key(|((level, _), _)| Reverse(*level));
    let row = |((level, rest), names): ((Level, String), Vec<String>)| {
        (vec![level.to_string(), names.join(", ") + &rest], level)
    };
    groups.into_iter().map(row).collect()
}

fn with_wait(case: &Case) -> String {
    if case.blocked_ms < NOTICED_MS {
        case.name.to_owned()
    } else {
        format!("{} ({})", case.name, rows::blocked(case))
    }
}
