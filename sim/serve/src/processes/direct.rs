//! A program that the kernel schedules, on the real clock.

use std::cell::RefCell;
use std::fs::File;
use std::io::{self, Read as _, Write as _};
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Child, Command, ExitStatus};
use std::rc::Rc;

use rustix::process::{Pid, WaitId, WaitIdOptions, waitid};

use super::reaper::Reaper;
use super::{Control, Spawn, starter, tree};

pub struct Direct {
    child: Child,
    /// The number of the starter, and of its group.
    id: Pid,
    /// The starter's standard input.
    starter: UnixStream,
    reaper: Rc<RefCell<Reaper>>,
}

impl Direct {
    pub fn start(
        command: &Command,
        output: File,
        reaper: &Rc<RefCell<Reaper>>,
        spawn: Spawn<'_>,
    ) -> io::Result<Self> {
        let mut wrapped = starter::wrapped(command, reaper.borrow().fencepost())?;
        let (starter, input) = UnixStream::pair()?;
        starter.set_nonblocking(true)?;
        wrapped.stdin(OwnedFd::from(input)).stdout(output.try_clone()?).stderr(output);
        let child = spawn(&mut wrapped)?;
        let id = Pid::from_child(&child);
        let mut direct = Self { child, id, starter, reaper: reaper.clone() };
        let kept = reaper.borrow_mut().add(id);
        if let Err(error) = kept.and_then(|()| direct.starter.write_all(b"!")) {
            direct.kill();
            return Err(error);
        }
        Ok(direct)
    }
}

impl Control for Direct {
    fn pause(&self) {
        tree::stop(self.id);
    }

    fn resume(&self) {
        tree::resume(self.id);
    }

    fn has_ended(&self) -> bool {
        let look = WaitIdOptions::EXITED | WaitIdOptions::NOHANG | WaitIdOptions::NOWAIT;
        matches!(waitid(WaitId::Pid(self.id), look), Ok(Some(_)))
    }

    fn kill(&mut self) -> ExitStatus {
        // The group keeps its number until its first process is waited for.
        tree::kill(self.id);
        let _ = self.reaper.borrow_mut().forget(self.id);
        let of_starter = self.child.wait().unwrap_or_default();
        let mut status = [0; 4];
        let status = self.starter.read_exact(&mut status).map(|()| i32::from_ne_bytes(status));
        status.map_or(of_starter, ExitStatus::from_raw)
    }
}
