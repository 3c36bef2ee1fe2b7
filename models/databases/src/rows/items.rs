//! Rows whose meaning only the clients know. The server gives each change a version, and ends no lease.

use std::collections::BTreeMap;

use serde::Serialize;

use super::record;
use crate::note::{Freed, Name, Note};
use crate::time::Wall;

/// The id of a client's process, or of one of its holds.
pub(crate) type Id = u64;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub(crate) struct Item {
    pub(crate) holder: Option<Id>,
    /// A time by the clock of the client that wrote it.
    pub(crate) time: Wall,
    pub(crate) number: u64,
    /// The server sets this. It grows with each change, also across a deletion.
    pub(crate) version: u64,
}

/// The place of an item among those of one lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Key {
    /// The lock itself. Its holder owns the lock.
    Lock,
    /// The last sign of life of a process.
    Process(Id),
    /// A job that a process has taken.
    Run(Id),
    /// When a job is due.
    Trigger(Id),
}

#[derive(Debug, Default)]
pub(super) struct Items {
    pub(super) all: BTreeMap<Key, Item>,
    /// The version of the last change.
    pub(super) version: u64,
}

impl Items {
    /// Returns the note that names the owner of the lock, if it has one.
    pub(super) fn granted(&self, lock: &Name) -> Option<Note> {
        let owner = mark(self.all.get(&Key::Lock)?.holder?);
        Some(Note::Granted { lock: lock.clone(), owner, shared: false, until_ms: None })
    }
}

fn mark(holder: Id) -> Name {
    Name::from(format!("{holder:x}").as_str())
}

/// The work of one request on the items of one lock.
pub(super) struct Transaction<'a> {
    pub(super) lock: &'a Name,
    pub(super) items: &'a mut Items,
    pub(super) log: &'a mut Vec<u8>,
    pub(super) notes: Vec<Note>,
}

impl Transaction<'_> {
    pub(super) fn get(&self, key: Key) -> Option<Item> {
        self.items.all.get(&key).copied()
    }

    /// Returns the items of one kind with their ids, for example `select(Key::Run)`.
    pub(super) fn select(&self, kind: fn(Id) -> Key) -> Vec<(Id, Item)> {
        let all = self.items.all.range(kind(Id::MIN)..=kind(Id::MAX));
        all.map(|(key, item)| (record::numbers_of(*key).1, *item)).collect()
    }

    pub(super) fn is_locked(&self) -> bool {
        self.get(Key::Lock).is_some_and(|lock| lock.holder.is_some())
    }

    /// Writes an item, and returns it with its version.
    pub(super) fn put(&mut self, key: Key, item: Item) -> Item {
        let item = Item { version: self.items.version + 1, ..item };
        // A client writes its own id over that of another only if it takes the lease to be over.
        let cause = if item.holder.is_some() { Freed::Expired } else { Freed::Released };
        self.change(key, Some(item), cause);
        item
    }

    /// Removes an item. Returns false if there is none.
    pub(super) fn delete(&mut self, key: Key) -> bool {
        self.change(key, None, Freed::Released)
    }

    /// Frees the lock, because a client takes its holder to be dead.
    pub(super) fn expire(&mut self) {
        self.change(Key::Lock, None, Freed::Expired);
    }

    fn change(&mut self, key: Key, after: Option<Item>, cause: Freed) -> bool {
        let before = match after {
            Some(item) => self.items.all.insert(key, item),
            None => self.items.all.remove(&key),
        };
        if before == after {
            return false;
        }
        self.items.version += 1;
        debug_assert!(before.is_none_or(|it| it.version < self.items.version), "versions grow");
        record::write_item(self.lock, key, after, self.items.version, self.log);
        let [old, new] = [before, after].map(|item| item?.holder);
        if key == Key::Lock && old != new {
            let freed = |old| Note::Freed { lock: self.lock.clone(), owner: mark(old), cause };
            self.notes.extend(old.map(freed).into_iter().chain(self.items.granted(self.lock)));
        }
        true
    }
}
