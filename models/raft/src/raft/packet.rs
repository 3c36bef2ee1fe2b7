//! The messages between the servers.

use std::borrow::Cow;

use bytes::Bytes;
use fencepost_core::message::Sort;
use fencepost_core::payload::Protocol;
use serde::Serialize;

use super::log::{Entry, Position};

/// The names of Raft's messages.
pub const MESSAGES: &[&str] = &[
    "raft-vote",
    "raft-vote-reply",
    "raft-append",
    "raft-append-reply",
    "raft-heartbeat",
    "raft-heartbeat-reply",
    "raft-propose",
    "raft-read",
    "raft-read-reply",
];

#[derive(Debug, PartialEq, Serialize)]
pub struct Packet {
    /// The sender's term. A pre-vote and its grant have the term that the candidate asks for.
    pub term: u64,
    pub body: Body,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Body {
    Vote { is_pre: bool, last: Position },
    Voted { is_pre: bool, is_granted: bool },
    Append { after: Position, entries: Vec<Entry>, commit: u64 },
    Appended { last: u64 },
    // The follower's log can match the leader's only up to `last`.
    Refused { last: u64 },
    Heartbeat { round: u64, commit: Position },
    Alive { round: u64, last: u64 },
    Propose(Bytes),
    Read(u64),
    ReadAt { id: u64, index: u64 },
}

impl Protocol for Packet {
    fn name(&self) -> Cow<'_, str> {
        Cow::Borrowed(match self.body {
            Body::Vote { .. } => "raft-vote",
            Body::Voted { .. } => "raft-vote-reply",
            Body::Append { .. } => "raft-append",
            Body::Appended { .. } | Body::Refused { .. } => "raft-append-reply",
            Body::Heartbeat { .. } => "raft-heartbeat",
            Body::Alive { .. } => "raft-heartbeat-reply",
            Body::Propose(_) => "raft-propose",
            Body::Read(_) => "raft-read",
            Body::ReadAt { .. } => "raft-read-reply",
        })
    }

    fn sort(&self) -> Sort {
        match self.body {
            Body::Heartbeat { .. } | Body::Alive { .. } => Sort::Chatter,
            _ => Sort::Plain,
        }
    }

    fn bytes(&self) -> usize {
        match &self.body {
            Body::Append { entries, .. } => size_of_val(&entries[..]),
            _ => 0,
        }
    }
}
