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

use super::keeper::Keeper;
use super::{Control, family, starter};

pub struct Direct {
    child: Child,
    /// The number of the starter, and of its group.
    id: Pid,
    /// The starter's standard input.
    starter: UnixStream,
    keeper: Rc<RefCell<Keeper>>,
}

impl Direct {
    pub fn start(
        command: &Command,
        output: File,
        keeper: &Rc<RefCell<Keeper>>,
    ) -> io::Result<Self> {
        let mut wrapped = starter::wrapped(command, keeper.borrow().fencepost())?;
        let (starter, input) = UnixStream::pair()?;
        starter.set_nonblocking(true)?;
        wrapped.stdin(OwnedFd::from(input)).stdout(output.try_clone()?).stderr(output);
        let child = wrapped.spawn()?;
        let id = Pid::from_child(&child);
        let mut direct = Self { child, id, starter, keeper: keeper.clone() };
        let kept = keeper.borrow_mut().add(id);
        if let Err(error) = kept.and_then(|()| direct.starter.write_all(b"!")) {
            direct.kill();
            return Err(error);
        }
        Ok(direct)
    }
}

impl Control for Direct {
    fn pause(&self) {
        family::stop(self.id);
    }

    fn resume(&self) {
        family::resume(self.id);
    }

    fn has_ended(&self) -> bool {
        let look = WaitIdOptions::EXITED | WaitIdOptions::NOHANG | WaitIdOptions::NOWAIT;
        matches!(waitid(WaitId::Pid(self.id), look), Ok(Some(_)))
    }

    fn kill(&mut self) -> ExitStatus {
        // The group keeps its number until its first process is waited for.
        family::kill(self.id);
        let _ = self.keeper.borrow_mut().forget(self.id);
        let of_starter = self.child.wait().unwrap_or_default();
        let mut told = [0; 4];
        let told = self.starter.read_exact(&mut told).map(|()| i32::from_ne_bytes(told));
        told.map_or(of_starter, ExitStatus::from_raw)
    }
}
