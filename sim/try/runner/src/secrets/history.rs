//! Takes the secrets out of the history that a report shows.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use fencepost_core::message::Message;
use fencepost_core::note::{Name, Note};
use fencepost_protocols::{HIDDEN, Secrecy, secrecy_of_arguments};
use fencepost_redis::model::cluster::Body;
use fencepost_redis::model::resp::{CommandDecoder, Reply};
use fencepost_world::history::History;

use super::scripts::{self, Scripts};
use super::znodes::Hider;
use super::{Secrets, hidden_in_document};
use crate::readable::shortened;
use crate::servers::wire::Chunk;

/// The values that the copies and the user's commands have stored in Redis under the name of a secret.
#[derive(Clone, Debug, Default)]
pub struct Stored {
    pub by_commands: BTreeSet<String>,
    /// The arguments and strings that a script may have stored so.
    pub by_scripts: BTreeSet<String>,
}

impl Stored {
    fn has(&self, value: &str) -> bool {
        self.by_commands.contains(value) || self.by_scripts.contains(value)
    }

    pub fn of(history: &History) -> Self {
        // A counter under such a key must not hide each equal number.
        let secret = |(value, secrecy): (&String, Secrecy)| {
            let is_distinct = Secrecy::Likely.covers(value) || value.len() >= super::UNIQUE;
            (secrecy.covers(value) && is_distinct).then(|| value.clone())
        };
        let commands = commands(history);
        let (mut all, scripts) = (Self::default(), Scripts::among(&commands));
        for words in &commands {
            let Some((name, arguments)) = words.split_first() else { continue };
            let secrecies = secrecy_of_arguments(&name.to_ascii_lowercase(), arguments);
            all.by_commands.extend(arguments.iter().zip(secrecies).filter_map(secret));
            all.by_scripts.extend(scripts.arguments(words).into_iter().filter_map(secret));
            let literals = scripts::literals(words);
            all.by_scripts.extend(literals.iter().filter_map(|(value, of)| secret((value, *of))));
        }
        all
    }
}

/// Returns the distinct commands to the Redis of the run, and to each Redis among the servers of `--with`.
fn commands(history: &History) -> Vec<Vec<String>> {
    let (mut all, mut decoders) = (BTreeSet::new(), BTreeMap::new());
    for sent in history.messages() {
        if let Message::Redis(words) = &sent.message {
            all.insert(words.clone());
        } else if let Some(chunk) = sent.message.get::<Chunk>().filter(|it| it.request.is_some()) {
            let is_resp = chunk.bytes.starts_with(b"*");
            let entry = decoders
                .entry(sent.connection)
                .or_insert_with(|| is_resp.then(CommandDecoder::default));
            let Some(decoder) = entry else { continue };
            decoder.feed(&chunk.bytes);
            all.extend(std::iter::from_fn(|| decoder.next_command().ok()?.map(Arc::from)));
        }
    }
    let text = |word: &Bytes| String::from_utf8_lossy(word).into_owned();
    all.iter().map(|words| words.iter().map(text).collect()).collect()
}

/// Returns each word that a client has sent to Redis, and the path of each znode, in the order of the run.
pub fn words(history: &History) -> Vec<String> {
    let of_redis = history.messages().iter().flat_map(|it| match &it.message {
        Message::Redis(words) => &words[..],
        _ => &[],
    });
    let of_znodes = history.notes().filter_map(|it| match it.2 {
        Note::ZnodeCreated { path, .. } => Some(path.as_bytes()),
        _ => None,
    });
    let mut done = BTreeSet::new();
    let new = of_redis.chain(of_znodes).filter(|it| done.insert(*it));
    new.map(|it| String::from_utf8_lossy(it).into_owned()).collect()
}

impl Secrets {
    pub fn hide_in(&self, history: &mut History) {
        let words = Words { secrets: self, done: RefCell::default() };
        history.rewrite(&|it| words.message(it), &|it| words.note(it));
    }
}

struct Words<'s> {
    secrets: &'s Secrets,
    /// A polling client sends the same words very often.
    done: RefCell<BTreeMap<Bytes, Bytes>>,
}

impl Words<'_> {
    fn word(&self, word: &Bytes) -> Bytes {
        let hide = || {
            let text = String::from_utf8_lossy(word);
            match self.secrets.hidden(&text) {
                _ if self.secrets.stored.has(&text) && !self.secrets.lock_keys.contains(&*text) => {
                    HIDDEN.into()
                }
                hidden if hidden == text => word.clone(),
                // A Lua script has no values behind its names, as in `local token = ARGV[1]`.
                _ if text.contains("redis.call(") => hidden_in_document(&text).into(),
                hidden => hidden.into(),
            }
        };
        self.done.borrow_mut().entry(word.clone()).or_insert_with(hide).clone()
    }

    fn message(&self, message: &mut Message) {
        let command = |words: &Arc<[Bytes]>| words.iter().map(|it| self.word(it)).collect();
        match message {
            Message::Redis(words) => *words = command(words),
            Message::RedisStream(all) | Message::RedisSnapshot(all) => {
                *all = all.iter().map(command).collect()
            }
            Message::RedisReply(reply) => self.reply(reply),
            Message::ZooKeeper(packet) => Hider(&|it| self.word(it)).packet(Arc::make_mut(packet)),
            Message::ClusterBus(bus) if matches!(bus.body, Body::Publish { .. }) => {
                if let Body::Publish { channel, message, .. } = &mut Arc::make_mut(bus).body {
                    (*channel, *message) = (self.word(channel), self.word(message));
                }
            }
            // A real Redis has each value on a line of its own.
            Message::Bytes(bytes) => {
                let lines = bytes.split_inclusive(|it| *it == b'\n').flat_map(|line| {
                    let (value, end) = line.split_at(line.trim_ascii_end().len());
                    [self.word(&bytes.slice_ref(value)), bytes.slice_ref(end)]
                });
                *bytes = Vec::from_iter(lines).concat().into();
            }
            _ => {}
        }
    }

    fn reply(&self, reply: &mut Reply) {
        match reply {
            Reply::Bulk(it) | Reply::Error(it) | Reply::Status(it) => *it = self.word(it),
            Reply::Array(all) | Reply::Map(all) | Reply::Push(all) => {
                all.iter_mut().for_each(|it| self.reply(it))
            }
            _ => {}
        }
    }

    fn note(&self, note: &mut Note) {
        let hide = |name: &mut Name| *name = self.word(name.as_bytes()).into();
        match note {
            Note::Event { detail: text, .. } | Note::Remark { text } => {
                *text = shortened(&self.secrets.hidden(text))
            }
            Note::ZooKeeper { detail, .. } => *detail = self.secrets.hidden(detail),
            Note::KeySet { key, value, .. }
            | Note::MemberSet { key, member: value }
            | Note::MemberRemoved { key, member: value, .. }
            | Note::Granted { lock: key, owner: value, .. }
            | Note::SessionEnded { lock: key, owner: value, .. }
            | Note::Freed { lock: key, owner: value, .. } => {
                [key, value].into_iter().for_each(hide)
            }
            Note::KeyDeleted { key }
            | Note::KeyExpired { key }
            | Note::KeyEvicted { key }
            | Note::ZnodeCreated { path: key, .. }
            | Note::ZnodeDeleted { path: key, .. }
            | Note::Sharing { lock: key, .. }
            | Note::Permitted { lock: key, .. }
            | Note::Candidate { lock: key }
            | Note::Acquiring { lock: key, .. }
            | Note::Acquired { lock: key, .. }
            | Note::GaveUp { lock: key, .. }
            | Note::Releasing { lock: key, .. }
            | Note::Released { lock: key, .. }
            | Note::Abandoned { lock: key, .. }
            | Note::LockLost { lock: key, .. } => hide(key),
            _ => {}
        }
    }
}
