//! Tells a program that works from one that spins. Both make very many calls without a wait.
//!
//! A program works while it gets new data. A server of the caller always does, since it waits if it has no request.
//! A loop can read the same data for ever, so work has a limit too.

use std::collections::BTreeSet;

use super::clock::{MICROSECOND, Nanos};

/// So many calls after the last new data still count as work.
const REACH: u32 = 2_000;
/// Without idle time, a program may make so many calls as work.
const MOST_CALLS: i64 = 3_000_000;
/// The idle time that makes up for one call.
const RECOVERY: Nanos = 8 * MICROSECOND;
/// Work waits once in so many calls, so that timers fire and other threads get their answers.
const BATCH: u32 = 1_000;
/// A loop that waits for the content of a file opens it again after fewer calls than this.
pub const STREAMING: u8 = 4;

#[derive(Default)]
pub struct Work {
    reach: u32,
    calls: i64,
    in_batch: u32,
    /// The device and the inode of each file that the program has used.
    files: BTreeSet<(u64, u64)>,
}

impl Work {
    pub const fn progress(&mut self) {
        self.reach = REACH;
    }

    pub fn open(&mut self, file: (u64, u64)) {
        if self.files.insert(file) {
            self.progress();
        }
    }

    /// Counts a call, and returns whether it is work.
    pub fn count(&mut self) -> bool {
        let is_work = self.reach > 0 && self.calls < MOST_CALLS;
        self.reach = self.reach.saturating_sub(1);
        self.calls += i64::from(is_work);
        is_work
    }

    /// Returns how many more calls are work, and end no batch.
    pub fn room(&self, is_server: bool) -> i64 {
        let reach = if is_server { REACH } else { self.reach };
        i64::from(reach.min(BATCH - 1 - self.in_batch)).min(MOST_CALLS - self.calls)
    }

    pub const fn ends_batch(&mut self) -> bool {
        self.in_batch = (self.in_batch + 1) % BATCH;
        self.in_batch == 0
    }

    pub fn rest(&mut self, from: Nanos, until: Nanos) {
        self.calls = (self.calls - (until / RECOVERY - from / RECOVERY)).max(0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn endless_work_counts_as_a_spin_until_the_program_rests() {
        let mut work = Work { calls: MOST_CALLS - 1, ..Work::default() };
        work.progress();
        assert!(work.count() && !work.count());
        work.rest(0, RECOVERY);
        assert!(work.count());
    }
}
