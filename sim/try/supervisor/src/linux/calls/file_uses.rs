//! Shows the caller when a program writes to a file with data, and on request each use of such a file.
//!
//! A use begins when a program opens the file, or with a transaction of SQLite. It takes no virtual
//! time by itself, so nothing could come between a read and the next write. A wait makes that room.

use std::path::{Path, PathBuf};

use super::sources::has_changed;
use super::sqlite::{Beside, begins_transaction, database_of, is_database, prepares_write};
use super::writes::true_path;
use super::{Call, path_index};
use crate::linux::Supervisor;
use crate::linux::clock::{MICROSECOND, Nanos};
use crate::{FileUse, ProgramId};

/// As long as a request and its reply.
pub const WAIT: Nanos = 500 * MICROSECOND;

/// The uses of one program.
pub struct FileUses {
    /// Whether it waits before each use. Otherwise the run is the same as if nobody had looked.
    waits: bool,
    unreported: Vec<FileUse>,
    /// The file of the last use, until that has written to it.
    unwritten: Option<PathBuf>,
}

impl Supervisor {
    /// Lets the programs that start from now on wait a moment before each use of a file, up to
    /// [`watch_sources`](Self::watch_sources).
    pub fn follow_file_uses(&mut self) {
        self.follows_file_uses = true;
    }

    /// Returns the record for a program that starts now, if it is one that writes the data.
    pub(in crate::linux) fn new_file_uses(&self) -> Option<FileUses> {
        let is_watched = self.writes.is_some() && self.watch.is_none();
        let waits = self.follows_file_uses;
        is_watched.then(|| FileUses { waits, unreported: Vec::new(), unwritten: None })
    }

    /// Returns what a program has done with its files since the last call.
    pub fn take_file_uses(&mut self, program: ProgramId) -> Vec<FileUse> {
        let uses = self.programs[program.0].file_uses.as_mut();
        uses.map(|it| std::mem::take(&mut it.unreported)).unwrap_or_default()
    }

    /// Returns whether the call begins a use, so that it has to wait.
    pub(in crate::linux) fn note_file_use(&mut self, call: &Call) -> bool {
        let Some(uses) = self.programs[call.program.0].file_uses.as_ref() else { return false };
        let open_file = || call.open_file(0).map(|it| database_of(&it).0.to_owned());
        let waits = uses.waits;
        let (found, unwritten) = match call.number {
            _ if call.repeat.is_some() => return false,
            libc::SYS_open | libc::SYS_openat => match self.opened_data(call, waits) {
                Some(file) => (FileUse::Opens, Some(file)),
                None => return false,
            },
            libc::SYS_fcntl if waits && begins_transaction(call) => {
                (FileUse::BeginsTransaction, open_file())
            }
            // SQLite's own writes stop only in a program that waits.
            libc::SYS_fcntl if !waits && prepares_write(call) => (FileUse::Writes, None),
            libc::SYS_write | libc::SYS_writev | libc::SYS_pwrite64
                if uses.unwritten.as_deref().is_some_and(|it| writes_to(call, it)) =>
            {
                (FileUse::Writes, None)
            }
            _ => return false,
        };
        if let Some(uses) = &mut self.programs[call.program.0].file_uses {
            uses.unreported.extend((waits || found == FileUse::Writes).then_some(found));
            uses.unwritten = unwritten;
        }
        self.round.visible |= waits;
        waits && found != FileUse::Writes
    }

    /// Returns the file that a call opens, if it is for writing or an earlier program has changed it.
    /// SQLite opens its files within a transaction.
    fn opened_data(&self, call: &Call, counts_reads: bool) -> Option<PathBuf> {
        let index =
            path_index(call.number).filter(|it| counts_reads || call.opens_to_write(*it))?;
        let (folder, path) = call.file(index)?;
        let file = true_path(&folder.join(path))?;
        let is_data = match file.metadata() {
            Ok(known) => known.is_file() && (call.opens_to_write(index) || has_changed(&known)),
            Err(_) => call.opens_to_write(index),
        };
        let is_of_sqlite = database_of(&file).1.is_some() || is_database(&file);
        (is_data && !is_of_sqlite).then_some(file)
    }
}

/// A transaction that is rolled back has written to the journal too.
fn writes_to(call: &Call, file: &Path) -> bool {
    call.open_file(0).is_some_and(
        |it| matches!(database_of(&it), (own, None | Some(Beside::Log)) if own == file),
    )
}
