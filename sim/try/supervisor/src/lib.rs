//! Runs unmodified programs in virtual time.
//!
//! The supervisor traces its children with ptrace. A seccomp filter stops them at each system call
//! that reads a clock, waits, or draws random bytes. One thread runs at a time, and the supervisor
//! holds all others. When all threads wait, the clock jumps to the next deadline. Computing takes
//! no virtual time. The seed decides the random bytes and the order of threads.
//!
//! ```no_run
//! use std::{io, os::fd::AsFd, process::Command, time::Duration};
//!
//! let mut supervisor = fencepost_supervisor::Supervisor::new(1, Duration::ZERO, None)?;
//! let program = supervisor.start(Command::new("sleep").arg("3600"), io::stdout().as_fd(), &[])?;
//! while supervisor.status(program).is_none() {
//!     supervisor.run(Duration::from_secs(7200))?;
//! }
//! assert_eq!(supervisor.now().as_secs(), 3600);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! It works on Linux on x86-64, and needs no privileges. These stay real: the times and contents
//! of files, the list of processes, the port that the kernel picks for a listener, and the instruction `rdrand`.

use std::io;
use std::time::Duration;

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod linux;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub use linux::{Guard, Supervisor, probe};

#[cfg(all(unix, not(all(target_os = "linux", target_arch = "x86_64"))))]
mod unavailable;
#[cfg(all(unix, not(all(target_os = "linux", target_arch = "x86_64"))))]
pub use unavailable::{Guard, Supervisor, probe};

/// One start of a command, with all its descendants. A supervisor counts its programs from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProgramId(usize);

/// The options with which a program lets the kernel give up a silent connection. `None` is the kernel's default.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct TcpTimers {
    /// The ports of the connection, as the program sees them.
    pub local: u16,
    pub peer: u16,
    pub keeps_alive: bool,
    pub idle: Option<Duration>,
    pub interval: Option<Duration>,
    pub count: Option<u8>,
    pub user_timeout: Duration,
}

/// What programs have read, of all that other programs can change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Sources {
    /// They have connected to another program, or to the caller.
    pub has_peer: bool,
    /// They have looked at a file that has changed since the first program of this process.
    pub has_changed_file: bool,
    /// One of these files exists, and a watched program has written in its folder. With hosts, only their programs count.
    pub has_written_file: bool,
    /// One of them is a file that an earlier watched program has changed, or a folder with only changed files.
    /// Of a database of SQLite, they have read a page that has changed.
    pub has_result: bool,
}

/// A step of a program on a file with data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileUse {
    /// It is about to do this.
    Opens,
    BeginsTransaction,
    /// The last of those has led to a write.
    Writes,
}

/// The reason why programs cannot run, or cannot go on, in virtual time.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The system does not allow ptrace or seccomp, or it is not Linux on x86-64.
    #[error("{0}")]
    Unavailable(String),
    /// A program is about to talk to something outside the run. It has not made the call, and the
    /// thread never runs again.
    #[error("a program talks to {peer}, which is outside the run")]
    Outside {
        program: ProgramId,
        /// An address such as `127.0.0.1:5432`, or the path of a socket.
        peer: String,
    },
    /// A program spins or hangs, or does something that the supervisor cannot follow.
    #[error("a program {cause}")]
    Stuck {
        program: ProgramId,
        /// A clause without a subject, such as "has computed for 10s without a system call".
        cause: String,
    },
    /// A system call of the supervisor itself has failed.
    #[error(transparent)]
    System(#[from] io::Error),
}
