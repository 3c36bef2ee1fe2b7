//! File locks, and the semaphores, message queues and shared memory of System V.

use super::time::NANOSECOND;
use super::{Call, Outcome, Repeat, Run, Step, would_sleep};
use crate::linux::Supervisor;
use crate::linux::table::Awaited;

impl Supervisor {
    /// Lets the kernel remove a segment with its last user, however that process ends.
    #[allow(unsafe_code)]
    pub(super) fn attach_segment(call: &Call) -> Step {
        Run::of(call).then(|_, call, result| {
            let id = call.arguments[0] as i32;
            // SAFETY: the structure has only numbers, and the kernel writes to nothing else. nix has no `shmctl`.
            unsafe {
                let mut segment: libc::shmid_ds = std::mem::zeroed();
                if libc::shmctl(id, libc::IPC_STAT, &raw mut segment) == 0
                    && segment.shm_cpid == call.process
                {
                    libc::shmctl(id, libc::IPC_RMID, std::ptr::null_mut());
                }
            }
            Outcome::Return(result)
        })
    }

    pub(super) fn lock(&mut self, call: &Call) -> Option<Step> {
        let mut run = Run::of(call).keeping_awake(true);
        let mut timeout = None;
        if call.number == libc::SYS_semtimedop && call.arguments[3] != 0 {
            timeout = Some(call.tracee.read_time(call.arguments[3], NANOSECOND)?);
            run = run.with(3, 0);
        }
        let deadline = self.deadline(call, timeout);
        // A `flock` that changes the kind of a lock releases it even if it then has to wait.
        self.unlocked |= call.repeat.is_none();
        Some(run.then(move |it, call, result| match would_sleep(result) {
            Some(restart) => {
                it.wait_or_fail(call, Awaited::Lock, Repeat::new(restart, deadline), libc::EAGAIN)
            }
            None => {
                it.unlocked = true;
                Outcome::Return(result)
            }
        }))
    }
}
