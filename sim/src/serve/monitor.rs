//! Learns from a real server which keys are deleted and which expire.

use std::path::Path;

use bytes::Bytes;
use fencepost_models::note::Note;
use fencepost_models::redis::resp::{Reply, ReplyDecoder, encode_command};

use super::real::Upstream;
use super::sockets::Sockets;

/// The server's option for these events. Source: `redis.conf`, `notify-keyspace-events`: E for events
/// by their name, g for commands such as `DEL`, x for expired keys.
pub const NOTIFIED: &str = "Egx";

const CHANNELS: &str = "__keyevent@*__:*";

/// A connection that has subscribed to the events.
#[derive(Default)]
pub struct Monitor {
    upstream: Option<Upstream>,
    decoder: ReplyDecoder,
}

impl Monitor {
    /// Returns the events since the last call.
    pub fn notes(&mut self, socket: &Path, sockets: &mut Sockets) -> Vec<Note> {
        let upstream = self.upstream.get_or_insert_with(|| {
            let mut upstream = Upstream::default();
            let subscribe =
                ["PSUBSCRIBE", CHANNELS].map(|word| Bytes::from_static(word.as_bytes()));
            encode_command(&subscribe, &mut upstream.output);
            upstream
        });
        let (data, is_open) = upstream.exchange(socket, sockets);
        self.decoder.feed(&data);
        let mut notes = Vec::new();
        while let Ok(Some(reply)) = self.decoder.next_reply() {
            notes.extend(note(&reply));
        }
        if !is_open {
            *self = Self::default();
        }
        notes
    }
}

fn note(reply: &Reply) -> Option<Note> {
    let Reply::Array(items) = reply else { return None };
    let [_, _, Reply::Bulk(channel), Reply::Bulk(key)] = &items[..] else { return None };
    let key = key.clone().into();
    match channel.rsplit(|byte| *byte == b':').next()? {
        b"del" => Some(Note::KeyDeleted { key }),
        b"expired" => Some(Note::KeyExpired { key }),
        _ => None,
    }
}
