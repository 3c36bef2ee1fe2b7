//! The supervisor's state and its public methods.
//!
//! `scheduler` picks a thread, and `stops` follows it until it waits. `calls` decides the effect of
//! each system call. `family` handles new and ended threads.

mod calls;
mod clock;
mod cores;
mod descriptors;
mod family;
mod filter;
mod guard;
mod ids;
mod outside;
mod readiness;
mod sanitizers;
mod scheduler;
mod spinning;
mod start;
mod stops;
mod table;
mod terminate;
#[cfg(test)]
mod tests;
mod tracee;
mod vdso;
mod watchdog;
mod work;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::marker::PhantomData;
use std::os::fd::BorrowedFd;
use std::process::{Command, ExitStatus};
use std::time::{Duration, SystemTime};

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::SeedableRng;

use self::calls::{Folders, Network, Output, Watch, Writes};
use self::clock::{Clock, Nanos, nanos};
use self::cores::Pinned;
pub use self::guard::Guard;
use self::ids::Ids;
use self::scheduler::Round;
use self::spinning::Patience;
use self::start::Role;
pub use self::start::probe;
use self::table::{Pid, Process, Program, Threads};
use self::vdso::{Offer, Page};
use self::watchdog::Watchdog;
use crate::{Error, ProgramId, TcpTimers};

/// The kernel gives files the time of its last tick.
const FILE_CLOCK_LAG: Duration = Duration::from_millis(20);

/// Runs programs in one virtual time.
///
/// A thread may have one supervisor at a time, and a process may have many such threads. Dropping
/// the supervisor kills and reaps all its programs.
pub struct Supervisor {
    seed: u64,
    wall_clock: Nanos,
    now: Nanos,
    /// Older files are not those of a program.
    began: SystemTime,
    /// Draws the next thread.
    order: ChaCha8Rng,
    programs: Vec<Program>,
    processes: BTreeMap<Pid, Process>,
    threads: Threads,
    /// New threads whose first stop has arrived before the event of their parent.
    newborn: BTreeSet<Pid>,
    ids: Ids,
    network: Network,
    folders: Folders,
    watch: Option<Watch>,
    writes: Option<Writes>,
    follows_file_uses: bool,
    round: Round,
    page: Option<Page>,
    offer: Option<Offer>,
    /// A program may have released a file lock or another lock of the kernel.
    unlocked: bool,
    /// Counts futex waits, so that a wake finds the oldest.
    futex_waits: u64,
    /// Counts the lines of all programs.
    lines: u64,
    unrepeatable: BTreeSet<String>,
    patience: Patience,
    watchdog: Watchdog,
    _pinned: Pinned,
    /// The kernel accepts ptrace calls only from the thread that has attached.
    _not_send: PhantomData<*const ()>,
}

impl Supervisor {
    /// `wall_clock` is the time since 1970 at virtual time zero.
    ///
    /// The calling thread and all programs stay on one core until the supervisor is dropped. `core`
    /// is an index into the cores that the thread may use, modulo their number. `None` takes the
    /// core on which the thread runs now. Programs always see one core.
    #[allow(clippy::disallowed_methods, reason = "files have real times")]
    pub fn new(seed: u64, wall_clock: Duration, core: Option<usize>) -> Result<Self, Error> {
        calls::note_first_start();
        // The watchdog starts first, so that it may use any core.
        let watchdog = Watchdog::start()?;
        Ok(Self {
            seed,
            wall_clock: nanos(wall_clock),
            now: 0,
            began: SystemTime::now() - FILE_CLOCK_LAG,
            order: ChaCha8Rng::seed_from_u64(seed),
            programs: Vec::new(),
            processes: BTreeMap::new(),
            threads: Threads::default(),
            newborn: BTreeSet::new(),
            ids: Ids::new(),
            network: Network::default(),
            folders: Folders::default(),
            watch: None,
            writes: None,
            follows_file_uses: false,
            round: Round::default(),
            page: Page::new(),
            offer: None,
            unlocked: false,
            futex_waits: 0,
            lines: 0,
            unrepeatable: BTreeSet::new(),
            patience: Patience::default(),
            watchdog,
            _pinned: Pinned::to(core)?,
            _not_send: PhantomData,
        })
    }

    /// Starts a program in a session of its own. It runs no instruction before [`run`](Self::run).
    ///
    /// `command` gives the program, its arguments, its folder and changes to the environment. The
    /// program reads from `/dev/null` and prints to `output`. It has no other descriptor of this
    /// process. `ports` maps ports of 127.0.0.1, as the program sees them, to the real ports of the
    /// caller's listeners. The caller must set `TCP_NODELAY` on its side of these connections.
    ///
    /// A program that does not exist gives [`io::ErrorKind::NotFound`].
    pub fn start(
        &mut self,
        command: &Command,
        output: BorrowedFd<'_>,
        ports: &[(u16, u16)],
    ) -> io::Result<ProgramId> {
        self.start_as(Role::Client { follows_pages: self.follows_pages() }, command, output, ports)
    }

    /// Starts a server whose data the caller throws away, as the user and the group with this id.
    ///
    /// It has only the variables of `command`. It waits for no real disk, and leaves no shared memory of System V. A
    /// connection from outside the run is an [`Error::Outside`].
    pub fn start_server(
        &mut self,
        command: &Command,
        output: BorrowedFd<'_>,
        user: Option<u32>,
    ) -> io::Result<ProgramId> {
        if let (Some(page), Some(user)) = (&self.page, user) {
            page.share_with(user);
        }
        self.start_as(Role::Server { user }, command, output, &[])
    }

    fn start_as(
        &mut self,
        role: Role,
        command: &Command,
        output: BorrowedFd<'_>,
        ports: &[(u16, u16)],
    ) -> io::Result<ProgramId> {
        let id = ProgramId(self.programs.len());
        let printed = Output::new(output)?;
        let is_server = matches!(role, Role::Server { .. });
        let tracee = start::launch(role, command, output)?;
        let mut random = ChaCha8Rng::seed_from_u64(self.seed);
        // Stream 0 draws the order of threads.
        random.set_stream(id.0 as u64 + 1);
        self.programs.push(Program {
            first: tracee.0,
            status: None,
            terminating: Vec::new(),
            paused: false,
            stale: false,
            effort: 0,
            host: None,
            work: work::Work::default(),
            computed: Duration::ZERO,
            clock: Clock::new(self.wall_clock),
            random,
            ports: ports.to_vec(),
            connections: 0,
            listens: false,
            is_server,
            file_uses: self.new_file_uses().filter(|_| !is_server),
            stalled_until: 0,
            synced_answers: Vec::new(),
            first_answers: Vec::new(),
            http_lines: Vec::new(),
            keeps_request: None,
            requests: Vec::new(),
            rewrite_login: None,
            tcp_timers: BTreeMap::new(),
            output: printed,
            failure: None,
        });
        self.adopt(id, tracee);
        Ok(id)
    }

    /// The virtual time.
    pub fn now(&self) -> Duration {
        Duration::from_nanos(self.now.unsigned_abs())
    }

    /// Runs threads and jumps to their deadlines, up to the virtual time `until`.
    ///
    /// It returns earlier if a program has ended or has done something that the caller can see: on
    /// a routed port, on a Unix socket that it listens on, or on its output. It also returns after
    /// a fixed number of system calls, and after a few real seconds. With `until` equal to
    /// [`now`](Self::now), it runs the threads that are ready. Threads whose deadline is `until`
    /// run too. Further calls with an earlier `until` do not change the history.
    pub fn run(&mut self, until: Duration) -> Result<(), Error> {
        self.schedule(nanos(until))
    }

    /// Whether real time has ended the last [`run`](Self::run). A run repeats only if the caller then does nothing but
    /// call it again.
    pub fn is_overdue(&self) -> bool {
        self.round.overdue
    }

    /// Lets the threads that wait for I/O try once more: those of one program, or of all.
    ///
    /// The caller does this after it has written, read, connected or closed something.
    pub fn notify(&mut self, program: Option<ProgramId>) {
        match program {
            Some(program) => self.programs[program.0].stale = true,
            None => self.programs.iter_mut().for_each(|program| program.stale = true),
        }
    }

    /// Stops all threads of a program. Its clocks go on, as under SIGSTOP.
    pub fn pause(&mut self, program: ProgramId) {
        self.programs[program.0].paused = true;
    }

    /// Ends a pause.
    pub fn resume(&mut self, program: ProgramId) {
        self.programs[program.0].paused = false;
        self.round.disturbed = true;
    }

    /// Lets each `fsync` of a server wait until this time has passed. Its other calls take a moment meanwhile, so that
    /// its threads work side by side as on several cores.
    pub fn stall(&mut self, program: ProgramId, length: Duration) {
        self.programs[program.0].stalled_until = self.now.saturating_add(nanos(length));
    }

    /// Returns the caller's ports that a server has answered since the last call, if the thread has called `fsync`
    /// between the request and the answer.
    pub fn take_synced_answers(&mut self, program: ProgramId) -> Vec<u16> {
        std::mem::take(&mut self.programs[program.0].synced_answers)
    }

    /// Returns the beginnings of the first few writes of a server on each connection, since the last call.
    pub fn take_first_answers(&mut self, program: ProgramId) -> Vec<Vec<u8>> {
        std::mem::take(&mut self.programs[program.0].first_answers)
    }

    /// Returns the first line of each HTTP request that a program with a host has read, and of each answer that it has
    /// written, since the last call. Each has a number for its socket.
    pub fn take_http_lines(&mut self, program: ProgramId) -> Vec<(u64, Vec<u8>)> {
        std::mem::take(&mut self.programs[program.0].http_lines)
    }

    /// Keeps the reads of a server from other programs if `is_kept` says so.
    pub fn keep_requests(&mut self, program: ProgramId, is_kept: fn(&[u8]) -> bool) {
        self.programs[program.0].keeps_request = Some(is_kept);
    }

    /// Returns the reads that were kept since the last call.
    pub fn take_requests(&mut self, program: ProgramId) -> Vec<Vec<u8>> {
        std::mem::take(&mut self.programs[program.0].requests)
    }

    /// Lets `rewrite` change the bytes of a server's first write and first two reads on each connection.
    pub fn rewrite_logins(&mut self, program: ProgramId, rewrite: fn(&mut [u8])) {
        self.programs[program.0].rewrite_login = Some(rewrite);
    }

    /// Returns the timers that a program has changed on its connections with the caller since the last call. The
    /// kernel's own timers follow the real clock.
    pub fn take_tcp_timers(&mut self, program: ProgramId) -> Vec<TcpTimers> {
        std::mem::take(&mut self.programs[program.0].tcp_timers).into_values().collect()
    }

    /// Sends SIGKILL to all processes of a program, and reaps them.
    pub fn kill(&mut self, program: ProgramId) {
        self.kill_processes(program);
        // This fails only if the processes are gone already.
        let _ = self.reap();
    }

    /// Says how the first process has ended. The supervisor kills its descendants at that moment.
    pub fn status(&self, program: ProgramId) -> Option<ExitStatus> {
        self.programs[program.0].status
    }

    /// The real CPU time that the program's processes have used outside the kernel, in steps of
    /// 10 ms. It includes the processes that have ended, and it never shrinks.
    pub fn computed(&self, program: ProgramId) -> Duration {
        let alive = self.processes.iter().filter(|(_, process)| process.program == program);
        let alive = alive.map(|(&pid, process)| process.measure(pid));
        alive.fold(self.programs[program.0].computed, Duration::saturating_add)
    }

    /// Returns a number for each line that a program has printed to its terminal since the last call. The numbers
    /// give the order among the lines of all programs.
    pub fn take_line_numbers(&mut self, program: ProgramId) -> Vec<u64> {
        std::mem::take(&mut self.programs[program.0].output.line_numbers)
    }

    /// Steps the wall clock of a program. Absolute waits on that clock follow the step. Monotonic
    /// clocks do not move.
    pub fn step_clock(&mut self, program: ProgramId, nanoseconds: i64) {
        self.programs[program.0].clock.step(nanoseconds);
        self.round.disturbed = true;
    }

    /// Lets all clocks of a program run `ppm` parts per million faster than virtual time, also for
    /// waits in progress. A negative value is slower. The lowest value is -999,999.
    pub fn set_clock_rate(&mut self, program: ProgramId, ppm: i64) {
        self.programs[program.0].clock.set_rate(self.now, ppm);
    }

    /// Has one sentence for each reason why the same seed may give another run. It is usually empty.
    pub fn unrepeatable(&self) -> Vec<String> {
        self.unrepeatable.iter().cloned().collect()
    }
}

impl Drop for Supervisor {
    fn drop(&mut self) {
        for program in 0..self.programs.len() {
            self.kill(ProgramId(program));
        }
        for &pid in &self.newborn {
            tracee::Tracee(pid).kill_and_reap();
        }
    }
}
