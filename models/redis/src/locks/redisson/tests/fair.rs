//! What the fair lock sends, and what its scripts make of the queue.

use super::*;
use crate::locks::redisson::fair::FairLockSettings;
use crate::locks::redisson::scripts::{LEAVE_QUEUE, LOCK_FAIR, UNLOCK_FAIR};
use crate::model::engine::Engine;
use crate::time::Wall;

const QUEUE: &str = "redisson_lock_queue:{lock:stock}";
const TIMEOUTS: &str = "redisson_lock_timeout:{lock:stock}";

fn fair(host: &Host) -> RLock {
    RLock::fair(host, SERVER, FairLockSettings::default())
}

/// The thread in a script that asks for a fair lock, after its other words were looked at.
fn thread_of(command: &[String], place_lasts_ms: &str) -> String {
    let [name, number, keys @ .., lease, thread, place_lasts, _now] = command else {
        panic!("{command:?}")
    };
    assert_eq!([name, number], ["EVALSHA", "3"]);
    assert_eq!(keys, ["lock:stock", QUEUE, TIMEOUTS]);
    assert_eq!([lease, place_lasts], ["30000", place_lasts_ms]);
    thread.clone()
}

#[test]
fn each_waiting_thread_has_a_place_for_five_minutes_and_a_channel_of_its_own() {
    let mut bench = client(1, 1, fair);
    bench.connected(0);
    let thread = thread_of(&only(&mut bench), "300000");
    bench.reply(1, Reply::Int(30_000));
    bench.connected(2);
    let channel = format!("{CHANNEL}:{thread}");
    assert_eq!(only(&mut bench), ["SUBSCRIBE", &channel]);
}

#[test]
fn a_thread_that_is_told_to_wait_for_no_time_asks_again_at_once() {
    let mut bench = client(1, 1, fair);
    bench.connected(0);
    only(&mut bench);
    bench.reply(1, Reply::Int(30_000));
    bench.connected(2);
    only(&mut bench);
    bench.reply(3, Reply::Array(vec![bulk("subscribe"), bulk(CHANNEL), Reply::Int(1)]));
    thread_of(&only(&mut bench), "300000");
    bench.reply_on(4, 0, Reply::Int(0));
    bench.time(4);
    thread_of(&only(&mut bench), "300000");
}

#[test]
fn a_try_that_gives_up_leaves_the_queue() {
    let mut bench = Bench::new(|host| async move {
        let mut lock = Guarded::new(host.clone(), fair(&host));
        assert!(lock.acquire_within(Some(Duration::from_secs(2))).await.is_none());
    });
    bench.connected(0);
    let thread = thread_of(&only(&mut bench), "2000");
    bench.reply(1, Reply::Int(30_000));
    bench.time(2_000);
    assert_eq!(only(&mut bench), ["EVALSHA", "2", QUEUE, TIMEOUTS, &thread, "2000"]);
}

/// A Redis whose clients all have its time, unless a test says otherwise.
struct Server {
    engine: Engine,
    now_ms: u64,
}

impl Server {
    fn new() -> Self {
        Self { engine: Engine::default(), now_ms: 1_000_000 }
    }

    fn run(&mut self, words: &[&str]) -> Reply {
        let words: Vec<Bytes> = words.iter().map(|word| Bytes::from(word.to_string())).collect();
        self.engine.execute(&words, Wall::from_nanos(self.now_ms * 1_000_000))
    }

    fn lock(&mut self, thread: &str) -> Reply {
        self.lock_at(thread, self.now_ms)
    }

    /// A client asks whose clock shows that time.
    fn lock_at(&mut self, thread: &str, clock_ms: u64) -> Reply {
        let clock = clock_ms.to_string();
        let head = ["EVAL", LOCK_FAIR, "3", "lock", "queue", "timeouts", "30000"];
        self.run(&[&head[..], &[thread, "300000", &clock]].concat())
    }

    fn unlock(&mut self, thread: &str) -> Reply {
        let (clock, latch) = (self.now_ms.to_string(), format!("{thread} {}", self.now_ms));
        let head = ["EVAL", UNLOCK_FAIR, "5", "lock", "queue", "timeouts", "channel", &latch];
        self.run(&[&head[..], &["0", "30000", thread, &clock, "PUBLISH", "20000"]].concat())
    }

    fn queue(&mut self) -> Vec<Reply> {
        match self.run(&["LRANGE", "queue", "0", "-1"]) {
            Reply::Array(threads) => threads,
            reply => panic!("{reply:?}"),
        }
    }
}

#[test]
fn who_came_first_gets_the_lock_first() {
    let mut server = Server::new();
    assert_eq!(server.lock("a"), Reply::Nil);
    assert_eq!(server.lock("b"), Reply::Int(30_000));
    assert_eq!(server.lock("c"), Reply::Int(330_000), "the place of b lasts for so long");
    assert_eq!(server.lock("c"), Reply::Int(30_000), "c has its place");
    assert_eq!(server.unlock("a"), Reply::Int(1));
    assert_eq!(server.lock("c"), Reply::Int(0), "the lock is free, and b comes first");
    assert_eq!(server.lock("b"), Reply::Nil);
    assert_eq!(server.queue(), [bulk("c")]);
}

#[test]
fn a_dead_thread_keeps_its_place_until_its_time_is_over() {
    let mut server = Server::new();
    server.lock("a");
    server.lock("dead");
    server.lock("c");
    server.unlock("a");
    server.now_ms += 329_999;
    assert_eq!(server.lock("c"), Reply::Int(0));
    server.now_ms += 1;
    assert_eq!(server.lock("c"), Reply::Nil);
}

#[test]
fn a_clock_that_is_ahead_removes_the_others_from_the_queue() {
    let mut server = Server::new();
    server.lock("a");
    server.lock("b");
    let ahead = server.now_ms + 600_000;
    assert_eq!(server.lock_at("c", ahead), Reply::Int(30_000));
    assert_eq!(server.queue(), [bulk("c")]);
}

#[test]
fn who_gives_up_leaves_the_queue_and_those_behind_it_come_sooner() {
    let mut server = Server::new();
    for thread in ["a", "b", "c"] {
        server.lock(thread);
    }
    server.run(&["EVAL", LEAVE_QUEUE, "2", "queue", "timeouts", "b", "300000"]);
    assert_eq!(server.queue(), [bulk("c")]);
    let until = server.run(&["ZSCORE", "timeouts", "c"]);
    assert_eq!(until, Reply::Bulk(Bytes::from("1330000")), "as if b had never been there");
}

#[test]
fn an_unlock_after_the_lease_succeeds_unless_another_thread_has_the_lock() {
    let mut server = Server::new();
    server.lock("a");
    server.now_ms += 30_001;
    assert_eq!(server.unlock("a"), Reply::Int(1));
    server.lock("b");
    server.now_ms += 1;
    assert_eq!(server.unlock("a"), Reply::Nil, "IllegalMonitorStateException");
}
