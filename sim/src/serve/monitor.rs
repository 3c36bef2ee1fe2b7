//! Learns from a real server which keys are deleted and which expire.

use std::path::Path;

use bytes::Bytes;
use fencepost_models::note::Note;
use fencepost_models::redis::resp::{Reply, ReplyDecoder, encode_command};

use super::real::Link;
use super::sockets::Sockets;

/// The server's option for these events. Source: `redis.conf`, `notify-keyspace-events`: E for events
/// by their name, g for commands such as `DEL`, x for expired keys.
pub const NOTIFIED: &str = "Egx";

const CHANNELS: &str = "__keyevent@*__:*";

/// A connection that has subscribed to the events.
#[derive(Default)]
pub struct Monitor {
    link: Option<Link>,
    decoder: ReplyDecoder,
}

impl Monitor {
    /// Returns the events since the last call.
    pub fn notes(&mut self, socket: &Path, sockets: &mut Sockets) -> Vec<Note> {
        let link = self.link.get_or_insert_with(|| {
            let mut link = Link::default();
            let subscribe =
                ["PSUBSCRIBE", CHANNELS].map(|word| Bytes::from_static(word.as_bytes()));
            encode_command(&subscribe, &mut link.output);
            link
        });
        let (data, is_open) = link.exchange(socket, sockets);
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
