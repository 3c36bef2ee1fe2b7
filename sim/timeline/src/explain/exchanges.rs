//! Pairs the requests of the clients with their replies. A history has only single messages.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use fencepost_core::machine::{CloseReason, ConnectionId, NodeId};
use fencepost_core::message::Message;
use fencepost_core::shop::{ShopReply, ShopRequest};
use fencepost_product::log::{Logged, Meaning};
use fencepost_scenario::products::PRODUCTS;

use super::{is_late, records_until};
use crate::owners::LockChange;
use crate::world::history::{Event, History, MessageId, RecordId};
use crate::world::replay::Detail;
use crate::world::sale::TEST_NODE;
use crate::world::{Role, SimTime};

/// One try of a waiter has fewer different messages.
const RECENT: usize = 8;

/// A request with its reply, a push of a server, or a connection that has failed.
pub struct Exchange<'r> {
    pub client: NodeId,
    pub server: NodeId,
    pub message: Option<&'r Message>,
    pub request: Rc<Logged>,
    pub sent: RecordId,
    pub arrived: Option<RecordId>,
    /// The reply, and when the server has sent it.
    pub reply: Option<(Rc<Logged>, RecordId)>,
    pub received: Option<RecordId>,
    /// The end of the connection, if it came before the reply. Without a reason, the client has closed it.
    pub closed: Option<(RecordId, Option<CloseReason>)>,
    /// Whether the client knew of the end of the connection before it sent the request, which then fails at once.
    pub fails_at_once: bool,
    /// The commands of its script, if the replay has them.
    pub script: &'r [(RecordId, Detail)],
    /// Whether the server has noted a change because of it.
    is_noted: bool,
    /// Whether the request or the reply has taken more than a usual latency.
    was_late: bool,
}

impl Exchange<'_> {
    /// Returns the record at which a report shows it.
    pub fn place(&self) -> RecordId {
        // A request that its client has given up matters at its arrival only if it changes something.
        let matters = |at: &RecordId| self.closed.is_none_or(|it| *at < it.0) || self.has_changed();
        self.arrived.filter(matters).unwrap_or(self.sent)
    }

    fn is_answered(&self, meaning: Meaning) -> bool {
        self.reply.as_ref().is_some_and(|it| it.0.meaning == meaning)
    }

    pub fn has_changed(&self) -> bool {
        self.is_noted
            || self.is_answered(Meaning::Queued)
            || self.request.meaning == Meaning::Write
                && self.arrived.is_some()
                && !self.is_refused()
            || self
                .script
                .iter()
                .any(|it| matches!(it.1, Detail::Command { has_changed: true, .. }))
    }

    pub fn is_refused(&self) -> bool {
        self.is_answered(Meaning::Refused)
    }

    pub fn is_routine(&self) -> bool {
        !self.is_noted && self.request.meaning == Meaning::Routine
            || self.is_answered(Meaning::Routine)
    }

    pub fn is_ping(&self) -> bool {
        self.request.text.eq_ignore_ascii_case("ping")
    }

    pub fn is_push(&self) -> bool {
        self.request.meaning == Meaning::Push
    }

    /// Returns the request, or only the arguments of a script, because a client sends a script by its digest or by its source.
    pub fn arguments(&self) -> &str {
        let text = &self.request.text;
        text.split_once(" … ").map_or(text, |it| it.1)
    }

    /// Whether the request or its reply was lost or late. A request that waits on the server is neither.
    pub const fn is_hit(&self) -> bool {
        self.closed.is_some()
            || self.was_late
            || self.arrived.is_none()
            || self.reply.is_some() && self.received.is_none()
    }
}

pub struct Exchanges<'r> {
    history: &'r History,
    /// They are in the order in which they were sent.
    pub all: Vec<Exchange<'r>>,
    by_message: Vec<Option<u32>>,
    /// The last few different messages from and to each client, in words. A client that waits repeats them.
    recent: Vec<Vec<(&'r Message, Rc<Logged>)>>,
    /// Whether the requests of each node are shown.
    shown: Vec<bool>,
    /// The exchanges of each connection whose client has no reply yet.
    open: BTreeMap<ConnectionId, Vec<usize>>,
    /// The connections whose end has reached their client.
    ended: BTreeSet<ConnectionId>,
}

impl<'r> Exchanges<'r> {
    pub fn of(history: &'r History, until: SimTime, details: &'r [(RecordId, Detail)]) -> Self {
        let by_message = vec![None; history.messages().len()];
        let shown =
            Vec::from_iter((0..history.nodes.len()).map(|it| is_shown(history, NodeId(it as u16))));
        let recent = vec![Vec::new(); shown.len()];
        let (all, open, ended) = Default::default();
        let mut it = Self { history, all, by_message, recent, shown, open, ended };
        for (id, record) in records_until(history, until) {
            match record.event {
                Event::Sent(message) => it.send(id, message),
                Event::Delivered(message) => it.deliver(id, message),
                Event::Connecting { connection, peer } if it.is_shown(record.node) => {
                    let place = it.add(
                        [record.node, peer],
                        None,
                        Meaning::Request.with("connect").into(),
                        id,
                    );
                    it.open.insert(connection, vec![place]);
                }
                Event::Connected(connection) => it.connect(id, connection),
                Event::Closed(connection) if it.is_shown(record.node) => {
                    it.close(id, connection, None)
                }
                Event::ConnectionLost { connection, reason } if it.is_shown(record.node) => {
                    it.close(id, connection, Some(reason));
                }
                Event::Noted(note) if LockChange::of(history.note(note)).is_some() => {
                    // A request that finds a key expired has not removed it.
                    let is_own =
                        !matches!(history.note(note).kind(), "key-expired" | "key-evicted");
                    if let Some(place) = record.cause.and_then(|cause| it.at(cause)) {
                        it.all[place].is_noted |= is_own;
                    }
                }
                _ => {}
            }
        }
        it.add_scripts(details);
        it
    }

    /// Returns the exchange whose message a record is about.
    pub fn at(&self, record: RecordId) -> Option<usize> {
        match self.history.record(record)?.event {
            Event::Delivered(it) | Event::Held(it) | Event::Blocked(it) | Event::Waiting(it) => {
                self.by_message[it.0 as usize].map(|it| it as usize)
            }
            _ => None,
        }
    }

    fn is_shown(&self, node: NodeId) -> bool {
        self.shown.get(usize::from(node.0)) == Some(&true)
    }

    /// Words a message between a client and a server.
    fn in_words(
        &mut self,
        [client, server]: [NodeId; 2],
        message: &'r Message,
    ) -> Option<Rc<Logged>> {
        let recent = &mut self.recent[usize::from(client.0)];
        if let Some(place) = recent.iter().position(|it| it.0 == message) {
            recent[..=place].rotate_right(1);
        } else {
            let is_store = self.history.role(server) == Some(Role::Store);
            let by_name = || is_store.then(|| Meaning::Request.with(message.name()));
            recent.insert(0, (message, logged(message).or_else(by_name)?.into()));
            recent.truncate(RECENT);
        }
        Some(Rc::clone(&recent[0].1))
    }

    fn add(
        &mut self,
        [client, server]: [NodeId; 2],
        message: Option<&'r Message>,
        request: Rc<Logged>,
        sent: RecordId,
    ) -> usize {
        let (arrived, reply, received, closed, script, is_noted) = Default::default();
        self.all.push(Exchange {
            client,
            server,
            message,
            request,
            sent,
            arrived,
            reply,
            received,
            closed,
            script,
            is_noted,
            was_late: false,
            fails_at_once: false,
        });
        self.all.len() - 1
    }

    fn send(&mut self, id: RecordId, message: MessageId) {
        let envelope = self.history.message(message);
        let (from, to, content) = (envelope.from, envelope.to, Some(&envelope.message));
        if self.is_shown(from) == self.is_shown(to) {
            return;
        }
        let ends = if self.is_shown(from) { [from, to] } else { [to, from] };
        let Some(logged) = self.in_words(ends, &envelope.message) else { return };
        let place = if self.is_shown(from) {
            let place = self.add([from, to], content, logged, id);
            self.all[place].fails_at_once = self.ended.contains(&envelope.connection);
            self.open.entry(envelope.connection).or_default().push(place);
            Some(place)
        } else if let Some(place) = self.request_of(envelope.connection, &logged) {
            self.all[place].reply = Some((logged, id));
            Some(place)
        } else {
            // PostgreSQL sends an error of its own when it ends a session.
            let news = match logged.meaning {
                Meaning::Push => Some(logged),
                Meaning::Refused => Some(Meaning::Push.with(&logged.text).into()),
                _ => None,
            };
            news.map(|it| self.add(ends, content, it, id))
        };
        self.by_message[message.0 as usize] = place.map(|it| it as u32);
    }

    fn request_of(&self, connection: ConnectionId, reply: &Logged) -> Option<usize> {
        let open = self.open.get(&connection).filter(|_| reply.meaning != Meaning::Push)?;
        open.iter().copied().find(|place| {
            let it = &self.all[*place];
            it.arrived.is_some() && it.reply.is_none() && it.request.number == reply.number
        })
    }

    fn deliver(&mut self, id: RecordId, message: MessageId) {
        let Some(place) = self.by_message[message.0 as usize].map(|it| it as usize) else { return };
        let envelope = self.history.message(message);
        self.all[place].was_late |= is_late(self.history, envelope.sent, id);
        if envelope.sent == self.all[place].sent {
            self.all[place].arrived = Some(id);
        } else {
            self.all[place].received = Some(id);
            self.open.entry(envelope.connection).or_default().retain(|it| *it != place);
        }
    }

    fn connect(&mut self, id: RecordId, connection: ConnectionId) {
        let Some(open) = self.open.get_mut(&connection).filter(|it| !it.is_empty()) else { return };
        let it = &mut self.all[open.remove(0)];
        (it.arrived, it.received) = (Some(id), Some(id));
        it.was_late = is_late(self.history, it.sent, id);
        it.reply = Some((Meaning::Routine.with("ok").into(), id));
    }

    fn close(&mut self, id: RecordId, connection: ConnectionId, reason: Option<CloseReason>) {
        self.ended.insert(connection);
        for place in self.open.get(&connection).into_iter().flatten() {
            self.all[*place].closed.get_or_insert((id, reason));
        }
    }

    fn add_scripts(&mut self, details: &'r [(RecordId, Detail)]) {
        for chunk in details.chunk_by(|_, next| matches!(next.1, Detail::Command { .. })) {
            let [(input, Detail::Script(words)), commands @ ..] = chunk else { continue };
            let server = self.history.record(*input).map(|it| it.node);
            // A server that was blocked runs a request later than it arrived, and before it replies.
            let is_it = |place: &usize| {
                let it = &self.all[*place];
                matches!(it.message, Some(Message::Redis(sent)) if **sent == **words)
                    && Some(it.server) == server
                    && it.script.is_empty()
                    && it.arrived.is_some_and(|it| it <= *input)
                    && it.reply.as_ref().is_none_or(|it| *input < it.1)
            };
            let earlier = || (0..self.all.partition_point(|it| it.sent < *input)).rfind(is_it);
            if let Some(place) = self.at(*input).filter(is_it).or_else(earlier) {
                self.all[place].script = commands;
            }
        }
    }
}

/// The background load never touches the lock, but the operator can.
fn is_shown(history: &History, node: NodeId) -> bool {
    let other = if history.is_own_sale() { TEST_NODE } else { "operator" };
    history.role(node) == Some(Role::Client) || history.name(node) == other
}

/// Words a message of any product, or of the store.
pub fn logged(message: &Message) -> Option<Logged> {
    use Meaning::{Done, Refused, Request};
    Some(match message {
        Message::Shop(ShopRequest::Write { stock, .. }) => {
            Request.with(format!("write stock={stock}"))
        }
        Message::Shop(other) => Request.with(other.name()),
        Message::ShopReply(ShopReply::Stock { stock }) => Done.with(stock.to_string()),
        Message::ShopReply(ShopReply::Taken) => Done.with("accepted"),
        Message::ShopReply(ShopReply::TakenBefore) => Done.with("taken before"),
        Message::ShopReply(ShopReply::SoldOut) => Refused.with("sold out"),
        Message::ShopReply(ShopReply::Fenced { .. }) => Refused.with("refused"),
        _ => return PRODUCTS.iter().find_map(|it| (it.log)(message)),
    })
}
