//! Counts the events between two rows of the timeline that have no row.

use std::time::Duration;

use fencepost_core::lean::VecMap;
use fencepost_core::machine::CloseReason;
use fencepost_core::message::Sort;
use fencepost_core::note::{Freed, Note};

use crate::describe::View;
use crate::describe::{Glyph, Sentence, State, Unit, product};
use crate::words;
use crate::world::history::{Event, Record};

/// So many counts are named; the others are added up, for a row is to be shorter than what it hides.
const MOST_PARTS: usize = 6;

/// The events that were left out between two rows.
#[derive(Clone, Debug, Default)]
pub struct Unsaid {
    counts: VecMap<Unit, u64>,
    /// There were records.
    has_records: bool,
    /// There were notes, whether or not a sentence tells them.
    has_notes: bool,
    /// There were sentences.
    has_sentences: bool,
}

impl Unsaid {
    /// Counts a sentence that has no row.
    pub fn leave_out(&mut self, state: &State<'_>, record: &Record, said: &Sentence) {
        self.has_sentences = true;
        if said.mark == Some(Glyph::Violation) {
            self.count((0, "violation", "violations"));
        } else {
            self.enter(record);
            self.count(unit(state, record).unwrap_or((71, "other event", "other events")));
        }
    }

    /// Counts a record that has no sentence.
    pub fn pass_over(&mut self, state: &State<'_>, record: &Record) {
        self.enter(record);
        // The node that runs again tells it.
        let is_described = matches!(record.event, Event::FaultEnded(_));
        if let Some(unit) = unit(state, record).filter(|_| !is_described) {
            self.count(unit);
        }
    }

    /// Whether a sentence was left out. The reader must then see a gap, even if it is short.
    pub const fn has_sentences(&self) -> bool {
        self.has_sentences
    }

    fn enter(&mut self, record: &Record) {
        self.has_records = true;
        self.has_notes |= matches!(record.event, Event::Noted(_));
    }

    fn count(&mut self, unit: Unit) {
        *self.counts.entry(unit).or_default() += 1;
    }

    /// Returns a description of the gap. `passed` is the time between the two rows, and
    /// `lanes_change` is whether their lanes differ.
    pub fn describe(&self, passed: Duration, lanes_change: bool) -> String {
        let counts = self.counts.iter();
        let mut parts: Vec<String> = counts
            .clone()
            .take(MOST_PARTS)
            .map(|((_, one, many), number)| words::count(*number, one, many))
            .collect();
        let more: u64 = counts.skip(MOST_PARTS).map(|(_, number)| number).sum();
        if more > 0 {
            parts.push(format!("{more} more"));
        }
        let (parts, passed) = (parts.join(", "), words::seconds(passed));
        let has_changes = self.has_sentences || self.has_notes || lanes_change;
        match (has_changes, self.has_records, parts.is_empty()) {
            (true, _, true) => format!("{passed} left out"),
            (true, _, false) => format!("{passed} left out: {parts}"),
            (false, false, _) => format!("{passed}: nothing happens"),
            (false, true, true) => format!("{passed}: nothing changes"),
            (false, true, false) => format!("{passed}: nothing changes ({parts})"),
        }
    }
}

/// Returns the unit in which a record is counted. A message counts once, when it arrives. Timers and disks run all the
/// time, and are not counted.
fn unit(state: &State<'_>, record: &Record) -> Option<Unit> {
    Some(match record.event {
        Event::Noted(note) => {
            let note = state.history().note(note);
            return match product(note) {
                Some(product) => product.unit(state, note),
                None => unit_of_note(note),
            };
        }
        Event::FaultBegan(_) => (1, "fault", "faults"),
        Event::FaultEnded(_) => (2, "fault over", "faults over"),
        Event::Resumed => (3, "process resumed", "processes resumed"),
        Event::Started { incarnation: 1.. } => (4, "restart", "restarts"),
        Event::ConnectionLost { reason: CloseReason::Refused, .. } => {
            (30, "connection refused", "connections refused")
        }
        Event::ConnectionLost { reason: CloseReason::ByPeer, .. } => {
            (70, "connection closed", "connections closed")
        }
        Event::ConnectionLost { .. } => (31, "connection lost", "connections lost"),
        Event::Connecting { .. } => (69, "connection request", "connection requests"),
        Event::Held(_) => (33, "message held back", "messages held back"),
        Event::Blocked(_) => (34, "blocked message", "blocked messages"),
        Event::Lost { .. } => (35, "message lost", "messages lost"),
        Event::Sent(message) => {
            let sort = state.history().message(message).message.sort();
            if sort != Sort::Poll || !state.is_waiting(record.node) {
                return None;
            }
            (40, "poll", "polls")
        }
        Event::Delivered(_) => (41, "message", "messages"),
        _ => return None,
    })
}

/// Returns the unit in which a neutral note is counted.
fn unit_of_note(note: &Note) -> Option<Unit> {
    Some(match note {
        Note::Acquired { .. } => (10, "grant", "grants"),
        Note::WriteTaken { .. } => (11, "order accepted", "orders accepted"),
        // The order is counted when it is recorded.
        Note::StockWritten { .. } => (19, "write accepted", "writes accepted"),
        Note::OrderRecorded { .. } => (11, "order accepted", "orders accepted"),
        Note::OrderRepeated { .. } => (20, "repeated order", "repeated orders"),
        Note::RequestResent { .. } => (21, "request sent again", "requests sent again"),
        Note::LeaseOver { .. } => (23, "lease found expired", "leases found expired"),
        Note::LeaseChecked { .. } => (59, "lease check", "lease checks"),
        Note::Fenced { .. } => (12, "request refused", "requests refused"),
        Note::LockLost { .. } => (13, "lock lost", "locks lost"),
        Note::Abandoned { .. } => (15, "lock abandoned", "locks abandoned"),
        Note::OrderPlaced { .. } => (60, "order confirmed", "orders confirmed"),
        Note::OrderRefused { .. } => (16, "order given up", "orders given up"),
        Note::OrderUnknown { .. } => (17, "order without an answer", "orders without an answer"),
        Note::SoldOut { .. } => (18, "buyer leaving", "buyers leaving"),
        Note::Acquiring { .. } => (61, "wait for the lock", "waits for the lock"),
        Note::GaveUp { .. } => (19, "wait given up", "waits given up"),
        Note::Releasing { .. } => (62, "release", "releases"),
        Note::Released { .. } => (63, "answer to a release", "answers to releases"),
        Note::StockInitial { .. } => (22, "opening", "openings"),
        Note::StockHeld { .. } => (65, "change of the stock", "changes of the stock"),
        Note::StockReloaded { .. } => (18, "reload", "reloads"),
        Note::OutOfMemory { .. } => (12, "OOM error", "OOM errors"),
        Note::TurnedAway { .. } => (12, "order refused", "orders refused"),
        Note::StockServed { .. } => (64, "read served", "reads served"),
        Note::StockSeen { .. } => (65, "stock read", "stock reads"),
        Note::Sharing { .. } => (62, "shared grant", "shared grants"),
        Note::Granted { .. } => (66, "grant by a server", "grants by servers"),
        Note::Freed { cause: Freed::Released, .. } => (68, "lock freed", "locks freed"),
        Note::Freed { cause: Freed::Expired, .. } => (14, "lease run out", "leases run out"),
        Note::Freed { cause: Freed::Evicted, .. } => (19, "lock evicted", "locks evicted"),
        Note::SessionEnded { .. } => (14, "session ended", "sessions ended"),
        Note::Event { event: "sends", .. } => (27, "statement", "statements"),
        Note::Event { event: "prints", .. } => (27, "line of the program", "lines of the program"),
        Note::Event { event: "ends", .. } => (27, "end of a copy", "ends of copies"),
        Note::Event { .. } => (27, "event of a server", "events of servers"),
        Note::BooksSeen { .. } => (65, "read of both values", "reads of both values"),
        Note::ReadDropped { .. } => (23, "read dropped", "reads dropped"),
        Note::JobStarted { .. } => (10, "job started", "jobs started"),
        Note::JobSkipped { .. } => (19, "job skipped", "jobs skipped"),
        Note::JobDue { .. } => (61, "job due", "jobs due"),
        Note::JobEnded { .. } => (63, "job finished", "jobs finished"),
        Note::Remark { .. } => (28, "remark", "remarks"),
        _ => return None,
    })
}
