//! Futexes. The supervisor keeps their queues itself.

use super::time::NANOSECOND;
use super::{Call, Outcome, Repeat, Run, Step, would_sleep};
use crate::ProgramId;
use crate::linux::Supervisor;
use crate::linux::clock::{Deadline, Scale};
use crate::linux::table::{Awaited, Next, State};

const ALL_BITS: u32 = u32::MAX;
const PAGE: u64 = 4096;

#[derive(Clone, Copy)]
pub struct FutexWait {
    address: u64,
    expected: u32,
    bits: u32,
    /// Another process or the kernel may wake it.
    shared: bool,
    order: u64,
}

impl Supervisor {
    pub(super) fn futex(&mut self, call: &Call) -> Option<Step> {
        let [address, operation, value, fourth, other, last] = call.arguments;
        let (value, last) = (value as u32, last as u32);
        let woken = match operation as i32 & libc::FUTEX_CMD_MASK {
            libc::FUTEX_WAIT => return self.wait_on_futex(call, None),
            libc::FUTEX_WAIT_BITSET => return self.wait_on_futex(call, Some(last)),
            libc::FUTEX_WAKE => self.wake(call, address, ALL_BITS, value.max(1), None),
            libc::FUTEX_WAKE_BITSET => self.wake(call, address, last, value.max(1), None),
            libc::FUTEX_CMP_REQUEUE if call.tracee.read_u32(address)? != last => {
                return Some(Step::fail(libc::EAGAIN));
            }
            libc::FUTEX_REQUEUE | libc::FUTEX_CMP_REQUEUE => {
                self.wake(call, address, ALL_BITS, value, Some((other, fourth as u32)))
            }
            libc::FUTEX_WAKE_OP => {
                // The kernel changes the word. A wake without need is allowed, so the condition
                // for the second futex does not matter.
                let woken = self.wake(call, address, ALL_BITS, value, None)
                    + self.wake(call, other, ALL_BITS, fourth as u32, None);
                return Some(Run::of(call).then(move |_, _, result| {
                    Outcome::Return(if result < 0 { result } else { woken })
                }));
            }
            libc::FUTEX_LOCK_PI => return self.lock_with_inheritance(call, Scale::Wall),
            libc::FUTEX_LOCK_PI2 => return self.lock_with_inheritance(call, scale(call)),
            libc::FUTEX_UNLOCK_PI | libc::FUTEX_TRYLOCK_PI => {
                self.unlocked = true;
                return Some(Step::Pass);
            }
            _ => return Some(Step::fail(libc::ENOSYS)),
        };
        Some(self.after_wake(call, woken))
    }

    /// A wait with bits has an absolute time-out.
    fn wait_on_futex(&mut self, call: &Call, bits: Option<u32>) -> Option<Step> {
        let [address, _, expected, timeout, ..] = call.arguments;
        let time = match timeout {
            0 => None,
            _ => Some(call.tracee.read_time(timeout, NANOSECOND)?),
        };
        if time.is_some_and(|time| time < 0) || bits == Some(0) {
            return Some(Step::fail(libc::EINVAL));
        }
        if call.tracee.read_u32(address)? != expected as u32 {
            return Some(Step::fail(libc::EAGAIN));
        }
        let deadline = match bits {
            Some(_) => time.map(|at| Deadline { scale: scale(call), at }),
            None => self.deadline(call, time),
        };
        self.futex_waits += 1;
        let wait = FutexWait {
            address,
            expected: expected as u32,
            bits: bits.unwrap_or(ALL_BITS),
            shared: is_shared(call),
            order: self.futex_waits,
        };
        Some(Step::Wait(Awaited::Futex(wait), deadline))
    }

    /// Wakes the oldest `count` waiters. `requeue` moves a number of the others to another address.
    fn wake(
        &mut self,
        call: &Call,
        address: u64,
        bits: u32,
        count: u32,
        requeue: Option<(u64, u32)>,
    ) -> i64 {
        let mut queue = Vec::new();
        let mut elsewhere = 0;
        for thread in self.threads.iter_mut() {
            let State::Waiting(Awaited::Futex(wait), _) = thread.state else { continue };
            if thread.process == call.process {
                if wait.address == address && wait.bits & bits != 0 {
                    queue.push((wait.order, thread));
                }
            } else if wait.shared && is_shared(call) && wait.address % PAGE == address % PAGE {
                // Another process may map the same word at another page. A wake without need is
                // allowed.
                thread.state = State::Ready(Next::Answer(0));
                elsewhere += 1;
            }
        }
        queue.sort_by_key(|(order, _)| *order);
        let (target, moved) = requeue.unwrap_or_default();
        queue.truncate(count as usize + moved as usize);
        for (place, (_, thread)) in queue.iter_mut().enumerate() {
            match &mut thread.state {
                State::Waiting(Awaited::Futex(wait), _) if place >= count as usize => {
                    wait.address = target;
                }
                state => *state = State::Ready(Next::Answer(0)),
            }
        }
        (queue.len() as i64 + elsewhere).min(i64::from(count) + i64::from(moved))
    }

    /// At the end of a thread, the kernel changes the words of its joiners and of its robust
    /// mutexes. The kernel's wake does not reach the supervisor's queues.
    pub(in crate::linux) fn wake_joiners(&mut self, program: ProgramId) {
        for thread in self.threads.iter_mut() {
            if let State::Waiting(Awaited::Futex(wait), _) = thread.state
                && wait.shared
                && thread.program == program
                && thread.tracee.read_u32(wait.address) != Some(wait.expected)
            {
                thread.state = State::Ready(Next::Answer(0));
            }
        }
    }

    /// The kernel keeps the owner of a priority-inheriting mutex.
    fn lock_with_inheritance(&mut self, call: &Call, scale: Scale) -> Option<Step> {
        let deadline = match call.arguments[3] {
            0 => None,
            time => Some(Deadline { scale, at: call.tracee.read_time(time, NANOSECOND)? }),
        };
        let run = Run::of(call).with(3, 0).keeping_awake(true);
        Some(run.then(move |it, call, result| match would_sleep(result) {
            Some(restart) => it.wait_or_fail(
                call,
                Awaited::Lock,
                Repeat::new(restart, deadline),
                libc::ETIMEDOUT,
            ),
            None => Outcome::Return(result),
        }))
    }
}

fn is_shared(call: &Call) -> bool {
    call.arguments[1] as i32 & libc::FUTEX_PRIVATE_FLAG == 0
}

fn scale(call: &Call) -> Scale {
    let wall = call.arguments[1] as i32 & libc::FUTEX_CLOCK_REALTIME != 0;
    if wall { Scale::Wall } else { Scale::Monotonic }
}
