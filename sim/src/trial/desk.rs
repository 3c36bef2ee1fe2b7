//! The requests of the copies to the shop, inside the simulation: each copy's node has connections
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

/// The connections of one copy to the store.
pub struct Desk {
    store: NodeId,
    /// The last one takes new requests.
    lines: Vec<Line>,
    /// The answers that the copy has not been given yet.
    ready: Vec<(Visit, ShopReply)>,
}

struct Line {
    connection: ConnectionId,
    is_open: bool,
    /// The visits that wait for the connection, and those that wait for an answer.
    queue: VecDeque<Visit>,
    asked: VecDeque<Visit>,
}

impl Line {
    fn ask(&mut self, context: &mut Context<'_>) {
        if !self.is_open {
            return;
        }
        for visit in self.queue.drain(..) {
            context.send(self.connection, Message::Shop(visit.request));
            self.asked.push_back(visit);
        }
    }

    fn has_unanswered_order(&self) -> bool {
        self.asked.iter().any(|visit| !matches!(visit.request, ShopRequest::Read { .. }))
    }
}

impl Desk {
    pub const fn new(store: NodeId) -> Self {
        Self { store, lines: Vec::new(), ready: Vec::new() }
    }

    /// Takes a visit. It does not wait behind a late order, since the copy has sent it on another connection.
    pub fn take(&mut self, visit: Visit, context: &mut Context<'_>) {
        if self.lines.last().is_none_or(Line::has_unanswered_order) {
            self.connect(context);
        }
        if let Some(line) = self.lines.last_mut() {
            line.queue.push_back(visit);
            line.ask(context);
        }
    }

    fn connect(&mut self, context: &mut Context<'_>) {
        let (connection, queue, asked) = (context.connect(self.store), [].into(), [].into());
        self.lines.push(Line { connection, is_open: false, queue, asked });
    }

    /// Gives the copy its answers. Until then, a fault can still stop the copy.
    pub fn answer(&mut self) {
        self.ready.drain(..).for_each(|(mut visit, reply)| visit.answer(Some(reply)));
    }

    /// The copy has died: its requests need no answer.
    pub fn clear(&mut self) {
        *self = Self::new(self.store);
    }

    /// Takes news from the world. Returns false if the news is not about these connections.
    fn told(&mut self, input: Input<'_>, context: &mut Context<'_>) -> bool {
        // A request that the copy has sent just before a pause has to reach the store during the pause.
        if matches!(input, Input::Started) && self.lines.is_empty() {
            self.connect(context);
        }
        let (Input::Connected { connection }
        | Input::Message { connection, .. }
        | Input::Closed { connection, .. }) = input
        else {
            return false;
        };
        let Some(place) = self.lines.iter().position(|it| it.connection == connection) else {
            return false;
        };
        let is_last = place + 1 == self.lines.len();
        let line = &mut self.lines[place];
        match input {
            Input::Connected { .. } => {
                line.is_open = true;
                line.ask(context);
            }
            Input::Message { message: Message::ShopReply(reply), .. } => {
                let Some(visit) = line.asked.pop_front() else { return true };
                if let Some(note) = note(visit.request, *reply) {
                    context.note(note);
                }
                self.ready.push((visit, *reply));
                if !is_last && line.asked.is_empty() {
                    context.close(self.lines.remove(place).connection);
                }
            }
            Input::Closed { .. } => drop(self.lines.remove(place)),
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
