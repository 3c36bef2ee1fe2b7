//! `XGROUP`: creates and removes consumer groups and their consumers. Source: `xgroupCommand`.

use bytes::Bytes;

use super::{bound, id, no_group};
use crate::model::commands::{
    attempt, count, error, integer, is_option, wrong_subcommand, yes_or_no,
};
use crate::model::engine::Data;
use crate::model::events::EventClasses;
use crate::model::keyspace::{Consumer, Group, Stored, Stream, StreamId};
use crate::model::resp::Reply;

const NO_STREAM: Reply = Reply::error(
    "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use \
     the MKSTREAM option to create an empty stream automatically.",
);

/// `XGROUP CREATE key group id | $ [MKSTREAM] [ENTRIESREAD count]`
pub(crate) fn create(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (key, name) = (&arguments[2], &arguments[3]);
        let (makes_stream, entries_read) = options(arguments, true)?;
        let stream = data.lookup_as::<Stream>(key)?;
        if stream.is_none() && !makes_stream {
            return Err(NO_STREAM);
        }
        if arguments.len() > 8 {
            return Err(wrong_subcommand(arguments));
        }
        let last_id = match &arguments[4][..] {
            b"$" => stream.as_ref().map_or(StreamId::MIN, |stream| stream.entries.last_id),
            given => id(given)?,
        };
        let group = Group { last_id, entries_read, ..Group::default() };
        match stream {
            Some(stream) if stream.groups.contains_key(name) => {
                return Err(Reply::error("BUSYGROUP Consumer Group name already exists"));
            }
            Some(stream) => {
                stream.groups.insert(name.clone(), group);
                data.stream_changed(key, "xgroup-create");
            }
            None => {
                let stream = Stream { groups: [(name.clone(), group)].into(), ..Stream::default() };
                data.add_collection(key, Stored::Stream(Box::new(stream)));
                data.collection_modified(key, 1, EventClasses::STREAM, "xgroup-create");
            }
        }
        Ok(Reply::OK)
    })
}

/// `XGROUP SETID key group id | $ [ENTRIESREAD count]`
pub(crate) fn set_id(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (_, entries_read) = options(arguments, false)?;
        let (group, end) = group(data, arguments)?;
        if arguments.len() > 7 {
            return Err(wrong_subcommand(arguments));
        }
        group.last_id = if arguments[4] == "$" { end } else { bound(&arguments[4], 0)? };
        group.entries_read = entries_read;
        data.stream_changed(&arguments[2], "xgroup-setid");
        Ok(Reply::OK)
    })
}

/// `XGROUP DESTROY key group`
pub(crate) fn destroy(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let key = &arguments[2];
        let stream = data.lookup_as::<Stream>(key)?.ok_or(NO_STREAM)?;
        let was_there = stream.groups.remove(&arguments[3]).is_some();
        if was_there {
            data.stream_changed(key, "xgroup-destroy");
            data.signal_ready(key);
        }
        Ok(yes_or_no(was_there))
    })
}

/// `XGROUP CREATECONSUMER key group consumer`
pub(crate) fn create_consumer(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (name, seen_ms) = (&arguments[4], data.now_ms());
        let (group, _) = group(data, arguments)?;
        let is_new = !group.consumers.contains_key(name);
        if is_new {
            group.consumers.insert(name.clone(), Consumer { seen_ms, active_ms: None });
            data.stream_changed(&arguments[2], "xgroup-createconsumer");
        }
        Ok(yes_or_no(is_new))
    })
}

/// `XGROUP DELCONSUMER key group consumer`: its pending entries are never delivered again.
pub(crate) fn delete_consumer(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let (name, (group, _)) = (&arguments[4], group(data, arguments)?);
        let dropped = group.pending_of(name).count();
        if group.consumers.remove(name).is_some() {
            group.pending.retain(|_, pending| pending.consumer != *name);
            data.stream_changed(&arguments[2], "xgroup-delconsumer");
        }
        Ok(count(dropped))
    })
}

/// `XGROUP HELP`
pub(crate) fn group_help(_: &mut Data, _: &[Bytes]) -> Reply {
    const LINES: [&str; 7] = [
        "XGROUP <subcommand> in fencepost's model:",
        "CREATE key group id|$ [MKSTREAM] [ENTRIESREAD count] - adds a group that reads after id",
        "CREATECONSUMER key group consumer - adds a consumer to a group",
        "DELCONSUMER key group consumer - removes a consumer with its pending entries",
        "DESTROY key group - removes a group",
        "HELP - this list",
        "SETID key group id|$ [ENTRIESREAD count] - lets a group go on after id",
    ];
    Reply::Array(LINES.into_iter().map(Reply::status).collect())
}

/// The group that a subcommand names, and the last ID of its stream.
fn group<'a>(data: &'a mut Data, arguments: &[Bytes]) -> Result<(&'a mut Group, StreamId), Reply> {
    let (key, name) = (&arguments[2], &arguments[3]);
    let stream = data.lookup_as::<Stream>(key)?.ok_or(NO_STREAM)?;
    let group = stream.groups.get_mut(name).ok_or_else(|| no_group(key, name))?;
    Ok((group, stream.entries.last_id))
}

/// Returns whether there is `MKSTREAM`, and the value of `ENTRIESREAD`.
fn options(arguments: &[Bytes], creates: bool) -> Result<(bool, Option<i64>), Reply> {
    let (mut makes_stream, mut entries_read) = (false, None);
    let mut options = arguments[5..].iter();
    while let Some(name) = options.next() {
        if creates && is_option(name, "mkstream") {
            makes_stream = true;
            continue;
        }
        let count = options.next().filter(|_| is_option(name, "entriesread"));
        entries_read = match integer(count.ok_or_else(|| wrong_subcommand(arguments))?)? {
            -1 => None,
            count @ 0.. => Some(count),
            _ => return Err(error("value for ENTRIESREAD must be positive or -1")),
        };
    }
    Ok((makes_stream, entries_read))
}
