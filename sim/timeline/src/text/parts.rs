//! The parts of a run's text that `fencepost try` puts beside its own verdict.

use std::fmt::{self, Write};

use super::{Painter, Roles, TextOptions, closing, timeline};
use crate::scenario::Outcome;

/// Writes the timeline with its legend.
pub fn write_timeline<W: Write>(
    painter: &mut Painter<'_, W>,
    outcome: &Outcome,
    max_rows: Option<usize>,
) -> fmt::Result {
    painter.width = painter.width.max(super::LEAST_WIDTH);
    let roles = Roles::of(&outcome.run.history);
    let (used, hidden_buyers) = timeline(
        painter,
        outcome,
        &roles,
        &[],
        max_rows.unwrap_or(TextOptions::default().max_rows),
    )?;
    closing::legend(painter, &used, hidden_buyers, roles.has_threads)
}

/// Returns the lines about the books, the holders and the waits.
pub fn measures(outcome: &Outcome) -> (String, String, Vec<String>) {
    (closing::books_line(outcome), closing::holders_line(outcome), closing::waits_lines(outcome))
}
