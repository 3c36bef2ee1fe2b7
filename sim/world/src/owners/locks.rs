//! Numbers the locks of a history. Most notes name a lock, and numbers are much faster to compare
//! and look up than names.

use std::cell::Cell;
use std::collections::BTreeMap;

use fencepost_core::note::Name;

/// The number of a lock, in the order in which clients first mentioned the locks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LockId(pub usize);

/// Every lock that a client has waited for or got so far.
#[derive(Default)]
pub struct Locks<'h> {
    names: Vec<&'h Name>,
    numbers: BTreeMap<&'h [u8], LockId>,
    /// The last one asked for: most histories are about one lock.
    last: Cell<Option<(&'h [u8], LockId)>>,
}

impl<'h> Locks<'h> {
    /// Returns the number of a lock that a client waits for or has got. A new lock gets the next
    /// number.
    pub fn number(&mut self, name: &'h Name) -> LockId {
        if let Some(known) = self.find(name.as_bytes()) {
            return known;
        }
        let new = LockId(self.names.len());
        self.names.push(name);
        self.numbers.insert(name.as_bytes(), new);
        self.last.set(Some((name.as_bytes(), new)));
        new
    }

    /// Returns the number of a lock. `None` if the name belongs to another key of a server.
    #[inline]
    pub fn find(&self, name: &[u8]) -> Option<LockId> {
        if let Some((last, number)) = self.last.get()
            && is_same(last, name)
        {
            return Some(number);
        }
        self.look_up(name)
    }

    fn look_up(&self, name: &[u8]) -> Option<LockId> {
        let (name, number) = self.numbers.get_key_value(name)?;
        self.last.set(Some((name, *number)));
        Some(*number)
    }

    /// Returns the number of locks so far.
    pub const fn count(&self) -> usize {
        self.names.len()
    }

    /// Returns the name of a lock.
    pub fn name(&self, lock: LockId) -> &'h Name {
        self.names[lock.0]
    }
}

/// Names of one lock are mostly copies of one name, which share their bytes.
fn is_same(one: &[u8], other: &[u8]) -> bool {
    one.len() == other.len() && (one.as_ptr() == other.as_ptr() || one == other)
}

/// Returns the entry of a lock or a node by its number. A new entry is empty.
pub fn grown<T: Default>(list: &mut Vec<T>, place: usize) -> &mut T {
    if place >= list.len() {
        list.resize_with(place + 1, T::default);
    }
    &mut list[place]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_lock_has_its_number_and_other_keys_have_none() {
        let (one, other) = (Name::from("one"), Name::from("other"));
        let mut locks = Locks::default();
        assert_eq!(locks.find(b"one"), None);
        assert_eq!(locks.number(&one), LockId(0));
        assert_eq!(locks.find(b"other"), None);
        assert_eq!((locks.number(&other), locks.number(&one)), (LockId(1), LockId(0)));
        assert_eq!((locks.find(b"other"), locks.find(b"one")), (Some(LockId(1)), Some(LockId(0))));
        assert_eq!(locks.name(LockId(1)), &other);
    }
}
