//! Sentences for the special notes of each product, with one file for each product. A server that
//! writes only neutral notes ([`Note::Granted`], [`Note::Freed`], [`Note::Event`]) needs no file.

mod permits;
mod postgresql;
mod redis;
mod steps;
mod zookeeper;

use fencepost_models::note::Note;

pub use self::steps::replaced;

use super::sentence::Sentence;
use super::state::{Standing, State};
use crate::world::history::Record;

/// A kind of events that are counted together: its position among the counts (the most important
/// first), its singular and its plural.
pub type Unit = (u8, &'static str, &'static str);

/// Describes the notes of a product.
pub trait Product {
    /// Describes a note. `state` is the state before the note.
    fn say(&self, state: &State<'_>, record: &Record, note: &Note) -> Option<Sentence>;

    /// Returns the kind under which to count a note that has no line.
    fn unit(&self, state: &State<'_>, note: &Note) -> Option<Unit>;

    /// Returns the sign of a note in a lane of the page: its kind and its text.
    fn mark(&self, state: &State<'_>, note: &Note) -> Option<(&'static str, String)>;

    /// Returns the server's new role, if the note changes it.
    fn standing(&self, _note: &Note) -> Option<Standing> {
        None
    }

    /// Returns whether only Sentinels write such a note.
    fn is_watchers(&self, _note: &Note) -> bool {
        false
    }
}

/// Returns the product that writes such notes, or `None` for a neutral note.
pub fn product(note: &Note) -> Option<&'static dyn Product> {
    match note {
        Note::KeySet { .. }
        | Note::KeyDeleted { .. }
        | Note::KeyExpired { .. }
        | Note::KeyEvicted { .. }
        | Note::MemberSet { .. }
        | Note::MemberRemoved { .. }
        | Note::ReplicaOf { .. }
        | Note::Promoted
        | Note::Synced { .. }
        | Note::Sentinel { .. }
        | Note::Cluster { .. } => Some(&redis::Redis),
        Note::ZnodeCreated { .. } | Note::ZnodeDeleted { .. } | Note::ZooKeeper { .. } => {
            Some(&zookeeper::ZooKeeper)
        }
        Note::PostgreSql { .. } => Some(&postgresql::PostgreSql),
        _ => None,
    }
}
