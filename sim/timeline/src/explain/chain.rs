//! Follows a lost, a late or a kept lock back to the faults behind it.
//!
//! ```text
//! two holders ← the lease ran out ← the holder did not release or renew ← a request was blocked ← a partition
//!             ← the server lacked the key ← it was promoted, or has restarted ← a crash
//! ```

use std::time::Duration;

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_faults::{Action, FaultClass};

use super::blame::{Link, Span};
use super::exchanges::Exchange;
use super::facts::{Kept, Loss, Wiped};
use super::{LATE, Run};
use crate::judge::{Hold, HoldEnd};
use crate::scenario::Backend;
use crate::story::focus::{Turn, sender};
use crate::words::{capitalised, list};
use crate::world::SimTime;
use crate::world::history::{FaultId, RecordId};

/// The faults that the sentences have named so far.
#[derive(Default)]
pub struct Chain {
    pub links: Vec<Link>,
    /// Whether the chain has reached a fault or the design. Only then are other faults known to shift just the timing.
    pub is_whole: bool,
    /// Whether it passes through decisions of several servers, in which any fault among them can have a part.
    pub is_open_among_servers: bool,
    /// Whether one fault ends the holder's lease by itself, whatever happens among the servers.
    pub has_enough: bool,
}

impl Chain {
    pub fn names(&self, fault: FaultId) -> bool {
        self.links.iter().any(|it| it.fault == fault)
    }

    /// Returns the clauses of the faults that are new.
    fn add(&mut self, links: Vec<Link>) -> Vec<String> {
        let mut clauses = Vec::new();
        for link in links {
            if !self.names(link.fault) {
                clauses.push(link.clause.clone());
            }
            self.links.push(link);
        }
        clauses
    }

    /// Returns the end of a sentence, with the links that explain it.
    pub fn because(&mut self, links: Vec<Link>) -> String {
        self.is_whole |= !links.is_empty();
        Some(list(&self.add(links)))
            .filter(|it| !it.is_empty())
            .map(|it| format!(", because {it}"))
            .unwrap_or_default()
    }

    /// Returns further sentences, each after a space.
    pub fn also(&mut self, links: Vec<Link>) -> String {
        let sentence = |it: String| match it.strip_prefix("a ") {
            Some(rest) => format!(" A {rest}."),
            None => format!(" {}.", if it.starts_with("the ") { capitalised(&it) } else { it }),
        };
        self.add(links).into_iter().map(sentence).collect()
    }
}

/// Keeps the longest holdup, which is the main one if it fills half of the period, and those that are not tiny beside it.
pub fn longest(mut links: Vec<Link>, period: Duration) -> Vec<Link> {
    let most = links.iter().map(|it| it.lasted).max().unwrap_or_default();
    links.retain(|it| it.is_final || !it.lasted.is_zero() && it.lasted * 10 >= most);
    if let Some(link) = links.iter_mut().find(|it| it.lasted == most) {
        link.is_main = most * 2 >= period;
    }
    links
}

impl<'r> Run<'r> {
    pub fn is_to_lock(&self, it: &Exchange<'_>) -> bool {
        self.roles.servers.contains(&it.server)
    }

    /// Returns the restarts in which a server has lost the grant of a hold, before the next one.
    pub fn wiped(&self, first: &Hold, second: &Hold) -> Vec<&'r Wiped> {
        let asked = self.asked(first);
        let own = self.facts.wiped.iter().filter(|it| it.owner == first.node && asked < it.granted);
        own.filter(|it| it.granted < first.end && it.record < second.begin.max(first.begin))
            .collect()
    }

    pub fn behind_restart(&self, fault: FaultId, is_certain: bool) -> Link {
        let clause = match self.fault(fault).fault.action {
            Action::EmptyDisk { ref node } => format!("{node} lost its disk in a crash"),
            _ => format!("{} wiped all that was not on its disk", self.noun(fault)),
        };
        Link::new(fault, clause, is_certain)
    }

    /// A database keeps the lock of a session only in its memory, so its disk has no part in the loss.
    pub fn behind_wipe(&self, fault: FaultId, is_certain: bool) -> Link {
        if !self.has_sessions() {
            return self.behind_restart(fault, is_certain);
        }
        let clause =
            format!("{} ended all its sessions, and with them their locks", self.noun(fault));
        Link::new(fault, clause, is_certain)
    }

    const fn has_sessions(&self) -> bool {
        matches!(self.scenario.backend, Some(Backend::PostgreSql(_) | Backend::MySql(_)))
    }

    pub fn asked(&self, hold: &Hold) -> RecordId {
        let turn = self.turns.iter().find(|it| it.began == Some(hold.begin));
        turn.map(|it| it.asked).unwrap_or_else(|| {
            let earlier = self.history.notes().take_while(|it| it.0 < hold.begin);
            let asks = earlier
                .filter(|it| it.1.node == hold.node && matches!(it.2, Note::Acquiring { .. }));
            asks.last().map_or(hold.granted, |it| it.0)
        })
    }

    /// Returns what has freed the other independent servers: they have lost the key too, or have never got it.
    pub fn rest_of_majority(&self, first: &Hold, second: &Hold) -> Vec<Link> {
        let asked = self.asked(first);
        let losses = self.facts.losses.iter().filter(|it| {
            it.owner == first.node
                && it.remover.is_none()
                && (asked..first.end).contains(&it.granted)
                && it.record < second.begin
        });
        let losses = Vec::from_iter(losses);
        let mut links = Vec::from_iter(losses.iter().flat_map(|it| self.behind_loss(it)));
        links.extend(
            self.wiped(first, second).iter().map(|it| self.behind_restart(it.fault, false)),
        );
        if losses.len() * 2 <= self.roles.servers.len() {
            let is_missed = |it: &Exchange<'_>| {
                self.is_to_lock(it)
                    && it.sent < first.begin
                    && it.arrived.is_none_or(|it| first.begin < it)
            };
            links.extend(self.holdups(first.node, Span(self.at(asked), first.from), &is_missed));
        }
        links.into_iter().map(|it| Link { is_certain: false, is_main: false, ..it }).collect()
    }

    /// Returns what has delayed the write of a turn on its way.
    pub fn behind_late_write(&self, write: RecordId) -> Vec<Link> {
        let Some((client, sent)) = sender(self.history, write) else { return Vec::new() };
        let way = Span(self.at(sent), self.at(write));
        let mut links = self.holdups(client, way, &|it| it.sent == sent);
        links.retain(|it| !it.lasted.is_zero());
        longest(links, way.length())
    }

    /// Returns what has made a client send an order again, which the store took at a record.
    pub fn behind_retry(&self, write: RecordId) -> Vec<Link> {
        let Some((client, sent)) = sender(self.history, write) else { return Vec::new() };
        let resent = self
            .history
            .notes()
            .take_while(|it| it.0 < write)
            .filter(|it| it.1.node == client && matches!(it.2, Note::RequestResent { .. }));
        let resent = resent.last().map_or(sent, |it| it.0);
        let is_order = |it: &&Exchange<'_>| {
            it.message.is_some_and(|it| self.history.shop_request(it).is_some())
        };
        let failed = self
            .exchanges
            .all
            .iter()
            .filter(is_order)
            .rfind(|it| it.client == client && it.sent < resent);
        let Some(failed) = failed else { return Vec::new() };
        let wait = Span(self.at(failed.sent), self.at(resent));
        longest(self.holdups(client, wait, &|it| it.sent == failed.sent), wait.length())
    }

    /// Returns the death of a server before a record at which it has loaded data from its disk.
    pub fn death_before(&self, server: NodeId, loaded: RecordId) -> Option<FaultId> {
        let deaths = self.history.deaths().filter(|it| it.1.node == server && it.0 < loaded);
        self.fault_behind(deaths.last()?.0)
    }

    /// Returns the fault after which a server has loaded a grant from its disk.
    pub fn revived_by(&self, kept: &Kept) -> Option<FaultId> {
        let record = self.history.record(kept.renewed)?;
        let is_loaded = self.history.brought_by(record).is_none()
            && matches!(self.history.note_of(record), Some(Note::KeySet { .. }));
        self.death_before(kept.server, kept.renewed).filter(|_| is_loaded)
    }

    /// Returns why a server keeps a grant that nobody uses.
    pub fn behind_kept(&self, kept: &Kept) -> Vec<Link> {
        let (owner, hold) = (kept.owner, self.hold_of(kept));
        let name = self.name(owner);
        // That is when the client had to learn of its grant, or to release it.
        let moment = self.at(hold.map_or(kept.granted, |it| it.end.min(self.focus.end)));
        let moment = Span(moment, moment + LATE);
        let has_failed = |it: &Exchange<'_>| {
            self.is_to_lock(it)
                && (it.received.is_none() || it.is_hit())
                && self.at(it.sent) <= moment.1
        };
        let mut links = Vec::new();
        if let Some(fault) = self.revived_by(kept) {
            links.push(self.behind_restart(fault, false));
        }
        for death in self.stops(owner, moment).into_iter().filter(|it| it.is_final) {
            let is_silent = self.fault(death.fault).fault.kind().class() == FaultClass::CutsPower;
            let effect = match self.has_sessions() && is_silent {
                true => "left its connection half-open, so the server keeps the session",
                false => "kept it from releasing the lock",
            };
            links.push(Link::new(
                death.fault,
                format!("{} {effect}", self.noun(death.fault)),
                false,
            ));
        }
        let is_own =
            |it: &Exchange<'_>| has_failed(it) && (!self.is_majority || it.server == kept.server);
        links.extend(self.holdups(owner, moment, &is_own));
        let life = kept.left.map(|it| it + self.until.saturating_since(self.at(kept.renewed)));
        if life.is_some() && life > self.scenario.granted_lease().map(|it| it + LATE) {
            let wrong = self
                .wrong_clocks(self.until)
                .filter(|it| self.is_on(it, kept.server) || self.is_on(it, owner));
            links.extend(wrong.map(|it| {
                Link::new(
                    it.id,
                    format!("{} moved the end of the lease of {name}", self.noun(it.id)),
                    false,
                )
            }));
        }
        links
    }

    /// Returns how a server came to give a token again: it is another one, or has restarted.
    pub fn behind_tokens(&self, first: &Hold, second: &Hold, chain: &mut Chain) -> Option<String> {
        if let Some(cause) = self.behind_second_term(first, second, chain) {
            return Some(cause);
        }
        let [old, new] =
            [first, second].map(|it| self.history.record(it.granted).map(|it| it.node));
        let (old, new) = old.zip(new).filter(|_| !self.facts.has_leader && !self.is_majority)?;
        let death = self.death_before(new, second.granted);
        let death = death.filter(|it| self.fault(*it).began_at >= Some(self.at(first.granted)));
        // A promoted replica that had the key had the counter too.
        let had_copy = |death: FaultId| {
            let later = self.history.notes().filter(|it| it.0 > first.granted && it.1.node == new);
            let mut alive = later.take_while(|it| Some(it.1.at) <= self.fault(death).began_at);
            alive.any(|it| matches!(it.2, Note::KeySet { key, .. } if *key == first.lock))
        };
        let has_restarted = old == new || death.is_some_and(had_copy);
        let links = match has_restarted {
            true => vec![self.behind_restart(death?, old != new)],
            false => self.behind_failover([old, new], first.granted, second.begin),
        };
        chain.is_open_among_servers = self.roles.servers.len() > 1;
        let what = if has_restarted {
            "restarted with an older counter".to_owned()
        } else {
            format!("had an older counter than {}", self.name(old))
        };
        let more = self.kept_granting([first, second], &links).unwrap_or_default();
        (!links.is_empty())
            .then(|| format!("{} {what}{}.{more}", self.name(new), chain.because(links)))
    }

    /// A leader that has stepped down leads again with a grant that the servers have kept, and so with its token.
    fn behind_second_term(&self, first: &Hold, second: &Hold, chain: &mut Chain) -> Option<String> {
        let is_lost = |it: &Loss| {
            it.owner == first.node && (first.granted..second.begin).contains(&it.record)
        };
        let is_same_grant = (first.holder(), first.token) == (second.holder(), second.token)
            && first.ended_by == HoldEnd::Lost
            && self.roles.elections.contains(&first.lock)
            && !self.facts.losses.iter().any(is_lost)
            && self.wiped(first, second).is_empty();
        is_same_grant.then(|| {
            let term = Span(first.from, first.until);
            let links = self.holdups(first.node, term, &|it| self.is_to_lock(it));
            chain.is_open_among_servers = true;
            format!(
                "{} stepped down at {}{}. It then led again with the same {}, so the store cannot tell the writes of its two terms apart.",
                self.name(first.node),
                first.until,
                chain.because(longest(links, term.length())),
                self.facts.noun
            )
        })
    }

    /// Whether a fault off the chain is known to have no other part than to shift the timing.
    pub fn only_shifts_timing(&self, id: FaultId, chain: &Chain) -> bool {
        let Some(fault) = self.struck(Span(SimTime::ZERO, self.until)).find(|it| it.id == id)
        else {
            return false;
        };
        let (one, other) = fault.action.sides();
        let servers = || self.roles.servers.iter().chain(&self.roles.watchers);
        let has_server = |side: &[String]| {
            side.is_empty() || servers().any(|it| side.iter().any(|name| name == self.name(*it)))
        };
        // A wrong clock misleads its client, and a fast one shortens each lease.
        let is_of_clock = self.wrong_clocks(self.until).any(|it| it.id == id);
        let is_fast = matches!(fault.action, Action::ClockDrift { ppm: 1.., .. });
        // A clock that keeps the right pace again measures each later lease rightly.
        let is_over = matches!(fault.action, Action::ClockDrift { .. })
            && self.turns.iter().all(|it| fault.span.1 < self.at(it.asked))
            && self.stall.is_none();
        let (is_of_clock, is_fast) = (is_of_clock && !is_over, is_fast && !is_over);
        let has_hit = |turn: &Turn| {
            let begin = turn.began.filter(|_| self.stall.is_none()).unwrap_or(turn.asked);
            let end = turn.ordered.map_or(turn.until, |it| it.max(turn.until));
            let during = Span(self.at(begin), self.at(end).min(self.until));
            let met =
                [self.stops(turn.client, during), self.holdups(turn.client, during, &|_| true)]
                    .concat();
            met.iter().any(|it| {
                it.fault == id
                    && (it.is_final || it.lasted >= LATE)
                    && !(self.is_majority && has_server(one))
            }) || is_of_clock && self.is_on(&fault, turn.client)
        };
        let is_among_servers = has_server(one) && has_server(other);
        if is_among_servers && chain.has_enough && self.facts.has_leader {
            return !is_fast;
        }
        let is_open = chain.is_open_among_servers && is_among_servers;
        // What has hit a third holder has only decided which clients collide, and when.
        chain.is_whole && !is_open && !is_fast && !self.focus.turns.iter().any(has_hit)
    }
}
