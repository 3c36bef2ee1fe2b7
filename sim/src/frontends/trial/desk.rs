//! The requests of the copies to the shop, inside the simulation: each copy's node has a connection
//! to the store.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use fencepost_models::machine::{ConnectionId, Context, Input, Machine, NodeId};
use fencepost_models::message::Message;
use fencepost_models::note::Note;
use fencepost_models::shop::{ShopReply, ShopRequest};

use super::shop::Visit;
use crate::serve::gateway::Entrance;

/// The connection of one copy to the store.
pub struct Desk {
    store: NodeId,
    connection: Option<ConnectionId>,
    is_open: bool,
    /// The visits that wait for the connection, and those that wait for an answer.
    queue: VecDeque<Visit>,
    asked: VecDeque<Visit>,
    /// The answers that the copy has not been given yet.
    ready: Vec<(Visit, ShopReply)>,
}

impl Desk {
    pub const fn new(store: NodeId) -> Self {
        Self {
            store,
            connection: None,
            is_open: false,
            queue: VecDeque::new(),
            asked: VecDeque::new(),
            ready: Vec::new(),
        }
    }

    /// Takes a visit.
    pub fn take(&mut self, visit: Visit, context: &mut Context<'_>) {
        self.queue.push_back(visit);
        self.connect(context);
        self.ask(context);
    }

    fn connect(&mut self, context: &mut Context<'_>) {
        self.connection.get_or_insert_with(|| context.connect(self.store));
    }

    fn ask(&mut self, context: &mut Context<'_>) {
        let Some(connection) = self.connection.filter(|_| self.is_open) else { return };
        for visit in self.queue.drain(..) {
            context.send(connection, Message::Shop(visit.request));
            self.asked.push_back(visit);
        }
    }

    /// Gives the copy its answers. Until then, a fault can still stop the copy.
    pub fn answer(&mut self) {
        self.ready.drain(..).for_each(|(mut visit, reply)| visit.answer(Some(reply)));
    }

    /// The copy has died: its requests need no answer.
    pub fn clear(&mut self) {
        *self = Self::new(self.store);
    }

    /// Takes news from the world. Returns false if the news is not about this connection.
    fn told(&mut self, input: Input<'_>, context: &mut Context<'_>) -> bool {
        // A request that the copy has sent just before a pause has to reach the store during the pause.
        if matches!(input, Input::Started) {
            self.connect(context);
        }
        let (Input::Connected { connection }
        | Input::Message { connection, .. }
        | Input::Closed { connection, .. }) = input
        else {
            return false;
        };
        if self.connection != Some(connection) {
            return false;
        }
        match input {
            Input::Connected { .. } => {
                self.is_open = true;
                self.ask(context);
            }
            Input::Message { message: Message::ShopReply(reply), .. } => {
                let Some(visit) = self.asked.pop_front() else { return true };
                if let Some(note) = note(visit.request, *reply) {
                    context.note(note);
                }
                self.ready.push((visit, *reply));
            }
            Input::Closed { .. } => self.clear(),
            _ => {}
        }
        true
    }
}

/// What a client learns from an answer.
const fn note(request: ShopRequest, reply: ShopReply) -> Option<Note> {
    match (request, reply) {
        (_, ShopReply::Stock { stock }) => Some(Note::StockSeen { thread: 0, stock }),
        (_, ShopReply::SoldOut) => Some(Note::SoldOut { thread: 0 }),
        (
            ShopRequest::Write { order, .. } | ShopRequest::Take { order },
            ShopReply::Taken | ShopReply::TakenBefore,
        ) => Some(Note::OrderPlaced { thread: 0, order }),
        (ShopRequest::Write { order, .. }, ShopReply::Fenced { mark }) => {
            Some(Note::OrderRefused { thread: 0, order, mark })
        }
        _ => None,
    }
}

/// The simulated process of a copy: the connections of the real one.
pub struct Seat {
    pub copy: usize,
    pub entrance: Entrance,
    pub desks: Rc<RefCell<Vec<Desk>>>,
}

impl Machine for Seat {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        if !self.desks.borrow_mut()[self.copy].told(input, context) {
            self.entrance.handle(input, context);
        }
    }
}
