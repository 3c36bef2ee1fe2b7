//! The few locks and faults that a lesson offers at first: those of its own runs.

use serde::Serialize;

use crate::lessons::Lesson;
use crate::scenario::Scenario;

/// Every lesson has these to compare with: no lock, a lease, and a session.
const USUAL_LOCKS: [&str; 3] = ["conditional-update", "set-nx", "zookeeper"];

/// It breaks every lock with a lease.
const USUAL_FAULT: &str = "pause";

#[derive(Debug, Serialize)]
pub struct Menus {
    /// The page leaves out repetitions.
    locks: Vec<&'static str>,
    faults: Vec<&'static str>,
}

impl Menus {
    pub fn of(lesson: &Lesson) -> Self {
        let runs = lesson.steps.iter().filter_map(|it| Scenario::from_toml(it.file, it.toml).ok());
        let runs: Vec<Scenario> = runs.collect();
        Self {
            locks: runs.iter().map(|it| it.lock.as_str()).chain(USUAL_LOCKS).collect(),
            faults: runs
                .iter()
                .flat_map(|it| &it.faults)
                .map(|it| it.kind().as_str())
                .chain([USUAL_FAULT])
                .collect(),
        }
    }
}
