//! Remembers which client the servers know by which mark.

use std::collections::BTreeMap;

use super::Request;
use super::locks::LockId;
use crate::history::RecordId;

/// A grant that a client's message caused.
#[derive(Clone, Copy, Debug)]
pub struct Asked {
    /// The request for the lock.
    pub request: Request,
    /// The server's record of the grant.
    pub granted: RecordId,
}

/// The last grant for each lock and mark.
#[derive(Default)]
pub struct Marks<'h> {
    /// Every such grant, in order.
    log: Vec<(LockId, &'h [u8], Asked)>,
    /// The last one of each lock and mark among the first `indexed` of the log. It is kept up only
    /// where it is needed: a single server that never restarts asks for nothing.
    last: BTreeMap<(LockId, &'h [u8]), Asked>,
    indexed: usize,
}

impl<'h> Marks<'h> {
    /// Adds a grant of a lock under a mark.
    pub fn push(&mut self, lock: LockId, mark: &'h [u8], asked: Asked) {
        self.log.push((lock, mark, asked));
    }

    /// Returns the last grant of a lock under a mark.
    pub fn last(&self, lock: LockId, mark: &[u8]) -> Option<Asked> {
        let newer = self.log[self.indexed..].iter().rev();
        let mut newer = newer.filter(|(of, by, _)| *of == lock && *by == mark);
        newer.next().map(|(.., asked)| asked).or_else(|| self.last.get(&(lock, mark))).copied()
    }

    /// Indexes the grants so far, so that they are found quickly.
    pub fn index(&mut self) {
        let new = &self.log[self.indexed..];
        self.last.extend(new.iter().map(|(lock, mark, asked)| ((*lock, *mark), *asked)));
        self.indexed = self.log.len();
    }
}
