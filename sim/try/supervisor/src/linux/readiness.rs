//! Finds out whether a thread that waits for I/O would get anything if it tried again.
//!
//! A try costs four switches between processes. So the supervisor takes a copy of the thread's descriptors, and asks
//! the kernel about all threads in one `poll`. Where the system refuses such copies, each thread tries.

use std::os::fd::{AsFd, AsRawFd, FromRawFd, OwnedFd};

use nix::poll::{PollFd, PollFlags, PollTimeout, poll};

use super::Supervisor;
use super::calls::Call;
use super::start::await_launches;
use super::table::{Awaited, State};

/// A thread with more descriptors is cheaper to wake.
const MOST_DESCRIPTORS: u64 = 64;

/// The descriptors that a thread waits for.
#[derive(Default)]
pub enum Interest {
    #[default]
    Unknown,
    InCall(Box<Call>),
    Copied(Copies),
}

/// They keep a socket open, as the kernel does for a thread that waits on it.
pub struct Copies(Vec<(OwnedFd, PollFlags)>);

impl Drop for Copies {
    fn drop(&mut self) {
        self.0.clear();
        await_launches();
    }
}

impl Supervisor {
    /// Says for each thread whether its program is stale and its descriptors are certainly not ready.
    pub(super) fn idle_threads(&mut self) -> Vec<bool> {
        let count = self.threads.iter().count();
        let (mut asked, mut owners) = (Vec::with_capacity(count), Vec::with_capacity(count));
        let mut idle = vec![false; count];
        let due = self.processes.iter().filter(|it| it.1.timer_fds.values().any(|it| it.is_due()));
        let due = Vec::from_iter(due.map(|it| *it.0));
        for (place, thread) in self.threads.iter_mut().enumerate() {
            if !matches!(thread.state, State::Waiting(Awaited::Io, _))
                || !self.programs[thread.program.0].stale
                || due.contains(&thread.process)
            {
                continue;
            }
            if let Interest::InCall(call) = &thread.interest {
                thread.interest = copies(call).map_or(Interest::Unknown, Interest::Copied);
            }
            if let Interest::Copied(copies) = &thread.interest {
                idle[place] = true;
                for (copy, events) in &copies.0 {
                    asked.push(PollFd::new(copy.as_fd(), *events));
                    owners.push(place);
                }
            }
        }
        if !asked.is_empty() && poll(&mut asked, PollTimeout::ZERO).is_err() {
            idle.fill(false);
        }
        for (_, owner) in asked.iter().zip(&owners).filter(|it| it.0.any() != Some(false)) {
            idle[*owner] = false;
        }
        idle
    }
}

/// Waits at most for this real time until the kernel has accepted or refused the connection of a `connect`.
/// Returns whether it has, or `None` if the system refuses a copy of the socket.
pub(super) fn await_connection(call: &Call, most: PollTimeout) -> Option<bool> {
    let copies = copies_of(call, vec![(call.arguments[0] as i32, PollFlags::POLLOUT)])?;
    let (socket, events) = copies.0.first()?;
    Some(poll(&mut [PollFd::new(socket.as_fd(), *events)], most).ok()? > 0)
}

fn copies(call: &Call) -> Option<Copies> {
    copies_of(call, wanted(call)?)
}

fn copies_of(call: &Call, wanted: Vec<(i32, PollFlags)>) -> Option<Copies> {
    let process = new_descriptor(libc::SYS_pidfd_open, call.process, 0)?;
    let mut copies = Copies(Vec::new());
    for (number, events) in wanted.into_iter().filter(|it| it.0 >= 0) {
        copies
            .0
            .push((new_descriptor(libc::SYS_pidfd_getfd, process.as_raw_fd(), number)?, events));
    }
    Some(copies)
}

/// Returns the descriptors and events of a call. A writer always tries: it can have room before `poll` says so.
fn wanted(call: &Call) -> Option<Vec<(i32, PollFlags)>> {
    let [first, second, third, fourth, ..] = call.arguments;
    match call.number {
        libc::SYS_read
        | libc::SYS_readv
        | libc::SYS_recvfrom
        | libc::SYS_recvmsg
        | libc::SYS_accept
        | libc::SYS_accept4
        | libc::SYS_epoll_wait
        | libc::SYS_epoll_pwait
        | libc::SYS_epoll_pwait2 => Some(vec![(first as i32, PollFlags::POLLIN)]),
        libc::SYS_poll | libc::SYS_ppoll if second <= MOST_DESCRIPTORS => (0..second)
            .map(|index| {
                let entry = call.tracee.read_u64(first + 8 * index)?;
                Some((entry as i32, PollFlags::from_bits_retain((entry >> 32) as i16)))
            })
            .collect(),
        libc::SYS_select | libc::SYS_pselect6 if first <= MOST_DESCRIPTORS => {
            let sets = [
                (second, PollFlags::POLLIN),
                (third, PollFlags::POLLOUT),
                (fourth, PollFlags::POLLPRI),
            ];
            let mut all = Vec::new();
            for (set, events) in sets.into_iter().filter(|it| it.0 != 0) {
                let bits = call.tracee.read_u64(set)?;
                all.extend(
                    (0..first as i32).filter(|it| bits >> it & 1 == 1).map(|it| (it, events)),
                );
            }
            Some(all)
        }
        _ => None,
    }
}

#[allow(unsafe_code)]
fn new_descriptor(number: i64, first: i32, second: i32) -> Option<OwnedFd> {
    // SAFETY: both calls take only numbers, and return a descriptor that nobody else owns. nix has neither.
    unsafe {
        let result = libc::syscall(number, first, second, 0) as i32;
        (result >= 0).then(|| OwnedFd::from_raw_fd(result))
    }
}
