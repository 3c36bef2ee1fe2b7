//! The commands that a server passes on to its append-only file and its replicas.
//!
//! The server does not pass on the commands of its clients unchanged. It passes on commands that
//! have the same effect at any time and on any server: dates instead of times to live, results
//! instead of sums of decimal fractions, effects instead of scripts, random draws and deliveries, and a `DEL` for each key that
//! expired or was evicted.
//!
//! A consumer takes the stream with [`Propagation::take`]. Each command names its database. The
//! consumer adds the `SELECT` commands that it needs.

mod rewrite;

use std::sync::Arc;

use bytes::Bytes;

use super::keyspace::Database;

pub(crate) use rewrite::rewritten;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Passed {
    /// In which database it is to be carried out.
    pub(crate) database: Database,
    /// Its argument vector, as [`Message::Redis`] carries it.
    ///
    /// [`Message::Redis`]: crate::message::Message::Redis
    pub(crate) arguments: Arc<[Bytes]>,
    /// The append-only file does not get it.
    pub(crate) is_for_replicas_alone: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Listeners {
    /// There is an append-only file.
    pub(crate) file: bool,
    /// There are replicas, or there have been.
    pub(crate) replicas: bool,
}

/// The receivers of a propagated command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Consumers {
    /// The file and the replicas.
    All,
    /// The replicas: nothing is changed that a file could keep.
    ReplicasAlone,
}

#[derive(Debug, Default)]
pub(crate) struct Propagation {
    listeners: Listeners,
    /// The command that is being carried out is to be passed on to these whatever it changes.
    forced: Option<Consumers>,
    /// The command that is being carried out has named the commands that stand for it.
    is_replaced: bool,
    /// The effects of the current command, script or transaction.
    unit: Vec<Passed>,
    ready: Vec<Passed>,
}

impl Propagation {
    /// Sets the listeners. Without one, no commands are collected.
    pub(crate) const fn set_listeners(&mut self, listeners: Listeners) {
        self.listeners = listeners;
    }

    pub(crate) const fn listeners(&self) -> Listeners {
        self.listeners
    }

    /// Whether there is a listener.
    pub(crate) const fn is_on(&self) -> bool {
        self.listeners.file || self.listeners.replicas
    }

    /// The command that is being carried out is to be passed on though it may change nothing.
    pub(crate) const fn force(&mut self, consumers: Consumers) {
        // Source: `server.c`, `alsoPropagate`: `shouldPropagate`.
        if self.listeners.replicas || self.listeners.file && matches!(consumers, Consumers::All) {
            self.forced = Some(consumers);
        }
    }

    /// Takes the consumers that get the last command even if it changed nothing.
    pub(crate) const fn take_forced(&mut self) -> Option<Consumers> {
        self.forced.take()
    }

    /// Adds a command to the current unit.
    pub(crate) fn add(
        &mut self,
        database: Database,
        arguments: Arc<[Bytes]>,
        consumers: Consumers,
    ) {
        if self.is_on() {
            let is_for_replicas_alone = consumers == Consumers::ReplicasAlone;
            self.unit.push(Passed { database, arguments, is_for_replicas_alone });
        }
    }

    /// Adds commands in place of the one that is being carried out.
    pub(crate) fn replace(
        &mut self,
        database: Database,
        commands: impl IntoIterator<Item = Vec<Bytes>>,
    ) {
        if self.is_on() {
            self.is_replaced = true;
            commands.into_iter().for_each(|it| self.add(database, it.into(), Consumers::All));
        }
    }

    /// Takes whether the last command has replaced itself.
    pub(crate) fn take_replaced(&mut self) -> bool {
        std::mem::take(&mut self.is_replaced)
    }

    /// Adds that a key is gone, though no command said so.
    ///
    /// `DEL`, since `lazyfree-lazy-expire` and `lazyfree-lazy-eviction` are off by default, or it
    /// would be `UNLINK`. Source: `db.c`, `propagateDeletion`.
    pub(crate) fn add_deletion(&mut self, database: Database, key: &Bytes) {
        self.add(database, deletion(key), Consumers::All);
    }

    /// A client's command is done: what it brought about is passed on, as a transaction when it is
    /// more than one command. Source: `server.c`, `propagatePendingCommands`: `MULTI` goes into the
    /// database of the first, `EXEC` into that of the last.
    pub(crate) fn end_unit(&mut self) {
        let word = |word: &'static str, beside: &Passed| Passed {
            database: beside.database,
            arguments: Arc::new([Bytes::from_static(word.as_bytes())]),
            is_for_replicas_alone: false,
        };
        if let [first, .., last] = &self.unit[..] {
            self.ready.push(word("MULTI", first));
            let exec = word("EXEC", last);
            self.unit.push(exec);
        }
        self.ready.append(&mut self.unit);
    }

    /// A round of expiry or eviction is done: its deletions are passed on one by one. Source:
    /// `server.propagate_no_multi` in `expire.c` and `evict.c`.
    pub(crate) fn end_round(&mut self) {
        self.ready.append(&mut self.unit);
    }

    /// Whether commands are ready for a listener.
    pub(crate) const fn is_ready(&self) -> bool {
        self.is_on() && !self.ready.is_empty()
    }

    /// Takes the commands that are ready, in order.
    pub(crate) fn take(&mut self) -> std::vec::Drain<'_, Passed> {
        self.ready.drain(..)
    }
}

fn deletion(key: &Bytes) -> Arc<[Bytes]> {
    Arc::new([Bytes::from_static(b"DEL"), key.clone()])
}

#[cfg(test)]
mod tests;
