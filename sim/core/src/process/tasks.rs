//! The futures of a process, in the order in which they were spawned.
//!
//! A client may have a future for each of fifty servers. So the time for an input must not grow with the futures
//! that have nothing to do: which of them are due is kept in the bits of a few numbers.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::task::Task;
use super::{BoxedFuture, Host};
use crate::machine::Input;
use crate::time::Mono;

/// The number of a future in its process. No other future of the process ever has it.
pub(super) type TaskId = u32;

/// The bits of a number.
const PER_CHUNK: u32 = u64::BITS;

/// All futures of a process that have not ended.
#[derive(Default)]
pub(super) struct Tasks {
    chunks: Vec<Chunk>,
    len: usize,
    spawned: TaskId,
}

/// The futures with the numbers from `first` on. Each has a bit in each of these numbers.
struct Chunk {
    first: TaskId,
    /// The futures that have been woken and not polled since.
    woken: Arc<AtomicU64>,
    /// The same for those that the process has woken itself. That needs no atomic operation, which is slow.
    roused: u64,
    /// The futures that want to be polled in each round.
    anything: u64,
    /// The futures that only their time can wake.
    sleeping: u64,
    /// The futures that have not ended. A waker may outlive its future.
    live: u64,
    /// None of these futures waits for an earlier moment.
    next_until: Option<Mono>,
    /// `None` for a future that has ended.
    tasks: Vec<Option<Task>>,
}

impl Tasks {
    pub(super) const fn len(&self) -> usize {
        self.len
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Adds a future. It is due at once.
    pub(super) fn push(&mut self, future: BoxedFuture) {
        let id = self.spawned;
        self.spawned += 1;
        self.len += 1;
        if self.chunks.last().is_none_or(|chunk| id - chunk.first == PER_CHUNK) {
            self.chunks.push(Chunk::new(id));
        }
        if let Some(chunk) = self.chunks.last_mut() {
            let bit = 1 << (id - chunk.first);
            chunk.live |= bit;
            chunk.roused |= bit;
            chunk.tasks.push(Some(Task::new(future, (Arc::clone(&chunk.woken), bit))));
        }
    }

    /// Wakes the futures that wait for an input, or for the moment at which it comes.
    pub(super) fn hear(&mut self, input: Input<'_>, now: Mono, listeners: Listeners) {
        for chunk in &mut self.chunks {
            if chunk.next_until.is_some_and(|until| until <= now) {
                chunk.hear_time(now);
            }
            let listening = match listeners {
                Listeners::None => 0,
                Listeners::One(id) => 1_u64.unbounded_shl(id.wrapping_sub(chunk.first)),
                Listeners::Several => u64::MAX,
            };
            for (bit, task) in among(&chunk.tasks, listening & chunk.live & !chunk.sleeping) {
                chunk.roused |= if task.hears(input) { bit } else { 0 };
            }
        }
    }

    pub(super) fn wake_all(&mut self) {
        self.chunks.iter_mut().for_each(|chunk| chunk.roused = chunk.live & !chunk.sleeping);
    }

    pub(super) fn is_any_woken(&self) -> bool {
        self.chunks.iter().any(|chunk| chunk.woken() != 0)
    }

    /// Polls each future that is due, once. Returns whether one has ended.
    pub(super) fn poll_due(&mut self, host: &Host) -> bool {
        let before = self.len;
        if before == 1 {
            return self.poll_alone();
        }
        for chunk in &mut self.chunks {
            let mut passed = 0;
            loop {
                let due = (chunk.woken() | chunk.anything) & !passed;
                if due == 0 {
                    break;
                }
                let place = due.trailing_zeros();
                passed = u64::MAX >> (PER_CHUNK - 1 - place);
                self.len -= usize::from(chunk.poll(place, host));
            }
        }
        debug_assert!(
            self.len == self.chunks.iter().map(|it| it.live.count_ones() as usize).sum::<usize>(),
            "each task that has not ended is counted"
        );
        let has_ended = self.len < before;
        if has_ended {
            let last = self.chunks.last().map(|chunk| chunk.first);
            self.chunks.retain(|chunk| chunk.live != 0 || Some(chunk.first) == last);
        }
        has_ended
    }

    /// Polls the only future, due or not: that is as fast as a check. Returns whether it has ended.
    fn poll_alone(&mut self) -> bool {
        let Some(chunk) = self.chunks.iter_mut().find(|chunk| chunk.live != 0) else {
            return false;
        };
        let place = chunk.live.trailing_zeros();
        debug_assert!(chunk.live.is_power_of_two(), "the only task has the only bit");
        chunk.woken.store(0, Ordering::Relaxed);
        (chunk.roused, chunk.sleeping) = (0, 0);
        let task = chunk.tasks[place as usize].as_mut();
        let has_ended = task.is_some_and(|task| task.poll_alone().is_ready());
        if has_ended {
            chunk.end(place);
            self.len = 0;
        }
        has_ended
    }
}

impl Chunk {
    fn new(first: TaskId) -> Self {
        Self {
            first,
            woken: Arc::default(),
            roused: 0,
            anything: 0,
            sleeping: 0,
            live: 0,
            next_until: None,
            tasks: Vec::new(),
        }
    }

    fn woken(&self) -> u64 {
        (self.woken.load(Ordering::Relaxed) | self.roused) & self.live
    }

    /// Wakes the futures whose moment has come.
    fn hear_time(&mut self, now: Mono) {
        self.next_until = None;
        for (bit, task) in among(&self.tasks, self.live) {
            match task.until() {
                Some(until) if until <= now => self.roused |= bit,
                until => self.next_until = earlier(self.next_until, until),
            }
        }
    }

    /// Polls the future at a place. Returns whether it has ended.
    fn poll(&mut self, place: u32, host: &Host) -> bool {
        let (bit, id) = (1 << place, self.first + place);
        self.roused &= !bit;
        if self.woken.load(Ordering::Relaxed) & bit != 0 {
            self.woken.fetch_and(!bit, Ordering::Relaxed);
        }
        let Some(task) = &mut self.tasks[place as usize] else {
            return false;
        };
        if task.poll(host, id).is_ready() {
            self.end(place);
            return true;
        }
        if task.waits_for_anything() {
            self.anything |= bit;
        } else {
            self.anything &= !bit;
        }
        self.sleeping = if task.only_sleeps() { self.sleeping | bit } else { self.sleeping & !bit };
        self.next_until = earlier(self.next_until, task.until());
        false
    }

    fn end(&mut self, place: u32) {
        let bit = 1 << place;
        self.anything &= !bit;
        debug_assert!(self.live & bit != 0, "a task ends once");
        self.live &= !bit;
        self.tasks[place as usize] = None;
    }
}

/// Returns the futures that have these bits, each with its own. Most futures of a busy client have ended.
fn among(tasks: &[Option<Task>], mut bits: u64) -> impl Iterator<Item = (u64, &Task)> {
    std::iter::from_fn(move || {
        let place = bits.trailing_zeros();
        let task = tasks.get(place as usize)?.as_ref()?;
        bits &= bits - 1;
        Some((1 << place, task))
    })
}

fn earlier(one: Option<Mono>, other: Option<Mono>) -> Option<Mono> {
    one.zip(other).map(|(one, other)| one.min(other)).or(one).or(other)
}

/// The futures that may wait for a connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Listeners {
    #[default]
    None,
    One(TaskId),
    /// More than one, so that all have to be asked.
    Several,
}

impl Listeners {
    pub(super) fn add(&mut self, id: TaskId) {
        *self = match *self {
            Self::None => Self::One(id),
            Self::One(other) if other == id => Self::One(id),
            Self::One(_) | Self::Several => Self::Several,
        };
    }
}
