//! Real processes, each in a session of its own: a copy of a user's program, or a real server.
//!
//! ```text
//! terminal   pseudo-terminals for the output     keeper    kills the processes when fencepost is killed
//! starter    the parent of each program          family    signals for all descendants
//! ```

mod family;
pub mod keeper;
pub mod starter;
mod terminal;

use std::cell::RefCell;
use std::fs::File;
use std::io::{self, ErrorKind, Read as _, Write as _};
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Child, Command, ExitStatus};
use std::rc::Rc;

use rustix::process::{Pid, WaitId, WaitIdOptions, waitid};

use self::keeper::Keeper;

/// A longer line is cut into several.
const MOST_LINE_BYTES: usize = 16 * 1024;

/// How often a terminal is read at a time.
const MOST_READS: usize = 16;

/// A process with everything that it has started.
pub struct Process {
    child: Child,
    /// The number of the starter, and of its group.
    id: Pid,
    /// The starter's standard input.
    starter: UnixStream,
    /// How it has ended, once its number can stand for another process.
    status: Option<ExitStatus>,
    keeper: Rc<RefCell<Keeper>>,
    terminal: File,
    /// The begin of a line whose rest has not come.
    begun: Vec<u8>,
}

impl Process {
    /// Starts a process whose output goes to a terminal. It has no input.
    pub fn start(command: &Command, keeper: &Rc<RefCell<Keeper>>) -> io::Result<Self> {
        let (terminal, theirs) = terminal::open()?;
        let mut wrapped = starter::wrapped(command, keeper.borrow().fencepost())?;
        let (starter, input) = UnixStream::pair()?;
        starter.set_nonblocking(true)?;
        wrapped.stdin(OwnedFd::from(input)).stdout(theirs.try_clone()?).stderr(theirs);
        let child = wrapped.spawn()?;
        // It would keep the program's end of the terminal open.
        drop(wrapped);
        let id = Pid::from_child(&child);
        let mut process = Self {
            child,
            id,
            starter,
            status: None,
            keeper: keeper.clone(),
            terminal,
            begun: Vec::new(),
        };
        keeper.borrow_mut().add(id)?;
        process.starter.write_all(b"!")?;
        Ok(process)
    }

    /// Returns the terminal, which is readable when there is output.
    pub const fn terminal(&self) -> &File {
        &self.terminal
    }

    /// Stops all its processes until [`Process::resume`].
    pub fn pause(&self) {
        if self.status.is_none() {
            family::stop(self.id);
        }
    }

    pub fn resume(&self) {
        if self.status.is_none() {
            family::resume(self.id);
        }
    }

    /// Returns how the process has ended, or `None` while it runs. What it has started is killed then.
    pub fn ended(&mut self) -> Option<ExitStatus> {
        let look = WaitIdOptions::EXITED | WaitIdOptions::NOHANG | WaitIdOptions::NOWAIT;
        if self.status.is_none() && matches!(waitid(WaitId::Pid(self.id), look), Ok(Some(_))) {
            self.kill();
        }
        self.status
    }

    /// Kills the process and everything that it has started.
    pub fn kill(&mut self) {
        if self.status.is_some() {
            return;
        }
        // The group keeps its number until its first process is waited for.
        family::kill(self.id);
        let _ = self.keeper.borrow_mut().forget(self.id);
        let of_starter = self.child.wait().unwrap_or_default();
        let mut told = [0; 4];
        let told = self.starter.read_exact(&mut told).map(|()| i32::from_ne_bytes(told));
        self.status = Some(told.map_or(of_starter, ExitStatus::from_raw));
    }

    /// Returns the lines that have come since the last look. The last line may have no end if the
    /// process has ended.
    pub fn lines(&mut self) -> Vec<String> {
        let mut buffer = [0; 8192];
        // A program that never stops printing must not keep fencepost from its other work.
        for _ in 0..MOST_READS {
            match self.terminal.read(&mut buffer) {
                Ok(0) => break,
                Ok(count) => self.begun.extend_from_slice(&buffer[..count]),
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                // There is nothing more now, or nobody has the other end any more.
                Err(_) => break,
            }
            if self.begun.len() > MOST_LINE_BYTES && !self.begun.contains(&b'\n') {
                self.begun.push(b'\n');
            }
        }
        let end = self.begun.iter().rposition(|byte| *byte == b'\n').map_or(0, |at| at + 1);
        let end = if self.status.is_some() { self.begun.len() } else { end };
        let whole: Vec<u8> = self.begun.drain(..end).collect();
        let lines = whole.split(|byte| *byte == b'\n').map(|line| {
            let line = String::from_utf8_lossy(line);
            line.trim_end().to_owned()
        });
        lines.filter(|line| !line.is_empty()).collect()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
    }
}
