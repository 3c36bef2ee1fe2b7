//! Streams: entries in the order of their IDs, and the consumer groups that read them.
//!
//! Source: Redis 7.0.15, `t_stream.c` and `stream.h`.

mod entries;
mod id;
mod payload;

use std::collections::BTreeMap;

use bytes::Bytes;

pub(crate) use self::entries::{Entries, Entry, Threshold, Trim};
pub(crate) use self::id::{StreamId, radix_tree_nodes};

/// Unlike other collections, a stream stays when its last entry is deleted.
#[derive(Clone, Debug, Default)]
pub(crate) struct Stream {
    pub(crate) entries: Entries,
    pub(crate) groups: BTreeMap<Bytes, Group>,
}

/// A consumer group. It delivers each entry to one of its consumers.
#[derive(Clone, Debug, Default)]
pub(crate) struct Group {
    /// The last entry that was delivered.
    pub(crate) last_id: StreamId,
    /// How many entries the stream has ever had up to that one, if that is known.
    pub(crate) entries_read: Option<i64>,
    /// The entries that were delivered and are not acknowledged.
    pub(crate) pending: BTreeMap<StreamId, Pending>,
    pub(crate) consumers: BTreeMap<Bytes, Consumer>,
}

#[derive(Clone, Debug)]
pub(crate) struct Pending {
    pub(crate) consumer: Bytes,
    /// The time of the last delivery, in Unix milliseconds.
    pub(crate) delivered_ms: i64,
    pub(crate) deliveries: i64,
}

/// The times are Unix milliseconds.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Consumer {
    /// When it last asked for entries.
    pub(crate) seen_ms: i64,
    /// When it last got one.
    pub(crate) active_ms: Option<i64>,
}

impl Group {
    /// The pending entries of one consumer.
    pub(crate) fn pending_of<'a>(
        &'a self,
        consumer: &'a Bytes,
    ) -> impl Iterator<Item = (&'a StreamId, &'a Pending)> {
        self.pending.iter().filter(move |(_, pending)| pending.consumer == *consumer)
    }

    /// Moves on to an entry that is being delivered. Source: `streamReplyWithRange`.
    pub(crate) fn advance(&mut self, id: StreamId, entries: &Entries) {
        debug_assert!(id > self.last_id, "a group delivers each entry once");
        self.entries_read = match self.entries_read {
            Some(read) if !entries.has_gap_from(id) => Some(read.saturating_add(1)),
            _ if entries.added > 0 => entries.added_up_to(id),
            read => read,
        };
        self.last_id = id;
    }

    /// How many entries wait for their delivery, if that is known. Source: `streamReplyWithCGLag`.
    pub(crate) fn lag(&self, entries: &Entries) -> Option<i64> {
        let counted = self.entries_read.filter(|_| !entries.has_gap_from(self.last_id));
        match entries.added {
            0 => Some(0),
            added => Some(added - counted.or_else(|| entries.added_up_to(self.last_id))?),
        }
    }
}
