//! Lessons on fencing tokens and their limits.

use super::{Lesson, Source, Step};

pub const LESSONS: &[Lesson] = &[
    Lesson {
        name: "writes-alone",
        question: "Is it enough for the store to refuse late writes?",
        steps: &[
            step!(
                "writes-alone.toml",
                "The older holder's write arrives first. The store has seen no higher token yet, \
                 and takes it."
            ),
            cure!(
                "writes-alone-cure.toml",
                "The store has seen the newer holder's token at its read, so it refuses the older \
                 holder's write."
            ),
        ],
        conclusion: "If the store checks tokens only on writes, it puts the writes in order. To \
                     protect a read that a write depends on, the read must carry the token too.",
        sources: &[Source {
            what: "M. Kleppmann, \"How to do distributed locking\" (2016): fencing tokens",
            address: "https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html",
        }],
    },
    Lesson {
        name: "forgetful-server",
        question: "The lock server crashes and restarts. Does it still know the lock?",
        steps: &[
            step!(
                "restart-without-persistence.toml",
                "Without persistence, Redis forgets the lock and grants it again."
            ),
            cure!(
                "crash-aof-everysec.toml",
                "Redis wrote the lock to its file before it replied. The file survives the crash \
                 of the process."
            ),
            step!(
                "power-loss-aof-everysec.toml",
                "Redis had not synced the file, so a power loss removes the lock. The token \
                 counter is lost too: both holders get the same token, and fencing fails."
            ),
            cure!("power-loss-aof-always.toml", "Redis synced the file before it replied."),
        ],
        conclusion: "A lock server must not forget its grants, and above all not its token counter.",
        sources: &[Source {
            what: "Redis, Persistence: what each policy may lose",
            address: "https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/",
        }],
    },
    Lesson {
        name: "retry",
        question: "A buyer gets no answer and sends its order again. Does the store take it twice?",
        steps: &[
            step!(
                "retried-order.toml",
                "The store takes it twice, although the buyer held the lock all the time."
            ),
            cure!(
                "retried-order-numbered.toml",
                "The order has an id, so the store recognises it."
            ),
        ],
        conclusion: "A lock keeps other clients out. It does not make your own retry harmless. An \
                     id for the operation does.",
        sources: &[Source {
            what: "Stripe, \"Designing robust and predictable APIs with idempotency\" (2017)",
            address: "https://stripe.com/blog/idempotency",
        }],
    },
];
