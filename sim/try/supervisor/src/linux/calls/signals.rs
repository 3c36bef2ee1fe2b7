//! Signals. A held thread does not notice one, so the supervisor lets it leave its call.

use nix::unistd::getpgid;

use super::time::NANOSECOND;
use super::{
    Call, Outcome, RESTART_ALWAYS, RESTART_IF_ASKED, RESTART_WITHOUT_HANDLER, Repeat, Run, Step,
    would_sleep,
};
use crate::linux::Supervisor;
use crate::linux::table::{Awaited, Next, Pid, State, Thread, ThreadId};
use crate::linux::tracee::{SIGNAL_CODE, SIGNAL_SENDER, Tracee};

impl Thread {
    /// Lets the kernel deliver any signal that is pending. Without one, the thread waits again.
    pub fn interrupt_wait(&mut self) {
        let next = match self.state {
            State::Waiting(Awaited::Time { left }, deadline) => Next::TakeSignals(Repeat {
                left: Some((left, NANOSECOND)),
                ..Repeat::new(RESTART_WITHOUT_HANDLER, deadline)
            }),
            State::Waiting(Awaited::Futex(_), deadline) => {
                let restart = deadline.map_or(RESTART_IF_ASKED, |_| RESTART_WITHOUT_HANDLER);
                Next::TakeSignals(Repeat::new(restart, deadline))
            }
            State::Waiting(Awaited::Io | Awaited::Lock | Awaited::Signal, _) => Next::Resume,
            _ => {
                self.signalled = true;
                return;
            }
        };
        (self.state, self.signalled) = (State::Ready(next), false);
    }
}

impl Supervisor {
    /// A signal may be pending for a process, or for one of its threads.
    pub(in crate::linux) fn announce_signal(&mut self, process: Pid, only: Option<Pid>) {
        for thread in self.threads.iter_mut() {
            if thread.process == process && only.is_none_or(|tid| tid == thread.tracee.0) {
                thread.interrupt_wait();
                thread.urgent |= only.is_none() && thread.tracee.0 == process;
            }
        }
    }

    pub(super) fn send_signal(&mut self, call: &Call) -> Step {
        let (ids, signal_index): (&[usize], _) = match call.number {
            libc::SYS_tgkill | libc::SYS_rt_tgsigqueueinfo => (&[0, 1], 2),
            libc::SYS_pidfd_send_signal => (&[], 1),
            _ => (&[0], 1),
        };
        let mut run = self.with_real_ids(call, ids);
        let signal = call.arguments[signal_index] as i32;
        let target = match ids.last() {
            Some(&index) => run.arguments[index] as Pid,
            None => {
                let info = format!("fdinfo/{}", call.arguments[0] as i32);
                call.tracee.proc_number(&info, "Pid:", 10).map_or(Pid::MAX, |pid| pid as Pid)
            }
        };
        let thread = (ids.len() == 2 || call.number == libc::SYS_tkill).then_some(target);
        let receivers = self.receivers(call, target);
        // Another process may now have the real id behind the made-up id of an ended one.
        let ended = receivers.is_empty()
            && ids.last().is_some_and(|&it| call.arguments[it] as Pid != target);
        if ended || signal == libc::SIGSTOP && !receivers.is_empty() {
            run = run.with(signal_index, 0);
        }
        // The signal may end the process. Go sends SIGURG very often, and it ends none.
        for pid in receivers.iter().filter(|_| signal != libc::SIGURG) {
            if let Some(process) = self.processes.get(pid) {
                process.measure(*pid);
            }
        }
        run.then(move |it, _, result| {
            if result != 0 || signal == 0 {
                return Outcome::Return(result);
            }
            for pid in receivers {
                match (signal, it.processes.get_mut(&pid)) {
                    (libc::SIGKILL, Some(process)) => process.dying = true,
                    (libc::SIGSTOP | libc::SIGCONT, _) => {
                        let threads = it.threads.iter_mut().filter(|thread| thread.process == pid);
                        threads.for_each(|thread| thread.stopped = signal == libc::SIGSTOP);
                    }
                    _ => {}
                }
                it.announce_signal(pid, thread);
            }
            Outcome::Yield(0)
        })
    }

    /// The supervised processes that a signal to this real id reaches.
    fn receivers(&self, call: &Call, target: Pid) -> Vec<Pid> {
        let group_of = |pid| getpgid(Some(Tracee(pid).pid())).ok().map(|group| group.as_raw());
        let all = self.processes.keys().copied();
        match target {
            1.. => {
                self.threads.find(target).map(|id| self.threads[id].process).into_iter().collect()
            }
            -1 => all.filter(|&pid| pid != call.process).collect(),
            0 => all.filter(|&pid| group_of(pid) == group_of(call.process)).collect(),
            _ => all.filter(|&pid| group_of(pid) == target.checked_neg()).collect(),
        }
    }

    pub(super) fn await_signal(&mut self, call: &Call) -> Option<Step> {
        let mut run = Run::of(call).keeping_awake(true);
        let mut timeout = None;
        if call.number == libc::SYS_rt_sigtimedwait && call.arguments[2] != 0 {
            timeout = Some(call.tracee.read_time(call.arguments[2], NANOSECOND)?);
            run = run.with(2, 0);
        }
        let deadline = self.deadline(call, timeout);
        Some(run.then(move |it, call, result| {
            let Some(restart) = would_sleep(result) else {
                if result > 0 {
                    it.show_sender(call, call.arguments[1]);
                }
                return Outcome::Return(result);
            };
            let repeat = Repeat::new(restart, deadline);
            // The call's own mask may let a signal through that has been pending for long.
            if call.number == libc::SYS_rt_sigsuspend && call.repeat.is_none() {
                return Outcome::Again(Some(repeat));
            }
            it.wait_or_fail(call, Awaited::Signal, repeat, libc::EAGAIN)
        }))
    }

    /// The kernel is about to deliver a signal to the running thread.
    pub(in crate::linux) fn on_signal(&mut self, id: ThreadId, signal: i32) {
        let (tracee, program) = (self.threads[id].tracee, self.threads[id].program);
        let Some(mut info) = tracee.signal_info() else { return self.proceed(id, signal) };
        let code = info[SIGNAL_CODE];
        if (signal, code) == (libc::SIGSEGV, libc::SI_KERNEL)
            && self.read_cycles(tracee, program.0).is_some()
        {
            return self.after_instruction(id);
        }
        // glibc ignores its own signals unless their sender is the result of `getpid`.
        if (code <= 0 && code != libc::SI_TIMER || signal == libc::SIGCHLD)
            && let Some(made_up) = self.ids.made_up(info[SIGNAL_SENDER])
        {
            info[SIGNAL_SENDER] = made_up;
            tracee.set_signal_info(&info);
        }
        let caught =
            || tracee.proc_number("status", "SigCgt:", 16).unwrap_or(0) >> (signal - 1) & 1;
        if let Some(repeat) = self.threads[id].repeat.take_if(|_| caught() == 1) {
            self.abandon(id, repeat, signal);
        }
        self.proceed(id, signal);
    }

    /// A signal handler is about to interrupt a call that has been waiting.
    fn abandon(&self, id: ThreadId, repeat: Repeat, signal: i32) {
        let thread = &self.threads[id];
        if let (Some((address, unit)), Some(deadline)) = (repeat.left, repeat.deadline) {
            let left = self.programs[thread.program.0].clock.left(self.now, deadline);
            thread.tracee.write_time(address, left, unit);
        }
        let Some(mut registers) = thread.tracee.registers() else { return };
        if repeat.done > 0 {
            registers.rax = repeat.done;
        } else if signal == libc::SIGCHLD
            && matches!(registers.orig_rax as i64, libc::SYS_wait4 | libc::SYS_waitid)
        {
            // The kernel looks for an ended child before it looks for a signal.
            registers.rax = RESTART_ALWAYS as u64;
        }
        thread.tracee.set_registers(registers);
    }
}
