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
    case: &'static str,
    attempt: Attempt,
}

impl Progress {
    pub fn new(by_case: impl IntoIterator<Item = (&'static str, Vec<Attempt>)>) -> Self {
        let named = |(case, all): (_, Vec<_>)| {
            all.into_iter().map(move |attempt| Planned { case, attempt })
        };
        let left = Vec::from_iter(by_case.into_iter().flat_map(named));
        Self { total: left.len(), left: Mutex::new(left) }
    }

    pub fn finish(&self, attempts: &[Attempt]) {
        self.left().retain(|it| !attempts.contains(&it.attempt));
    }

    /// A margin or case needs no further attempt.
    pub fn finish_case(&self, name: &str) {
        self.left().retain(|it| it.case != name);
    }

    /// Returns the line for the user. `name` is the margin or case that is at work.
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
