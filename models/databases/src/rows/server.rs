//! The server. Each statement sees all earlier ones, and is answered when they are on disk.
//!
//! The server notes the owners of locks. A row is a lock until [`Row::until`], by the clock of the
//! statement that sets it. A database does nothing when a lease runs out. So the server notes the
//! expiry when a client next takes the row.

use std::collections::BTreeMap;
use std::time::Duration;

use super::call::Call;
use super::items::{Items, Transaction};
use super::record::{self, Table};
use super::row_locks::{Begin, Commit, RowLocks, Uncommitted};
use super::{Answer, Request, Row};
use crate::machine::{
    Boot, ConnectionId, Context, DiskOperation, DiskToken, Input, InputId, Machine, TimerId,
};
use crate::message::Message;
use crate::note::{Freed, Name, Note};
use crate::time::{Mono, Wall, nanos};

/// The settings of the database server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RowsSettings {
    /// Whether the server answers only after the change is on disk. If not, a crash can lose the
    /// changes of the last 200 ms, even after clients got their answers.
    pub synchronous_commit: bool,
}

impl Default for RowsSettings {
    fn default() -> Self {
        // PostgreSQL's documentation, "Write Ahead Log", `synchronous_commit`: "The default, and safe, setting is `on`."
        Self { synchronous_commit: true }
    }
}

/// The file of the log.
const LOG: &str = "rows/log";

/// How often the server writes changes that no client waits for. Source: PostgreSQL's
/// documentation, "Write Ahead Log": `wal_writer_delay` is 200 ms.
const WAL_WRITER_DELAY: Duration = Duration::from_millis(200);

/// A database server with one table.
#[derive(Debug)]
pub struct Server {
    settings: RowsSettings,
    table: Table,
    row_locks: RowLocks,
    /// The items of each lock.
    items: BTreeMap<Name, Items>,
    /// The noted owner of each lock.
    owners: BTreeMap<Name, Name>,
    /// Records that are not in the file yet.
    unwritten: Vec<u8>,
    /// Statements that have been carried out and wait for the next fsync.
    waiting: Vec<Outcome>,
    /// The statements that wait for the current fsync.
    syncing: Option<Vec<Outcome>>,
}

/// The result of a statement, which waits for the disk.
#[derive(Debug)]
struct Outcome {
    connection: ConnectionId,
    input: Option<InputId>,
    notes: Vec<Note>,
    answer: Message,
}

impl Outcome {
    fn send(self, context: &mut Context<'_>) {
        if self.input != context.input {
            context.because(self.input);
        }
        self.notes.into_iter().for_each(|note| context.note(note));
        context.send(self.connection, self.answer);
    }
}

impl Server {
    const WRITTEN: DiskToken = DiskToken(0);
    const SYNCED: DiskToken = DiskToken(1);
    const WAL_WRITER: TimerId = TimerId(0);

    /// Creates a server with the rows on its disk.
    pub fn new(boot: Boot, settings: RowsSettings) -> Self {
        let (table, items) = boot.files.get(LOG).map(|log| record::replay(log)).unwrap_or_default();
        Self {
            settings,
            table,
            items,
            row_locks: RowLocks::default(),
            owners: BTreeMap::new(),
            unwritten: Vec::new(),
            waiting: Vec::new(),
            syncing: None,
        }
    }

    /// Notes the owners of the locks, and rewrites the log from the current rows.
    fn recover(&mut self, context: &mut Context<'_>) {
        let mut log = Vec::new();
        for (key, row) in &self.table {
            record::write(key, row, &mut log);
            if row.until > context.clock.wall {
                self.owners.insert(key.clone(), row.owner.clone());
                context.note(granted(key, row));
            }
        }
        for (lock, items) in &self.items {
            record::write_items(lock, items, &mut log);
            if let Some(granted) = items.granted(lock) {
                context.note(granted);
            }
        }
        if !log.is_empty() {
            let anew = DiskOperation::Replace { file: LOG, bytes: log.into() };
            self.sync(anew, Vec::new(), context);
        }
    }

    fn serve(&mut self, connection: ConnectionId, message: &Message, context: &mut Context<'_>) {
        let was_written = self.unwritten.is_empty();
        let (answer, notes) = if let Some(request) = message.get() {
            let (row, notes) = self.carry_out(request, context.clock.wall);
            (Message::from(Answer { row }), notes)
        } else if let Some(Begin(request)) = message.get() {
            let new =
                Uncommitted { connection, request: request.clone(), began: context.clock.wall };
            return self.row_locks.begin(new, &self.table, context);
        } else if let Some(Commit) = message.get() {
            let open = self.row_locks.end(connection);
            let (row, notes) =
                open.map(|it| self.carry_out(&it.request, it.began)).unwrap_or_default();
            self.row_locks.wake(&self.table, context);
            (Message::from(Answer { row }), notes)
        } else if let Some(Call { lock, operation }) = message.get() {
            self.unlock_row(connection, context);
            let (items, log) = (self.items.entry(lock.clone()).or_default(), &mut self.unwritten);
            let mut transaction = Transaction { lock, items, log, notes: Vec::new() };
            (Message::from(operation.carry_out(&mut transaction)), transaction.notes)
        } else {
            // The message is not part of the protocol.
            return context.close(connection);
        };
        let outcome = Outcome { connection, input: context.input, notes, answer };
        if self.settings.synchronous_commit {
            self.waiting.push(outcome);
            return self.commit(context);
        }
        outcome.send(context);
        if was_written && !self.unwritten.is_empty() {
            context.set_timer_at(Self::WAL_WRITER, next_round(context.clock.mono));
        }
    }

    fn unlock_row(&mut self, connection: ConnectionId, context: &mut Context<'_>) {
        self.row_locks.end(connection);
        self.row_locks.wake(&self.table, context);
    }

    /// The row that a statement has changed, and what that makes of the lock.
    fn carry_out(&mut self, request: &Request, now: Wall) -> (Option<Row>, Vec<Note>) {
        let change = request.change();
        let before = self.table.get(&change.row);
        let Some(after) = request.carry_out(before, now) else { return (None, Vec::new()) };
        debug_assert!(
            before.is_none_or(|it| it.version <= after.version),
            "versions never go back"
        );
        record::write(&change.row, &after, &mut self.unwritten);
        let before = self.table.insert(change.row.clone(), after.clone());
        let notes = self.follow(&change.row, before.as_ref(), &after, change.now.or(now));
        (Some(after), notes)
    }

    /// Returns the notes for a change of a lock's row.
    fn follow(&mut self, lock: &Name, before: Option<&Row>, after: &Row, now: Wall) -> Vec<Note> {
        let is_taken = after.until > now;
        let keeps_it = |before: &Row| before.until > now && before.owner == after.owner;
        let mut notes = Vec::new();
        if !(is_taken && before.is_some_and(keeps_it))
            && let Some(owner) = self.owners.remove(lock)
        {
            let cause = if is_taken { Freed::Expired } else { Freed::Released };
            notes.push(Note::Freed { lock: lock.clone(), owner, cause });
        }
        if is_taken {
            debug_assert!(
                self.owners.get(lock).is_none_or(|owner| *owner == after.owner),
                "a lock is freed before it gets another owner"
            );
            self.owners.insert(lock.clone(), after.owner.clone());
            notes.push(granted(lock, after));
        }
        notes
    }

    /// Answers the waiting statements if all changes are on disk, and otherwise writes the changes
    /// first.
    fn commit(&mut self, context: &mut Context<'_>) {
        if self.syncing.is_some() {
            return;
        }
        let waiting = std::mem::take(&mut self.waiting);
        if self.unwritten.is_empty() {
            waiting.into_iter().for_each(|outcome| outcome.send(context));
        } else {
            self.write(waiting, context);
        }
    }

    /// Puts the new records into the file, for those who wait for that.
    fn write(&mut self, waiting: Vec<Outcome>, context: &mut Context<'_>) {
        let bytes = std::mem::take(&mut self.unwritten).into();
        self.sync(DiskOperation::Append { file: LOG, bytes }, waiting, context);
    }

    fn sync(&mut self, write: DiskOperation, waiting: Vec<Outcome>, context: &mut Context<'_>) {
        debug_assert!(
            self.syncing.as_ref().is_none_or(Vec::is_empty),
            "each statement is answered"
        );
        context.disk(Self::WRITTEN, write);
        context.disk(Self::SYNCED, DiskOperation::Sync { file: LOG });
        self.syncing = Some(waiting);
    }

    fn synced(&mut self, context: &mut Context<'_>) {
        for outcome in self.syncing.take().into_iter().flatten() {
            outcome.send(context);
        }
        if !self.waiting.is_empty() {
            self.commit(context);
        }
    }
}

fn next_round(now: Mono) -> Mono {
    let delay = nanos(WAL_WRITER_DELAY);
    Mono::from_nanos((now.as_nanos() / delay + 1) * delay)
}

/// Returns the note that grants a lock to the owner of its row.
fn granted(lock: &Name, row: &Row) -> Note {
    let (lock, owner, until_ms) = (lock.clone(), row.owner.clone(), Some(row.until.as_millis()));
    Note::Granted { lock, owner, shared: false, until_ms }
}

impl Machine for Server {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        match input {
            Input::Started => self.recover(context),
            Input::Message { connection, message } => self.serve(connection, message, context),
            Input::Closed { connection, .. } => self.unlock_row(connection, context),
            Input::DiskDone(Self::SYNCED) => self.synced(context),
            Input::Timer(Self::WAL_WRITER) => self.write(Vec::new(), context),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests;
