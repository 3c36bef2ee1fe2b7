//! The sentences for the special notes of a product. A server that writes only neutral notes
//! ([`Note::Granted`], [`Note::Freed`], [`Note::Event`]) needs none.

use std::collections::BTreeSet;

use fencepost_core::machine::NodeId;
use fencepost_core::note::{Freed, Name, Note};
use fencepost_world::history::{History, Record, RecordId};
use fencepost_world::owners::{Grant, Owners, Place};

/// A kind of events that are counted together: its position among the counts (the most important
/// first), its singular and its plural.
pub type Unit = (u8, &'static str, &'static str);

/// Describes the notes of a product.
pub trait Timeline {
    /// Returns whether only this product writes such notes.
    fn knows(&self, note: &Note) -> bool;

    /// Describes a note. `state` is the state before the note.
    fn say(&self, state: &dyn View<'_>, record: &Record, note: &Note) -> Option<Sentence>;

    /// Returns the kind under which to count a note that has no line.
    fn unit(&self, state: &dyn View<'_>, note: &Note) -> Option<Unit>;

    /// Returns the sign of a note in a lane of the page: its kind and its text.
    fn mark(&self, state: &dyn View<'_>, note: &Note) -> Option<(&'static str, String)>;

    /// Returns the server's new role, if the note changes it.
    fn standing(&self, _note: &Note) -> Option<Standing> {
        None
    }

    /// Returns whether only Sentinels write such a note.
    fn is_watchers(&self, _note: &Note) -> bool {
        false
    }

    /// Returns the notes that no client can see, because the server makes another change in the same step.
    fn replaced(&self, _history: &History) -> BTreeSet<RecordId> {
        BTreeSet::new()
    }
}

/// The state of a run before a record.
pub trait View<'a> {
    fn owners(&self) -> &Owners<'a>;

    fn history(&self) -> &'a History;

    /// Returns the node whose message caused the record, or `None` if a server sent the message, as
    /// a master does to its replica.
    fn asker(&self, record: &Record) -> Option<NodeId>;

    fn believes(&self, node: NodeId, lock: &Name) -> bool;

    /// Returns the lock with this name, if clients wait for it.
    fn lock(&self, name: &[u8]) -> Option<&'a Name>;

    fn name(&self, node: NodeId) -> &'a str {
        self.history().name(node)
    }

    /// Returns the clause for an owner that has lost a lock and does not know it.
    fn yet_believes(&self, owner: NodeId, lock: &Name) -> String {
        match self.believes(owner, lock) {
            true => format!(", yet {} believes that it holds it", self.name(owner)),
            false => String::new(),
        }
    }

    /// Returns whether clients wait for a lock with this name.
    fn is_lock(&self, name: &Name) -> bool {
        self.lock(name.as_bytes()).is_some()
    }

    /// Returns the server's grants of a lock, the oldest first.
    fn grants(&self, server: NodeId, lock: &Name) -> Vec<Grant<'a>> {
        self.grants_at(Place::Server(server), lock)
    }

    fn grants_at(&self, place: Place, lock: &Name) -> Vec<Grant<'a>> {
        let lock = self.owners().locks.find(lock.as_bytes());
        let grants = lock.into_iter().flat_map(|lock| self.owners().of(lock));
        grants.filter(|grant| grant.place == place).copied().collect()
    }

    /// Returns the holder of the lock on a server, or `None` if the lock is free or its holder is
    /// unknown. If several clients share the lock, the mark selects one.
    fn owner(&self, server: NodeId, lock: &Name, mark: Option<&[u8]>) -> Option<NodeId> {
        let is_meant = |grant: &&Grant<'_>| mark.is_none_or(|mark| mark == grant.mark);
        self.owners().owner(self.grants(server, lock).iter().find(is_meant)?)
    }

    /// Returns the new holder of the lock on a server. `record` is the server's note that it has
    /// the lock with the value `mark`.
    fn next_owner(&self, record: &Record, lock: &Name, mark: &[u8]) -> Option<NodeId> {
        let lock = self.owners().locks.find(lock.as_bytes())?;
        self.owners().next_owner(record, lock, mark)
    }
}

/// The role of a server in a group with a leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    Looks,
    Follows,
    Leads,
}

/// The importance of a line for the reader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Weight {
    /// An event that happens all the time.
    Quiet,
    /// A normal change.
    Ordinary,
    /// An unusual event.
    Notable,
    /// The begin or the end of a fault.
    Turn,
    /// The first violation of its kind.
    Violation,
}

/// One line of a timeline. `M` is the type of its sign.
#[derive(Clone, Debug)]
pub struct Sentence<M = Freed> {
    pub weight: Weight,
    pub mark: Option<M>,
    pub text: String,
    /// Where in the text begins what unrelated messages change, if they change something.
    pub passing: Option<usize>,
}

impl<M> Sentence<M> {
    /// Returns the sentence with a sign of another type.
    pub fn map_mark<N>(self, map: impl FnOnce(M) -> N) -> Sentence<N> {
        let Self { weight, mark, text, passing } = self;
        Sentence { weight, mark: mark.map(map), text, passing }
    }

    /// Marks the text from this word on as dependent on unrelated messages.
    pub fn passing_from(self, word: &str) -> Self {
        Self { passing: self.text.find(word), ..self }
    }

    /// Returns the part of the text that does not depend on unrelated messages.
    pub fn lasting(&self) -> &str {
        &self.text[..self.passing.unwrap_or(self.text.len())]
    }
}

pub const fn sentence<M>(weight: Weight, mark: Option<M>, text: String) -> Sentence<M> {
    Sentence { weight, mark, text, passing: None }
}
