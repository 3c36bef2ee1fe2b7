//! A Redis with an append-only file, on a disk that does what the test says.

mod beside_redis;
mod flushing;
mod restart;
mod snapshots;

use bytes::Bytes;

use super::AOF_FILE;
use crate::machine::{Boot, ConnectionId, DiskOperation, Effect, Files, Input, NodeId, TimerId};
use crate::message::Message;
use crate::model::resp::CommandDecoder;
use crate::model::server::{AppendFsync, MaxmemoryPolicy, Persistence, RedisSettings, Server};
use crate::note::Note;
use crate::process::testing::{Driven, boot};
use crate::time::{LocalClock, Wall};

const START_MS: u64 = 1_795_597_700_000;
const CRON: TimerId = TimerId(0);
const LOADED: TimerId = TimerId(1);

fn words(line: &str) -> Vec<Bytes> {
    let mut decoder = CommandDecoder::default();
    decoder.feed(line.as_bytes());
    decoder.feed(b"\n");
    decoder.next_command().expect("is well formed").expect("is complete")
}

/// A server, its clocks and its disk.
struct Bench {
    driven: Driven<Server>,
    settings: RedisSettings,
    policy: AppendFsync,
    /// What has happened, a line each.
    story: Vec<String>,
}

impl Bench {
    fn new(policy: AppendFsync) -> Self {
        Self::with(policy, RedisSettings::default())
    }

    fn with(policy: AppendFsync, settings: RedisSettings) -> Self {
        let mut driven = Driven::of(server(settings, policy, &[], START_MS));
        driven.wall_offset_ms = START_MS;
        Self { driven, settings, policy, story: Vec::new() }
    }

    /// The process ends and begins anew with the file as it is.
    fn restart(&mut self) {
        self.driven.machine = server(self.settings, self.policy, self.file(), self.wall_ms());
        self.driven.disk_calls.clear();
        self.give(Input::Started);
    }

    fn pass(&mut self, millis: u64) {
        self.driven.skip(millis);
    }

    fn wall_ms(&self) -> u64 {
        self.driven.clock().wall.as_millis()
    }

    fn file(&self) -> &[u8] {
        self.driven.disk.file(AOF_FILE)
    }

    fn give(&mut self, input: Input<'_>) {
        self.story.extend(self.driven.handle(input).into_iter().filter_map(describe));
    }

    /// A client's command; gives what happens.
    fn command(&mut self, client: u32, line: &str) -> Vec<String> {
        let message = Message::Redis(words(line).into());
        self.give(Input::Message { connection: ConnectionId(client), message: &message });
        self.story()
    }

    /// The disk is done with what it was asked for first.
    fn disk(&mut self) -> Vec<String> {
        let token = self.driven.disk_calls.front().expect("the disk has something to do").0;
        self.story
            .extend(self.driven.finish_disk(token).into_iter().flatten().filter_map(describe));
        self.story()
    }

    /// `serverCron` runs.
    fn tick(&mut self) -> Vec<String> {
        self.give(Input::Timer(CRON));
        self.story()
    }

    /// Carries out a command on a disk that is done at once; gives the reply.
    fn done(&mut self, line: &str) -> String {
        let mut story = self.command(1, line);
        while !self.driven.disk_calls.is_empty() {
            story.extend(self.disk());
        }
        let reply = story.iter().find_map(|line| line.strip_prefix("to 1: "));
        reply.expect("a reply").to_owned()
    }

    fn story(&mut self) -> Vec<String> {
        std::mem::take(&mut self.story)
    }

    /// What the file holds, a command each.
    fn commands(&self) -> Vec<Vec<Bytes>> {
        let mut decoder = CommandDecoder::default();
        decoder.feed(self.file());
        let next = || decoder.next_command().expect("is well formed");
        std::iter::from_fn(next).collect()
    }
}

fn describe(effect: Effect) -> Option<String> {
    Some(match effect {
        Effect::Send { connection, message: Message::RedisReply(reply) } => {
            let mut bytes = Vec::new();
            reply.encode(&mut bytes);
            format!("to {}: {}", connection.0, bytes.trim_ascii_end().escape_ascii())
        }
        Effect::Close { connection } => format!("close {}", connection.0),
        Effect::Because(input) => format!("because of {}", input.0),
        Effect::Note(note) => format!("{}: {}", note.kind(), key_of(&note)),
        Effect::Disk { operation: DiskOperation::Append { file, bytes }, .. } => {
            assert_eq!(file, AOF_FILE);
            format!("write {} bytes", bytes.len())
        }
        Effect::Disk { operation: DiskOperation::Replace { file, bytes }, .. } => {
            assert_eq!(file, AOF_FILE);
            format!("replace by {} bytes", bytes.len())
        }
        Effect::Disk { operation: DiskOperation::Sync { .. }, .. } => "sync".to_owned(),
        _ => return None,
    })
}

fn server(settings: RedisSettings, policy: AppendFsync, file: &[u8], wall_ms: u64) -> Server {
    let files = Files::from([(AOF_FILE, Bytes::copy_from_slice(file))]);
    let boot = Boot {
        files: if file.is_empty() { Files::new() } else { files },
        clock: LocalClock { wall: Wall::from_nanos(wall_ms * 1_000_000), ..LocalClock::default() },
        ..boot(NodeId(0))
    };
    let persistence = Persistence::Aof(policy);
    Server::new(boot, RedisSettings { persistence, ..settings })
}

fn key_of(note: &Note) -> String {
    match note {
        Note::KeySet { key, value, expires_at_ms } => {
            let until =
                expires_at_ms.map(|at_ms| format!(" until {}", at_ms.saturating_sub(START_MS)));
            format!("{key} = {value}{}", until.unwrap_or_default())
        }
        Note::KeyDeleted { key } | Note::KeyExpired { key } | Note::KeyEvicted { key } => {
            key.to_string()
        }
        _ => String::new(),
    }
}
