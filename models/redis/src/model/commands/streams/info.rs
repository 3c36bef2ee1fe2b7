//! `XINFO`: describes a stream, its groups and their consumers. Source: `xinfoCommand`.

use bytes::Bytes;

use super::{NO_KEY, entry_reply, id_reply, no_group};
use crate::model::Feature;
use crate::model::commands::{
    all_if_zero, attempt, count, integer, is_option, word, wrong_subcommand,
};
use crate::model::engine::Data;
use crate::model::keyspace::{
    Consumer, Entries, Group, Pending, Stream, StreamId, radix_tree_nodes,
};
use crate::model::resp::Reply;

type Field = (&'static str, Reply);

/// Names and values in turn.
fn described(fields: impl IntoIterator<Item = Field>) -> Reply {
    let words = fields.into_iter().flat_map(|(name, value)| [Reply::Bulk(word(name)), value]);
    Reply::Array(words.collect())
}

/// `XINFO STREAM key [FULL [COUNT count]]`
pub(crate) fn stream(data: &mut Data, arguments: &[Bytes]) -> Reply {
    /// Source: `xinfoReplyWithStreamInfo`.
    const DEFAULT_COUNT: i64 = 10;
    let shows_activity = data.release.has(Feature::CreatesIdleConsumers);
    attempt(|| {
        let Stream { entries, groups } = data.read_as::<Stream>(&arguments[2])?.ok_or(NO_KEY)?;
        let most = match &arguments[3..] {
            [] => None,
            [full] if is_option(full, "full") => Some(DEFAULT_COUNT),
            [full, name, most] if is_option(full, "full") && is_option(name, "count") => {
                Some(Some(integer(most)?).filter(|most| *most >= 0).unwrap_or(DEFAULT_COUNT))
            }
            _ => return Err(wrong_subcommand(arguments)),
        };
        let tree_nodes = radix_tree_nodes(entries.nodes().map(|(id, _)| id));
        let mut fields = vec![
            ("length", count(entries.len())),
            ("radix-tree-keys", count(entries.nodes().len())),
            ("radix-tree-nodes", Reply::Int(tree_nodes.cast_signed())),
            ("last-generated-id", id_reply(entries.last_id)),
            ("max-deleted-entry-id", id_reply(entries.max_deleted_id)),
            ("entries-added", Reply::Int(entries.added)),
            ("recorded-first-entry-id", id_reply(entries.first_id())),
        ];
        match most.map(all_if_zero) {
            None => fields.extend([
                ("groups", count(groups.len())),
                ("first-entry", entries.iter().next().map_or(Reply::Nil, entry_reply)),
                ("last-entry", entries.iter().next_back().map_or(Reply::Nil, entry_reply)),
            ]),
            Some(most) => {
                let full = Full { entries, most, shows_activity };
                let groups = groups.iter().map(|(name, group)| full.group(name, group));
                fields.extend([
                    ("entries", Reply::Array(entries.iter().take(most).map(entry_reply).collect())),
                    ("groups", Reply::Array(groups.collect())),
                ]);
            }
        }
        Ok(described(fields))
    })
}

/// The groups in the reply to `FULL`.
struct Full<'a> {
    entries: &'a Entries,
    /// The length of each list of entries.
    most: usize,
    shows_activity: bool,
}

impl Full<'_> {
    fn group(&self, name: &Bytes, group: &Group) -> Reply {
        let consumers = group.consumers.iter().map(|(name, it)| self.consumer(name, it, group));
        let mut fields = vec![("name", Reply::Bulk(name.clone()))];
        fields.extend(progress(group, self.entries));
        fields.extend([
            ("pel-count", count(group.pending.len())),
            ("pending", self.pending(group.pending.iter(), true)),
            ("consumers", Reply::Array(consumers.collect())),
        ]);
        described(fields)
    }

    fn consumer(&self, name: &Bytes, consumer: &Consumer, group: &Group) -> Reply {
        let mut fields =
            vec![("name", Reply::Bulk(name.clone())), ("seen-time", Reply::Int(consumer.seen_ms))];
        if self.shows_activity {
            fields.push(("active-time", Reply::Int(consumer.active_ms.unwrap_or(-1))));
        }
        fields.push(("pel-count", count(group.pending_of(name).count())));
        fields.push(("pending", self.pending(group.pending_of(name), false)));
        described(fields)
    }

    fn pending<'a>(
        &self,
        all: impl Iterator<Item = (&'a StreamId, &'a Pending)>,
        names_consumer: bool,
    ) -> Reply {
        let line = |(id, pending): (&StreamId, &Pending)| {
            let mut line = vec![id_reply(*id)];
            line.extend(names_consumer.then(|| Reply::Bulk(pending.consumer.clone())));
            line.extend([pending.delivered_ms, pending.deliveries].map(Reply::Int));
            Reply::Array(line)
        };
        Reply::Array(all.take(self.most).map(line).collect())
    }
}

fn progress(group: &Group, entries: &Entries) -> [Field; 3] {
    [
        ("last-delivered-id", id_reply(group.last_id)),
        ("entries-read", group.entries_read.map_or(Reply::Nil, Reply::Int)),
        ("lag", group.lag(entries).map_or(Reply::Nil, Reply::Int)),
    ]
}

/// `XINFO GROUPS key`
pub(crate) fn groups(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let stream = data.read_as::<Stream>(&arguments[2])?.ok_or(NO_KEY)?;
        let group = |(name, group): (&Bytes, &Group)| {
            let head = [
                ("name", Reply::Bulk(name.clone())),
                ("consumers", count(group.consumers.len())),
                ("pending", count(group.pending.len())),
            ];
            described(head.into_iter().chain(progress(group, &stream.entries)))
        };
        Ok(Reply::Array(stream.groups.iter().map(group).collect()))
    })
}

/// `XINFO CONSUMERS key group`
pub(crate) fn consumers(data: &mut Data, arguments: &[Bytes]) -> Reply {
    let (now_ms, shows_activity) = (data.now_ms(), data.release.has(Feature::CreatesIdleConsumers));
    attempt(|| {
        let (key, name) = (&arguments[2], &arguments[3]);
        let stream = data.read_as::<Stream>(key)?.ok_or(NO_KEY)?;
        let group = stream.groups.get(name).ok_or_else(|| no_group(key, name))?;
        let consumer = |(name, consumer): (&Bytes, &Consumer)| {
            let fields = [
                ("name", Reply::Bulk(name.clone())),
                ("pending", count(group.pending_of(name).count())),
                ("idle", Reply::Int((now_ms - consumer.seen_ms).max(0))),
            ];
            let inactive = Reply::Int(consumer.active_ms.map_or(-1, |at_ms| now_ms - at_ms));
            described(fields.into_iter().chain(shows_activity.then_some(("inactive", inactive))))
        };
        Ok(Reply::Array(group.consumers.iter().map(consumer).collect()))
    })
}

/// `XINFO HELP`
pub(crate) fn info_help(_: &mut Data, _: &[Bytes]) -> Reply {
    const LINES: [&str; 5] = [
        "XINFO <subcommand> in fencepost's model:",
        "CONSUMERS key group - each consumer, with the number of its pending entries",
        "GROUPS key - each group, and how far it has read",
        "HELP - this list",
        "STREAM key [FULL [COUNT count]] - the counters of a stream, and with FULL its contents",
    ];
    Reply::Array(LINES.into_iter().map(Reply::status).collect())
}
