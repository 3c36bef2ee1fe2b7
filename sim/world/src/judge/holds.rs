//! The periods in which clients believed that they held a lock.
//!
//! Each hold names the message that granted it. So the judge orders grants by the time at which the server
//! made them, not by the time at which the clients learned of them.

use fencepost_core::machine::NodeId;
use fencepost_core::note::{Name, Note};

use super::listen::{Listener, replay};
use crate::SimTime;
use crate::history::{Event, History, Record, RecordId};

/// The way in which a hold ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum HoldEnd {
    /// The client called `release`.
    Released,
    /// The client dropped the code that held the lock, without a release.
    Abandoned,
    /// The client learned that it had lost the lock.
    Lost,
    /// The client's process or its host died.
    Died,
    /// The hold lasted until the end of the run.
    Open,
}

/// The period in which a client believed that it held a lock.
///
/// A hold begins when `acquire` returns. It ends when the client calls `release`, learns that it
/// has lost the lock, or dies. Each `acquire` starts a hold of its own, even if the client already
/// holds the lock.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Hold {
    /// The client's node.
    pub node: NodeId,
    /// The thread that holds the lock. 0 if the process counts as one holder.
    pub thread: u32,
    pub lock: Name,
    /// The number of the hold, unique within its process.
    pub number: u32,
    /// The fencing token of the grant. `None` if the store issues the tokens.
    pub token: Option<u64>,
    /// Whether the client already held the lock and entered it again.
    pub reentered: bool,
    /// Whether other clients may hold the lock at the same time, as with a read lock or a semaphore.
    pub shared: bool,
    /// The number of clients that can hold the lock at the same time, for a permit of a semaphore.
    pub permits: Option<u32>,
    /// The record that granted the lock. Grants are ordered by it, because the news of an earlier
    /// grant can arrive later.
    ///
    /// It is the record that sent the message with the grant, or `begin` if no message brought it.
    /// A re-entry has the same record as the hold that it re-enters. For a lock on several servers
    /// or in a queue of znodes, the judge uses the record that completed the grant instead.
    pub granted: RecordId,
    /// The record that began the hold.
    pub begin: RecordId,
    /// The time at which the hold began.
    pub from: SimTime,
    /// The record that ended the hold. For an open hold, the number after the last record.
    pub end: RecordId,
    /// The time at which the hold ended. For an open hold, the end of the run.
    pub until: SimTime,
    pub ended_by: HoldEnd,
}

impl Hold {
    /// Returns the node and the thread that hold the lock.
    pub const fn holder(&self) -> (NodeId, u32) {
        (self.node, self.thread)
    }

    /// Returns the holder's name: `buyer-1`, or `thread 2 of jvm-1`.
    pub fn holder_name(&self, history: &History) -> String {
        history.thread_name(self.node, self.thread)
    }

    /// Whether two holds of the same lock exclude each other: at least one of them is not shared.
    pub const fn excludes(&self, other: &Self) -> bool {
        !(self.shared && other.shared)
    }

    /// Whether two holds overlap. Their records decide: if one ends and the other begins at the
    /// same time, they overlap only if the begin was recorded first.
    pub fn overlaps(&self, other: &Self) -> bool {
        self.begin < other.end && other.begin < self.end
    }

    /// Whether the client believed in this hold when `record` was written.
    pub fn stands_at(&self, record: RecordId) -> bool {
        self.begin < record && record <= self.end
    }
}

/// Returns every hold of a history, in the order in which they began.
pub fn holds(history: &History) -> Vec<Hold> {
    let mut beliefs = Beliefs::new(history);
    replay(history, &mut beliefs);
    beliefs.holds
}

/// The holds of all clients, updated record by record.
pub struct Beliefs<'h> {
    history: &'h History,
    /// Every hold so far, in the order in which they began. Current holds are open.
    pub holds: Vec<Hold>,
    /// The places of those that stand, in order.
    standing: Vec<usize>,
    /// The places of those that the last note or death has ended, in order.
    ended: Vec<usize>,
    /// The hold that comes next, where its client has said that it is shared.
    shared_next: Option<(NodeId, u32)>,
    /// The same for a permit, with the number of all permits.
    permitted_next: Option<((NodeId, u32), u32)>,
}

impl<'h> Beliefs<'h> {
    /// Starts without any hold.
    pub const fn new(history: &'h History) -> Self {
        Self {
            history,
            holds: Vec::new(),
            standing: Vec::new(),
            ended: Vec::new(),
            shared_next: None,
            permitted_next: None,
        }
    }

    /// Returns the newest hold, and the holds that were current when it began, in the order in
    /// which they began.
    pub fn last_begun(&self) -> Option<(&Hold, impl Iterator<Item = &Hold> + Clone)> {
        let (_, before) = self.standing.split_last()?;
        debug_assert!(self.standing.last() == Some(&(self.holds.len() - 1)), "a new hold is open");
        Some((self.holds.last()?, before.iter().map(|place| &self.holds[*place])))
    }

    /// Returns the current holds, in the order in which they began.
    pub fn standing(&self) -> impl Iterator<Item = &Hold> {
        self.standing.iter().map(|place| &self.holds[*place])
    }

    /// Sets the record that completed the grant of the newest hold.
    pub fn go_back_to(&mut self, granted: RecordId) {
        if let Some(last) = self.holds.last_mut() {
            debug_assert!(granted <= last.begin, "a grant comes before its hold");
            last.granted = granted;
        }
    }

    /// Returns the holds that the last note or death ended.
    pub fn just_ended(&self) -> impl Iterator<Item = &Hold> {
        self.ended.iter().map(|place| &self.holds[*place])
    }

    fn begin(&mut self, id: RecordId, record: &Record, note: &Note) {
        let Note::Acquired { lock, hold, thread, token, reentered, granted_by } = note else {
            return;
        };
        let holder = (record.node, *thread);
        let entered = if *reentered { self.entered(holder, lock) } else { None };
        let sent = || {
            let input = RecordId((*granted_by)?.0);
            // A recipe can name the input at which a server decided, if another server tells the client.
            let is_of_server = self.history.record(input)?.node != record.node;
            if is_of_server { Some(input) } else { sent_by(self.history, input) }
        };
        let granted = entered.or_else(sent).unwrap_or(id);
        let own = (record.node, *hold);
        let permitted = self.permitted_next.take().filter(|(next, _)| *next == own);
        let permits = permitted.map(|(_, permits)| permits);
        self.standing.push(self.holds.len());
        self.holds.push(Hold {
            node: record.node,
            thread: *thread,
            lock: lock.clone(),
            number: *hold,
            token: self.history.lock_token(*token),
            reentered: *reentered,
            shared: permits.is_some() || self.shared_next.take() == Some(own),
            permits,
            granted,
            begin: id,
            from: record.at,
            end: RecordId(self.history.records().len() as u32),
            until: self.history.end(),
            ended_by: HoldEnd::Open,
        });
    }

    /// The grant of what a client that enters a lock once more holds already.
    fn entered(&self, holder: (NodeId, u32), lock: &Name) -> Option<RecordId> {
        let standing = self.standing.iter().rev().map(|place| &self.holds[*place]);
        let mut own = standing.filter(|hold| hold.holder() == holder && hold.lock == *lock);
        own.next().map(|hold| hold.granted)
    }

    /// A client's hold of that number on that lock ends; without a number, every one.
    fn end(
        &mut self,
        id: RecordId,
        record: &Record,
        lock: &Name,
        number: Option<u32>,
        ended_by: HoldEnd,
    ) {
        self.end_where(id, record, ended_by, |hold| {
            number.is_none_or(|number| hold.number == number) && hold.lock == *lock
        });
    }

    fn end_where(
        &mut self,
        id: RecordId,
        record: &Record,
        ended_by: HoldEnd,
        is_one: impl Fn(&Hold) -> bool,
    ) {
        self.ended.clear();
        self.standing.retain(|place| {
            let hold = &mut self.holds[*place];
            let ends = hold.node == record.node && is_one(hold);
            if ends {
                debug_assert!(hold.ended_by == HoldEnd::Open, "a hold ends once");
                debug_assert!(hold.begin < id, "a hold ends after it begins");
                (hold.end, hold.until, hold.ended_by) = (id, record.at, ended_by);
                self.ended.push(*place);
            }
            !ends
        });
    }
}

impl<'h> Listener<'h> for Beliefs<'h> {
    fn noted(&mut self, id: RecordId, record: &'h Record, note: &'h Note) {
        match note {
            Note::Acquired { .. } => self.begin(id, record, note),
            Note::Sharing { hold, .. } => self.shared_next = Some((record.node, *hold)),
            Note::Permitted { hold, permits, .. } => {
                self.permitted_next = Some(((record.node, *hold), *permits));
            }
            Note::Releasing { lock, hold } => {
                self.end(id, record, lock, Some(*hold), HoldEnd::Released);
            }
            Note::Abandoned { lock, hold } => {
                self.end(id, record, lock, Some(*hold), HoldEnd::Abandoned);
            }
            Note::LockLost { lock, hold, .. } => {
                self.end(id, record, lock, *hold, HoldEnd::Lost);
            }
            _ => {}
        }
    }

    fn died(&mut self, id: RecordId, record: &'h Record) {
        self.end_where(id, record, HoldEnd::Died, |_| true);
    }
}

/// Returns the record that sent the message delivered by `delivery`.
pub fn sent_by(history: &History, delivery: RecordId) -> Option<RecordId> {
    match history.record(delivery)?.event {
        Event::Delivered(message) => Some(crate::owners::original(history, message).sent),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::judge::testing::{A, B, LOCK, TestRun};

    fn ends(run: &TestRun) -> Vec<(NodeId, u64, u64, HoldEnd)> {
        let end =
            |hold: &Hold| (hold.node, hold.from.as_nanos(), hold.until.as_nanos(), hold.ended_by);
        holds(&run.history).iter().map(end).collect()
    }

    #[test]
    fn a_hold_ends_by_release_by_loss_by_death_or_not_at_all() {
        let mut run = TestRun::new();
        run.at(1).acquire(A, None).at(2).release(A);
        run.at(3).acquire(A, None).at(4).lose(A);
        run.at(5).acquire(A, None).at(6).event(A, Event::Crashed);
        run.at(7).acquire(A, None).at(8).event(A, Event::PowerLost);
        run.at(9).acquire(B, None).at(10).event(A, Event::Started { incarnation: 2 });
        assert_eq!(
            ends(&run),
            [
                (A, 1, 2, HoldEnd::Released),
                (A, 3, 4, HoldEnd::Lost),
                (A, 5, 6, HoldEnd::Died),
                (A, 7, 8, HoldEnd::Died),
                (B, 9, 10, HoldEnd::Open),
            ]
        );
    }

    #[test]
    fn each_acquire_is_a_hold_that_only_its_own_release_ends() {
        let mut run = TestRun::new();
        let first = run.at(1).acquire_numbered(A, None);
        let second = run.at(2).acquire_numbered(A, None);
        run.at(3).release_numbered(A, first).at(4).release_numbered(A, first);
        run.at(5).release_numbered(A, second);
        assert_eq!(ends(&run), [(A, 1, 3, HoldEnd::Released), (A, 2, 5, HoldEnd::Released)]);
    }

    #[test]
    fn what_nobody_is_left_to_believe_ends_there() {
        let mut run = TestRun::new();
        let first = run.at(1).acquire_numbered(A, None);
        run.at(2).abandon(A, first).at(3).acquire(A, None).at(4).release(A);
        assert_eq!(ends(&run), [(A, 1, 2, HoldEnd::Abandoned), (A, 3, 4, HoldEnd::Released)]);
    }

    #[test]
    fn who_enters_once_more_has_no_other_grant() {
        let mut run = TestRun::new();
        let grant = run.at(1).send_grant(A);
        run.at(2).deliver(grant).acquire(A, None).at(3).reenter(A).at(4).release(A);
        run.release(A).at(5).reenter(A);
        let holds = holds(&run.history);
        assert_eq!(holds[0].granted, run.history.message(grant).sent);
        assert_eq!(holds[1].granted, holds[0].granted);
        assert_eq!(holds[2].granted, holds[2].begin, "it held nothing that it could enter");
    }

    #[test]
    fn what_is_lost_is_lost_at_every_depth() {
        let mut run = TestRun::new();
        run.at(1).acquire(A, None).at(2).acquire(A, None).at(3).lose(A);
        run.at(4).release(A).at(5).release(A).at(6).acquire(A, None).at(7).release(A);
        assert_eq!(
            ends(&run),
            [(A, 1, 3, HoldEnd::Lost), (A, 2, 3, HoldEnd::Lost), (A, 6, 7, HoldEnd::Released)]
        );
    }

    #[test]
    fn releasing_one_lock_leaves_the_other_held_and_death_ends_both() {
        let mut run = TestRun::new();
        run.at(1).acquire(A, None).at(2).acquire_named(A, "other", None);
        run.at(3).release(A).at(4).acquire(A, None).at(5).event(A, Event::Crashed);
        assert_eq!(
            ends(&run),
            [(A, 1, 3, HoldEnd::Released), (A, 2, 5, HoldEnd::Died), (A, 4, 5, HoldEnd::Died)]
        );
    }

    #[test]
    fn a_grant_goes_back_to_the_message_that_brought_it() {
        let mut run = TestRun::new();
        let slow = run.at(1).send_grant(A);
        let fast = run.at(2).send_grant(B);
        run.at(3).deliver(fast).acquire(B, Some(2));
        run.at(9).deliver(slow).at(10).acquire(A, Some(1));
        let holds = holds(&run.history);
        assert_eq!((holds[0].node, holds[1].node), (B, A));
        assert!(holds[1].granted < holds[0].granted, "A was granted it first");
        assert_eq!(holds[0].lock, Name::from(LOCK));
    }
}
