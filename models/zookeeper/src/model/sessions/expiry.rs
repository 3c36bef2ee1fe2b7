//! Buckets of things that end together. Source: `ExpiryQueue.java`.

use std::hash::Hash;

use crate::lean::{VecMap, VecSet};
use crate::lookup::Lookup;

/// Each element ends at the end of an interval: to move it on costs nothing while it stays in its bucket.
#[derive(Debug)]
pub(in crate::model) struct ExpiryQueue<E: Hash + Ord> {
    interval_ms: u64,
    next_ms: u64,
    ends_ms: Lookup<E, u64>,
    buckets: VecMap<u64, VecSet<E>>,
}

impl<E: Copy + Hash + Ord> ExpiryQueue<E> {
    pub(in crate::model) fn new(interval_ms: u64, now_ms: u64) -> Self {
        let interval_ms = interval_ms.max(1);
        let next_ms = end_of_interval(now_ms, interval_ms);
        Self { interval_ms, next_ms, ends_ms: Lookup::default(), buckets: VecMap::new() }
    }

    /// The element ends with the interval in which so much time will have passed.
    pub(in crate::model) fn update(&mut self, element: E, timeout_ms: u64, now_ms: u64) {
        let end_ms = end_of_interval(now_ms + timeout_ms, self.interval_ms);
        debug_assert!(end_ms >= self.next_ms, "nothing expires in a bucket that is over");
        let changes_bucket = self.ends_ms.get(&element) != Some(&end_ms);
        if changes_bucket {
            self.remove(element);
            self.ends_ms.insert(element, end_ms);
            self.buckets.entry(end_ms).or_default().insert(element);
        }
    }

    pub(in crate::model) fn remove(&mut self, element: E) {
        if let Some(end_ms) = self.ends_ms.remove(&element) {
            self.take_from(end_ms, element);
        }
    }

    fn take_from(&mut self, end_ms: u64, element: E) {
        if let Some(bucket) = self.buckets.get_mut(&end_ms) {
            bucket.remove(&element);
        }
    }

    pub(in crate::model) const fn next_ms(&self) -> u64 {
        self.next_ms
    }

    /// Returns the elements that have expired. A late call empties several buckets.
    pub(in crate::model) fn poll(&mut self, now_ms: u64) -> Vec<E> {
        let mut over = Vec::new();
        while self.next_ms <= now_ms {
            over.extend(self.buckets.remove(&self.next_ms).unwrap_or_default());
            self.next_ms += self.interval_ms;
        }
        over
    }
}

/// A moment on a boundary belongs to the interval that begins there.
const fn end_of_interval(at_ms: u64, interval_ms: u64) -> u64 {
    (at_ms + 1).next_multiple_of(interval_ms)
}
