//! The interface on platforms that have no supervisor.

use std::convert::Infallible;
use std::io;
use std::marker::PhantomData;
use std::net::{SocketAddr, TcpStream};
use std::os::fd::BorrowedFd;
use std::process::{Child, Command, ExitStatus};
use std::time::Duration;

use crate::{Error, ProgramId, Sources, TcpTimers};

fn unavailable() -> Error {
    Error::Unavailable("virtual time needs Linux on x86-64".to_owned())
}

/// Always fails on this platform.
pub fn probe() -> Result<(), Error> {
    Err(unavailable())
}

/// No value of this type exists on this platform.
pub struct Guard(Infallible);

impl Guard {
    pub fn new() -> Result<Self, Error> {
        Err(unavailable())
    }

    pub fn allow(&self, _: SocketAddr) {}

    pub fn spawn(&self, _: &str, _: &mut Command) -> io::Result<Child> {
        match self.0 {}
    }

    pub fn caught(&self) -> Option<(String, String)> {
        match self.0 {}
    }
}

/// No value of this type exists on this platform.
pub struct Supervisor(Infallible, PhantomData<*const ()>);

impl Supervisor {
    pub fn new(_: u64, _: Duration, _: Option<usize>) -> Result<Self, Error> {
        Err(unavailable())
    }

    pub fn start(
        &mut self,
        _: &Command,
        _: BorrowedFd<'_>,
        _: &[(u16, u16)],
    ) -> io::Result<ProgramId> {
        match self.0 {}
    }

    pub fn start_server(
        &mut self,
        _: &Command,
        _: BorrowedFd<'_>,
        _: Option<u32>,
    ) -> io::Result<ProgramId> {
        match self.0 {}
    }

    pub fn reserve_port(&mut self, _: u16) -> io::Result<()> {
        match self.0 {}
    }

    pub fn keep_ports_private(&mut self) {}

    pub fn connections(&self, _: u16) -> Option<u64> {
        match self.0 {}
    }

    pub fn dial(&mut self, _: u16) -> io::Result<(TcpStream, u16)> {
        match self.0 {}
    }

    pub fn take_tcp_timers(&mut self, _: ProgramId) -> Vec<TcpTimers> {
        match self.0 {}
    }

    pub fn take_synced_answers(&mut self, _: ProgramId) -> Vec<u16> {
        match self.0 {}
    }

    pub fn take_first_answers(&mut self, _: ProgramId) -> Vec<Vec<u8>> {
        match self.0 {}
    }

    pub fn take_http_lines(&mut self, _: ProgramId) -> Vec<(u64, Vec<u8>)> {
        match self.0 {}
    }

    pub fn rewrite_logins(&mut self, _: ProgramId, _: fn(&mut [u8])) {}

    pub fn keep_requests(&mut self, _: ProgramId, _: fn(&[u8]) -> bool) {}

    pub fn take_requests(&mut self, _: ProgramId) -> Vec<Vec<u8>> {
        match self.0 {}
    }

    pub fn name_socket(&mut self, _: &str, _: u16) {}

    pub fn watch_writes(&mut self) {}

    pub fn has_written_files(&self) -> bool {
        match self.0 {}
    }

    pub fn has_changed_files(&self) -> bool {
        match self.0 {}
    }

    pub fn follow_file_uses(&mut self) {}

    pub fn take_file_uses(&mut self, _: ProgramId) -> Vec<crate::FileUse> {
        match self.0 {}
    }

    pub fn watch_sources(&mut self) {}

    pub fn sources(&self) -> Option<Sources> {
        match self.0 {}
    }

    pub fn has_used_route(&self, _: u16) -> bool {
        match self.0 {}
    }

    pub fn refused_ports(&self) -> Vec<(u16, ProgramId)> {
        match self.0 {}
    }

    pub fn take_missed_listener(&mut self) -> bool {
        match self.0 {}
    }

    pub fn is_overdue(&self) -> bool {
        match self.0 {}
    }

    pub fn set_host(&mut self, _: ProgramId, _: u16) {}

    pub fn ports_of(&self, _: u16) -> Vec<u16> {
        match self.0 {}
    }

    pub fn forward(&mut self, _: u16, _: u16) {}

    pub fn stall(&mut self, _: ProgramId, _: Duration) {}

    pub fn terminate(&mut self, _: ProgramId, _: bool) {}

    pub fn now(&self) -> Duration {
        match self.0 {}
    }

    pub fn run(&mut self, _: Duration) -> Result<(), Error> {
        match self.0 {}
    }

    pub fn notify(&mut self, _: Option<ProgramId>) {}

    pub fn pause(&mut self, _: ProgramId) {}

    pub fn resume(&mut self, _: ProgramId) {}

    pub fn kill(&mut self, _: ProgramId) {}

    pub fn status(&self, _: ProgramId) -> Option<ExitStatus> {
        match self.0 {}
    }

    pub fn computed(&self, _: ProgramId) -> Duration {
        match self.0 {}
    }

    pub fn take_line_numbers(&mut self, _: ProgramId) -> Vec<u64> {
        match self.0 {}
    }

    pub fn step_clock(&mut self, _: ProgramId, _: i64) {}

    pub fn set_clock_rate(&mut self, _: ProgramId, _: i64) {}

    pub fn unrepeatable(&self) -> Vec<String> {
        match self.0 {}
    }
}
