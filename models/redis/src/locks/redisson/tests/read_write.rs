//! The scripts of the read-write lock in a Redis, and what its clients make of messages.

use super::scripts::Server;
use super::*;
use crate::locks::ReadWrite;
use crate::locks::redisson::read_write::{
    LOCK_READ, LOCK_WRITE, RENEW_READ, UNLOCK_READ, UNLOCK_WRITE,
};

/// The start of the names of a reader's keys.
fn timeouts(holder: &str) -> String {
    format!("{{lock}}:{holder}:rwlock_timeout")
}

impl Server {
    fn read(&mut self, holder: &str) -> Reply {
        let (timeouts, writer) = (timeouts(holder), format!("{holder}:write"));
        self.run(&["EVAL", LOCK_READ, "2", "lock", &timeouts, "30000", holder, &writer])
    }

    fn leave_read(&mut self, holder: &str) -> Reply {
        let (timeouts, latch) = (timeouts(holder), format!("latch:{}", self.now_ms));
        let keys = ["lock", "channel", &timeouts, "{lock}", &latch];
        let arguments = ["0", holder, "PUBLISH", "20000"];
        self.now_ms += 1;
        self.run(&[&["EVAL", UNLOCK_READ, "5"], &keys[..], &arguments].concat())
    }

    fn renew_read(&mut self, holder: &str) -> Reply {
        self.run(&["EVAL", RENEW_READ, "2", "lock", "{lock}", "30000", holder])
    }

    fn write(&mut self, holder: &str) -> Reply {
        self.run(&["EVAL", LOCK_WRITE, "1", "lock", "30000", &format!("{holder}:write")])
    }

    fn leave_write(&mut self, holder: &str) -> Reply {
        let (writer, latch) = (format!("{holder}:write"), format!("latch:{}", self.now_ms));
        let keys = ["lock", "channel", &latch];
        let arguments = ["1", "30000", &writer, "PUBLISH", "20000"];
        self.now_ms += 1;
        self.run(&[&["EVAL", UNLOCK_WRITE, "3"], &keys[..], &arguments].concat())
    }

    fn rest(&mut self) -> Reply {
        self.run(&["PTTL", "lock"])
    }
}

#[test]
fn readers_share_the_lock_and_a_writer_waits_for_the_last_of_them() {
    let mut server = Server::new();
    assert_eq!(server.read("a:1"), Reply::Nil);
    server.now_ms += 10_000;
    assert_eq!(server.read("b:1"), Reply::Nil);
    assert_eq!(server.write("c:1"), Reply::Int(30_000));
    assert_eq!(server.leave_read("b:1"), Reply::Int(0));
    assert_eq!(server.rest(), Reply::Int(19_999), "what the other reader has left");
    assert_eq!(server.leave_read("b:1"), Reply::Nil, "IllegalMonitorStateException");
    assert_eq!(server.leave_read("a:1"), Reply::Int(1));
    assert_eq!(server.write("c:1"), Reply::Nil);
    assert_eq!(server.read("a:1"), Reply::Int(30_000));
}

#[test]
fn a_writer_may_read_and_goes_on_reading_when_it_leaves_the_write_lock() {
    let mut server = Server::new();
    assert_eq!([server.write("a:1"), server.read("a:1")], [Reply::Nil, Reply::Nil]);
    assert_eq!(server.read("b:1"), Reply::Int(30_000));
    assert_eq!(server.leave_write("a:1"), Reply::Int(1));
    assert_eq!(server.read("b:1"), Reply::Nil);
    assert_eq!(server.write("c:1"), Reply::Int(30_000));
}

#[test]
fn a_reader_that_wants_to_write_waits_for_itself() {
    let mut server = Server::new();
    server.read("a:1");
    assert_eq!(server.write("a:1"), Reply::Int(30_000));
}

/// Its own key has expired, and no renewal brings it back.
#[test]
fn a_reader_whose_lease_is_over_is_renewed_until_the_next_reader_leaves() {
    let mut server = Server::new();
    server.read("a:1");
    server.now_ms += 20_000;
    server.read("b:1");
    server.now_ms += 20_000;
    assert_eq!(server.renew_read("a:1"), ints(&[1]), "the watchdog finds its field");
    assert_eq!(server.leave_read("b:1"), Reply::Int(1));
    assert_eq!(server.renew_read("a:1"), ints(&[0]));
    assert_eq!(server.write("c:1"), Reply::Nil);
}

fn locks(host: &Host) -> ReadWrite<RLock> {
    RLock::read_write(host, SERVER, &settings())
}

#[test]
fn both_locks_have_the_same_thread_and_its_write_lock_has_a_name_of_its_own() {
    let mut bench = Bench::new(|host| async move {
        let ReadWrite { mut read, mut write, .. } = locks(&host);
        write.acquire().await;
        assert!(read.acquire().await.shared);
    });
    bench.connected(0);
    let writer = only(&mut bench)[4].clone();
    assert!(writer.ends_with(":1:write"), "{writer}");
    bench.reply(1, Reply::Nil);
    let words = only(&mut bench);
    let [_, number, key, timeouts, lease, reader, as_writer] = &words[..] else {
        panic!("{words:?}")
    };
    assert_eq!([number, key, lease], ["2", "lock:stock", "30000"]);
    assert_eq!((as_writer, &format!("{reader}:write")), (&writer, &writer));
    assert_eq!(*timeouts, format!("{{lock:stock}}:{reader}:rwlock_timeout"));
}

/// A client that waits for the write lock, and is woken by this message while it asks for the second time.
fn woken_early_by(message: &'static str) -> Bench {
    const CHANNEL: &str = "redisson_rwlock:{lock:stock}";
    let mut bench = client(1, 1, |host| locks(host).write);
    bench.connected(0);
    only(&mut bench);
    bench.reply(1, Reply::Int(30_000));
    bench.connected(2);
    assert_eq!(only(&mut bench), ["SUBSCRIBE", CHANNEL]);
    bench.reply(3, Reply::Array(vec![bulk("subscribe"), bulk(CHANNEL), Reply::Int(1)]));
    only(&mut bench);
    bench.reply_on(4, 1, Reply::Array(vec![bulk("message"), bulk(CHANNEL), bulk(message)]));
    bench.reply_on(5, 0, Reply::Int(29_997));
    bench
}

#[test]
fn the_message_of_a_reader_is_kept_and_that_of_a_writer_is_missed() {
    assert_eq!(only(&mut woken_early_by("0"))[0], "EVALSHA", "it tries again at once");
    let mut bench = woken_early_by("1");
    nothing(&mut bench);
    bench.time(30_001);
    nothing(&mut bench);
    bench.time(30_002);
    assert_eq!(only(&mut bench)[0], "EVALSHA", "when the lease is over that it knows of");
}

#[test]
fn the_message_of_a_writer_wakes_who_sleeps() {
    let mut bench = woken_early_by("1");
    let channel = bulk("redisson_rwlock:{lock:stock}");
    bench.reply_on(6, 1, Reply::Array(vec![bulk("message"), channel, bulk("1")]));
    assert_eq!(only(&mut bench)[0], "EVALSHA");
}
