//! Removes the empty temporary folders that a killed service leaves, as Tomcat does.
//!
//! The same seed draws the same name again. If that folder still existed, the next run would draw once more, and differ.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::path::PathBuf;

use super::{Call, Outcome, Run, Step};
use crate::linux::Supervisor;

/// The mode of `mkdtemp`, and of its equals in Java, Go and Python.
const TEMPORARY: u32 = 0o700;

/// The folders, in the order of their making.
#[derive(Default)]
pub struct Folders(Vec<PathBuf>);

impl Drop for Folders {
    fn drop(&mut self) {
        for folder in self.0.iter().rev() {
            // A folder with a file in it stays.
            let _ = std::fs::remove_dir(folder);
        }
    }
}

impl Supervisor {
    pub(super) fn make_folder(&self, call: &Call) -> Step {
        let index = usize::from(call.number == libc::SYS_mkdirat);
        let bytes = call.tracee.read_some(call.arguments[index], libc::PATH_MAX as usize);
        let path =
            PathBuf::from(OsStr::from_bytes(bytes.split(|it| *it == 0).next().unwrap_or_default()));
        let is_temporary = call.arguments[index + 1] as u32 == TEMPORARY
            || self.folders.0.iter().any(|it| path.starts_with(it));
        if self.programs[call.program.0].host.is_none() || path.is_relative() || !is_temporary {
            return Step::Pass;
        }
        Run::of(call).then(move |it, _, result| {
            it.folders.0.extend((result == 0).then_some(path));
            Outcome::Return(result)
        })
    }
}
