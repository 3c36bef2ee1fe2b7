//! Lesson on read-write locks.

use super::{Lesson, Source, Step};

pub const LESSONS: &[Lesson] = &[Lesson {
    name: "read-write",
    question: "Readers can share a lock, and a writer holds it alone. What can go wrong?",
    steps: &[
        step!(
            "redisson-rw-paused-writer.toml",
            "The writer stops between its two writes, and its lease ends. The readers see a change \
             that is half done."
        ),
        cure!(
            "redisson-rw-one-transaction.toml",
            "Both values change in one transaction, so there is no state between them."
        ),
        step!(
            "redisson-rw-paused-reader.toml",
            "A reader stops between its two reads. It puts an old value beside a new one."
        ),
        cure!(
            "redisson-rw-checked-read.toml",
            "The reader checks its lease after its last read, and reads again if the lease is over."
        ),
        step!(
            "redisson-rw-upgrade.toml",
            "Two readers want to write. Each of them waits until nobody reads, and so for itself."
        ),
        cure!(
            "redisson-rw-no-upgrade.toml",
            "Whoever may have to write takes the write lock from the start."
        ),
    ],
    conclusion: "A read lock is a lease like any other, and it protects a reader for no longer than \
                 that. But a reader can find out afterwards whether it was protected. A writer \
                 cannot: it needs a transaction, or a store that checks tokens.",
    sources: &[
        Source {
            what: "Curator, Shared Reentrant Read Write Lock: a reader cannot acquire the write lock",
            address: "https://github.com/Netflix/curator/wiki/Shared-Reentrant-Read-Write-Lock",
        },
        Source {
            what: "Redisson, RedissonReadLock.java: the scripts of the read lock",
            address: "https://github.com/redisson/redisson/blob/redisson-4.7.0/redisson/src/main/java/org/redisson/RedissonReadLock.java",
        },
    ],
}];
