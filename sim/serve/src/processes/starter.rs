//! The parent of a program: it starts the program when the reaper knows about it, and adopts the
//! program's orphans.
//!
//! A new process first runs this code, and waits. fencepost tells the reaper about it, and then lets it
//! start the program. If fencepost is killed in between, the process ends.

use std::ffi::{OsStr, OsString};
use std::io::{self, ErrorKind, Read as _};
use std::path::Path;
use std::process::{Command, ExitCode, Stdio};

use rustix::io::Errno;
use rustix::process::{Pid, WaitOptions, getpid, setsid, wait};

use super::tree;

/// The first argument with which the program `fencepost` is this process. The program follows.
pub const ARGUMENT: &str = "start-when-told";

/// The exit status of a program that cannot be started, as shells have it.
const NOT_STARTED: u8 = 127;

/// Waits for a byte on standard input, and runs the program. Standard input is a socket, to which it
/// writes the program's wait status at the end.
pub fn start(mut arguments: impl Iterator<Item = OsString>) -> ExitCode {
    // When fencepost dies, the kernel sends SIGHUP to the stopped process groups of its session. That
    // would end this process before the reaper has found its descendants.
    let _ = setsid();
    #[cfg(target_os = "linux")]
    let _ = rustix::process::set_child_subreaper(Some(getpid()));
    let may_start = io::stdin().read(&mut [0]).is_ok_and(|count| count == 1);
    let Some(program) = arguments.next().filter(|_| may_start) else {
        return ExitCode::from(NOT_STARTED);
    };
    let status = match Command::new(&program).args(arguments).stdin(Stdio::null()).spawn() {
        Ok(child) => wait_for(Pid::from_child(&child)),
        Err(error) => {
            eprintln!("cannot start `{}`: {error}", program.to_string_lossy());
            None
        }
    };
    tree::kill_descendants(getpid());
    let Some(status) = status else { return ExitCode::from(NOT_STARTED) };
    // fencepost may be gone.
    let _ = rustix::io::write(io::stdin(), &status.to_ne_bytes());
    ExitCode::SUCCESS
}

/// Returns the wait status of the program. It also waits for the adopted processes that end before.
fn wait_for(program: Pid) -> Option<i32> {
    loop {
        match wait(WaitOptions::empty()) {
            Ok(Some((child, status))) if child == program => return Some(status.as_raw()),
            Ok(_) | Err(Errno::INTR) => {}
            Err(_) => return None,
        }
    }
}

/// Returns the command that starts another command in this way.
pub fn wrapped(command: &Command, fencepost: &Path) -> io::Result<Command> {
    let program = command.get_program();
    if !exists(program) {
        return Err(io::Error::new(ErrorKind::NotFound, "there is no such program"));
    }
    let mut wrapped = Command::new(fencepost);
    wrapped.arg(ARGUMENT).arg(program).args(command.get_args());
    for (name, value) in command.get_envs() {
        match value {
            Some(value) => wrapped.env(name, value),
            None => wrapped.env_remove(name),
        };
    }
    Ok(wrapped)
}

/// Whether there is such a program: a path, or a name in one of the folders of `PATH`.
fn exists(program: &OsStr) -> bool {
    let path = Path::new(program);
    if path.components().count() > 1 || path.has_root() {
        return path.is_file();
    }
    let folders = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&folders).any(|folder| folder.join(path).is_file())
}
