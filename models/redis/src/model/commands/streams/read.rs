//! Commands that read the entries of streams, alone or as a consumer of a group.

use bytes::Bytes;

use super::delivery::{Names, deliver};
use super::{entry_reply, id, no_key_or_group, range_end, range_start};
use crate::model::Feature;
use crate::model::commands::{
    SYNTAX_ERROR, all_if_zero, attempt, count, error, integer, is_option, timeout_in_ms, word,
};
use crate::model::engine::{Awaited, Data, Wait};
use crate::model::keyspace::{Stream, StreamId};
use crate::model::resp::Reply;

/// `XLEN key`
pub(crate) fn xlen(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| Ok(count(data.read_as::<Stream>(&arguments[1])?.map_or(0, |it| it.entries.len()))))
}

/// `XRANGE key start end [COUNT count]`
pub(crate) fn xrange(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| range(data, arguments, false))
}

/// `XREVRANGE key end start [COUNT count]`
pub(crate) fn xrevrange(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| range(data, arguments, true))
}

fn range(data: &mut Data, arguments: &[Bytes], is_reversed: bool) -> Result<Reply, Reply> {
    let (start, end) = if is_reversed { (3, 2) } else { (2, 3) };
    let (first, last) = (range_start(&arguments[start])?, range_end(&arguments[end])?);
    let mut most = i64::MAX;
    for option in arguments[4..].chunks(2) {
        most = match option {
            [name, most] if is_option(name, "count") => integer(most)?,
            _ => return Err(SYNTAX_ERROR),
        };
    }
    let Some(stream) = data.read_as::<Stream>(&arguments[1])? else {
        return Ok(Reply::Array(Vec::new()));
    };
    if most <= 0 {
        return Ok(Reply::NilArray);
    }
    let mut entries = stream.entries.range(first, last);
    let next = || if is_reversed { entries.next_back() } else { entries.next() };
    Ok(Reply::Array(std::iter::from_fn(next).take(all_if_zero(most)).map(entry_reply).collect()))
}

/// `XREAD [COUNT count] [BLOCK milliseconds] STREAMS key … id …`
pub(crate) fn xread(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| Read::parse(data, arguments, false)?.run(data))
}

/// `XREADGROUP GROUP group consumer [COUNT count] [BLOCK milliseconds] [NOACK] STREAMS key … id …`
pub(crate) fn xreadgroup(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| Read::parse(data, arguments, true)?.run(data))
}

/// The ID `>`, which stands for the entries that the group has not delivered yet.
const UNDELIVERED: StreamId = StreamId::MAX;

/// Source: `xreadCommand`.
#[derive(Default)]
struct Read<'a> {
    /// The group and the consumer.
    reader: Option<(&'a Bytes, &'a Bytes)>,
    /// 0 is for all.
    count: i64,
    timeout_ms: Option<i64>,
    no_ack: bool,
    /// The arguments before `STREAMS`.
    head: &'a [Bytes],
    keys: &'a [Bytes],
    ids: &'a [Bytes],
}

impl<'a> Read<'a> {
    fn parse(data: &Data, arguments: &'a [Bytes], in_group: bool) -> Result<Self, Reply> {
        let only_in_group = |option: &str| {
            let text = "option is only supported by XREADGROUP. You called XREAD instead.";
            if in_group { Ok(()) } else { Err(error(format!("The {option} {text}"))) }
        };
        let (mut read, mut options) = (Self::default(), &arguments[1..]);
        let streams = loop {
            options = match options {
                [name, timeout, rest @ ..] if is_option(name, "block") => {
                    if data.is_in_script && !data.release.has(Feature::ScriptsReadWithBlock) {
                        let text = b" command is not allowed with BLOCK option from scripts";
                        return Err(error([&arguments[0][..], text].concat()));
                    }
                    read.timeout_ms = Some(timeout_in_ms(timeout)?);
                    rest
                }
                [name, count, rest @ ..] if is_option(name, "count") => {
                    read.count = integer(count)?.max(0);
                    rest
                }
                [name, _, ..] if is_option(name, "streams") => break &options[1..],
                [name, group, consumer, rest @ ..] if is_option(name, "group") => {
                    only_in_group("GROUP")?;
                    read.reader = Some((group, consumer));
                    rest
                }
                [name, rest @ ..] if is_option(name, "noack") => {
                    only_in_group("NOACK")?;
                    read.no_ack = true;
                    rest
                }
                _ => return Err(SYNTAX_ERROR),
            };
        };
        if streams.len() % 2 == 1 {
            return Err(error(
                "Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.",
            ));
        }
        if in_group && read.reader.is_none() {
            return Err(error("Missing GROUP option for XREADGROUP"));
        }
        read.head = &arguments[..arguments.len() - options.len()];
        (read.keys, read.ids) = streams.split_at(streams.len() / 2);
        Ok(read)
    }

    fn run(&self, data: &mut Data) -> Result<Reply, Reply> {
        let starts = self.keys.iter().zip(self.ids).map(|(key, id)| self.start(data, key, id));
        let starts: Vec<StreamId> = starts.collect::<Result<_, _>>()?;
        let mut found = Vec::new();
        for (key, after) in self.keys.iter().zip(&starts) {
            if let Some(entries) = self.entries(data, key, *after)? {
                found.push(Reply::Array(vec![Reply::Bulk(key.clone()), Reply::Array(entries)]));
            }
        }
        if !found.is_empty() {
            return Ok(Reply::Array(found));
        }
        data.wait = self.timeout_ms.map(|timeout_ms| self.wait(data, timeout_ms, &starts));
        Ok(Reply::NilArray)
    }

    /// Checks a key, and returns the ID after which it is read.
    fn start(&self, data: &mut Data, key: &Bytes, argument: &[u8]) -> Result<StreamId, Reply> {
        let stream = data.read_as::<Stream>(key)?;
        if let Some((group, _)) = self.reader
            && !stream.is_some_and(|stream| stream.groups.contains_key(group))
        {
            return Err(no_key_or_group(key, group, " in XREADGROUP with GROUP option"));
        }
        match (argument, self.reader) {
            (b"$", None) => Ok(stream.map_or(StreamId::MIN, |stream| stream.entries.last_id)),
            (b">", Some(_)) => Ok(UNDELIVERED),
            (b"$", Some(_)) => Err(error(
                "The $ ID is meaningless in the context of XREADGROUP: you want to read the history \
                 of this consumer by specifying a proper ID, or use the > ID to get new messages. \
                 The $ ID would just return an empty result set.",
            )),
            (b">", None) => Err(error(
                "The > ID can be specified only when calling XREADGROUP using the GROUP <group> \
                 <consumer> option.",
            )),
            _ => id(argument),
        }
    }

    /// `None` if the reply leaves the stream out.
    fn entries(
        &self,
        data: &mut Data,
        key: &Bytes,
        after: StreamId,
    ) -> Result<Option<Vec<Reply>>, Reply> {
        let Some(stream) = data.read_as::<Stream>(key)? else { return Ok(None) };
        let most = all_if_zero(self.count);
        let Some((group, consumer)) = self.reader else {
            let entries: Vec<_> = stream.entries.after(after).take(most).map(entry_reply).collect();
            return Ok(Some(entries).filter(|entries| !entries.is_empty()));
        };
        deliver(data, Names { key, group, consumer }, |delivery| match after {
            UNDELIVERED => delivery.new_entries(most, self.no_ack),
            _ => Some(delivery.history(after, most, self.no_ack)),
        })
    }

    /// `$` keeps the meaning that it had when the client began to wait.
    fn wait(&self, data: &Data, timeout_ms: i64, starts: &[StreamId]) -> Wait {
        /// Source: `XREAD_BLOCKED_DEFAULT_COUNT`.
        const DEFAULT_COUNT: &str = "1000";
        let awaited = self.reader.map_or(Awaited::Stream, |(it, _)| Awaited::Group(it.clone()));
        let id =
            |after: &StreamId| if self.reader.is_some() { word(">") } else { after.to_bytes() };
        let ids: Vec<Bytes> = starts.iter().map(id).collect();
        if data.release.has(Feature::RepeatsBlockedCommands) {
            let whole = [self.head, &[word("STREAMS")], self.keys, &ids].concat();
            return Wait::new(awaited, timeout_ms, self.keys, |_| whole.clone());
        }
        let mut head = self.head.to_vec();
        if self.count == 0 {
            head.extend([word("COUNT"), word(DEFAULT_COUNT)]);
        }
        let command = |(key, id): (&Bytes, Bytes)| {
            (key.clone(), [&head[..], &[word("STREAMS"), key.clone(), id]].concat())
        };
        Wait { awaited, timeout_ms, keys: self.keys.iter().zip(ids).map(command).collect() }
    }
}
