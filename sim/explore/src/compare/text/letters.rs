//! The table of letters: which fault breaks which lock.

use std::fmt::{self, Write};

use anstyle::Style;
use fencepost_scenario::seeds::show_range;
use fencepost_timeline::paint::{PAGE_WIDTH, Painter, Styled as _};
use fencepost_timeline::words::count;
use fencepost_world::judge::{Level, ViolationKind};

use crate::compare::{Column, CompareReport, RowReport, letter};
use crate::hunt::wilson;

/// The most and the fewest characters to which a cell is cut if the table is too wide.
const ROOM: std::ops::RangeInclusive<usize> = 3..=8;

pub fn write<W: Write>(painter: &mut Painter<'_, W>, report: &CompareReport) -> fmt::Result {
    painter.paragraph("", Style::new().bold(), "Which fault breaks which lock")?;
    painter.paragraph("", Style::new(), &about(report))?;
    painter.end_line()?;
    let is_cut = table(painter, report)?;
    painter.end_line()?;
    legend(painter, is_cut)
}

/// Explains the cells.
pub fn about(report: &CompareReport) -> String {
    let seeds = report.seeds.end.saturating_sub(report.seeds.start);
    format!(
        "Each cell has {} ({}), {} buyers, and leases or sessions of {} s{}. The column of a fault has up to 3 \
         faults of that kind in each run, `calm` has none, and `mixed` has up to 6 of all kinds. `fenced` is \
         `mixed` with a store that checks tokens on reads and writes. If none of {seeds} seeds shows a \
         violation, {} of all seeds may still show one (95 % interval).",
        count(seeds, "seed", "seeds"),
        show_range(&report.seeds),
        report.buyers,
        report.lease_ms / 1_000,
        other_leases(report),
        at_most(seeds),
    )
}

/// The rows with a lease of their own: ` (rlock-sentinel: 30 s)`.
fn other_leases(report: &CompareReport) -> String {
    let other = |row: &RowReport| {
        let lease_ms = row.lease_ms.filter(|lease| *lease != report.lease_ms)?;
        Some(format!("{}: {} s", row.name, lease_ms / 1_000))
    };
    let others: Vec<String> = report.rows.iter().filter_map(other).collect();
    if others.is_empty() { String::new() } else { format!(" ({})", others.join(", ")) }
}

/// Returns the highest rate that is compatible with no violation in these seeds.
#[expect(clippy::float_arithmetic, reason = "statistics to print: no run depends on them")]
fn at_most(seeds: u64) -> String {
    format!("up to {:.1} %", wilson(0, seeds).high * 100.0)
}

/// The rows and the columns, a few letters in each cell. Returns whether some cells have more
/// letters than the page has room for.
fn table<W: Write>(
    painter: &mut Painter<'_, W>,
    report: &CompareReport,
) -> Result<bool, fmt::Error> {
    let names = report.rows.iter().map(|row| row.name.len()).max().unwrap_or_default() + 1;
    let widths = |most: usize| {
        let width = |column| {
            let cells = report.rows.iter().map(|row| cut(&shown(row, column), most));
            let cells = cells.map(|cell| cell.chars().count());
            cells.chain([column.short().len()]).max().unwrap_or_default()
        };
        Column::of_faults().map(|column| (column, width(column))).collect::<Vec<_>>()
    };
    let fits = |most: &usize| {
        let columns: usize = widths(*most).iter().map(|(_, width)| width + 1).sum();
        names + columns <= PAGE_WIDTH
    };
    let most = ROOM.rev().find(fits).unwrap_or(*ROOM.start());
    let columns = widths(most);
    let mut head = format!("{:names$}", "");
    for (column, width) in &columns {
        write!(head, " {:<width$}", column.short())?;
    }
    painter.styled(Style::new().dimmed(), head.trim_end())?;
    painter.end_line()?;
    let mut is_cut = false;
    for row in &report.rows {
        painter.plain(&format!("{:names$}", row.name))?;
        for (place, (column, width)) in columns.iter().enumerate() {
            let all = shown(row, *column);
            let shown = cut(&all, most);
            is_cut |= shown != all;
            let is_last = place + 1 == columns.len();
            let width = if is_last { 0 } else { *width };
            let level =
                row.cell(*column).map(|cell| cell.level).filter(|it| *it > Level::NotJudged);
            let style = level.map_or(Style::new(), Level::style);
            painter.plain(" ")?;
            painter.styled(style, &format!("{shown:width$}"))?;
        }
        painter.end_line()?;
    }
    Ok(is_cut)
}

/// Cuts a cell to `most` characters. A plus stands for the missing letters.
fn cut(shown: &str, most: usize) -> String {
    if shown.chars().count() <= most {
        return shown.to_owned();
    }
    let end = if shown.ends_with('!') { "+!" } else { "+" };
    let letters = shown.chars().take(most - end.len());
    letters.chain(end.chars()).collect()
}

/// Returns the text of a cell in the table of letters.
pub fn shown(row: &RowReport, column: Column) -> String {
    let Some(cell) = row.cell(column) else { return "–".to_owned() };
    let mut letters = cell.letters();
    if cell.failed_seeds > 0 {
        letters.push('!');
    }
    match (letters.is_empty(), cell.is_telling()) {
        (false, _) => letters,
        (true, true) => "·".to_owned(),
        (true, false) => "?".to_owned(),
    }
}

/// Returns the kinds of violations of each level, the worst level first.
pub fn kinds_by_level() -> [(Level, Vec<ViolationKind>); 3] {
    [Level::LosesData, Level::GetsStuck, Level::Overlaps].map(|level| {
        // No row asks for lost locks.
        let kinds = ViolationKind::BUILT_IN
            .iter()
            .copied()
            .filter(|it| !matches!(it, ViolationKind::LostLock | ViolationKind::Undersell));
        (level, kinds.filter(|kind| Level::of([*kind]) == level).collect())
    })
}

fn legend<W: Write>(painter: &mut Painter<'_, W>, is_cut: bool) -> fmt::Result {
    for (level, kinds) in kinds_by_level() {
        let kinds: Vec<String> =
            kinds.iter().map(|kind| format!("{} {kind}", letter(*kind))).collect();
        painter.paragraph("", level.style(), &format!("{level}: {}.", kinds.join(", ")))?;
    }
    let small = "A small letter: in fewer than 10 % of the seeds.";
    painter.paragraph("", Style::new(), small)?;
    let more = if is_cut { ", + more kinds" } else { "" };
    let signs = "· holds here, ? not-judged: no fault fired, – does not apply, ! some seeds failed";
    painter.paragraph("", Style::new(), &format!("{signs}{more}."))?;
    // The others begin like their names.
    let short = Column::of_faults().filter(|column| !column.as_str().starts_with(column.short()));
    let columns: Vec<String> = short.map(|column| format!("{} {column}", column.short())).collect();
    painter.paragraph("", Style::new(), &format!("{}.", columns.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cell_that_is_cut_says_so() {
        assert_eq!(cut("TOSR", 4), "TOSR");
        assert_eq!(cut("TOSRF", 4), "TOS+");
        assert_eq!(cut("TOSRF!", 4), "TO+!");
        assert_eq!(cut("·", 3), "·");
    }
}
