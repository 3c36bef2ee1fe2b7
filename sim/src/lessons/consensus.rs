//! Lessons on ZooKeeper and Curator: locks, and elections of a leader.

use super::{Lesson, Source, Step};

pub const LESSONS: &[Lesson] = &[
    Lesson {
        name: "sessions",
        question: "ZooKeeper does not lose acknowledged writes. Does that make its lock safe?",
        steps: &[
            step!(
                "zookeeper-leader-crash.toml",
                "The leader dies. The next leader knows the lock and its holder's session."
            ),
            step!(
                "zookeeper-paused-holder.toml",
                "A session is a lease: its holder can pause for longer than it lasts."
            ),
            cure!(
                "zookeeper-paused-holder-fenced.toml",
                "The id of the transaction that created the holder's node is a fencing token. It \
                 grows with every grant."
            ),
            step!(
                "zookeeper-minority-ignores.toml",
                "The client learns that it is disconnected, and keeps working."
            ),
            cure!(
                "zookeeper-minority-stops.toml",
                "The client stops as soon as it is disconnected, before another one gets the lock."
            ),
            step!(
                "zookeeper-minority-told-late.toml",
                "If the session is shorter than the server's `syncLimit`, the client learns too \
                 late that it is disconnected."
            ),
        ],
        conclusion: "Consensus keeps the servers consistent. It does not reach the client, which \
                     may be the last to learn that its lock is lost. But consensus provides a token \
                     that every store can check.",
        sources: &[
            Source {
                what: "P. Hunt et al., \"ZooKeeper: Wait-free coordination for Internet-scale systems\" (2010)",
                address: "https://www.usenix.org/conference/usenix-atc-10/zookeeper-wait-free-coordination-internet-scale-systems",
            },
            Source {
                what: "ZooKeeper, Recipes and Solutions: locks",
                address: "https://zookeeper.apache.org/doc/r3.8.0/recipes.html",
            },
            Source {
                what: "K. Kingsbury, \"Jepsen: Zookeeper\" (2013)",
                address: "https://aphyr.com/posts/291-jepsen-zookeeper",
            },
        ],
    },
    Lesson {
        name: "curator",
        question: "Curator hides the hard parts of ZooKeeper. Which of them are left?",
        steps: &[
            step!(
                "curator-lost-create-unprotected.toml",
                "The server creates a node, and its answer is lost. The node blocks every client, \
                 even the one that created it."
            ),
            cure!(
                "curator-lost-create.toml",
                "Curator puts a random number into the node's name, and finds the node by it."
            ),
            step!(
                "curator-protection-gap.toml",
                "Curator looks for the node once. If the connection breaks a second time, the node \
                 stays and blocks every client."
            ),
            step!("curator-lost.toml", "A client that stops at LOST stops too late."),
            step!(
                "curator-suspended.toml",
                "A client that stops at SUSPENDED stops in time, unless its server is cut off too \
                 and notices the cut only after the session is over."
            ),
            step!(
                "curator-kept-place.toml",
                "There is one more exception. A client that waits can lose its session and keep \
                 its old node in the queue. It can get the lock through that node, which the \
                 servers remove with the old session."
            ),
        ],
        conclusion: "Use Curator, stop at SUSPENDED, and let the store check the czxid all the \
                     same.",
        sources: &[
            Source {
                what: "Curator, Shared Reentrant Lock",
                address: "https://curator.apache.org/docs/recipes-shared-reentrant-lock",
            },
            Source {
                what: "Curator, Error Handling: what to do at SUSPENDED and LOST",
                address: "https://curator.apache.org/docs/errors",
            },
        ],
    },
    Lesson {
        name: "leaders",
        question: "An election chooses one leader. Can there be two, or none?",
        steps: &[
            step!(
                "leader-latch-paused-leader.toml",
                "The leader sleeps for longer than its session. The next one leads, and the first \
                 one wakes up in the middle of an order."
            ),
            cure!(
                "leader-latch-paused-leader-fenced.toml",
                "There are two leaders again. The store refuses the order of the first one by its \
                 token."
            ),
            step!(
                "leader-latch-old-node.toml",
                "The servers were down for a while. A client leads by the node of its old session, \
                 and does not notice that the servers remove that node."
            ),
            cure!(
                "leader-latch-own-session.toml",
                "The client looks whose the node is before it leads."
            ),
            step!(
                "leader-selector-no-requeue.toml",
                "All clients lose their connection for a moment. Each leaves the election, and \
                 none comes back."
            ),
            cure!(
                "leader-selector-requeue.toml",
                "Each client takes part again as soon as it is connected."
            ),
        ],
        conclusion: "A leader holds a lock for as long as it works, so it is exposed to every \
                     outage. Stop at SUSPENDED, take part in the next election, and let the store \
                     check a token: two clients can believe that they lead.",
        sources: &[
            Source {
                what: "Curator, Leader Latch",
                address: "https://curator.apache.org/docs/recipes-leader-latch",
            },
            Source {
                what: "Curator, Leader Election",
                address: "https://curator.apache.org/docs/recipes-leader-election",
            },
            Source {
                what: "CURATOR-696: Double leader for LeaderLatch (2023)",
                address: "https://issues.apache.org/jira/browse/CURATOR-696",
            },
        ],
    },
];
