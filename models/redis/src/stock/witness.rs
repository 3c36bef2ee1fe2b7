//! Tells the judge what a server does with the stock. The server itself knows only keys.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use fencepost_core::lean::VecMap;
use fencepost_core::machine::{
    Boot, ConnectionId, Context, Effect, IdleTicks, Input, InputId, LOST_AND_FOUND, Machine, NodeId,
};
use fencepost_core::message::Message;
use fencepost_core::note::Note;
use fencepost_core::shop::{RedisStock, ShopReply, ShopRequest};
use fencepost_core::time::LocalClock;

use super::{count, meaning};
use crate::model::resp::Reply;
use crate::model::server::Server;

#[derive(Clone, Copy)]
enum Asked {
    OfOrder(ShopRequest),
    Reload(u64),
}

pub struct Witness {
    server: Server,
    stock: RedisStock,
    /// Whether the server gets the first stock when it starts.
    opens: bool,
    peers: VecMap<ConnectionId, NodeId>,
    /// The requests for the stock that have no reply yet.
    open: VecMap<ConnectionId, (Asked, Option<InputId>)>,
    /// The value before each value of the key. A reply can wait for the disk while the key changes again.
    before: BTreeMap<u64, u64>,
    last_set: Option<u64>,
    /// The last note about the key. A server that has never had the key needs none.
    noted: Option<(Option<u64>, bool)>,
    has_restarted: bool,
}

impl Witness {
    pub fn new(
        start: &dyn Fn(Boot) -> Server,
        boot: Boot,
        stock: RedisStock,
        is_first_master: bool,
    ) -> Self {
        let (peers, open, before, last_set, noted) = Default::default();
        let (has_restarted, has_new_disk) =
            (boot.incarnation > 0, boot.files.contains_key(LOST_AND_FOUND));
        let mut server = start(boot);
        server.save_by_default();
        // The first stock was on disk long before the sale, although the model writes it only when the run begins.
        let has_it_on_disk = !has_new_disk && server.misses_its_file();
        let opens = is_first_master && (!has_restarted || has_it_on_disk);
        Self { server, stock, opens, peers, open, before, last_set, noted, has_restarted }
    }

    fn hear(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        match input {
            Input::Started if self.opens => {
                let RedisStock { key, initial, is_filter, .. } = &self.stock;
                if !is_filter && !self.has_restarted {
                    context.note(Note::StockInitial { stock: *initial });
                }
                let value = Bytes::from(initial.to_string());
                self.server.preload(key.as_bytes().clone(), value, context.clock.wall);
            }
            Input::Accepted { connection, peer } => _ = self.peers.insert(connection, peer),
            Input::Message { connection, message } => {
                let reload = || self.stock.reloaded_by(message).map(Asked::Reload);
                if let Some(request) =
                    self.stock.request(message).map(Asked::OfOrder).or_else(reload)
                {
                    self.open.insert(connection, (request, context.input));
                }
            }
            // A request can wait for a blocked server until after its connection has ended.
            Input::Closed { connection, .. } if !self.open.contains_key(&connection) => {
                self.peers.remove(&connection);
            }
            _ => {}
        }
    }

    /// Returns the notes for what the server has just done, each after the input that has caused it.
    fn follow(&mut self, effects: &[Effect]) -> Vec<Effect> {
        let mut notes = Vec::new();
        for effect in effects {
            match effect {
                Effect::Note(Note::KeySet { key, value, .. }) if *key == self.stock.key => {
                    let after = count(value.as_bytes());
                    self.before.extend(after.zip(Some(self.last_set.unwrap_or_default())));
                    self.last_set = after;
                }
                Effect::Send { connection, message: Message::RedisReply(reply) } => {
                    if let Some((request, input)) = self.open.remove(connection)
                        && let Some(note) = self.note_of(*connection, request, reply)
                    {
                        notes.extend(input.map(Effect::Because));
                        notes.push(Effect::Note(note));
                    }
                }
                _ => {}
            }
        }
        notes
    }

    fn note_of(&self, on: ConnectionId, asked: Asked, reply: &Reply) -> Option<Note> {
        let from = *self.peers.get(&on)?;
        let request = match (asked, reply) {
            (_, Reply::Error(error)) => {
                return error.starts_with(b"OOM").then_some(Note::OutOfMemory { from });
            }
            (Asked::Reload(stock), Reply::Status(_)) => {
                return Some(Note::StockReloaded { from, stock });
            }
            (Asked::Reload(_), _) => return None,
            (Asked::OfOrder(request), _) => request,
        };
        Some(match (request, meaning(request, reply)?, reply) {
            (ShopRequest::Read { token }, ShopReply::Stock { stock }, _) => {
                Note::StockServed { to: from, stock, token }
            }
            (ShopRequest::Read { token }, ShopReply::Fenced { mark }, _) => {
                Note::Fenced { from, write: false, token, mark }
            }
            (ShopRequest::Write { token, .. }, ShopReply::Fenced { mark }, _) => {
                Note::Fenced { from, write: true, token, mark }
            }
            (ShopRequest::Write { order, stock: after, token }, ShopReply::Taken, _) => {
                Note::StockWritten { from, order, before: *self.before.get(&after)?, after, token }
            }
            (ShopRequest::Take { order }, ShopReply::Taken, Reply::Int(after)) => {
                let after = u64::try_from(*after).ok()?;
                Note::StockWritten { from, order, before: after + 1, after, token: None }
            }
            (ShopRequest::Take { order }, ShopReply::TakenBefore, _) => {
                Note::OrderRepeated { from, order }
            }
            _ => return None,
        })
    }

    fn note_stock(&mut self, context: &mut Context<'_>) {
        let Some((value, is_master)) = self.server.view_of(self.stock.key.as_bytes()) else {
            return;
        };
        let stock = value.and_then(|it| count(it));
        self.last_set = stock;
        let has_news = match self.noted {
            Some(noted) => noted != (stock, is_master),
            None => stock.is_some() || self.has_restarted,
        };
        if has_news {
            self.noted = Some((stock, is_master));
            context.note(Note::StockHeld { stock, is_master });
        }
    }
}

impl Machine for Witness {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        self.hear(input, context);
        let earlier = context.parts().1.len();
        self.server.handle(input, context);
        let notes = self.follow(&context.parts().1[earlier..]);
        self.note_stock(context);
        context.parts().1.extend(notes);
    }

    fn takes_sockets_first(&self) -> bool {
        self.server.takes_sockets_first()
    }

    fn finds_all_well(&self, gone: &[NodeId]) -> bool {
        self.server.finds_all_well(gone)
    }

    fn idle_ticks(&self, clock: LocalClock) -> Option<IdleTicks> {
        self.server.idle_ticks(clock)
    }

    fn skip_ticks(&mut self, count: u64) {
        self.server.skip_ticks(count);
    }

    fn refuses_for(&self, request: InputId, clock: LocalClock) -> Option<Duration> {
        self.server.refuses_for(request, clock)
    }

    fn contents(&self, lock: &str, clock: LocalClock) -> Option<Vec<String>> {
        self.server.contents(lock, clock)
    }
}
