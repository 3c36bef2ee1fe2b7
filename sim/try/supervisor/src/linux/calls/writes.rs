//! Notices whether programs keep anything in files. Two runs of such programs would disturb each other.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use super::Call;
use super::sqlite::{Beside, Pages, database_of};
use crate::linux::Supervisor;

pub struct Writes {
    /// The number of the first program that is watched.
    first: usize,
    /// How often the programs have opened each file for writing.
    opened: BTreeMap<PathBuf, u32>,
    /// These files in their true folders, each with its writer, and as that writer has found it.
    files: BTreeMap<(PathBuf, usize), Stamp>,
    /// Those that are databases of SQLite, as their first writer has found them.
    databases: BTreeMap<PathBuf, Option<Pages>>,
}

/// The time of a file's last change. `None` if it is missing or empty.
type Stamp = Option<SystemTime>;

fn stamp(file: &Path) -> Stamp {
    fs::metadata(file).ok().filter(|it| it.len() > 0)?.modified().ok()
}

impl Writes {
    /// Returns each file that its writer has changed or removed, with that writer.
    ///
    /// SQLite opens its files for writing even to read them.
    fn changed(&self) -> impl Iterator<Item = &(PathBuf, usize)> {
        let has_changed = |file: &Path, before: Stamp| match database_of(file).1 {
            Some(Beside::Index) => false,
            // An empty file can be data, as a ticket or a mark is.
            None if before.is_none() => true,
            _ => stamp(file) != before,
        };
        self.files.iter().filter(move |(it, before)| has_changed(&it.0, **before)).map(|it| it.0)
    }
}

impl Supervisor {
    /// Begins to note the files that the programs write which start from now on.
    pub fn watch_writes(&mut self) {
        self.writes = Some(Writes {
            first: self.programs.len(),
            opened: BTreeMap::new(),
            files: BTreeMap::new(),
            databases: BTreeMap::new(),
        });
    }

    /// A temporary file does not count: it is opened once, and is gone by now.
    pub fn has_written_files(&self) -> bool {
        let mut all = self.writes.iter().flat_map(|it| &it.opened);
        all.any(|(path, count)| !path.is_dir() && (*count > 1 || path.exists()))
    }

    /// A file that they have only opened for writing does not count.
    pub fn has_changed_files(&self) -> bool {
        self.writes.iter().flat_map(Writes::changed).next().is_some()
    }

    /// See [`Sources::has_written_file`](crate::Sources::has_written_file). A file may have had another name while it was written.
    pub(super) fn has_written_beside(&self, file: &Path) -> bool {
        let (folder, has_hosts) =
            (folder_of(file), self.programs.iter().any(|it| it.host.is_some()));
        let mut all = self.writes.iter().flat_map(|it| it.files.keys());
        all.any(|(own, writer)| {
            own.parent() == folder.as_deref() && self.programs[*writer].host.is_some() == has_hosts
        })
    }

    /// Whether a program before the one with this number has changed a file, maybe under another name.
    pub(super) fn was_written_before(&self, program: usize, file: &Path) -> bool {
        let Some(file) = fs::canonicalize(file).ok().filter(|it| it.is_file()) else {
            return false;
        };
        let all = self.writes.iter().flat_map(Writes::changed).filter(|it| it.1 < program);
        let (kept, gone): (Vec<_>, Vec<_>) = all.map(|it| &it.0).partition(|it| it.exists());
        let may_be_renamed =
            |it: &&PathBuf| it.parent() == file.parent() || it.file_name() == file.file_name();
        kept.iter().any(|it| fs::canonicalize(it).is_ok_and(|it| it == file))
            || gone.iter().any(may_be_renamed)
    }

    /// Returns the first pages of the database to which a file belongs, if a watched program has opened it.
    pub(super) fn pages_of(&self, file: &Path) -> Option<&Pages> {
        self.writes.as_ref()?.databases.get(database_of(file).0)?.as_ref()
    }

    pub(super) fn has_databases(&self) -> bool {
        self.writes.iter().flat_map(|it| it.databases.values()).any(Option::is_some)
    }

    /// `index` is that of the argument with the path.
    pub(super) fn note_write(&mut self, call: &Call, index: usize) {
        let Some(writes) = self.writes.as_mut().filter(|it| call.program.0 >= it.first) else {
            return;
        };
        let opens = matches!(call.number, libc::SYS_open | libc::SYS_openat);
        if opens
            && call.opens_to_write(index)
            && let Some((folder, path)) = call.file(index)
        {
            if let Some(file) = true_path(&folder.join(&path)) {
                writes.databases.entry(file.clone()).or_insert_with_key(|it| Pages::of(it));
                writes.files.entry((file, call.program.0)).or_insert_with_key(|it| stamp(&it.0));
            }
            *writes
                .opened
                .entry(fs::read_link(folder).unwrap_or_default().join(path))
                .or_default() += 1;
        }
    }
}

/// Returns a file in its true folder. It need not exist.
pub fn true_path(file: &Path) -> Option<PathBuf> {
    Some(folder_of(file)?.join(file.file_name()?))
}

/// `None` for Python's compiled modules. Only the first run writes them.
fn folder_of(file: &Path) -> Option<PathBuf> {
    fs::canonicalize(file.parent()?).ok().filter(|it| !it.ends_with("__pycache__"))
}
