//! A real Redis whose clock stands still between steps, so that lifetimes are exact on any machine.

use std::collections::BTreeMap;
use std::fs::File;
use std::process::Command;

use bytes::Bytes;
use fencepost_redis::model::resp::Reply;

use super::generate::{Step, THREADS};
use super::output;
use crate::real::{Connection, Redis};

/// Lists each key with its lifetime and its content.
const LIST_KEYS: &str = "\
local readers = {string = {'get'}, hash = {'hgetall'}, list = {'lrange', 0, -1}, zset = {'zrange', 0, -1, 'withscores'}}
local lines = {}
for place, key in ipairs(redis.call('keys', '*')) do
  local reader = readers[redis.call('type', key).ok]
  local content = redis.call(reader[1], key, unpack(reader, 2))
  lines[place] = key .. ' ' .. redis.call('pttl', key) .. 'ms ' .. (content[1] and table.concat(content, ' ') or content)
end
table.sort(lines)
return table.concat(lines, '; ')";

/// All that clients can see of one call.
#[derive(Debug, PartialEq, Eq)]
pub struct Effect {
    pub reply: Reply,
    keys: Reply,
    messages: Vec<Vec<Reply>>,
    /// The number of events for each key. `WAIT` and `WATCH` also see a write that leaves a key as it was.
    written: BTreeMap<Bytes, u32>,
}

pub struct Server {
    caller: Connection,
    listener: Connection,
    clock: File,
    now_ms: u64,
    _redis: Redis,
}

impl Server {
    pub fn start() -> Self {
        let source = concat!(env!("CARGO_MANIFEST_DIR"), "/against_redis/libraries/clock.c");
        let library = concat!(env!("CARGO_TARGET_TMPDIR"), "/clock.so");
        output(Command::new("cc").args(["-shared", "-fPIC", "-o", library, source]));
        // The events of expiry are left out, since they come from a timer in real time.
        let events = ["--notify-keyspace-events", "Kg$lhz"];
        let redis = Redis::start_with(&events, &[("LD_PRELOAD", library)]);
        let clock = File::create(redis.folder().join("clock")).expect("can be written");
        let mut listener = redis.connect();
        listener.call(&words("PSUBSCRIBE *"));
        listener.call(&words("SSUBSCRIBE channel"));
        for thread in THREADS {
            listener.call(&words(&format!("SSUBSCRIBE channel:{thread}")));
        }
        Self { caller: redis.connect(), listener, clock, now_ms: 0, _redis: redis }
    }

    pub fn clear(&mut self) {
        assert_eq!(self.caller.call(&words("FLUSHDB")), Reply::OK);
    }

    /// Plays a step with this script. `call` has the number of keys, the keys and the arguments.
    pub fn play(&mut self, step: &Step, script: &str, call: &str) -> Effect {
        self.now_ms += step.after_ms;
        self.clock.set_len(self.now_ms).expect("can be written");
        if let Some(key) = &step.evicted {
            self.caller.call(&words(&format!("DEL {key}")));
            self.heard();
        }
        let limit = words(&format!("CONFIG SET maxmemory {}", u8::from(step.is_full)));
        self.caller.send_all(&[&limit, &eval(script, call), &eval(LIST_KEYS, "0")]);
        assert_eq!(self.caller.reply(), Reply::OK);
        let reply = match self.caller.reply() {
            // The rest of the error has the script's SHA-1 and a line number.
            Reply::Error(text) if text.starts_with(b"OOM") => Reply::Error(text.slice(..3)),
            reply => reply,
        };
        let keys = self.caller.reply();
        assert!(matches!(keys, Reply::Bulk(_)), "{keys:?}");
        let (messages, written) = self.heard();
        Effect { reply, keys, messages, written }
    }

    /// Returns the messages and the written keys since the last call.
    fn heard(&mut self) -> (Vec<Vec<Reply>>, BTreeMap<Bytes, u32>) {
        let (mut messages, mut written) = (Vec::new(), BTreeMap::new());
        self.listener.send(&words("PING"));
        loop {
            let Reply::Array(parts) = self.listener.reply() else { panic!("is no message") };
            match &parts[..] {
                [Reply::Bulk(kind), _] if kind == "pong" => return (messages, written),
                [_, _, Reply::Bulk(channel), _] if channel.starts_with(b"__keyspace") => {
                    *written.entry(channel.clone()).or_default() += 1;
                }
                _ => messages.push(parts),
            }
        }
    }
}

fn eval(script: &str, call: &str) -> Vec<Bytes> {
    [vec!["EVAL".into(), script.to_owned().into()], words(call)].concat()
}

fn words(line: &str) -> Vec<Bytes> {
    line.split(' ').map(|word| word.to_owned().into()).collect()
}
