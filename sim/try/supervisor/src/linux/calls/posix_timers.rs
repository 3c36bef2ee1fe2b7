//! The timers of `timer_create`. The supervisor sends their signals in the kernel's place.

use super::time::NANOSECOND;
use super::{Call, Step, Timer};
use crate::linux::Supervisor;
use crate::linux::clock::Scale;
use crate::linux::table::Pid;
use crate::linux::tracee::{SIGNAL_CODE, SignalInfo};

#[derive(Clone, Copy)]
pub struct PosixTimer {
    pub timer: Timer,
    /// A timer for CPU time has none. It never fires, because computing takes no time.
    scale: Option<Scale>,
    /// The signal and its details. The number is 0 if the timer sends none.
    pub info: SignalInfo,
    /// The real id of the thread that gets the signal, unless the process gets it.
    pub thread: Option<Pid>,
}

impl Supervisor {
    pub(super) fn create_timer(&mut self, call: &Call) -> Option<Step> {
        let [clock, event, result, ..] = call.arguments;
        let timers = &self.process(call).posix_timers;
        let id = timers.last_key_value().map_or(0, |(id, _)| id + 1);
        // A `sigevent` begins with a value of two words, the signal, the way, and a thread.
        let [low, high, signal, way, thread] = match event {
            0 => [id, 0, libc::SIGALRM, libc::SIGEV_SIGNAL, 0],
            _ => {
                let bytes = call.tracee.read::<20>(event)?;
                std::array::from_fn(|index| i32::from_ne_bytes(bytes.as_chunks().0[index]))
            }
        };
        let mut info = SignalInfo::default();
        info[0] = if way == libc::SIGEV_NONE { 0 } else { signal };
        info[SIGNAL_CODE] = libc::SI_TIMER;
        info[4..8].copy_from_slice(&[id, 0, low, high]);
        let thread = (way == libc::SIGEV_THREAD_ID).then(|| self.ids.real(thread as u64));
        let cpu = matches!(
            clock as i32,
            ..0 | libc::CLOCK_PROCESS_CPUTIME_ID | libc::CLOCK_THREAD_CPUTIME_ID
        );
        let scale = (!cpu).then(|| Scale::of(clock));
        call.tracee.write(result, &id.to_ne_bytes())?;
        let timer = PosixTimer { timer: Timer::default(), scale, info, thread };
        self.process(call).posix_timers.insert(id, timer);
        Some(Step::Answer(0))
    }

    pub(super) fn use_timer(&mut self, call: &Call) -> Option<Step> {
        let [id, second, new, old, ..] = call.arguments;
        let id = id as i32;
        let Some(&known) = self.process(call).posix_timers.get(&id) else {
            return Some(Step::fail(libc::EINVAL));
        };
        match (call.number, known.scale) {
            (libc::SYS_timer_delete, _) => drop(self.process(call).posix_timers.remove(&id)),
            (libc::SYS_timer_gettime, _) => {
                self.write_timer(call, second, NANOSECOND, known.timer)?
            }
            (libc::SYS_timer_settime, Some(scale)) => {
                let absolute = second as i32 & libc::TIMER_ABSTIME != 0;
                let timer = self.read_timer(call, new, NANOSECOND, absolute.then_some(scale))?;
                self.write_timer(call, old, NANOSECOND, known.timer)?;
                self.process(call).posix_timers.insert(id, PosixTimer { timer, ..known });
            }
            _ => {}
        }
        Some(Step::Answer(0))
    }
}
