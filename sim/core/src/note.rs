//! The notes that machines record for the judge and the reports. The *belief* of a client and the
//! *action* of a server are different notes. The judge decides by the notes and the messages alone.

use std::fmt;

use bytes::Bytes;
use serde::{Serialize, Serializer};

use crate::machine::{InputId, NodeId};
use crate::wire;
use crate::wire::zookeeper::protocol::{SessionId, Zxid};

/// The name of a lock or a key. It consists of bytes, as in Redis, and is shown as text.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Name(Bytes);

impl Name {
    /// Creates a name from a constant.
    pub const fn from_static(name: &'static str) -> Self {
        Self(Bytes::from_static(name.as_bytes()))
    }

    pub const fn as_bytes(&self) -> &Bytes {
        &self.0
    }
}

impl From<Bytes> for Name {
    fn from(bytes: Bytes) -> Self {
        Self(bytes)
    }
}

impl From<&str> for Name {
    fn from(name: &str) -> Self {
        Self(Bytes::copy_from_slice(name.as_bytes()))
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&String::from_utf8_lossy(&self.0))
    }
}

impl fmt::Debug for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&String::from_utf8_lossy(&self.0), f)
    }
}

impl Serialize for Name {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&String::from_utf8_lossy(&self.0))
    }
}

/// The result of a release, as far as the client knows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ReleaseOutcome {
    /// The lock was this client's, and the server has removed it. A release that does not check the
    /// owner (a bare `DEL`) only shows that the lock is removed.
    Removed,
    /// The lock was no longer this client's.
    NotHeld,
    /// No answer came, or an error. The client does not know whose the lock was.
    Unknown,
}

/// Whether the lock was still held.
impl From<bool> for ReleaseOutcome {
    fn from(was_held: bool) -> Self {
        if was_held { Self::Removed } else { Self::NotHeld }
    }
}

/// Converts a server's answer. `None` is no answer.
impl From<Option<bool>> for ReleaseOutcome {
    fn from(answer: Option<bool>) -> Self {
        answer.map_or(Self::Unknown, Self::from)
    }
}

/// Converts a server's answer. An error leaves the outcome unknown.
impl<E> From<Result<bool, E>> for ReleaseOutcome {
    fn from(answer: Result<bool, E>) -> Self {
        answer.map_or(Self::Unknown, Self::from)
    }
}

/// Converts the answer of a server that does not check the owner.
impl<E> From<Result<(), E>> for ReleaseOutcome {
    fn from(answer: Result<(), E>) -> Self {
        answer.map_or(Self::Unknown, |()| Self::Removed)
    }
}

/// An entry in the history of a run. [`Note::kind`] returns its name for triggers and reports.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Note {
    /// A client begins to wait for the lock.
    Acquiring {
        lock: Name,
        /// The waiting thread of the process. See [`Host::thread`](crate::process::Host::thread).
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
    },
    /// A client stops waiting for the lock without having got it.
    GaveUp { lock: Name, thread: u32 },
    /// A client believes from now on that it holds the lock.
    Acquired {
        lock: Name,
        /// The number of this hold. It is unique within the process.
        hold: u32,
        /// The thread that holds the lock. Two threads count as two holders.
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        /// The fencing token of the grant.
        token: Option<u64>,
        /// True if the client already held the lock and has entered it again. This is not a new
        /// grant.
        reentered: bool,
        /// The input with the message that granted the lock, if there was one.
        granted_by: Option<InputId>,
    },
    /// A client begins to release the lock, and no longer believes that it holds it.
    Releasing {
        lock: Name,
        /// The number of the hold that ends.
        hold: u32,
    },
    /// The client's code that held the lock has ended without a release, because its future was
    /// dropped. So no code believes any longer that it holds the lock. The server does not know
    /// this.
    Abandoned {
        lock: Name,
        /// The number of the hold that ends.
        hold: u32,
    },
    /// A client has the result of its release.
    Released { lock: Name, outcome: ReleaseOutcome },
    /// A client has learned that it no longer holds the lock.
    LockLost {
        lock: Name,
        /// The number of the lost hold. `None` means every hold of the process on that lock.
        hold: Option<u32>,
        /// How the client knows.
        reason: &'static str,
    },
    /// A client has read the stock.
    StockSeen {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        /// The stock that the client has read.
        stock: u64,
    },
    /// A client's order is confirmed.
    OrderPlaced {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        order: u64,
    },
    /// The store has refused a client's order because the order's fencing token was too old.
    OrderRefused {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        order: u64,
        /// The highest token that the store has seen.
        mark: u64,
    },
    /// A client got no answer to its order. The store may have accepted the order or not.
    OrderUnknown {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        order: u64,
    },
    /// A client has found the shop sold out.
    SoldOut {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
    },
    /// The store's stock at the start of the run.
    StockInitial { stock: u64 },
    /// The store has answered a read.
    StockServed {
        /// The node that has read the stock.
        to: NodeId,
        stock: u64,
        /// The token that came with the read.
        token: Option<u64>,
    },
    /// The store has accepted a write and the order that belongs to it.
    WriteTaken {
        /// The node that has sent the write.
        from: NodeId,
        order: u64,
        before: u64,
        after: u64,
        /// The token that came with the write.
        token: Option<u64>,
    },
    /// The store has refused a request because its token was too old.
    Fenced {
        /// The node that has sent the request.
        from: NodeId,
        /// True for a write, false for a read.
        write: bool,
        /// The token that came with the request. A missing token counts as older than any other.
        token: Option<u64>,
        /// The highest token that the store has seen.
        mark: u64,
    },
    /// The store has received an order for the second time, has recognised its id, and has changed
    /// nothing.
    OrderRepeated {
        /// The node that has sent the order.
        from: NodeId,
        order: u64,
    },
    /// The store or Redis has changed the stock. The order is recorded in another store.
    StockWritten {
        /// The node that has sent the write.
        from: NodeId,
        /// The order for which the stock was changed. It is 0 for a `SET` in Redis, which names no order.
        order: u64,
        before: u64,
        after: u64,
        /// The token that came with the write.
        token: Option<u64>,
    },
    /// The separate store of the orders has recorded an order.
    OrderRecorded {
        /// The node that has sent the order.
        from: NodeId,
        order: u64,
    },
    /// A client got no answer from the shop, and sends the same request again.
    RequestResent {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        /// The request's name.
        request: &'static str,
    },
    /// A client has looked at its clock before the write, and believes that its lease is still
    /// valid.
    LeaseChecked {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        /// The rest of the lease in milliseconds, on the client's monotonic clock.
        left_ms: u64,
    },
    /// A client has looked at its clock before the write, and has found that its lease is over. It
    /// does not send the order.
    LeaseOver {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        order: u64,
        /// The time since the end of the lease in milliseconds, on the client's monotonic clock.
        ended_ms_ago: u64,
    },
    /// Redis has set a key.
    KeySet {
        key: Name,
        /// The value. Only the first 1,024 bytes of a longer one are kept.
        value: Name,
        /// The time of the expiry in Unix milliseconds, on this server's wall clock.
        expires_at_ms: Option<u64>,
    },
    /// Redis has deleted a key because of a command.
    KeyDeleted { key: Name },
    /// A key of Redis has expired.
    KeyExpired { key: Name },
    /// Redis has evicted a key to free memory.
    KeyEvicted { key: Name },
    /// A Redis server follows a master from now on.
    ReplicaOf { master: NodeId },
    /// A Redis replica has become a master.
    Promoted,
    /// A Redis replica has received its master's data, and follows the master's stream from now on.
    Synced {
        master: NodeId,
        /// True for a full synchronisation, false if the master sent only the missing part.
        full: bool,
        /// The replica's position in the master's stream, in bytes.
        offset: u64,
    },
    /// A Sentinel has published an event.
    Sentinel {
        /// The event's name in Redis: `+sdown`, `+odown`, `+switch-master`.
        event: &'static str,
        /// The subject of the event.
        detail: String,
    },
    /// A node of a Redis Cluster has changed its view of another node, or has taken a decision.
    Cluster {
        /// The event: `pfail`, `fail`, `election-won`.
        event: &'static str,
        /// The subject of the event.
        detail: String,
    },
    /// The ZooKeeper leader reports that a node was created and that the ensemble has agreed on it.
    ZnodeCreated {
        path: Name,
        /// The session that created the node.
        session: SessionId,
        /// The transaction that created the node.
        zxid: Zxid,
    },
    /// The ZooKeeper leader reports that a node was deleted and that the ensemble has agreed on it.
    ZnodeDeleted {
        path: Name,
        /// The session that deleted the node. If the node went with its own session, it is that
        /// one.
        session: SessionId,
        /// The transaction that deleted the node.
        zxid: Zxid,
    },
    /// A ZooKeeper server has changed its state, or has taken a decision.
    ZooKeeper {
        /// The event: `looking`, `epoch-established`, `session-expired`.
        event: &'static str,
        /// The subject of the event.
        detail: String,
    },
    /// A note from a user's own code.
    Remark { text: String },
    /// The next grant of a client is a shared one, such as a read lock. The [`Note::Acquired`] with
    /// the same number follows.
    Sharing {
        lock: Name,
        /// The number of the hold.
        hold: u32,
    },
    /// A server has granted a lock to an owner, or has extended the owner's lease.
    ///
    /// The owner is the client whose message caused the note, and later any client that gets the
    /// lock under the same name. A server that grants a lock in answer to an earlier request names
    /// that request first, with [`Context::because`](crate::machine::Context::because).
    Granted {
        lock: Name,
        /// The server's name for the owner.
        owner: Name,
        /// True if other clients may hold the lock at the same time.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        shared: bool,
        /// The end of the lease in Unix milliseconds, on this server's wall clock.
        until_ms: Option<u64>,
    },
    /// A lock has lost its owner on a server.
    Freed {
        lock: Name,
        /// The server's name for the owner.
        owner: Name,
        cause: Freed,
    },
    /// Another event on a server. Triggers can wait for its name.
    Event {
        /// The event's name.
        event: &'static str,
        /// The subject of the event.
        detail: String,
    },
    /// A client is a candidate for a role. The holder of this lock leads.
    Candidate { lock: Name },
    /// A client has read the stock and then the number of orders.
    BooksSeen {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        stock: u64,
        orders: u64,
        /// The input that brought the stock. The judge knows from it which orders the client has seen.
        stock_by: Option<InputId>,
        /// The input that brought the number of orders.
        orders_by: Option<InputId>,
    },
    /// A client has found that its lease ended before it had read everything. It does not use what it
    /// has read.
    ReadDropped {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
    },
    /// The schedule of a client says that its job is due. The client now asks for the lock.
    JobDue {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        /// The tick: the time for which the job was scheduled, in Unix milliseconds on the client's
        /// wall clock.
        tick_ms: u64,
    },
    /// A client starts its job.
    JobStarted {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        /// The tick that the run belongs to.
        tick_ms: u64,
    },
    /// A client does not run its job, because it did not get the lock.
    JobSkipped {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        /// The tick that passes without a run of this client.
        tick_ms: u64,
    },
    /// A client has finished its job.
    JobEnded {
        #[serde(skip_serializing_if = "is_main")]
        thread: u32,
        /// The tick that the run belongs to.
        tick_ms: u64,
    },
    /// The next grant of a client is one permit of a semaphore. The [`Note::Acquired`] with the same
    /// number follows.
    Permitted {
        lock: Name,
        /// The number of the hold.
        hold: u32,
        /// The number of clients that can hold the lock at the same time.
        permits: u32,
    },
    /// A Redis server has added a member to a sorted set or changed its score.
    MemberSet { key: Name, member: Name },
    /// A Redis server has removed a member of a sorted set.
    MemberRemoved {
        key: Name,
        member: Name,
        /// Whether a client has removed all members in a range of scores, as semaphores do with
        /// expired permits.
        by_score: bool,
    },
    /// A server has ended a session, and a lock has gone with it.
    SessionEnded {
        lock: Name,
        /// The server's name for the owner.
        owner: Name,
        reason: &'static str,
    },
    /// Something has happened on a PostgreSQL server.
    #[serde(rename = "postgresql")]
    PostgreSql {
        /// One of [`wire::postgresql`].
        event: &'static str,
        /// The client or the other server that the event concerns.
        peer: NodeId,
        /// The lock, or the number of orders that a server drops when it follows a new primary.
        detail: String,
    },
    /// The stock on a Redis server has changed, or the server's role has.
    StockHeld {
        /// `None` if the server does not have the key.
        stock: Option<u64>,
        is_master: bool,
    },
    /// The store has no item left for an order that Redis had accepted.
    TurnedAway {
        /// The node that has sent the order.
        from: NodeId,
        order: u64,
    },
    /// A buyer has set the stock on a Redis server to what the store had left.
    StockReloaded { from: NodeId, stock: u64 },
    /// A Redis server has refused a command on the stock, because its memory is full.
    OutOfMemory {
        /// The node that has sent the command.
        from: NodeId,
    },
}

/// Why an owner has lost its lock on a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Freed {
    /// A command of a client has removed the lock.
    Released,
    /// The lease has expired.
    Expired,
    /// The server has evicted the lock to free memory.
    Evicted,
}

/// Most processes have one thread, which needs no number.
#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde hands a field over by reference")]
const fn is_main(thread: &u32) -> bool {
    *thread == 0
}

/// The kinds of notes that clients and the shop record.
pub const SHOP_KINDS: [&str; 22] = [
    "acquiring",
    "gave-up",
    "acquired",
    "releasing",
    "abandoned",
    "released",
    "lock-lost",
    "stock-seen",
    "order-placed",
    "order-refused",
    "order-unknown",
    "sold-out",
    "stock-initial",
    "stock-served",
    "write-taken",
    "fenced",
    "order-repeated",
    "stock-written",
    "order-recorded",
    "request-resent",
    "lease-checked",
    "lease-over",
];

/// The other kinds of notes that have one kind each.
const OTHER_KINDS: [&str; 56] = [
    "key-set",
    "key-deleted",
    "key-expired",
    "key-evicted",
    "replica-of",
    "promoted",
    "synced",
    "remark",
    "pfail",
    "fail",
    "fail-cleared",
    "cluster-down",
    "cluster-ok",
    "election-planned",
    "election-started",
    "election-won",
    "election-failed",
    "vote-given",
    "vote-refused",
    "replica-too-old",
    "manual-failover",
    "manual-failover-timed-out",
    "new-config-epoch",
    "epoch-collision",
    "slots-lost",
    "slot-migrating",
    "slot-importing",
    "slot-assigned",
    "replicates",
    "replica-migrates",
    "znode-created",
    "znode-deleted",
    "looking",
    "elected",
    "epoch-established",
    "steps-down",
    "follows",
    "leaves",
    "sync-diff",
    "sync-trunc",
    "sync-snap",
    "session-expired",
    "sharing",
    "granted",
    "freed",
    "candidate",
    "books-seen",
    "read-dropped",
    "job-due",
    "job-started",
    "job-skipped",
    "job-ended",
    "permitted",
    "member-set",
    "member-removed",
    "session-ended",
];

/// The events of the products whose types stand in `wire`.
const EVENTS: &[&[&str]] = &[&wire::redis::SENTINEL_EVENTS, wire::postgresql::ALL];

/// Returns the total length of the lists.
const fn count(lists: &[&[&str]]) -> usize {
    let (mut count, mut list) = (0, 0);
    while list < lists.len() {
        count += lists[list].len();
        list += 1;
    }
    count
}

/// The kinds of notes that a trigger can wait for, as [`Note::kind`] names them.
pub const NOTE_KINDS: [&str; SHOP_KINDS.len() + OTHER_KINDS.len() + count(EVENTS)] = {
    let mut kinds = [""; SHOP_KINDS.len() + OTHER_KINDS.len() + count(EVENTS)];
    let (own, events) = kinds.split_at_mut(SHOP_KINDS.len() + OTHER_KINDS.len());
    let (shop, others) = own.split_at_mut(SHOP_KINDS.len());
    shop.copy_from_slice(&SHOP_KINDS);
    others.copy_from_slice(&OTHER_KINDS);
    let (mut rest, mut list) = (events, 0);
    while list < EVENTS.len() {
        let (front, back) = rest.split_at_mut(EVENTS[list].len());
        front.copy_from_slice(EVENTS[list]);
        rest = back;
        list += 1;
    }
    kinds
};

impl Note {
    /// Returns the thread that wrote the note, for a client's notes about itself. Returns 0 for all
    /// other notes.
    pub const fn thread(&self) -> u32 {
        match self {
            Self::Acquiring { thread, .. }
            | Self::GaveUp { thread, .. }
            | Self::Acquired { thread, .. }
            | Self::StockSeen { thread, .. }
            | Self::OrderPlaced { thread, .. }
            | Self::OrderRefused { thread, .. }
            | Self::OrderUnknown { thread, .. }
            | Self::SoldOut { thread }
            | Self::RequestResent { thread, .. }
            | Self::LeaseChecked { thread, .. }
            | Self::LeaseOver { thread, .. }
            | Self::BooksSeen { thread, .. }
            | Self::ReadDropped { thread }
            | Self::JobDue { thread, .. }
            | Self::JobStarted { thread, .. }
            | Self::JobSkipped { thread, .. }
            | Self::JobEnded { thread, .. } => *thread,
            _ => 0,
        }
    }

    /// Returns the note's kind. A trigger can wait for those in [`NOTE_KINDS`].
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Acquiring { .. } => "acquiring",
            Self::GaveUp { .. } => "gave-up",
            Self::Acquired { .. } => "acquired",
            Self::Releasing { .. } => "releasing",
            Self::Abandoned { .. } => "abandoned",
            Self::Released { .. } => "released",
            Self::LockLost { .. } => "lock-lost",
            Self::StockSeen { .. } => "stock-seen",
            Self::OrderPlaced { .. } => "order-placed",
            Self::OrderRefused { .. } => "order-refused",
            Self::OrderUnknown { .. } => "order-unknown",
            Self::SoldOut { .. } => "sold-out",
            Self::StockInitial { .. } => "stock-initial",
            Self::StockServed { .. } => "stock-served",
            Self::WriteTaken { .. } => "write-taken",
            Self::Fenced { .. } => "fenced",
            Self::OrderRepeated { .. } => "order-repeated",
            Self::StockWritten { .. } => "stock-written",
            Self::OrderRecorded { .. } => "order-recorded",
            Self::RequestResent { .. } => "request-resent",
            Self::LeaseChecked { .. } => "lease-checked",
            Self::LeaseOver { .. } => "lease-over",
            Self::KeySet { .. } => "key-set",
            Self::KeyDeleted { .. } => "key-deleted",
            Self::KeyExpired { .. } => "key-expired",
            Self::KeyEvicted { .. } => "key-evicted",
            Self::ReplicaOf { .. } => "replica-of",
            Self::Promoted => "promoted",
            Self::Synced { .. } => "synced",
            Self::ZnodeCreated { .. } => "znode-created",
            Self::ZnodeDeleted { .. } => "znode-deleted",
            Self::Sentinel { event, .. }
            | Self::Cluster { event, .. }
            | Self::ZooKeeper { event, .. }
            | Self::PostgreSql { event, .. }
            | Self::Event { event, .. } => event,
            Self::Remark { .. } => "remark",
            Self::Sharing { .. } => "sharing",
            Self::Granted { .. } => "granted",
            Self::Freed { .. } => "freed",
            Self::Candidate { .. } => "candidate",
            Self::BooksSeen { .. } => "books-seen",
            Self::ReadDropped { .. } => "read-dropped",
            Self::JobDue { .. } => "job-due",
            Self::JobStarted { .. } => "job-started",
            Self::JobSkipped { .. } => "job-skipped",
            Self::JobEnded { .. } => "job-ended",
            Self::Permitted { .. } => "permitted",
            Self::MemberSet { .. } => "member-set",
            Self::MemberRemoved { .. } => "member-removed",
            Self::SessionEnded { .. } => "session-ended",
            Self::StockHeld { .. } => "stock-held",
            Self::TurnedAway { .. } => "turned-away",
            Self::StockReloaded { .. } => "stock-reloaded",
            Self::OutOfMemory { .. } => "out-of-memory",
        }
    }
}

#[cfg(test)]
mod tests;
