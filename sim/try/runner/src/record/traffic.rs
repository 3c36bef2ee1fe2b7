//! Reads the requests of the copies and their answers from the history of a run.

use std::collections::{BTreeMap, VecDeque};

use fencepost_core::machine::{ConnectionId, NodeId};
use fencepost_core::message::Message;
use fencepost_core::note::Name;
use fencepost_core::shop::{ShopReply, ShopRequest};
use fencepost_protocols::{
    Access, Control, Decoder, Operation, Purpose, Reply, Request, Statement, Unchanged, is_interim,
};
use fencepost_redis::model::resp::{Reply as RedisReply, encode_command};
use fencepost_try_logic::log::{Call, Exchange, Traffic};
use fencepost_world::SimTime;
use fencepost_world::history::{Envelope, Event, History, MessageId};

use super::{scripts, zookeeper};
use crate::readable::readable;
use crate::servers::wire::Chunk;

/// A reply keeps so many elements of an array.
const MOST_ROWS: usize = 5;

#[derive(Default)]
pub struct Reader {
    pub traffic: Traffic,
    /// The places of the requests that have not arrived, by their messages.
    on_way: BTreeMap<MessageId, Vec<usize>>,
    /// The places of the requests without a reply, on each connection.
    unanswered: BTreeMap<ConnectionId, VecDeque<usize>>,
    /// Whether a connection to Redis is between `MULTI` and its end.
    queues: BTreeMap<ConnectionId, bool>,
    /// A real Redis in the place of the model answers with bytes. Each connection to it has a reader of them.
    decoders: BTreeMap<ConnectionId, Decoder>,
    /// The commands to Redis that no decoder has seen, by the places of their requests.
    commands: BTreeMap<usize, Message>,
    /// The places of the scripts for the Redis of the run, until their changes are known.
    scripts: Vec<usize>,
    /// The changes of keys in the simulated Redis. A program can turn the events of a real one off.
    changes: scripts::Changes,
    lacks_events: bool,
    zookeeper: zookeeper::Locks,
    /// The number of records that it has read.
    seen: usize,
}

impl Reader {
    /// Returns the requests in a message of a copy.
    pub fn requests_in(&mut self, message: &Message) -> Vec<Request> {
        let request = |it: &Operation| {
            if let Operation::Request(request) = it { Some(request.clone()) } else { None }
        };
        match message {
            Message::Redis(words) => vec![Request::of_redis(words)],
            Message::Shop(request) => vec![of_shop(*request)],
            Message::ZooKeeper(packet) => Vec::from_iter(self.zookeeper.request(packet)),
            other => other
                .get::<Chunk>()
                .map_or(&[][..], Chunk::operations)
                .iter()
                .filter_map(request)
                .collect(),
        }
    }

    /// Reads the new records. If the run has a real Redis, `of_real` has the changes of its keys as far as they are known.
    pub fn follow(
        &mut self,
        history: &History,
        copies: &[NodeId],
        of_real: Option<Option<&[(SimTime, Name)]>>,
        now: SimTime,
    ) {
        for record in
            &history.records()[std::mem::replace(&mut self.seen, history.records().len())..]
        {
            match record.event {
                Event::Sent(id) => {
                    let sent = history.message(id);
                    match copies.iter().position(|it| *it == sent.from) {
                        Some(copy) => {
                            self.request(copy, (id, sent), history.name(sent.to), record.at)
                        }
                        None if sent.message.get::<Chunk>().is_some() => {
                            self.note_answer(sent, record.at)
                        }
                        None => self.answer(sent, record.at),
                    }
                }
                Event::Delivered(id) => self.deliver(id, history, copies, record.at),
                Event::Noted(note) => self.changes.follow(history.note(note), record, history),
                _ => {}
            }
        }
        let exchanges = &mut self.traffic.exchanges;
        let ended =
            Vec::from_iter(self.scripts.extract_if(.., |it| {
                exchanges[*it].is_answered && exchanges[*it].done < Some(now)
            }));
        for place in ended {
            exchanges[place].is_idle_script = match of_real {
                Some(_) if self.lacks_events => false,
                Some(known) => known.is_some_and(|it| scripts::is_idle(exchanges, place, it)),
                None => self.changes.is_idle(exchanges, place),
            };
        }
    }

    fn deliver(&mut self, id: MessageId, history: &History, copies: &[NodeId], at: SimTime) {
        for place in self.on_way.remove(&id).unwrap_or_default() {
            self.traffic.exchanges[place].done = Some(at);
        }
        let sent = history.message(id);
        let Some(chunk) = sent.message.get::<Chunk>() else { return };
        let is_answer = !copies.contains(&sent.from);
        // Either side can turn to another protocol.
        if let [.., Operation::Unreadable(why)] = chunk.operations() {
            self.traffic
                .unreadable
                .push((history.name(if is_answer { sent.from } else { sent.to }).to_owned(), *why));
        }
        if chunk.is_foreign() {
            self.traffic.foreign.insert(history.name(sent.from).to_owned());
        }
        if is_answer {
            self.answer(sent, history.sent_at(sent));
        }
    }

    /// A real server has sent something. What it says shows only when the client gets it.
    fn note_answer(&mut self, sent: &Envelope, at: SimTime) {
        for place in self.unanswered.get(&sent.connection).into_iter().flatten() {
            let exchange = &mut self.traffic.exchanges[*place];
            (exchange.is_answered, exchange.done) =
                (exchange.done.is_some(), exchange.done.map(|_| at));
        }
    }

    fn request(
        &mut self,
        copy: usize,
        (id, sent): (MessageId, &Envelope),
        server: &str,
        at: SimTime,
    ) {
        let requests = self.requests_in(&sent.message);
        self.zookeeper.drop_parents(&mut self.traffic.exchanges);
        let (connection, is_of_shop) = (sent.connection, matches!(sent.message, Message::Shop(_)));
        for request in requests {
            let place = self.traffic.exchanges.len();
            if matches!(sent.message, Message::Redis(_)) {
                self.commands.insert(place, sent.message.clone());
                self.lacks_events |=
                    request.parameters.iter().any(|it| it == "notify-keyspace-events");
                self.scripts.extend(request.is_script().then_some(place));
            }
            self.on_way.entry(id).or_default().push(place);
            self.unanswered.entry(connection).or_default().push_back(place);
            self.traffic.exchanges.push(Exchange {
                copy,
                connection,
                request,
                reply: None,
                sent: at,
                done: None,
                is_of_shop,
                is_idle_script: false,
                server: server.to_owned(),
                is_answered: false,
            });
        }
    }

    fn answer(&mut self, sent: &Envelope, at: SimTime) {
        let Some(waiting) = self.unanswered.get_mut(&sent.connection) else { return };
        let exchanges = &mut self.traffic.exchanges;
        let mut reply = match &sent.message {
            Message::RedisReply(RedisReply::Push(_)) => return,
            Message::RedisReply(reply) => of_redis(reply),
            Message::ShopReply(reply) => of_shop_reply(*reply),
            Message::ZooKeeper(packet) => {
                let request = waiting.front().map(|it| &exchanges[*it].request);
                let Some(reply) = request.and_then(|it| self.zookeeper.reply(sent.to, it, packet))
                else {
                    return;
                };
                reply
            }
            Message::Bytes(bytes) => {
                let decoder = self.decoders.entry(sent.connection).or_default();
                for place in &*waiting {
                    let Some(Message::Redis(words)) = self.commands.remove(place) else { continue };
                    let mut command = Vec::new();
                    encode_command(&words, &mut command);
                    if let Some(Operation::Request(request)) = decoder.from_client(&command).pop() {
                        exchanges[*place].request.number = request.number;
                    }
                }
                return assign(&decoder.from_server(bytes), waiting, exchanges, at);
            }
            other => {
                let operations = other.get::<Chunk>().map_or(&[][..], Chunk::operations);
                return assign(operations, waiting, exchanges, at);
            }
        };
        let Some(place) = waiting.pop_front() else { return };
        self.commands.remove(&place);
        let exchange = &mut exchanges[place];
        let (is_open, control) =
            (self.queues.entry(sent.connection).or_default(), &exchange.request.control);
        *is_open = control.as_ref().map_or(*is_open, |it| *it == Control::Begin);
        (reply.is_in_transaction, reply.is_rolled_back) =
            (*is_open, *control == Some(Control::Commit) && reply.count == 0);
        (exchange.reply, exchange.done, exchange.is_answered) = (Some(reply), Some(at), true);
    }
}

/// Gives each reply to its request. `waiting` has the places of the requests without one.
fn assign(
    operations: &[Operation],
    waiting: &mut VecDeque<usize>,
    exchanges: &mut [Exchange],
    at: SimTime,
) {
    for operation in operations {
        let Operation::Reply(reply) = operation else { continue };
        // A large batch has left some of its requests and replies out.
        let answered =
            waiting.iter().take_while(|it| exchanges[**it].request.number <= reply.request).count();
        for place in waiting.drain(..answered) {
            exchanges[place].is_answered = true;
            let is_own = exchanges[place].request.number == reply.request;
            (exchanges[place].reply, exchanges[place].done) =
                (is_own.then(|| reply.clone()), Some(at));
        }
    }
}

/// The token is no part of the text, so that two reads of the stock are alike.
fn of_shop(request: ShopRequest) -> Request {
    let (text, written) = match request {
        ShopRequest::Read { .. } => (fencepost_try_logic::step::READ.to_owned(), None),
        ShopRequest::Write { stock, .. } => {
            (format!("POST /order?left={stock}"), Some(Some(stock.to_string())))
        }
        _ => ("POST /take".to_owned(), Some(None)),
    };
    let access = Access {
        place: "/stock".to_owned(),
        is_write: written.is_some(),
        is_insert: false,
        ttl: None,
        locks_rows: false,
        filter: Vec::new(),
        columns: vec![("left".to_owned(), written.flatten())],
    };
    let purpose = if access.is_write { Purpose::Write } else { Purpose::Read };
    let statement = Statement::new(text.split('?').next().unwrap_or_default(), purpose);
    Request {
        accesses: vec![access],
        unchanged: Unchanged::NoRows,
        ..Request::new(statement, &text)
    }
}

fn of_shop_reply(reply: ShopReply) -> Reply {
    match reply {
        ShopReply::Stock { stock } => {
            Reply { rows: vec![vec![stock.to_string()]], count: 1, ..Reply::default() }
        }
        ShopReply::Taken => Reply { count: 1, ..Reply::default() },
        ShopReply::Fenced { .. } => {
            Reply { error: Some("fenced off".to_owned()), ..Reply::default() }
        }
        ShopReply::TakenBefore | ShopReply::SoldOut => Reply::default(),
    }
}

fn of_redis(reply: &RedisReply) -> Reply {
    let text = |reply: &RedisReply| match reply {
        RedisReply::Status(bytes)
        | RedisReply::Bulk(bytes)
        | RedisReply::Verbatim(bytes)
        | RedisReply::Error(bytes) => {
            String::from_utf8_lossy(&bytes[..bytes.len().min(1_000)]).into_owned()
        }
        RedisReply::Int(number) => number.to_string(),
        RedisReply::Nil | RedisReply::NilArray | RedisReply::Null => "nil".to_owned(),
        _ => "…".to_owned(),
    };
    let values = match reply {
        RedisReply::Error(_) => return Reply { error: Some(text(reply)), ..Reply::default() },
        RedisReply::Nil | RedisReply::NilArray | RedisReply::Null => &[],
        RedisReply::Array(all) | RedisReply::Map(all) => &all[..],
        single => std::slice::from_ref(single),
    };
    let rows = values.iter().take(MOST_ROWS).map(|it| vec![text(it)]).collect();
    Reply { rows, count: values.len() as u64, ..Reply::default() }
}

/// The requests that the copies of a service have served.
#[derive(Default)]
pub struct Calls {
    pub all: Vec<Call>,
    /// The places of the calls without an answer, on each socket.
    open: BTreeMap<u64, VecDeque<usize>>,
}

impl Calls {
    /// A copy has read the first line of a request on a socket, or has written that of an answer.
    pub fn follow(&mut self, copy: usize, socket: u64, line: &[u8], at: SimTime) {
        let open = self.open.entry(socket).or_default();
        if let Some(name) = call_name(line) {
            open.push_back(self.all.len());
            self.all.push(Call { copy, at, name, ..Call::default() });
        } else if let Some(status) = call_status(line).filter(|it| !is_interim(*it)) {
            open.pop_front()
                .into_iter()
                .for_each(|place| self.all[place].answer = Some((status, at)));
        }
    }
}

fn first_words(text: &[u8]) -> Option<[std::borrow::Cow<'_, str>; 2]> {
    let mut words = text
        .split(u8::is_ascii_whitespace)
        .filter(|it| !it.is_empty())
        .map(String::from_utf8_lossy);
    Some([words.next()?, words.next()?])
}

/// Returns the method and the path of a request. Its query may have a secret.
pub fn call_name(text: &[u8]) -> Option<String> {
    let [method, target] = first_words(text).filter(|it| !it[0].starts_with("HTTP/"))?;
    Some(readable(&format!("{method} {}", target.split('?').next()?)))
}

pub fn call_status(text: &[u8]) -> Option<u16> {
    first_words(text)?[1].parse().ok()
}
