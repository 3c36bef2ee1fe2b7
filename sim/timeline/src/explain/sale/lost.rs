//! Proves from a history that Redis has lost a write. Without a proof, a story says nothing.

use fencepost_core::machine::NodeId;
use fencepost_core::message::Message;
use fencepost_core::note::Note;

use super::calls::Call;
use crate::scenario::Outcome;
use crate::world::history::{Event, History, Record, RecordId};

/// Returns a sentence about the loss of the writes of a call.
pub fn why(outcome: &Outcome, call: &Call) -> Option<String> {
    if call.writes.is_empty() || call.is_transaction || call.request.is_none() {
        return None;
    }
    let history = &outcome.run.history;
    if let Some((promotion, heir)) = heir(history, call) {
        let name = history.name(heir);
        return (!has_copy(history, call, heir, promotion)).then(|| {
            match promotion < call.record {
                true => format!("This write is lost: {name} is the master by now."),
                false => format!("This write is lost: {name} becomes the master without it."),
            }
        });
    }
    let is_lost = !outcome.has_append_only_file() && restarts_without(history, call);
    is_lost.then(|| {
        format!("This write is lost: {} starts again without it.", history.name(call.server))
    })
}

/// Returns the promotion of the replica that replaces the server of the call in the role that it had then.
fn heir(history: &History, call: &Call) -> Option<(RecordId, NodeId)> {
    let mut followed = vec![None; history.nodes.len()];
    let mut heir = None;
    for (id, record, note) in history.notes() {
        let (node, is_earlier) = (record.node, id < call.record);
        match note {
            Note::ReplicaOf { master } | Note::Synced { master, .. } => {
                followed[usize::from(node.0)] = Some(*master);
            }
            Note::Promoted if node == call.server && is_earlier => heir = None,
            Note::Promoted if followed[usize::from(node.0)].take() == Some(call.server) => {
                heir = heir.or(Some((id, node)));
            }
            _ => {}
        }
        // Only now is it certain that the heir stays the master, and that the old one gives up its data.
        if let Note::Synced { master, .. } = note
            && node == call.server
            && !is_earlier
        {
            return heir.filter(|it| it.1 == *master);
        }
    }
    None
}

/// Whether a replica has got data before its promotion that were sent after the write.
fn has_copy(history: &History, call: &Call, replica: NodeId, promotion: RecordId) -> bool {
    let between = history.records().get(call.record.0 as usize..promotion.0 as usize);
    between.into_iter().flatten().any(|record| {
        let Event::Delivered(message) = record.event else { return false };
        let sent = history.message(message);
        let is_data = matches!(sent.message, Message::RedisStream(_) | Message::RedisSnapshot(_));
        is_data && sent.to == replica && sent.sent > call.record
    })
}

/// Whether the server dies before its disk has done anything, and then is a master again without a copy from another one.
fn restarts_without(history: &History, call: &Call) -> bool {
    let later = history.records()[call.record.0 as usize..].iter();
    let mut own = later.filter(|it| it.node == call.server);
    let is_news =
        |it: &&Record| matches!(it.event, Event::DiskDone | Event::Crashed | Event::PowerLost);
    own.find(is_news).is_some_and(|it| it.event != Event::DiskDone)
        && own.all(|it| !matches!(history.note_of(it), Some(Note::Synced { .. })))
}
