//! Writes snapshots (RDB) to the disk.
//!
//! Source: `server.c`, `serverCron`; `rdb.c`, `saveCommand`, `bgsaveCommand`.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use super::{Contents, RDB_FILE, SavePoints};
use crate::machine::{Context, DiskOperation, DiskToken};
use crate::model::keyspace::Database;
use crate::model::number::parse_i64;
use crate::model::resp::encode_command;
use crate::note::Note;

/// The place of a snapshot in the stream of writes. Source: `rdbSaveInfo`.
#[derive(Debug)]
pub(crate) struct Position {
    pub(crate) id: String,
    pub(crate) offset: i64,
    pub(crate) database: Database,
}

impl Position {
    /// The first word of its line, which is the last one of the file. No command has this name.
    const MARK: &str = "POSITION";

    /// Takes the position out of what a file holds.
    pub(crate) fn take(contents: &mut Contents) -> Option<Self> {
        let line = contents.commands.pop_if(|line| line[0] == Self::MARK)?;
        let [_, id, offset, database] = &line[..] else { return None };
        Some(Self {
            id: String::from_utf8_lossy(id).into_owned(),
            offset: parse_i64(offset)?,
            database: Database::new(parse_i64(database)?)?,
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Writer {
    /// A forked process, while the server goes on.
    Child,
    /// The thread for commands, so that all clients wait.
    Thread,
}

#[derive(Debug)]
struct Saving {
    writer: Writer,
    /// How many changes the process had made when it took the snapshot.
    dirty: u64,
    /// The file, until the disk has been asked to write it.
    bytes: Option<Bytes>,
}

#[derive(Debug)]
pub(crate) struct Snapshots {
    pub(crate) points: SavePoints,
    /// When the last snapshot was done, or the process started: Unix seconds, `server.lastsave`.
    pub(crate) last_s: i64,
    /// How many of the changes of this process are on disk.
    pub(crate) saved_dirty: u64,
    pub(crate) count: u64,
    /// The next `serverCron` begins one: `server.rdb_bgsave_scheduled`.
    pub(crate) is_scheduled: bool,
    under_way: VecDeque<Saving>,
}

impl Snapshots {
    const WRITE: DiskToken = DiskToken(24);
    pub(crate) const SYNC: DiskToken = DiskToken(25);

    pub(crate) const fn new(points: SavePoints, last_s: i64) -> Self {
        let under_way = VecDeque::new();
        Self { points, last_s, saved_dirty: 0, count: 0, is_scheduled: false, under_way }
    }

    pub(crate) fn is_written_by(&self, writer: Writer) -> bool {
        self.under_way.iter().any(|saving| saving.writer == writer)
    }

    /// The second of the wall clock from which the next snapshot is due, if no more keys change.
    pub(crate) fn due_s(&self, dirty: u64) -> Option<i64> {
        if self.is_scheduled {
            return Some(0);
        }
        let seconds = self.points.seconds_for(dirty - self.saved_dirty)?;
        Some(self.last_s + i64::from(seconds) + 1)
    }

    /// Takes a snapshot of the keys that these commands set.
    pub(crate) fn begin(
        &mut self,
        writer: Writer,
        commands: &[Arc<[Bytes]>],
        position: Option<Position>,
        dirty: u64,
    ) {
        let mut bytes = Vec::new();
        commands.iter().for_each(|command| encode_command(command, &mut bytes));
        if let Some(Position { id, offset, database }) = position {
            let line =
                [Position::MARK.to_owned(), id, offset.to_string(), database.number().to_string()];
            encode_command(&line.map(Bytes::from), &mut bytes);
        }
        debug_assert!(
            writer == Writer::Thread || !self.is_written_by(Writer::Child),
            "one child process saves at a time"
        );
        self.count += 1;
        self.is_scheduled = false;
        self.under_way.push_back(Saving { writer, dirty, bytes: Some(bytes.into()) });
    }

    /// Hands new snapshots to the disk.
    pub(crate) fn flush(&mut self, context: &mut Context<'_>) {
        for bytes in self.under_way.iter_mut().filter_map(|saving| saving.bytes.take()) {
            context.disk(Self::WRITE, DiskOperation::Replace { file: RDB_FILE, bytes });
            context.disk(Self::SYNC, DiskOperation::Sync { file: RDB_FILE });
        }
    }

    /// The oldest snapshot under way is on disk. Returns who has written it.
    pub(crate) fn synced(&mut self, now_s: i64, context: &mut Context<'_>) -> Option<Writer> {
        let Saving { writer, dirty, .. } = self.under_way.pop_front()?;
        debug_assert!(dirty >= self.saved_dirty, "no snapshot replaces a newer one");
        (self.last_s, self.saved_dirty) = (now_s, dirty);
        if writer == Writer::Child {
            context.note(Note::Remark { text: "has saved a snapshot".to_owned() });
        }
        Some(writer)
    }
}
