//! The requests that only real programs send, and their answers.
//!
//! [`Op`] and [`Packet`](super::Packet) are public and can get no variants. So these messages travel as
//! [`Message::Other`](crate::message::Message::Other).

use std::borrow::Cow;

use serde::Serialize;

use super::{Op, Path, SetWatches, Zxid};
use crate::message::Sort;
use crate::model::Release;
use crate::payload::Protocol;

/// How long a watch lasts, and what it covers. Source: `WatcherMode.java`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum WatchMode {
    /// The watch fires once.
    Standard,
    Persistent,
    /// The watch is persistent, and covers all nodes below its path too.
    Recursive,
}

/// The watches that a client asks about or removes. Source: `Watcher.java`, `WatcherType`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum WatcherType {
    Children,
    Data,
    Any,
    Persistent,
    Recursive,
}

/// Source: `ZooDefs.java`, `OpCode`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ExtraOp {
    AddWatch {
        path: Path,
        mode: WatchMode,
    },
    CheckWatches {
        path: Path,
        which: WatcherType,
    },
    RemoveWatches {
        path: Path,
        which: WatcherType,
    },
    SetWatches2 {
        standard: SetWatches,
        persistent: Vec<Path>,
        recursive: Vec<Path>,
    },
    GetEphemerals {
        prefix: Path,
    },
    GetAllChildrenNumber {
        path: Path,
    },
    /// A `multi` with a `create2` in it, which the releases read differently.
    Multi(Vec<Op>),
}

impl ExtraOp {
    /// Returns the request that takes the same way through a server. A read keeps its session alive and
    /// waits for the session's writes, as a ping does.
    pub fn queued_as(&self, release: Release) -> Op {
        match self {
            Self::Multi(parts) if release.has_create2_in_multi() => Op::Multi(parts.clone()),
            Self::Multi(parts) => without_stats(parts.clone()),
            _ => Op::Ping,
        }
    }
}

/// Returns a `multi` in which each `create2` is a `create`.
pub fn without_stats(mut parts: Vec<Op>) -> Op {
    for part in &mut parts {
        if let Op::Create { with_stat, .. } = part {
            *with_stat = false;
        }
    }
    Op::Multi(parts)
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ExtraAnswer {
    Done,
    WatchAdded,
    Paths(Vec<Path>),
    Number(usize),
    NoNode,
    NoWatcher,
    /// This release does not know a value in the request.
    Unreadable,
}

/// The four-letter words that are switched on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Word {
    Srvr,
    Envi,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Extra {
    /// `bytes` is the length of the request on the wire.
    Request {
        xid: i32,
        op: ExtraOp,
        bytes: usize,
    },
    Reply {
        xid: i32,
        zxid: Zxid,
        answer: ExtraAnswer,
    },
    Word(Word),
    /// The answer to a word.
    Text(String),
}

impl Protocol for Extra {
    fn name(&self) -> Cow<'_, str> {
        Cow::Borrowed(match self {
            Self::Request { op, .. } => match op {
                ExtraOp::AddWatch { .. } => "addWatch",
                ExtraOp::CheckWatches { .. } => "checkWatches",
                ExtraOp::RemoveWatches { .. } => "removeWatches",
                ExtraOp::SetWatches2 { .. } => "setWatches",
                ExtraOp::GetEphemerals { .. } => "getEphemerals",
                ExtraOp::GetAllChildrenNumber { .. } => "getAllChildrenNumber",
                ExtraOp::Multi(_) => "multi",
            },
            Self::Word(Word::Srvr) => "srvr",
            Self::Word(Word::Envi) => "envi",
            Self::Reply { .. } | Self::Text(_) => "reply",
        })
    }

    fn sort(&self) -> Sort {
        match self {
            Self::Request { .. } | Self::Word(_) => Sort::Plain,
            Self::Reply { .. } | Self::Text(_) => Sort::Answer,
        }
    }

    fn bytes(&self) -> usize {
        match self {
            Self::Request { bytes, .. } => *bytes,
            Self::Reply { .. } | Self::Word(_) | Self::Text(_) => 0,
        }
    }
}
