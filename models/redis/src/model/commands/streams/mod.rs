//! Commands on streams, and the arguments and replies that they share. Source: `t_stream.c`.

mod claim;
mod delivery;
mod groups;
mod info;
mod pending;
mod read;
mod write;

use bytes::Bytes;

pub(super) use claim::{xautoclaim, xclaim};
pub(super) use groups::{create, create_consumer, delete_consumer, destroy, group_help, set_id};
pub(super) use info::{consumers, groups, info_help, stream};
pub(super) use pending::{xack, xpending};
pub(super) use read::{xlen, xrange, xread, xreadgroup, xrevrange};
pub(super) use write::{xadd, xdel, xsetid, xtrim};

use super::{coded_error, printed};
use crate::model::keyspace::{StreamEntry, StreamId};
use crate::model::resp::Reply;

const INVALID_ID: Reply =
    Reply::error("ERR Invalid stream ID specified as stream command argument");
const NO_KEY: Reply = Reply::error("ERR no such key");

/// Reads an ID. One without a sequence number is the first of its millisecond.
fn id(argument: &[u8]) -> Result<StreamId, Reply> {
    StreamId::parse(argument, 0).ok_or(INVALID_ID)
}

fn ids(arguments: &[Bytes]) -> Result<Vec<StreamId>, Reply> {
    arguments.iter().map(|argument| id(argument)).collect()
}

/// Reads an ID, or `-` or `+` for the least and the greatest one.
fn bound(argument: &[u8], missing: u64) -> Result<StreamId, Reply> {
    match printed(argument, usize::MAX) {
        b"-" => Ok(StreamId::MIN),
        b"+" => Ok(StreamId::MAX),
        _ => StreamId::parse(argument, missing).ok_or(INVALID_ID),
    }
}

/// Reads the first ID of a range. `(` before an ID leaves it out. Source: `streamParseIntervalIDOrReply`.
fn range_start(argument: &[u8]) -> Result<StreamId, Reply> {
    let Some(excluded) = argument.strip_prefix(b"(") else { return bound(argument, 0) };
    id(excluded)?.next().ok_or(Reply::error("ERR invalid start ID for the interval"))
}

/// Reads the last ID of a range.
fn range_end(argument: &[u8]) -> Result<StreamId, Reply> {
    let Some(excluded) = argument.strip_prefix(b"(") else { return bound(argument, u64::MAX) };
    let excluded = StreamId::parse(excluded, u64::MAX).ok_or(INVALID_ID)?;
    excluded.previous().ok_or(Reply::error("ERR invalid end ID for the interval"))
}

fn id_reply(id: StreamId) -> Reply {
    Reply::Bulk(id.to_bytes())
}

fn entry_reply(entry: &StreamEntry) -> Reply {
    let fields = entry.fields.iter().cloned().map(Reply::Bulk).collect();
    Reply::Array(vec![id_reply(entry.id), Reply::Array(fields)])
}

/// The reply of a command for which a missing key is the same as a missing group.
fn no_key_or_group(key: &[u8], group: &[u8], ending: &str) -> Reply {
    let (key, group) = (printed(key, usize::MAX), printed(group, usize::MAX));
    let parts = [b"No such key '", key, b"' or consumer group '", group, b"'", ending.as_bytes()];
    coded_error("NOGROUP", parts.concat())
}

/// The reply to a stream without this group.
fn no_group(key: &[u8], group: &[u8]) -> Reply {
    let (key, group) = (printed(key, usize::MAX), printed(group, usize::MAX));
    let parts = [b"No such consumer group '", group, b"' for key name '", key, b"'"];
    coded_error("NOGROUP", parts.concat())
}
