//! The changes that servers make to locks, independent of the product.

use fencepost_core::note::{Freed, Note};

use super::redis;

/// A change that a server made to a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LockChange<'h> {
    /// The server granted the lock to an owner, or renewed it.
    Granted {
        /// The mark by which the server knows the owner.
        mark: &'h [u8],
        /// Whether other clients can have the lock at the same time.
        is_shared: bool,
        /// The end of the lease, in Unix milliseconds on the server's wall clock.
        until_ms: Option<u64>,
    },
    /// An owner no longer has the lock.
    Freed {
        /// The mark by which the server knew the owner. `None` stands for whichever client had the
        /// lock.
        mark: Option<&'h [u8]>,
        cause: Freed,
    },
    /// All owners of the lock share it from now on.
    Shared,
}

impl<'h> LockChange<'h> {
    /// Returns the lock that a note is about and the change that the note reports. It understands
    /// neutral notes and the notes of each product.
    #[inline]
    pub fn of(note: &'h Note) -> Option<(&'h [u8], Self)> {
        match note {
            Note::Granted { lock, owner, shared, until_ms } => {
                let mark = owner.as_bytes();
                let lock_change = Self::Granted { mark, is_shared: *shared, until_ms: *until_ms };
                Some((lock.as_bytes(), lock_change))
            }
            Note::Freed { lock, owner, cause } => {
                let lock_change = Self::Freed { mark: Some(owner.as_bytes()), cause: *cause };
                Some((lock.as_bytes(), lock_change))
            }
            note => redis::lock_change(note),
        }
    }
}
