//! Shows a comparison as text for a terminal. The first page has the answer, and the details follow
//! if the user asks for them.

mod costs;
mod details;
mod letters;
mod quiet;

use std::fmt::{self, Write};

use anstyle::Style;
use fencepost_timeline::paint::{PAGE_WIDTH, Painter};

pub(super) use self::details::numbers;
pub(super) use self::letters::{about as about_faults, kinds_by_level, shown};
pub(super) use self::quiet::about as about_costs;
use crate::compare::{CAUTION, CompareReport, guide};

/// The options of [`text`] and [`details`].
#[derive(Clone, Copy, Debug, Default)]
pub struct TextOptions {
    /// Whether to use terminal colours.
    pub colour: bool,
}

/// Returns a comparison as text: the most useful advice, a table of letters, and a table of costs.
pub fn text(report: &CompareReport, options: &TextOptions) -> String {
    page(options, |painter| write(painter, report))
}

/// Returns the details of a comparison as text: the numbers of each row, all costs, and all advice
/// with its evidence.
pub fn details(report: &CompareReport, options: &TextOptions) -> String {
    page(options, |painter| details::write(painter, report))
}

fn page(
    options: &TextOptions,
    write: impl FnOnce(&mut Painter<'_, String>) -> fmt::Result,
) -> String {
    let mut page = String::new();
    // Writing into a string cannot fail.
    let _ = write(&mut Painter { out: &mut page, colour: options.colour, width: PAGE_WIDTH });
    page
}

fn write<W: Write>(painter: &mut Painter<'_, W>, report: &CompareReport) -> fmt::Result {
    let guide = guide(report);
    if !guide.is_empty() {
        painter.paragraph("", Style::new().bold(), "Which lock to choose")?;
        for sentence in guide {
            painter.paragraph("- ", Style::new(), &sentence)?;
        }
        painter.paragraph("", Style::new().dimmed(), CAUTION)?;
        painter.end_line()?;
    }
    letters::write(painter, report)?;
    painter.warnings(&report.warnings)?;
    painter.end_line()?;
    costs::write(painter, report)?;
    painter.end_line()?;
    painter.paragraph("", Style::new(), "`--details` shows all numbers, and how to replay them.")
}
