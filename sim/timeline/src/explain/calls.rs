//! Words a call: one exchange, or the same request to several independent servers.

use fencepost_core::lean::Order as _;
use fencepost_core::machine::{CloseReason, NodeId};
use fencepost_core::message::Message;
use fencepost_product::log::{Meaning, Sent, Shown, joined};
use fencepost_redis::locks::redis::is_counter;
use fencepost_redis::model::resp::Reply;
use fencepost_scenario::products::PRODUCTS;

use super::exchanges::{Exchange, logged};
use super::names::shape;
use super::{LATE, Run, is_late};
use crate::scenario::Recipe;
use crate::world::SimTime;
use crate::world::history::{Event, RecordId};
use crate::world::replay::Detail;

/// A longer script shows only what it has changed.
const MOST_COMMANDS: usize = 3;

/// It has at least one exchange.
pub struct Call<'r>(pub Vec<&'r Exchange<'r>>);

impl<'r> Call<'r> {
    pub fn first(&self) -> &'r Exchange<'r> {
        self.0[0]
    }

    pub fn place(&self) -> RecordId {
        self.0
            .iter()
            .filter(|it| it.arrived.is_some())
            .map(|it| it.place())
            .min()
            .unwrap_or(self.first().sent)
    }

    pub fn has_changed(&self) -> bool {
        self.0.iter().any(|it| it.has_changed())
    }
}

impl<'r> Run<'r> {
    /// Returns all calls in the order in which they were sent, without the routine that went well.
    pub fn calls(&self) -> Vec<Call<'r>> {
        let mut calls: Vec<Call<'r>> = Vec::new();
        // The last calls of each client. A server that needs the source of a script gets it in between.
        let mut recent = vec![[None; 2]; self.history.nodes.len()];
        let is_delayed =
            |it: &Exchange<'_>| it.arrived.is_some_and(|at| is_late(self.history, it.sent, at));
        for exchange in self.exchanges.all.iter().filter(|it| self.is_worth_a_line(it)) {
            let recent = &mut recent[usize::from(exchange.client.0)];
            let belongs_to = |place: &usize| {
                let (call, first) = (&calls[*place], calls[*place].first());
                self.is_majority
                    && first.arguments() == exchange.arguments()
                    && call.0.iter().all(|it| it.server != exchange.server)
                    && !is_late(self.history, first.sent, exchange.sent)
                    && is_delayed(first) == is_delayed(exchange)
            };
            match recent.iter().flatten().copied().find(belongs_to) {
                Some(place) => calls[place].0.push(exchange),
                None => {
                    *recent = [Some(calls.len()), recent[0]];
                    calls.push(Call(vec![exchange]));
                }
            }
        }
        calls
    }

    fn is_worth_a_line(&self, it: &Exchange<'_>) -> bool {
        let is_open =
            it.received.is_none() && it.closed.is_none() && !(it.is_push() && it.arrived.is_some());
        let is_just_sent = is_open && self.until < self.at(it.sent) + LATE;
        let is_hit = it.is_hit();
        let is_store = !self.roles.servers.contains(&it.server);
        // In a stall, a client can be stuck in its routine.
        let is_of_stall = self
            .stall
            .as_ref()
            .is_some_and(|stall| stall.since < it.sent && it.request.meaning == Meaning::Routine);
        let is_worth = match it.is_ping() {
            true => is_of_stall && is_hit,
            false => {
                !it.is_routine() || is_of_stall || is_hit && (it.message.is_some() || is_store)
            }
        };
        // The call to the other servers names this one.
        let is_named =
            self.is_majority && self.stall.is_none() && it.message.is_none() && !is_store;
        is_worth && !is_just_sent && !is_named && !self.is_hidden(it)
    }

    /// This is asked of each request of a run, and its result for the caller does not matter.
    pub fn is_hidden(&self, it: &Exchange<'_>) -> bool {
        matches!(self.shown_with(it, false), Some(Shown::Nothing))
    }

    /// Returns the request as the real library makes it, if the model's differs. A user's own lock is real.
    fn shown(&self, it: &Exchange<'_>) -> Option<Shown> {
        self.shown_with(it, it.has_changed() && self.has_brought_lock(it))
    }

    fn shown_with(&self, it: &Exchange<'_>, has_lock: bool) -> Option<Shown> {
        let reply = it.reply.as_ref().and_then(|it| match self.history.record(it.1)?.event {
            Event::Sent(reply) => Some(&self.history.message(reply).message),
            _ => None,
        });
        let sent = Sent {
            recipe: self.scenario.lock.as_str(),
            request: it.message.filter(|_| !matches!(self.scenario.lock, Recipe::Own(_)))?,
            reply,
            script: it.script.iter().map(|it| &it.1).collect(),
            uses_token: self.uses_token,
            has_lock,
        };
        PRODUCTS.iter().find_map(|it| (it.shown)(&sent))
    }

    /// Whether the client's next hold comes from this request, and not from a later try.
    fn has_brought_lock(&self, it: &Exchange<'_>) -> bool {
        let later = &self.holds[self.holds.partition_point(|hold| hold.begin < it.sent)..];
        let Some(hold) = later.iter().find(|hold| hold.node == it.client) else { return false };
        let all = &self.exchanges.all;
        let mut between = all[all.partition_point(|other| other.sent <= it.sent)..]
            .iter()
            .take_while(|other| other.sent < hold.begin);
        let is_next_try = |other: &Exchange<'_>| {
            other.client == it.client
                && (!self.is_majority || other.server == it.server)
                && shape(other.arguments()) == shape(it.arguments())
        };
        it.reply.as_ref().is_some_and(|it| it.1 == hold.granted)
            || hold.from <= self.until && !between.any(is_next_try)
    }

    /// Whether a key is the counter with which the model numbers the grants, in a run that has no use for it.
    pub fn is_unused_counter(&self, key: &str) -> bool {
        !self.uses_token && !matches!(self.scenario.lock, Recipe::Own(_)) && is_counter(key)
    }

    /// Returns the request, the reply, and what the network did to them.
    pub fn words(&self, call: &Call<'_>) -> String {
        let first = call.first();
        if call.0.len() == 1 {
            return self.with_request(first, &self.result(first)) + &self.fate(first);
        }
        let mut results: Vec<(String, Vec<NodeId>)> = Vec::new();
        let mut by_server = Vec::from_iter(
            self.roles
                .servers
                .iter()
                .flat_map(|server| call.0.iter().find(|it| it.server == *server)),
        );
        by_server.order_by_key(|it| !it.has_changed());
        for exchange in &by_server {
            let result = self.result(exchange);
            match results.iter_mut().find(|it| shape(&it.0) == shape(&result)) {
                Some(same) => same.1.push(exchange.server),
                None => results.push((result, vec![exchange.server])),
            }
        }
        // A script of one command needs it only once.
        let only =
            results.first().filter(|it| !it.0.contains("; ")).and_then(|it| it.0.split_once(" → "));
        let command = only.map(|it| format!("{} → ", it.0)).unwrap_or_default();
        let results = results.iter().enumerate().map(|(place, (result, on))| {
            let result = result.strip_prefix(&command).filter(|_| place > 0).unwrap_or(result);
            format!("{result} on {}", self.names(on))
        });
        let mut text =
            self.with_request(by_server.first().map_or(first, |it| it), &joined(results, "; "));
        let unconnected = self.unconnected(call);
        if !unconnected.is_empty() {
            text += &format!("; no connection to {}", self.names(&unconnected));
        }
        let hit = Vec::from_iter(
            call.0.iter().filter(|it| it.arrived.is_some() && !self.fate(it).is_empty()),
        );
        match hit.first() {
            Some(one) => format!("{text}; {}{}", self.name(one.server), self.fate(one)),
            None => text,
        }
    }

    /// Returns only the last command of a script, if that is about the stock and has others before it.
    pub fn last_on_stock(&self, call: &Call<'_>) -> Option<String> {
        let (it, key) = (call.first(), &self.history.redis_stock()?.key);
        let [_, .., (_, Detail::Command { words, reply, .. })] = it.script else { return None };
        (words.get(1) == Some(key.as_bytes()))
            .then(|| format!("script: … {}{}", with_reply(words, reply), self.fate(it)))
    }

    fn with_request(&self, it: &Exchange<'_>, result: &str) -> String {
        if let Some(Shown::As { request, .. }) = self.shown(it) {
            return format!("{request} → {result}");
        }
        match it.script {
            [] if it.is_push() => it.request.text.clone(),
            [] => format!("{} → {result}", it.request.text),
            _ => format!("script: {result}"),
        }
    }

    fn result(&self, it: &Exchange<'_>) -> String {
        let reply = match (&it.reply, it.closed) {
            (Some((reply, _)), _) => &reply.text,
            (None, Some((_, Some(CloseReason::Refused)))) => "refused",
            (None, _) => "no reply",
        };
        if let Some(Shown::As { reply: own, .. }) = self.shown(it) {
            return own.unwrap_or_else(|| reply.to_owned());
        }
        let is_counter = |key: &bytes::Bytes| self.is_unused_counter(&String::from_utf8_lossy(key));

        let commands = it.script.iter().filter_map(|it| match &it.1 {
            Detail::Command { words, reply, has_changed }
                if !words.get(1).is_some_and(is_counter) =>
            {
                Some((with_reply(words, reply), *has_changed))
            }
            _ => None,
        });
        let mut commands = Vec::from_iter(commands);
        match commands.len() {
            0 => reply.to_owned(),
            1..=MOST_COMMANDS => joined(commands.iter().map(|it| &it.0), "; "),
            _ => {
                // The first reads of a script that changes nothing say why.
                match commands.iter().any(|it| it.1) {
                    true => commands.retain(|it| it.1),
                    false => commands.truncate(MOST_COMMANDS),
                }
                format!("{}; … returns {reply}", joined(commands.iter().map(|it| &it.0), "; "))
            }
        }
    }

    fn read_late(&self, reply: RecordId, at: SimTime) -> String {
        format!("the client reads the reply of {} only at {at}", self.at(reply))
    }

    /// Says in brackets what was late or lost.
    fn fate(&self, it: &Exchange<'_>) -> String {
        let arrives = |sent: RecordId| self.facts.later_arrivals.get(&sent);
        let mut remarks = Vec::new();
        match it.arrived {
            Some(at) if is_late(self.history, it.sent, at) => {
                remarks.push(match it.place() == at {
                    true => format!("sent at {}", self.at(it.sent)),
                    false => format!("delivered only at {}", self.at(at)),
                })
            }
            None if it.message.is_some() => remarks.push(match arrives(it.sent) {
                Some(at) => format!("delivered only at {at}"),
                None => "not delivered".to_owned(),
            }),
            _ => {}
        }
        let read_later = it.reply.as_ref().and_then(|reply| Some((reply.1, arrives(reply.1)?)));
        match (&it.reply, it.received) {
            (_, None) if it.closed.is_none() && read_later.is_some() => {
                remarks.extend(read_later.map(|(sent, at)| self.read_late(sent, *at)));
            }
            (Some((_, sent)), None)
                if it.arrived.is_some_and(|at| is_late(self.history, at, *sent)) =>
            {
                remarks.push(format!("the reply of {} is not delivered", self.at(*sent)));
            }
            (Some(_), None) => remarks.push("the reply is not delivered".to_owned()),
            (Some((_, sent)), Some(at)) if is_late(self.history, *sent, at) => {
                remarks.push(self.read_late(*sent, self.at(at)));
            }
            (Some((_, sent)), _) if is_late(self.history, it.place(), *sent) => {
                remarks.push(format!("after {}", self.time_between(it.place(), *sent)));
            }
            _ => {}
        }
        match it.closed {
            Some((at, None)) if is_late(self.history, it.sent, at) => {
                remarks
                    .push(format!("the client gives up after {}", self.time_between(it.sent, at)));
            }
            Some((_, Some(CloseReason::Refused) | None)) | None => {}
            Some((_, Some(reason))) => remarks.push(format!("connection {reason}")),
        }
        if remarks.is_empty() { String::new() } else { format!(" ({})", remarks.join("; ")) }
    }

    /// Returns the other servers to which the client has last tried to connect in vain.
    fn unconnected(&self, call: &Call<'_>) -> Vec<NodeId> {
        let (first, all) = (call.first(), &self.exchanges.all);
        let earlier = &all[..all.partition_point(|it| it.sent < call.place())];
        let has_failed = |server: &NodeId| {
            let last = earlier.iter().rfind(|it| (it.client, it.server) == (first.client, *server));
            last.is_some_and(|it| it.message.is_none() && it.is_hit())
        };
        let others =
            self.roles.servers.iter().filter(|it| call.0.iter().all(|one| one.server != **it));
        others.copied().filter(|_| first.message.is_some()).filter(has_failed).collect()
    }

    /// Lists nodes: `redis-1, 2, 3`.
    pub fn names(&self, nodes: &[NodeId]) -> String {
        let stem = nodes.first().map_or("", |it| self.name(*it).trim_end_matches(char::is_numeric));
        let short = |(place, node): (usize, &NodeId)| {
            let name = self.name(*node);
            name.strip_prefix(stem).filter(|_| place > 0 && stem.ends_with('-')).unwrap_or(name)
        };
        joined(nodes.iter().enumerate().map(short), ", ")
    }
}

fn with_reply(words: &[bytes::Bytes], reply: &Reply) -> String {
    let both = [Message::Redis(words.into()), Message::RedisReply(reply.clone())];
    both.map(|it| logged(&it).map(|it| it.text).unwrap_or_default()).join(" → ")
}
