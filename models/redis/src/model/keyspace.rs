//! The keyspace: keys, values and expiry times.
//!
//! The expiry of a key is a time on the server's *wall* clock, in Unix milliseconds. The keyspace
//! does not look at a clock. The [`engine`](super::engine) decides which keys have expired.

use std::collections::BTreeMap;

use bytes::Bytes;
use smallvec::SmallVec;

pub(crate) use self::databases::{Database, Databases};
pub(crate) use self::encoding::Encoding;
pub use self::hash::{Hash, ListLimits};
pub(crate) use self::limits::Limits;
pub(crate) use self::set::Set;
pub(crate) use self::sorted_set::SortedSet;
pub(crate) use self::stored::{Stored, Type};
pub(crate) use self::stream::{
    Consumer, Entries, Entry as StreamEntry, Group, Pending, Stream, StreamId, Threshold, Trim,
    radix_tree_nodes,
};
use super::usage::{Tracker, Usage};
use crate::random::Random;

mod databases;
mod encoding;
mod hash;
mod limits;
mod set;
mod sorted_set;
mod stored;
mod stream;

/// The value of a key that holds a string or a hash.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value {
    /// A string of bytes. Redis also stores a number as a string, in decimal.
    String(Bytes),
    /// Fields with their values.
    Hash(Hash),
}

impl Default for Value {
    fn default() -> Self {
        Self::String(Bytes::new())
    }
}

impl Value {
    /// Returns the name of the value's type, as `TYPE` gives it.
    pub const fn type_name(&self) -> &'static str {
        match self {
            Self::String(_) => "string",
            Self::Hash(_) => "hash",
        }
    }
}

/// Where a string comes from: Redis stores it accordingly, and `OBJECT` tells how.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// It was an argument, or a sum of integers; a small number is shared by all keys that hold it.
    Given,
    /// Like `Given`, but not shared: it is a copy, or it was set while sharing was off.
    Own,
    /// It is a sum of fractions.
    Printed,
    /// A part of it has been changed.
    Edited,
}

/// A key's value, expiry and usage, which can move to another key.
#[derive(Clone, Debug)]
pub(crate) struct Item {
    pub(crate) value: Stored,
    pub(crate) expires_at_ms: Option<i64>,
    pub(crate) origin: Origin,
    pub(crate) usage: Usage,
}

#[derive(Clone, Debug)]
struct Entry {
    value: Stored,
    expiry: Option<Expiry>,
    origin: Origin,
    usage: Usage,
}

impl Entry {
    fn set(&mut self, value: Stored, tracker: &Tracker) {
        self.value = value;
        self.origin = origin(tracker);
        self.usage = tracker.overwritten(self.usage);
    }
}

/// Returns the origin of a string that is set now.
const fn origin(tracker: &Tracker) -> Origin {
    if tracker.shares_numbers() { Origin::Given } else { Origin::Own }
}

/// When a key expires, and its place among those that do.
#[derive(Clone, Copy, Debug)]
struct Expiry {
    at_ms: i64,
    slot: usize,
}

/// A change to the keys, for the account of memory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum KeyEvent {
    /// It was set or removed, or its expiry was; or it was looked up, perhaps to be changed in place.
    Changed(Bytes),
    /// All keys were removed.
    Cleared,
}

/// Keys with their values.
///
/// Keys with an expiry also stand in a list in no particular order, from which the active expiry
/// cycle takes random keys. Redis keeps a second hash table for this.
#[derive(Clone, Debug, Default)]
pub struct Keyspace {
    entries: BTreeMap<Bytes, Entry>,
    volatile: Vec<Bytes>,
    /// The changes to the keys in order, while they are recorded.
    events: Option<Vec<KeyEvent>>,
}

impl Keyspace {
    /// Returns the number of keys. It includes expired keys that the server has not removed yet.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Returns true if there are no keys.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Returns the number of keys with an expiry.
    pub fn volatile_len(&self) -> usize {
        self.volatile.len()
    }

    /// Returns the value of a key that holds a string or a hash.
    pub fn get(&self, key: &[u8]) -> Option<&Value> {
        match self.find(key)? {
            Stored::Value(value) => Some(value),
            _ => None,
        }
    }

    pub(crate) fn find(&self, key: &[u8]) -> Option<&Stored> {
        self.entries.get(key).map(|entry| &entry.value)
    }

    pub(crate) fn contains(&self, key: &[u8]) -> bool {
        self.entries.contains_key(key)
    }

    /// Begins to record changes. The existing keys come first, as if they had just been set.
    pub(crate) fn note_events(&mut self) {
        self.events = Some(self.keys().cloned().map(KeyEvent::Changed).collect());
    }

    /// Records that all keys were replaced.
    fn note_all_anew(&mut self) {
        if self.events.is_some() {
            let all = self.keys().cloned().map(KeyEvent::Changed);
            self.events = Some(std::iter::once(KeyEvent::Cleared).chain(all).collect());
        }
    }

    /// Stops recording changes.
    pub(crate) fn ignore_events(&mut self) {
        self.events = None;
    }

    /// Takes the recorded changes.
    pub(crate) fn take_events(&mut self) -> Vec<KeyEvent> {
        self.events.as_mut().map(std::mem::take).unwrap_or_default()
    }

    /// The value of a key that is used: to be read, or to be changed in place.
    pub(crate) fn get_mut(
        &mut self,
        key: &[u8],
        tracker: &Tracker,
        random: &mut Random,
    ) -> Option<&mut Stored> {
        let entry = self.entries.get_mut(key)?;
        entry.usage = tracker.used(entry.usage, random);
        if let Some(events) = &mut self.events {
            events.push(KeyEvent::Changed(Bytes::copy_from_slice(key)));
        }
        Some(&mut entry.value)
    }

    /// The value of a key that was looked up before, to be changed in place.
    pub(crate) fn peek_mut(&mut self, key: &[u8]) -> Option<&mut Stored> {
        self.entries.get_mut(key).map(|entry| &mut entry.value)
    }

    /// When a key was used, or how often.
    pub(crate) fn usage(&self, key: &[u8]) -> Option<Usage> {
        self.entries.get(key).map(|entry| entry.usage)
    }

    /// Where the string comes from that a key holds.
    pub(crate) fn origin(&self, key: &[u8]) -> Option<Origin> {
        self.entries.get(key).map(|entry| entry.origin)
    }

    /// Says where the string comes from that a key holds; whatever is set counts as given.
    pub(crate) fn set_origin(&mut self, key: &[u8], origin: Origin) {
        if let Some(entry) = self.entries.get_mut(key) {
            entry.origin = origin;
        }
    }

    pub(crate) fn keys(&self) -> impl Iterator<Item = &Bytes> {
        self.entries.keys()
    }

    /// Returns the time when a key expires, or `None` if there is no such key or it has no expiry.
    pub fn expiry(&self, key: &[u8]) -> Option<i64> {
        self.entries.get(key)?.expiry.map(|expiry| expiry.at_ms)
    }

    /// Sets a key's value and leaves its expiry alone, which it gives.
    pub(crate) fn set(
        &mut self,
        key: &Bytes,
        value: impl Into<Stored>,
        tracker: &Tracker,
    ) -> Option<i64> {
        let value = value.into();
        let Some(entry) = self.entries.get_mut(key) else {
            self.add(key, value, None, tracker);
            return None;
        };
        entry.set(value, tracker);
        let expires_at_ms = entry.expiry.map(|expiry| expiry.at_ms);
        self.changed(key);
        expires_at_ms
    }

    /// Sets a key's value and when it expires, or that it does not.
    pub(crate) fn replace(
        &mut self,
        key: &Bytes,
        value: impl Into<Stored>,
        expires_at_ms: Option<i64>,
        tracker: &Tracker,
    ) {
        let value = value.into();
        let Some(entry) = self.entries.get_mut(key) else {
            return self.add(key, value, expires_at_ms, tracker);
        };
        entry.set(value, tracker);
        match expires_at_ms {
            Some(at_ms) => {
                self.set_expiry(key, at_ms);
            }
            None if self.persist(key) => {}
            None => self.changed(key),
        }
    }

    fn add(&mut self, key: &Bytes, value: Stored, expires_at_ms: Option<i64>, tracker: &Tracker) {
        let (origin, usage) = (origin(tracker), tracker.fresh());
        self.put(key, Item { value, expires_at_ms, origin, usage });
    }

    /// Stores an item under a key that does not exist.
    pub(crate) fn put(&mut self, key: &Bytes, item: Item) {
        debug_assert!(!self.contains(key), "a new key replaces no other");
        self.changed(key);
        let Item { value, expires_at_ms, origin, usage } = item;
        let expiry = expires_at_ms.map(|at_ms| Expiry { at_ms, slot: self.volatile.len() });
        if expiry.is_some() {
            self.volatile.push(key.clone());
        }
        self.entries.insert(key.clone(), Entry { value, expiry, origin, usage });
    }

    /// Removes a key, and returns its item.
    pub(crate) fn take(&mut self, key: &[u8]) -> Option<Item> {
        let Entry { value, expiry, origin, usage } = self.entries.remove(key)?;
        self.changed(key);
        if let Some(expiry) = expiry {
            debug_assert!(self.volatile[expiry.slot] == key, "a key with an expiry is in its slot");
            self.forget_slot(expiry.slot);
        }
        let expires_at_ms = expiry.map(|expiry| expiry.at_ms);
        Some(Item { value, expires_at_ms, origin, usage })
    }

    /// Sets the time when a key expires. Returns false if there is no such key.
    pub fn set_expiry(&mut self, key: &Bytes, at_ms: i64) -> bool {
        self.changed(key);
        let Some(entry) = self.entries.get_mut(key) else {
            return false;
        };
        match &mut entry.expiry {
            Some(expiry) => expiry.at_ms = at_ms,
            None => {
                entry.expiry = Some(Expiry { at_ms, slot: self.volatile.len() });
                self.volatile.push(key.clone());
            }
        }
        true
    }

    /// Removes the expiry of a key. Returns false if it had none.
    pub fn persist(&mut self, key: &[u8]) -> bool {
        let Some(expiry) = self.entries.get_mut(key).and_then(|entry| entry.expiry.take()) else {
            return false;
        };
        self.changed(key);
        debug_assert!(self.volatile[expiry.slot] == key, "a key with an expiry is in its slot");
        self.forget_slot(expiry.slot);
        true
    }

    /// Removes a key. Returns false if there is no such key.
    pub fn remove(&mut self, key: &[u8]) -> bool {
        self.take(key).is_some()
    }

    /// Removes all keys and returns their names in order.
    pub fn clear(&mut self) -> impl Iterator<Item = Bytes> + use<> {
        self.volatile.clear();
        if let Some(events) = &mut self.events {
            events.push(KeyEvent::Cleared);
        }
        std::mem::take(&mut self.entries).into_keys()
    }

    /// Returns at most `count` different keys with an expiry, each equally likely.
    pub fn sample_volatile(&mut self, count: usize, random: &mut Random) -> SmallVec<[Bytes; 20]> {
        let count = self.draw_volatile(count, random);
        self.volatile[..count].iter().cloned().collect()
    }

    /// Moves a sample to the front of the list. Returns its size.
    pub(crate) fn draw_volatile(&mut self, count: usize, random: &mut Random) -> usize {
        let count = count.min(self.volatile.len());
        for slot in 0..count {
            // The first steps of a shuffle.
            let others = (self.volatile.len() - slot) as u64;
            self.swap_slots(slot, slot + random.below(others) as usize);
        }
        count
    }

    pub(crate) fn first_expiry(&self) -> Option<i64> {
        self.volatile.iter().filter_map(|key| self.expiry(key)).min()
    }

    fn changed(&mut self, key: &[u8]) {
        if let Some(events) = &mut self.events {
            events.push(KeyEvent::Changed(Bytes::copy_from_slice(key)));
        }
    }

    fn swap_slots(&mut self, one: usize, other: usize) {
        if one != other {
            self.volatile.swap(one, other);
            self.write_slot(one);
            self.write_slot(other);
        }
    }

    /// Takes a key out of the list; the last one moves into its place.
    fn forget_slot(&mut self, slot: usize) {
        self.volatile.swap_remove(slot);
        if slot < self.volatile.len() {
            self.write_slot(slot);
        }
    }

    /// Tells the key that stands at `slot` that it does.
    fn write_slot(&mut self, slot: usize) {
        debug_assert!(self.expiry(&self.volatile[slot]).is_some(), "a volatile key has an expiry");
        let entry = self.entries.get_mut(&self.volatile[slot]);
        if let Some(expiry) = entry.and_then(|entry| entry.expiry.as_mut()) {
            expiry.slot = slot;
        }
    }
}

#[cfg(test)]
mod tests;
