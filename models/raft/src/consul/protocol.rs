//! The messages between agents and servers.

use std::borrow::Cow;
use std::fmt;
use std::time::Duration;

use fencepost_core::machine::{InputId, NodeId};
use fencepost_core::message::Sort;
use fencepost_core::payload::Protocol;
use serde::{Deserialize, Serialize};

pub(super) const MESSAGES: &[&str] = &[
    "session-create",
    "session-renew",
    "session-destroy",
    "kv-acquire",
    "kv-release",
    "kv-get",
    "coordinate-update",
    "service-list",
    "reply",
    "ping",
    "probe",
    "ack",
    "indirect-ping",
    "indirect-ack",
    "pong",
    "gossip",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SessionId(pub u32);

impl fmt::Display for SessionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "session {:08x}", self.0)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session {
    pub ttl: Duration,
    pub lock_delay: Duration,
    /// Whether the end of the session deletes its keys.
    pub deletes: bool,
    /// The node whose check `serfHealth` the session depends on.
    pub checked_node: Option<u16>,
}

/// A key without its value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Entry {
    pub session: Option<SessionId>,
    /// The number of sessions that have held the key since it was created.
    pub lock_index: u64,
    /// The Raft index of the last change.
    pub modify_index: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Call {
    Create(Session),
    Renew(SessionId),
    Destroy(SessionId),
    Acquire(String, SessionId),
    Release(String, SessionId),
    /// The agent's estimate of its place in the network. The model keeps none.
    UpdateCoordinate,
    /// The agent reads the services of its node. The model has none.
    ListServices,
    /// A blocking query. The server answers when the key's index is above `after`, or after `wait`.
    Get {
        key: String,
        after: u64,
        wait: Duration,
        is_consistent: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Answer {
    Created(SessionId),
    /// Whether the session was found, or the key released.
    Done(bool),
    /// The session holds the key. The judge orders grants by the leader's input, since a follower can
    /// pass the answer on late.
    Acquired(Entry, Option<InputId>),
    /// Another session holds the key, or a lock delay is under way.
    Refused,
    Found {
        entry: Option<Entry>,
        index: u64,
    },
    /// The answer to a call of the agent itself.
    Noted,
    Failed(Failure),
}

/// The application sees each of these as the HTTP status 500.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Failure {
    NoLeader,
    NotLeader,
    InvalidSession,
    Unreachable,
    /// The connection has ended during the call.
    ConnectionLost,
    /// The connection had ended before the call.
    StreamClosed,
}

impl Call {
    /// Returns whether an agent or a server repeats the call after this failure. Sources: `canRetry` in
    /// `agent/consul/rpc.go`, and `IsErrEOF` in `lib/eof.go`. That knows the text `stream closed`. Only later
    /// releases know the text `EOF` of a call that was under way.
    pub(super) fn can_retry(&self, failure: Failure) -> bool {
        failure == Failure::NoLeader
            || failure == Failure::StreamClosed
                && matches!(self, Self::Get { .. } | Self::Renew(_) | Self::ListServices)
    }
}

#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Packet {
    Request {
        number: u32,
        call: Call,
        is_forwarded: bool,
    },
    Reply {
        number: u32,
        answer: Answer,
    },
    Ping,
    /// A client's ping for the health of a server.
    Probe {
        from: NodeId,
    },
    /// The answer, with the term of the leader that the server knows. Consul gossips the event `new-leader`.
    Ack {
        term: Option<u64>,
    },
    /// A server asks a client to probe another client.
    IndirectPing {
        node: NodeId,
    },
    /// That client has answered.
    IndirectAck {
        node: NodeId,
    },
    Pong,
    /// A server tells another one whether a client's host has answered.
    Gossip {
        node: NodeId,
        is_alive: bool,
    },
}

impl Protocol for Packet {
    fn name(&self) -> Cow<'_, str> {
        Cow::Borrowed(match self {
            Self::Request { call, .. } => match call {
                Call::Create(_) => "session-create",
                Call::Renew(_) => "session-renew",
                Call::Destroy(_) => "session-destroy",
                Call::Acquire(..) => "kv-acquire",
                Call::Release(..) => "kv-release",
                Call::Get { .. } => "kv-get",
                Call::UpdateCoordinate => "coordinate-update",
                Call::ListServices => "service-list",
            },
            Self::Reply { .. } => "reply",
            Self::Ping => "ping",
            Self::Probe { .. } => "probe",
            Self::Ack { .. } => "ack",
            Self::IndirectPing { .. } => "indirect-ping",
            Self::IndirectAck { .. } => "indirect-ack",
            Self::Pong => "pong",
            Self::Gossip { .. } => "gossip",
        })
    }

    fn sort(&self) -> Sort {
        match self {
            Self::Request { call: Call::UpdateCoordinate | Call::ListServices, .. }
            | Self::Reply { answer: Answer::Noted, .. } => Sort::Chatter,
            Self::Request { .. } => Sort::Plain,
            Self::Reply { .. } => Sort::Answer,
            Self::Ping
            | Self::Probe { .. }
            | Self::Ack { .. }
            | Self::IndirectPing { .. }
            | Self::IndirectAck { .. }
            | Self::Pong
            | Self::Gossip { .. } => Sort::Chatter,
        }
    }

    fn is_passed_on(&self) -> bool {
        matches!(self, Self::Request { is_forwarded: true, .. })
    }
}
