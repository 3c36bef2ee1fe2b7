//! Lets time pass for threads that do not wait.
//!
//! Computing takes no virtual time. So a thread that spins until something happens would stop the
//! clock for ever. The rules for calls depend on counts alone, and repeat in each run.

use std::io;
use std::time::Duration;

use super::Supervisor;
use super::calls::{Call, FILE_WAIT, Step, is_restart};
use super::clock::{MICROSECOND, Nanos, nanos};
use super::filter::OF_PAGES;
use super::table::{Awaited, Next, State, Thread, ThreadId};
use super::tracee::{Stop, Tracee};
use super::watchdog::{Finding, LONGEST_HANG, SHORTEST_QUOTA};
use crate::Error;

/// After this many calls, the scheduler picks a thread again.
const CALLS_IN_A_TURN: u32 = 100;
/// More clock reads in a row are a loop on the clock.
const FREE_READS: u32 = 1_000;
/// A compiler that times its own steps reads the clock thousands of times in a row, as V8 does. So the delay
/// grows only after this many reads.
const CHEAP_READS: u32 = 8_000;
/// A program that gives each row a timestamp reads the clock even more often. Up to this many reads, one takes 32 µs at most.
const STAMPING_READS: u32 = 100_000;
const STAMPING_DOUBLINGS: i64 = 5;
/// These calls sleep until another thread acts, and have no time-out. So virtual time may go on meanwhile.
const WITHOUT_TIMEOUT: [i64; 6] = [
    libc::SYS_open,
    libc::SYS_openat,
    libc::SYS_sendfile,
    libc::SYS_splice,
    libc::SYS_tee,
    libc::SYS_vmsplice,
];
/// The effort of a call. A call on a file counts as 1, because a large program makes very many of
/// them while it starts.
const CALL: i64 = 8;
/// A program that makes more calls without idle time is spinning, unless it [works](super::work).
const FREE_EFFORT: i64 = 30_000 * CALL;
/// The delay doubles with each such amount of further effort.
const DOUBLING: i64 = 2_000 * CALL;
/// The idle time that makes up for one unit of effort.
const RECOVERY: Nanos = MICROSECOND;
/// Delays grow from 1 µs to about 1 ms.
const DOUBLINGS: i64 = 10;
/// A call of a stalled server takes 16 µs.
const STALLED_DOUBLINGS: i64 = 4;

/// The watchdog looks for a spin after so much CPU time without a call, until [`SPIN_SEARCH`] is used up.
const SPIN_QUOTA: Duration = Duration::from_millis(10);
/// One look can miss the `pause` of a spinning thread. So much CPU time gives it about 20 looks.
const SPIN_SEARCH: Duration = Duration::from_millis(500);
/// The instruction `pause`, which takes nearly all the time of a loop that waits for another thread.
const PAUSE: [u8; 2] = [0xf3, 0x90];

/// The limits in CPU time.
pub struct Patience {
    /// A thread that uses more CPU time without a call starts to take virtual time.
    pub free: Duration,
    /// A thread that uses more CPU time without a call is stuck.
    pub computing: Duration,
    /// Programs that keep virtual time from moving for longer are stuck.
    pub standstill: Duration,
}

impl Default for Patience {
    fn default() -> Self {
        let [free, computing, standstill] = [2, 10, 60].map(Duration::from_secs);
        Self { free, computing, standstill }
    }
}

fn is_at_pause(tracee: Tracee) -> bool {
    let code = tracee.registers().and_then(|it| tracee.read::<4>(it.rip.wrapping_sub(2)));
    code.is_some_and(|code| code.starts_with(&PAUSE) || code.ends_with(&PAUSE))
}

fn delay(doublings: i64) -> Nanos {
    MICROSECOND << doublings.min(DOUBLINGS)
}

/// Returns how often the delay has doubled after so many clock reads in a row. `None` if there is no delay.
fn doublings_after(reads: u32) -> Option<i64> {
    let after = |first| i64::from(reads.saturating_sub(first) / 50);
    (reads >= FREE_READS)
        .then(|| after(CHEAP_READS).min(STAMPING_DOUBLINGS) + after(STAMPING_READS))
}

impl Supervisor {
    /// Counts a call. Returns how often its delay has doubled, if it has one.
    pub(super) fn count_call(&mut self, id: ThreadId, number: i64, on_file: bool) -> Option<i64> {
        self.round.count_call();
        // A cache on the disk changes the number of calls on files. It must not change the order
        // of threads.
        self.round.calls_in_turn += u32::from(!on_file);
        let effort = if on_file { 1 } else { CALL };
        let program = &mut self.programs[self.threads[id].program.0];
        program.effort = (program.effort + effort).min(FREE_EFFORT + (DOUBLINGS + 1) * DOUBLING);
        if program.is_server || number == libc::SYS_getrandom {
            program.work.progress();
        }
        let is_work = program.work.count();
        let mut ends_batch = false;
        if is_work && program.effort > FREE_EFFORT {
            (program.effort, ends_batch) = (FREE_EFFORT, program.work.ends_batch());
        }
        let thread = &mut self.threads[id];
        (thread.computed, thread.spins) = (Duration::ZERO, 0);
        match number {
            libc::SYS_clock_gettime | libc::SYS_gettimeofday | libc::SYS_time => {
                thread.reads = thread.reads.saturating_add(1);
            }
            libc::SYS_sched_yield => thread.yields = thread.yields.saturating_add(1),
            _ => (thread.reads, thread.yields) = (0, 0),
        }
        // A database reads the clock for each row, and MariaDB spins on it at its start. Each read moves the server's own
        // clock already. So one short delay ends each series, and the next reads need no stop.
        let of_reads = match doublings_after(thread.reads) {
            Some(_) if is_work && program.is_server => {
                thread.reads = 0;
                Some(0)
            }
            other => other,
        };
        let doublings = [
            (number == libc::SYS_sched_yield).then(|| i64::from(thread.yields / 8)),
            ends_batch.then_some(DOUBLINGS),
            of_reads,
            (self.now < program.stalled_until && !on_file).then_some(STALLED_DOUBLINGS),
            (program.effort > FREE_EFFORT).then(|| (program.effort - FREE_EFFORT) / DOUBLING),
        ];
        doublings.into_iter().flatten().max()
    }

    /// Returns how many clock reads in a row [`Self::hold_back`] would let pass.
    pub(super) fn undelayed_reads(&self, id: ThreadId) -> u32 {
        let thread = &self.threads[id];
        let program = &self.programs[thread.program.0];
        if thread.repeat.is_some() || self.now < program.stalled_until {
            return 0;
        }
        let by_effort =
            program.work.room(program.is_server).max((FREE_EFFORT - program.effort) / CALL);
        let in_turn = (CALLS_IN_A_TURN - 1).saturating_sub(self.round.calls_in_turn);
        let in_a_row = (FREE_READS - 1).saturating_sub(thread.reads);
        u32::try_from(by_effort).unwrap_or(0).min(in_turn).min(in_a_row).min(self.round.room())
    }

    /// Counts a call. Returns the state in which the thread must wait before it makes the call.
    pub(super) fn hold_back(&mut self, call: &Call) -> Option<State> {
        let begins_use = self.note_file_use(call);
        // They stop only in some runs of a program, and must not change those.
        if OF_PAGES.contains(&call.number) {
            return None;
        }
        let on_file = self.is_on_file(call);
        let of_spin = self.count_call(call.thread, call.number, on_file).map(delay);
        if let Some(wait) = of_spin.max(begins_use.then_some(FILE_WAIT)) {
            let deadline = self.programs[call.program.0].clock.after(self.now, wait);
            return Some(State::Waiting(Awaited::Delay(Next::Enter), Some(deadline)));
        }
        if self.round.calls_in_turn >= CALLS_IN_A_TURN {
            // The thread may be spinning until one of these has run.
            self.wake_stale();
            self.wake_expired();
        } else if self.round.is_spent() || self.watchdog.overdue() {
            self.round.unfinished = Some(call.thread);
        } else {
            return None;
        }
        Some(State::Ready(Next::Enter))
    }

    /// In a stalled server, a thread that gets a lock overtakes the one that has released it.
    pub(super) fn after_wake(&self, call: &Call, woken: i64) -> Step {
        let program = &self.programs[call.program.0];
        if woken == 0 || self.now >= program.stalled_until {
            return Step::Answer(woken);
        }
        let deadline = program.clock.after(self.now, delay(DOUBLINGS));
        Step::Wait(Awaited::Delay(Next::Answer(woken)), Some(deadline))
    }

    /// The supervisor has carried out an instruction that reads the clock. A thread can spin on it.
    pub(super) fn after_instruction(&mut self, id: ThreadId) {
        self.round.count_call();
        let thread = &mut self.threads[id];
        thread.reads = thread.reads.saturating_add(1);
        match doublings_after(thread.reads) {
            Some(doublings) => {
                let clock = &self.programs[thread.program.0].clock;
                let deadline = clock.after(self.now, delay(doublings));
                thread.state = State::Waiting(Awaited::Delay(Next::Resume), Some(deadline));
            }
            None => self.proceed(id, 0),
        }
    }

    /// Virtual time is about to jump. Programs without a delayed thread are idle for that time.
    pub(super) fn rest(&mut self, until: Nanos) {
        let recovered = until / RECOVERY - self.now / RECOVERY;
        for (index, program) in self.programs.iter_mut().enumerate() {
            let spins = program.effort > FREE_EFFORT
                && self.threads.iter().any(|(_, thread)| {
                    thread.program.0 == index
                        && matches!(thread.state, State::Waiting(Awaited::Delay(_), _))
                });
            if !spins || program.paused {
                program.effort = (program.effort - recovered).max(0);
                program.work.rest(self.now, until);
            }
        }
    }

    /// The CPU time after which the watchdog stops a thread.
    pub(super) fn quota(&self, thread: &Thread) -> Duration {
        match thread.computed < SPIN_SEARCH.min(self.patience.free)
            || thread.spins > 0 && thread.computed < self.patience.free
        {
            true => SPIN_QUOTA,
            false => self.patience.free.saturating_sub(thread.computed).max(SHORTEST_QUOTA),
        }
    }

    /// Handles the stop that the watchdog has caused.
    pub(super) fn on_finding(&mut self, id: ThreadId, finding: Finding) {
        let thread = &mut self.threads[id];
        let program = thread.program;
        match finding {
            Finding::Computed(spent) => {
                thread.computed += spent;
                if thread.computed >= self.patience.computing {
                    let limit = self.patience.computing;
                    self.give_up(id, format!("has computed for {limit:?} without a system call"));
                } else if thread.computed >= self.patience.free {
                    // More virtual time than CPU time could let a lease end that would really hold.
                    let span = nanos(SHORTEST_QUOTA);
                    let deadline = self.programs[program.0].clock.after(self.now, span);
                    thread.state = State::Waiting(Awaited::Delay(Next::Resume), Some(deadline));
                    self.note("A thread has computed for seconds without a system call.");
                } else if is_at_pause(thread.tracee) {
                    // Each look costs a tick of the watchdog, so the delay grows fast: 1 µs, 2 ms, 4 ms, up to 64 ms.
                    let span = if thread.spins == 0 {
                        delay(0)
                    } else {
                        delay(DOUBLINGS) << thread.spins.min(6)
                    };
                    thread.spins += 1;
                    let deadline = self.programs[program.0].clock.after(self.now, span);
                    thread.state = State::Waiting(Awaited::Delay(Next::Resume), Some(deadline));
                } else {
                    thread.state = State::Ready(Next::Resume);
                    self.round.unfinished = Some(id);
                }
            }
            Finding::Asleep => {
                let Some(mut registers) = thread.tracee.registers() else { return };
                if registers.rax as i64 == -i64::from(libc::EINTR) {
                    registers.rax = super::calls::RESTART_WITHOUT_HANDLER as u64;
                    thread.tracee.set_registers(registers);
                }
                let sleeps = is_restart(registers.rax as i64);
                let number = registers.orig_rax as i64;
                if sleeps && !WITHOUT_TIMEOUT.contains(&number) {
                    return self.give_up_at_sleep(id, number);
                }
                if sleeps {
                    thread.state = State::Asleep;
                    thread.tracee.resume(true, 0);
                } else {
                    self.proceed(id, 0);
                }
                self.note(&format!("A thread has slept in the kernel, in system call {number}."));
            }
            Finding::Hung => {
                let cause = format!("has hung in the kernel for {LONGEST_HANG:?}");
                self.programs[program.0].failure = Some(Error::Stuck { program, cause });
            }
        }
    }

    /// The kernel measures the time-out of a call on the real clock, unless the supervisor knows that call.
    pub(super) fn give_up_at_sleep(&mut self, id: ThreadId, number: i64) {
        self.give_up(id, format!("waits in system call {number}, which follows the real clock"));
    }

    pub(super) fn give_up(&mut self, id: ThreadId, cause: String) {
        let program = self.threads[id].program;
        self.threads[id].state = State::Parked;
        self.programs[program.0].failure = Some(Error::Stuck { program, cause });
    }

    /// Handles a stop of a thread that was left to sleep in the kernel.
    pub(super) fn on_sleeper(&mut self, id: ThreadId, stop: Stop) {
        let thread = &mut self.threads[id];
        let tracee = thread.tracee;
        let at_entry = || tracee.registers().is_some_and(|it| it.rax as i32 == -libc::ENOSYS);
        match stop {
            Stop::Signal(libc::SIGSTOP) => tracee.resume(true, 0),
            Stop::Signal(signal) => thread.state = State::Ready(Next::Deliver(signal)),
            Stop::Exit if !at_entry() => {
                thread.state = State::Ready(Next::Resume);
                self.notify(None);
            }
            _ => tracee.resume(true, 0),
        }
    }

    /// Waits until each thread that was left in the kernel sleeps or has stopped. Returns whether
    /// one has stopped.
    pub(super) fn settle_sleepers(&mut self) -> io::Result<bool> {
        let asleep = self.threads.iter().filter(|(_, it)| matches!(it.state, State::Asleep));
        let sleepers: Vec<Tracee> = asleep.map(|(_, thread)| thread.tracee).collect();
        for tracee in sleepers {
            loop {
                match tracee.activity() {
                    Some(('S', _)) => break,
                    Some(('R' | 'D', _)) if self.watchdog.overdue() => return Ok(true),
                    Some(('R' | 'D', _)) => std::thread::yield_now(),
                    _ => {
                        self.follow(None)?;
                        self.reap()?;
                        return Ok(true);
                    }
                }
            }
        }
        Ok(false)
    }
}
