//! A stream as a list of words, for snapshots, full copies and `MIGRATE`.
//!
//! It keeps what an RDB file keeps: the nodes with their deleted entries, the counters, the groups,
//! their pending entries and their consumers. Each list begins with its length.
//!
//! Source: `rdb.c`, `rdbSaveObject`.

use bytes::Bytes;

use super::entries::Node;
use super::{Consumer, Entry, Group, Pending, Stream, StreamId};
use crate::model::number::parse_i64;

/// It stands for a number that is not known.
const NONE: i64 = -1;

impl Stream {
    pub(crate) fn to_words(&self) -> Vec<Bytes> {
        fn number(number: impl ToString) -> Bytes {
            number.to_string().into()
        }
        let entries = &self.entries;
        let mut words = vec![entries.last_id.to_bytes(), entries.max_deleted_id.to_bytes()];
        words.extend([number(entries.added), number(entries.nodes.len())]);
        for node in &entries.nodes {
            words.push(number(node.entries.len()));
            for Entry { id, fields, is_deleted } in &node.entries {
                words.extend([id.to_bytes(), number(u8::from(*is_deleted)), number(fields.len())]);
                words.extend_from_slice(fields);
            }
        }
        words.push(number(self.groups.len()));
        for (name, group) in &self.groups {
            words.extend([name.clone(), group.last_id.to_bytes()]);
            words.extend([number(group.entries_read.unwrap_or(NONE)), number(group.pending.len())]);
            for (id, pending) in &group.pending {
                words.extend([id.to_bytes(), pending.consumer.clone()]);
                words.extend([pending.delivered_ms, pending.deliveries].map(number));
            }
            words.push(number(group.consumers.len()));
            for (name, consumer) in &group.consumers {
                words.push(name.clone());
                words.extend([consumer.seen_ms, consumer.active_ms.unwrap_or(NONE)].map(number));
            }
        }
        words
    }

    /// `None` if the words are no stream. Any client can send them with `RESTORE`.
    pub(crate) fn from_words(words: &[Bytes]) -> Option<Self> {
        let (mut stream, mut words) = (Self::default(), Reader(words.iter()));
        let entries = &mut stream.entries;
        (entries.last_id, entries.max_deleted_id) = (words.id()?, words.id()?);
        entries.added = words.number()?;
        entries.nodes = words.list(Reader::node)?;
        let ids = entries.nodes.iter().flat_map(|node| &node.entries).map(|entry| entry.id);
        let is_in_order = ids.clone().is_sorted_by(|one, next| one < next)
            && ids.max().is_none_or(|id| id <= entries.last_id);
        stream.groups = words.list(|words| Some((words.word()?, words.group()?)))?;
        (is_in_order && words.0.next().is_none()).then_some(stream)
    }
}

struct Reader<'a>(std::slice::Iter<'a, Bytes>);

impl Reader<'_> {
    fn word(&mut self) -> Option<Bytes> {
        self.0.next().cloned()
    }

    fn id(&mut self) -> Option<StreamId> {
        StreamId::parse(self.0.next()?, 0)
    }

    fn number(&mut self) -> Option<i64> {
        self.optional()?
    }

    fn optional(&mut self) -> Option<Option<i64>> {
        let number = parse_i64(self.0.next()?).filter(|number| *number >= NONE)?;
        Some((number != NONE).then_some(number))
    }

    fn list<T, L: FromIterator<T>>(&mut self, read: impl Fn(&mut Self) -> Option<T>) -> Option<L> {
        (0..self.number()?).map(|_| read(self)).collect()
    }

    fn node(&mut self) -> Option<Node> {
        let entries: Vec<Entry> = self.list(|words| {
            let (id, is_deleted) = (words.id()?, words.number()? == 1);
            Some(Entry { id, is_deleted, fields: words.list(Self::word)? })
        })?;
        let has_entry = !entries.is_empty();
        let mut node = Node::default();
        entries.into_iter().for_each(|entry| node.push(entry));
        has_entry.then_some(node)
    }

    fn group(&mut self) -> Option<Group> {
        let (last_id, entries_read) = (self.id()?, self.optional()?);
        let pending = self.list(|words| {
            let (id, consumer) = (words.id()?, words.word()?);
            let (delivered_ms, deliveries) = (words.number()?, words.number()?);
            Some((id, Pending { consumer, delivered_ms, deliveries }))
        })?;
        let consumers = self.list(|words| {
            let name = words.word()?;
            Some((name, Consumer { seen_ms: words.number()?, active_ms: words.optional()? }))
        })?;
        Some(Group { last_id, entries_read, pending, consumers })
    }
}
