//! The entries of a stream.
//!
//! Redis stores them in nodes of limited size. Clients can see that: trimming with `~` removes only
//! whole nodes. A deleted entry keeps its room until its node has no other entry.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use super::StreamId;
use crate::model::keyspace::Limits;
use crate::model::memory::listpack_entry_bytes;
use crate::model::number::Decimal;

#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub(crate) id: StreamId,
    /// Fields and values in turn.
    pub(crate) fields: Arc<[Bytes]>,
    pub(super) is_deleted: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Entries {
    pub(super) nodes: VecDeque<Node>,
    /// The greatest ID that was ever added.
    pub(crate) last_id: StreamId,
    /// The greatest ID that `XDEL` has deleted.
    pub(crate) max_deleted_id: StreamId,
    /// How many entries were ever added.
    pub(crate) added: i64,
}

/// One listpack. It has at least one entry. After exact trimming, all of them may be deleted.
#[derive(Clone, Debug, Default)]
pub(super) struct Node {
    pub(super) entries: Vec<Entry>,
    /// How many of them are not deleted.
    live: usize,
    entry_bytes: u64,
}

/// Which entries are removed from the start of a stream.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Trim {
    pub(crate) threshold: Threshold,
    /// Only whole nodes are removed: `~`.
    pub(crate) is_approximate: bool,
    /// The most entries that may be removed.
    pub(crate) limit: usize,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Threshold {
    MaxLength(usize),
    MinId(StreamId),
}

impl Entries {
    pub(crate) fn len(&self) -> usize {
        self.nodes.iter().map(|node| node.live).sum()
    }

    fn is_empty(&self) -> bool {
        self.iter().next().is_none()
    }

    /// The entries from one ID to another, both included.
    pub(crate) fn range(
        &self,
        first: StreamId,
        last: StreamId,
    ) -> impl DoubleEndedIterator<Item = &Entry> {
        let start = self.nodes.partition_point(|node| node.last_id() < first);
        let end = self.nodes.partition_point(|node| node.first_id() <= last);
        let entries = self.nodes.range(start..end.max(start)).flat_map(|node| &node.entries);
        entries.filter(move |entry| !entry.is_deleted && (first..=last).contains(&entry.id))
    }

    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = &Entry> {
        self.range(StreamId::MIN, StreamId::MAX)
    }

    pub(crate) fn after(&self, id: StreamId) -> impl Iterator<Item = &Entry> {
        self.range(id, StreamId::MAX).filter(move |entry| entry.id > id)
    }

    pub(crate) fn get(&self, id: StreamId) -> Option<&Entry> {
        self.range(id, id).next()
    }

    /// `0-0` for a stream without entries.
    pub(crate) fn first_id(&self) -> StreamId {
        self.iter().next().map_or(StreamId::MIN, |entry| entry.id)
    }

    /// The first ID of each node, which may be that of a deleted entry, and the size of the node.
    pub(crate) fn nodes(&self) -> impl ExactSizeIterator<Item = (StreamId, u64)> {
        self.nodes.iter().map(|node| (node.first_id(), node.bytes()))
    }

    /// Sets the ID after which the next entry comes. It may lie before entries that are deleted, so
    /// these leave their node.
    pub(crate) fn set_last_id(&mut self, id: StreamId) {
        self.last_id = id;
        self.nodes.retain(|node| node.first_id() <= id);
        if let Some(node) = self.nodes.back_mut() {
            node.entries.retain(|entry| entry.id <= id);
        }
    }

    /// Source: `streamAppendItem`.
    pub(crate) fn append(&mut self, id: StreamId, fields: &[Bytes], limits: Limits) {
        debug_assert!(id > self.last_id, "the IDs of a stream grow");
        let text_bytes: u64 = fields.iter().map(|word| word.len() as u64).sum();
        let is_below = |size: u64, limit: u64| limit == 0 || size < limit;
        let has_room = |node: &Node| {
            is_below(node.bytes() + text_bytes, limits.node_bytes)
                && is_below(node.entries.len() as u64, limits.node_entries)
        };
        if !self.nodes.back().is_some_and(has_room) {
            self.nodes.push_back(Node::default());
        }
        if let Some(node) = self.nodes.back_mut() {
            node.push(Entry { id, fields: fields.into(), is_deleted: false });
        }
        self.last_id = id;
        self.added = self.added.saturating_add(1);
    }

    /// Deletes an entry for `XDEL`. Returns false if there is none.
    pub(crate) fn delete(&mut self, id: StreamId) -> bool {
        let place = self.nodes.partition_point(|node| node.last_id() < id);
        let Some(node) = self.nodes.get_mut(place) else { return false };
        if node.delete(1, |entry| entry.id == id) == 0 {
            return false;
        }
        if node.live == 0 {
            self.nodes.remove(place);
        }
        self.max_deleted_id = self.max_deleted_id.max(id);
        true
    }

    /// Returns the number of removed entries. Source: `streamTrim`.
    pub(crate) fn trim(&mut self, trim: Trim) -> usize {
        let (most, below) = match trim.threshold {
            Threshold::MaxLength(length) => (self.len().saturating_sub(length), None),
            Threshold::MinId(id) => (usize::MAX, Some(id)),
        };
        let is_old = |id: StreamId| below.is_none_or(|below| id < below);
        let mut removed = 0;
        while let Some(node) = self.nodes.front_mut()
            && removed < most
            && removed + node.live <= trim.limit
        {
            let is_whole = removed + node.live <= most && is_old(node.last_id());
            if is_whole || !trim.is_approximate {
                removed += node.delete(most - removed, |entry| is_old(entry.id));
            }
            if !is_whole {
                break;
            }
            self.nodes.pop_front();
        }
        removed
    }

    /// Whether `XDEL` has left a gap at this ID or after it. Source: `streamRangeHasTombstones`.
    pub(super) fn has_gap_from(&self, id: StreamId) -> bool {
        !self.is_empty() && self.max_deleted_id >= id.max(self.first_id())
    }

    /// How many entries were ever added up to an ID. That is known only at the ends of the stream.
    ///
    /// Source: `streamEstimateDistanceFromFirstEverEntry`.
    pub(super) fn added_up_to(&self, id: StreamId) -> Option<i64> {
        let first_id = self.first_id();
        if id > self.last_id {
            None
        } else if id == self.last_id || self.is_empty() {
            Some(self.added)
        } else if id <= first_id && self.max_deleted_id < first_id {
            let length = i64::try_from(self.len()).ok()?;
            Some(self.added - length + i64::from(id == first_id))
        } else {
            None
        }
    }
}

impl Node {
    fn first_id(&self) -> StreamId {
        self.entries.first().map_or(StreamId::MIN, |entry| entry.id)
    }

    fn last_id(&self) -> StreamId {
        self.entries.last().map_or(StreamId::MIN, |entry| entry.id)
    }

    /// The frame of a listpack, the numbers of live and of deleted entries, and the entries.
    fn bytes(&self) -> u64 {
        /// Source: `listpack.c`, `LP_HDR_SIZE` and the byte that ends it.
        const FRAME_BYTES: u64 = 7;
        let counts = [self.live, self.entries.len() - self.live];
        FRAME_BYTES
            + self.entry_bytes
            + counts.map(|it| number_bytes(it as u64)).iter().sum::<u64>()
    }

    /// A node begins with the field names of its first entry. An entry with the same names has only
    /// its values. Each entry has flags, its distance from the first ID, and the number of its parts.
    ///
    /// Source: the comments in `streamAppendItem`.
    pub(super) fn push(&mut self, entry: Entry) {
        let first = self.entries.first().unwrap_or(&entry);
        let (names, values) =
            (entry.fields.iter().step_by(2), entry.fields.iter().skip(1).step_by(2));
        let count = names.len() as u64;
        let is_same = names.clone().eq(first.fields.iter().step_by(2));
        let name_bytes =
            number_bytes(count) + names.map(|it| listpack_entry_bytes(it)).sum::<u64>();
        if self.entries.is_empty() {
            self.entry_bytes += name_bytes + number_bytes(0);
        }
        let numbers = [
            0,
            entry.id.ms.wrapping_sub(first.id.ms),
            entry.id.sequence.wrapping_sub(first.id.sequence),
            if is_same { count + 3 } else { 2 * count + 4 },
        ];
        self.entry_bytes += numbers.map(number_bytes).iter().sum::<u64>()
            + values.map(|it| listpack_entry_bytes(it)).sum::<u64>()
            + if is_same { 0 } else { name_bytes };
        self.live += usize::from(!entry.is_deleted);
        self.entries.push(entry);
    }

    /// Deletes the first entries that are wanted, at most so many. Returns their number.
    fn delete(&mut self, most: usize, is_wanted: impl Fn(&Entry) -> bool) -> usize {
        let before = self.live;
        let wanted = self.entries.iter_mut().filter(|entry| !entry.is_deleted && is_wanted(entry));
        for entry in wanted.take(most) {
            entry.is_deleted = true;
            self.live -= 1;
        }
        before - self.live
    }
}

fn number_bytes(number: u64) -> u64 {
    listpack_entry_bytes(Decimal::new(number.cast_signed()).as_bytes())
}
