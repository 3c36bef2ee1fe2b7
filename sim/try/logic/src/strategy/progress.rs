//! Counts the faults of a search toward a total that is fixed before the first one.
//!
//! The user sees a line such as "12 of 80 planned faults; trying `pause`". The repeats of a near
//! miss and the steps of a bisection follow from results, so the total leaves them out.

use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::plan::Attempt;

#[derive(Default)]
pub struct Progress {
    total: usize,
    /// The planned attempts that are neither made nor ruled out.
    left: Mutex<Vec<Planned>>,
}

struct Planned {
    /// The name of its margin or case.
    part: &'static str,
    attempt: Attempt,
}

impl Progress {
    pub fn new(parts: impl IntoIterator<Item = (&'static str, Vec<Attempt>)>) -> Self {
        let named = |(part, all): (_, Vec<_>)| {
            all.into_iter().map(move |attempt| Planned { part, attempt })
        };
        let left = Vec::from_iter(parts.into_iter().flat_map(named));
        Self { total: left.len(), left: Mutex::new(left) }
    }

    pub fn finish(&self, attempts: &[Attempt]) {
        self.left().retain(|it| !attempts.contains(&it.attempt));
    }

    /// A margin or case needs no further attempt.
    pub fn finish_part(&self, name: &str) {
        self.left().retain(|it| it.part != name);
    }

    /// Returns the line for the user. `name` is the part that is at work.
    pub fn status(&self, name: &str) -> String {
        match (self.total, self.left().len()) {
            (0, _) => format!("trying `{name}`"),
            (total, left) => format!("{} of {total} planned faults; trying `{name}`", total - left),
        }
    }

    fn left(&self) -> MutexGuard<'_, Vec<Planned>> {
        self.left.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
