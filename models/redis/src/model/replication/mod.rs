//! Replication: the state that a master keeps of its replicas, and a replica of its master.
//!
//! A master passes each write on after it has carried it out, and waits for no replica. So an
//! acknowledged write may be missing on all replicas. The stream of writes has an identity and an
//! offset in bytes. A replica that reconnects asks for the part that it has missed, and the master
//! keeps the end of the stream for that: the backlog. A replica that becomes a master continues the
//! same stream under a new identity. It remembers the old identity and the offset at which it
//! ended.
//!
//! This module has the states and the numbers, but no network and no timers. `session/replicas` and
//! `session/following` drive it for a server.
//!
//! ```text
//! identity   the identity of the stream, and of the one that it continues
//! backlog    the end of the stream
//! stream     the commands in the stream
//! replica    the state that a master keeps of each replica
//! link       the connection of a replica to its master
//! standing   the effect of the role on commands
//! ```
//!
//! What differs from Redis 7.0.15:
//!
//! * The sender of `PSYNC` is a Redis server of the same version. It understands a copy without a
//!   length (`capa eof`) and `+CONTINUE` with an identity (`capa psync2`). There is no `SYNC`.
//! * The copy of a full resynchronisation is one message. The master has it ready at once, and the
//!   replica loads it at once.
//! * A partial resynchronisation begins at the start of a command. That is always so between
//!   servers that carry out whole commands.
//! * The backlog keeps whole commands, so it may exceed its size by one command. It also keeps the
//!   part that a slow replica has still to get, without a limit (`client-output-buffer-limit`).
//! * There is no `FAILOVER`. A writable replica does not track the expiry of its own keys
//!   (`expireSlaveKeys`). It removes such a key when a client writes to it.
//! * `CONFIG REWRITE` does not block the server until the file is synced, as it does in Redis. So
//!   others can see a promotion before it is on disk.
//!
//! Source: `replication.c`.

mod backlog;
mod identity;
pub(crate) mod link;
mod replica;
mod standing;
mod stream;

use std::sync::Arc;

use bytes::Bytes;

use self::backlog::Backlog;
pub(crate) use self::identity::Identity;
pub(crate) use self::link::Master;
pub(crate) use self::replica::{Phase, Replica};
pub(crate) use self::standing::Standing;
use super::keyspace::Database;
use super::propagation::Passed;
use super::resp::{Reply, encoded_len};
use crate::machine::{Boot, ConnectionId, NodeId};
use crate::message::Message;
use crate::model::persistence::Position;

/// An effect that the server has to carry out.
#[derive(Debug)]
pub(crate) enum Out {
    /// A message on a connection.
    Send {
        /// On which.
        connection: ConnectionId,
        message: Message,
    },
    /// A connection of this server's own is closed.
    Close {
        /// Which one.
        connection: ConnectionId,
    },
    /// A connection to a master is opened; [`Master::is_connecting`] is told its number.
    Connect { master: NodeId },
}

#[derive(Debug)]
pub(crate) struct Replication {
    /// The id of the history of writes.
    pub(crate) identity: Identity,
    /// The number of bytes in that history: `server.master_repl_offset`.
    pub(crate) offset: i64,
    /// The end of the history. `None` until a replica asks for it.
    pub(crate) backlog: Option<Backlog>,
    /// The database that was named last in the stream: `server.slaveseldb`.
    selected: Option<Database>,
    /// The replicas, in the order in which they connected.
    pub(crate) replicas: Vec<Replica>,
    /// The master of this server, or `None` if it is one itself.
    pub(crate) master: Option<Master>,
    /// How many replicas are in step, as of the last count: `server.repl_good_slaves_count`.
    pub(crate) good_replicas: u32,
    /// A client waits for acknowledgements: `server.get_ack_from_slaves`.
    pub(crate) is_ack_wanted: bool,
    /// When a master lost its last replica, in Unix seconds: `server.repl_no_slaves_since`.
    pub(crate) without_replicas_since_s: i64,
    /// How often the cron has run, `replication_cron_loops`.
    pub(crate) cron_runs: u64,
    out: Vec<Out>,
}

impl Replication {
    pub(crate) fn new(boot: &Boot) -> Self {
        Self {
            identity: Identity::new(boot),
            offset: 0,
            backlog: None,
            selected: None,
            replicas: Vec::new(),
            master: None,
            good_replicas: 0,
            is_ack_wanted: false,
            without_replicas_since_s: 0,
            cron_runs: 0,
            out: Vec::new(),
        }
    }

    /// True when writes are to be collected for the stream.
    pub(crate) const fn listens(&self) -> bool {
        self.master.is_none() && self.backlog.is_some()
    }

    /// True when it is worth while to come round once in a second.
    pub(crate) const fn needs_cron(&self) -> bool {
        self.master.is_some() || self.backlog.is_some() || !self.replicas.is_empty()
    }

    /// True when a copy is under way to a replica, which the next round of `serverCron` notices.
    pub(crate) fn is_copying(&self) -> bool {
        self.replicas.iter().any(|replica| replica.phase == Phase::Copying)
    }

    /// Puts a write into the stream, with the `SELECT` that it needs. Source: `replicationFeedSlaves`.
    pub(crate) fn feed(&mut self, passed: &Passed) {
        if !self.listens() {
            return;
        }
        if self.selected != Some(passed.database) {
            self.selected = Some(passed.database);
            self.append(&stream::select(passed.database));
        }
        self.append(&passed.arguments);
    }

    /// Puts a command into a master's stream that is about no database: `PING`, `REPLCONF GETACK`.
    pub(crate) fn feed_word(&mut self, arguments: &Arc<[Bytes]>) {
        if self.listens() {
            self.append(arguments);
        }
    }

    /// The stream is longer by a command: a master's own, or one that a replica was sent and passes on
    /// as it is. Source: `feedReplicationBuffer`, `replicationFeedStreamFromMasterStream`.
    pub(crate) fn append(&mut self, arguments: &Arc<[Bytes]>) {
        let length = encoded_len(arguments) as i64;
        self.offset += length;
        if let Some(backlog) = &mut self.backlog {
            backlog.append(arguments.clone(), length);
            debug_assert!(
                backlog.first_byte() + backlog.length() == self.offset + 1,
                "the backlog ends at the offset"
            );
        }
    }

    /// Makes the backlog, if there is none. Source: `createReplicationBacklog`.
    pub(crate) fn create_backlog(&mut self) {
        let offset = self.offset;
        self.backlog.get_or_insert_with(|| Backlog::after(offset));
    }

    /// The next write names its database again. Source: `server.slaveseldb = -1`.
    pub(crate) const fn forget_selection(&mut self) {
        self.selected = None;
    }

    /// Sends each replica its new commands in one message, and trims the backlog.
    pub(crate) fn send_stream(&mut self, backlog_size: u64) {
        let Some(backlog) = &mut self.backlog else { return };
        let mut last: Option<(i64, Message)> = None;
        let mut needed = self.offset;
        for replica in &mut self.replicas {
            debug_assert!(replica.sent <= self.offset, "no replica is ahead of its master");
            if replica.phase == (Phase::Online { is_streamed: true }) && replica.sent < self.offset
            {
                let message = match &last {
                    Some((from, message)) if *from == replica.sent => message.clone(),
                    _ => Message::RedisStream(backlog.after_offset(replica.sent).collect()),
                };
                last = Some((replica.sent, message.clone()));
                replica.sent = self.offset;
                self.out.push(Out::Send { connection: replica.connection, message });
            }
            if replica.phase != Phase::Waiting {
                needed = needed.min(replica.sent);
            }
        }
        backlog.trim(backlog_size, needed);
        debug_assert!(backlog.reaches(needed + 1), "the backlog keeps what a replica still needs");
    }

    /// Sends an empty line to each replica that waits for a copy to begin. Source: `replicationCron`, `is_presync`.
    pub(crate) fn reassure_waiting(&mut self) {
        let waiting = self.replicas.iter().filter(|replica| replica.phase == Phase::Waiting);
        let empty = |replica: &Replica| Out::Send {
            connection: replica.connection,
            message: Message::RedisStream([].into()),
        };
        self.out.extend(waiting.map(empty));
    }

    pub(crate) fn say(&mut self, connection: ConnectionId, reply: Reply) {
        self.send(connection, Message::RedisReply(reply));
    }

    pub(crate) fn send(&mut self, connection: ConnectionId, message: Message) {
        self.out.push(Out::Send { connection, message });
    }

    pub(crate) fn close(&mut self, connection: ConnectionId) {
        self.out.push(Out::Close { connection });
    }

    /// Opens a connection to the master. Source: `connectWithMaster`.
    pub(crate) fn connect(&mut self, now_s: i64) {
        if let Some(master) = &mut self.master {
            debug_assert!(master.connection().is_none(), "a replica has one link to its master");
            master.begin(now_s);
            self.out.push(Out::Connect { master: master.node });
        }
    }

    /// Takes the effects, in order.
    pub(crate) fn take_out(&mut self) -> std::vec::Drain<'_, Out> {
        self.out.drain(..)
    }

    pub(crate) const fn has_out(&self) -> bool {
        !self.out.is_empty()
    }

    pub(crate) fn replica_mut(&mut self, connection: ConnectionId) -> Option<&mut Replica> {
        self.replicas.iter_mut().find(|replica| replica.connection == connection)
    }

    /// A replica's connection is gone; true if it was one's.
    pub(crate) fn forget(&mut self, connection: ConnectionId, now_s: i64) -> bool {
        let before = self.replicas.len();
        self.replicas.retain(|replica| replica.connection != connection);
        let is_one = self.replicas.len() < before;
        if is_one && self.replicas.is_empty() {
            self.without_replicas_since_s = now_s;
        }
        is_one
    }

    /// How many replicas have acknowledged the stream up to an offset. Source:
    /// `replicationCountAcksByOffset`.
    pub(crate) fn acknowledged(&self, offset: i64) -> i64 {
        let has = |replica: &&Replica| replica.is_online() && replica.acknowledged >= offset;
        self.replicas.iter().filter(has).count() as i64
    }

    /// How many replicas have the stream on disk up to an offset. Source: Redis 7.2.6,
    /// `replicationCountAOFAcksByOffset`.
    pub(crate) fn synced(&self, offset: i64) -> i64 {
        let has = |replica: &&Replica| replica.is_online() && replica.synced >= offset;
        self.replicas.iter().filter(has).count() as i64
    }

    /// The place of the present keys in the stream, if there is a stream. Source: `rdb.c`,
    /// `rdbPopulateSaveInfo`.
    pub(crate) fn position(&self) -> Option<Position> {
        let database = match &self.master {
            Some(master) => master.can_continue.then_some(master.database),
            None => self.backlog.as_ref().map(|_| self.selected.unwrap_or_default()),
        }?;
        Some(Position { id: self.identity.id().to_owned(), offset: self.offset, database })
    }

    /// Counts the replicas that are in step. Source: `refreshGoodSlavesCount`.
    pub(crate) fn count_good(&mut self, now_s: i64, lag_most_s: u32) {
        let is_good = |replica: &&Replica| {
            replica.is_online() && now_s - replica.heard_s <= i64::from(lag_most_s)
        };
        self.good_replicas = self.replicas.iter().filter(is_good).count() as u32;
    }
}

#[cfg(test)]
mod tests;
