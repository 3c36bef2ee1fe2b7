//! Gives entries to a consumer of a group.
//!
//! Who gets an entry depends on the clock. So the replicas and the file get one `XCLAIM` for each
//! entry, with the time and the count of its delivery. Source: `streamPropagateXCLAIM`.

use bytes::Bytes;

use super::{entry_reply, id_reply, no_key_or_group};
use crate::model::Feature;
use crate::model::commands::word;
use crate::model::engine::Data;
use crate::model::keyspace::{Consumer, Entries, Group, Pending, Stream, StreamId};
use crate::model::resp::Reply;

/// One command's work on a group, for one consumer.
pub(super) struct Delivery<'a> {
    pub(super) entries: &'a Entries,
    pub(super) group: &'a mut Group,
    pub(super) now_ms: i64,
    /// The number of modifications.
    pub(super) changes: usize,
    names: Names<'a>,
    meets_consumers_at_once: bool,
    has_created_consumer: bool,
    effects: Vec<Vec<Bytes>>,
}

#[derive(Clone, Copy)]
pub(super) struct Names<'a> {
    pub(super) key: &'a Bytes,
    pub(super) group: &'a Bytes,
    pub(super) consumer: &'a Bytes,
}

/// Works on a group of a stream that was looked up, then counts and propagates the changes.
pub(super) fn deliver<T>(
    data: &mut Data,
    names: Names<'_>,
    work: impl FnOnce(&mut Delivery<'_>) -> T,
) -> Result<T, Reply> {
    let missing = || no_key_or_group(names.key, names.group, "");
    let now_ms = data.now_ms();
    let meets_consumers_at_once = data.release.has(Feature::CreatesIdleConsumers);
    let Stream { entries, groups } = data.peek_as::<Stream>(names.key).ok_or_else(missing)?;
    let mut delivery = Delivery {
        entries,
        group: groups.get_mut(names.group).ok_or_else(missing)?,
        now_ms,
        changes: 0,
        names,
        meets_consumers_at_once,
        has_created_consumer: false,
        effects: Vec::new(),
    };
    let result = work(&mut delivery);
    let Delivery { changes, has_created_consumer, effects, .. } = delivery;
    if has_created_consumer {
        data.stream_changed(names.key, "xgroup-createconsumer");
    }
    data.count_changes(changes);
    data.propagate_as(effects);
    Ok(result)
}

impl Delivery<'_> {
    /// The consumer asks for entries. Redis 7.0 takes note of it only if it gets an answer.
    pub(super) fn begin(&mut self) {
        if self.meets_consumers_at_once {
            self.consumer();
        }
    }

    /// The consumer, which is created if it is new. It counts as seen.
    fn consumer(&mut self) -> &mut Consumer {
        let consumer =
            self.group.consumers.entry(self.names.consumer.clone()).or_insert_with(|| {
                self.has_created_consumer = true;
                Consumer { seen_ms: self.now_ms, active_ms: None }
            });
        consumer.seen_ms = self.now_ms;
        consumer
    }

    /// Delivers entries that the group has not delivered yet. `None` if there are none.
    pub(super) fn new_entries(&mut self, most: usize, no_ack: bool) -> Option<Vec<Reply>> {
        let entries = self.entries;
        let new: Vec<_> = entries.after(self.group.last_id).take(most).collect();
        self.meet_reader(!new.is_empty(), no_ack);
        for entry in &new {
            self.group.advance(entry.id, entries);
            if !no_ack {
                self.assign(entry.id, self.now_ms, 1);
            }
        }
        if no_ack && !new.is_empty() {
            self.propagate_last_id();
        }
        (!new.is_empty()).then(|| new.into_iter().map(entry_reply).collect())
    }

    /// Delivers the consumer's own pending entries again. Redis does not propagate these deliveries.
    ///
    /// Source: `streamReplyWithRangeFromConsumerPEL`.
    pub(super) fn history(&mut self, after: StreamId, most: usize, no_ack: bool) -> Vec<Reply> {
        self.meet_reader(true, no_ack);
        let later = self.group.pending.range_mut(after..).filter(|(id, _)| **id > after);
        let own = later.filter(|(_, pending)| pending.consumer == *self.names.consumer);
        let again = |(id, pending): (&StreamId, &mut Pending)| {
            let Some(entry) = self.entries.get(*id) else {
                return Reply::Array(vec![id_reply(*id), Reply::NilArray]);
            };
            pending.delivered_ms = self.now_ms;
            pending.deliveries = pending.deliveries.saturating_add(1);
            entry_reply(entry)
        };
        own.take(most).map(again).collect()
    }

    /// Under `NOACK` no `XCLAIM` tells the replicas of a new consumer, so it gets a command of its own.
    fn meet_reader(&mut self, is_answered: bool, no_ack: bool) {
        self.begin();
        if is_answered {
            self.consumer();
            self.changes += 1;
        }
        if no_ack && self.has_created_consumer {
            self.propagate_group("CREATECONSUMER", [self.names.consumer.clone()]);
        }
    }

    /// Makes an entry pending for the consumer.
    pub(super) fn assign(&mut self, id: StreamId, delivered_ms: i64, deliveries: i64) {
        self.consumer().active_ms = Some(self.now_ms);
        let pending = Pending { consumer: self.names.consumer.clone(), delivered_ms, deliveries };
        self.propagate_claim(id, &pending);
        self.group.pending.insert(id, pending);
    }

    /// Forgets a pending entry that was deleted from the stream. The same claim does that on a replica.
    pub(super) fn forget(&mut self, id: StreamId) {
        if let Some(pending) = self.group.pending.remove(&id) {
            self.propagate_claim(id, &pending);
            self.changes += 1;
        }
    }

    fn propagate_claim(&mut self, id: StreamId, pending: &Pending) {
        let Names { key, group, .. } = self.names;
        let mut claim = vec![word("XCLAIM"), key.clone(), group.clone(), pending.consumer.clone()];
        claim.extend([word("0"), id.to_bytes()]);
        claim.extend([word("TIME"), pending.delivered_ms.to_string().into()]);
        claim.extend([word("RETRYCOUNT"), pending.deliveries.to_string().into()]);
        claim.extend([
            word("FORCE"),
            word("JUSTID"),
            word("LASTID"),
            self.group.last_id.to_bytes(),
        ]);
        self.effects.push(claim);
    }

    /// Source: `streamPropagateGroupID`.
    pub(super) fn propagate_last_id(&mut self) {
        let read = self.group.entries_read.unwrap_or(-1).to_string().into();
        self.propagate_group("SETID", [self.group.last_id.to_bytes(), word("ENTRIESREAD"), read]);
    }

    fn propagate_group(&mut self, subcommand: &'static str, rest: impl IntoIterator<Item = Bytes>) {
        let Names { key, group, .. } = self.names;
        let head = [word("XGROUP"), word(subcommand), key.clone(), group.clone()];
        self.effects.push(head.into_iter().chain(rest).collect());
    }
}
