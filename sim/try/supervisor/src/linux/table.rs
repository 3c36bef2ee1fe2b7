//! The records of programs, processes and threads.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::ops::{Index, IndexMut};
use std::process::ExitStatus;
use std::time::Duration;

use rand_chacha::ChaCha8Rng;

use super::calls::{Call, Exit, FileUses, FutexWait, Output, PosixTimer, Repeat, Timer, TimerFd};
use super::clock::{Clock, Deadline, Nanos};
use super::descriptors::Descriptor;
use super::readiness::Interest;
use super::tracee::Tracee;
use crate::{Error, ProgramId, TcpTimers};

/// The id of a process or a thread.
pub type Pid = libc::pid_t;

pub struct Program {
    pub first: Pid,
    pub status: Option<ExitStatus>,
    /// The commands of its script that have got SIGTERM, and still run.
    pub terminating: Vec<Pid>,
    pub paused: bool,
    /// Its threads that wait for I/O must try once more.
    pub stale: bool,
    /// Grows with each call and shrinks with idle time. See `spinning`.
    pub effort: i64,
    pub host: Option<u16>,
    pub work: super::work::Work,
    /// The real CPU time of its processes that have ended.
    pub computed: Duration,
    pub clock: Clock,
    pub random: ChaCha8Rng,
    /// Pairs of the port that the program sees and the real one.
    pub ports: Vec<(u16, u16)>,
    /// Counts its connections to these ports.
    pub connections: u16,
    /// It has bound a Unix socket, to which the caller may connect.
    pub listens: bool,
    pub is_server: bool,
    /// See [`Supervisor::follow_file_uses`](super::Supervisor::follow_file_uses).
    pub file_uses: Option<FileUses>,
    /// See [`Supervisor::stall`](super::Supervisor::stall).
    pub stalled_until: Nanos,
    /// See [`Supervisor::take_synced_answers`](super::Supervisor::take_synced_answers).
    pub synced_answers: Vec<u16>,
    pub first_answers: Vec<Vec<u8>>,
    pub http_lines: Vec<(u64, Vec<u8>)>,
    pub keeps_request: Option<fn(&[u8]) -> bool>,
    pub requests: Vec<Vec<u8>>,
    pub rewrite_login: Option<fn(&mut [u8])>,
    /// The timers that the caller has not taken yet, by the peer's port.
    pub tcp_timers: BTreeMap<u16, TcpTimers>,
    pub output: Output,
    /// The next `run` returns this.
    pub failure: Option<Error>,
}

pub struct Process {
    pub program: ProgramId,
    pub parent: Pid,
    /// It still runs the file that the caller has started. For a script, that is the shell.
    pub is_original: bool,
    /// The kernel is ending all its threads.
    pub dying: bool,
    /// Its real CPU time at the last measurement.
    pub computed: Cell<Duration>,
    pub descriptors: BTreeMap<i32, Descriptor>,
    pub alarm: Timer,
    pub posix_timers: BTreeMap<i32, PosixTimer>,
    pub timer_fds: BTreeMap<i32, TimerFd>,
    /// The bytes of address space that `mmap` has given out.
    pub mapped: u64,
    /// It has a dynamic loader.
    pub dynamic: bool,
    pub has_sanitizer: bool,
    /// The address of its vDSO, until it has tried to attach the page for that.
    pub vdso_without_page: Option<u64>,
}

impl Process {
    pub fn new(program: ProgramId, parent: Pid) -> Self {
        Self {
            program,
            parent,
            is_original: false,
            dying: false,
            computed: Cell::default(),
            descriptors: BTreeMap::new(),
            alarm: Timer::default(),
            posix_timers: BTreeMap::new(),
            timer_fds: BTreeMap::new(),
            mapped: 0,
            dynamic: false,
            has_sanitizer: false,
            vdso_without_page: None,
        }
    }

    pub fn begin_to_die(&mut self, pid: Pid) {
        self.dying = true;
        self.measure(pid);
    }

    /// Returns its real CPU time. The record keeps the value, because the process may end without
    /// a warning.
    pub fn measure(&self, pid: Pid) -> Duration {
        self.computed.update(|before| before.max(Tracee(pid).user_time()));
        self.computed.get()
    }
}

/// Counts threads in the order of their creation. Real ids have another order in each run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ThreadId(u64);

pub struct Thread {
    pub tracee: Tracee,
    pub process: Pid,
    pub program: ProgramId,
    pub state: State,
    /// The call at whose entry the thread is held.
    pub call: Option<Call>,
    /// The work at the exit of the call that the kernel is running.
    pub exit: Option<Exit>,
    /// The thread's next call is the repetition of one that had to wait.
    pub repeat: Option<Repeat>,
    pub interest: Interest,
    /// It has called `fsync` since its last transfer with the caller.
    pub has_synced: bool,
    /// A signal may have arrived since the thread last waited.
    pub signalled: bool,
    /// It runs before all others, because Linux gives a process's signals to its main thread.
    pub urgent: bool,
    /// A program has sent SIGSTOP to its process.
    pub stopped: bool,
    /// The clock reads and the yields since its last other call.
    pub reads: u32,
    pub yields: u32,
    /// How often the watchdog has found it in a spin since its last call.
    pub spins: u32,
    /// The CPU time since its last call, as far as the watchdog has measured it.
    pub computed: Duration,
}

pub enum State {
    Ready(Next),
    Running,
    Waiting(Awaited, Option<Deadline>),
    /// It sleeps in the kernel, in a call that the supervisor does not know.
    Asleep,
    /// It never runs again.
    Parked,
}

/// The first step of a thread's next turn.
#[derive(Clone, Copy)]
pub enum Next {
    Resume,
    /// Resume with this signal.
    Deliver(i32),
    /// Handle the call at whose entry it is held.
    Enter,
    Answer(i64),
    /// Leave the call, take any signals, and repeat the call if no handler has run.
    TakeSignals(Repeat),
}

#[derive(Clone, Copy)]
pub enum Awaited {
    /// A sleep, held at its entry. A signal makes it write the time left to this address.
    Time {
        left: u64,
    },
    /// Held at the entry of the call.
    Futex(FutexWait),
    /// The thread was spinning, and must let time pass.
    Delay(Next),
    /// The child of a `vfork` must execute a program or end.
    Child(Pid),
    /// The remaining kinds are held at the exit of a call, and repeat it when they resume.
    Io,
    Lock,
    Signal,
}

#[derive(Default)]
pub struct Threads {
    /// In the order of their ids. The scheduler walks through all of them at each turn.
    all: Vec<(ThreadId, Thread)>,
    by_tid: BTreeMap<Pid, ThreadId>,
    created: u64,
}

impl Threads {
    pub fn add(&mut self, tracee: Tracee, process: Pid, program: ProgramId) -> ThreadId {
        let id = ThreadId(self.created);
        self.created += 1;
        let thread = Thread {
            tracee,
            process,
            program,
            state: State::Ready(Next::Resume),
            call: None,
            exit: None,
            repeat: None,
            interest: Interest::Unknown,
            has_synced: false,
            signalled: false,
            urgent: false,
            stopped: false,
            reads: 0,
            yields: 0,
            spins: 0,
            computed: Duration::ZERO,
        };
        self.all.push((id, thread));
        self.by_tid.insert(tracee.0, id);
        id
    }

    pub fn find(&self, tid: Pid) -> Option<ThreadId> {
        self.by_tid.get(&tid).copied()
    }

    pub fn get(&self, id: ThreadId) -> Option<&Thread> {
        Some(&self.all[self.place(id)?].1)
    }

    fn place(&self, id: ThreadId) -> Option<usize> {
        self.all.binary_search_by_key(&id, |it| it.0).ok()
    }

    pub fn remove(&mut self, tid: Pid) -> Option<Thread> {
        let id = self.by_tid.remove(&tid)?;
        Some(self.all.remove(self.place(id)?).1)
    }

    /// A thread that executes a program takes the place and the id of the main thread.
    pub fn promote(&mut self, tid: Pid, pid: Pid) {
        if let Some(id) = self.by_tid.remove(&tid) {
            self.remove(pid);
            self.by_tid.insert(pid, id);
            self[id].tracee = Tracee(pid);
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = (ThreadId, &Thread)> {
        self.all.iter().map(|(id, thread)| (*id, thread))
    }

    pub fn iter_mut(&mut self) -> impl Iterator<Item = &mut Thread> {
        self.all.iter_mut().map(|it| &mut it.1)
    }
}

const IN_TABLE: &str = "the supervisor handles only threads in its table";

impl Index<ThreadId> for Threads {
    type Output = Thread;

    fn index(&self, id: ThreadId) -> &Thread {
        self.get(id).expect(IN_TABLE)
    }
}

impl IndexMut<ThreadId> for Threads {
    fn index_mut(&mut self, id: ThreadId) -> &mut Thread {
        let place = self.place(id).expect(IN_TABLE);
        &mut self.all[place].1
    }
}
