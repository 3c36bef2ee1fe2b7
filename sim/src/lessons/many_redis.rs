//! Lessons on Sentinel, Cluster, RedLock and Redisson.

use super::{Lesson, Source, Step};

pub const LESSONS: &[Lesson] = &[
    Lesson {
        name: "failover",
        question: "The master dies, and a replica takes its place. What happens to the lock?",
        steps: &[
            step!(
                "sentinel-clean-failover.toml",
                "The replica has received the lock, and still has it as the new master."
            ),
            step!(
                "sentinel-lost-lock.toml",
                "The master answers before any replica has received the lock. No client has paused \
                 and no clock is wrong, but two buyers hold the lock."
            ),
            cure!(
                "sentinel-lost-lock-wait.toml",
                "The buyer accepts a grant only after a replica has acknowledged it."
            ),
            step!(
                "sentinel-lost-lock-fenced.toml",
                "Fencing alone does not help. The token counter is lost with the lock, so both \
                 holders get the same token."
            ),
            step!(
                "sentinel-wiped.toml",
                "Both replicas have acknowledged the lock. Then the master restarts without its \
                 data, and the replicas copy the empty data."
            ),
            step!(
                "sentinel-minority.toml",
                "The old master is not dead but cut off, and goes on granting the lock."
            ),
        ],
        conclusion: "A failover makes a service available again. It can lose writes that the old \
                     master had acknowledged, and the token counter with them.",
        sources: &[
            Source {
                what: "K. Kingsbury, \"Jepsen: Redis\" (2013): a lock in Redis with Sentinel",
                address: "https://aphyr.com/posts/283-jepsen-redis",
            },
            Source {
                what: "Redis, High availability with Sentinel",
                address: "https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/",
            },
            Source {
                what: "Redis, WAIT: what it does not guarantee",
                address: "https://redis.io/docs/latest/commands/wait/",
            },
        ],
    },
    Lesson {
        name: "cluster",
        question: "A cluster distributes the keys over several masters. Is a lock safer there?",
        steps: &[
            step!(
                "cluster-lost-lock.toml",
                "A lock is one key on one master, and that master's replication is asynchronous \
                 too."
            ),
            step!(
                "cluster-minority.toml",
                "A master in the minority goes on granting the lock for longer than the node \
                 timeout. Then it refuses writes, but that is too late."
            ),
            step!(
                "cluster-moving-slot.toml",
                "The lock's slot can move to another master while a buyer holds the lock. Nothing \
                 is lost."
            ),
            step!(
                "cluster-moving-slot-lost.toml",
                "The new master dies before its replica has received the lock, and the lock is \
                 lost."
            ),
            step!(
                "cluster-half-moved-slot.toml",
                "The move stops halfway. No master has both the lock and its token counter, so no \
                 client can take the lock."
            ),
        ],
        conclusion: "A cluster is for more data than one host can hold. It does not make a lock \
                     safer: each of its masters can fail over.",
        sources: &[Source {
            what: "Redis, Cluster specification: write safety",
            address: "https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/",
        }],
    },
    Lesson {
        name: "redlock",
        question: "RedLock needs a majority of five independent servers. Is that enough?",
        steps: &[
            step!(
                "redlock-restart-forgets.toml",
                "A server that restarts without its data votes twice, so two buyers have a \
                 majority."
            ),
            cure!(
                "redlock-delayed-restart.toml",
                "The server stays down for longer than a lease lasts. By then, every vote that it \
                 forgot is over."
            ),
            step!(
                "redlock-clock-jump.toml",
                "The clock of one server jumps forward, and its vote is over too early."
            ),
            step!(
                "redlock-paused-holder.toml",
                "RedLock is a lease like any other: its holder can pause for longer than it lasts."
            ),
            step!(
                "redlock-value-as-token.toml",
                "RedLock's random values have no order, so no store can use them as fencing tokens."
            ),
        ],
        conclusion: "RedLock survives the loss of servers, but it depends on every clock. It has \
                     no token that a store could check. Use it to save work, not to protect data \
                     that must be right.",
        sources: &[
            Source {
                what: "Redis, Distributed Locks with Redis: the algorithm",
                address: "https://redis.io/docs/latest/develop/use/patterns/distributed-locks/",
            },
            Source {
                what: "M. Kleppmann, \"How to do distributed locking\" (2016)",
                address: "https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html",
            },
            Source {
                what: "S. Sanfilippo, \"Is Redlock safe?\" (2016): the reply to Kleppmann",
                address: "http://antirez.com/news/101",
            },
        ],
    },
    Lesson {
        name: "watchdog",
        question: "Redisson renews a lease while the holder's process runs. Is its lock safe?",
        steps: &[
            step!(
                "redisson-crashed-holder.toml",
                "The watchdog dies with the process, and the lock is free after one lease at most."
            ),
            step!(
                "redisson-hung-holder.toml",
                "The holder hangs, but its watchdog does not. No other client gets the lock until \
                 the holder goes on."
            ),
            step!(
                "redisson-paused-holder.toml",
                "The pause stops the holder and its watchdog. The lease ends, and there are two \
                 holders."
            ),
            cure!(
                "redisson-paused-holder-fenced.toml",
                "`RFencedLock` gives each holder a token, and the store refuses the older one."
            ),
            step!(
                "redisson-lost-message.toml",
                "Redis wakes a waiting client with a message. If the message does not arrive, the \
                 client tries again when the lease is over."
            ),
        ],
        conclusion: "A watchdog shows that a process runs, not that its work makes progress. It \
                     allows short leases, but a paused process still loses its lock without \
                     noticing.",
        sources: &[Source {
            what: "Redisson, Locks and synchronizers",
            address: "https://redisson.pro/docs/data-and-services/locks-and-synchronizers/",
        }],
    },
];
