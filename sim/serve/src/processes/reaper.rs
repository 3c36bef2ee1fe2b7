//! A small process that kills the processes of fencepost if fencepost itself is killed.
//!
//! It reads from a pipe the first process of each program. Only fencepost has the other end of the pipe.
//! So the pipe ends when fencepost is gone, however that came about. The reaper also removes the
//! temporary folders of these processes.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::io::{self, BufRead as _, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use rustix::process::Pid;

use super::tree;

/// The first argument with which the program `fencepost` is this process.
pub const ARGUMENT: &str = "keep-no-process";

/// The handle of the reaper's process.
#[derive(Debug)]
pub struct Reaper {
    child: Child,
    fencepost: PathBuf,
}

impl Reaper {
    /// Starts the reaper. `fencepost` is the path of the program.
    ///
    /// # Errors
    ///
    /// Fails on other systems than Linux, so no process starts there. They have no `/proc` that leads to all
    /// descendants, so a pause could miss some. On macOS, `waitid` can also report a paused process as ended.
    pub fn start(fencepost: &Path) -> io::Result<Self> {
        if !cfg!(target_os = "linux") {
            return Err(io::Error::new(io::ErrorKind::Unsupported, "a real server needs Linux"));
        }
        let mut command = Command::new(fencepost);
        command.arg(ARGUMENT).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        // A signal to the process group of fencepost must not end the reaper.
        let child = command.process_group(0).spawn()?;
        Ok(Self { child, fencepost: fencepost.to_owned() })
    }

    /// Returns the path of the program `fencepost`.
    pub(super) fn fencepost(&self) -> &Path {
        &self.fencepost
    }

    /// Has a process and its descendants killed when fencepost is gone.
    pub(super) fn add(&mut self, group: Pid) -> io::Result<()> {
        self.send(format_args!("+{}", group.as_raw_nonzero()))
    }

    /// Leaves a process alone from now on, because it has been killed with its descendants.
    pub(super) fn forget(&mut self, group: Pid) -> io::Result<()> {
        self.send(format_args!("-{}", group.as_raw_nonzero()))
    }

    /// Has a temporary folder removed when fencepost is gone.
    pub(crate) fn add_folder(&mut self, folder: &Path) -> io::Result<()> {
        self.send(folder.display())
    }

    fn send(&mut self, line: impl Display) -> io::Result<()> {
        self.child.stdin.as_mut().map_or(Ok(()), |pipe| writeln!(pipe, "{line}"))
    }
}

impl Drop for Reaper {
    fn drop(&mut self) {
        drop(self.child.stdin.take());
        let _ = self.child.wait();
    }
}

/// Runs in the reaper's process. It returns when the pipe has ended and the groups are killed.
pub fn reap() {
    let (mut groups, mut folders) = (BTreeSet::new(), Vec::new());
    for line in io::stdin().lock().lines().map_while(Result::ok) {
        if line.starts_with('/') {
            folders.push(line);
            continue;
        }
        match line.split_at_checked(1).map(|(sign, group)| (sign, group.parse::<i32>())) {
            Some(("+", Ok(group))) => groups.insert(group),
            Some(("-", Ok(group))) => groups.remove(&group),
            _ => false,
        };
    }
    // 1 would stand for every process, and 0 is no group.
    for group in groups.into_iter().filter(|group| *group > 1).filter_map(Pid::from_raw) {
        tree::kill(group);
    }
    for folder in folders {
        // A server that the kernel is still killing can make a last file.
        let _ = std::fs::remove_dir_all(&folder).or_else(|_| std::fs::remove_dir_all(&folder));
    }
}
