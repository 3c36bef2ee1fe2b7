//! Lesson on choosing a lock.

use super::{Lesson, Source, Step};

pub const LESSONS: &[Lesson] = &[Lesson {
    name: "choosing",
    question: "Which lock should I use?",
    steps: &[
        step!(
            "conditional-update.toml",
            "You need no lock if the store can check and write in one step."
        ),
        step!(
            "redlock-paused-holder.toml",
            "If a second holder only wastes work, any lock with a lease is good enough. More \
                 servers do not make it safe."
        ),
        step!(
            "zookeeper-paused-holder-fenced.toml",
            "If a second holder does harm, use a lock whose tokens survive every failover, and \
                 a store that checks them."
        ),
    ],
    conclusion: "First ask what a second holder costs. If it costs work, take the simplest lock \
                 that you have. If it costs money, use tokens that survive every failure, and let \
                 the store check them at every read and write. `fencepost compare` measures which \
                 fault breaks which lock, and what each lock costs.",
    sources: &[Source {
        what: "M. Kleppmann, \"How to do distributed locking\" (2016): for efficiency or for correctness",
        address: "https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html",
    }],
}];
