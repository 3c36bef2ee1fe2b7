//! Calls that name processes or cores.

use super::{Call, Outcome, Repeat, Run, Step, would_sleep};
use crate::linux::Supervisor;
use crate::linux::table::{Awaited, Pid};
use crate::linux::tracee::SIGNAL_SENDER;

/// The longest path in `/proc` or `/sys` that the supervisor translates.
const LONGEST_PATH: usize = 256;

/// The index of the argument in which a call that looks up a file has the path.
pub fn path_index(number: i64) -> Option<usize> {
    match number {
        libc::SYS_open
        | libc::SYS_stat
        | libc::SYS_lstat
        | libc::SYS_access
        | libc::SYS_readlink => Some(0),
        libc::SYS_openat
        | libc::SYS_newfstatat
        | libc::SYS_statx
        | libc::SYS_faccessat
        | libc::SYS_faccessat2
        | libc::SYS_readlinkat => Some(1),
        _ => None,
    }
}

impl Supervisor {
    /// The call with real ids in the arguments at these indices.
    pub(super) fn with_real_ids(&self, call: &Call, indices: &[usize]) -> Run {
        indices.iter().fold(Run::of(call), |run, &index| {
            run.with(index, self.ids.real(call.arguments[index]) as u64)
        })
    }

    /// Replaces the pid in a `siginfo_t` that the kernel has written.
    pub(super) fn show_sender(&self, call: &Call, info: u64) -> Option<()> {
        let address = info.checked_add(4 * SIGNAL_SENDER as u64).filter(|_| info != 0)?;
        let made_up = self.ids.made_up(call.tracee.read_u32(address)? as Pid)?;
        call.tracee.write(address, &made_up.to_ne_bytes())
    }

    pub(super) fn translate_ids(&self, call: &Call) -> Step {
        let (indices, returns_id): (&[usize], _) = match call.number {
            libc::SYS_getppid | libc::SYS_getpgrp | libc::SYS_setsid => (&[], true),
            libc::SYS_getpgid | libc::SYS_getsid => (&[0], true),
            libc::SYS_setpgid => (&[0, 1], false),
            libc::SYS_getpriority | libc::SYS_setpriority => (&[1], false),
            _ => (&[0], false),
        };
        self.with_real_ids(call, indices).then(move |it, call, result| {
            Outcome::Return(match call.number {
                // A process outside the run has adopted an orphan.
                libc::SYS_getppid => it.ids.made_up(result as Pid).unwrap_or(1).into(),
                _ if returns_id => it.ids.shown(result),
                _ => result,
            })
        })
    }

    pub(super) fn await_child(&self, call: &Call) -> Step {
        let indices: &[usize] = match (call.number, call.arguments[0] as libc::idtype_t) {
            (libc::SYS_wait4, _) => &[0],
            (_, libc::P_PID | libc::P_PGID) => &[1],
            _ => &[],
        };
        self.with_real_ids(call, indices).keeping_awake(true).then(|it, call, result| {
            if let Some(restart) = would_sleep(result) {
                return Outcome::Wait(Awaited::Signal, Repeat::new(restart, None));
            }
            if call.number == libc::SYS_waitid && result == 0 {
                it.show_sender(call, call.arguments[2]);
            }
            // The kernel has written the real CPU time of the child.
            let usage = call.arguments[if call.number == libc::SYS_wait4 { 3 } else { 4 }];
            if usage != 0 && result >= 0 {
                call.tracee.write(usage, &[0; size_of::<libc::rusage>()]);
            }
            Outcome::Return(it.ids.shown(result))
        })
    }

    /// Lets a program find a process in `/proc` by its made-up id.
    pub(super) fn look_up(&mut self, call: &Call, index: usize) -> Step {
        self.note_path(call, index);
        self.note_write(call, index);
        let bytes = call.tracee.read_some(call.arguments[index], LONGEST_PATH);
        let is_of_processes = bytes.starts_with(b"/proc/");
        if (is_of_processes || bytes.starts_with(b"/sys/"))
            && let Ok(path) = std::ffi::CStr::from_bytes_until_nul(&bytes)
            && let Ok(path) = path.to_str()
        {
            let mut parts: Vec<String> = path.split('/').map(str::to_owned).collect();
            for part in parts.iter_mut().filter(|_| is_of_processes) {
                if let Ok(id) = part.parse::<u32>() {
                    *part = self.ids.real(id.into()).to_string();
                }
            }
            let real = parts.join("/");
            if let Some(step) = self.open_machine_file(call, index, &real) {
                return step;
            }
            if real != path {
                return Run::of(call).with_data(index, (real + "\0").into_bytes()).alone();
            }
        }
        Step::Pass
    }

    /// Each program appears to run on core 0, whichever core the supervisor has.
    pub(super) fn show_one_core(call: &Call) -> Option<Step> {
        let [first, second, third, ..] = call.arguments;
        if call.number == libc::SYS_getcpu {
            for address in [first, second].into_iter().filter(|&address| address != 0) {
                call.tracee.write(address, &[0; 4])?;
            }
            return Some(Step::Answer(0));
        }
        if (second as u32) < 8 {
            return Some(Step::fail(libc::EINVAL));
        }
        call.tracee.write(third, &1_u64.to_ne_bytes())?;
        Some(Step::Answer(8))
    }
}
