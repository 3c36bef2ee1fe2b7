//! Learns from a real server which keys are deleted, expire or get a lease.

use std::path::Path;

use bytes::Bytes;
use fencepost_models::machine::InputId;
use fencepost_models::note::Note;
use fencepost_models::redis::resp::{Reply, ReplyDecoder, encode_command};

use super::leases::{self, Leases};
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
    leases: Leases,
}

impl Monitor {
    /// Returns the events since the last call, each with its request if that is known.
    pub fn notes(&mut self, socket: &Path, sockets: &mut Sockets) -> Vec<(Option<InputId>, Note)> {
        let upstream = self.upstream.get_or_insert_with(|| {
            let mut upstream = Upstream::default();
            let subscribe = [
                "PSUBSCRIBE".into(),
                CHANNELS.into(),
                Bytes::from(format!("{}*", leases::CHANNEL)),
            ];
            encode_command(&subscribe, &mut upstream.output);
            upstream
        });
        let (data, is_open) = upstream.exchange(socket, sockets);
        self.decoder.feed(&data);
        let mut notes = Vec::new();
        while let Ok(Some(reply)) = self.decoder.next_reply() {
            notes.extend(note(&reply, &mut self.leases));
        }
        if !is_open {
            *self = Self::default();
        }
        notes
    }
}

fn note(reply: &Reply, leases: &mut Leases) -> Option<(Option<InputId>, Note)> {
    let Reply::Array(items) = reply else { return None };
    let [_, _, Reply::Bulk(channel), Reply::Bulk(message)] = &items[..] else { return None };
    if let Some(key) = channel.strip_prefix(leases::CHANNEL.as_bytes()) {
        return leases
            .read(channel.slice_ref(key), message)
            .map(|(request, note)| (Some(request), note));
    }
    let key = message.clone().into();
    match channel.rsplit(|byte| *byte == b':').next()? {
        b"del" => Some((None, Note::KeyDeleted { key })),
        b"expired" => Some((None, Note::KeyExpired { key })),
        _ => None,
    }
}
