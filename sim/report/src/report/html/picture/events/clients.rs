//! The steps of the clients and of the store.

use fencepost_models::machine::NodeId;
use fencepost_models::note::{Note, ReleaseOutcome};
use fencepost_models::shop::Fencing;

use super::super::focus::{Turn, sender};
use super::super::machines::Rank;
use super::{Fate, Need, Spot, Teller, Tone, arrow};
use crate::judge::ViolationKind;
use crate::report::describe::{Glyph, View as _};
use crate::report::html::headline::list;
use crate::world::history::RecordId;
use crate::writing::words::count;

impl Teller<'_, '_> {
    /// Whether the timeline's own sentence about a note is worth a step.
    pub(super) fn is_unusual(&self, note: &Note) -> bool {
        match note {
            Note::PostgreSql { .. } | Note::Event { .. } => {
                Rank::after(note).is_none()
                    && self.machines.rank(self.record.node) != Some(Rank::Leader)
            }
            Note::LockLost { .. } | Note::OrderUnknown { .. } | Note::Released { .. }
                if self.has_sent_result() =>
            {
                false
            }
            Note::Released { outcome: ReleaseOutcome::NotHeld, .. }
            | Note::Abandoned { .. }
            | Note::GaveUp { .. }
            | Note::LockLost { .. }
            | Note::OrderUnknown { .. }
            | Note::RequestResent { .. }
            | Note::LeaseChecked { .. }
            | Note::LeaseOver { .. }
            | Note::BooksSeen { .. }
            | Note::ReadDropped { .. }
            | Note::JobStarted { .. }
            | Note::JobSkipped { .. }
            | Note::Remark { .. } => self.focus.turn(self.record.node, self.id).is_some(),
            _ => false,
        }
    }

    /// Whether this client's last order is on its way. What the client learns now comes too late.
    fn has_sent_result(&self) -> bool {
        let sent = sender(self.machines.state.history(), self.focus.end);
        sent.is_some_and(|(client, sent)| client == self.record.node && sent < self.id)
    }

    pub(super) fn of_client(&mut self, note: &Note) {
        let (client, id) = (self.record.node, self.id);
        let is_own = |it: &&Turn| {
            let is_of_thread = match note {
                Note::Releasing { .. } => self.focus.turn(client, id) == Some(it),
                _ => it.thread == note.thread(),
            };
            it.client == client && is_of_thread && (it.asked..it.until).contains(&id)
        };
        let Some(turn) = self.focus.turns.iter().find(is_own) else { return };
        let name = self.machines.state.history().thread_name(client, turn.thread);
        match note {
            Note::Acquired { token, reentered: false, lock, .. } => {
                let what = match self.machines.state.roles.locks.len() {
                    1 => "the lock".to_owned(),
                    _ => lock.to_string(),
                };
                let share = if self.is_shared { "a share of " } else { "" };
                self.grant(
                    format!("{name} gets {share}{what}"),
                    self.machines.state.history().lock_token(*token),
                );
            }
            Note::Acquiring { lock, .. }
                if self.believes(client) && turn.began.is_some_and(|it| it < id) =>
            {
                let text = format!("{name} keeps its lock, and asks for {lock} too");
                self.add(Need::Detail, &text).topic = Some(("asks", turn.asked));
            }
            Note::GaveUp { .. }
                if self.holder.is_some()
                    && !self.machines.state.roles.clients.iter().any(|it| self.believes(*it)) =>
            {
                let text = format!("{name} does not get the lock, although no client uses it");
                self.add(Need::Cause, &text).topic = Some((note.kind(), RecordId(client.0.into())));
            }
            Note::StockSeen { stock, .. } => {
                let is_last = turn.ordered.is_none_or(|it| id < it);
                let step = self.add(Need::Cause, &format!("{name} reads the stock: {stock} left"));
                let label = format!("{stock} left");
                step.arrows.push(arrow(Spot::Store, Spot::Node(client), &label, Fate::Arrives));
                step.topic = Some((if is_last { "read" } else { "later read" }, turn.asked));
            }
            Note::Releasing { .. } => {
                let is_early = turn.ordered > Some(id);
                let is_kept = !self.grantors(client).is_empty()
                    || self.machines.state.roles.servers.is_empty();
                // The release of a lost lock changes nothing, and a commit is a release and an order at once.
                if !is_kept || is_early && self.machines.state.roles.store.is_none() {
                    return;
                }
                let (need, when) = match is_early {
                    true => (Need::Cause, " before the store has its order"),
                    false => (Need::Aside, ""),
                };
                let servers = self.grantors(client);
                let step = self.add(need, &format!("{name} gives the lock back{when}"));
                let release =
                    |it| arrow(Spot::Node(client), Spot::Node(it), "release", Fate::OnItsWay);
                step.arrows.extend(servers.into_iter().map(release));
                step.topic = Some(("release", turn.asked));
            }
            _ => {}
        }
    }

    fn grantors(&self, client: NodeId) -> Vec<NodeId> {
        let machines = &self.machines;
        let has_it = |server: &NodeId| {
            machines.rank(*server) != Some(Rank::Replica)
                && machines.grant_of(*server, client).is_some()
        };
        machines.state.roles.servers.iter().copied().filter(has_it).collect()
    }

    fn grant(&mut self, mut text: String, token: Option<u64>) {
        let (client, machines) = (self.record.node, &self.machines);
        let (roles, mut grantors) = (machines.state.roles, self.grantors(client));
        let history = machines.state.history();
        match grantors[..] {
            [] => {
                let sender = history.brought_by(self.record).map(|it| history.message(it).from);
                grantors.extend(sender.filter(|it| machines.state.is_down(*it)));
                text.extend(
                    grantors
                        .iter()
                        .map(|it| format!(" with the last answer of {}", self.name(*it))),
                );
            }
            [server] => {
                let rank = machines.rank(server).map(|it| format!("the {} ", it.word()));
                text += &format!(" from {}{}", rank.unwrap_or_default(), self.name(server));
            }
            _ if (roles.servers.len() / 2 + 1..roles.servers.len()).contains(&grantors.len()) => {
                text += &format!(
                    " from a majority, {} of {} servers",
                    grantors.len(),
                    roles.servers.len()
                );
            }
            _ => text += &format!(" from {} of {} servers", grantors.len(), roles.servers.len()),
        }
        let token = machines.token(token).map(|it| format!("token {it}"));
        text.extend(token.iter().map(|it| format!(", with {it}")));
        let label = token.map_or("the lock".to_owned(), |it| format!("the lock, {it}"));
        let from = |it: &NodeId| arrow(Spot::Node(*it), Spot::Node(client), &label, Fate::Arrives);
        let mut arrows: Vec<_> = grantors.iter().map(from).collect();

        let is_second = machines.state.belief(client) == Glyph::Doubly;
        let replicas = self.replicas_with_copies(client, &grantors);
        let has_copy = |it: &NodeId| machines.grant_of(*it, client).is_some();
        let (copied, uncopied): (Vec<NodeId>, Vec<NodeId>) =
            replicas.into_iter().partition(has_copy);
        if is_second {
            let others = roles.clients.iter().filter(|it| **it != client && self.believes(**it));
            let others: Vec<String> = others.map(|it| self.name(*it).to_owned()).collect();
            let believe =
                if others.len() == 1 { "believes that it holds" } else { "believe that they hold" };
            text += &format!(", while {} still {believe} it", list(&others));
        } else if !copied.is_empty() {
            text += ", after a replica has got a copy";
        } else if let Some(master) = grantors.first().filter(|_| !uncopied.is_empty()) {
            text += ", before any replica has a copy";
            let copy =
                |it: &NodeId| arrow(Spot::Node(*master), Spot::Node(*it), "copy", Fate::OnItsWay);
            arrows.extend(uncopied.iter().map(copy));
        }
        let step = self.add(Need::Turn, &text);
        (step.arrows, step.tone) = (arrows, if is_second { Tone::Bad } else { Tone::Plain });
        if !is_second {
            (self.holder, self.uncopied) = (Some((client, grantors)), uncopied);
        }
        self.restarted.clear();
    }

    /// The store has issued a token. Of the claims in other turns, only the last one matters.
    fn claim(&mut self, client: NodeId, token: u64) {
        let own = self.focus.turn(client, self.id).map(|turn| ("claim", turn.asked));
        let Some(topic) = own.or_else(|| self.holder.is_some().then_some(("highest", self.first)))
        else {
            return;
        };
        let text = format!("the store issues token {token} to {}", self.name(client));
        let step = self.add(Need::Cause, &text);
        step.arrows.push(arrow(
            Spot::Store,
            Spot::Node(client),
            &format!("token {token}"),
            Fate::Arrives,
        ));
        step.topic = Some(topic);
    }

    /// `highest` is the store's highest token before the note.
    pub(super) fn of_store(&mut self, note: &Note, highest: Option<u64>) {
        let (history, machines) = (self.machines.state.history(), &self.machines);
        let (from, sent) = match note {
            Note::StockServed { to, .. } => (*to, self.id),
            _ => match sender(history, self.id) {
                Some(sender) => sender,
                None => return,
            },
        };
        let name = self.name(from);
        if let Some((_, token)) = history.claim_in(note) {
            return self.claim(from, token);
        }
        let Some(turn) = self.focus.turn(from, sent) else {
            let is_news = machines.highest > highest && machines.fencing != Fencing::Off;
            let token =
                machines.token(machines.highest).filter(|_| is_news && self.holder.is_some());
            if let Some(token) = token {
                let text = format!(
                    "{name} gets the lock for a later turn, and shows the store its token {token}"
                );
                let first = self.first;
                let step = self.add(Need::Cause, &text);
                step.arrows.push(arrow(
                    Spot::Node(from),
                    Spot::Store,
                    &format!("token {token}"),
                    Fate::Arrives,
                ));
                step.topic = Some(("highest", first));
            }
            return;
        };
        let is_result = self.id == self.focus.end;
        let is_oversell =
            is_result && self.focus.violation.is_some_and(|it| it.kind == ViolationKind::Oversell);
        let (mut text, what, token, fate) = match note {
            Note::WriteTaken { after, token, .. } if is_oversell => {
                let (sold, had) = (machines.state.sold, machines.outcome.verdict.books.initial);
                let left =
                    if sold > had { String::new() } else { format!(" and counts {after} left") };
                let sold = count(sold, "piece", "pieces");
                let text = format!(
                    "the store takes the order of {name} too: it has sold {sold}{left}, but had {had}"
                );
                (text, "order", *token, Fate::Arrives)
            }
            Note::WriteTaken { before, after, token, .. } => {
                let text =
                    format!("{name} buys a piece, and the stock goes from {before} to {after}");
                (text, "order", *token, Fate::Arrives)
            }
            Note::StockWritten { before, after, token, .. } => {
                let text = format!("{name} changes the stock from {before} to {after}");
                (text, "new stock", *token, Fate::Arrives)
            }
            Note::OrderRecorded { .. } => {
                (format!("{name} records its order"), "order", None, Fate::Arrives)
            }
            Note::OrderRepeated { .. } => {
                let text = format!(
                    "the store knows the order of {name} by its id, and does not take it again"
                );
                (text, "order", None, Fate::Refused)
            }
            Note::Fenced { write, token, mark, .. } => {
                let what = if *write { "order" } else { "read" };
                let why = match machines.token(*token).zip(machines.token(Some(*mark))) {
                    Some((own, mark)) => format!("its token {own} is lower than {mark}"),
                    None => "it has no token".to_owned(),
                };
                (
                    format!("the store refuses the {what} of {name}, because {why}"),
                    what,
                    *token,
                    Fate::Refused,
                )
            }
            _ => return,
        };
        let is_oversell = is_oversell && matches!(note, Note::WriteTaken { .. });
        let token = machines.token(token);
        if let Some((own, mark)) =
            token.as_ref().zip(machines.token(highest)).filter(|_| is_oversell)
        {
            text = format!("token {own} is not lower than {mark}, so {text}");
        }
        let label = token.map_or(what.to_owned(), |it| format!("{what}, token {it}"));
        let is_last = is_oversell || is_result && fate == Fate::Refused;
        let step = self.add(if is_last { Need::Result } else { Need::Turn }, &text);
        step.about = vec![Spot::Store];
        step.arrows.push(arrow(Spot::Node(from), Spot::Store, &label, fate));
        step.topic = (!is_last).then_some((note.kind(), turn.asked));
        step.tone = match fate {
            Fate::Refused => Tone::Good,
            _ if is_oversell => Tone::Bad,
            _ => Tone::Plain,
        };
    }
}
