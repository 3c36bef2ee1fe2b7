//! The made-up ids of processes and threads.
//!
//! Programs put their pid into lock values, so it must be the same in each run. Made-up ids lie
//! above the kernel's limit of 2^22. So a call may name a thread by either id: the C library knows
//! the real ids of its threads.

use std::collections::BTreeMap;

use super::table::Pid;
use crate::ProgramId;

const SUPERVISOR: Pid = 5_000_000;
const FOR_EACH_PROGRAM: usize = 100_000;
/// Keeps ids below 2^28. The id of a process's CPU clock has no room for more.
const PROGRAMS: usize = 2_500;

pub struct Ids {
    made_up: BTreeMap<Pid, Pid>,
    real: BTreeMap<Pid, Pid>,
    given: BTreeMap<ProgramId, usize>,
}

impl Ids {
    pub fn new() -> Self {
        let own = std::process::id() as Pid;
        Self {
            made_up: [(own, SUPERVISOR)].into(),
            real: [(SUPERVISOR, own)].into(),
            given: BTreeMap::new(),
        }
    }

    /// An id stays known after its process has ended, because the parent still waits for it.
    pub fn add(&mut self, program: ProgramId, real: Pid) {
        let given = self.given.entry(program).or_default();
        let number = program.0 % PROGRAMS * FOR_EACH_PROGRAM + *given % FOR_EACH_PROGRAM;
        *given += 1;
        let made_up = SUPERVISOR + 1 + number as Pid;
        if let Some(earlier) = self.made_up.insert(real, made_up) {
            self.real.remove(&earlier);
        }
        self.real.insert(made_up, real);
    }

    pub fn made_up(&self, real: Pid) -> Option<Pid> {
        self.made_up.get(&real).copied()
    }

    /// Translates the result of a call. Errors and unknown ids stay as they are.
    pub fn shown(&self, result: i64) -> i64 {
        self.made_up(result as Pid).map_or(result, i64::from)
    }

    /// Translates an argument of a call. A negative id names a process group.
    pub fn real(&self, argument: u64) -> Pid {
        let id = argument as Pid;
        self.real.get(&id.wrapping_abs()).map_or(id, |real| real * id.signum())
    }
}
