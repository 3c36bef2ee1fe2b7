//! Sentences for the notes of PostgreSQL.

use fencepost_core::note::{Name, Note};
use fencepost_product::timeline::{Sentence, Timeline, Unit, View, Weight, sentence};
use fencepost_world::history::Record;
use fencepost_world::words;

use crate::postgresql::event;

pub struct PostgreSql;

impl Timeline for PostgreSql {
    fn knows(&self, note: &Note) -> bool {
        matches!(note, Note::PostgreSql { .. })
    }

    fn say(&self, state: &dyn View<'_>, record: &Record, note: &Note) -> Option<Sentence> {
        let Note::PostgreSql { event, peer, detail } = note else { return None };
        let (name, peer) = (state.name(record.node), state.name(*peer));
        let text = match *event {
            event::SESSION_SHARED => {
                let owner = state.owner(record.node, &Name::from(detail.as_str()), None);
                let owner = owner.map_or("another client", |owner| state.name(owner));
                format!(
                    "{name} grants {detail} to {peer} too: it asks in the session in which {owner} took the lock"
                )
            }
            event::UNLOCK_MISSED => {
                format!("{name} keeps {detail}: the unlock of {peer} comes in another session")
            }
            event::LOCK_TIMEOUT => format!("{name} ends the wait of {peer} for {detail}"),
            event::ROLLED_BACK => format!("{name} rolls the order of {peer} back"),
            event::STANDBY_PROMOTED => {
                format!("{name} is a primary now, without the locks of {peer}")
            }
            event::PRIMARY_CHANGED => match detail.parse() {
                Ok(lost @ 1..) => {
                    let orders = words::count(lost, "order", "orders");
                    format!("{name} follows {peer}, and drops {orders} that {peer} does not have")
                }
                _ => format!("{name} follows {peer}"),
            },
            _ => return None,
        };
        let weight = if *event == event::LOCK_TIMEOUT { Weight::Quiet } else { Weight::Notable };
        Some(sentence(weight, None, text))
    }

    fn unit(&self, _: &dyn View<'_>, _: &Note) -> Option<Unit> {
        Some((27, "event of the database", "events of the database"))
    }

    fn mark(&self, _: &dyn View<'_>, note: &Note) -> Option<(&'static str, String)> {
        (note.kind() == event::ROLLED_BACK).then(|| ("expired", "rollback".to_owned()))
    }
}
