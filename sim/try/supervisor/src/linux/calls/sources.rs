//! Notices whether a program reads anything that other programs can have changed.
//!
//! In doubt, it has: a look at the name of a file counts, and so does a connection that carries nothing.
//! Of a database of SQLite, only the pages count that it reads.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fs::{self, Metadata};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::{Duration, UNIX_EPOCH};

use super::sqlite::{Beside, database_of};
use super::writes::true_path;
use super::{Call, Step};
use crate::Sources;
use crate::linux::Supervisor;
use crate::linux::table::Pid;

/// The time since 1970 before the first program of this process. A file outlasts the supervisor of its writer.
static FIRST_START: OnceLock<Duration> = OnceLock::new();

/// Reads the clock that gives files their times. It lags behind the usual one.
#[allow(unsafe_code)]
pub fn note_first_start() -> Duration {
    *FIRST_START.get_or_init(|| {
        let mut now = libc::timespec { tv_sec: 0, tv_nsec: 0 };
        // SAFETY: the call writes only to `now`.
        unsafe { libc::clock_gettime(libc::CLOCK_REALTIME_COARSE, &raw mut now) };
        Duration::new(now.tv_sec.unsigned_abs(), now.tv_nsec as u32)
    })
}

#[derive(Default)]
pub struct Watch {
    /// The number of the first program that is watched.
    first: usize,
    sources: Sources,
    /// The changed databases that each process has opened, and those that it reads as SQLite does.
    /// It may copy the others as a whole.
    opened: BTreeSet<(Pid, PathBuf)>,
    read_by_page: BTreeSet<(Pid, PathBuf)>,
    /// Whether the last read got a new page from a log. A checkpoint only copies that into the database.
    has_page_of_log: bool,
}

pub fn has_changed(file: &Metadata) -> bool {
    Duration::new(file.ctime().max(0).unsigned_abs(), file.ctime_nsec() as u32)
        >= note_first_start()
}

/// Whether the result of a look at this path may differ from that before the first program.
fn is_new(path: &Path, opens: bool) -> bool {
    match fs::metadata(path) {
        // Each shell looks at its folder, and learns nothing about the files in it.
        Ok(folder) if folder.is_dir() && !opens => folder
            .created()
            .map_or_else(|_| has_changed(&folder), |at| at >= UNIX_EPOCH + note_first_start()),
        Ok(file) => has_changed(&file),
        // A program may have removed it.
        Err(_) => {
            path.ancestors().find_map(|it| fs::metadata(it).ok()).is_none_or(|it| has_changed(&it))
        }
    }
}

impl Supervisor {
    /// Begins to note the [`sources`](Self::sources) of the programs that start from now on.
    pub fn watch_sources(&mut self) {
        self.watch = Some(Watch { first: self.programs.len(), ..Watch::default() });
        self.follows_file_uses = false;
    }

    pub fn sources(&self) -> Option<Sources> {
        let watch = self.watch.as_ref()?;
        let has_result = watch.sources.has_result
            || watch.has_page_of_log
            || !watch.opened.is_subset(&watch.read_by_page);
        Some(Sources { has_result, ..watch.sources })
    }

    /// Whether a program that starts now has to stop at each read and write of a page. A real server has very many.
    pub(in crate::linux) fn follows_pages(&self) -> bool {
        self.follows_file_uses || self.watch.is_some() && self.has_databases()
    }

    fn watch_of(&mut self, call: &Call) -> Option<&mut Watch> {
        self.watch.as_mut().filter(|it| call.program.0 >= it.first)
    }

    fn sources_of(&mut self, call: &Call) -> Option<&mut Sources> {
        self.watch_of(call).map(|it| &mut it.sources)
    }

    pub(super) fn note_peer(&mut self, call: &Call) {
        if let Some(sources) = self.sources_of(call) {
            sources.has_peer = true;
        }
    }

    /// `index` is that of the argument with the path.
    pub(super) fn note_path(&mut self, call: &Call, index: usize) {
        if self.sources_of(call).is_none_or(|it| it.has_written_file && it.has_result) {
            return;
        }
        let opens = matches!(call.number, libc::SYS_open | libc::SYS_openat);
        let Some(path) =
            call.file(index).map(|(folder, path)| folder.join(path)).filter(|it| is_new(it, opens))
        else {
            return;
        };
        let is_written = path.is_file() && self.has_written_beside(&path);
        let first = self.watch.as_ref().map_or(0, |it| it.first);
        let database = true_path(&path).filter(|it| self.pages_of(it).is_some());
        let is_result = self.has_only_changed_files(&path) || self.was_written_before(first, &path);
        let Some(watch) = self.watch_of(call) else { return };
        watch.sources.has_changed_file = true;
        watch.sources.has_written_file |= is_written;
        match database {
            Some(file) if is_result && opens => {
                watch.opened.insert((call.process, database_of(&file).0.to_owned()));
            }
            Some(_) => {}
            None => watch.sources.has_result |= is_result,
        }
    }

    /// Whether a folder holds only data of the run. Python also lists the folder of its script, and
    /// SQLite opens that of its database to sync it.
    fn has_only_changed_files(&self, folder: &Path) -> bool {
        let is_database =
            |file: &Path| true_path(file).is_some_and(|it| self.pages_of(&it).is_some());
        fs::read_dir(folder).is_ok_and(|all| {
            let mut visible =
                all.flatten().filter(|it| !it.file_name().as_bytes().starts_with(b"."));
            visible.all(|it| {
                it.metadata().is_ok_and(|it| has_changed(&it)) && !is_database(&it.path())
            })
        })
    }

    /// Follows a `pread` or a `pwrite`.
    pub(super) fn note_page(&mut self, call: &Call) -> Step {
        let Some(file) = self.watch_of(call).and_then(|_| call.open_file(0)) else {
            return Step::Pass;
        };
        let ([_, _, length, offset, ..], (database, beside)) = (call.arguments, database_of(&file));
        let is_read = call.number == libc::SYS_pread64;
        let is_new = self.pages_of(&file).map(|it| is_read && it.is_new(&file, offset, length));
        if let Some((is_new, watch)) = is_new.zip(self.watch_of(call)) {
            let is_of_log = beside == Some(Beside::Log);
            let is_checkpoint = !is_read && beside.is_none();
            watch.sources.has_result |= watch.has_page_of_log && !is_checkpoint;
            watch.sources.has_result |= is_new && beside.is_none();
            watch.has_page_of_log = is_new && is_of_log;
            watch.read_by_page.insert((call.process, database.to_owned()));
        }
        Step::Pass
    }

    pub(super) fn maps_watched_database(&mut self, call: &Call) -> bool {
        let file = self.watch_of(call).and_then(|_| call.open_file(4));
        file.is_some_and(|it| database_of(&it).1.is_none() && self.pages_of(&it).is_some())
    }
}

impl Call {
    /// Returns the file of the descriptor in the argument with this index.
    pub(super) fn open_file(&self, index: usize) -> Option<PathBuf> {
        fs::read_link(format!("/proc/{}/fd/{}", self.tracee.0, self.arguments[index] as i32)).ok()
    }

    /// `index` is that of the argument with the path.
    pub(super) fn opens_to_write(&self, index: usize) -> bool {
        self.arguments[index + 1] as i32 & (libc::O_ACCMODE | libc::O_CREAT) != libc::O_RDONLY
    }

    /// Returns the link to the folder from which a path counts, and the path. `None` for a file of the kernel.
    pub(super) fn file(&self, index: usize) -> Option<(PathBuf, PathBuf)> {
        let bytes = self.tracee.read_some(self.arguments[index], libc::PATH_MAX as usize);
        let name = bytes.split(|it| *it == 0).next().unwrap_or_default();
        let path = Path::new(OsStr::from_bytes(name));
        let is_of_kernel = ["/proc", "/sys", "/dev"].iter().any(|it| path.starts_with(it))
            && !path.starts_with("/dev/shm");
        let folder = match self.arguments[0] as i32 {
            descriptor @ 0.. if index > 0 => format!("/proc/{}/fd/{descriptor}", self.tracee.0),
            _ => format!("/proc/{}/cwd", self.tracee.0),
        };
        (!name.is_empty() && !is_of_kernel).then(|| (folder.into(), path.to_owned()))
    }
}
