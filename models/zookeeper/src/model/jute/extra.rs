//! The bytes of the requests that only real programs send, and of their answers. Source:
//! `zookeeper.jute`.

use super::frames::frame;
use super::records::{text, texts, write_texts};
use super::server::{head, read_multi, read_watches};
use super::{MARSHALLING_ERROR, kind};
use crate::model::codec::Reader;
use crate::model::protocol::extra::{ExtraAnswer, ExtraOp, WatchMode, WatcherType};
use crate::model::protocol::{ErrorCode, Op, Path, Zxid};

/// Source: `KeeperException.java`, `Code.NOWATCHER`.
const NO_WATCHER: i32 = -121;

/// Reads a request. Returns `Some(None)` for a request of another kind, and `None` for a malformed one.
pub(super) fn read_request(frame: &[u8]) -> Option<Option<ExtraOp>> {
    let reader = &mut Reader::new(frame);
    let (_xid, kind) = (reader.i32()?, reader.i32()?);
    Some(Some(match kind {
        kind::ADD_WATCH => ExtraOp::AddWatch { path: text(reader)?, mode: mode(reader)? },
        kind::CHECK_WATCHES => ExtraOp::CheckWatches { path: text(reader)?, which: which(reader)? },
        kind::REMOVE_WATCHES => {
            ExtraOp::RemoveWatches { path: text(reader)?, which: which(reader)? }
        }
        kind::SET_WATCHES2 => ExtraOp::SetWatches2 {
            standard: read_watches(reader)?,
            persistent: texts(reader)?,
            recursive: texts(reader)?,
        },
        kind::GET_EPHEMERALS => ExtraOp::GetEphemerals {
            prefix: Path::from(String::from_utf8_lossy(&reader.buffer()?)),
        },
        kind::GET_ALL_CHILDREN_NUMBER => ExtraOp::GetAllChildrenNumber { path: text(reader)? },
        kind::MULTI => {
            let has_create2 =
                |parts: &Vec<Op>| parts.iter().any(|op| kind::of(op) == kind::CREATE2);
            return Some(read_multi(reader)?.filter(has_create2).map(ExtraOp::Multi));
        }
        _ => return Some(None),
    }))
}

/// Source: `WatcherMode.java`, `fromZooDef`.
fn mode(reader: &mut Reader<'_>) -> Option<WatchMode> {
    match reader.i32()? {
        0 => Some(WatchMode::Persistent),
        1 => Some(WatchMode::Recursive),
        _ => None,
    }
}

/// Source: `Watcher.java`, `WatcherType`.
fn which(reader: &mut Reader<'_>) -> Option<WatcherType> {
    match reader.i32()? {
        1 => Some(WatcherType::Children),
        2 => Some(WatcherType::Data),
        3 => Some(WatcherType::Any),
        4 => Some(WatcherType::Persistent),
        5 => Some(WatcherType::Recursive),
        _ => None,
    }
}

pub(super) fn reply(xid: i32, zxid: Zxid, answer: &ExtraAnswer) -> Vec<u8> {
    let error = match answer {
        ExtraAnswer::NoNode => ErrorCode::NoNode.code(),
        ExtraAnswer::NoWatcher => NO_WATCHER,
        ExtraAnswer::Unreadable => MARSHALLING_ERROR,
        _ => 0,
    };
    let mut writer = head(xid, zxid, error);
    match answer {
        // An `ErrorResponse` without an error.
        ExtraAnswer::WatchAdded => writer.i32(0),
        ExtraAnswer::Paths(paths) => write_texts(&mut writer, paths),
        ExtraAnswer::Number(number) => writer.count(*number),
        _ => {}
    }
    frame(&writer.finish())
}
