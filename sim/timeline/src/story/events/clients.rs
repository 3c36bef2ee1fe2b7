//! The steps of the clients and of the store.

use fencepost_core::machine::NodeId;
use fencepost_core::note::{Note, ReleaseOutcome};
use fencepost_core::shop::Fencing;

use super::super::focus::{Turn, is_second_piece, order_of, sender};
use super::super::machines::Rank;
use super::{Fate, Need, Spot, Teller, Tone, arrow, arrows_to};
use crate::describe::{Glyph, LATE, View as _, compares_key};
use crate::judge::ViolationKind;
use crate::words::count;
use crate::words::list;
use crate::world::SimTime;
use crate::world::history::RecordId;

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
        let sent = sender(self.machines.state.history(), self.focus.result);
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
        let Some(turn) = self.focus.turns.iter().find(is_own) else {
            return self.later_turn(note);
        };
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
                let server =
                    self.machines.state.brought_by(self.record).map_or(client, |it| it.from);
                let (keeper, spot) = self.keeper(server);
                let mut text = match spot {
                    Spot::Store => format!("{name} reads the stock: {stock} left"),
                    Spot::Node(_)
                        if *stock == 0
                            && self.machines.stocks.get(&server).is_none_or(Option::is_none) =>
                    {
                        format!("{name} finds no stock on {keeper}")
                    }
                    Spot::Node(_) => format!("{name} reads a stock of {stock} on {keeper}"),
                };
                let mut label = format!("{stock} left");
                let has_claimed = self.machines.state.history().lock_token(Some(0)).is_none();
                if let Some(token) =
                    self.machines.granted.get(&client).copied().flatten().filter(|_| has_claimed)
                {
                    let history = self.machines.state.history();
                    text += &match history.has_versions() {
                        true => format!(", at version {token}"),
                        false => format!(". The store gives it token {token}"),
                    };
                    label += &format!(", {} {token}", history.token_word());
                }
                let served = self.overtaken_read(*stock);
                let step = self.add(Need::Cause, &text);
                (step.record, step.at) = served.unwrap_or((step.record, step.at));
                step.arrows.push(arrow(spot, Spot::Node(client), &label, Fate::Arrives));
                step.topic = Some((if is_last { "read" } else { "later read" }, turn.asked));
            }
            Note::Releasing { .. } => {
                let history = self.machines.state.history();
                let write = turn.written(history).filter(|it| *it > id);
                let keeper =
                    write.and_then(|it| history.record(it)).map(|it| self.keeper(it.node).0);
                let is_early = write.is_some();
                let before = format!(" before {} has its order", keeper.unwrap_or_default());
                let is_kept = !self.machines.grantors(client).is_empty()
                    || self.machines.state.roles.servers.is_empty();
                // The release of a lost lock changes nothing, and a commit is a release and an order at once.
                // In a run that holds, it is why the next holder is alone.
                let is_handover = self.machines.outcome.verdict.violations.is_empty()
                    && self.focus.turns.iter().any(|it| it.began > Some(id));
                if !is_kept && !is_handover || is_early && self.machines.state.roles.store.is_none()
                {
                    return;
                }
                let (need, when) = match is_early {
                    true if self.is_commit(turn) => (Need::Cause, " with the commit of its order"),
                    true => (Need::Cause, before.as_str()),
                    false if is_handover || self.focus.lost_write.is_some() => (Need::Cause, ""),
                    false => (Need::Aside, ""),
                };
                let (servers, fate, but) = match self.stranded_release() {
                    Some((server, why)) => {
                        let but = format!(
                            ", but its release goes to {}, which is {why}",
                            self.name(server)
                        );
                        (vec![server], Fate::Lost, but)
                    }
                    None => (self.partners(client), Fate::OnItsWay, String::new()),
                };
                let step = self.add(need, &format!("{name} releases the lock{when}{but}"));
                let release = |it| arrow(Spot::Node(client), Spot::Node(it), "release", fate);
                step.arrows.extend(servers.into_iter().map(release));
                step.topic = Some(("release", turn.asked));
            }
            _ => {}
        }
    }

    /// Returns when the store has served the current read, if it has taken a write before the client saw the reply.
    fn overtaken_read(&self, seen: u64) -> Option<(RecordId, SimTime)> {
        let (mut served, mut is_overtaken) = (None, false);
        for (id, record, note) in
            self.machines.state.history().notes().take_while(|it| it.0 < self.id)
        {
            match *note {
                Note::StockServed { to, stock, .. } if (to, stock) == (self.record.node, seen) => {
                    (served, is_overtaken) = (Some((id, record.at)), false);
                }
                Note::WriteTaken { .. } | Note::StockWritten { .. } => is_overtaken = true,
                _ => {}
            }
        }
        served.filter(|_| is_overtaken)
    }

    /// Whether the request that the store takes as the order of a turn also frees its lock.
    fn is_commit(&self, turn: &Turn) -> bool {
        let history = self.machines.state.history();
        let cause = turn.ordered.and_then(|it| history.record(it)?.cause);
        cause.is_some()
            && history.notes().any(|it| it.1.cause == cause && matches!(it.2, Note::Freed { .. }))
    }

    /// Returns the only server to which the client sends its release now, and why that server cannot get it.
    fn stranded_release(&self) -> Option<(NodeId, &'static str)> {
        let (client, state) = (self.record.node, &self.machines.state);
        let later = state.history().messages().iter().skip_while(|it| it.sent < self.id);
        let now = later.take_while(|it| state.history().sent_at(it) == self.record.at);
        let mut own = now.filter(|it| it.from == client && state.roles.servers.contains(&it.to));
        let server = own.next()?.to;
        let cut = state.is_cut(client, server).then_some("unreachable");
        let why = state.is_down(server).then_some("down").or(cut)?;
        own.all(|it| it.to == server).then_some((server, why))
    }

    /// A client takes the lock outside of the turns. That is a step if a later one would show this holder.
    fn later_turn(&mut self, note: &Note) {
        let (client, topic) = (self.record.node, Some(("later", self.first)));
        match note {
            Note::Acquired { reentered: false, .. } if self.holder.is_some() => {
                let arrows = arrows_to(client, &self.partners(client), "the lock", Fate::Arrives);
                let step = self.add(Need::Detail, &self.returns(client));
                (step.arrows, step.topic) = (arrows, topic);
            }
            Note::Releasing { .. } => self.forget_later_turn(client),
            _ => {}
        }
    }

    fn forget_later_turn(&mut self, client: NodeId) {
        let topic = Some(("later", self.first));
        self.steps.pop_if(|it| it.topic == topic && it.about == [Spot::Node(client)]);
    }

    fn returns(&self, client: NodeId) -> String {
        let does = if self.is_back(client) {
            "comes back for another item, and gets the lock again"
        } else if self.is_next_holder(client) {
            "gets the lock next"
        } else {
            "gets the lock some turns later"
        };
        format!("{} {does}", self.name(client))
    }

    fn is_back(&self, client: NodeId) -> bool {
        self.focus.turns.iter().any(|it| it.client == client && it.asked < self.id)
    }

    /// Whether the last grant so far is the first one after those of the turns.
    fn is_next_holder(&self, client: NodeId) -> bool {
        let told =
            self.focus.turns.iter().filter_map(|it| it.began).filter(|it| *it < self.id).max();
        let notes = self.machines.state.history().notes().take_while(|it| it.0 <= self.id);
        let grants = notes.filter(|it| {
            told < Some(it.0) && matches!(it.2, Note::Acquired { reentered: false, .. })
        });
        grants.map(|it| it.1.node).eq([client])
    }

    /// A later turn has raised the store's token. Only the last one matters.
    fn later_token(&mut self, client: NodeId, token: &str, is_issued: bool) {
        self.forget_later_turn(client);
        let (label, first) = (format!("token {token}"), self.first);
        let (keeper, spot) = self.keeper(self.record.node);
        let keeper = if spot == Spot::Store { "The store" } else { keeper };
        let (verb, from, to) = match is_issued {
            true => ("issues", spot, Spot::Node(client)),
            false => ("sees", Spot::Node(client), spot),
        };
        let earlier = self.machines.state.history().notes().take_while(|it| it.0 < self.id);
        let grants =
            earlier.filter(|it| it.1.node == client && matches!(it.2, Note::Acquired { .. }));
        // A stale write names the later grant, which then cannot stand below it.
        let is_named = |grant: SimTime| {
            let mut all = self.machines.outcome.verdict.violations.iter();
            all.any(|it| {
                it.kind == ViolationKind::StaleWrite && it.record < self.id && grant <= it.at
            })
        };
        let is_apart = |at: &SimTime| {
            *at + LATE < self.record.at
                || is_named(*at)
                || !self.is_back(client) && !self.is_next_holder(client)
        };
        let grant = match grants.last().map(|it| it.1.at).filter(is_apart) {
            Some(at) => format!("{} got the lock at {at}", self.name(client)),
            None => self.returns(client),
        };
        let step = self.add(Need::Cause, &format!("{grant}. {keeper} {verb} its {label}"));
        step.arrows.push(arrow(from, to, &label, Fate::Arrives));
        step.topic = Some(("highest", first));
    }

    fn grant(&mut self, mut text: String, token: Option<u64>) {
        let (client, machines) = (self.record.node, &self.machines);
        let (roles, mut grantors) = (machines.state.roles, self.machines.grantors(client));
        let history = machines.state.history();
        let sender = history.brought_by(self.record).map(|it| history.message(it).from);
        // An old master can still have an earlier key of this client. Two masters make no majority.
        if let Some(master) =
            sender.filter(|it| grantors.contains(it) && machines.rank(*it) == Some(Rank::Master))
        {
            grantors = vec![master];
        }
        // An independent server can still have a key from an earlier turn, and has then refused this one.
        let mark = |server: &NodeId| machines.grant_of(*server, client).map(|it| it.mark);
        let is_majority = |one: &&NodeId| {
            grantors.iter().filter(|it| mark(it) == mark(one)).count() * 2 > roles.servers.len()
        };
        if let Some(current) =
            grantors.iter().find(is_majority).map(mark).filter(|_| machines.ranks.is_empty())
        {
            grantors.retain(|it| mark(it) == current);
        }
        let by_queue = grantors.first().and_then(|it| self.grant_by_queue(client, *it));
        match grantors[..] {
            _ if by_queue.is_some() => text.extend(by_queue.as_deref()),
            [] => {
                grantors.extend(sender.filter(|it| machines.state.is_down(*it)));
                text.extend(
                    grantors
                        .iter()
                        .map(|it| format!(" with the last answer of {}", self.name(*it))),
                );
            }
            // A server has lost its key while the answers were under way.
            [server, ..]
                if machines.ranks.is_empty()
                    && grantors.len() * 2 <= roles.servers.len()
                    && machines.grant_of(server, client).is_some_and(|it| machines.is_key(&it)) =>
            {
                text += &format!(
                    ", which by now is on only {} of {} servers",
                    grantors.len(),
                    roles.servers.len()
                );
            }
            [server] => {
                let age = if machines.is_replaced(server) { "old " } else { "" };
                let rank = machines.rank(server).map(|it| format!("the {age}{} ", it.word()));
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
        let senders = if by_queue.is_some() { self.partners(client) } else { grantors.clone() };
        let mut arrows = arrows_to(client, &senders, &label, Fate::Arrives);

        let is_second = machines.state.belief(client) == Glyph::Doubly;
        let replicas = self.replicas_with_copies(client, &grantors);
        // A replica can still have the key of an earlier turn.
        let has_copy =
            |it: &NodeId| mark(it).is_some() && grantors.iter().any(|own| mark(own) == mark(it));
        let (copied, uncopied): (Vec<NodeId>, Vec<NodeId>) =
            replicas.into_iter().partition(has_copy);
        // A third holder has no steps, and the end does not rest on it.
        let is_rival = |it: &&NodeId| {
            **it != client && self.believes(**it) && self.focus.turn(**it, self.id).is_some()
        };
        let others = Vec::from_iter(
            roles.clients.iter().filter(is_rival).map(|it| self.name(*it).to_owned()),
        );
        if is_second && !others.is_empty() {
            let believe =
                if others.len() == 1 { "believes that it holds" } else { "believe that they hold" };
            text += &format!(", while {} still {believe} it", list(&others));
        } else if let Some(master) = grantors.first().filter(|_| !copied.is_empty()) {
            text += &match copied[..] {
                [replica] => format!(", after {} has got a copy", self.name(replica)),
                _ => format!(", after {} replicas have got a copy", copied.len()),
            };
            arrows.extend(
                copied.iter().flat_map(|it| arrows_to(*it, &[*master], "copy", Fate::Arrives)),
            );
        } else if let Some(master) = grantors.first().filter(|_| !uncopied.is_empty()) {
            text += ", before any replica has a copy";
            let copy =
                |it: &NodeId| arrow(Spot::Node(*master), Spot::Node(*it), "copy", Fate::OnItsWay);
            arrows.extend(uncopied.iter().map(copy));
        }
        // Only a promotion explains why two masters grant the lock.
        let has_other_grantor = self.holder.as_ref().is_some_and(|it| it.1 != grantors);
        let promotions = if has_other_grantor { self.promotions.clone() } else { Vec::new() };
        let step = self.add(Need::Turn, &text);
        step.rests_on = promotions;
        (step.arrows, step.tone) = (arrows, if is_second { Tone::Bad } else { Tone::Plain });
        if !is_second || self.holder.is_none() {
            (self.holder, self.uncopied) = (Some((client, grantors)), uncopied);
        }
        self.restarted.clear();
        self.promoted = None;
    }

    /// The store has issued a token. The read that gets it takes the place of this step.
    fn claim(&mut self, client: NodeId, token: u64) {
        let Some(turn) = self.focus.turn(client, self.id) else {
            if self.holder.is_some() {
                self.later_token(client, &token.to_string(), true);
            }
            return;
        };
        let topic = (
            if turn.ordered.is_none_or(|it| self.id < it) { "read" } else { "later read" },
            turn.asked,
        );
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

    /// Whether the store has issued its highest token to a client that got the lock before this turn did.
    fn is_overtaken(&self, turn: &Turn, highest: u64) -> bool {
        let is_issued = self.machines.state.history().lock_token(Some(highest)).is_none();
        let has_highest = |it: &Turn| {
            self.id < it.until && self.machines.granted.get(&it.client) == Some(&Some(highest))
        };
        is_issued && self.focus.turns.iter().any(|it| it.began < turn.began && has_highest(it))
    }

    /// Returns the end of a sentence about the shop that has just oversold.
    fn oversale(&self) -> String {
        let (sold, had) = (self.machines.state.sold, self.machines.outcome.verdict.books.initial);
        match sold > had {
            true => format!("has sold {}, but had {had}", count(sold, "item", "items")),
            false => "sells the same item twice".to_owned(),
        }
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
            // The read of a version changes nothing in the store.
            if !history.has_versions() {
                self.claim(from, token);
            }
            return;
        }
        let Some(turn) = self.focus.turn(from, sent) else {
            let is_news = machines.highest > highest
                && machines.fencing != Fencing::Off
                && !history.has_versions();
            let token =
                machines.token(machines.highest).filter(|_| is_news && self.holder.is_some());
            if let Some(token) = token {
                self.later_token(from, &token, false);
            }
            return;
        };
        // While a request is held up, its client can place further orders.
        let of_turn =
            turn.ordered.and_then(|it| order_of(history, history.note_of(history.record(it)?)?));
        let is_other =
            of_turn.zip(order_of(history, note)).is_some_and(|(own, other)| own != other);
        if is_other && machines.state.roles.locks.is_empty() {
            return;
        }
        let is_result = self.id == self.focus.result;
        let follows_refusal = self.id == self.focus.end && !is_result;
        let is_oversell =
            is_result && self.focus.violation.is_some_and(|it| it.kind == ViolationKind::Oversell);
        let (keeper, spot) = self.keeper(self.record.node);
        let (on, in_store) = match (spot, history.redis_stock()) {
            (_, None) => Default::default(),
            (Spot::Store, _) => (String::new(), " in the store"),
            _ => (format!(" on {keeper}"), ""),
        };
        let is_counted = is_result
            && self.focus.violation.is_none()
            && self.focus.lost_write.is_some()
            && matches!(note, Note::WriteTaken { .. });
        let is_repeat = is_oversell && is_second_piece(history, self.id);
        let is_oversell = is_oversell
            && (is_repeat
                || matches!(note, Note::WriteTaken { .. })
                || history.redis_stock().is_some());
        let (mut text, what, token, fate) = match note {
            Note::WriteTaken { before, after, .. } | Note::StockWritten { before, after, .. }
                if is_repeat =>
            {
                let text = format!(
                    "{keeper} takes a second item for the same order of {name}: the stock goes from {before} to {after}"
                );
                (text, "order", None, Fate::Arrives)
            }
            Note::WriteTaken { token, .. } if is_oversell => {
                let text =
                    format!("the store accepts the order of {name} too: it {}", self.oversale());
                (text, "order", *token, Fate::Arrives)
            }
            Note::OrderRecorded { .. } if is_oversell => {
                let text = format!("{name} records its order too: the shop {}", self.oversale());
                (text, "order", None, Fate::Arrives)
            }
            Note::TurnedAway { .. } => {
                let text =
                    format!("the store refuses the order of {name}, because it has no item left");
                (text, "order", None, Fate::Refused)
            }
            Note::WriteTaken { before, after, token, .. } => {
                let text = format!(
                    "{name} buys an item, and the stock{in_store} goes from {before} to {after}"
                );
                (text, "order", *token, Fate::Arrives)
            }
            Note::StockWritten { before, after, token, .. }
                if spot != Spot::Store && after >= before =>
            {
                let text = format!(
                    "{name} writes a stock of {after} to {keeper}, which had {before} by now"
                );
                (text, "new stock", *token, Fate::Arrives)
            }
            Note::StockWritten { before, after, token, .. } => {
                let text = format!("{name} changes the stock{on} from {before} to {after}");
                (text, "new stock", *token, Fate::Arrives)
            }
            Note::OrderRecorded { .. } => {
                (format!("{name} records its order"), "order", None, Fate::Arrives)
            }
            Note::OrderRepeated { .. } => {
                let text = format!(
                    "{keeper} knows the order of {name} by its id, and does not take it again"
                );
                (text, "order", None, Fate::Refused)
            }
            Note::Fenced { .. } if compares_key(history, self.record) => {
                let text = format!(
                    "{keeper} refuses the order of {name}, because the key of its lock is gone"
                );
                (text, "order", None, Fate::Refused)
            }
            Note::Fenced { write, token: Some(read), mark, .. } if history.has_versions() => {
                let what = if *write { "order" } else { "read" };
                let text = format!(
                    "the store refuses the {what} of {name}, because the version has gone from {read} to {mark} since its read"
                );
                (text, what, Some(*read), Fate::Refused)
            }
            Note::Fenced { write, token, mark, .. } => {
                let what = if *write { "order" } else { "read" };
                let why = match machines.token(*token).zip(machines.token(Some(*mark))) {
                    Some((own, _)) if *token == Some(*mark) => {
                        format!("token {own} is stored already")
                    }
                    Some((own, mark)) => format!("its token {own} is lower than {mark}"),
                    None => "it has no token".to_owned(),
                };
                let price = match self.is_overtaken(turn, *mark) {
                    true => format!(". {name} got the lock last, but asked for its token first"),
                    false => String::new(),
                };
                (
                    format!("{keeper} refuses the {what} of {name}, because {why}{price}"),
                    what,
                    *token,
                    Fate::Refused,
                )
            }
            _ => return,
        };
        if let Some(version) = token.filter(|_| history.has_versions() && fate == Fate::Arrives) {
            text += &format!(". The version was still {version}, and is now {}", version + 1);
        }
        if is_counted {
            text += ". Redis has given this item out before, but the store keeps its own count";
        }
        let token = machines.token(token);
        if let Some((own, mark)) =
            token.as_ref().zip(machines.token(highest)).filter(|_| is_oversell)
        {
            text = match machines.fencing {
                Fencing::Strict => format!("token {own} is the stored one, so {text}"),
                _ => format!("token {own} is not lower than {mark}, so {text}"),
            };
        }
        let label =
            token.map_or(what.to_owned(), |it| format!("{what}, {} {it}", history.token_word()));
        let is_last =
            is_oversell || follows_refusal || is_counted || is_result && fate == Fate::Refused;
        // A leader's later orders must not take the place of the one that collides.
        let is_later = turn.ordered < Some(self.id);
        // Only a promotion explains why a second server has the stock.
        let promotions = if spot == Spot::Store { Vec::new() } else { self.promotions.clone() };
        let step = self.add(if is_last { Need::Result } else { Need::Turn }, &text);
        step.about = vec![spot];
        step.rests_on.extend(promotions);
        step.arrows.push(arrow(Spot::Node(from), spot, &label, fate));
        step.topic =
            (!is_last).then_some((note.kind(), if is_later { turn.until } else { turn.asked }));
        step.tone = match fate {
            Fate::Refused => Tone::Good,
            _ if follows_refusal || is_counted => Tone::Good,
            _ if is_oversell => Tone::Bad,
            _ => Tone::Plain,
        };
    }
}
