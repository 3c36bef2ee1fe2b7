//! The few lines that tell a run, for a lesson in a terminal. For `fencepost` alone: no promise.

use std::convert::Infallible;
use std::fmt::{self, Write};

use anstyle::Style;
use fencepost_models::note::Note;

use super::describe::{Sentence, Weight, select, walk};
use super::html::drawing::headline;
use super::roles::Roles;
use crate::report::describe::is_of_record;
use crate::scenario::{Outcome, Scenario};
use crate::world::SimTime;
use crate::writing::paint::Painter;
use crate::writing::paint::Styled as _;

/// The highest number of rows. A stretch that is left out counts as one.
const MOST_ROWS: usize = 14;

/// Returns the main events of a run and its result. Leaves out the beginning that it shares with the run `before`.
pub fn excerpt(
    scenario: &Scenario,
    outcome: &Outcome,
    before: Option<&Outcome>,
    colour: bool,
    width: usize,
) -> String {
    let mut text = String::new();
    // Writing to a string cannot fail.
    let _ = write(&mut Painter { out: &mut text, colour, width }, scenario, outcome, before);
    text
}

fn write<W: Write>(
    painter: &mut Painter<'_, W>,
    scenario: &Scenario,
    outcome: &Outcome,
    before: Option<&Outcome>,
) -> fmt::Result {
    let (all, before) = (events(outcome), before.map(events).unwrap_or_default());
    let is_same = |(one, other): &(&Event, &Event)| one.0 == other.0 && one.1.text == other.1.text;
    let shared = all.iter().zip(&before).take_while(is_same).count();
    // The last shared event says where the run is.
    let events = &all[shared.saturating_sub(1)..];
    if shared > 1 {
        painter.paragraph(&" ".repeat(11), Style::new().dimmed(), "… as in the run before")?;
    }
    // Silences take no rows here.
    let weights: Vec<_> = events.iter().map(|(_, said)| (said.weight, SimTime::ZERO)).collect();
    let mut next = 0;
    for place in select::choose(&weights, SimTime::ZERO, MOST_ROWS) {
        if place > next {
            painter.paragraph(&" ".repeat(11), Style::new().dimmed(), "…")?;
        }
        let (at, said) = &events[place];
        let sign = said.mark.map_or(" ", |mark| mark.symbol());
        let style = if said.weight >= Weight::Notable { Style::new().bold() } else { Style::new() };
        painter.paragraph(&format!("{:>9}  {sign} ", at.to_string()), style, &said.text)?;
        next = place + 1;
    }
    let level = crate::hunt::level_of(scenario, outcome);
    painter.end_line()?;
    let result = format!("{level}: {}", headline(scenario, outcome));
    painter.paragraph("result    ", level.style().bold(), &result)
}

type Event = (SimTime, Sentence);

/// Returns the grants, reads and writes, and all that is unusual. They end with the last unusual event, if there is one.
fn events(outcome: &Outcome) -> Vec<Event> {
    let history = &outcome.run.history;
    let mut events: Vec<Event> = Vec::new();
    let Ok(()) = walk::<Infallible>(outcome, &Roles::of(history), |_, _, record, sentences| {
        let is_step = matches!(
            history.note_of(record),
            Some(Note::Acquired { .. } | Note::StockSeen { .. } | Note::WriteTaken { .. })
        );
        let is_shown =
            |said: &&Sentence| said.weight >= Weight::Notable || is_step && is_of_record(said);
        events.extend(sentences.iter().filter(is_shown).map(|said| (record.at, said.clone())));
        Ok(())
    });
    let last = events.iter().rposition(|(_, said)| said.weight >= Weight::Notable);
    events.truncate(last.map_or(events.len(), |last| last + 1));
    events
}
