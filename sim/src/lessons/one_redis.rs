//! Lessons on a lock in one Redis.

use super::{Lesson, Source, Step};

pub const LESSONS: &[Lesson] = &[
    Lesson {
        name: "expiry",
        question: "Why must a client set a lock and its expiry in one command?",
        steps: &[
            step!(
                "setnx-expire-crash.toml",
                "A client crashes between `SETNX` and `EXPIRE`. The lock never expires, and the \
                 shop sells nothing any more."
            ),
            cure!(
                "setnx-expire-cure.toml",
                "The client crashes at the same moment. The lease ends, and the shop sells again."
            ),
        ],
        conclusion: "A client can die between two commands. Steps that belong together must be one \
                     command.",
        sources: &[
            Source {
                what: "Redis, SETNX: the older way to lock",
                address: "https://redis.io/docs/latest/commands/setnx/",
            },
            Source {
                what: "Redis, SET with NX and PX",
                address: "https://redis.io/docs/latest/commands/set/",
            },
        ],
    },
    Lesson {
        name: "release",
        question: "What can go wrong when a client releases a lock?",
        steps: &[
            step!(
                "plain-del.toml",
                "buyer-1 releases a lock that is no longer its own. That removes buyer-2's lock, \
                 and a third buyer gets it."
            ),
            cure!(
                "plain-del-cure.toml",
                "The script deletes the lock only if it has the client's own value."
            ),
        ],
        conclusion: "Store the holder's own value in the lock. Compare that value and delete the \
                     lock in one step.",
        sources: &[Source {
            what: "Redis, Distributed Locks with Redis: the script that releases",
            address: "https://redis.io/docs/latest/develop/use/patterns/distributed-locks/",
        }],
    },
    Lesson {
        name: "full-memory",
        question: "The lock shares its Redis with a cache. What happens when the memory is full?",
        steps: &[step!(
            "evicted-lock.toml",
            "A lock is a key like any other: Redis evicts it to make room."
        )],
        conclusion: "Redis may evict the keys of a cache, but never a lock.",
        sources: &[Source {
            what: "Redis, Key eviction",
            address: "https://redis.io/docs/latest/develop/reference/eviction/",
        }],
    },
];
