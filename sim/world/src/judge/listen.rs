//! Goes through a history once, from its beginning to its end.

use fencepost_core::note::Note;

use crate::history::{History, Record, RecordId};

/// Receives the notes and deaths of a history.
pub trait Listener<'h> {
    /// A node wrote a note.
    fn noted(&mut self, id: RecordId, record: &'h Record, note: &'h Note);

    /// A node's process died.
    fn died(&mut self, id: RecordId, record: &'h Record);
}

/// Passes every note and every death to the listener, in order.
pub fn replay<'h>(history: &'h History, listener: &mut impl Listener<'h>) {
    let mut deaths = history.deaths();
    let mut next_death = deaths.next();
    for (id, record, note) in history.notes() {
        while let Some((death, record)) = next_death.filter(|(death, _)| *death < id) {
            listener.died(death, record);
            next_death = deaths.next();
        }
        listener.noted(id, record, note);
    }
    for (death, record) in next_death.into_iter().chain(deaths) {
        listener.died(death, record);
    }
}
