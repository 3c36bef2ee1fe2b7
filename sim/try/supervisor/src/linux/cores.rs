//! Keeps the supervisor and its children on one core.
//!
//! They take turns, and a switch on one core is several times cheaper than a wake-up of another.

use std::io;

use nix::sched::{CpuSet, sched_getaffinity, sched_getcpu, sched_setaffinity};
use nix::unistd::Pid;

const THIS_THREAD: Pid = Pid::from_raw(0);

/// Gives the thread its cores back when it is dropped.
pub struct Pinned {
    before: CpuSet,
}

impl Pinned {
    pub fn to(index: Option<usize>) -> io::Result<Self> {
        let before = sched_getaffinity(THIS_THREAD)?;
        let allowed: Vec<usize> =
            (0..CpuSet::count()).filter(|&core| before.is_set(core) == Ok(true)).collect();
        let core = match index {
            Some(index) if !allowed.is_empty() => allowed[index % allowed.len()],
            _ => sched_getcpu()?,
        };
        let mut only = CpuSet::new();
        only.set(core)?;
        sched_setaffinity(THIS_THREAD, &only)?;
        Ok(Self { before })
    }
}

impl Drop for Pinned {
    fn drop(&mut self) {
        let _ = sched_setaffinity(THIS_THREAD, &self.before);
    }
}
