//! The short table of costs. It also says what each row is.

use std::fmt::{self, Write};

use anstyle::Style;
use fencepost_timeline::paint::Painter;

use crate::compare::CompareReport;
use crate::compare::figures::main_figures;

/// The names of the figures, one for each column of five characters.
const HEAD: &str = "alone wait msgs  sold block";

pub fn write<W: Write>(painter: &mut Painter<'_, W>, report: &CompareReport) -> fmt::Result {
    painter.paragraph("", Style::new().bold(), "What each lock is, and what it costs")?;
    let about = "alone: ms until a single client has the lock (median). wait: ms for 8 clients (99th percentile). \
                 msgs: messages for each grant with 8 clients. sold: orders per second with 32 clients. block: \
                 longest time in s for which a crashed holder blocks the others.";
    painter.paragraph("", Style::new(), about)?;
    painter.end_line()?;
    let names = report.rows.iter().map(|row| row.name.len()).max().unwrap_or_default();
    painter.styled(Style::new().dimmed(), &format!("{:names$}  {HEAD}", ""))?;
    painter.end_line()?;
    for row in &report.rows {
        let figures = main_figures(row).map(|figure| format!("{figure:>5}")).join("");
        painter.paragraph(&format!("{:names$} {figures}  ", row.name), Style::new(), row.title)?;
    }
    Ok(())
}
