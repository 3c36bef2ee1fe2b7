//! Shows the programs an idle machine. The real load, free memory and uptime would differ between two runs of one seed.
//!
//! The sizes of the memory and of the disks stay real, because programs fit their heaps to them. Half of each is free.

use std::fs;
use std::mem::offset_of;

use super::machine_files::{self, Times};
use super::{Call, Outcome, Run, Step};
use crate::linux::Supervisor;
use crate::linux::clock::{MICROSECOND, SECOND, Scale};

/// The name of a file in memory that stands for a file of the kernel.
pub const STAND_IN: &str = "fencepost-machine";

/// The time between two ticks in microseconds, as a kernel without any correction reports it. Source: adjtimex(2).
const TICK: i64 = 10_000;

impl Supervisor {
    fn times(&self, call: &Call) -> Times {
        let [uptime, wall] =
            [Scale::Monotonic, Scale::Wall].map(|it| self.clock(call).peek(self.now, it));
        Times { uptime, booted: wall.saturating_sub(uptime) }
    }

    pub(super) fn show_system(call: &Call) -> Step {
        Run::of(call).then(|it, call, result| {
            let field = |offset: usize| call.arguments[0].wrapping_add(offset as u64);
            let total =
                call.tracee.read_u64(field(offset_of!(libc::sysinfo, totalram))).unwrap_or(0);
            // The uptime, three loads, the total and the free memory, its two uses, two sizes of swap, and the processes.
            let words =
                [(it.times(call).uptime / SECOND) as u64, 0, 0, 0, total, total / 2, 0, 0, 0, 0, 1];
            call.tracee.write(field(0), words.map(u64::to_ne_bytes).as_flattened());
            Outcome::Return(result)
        })
    }

    pub(super) fn show_disk(call: &Call) -> Step {
        Run::of(call).then(|_, call, result| {
            let field = |offset: usize| call.arguments[1].wrapping_add(offset as u64);
            for (total, free) in [
                (offset_of!(libc::statfs, f_blocks), offset_of!(libc::statfs, f_bfree)),
                (offset_of!(libc::statfs, f_blocks), offset_of!(libc::statfs, f_bavail)),
                (offset_of!(libc::statfs, f_files), offset_of!(libc::statfs, f_ffree)),
            ] {
                if let Some(total) = call.tracee.read_u64(field(total)).filter(|_| result == 0) {
                    call.tracee.write(field(free), &(total / 2).to_ne_bytes());
                }
            }
            Outcome::Return(result)
        })
    }

    /// Answers `adjtimex` with the virtual clock. No program may adjust the real one.
    pub(super) fn show_clock_state(&mut self, call: &Call) -> Option<Step> {
        let address = call.arguments[usize::from(call.number == libc::SYS_clock_adjtime)];
        if ![0, libc::ADJ_OFFSET_SS_READ].contains(&call.tracee.read_u32(address)?) {
            return Some(Step::fail(libc::EPERM));
        }
        let now = self.programs[call.program.0].clock.read(self.now, Scale::Wall);
        call.tracee.write(address, &[0; size_of::<libc::timex>()])?;
        call.tracee.write_time(address + offset_of!(libc::timex, time) as u64, now, MICROSECOND)?;
        call.tracee.write(address + offset_of!(libc::timex, tick) as u64, &TICK.to_ne_bytes())?;
        Some(Step::Answer(libc::TIME_OK.into()))
    }

    /// Opens a file in memory in the place of a file with measurements. `index` is that of the argument with the path.
    pub(super) fn open_machine_file(&self, call: &Call, index: usize, path: &str) -> Option<Step> {
        let flags = call.arguments[index + 1] as i32;
        if !matches!(call.number, libc::SYS_open | libc::SYS_openat)
            || flags & libc::O_ACCMODE != libc::O_RDONLY
        {
            return None;
        }
        let path = path
            .replace("/proc/self/", &format!("/proc/{}/", call.process))
            .replace("/proc/thread-self/", &format!("/proc/{}/", call.tracee.0));
        // The list of processes has the real ids, so the files of other processes keep theirs.
        let is_own = [call.process, call.tracee.0]
            .iter()
            .any(|it| path.starts_with(&format!("/proc/{it}/")));
        let id = |real: &str| match real.parse() {
            Ok(real) if is_own => self.ids.made_up(real).unwrap_or(1).to_string(),
            _ => real.to_owned(),
        };
        let text = machine_files::text(&path, self.times(call), &id)?;
        let closes = if flags & libc::O_CLOEXEC == 0 { 0 } else { libc::MFD_CLOEXEC };
        let create = Run::new(libc::SYS_memfd_create, [0, closes.into(), 0, 0, 0, 0]);
        Some(create.with_data(0, format!("{STAND_IN}\0").into_bytes()).then(
            move |_, call, descriptor| {
                // This fails only if the call has failed or the process has died.
                let _ = fs::write(format!("/proc/{}/fd/{descriptor}", call.tracee.0), text);
                Outcome::Return(descriptor)
            },
        ))
    }
}
