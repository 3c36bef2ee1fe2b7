//! `poll`, `select` and `epoll_wait` in all their forms.

use super::time::NANOSECOND;
use super::{Call, Outcome, Repeat, Run, Step, would_sleep};
use crate::linux::Supervisor;
use crate::linux::clock::{MICROSECOND, MILLISECOND, Nanos};
use crate::linux::table::Awaited;

/// The arguments of one of these calls.
struct Form {
    /// The index of the time-out.
    timeout: usize,
    /// The unit of the time-out. Only milliseconds are a plain number.
    unit: Nanos,
    /// The index of the signal mask.
    mask: Option<usize>,
    /// The call writes the time left over its time-out.
    reports_left: bool,
}

fn form(number: i64) -> Form {
    let (timeout, unit, mask, reports_left) = match number {
        libc::SYS_poll => (2, MILLISECOND, None, false),
        libc::SYS_ppoll => (2, NANOSECOND, Some(3), true),
        libc::SYS_select => (4, MICROSECOND, None, true),
        libc::SYS_pselect6 => (4, NANOSECOND, Some(5), true),
        libc::SYS_epoll_wait => (3, MILLISECOND, None, false),
        libc::SYS_epoll_pwait => (3, MILLISECOND, Some(4), false),
        _ => (3, NANOSECOND, Some(4), false),
    };
    Form { timeout, unit, mask, reports_left }
}

impl Supervisor {
    pub(super) fn poll(&mut self, call: &Call) -> Option<Step> {
        if let Some(step) = self.deliver_expirations(call) {
            return Some(step);
        }
        let form = form(call.number);
        let argument = call.arguments[form.timeout];
        let (timeout, endless) = if form.unit == MILLISECOND {
            let milliseconds = Nanos::from(argument as i32);
            ((milliseconds >= 0).then_some(milliseconds * MILLISECOND), u64::MAX)
        } else if argument == 0 {
            (None, 0)
        } else {
            (Some(call.tracee.read_time(argument, form.unit)?), 0)
        };
        if timeout.is_some_and(|timeout| timeout <= 0) {
            return Some(Step::Pass);
        }
        let deadline = self.deadline(call, timeout);
        let left = form.reports_left.then_some((argument, form.unit));
        // The call's own mask may let a signal through that has been pending for long.
        let unmasks = form.mask.is_some_and(|index| call.arguments[index] != 0);
        let run = Run::of(call).with(form.timeout, endless).keeping_awake(true);
        Some(run.then(move |it, call, mut result| {
            if let Some(restart) = would_sleep(result) {
                let repeat = Repeat { left, ..Repeat::new(restart, deadline) };
                if unmasks && call.repeat.is_none() {
                    return Outcome::Again(Some(repeat));
                }
                if !it.has_passed(call, deadline) {
                    return Outcome::Wait(Awaited::Io, repeat);
                }
                clear_sets(call);
                result = 0;
            }
            if let (Some((address, unit)), Some(deadline)) = (left, deadline) {
                call.tracee.write_time(address, it.clock(call).left(it.now, deadline), unit);
            }
            Outcome::Return(result)
        }))
    }
}

/// A `select` that times out reports no descriptor.
fn clear_sets(call: &Call) {
    if matches!(call.number, libc::SYS_select | libc::SYS_pselect6) {
        // The kernel looks at no more descriptors than the process has room for.
        let asked = u64::from(call.arguments[0] as u32);
        let count = match asked {
            ..=64 => asked,
            _ => asked.min(call.tracee.proc_number("status", "FDSize:", 10).unwrap_or(0)),
        };
        let zeros = vec![0; count.div_ceil(64) as usize * 8];
        for &set in call.arguments[1..4].iter().filter(|&&set| set != 0) {
            call.tracee.write(set, &zeros);
        }
    }
}
