//! Names a mistake by where the reads and the writes lie in the holds and the transactions.

use serde::Serialize;

use super::locks::{Held, may_have_unseen_lock};
use super::updates::{Pair, Update, done};
use crate::log::Log;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mistake {
    NoLock,
    DifferentLocks,
    ReadBeforeLock,
    ReleaseBeforeCommit,
    LockLost,
    OldSnapshot,
    NoTransaction,
}

impl Mistake {
    pub const fn fix(self) -> &'static str {
        match self {
            Self::NoLock => "take one lock that all copies share, from the read until the commit",
            Self::DifferentLocks => {
                "name the lock after the data, so that all copies take the same one"
            }
            Self::ReadBeforeLock => "take the lock, then read",
            Self::ReleaseBeforeCommit => "commit, then release",
            Self::LockLost => "let the store check a fencing token in the read and in the write",
            Self::OldSnapshot => "take the lock before the first read of the transaction",
            Self::NoTransaction => "put all writes of an order into one transaction",
        }
    }
}

/// Returns the lock under which an update has run. Of several, it is one that `other` has too.
pub fn lock_of<'h>(update: &Update<'_>, other: &Update<'_>, all: &'h [Held]) -> Option<&'h Held> {
    let during = |update: Update<'_>| {
        let (copy, read, commit) = (update.copy(), done(update.read), update.commit.sent);
        all.iter().filter(move |it| it.copy == copy && it.from <= commit && it.until >= read)
    };
    during(*update)
        .min_by_key(|own| (!during(*other).any(|it| it.name == own.name), own.is_of_rows))
}

/// Returns a later hold of the same lock, in which the write lies. Another thread of the copy may have that one.
pub fn second_hold<'h>(update: &Update<'_>, first: &Held, all: &'h [Held]) -> Option<&'h Held> {
    let (copy, write) = (update.copy(), update.write.sent);
    all.iter().find(|it| {
        (it.copy, &it.name) == (copy, &first.name)
            && first.from < it.from
            && (it.from..=it.until).contains(&write)
    })
}

/// Returns the mistake, and the update that has it. `None` if the log fits no mistake for certain.
pub fn mistake<'l>(
    Pair { first, second }: Pair<'l>,
    all: &[Held],
    log: &Log,
) -> Option<(Mistake, Update<'l>)> {
    let sides = match (lock_of(&first, &second, all), lock_of(&second, &first, all)) {
        (None, None) => return (!may_have_unseen_lock(log)).then_some((Mistake::NoLock, second)),
        (Some(one), Some(other)) if one.name == other.name => [(first, one), (second, other)],
        (Some(one), Some(other)) => {
            return (!one.is_of_rows && !other.is_of_rows)
                .then_some((Mistake::DifferentLocks, second));
        }
        // Only a copy's own lines show that it has not even taken itself for the holder.
        (one, _) => {
            return log
                .observations
                .lines
                .has_any
                .then_some((Mistake::NoLock, if one.is_none() { first } else { second }));
        }
    };
    if sides.iter().any(|(update, lock)| second_hold(update, lock, all).is_some()) {
        return None;
    }
    let [earlier, later] =
        if sides[0].1.from <= sides[1].1.from { sides } else { [sides[1], sides[0]] };
    let is_early_release = earlier.1.is_released
        && earlier.1.until <= earlier.0.commit.sent
        && earlier.1.until <= later.1.from;
    // A copy may print its line late.
    if done(later.0.read) < later.1.from && log.lock.granted_reader.is_none() {
        Some((Mistake::ReadBeforeLock, later.0))
    } else if done(later.0.read) > earlier.0.committed() {
        later
            .0
            .snapshot
            .filter(|it| done(it) < later.1.from)
            .map(|_| (Mistake::OldSnapshot, later.0))
    } else if is_early_release {
        Some((Mistake::ReleaseBeforeCommit, earlier.0))
    } else {
        // A copy may also take itself for the holder without any grant.
        let is_expired =
            log.lock.last.lease().is_some_and(|it| later.1.from >= earlier.1.from + it / 2);
        let has_fault = log.made.iter().any(|it| it.began <= later.1.from);
        (log.lock.last.ungranted == 0 && (is_expired || has_fault))
            .then_some((Mistake::LockLost, earlier.0))
    }
}
