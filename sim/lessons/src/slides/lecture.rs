//! What the teacher says and asks, and which runs the slides show. A run is named by the arguments of `fencepost run`.

use self::Cue::{Ask, Say, SkipTo, Through};
use self::Scene::{Cards, Code, Compared, Diagram, Measured, Run, Sql, Table, Title};
use super::measures::{self, Rows};
use crate::lessons::class::{CHECK_AND_SET, CLAIM, Check};

type Text = &'static str;

pub struct Part {
    /// The addresses of its slides begin with it.
    pub name: Text,
    pub title: Text,
    pub scenes: &'static [Scene],
}

/// Each scene but a run or a comparison is one slide, and begins with its sentence.
pub enum Scene {
    Title(&'static [Text]),
    /// A label for the foot of the slides, the run, and the way through its steps.
    Run(Text, Text, &'static [Cue]),
    /// A run as lanes over time.
    Diagram(Text, Text),
    /// The diagrams of one seed, without and with a defence.
    Compared([(Text, Text); 2]),
    Cards(Text, &'static [(Text, &'static [Text])]),
    Table(Text, [Text; 3], &'static [[Text; 3]]),
    Measured(Text, [Text; 3], fn() -> Rows),
    /// A run, and commands that it has to send, each below a line about it.
    Code(Text, Text, &'static [(Text, Text)]),
    /// It has a line above the read, and one above the write.
    Sql(Text, Check, [Text; 2]),
}

/// A cue names a step by some of its words.
pub enum Cue {
    /// Shows a sentence above the machines as they are now.
    Say(Text),
    /// Shows the steps up to and including this one.
    Through(Text),
    /// Does the same for the step that answers a question, and asks the question before it.
    Ask(Text, Text),
    /// Leaves out the steps before this one, which the class has seen in another run.
    SkipTo(Text),
}

pub const TITLE: Text = "How a shop with a lock sells its last item twice";

pub const LECTURE: &[Part] = &[
    Part { name: "start", title: "Start", scenes: START },
    Part { name: "threads", title: "Threads", scenes: THREADS },
    Part { name: "redis", title: "Redis", scenes: REDIS },
    Part { name: "sentinel", title: "Sentinel", scenes: SENTINEL },
    Part { name: "redlock", title: "RedLock", scenes: REDLOCK },
    Part { name: "zookeeper", title: "ZooKeeper", scenes: ZOOKEEPER },
    Part { name: "choose", title: "Choose", scenes: CHOOSE },
];

const OVERSELLS: Text = "it has sold 2 items, but had 1";

const START: &[Scene] = &[
    Title(&[
        "Distributed locks, from two threads to ZooKeeper",
        "Each picture is a step of a run in the simulator fencepost.",
        "Step with → and ←, space, a clicker or a tap. F fills the screen.",
    ]),
    Cards(
        "What is your lock for: efficiency or correctness?",
        &[
            (
                "Efficiency",
                &[
                    "If the lock fails, work is wasted.",
                    "Two servers build the same report.",
                    "That may happen now and then.",
                ],
            ),
            (
                "Correctness",
                &[
                    "If the lock fails, data are damaged.",
                    "Two buyers pay for the last item.",
                    "Our shop must never allow that.",
                ],
            ),
        ],
    ),
];

const THREADS: &[Scene] = &[
    Run(
        "no lock",
        "race --set shop.buyers=2 --set shop.stock=1",
        &[
            Say(
                "Two threads of a shop each serve a buyer, and its database, the store, has one item left.",
            ),
            Say("Each buyer reads the stock, and then sends an order that writes one less."),
            Ask("buyer-2 has also seen 1 left. What does the store do with its order?", OVERSELLS),
        ],
    ),
    Run(
        "a lock in one process",
        "jvm-two-processes --set shop.buyers=2 --set backend.processes=1",
        &[
            Say("Now both threads take a lock inside their process, jvm-1, before they read."),
            Through("Thread 1 of jvm-1 gets"),
            SkipTo("buys"),
            Through("buys"),
            SkipTo("Thread 2 of jvm-1 gets"),
            Ask("Thread 2 had to wait for the lock. What does it read?", "0 left"),
            Say("The threads take turns, so the item is sold only once."),
        ],
    ),
    Run(
        "two processes",
        "jvm-two-processes --set shop.buyers=2",
        &[
            Say("The shop grows, and runs the same code in two processes."),
            Ask("jvm-1 holds the lock. Does jvm-2 have to wait?", "jvm-2 gets the lock, while"),
        ],
    ),
    Compared([
        (
            "Each process has a lock of its own, so two threads hold it at once.",
            "jvm-two-processes --set shop.buyers=2",
        ),
        (
            "With one lock for all threads, they take turns. So two processes need a lock that they share.",
            "jvm-two-processes --set shop.buyers=2 --set backend.processes=1 --set expect.violations=[]",
        ),
    ]),
];

const PAUSED: Text = "paused-holder --set shop.buyers=2 --set shop.browse=60s";
const PAUSED_TOKEN: Text =
    "paused-holder-reads-and-writes --set shop.buyers=2 --set shop.browse=60s";

const RELEASE: Text = "\
if redis.call('GET', KEYS[1]) == ARGV[1] then
  return redis.call('DEL', KEYS[1])
end
return 0";

const REDIS: &[Scene] = &[
    Code(
        "On one Redis, the lock is a key. The next runs show why it needs each part.",
        PAUSED,
        &[
            (
                "Take it with a new random value, and try again later on `nil`. We write the value of buyer-1 as ‹1›:",
                "SET lock:stock ‹value› NX PX 10000",
            ),
            ("Release it with this Lua script, as `EVAL ‹script› 1 lock:stock ‹value›`:", RELEASE),
        ],
    ),
    Run(
        "no expiry",
        "no-expiry --set shop.buyers=2",
        &[
            Say("SET NX sets the key only if it is absent. We first leave out PX, its expiry."),
            Ask("buyer-1 will never release the lock. When does buyer-2 get it?", "keeps the lock"),
        ],
    ),
    Run(
        "a plain DEL",
        "plain-del --set shop.buyers=2",
        &[
            SkipTo("buyer-2 gets the lock"),
            Say(
                "With PX, the lock is a lease of 10 s. Here, buyer-1 pauses for longer, just before its release.",
            ),
            Through("buyer-2 gets the lock"),
            SkipTo("buyer-2 pauses"),
            Ask(
                "buyer-1 releases the lock with a plain DEL. Whose key does it delete?",
                "removes the lock",
            ),
        ],
    ),
    Run(
        "a script compares",
        "plain-del-cure --set shop.buyers=2",
        &[
            SkipTo("no longer its own"),
            Say(
                "So each holder has a unique value, and the Lua script runs DEL only if its GET returns that value.",
            ),
            Through("no longer its own"),
        ],
    ),
    Run(
        "no token",
        PAUSED,
        &[
            SkipTo("buyer-1 reads"),
            Say(
                "Now the lock has all its parts. buyer-1 holds it, and the shop has one item left.",
            ),
            Through("pauses for 15 s"),
            Ask(
                "A garbage collection can cause such a pause. What happens to the lock?",
                "runs out",
            ),
            Through("buyer-2 buys"),
            SkipTo("wakes up"),
            Ask("buyer-1 saw 1 left, and now sends its order. Does the store take it?", OVERSELLS),
            Say(
                "A second look at the lock would not help, because the pause can come right after it.",
            ),
        ],
    ),
    Run(
        "Redisson's watchdog",
        "redisson-paused-holder --set shop.buyers=2 --set shop.hold=45s --set faults.1.when.after=25s --set duration=100s",
        &[
            Say(
                "Does a watchdog not solve that? Redisson keeps its lock in a hash, and renews the lease every 10 s.",
            ),
            Through("buyer-1 gets the lock"),
            SkipTo("renews the lease"),
            Ask(
                "The watchdog is a thread of the paused process. What happens to the lease?",
                "runs out",
            ),
            Through("buyer-2 gets the lock"),
        ],
    ),
    Cards(
        "A paused holder cannot know that its lease is over, so the store has to stop it.",
        &[
            (
                "1. The lock counts",
                &[
                    "Each holder gets a higher number than the one before.",
                    "This number is its fencing token.",
                ],
            ),
            (
                "2. The buyer sends",
                &[
                    "Each read and each order carries the token.",
                    "So even the read of a new holder shuts the old one out.",
                ],
            ),
            (
                "3. The store checks",
                &["It keeps the highest token that it has seen.", "It refuses every lower one."],
            ),
        ],
    ),
    Run(
        "token from Redis",
        PAUSED_TOKEN,
        &[
            SkipTo("wakes up"),
            Say(
                "The pause of 15 s runs again, and a script adds INCR to SET NX. buyer-2 has bought with token 2.",
            ),
            Ask(
                "buyer-1 sends its order with token 1. Does the store take it?",
                "refuses the order of buyer-1",
            ),
        ],
    ),
    Compared([
        ("The lease ends within the pause, and the order of buyer-1 comes too late.", PAUSED),
        (
            "With a token, there are still two holders, but the store refuses the old one.",
            PAUSED_TOKEN,
        ),
    ]),
];

const FAILOVER: Text = "sentinel-lost-lock";
const FAILOVER_TOKEN: Text = "sentinel-lost-lock-store-token";

const SENTINEL: &[Scene] = &[
    Code(
        "With Sentinel, the lock is the same key, on whichever server is the master.",
        FAILOVER,
        &[
            (
                "Ask a Sentinel for the master's address, and again after each lost connection:",
                "SENTINEL MASTERS",
            ),
            (
                "Take the lock there, and release it with the same script as before:",
                "SET lock:stock ‹value› NX PX 30000",
            ),
        ],
    ),
    Run(
        "no token",
        FAILOVER,
        &[
            Say(
                "One Redis can die, so two replicas copy the master, and three Sentinels watch it.",
            ),
            Say(
                "In this run, a purchase takes longer than a failover, and the lease is longer still.",
            ),
            Ask(
                "buyer-2 is still at work, and buyer-1 asks for the lock. What does the new master answer?",
                "buyer-1 gets the lock",
            ),
            SkipTo("buyer-2 buys"),
            Through(OVERSELLS),
            Say(
                "No buyer has paused: the failover lost the lock, because the master does not wait for its replicas.",
            ),
            Say(
                "The command WAIT can wait for one replica, but the Sentinels can promote the other one.",
            ),
        ],
    ),
    Diagram(
        "Split brain: a partition leaves buyer-1 with the old master, and both masters grant the lock.",
        "sentinel-minority",
    ),
    Cards(
        "Redis Cluster has several masters, but it loses a lock as Sentinel does.",
        &[
            (
                "One key, one master",
                &[
                    "The key of a lock is in one hash slot.",
                    "The other masters never have it, so no majority grants the lock.",
                ],
            ),
            (
                "The same loss",
                &[
                    "That master does not wait for its replicas.",
                    "A replica without the lock can take its place.",
                ],
            ),
        ],
    ),
    Run(
        "token from Redis",
        "sentinel-lost-lock-fenced",
        &[
            SkipTo("buyer-1 gets the lock"),
            Say(
                "The same failover runs again with tokens from Redis, and the old master has given buyer-2 token 1.",
            ),
            Ask("Which token does the new master give to buyer-1?", "with token 1"),
            SkipTo(OVERSELLS),
            Through(OVERSELLS),
            Say(
                "The failover has lost the token counter with the lock, and a crash of one Redis can do the same.",
            ),
        ],
    ),
    Compared([
        (
            "The master dies before a replica has the lock, so the new master grants it again.",
            FAILOVER,
        ),
        (
            "Now the store issues a token at each read. No failover of Redis can lose that token.",
            FAILOVER_TOKEN,
        ),
    ]),
    Sql(
        "The store's token needs only one more column.",
        CLAIM,
        [
            "Store a new random token, and read the stock:",
            "Write only if no other buyer has replaced it since, or else start again:",
        ],
    ),
];

const CLOCK: Text = "redlock-clock-jump";
const CLOCK_TOKEN: Text = "redlock-clock-jump-store-token";

const REDLOCK: &[Scene] = &[
    Code(
        "RedLock needs no failover: a buyer must get the lock from 3 of 5 independent servers.",
        CLOCK,
        &[
            (
                "Send this to all five. Three have to reply `OK`, well within the lease:",
                "SET lock:stock ‹value› EX 8 NX",
            ),
            ("Release it on all five, also after an attempt that has failed:", RELEASE),
        ],
    ),
    Cards(
        "A majority is not enough: the lock counts only for the validity that is left.",
        &[
            (
                "1. Measure",
                &["Note the time before the first request.", "Say that the replies take 0.5 s."],
            ),
            (
                "2. Subtract",
                &[
                    "The lease is 8 s. Allow 1 % for clock drift.",
                    "8 − 0.5 − 0.08 leaves 7.42 s for the work.",
                ],
            ),
            (
                "3. Or try again",
                &[
                    "Without a majority or any validity, release all five.",
                    "Then wait for a random time.",
                ],
            ),
        ],
    ),
    Diagram(
        "Without that check, slow replies give buyer-1 a lock whose lease of 0.2 s is already over.",
        "redlock-no-validity-check",
    ),
    Run(
        "a crash",
        "redlock-restart-forgets",
        &[
            Through("has forgotten"),
            Say(
                "A clean restart saves the keys. But redis-3 has crashed, and had not saved the lock.",
            ),
            Ask(
                "buyer-1 is still at work. Can buyer-2 get a majority too?",
                "buyer-2 gets the lock",
            ),
        ],
    ),
    Run(
        "a delayed restart",
        "redlock-delayed-restart",
        &[
            SkipTo("delays its restart"),
            Say("The same crash happens again, now with the remedy of RedLock's author, antirez."),
            Through("gets only 2 of 5"),
            Say(
                "redis-3 stays away until the lease of buyer-1 is over, so the restart does no harm.",
            ),
        ],
    ),
    Run(
        "a clock jump, no token",
        CLOCK,
        &[
            SkipTo("jumps forward"),
            Say("In a new run, buyer-1 has the same three servers, and none of them crashes."),
            Through("jumps forward"),
            Ask(
                "redis-3 measures the lease with this clock. What happens to the majority of buyer-1?",
                "runs out on redis-3",
            ),
            Through("buyer-2 gets the lock"),
            SkipTo(OVERSELLS),
            Through(OVERSELLS),
        ],
    ),
    Compared([
        ("One clock jump ends the lease on redis-3, and gives buyer-2 a majority too.", CLOCK),
        (
            "The store's token can refuse the rightful holder, but the item is sold only once.",
            CLOCK_TOKEN,
        ),
    ]),
    Sql(
        "antirez proposes check-and-set, which uses the lock's random value as the store's token.",
        CHECK_AND_SET,
        [
            "Each grant has a random value. Store it as the token, and read the stock:",
            "Write only if the token is still your own:",
        ],
    ),
    Cards(
        "Kleppmann and antirez disagree on whether RedLock is safe.",
        &[
            (
                "Martin Kleppmann",
                &[
                    "RedLock relies on clocks and on short pauses.",
                    "For correctness, take a lock with a growing token, such as ZooKeeper's.",
                ],
            ),
            (
                "antirez",
                &[
                    "A pause breaks every lease, and clocks can be kept from jumping.",
                    "A store that can check a token needs only a unique value.",
                ],
            ),
        ],
    ),
];

const SESSION: Text = "zookeeper-paused-holder --set lock.recipe=curator --set shop.browse=60s";
const SESSION_TOKEN: Text =
    "zookeeper-paused-holder-fenced --set lock.recipe=curator --set shop.browse=60s";

const ZOOKEEPER: &[Scene] = &[
    Code(
        "On ZooKeeper, the lock is a queue of znodes. Curator's InterProcessMutex sends these requests.",
        SESSION,
        &[
            (
                "Create an ephemeral sequential znode, which ends with your session. If the reply is lost, look for your random UUID in the names first:",
                "create2 /locks/stock/_c_‹uuid›-lock- ephemeral sequential",
            ),
            (
                "List the queue. If your znode ends with the lowest number, you hold the lock:",
                "getChildren /locks/stock",
            ),
            (
                "Otherwise watch your predecessor. When it is gone, list the queue again:",
                "getData /locks/stock/‹predecessor› watch",
            ),
            (
                "Release the lock. After a lost connection, repeat any of these last three calls:",
                "delete /locks/stock/‹own znode›",
            ),
        ],
    ),
    Run(
        "the leader dies",
        "zookeeper-leader-crash --seed 1",
        &[
            Say(
                "ZooKeeper keeps a queue of buyers on three servers, and the first in the queue holds the lock.",
            ),
            Say(
                "This run has ZooKeeper's own recipe. It names a znode x-‹1›-, with the session of buyer-1.",
            ),
            Ask(
                "The death of the master lost the lock on Sentinel. Is it lost here too?",
                "It has the lock of buyer-1",
            ),
            Say(
                "A majority has stored the lock and, unlike on Sentinel, only a server that has it can be elected.",
            ),
        ],
    ),
    Run(
        "a pause, no token",
        SESSION,
        &[
            SkipTo("joins the queue"),
            Say(
                "In a run with Curator, buyer-1 holds the lock, and its heartbeats keep its session alive.",
            ),
            Ask(
                "A session ends after 6 s of silence. What happens to its ephemeral znode?",
                "ends the session",
            ),
            Through("buyer-2 gets the lock"),
            SkipTo("buyer-2 buys"),
            Through("buyer-2 buys"),
            SkipTo("wakes up"),
            Ask(
                "All three servers agree that buyer-1 has lost the lock. Does that stop its order?",
                OVERSELLS,
            ),
        ],
    ),
    Compared([
        (
            "The session ends within the pause. A watch tells buyer-2 that the znode before its own is gone.",
            SESSION,
        ),
        (
            "The token is the znode's czxid, the id of the transaction that created it. It grows even under a new leader.",
            SESSION_TOKEN,
        ),
    ]),
];

const CHOOSE: &[Scene] = &[
    Table(
        "Each of these locks can have two holders, so the store has to check.",
        ["Lock", "Some causes of two holders", "The data stay right with"],
        &[
            ["One Redis", "a pause, or a crash", "the store's token, or check-and-set"],
            ["Sentinel", "a pause, or a failover", "the store's token, or check-and-set"],
            [
                "RedLock",
                "a pause, a clock jump, or a crash without a delayed restart",
                "the store's token, or check-and-set",
            ],
            ["ZooKeeper", "a pause, or a long partition", "either of these, or its `czxid`"],
        ],
    ),
    Compared([
        (
            "If Redis has the stock itself, a restart or a failover can bring a sold item back. No token helps.",
            "stock-in-redis-old-snapshot",
        ),
        (
            "So let Redis only filter the buyers, and let one conditional UPDATE in the store decide each sale.",
            "stock-in-redis-old-snapshot-cure",
        ),
    ]),
    Measured(
        "What does each lock cost? These runs have a simulated local network, and no fault.",
        ["Lock", "Time of a grant", "Messages in a wait of 10 s"],
        measures::costs,
    ),
    Measured(
        "A version column, which only a write raises, is enough if each write follows a read of its row.",
        ["Run", "The store's token", "A version column"],
        measures::defences,
    ),
    Cards(
        "If the store keeps the data right, what is the lock still for?",
        &[
            (
                "The lock saves work",
                &[
                    "Without it, each new token makes the buyer before start again.",
                    "With it, the buyers take turns.",
                ],
            ),
            (
                "The token saves data",
                &[
                    "It does not prevent two holders.",
                    "It protects only the store, so charge a card after the store has accepted the order.",
                ],
            ),
        ],
    ),
    Cards(
        "Choose by what a second holder costs you.",
        &[
            ("Efficiency", &["Take the simplest lock that you have.", "One Redis is enough."]),
            (
                "Correctness",
                &[
                    "Let the store check a token.",
                    "On Redis and RedLock, the store issues it.",
                    "ZooKeeper has its own.",
                ],
            ),
            (
                "No lock",
                &[
                    "You need none if one statement makes the whole change:",
                    "`UPDATE stock` `SET items = items - 1` `WHERE id = :id` `AND items > 0`",
                ],
            ),
        ],
    ),
];
