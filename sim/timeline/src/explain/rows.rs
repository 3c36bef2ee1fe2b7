//! Puts the steps, the chosen calls and the reports of the libraries into one list, and folds what repeats.

use fencepost_core::lean::Order as _;
use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_product::log::{Meaning, joined};

use super::calls::Call;
use super::exchanges::{Exchange, logged};
use super::names::{Names, shape};
use super::rule::Chosen;
use super::{Run, is_late};
use crate::story::steps::{Fate, Spot, Step, Tone};
use crate::words::{count, cut};
use crate::world::SimTime;
use crate::world::history::{Envelope, FaultId, RecordId};
use crate::world::replay::Detail;

/// More lines than these between the steps would not fit on a screen.
const MOST_LINES: usize = 14;
/// A call of a stall belongs to its cycle from this number of repeats on.
pub const CYCLE: usize = 4;
/// A reply can list a thousand znodes.
const LONGEST_ROW: usize = 340;

pub struct Row {
    pub record: RecordId,
    /// `None` if the row belongs to the one above.
    pub at: Option<SimTime>,
    /// `None` for a call or a report, which is indented.
    pub tone: Option<Tone>,
    pub text: String,
    pub fault: Option<FaultId>,
}

impl Row {
    pub const fn below(record: RecordId, text: String) -> Self {
        Self { record, at: None, tone: None, text, fault: None }
    }
}

/// A call or a report, with its repeats.
struct Fold {
    step: Option<usize>,
    node: NodeId,
    shape: String,
    /// The number of faults and losses before it. A renewal after one of them is news.
    period: usize,
    /// The servers of a call to one server at a time.
    servers: Vec<NodeId>,
    is_call: bool,
    needs_cycle: bool,
    is_routine: bool,
    has_other_replies: bool,
    text: String,
    first: RecordId,
    last: RecordId,
    times: usize,
}

/// Returns the last reply in the words of a call, without the remarks about its fate.
fn last_reply(call: &str) -> Option<&str> {
    call.rsplit_once(" → ")?.1.split(" (").next()
}

impl Run<'_> {
    pub fn rows(&self, calls: &[Call<'_>], names: &mut Names<'_>) -> Vec<Row> {
        let (mut folds, mut rows) = (self.folds(calls), Vec::new());
        let is_of_cycle = |it: &mut Fold| {
            let Some(stall) = &self.stall else { return false };
            let pace = self.at(it.last).saturating_since(self.at(it.first)) / (CYCLE as u32 - 1);
            it.is_call
                && it.times >= CYCLE
                && it.first > stall.since
                && self.until <= self.at(it.last) + pace
        };
        let mut cycle = Vec::from_iter(folds.extract_if(.., is_of_cycle));
        if cycle.iter().any(|it| !it.is_routine) {
            cycle.retain(|it| !it.is_routine);
        }
        folds.retain(|it| !it.needs_cycle);
        let free = Vec::from_iter(folds.extract_if(.., |it| it.step.is_none()));
        for (place, step) in self.steps.iter().enumerate() {
            let (record, text) = (step.record, step.text.clone() + &self.damage(step));
            // The result of a stall stands below all that has led to it.
            let is_end = self.stall.is_some() && place + 1 == self.steps.len();
            let record = if is_end { RecordId(u32::MAX) } else { record };
            rows.push(Row {
                record,
                at: Some(step.at),
                tone: Some(if step.is_expiry { Tone::Plain } else { step.tone }),
                text,
                fault: step.fault,
            });
            let own = folds.iter().filter(|it| it.step == Some(place));
            let own = own.map(|it| self.line(it, Some(step)) + &self.tries(it, step, calls));
            rows.extend(own.chain(self.of_servers(step)).map(|it| Row::below(record, it)));
        }
        rows.extend(self.stale_reads());
        rows.extend(self.between_steps(&free));
        rows.extend(self.cycle(&cycle));
        rows.extend(self.of_stall());
        rows.extend(self.turns_between());
        rows.extend(self.of_outage());
        rows.extend(self.earlier_losses().into_iter().filter_map(|it| {
            let row = Row::below(it.record, self.how_lost(it, false)? + ".");
            Some(Row { at: Some(self.at(it.record)), tone: Some(Tone::Plain), ..row })
        }));
        let mut rows = Vec::from_iter(rows.into_iter().enumerate());
        rows.order_by_key(|(place, row)| (row.record, *place));
        let shortened = |(_, row): (_, Row)| match row.tone {
            None => Row { text: cut(&names.shorten(&row.text), LONGEST_ROW), ..row },
            Some(_) => row,
        };
        rows.into_iter().map(shortened).collect()
    }

    /// Says what the write that oversells does to the stock, if its step does not.
    fn damage(&self, step: &Step) -> String {
        let note = self.history.record(step.record).and_then(|it| self.history.note_of(it));
        match note.filter(|_| {
            step.tone == Tone::Bad && !step.arrows.is_empty() && !step.text.contains(" goes from ")
        }) {
            Some(Note::WriteTaken { before, after, .. }) if before == after => {
                format!(" The stock stays at {after}.")
            }
            Some(Note::WriteTaken { before, after, .. }) => {
                format!(" The stock goes from {before} to {after}.")
            }
            _ => String::new(),
        }
    }

    fn folds(&self, calls: &[Call<'_>]) -> Vec<Fold> {
        let single = |node, first: RecordId, text: String| {
            let faults =
                self.steps.iter().filter(|it| it.tone == Tone::Fault && it.record < first).count();
            let period =
                faults + usize::from(self.stall.as_ref().is_some_and(|it| it.since < first));
            let (shape, servers) = (shape(&text), Vec::new());
            Fold {
                step: None,
                node,
                shape,
                period,
                servers,
                is_call: false,
                needs_cycle: false,
                is_routine: false,
                has_other_replies: false,
                text,
                first,
                last: first,
                times: 1,
            }
        };
        let mut all = Vec::new();
        for Chosen { call, step, needs_cycle } in self.choose(calls) {
            let servers = Vec::from_iter((call.0.len() == 1).then_some(call.first().server));
            let fold = single(call.first().client, call.place(), self.words(call));
            let period = if call.has_changed() || self.stall.is_some() { fold.period } else { 0 };
            all.push(Fold {
                step,
                servers,
                period,
                is_call: true,
                needs_cycle,
                is_routine: call.first().is_routine() || call.first().is_push(),
                ..fold
            });
        }
        all.extend(
            self.reports().into_iter().map(|(node, record, text)| single(node, record, text)),
        );
        all.order_by_key(|it| it.first);
        let mut folds: Vec<Fold> = Vec::new();
        for next in all {
            // The store has its own timeouts, and one line has room for only one.
            let is_to_store = |it: &Fold| it.servers.iter().any(|it| self.roles.store == Some(*it));
            let is_same = |it: &&mut Fold| {
                is_to_store(it) == is_to_store(&next)
                    && (it.step, it.node, it.period, &it.shape)
                        == (next.step, next.node, next.period, &next.shape)
            };
            let Some(fold) = folds.iter_mut().find(is_same) else {
                folds.push(next);
                continue;
            };
            (fold.last, fold.times) = (next.first, fold.times + 1);
            fold.needs_cycle &= next.needs_cycle;
            fold.has_other_replies |= last_reply(&fold.text) != last_reply(&next.text);
            fold.servers.extend(next.servers.first().filter(|it| !fold.servers.contains(it)));
            fold.servers.order();
        }
        folds
    }

    /// Returns what the libraries of the story's clients have reported, unless a step says it.
    fn reports(&self) -> Vec<(NodeId, RecordId, String)> {
        let fault = self.history.incidents().next().map_or(RecordId(u32::MAX), |it| it.0);
        let is_wanted = |node, record| {
            let is_of_stall = self.stall.as_ref().is_some_and(|it| record > fault.min(it.since))
                && self.roles.is_client(node);
            (is_of_stall || self.is_in_turn(node, record) && record <= self.focus.end)
                && self.steps.iter().all(|it| it.record != record)
        };
        let noted = self.facts.reports.iter().filter(|it| is_wanted(it.node, it.record));
        // The result of a release matters only if the lock is stuck afterwards, and then all clients give up.
        let noted =
            noted.filter(|it| it.kind != if self.stall.is_some() { "gave-up" } else { "released" });
        let mut all = Vec::from_iter(noted.map(|it| (it.node, it.record, it.text.clone())));
        let mut last = vec![String::new(); self.history.nodes.len()];
        for details in self.replay.details.chunk_by(|one, next| one.0 == next.0) {
            let states = details
                .iter()
                .filter_map(|it| if let Detail::State(it) = &it.1 { Some(it) } else { None });
            let (record, states) = (details[0].0, joined(states, ", "));
            let Some(node) =
                self.history.record(record).map(|it| it.node).filter(|_| !states.is_empty())
            else {
                continue;
            };
            // The first report is that of the first connection, and each attempt to connect repeats the last one.
            let last = std::mem::replace(&mut last[usize::from(node.0)], states.clone());
            if !last.is_empty() && !last.starts_with(&states) && is_wanted(node, record) {
                all.push((
                    node,
                    record,
                    format!("the library of {} reports {states}", self.name(node)),
                ));
            }
        }
        all
    }

    /// Names the client and the server, unless the step above or the scenario leaves no doubt.
    fn line(&self, fold: &Fold, step: Option<&Step>) -> String {
        let names = |node: NodeId| {
            step.is_some_and(|it| it.text.split([' ', ',', '.']).any(|it| it == self.name(node)))
        };
        let is_plain = |it: &NodeId| {
            names(*it)
                || self.roles.servers == [*it]
                || !self.roles.servers.contains(it) && step.is_some()
                || self.facts.noun == "znode" && step.is_some()
        };
        let client = self.name(fold.node);
        let start = match fold.servers.iter().all(is_plain) {
            true if !fold.is_call || names(fold.node) => String::new(),
            true => format!("{client}: "),
            false if names(fold.node) => format!("on {}: ", self.names(&fold.servers)),
            false => format!("{client} on {}: ", self.names(&fold.servers)),
        };
        let other = if fold.has_other_replies { " with different replies" } else { "" };
        let repeats = match fold.times {
            1 => String::new(),
            times if !is_late(self.history, fold.first, fold.last) => {
                format!(" ({times} times{other})")
            }
            times => format!(" ({times} times{other}, until {})", self.at(fold.last)),
        };
        format!("{start}{}{repeats}", fold.text)
    }

    /// Says how often a client has sent the request that got it the lock.
    fn tries(&self, fold: &Fold, step: &Step, calls: &[Call<'_>]) -> String {
        let turn = self.turns.iter().find(|it| it.began == Some(step.record));
        let call = calls.iter().find(|it| it.place() == fold.first && it.has_changed());
        let Some((turn, last)) = turn.zip(call.map(Call::first)) else { return String::new() };
        // A client creates a znode again after it has created the parents.
        if fold.times > 1 || self.facts.noun == "znode" {
            return String::new();
        }
        let (wanted, during) = (shape(last.arguments()), turn.asked..=last.sent);
        let own = calls
            .iter()
            .map(Call::first)
            .filter(|it| it.client == last.client && during.contains(&it.sent));
        let own = own
            .filter(|it| !self.is_majority || fold.servers.is_empty() || it.server == last.server);
        // Servers with a leader keep what they have accepted. So the same reply again is that of a keep-alive.
        let is_routine = |it: &Exchange<'_>| {
            let [reply, latest] = [it, last].map(|it| it.reply.as_ref().map(|it| &it.0.text));
            self.facts.has_leader
                && it.sent != last.sent
                && reply == latest
                && it.received.is_some()
        };
        let own = own.filter(|it| !is_routine(it));
        match own.filter(|it| it.arrived.is_some() && shape(it.arguments()) == wanted).count() {
            0 | 1 => String::new(),
            tries => format!(" (try {tries})"),
        }
    }

    /// Returns the command between servers that a step is about: the one that promotes, or the one that is lost.
    pub fn of_servers(&self, step: &Step) -> Option<String> {
        let (history, arrow) = (self.history, step.arrows.first()?);
        let text = |it: &Envelope| {
            logged(&it.message).filter(|it| it.meaning == Meaning::Request).map(|it| it.text)
        };
        let on_arrow = history
            .messages()
            .iter()
            .filter(|it| [Spot::Node(it.from), Spot::Node(it.to)] == [arrow.from, arrow.to]);
        let record = history.record(step.record)?;
        if history.note_of(record) == Some(&Note::Promoted) {
            let last = history.message(history.brought_by(record)?);
            let cause = |it: &Envelope| history.record(it.sent).map(|it| it.cause);
            return on_arrow
                .filter(|it| it.sent <= last.sent && cause(it) == cause(last))
                .filter_map(text)
                .next_back();
        }
        if arrow.fate != Fate::Lost || arrow.label != "copy" {
            return None;
        }
        let grant = self.exchanges.all.iter().rfind(|it| {
            Spot::Node(it.server) == arrow.from && it.place() < step.record && it.has_changed()
        })?;
        let mut copies = on_arrow
            .filter(|it| history.record(it.sent).is_some_and(|it| it.cause == grant.arrived));
        let copy = copies.find_map(text)?;
        let is_used =
            |it: &&str| !it.split(' ').nth(1).is_some_and(|key| self.is_unused_counter(key));
        Some(format!("lost: {}", joined(copy.split("; ").filter(is_used), "; ")))
    }

    /// Of too many lines, the first and the last ones stay.
    fn between_steps(&self, folds: &[Fold]) -> Vec<Row> {
        let row = |it: &Fold| Row {
            at: Some(self.at(it.first)),
            ..Row::below(it.first, self.line(it, None))
        };
        let mut rows = Vec::from_iter(folds.iter().map(row));
        if rows.len() > MOST_LINES + 1 {
            let middle = MOST_LINES / 2..rows.len() - MOST_LINES / 2;
            let (first, last) = (&folds[middle.start], &folds[middle.end - 1]);
            let text = format!(
                "… {} of requests and reports are left out, until {}",
                count(middle.len() as u64, "line", "lines"),
                self.at(last.first)
            );
            rows.splice(middle, [Row { text, ..row(first) }]);
        }
        rows
    }

    /// Clients that repeat the same call share a line.
    fn cycle(&self, folds: &[Fold]) -> Vec<Row> {
        let Some(record) = folds.first().map(|it| it.first) else { return Vec::new() };
        let text = format!("This repeats until {}:", self.until);
        let mut rows = vec![Row {
            at: Some(self.at(record)),
            tone: Some(Tone::Plain),
            ..Row::below(record, text)
        }];
        let is_alike = |one: &Fold, other: &Fold| {
            one.shape == other.shape && (!self.is_majority || one.servers == other.servers)
        };
        let is_first =
            |it: &(usize, &Fold)| !folds[..it.0].iter().any(|other| is_alike(other, it.1));
        for (_, fold) in folds.iter().enumerate().filter(is_first).take(MOST_LINES) {
            let same = || folds.iter().filter(|it| is_alike(it, fold));
            let mut clients = Vec::from_iter(same().map(|it| it.node));
            clients.order();
            clients.dedup();
            let on = match self.roles.servers.len() > 1
                && !fold.servers.is_empty()
                && same().all(|it| it.servers == fold.servers)
            {
                true => format!(" on {}", self.names(&fold.servers)),
                false => String::new(),
            };
            let is_common =
                |place, word| same().all(|it| it.text.split(' ').nth(place) == Some(word));
            let words = fold.text.split(' ').enumerate().map(|(place, word)| {
                if is_common(place, word) {
                    word
                } else if word.ends_with(';') {
                    "…;"
                } else {
                    "…"
                }
            });
            let text = joined(words, " ");
            let times: usize = same().map(|it| it.times).sum();
            rows.push(Row::below(
                record,
                format!("{}{on} ({times} times): {text}", self.names(&clients)),
            ));
        }
        rows
    }
}
