//! The stops, registers, memory and `/proc` files of one traced thread.
//!
//! A thread can die at any moment, by a SIGKILL from outside. Requests then fail, and the next
//! `wait` reports the death. So most methods ignore errors.

use std::io::{self, IoSlice, IoSliceMut};
use std::time::Duration;
use std::{fs, mem};

use nix::sys::ptrace;
use nix::sys::signal::{Signal, kill};
use nix::sys::uio::{RemoteIoVec, process_vm_readv, process_vm_writev};

use super::table::Pid;

pub type Registers = libc::user_regs_struct;

/// A `siginfo_t` as 32-bit words.
pub type SignalInfo = [i32; 32];
pub const SIGNAL_CODE: usize = 2;
pub const SIGNAL_SENDER: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stop {
    /// The thread has ended, with this status of `wait`.
    Ended(i32),
    /// The filter has stopped a call at its entry.
    Entry,
    /// The exit of a call. A thread that resumes outside a call also stops like this at an entry.
    Exit,
    /// Another `PTRACE_EVENT`.
    Event(i32),
    Signal(i32),
}

/// Waits for any tracee of this thread.
///
/// `__WCLONE` leaves out ordinary children, which belong to the caller. It never leaves out tracees.
pub fn wait_for_any() -> io::Result<(Tracee, Stop)> {
    wait(-1, libc::__WCLONE | libc::__WNOTHREAD)
}

#[allow(unsafe_code)]
fn wait(pid: Pid, flags: i32) -> io::Result<(Tracee, Stop)> {
    let mut status = 0;
    let tid = loop {
        // SAFETY: the call writes only to `status`. nix's `waitpid` fails on real-time signals.
        match unsafe { libc::waitpid(pid, &raw mut status, flags) } {
            -1 if nix::Error::last() == nix::Error::EINTR => {}
            -1 => return Err(io::Error::last_os_error()),
            tid => break tid,
        }
    };
    let stop = match (libc::WSTOPSIG(status), status >> 16) {
        _ if !libc::WIFSTOPPED(status) => Stop::Ended(status),
        (_, libc::PTRACE_EVENT_SECCOMP) => Stop::Entry,
        (signal, 0) if signal == libc::SIGTRAP | 0x80 => Stop::Exit,
        (signal, 0) => Stop::Signal(signal),
        (_, event) => Stop::Event(event),
    };
    Ok((Tracee(tid), stop))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tracee(pub Pid);

impl Tracee {
    pub fn pid(self) -> nix::unistd::Pid {
        nix::unistd::Pid::from_raw(self.0)
    }

    pub fn wait(self) -> io::Result<Stop> {
        Ok(wait(self.0, libc::__WALL)?.1)
    }

    #[allow(unsafe_code)]
    pub fn resume(self, stop_at_exit: bool, signal: i32) {
        let request = if stop_at_exit { libc::PTRACE_SYSCALL } else { libc::PTRACE_CONT };
        // SAFETY: these requests touch no memory. nix cannot pass a real-time signal.
        unsafe { libc::ptrace(request, self.0, 0_usize, signal as usize) };
    }

    /// Makes the call at whose entry the thread is held behave as if a signal were pending. The
    /// call does all that it can do at once, and returns a restart code in place of sleeping.
    pub fn forbid_sleep(self) {
        let _ = ptrace::interrupt(self.pid());
    }

    /// Makes a running thread stop, from any thread of the supervisor's process.
    #[allow(unsafe_code)]
    pub fn send_stop(self, process: Pid) {
        // SAFETY: the call takes three numbers and touches no memory. nix has no `tgkill`.
        unsafe { libc::syscall(libc::SYS_tgkill, process, self.0, libc::SIGSTOP) };
    }

    /// Sends a signal to the thread's whole process.
    pub fn signal(self, signal: Signal) {
        let _ = kill(self.pid(), signal);
    }

    /// Sends a signal with its details to this process, or to one of its threads.
    #[allow(unsafe_code)]
    pub fn queue_signal(self, thread: Option<Pid>, info: &SignalInfo) {
        let (signal, info) = (info[0], info.as_ptr());
        // SAFETY: the kernel reads 128 bytes, which is the size of `info`. nix has neither call.
        unsafe {
            match thread {
                Some(tid) => libc::syscall(libc::SYS_rt_tgsigqueueinfo, self.0, tid, signal, info),
                None => libc::syscall(libc::SYS_rt_sigqueueinfo, self.0, signal, info),
            }
        };
    }

    pub fn kill_and_reap(self) {
        self.signal(Signal::SIGKILL);
        while !matches!(self.wait(), Ok(Stop::Ended(_)) | Err(_)) {}
    }

    pub fn registers(self) -> Option<Registers> {
        ptrace::getregs(self.pid()).ok()
    }

    pub fn set_registers(self, registers: Registers) {
        let _ = ptrace::setregs(self.pid(), registers);
    }

    /// The new thread of a `clone` event, or the former id of the thread at an `exec` event.
    pub fn event_tid(self) -> Option<Pid> {
        ptrace::getevent(self.pid()).ok().map(|tid| tid as Pid)
    }

    #[allow(unsafe_code)]
    pub fn signal_info(self) -> Option<SignalInfo> {
        let info = ptrace::getsiginfo(self.pid()).ok()?;
        // SAFETY: the kernel has written all 128 bytes, and any bytes are valid integers.
        Some(unsafe { mem::transmute::<libc::siginfo_t, SignalInfo>(info) })
    }

    #[allow(unsafe_code)]
    pub fn set_signal_info(self, info: &SignalInfo) {
        // SAFETY: the kernel reads 128 bytes, which is the size of `info`. libc has no setters.
        unsafe { libc::ptrace(libc::PTRACE_SETSIGINFO, self.0, 0_usize, info.as_ptr()) };
    }

    /// Reads up to the first page that is not mapped.
    pub fn read_some(self, address: u64, length: usize) -> Vec<u8> {
        let mut bytes = vec![0; length];
        let read = self.read_into(address, &mut bytes);
        bytes.truncate(read);
        bytes
    }

    pub fn read<const N: usize>(self, address: u64) -> Option<[u8; N]> {
        let mut bytes = [0; N];
        (self.read_into(address, &mut bytes) == N).then_some(bytes)
    }

    fn read_into(self, address: u64, bytes: &mut [u8]) -> usize {
        let remote = [RemoteIoVec { base: address as usize, len: bytes.len() }];
        process_vm_readv(self.pid(), &mut [IoSliceMut::new(bytes)], &remote).unwrap_or(0)
    }

    pub fn read_u32(self, address: u64) -> Option<u32> {
        self.read(address).map(u32::from_ne_bytes)
    }

    pub fn read_u64(self, address: u64) -> Option<u64> {
        self.read(address).map(u64::from_ne_bytes)
    }

    pub fn read_pair(self, address: u64) -> Option<(u64, u64)> {
        let both = u128::from_le_bytes(self.read(address)?);
        Some((both as u64, (both >> 64) as u64))
    }

    pub fn write(self, address: u64, bytes: &[u8]) -> Option<()> {
        let remote = [RemoteIoVec { base: address as usize, len: bytes.len() }];
        let written = process_vm_writev(self.pid(), &[IoSlice::new(bytes)], &remote);
        (written == Ok(bytes.len())).then_some(())
    }

    /// Writes whole words into memory that the thread may only read. Returns whether it has.
    pub fn patch(self, address: u64, bytes: &[u8]) -> bool {
        bytes.chunks(8).zip((address..).step_by(8)).all(|(part, address)| {
            let mut word = [0; 8];
            word[..part.len()].copy_from_slice(part);
            let address = address as ptrace::AddressType;
            ptrace::write(self.pid(), address, i64::from_le_bytes(word)).is_ok()
        })
    }

    pub fn write_pair(self, address: u64, first: u64, second: u64) -> Option<()> {
        self.write(address, &(u128::from(second) << 64 | u128::from(first)).to_le_bytes())
    }

    /// The number after `key` in one of the thread's files in `/proc`.
    pub fn proc_number(self, file: &str, key: &str, radix: u32) -> Option<u64> {
        let bytes = fs::read(format!("/proc/{}/{file}", self.0)).ok()?;
        let text = String::from_utf8_lossy(&bytes);
        let value = text.lines().find_map(|line| line.strip_prefix(key))?;
        u64::from_str_radix(value.trim(), radix).ok()
    }

    /// The letter of the thread's state, and its CPU time.
    pub fn activity(self) -> Option<(char, Duration)> {
        let (state, user, system) = read_stat(&format!("/proc/{0}/task/{0}/stat", self.0))?;
        Some((state, user + system))
    }

    /// The CPU time of the whole process outside the kernel.
    pub fn user_time(self) -> Duration {
        read_stat(&format!("/proc/{}/stat", self.0)).map_or(Duration::ZERO, |(_, user, _)| user)
    }
}

/// The CPU time of the supervisor's thread.
pub fn own_cpu_time() -> Duration {
    read_stat("/proc/thread-self/stat").map_or(Duration::ZERO, |(_, user, system)| user + system)
}

/// Returns the state, and the CPU times outside and inside the kernel.
fn read_stat(path: &str) -> Option<(char, Duration, Duration)> {
    let bytes = fs::read(path).ok()?;
    let text = String::from_utf8_lossy(&bytes);
    let mut fields = text.rsplit_once(") ")?.1.split(' ');
    let state = fields.next()?.chars().next()?;
    let time = |hundredths: &str| Some(Duration::from_millis(10 * hundredths.parse::<u64>().ok()?));
    Some((state, time(fields.nth(10)?)?, time(fields.next()?)?))
}
