//! Changes keys on behalf of commands.
//!
//! Each change counts as a modification, marks the watchers of the key, is recorded and publishes
//! its event. The commands do none of this themselves.

use std::borrow::Borrow;

use bytes::Bytes;

use super::{Access, Change, Data};
use crate::model::events::EventClasses;
use crate::model::keyspace::{Database, Item, Origin, Stored, Type, Value};
use crate::model::watched::Exchange;

impl Data {
    /// Sets a key to a string; its expiry stays as it is. `event` is what it is called.
    pub(crate) fn set_string(&mut self, key: &Bytes, value: Bytes, event: &'static str) {
        self.publish_if_new(key);
        let expires_at_ms = self.keyspace.set(key, Value::String(value.clone()), &self.tracker);
        self.modified(key, Change::Set { key: key.clone(), value, expires_at_ms });
        self.publish(EventClasses::STRING, event, key);
    }

    /// Sets a key to a string with a new expiry, or none.
    pub(crate) fn replace_string(&mut self, key: &Bytes, value: Bytes, expires_at_ms: Option<i64>) {
        self.publish_if_new(key);
        let string = Value::String(value.clone());
        self.keyspace.replace(key, string, expires_at_ms, &self.tracker);
        self.modified(key, Change::Set { key: key.clone(), value, expires_at_ms });
        self.publish(EventClasses::STRING, "set", key);
        if expires_at_ms.is_some() {
            self.publish(EventClasses::GENERIC, "expire", key);
        }
    }

    /// Makes a key hold a value that another server had, in place of what it holds.
    pub(crate) fn restore(&mut self, key: &Bytes, value: Stored, expires_at_ms: Option<i64>) {
        if expires_at_ms.is_some_and(|at_ms| self.is_over(at_ms)) {
            self.delete(key);
            return;
        }
        self.keyspace.replace(key, value, expires_at_ms, &self.tracker);
        self.modified_as_it_is(key);
        self.members_as_they_are(key);
        self.publish(EventClasses::GENERIC, "restore", key);
    }

    /// Returns the value of a key after a lookup, for writing. `None` if it has another type.
    pub(crate) fn peek_as<T: Type>(&mut self, key: &Bytes) -> Option<&mut T> {
        self.keyspace.peek_mut(key).and_then(T::of_mut)
    }

    /// Creates an empty collection. The caller must add an element.
    pub(crate) fn add_collection(&mut self, key: &Bytes, collection: impl Into<Stored>) {
        self.publish_if_new(key);
        self.keyspace.set(key, collection, &self.tracker);
    }

    /// Records modifications of a collection, and deletes the key if it is empty.
    pub(crate) fn collection_modified(
        &mut self,
        key: &Bytes,
        times: usize,
        class: EventClasses,
        event: &'static str,
    ) {
        let is_gone = self.keyspace.find(key).is_some_and(Stored::is_empty);
        if is_gone {
            self.keyspace.remove(key);
            self.modified_so_often(key, times as u64, Change::Deleted { key: key.clone() });
        } else if let Some(change) = self.as_it_is(key) {
            self.modified_so_often(key, times as u64, change);
        }
        self.publish(class, event, key);
        if is_gone {
            self.publish(EventClasses::GENERIC, "del", key);
        }
    }

    /// Makes a key hold a collection without an expiry, in place of what it holds.
    pub(crate) fn replace_collection(
        &mut self,
        key: &Bytes,
        collection: Stored,
        class: EventClasses,
        event: &'static str,
    ) {
        self.publish_if_new(key);
        self.keyspace.replace(key, collection, None, &self.tracker);
        self.collection_modified(key, 1, class, event);
    }

    /// Records a modification of a stream that leaves its entries alone. Clients that watch the key
    /// do not hear of it.
    pub(crate) fn stream_changed(&mut self, key: &Bytes, event: &'static str) {
        self.count_changes(1);
        self.publish(EventClasses::STREAM, event, key);
    }

    /// Counts modifications of pending entries, which have no event either.
    pub(crate) const fn count_changes(&mut self, changes: usize) {
        self.dirty += changes as u64;
    }

    pub(crate) fn set_expiry(&mut self, key: &Bytes, at_ms: i64) {
        if self.keyspace.set_expiry(key, at_ms) {
            self.modified_as_it_is(key);
            self.publish(EventClasses::GENERIC, "expire", key);
        }
    }

    /// Takes a key's expiry away; false when it had none.
    pub(crate) fn persist(&mut self, key: &Bytes) -> bool {
        let had = self.keyspace.persist(key);
        if had {
            self.modified_as_it_is(key);
            self.publish(EventClasses::GENERIC, "persist", key);
        }
        had
    }

    /// Deletes a key on a client's behalf; false when it is not there.
    pub(crate) fn delete(&mut self, key: &Bytes) -> bool {
        let there = self.keyspace.remove(key);
        if there {
            self.modified(key, Change::Deleted { key: key.clone() });
            self.publish(EventClasses::GENERIC, "del", key);
        }
        there
    }

    /// Drops a key of a lost slot. This is no modification, so there is no event and no
    /// propagation. Source: `cluster.c`, `delKeysInSlot`.
    pub(crate) fn drop_key(&mut self, key: &Bytes) {
        if self.keyspace.remove(key) {
            self.changes.push(Change::Deleted { key: key.clone() });
        }
    }

    /// Gives a key another name, which belongs to none else from then on. It counts as one
    /// modification.
    pub(crate) fn rename(&mut self, from: &Bytes, to: &Bytes) {
        if let Some(item) = self.keyspace.take(from) {
            self.put(to, item);
            self.touch(from);
            self.changes.push(Change::Deleted { key: from.clone() });
            self.modified_as_it_is(to);
            self.publish(EventClasses::GENERIC, "rename_from", from);
            self.publish(EventClasses::GENERIC, "rename_to", to);
        }
    }

    /// Moves a key into another database, where there is none of that name. It counts as one
    /// modification.
    pub(crate) fn move_key(&mut self, key: &Bytes, target: Database) {
        if let Some(item) = self.keyspace.take(key) {
            self.within(target, |data| data.put(key, item));
            self.touch(key);
            self.within(target, |data| data.modified_as_it_is(key));
            self.publish(EventClasses::GENERIC, "move_from", key);
            self.within(target, |data| data.publish(EventClasses::GENERIC, "move_to", key));
        }
    }

    /// Makes one key hold what another one holds, with its expiry; the copy is new, and shares
    /// nothing. Source: `object.c`, `dupStringObject`.
    pub(crate) fn copy(&mut self, from: &Bytes, to: &Bytes, target: Database) {
        let keyspace = &self.keyspace;
        let (Some(value), Some(origin)) = (keyspace.find(from).cloned(), keyspace.origin(from))
        else {
            return;
        };
        let item = Item {
            value,
            expires_at_ms: keyspace.expiry(from),
            origin: if origin == Origin::Given { Origin::Own } else { origin },
            usage: self.tracker.fresh(),
        };
        self.within(target, |data| {
            data.put(to, item);
            data.modified_as_it_is(to);
            data.publish(EventClasses::GENERIC, "copy_to", to);
        });
    }

    /// Stores an item as a new key. An old key of that name is removed first.
    fn put(&mut self, key: &Bytes, item: Item) {
        self.keyspace.remove(key);
        self.keyspace.put(key, item);
        self.members_as_they_are(key);
        self.publish(EventClasses::NEW, "new", key);
    }

    /// Deletes every key of the selected database.
    pub(crate) fn delete_all(&mut self) {
        // A client with a cache gets one message for all keys.
        let mut accesses = self.accesses.take();
        for key in self.keyspace.clear() {
            self.modified(&key, Change::Deleted { key: key.clone() });
        }
        if let Some(accesses) = accesses.as_mut().filter(|it| it.last() != Some(&Access::Flushed)) {
            accesses.push(Access::Flushed);
        }
        self.accesses = accesses;
    }

    /// Two databases change their numbers. Source: `db.c`, `dbSwapDatabases`.
    pub(crate) fn swap(&mut self, one: Database, other: Database) {
        self.dirty += 1;
        if one == other {
            return;
        }
        if !self.watched.is_empty() {
            for (before, after) in [(one, other), (other, one)] {
                let (now_ms, keyspace) = (self.now_ms(), &self.keyspace);
                let is_in = |database, key: &[u8]| keyspace.of(database).contains(key);
                let expiry = |key: &[u8]| keyspace.of(after).expiry(key);
                self.watched.exchange(before, |key| Exchange {
                    was_there: is_in(before, key),
                    is_there: is_in(after, key),
                    is_over: expiry(key).is_some_and(|at_ms| now_ms > at_ms),
                });
            }
        }
        self.keyspace.swap(one, other);
        if let Some(ready) = &mut self.ready {
            ready.is_swapped = true;
        }
    }

    /// Notes the current state of all keys.
    pub(super) fn note_all(&mut self) {
        let all = self.all_as_they_are();
        self.changes.extend(all.into_iter().flatten());
        self.note_members();
    }

    /// Returns the current state of all keys, by database.
    pub(super) fn all_as_they_are(&mut self) -> Vec<Vec<Change>> {
        let of = |database| {
            self.within(database, |data| {
                data.keyspace.keys().filter_map(|key| data.as_it_is(key)).collect()
            })
        };
        Database::all().map(of).collect()
    }

    /// Notes what is other than it was in each database, in place of how that came about.
    pub(super) fn note_difference(&mut self, before: &[Vec<Change>]) {
        self.changes.clear();
        let after = self.all_as_they_are();
        for (before, after) in before.iter().zip(&after) {
            let has = |key: &Bytes| after.iter().any(|now| now.key() == key);
            let gone = before.iter().map(Change::key).filter(|key| !has(key));
            self.changes.extend(gone.map(|key| Change::Deleted { key: key.clone() }));
            self.changes.extend(after.iter().filter(|now| !before.contains(now)).cloned());
        }
        self.note_members();
    }

    /// There will be a key of that name: if there is none yet, it is new.
    #[inline]
    fn publish_if_new(&mut self, key: &Bytes) {
        if self.events.publishes(EventClasses::NEW) && !self.keyspace.contains(key) {
            self.publish(EventClasses::NEW, "new", key);
        }
    }

    /// A command has modified a key, which now is as it is.
    fn modified_as_it_is(&mut self, key: &Bytes) {
        if let Some(change) = self.as_it_is(key) {
            self.modified(key, change);
        }
    }

    /// Returns the current state of a key as a change.
    fn as_it_is(&self, key: &Bytes) -> Option<Change> {
        let value = match self.keyspace.find(key)? {
            Stored::Value(Value::String(value)) => value.clone(),
            Stored::Value(Value::Hash(hash)) => listed(hash.iter().map(|(name, _)| name)),
            Stored::List(list) => listed(list.iter()),
            Stored::SortedSet(set) => listed(set.iter().map(|(member, _)| member)),
            Stored::Set(set) => listed(set.iter()),
            Stored::Stream(stream) => {
                listed(stream.entries.iter().map(|entry| entry.id.to_bytes()))
            }
        };
        Some(Change::Set { key: key.clone(), value, expires_at_ms: self.keyspace.expiry(key) })
    }

    /// Records that a command has modified a key, for propagation, watchers and the history.
    fn modified(&mut self, key: &Bytes, change: Change) {
        self.modified_so_often(key, 1, change);
    }

    fn modified_so_often(&mut self, key: &Bytes, times: u64, change: Change) {
        self.dirty += times;
        self.touch(key);
        self.changes.push(change);
    }
}

/// Returns the first elements of a collection, which stand for its value. In Redisson's `RLock`,
/// the field of the hash is the owner.
fn listed(mut elements: impl Iterator<Item = impl Borrow<Bytes>>) -> Bytes {
    /// A lock has few; what has more is none, and is not worth a long line.
    const SHOWN_MAX: usize = 8;
    let (Some(first), Some(second)) = (match (elements.next(), elements.next()) {
        (Some(only), None) => return only.borrow().clone(),
        two => two,
    }) else {
        return Bytes::new();
    };
    let rest = elements.by_ref().take(SHOWN_MAX - 2);
    let kept: Vec<_> = [first, second].into_iter().chain(rest).collect();
    let mut shown: Vec<&[u8]> = kept.iter().map(|it| &it.borrow()[..]).collect();
    if elements.next().is_some() {
        shown.push(b"...");
    }
    Bytes::from(shown.join(&b' '))
}
