//! Snapshots and the append-only file.
//!
//! A snapshot has all keys of one moment. A server without an append-only file loads its last snapshot
//! when it starts. Locks that were released since then are back, and counters have their old values.
//!
//! The server writes every change to its append-only file before it acknowledges the change.
//! When it starts, it carries out the commands in the file.
//!
//! The table shows when data reach the disk, and which data a fault destroys:
//!
//! | `appendfsync` | before the reply | later | a crash loses | a power loss loses |
//! |---|---|---|---|---|
//! | `always` | write, fsync | | nothing | nothing |
//! | `everysec` | write | fsync, once a second | nothing, except as below | up to a second or two |
//! | `no` | write | | nothing | everything |
//!
//! Redis has one thread for commands. While it is in `write(2)` or `fsync(2)`, all clients wait.
//! With `always` and a slow disk, each client waits for the writes of all clients.
//!
//! With `everysec` the fsync runs on another thread. But a write would block while the file is
//! being synced. So Redis puts the write off for less than two seconds, and *sends the replies all
//! the same*. During that time a crash also loses acknowledged writes. After two seconds Redis
//! makes the write, and the thread blocks.
//!
//! What differs from Redis 7.0.15:
//!
//! * There is one file. Redis 7 has a folder with a manifest, a base file and an incremental file.
//!   The model has only the last one, under the name that it has there. The others hold nothing
//!   until Redis rewrites the file.
//! * The model does not rewrite the file. By default Redis does so only from 64 MiB on
//!   (`auto-aof-rewrite-min-size`).
//! * A snapshot holds commands, and not the format RDB. A fork takes no time.
//! * Writes do not fail.
//! * While Redis loads the file, it answers only once in 1,024 commands
//!   (`processEventsWhileBlocked`). The model answers at once.
//!
//! ```text
//! aof           writes and syncs the append-only file
//! snapshots     writes snapshots
//! save_points   when a snapshot is due
//! loading       reads a file at the start
//! waiting       keeps inputs while the thread is blocked
//! ```

mod aof;
mod loading;
mod save_points;
mod snapshots;
mod waiting;

pub(crate) use aof::{Aof, Thread};
pub(crate) use loading::{Contents, Damage};
pub use save_points::SavePoints;
pub(crate) use snapshots::{Position, Snapshots, Writer};
pub(crate) use waiting::{Waiting, hold_back};

/// The name of the append-only file. Source: `aof.c`, `getNewIncrAofName`, and the default of
/// `appendfilename`.
pub const AOF_FILE: &str = "appendonly.aof.1.incr.aof";

/// The name of the snapshot. Source: `config.c`, `dbfilename`.
pub const RDB_FILE: &str = "dump.rdb";

#[cfg(test)]
mod tests;
