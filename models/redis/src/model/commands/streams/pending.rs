//! Commands that list and acknowledge the pending entries of a group.

use bytes::Bytes;

use super::{id_reply, ids, no_key_or_group, range_end, range_start};
use crate::model::commands::{SYNTAX_ERROR, attempt, count, integer, is_option};
use crate::model::engine::Data;
use crate::model::keyspace::{Group, Stream, StreamId};
use crate::model::resp::Reply;

/// `XACK key group id …`
pub(crate) fn xack(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let key = &arguments[1];
        let is_there = data.read_as::<Stream>(key)?.is_some();
        let stream = data.peek_as::<Stream>(key).filter(|_| is_there);
        let Some(group) = stream.and_then(|stream| stream.groups.get_mut(&arguments[2])) else {
            return Ok(count(0));
        };
        let removed =
            ids(&arguments[3..])?.iter().filter_map(|id| group.pending.remove(id)).count();
        data.count_changes(removed);
        Ok(count(removed))
    })
}

/// `XPENDING key group [[IDLE min-idle-time] start end count [consumer]]`
pub(crate) fn xpending(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (key, name, now_ms) = (&arguments[1], &arguments[2], data.now_ms());
        let query = (arguments.len() > 3).then(|| Query::parse(&arguments[3..])).transpose()?;
        let group = data.read_as::<Stream>(key)?.and_then(|stream| stream.groups.get(name));
        let group = group.ok_or_else(|| no_key_or_group(key, name, ""))?;
        Ok(query.map_or_else(|| summary(group), |query| query.answer(group, now_ms)))
    })
}

/// The number of pending entries, the first and the last one, and the number for each consumer.
fn summary(group: &Group) -> Reply {
    let end = |id: Option<&StreamId>| id.copied().map_or(Reply::Nil, id_reply);
    let share = |consumer: &Bytes| {
        let pending = Some(group.pending_of(consumer).count()).filter(|count| *count > 0)?;
        let words = [consumer.clone(), pending.to_string().into()];
        Some(Reply::Array(words.map(Reply::Bulk).into()))
    };
    let shares = match group.pending.is_empty() {
        true => Reply::NilArray,
        false => Reply::Array(group.consumers.keys().filter_map(share).collect()),
    };
    let (first, last) = (group.pending.keys().next(), group.pending.keys().next_back());
    Reply::Array(vec![count(group.pending.len()), end(first), end(last), shares])
}

struct Query<'a> {
    min_idle_ms: i64,
    first: StreamId,
    last: StreamId,
    count: usize,
    consumer: Option<&'a Bytes>,
}

impl<'a> Query<'a> {
    /// Source: `xpendingCommand`, which ignores some arguments after the consumer.
    fn parse(arguments: &'a [Bytes]) -> Result<Self, Reply> {
        let (min_idle_ms, rest) = match arguments {
            _ if !(3..=6).contains(&arguments.len()) => return Err(SYNTAX_ERROR),
            [name, idle, rest @ ..] if is_option(name, "idle") => (integer(idle)?, rest),
            _ => (0, arguments),
        };
        let [start, end, count, rest @ ..] = rest else { return Err(SYNTAX_ERROR) };
        let count = usize::try_from(integer(count)?.max(0)).unwrap_or(usize::MAX);
        let (first, last) = (range_start(start)?, range_end(end)?);
        Ok(Self { min_idle_ms, first, last, count, consumer: rest.first() })
    }

    fn answer(&self, group: &Group, now_ms: i64) -> Reply {
        let in_range = group.pending.range(self.first..).take_while(|(id, _)| **id <= self.last);
        let lines = in_range.filter_map(|(id, pending)| {
            let idle_ms = now_ms - pending.delivered_ms;
            let is_wanted = self.consumer.is_none_or(|consumer| *consumer == pending.consumer)
                && (self.min_idle_ms == 0 || idle_ms >= self.min_idle_ms);
            is_wanted.then(|| {
                let (idle, deliveries) =
                    (Reply::Int(idle_ms.max(0)), Reply::Int(pending.deliveries));
                let consumer = Reply::Bulk(pending.consumer.clone());
                Reply::Array(vec![id_reply(*id), consumer, idle, deliveries])
            })
        });
        Reply::Array(lines.take(self.count).collect())
    }
}
