//! Keeps programs that run in real time from one port of this machine.
//!
//! A seccomp filter shows each `connect` to a thread of this process. The programs are not traced, so the kernel
//! schedules them, and signals stop them as usual. Source: seccomp_unotify(2).

use std::collections::BTreeMap;
use std::io;
use std::net::{Ipv4Addr, UdpSocket};
use std::os::fd::{AsFd, AsRawFd, FromRawFd, OwnedFd};
use std::process::{Child, Command};
use std::sync::{Arc, OnceLock, Weak};
use std::{mem, thread};

use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, poll};
use seccompiler::{
    BackendError, BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition,
    SeccompFilter, SeccompRule, TargetArch,
};

use super::calls::Address;
use super::tracee::Tracee;
use crate::Error;

/// A thread notices after so many milliseconds that its guard is gone.
const LINGERS: u8 = 200;

/// Refuses the connections of its programs to a local port. All their connections fail once it is dropped.
pub struct Guard {
    port: u16,
    caught: Arc<OnceLock<String>>,
}

impl Guard {
    /// Fails unless this system lets a guard work.
    pub fn new(port: u16) -> Result<Self, Error> {
        super::probe()?;
        let guard = || Self { port, caught: Arc::default() };
        // The `connect` of a datagram socket sends nothing.
        let connect =
            |port| UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?.connect((Ipv4Addr::LOCALHOST, port));
        match guard().filtered("", || Ok(connect(port).is_err() && connect(port ^ 1).is_ok())) {
            Ok(true) => Ok(guard()),
            _ => Err(Error::Unavailable("seccomp cannot show a connection".to_owned())),
        }
    }

    /// Starts a command. The guard covers its descendants too.
    pub fn spawn(&self, name: &str, command: &mut Command) -> io::Result<Child> {
        self.filtered(name, || command.spawn())
    }

    /// Returns the name of the first program that has tried the port.
    pub fn caught(&self) -> Option<&str> {
        self.caught.get().map(String::as_str)
    }

    /// A filter stays with a thread for life, so the work gets a new one.
    fn filtered<T: Send>(
        &self,
        name: &str,
        work: impl FnOnce() -> io::Result<T> + Send,
    ) -> io::Result<T> {
        let (port, name, caught) = (self.port, name.to_owned(), Arc::downgrade(&self.caught));
        let filtered = || {
            let listener = install(&filter().map_err(io::Error::other)?)?;
            thread::Builder::new().spawn(move || serve(&listener, port, &name, &caught))?;
            work()
        };
        thread::scope(|scope| {
            thread::Builder::new().spawn_scoped(scope, filtered).map(|it| it.join())
        })?
        .unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    }
}

/// Selects the calls that can open a connection.
fn filter() -> Result<BpfProgram, BackendError> {
    let fast_open = |index| {
        let flag = libc::MSG_FASTOPEN as u64;
        let is_set = SeccompCmpOp::MaskedEq(flag);
        let condition = SeccompCondition::new(index, SeccompCmpArgLen::Dword, is_set, flag)?;
        SeccompRule::new(vec![condition]).map(|it| vec![it])
    };
    let rules = BTreeMap::from([
        (libc::SYS_connect, Vec::new()),
        (libc::SYS_io_uring_setup, Vec::new()),
        (libc::SYS_sendto, fast_open(3)?),
        (libc::SYS_sendmsg, fast_open(2)?),
        (libc::SYS_sendmmsg, fast_open(3)?),
    ]);
    let mut program: BpfProgram = SeccompFilter::new(
        rules,
        SeccompAction::Allow,
        SeccompAction::Trace(0),
        TargetArch::x86_64,
    )?
    .try_into()?;
    // seccompiler has no action for a notification.
    for step in program.iter_mut().filter(|it| it.k == libc::SECCOMP_RET_TRACE) {
        step.k = libc::SECCOMP_RET_USER_NOTIF;
    }
    Ok(program)
}

#[allow(unsafe_code)]
fn install(filter: &BpfProgram) -> io::Result<OwnedFd> {
    let program =
        libc::sock_fprog { len: filter.len() as u16, filter: filter.as_ptr().cast_mut().cast() };
    let flags = libc::SECCOMP_FILTER_FLAG_NEW_LISTENER;
    // SAFETY: the kernel only reads `program` and its steps. It returns a new descriptor, which nothing else owns.
    unsafe {
        Errno::result(libc::prctl(libc::PR_SET_NO_NEW_PRIVS, 1_u64, 0_u64, 0_u64, 0_u64))?;
        let listener = libc::syscall(
            libc::SYS_seccomp,
            libc::SECCOMP_SET_MODE_FILTER,
            flags,
            &raw const program,
        );
        Ok(OwnedFd::from_raw_fd(Errno::result(listener)? as i32))
    }
}

fn serve(listener: &OwnedFd, port: u16, name: &str, caught: &Weak<OnceLock<String>>) {
    while caught.strong_count() > 0 {
        let is_ready =
            poll(&mut [PollFd::new(listener.as_fd(), PollFlags::POLLIN)], LINGERS) == Ok(1);
        let Some(call) = is_ready.then(|| receive(listener)).flatten() else { continue };
        let error = refusal(&call, port);
        if error == Some(libc::ECONNREFUSED)
            && let Some(caught) = caught.upgrade()
        {
            caught.get_or_init(|| name.to_owned());
        }
        // A kernel before 5.5 cannot let a call go on, and the program must not wait for ever.
        if !answer(listener, call.id, error) {
            answer(listener, call.id, Some(libc::ENOSYS));
        }
    }
}

/// Returns the error of a call that must not run.
fn refusal(call: &libc::seccomp_notif, port: u16) -> Option<i32> {
    // The other ways hide the address. A program that lacks them falls back to `connect`.
    match i64::from(call.data.nr) {
        libc::SYS_connect => {}
        libc::SYS_io_uring_setup => return Some(libc::ENOSYS),
        _ => return Some(libc::EOPNOTSUPP),
    }
    let [_, pointer, length, ..] = call.data.args;
    let length = (length as u32 as usize).min(size_of::<libc::sockaddr_in6>());
    let bytes = Tracee(call.pid as i32).read_some(pointer, length);
    match Address::of(&bytes) {
        _ if bytes.len() < length => Some(libc::EACCES),
        Some(Address::Internet(peer))
            if peer.port() == port && (peer.ip().is_loopback() || peer.ip().is_unspecified()) =>
        {
            Some(libc::ECONNREFUSED)
        }
        _ => None,
    }
}

/// Returns `None` if a signal has ended the call meanwhile.
#[allow(unsafe_code)]
fn receive(listener: &OwnedFd) -> Option<libc::seccomp_notif> {
    // SAFETY: the struct has only integers, and the request has its size.
    unsafe {
        let mut call: libc::seccomp_notif = mem::zeroed();
        let result =
            libc::ioctl(listener.as_raw_fd(), libc::SECCOMP_IOCTL_NOTIF_RECV, &raw mut call);
        (result == 0).then_some(call)
    }
}

/// Lets a call fail or run. Returns whether the kernel has taken the answer.
#[allow(unsafe_code)]
fn answer(listener: &OwnedFd, id: u64, error: Option<i32>) -> bool {
    let flags = if error.is_some() { 0 } else { libc::SECCOMP_USER_NOTIF_FLAG_CONTINUE as u32 };
    let mut answer = libc::seccomp_notif_resp { id, val: 0, error: -error.unwrap_or(0), flags };
    // SAFETY: the request has the size of the struct.
    unsafe {
        libc::ioctl(listener.as_raw_fd(), libc::SECCOMP_IOCTL_NOTIF_SEND, &raw mut answer) == 0
    }
}
