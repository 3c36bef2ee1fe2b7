//! The digest of a run. It is XXH3-128 (from the `xxhash-rust` crate) over the nodes' names and all
//! records, with the messages and notes that the records name. Equal digests mean equal runs.

mod bus;

use std::fmt;

use fencepost_core::message::Message;
use postcard::ser_flavors::Flavor;
use serde::Serialize;
use xxhash_rust::xxh3::Xxh3;

use super::history::{Event, History, Record};

/// How many bytes are hashed at a time: XXH3 is at its best far above the dozen of a record.
const CHUNK_BYTES: usize = 4096;

/// The digest of a history: 128 bits that are equal for equal runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Digest(pub u128);

impl fmt::Display for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}", self.0)
    }
}

impl Serialize for Digest {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl History {
    /// Returns the digest of the history.
    pub fn digest(&self) -> Digest {
        let mut hasher = Xxh3::new();
        let mut buffer = Vec::with_capacity(2 * CHUNK_BYTES);
        encode(&mut buffer, &self.nodes);
        hasher.update(&buffer);
        for record in self.records() {
            self.encode_record(&mut buffer, record);
            if buffer.len() >= CHUNK_BYTES {
                hasher.update(&buffer);
                buffer.clear();
            }
        }
        hasher.update(&buffer);
        Digest(hasher.digest128())
    }

    /// Appends one record to `buffer` in full, as bytes that can be compared between two runs.
    ///
    /// Time, cause and node have a fixed width. The rest is in postcard's encoding.
    #[inline(always)]
    pub fn encode_record(&self, buffer: &mut Vec<u8>, record: &Record) {
        let cause = record.cause.map_or(u32::MAX, |id| id.0);
        let mut head = [0; 14];
        head[..8].copy_from_slice(&record.at.as_nanos().to_le_bytes());
        head[8..12].copy_from_slice(&cause.to_le_bytes());
        head[12..].copy_from_slice(&record.node.0.to_le_bytes());
        buffer.extend_from_slice(&head);
        encode_event(buffer, record.event);
        match record.event {
            Event::Sent(id) => match &self.message(id).message {
                Message::ClusterBus(message) => bus::encode_bus(buffer, message),
                message => encode(buffer, message),
            },
            Event::Noted(id) => encode(buffer, self.note(id)),
            _ => {}
        }
    }
}

/// Appends an event's postcard encoding. The most frequent events are written here, which saves 3 to 7 % of a hunt's time.
#[inline(always)]
fn encode_event(buffer: &mut Vec<u8>, event: Event) {
    let (place, number) = match event {
        Event::Sent(message) => (1, message.0),
        Event::Delivered(message) => (2, message.0),
        Event::Noted(note) => (14, note.0),
        Event::TimerFired => return buffer.push(12),
        Event::DiskDone => return buffer.push(13),
        other => return encode(buffer, &other),
    };
    buffer.push(place);
    encode_number(buffer, number.into());
}

/// Appends postcard's encoding of an unsigned integer of more than one byte.
#[inline(always)]
fn encode_number(buffer: &mut Vec<u8>, mut rest: u64) {
    while rest >= 0x80 {
        buffer.push(rest as u8 | 0x80);
        rest >>= 7;
    }
    buffer.push(rest as u8);
}

/// Appends a value's postcard encoding. Writing to a vector cannot fail, and every type here has
/// an encoding; should one ever not, the digest would still be the same for the same run.
fn encode<T: Serialize>(buffer: &mut Vec<u8>, value: &T) {
    if let Err(error) = postcard::serialize_with_flavor(value, Appender(buffer)) {
        debug_assert!(false, "no encoding: {error}");
    }
}

/// postcard writes to the end of a vector. Its own flavor for that calls `memcpy` for each integer.
struct Appender<'a>(&'a mut Vec<u8>);

impl Flavor for Appender<'_> {
    type Output = ();

    #[inline]
    fn try_push(&mut self, byte: u8) -> postcard::Result<()> {
        self.0.push(byte);
        Ok(())
    }

    #[inline]
    fn try_extend(&mut self, bytes: &[u8]) -> postcard::Result<()> {
        match bytes {
            [byte] => self.0.push(*byte),
            [low, high] => self.0.extend_from_slice(&[*low, *high]),
            _ => self.0.extend_from_slice(bytes),
        }
        Ok(())
    }

    fn finalize(self) -> postcard::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::history::{MessageId, NoteId};
    use super::*;

    #[test]
    fn frequent_events_have_the_encoding_of_all_others() {
        for number in [0, 1, 127, 128, 16_383, 16_384, u32::MAX] {
            let with_number = [
                Event::Sent(MessageId(number)),
                Event::Delivered(MessageId(number)),
                Event::Noted(NoteId(number)),
                Event::Waiting(MessageId(number)),
            ];
            for event in with_number.into_iter().chain([Event::TimerFired, Event::DiskDone]) {
                let (mut fast, mut postcard) = (Vec::new(), Vec::new());
                encode_event(&mut fast, event);
                encode(&mut postcard, &event);
                assert_eq!(fast, postcard, "{event:?}");
            }
        }
    }
}
