//! Writes the append-only file and syncs it.
//!
//! Source: `aof.c`, `flushAppendOnlyFile`. Redis calls it before it sleeps: after it has carried
//! out the commands that had come in, and before it sends their replies.

use std::sync::Arc;

use bytes::Bytes;

use super::AOF_FILE;
use crate::machine::{Context, DiskOperation, DiskToken};
use crate::model::keyspace::Database;
use crate::model::propagation::Passed;
use crate::model::resp::encode_command;
use crate::model::settings::AppendFsync;
use crate::model::unix_time::millis;
use crate::model::{Feature, Release};
use crate::time::Wall;

/// Whether the thread that carries out commands may go on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Thread {
    /// It may.
    Free,
    /// It is in a system call, and comes back when the disk is done.
    Blocked,
}

#[derive(Debug)]
pub(crate) struct Aof {
    policy: AppendFsync,
    /// The bytes that are not written yet: `server.aof_buf`.
    buffer: Vec<u8>,
    /// The database that was named last, by this process: `server.aof_selected_db`.
    selected: Option<Database>,
    /// How much this process has written: `server.aof_last_incr_size`.
    written_bytes: u64,
    /// How much of it had been written when the last fsync began:
    /// `server.aof_last_incr_fsync_offset`.
    sync_begun_bytes: u64,
    /// When that was: `server.aof_last_fsync`.
    last_sync_ms: i64,
    /// When a write was put off: `server.aof_flush_postponed_start`.
    postponed_since_ms: Option<i64>,
    /// The thread for fsyncs is in one: `aofFsyncInProgress`.
    is_syncing_behind: bool,
    call: Option<Call>,
    /// The offset of the stream of writes at the last flush.
    offset: i64,
    /// The offset when the last background fsync began.
    sync_begun_to: i64,
    /// The offset up to which the writes are on disk: `server.fsynced_reploff`.
    synced_to: i64,
    /// How many new files are not synced yet.
    rewrites: u32,
}

#[derive(Clone, Copy, Debug)]
enum Call {
    Write { bytes: u64, began_ms: i64, was_syncing_behind: bool },
    Sync { began_ms: i64 },
}

impl Aof {
    const WRITE: DiskToken = DiskToken(0);
    const SYNC: DiskToken = DiskToken(1);
    const SYNC_BEHIND: DiskToken = DiskToken(2);
    const TRUNCATE: DiskToken = DiskToken(3);
    const REWRITE: DiskToken = DiskToken(4);

    /// How long a write is put off while an fsync is under way. Source: `aof.c`,
    /// `flushAppendOnlyFile`.
    const POSTPONED_MAX_MS: i64 = 2_000;

    /// The wall clock in Unix milliseconds, as exactly as a release reads it here.
    pub(crate) fn now_ms(wall: Wall, release: Release) -> i64 {
        let now_ms = millis(wall);
        if release.has(Feature::SyncsByMilliseconds) { now_ms } else { now_ms - now_ms % 1000 }
    }

    /// Returns the offset up to which the writes are on disk.
    pub(crate) const fn synced_to(&self) -> i64 {
        if self.rewrites == 0 { self.synced_to } else { 0 }
    }

    /// The file of a process that starts at `now_ms`.
    pub(crate) const fn new(policy: AppendFsync, now_ms: i64) -> Self {
        Self {
            policy,
            buffer: Vec::new(),
            selected: None,
            written_bytes: 0,
            sync_begun_bytes: 0,
            // Source: `server.c`, `initServerConfig`.
            last_sync_ms: now_ms,
            postponed_since_ms: None,
            is_syncing_behind: false,
            call: None,
            offset: 0,
            sync_begun_to: 0,
            synced_to: 0,
            rewrites: 0,
        }
    }

    /// Goes by another policy from the next flush on. Source: `config.c`: `appendfsync` is
    /// `server.aof_fsync`, and nothing else hangs on it.
    pub(crate) const fn set_policy(&mut self, policy: AppendFsync) {
        self.policy = policy;
    }

    /// Takes a command that changed something. Source: `aof.c`, `feedAppendOnlyFile`.
    pub(crate) fn feed(&mut self, command: &Passed) {
        if self.selected != Some(command.database) {
            let number = Bytes::from(command.database.number().to_string());
            encode_command(&[Bytes::from_static(b"SELECT"), number], &mut self.buffer);
            self.selected = Some(command.database);
        }
        encode_command(&command.arguments, &mut self.buffer);
    }

    /// Cuts the file off after its first bytes, which are given. Source: `aof.c`,
    /// `loadSingleAppendOnlyFile`: `truncate`.
    pub(crate) fn cut_off(kept: Bytes, context: &mut Context<'_>) {
        let operation = DiskOperation::Replace { file: AOF_FILE, bytes: kept };
        context.disk(Self::TRUNCATE, operation);
    }

    /// The file holds other commands from now on. Redis writes a new one in another process, and takes it
    /// in place of the old one when it is synced; here that is done at once. Source: `aof.c`,
    /// `rewriteAppendOnlyFileBackground`, `backgroundRewriteDoneHandler`.
    pub(crate) fn begin_anew(&mut self, commands: &[Arc<[Bytes]>], context: &mut Context<'_>) {
        let mut bytes = Vec::new();
        for command in commands {
            encode_command(command, &mut bytes);
        }
        self.buffer.clear();
        // The old offsets belong to another stream.
        (self.offset, self.sync_begun_to, self.synced_to) = (0, 0, 0);
        self.rewrites += 1;
        self.selected = None;
        let operation = DiskOperation::Replace { file: AOF_FILE, bytes: bytes.into() };
        context.disk(Self::TRUNCATE, operation);
        context.disk(Self::REWRITE, DiskOperation::Sync { file: AOF_FILE });
    }

    /// True while the thread for commands is blocked.
    pub(crate) const fn is_blocking(&self) -> bool {
        self.call.is_some()
    }

    /// True while time alone may bring on a write or an fsync.
    pub(crate) fn waits_for_time(&self) -> bool {
        self.postponed_since_ms.is_some()
            || self.policy == AppendFsync::EverySecond
                && self.sync_begun_bytes != self.written_bytes
    }

    /// Writes and syncs what is due at `now_ms`. The stream of writes has reached `offset`.
    ///
    /// Seconds are counted on the wall clock: after it was set back, nothing is synced before it has
    /// caught up.
    pub(crate) fn flush(&mut self, now_ms: i64, offset: i64, context: &mut Context<'_>) {
        debug_assert!(offset >= self.offset, "the offset never goes back within one history");
        debug_assert!(self.call.is_none(), "a blocked thread does not flush");
        self.offset = offset;
        if self.buffer.is_empty() {
            let is_unsynced = self.sync_begun_bytes != self.written_bytes;
            if is_unsynced && !self.is_syncing_behind {
                self.sync_if_due(now_ms, false, context);
            } else if !self.is_syncing_behind {
                // The stream also grows by what is not for the file.
                self.synced_to = offset;
            }
        } else if !self.is_syncing_behind || self.has_waited_enough(now_ms) {
            self.write(now_ms, context);
        }
    }

    fn has_waited_enough(&mut self, now_ms: i64) -> bool {
        let since_ms = *self.postponed_since_ms.get_or_insert(now_ms);
        now_ms.saturating_sub(since_ms) >= Self::POSTPONED_MAX_MS
    }

    fn write(&mut self, now_ms: i64, context: &mut Context<'_>) {
        let bytes = Bytes::from(std::mem::take(&mut self.buffer));
        self.postponed_since_ms = None;
        self.call = Some(Call::Write {
            bytes: bytes.len() as u64,
            began_ms: now_ms,
            was_syncing_behind: self.is_syncing_behind,
        });
        context.disk(Self::WRITE, DiskOperation::Append { file: AOF_FILE, bytes });
    }

    /// Redis's clock stands still while its thread is in a call: `now_ms` is when the flush began, and
    /// so is `was_syncing_behind`.
    fn sync_if_due(&mut self, now_ms: i64, was_syncing_behind: bool, context: &mut Context<'_>) {
        match self.policy {
            AppendFsync::Always => self.sync_and_block(now_ms, context),
            AppendFsync::EverySecond if now_ms.saturating_sub(self.last_sync_ms) >= 1_000 => {
                // A second that finds the disk busy goes without an fsync of its own.
                self.last_sync_ms = now_ms;
                if !was_syncing_behind {
                    self.sync_behind(context);
                }
            }
            _ => {}
        }
    }

    fn sync_and_block(&mut self, began_ms: i64, context: &mut Context<'_>) {
        self.call = Some(Call::Sync { began_ms });
        context.disk(Self::SYNC, DiskOperation::Sync { file: AOF_FILE });
    }

    fn sync_behind(&mut self, context: &mut Context<'_>) {
        debug_assert!(!self.is_syncing_behind, "one fsync runs in the background at a time");
        self.is_syncing_behind = true;
        (self.sync_begun_bytes, self.sync_begun_to) = (self.written_bytes, self.offset);
        context.disk(Self::SYNC_BEHIND, DiskOperation::Sync { file: AOF_FILE });
    }

    /// The disk is done with something. Says whether the thread for commands is free *again*: it was
    /// blocked before.
    pub(crate) fn disk_done(&mut self, token: DiskToken, context: &mut Context<'_>) -> Thread {
        match (token, self.call) {
            (Self::REWRITE, _) => {
                self.rewrites = self.rewrites.saturating_sub(1);
                return Thread::Blocked;
            }
            (Self::SYNC_BEHIND, _) => {
                self.synced_to = self.synced_to.max(self.sync_begun_to);
                self.is_syncing_behind = false;
                return Thread::Blocked;
            }
            (Self::WRITE, Some(Call::Write { bytes, began_ms, was_syncing_behind })) => {
                self.call = None;
                self.written_bytes += bytes;
                self.sync_if_due(began_ms, was_syncing_behind, context);
            }
            (Self::SYNC, Some(Call::Sync { began_ms })) => {
                self.call = None;
                self.sync_begun_bytes = self.written_bytes;
                self.last_sync_ms = began_ms;
                debug_assert!(
                    self.buffer.is_empty(),
                    "`always` syncs every write before its reply"
                );
                self.synced_to = self.offset;
            }
            _ => return Thread::Blocked,
        }
        if self.call.is_none() { Thread::Free } else { Thread::Blocked }
    }
}
