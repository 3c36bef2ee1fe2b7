//! Lesson on locks in a database.

use super::{Lesson, Source, Step};

pub const LESSONS: &[Lesson] = &[Lesson {
    name: "database",
    question: "The lock is a row. Is that safer?",
    steps: &[
        step!(
            "lease-row-paused-holder.toml",
            "A row with an expiry is a lease. A pause breaks it as it breaks a key in Redis."
        ),
        step!(
            "pg-row-paused-holder.toml",
            "`FOR UPDATE` has no lease, but the server ends the idle transaction. The store with the \
             stock does not learn of that."
        ),
        cure!(
            "pg-row-one-transaction.toml",
            "The stock is in the same transaction. The buyer loses the lock and the means to write \
             at the same moment."
        ),
        step!(
            "pg-failover-lost-order.toml",
            "A standby becomes the primary before it has the last commit, and sells the piece again."
        ),
        cure!(
            "pg-failover-synchronous.toml",
            "The commit waits for the standby. The failover loses only an order that was never \
             confirmed."
        ),
    ],
    conclusion: "A row is no safer than a key if the data are elsewhere: the store still has to check \
                 tokens. If one transaction has the lock and the data, you need no tokens. Then the \
                 data are as safe as the commits of the database.",
    sources: &[
        Source {
            what: "PostgreSQL 15, Explicit Locking: row locks and advisory locks",
            address: "https://www.postgresql.org/docs/15/explicit-locking.html",
        },
        Source {
            what: "PostgreSQL 15, Failover",
            address: "https://www.postgresql.org/docs/15/warm-standby-failover.html",
        },
    ],
}];
