//! Clock reads, sleeps, and the time-outs of other calls.

use super::{Call, Outcome, Repeat, Step, error};
use crate::linux::Supervisor;
use crate::linux::clock::{Clock, Deadline, MICROSECOND, Nanos, SECOND, Scale};
use crate::linux::table::Awaited;
use crate::linux::tracee::Tracee;

/// The unit of a `timespec`. The unit of a `timeval` is `MICROSECOND`.
pub const NANOSECOND: Nanos = 1;
/// The unit of `times` (`USER_HZ`).
pub const CLOCK_TICK: Nanos = SECOND / 100;
/// Makes `rdtsc` look like that of a processor with 2 GHz.
const CYCLES_IN_A_NANOSECOND: u64 = 2;

impl Tracee {
    /// Reads a `timespec` or a `timeval`. The time is negative if it is not valid.
    pub fn read_time(self, address: u64, unit: Nanos) -> Option<Nanos> {
        let (seconds, parts) = self.read_pair(address)?;
        let (seconds, parts) = (seconds as i64, parts as i64);
        if seconds < 0 || parts < 0 || unit == NANOSECOND && parts >= SECOND {
            return Some(-1);
        }
        Some(seconds.saturating_mul(SECOND).saturating_add(parts.saturating_mul(unit)))
    }

    /// Writes a `timespec` or a `timeval`, unless the address is null.
    pub fn write_time(self, address: u64, time: Nanos, unit: Nanos) -> Option<()> {
        if address == 0 {
            return Some(());
        }
        self.write_pair(address, (time / SECOND) as u64, (time % SECOND / unit) as u64)
    }
}

impl Supervisor {
    pub(super) fn clock(&self, call: &Call) -> &Clock {
        &self.programs[call.program.0].clock
    }

    /// The deadline of a call with a relative time-out. A repeated call keeps its first deadline.
    pub(super) fn deadline(&self, call: &Call, timeout: Option<Nanos>) -> Option<Deadline> {
        match call.repeat {
            Some(repeat) => repeat.deadline,
            None => timeout.map(|span| self.clock(call).after(self.now, span)),
        }
    }

    pub(super) fn has_passed(&self, call: &Call, deadline: Option<Deadline>) -> bool {
        deadline.is_some_and(|deadline| self.clock(call).left(self.now, deadline) == 0)
    }

    /// Holds a call that would have slept. At its deadline, the call fails with `errno`.
    pub(super) fn wait_or_fail(
        &self,
        call: &Call,
        awaited: Awaited,
        repeat: Repeat,
        errno: i32,
    ) -> Outcome {
        match repeat.done {
            _ if !self.has_passed(call, repeat.deadline) => Outcome::Wait(awaited, repeat),
            0 => Outcome::Return(error(errno)),
            done => Outcome::Return(done as i64),
        }
    }

    pub(super) fn read_clock(&mut self, call: &Call) -> Option<Step> {
        let [first, second, ..] = call.arguments;
        let clock = &mut self.programs[call.program.0].clock;
        match call.number {
            libc::SYS_clock_gettime => {
                let time = match first as libc::clockid_t {
                    // A negative id names the CPU clock of a process or a thread.
                    ..0 | libc::CLOCK_PROCESS_CPUTIME_ID | libc::CLOCK_THREAD_CPUTIME_ID => {
                        clock.read_cpu(self.now)
                    }
                    ..=libc::CLOCK_TAI => clock.read(self.now, Scale::of(first)),
                    _ => return Some(Step::fail(libc::EINVAL)),
                };
                call.tracee.write_time(second, time, NANOSECOND)?;
            }
            libc::SYS_gettimeofday => {
                call.tracee.write_time(first, clock.read(self.now, Scale::Wall), MICROSECOND)?;
                if second != 0 {
                    call.tracee.write(second, &[0; 8])?;
                }
            }
            _ => {
                let seconds = clock.read(self.now, Scale::Wall) / SECOND;
                if first != 0 {
                    call.tracee.write(first, &seconds.to_ne_bytes())?;
                }
                return Some(self.end_clock_read(call, seconds));
            }
        }
        Some(self.end_clock_read(call, 0))
    }

    pub(super) fn read_usage(&mut self, call: &Call) -> Option<Step> {
        let [first, second, ..] = call.arguments;
        let clock = &mut self.programs[call.program.0].clock;
        let cpu = clock.read_cpu(self.now);
        if call.number == libc::SYS_getrusage {
            call.tracee.write(second, &[0; size_of::<libc::rusage>()])?;
            call.tracee.write_time(second, cpu, MICROSECOND)?;
            return Some(Step::Answer(0));
        }
        if first != 0 {
            call.tracee.write_pair(first, (cpu / CLOCK_TICK) as u64, 0)?;
            call.tracee.write_pair(first + 16, 0, 0)?;
        }
        Some(Step::Answer(clock.peek(self.now, Scale::Monotonic) / CLOCK_TICK))
    }

    pub(super) fn sleep(&mut self, call: &Call) -> Option<Step> {
        let [clock, flags, request, left] = match call.arguments {
            [request, left, ..] if call.number == libc::SYS_nanosleep => [0, 0, request, left],
            [clock, flags, request, left, ..] => [clock, flags, request, left],
        };
        let time = call.tracee.read_time(request, NANOSECOND)?;
        Some(if time < 0 {
            Step::fail(libc::EINVAL)
        } else if flags as i32 & libc::TIMER_ABSTIME != 0 {
            let deadline = Deadline { scale: Scale::of(clock), at: time };
            Step::Wait(Awaited::Time { left: 0 }, Some(deadline))
        } else {
            Step::Wait(Awaited::Time { left }, self.deadline(call, Some(time)))
        })
    }

    /// The instructions that read the processor's clock cause a SIGSEGV. If the thread stands at
    /// one, this carries it out and returns `Some`.
    pub(super) fn read_cycles(&mut self, tracee: Tracee, program: usize) -> Option<()> {
        let mut registers = tracee.registers()?;
        registers.rip += match tracee.read_some(registers.rip, 3)[..] {
            // rdtsc
            [0x0f, 0x31, ..] => 2,
            // rdtscp, which also gives the number of the core
            [0x0f, 0x01, 0xf9] => {
                registers.rcx = 0;
                3
            }
            _ => return None,
        };
        let time = self.programs[program].clock.read(self.now, Scale::Monotonic);
        let cycles = time as u64 * CYCLES_IN_A_NANOSECOND;
        (registers.rax, registers.rdx) = (cycles & 0xffff_ffff, cycles >> 32);
        tracee.set_registers(registers);
        Some(())
    }
}
