//! Sentences for the permits of a semaphore on a Redis: the members of a sorted set.

use fencepost_core::note::{Freed, Name, Note};
use fencepost_product::timeline::{Sentence, View, Weight, sentence};
use fencepost_world::history::Record;
use fencepost_world::owners::LockChange;

use super::lock_change;

/// Describes a change to a member of a sorted set, if the set is a semaphore. `state` is the state
/// before the note.
pub fn say(state: &dyn View<'_>, record: &Record, note: &Note) -> Option<Sentence> {
    let (lock, lock_change) = lock_change(state, note)?;
    match lock_change {
        LockChange::Granted { mark, .. } => granted(state, record, lock, mark),
        LockChange::Freed { mark: Some(mark), .. } => {
            let is_expired = matches!(note, Note::MemberRemoved { by_score: true, .. });
            Some(removed(state, record, lock, mark, is_expired))
        }
        _ => None,
    }
}

fn granted(state: &dyn View<'_>, record: &Record, lock: &Name, mark: &[u8]) -> Option<Sentence> {
    let server = state.name(record.node);
    if state.grants(record.node, lock).iter().any(|grant| grant.mark == mark) {
        // A refresh.
        return None;
    }
    let owner = state.next_owner(record, lock, mark).map_or("somebody", |owner| state.name(owner));
    Some(sentence(Weight::Quiet, None, format!("{server} gives {owner} a permit of {lock}")))
}

fn removed(
    state: &dyn View<'_>,
    record: &Record,
    lock: &Name,
    mark: &[u8],
    is_expired: bool,
) -> Sentence {
    let server = state.name(record.node);
    let owner = state.owner(record.node, lock, Some(mark));
    let whose = owner.map_or("somebody", |owner| state.name(owner));
    if !is_expired {
        let text = format!("{server} has the permit of {whose} for {lock} back");
        return sentence(Weight::Quiet, None, text);
    }
    let clock = state.asker(record).map_or_else(String::new, |asker| {
        format!(", since it has expired by the clock of {}", state.name(asker))
    });
    let belief = owner.map_or_else(String::new, |owner| state.yet_believes(owner, lock));
    let text = format!("{server} removes the permit of {whose} for {lock}{clock}{belief}");
    sentence(Weight::Notable, Some(Freed::Expired), text)
}
