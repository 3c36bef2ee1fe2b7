//! Keeps a run in real time from the user's own Redis.
//!
//! Only virtual time can lead the usual port to the Redis of the run. A run that falls back to real time has promised
//! that port too, so it ends before a process connects there. `--time real` promises nothing.

use std::cell::RefCell;
use std::io::ErrorKind;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, TcpListener};
use std::rc::Rc;

use fencepost_serve::processes::reaper::Reaper;
use fencepost_serve::processes::{Launcher, Process};
use fencepost_supervisor::Guard;

use crate::error::TrialError;

#[derive(Clone)]
pub struct GuardedPort {
    guard: Rc<Guard>,
    port: u16,
    /// Why the run takes real time.
    reason: String,
}

/// Says why a program can run neither in virtual time nor in real time.
pub fn refusal(reason: &str, who: &str, port: u16) -> TrialError {
    TrialError::NoVirtualTime(format!(
        "{reason}. In real time, {who} use your own Redis on port {port}: `--time real` allows that"
    ))
}

impl GuardedPort {
    /// Returns `None` if the system allows no guard, and no server has the port.
    pub fn new(port: u16, reason: &str) -> Result<Option<Self>, TrialError> {
        let is_taken = |ip: IpAddr| {
            TcpListener::bind((ip, port)).is_err_and(|it| it.kind() == ErrorKind::AddrInUse)
        };
        match Guard::new(port) {
            Ok(guard) => Ok(Some(Self { guard: guard.into(), port, reason: reason.to_owned() })),
            Err(_)
                if is_taken(Ipv4Addr::LOCALHOST.into()) || is_taken(Ipv6Addr::LOCALHOST.into()) =>
            {
                Err(refusal(reason, "it could", port))
            }
            Err(_) => Ok(None),
        }
    }

    pub fn launcher(&self, name: &str, reaper: &Rc<RefCell<Reaper>>) -> Launcher {
        let (guard, name, reaper) = (self.guard.clone(), name.to_owned(), reaper.clone());
        Rc::new(move |command| Process::start_by(command, &reaper, &|it| guard.spawn(&name, it)))
    }

    /// Fails if a process has tried the port.
    pub fn check(&self) -> Result<(), TrialError> {
        let refused = |name| Err(refusal(&self.reason, &format!("{name} would"), self.port));
        self.guard.caught().map_or(Ok(()), refused)
    }
}
