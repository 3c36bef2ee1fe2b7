//! The store of the shop. It checks the fencing token of a request that has one, and can hold the
//! requests of a copy back.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use fencepost_models::machine::{ConnectionId, Context, Input, InputId, Machine, NodeId};
use fencepost_models::message::Message;
use fencepost_models::note::Note;
use fencepost_models::shop::store::{Books, Store, StoreSettings};
use fencepost_models::shop::{Fencing, ShopRequest};

/// Two stores with the same books: one checks tokens, and one does not.
pub struct Till {
    stock: u64,
    checks: Store,
    trusts: Store,
    peers: BTreeMap<ConnectionId, NodeId>,
    /// The copy whose requests are late.
    late: Option<NodeId>,
    held: Vec<Request>,
}

struct Request {
    from: NodeId,
    connection: ConnectionId,
    input: Option<InputId>,
    request: ShopRequest,
}

impl Till {
    pub fn new(books: &Rc<RefCell<Books>>) -> Self {
        let store = |fencing| {
            let settings = StoreSettings { fencing, ..StoreSettings::default() };
            Store::new(books.clone(), settings, 0)
        };
        Self {
            stock: books.borrow().stock,
            checks: store(Fencing::ReadsAndWrites),
            trusts: store(Fencing::Off),
            peers: BTreeMap::new(),
            late: None,
            held: Vec::new(),
        }
    }

    /// Serves the requests that were held back. From now on it holds back those of `late` on one connection.
    pub fn hold_back(&mut self, late: Option<NodeId>, context: &mut Context<'_>) {
        self.late = late;
        for request in std::mem::take(&mut self.held) {
            context.because(request.input);
            self.serve(&request, context);
        }
    }

    fn serve(&mut self, asked: &Request, context: &mut Context<'_>) {
        let store = match asked.request {
            ShopRequest::Read { token: Some(_) } | ShopRequest::Write { token: Some(_), .. } => {
                &mut self.checks
            }
            _ => &mut self.trusts,
        };
        if let Some((reply, note)) = store.serve(asked.from, asked.request) {
            note.into_iter().for_each(|note| context.note(note));
            context.send(asked.connection, Message::ShopReply(reply));
        }
    }
}

/// The process of the store. It shares the till with the stage.
pub struct Cashier(pub Rc<RefCell<Till>>);

impl Machine for Cashier {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        let mut till = self.0.borrow_mut();
        match input {
            Input::Started => context.note(Note::StockInitial { stock: till.stock }),
            Input::Accepted { connection, peer } => {
                till.peers.insert(connection, peer);
            }
            Input::Closed { connection, .. } => {
                till.peers.remove(&connection);
            }
            Input::Message { connection, message: Message::Shop(request) } => {
                let Some(from) = till.peers.get(&connection).copied() else { return };
                let request = Request { from, connection, input: context.input, request: *request };
                let is_behind = till.held.first().is_none_or(|late| late.connection == connection);
                match till.late == Some(from) && is_behind {
                    true => till.held.push(request),
                    false => till.serve(&request, context),
                }
            }
            _ => {}
        }
    }
}
