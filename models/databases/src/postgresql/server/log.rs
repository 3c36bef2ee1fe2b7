//! The write-ahead log. A record stays in memory until a commit needs the log on disk.

use serde::Serialize;

use crate::machine::{Context, DiskOperation, DiskToken, Files, NodeId};

/// The time of one primary. Each promotion begins a greater timeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Timeline {
    pub number: u64,
    pub primary: NodeId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Record {
    /// The commit of a transaction without an order.
    Commit,
    /// The commit of an order, with the stock before and after it.
    Order {
        order: u64,
        before: u64,
        after: u64,
    },
    /// The sequence may have given all values up to this one.
    Sequence {
        up_to: u64,
    },
    Promotion(Timeline),
}

impl Record {
    fn words(&self) -> [u64; 4] {
        match *self {
            Self::Commit => [1, 0, 0, 0],
            Self::Order { order, before, after } => [2, order, before, after],
            Self::Sequence { up_to } => [3, up_to, 0, 0],
            Self::Promotion(Timeline { number, primary }) => [4, number, primary.0.into(), 0],
        }
    }

    fn read(file: &mut &[u8]) -> Option<Self> {
        let mut word = || {
            let (word, rest) = file.split_first_chunk()?;
            *file = rest;
            Some(u64::from_be_bytes(*word))
        };
        Some(match [word()?, word()?, word()?, word()?] {
            [1, ..] => Self::Commit,
            [2, order, before, after] => Self::Order { order, before, after },
            [3, up_to, ..] => Self::Sequence { up_to },
            [4, number, node, _] => {
                Self::Promotion(Timeline { number, primary: NodeId(node.try_into().ok()?) })
            }
            _ => return None,
        })
    }
}

#[derive(Debug)]
pub struct Log {
    file: &'static str,
    records: Vec<Record>,
    timeline: Timeline,
    /// How many records are known to be on disk.
    flushed: usize,
    /// How many records have to get there.
    wanted: usize,
    /// How many will be there after the fsync that is under way.
    syncing: Option<usize>,
}

impl Log {
    const WRITTEN: DiskToken = DiskToken(0);
    pub const SYNCED: DiskToken = DiskToken(1);

    /// Reads the file up to its last whole record. `timeline` is that of an empty log.
    pub fn read(files: &Files, file: &'static str, timeline: Timeline) -> Self {
        let mut log =
            Self { file, records: Vec::new(), timeline, flushed: 0, wanted: 0, syncing: None };
        let mut file = files.get(file).map_or(&[][..], |bytes| bytes);
        while let Some(record) = Record::read(&mut file) {
            log.append(record);
        }
        log
    }

    pub fn records(&self) -> &[Record] {
        &self.records
    }

    pub fn flushed(&self) -> &[Record] {
        &self.records[..self.flushed]
    }

    pub const fn timeline(&self) -> Timeline {
        self.timeline
    }

    /// Adds a record in memory, and returns its place.
    pub fn append(&mut self, record: Record) -> usize {
        if let Record::Promotion(timeline) = record {
            self.timeline = timeline;
        }
        self.records.push(record);
        self.records.len() - 1
    }

    /// Drops all records. The next flush replaces the file.
    pub fn clear(&mut self) {
        self.records.clear();
        (self.flushed, self.wanted, self.syncing) = (0, 0, self.syncing.map(|_| 0));
    }

    /// Brings all records to the disk.
    pub fn flush(&mut self, context: &mut Context<'_>) {
        self.wanted = self.records.len();
        if self.syncing.is_some() || self.flushed == self.wanted {
            return;
        }
        debug_assert!(self.flushed < self.wanted, "the disk is never ahead of the log");
        let words = self.records[self.flushed..].iter().flat_map(Record::words);
        let bytes = words.flat_map(u64::to_be_bytes).collect();
        let write = match self.flushed {
            0 => DiskOperation::Replace { file: self.file, bytes },
            _ => DiskOperation::Append { file: self.file, bytes },
        };
        context.disk(Self::WRITTEN, write);
        context.disk(Self::SYNCED, DiskOperation::Sync { file: self.file });
        self.syncing = Some(self.wanted);
    }

    /// An fsync is complete.
    pub fn synced(&mut self, context: &mut Context<'_>) {
        debug_assert!(self.syncing.is_none_or(|to| to >= self.flushed), "flushed records stay");
        self.flushed = self.syncing.take().unwrap_or(self.flushed);
        if self.flushed < self.wanted {
            self.flush(context);
        }
    }
}
