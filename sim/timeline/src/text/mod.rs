//! Writes a run as a timeline for a terminal: the locks that clients believe they hold, the locks
//! that servers have, the faults, and the violations.
//!
//! ```text
//! lanes      the columns on the left          unsaid     counts the lines that are left out
//! closing    legend, verdict, replay
//! ```

pub(crate) mod closing;
mod lanes;
pub mod parts;
#[cfg(test)]
mod tests;
mod unsaid;

use std::fmt::{self, Write};

use anstyle::Style;
use fencepost_core::lean::VecSet;
use fencepost_product::timeline::sentence;

use crate::paint::Styled as _;

pub use self::closing::{books_line, holders_line, requests_line, waits_lines};
use self::lanes::{Columns, Lanes};
use self::unsaid::Unsaid;
use super::describe::select::{self, SILENCE};
use super::describe::{Glyph, Sentence, State, Weight, walk};
use super::roles::Roles;
use super::setting::setting;
use crate::judge::Level;
use crate::paint::{PAGE_WIDTH, Painter, wrap};
use crate::scenario::{Outcome, Scenario};
use crate::story::Story;
use crate::story::steps::{Need, Step};
use crate::world::SimTime;
use crate::world::history::{Event, Record};

/// Options of [`write_text`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TextOptions<'a> {
    /// Whether to use ANSI colours. The text has the same information without them.
    pub colour: bool,
    /// The greatest number of rows in the timeline, with the rows that stand for omitted events. A
    /// long sentence may take several lines and counts as one row.
    pub max_rows: usize,
    /// The greatest width of a line in terminal columns, at least 72: a smaller value counts as 72.
    /// The line with `replay` may be wider.
    pub width: usize,
    /// The shell command that runs this run again. It is printed on one line.
    pub replay: Option<&'a str>,
}

/// There is no room for lanes and words in less.
pub(crate) const LEAST_WIDTH: usize = 72;

impl Default for TextOptions<'_> {
    /// Returns options without colour and command, for 60 rows and 100 columns.
    fn default() -> Self {
        Self { colour: false, max_rows: 60, width: PAGE_WIDTH, replay: None }
    }
}

/// Returns a run as a timeline, with the default options.
pub fn text(scenario: &Scenario, outcome: &Outcome) -> String {
    let mut page = String::new();
    // Writing to a string cannot fail.
    let _ = write_text(scenario, outcome, &TextOptions::default(), &mut page);
    page
}

/// Writes a run as a timeline.
///
/// # Errors
///
/// Returns the errors of `out`.
pub fn write_text(
    scenario: &Scenario,
    outcome: &Outcome,
    options: &TextOptions<'_>,
    out: &mut impl Write,
) -> fmt::Result {
    let mut painter =
        Painter { out, colour: options.colour, width: options.width.max(LEAST_WIDTH) };
    heading(&mut painter, scenario, outcome)?;
    let roles = Roles::of(&outcome.run.history);
    let steps = Story::of(outcome, scenario.fencing()).steps;
    let (used, hidden_buyers) = timeline(&mut painter, outcome, &roles, &steps, options.max_rows)?;
    closing::legend(&mut painter, &used, hidden_buyers, roles.has_threads)?;
    painter.end_line()?;
    closing::verdict(&mut painter, scenario, outcome)?;
    closing::replay(&mut painter, outcome, options.replay)
}

fn heading<W: Write>(
    painter: &mut Painter<'_, W>,
    scenario: &Scenario,
    outcome: &Outcome,
) -> fmt::Result {
    painter.paragraph("", Style::new().bold(), &scenario.title)?;
    if !scenario.explain.is_empty() {
        painter.paragraph("", Style::new(), &scenario.explain)?;
    }
    let line = setting(scenario, outcome.run.seed);
    painter.paragraph("", Style::new().dimmed(), &line)?;
    painter.end_line()
}

/// Draws the timeline; returns the signs that it used, and how many buyers have no lane.
fn timeline<W: Write>(
    painter: &mut Painter<'_, W>,
    outcome: &Outcome,
    roles: &Roles,
    steps: &[Step],
    max_rows: usize,
) -> Result<(VecSet<Glyph>, usize), fmt::Error> {
    let end = SimTime::after(outcome.run.simulated).max(outcome.run.history.end());
    let (mut lines, mut of_story) = (Vec::new(), Vec::new());
    walk_with_steps(outcome, roles, steps, &mut |_, record, sentences, told| {
        of_story.extend(lines.len()..lines.len() + told);
        lines.extend(sentences.iter().map(|said| (said.weight, record.at)));
        fmt::Result::Ok(())
    })?;
    let chosen = select::choose_with(&of_story, &lines, end, max_rows);
    let mut chosen = chosen.into_iter().peekable();

    let columns = Columns::new(outcome, roles, painter.width);
    columns.heading(painter)?;
    let lanes = columns.now(&State::new(&outcome.run, roles));
    let last = (SimTime::ZERO, lanes.clone());
    let violation = Level::of(outcome.verdict.kinds()).style().bold();
    let mut rows = Rows { painter, columns, used: VecSet::new(), last, lanes, violation };
    let mut unsaid = Unsaid::default();
    let mut line = 0;
    walk_with_steps(outcome, roles, steps, &mut |state, record, sentences, _| {
        if !sentences.iter().any(super::describe::is_of_record) {
            unsaid.pass_over(state, record);
        }
        for said in sentences {
            if chosen.next_if_eq(&line).is_some() {
                rows.gap(record.at, &std::mem::take(&mut unsaid))?;
                rows.row(state, record, said)?;
            } else {
                unsaid.leave_out(state, record, said);
                rows.follow(state, record);
            }
            line += 1;
        }
        if sentences.is_empty() {
            rows.follow(state, record);
        }
        Ok(())
    })?;
    rows.gap(end, &unsaid)?;
    Ok((rows.used, rows.columns.hidden_buyers))
}

/// Gets a record with its sentences, and how many of the first ones tell a step of the story.
type Visit<'v> = &'v mut dyn FnMut(&State<'_>, &Record, &[Sentence], usize) -> fmt::Result;

/// A step whose record has no sentence in the timeline brings its own.
fn walk_with_steps(
    outcome: &Outcome,
    roles: &Roles,
    steps: &[Step],
    visit: Visit<'_>,
) -> fmt::Result {
    // The violation has a line already, and a run without any other step has nothing to keep.
    let mut steps =
        steps.iter().filter(|it| it.need != Need::Result || !it.arrows.is_empty()).peekable();
    walk(outcome, roles, |state, id, record, sentences| {
        if steps.peek().is_none_or(|it| it.record > id) {
            return visit(state, record, sentences, 0);
        }
        let said = sentences.iter().take_while(|it| super::describe::is_of_record(it)).count();
        let due = std::iter::from_fn(|| steps.next_if(|it| it.record <= id)).skip(said);
        let own =
            Vec::from_iter(due.map(|it| {
                sentence(Weight::Ordinary, None, it.text.trim_end_matches('.').to_owned())
            }));
        visit(
            state,
            record,
            &[&sentences[..said], &own, &sentences[said..]].concat(),
            said + own.len(),
        )
    })
}

/// The rows of the timeline, one under the other.
struct Rows<'p, 'a, W> {
    painter: &'p mut Painter<'a, W>,
    columns: Columns,
    used: VecSet<Glyph>,
    /// When the last row was, and the lanes under it.
    last: (SimTime, Lanes),
    /// The lanes as they stand after what has been gone through.
    lanes: Lanes,
    /// The style of a violation: the colour of the run's level.
    violation: Style,
}

impl<W: Write> Rows<'_, '_, W> {
    /// Goes past a record.
    fn follow(&mut self, state: &State<'_>, record: &Record) {
        // These are the most frequent events, and they change no lane.
        if !matches!(record.event, Event::Sent(_) | Event::Delivered(_) | Event::TimerFired) {
            self.lanes = self.columns.now(state);
        }
    }

    fn row(&mut self, state: &State<'_>, record: &Record, said: &Sentence) -> fmt::Result {
        self.follow(state, record);
        let lanes = self.columns.at(state, record, &self.lanes);
        let style = match said.mark {
            Some(Glyph::Violation) => self.violation,
            Some(
                Glyph::Fault | Glyph::Refused | Glyph::Expired | Glyph::Lapsed | Glyph::Evicted,
            ) => Style::new().bold(),
            _ if said.weight == Weight::Quiet => Style::new().dimmed(),
            _ => Style::new(),
        };
        self.lines(Some(record.at), &lanes, said.mark, style, &said.text)?;
        self.last = (record.at, self.lanes.clone());
        Ok(())
    }

    /// Writes a row for the gap before the next row, if the gap is long or hides sentences.
    fn gap(&mut self, until: SimTime, unsaid: &Unsaid) -> fmt::Result {
        let passed = until.saturating_since(self.last.0);
        if !unsaid.has_sentences() && passed < SILENCE {
            return Ok(());
        }
        let lanes = self.lanes.clone();
        let text = unsaid.describe(passed, lanes != self.last.1);
        self.lines(None, &lanes, Some(Glyph::Gap), Glyph::Gap.style(), &text)
    }

    fn lines(
        &mut self,
        at: Option<SimTime>,
        lanes: &Lanes,
        mark: Option<Glyph>,
        style: Style,
        text: &str,
    ) -> fmt::Result {
        let below = self.lanes.clone();
        let width = self.painter.width.saturating_sub(self.columns.width());
        for (number, line) in wrap(text, width).iter().enumerate() {
            let (at, lanes) = if number == 0 { (at, lanes) } else { (None, &below) };
            self.columns.draw(self.painter, at, lanes, &mut self.used)?;
            let mark = mark.filter(|_| number == 0);
            self.used.extend(mark);
            self.painter.plain("  ")?;
            let style_of_mark = match mark {
                Some(Glyph::Violation) => self.violation,
                _ => mark.map_or(Style::new(), Glyph::style),
            };
            self.painter.styled(style_of_mark, mark.map_or(" ", Glyph::symbol))?;
            self.painter.plain(" ")?;
            self.painter.styled(style, line)?;
            self.painter.end_line()?;
        }
        Ok(())
    }
}
