//! The stock and the number of orders over time.

use fencepost_timeline::describe::State;
use fencepost_world::history::RecordId;
use serde::Serialize;

use super::part::Part;
use super::spans::{Span, Track};

/// The stock and the number of orders from a record on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct BooksEntry(pub RecordId, u64, u64);

/// The books of a run.
#[derive(Debug)]
pub struct Books {
    initial: u64,
    entries: Vec<BooksEntry>,
}

impl Books {
    /// Starts with the stock at the start of the run.
    pub const fn new(initial: u64) -> Self {
        Self { initial, entries: Vec::new() }
    }

    /// Adds the state after a record.
    pub fn follow(&mut self, state: &State<'_>, id: RecordId) {
        let Some(stock) = state.stock else { return };
        let now = (stock, state.sold);
        if self.entries.last().is_none_or(|last| (last.1, last.2) != now) {
            self.entries.push(BooksEntry(id, stock, state.sold));
        }
    }

    /// Returns the entries of a part of the run, and the same entries as spans of the store's lane.
    pub fn end(self, store: Option<usize>, part: Part) -> (Vec<BooksEntry>, Vec<Span>) {
        let ends = self.entries.iter().skip(1).map(|next| Some(next.0)).chain([None]);
        let entries = self.entries.iter().zip(ends).filter_map(|(entry, to)| {
            let (from, to) = part.span(entry.0, to)?;
            (to != Some(from)).then_some((BooksEntry(from, entry.1, entry.2), to))
        });
        let entries: Vec<(BooksEntry, Option<RecordId>)> = entries.collect();
        let span = |(BooksEntry(from, stock, sold), to): &(BooksEntry, Option<RecordId>)| {
            let sign = if *sold > self.initial { "oversold" } else { "books" };
            Some(Span {
                lane: store?,
                track: Track::Books,
                sign,
                from: *from,
                to: *to,
                owner: 0,
                label: format!("{stock} left, {sold} sold"),
            })
        };
        let spans = entries.iter().filter_map(span).collect();
        (entries.into_iter().map(|(entry, _)| entry).collect(), spans)
    }
}
