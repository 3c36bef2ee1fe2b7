//! A stall is a stuck lock, a deadlock or a long wait. Its report leaves out the sales that went well, and ends with
//! what the servers still have.

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;

use super::Run;
use super::blame::Link;
use super::chain::Chain;
use super::rows::Row;
use crate::judge::{Hold, HoldEnd, Violation, ViolationKind};
use crate::story::steps::{Need, Step, Tone};
use crate::words::{count, list, spaced};
use crate::world::history::{Event, RecordId};

/// A longer list of keys, or of the events on servers, is cut.
const MOST_ITEMS: usize = 4;

pub struct Stall {
    /// The last grant, or the request of the client that waits too long.
    pub since: RecordId,
}

pub const fn is_stall(violation: &Violation) -> bool {
    use ViolationKind::{Deadlock, JobMissed, LongWait, StuckLock};
    matches!(violation.kind, StuckLock | Deadlock | LongWait | JobMissed)
}

impl Run<'_> {
    pub fn find_stall(&mut self) {
        let Some(violation) = self.focus.violation.filter(|it| is_stall(it)) else { return };
        let last_grant = self.holds.iter().map(|it| it.begin).rfind(|it| *it <= self.focus.end);
        let is_waiter = |node| {
            violation.kind == ViolationKind::LongWait && violation.nodes.first() == Some(&node)
        };
        let asked = self.history.notes().filter(|it| {
            it.0 <= violation.record
                && is_waiter(it.1.node)
                && matches!(it.2, Note::Acquiring { .. })
        });
        let since = asked.last().map(|it| it.0).into_iter().chain(last_grant).min();
        let mut since = since.unwrap_or(RecordId(0));
        let well = Vec::from_iter(self.holds.iter().filter(|it| self.went_well(it)));
        let is_well =
            |node, at| well.iter().any(|it| it.node == node && (it.begin..=it.end).contains(&at));
        let is_noise = |step: &Step| {
            let Some(record) = self.history.record(step.record) else { return false };
            let note = self.history.note_of(record);
            let is_sale = matches!(
                note,
                Some(
                    Note::StockSeen { .. }
                        | Note::WriteTaken { .. }
                        | Note::StockWritten { .. }
                        | Note::OrderRecorded { .. }
                )
            );
            step.need != Need::Result
                && (is_sale || step.tone == Tone::Plain && is_well(record.node, step.record))
        };
        let steps = self.steps.iter().filter(|it| !is_noise(it)).cloned().collect();
        self.turns.retain(|turn| !turn.began.is_some_and(|it| is_well(turn.client, it)));
        if well.last().is_some_and(|it| it.begin == since) {
            since = self.facts.kept.iter().map(|it| it.granted).min().unwrap_or(since);
        }
        (self.steps, self.stall) = (steps, Some(Stall { since }));
    }

    /// Whether a hold has nothing to do with the stall: it was released before the grant that the servers keep.
    fn went_well(&self, hold: &Hold) -> bool {
        let is_before_kept =
            !self.facts.kept.is_empty() && self.facts.kept.iter().all(|it| hold.end < it.granted);
        let is_long_wait =
            self.focus.violation.is_some_and(|it| it.kind == ViolationKind::LongWait);
        let has_incident =
            || self.history.incidents().any(|it| (hold.granted..hold.end).contains(&it.0));
        // A znode gets the lock when the one before it goes, and was created long before.
        hold.ended_by == HoldEnd::Released
            && is_before_kept
            && !is_long_wait
            && self.facts.noun != "znode"
            && !has_incident()
    }

    pub fn of_stall(&self) -> Vec<Row> {
        if self.stall.is_none() {
            return Vec::new();
        }
        let mut rows = Vec::new();
        let well =
            Vec::from_iter(self.holds.iter().filter(|it| !it.reentered && self.went_well(it)));
        if let Some(last) = well.last() {
            let times = count(well.len() as u64, "time", "times");
            let text =
                format!("… clients take and release the lock {times}, until {}.", last.until);
            rows.push(Row { tone: Some(Tone::Plain), ..Row::below(last.end, text) });
        }
        rows.extend(self.last_events());
        rows.extend(
            self.contents()
                .into_iter()
                .chain(self.silent_waiters())
                .map(|it| Row::below(RecordId(u32::MAX), it)),
        );
        rows
    }

    /// If no server has the lock, the cause can lie among the servers. Returns their last events since the first fault.
    fn last_events(&self) -> Vec<Row> {
        let fault = self.history.incidents().find(|it| matches!(it.1.event, Event::FaultBegan(_)));
        let Some((fault, _)) = fault.filter(|_| self.facts.kept.is_empty()) else {
            return Vec::new();
        };
        let (mut kinds, mut rows) = (Vec::new(), Vec::new());
        for it in self.facts.reports.iter().rev().take_while(|it| it.record > fault) {
            if self.roles.servers.contains(&it.node)
                && !kinds.contains(&it.kind)
                && self.steps.iter().all(|step| step.record != it.record)
            {
                kinds.push(it.kind);
                rows.push(Row {
                    at: Some(self.at(it.record)),
                    ..Row::below(it.record, it.text.clone())
                });
            }
        }
        rows.truncate(MOST_ITEMS);
        rows
    }

    /// A server that loses power closes no connection, so a client without a timeout waits for its reply for ever.
    pub fn why_unanswered(&self, chain: &mut Chain) -> Option<String> {
        let stuck = self.focus.violation.filter(|_| self.facts.kept.is_empty())?;
        let outage = |client: &NodeId| {
            let last = self.exchanges.all.iter().rfind(|it| it.client == *client)?;
            let arrived = last.arrived.filter(|_| last.reply.is_none() && last.closed.is_none())?;
            let (id, death) =
                self.history.deaths().find(|it| it.1.node == last.server && arrived < it.0)?;
            self.fault_behind(id)
                .filter(|_| death.event == Event::PowerLost && death.at <= self.until)
        };
        let waiters = stuck.nodes.iter().take(MOST_ITEMS);
        let (names, faults): (Vec<_>, Vec<_>) =
            waiters.filter_map(|it| Some((self.name(*it).to_owned(), outage(it)?))).unzip();
        let link = |it| {
            let clause = format!("{} left the connection half-open", self.noun(it));
            Link::new(it, clause, false)
        };
        let waits = if names.len() == 1 { "waits" } else { "wait" };
        (!names.is_empty()).then(|| {
            let because = chain.because(faults.into_iter().map(link).collect());
            format!("{} still {waits} for the reply to a request that the server has forgotten{because}.", list(&names))
        })
    }

    /// If no server has the lock, a waiter that does not ask for it is stuck in its own library.
    fn silent_waiters(&self) -> Vec<String> {
        let violation = self
            .focus
            .violation
            .filter(|it| it.kind == ViolationKind::StuckLock && self.facts.kept.is_empty());
        let line = |client: &NodeId| {
            let mut waiting = std::collections::BTreeMap::new();
            for (_, record, note) in self.history.notes().filter(|it| it.1.node == *client) {
                match note {
                    Note::Acquiring { thread, .. } => waiting.insert(*thread, record.at),
                    Note::Acquired { thread, .. } | Note::GaveUp { thread, .. } => {
                        waiting.remove(thread)
                    }
                    _ => None,
                };
            }
            let (thread, since) = waiting.pop_first()?;
            let own = self
                .exchanges
                .all
                .iter()
                .rfind(|it| it.client == *client && !it.is_ping() && !it.is_push());
            let last = Some(self.at(own?.sent))
                .filter(|it| violation.is_some_and(|violation| *it < violation.at))?;
            let name = self.history.thread_name(*client, thread);
            Some(format!(
                "{name} waits since {since}, but its process has sent no request since {last}"
            ))
        };
        violation.iter().flat_map(|it| &it.nodes).filter_map(line).take(MOST_ITEMS).collect()
    }

    /// Redis and ZooKeeper list their own data in the replay. The other servers note each grant and its end.
    fn contents(&self) -> Vec<String> {
        let mut groups: Vec<(Vec<NodeId>, Vec<String>)> = Vec::new();
        for &server in self.roles.servers.iter().filter(|it| !self.facts.replicas.contains(it)) {
            let noted = self.facts.kept.iter().filter(|it| it.server == server).map(|it| {
                let lease =
                    it.left.map(|it| format!(", for another {}", spaced(super::rounded(it))));
                format!("{} for {}{}", it.lock, self.name(it.owner), lease.unwrap_or_default())
            });
            let listed = self.replay.contents.iter().find(|it| it.0 == server);
            let mut items = listed.map_or_else(|| noted.collect(), |it| it.1.clone());
            // The name of one lock can contain that of another.
            let mut seen = std::collections::BTreeSet::new();
            items.retain(|it| !it.split(' ').next().is_some_and(|it| self.is_unused_counter(it)));
            items.retain(|it| seen.insert(it.clone()));
            match groups.iter_mut().find(|it| it.1 == items) {
                Some(same) => same.0.push(server),
                None => groups.push((vec![server], items)),
            }
        }
        groups.retain(|it| !it.1.is_empty());
        if groups.is_empty() && !self.replay.contents.is_empty() {
            return vec!["no master or leader has the lock".to_owned()];
        }
        let line = |(servers, items): &(Vec<NodeId>, Vec<String>)| {
            let (shown, rest) = items.split_at(items.len().min(MOST_ITEMS));
            let more =
                if rest.is_empty() { String::new() } else { format!("; and {} more", rest.len()) };
            let has = if servers.len() == 1 { "has" } else { "have" };
            format!("{} {has} {}{more}", self.names(servers), shown.join("; "))
        };
        groups.iter().map(line).collect()
    }
}
