//! Writes a step for each event that can explain the focus. Polls change nothing, so they get none.

mod clients;
mod faults;
mod majority;
mod queue;
mod sentinels;
mod servers;
mod stock;
mod unheard;

use std::cell::OnceCell;
use std::collections::BTreeSet;

use fencepost_core::lean::VecMap;
use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_zookeeper::model::protocol::SessionId;

use super::focus::{Focus, recovery};
use super::machines::{Machines, Rank};
use super::steps::{Arrow, Fate, Need, Spot, Step, Tone};
use crate::describe::{self, View as _};
use crate::judge::{Hold, Violation, ViolationKind, holds};
use crate::owners::Grant;
use crate::scenario::Outcome;
use crate::words::capitalised;
use crate::world::history::{Event, FaultId, Record, RecordId};

struct Teller<'t, 'o> {
    focus: &'t Focus<'o>,
    machines: Machines<'o>,
    /// The current record.
    id: RecordId,
    record: &'o Record,
    /// The first record of the turns.
    first: RecordId,
    steps: Vec<Step>,
    /// Whether a grant at the current record is a read lock or a permit.
    is_shared: bool,
    /// The last grant of the turns, with the servers that gave it.
    holder: Option<(NodeId, Vec<NodeId>)>,
    /// The replicas that have never had the key of that grant.
    uncopied: Vec<NodeId>,
    /// The replica that has become the master without that grant.
    promoted: Option<NodeId>,
    /// The servers that have started again without a grant, each with the place of its step.
    restarted: Vec<(NodeId, usize)>,
    /// The grants that each server had when it died last: their owners and their marks.
    died_with: VecMap<NodeId, Vec<(NodeId, &'o [u8])>>,
    /// The record of the step of each fault.
    faults: Vec<(FaultId, RecordId)>,
    /// The record of each promotion.
    promotions: Vec<RecordId>,
    /// The step for a waiting client that has some of the independent servers. It counts once the client gives them back.
    attempt: Option<(NodeId, Step)>,
    /// The server that has had the last message of each client, and the record of that client's last heartbeat.
    heard: VecMap<NodeId, (NodeId, Option<RecordId>)>,
    /// The last ZooKeeper session that each client has got.
    sessions: VecMap<NodeId, SessionId>,
    /// All holds of the run. Few stories need them.
    holds: OnceCell<Vec<Hold>>,
    /// The servers that have the lock or the stock at some time of the run.
    keepers: OnceCell<BTreeSet<NodeId>>,
    /// The last reload before each of two deductions of one item.
    reloads: OnceCell<[Option<RecordId>; 2]>,
}

pub fn all<'o>(outcome: &'o Outcome, focus: &Focus<'o>, machines: Machines<'o>) -> Vec<Step> {
    let records = outcome.run.history.records();
    let Some(record) = records.first() else { return Vec::new() };
    let first = focus.turns.iter().map(|it| it.asked).min().unwrap_or(RecordId(0));
    let mut teller = Teller {
        focus,
        machines,
        id: RecordId(0),
        record,
        first,
        steps: Vec::new(),
        is_shared: false,
        holder: None,
        uncopied: Vec::new(),
        promoted: None,
        restarted: Vec::new(),
        died_with: VecMap::new(),
        faults: Vec::new(),
        promotions: Vec::new(),
        attempt: None,
        heard: VecMap::new(),
        sessions: VecMap::new(),
        holds: OnceCell::new(),
        keepers: OnceCell::new(),
        reloads: OnceCell::new(),
    };
    for (id, record) in (0..=focus.end.0).map(RecordId).zip(records) {
        (teller.id, teller.record) = (id, record);
        teller.follow();
    }
    teller.conclude();
    teller.steps
}

impl<'o> Teller<'_, 'o> {
    fn follow(&mut self) {
        let (id, record) = (self.id, self.record);
        match record.event {
            Event::Sent(_) | Event::TimerFired => {}
            Event::Delivered(message) => {
                self.machines.apply(id, record);
                self.of_session(self.machines.state.history().message(message));
            }
            Event::Noted(note) if id >= self.first => {
                let note = self.machines.state.history().note(note);
                // The sentences of the timeline need the state before the note.
                let is_unusual = self.is_unusual(note);
                let said = is_unusual.then(|| describe::say(&self.machines.state, id, record));
                let (highest, before) = (self.machines.highest, self.steps.len());
                let state = &self.machines.state;
                self.is_shared =
                    state.shares_next(record.node) || state.gets_permit_next(record.node);
                if let Note::ReplicaOf { master } = note
                    && self.machines.rank(record.node) == Some(Rank::Master)
                {
                    self.demotion(*master);
                }
                self.machines.apply(id, record);
                self.of_majority(note);
                self.of_server(note);
                self.of_sentinel(note);
                self.choice_of_master();
                self.of_queue(note);
                self.of_client(note);
                self.of_store(note, highest);
                self.of_redis_stock(note);
                if let Some(said) = said.flatten().filter(|_| self.steps.len() == before) {
                    self.add(Need::Detail, said.lasting()).topic =
                        Some((note.kind(), RecordId(record.node.0.into())));
                }
            }
            // The turns can rest on an earlier promotion or reload.
            Event::Noted(note) => {
                let note = self.machines.state.history().note(note);
                self.machines.apply(id, record);
                if Rank::after(note) == Some(Rank::Master) {
                    self.promotion(None, false);
                }
                self.choice_of_master();
                self.of_reload(note);
            }
            _ => {
                if matches!(record.event, Event::FaultBegan(_)) {
                    self.note_grant_at_stake();
                }
                self.machines.apply(id, record);
                self.of_fault();
            }
        }
    }

    /// Adds the result, unless the step of an order or of a grant has it.
    fn conclude(&mut self) {
        let verdict = &self.machines.outcome.verdict;
        let is_told = self.steps.last().is_some_and(|it| it.need == Need::Result);
        let shows_holders = self.steps.iter().any(|it| it.tone == Tone::Bad);
        let (tone, text) = match self.focus.violation {
            _ if is_told => return,
            Some(it) if it.kind == ViolationKind::TwoHolders && shows_holders => return,
            Some(it) if it.kind.row().is_late => (Tone::Bad, self.stall(it)),
            Some(it) => {
                let clause = match self.is_late_with_token(it) {
                    true => "the earlier grant has the higher token".to_owned(),
                    false => crate::words::violation(it.kind, &verdict.books),
                };
                let step = self.add(Need::Result, &format!("so {clause}"));
                (step.record, step.at, step.tone) = (it.record, it.at, Tone::Bad);
                return;
            }
            None if !self.steps.is_empty() => return,
            None if verdict.books.sold == 0 && !self.machines.state.roles.locks.is_empty() => {
                (Tone::Plain, "no client gets the lock".to_owned())
            }
            None => (Tone::Plain, "the run ends".to_owned()),
        };
        let step = self.add(Need::Result, &text);
        (step.tone, step.about) = (tone, Vec::new());
    }

    /// Whether a token that did not grow comes to light only when the earlier holder gets its own, which is higher.
    fn is_late_with_token(&self, violation: &Violation) -> bool {
        let all = self.holds.get_or_init(|| holds(self.machines.state.history()));
        let own = all.iter().find(|it| it.begin == violation.record);
        violation.kind == ViolationKind::TokenRegression
            && own.is_some_and(|own| {
                all.iter().all(|it| it.begin >= own.begin || it.token < own.token)
            })
    }

    /// Tells a stall. A lock is stuck for good only if nobody gets it later, and if no lease will end it.
    fn stall(&mut self, violation: &Violation) -> String {
        let (kept, has_lease) = self.kept_lock().unwrap_or_default();
        kept + &match recovery(self.machines.state.history(), violation) {
            Some(at) => format!("no buyer gets the lock until {at}"),
            None if has_lease && violation.kind == ViolationKind::StuckLock => {
                "no buyer can take the lock until that lease runs out".to_owned()
            }
            None => violation.kind.sentence(|row| row.clause),
        }
    }

    /// Begins a sentence about a lock that a server has for a client which does not use it, and says whether it expires.
    fn kept_lock(&mut self) -> Option<(String, bool)> {
        let state = &self.machines.state;
        let kept = state.roles.servers.iter().filter_map(|server| {
            let grant = *self.machines.grants(*server).first()?;
            let owner = state.owners.owner(&grant).filter(|it| !self.believes(*it))?;
            Some((self.name(*server), owner, grant))
        });
        // A waiter can have some of the independent servers for a moment, so the oldest grant counts.
        let kept = Vec::from_iter(kept);
        let oldest = kept.iter().min_by_key(|it| it.2.granted).map(|it| it.1);
        let (server, owner, grant) = kept.into_iter().find(|it| Some(it.1) == oldest)?;
        match self.focus.violation.filter(|it| it.kind == ViolationKind::StuckLock) {
            Some(_) if self.is_one_of_many_tries(&grant) => return None,
            Some(stuck) if grant.granted < stuck.record => self.kept_grant(owner, &grant),
            // The clients take the key and give it back, so the end of this lease would change nothing.
            Some(_) if grant.said == grant.granted && grant.until_ms.is_some() => return None,
            _ => {}
        }
        let text = format!(
            "{server} keeps the lock for {}, which does not use it, and ",
            self.name(owner)
        );
        // A lease that is renewed although nobody uses the lock may never run out.
        let history = self.machines.state.history();
        let ends = self.holds.get_or_init(|| holds(history)).iter().map(|it| it.end);
        let used = ends.filter(|it| *it <= self.id).fold(grant.granted, RecordId::max);
        let at = |id| history.record(id).map(|it| it.at);
        let is_renewed = at(grant.said) > at(used).map(|it| it + describe::LATE);
        Some((text, grant.until_ms.is_some() && !is_renewed))
    }

    /// Whether the clients have set and removed the key again and again since the last hold, and this key is as young as theirs.
    fn is_one_of_many_tries(&self, grant: &Grant<'_>) -> bool {
        const MANY: usize = 4;
        let state = &self.machines.state;
        let granted = state.history().record(grant.granted);
        let Some(granted) = granted.filter(|_| grant.until_ms.is_some()) else { return false };
        let (mut set, mut lives) = (None, Vec::new());
        for (_, record, note) in state.history().notes().take_while(|it| it.0 < grant.granted) {
            let is_lock = |key| record.node == granted.node && state.roles.locks.contains(key);
            match note {
                Note::Acquired { .. } => (set, lives) = (None, Vec::new()),
                Note::KeySet { key, .. } if is_lock(key) => set = Some(record.at),
                Note::KeyDeleted { key } if is_lock(key) => {
                    lives.extend(set.take().map(|it| record.at.saturating_since(it)));
                }
                _ => {}
            }
        }
        let age = self.record.at.saturating_since(granted.at);
        lives.len() >= MANY && lives.iter().any(|it| age <= *it + describe::LATE)
    }

    fn add(&mut self, need: Need, text: &str) -> &mut Step {
        let names = &self.machines.state.history().nodes;
        let has_name = names.iter().any(|it| text.split([' ', ':']).next() == Some(it));
        let note = self.machines.state.history().note_of(self.record);
        let is_action = matches!(note, Some(Note::Acquired { .. } | Note::Releasing { .. }));
        let place = self.steps.len();
        self.steps.push(Step {
            record: self.id,
            at: self.record.at,
            text: if has_name { text.to_owned() } else { capitalised(text) } + ".",
            tone: Tone::Plain,
            need,
            about: vec![self.spot(self.record.node)],
            arrows: Vec::new(),
            is_expiry: false,
            topic: None,
            rests_on: Vec::from_iter(self.fault_behind()),
            actor: is_action.then_some(self.record.node),
            fault: None,
        });
        &mut self.steps[place]
    }

    fn has_told(&self, topic: &str) -> bool {
        self.steps.iter().any(|it| it.topic.is_some_and(|it| it.0 == topic))
    }

    /// Returns the server with the stock in a sentence, and its box.
    fn keeper(&self, server: NodeId) -> (&'o str, Spot) {
        let is_redis = self.machines.state.history().redis_stock().is_some()
            && self.machines.state.roles.servers.contains(&server);
        if is_redis { (self.name(server), Spot::Node(server)) } else { ("the store", Spot::Store) }
    }

    fn spot(&self, node: NodeId) -> Spot {
        if self.machines.state.roles.store == Some(node) { Spot::Store } else { Spot::Node(node) }
    }

    fn name(&self, node: NodeId) -> &'o str {
        self.machines.state.name(node)
    }

    fn believes(&self, client: NodeId) -> bool {
        self.machines.state.held_by(client).is_some()
    }
}

fn arrow(from: Spot, to: Spot, label: &str, fate: Fate) -> Arrow {
    Arrow { from, to, label: label.to_owned(), fate }
}

/// Returns a message from each of these nodes to one node.
fn arrows_to(to: NodeId, from: &[NodeId], label: &str, fate: Fate) -> Vec<Arrow> {
    let others = from.iter().filter(|it| **it != to);
    others.map(|it| arrow(Spot::Node(*it), Spot::Node(to), label, fate)).collect()
}
