//! Follows who owns each lock on each server, since when, until when, and how the last owner lost
//! it. The source is what the servers noted, not what clients believed. The judge, the mechanisms
//! and the timelines use it.
//!
//! ```text
//! lock_change  a server's change of a lock    redis      reads Redis's notes as such changes
//! marks        the client behind each mark    zookeeper  the queues of an ensemble's locks
//! locks        the numbers of the locks       origin     the first sender of a proxied message
//! ```
//!
//! A server knows an owner by a mark. The message that brought the mark to the server identifies
//! the client. If the server has the lock from its disk or from another server, there is no such
//! message. The owner is then the client that was last granted the lock with the same mark. A
//! ZooKeeper ensemble knows an owner by its session.
//!
//! On several independent servers, a client owns a lock if a majority has the lock for this client.
//! The ownership begins with the record that completed the majority.

mod lock_change;
mod locks;
mod marks;
mod origin;
mod redis;
pub mod zookeeper;

use std::cell::OnceCell;
use std::collections::BTreeMap;

use fencepost_core::machine::NodeId;
use fencepost_core::note::{Freed, Name, Note};

pub use self::lock_change::LockChange;
pub use self::locks::{LockId, Locks, grown};
use self::marks::{Asked, Marks};
pub use self::origin::original;
pub(crate) use self::zookeeper::has_new_leader;
use self::zookeeper::{Change, Queues, SessionId, Sessions};
use crate::history::{History, Record, RecordId};

/// The place where a lock is owned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Place {
    /// On this server, whatever other servers have.
    Server(NodeId),
    /// In the ensemble, whose servers have agreed on the owner.
    Ensemble,
}

/// A client's request to a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    pub client: NodeId,
    /// The record that sent the request.
    pub sent: RecordId,
}

/// The origin of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Asker {
    /// The client that sent this request.
    Request(Request),
    /// The client that has this session.
    Session(SessionId),
}

/// A lock granted to an owner.
#[derive(Clone, Copy, Debug)]
pub struct Grant<'h> {
    pub place: Place,
    /// The mark by which the servers know the owner.
    pub mark: &'h [u8],
    /// The origin of the request for the lock, if it is known.
    pub asker: Option<Asker>,
    /// The record that granted the lock.
    pub granted: RecordId,
    /// The last record that confirms the grant. It is later than `granted` if the lock was renewed.
    pub said: RecordId,
    /// The end of the lease, in Unix milliseconds on the server's wall clock.
    pub until_ms: Option<u64>,
    /// Others may have one at the same time.
    is_shared: bool,
}

/// The ways in which an owner can lose a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// A command removed the lock.
    Removed {
        /// The origin of the command, if the servers name it. Otherwise the message that caused the
        /// removal identifies the client.
        by: Option<Asker>,
    },
    /// The lease was over.
    Expired,
    /// The server needed the memory.
    Evicted,
    /// The servers ended the session, for example because they heard nothing from it for too long.
    SessionExpired,
    /// The servers no longer have the lock, or have another owner, although no client removed it.
    Forgotten,
}

impl From<Freed> for End {
    fn from(cause: Freed) -> Self {
        match cause {
            Freed::Released => Self::Removed { by: None },
            Freed::Expired => Self::Expired,
            Freed::Evicted => Self::Evicted,
        }
    }
}

/// A grant that has ended.
#[derive(Clone, Copy, Debug)]
pub struct Lost<'h> {
    pub lock: LockId,
    pub grant: Grant<'h>,
    pub end: End,
}

/// The owners of all locks, updated note by note.
pub struct Owners<'h> {
    history: &'h History,
    /// Every lock that a client has waited for or got so far. Other keys are ignored.
    pub locks: Locks<'h>,
    /// Every node that has waited for a lock or got one, so far.
    clients: Vec<bool>,
    /// The grants of each lock, with their owners and servers.
    owned: Vec<Vec<Grant<'h>>>,
    /// The locks that their owners lost by the last note or crash.
    lost: Vec<Lost<'h>>,
    marks: Marks<'h>,
    /// The number of servers that must have granted a lock to its owner.
    quorum: usize,
    /// The clients that a quorum has granted each lock, with the record of the last such grant. Empty if the
    /// quorum is one server.
    completed: Vec<Vec<(NodeId, RecordId)>>,
    queues: Queues<'h>,
    /// The changes of the queues by the last note.
    changes: Vec<Change<'h>>,
    /// The record by which an ensemble granted a lock, by the token that its owner may have.
    by_token: BTreeMap<(LockId, u64), RecordId>,
    /// The clients of the sessions. They are computed at the first use.
    sessions: OnceCell<Sessions>,
    /// The record of the last note.
    now: RecordId,
}

impl<'h> Owners<'h> {
    /// Starts without any owner.
    pub fn new(history: &'h History, quorum: usize) -> Self {
        Self {
            history,
            locks: Locks::default(),
            clients: Vec::new(),
            owned: Vec::new(),
            lost: Vec::new(),
            marks: Marks::default(),
            quorum,
            completed: Vec::new(),
            queues: Queues::default(),
            changes: Vec::new(),
            by_token: BTreeMap::new(),
            sessions: OnceCell::new(),
            now: RecordId(0),
        }
    }

    /// Registers a node as a client, because it waits for a lock or has got one.
    pub fn take_part(&mut self, node: NodeId) {
        *grown(&mut self.clients, usize::from(node.0)) = true;
    }

    /// Takes the next note of a server. The note may be about anything.
    #[inline]
    pub fn follow(&mut self, id: RecordId, record: &Record, note: &'h Note) {
        self.now = id;
        self.lost.clear();
        match LockChange::of(note) {
            Some((name, lock_change)) => self.carry_out(id, record, name, lock_change),
            None if zookeeper::is_of_queue(note) => self.follow_queues(id, record, note),
            None => self.follow_session(record, note),
        }
    }

    /// Takes a lock from the owner whose session a server has ended.
    #[inline]
    fn follow_session(&mut self, record: &Record, note: &Note) {
        if let Note::SessionEnded { lock, owner, .. } = note
            && let Some(lock) = self.locks.find(lock.as_bytes())
        {
            let (place, mark) = (Place::Server(record.node), owner.as_bytes());
            self.lose(lock, End::SessionExpired, |it| it.place == place && it.mark == mark);
        }
    }

    /// Removes the locks of a server whose process has died. When the server starts again, it notes
    /// which of them it still has.
    pub fn die(&mut self, node: NodeId) {
        self.lost.clear();
        for lock in (0..self.owned.len()).map(LockId) {
            self.lose(lock, End::Forgotten, |grant| grant.place == Place::Server(node));
        }
    }

    /// Returns the current grants of a lock.
    pub fn of(&self, lock: LockId) -> &[Grant<'h>] {
        self.owned.get(lock.0).map_or(&[], Vec::as_slice)
    }

    /// Returns the grants that the last note or death ended.
    pub fn lost(&self) -> &[Lost<'h>] {
        &self.lost
    }

    /// Returns the record that completed a client's last grant of a lock, if more than one server
    /// had to agree. The client can learn of its grant much later, and from a server that lags
    /// behind.
    ///
    /// On independent servers, it is the record that completed the majority. It is returned only
    /// once, because a later hold without a majority has no such record. In an ensemble, it is the
    /// record that granted the lock with this token.
    pub fn take_completed(
        &mut self,
        lock: LockId,
        client: NodeId,
        token: Option<u64>,
    ) -> Option<RecordId> {
        if let Some(of_lock) = self.completed.get_mut(lock.0)
            && let Some(place) = of_lock.iter().position(|(one, _)| *one == client)
        {
            return Some(of_lock.swap_remove(place).1);
        }
        self.by_token.get(&(lock, token?)).copied()
    }

    /// Whether the client owned the lock until it lost this grant: enough servers had the lock for
    /// it.
    pub fn was_his(&self, lost: &Lost<'_>) -> bool {
        self.quorum == 1 || self.count(lost.lock, lost.grant.mark) + 1 >= self.quorum
    }

    /// Returns the origin of the removal that this record reports, if a client caused it.
    pub fn remover(&self, record: &Record, lost: &Lost<'_>) -> Option<Asker> {
        match lost.end {
            End::Removed { by: None } => self.request(record).map(Asker::Request),
            End::Removed { by } => by,
            _ => None,
        }
    }

    /// Returns the client behind a request. `None` if no client has got the session.
    pub fn client(&self, asker: Asker) -> Option<NodeId> {
        match asker {
            Asker::Request(request) => Some(request.client),
            Asker::Session(session) => {
                self.sessions.get_or_init(|| Sessions::of(self.history)).client(session, self.now)
            }
        }
    }

    /// Returns the owner of a grant, if it is known.
    pub fn owner(&self, grant: &Grant<'_>) -> Option<NodeId> {
        self.client(grant.asker?)
    }

    /// Returns the client that gets a lock on a server, if `record` notes the lock with this mark.
    pub fn next_owner(&self, record: &Record, lock: LockId, mark: &[u8]) -> Option<NodeId> {
        let place = Place::Server(record.node);
        let mut known = self.of(lock).iter();
        match known.find(|grant| grant.place == place && grant.mark == mark) {
            Some(known) => self.owner(known),
            None => {
                let request = self.request(record);
                let request = request.or_else(|| Some(self.marks.last(lock, mark)?.request));
                request.map(|request| request.client)
            }
        }
    }

    /// Returns the queues of an ensemble.
    pub const fn queues(&self) -> &Queues<'h> {
        &self.queues
    }

    fn carry_out(
        &mut self,
        id: RecordId,
        record: &Record,
        name: &[u8],
        lock_change: LockChange<'h>,
    ) {
        let Some(lock) = self.locks.find(name) else { return };
        let place = Place::Server(record.node);
        match lock_change {
            LockChange::Granted { mark, is_shared, until_ms } => {
                self.lose(lock, End::Forgotten, |grant| {
                    let excludes = !(grant.is_shared && is_shared);
                    grant.place == place && excludes && grant.mark != mark
                });
                let is_known = |grant: &&mut Grant<'_>| grant.place == place && grant.mark == mark;
                if let Some(known) = self.owned[lock.0].iter_mut().find(is_known) {
                    // It had it under that mark before: a new expiry, say, is no new grant.
                    (known.said, known.until_ms, known.is_shared) = (id, until_ms, is_shared);
                    return;
                }
                debug_assert!(
                    self.of(lock).iter().all(|it| it.place != place || it.is_shared && is_shared),
                    "a server has one exclusive owner of a lock"
                );
                let asked = self.ask(id, record, lock, mark);
                self.owned[lock.0].push(Grant {
                    place,
                    mark,
                    asker: asked.map(|asked| Asker::Request(asked.request)),
                    granted: asked.map_or(id, |asked| asked.granted),
                    said: id,
                    until_ms,
                    is_shared,
                });
                if let Some(Asked { request, granted }) = asked
                    && granted == id
                {
                    self.complete(id, lock, mark, request.client);
                }
            }
            LockChange::Shared => {
                let owned = grown(&mut self.owned, lock.0).iter_mut();
                owned.filter(|grant| grant.place == place).for_each(|it| it.is_shared = true);
            }
            LockChange::Freed { mark, cause } => self.lose(lock, cause.into(), |grant| {
                grant.place == place && mark.is_none_or(|mark| grant.mark == mark)
            }),
        }
    }

    /// Takes grants of a lock from their owners.
    fn lose(&mut self, lock: LockId, end: End, is_lost: impl Fn(&Grant<'h>) -> bool) {
        let lost = &mut self.lost;
        grown(&mut self.owned, lock.0).retain(|grant| {
            let is_lost = is_lost(grant);
            if is_lost {
                lost.push(Lost { lock, grant: *grant, end });
            }
            !is_lost
        });
    }

    /// Returns the client that gets a lock under a mark: the client that asks for it, or else the last client that got
    /// it under the same mark.
    fn ask(
        &mut self,
        id: RecordId,
        record: &Record,
        lock: LockId,
        mark: &'h [u8],
    ) -> Option<Asked> {
        let Some(request) = self.request(record) else {
            self.marks.index();
            return self.marks.last(lock, mark);
        };
        let asked = Asked { request, granted: id };
        self.marks.push(lock, mark, asked);
        Some(asked)
    }

    /// Notes a grant to a client, which may complete a majority. A grant that a server loads from its disk completes
    /// none, because it was made before.
    fn complete(&mut self, id: RecordId, lock: LockId, mark: &[u8], client: NodeId) {
        if self.quorum == 1 || self.count(lock, mark) != self.quorum {
            return;
        }
        let of_lock = grown(&mut self.completed, lock.0);
        match of_lock.iter_mut().find(|(one, _)| *one == client) {
            Some((_, completed)) => *completed = id,
            None => of_lock.push((client, id)),
        }
    }

    /// Returns the number of servers on which a lock has this mark.
    fn count(&self, lock: LockId, mark: &[u8]) -> usize {
        self.of(lock).iter().filter(|grant| grant.mark == mark).count()
    }

    /// Returns whether a znode that is created is a lock itself, and not the parent of a queue.
    pub fn is_single(&self, path: &Name) -> bool {
        self.queues.is_single(path)
            || zookeeper::place(path).is_none()
                && self.locks.find(path.as_bytes()).is_some()
                && zookeeper::is_ephemeral(self.history, path)
    }

    /// A server of an ensemble has written down what may have become of a queue.
    fn follow_queues(&mut self, id: RecordId, record: &Record, note: &'h Note) {
        if let Note::ZnodeCreated { path, .. } = note
            && self.is_single(path)
        {
            self.queues.add_single(path);
        }
        let mut changes = std::mem::take(&mut self.changes);
        self.queues.enter(record.node, note, &mut changes);
        for change in changes.drain(..) {
            let Some(lock) = self.locks.find(change.lock) else { continue };
            let (znode, mark) = (change.znode, change.znode.path.as_bytes());
            if let Some(end) = change.end {
                self.lose(lock, end, |grant| grant.place == Place::Ensemble && grant.mark == mark);
                continue;
            }
            let (place, asker) = (Place::Ensemble, Some(Asker::Session(znode.session)));
            grown(&mut self.owned, lock.0).push(Grant {
                place,
                mark,
                asker,
                granted: id,
                said: id,
                until_ms: None,
                is_shared: znode.is_shared(),
            });
            self.by_token.extend(znode.tokens().map(|token| ((lock, token), id)));
        }
        self.changes = changes;
    }

    /// Returns the client's request that caused a record.
    pub fn request(&self, record: &Record) -> Option<Request> {
        let envelope = original(self.history, self.history.brought_by(record)?);
        let is_client = *self.clients.get(usize::from(envelope.from.0))?;
        is_client.then_some(Request { client: envelope.from, sent: envelope.sent })
    }
}

#[cfg(test)]
mod tests {
    use fencepost_core::note::Name;

    use super::*;
    use crate::history::Event;
    use crate::judge::testing::{A, B, C, LOCK, REDIS, TestRun};

    type Owner = Option<NodeId>;

    /// Returns the final owners of the lock, and the last owner that lost it with the reason.
    fn owners(run: &TestRun) -> (Vec<Owner>, Option<(Owner, End)>) {
        let (history, lock) = (&run.history, Name::from(LOCK));
        let mut owners = Owners::new(history, 1);
        let number = owners.locks.number(&lock);
        [A, B, C].into_iter().for_each(|client| owners.take_part(client));
        let mut deaths = history.deaths().peekable();
        let mut last = None;
        for (id, record, note) in history.notes() {
            while let Some((_, death)) = deaths.next_if(|(death, _)| *death < id) {
                owners.die(death.node);
                last = owners.lost().last().copied().or(last);
            }
            owners.follow(id, record, note);
            last = owners.lost().last().copied().or(last);
        }
        let client = |grant: &Grant<'_>| owners.owner(grant);
        let now = owners.of(number).iter().map(client).collect();
        (now, last.map(|lost| (client(&lost.grant), lost.end)))
    }

    fn grant(run: &mut TestRun, client: NodeId, owner: &str, shared: bool) {
        let request = run.send_command(client, REDIS, "lock");
        run.deliver(request).granted(REDIS, owner, shared);
    }

    #[test]
    fn who_shares_a_lock_has_it_beside_others_and_alone_whoever_does_not() {
        let mut run = TestRun::new();
        grant(&mut run, A, "a", true);
        grant(&mut run, B, "b", true);
        assert_eq!(owners(&run), (vec![Some(A), Some(B)], None));
        run.freed(REDIS, "a", Freed::Expired);
        assert_eq!(owners(&run), (vec![Some(B)], Some((Some(A), End::Expired))));
        grant(&mut run, C, "c", false);
        assert_eq!(owners(&run), (vec![Some(C)], Some((Some(B), End::Forgotten))));
    }

    #[test]
    fn an_owner_whom_nobody_knows_has_the_lock_all_the_same() {
        let mut run = TestRun::new();
        run.granted(REDIS, "x", false);
        assert_eq!(owners(&run), (vec![None], None));
        run.event(REDIS, Event::Crashed).granted(REDIS, "x", false);
        assert_eq!(owners(&run), (vec![None], Some((None, End::Forgotten))));
    }
}
