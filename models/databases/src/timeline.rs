//! Sentences for the notes of PostgreSQL and MySQL.

use fencepost_core::note::{Name, Note};
use fencepost_product::timeline::{Sentence, Timeline, Unit, View, Weight, sentence};
use fencepost_world::history::Record;
use fencepost_world::words;

use crate::mysql::LOCK_REFUSED;
use crate::postgresql::event;

const OF_MYSQL: &[&str] = &[
    event::SESSION_SHARED,
    event::UNLOCK_MISSED,
    event::LOCK_TIMEOUT,
    event::ROLLED_BACK,
    event::STANDBY_PROMOTED,
    event::PRIMARY_CHANGED,
    LOCK_REFUSED,
];

pub struct Databases;

/// Names the other party of an event of MySQL, whose note does not have it.
fn peer<'a>(state: &dyn View<'a>, record: &Record, event: &str) -> &'a str {
    match event {
        event::STANDBY_PROMOTED => "the old one",
        event::PRIMARY_CHANGED => "the new primary",
        // The cause of a rollback can be the end of another node.
        event::ROLLED_BACK => "a client",
        _ => state.asker(record).map_or("a client", |client| state.name(client)),
    }
}

impl Timeline for Databases {
    fn knows(&self, note: &Note) -> bool {
        match note {
            Note::Event { event, .. } => OF_MYSQL.contains(event),
            _ => matches!(note, Note::PostgreSql { .. }),
        }
    }

    fn say(&self, state: &dyn View<'_>, record: &Record, note: &Note) -> Option<Sentence> {
        let (event, peer, detail) = match note {
            Note::PostgreSql { event, peer, detail } => (event, state.name(*peer), detail),
            Note::Event { event, detail } => (event, peer(state, record, event), detail),
            _ => return None,
        };
        let name = state.name(record.node);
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
            LOCK_REFUSED => {
                format!("{name} refuses `GET_LOCK` of {peer}: this release has none in a cluster")
            }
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
