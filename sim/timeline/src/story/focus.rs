//! Finds the event that the picture explains, and the turns of the clients that lead to it.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_core::lean::VecMap;
use fencepost_core::machine::NodeId;
use fencepost_core::note::{Name, Note};
use fencepost_core::shop::RedisStock;

use crate::describe::LATE;
use crate::judge::{Deduction, Hold, HoldEnd, Level, LostWrite, Stop, Violation, ViolationKind};
use crate::scenario::Outcome;
use crate::world::SimTime;
use crate::world::history::{Event, History, RecordId};

/// All that one thread of a client does from its request for the lock until its next one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Turn {
    pub client: NodeId,
    pub thread: u32,
    pub asked: RecordId,
    /// The grant, or the read of a client without a lock.
    pub began: Option<RecordId>,
    /// When the store took or refused its last request.
    pub ordered: Option<RecordId>,
    pub until: RecordId,
}

impl Turn {
    /// Returns `ordered`, unless that request is a refused read.
    pub fn written(&self, history: &History) -> Option<RecordId> {
        let note = history.note_of(history.record(self.ordered?)?)?;
        self.ordered.filter(|_| !matches!(note, Note::Fenced { write: false, .. }))
    }
}

pub struct Focus<'o> {
    /// The last record of the picture.
    pub end: RecordId,
    /// The event that the picture explains. Only a refusal comes before the end: the rival's sale follows it.
    /// A store that counts an item which Redis has given out twice is like a refusal.
    pub result: RecordId,
    /// The first of the worst violations.
    pub violation: Option<&'o Violation>,
    pub turns: Vec<Turn>,
    /// The two deductions of one item in Redis, if the result is an order for that item.
    pub lost_write: Option<LostWrite>,
    /// The event after which items in Redis stay unsold, if that is the result.
    pub stop: Option<Stop>,
}

impl<'o> Focus<'o> {
    pub fn of(outcome: &'o Outcome) -> Self {
        let (history, verdict) = (&outcome.run.history, &outcome.verdict);
        let all = Turns::of(history);
        let violation = verdict.violations.iter().min_by_key(|it| {
            let is_plain = matches!(it.kind, ViolationKind::Oversell | ViolationKind::TwoHolders);
            std::cmp::Reverse((Level::of([it.kind]), is_plain))
        });
        let is_safe = Level::of(verdict.kinds()) <= Level::Overlaps;
        let refusal = is_safe.then(|| all.refusal(&verdict.violations)).flatten();
        let last = RecordId(history.records().len().saturating_sub(1) as u32);
        let stop = violation.and_then(|it| Stop::behind(history, it));
        let (result, turns) = match (refusal, violation) {
            (Some(refusal), _) => (refusal, all.around(refusal, &[])),
            (None, Some(it)) if stop.is_some() => {
                (it.record, Vec::from_iter(stop.and_then(|it| all.before(it))))
            }
            (None, Some(it)) => {
                let turns = all.around(it.record, &it.nodes);
                let end = match Level::of([it.kind]) {
                    _ if it.kind.row().is_late => before_recovery(history, it).unwrap_or(last),
                    // The rest of both turns shows why no data are lost.
                    Level::Overlaps => all.end_of(&turns).max(it.record),
                    _ => it.record,
                };
                (end, turns)
            }
            (None, None) => {
                let fault = history.incidents().find(
                    |(_, it)| matches!(it.event, Event::FaultBegan(id) if has_fired(outcome, id.0)),
                );
                let fault = fault.map_or(RecordId(0), |it| it.0);
                let turns = all.from(fault);
                (if turns.is_empty() { last } else { all.end_of(&turns).max(fault) }, turns)
            }
        };
        let end = refusal.and_then(|_| all.first_sale(&turns)).map_or(result, |it| it.max(result));
        let lost_write = LostWrite::behind(history, result).filter(|_| stop.is_none());
        let violation = violation.filter(|_| refusal.is_none());
        Self { end, result, violation, turns, lost_write, stop }
    }

    /// Returns the turn of the picture in which a client is at a record.
    pub fn turn(&self, client: NodeId, at: RecordId) -> Option<&Turn> {
        let own = self.turns.iter().filter(|it| it.client == client);
        // Of two threads, the one that has got the lock last acts.
        let own = own.filter(|it| (it.asked..it.until).contains(&at));
        own.max_by_key(|it| it.began.filter(|began| *began <= at))
    }
}

/// Returns the first order that a store with its own stock has taken for an item which Redis has given out twice.
pub fn counted_by_store(history: &History) -> Option<RecordId> {
    /// A reload makes many deductions look alike, and each look reads the whole history.
    const MOST_LOOKS: usize = 8;
    history.redis_stock().filter(|it| it.is_filter)?;
    let (mut left, mut second) = (BTreeSet::new(), BTreeSet::new());
    let orders = history.notes().filter(|it| match *it.2 {
        Note::StockWritten { from, after, .. } => {
            _ = if left.insert(after) { second.remove(&from) } else { second.insert(from) };
            false
        }
        Note::WriteTaken { from, .. } => second.remove(&from),
        _ => false,
    });
    orders.map(|it| it.0).take(MOST_LOOKS).find(|it| LostWrite::behind(history, *it).is_some())
}

/// Returns the last reload on the server of a deduction before it.
pub fn reload_behind(history: &History, deduction: &Deduction) -> Option<RecordId> {
    let earlier = history.notes().take_while(|it| it.0 < deduction.record);
    let own = earlier.filter(|it| it.1.node == deduction.server);
    own.filter(|it| matches!(it.2, Note::StockReloaded { .. })).last().map(|it| it.0)
}

/// Returns when a client gets a stuck lock after all.
pub fn recovery(history: &History, stuck: &Violation) -> Option<SimTime> {
    if stuck.kind != ViolationKind::StuckLock {
        return None;
    }
    let earlier = history.notes().take_while(|it| it.0 <= stuck.record);
    let wanted = earlier.filter_map(|(_, record, note)| match note {
        Note::Acquiring { lock, .. } if stuck.nodes.contains(&record.node) => Some(lock),
        _ => None,
    });
    let wanted = wanted.last()?;
    let ends_it = |node: NodeId, note: &Note| match note {
        _ if stuck.nodes.contains(&node) => matches!(note, Note::Acquired { .. }),
        // A lock in the memory of another process is another lock, whatever its name.
        Note::Acquired { lock, granted_by, .. } => lock == wanted && granted_by.is_some(),
        _ => false,
    };
    history.notes().find(|it| it.0 > stuck.record && ends_it(it.1.node, it.2)).map(|it| it.1.at)
}

/// Returns the last record of a stuck lock that does not stay stuck.
fn before_recovery(history: &History, stuck: &Violation) -> Option<RecordId> {
    let granted = recovery(history, stuck)?;
    let earlier = history.records().partition_point(|it| it.at + LATE < granted);
    // In a silent run, the record of the violation is already the one that ends the stall.
    Some(RecordId(earlier.checked_sub(1)? as u32))
}

pub fn has_fired(outcome: &Outcome, fault: u32) -> bool {
    outcome.run.faults.get(fault as usize).is_some_and(|it| it.fired)
}

/// Returns when a client has released the hold that a server's grant began. It may go on with
/// another lock, or with a read lock of the same name.
pub fn release_of(
    holds: &[Hold],
    (client, lock): (NodeId, &Name),
    granted: RecordId,
) -> Option<RecordId> {
    let own = holds.iter().filter(|it| it.node == client && it.lock == *lock && !it.reentered);
    let hold = own.filter(|it| granted < it.begin).min_by_key(|it| it.begin)?;
    (hold.ended_by == HoldEnd::Released).then_some(hold.end)
}

/// Whether a client holds the lock at a record through a request that has only renewed the key of its earlier hold.
pub fn is_taken_over(
    holds: &[Hold],
    (client, lock): (NodeId, &Name),
    renewed: RecordId,
    at: RecordId,
) -> bool {
    let begun = &holds[..holds.partition_point(|it| it.begin < at)];
    let mut own =
        begun.iter().rev().filter(|it| it.node == client && it.lock == *lock && !it.reentered);
    own.next().is_some_and(|it| renewed < it.begin && it.stands_at(at))
        && own.next().is_some_and(|it| it.end < renewed)
}

/// Returns the client behind a note of the store about an order, and when that client has sent it.
pub fn sender(history: &History, id: RecordId) -> Option<(NodeId, RecordId)> {
    let record = history.record(id)?;
    let (Note::WriteTaken { from, .. }
    | Note::StockWritten { from, .. }
    | Note::OrderRecorded { from, .. }
    | Note::OrderRepeated { from, .. }
    | Note::TurnedAway { from, .. }
    | Note::Fenced { from, .. }) = history.note_of(record)?
    else {
        return None;
    };
    Some((*from, history.brought_by(record).map_or(id, |it| history.message(it).sent)))
}

/// Returns the order of a note, if the notes of that order are one turn even without a lock: those of its repeated
/// requests, and those of Redis and of the store.
pub fn order_of(history: &History, note: &Note) -> Option<u64> {
    match *note {
        Note::WriteTaken { order, .. }
        | Note::OrderRepeated { order, .. }
        | Note::TurnedAway { order, .. } => Some(order),
        Note::StockWritten { order, .. } | Note::OrderRecorded { order, .. } => {
            history.redis_stock().and(Some(order).filter(|it| *it != RedisStock::NO_ORDER))
        }
        _ => None,
    }
}

/// Whether a note is about a repeated request that takes a second piece for its order.
pub fn is_second_piece(history: &History, at: RecordId) -> bool {
    let deduction = |note: &Note| match *note {
        Note::WriteTaken { before, after, .. } | Note::StockWritten { before, after, .. }
            if after < before =>
        {
            Some((note.kind(), order_of(history, note)?))
        }
        _ => None,
    };
    let own = history.record(at).and_then(|it| deduction(history.note_of(it)?));
    own.is_some() && history.notes().take_while(|it| it.0 < at).any(|it| deduction(it.2) == own)
}

/// Whether a note is about an order that the store has recorded before.
pub fn is_recorded_twice(history: &History, at: RecordId) -> bool {
    let order = |note: &Note| match *note {
        Note::OrderRecorded { order, .. } => Some(order),
        _ => None,
    };
    let own = history.record(at).and_then(|it| order(history.note_of(it)?));
    own.is_some() && history.notes().take_while(|it| it.0 < at).any(|it| order(it.2) == own)
}

/// All turns of a run, in the order in which the clients have asked.
struct Turns<'h> {
    history: &'h History,
    all: Vec<Turn>,
    /// The most threads of one client. They can get the lock in another order than they have asked.
    threads: usize,
}

impl<'h> Turns<'h> {
    fn of(history: &'h History) -> Self {
        let mut turns = Self { history, all: Vec::new(), threads: 0 };
        // The current turn of each thread, and whether it has a lock.
        let mut open: VecMap<(NodeId, u32), (usize, bool)> = VecMap::new();
        let mut of_order = BTreeMap::new();
        let mut deaths = history.deaths().peekable();
        for (id, record, note) in history.notes() {
            while let Some((_, death)) = deaths.next_if(|it| it.0 < id) {
                open.iter_mut().filter(|it| it.0.0 == death.node).for_each(|it| it.1.1 = false);
            }
            if let Some((client, sent)) = sender(history, id) {
                // A conditional update is a whole turn.
                let is_reader = open.keys().any(|it| it.0 == client);
                let place = turns.place(client, sent).filter(|_| is_reader);
                let place = place.unwrap_or_else(|| {
                    let mut new = || turns.add((client, 0), sent, id);
                    let place = match order_of(history, note) {
                        Some(order) => *of_order.entry(order).or_insert_with(new),
                        None => new(),
                    };
                    // The first request of an order can arrive after its retry.
                    let turn = &mut turns.all[place];
                    (turn.asked, turn.until) = (turn.asked.min(sent), id);
                    turn.began = Some(turn.asked);
                    place
                });
                turns.all[place].began.get_or_insert(sent);
                turns.all[place].ordered = Some(id);
                continue;
            }
            let thread = (record.node, note.thread());
            let current = open.get(&thread).copied();
            let has_begun = current.is_none_or(|it| turns.all[it.0].began.is_some());
            let is_locked = current.is_some_and(|it| it.1);
            let (is_new, begins, is_locked) = match note {
                Note::Acquiring { .. } => (has_begun && !is_locked, false, is_locked),
                Note::Acquired { .. } => (has_begun && !is_locked, true, true),
                Note::StockSeen { .. } => (has_begun && !is_locked, true, is_locked),
                Note::Releasing { .. } | Note::LockLost { .. } | Note::Abandoned { .. } => {
                    let own = open.iter_mut().filter(|it| it.0.0 == record.node);
                    own.for_each(|it| it.1.1 = false);
                    continue;
                }
                _ => continue,
            };
            let place = match current {
                Some((place, _)) if !is_new => place,
                _ => {
                    current.inspect(|it| turns.all[it.0].until = id);
                    turns.add(thread, id, RecordId(u32::MAX))
                }
            };
            if begins {
                turns.all[place].began.get_or_insert(id);
            }
            open.insert(thread, (place, is_locked));
        }
        turns
    }

    fn add(&mut self, (client, thread): (NodeId, u32), asked: RecordId, until: RecordId) -> usize {
        self.threads = self.threads.max(thread as usize);
        self.all.push(Turn { client, thread, asked, began: None, ordered: None, until });
        self.all.len() - 1
    }

    /// Finds the turn that a client has begun last before a record.
    fn place(&self, client: NodeId, at: RecordId) -> Option<usize> {
        let own = self.all.iter().enumerate().rev().filter(|it| it.1.client == client);
        let begun = own.filter(|it| it.1.began.is_some_and(|it| it <= at));
        begun.take(self.threads.max(1)).max_by_key(|it| it.1.began).map(|it| it.0)
    }

    /// Returns the turns that meet at a record. For an order, they are its own turn and the one that has come between.
    fn around(&self, at: RecordId, nodes: &[NodeId]) -> Vec<Turn> {
        let Some(own) = sender(self.history, at).and_then(|it| self.place(it.0, it.1)) else {
            let latest = |node| self.all.iter().rposition(|it| it.client == node && it.asked <= at);
            let places = nodes.iter().filter_map(|it| self.place(*it, at).or_else(|| latest(*it)));
            let mut turns: Vec<Turn> = places.map(|it| self.all[it]).collect();
            // What a reader sees comes from the first order during its turn.
            let reader = self
                .history
                .record(at)
                .filter(|it| matches!(self.history.note_of(it), Some(Note::BooksSeen { .. })));
            if let Some(own) = reader.and_then(|it| self.place(it.node, at)).map(|it| self.all[it])
                && let Some(writer) = self
                    .all
                    .iter()
                    .find(|it| **it != own && own.began < it.ordered && it.ordered < Some(at))
            {
                return vec![*writer, own];
            }
            if turns.len() < 2 {
                let others = self.all.iter().filter(|it| it.asked <= at && !turns.contains(it));
                turns.extend(others.max_by_key(|it| it.began.filter(|it| *it <= at)).copied());
            }
            return turns;
        };
        let own = self.all[own];
        if let Some(rival) = self.rival(&own, at) {
            return vec![rival, own];
        }
        if is_second_piece(self.history, at) || is_recorded_twice(self.history, at) {
            return vec![own];
        }
        let others = || self.all.iter().filter(|it| **it != own);
        let is_between = |id: Option<RecordId>| own.began < id && id < Some(at);
        let writer = others().filter(|it| is_between(it.ordered)).min_by_key(|it| it.ordered);
        let holder = || others().filter(|it| is_between(it.began)).min_by_key(|it| it.began);
        // A leader has one turn for all its orders.
        let leader = || others().rfind(|it| it.began < Some(at) && it.ordered > Some(at));
        // A server can forget an order or a token of the turn before.
        let earlier = || {
            others()
                .filter(|it| it.ordered.is_some() && it.began < own.began)
                .max_by_key(|it| it.began)
        };
        let rival = writer.or_else(holder).or_else(leader).or_else(earlier);
        rival.copied().into_iter().chain([own]).collect()
    }

    /// Returns the other turn that has sold the same piece as the order at this record, or that has made its token stale.
    fn rival(&self, own: &Turn, at: RecordId) -> Option<Turn> {
        let earlier = || self.history.notes().take_while(|it| it.0 < at);
        let turn_of =
            |(client, sent)| self.place(client, sent).map(|it| self.all[it]).filter(|it| it != own);
        if let Some(LostWrite { first, second, .. }) = LostWrite::behind(self.history, at) {
            let other =
                [first, second].into_iter().find(|it| it.sale.is_some_and(|it| it != at))?;
            return Some(Turn {
                ordered: other.sale,
                ..turn_of(sender(self.history, other.record)?)?
            });
        }
        match self.history.note_of(self.history.record(at)?)? {
            Note::WriteTaken { after: left, .. } => {
                let is_same_piece =
                    |it: &Note| matches!(it, Note::WriteTaken { after, .. } if after == left);
                let sale = earlier().filter(|it| is_same_piece(it.2)).last()?.0;
                Some(Turn { ordered: Some(sale), ..turn_of(sender(self.history, sale)?)? })
            }
            Note::Fenced { token: stale, .. } if self.history.has_versions() => {
                let raises = |it: &Note| matches!(it, Note::WriteTaken { token, .. } | Note::StockWritten { token, .. } if token == stale);
                let sale = earlier().find(|it| raises(it.2))?.0;
                Some(Turn { ordered: Some(sale), ..turn_of(sender(self.history, sale)?)? })
            }
            Note::Fenced { token: stale, mark, .. } => {
                // The strict check also refuses the token that it has stored for another holder.
                let beats = |token: &Option<u64>| token > stale || *token == Some(*mark);
                let newer = || {
                    earlier().filter_map(|(id, _, note)| match note {
                        Note::StockServed { to, token, .. } if beats(token) => Some((*to, id)),
                        _ => None,
                    })
                };
                // After a server has forgotten its counter, the higher token is that of an earlier turn.
                turn_of(newer().find(|it| own.began < Some(it.1)).or_else(|| newer().last())?)
            }
            _ => None,
        }
    }

    /// Returns the turn whose item has got no order, or else the last one with an order before the sale has stopped.
    fn before(&self, stop: Stop) -> Option<Turn> {
        if let Stop::NoOrder(it) = stop {
            let (client, sent) = sender(self.history, it.record)?;
            return self.place(client, sent).map(|it| self.all[it]);
        }
        let earlier =
            self.all.iter().filter(|it| it.ordered.is_some() && it.began < Some(stop.record()));
        earlier.max_by_key(|it| it.began).copied()
    }

    /// Returns the turn that goes on at a record, and the next one of another client.
    fn from(&self, at: RecordId) -> Vec<Turn> {
        let begun = || self.all.iter().filter(|it| it.began.is_some());
        let own = begun().filter(|it| it.began <= Some(at)).max_by_key(|it| it.began);
        let Some(own) = own.or_else(|| begun().min_by_key(|it| it.began)) else {
            return Vec::new();
        };
        let is_same = |it: &Turn| (it.client, it.thread) == (own.client, own.thread);
        let next =
            begun().filter(|it| it.began > own.began).min_by_key(|it| (is_same(it), it.began));
        [own].into_iter().chain(next).copied().collect()
    }

    /// Returns the first event in which a defence has acted. If the run has violations, one has to be in its turns.
    fn refusal(&self, violations: &[Violation]) -> Option<RecordId> {
        let is_refusal = |it: &Note| {
            matches!(it, Note::Fenced { .. } | Note::OrderRepeated { .. } | Note::TurnedAway { .. })
        };
        let refusals = || self.history.notes().filter(|it| is_refusal(it.2)).map(|it| it.0);
        let has_violation = |refusal: &RecordId| {
            let turns = self.around(*refusal, &[]);
            let end = self.first_sale(&turns).max(Some(*refusal));
            let is_in = |it: &Violation, turn: &Turn| {
                it.nodes.contains(&turn.client) && turn.asked <= it.record && Some(it.record) <= end
            };
            violations.is_empty()
                || violations.iter().any(|it| turns.iter().any(|turn| is_in(it, turn)))
        };
        let next = violations.first().and_then(|first| refusals().find(|it| *it > first.record));
        let first = refusals().take(1).chain(next).find(has_violation);
        first.or_else(|| counted_by_store(self.history).filter(has_violation))
    }

    /// Returns the first order that the store takes from one of these turns.
    fn first_sale(&self, turns: &[Turn]) -> Option<RecordId> {
        let is_sale =
            |it: &Note| matches!(it, Note::WriteTaken { .. } | Note::OrderRecorded { .. });
        let sales = self.history.notes().filter(|it| is_sale(it.2));
        let turn_of = |sale| sender(self.history, sale).and_then(|it| self.place(it.0, it.1));
        sales.map(|it| it.0).find(|it| turn_of(*it).is_some_and(|it| turns.contains(&self.all[it])))
    }

    /// Returns the record at which the last of these turns has its result.
    fn end_of(&self, turns: &[Turn]) -> RecordId {
        let end = |turn: &Turn| {
            let is_over = |note: &Note| {
                matches!(note, Note::Released { .. } | Note::LockLost { .. } | Note::SoldOut { .. })
            };
            let later = self.history.notes().skip_while(|it| Some(it.0) < turn.began);
            let mut own = later.filter(|it| it.1.node == turn.client && it.0 < turn.until);
            own.find(|it| is_over(it.2)).map(|it| it.0).max(turn.ordered).max(turn.began)
        };
        turns.iter().filter_map(end).max().unwrap_or(RecordId(0))
    }
}
