//! The locks of a primary, each with its queue. A lock belongs to a session, whichever client uses that
//! session.

use std::collections::VecDeque;

use crate::dialect::Dialect;
use crate::lean::VecMap;
use crate::machine::{ConnectionId, Context, InputId, NodeId};
use crate::note::{Freed, Name, Note};
use crate::postgresql::{LockKind, event};

/// One time that a session has taken a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    pub session: ConnectionId,
    pub kind: LockKind,
    /// The client that has asked for the lock. `None` for the lock that a write takes by itself, which
    /// gets no notes.
    pub client: Option<NodeId>,
    pub input: Option<InputId>,
}

impl Entry {
    fn owner(&self) -> Option<Name> {
        self.client.map(|_| Name::from(format!("session {}", self.session.0).as_str()))
    }

    fn note_grant(&self, name: &Name, context: &mut Context<'_>) {
        if let Some(owner) = self.owner() {
            let now = context.input;
            context.because(self.input);
            context.note(Note::Granted {
                lock: name.clone(),
                owner,
                shared: false,
                until_ms: None,
            });
            context.because(now);
        }
    }
}

#[derive(Debug, Default)]
struct Lock {
    /// All are of one session. The history knows the client of the first one as the owner.
    entries: Vec<Entry>,
    queue: VecDeque<ConnectionId>,
    /// The first session in the queue of a row, when [`Locks::moved_up`] looked last.
    front: Option<ConnectionId>,
}

impl Lock {
    fn release(
        &mut self,
        name: &Name,
        mut ends: impl FnMut(&Entry) -> bool,
        context: &mut Context<'_>,
    ) {
        let Some(&first) = self.entries.first() else { return };
        self.entries.retain(|entry| !ends(entry));
        let next = self.entries.first();
        if next.is_some_and(|next| next.client == first.client) {
            return;
        }
        if let Some(owner) = first.owner() {
            context.note(Note::Freed { lock: name.clone(), owner, cause: Freed::Released });
        }
        if let Some(next) = next {
            next.note_grant(name, context);
        }
    }
}

#[derive(Debug)]
pub struct Locks {
    /// The locks by their names, and by whether they are rows.
    all: VecMap<(Name, bool), Lock>,
    dialect: Dialect,
}

impl Locks {
    pub const fn new(dialect: Dialect) -> Self {
        Self { all: VecMap::new(), dialect }
    }

    fn get(&mut self, name: &Name, kind: LockKind) -> &mut Lock {
        self.all.entry((name.clone(), kind == LockKind::Row)).or_default()
    }

    /// Takes a lock. Returns false if another session has it.
    pub fn take(&mut self, name: &Name, entry: Entry, context: &mut Context<'_>) -> bool {
        let dialect = self.dialect;
        let lock = self.get(name, entry.kind);
        match (lock.entries.first(), entry.client) {
            (None, _) => entry.note_grant(name, context),
            (Some(first), _) if first.session != entry.session => return false,
            (Some(first), Some(peer)) if first.client.is_some_and(|client| client != peer) => {
                let (event, detail) = (event::SESSION_SHARED, name.to_string());
                context.note(dialect.note(event, peer, detail));
            }
            _ => {}
        }
        debug_assert!(
            lock.entries.last().is_none_or(|last| last.session == entry.session),
            "one session holds a lock"
        );
        lock.entries.push(entry);
        true
    }

    pub fn join_queue(&mut self, name: &Name, entry: Entry) {
        debug_assert!(
            self.all.values().all(|lock| !lock.queue.contains(&entry.session)),
            "a session waits for one lock at a time"
        );
        self.get(name, entry.kind).queue.push_back(entry.session);
    }

    /// Returns the lock for which the session has waited.
    pub fn leave_queue(&mut self, session: ConnectionId) -> Option<Name> {
        let ((name, _), lock) =
            self.all.iter_mut().find(|(_, lock)| lock.queue.contains(&session))?;
        lock.queue.retain(|waiting| *waiting != session);
        Some(name.clone())
    }

    /// Takes the first session out of the queue of a free lock.
    pub fn next_in_turn(&mut self) -> Option<ConnectionId> {
        let mut free = self.all.values_mut().filter(|lock| lock.entries.is_empty());
        free.find_map(|lock| lock.queue.pop_front())
    }

    /// Returns a session that has become the first in the queue of a row.
    pub fn moved_up(&mut self) -> Option<ConnectionId> {
        self.all.iter_mut().filter(|((_, is_row), _)| *is_row).find_map(|(_, lock)| {
            let before = std::mem::replace(&mut lock.front, lock.queue.front().copied());
            lock.front.filter(|front| Some(*front) != before)
        })
    }

    /// Returns the sessions that wait for a row.
    pub fn queue_of_row(&self, name: &Name) -> impl Iterator<Item = ConnectionId> {
        self.all.get(&(name.clone(), true)).into_iter().flat_map(|lock| lock.queue.iter().copied())
    }

    /// Undoes one `pg_advisory_lock` of a session. Returns false if there is none.
    pub fn unlock(
        &mut self,
        name: &Name,
        session: ConnectionId,
        peer: NodeId,
        context: &mut Context<'_>,
    ) -> bool {
        let lock = self.get(name, LockKind::Advisory);
        let own =
            lock.entries.iter().filter(|it| it.session == session && !it.kind.is_of_transaction());
        // The server only counts entries. This choice decides which client the history names as the
        // owner afterwards.
        let mut undone = own.max_by_key(|entry| entry.client == Some(peer)).copied();
        if undone.is_some() {
            lock.release(name, |entry| undone.take_if(|it| it == entry).is_some(), context);
            return true;
        }
        if lock.entries.first().is_some_and(|first| first.session != session) {
            let (event, detail) = (event::UNLOCK_MISSED, name.to_string());
            context.note(self.dialect.note(event, peer, detail));
        }
        false
    }

    /// Frees the locks of a session that are of certain kinds.
    pub fn release(
        &mut self,
        session: ConnectionId,
        ends: fn(LockKind) -> bool,
        context: &mut Context<'_>,
    ) {
        for ((name, _), lock) in &mut self.all {
            lock.release(name, |entry| entry.session == session && ends(entry.kind), context);
        }
    }

    pub fn end_session(
        &mut self,
        session: ConnectionId,
        reason: &'static str,
        context: &mut Context<'_>,
    ) {
        self.leave_queue(session);
        for ((name, _), lock) in &mut self.all {
            let first = lock.entries.first().filter(|first| first.session == session);
            if let Some(owner) = first.and_then(Entry::owner) {
                context.note(Note::SessionEnded { lock: name.clone(), owner, reason });
            }
            lock.entries.retain(|entry| entry.session != session);
        }
    }
}
