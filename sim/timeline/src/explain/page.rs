//! Writes an explanation for a terminal.

use std::fmt;

use anstyle::Style;

use super::{Explanation, Row};
use crate::judge::Level;
use crate::paint::{PAGE_WIDTH, Painter, Styled as _, label};
use crate::scenario::{Outcome, Scenario};
use crate::setting::{changed_keys, setting, whose_commands};
use crate::story::steps::Tone;
use crate::text::closing;
use crate::world::history::RecordId;

/// Returns what `fencepost run` prints: the steps of a run with their requests and replies, the cause and the verdict.
///
/// It runs the seed again for the commands of scripts, with a fencing token, and without each of its faults. A later
/// release may word the text otherwise, so take `story()` for a snapshot that has to last.
pub fn explain(scenario: &Scenario, outcome: &Outcome) -> String {
    plain(&|painter| write(painter, scenario, outcome))
}

/// Writes the text of [`explain`].
pub fn write(
    painter: &mut Painter<'_, String>,
    scenario: &Scenario,
    outcome: &Outcome,
) -> fmt::Result {
    painter.width = painter.width.max(crate::text::LEAST_WIDTH);
    painter.paragraph("", Style::new().bold(), &scenario.title)?;
    painter.paragraph("", Style::new().dimmed(), &setting(scenario, outcome.run.seed))?;
    for line in changed_keys(scenario).into_iter().chain(whose_commands(scenario)) {
        painter.paragraph("", Style::new().dimmed(), &line)?;
    }
    painter.end_line()?;
    let explanation = Explanation::of(scenario, outcome);
    explanation.write(painter)?;
    // Without a cause, `why` has only the symptom of a stall.
    let has_why = explanation.cause.is_some()
        || explanation.effect.is_some() && explanation.level != Level::GetsStuck;
    if !has_why && !scenario.explain.is_empty() {
        painter.paragraph(&label("scenario"), Style::new(), &scenario.explain)?;
    }
    closing::short_verdict(painter, scenario, outcome)
}

fn plain(write: &dyn Fn(&mut Painter<'_, String>) -> fmt::Result) -> String {
    let mut text = String::new();
    // Writing to a string cannot fail.
    let _ = write(&mut Painter { out: &mut text, colour: false, width: PAGE_WIDTH });
    text
}

impl Explanation {
    /// Returns the cause in a few sentences, if the run shows one.
    pub fn why(&self) -> Option<String> {
        let all = self.cause.iter().chain(&self.effect).chain(&self.needs).map(String::as_str);
        Some(Vec::from_iter(all).join(" ")).filter(|it| !it.is_empty())
    }

    /// Returns the steps and the cause, without heading and verdict.
    pub fn text(&self) -> String {
        plain(&|painter| self.write(painter))
    }

    pub fn write(&self, painter: &mut Painter<'_, String>) -> fmt::Result {
        self.rows.iter().try_for_each(|it| self.write_row(painter, it))?;
        painter.end_line()?;
        if let Some(why) = self.why() {
            painter.paragraph(&label("why"), Style::new(), &why)?;
        }
        for (name, text) in &self.further {
            painter.paragraph(&label(name), Style::new(), text)?;
        }
        self.write_advice(painter)
    }

    fn write_advice(&self, painter: &mut Painter<'_, String>) -> fmt::Result {
        match &self.advice {
            None => Ok(()),
            Some(Err(reason)) => painter.paragraph(&label("advice"), Style::new(), reason),
            Some(Ok(advice)) => {
                painter.paragraph(&label("advice"), Style::new(), &advice.sentence())?;
                painter.command("", &format!("  {}", advice.fix.code(self.syntax)))?;
                // Unwrapped, so that it stays one line.
                advice.requirement().map_or(Ok(()), |line| painter.command("", line))
            }
        }
    }

    /// Writes only the steps, without the requests that an earlier run of the same lesson has shown.
    pub fn write_steps(
        &self,
        painter: &mut Painter<'_, String>,
        shown: &mut Vec<(RecordId, String)>,
    ) -> fmt::Result {
        for row in &self.rows {
            let line = (row.record, row.text.clone());
            if row.at.is_some()
                || row.tone.is_some()
                || self.level == Level::GetsStuck
                || !shown.contains(&line)
            {
                self.write_row(painter, row)?;
            }
            shown.push(line);
        }
        painter.end_line()
    }

    fn write_row(&self, painter: &mut Painter<'_, String>, row: &Row) -> fmt::Result {
        let (mark, style) = match row.tone {
            None => ("   ", Style::new().dimmed()),
            Some(Tone::Plain) => (" ", Style::new()),
            Some(Tone::Fault) => ("↯", Level::Overlaps.style()),
            Some(Tone::Bad) => ("✖", self.level.style().bold()),
            Some(Tone::Good) => ("✔", Level::Holds.style().bold()),
        };
        let width =
            self.rows.iter().rev().find_map(|it| it.at).map_or(0, |it| it.to_string().len()).max(8);
        let time = row.at.map(|it| it.to_string()).unwrap_or_default();
        painter.paragraph(&format!("{time:>width$} {mark} "), style, &row.text)
    }
}
