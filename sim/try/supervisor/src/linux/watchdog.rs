//! A thread that stops the running tracee if it computes or sleeps for long.
//!
//! The supervisor waits for the next stop without a time-out. A signal could end that wait, but
//! signal handlers belong to the whole process. So the watchdog makes the tracee stop.

#![allow(clippy::disallowed_methods, reason = "the watchdog measures real time")]

use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use nix::sys::signal::Signal;

use super::table::Pid;
use super::tracee::Tracee;

const TICK: Duration = Duration::from_millis(20);
/// The caller looks for Ctrl-C between two calls of `run`.
const LONGEST_RUN: Duration = Duration::from_secs(3);
/// A run that is overdue lets a thread compute for this time.
pub const SHORTEST_QUOTA: Duration = Duration::from_millis(100);
/// Only SIGKILL ends some waits of the kernel, such as the wait for a dead file server.
pub const LONGEST_HANG: Duration = Duration::from_secs(10);

#[derive(Clone, Copy)]
pub enum Finding {
    Computed(Duration),
    Asleep,
    /// The watchdog has killed the process.
    Hung,
}

#[derive(Clone, Copy)]
struct Watched {
    tracee: Tracee,
    process: Pid,
    /// The CPU time that the thread may use.
    quota: Duration,
}

#[derive(Default)]
struct Shared {
    watched: Option<Watched>,
    waits: u64,
    finding: Option<Finding>,
    run_began: Option<Instant>,
    overdue: bool,
    ended: bool,
}

pub struct Watchdog {
    shared: Arc<Mutex<Shared>>,
    thread: Option<JoinHandle<()>>,
}

impl Watchdog {
    pub fn start() -> io::Result<Self> {
        let shared = Arc::<Mutex<Shared>>::default();
        let theirs = Arc::clone(&shared);
        let thread =
            thread::Builder::new().name("watchdog".into()).spawn(move || patrol(&theirs))?;
        Ok(Self { shared, thread: Some(thread) })
    }

    pub fn begin_run(&self) {
        let mut shared = lock(&self.shared);
        (shared.run_began, shared.overdue) = (Some(Instant::now()), false);
    }

    /// The real time since `begin_run`.
    pub fn run_time(&self) -> Duration {
        lock(&self.shared).run_began.map_or(Duration::ZERO, |began| began.elapsed())
    }

    /// Says whether `run` must return now.
    pub fn overdue(&self) -> bool {
        lock(&self.shared).overdue
    }

    /// The supervisor is about to wait for this thread.
    pub fn watch(&self, tracee: Tracee, process: Pid, quota: Duration) {
        let mut shared = lock(&self.shared);
        shared.watched = Some(Watched { tracee, process, quota });
        shared.waits += 1;
    }

    /// The wait has ended. Returns the reason if the watchdog has ended it.
    pub fn release(&self) -> Option<Finding> {
        let mut shared = lock(&self.shared);
        shared.watched = None;
        shared.finding.take()
    }
}

impl Drop for Watchdog {
    fn drop(&mut self) {
        lock(&self.shared).ended = true;
        if let Some(thread) = self.thread.take() {
            thread.thread().unpark();
            let _ = thread.join();
        }
    }
}

fn lock(shared: &Mutex<Shared>) -> MutexGuard<'_, Shared> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}

/// One wait of the supervisor that has lasted for more than a tick.
struct Stall {
    first_cpu: Duration,
    slept: bool,
    last_progress: Instant,
}

fn patrol(shared: &Mutex<Shared>) {
    let mut waits = 0;
    let mut stall = None;
    loop {
        thread::park_timeout(TICK);
        // While the watchdog holds the lock, the supervisor cannot resume the thread.
        let mut shared = lock(shared);
        if shared.ended {
            return;
        }
        shared.overdue = shared.run_began.is_some_and(|began| began.elapsed() > LONGEST_RUN);
        if std::mem::replace(&mut waits, shared.waits) != shared.waits {
            stall = None;
        } else if let Some(watched) = shared.watched
            && let Some(finding) = examine(watched, &mut stall, shared.overdue)
        {
            match finding {
                Finding::Hung => watched.tracee.signal(Signal::SIGKILL),
                _ => watched.tracee.send_stop(watched.process),
            }
            shared.finding = Some(finding);
        }
    }
}

fn examine(watched: Watched, stall: &mut Option<Stall>, overdue: bool) -> Option<Finding> {
    let (state, cpu) = watched.tracee.activity()?;
    let stall =
        stall.get_or_insert(Stall { first_cpu: cpu, slept: false, last_progress: Instant::now() });
    let slept_before = std::mem::replace(&mut stall.slept, state == 'S');
    if state != 'D' {
        stall.last_progress = Instant::now();
    }
    let computed = cpu.saturating_sub(stall.first_cpu);
    let quota = if overdue { SHORTEST_QUOTA.min(watched.quota) } else { watched.quota };
    match state {
        'S' if slept_before => Some(Finding::Asleep),
        'R' if computed >= quota => Some(Finding::Computed(computed)),
        'D' if stall.last_progress.elapsed() > LONGEST_HANG => Some(Finding::Hung),
        _ => None,
    }
}
