//! Alarms and timer descriptors.
//!
//! A timer descriptor is really an eventfd, which reads in the same way. Before the process next
//! polls or reads, the supervisor makes it write the number of expirations to the eventfd.

use nix::sys::signal::Signal;

use super::time::NANOSECOND;
use super::{Call, Outcome, Run, Step};
use crate::linux::Supervisor;
use crate::linux::clock::{Clock, Deadline, MICROSECOND, Nanos, SECOND, Scale};
use crate::linux::descriptors::Kind;
use crate::linux::tracee::Tracee;

#[derive(Clone, Copy, Default)]
pub struct Timer {
    next: Option<Deadline>,
    interval: Nanos,
}

impl Timer {
    /// Returns the number of expirations since the last call.
    fn expire(&mut self, clock: &Clock, now: Nanos) -> u64 {
        let Some(next) = self.next.take_if(|next| clock.left(now, *next) == 0) else { return 0 };
        if self.interval == 0 {
            return 1;
        }
        let count = (clock.peek(now, next.scale) - next.at) / self.interval + 1;
        let at = next.at.saturating_add(count.saturating_mul(self.interval));
        self.next = Some(Deadline { at, ..next });
        count as u64
    }

    fn left(&self, clock: &Clock, now: Nanos) -> Nanos {
        self.next.map_or(0, |next| clock.left(now, next).max(MICROSECOND))
    }
}

pub struct TimerFd {
    scale: Scale,
    timer: Timer,
    /// The expirations that the eventfd does not have yet.
    expirations: u64,
}

impl TimerFd {
    pub fn is_due(&self) -> bool {
        self.expirations > 0
    }
}

impl Supervisor {
    /// Reads an `itimerval` or an `itimerspec`. With a scale, its time is absolute.
    pub(super) fn read_timer(
        &self,
        call: &Call,
        address: u64,
        unit: Nanos,
        scale: Option<Scale>,
    ) -> Option<Timer> {
        let interval = call.tracee.read_time(address, unit)?.max(0);
        let time = call.tracee.read_time(address + 16, unit)?;
        let next = (time > 0).then(|| match scale {
            Some(scale) => Deadline { scale, at: time },
            None => self.clock(call).after(self.now, time),
        });
        Some(Timer { next, interval })
    }

    pub(super) fn write_timer(
        &self,
        call: &Call,
        address: u64,
        unit: Nanos,
        timer: Timer,
    ) -> Option<()> {
        if address != 0 {
            call.tracee.write_time(address, timer.interval, unit)?;
            call.tracee.write_time(address + 16, timer.left(self.clock(call), self.now), unit)?;
        }
        Some(())
    }

    pub(super) fn alarm(&mut self, call: &Call) -> Option<Step> {
        let [first, second, third, ..] = call.arguments;
        let old = self.process(call).alarm;
        if call.number == libc::SYS_alarm {
            let span = Nanos::from(first as u32) * SECOND;
            let next = (span > 0).then(|| self.clock(call).after(self.now, span));
            self.process(call).alarm = Timer { next, interval: 0 };
            // The kernel rounds to the nearest second, but never to zero.
            let left = old.left(self.clock(call), self.now);
            return Some(Step::Answer(((left + SECOND / 2) / SECOND).max(left.signum())));
        }
        // The timers for CPU time never fire, because computing takes no time.
        let real = first as i32 == libc::ITIMER_REAL;
        let sets = call.number == libc::SYS_setitimer;
        if real && sets {
            self.process(call).alarm = match second {
                0 => Timer::default(),
                _ => self.read_timer(call, second, MICROSECOND, None)?,
            };
        }
        let old = if real { old } else { Timer::default() };
        self.write_timer(call, if sets { third } else { second }, MICROSECOND, old)?;
        Some(Step::Answer(0))
    }

    pub(super) fn create_timer_fd(call: &Call) -> Step {
        // Both calls give their flags the same values.
        Run::new(libc::SYS_eventfd2, [0, call.arguments[1], 0, 0, 0, 0]).then(|it, call, result| {
            if result >= 0 {
                let scale = Scale::of(call.arguments[0]);
                let timer_fd = TimerFd { scale, timer: Timer::default(), expirations: 0 };
                it.process(call).timer_fds.insert(result as i32, timer_fd);
            }
            Outcome::Return(result)
        })
    }

    pub(super) fn use_timer_fd(&mut self, call: &Call) -> Option<Step> {
        let [descriptor, second, new, old, ..] = call.arguments;
        let Some(&TimerFd { scale, timer, .. }) =
            self.process(call).timer_fds.get(&(descriptor as i32))
        else {
            let kind = self.descriptor(call, descriptor).kind;
            if kind != Kind::Private {
                return Some(Step::Pass);
            }
            self.give_up(call.thread, "uses a copy of a timer descriptor".to_owned());
            return Some(Step::Done);
        };
        if call.number == libc::SYS_timerfd_gettime {
            self.write_timer(call, second, NANOSECOND, timer)?;
            return Some(Step::Answer(0));
        }
        let absolute = second as i32 & libc::TFD_TIMER_ABSTIME != 0;
        let new = self.read_timer(call, new, NANOSECOND, absolute.then_some(scale))?;
        self.write_timer(call, old, NANOSECOND, timer)?;
        let timer_fd = TimerFd { scale, timer: new, expirations: 0 };
        self.process(call).timer_fds.insert(descriptor as i32, timer_fd);
        // Setting a timer drops the expirations that the program has not read.
        let read = Run::new(libc::SYS_read, [descriptor, 0, 8, 0, 0, 0]).with_data(1, vec![0; 8]);
        Some(read.keeping_awake(true).then(|_, _, _| Outcome::Return(0)))
    }

    pub(super) fn deliver_expirations(&mut self, call: &Call) -> Option<Step> {
        let timer_fds = &mut self.process(call).timer_fds;
        let (&descriptor, timer_fd) = timer_fds.iter_mut().find(|(_, it)| it.expirations > 0)?;
        let count = std::mem::take(&mut timer_fd.expirations).to_ne_bytes().to_vec();
        self.notify(Some(call.program));
        let write = Run::new(libc::SYS_write, [descriptor as u64, 0, 8, 0, 0, 0]);
        Some(write.with_data(1, count).before_the_call())
    }

    /// The virtual time at which the next timer fires.
    pub(in crate::linux) fn next_timer(&self) -> Nanos {
        let mut first = Nanos::MAX;
        for process in self.processes.values() {
            let program = &self.programs[process.program.0];
            let timers = process.timer_fds.values().map(|it| &it.timer).chain([&process.alarm]);
            let timers = timers.chain(process.posix_timers.values().map(|it| &it.timer));
            for next in timers.filter_map(|timer| timer.next).filter(|_| !program.paused) {
                first = first.min(program.clock.due(self.now, next));
            }
        }
        first
    }

    /// Returns whether a timer has fired.
    pub(in crate::linux) fn fire_timers(&mut self) -> bool {
        let mut fired = false;
        let mut signalled = Vec::new();
        for (&pid, process) in &mut self.processes {
            let program = &mut self.programs[process.program.0];
            if program.paused {
                continue;
            }
            if process.alarm.expire(&program.clock, self.now) > 0 {
                Tracee(pid).signal(Signal::SIGALRM);
                signalled.push((pid, None));
            }
            for posix in process.posix_timers.values_mut() {
                if posix.timer.expire(&program.clock, self.now) > 0 {
                    Tracee(pid).queue_signal(posix.thread, &posix.info);
                    signalled.push((pid, posix.thread));
                }
            }
            for timer_fd in process.timer_fds.values_mut() {
                let count = timer_fd.timer.expire(&program.clock, self.now);
                timer_fd.expirations += count;
                program.stale |= count > 0;
                fired |= count > 0;
            }
        }
        for &(pid, thread) in &signalled {
            self.announce_signal(pid, thread);
        }
        fired || !signalled.is_empty()
    }
}
