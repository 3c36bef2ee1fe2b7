//! Lessons on leases, pauses and clocks.

use super::{Lesson, Source, Step};

pub const LESSONS: &[Lesson] = &[
    Lesson {
        name: "paused-holder",
        question: "What happens if a client pauses for longer than the lease of its lock?",
        steps: &[
            step!(
                "paused-holder.toml",
                "The lease ends while buyer-1 is paused, and buyer-2 gets the lock. buyer-1 does \
                 not notice. When it wakes, it sells a piece that is already sold."
            ),
            cure!(
                "paused-holder-writes.toml",
                "The seed, the pause and the two holders are the same. The store refuses the older \
                 token, and the shop sells exactly its stock."
            ),
            step!(
                "paused-holder-reads-and-writes.toml",
                "The store refuses the first holder's token as soon as the second holder has read \
                 the stock."
            ),
        ],
        conclusion: "A lease cannot stop a holder that does not know that its lease is over. Only \
                     the store can, if every request carries a token that grows with every grant.",
        sources: &[
            Source {
                what: "M. Kleppmann, \"How to do distributed locking\" (2016)",
                address: "https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html",
            },
            Source {
                what: "C. Gray, D. Cheriton, \"Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency\" (1989)",
                address: "https://dl.acm.org/doi/10.1145/74850.74870",
            },
        ],
    },
    Lesson {
        name: "late-write",
        question: "No process pauses. Can a write still arrive after its client has lost the lock?",
        steps: &[
            step!(
                "late-write.toml",
                "The client sent the write in time. It arrives after the lease is over."
            ),
            cure!(
                "late-write-writes.toml",
                "The store refuses the late write because of its token."
            ),
            step!(
                "late-write-released.toml",
                "There is never more than one holder, and the shop still oversells."
            ),
        ],
        conclusion: "A lock orders the clients, not their messages. The store must refuse a write \
                     that arrives too late.",
        sources: &[
            Source {
                what: "GitHub, \"Downtime last Saturday\" (2012): packets that arrived a minute and a half late",
                address: "https://github.blog/2012-12-26-downtime-last-saturday/",
            },
            Source {
                what: "M. Burrows, \"The Chubby lock service for loosely-coupled distributed systems\" (2006): sequencers and lock-delay",
                address: "https://research.google/pubs/the-chubby-lock-service-for-loosely-coupled-distributed-systems/",
            },
        ],
    },
    Lesson {
        name: "clocks",
        question: "A lease is measured by clocks. What if one of them is wrong?",
        steps: &[
            step!(
                "clock-jump-forward.toml",
                "The server's clock jumps forward, and the lease is over too early."
            ),
            step!(
                "clock-jump-backward.toml",
                "The server's clock jumps back, and the lease lasts longer. That costs time and \
                 does no other harm."
            ),
            step!(
                "clock-that-was-ahead.toml",
                "Redis grants the lock while its clock is an hour ahead. When the clock is right \
                 again, the lease lasts an hour longer."
            ),
            step!(
                "slow-client-clock.toml",
                "The client checks its lease before it writes, but its own clock is slow."
            ),
        ],
        conclusion: "A lease is safe if all clocks run at nearly the same rate and never jump. \
                     Tokens need no clock.",
        sources: &[
            Source {
                what: "Cloudflare, \"How and why the leap second affected Cloudflare DNS\" (2017): a clock that ran backwards",
                address: "https://blog.cloudflare.com/how-and-why-the-leap-second-affected-cloudflare-dns/",
            },
            Source {
                what: "Redis, EXPIRE: expiry by the wall clock",
                address: "https://redis.io/docs/latest/commands/expire/",
            },
        ],
    },
];
