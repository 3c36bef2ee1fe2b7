//! The changes with which the page begins a task of the class.
//!
//! They stand in the address, and not in the lesson's file. So the address of an earlier release still shows its own run.

use fencepost_lessons::lessons::Lesson;
use fencepost_scenario::scenario::Scenario;

use crate::change;
use crate::state::Edited;

fn changes(lesson: &Lesson, task: usize) -> &'static [&'static str] {
    match (lesson.name, task) {
        // Under `WAIT`, a new master grants nothing until it has a replica. The first holder has to work for longer.
        ("failover", 1 | 3) => &["shop.work=1s", "shop.hold=25s"],
        // At a fixed pace, the buyers get their tokens in the order of their grants.
        ("redlock", 1 | 3) => &["shop.work=1s", "shop.hold=3s"],
        // The student has tried other faults against the token.
        ("redlock", 5) => &[
            "shop.work=1s",
            "shop.hold=3s",
            "remove=faults.2",
            "add=clock-jump node=redis-3 by=12s when={event='acquired',node='buyer-1'}",
        ],
        // This fault has broken Sentinel. The followers notice it after 2 s, so the election falls into the holder's work.
        ("sessions", 1) => &[
            "backend.sync_limit=1",
            "lock.on_disconnect=ignores",
            "add=power-loss node=zk-3 when={event='acquired',node='buyer-1'}",
        ],
        // A pause also breaks a holder that stops when it loses its connection.
        ("sessions", 3) => &["remove=backend.sync_limit", "remove=lock.on_disconnect"],
        _ => &[],
    }
}

/// Returns the changes that begin a lesson.
pub fn of_lesson(lesson: &Lesson) -> Vec<String> {
    with_task(changes(lesson, 1), 1)
}

/// Returns the changes that begin the next task. They leave a scenario alone if it is ready, or if they do not fit it.
pub fn of_next_task(edited: &Edited) -> Vec<String> {
    let next = edited.task.saturating_add(1);
    let changes = edited.lesson.map_or(&[][..], |lesson| changes(lesson, next));
    let mut document = edited.document.clone();
    let are_needed = changes.iter().all(|it| change::apply(&mut document, it).is_ok())
        && Scenario::from_toml(&edited.file, &document.to_string())
            .is_ok_and(|it| it != edited.scenario);
    with_task(if are_needed { changes } else { &[] }, next)
}

fn with_task(changes: &[&str], task: usize) -> Vec<String> {
    changes.iter().map(|it| (*it).to_owned()).chain([format!("task={task}")]).collect()
}
