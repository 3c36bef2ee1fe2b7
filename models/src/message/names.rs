//! The names that messages can have. A fault that is to hold a message of another name would wait in
//! vain.

use crate::redis::command_names;

/// The messages of the shop's servers. An answer of any server is a `reply`.
const SHOP: &[&str] = &["read", "write", "take", "record", "count-orders", "reply"];

/// What Redis servers exchange beside commands, and the command of Sentinels. Source of the names:
/// [`Message::name`](super::Message::name).
const REDIS: &[&str] = &[
    "reply",
    "stream",
    "snapshot",
    "sentinel",
    "bus-ping",
    "bus-pong",
    "bus-meet",
    "bus-fail",
    "bus-publish",
    "bus-publishshard",
    "bus-auth-req",
    "bus-auth-ack",
    "bus-update",
    "bus-mfstart",
];

/// The packets of ZooKeeper.
const ZOOKEEPER: &[&str] = &[
    "connect",
    "connected",
    "create",
    "create2",
    "delete",
    "exists",
    "getData",
    "setData",
    "getChildren",
    "getChildren2",
    "check",
    "multi",
    "sync",
    "ping",
    "setWatches",
    "addWatch",
    "checkWatches",
    "removeWatches",
    "getEphemerals",
    "getAllChildrenNumber",
    "srvr",
    "envi",
    "closeSession",
    "reply",
    "event",
    "hello",
    "notification",
    "followerinfo",
    "leaderinfo",
    "ackepoch",
    "diff",
    "trunc",
    "snap",
    "proposal",
    "commit",
    "newleader",
    "uptodate",
    "ack",
    "quorum-ping",
    "quorum-sync",
    "revalidate",
    "request",
];

/// The statements of a database with rows.
const ROWS: &[&str] = &[
    "update",
    "insert",
    "get",
    "put",
    "delete",
    "check-in",
    "acquire-trigger",
    "fire-trigger",
    "release-trigger",
    "register",
    "heartbeat",
    "claim-job",
    "finish-job",
    "prune",
    "expire-semaphores",
    "reply",
];

/// Returns the names of the messages between Redis servers, Sentinels and their clients.
pub fn of_redis() -> impl Iterator<Item = &'static str> {
    command_names().chain(REDIS.iter().copied())
}

/// Returns the names of the messages between ZooKeeper servers and their clients.
pub fn of_zookeeper() -> impl Iterator<Item = &'static str> {
    ZOOKEEPER.iter().copied()
}

/// Returns the names of all messages that fencepost's own models send.
///
/// ```
/// use fencepost_models::message::names;
///
/// assert!(names::all().any(|name| name == "evalsha"));
/// assert!(names::all().all(|name| name != "foo"));
/// ```
pub fn all() -> impl Iterator<Item = &'static str> {
    let others = [SHOP, ROWS].into_iter().flatten().copied();
    others
        .chain(of_redis())
        .chain(of_zookeeper())
        .chain(crate::postgresql::MESSAGES.iter().copied())
}
