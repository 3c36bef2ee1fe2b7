//! Chooses the size of a test. Each test always runs; `FENCEPOST_NIGHTLY=1` gives it more seeds or a larger input.

use std::ops::Range;

pub fn is_nightly() -> bool {
    std::env::var_os("FENCEPOST_NIGHTLY").is_some()
}

pub fn scaled<T>(usual: T, nightly: T) -> T {
    if is_nightly() { nightly } else { usual }
}

/// Returns the first `usual` seeds, or the first `nightly` ones.
pub fn seeds(usual: u64, nightly: u64) -> Range<u64> {
    0..scaled(usual, nightly)
}

/// Returns the first `count` cases of a table. The nightly run gets all of them.
pub fn first<T>(count: usize, cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    cases.into_iter().take(scaled(count, usize::MAX))
}

/// Downsamples to every `step`th case. The nightly run gets all of them.
pub fn every<T>(step: usize, cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    cases.into_iter().step_by(scaled(step, 1))
}
