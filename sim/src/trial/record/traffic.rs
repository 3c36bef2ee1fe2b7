//! Reads the requests of the copies and their answers from the history of a run.

use std::collections::{BTreeMap, VecDeque};

use fencepost_models::machine::{ConnectionId, NodeId};
use fencepost_models::message::Message;
use fencepost_models::note::Name;
use fencepost_models::redis::resp::{Reply as RedisReply, encode_command};
use fencepost_models::shop::{ShopReply, ShopRequest};
use fencepost_trial::log::{Call, Exchange, Traffic};
use fencepost_wire::{
    Access, Control, Decoder, Operation, Purpose, Reply, Request, Statement, Unchanged,
};

use super::scripts;
use crate::trial::readable::readable;
use crate::trial::servers::wire::Chunk;
use crate::world::SimTime;
use crate::world::history::{Envelope, Event, History, MessageId};

/// A reply keeps so many elements of an array.
const MOST_ROWS: usize = 5;

#[derive(Default)]
struct Reader {
    traffic: Traffic,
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
    /// The places of the scripts for the Redis of the run.
    scripts: Vec<usize>,
}

/// `changes` has those of the keys in the Redis of the run, if they are known.
pub fn read(history: &History, copies: &[NodeId], changes: Option<&[(SimTime, Name)]>) -> Traffic {
    let mut reader = Reader::default();
    for record in history.records() {
        match record.event {
            Event::Sent(id) => {
                let sent = history.message(id);
                let server = if copies.contains(&sent.from) { sent.to } else { sent.from };
                // Either side can turn to another protocol.
                if let Some([.., Operation::Unreadable(why)]) =
                    sent.message.get::<Chunk>().map(Chunk::operations)
                {
                    reader.traffic.unreadable.push((history.name(server).to_owned(), *why));
                }
                match copies.iter().position(|it| *it == sent.from) {
                    Some(copy) => reader.request(copy, (id, sent), record.at),
                    None => reader.answer(sent, record.at),
                }
            }
            Event::Delivered(id) => {
                for place in reader.on_way.remove(&id).unwrap_or_default() {
                    reader.traffic.exchanges[place].done = Some(record.at);
                }
            }
            _ => {}
        }
    }
    let exchanges = &mut reader.traffic.exchanges;
    // A program can turn the events of a real Redis off.
    let sets_events =
        |it: &Exchange| it.request.parameters.iter().any(|it| it == "notify-keyspace-events");
    if let Some(changes) = changes.filter(|_| !exchanges.iter().any(sets_events)) {
        for place in reader.scripts {
            exchanges[place].is_idle_script = scripts::is_idle(exchanges, place, changes);
        }
    }
    reader.traffic
}

impl Reader {
    fn request(&mut self, copy: usize, (id, sent): (MessageId, &Envelope), at: SimTime) {
        let mut requests = match &sent.message {
            Message::Redis(words) => vec![Request::of_redis(words)],
            Message::Shop(request) => vec![of_shop(*request)],
            _ => Vec::new(),
        };
        for operation in sent.message.get::<Chunk>().map_or(&[][..], Chunk::operations) {
            if let Operation::Request(request) = operation {
                requests.push(request.clone());
            }
        }
        let (connection, is_of_shop) = (sent.connection, matches!(sent.message, Message::Shop(_)));
        for request in requests {
            let place = self.traffic.exchanges.len();
            if matches!(sent.message, Message::Redis(_)) {
                self.commands.insert(place, sent.message.clone());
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
        (exchange.reply, exchange.done) = (Some(reply), Some(at));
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
            let is_own = exchanges[place].request.number == reply.request;
            (exchanges[place].reply, exchanges[place].done) =
                (is_own.then(|| reply.clone()), Some(at));
        }
    }
}

/// The token is no part of the text, so that two reads of the stock are alike.
fn of_shop(request: ShopRequest) -> Request {
    let (text, written) = match request {
        ShopRequest::Read { .. } => (fencepost_trial::step::READ.to_owned(), None),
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
        let (line, open) = (String::from_utf8_lossy(line), self.open.entry(socket).or_default());
        let mut words = line.split_ascii_whitespace();
        let (Some(first), Some(second)) = (words.next(), words.next()) else { return };
        if !first.starts_with("HTTP/") {
            // A query may have a secret.
            let name =
                readable(&format!("{first} {}", second.split('?').next().unwrap_or_default()));
            open.push_back(self.all.len());
            self.all.push(Call { copy, at, name, answer: None });
        } else if let Ok(status @ 200..) = second.parse() {
            open.pop_front()
                .into_iter()
                .for_each(|place| self.all[place].answer = Some((status, at)));
        }
    }
}
