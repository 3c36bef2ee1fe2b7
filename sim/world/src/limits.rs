//! Limits that stop a run which does not end or grows too large.

use std::time::Duration;

use super::kernel::Kernel;
use super::network::Network;
use super::recycled::MAX_SPARE_BYTES;

/// How many events lie between two looks at the memory.
const MEMORY_INTERVAL: u64 = 64;

/// How far a run may go: 20 million events, 24 hours and 2 GiB by default.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The number of events that the loop may handle.
    pub events: u64,
    /// The simulated time that a run may ask for.
    pub simulated: Duration,
    /// The approximate memory of the history, the connections and the queue, in bytes.
    pub memory: u64,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            events: 20_000_000,
            simulated: Duration::from_secs(24 * 3600),
            memory: 2 * 1024 * 1024 * 1024,
        }
    }
}

/// The error of a run that one of its [`Limits`] has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum LimitReached {
    /// The run handled too many events. Either it goes round in circles, or the limit is too low.
    #[error("the run reached limits.events: {limit} events in {simulated:?} of simulated time")]
    Events {
        limit: u64,
        /// How far the run had come, in simulated time.
        simulated: Duration,
    },
    /// The run asked for more simulated time than the limit allows.
    #[error("the run is longer than limits.simulated: {asked:?}, and the limit is {limit:?}")]
    Simulated {
        limit: Duration,
        /// The simulated time that the run asked for.
        asked: Duration,
    },
    /// The history or the event queue has grown too large.
    #[error("the run reached limits.memory: {limit} bytes after {simulated:?} of simulated time")]
    Memory {
        /// The limit, in bytes.
        limit: u64,
        /// How far the run had come, in simulated time.
        simulated: Duration,
    },
    /// The operating system gave the process no more memory.
    #[error(
        "the process got no more memory: the run under seed {seed} has taken {} MiB after {} s of simulated time \
         (a shorter `duration` needs less)",
        taken >> 20,
        simulated.as_secs()
    )]
    NoMemory {
        seed: u64,
        /// The approximate memory of the run, in bytes.
        taken: u64,
        /// How far the run had come, in simulated time.
        simulated: Duration,
    },
}

impl LimitReached {
    /// Returns the lines of a scenario file that help: a limit that is twice as high, or the simulated time that was
    /// asked for. A run that got no more memory needs a shorter duration.
    pub fn remedy(&self) -> String {
        match self {
            Self::Events { limit, .. } => format!("[limits] events = {}", limit.saturating_mul(2)),
            Self::Simulated { asked, .. } => {
                format!("[limits] simulated = \"{}s\"", asked.as_secs().saturating_add(1))
            }
            Self::Memory { limit, .. } => {
                format!("[limits] memory = \"{}MiB\"", (limit >> 19).max(1))
            }
            Self::NoMemory { simulated, .. } => {
                format!("duration = \"{}ms\"", (simulated.as_millis() / 2).max(1))
            }
        }
    }
}

impl Limits {
    pub(super) fn check_duration(&self, asked: Duration) -> Result<(), LimitReached> {
        let limit = self.simulated;
        if asked > limit { Err(LimitReached::Simulated { limit, asked }) } else { Ok(()) }
    }

    /// Checked after each event. The memory is looked at after every [`MEMORY_INTERVAL`]th only, and then there is room
    /// for the events until the next time. A few kilobytes more or less do not matter.
    #[inline]
    pub(super) fn check(
        &self,
        events: u64,
        seed: u64,
        kernel: &mut Kernel,
        network: &Network,
    ) -> Result<(), LimitReached> {
        if events >= self.events {
            let simulated = kernel.now.elapsed();
            return Err(LimitReached::Events { limit: self.events, simulated });
        }
        if events.is_multiple_of(MEMORY_INTERVAL) {
            make_room(seed, self.memory, kernel, network)?;
            self.check_memory(kernel, network)
        } else {
            Ok(())
        }
    }

    pub(super) fn check_memory(
        &self,
        kernel: &Kernel,
        network: &Network,
    ) -> Result<(), LimitReached> {
        let taken = taken(kernel, network);
        if taken > self.memory || kernel.queue.is_full() {
            let simulated = kernel.now.elapsed();
            return Err(LimitReached::Memory { limit: self.memory, simulated });
        }
        Ok(())
    }
}

/// Gets memory for the next events, if the run has grown large. An allocation that fails anywhere else aborts the
/// process, and the lists of a large run are by far the largest allocations.
fn make_room(
    seed: u64,
    limit: u64,
    kernel: &mut Kernel,
    network: &Network,
) -> Result<(), LimitReached> {
    if kernel.history.make_room(limit) && kernel.queue.make_room(limit) {
        return Ok(());
    }
    let (taken, simulated) = (taken(kernel, network), kernel.now.elapsed());
    Err(LimitReached::NoMemory { seed, taken, simulated })
}

fn taken(kernel: &Kernel, network: &Network) -> u64 {
    kernel.history.memory() + kernel.queue.memory() + network.memory()
}

/// Makes sure that a large list has room for some thousand more items. Returns false if there is no memory for them.
///
/// A list that grows is copied, and takes its memory twice meanwhile. So it grows for the last time while it is small
/// beside the `limit` of the run's memory, and as soon as it is too large to be kept for the next run.
pub(super) fn has_room<T>(list: &mut Vec<T>, limit: u64) -> bool {
    /// More than [`MEMORY_INTERVAL`] events add to a list.
    const ROOM: usize = 4096;
    const LARGE: usize = 1 << 15;
    /// A history has two long lists, and each may have room for twice its length.
    const MOST_COPIED_BYTES: usize = MAX_SPARE_BYTES / 4;
    /// Windows and WebAssembly take memory as soon as it is reserved.
    const IS_RESERVING_FREE: bool = cfg!(all(unix, target_pointer_width = "64"));
    if list.len() < LARGE || list.capacity() - list.len() >= ROOM {
        return true;
    }
    let most = usize::try_from(limit).unwrap_or(usize::MAX) / size_of::<T>();
    let is_last =
        IS_RESERVING_FREE && list.len() > (most / 64).min(MOST_COPIED_BYTES / size_of::<T>());
    is_last && list.try_reserve(most.saturating_sub(list.len()) + ROOM).is_ok()
        || list.try_reserve(ROOM).is_ok()
}

#[cfg(all(test, unix, target_pointer_width = "64"))]
mod tests {
    use super::*;

    #[test]
    fn no_list_is_copied_that_has_a_thirtieth_of_the_limit_or_is_too_large_for_the_next_run() {
        const BYTES: usize = 32 << 20;
        for (limit, most_copied) in [(BYTES, BYTES / 30), (2 << 30, MAX_SPARE_BYTES / 2)] {
            let mut list = Vec::new();
            while list.len() * size_of::<u64>() < BYTES {
                let capacity = list.capacity();
                assert!(has_room(&mut list, limit as u64));
                list.extend([0_u64; 1_000]);
                assert!(list.capacity() == capacity || capacity * size_of::<u64>() < most_copied);
            }
        }
    }
}
