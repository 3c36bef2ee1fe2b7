//! A call, and the ways in which the supervisor can treat it.

use crate::ProgramId;
use crate::linux::Supervisor;
use crate::linux::clock::{Deadline, Nanos};
use crate::linux::table::{Awaited, Pid, Thread, ThreadId};
use crate::linux::tracee::{Registers, Tracee};

/// The kernel's `ERESTARTSYS`: repeat the call, unless a handler without `SA_RESTART` runs.
pub const RESTART_IF_ASKED: i64 = -512;
/// The kernel's `ERESTARTNOINTR`.
pub const RESTART_ALWAYS: i64 = -513;
/// The kernel's `ERESTARTNOHAND`: repeat the call, unless a handler runs.
pub const RESTART_WITHOUT_HANDLER: i64 = -514;
/// The kernel's `ERESTART_RESTARTBLOCK`.
const RESTART_FROM_BLOCK: i64 = -516;

/// A function may keep data in so many bytes below its stack pointer (System V ABI).
const RED_ZONE: u64 = 128;

pub fn is_restart(result: i64) -> bool {
    (RESTART_FROM_BLOCK..=RESTART_IF_ASKED).contains(&result)
}

/// Returns the restart code of a call that would have slept.
pub fn would_sleep(result: i64) -> Option<i64> {
    match result {
        RESTART_IF_ASKED | RESTART_ALWAYS => Some(result),
        _ if is_restart(result) || result == error(libc::EINTR) => Some(RESTART_WITHOUT_HANDLER),
        _ => None,
    }
}

pub fn error(errno: i32) -> i64 {
    -i64::from(errno)
}

/// A system call as the program has made it.
#[derive(Clone, Copy)]
pub struct Call {
    pub thread: ThreadId,
    pub tracee: Tracee,
    pub process: Pid,
    pub program: ProgramId,
    pub number: i64,
    pub arguments: [u64; 6],
    pub registers: Registers,
    /// The call has had to wait before.
    pub repeat: Option<Repeat>,
}

impl Call {
    pub fn of(id: ThreadId, thread: &mut Thread) -> Option<Self> {
        let it = thread.tracee.registers()?;
        Some(Self {
            thread: id,
            tracee: thread.tracee,
            process: thread.process,
            program: thread.program,
            number: it.orig_rax as i64,
            arguments: [it.rdi, it.rsi, it.rdx, it.r10, it.r8, it.r9],
            registers: it,
            repeat: thread.repeat.take(),
        })
    }

    /// The bytes that earlier attempts have transferred.
    pub fn done(&self) -> u64 {
        self.repeat.map_or(0, |repeat| repeat.done)
    }
}

/// The facts that a call keeps from one attempt to the next.
#[derive(Clone, Copy)]
pub struct Repeat {
    pub restart: i64,
    pub deadline: Option<Deadline>,
    pub done: u64,
    /// The address and the unit for the time left, which a signal makes the call report.
    pub left: Option<(u64, Nanos)>,
}

impl Repeat {
    pub fn new(restart: i64, deadline: Option<Deadline>) -> Self {
        Self { restart, deadline, done: 0, left: None }
    }
}

/// The decision at the entry of a call.
pub enum Step {
    /// The kernel runs the call, and the thread goes on.
    Pass,
    /// The kernel skips the call.
    Answer(i64),
    Wait(Awaited, Option<Deadline>),
    /// The kernel runs a call, and the function decides at its exit.
    Run(Run, Then),
    /// The handler has set the thread's state itself.
    Done,
}

impl Step {
    pub fn fail(errno: i32) -> Self {
        Self::Answer(error(errno))
    }

    /// The kernel delivers signals only between calls. `pause` gets the thread there.
    pub fn take_signals(call: &Call, repeat: Repeat) -> Self {
        let pause = Run { number: libc::SYS_pause, ..Run::of(call) };
        pause.keeping_awake(true).then(move |_, _, _| Outcome::Again(Some(repeat)))
    }
}

/// The decision at the exit of a call.
pub enum Outcome {
    Return(i64),
    /// Return, but let the scheduler pick a thread first.
    Yield(i64),
    /// Repeat the program's call at once. The call that has ended must have been kept awake.
    Again(Option<Repeat>),
    /// Repeat the program's call later. The call that has ended must have been kept awake.
    Wait(Awaited, Repeat),
}

pub type Then = Box<dyn FnOnce(&mut Supervisor, &Call, i64) -> Outcome>;

/// The call that the kernel runs in place of the program's.
#[derive(PartialEq, Eq)]
pub struct Run {
    pub number: i64,
    pub arguments: [u64; 6],
    /// The call may not sleep.
    pub awake: bool,
    /// The argument with this index points to these bytes.
    pub data: Option<(usize, Vec<u8>)>,
}

impl Run {
    pub fn of(call: &Call) -> Self {
        Self::new(call.number, call.arguments)
    }

    pub fn new(number: i64, arguments: [u64; 6]) -> Self {
        Self { number, arguments, awake: false, data: None }
    }

    pub fn with(mut self, index: usize, value: u64) -> Self {
        self.arguments[index] = value;
        self
    }

    pub fn with_data(self, index: usize, bytes: Vec<u8>) -> Self {
        Self { data: Some((index, bytes)), ..self }
    }

    pub fn keeping_awake(self, awake: bool) -> Self {
        Self { awake, ..self }
    }

    pub fn then(self, then: impl FnOnce(&mut Supervisor, &Call, i64) -> Outcome + 'static) -> Step {
        Step::Run(self, Box::new(then))
    }

    /// The program gets the result as it is.
    pub fn alone(self) -> Step {
        self.then(|_, _, result| Outcome::Return(result))
    }

    /// The program's own call follows.
    pub fn before_the_call(self) -> Step {
        self.keeping_awake(true).then(|_, call, _| Outcome::Again(call.repeat))
    }
}

/// A call that the kernel is running.
pub struct Exit {
    pub call: Call,
    pub run: Run,
    then: Then,
    /// The place of the call's data, and the bytes that were there. Go's stacks are so small that
    /// the memory below one may belong to another.
    borrowed: Option<(u64, Vec<u8>)>,
}

impl Exit {
    /// Turns the call at whose entry the thread is held into `run`.
    pub fn prepare(call: &Call, mut run: Run, then: Then) -> Self {
        let borrowed = run.data.as_ref().and_then(|(index, bytes)| {
            let stack = call.registers.rsp;
            let below = stack.wrapping_sub(RED_ZONE + bytes.len() as u64) & !15;
            // The kernel grows a stack only for the thread's own accesses.
            [below, stack].into_iter().find_map(|address| {
                let before = call.tracee.read_some(address, bytes.len());
                call.tracee.write(address, bytes)?;
                run.arguments[*index] = address;
                Some((address, before))
            })
        });
        if (run.number, run.arguments) != (call.number, call.arguments) {
            let [rdi, rsi, rdx, r10, r8, r9] = run.arguments;
            let orig_rax = run.number as u64;
            let registers = Registers { orig_rax, rdi, rsi, rdx, r10, r8, r9, ..call.registers };
            call.tracee.set_registers(registers);
        }
        if run.awake {
            call.tracee.forbid_sleep();
        }
        Self { call: *call, run, then, borrowed }
    }

    pub fn finish(self, supervisor: &mut Supervisor, result: i64) -> Outcome {
        if let Some((address, bytes)) = &self.borrowed {
            self.call.tracee.write(*address, bytes);
        }
        (self.then)(supervisor, &self.call, result)
    }
}
