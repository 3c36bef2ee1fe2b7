//! The tables without faults, and the number of seeds to the first `two-holders`.

use std::fmt::{self, Write};

use anstyle::Style;
use fencepost_timeline::paint::Painter;
use fencepost_timeline::words::count;

use crate::compare::figures::figures;
use crate::compare::{CompareReport, RowReport};

/// The two lines of the table's head: the groups of columns, and the columns. They set the widths.
const HEAD: [&str; 2] = [
    "alone     8 clients                     orders per second with  crashed holder",
    "p50  msgs p50  p99  msgs wake turn even 2    8    32   128  free max  asks",
];

/// Writes the costs of the locks.
pub fn write<W: Write>(painter: &mut Painter<'_, W>, report: &CompareReport) -> fmt::Result {
    painter.paragraph("", Style::new().bold(), "Cost of each lock")?;
    painter.paragraph("", Style::new(), about())?;
    painter.end_line()?;
    let names = report.rows.iter().map(|row| row.name.len()).max().unwrap_or_default() + 1;
    for line in HEAD {
        painter.styled(Style::new().dimmed(), &format!("{:names$}{line}\n", ""))?;
    }
    for row in &report.rows {
        painter.plain(&format!("{:names$}{}\n", row.name, line(row).trim_end()))?;
    }
    painter.end_line()?;
    first(painter, report, names)
}

/// Explains the figures.
pub const fn about() -> &'static str {
    "Times are simulated, and the only fault is the crash of a holder in the last columns. p50 and p99: median \
     and 99th percentile of the milliseconds that a client waits for the lock. msgs: messages for each grant, \
     without those of the shop and those that servers also exchange without clients. wake: how often waiting \
     clients ask again, for each grant. turn: percentage of contended grants that went to the client that had \
     waited longest. even: Jain's fairness index of the grants of all clients, in percent. free and max: median \
     and maximum of the seconds from the crash of a holder to the next grant. asks: how often each waiting \
     client asks again in each of these seconds. The cells are 1-client, 8-clients and so on, and \
     crashed-holder."
}

fn line(row: &RowReport) -> String {
    let figures = figures(row);
    figures.map(|figure| format!("{figure:<4}")).join(" ")
}

/// Writes how many seeds a hunt needs to find two holders.
fn first<W: Write>(
    painter: &mut Painter<'_, W>,
    report: &CompareReport,
    names: usize,
) -> fmt::Result {
    painter.paragraph("", Style::new().bold(), "Seeds until the first two-holders")?;
    let hunts = report.rows.iter().find_map(|row| row.first.as_ref());
    let Some(hunts) = hunts else { return painter.plain("No row has a lock.\n") };
    let about = format!(
        "The median of {} in the column `mixed`. Each hunt runs up to {} of its own.",
        count(hunts.hunts, "hunt", "hunts"),
        count(hunts.seeds_at_most, "seed", "seeds"),
    );
    painter.paragraph("", Style::new(), &about)?;
    painter.end_line()?;
    for row in &report.rows {
        let Some(first) = &row.first else { continue };
        let median = first.median.map_or_else(
            || format!("more than {}", first.seeds_at_most),
            |median| median.to_string(),
        );
        let found = format!("found by {} of {}", first.found, first.hunts);
        painter.plain(&format!("{:names$}{median:14}{found}\n", row.name))?;
    }
    painter.end_line()?;
    painter.plain("  fencepost compare --cell ROW:mixed --out cell.toml\n")?;
    let range = format!("{}..{}", report.seeds.start, report.seeds.start + hunts.seeds_at_most);
    painter.plain(&format!("  fencepost hunt cell.toml --seeds {range}\n"))
}
