//! Lessons on the race that a lock prevents, and on locks inside a JVM.

use super::{Lesson, Source, Step};

pub const LESSONS: &[Lesson] = &[
    Lesson {
        name: "race",
        question: "Buyers read the stock, then write one less. What can go wrong?",
        steps: &[
            step!("race.toml", "Two buyers read the same stock before either of them writes."),
            cure!(
                "conditional-update.toml",
                "The store checks and writes in one step, so even a pause does no harm: `UPDATE stock \
                 SET pieces = pieces - 1 WHERE item = :item AND pieces > 0`."
            ),
        ],
        conclusion: "If the store can check and write in one step, let it. A lock is for stores \
                     that cannot.",
        sources: &[Source {
            what: "H. Berenson et al., \"A Critique of ANSI SQL Isolation Levels\" (1995): the lost update",
            address: "https://www.microsoft.com/en-us/research/publication/a-critique-of-ansi-sql-isolation-levels/",
        }],
    },
    Lesson {
        name: "jvm",
        question: "A lock inside the process prevents the race. What if a second process starts?",
        steps: &[
            step!("jvm-one-process.toml", "The threads of one process take turns."),
            step!(
                "jvm-two-processes.toml",
                "Each process has a lock of its own, so two buyers hold a lock at once. No fault \
                 is needed."
            ),
            step!(
                "jvm-two-processes-fenced.toml",
                "Each process counts its own tokens. Both holders have the same token, and the \
                 store cannot tell them apart."
            ),
        ],
        conclusion: "A lock only separates clients that use the same lock. All clients must also \
                     get their tokens from one place.",
        sources: &[Source {
            what: "java.util.concurrent.locks.ReentrantLock: a lock of one virtual machine",
            address: "https://docs.oracle.com/en/java/javase/21/docs/api/java.base/java/util/concurrent/locks/ReentrantLock.html",
        }],
    },
];
