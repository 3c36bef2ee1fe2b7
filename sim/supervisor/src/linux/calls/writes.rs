//! Notices whether programs keep anything in files. Two runs of such programs would disturb each other.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use super::Call;
use crate::linux::Supervisor;

pub struct Writes {
    /// The number of the first program that is watched.
    first: usize,
    /// How often the programs have opened each file for writing.
    opened: BTreeMap<PathBuf, u32>,
}

impl Supervisor {
    /// Begins to note the files that the programs write which start from now on.
    pub fn watch_writes(&mut self) {
        self.writes = Some(Writes { first: self.programs.len(), opened: BTreeMap::new() });
    }

    /// A temporary file does not count: it is opened once, and is gone by now.
    pub fn has_written_files(&self) -> bool {
        let mut all = self.writes.iter().flat_map(|it| &it.opened);
        all.any(|(path, count)| !path.is_dir() && (*count > 1 || path.exists()))
    }

    /// `index` is that of the argument with the path.
    pub(super) fn note_write(&mut self, call: &Call, index: usize) {
        let Some(writes) = self.writes.as_mut().filter(|it| call.program.0 >= it.first) else {
            return;
        };
        let opens = matches!(call.number, libc::SYS_open | libc::SYS_openat);
        if opens
            && call.arguments[index + 1] as i32 & (libc::O_ACCMODE | libc::O_CREAT)
                != libc::O_RDONLY
            && let Some((folder, path)) = call.file(index)
        {
            *writes
                .opened
                .entry(fs::read_link(folder).unwrap_or_default().join(path))
                .or_default() += 1;
        }
    }
}
