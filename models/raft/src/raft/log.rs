//! The log, the term and the vote, and the file that keeps them.

use bytes::Bytes;
use fencepost_core::machine::{Context, DiskOperation, DiskToken, Files, NodeId};
use fencepost_core::time::Mono;
use serde::{Deserialize, Serialize};

const FILE: &str = "wal";
pub const WRITTEN: DiskToken = DiskToken(0);
pub const SYNCED: DiskToken = DiskToken(1);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    pub term: u64,
    /// A new leader appends an entry without a command.
    pub command: Option<Bytes>,
}

/// An entry's place. Of two logs, the one with the greater last position is more up to date.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Position {
    pub term: u64,
    pub index: u64,
}

/// One write to the file. Its entries replace all that follow the first `kept`.
#[derive(Serialize, Deserialize)]
struct Record {
    term: u64,
    vote: Option<u16>,
    commit: u64,
    kept: usize,
    entries: Vec<Entry>,
}

#[derive(Default)]
pub struct Log {
    pub term: u64,
    pub vote: Option<NodeId>,
    /// It gets to the disk only with the next entry or vote.
    pub commit: u64,
    entries: Vec<Entry>,
    /// The term and the vote in the file.
    written_vote: (u64, Option<NodeId>),
    /// The number of entries that are in the file.
    written: usize,
    /// The term and the number of entries that survive a power loss.
    synced: (u64, usize),
    syncs_since: Option<Mono>,
}

impl Log {
    pub fn load(files: &Files) -> Self {
        let mut log = Self::default();
        let mut rest = files.get(FILE).map_or(&[][..], |bytes| bytes);
        while let Ok((record, tail)) = postcard::take_from_bytes::<Record>(rest) {
            (log.term, log.vote, log.commit) =
                (record.term, record.vote.map(NodeId), record.commit);
            log.entries.truncate(record.kept);
            log.entries.extend(record.entries);
            rest = tail;
        }
        // The last process may have ended before its fsync, so the first save syncs again.
        log.written = log.entries.len();
        log
    }

    pub fn last(&self) -> Position {
        self.position(self.entries.len() as u64)
    }

    pub fn position(&self, index: u64) -> Position {
        Position { term: self.term_at(index).unwrap_or(0), index }
    }

    pub fn term_at(&self, index: u64) -> Option<u64> {
        if index == 0 { Some(0) } else { self.after(index - 1).first().map(|entry| entry.term) }
    }

    pub fn has(&self, position: Position) -> bool {
        self.term_at(position.index) == Some(position.term)
    }

    pub fn command(&self, index: u64) -> Option<Bytes> {
        self.after(index - 1).first()?.command.clone()
    }

    pub fn after(&self, index: u64) -> &[Entry] {
        self.entries.get(index as usize..).unwrap_or_default()
    }

    /// Puts an entry at an index, and removes all entries from there on.
    pub fn put(&mut self, index: u64, entry: Entry) {
        debug_assert!(index > self.commit, "a committed entry stays");
        let kept = index as usize - 1;
        self.entries.truncate(kept);
        debug_assert!(self.last().term <= entry.term, "the terms in a log never fall");
        self.entries.push(entry);
        self.written = self.written.min(kept);
        self.synced.1 = self.synced.1.min(kept);
    }

    /// Writes and syncs what has changed. Returns false if nothing has.
    pub fn save(&mut self, context: &mut Context<'_>) -> bool {
        let (vote, kept) = ((self.term, self.vote), self.written);
        if vote == self.written_vote && kept == self.entries.len() {
            return false;
        }
        debug_assert!(self.term >= self.written_vote.0, "the term never falls");
        let bytes = super::encode(&Record {
            term: self.term,
            vote: self.vote.map(|node| node.0),
            commit: self.commit,
            kept,
            entries: self.entries[kept..].to_vec(),
        });
        context.disk(WRITTEN, DiskOperation::Append { file: FILE, bytes });
        context.disk(SYNCED, DiskOperation::Sync { file: FILE });
        (self.written_vote, self.written) = (vote, self.entries.len());
        self.syncs_since = Some(context.clock.mono);
        true
    }

    pub const fn synced(&mut self) {
        self.synced = (self.written_vote.0, self.written);
        self.syncs_since = None;
    }

    pub const fn syncs_since(&self) -> Option<Mono> {
        self.syncs_since
    }

    pub const fn last_synced(&self) -> u64 {
        self.synced.1 as u64
    }

    pub const fn is_term_synced(&self) -> bool {
        self.synced.0 == self.term
    }
}
