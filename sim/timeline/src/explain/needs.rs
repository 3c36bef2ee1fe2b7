//! Names the faults that the further runs have proved necessary, although no chain of causes reaches them.

use std::collections::BTreeSet;

use fencepost_core::lean::Order as _;
use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_faults::Action;

use super::blame::{Span, Struck};
use super::exchanges::Exchange;
use super::{LATE, Run};
use crate::judge::Hold;
use crate::story::focus::Turn;
use crate::words::{list, struck_at};
use crate::world::SimTime;
use crate::world::history::{Event, FaultId, Record, RecordId};

impl Run<'_> {
    /// `also` tells whether `why` has named a cause before.
    pub fn needs(&self, faults: &[FaultId], also: bool) -> Option<String> {
        let in_words = |it: &FaultId| {
            let effect = self.effect_of(*it).map(|it| format!(", which {it}"));
            self.noun(*it) + &effect.unwrap_or_default()
        };
        let mut faults = faults.to_vec();
        faults.order_by_key(|it| struck_at(self.history, self.fault(*it)));
        let all = Vec::from_iter(faults.iter().map(in_words));
        let also = if also { " also" } else { "" };
        (!all.is_empty())
            .then(|| format!("To fail in this way, this seed{also} needs {}.", list(&all)))
    }

    /// Returns what the history shows a fault to have done. The effects that lie closest to the story come first.
    fn effect_of(&self, id: FaultId) -> Option<String> {
        let fault = self.struck(Span(SimTime::ZERO, self.until)).find(|it| it.id == id)?;
        let heir = self.promoted_by(id).map(|it| self.name(it));
        heir.map(|it| format!("led to the promotion of {it}"))
            .or_else(|| self.hidden_old_master(id))
            .or_else(|| self.longest_holdup(id))
            .or_else(|| self.stopped_client(&fault))
            .or_else(|| self.between_servers(&fault))
            .or_else(|| self.hit_request(&fault))
            .or_else(|| self.wrong_timers(&fault))
    }

    /// Says how far a client had come. A holder that stops before its read leaves the store without its token.
    fn stopped_client(&self, fault: &Struck<'_>) -> Option<String> {
        let client = *self.roles.clients.iter().find(|it| self.is_on(fault, **it))?;
        let is_begin = |it: &(RecordId, &Record)| it.1.event == Event::FaultBegan(fault.id);
        let (began, _) =
            self.history.incidents().find(is_begin).filter(|_| fault.stops_process())?;
        let earlier = self.history.notes().take_while(|it| it.0 < began);
        let moments = earlier.filter(|it| it.1.node == client).filter_map(|it| match it.2 {
            Note::Acquiring { .. } => Some("while it waited for the lock"),
            Note::GaveUp { .. } => Some("after it had given up waiting for the lock"),
            Note::Acquired { .. } => Some("after it had got the lock, before it saw the stock"),
            Note::StockSeen { .. } => Some("after it had read the stock"),
            Note::Releasing { .. } => Some("after it had called its release"),
            _ => None,
        });
        Some(format!("stopped it {}", moments.last()?))
    }

    /// The server of the story's first grant is the one whose messages matter most.
    fn between_servers(&self, fault: &Struck<'_>) -> Option<String> {
        let first = self.focus.turns.iter().filter_map(|it| it.began).min();
        let hold = self.holds.iter().find(|it| Some(it.begin) == first);
        let grantor = hold.and_then(|it| self.history.record(it.granted)).map(|it| it.node);
        let servers = &self.roles.servers;
        let is_server = |it: &NodeId| servers.contains(it) || self.roles.watchers.contains(it);
        let during = fault.span.0..=fault.span.1.min(self.until);
        let sent = self.history.messages().iter().filter(|it| {
            is_server(&it.from) && is_server(&it.to) && during.contains(&self.history.sent_at(it))
        });
        let mut links = Vec::from_iter(BTreeSet::from_iter(sent.map(|it| [it.from, it.to])));
        links.order_by_key(|it| (Some(it[0]) != grantor, !servers.contains(&it[1])));
        let link = links.into_iter().find(|it| self.has_hit_link(fault, *it))?;
        let [from, to] = link.map(|it| self.name(it));
        Some(format!("held up the messages from {from} to {to}"))
    }

    /// Looks at the requests of the story's turns that have failed, or that a fault of the network has delayed. A server that
    /// stands still delays them too, but its harm is more often in what it has not done meanwhile.
    fn hit_request(&self, fault: &Struck<'_>) -> Option<String> {
        let of = |turn: &Turn| {
            let is_of_turn = |it: &Exchange<'_>| {
                (turn.asked..turn.until).contains(&it.sent)
                    && !it.fails_at_once
                    && it.message.is_some()
                    && (it.closed.is_some()
                        || it.has_changed() && fault.action.kind().is_of_links())
            };
            self.holdups(turn.client, Span(self.at(turn.asked), self.until), &is_of_turn)
        };
        let all = self.turns.iter().flat_map(of).filter(|it| it.fault == fault.id);
        all.filter(|it| it.is_final || it.lasted >= LATE).max_by_key(|it| it.lasted)?.effect
    }

    fn wrong_timers(&self, fault: &Struck<'_>) -> Option<String> {
        let Action::ClockDrift { ppm, .. } = fault.action else { return None };
        let is_timer = |it: &Record| {
            it.event == Event::TimerFired
                && (fault.span.0..=fault.span.1.min(self.until)).contains(&it.at)
                && self.is_on(fault, it.node)
        };
        let way = if *ppm < 0 { "late" } else { "early" };
        self.history.records().iter().any(is_timer).then(|| format!("made its timers fire {way}"))
    }

    /// Only the Sentinels can tell an old master of its successor.
    fn hidden_old_master(&self, fault: FaultId) -> Option<String> {
        let last = self
            .facts
            .promotions
            .last()
            .filter(|it| !it.is_undone && !self.roles.watchers.is_empty())?;
        let old = last.predecessor?;
        let grants = self.focus.turns.iter().filter_map(|turn| {
            let hold = self.holds.iter().find(|it| Some(it.begin) == turn.began)?;
            self.history.record(hold.granted).filter(|it| it.node == old)
        });
        let unaware = Span(self.at(last.record), grants.map(|it| it.at).max()?);
        let mut faults = self.struck(unaware);
        faults
            .any(|it| it.id == fault && self.hides(&it, old))
            .then(|| format!("kept the Sentinels from the old master {}", self.name(old)))
    }

    /// A holder that waits for the store keeps its lock for longer.
    fn longest_holdup(&self, fault: FaultId) -> Option<String> {
        let is_told = |it: &&Hold| self.focus.turns.iter().any(|turn| turn.began == Some(it.begin));
        let all = self.holds.iter().filter(is_told).flat_map(|hold| {
            let is_work =
                |it: &Exchange<'_>| hold.stands_at(it.sent) && self.roles.store == Some(it.server);
            self.holdups(hold.node, Span(hold.from, hold.until.min(self.until)), &is_work)
        });
        all.filter(|it| it.fault == fault && it.lasted >= LATE).max_by_key(|it| it.lasted)?.effect
    }
}
