//! Follows one thread from stop to stop, until it waits or ends.

use std::io;

use super::Supervisor;
use super::calls::{Call, Exit, Outcome, RESTART_ALWAYS, Run, Step};
use super::readiness::Interest;
use super::table::{Next, State, ThreadId};
use super::tracee::{self, Stop};
use super::watchdog::Finding;

impl Supervisor {
    pub(super) fn take_turn(&mut self, id: ThreadId) -> io::Result<()> {
        let thread = &mut self.threads[id];
        let State::Ready(next) = std::mem::replace(&mut thread.state, State::Running) else {
            return Ok(());
        };
        (thread.urgent, thread.interest) = (false, Interest::Unknown);
        match (next, thread.call.take()) {
            (Next::Enter, Some(call)) => self.enter(&call),
            (Next::Answer(result), Some(call)) => self.carry_out(&call, Step::Answer(result)),
            (Next::TakeSignals(repeat), Some(call)) => {
                self.carry_out(&call, Step::take_signals(&call, repeat));
            }
            (Next::Deliver(signal), _) => self.on_signal(id, signal),
            _ => self.proceed(id, 0),
        }
        while self.threads.get(id).is_some_and(|thread| matches!(thread.state, State::Running)) {
            self.follow(Some(id))?;
        }
        self.reap()
    }

    /// Waits for the next stop of any thread, and handles it.
    pub(super) fn follow(&mut self, running: Option<ThreadId>) -> io::Result<()> {
        if let Some(id) = running {
            let thread = &self.threads[id];
            self.watchdog.watch(thread.tracee, thread.process, self.quota(thread));
        }
        let stopped = tracee::wait_for_any();
        let finding = self.watchdog.release();
        let (tracee, stop) = stopped?;
        if let (Some(id), Some(Finding::Hung)) = (running, finding) {
            self.on_finding(id, Finding::Hung);
        }
        if stop == Stop::Event(libc::PTRACE_EVENT_EXEC)
            && let Some(former) = tracee.event_tid()
        {
            self.threads.promote(former, tracee.0);
        }
        if self.offer.is_some_and(|it| self.threads.find(tracee.0) == Some(it.thread)) {
            // A clock read is a call, so the thread has not only computed.
            if stop == Stop::Signal(libc::SIGSTOP)
                && matches!(finding, Some(Finding::Computed(_)))
                && self.is_reading()
            {
                tracee.resume(false, 0);
                return Ok(());
            }
            self.count_readings();
        }
        if let Stop::Ended(status) = stop {
            self.on_end(tracee.0, status);
            return Ok(());
        }
        let Some(id) = self.threads.find(tracee.0) else {
            self.newborn.insert(tracee.0);
            return Ok(());
        };
        match stop {
            _ if matches!(self.threads[id].state, State::Asleep) => self.on_sleeper(id, stop),
            Stop::Entry => self.on_entry(id),
            Stop::Exit => self.on_exit(id),
            Stop::Event(libc::PTRACE_EVENT_EXEC) => {
                if self.on_exec(id) {
                    self.proceed(id, 0);
                }
            }
            Stop::Event(
                event @ (libc::PTRACE_EVENT_CLONE
                | libc::PTRACE_EVENT_FORK
                | libc::PTRACE_EVENT_VFORK),
            ) => self.on_clone(id, event)?,
            // A real stop would take the thread out of the supervisor's hands.
            Stop::Signal(libc::SIGSTOP) => match finding {
                Some(finding) if running == Some(id) => self.on_finding(id, finding),
                _ => self.proceed(id, 0),
            },
            Stop::Signal(signal) => self.on_signal(id, signal),
            Stop::Event(_) | Stop::Ended(_) => self.proceed(id, 0),
        }
        Ok(())
    }

    pub(super) fn proceed(&mut self, id: ThreadId, signal: i32) {
        if matches!(self.threads[id].state, State::Running) {
            self.offer_readings(id);
        }
        let thread = &self.threads[id];
        thread.tracee.resume(thread.exit.is_some(), signal);
    }

    fn on_entry(&mut self, id: ThreadId) {
        let Some(call) = Call::of(id, &mut self.threads[id]) else { return };
        match self.hold_back(&call) {
            Some(state) => {
                let thread = &mut self.threads[id];
                (thread.state, thread.call) = (state, Some(call));
            }
            None => self.enter(&call),
        }
    }

    fn enter(&mut self, call: &Call) {
        let step = self.decide(call);
        self.carry_out(call, step);
    }

    fn carry_out(&mut self, call: &Call, step: Step) {
        match step {
            Step::Pass => self.proceed(call.thread, 0),
            Step::Answer(result) => {
                // The kernel skips a call with the number -1.
                let mut registers = call.registers;
                (registers.orig_rax, registers.rax) = (u64::MAX, result as u64);
                call.tracee.set_registers(registers);
                self.proceed(call.thread, 0);
            }
            Step::Wait(awaited, deadline) => {
                let thread = &mut self.threads[call.thread];
                (thread.state, thread.call) = (State::Waiting(awaited, deadline), Some(*call));
                if thread.signalled {
                    thread.interrupt_wait();
                }
            }
            Step::Run(run, then) => {
                self.threads[call.thread].exit = Some(Exit::prepare(call, run, then));
                call.tracee.resume(true, 0);
            }
            Step::Done => {}
        }
    }

    fn on_exit(&mut self, id: ThreadId) {
        let thread = &mut self.threads[id];
        let (Some(exit), Some(registers)) = (thread.exit.take(), thread.tracee.registers()) else {
            return self.proceed(id, 0);
        };
        let (call, result) = (exit.call, registers.rax as i64);
        let changed = exit.run != Run::of(&call).keeping_awake(exit.run.awake);
        let outcome = exit.finish(self, result);
        let thread = &mut self.threads[id];
        let shown = match outcome {
            Outcome::Return(result) => result,
            Outcome::Yield(result) => {
                thread.state = State::Ready(Next::Resume);
                result
            }
            Outcome::Again(repeat) => {
                thread.repeat = repeat;
                repeat.map_or(RESTART_ALWAYS, |repeat| repeat.restart)
            }
            Outcome::Wait(awaited, repeat) => {
                thread.repeat = Some(repeat);
                thread.interest = Interest::InCall(Box::new(call));
                thread.state = State::Waiting(awaited, repeat.deadline);
                if thread.signalled {
                    thread.interrupt_wait();
                }
                repeat.restart
            }
        };
        if changed || shown != result {
            // Programs rely on the kernel to keep the registers of the arguments.
            call.tracee
                .set_registers(libc::user_regs_struct { rax: shown as u64, ..call.registers });
        }
        if matches!(thread.state, State::Running) {
            self.proceed(id, 0);
        }
    }
}
