//! The files and locks of SQLite. Sources: sqlite.org/fileformat.html and sqlite.org/walformat.html.
//!
//! One file has all tables, and each table has pages of its own. So the pages that a program reads
//! show whether it has looked at what another one wrote.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fs::{self, File};
use std::ops::RangeInclusive;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::FileExt;
use std::path::Path;

use xxhash_rust::xxh3::xxh3_64;

use super::Call;

const MAGIC: &[u8] = b"SQLite format 3\0";
/// The first page begins with this header. Each commit changes it.
const HEADER: usize = 100;
/// The write-ahead log has a header, and another one before each page.
const LOG_HEADER: usize = 32;
const FRAME_HEADER: usize = 24;

/// A transaction begins with a read lock on one of these bytes: of the database, or of the index of its log.
const PENDING_BYTE: u64 = 0x4000_0000;
const READ_MARKS: RangeInclusive<u64> = 123..=127;
/// A writer takes a write lock on the pending byte, or on this one of the index.
const WRITER_BYTE: u64 = 120;

/// Each run reads a database once. A larger one counts as a whole, like any other file.
const LARGEST: u64 = 256 << 20;

/// The files that SQLite keeps beside a database.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Beside {
    Journal,
    Log,
    /// Readers update it too.
    Index,
}

/// Returns the database to which a file belongs by its name. Any other file stands for itself.
pub fn database_of(file: &Path) -> (&Path, Option<Beside>) {
    let suffixes = [("-journal", Beside::Journal), ("-wal", Beside::Log), ("-shm", Beside::Index)];
    let without = |(suffix, kind): (&str, Beside)| {
        let name = file.as_os_str().as_bytes().strip_suffix(suffix.as_bytes())?;
        Some((Path::new(OsStr::from_bytes(name)), Some(kind)))
    };
    suffixes.into_iter().find_map(without).unwrap_or((file, None))
}

/// Whether this `fcntl` takes the first lock of a transaction.
pub fn begins_transaction(call: &Call) -> bool {
    locked_byte(call, libc::F_RDLCK)
        .is_some_and(|it| it == PENDING_BYTE || READ_MARKS.contains(&it))
}

/// With a write-ahead log, the transaction may still change nothing.
pub fn prepares_write(call: &Call) -> bool {
    matches!(locked_byte(call, libc::F_WRLCK), Some(PENDING_BYTE | WRITER_BYTE))
}

fn locked_byte(call: &Call, kind: i32) -> Option<u64> {
    // `struct flock` begins with the kind of lock. The range follows after 8 bytes.
    let asked = i16::from_ne_bytes(call.tracee.read(call.arguments[2])?);
    let (start, length) = call.tracee.read_pair(call.arguments[2].wrapping_add(8))?;
    (i32::from(asked) == kind && length == 1).then_some(start)
}

pub fn is_database(file: &Path) -> bool {
    file.is_file() && read_at(file, 0, MAGIC.len()).is_some_and(|it| it == MAGIC)
}

/// The pages that a database had at one time.
pub struct Pages {
    size: usize,
    hashes: BTreeSet<u64>,
}

impl Pages {
    /// `None` if the file is no database.
    pub fn of(database: &Path) -> Option<Self> {
        fs::metadata(database).ok().filter(|it| it.is_file() && it.len() <= LARGEST)?;
        let header = read_at(database, 0, HEADER).filter(|it| it.starts_with(MAGIC))?;
        let size = match u16::from_be_bytes([header[16], header[17]]) {
            1 => 1 << 16,
            size @ 512.. => usize::from(size),
            _ => return None,
        };
        let mut log = database.as_os_str().to_owned();
        log.push("-wal");
        let (pages, log) = (fs::read(database).ok()?, fs::read(log).unwrap_or_default());
        let frames = log.get(LOG_HEADER..).unwrap_or_default().chunks_exact(FRAME_HEADER + size);
        let all = pages.chunks_exact(size).chain(frames.map(|it| &it[FRAME_HEADER..]));
        Some(Self { size, hashes: all.map(hash).collect() })
    }

    /// Whether a read gets a page that the database did not have. A read of another length is
    /// one of a header, or rebuilds the index of the log.
    pub fn is_new(&self, file: &Path, offset: u64, length: u64) -> bool {
        length == self.size as u64
            && read_at(file, offset, self.size).is_some_and(|it| !self.hashes.contains(&hash(&it)))
    }
}

fn read_at(file: &Path, offset: u64, length: usize) -> Option<Vec<u8>> {
    let mut bytes = vec![0; length];
    File::open(file).and_then(|it| it.read_exact_at(&mut bytes, offset)).ok().map(|()| bytes)
}

fn hash(page: &[u8]) -> u64 {
    xxh3_64(if page.starts_with(MAGIC) { &page[HEADER..] } else { page })
}
