//! A second store for the orders alone. It stands for a shop whose stock and orders are in two
//! databases, so that no transaction covers both.
//!
//! This store does not check fencing tokens. A token protects only the store that checks it. A shop
//! that checks tokens for its stock has not protected its orders.

use std::cell::RefCell;
use std::rc::Rc;

use super::ids::OrderIds;
use super::peers::{Peers, Request};
use super::protocol::{OrderCount, ShopReply, ShopRequest};
use crate::machine::{Context, Input, Machine, NodeId};
use crate::message::Message;
use crate::note::Note;

/// The server of the orders. Its ids are on disk and survive a restart.
pub struct OrderStore {
    ids: Rc<RefCell<OrderIds>>,
    opening_stock: Option<u64>,
    peers: Peers,
}

impl OrderStore {
    /// Creates a server that keeps these ids.
    pub fn new(ids: Rc<RefCell<OrderIds>>) -> Self {
        Self { ids, opening_stock: None, peers: Peers::default() }
    }

    /// Sets the opening stock of a shop that keeps its stock in Redis. A read then gets that number minus the orders.
    #[must_use]
    pub fn with_opening_stock(self, opening_stock: Option<u64>) -> Self {
        Self { opening_stock, ..self }
    }

    /// Handles one request, and returns the answer and a note about it. Returns `None` for a
    /// request that only the store of the stock can handle.
    pub fn serve(&mut self, from: NodeId, request: ShopRequest) -> Option<(ShopReply, Note)> {
        let ShopRequest::Record { order } = request else {
            return None;
        };
        let mut ids = self.ids.borrow_mut();
        if ids.knows(order) {
            return Some((ShopReply::TakenBefore, Note::OrderRepeated { from, order }));
        }
        ids.remember(order);
        Some((ShopReply::Taken, Note::OrderRecorded { from, order }))
    }
}

impl Machine for OrderStore {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        let Some(asked) = self.peers.follow(input) else {
            return;
        };
        let request = match asked.request {
            Request::Shop(request) => request,
            Request::StoreToken(_) | Request::Claim => return context.close(asked.connection),
            Request::CountOrders(_) => {
                let orders = self.ids.borrow().count();
                return context.send(asked.connection, OrderCount { orders }.into());
            }
        };
        if let (ShopRequest::Read { .. }, Some(opening)) = (request, self.opening_stock) {
            let stock = opening.saturating_sub(self.ids.borrow().count());
            return context.send(asked.connection, Message::ShopReply(ShopReply::Stock { stock }));
        }
        match self.serve(asked.from, request) {
            Some((reply, note)) => {
                context.note(note);
                context.send(asked.connection, Message::ShopReply(reply));
            }
            // This request is for the other store.
            None => context.close(asked.connection),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALICE: NodeId = NodeId(1);
    const ORDER: ShopRequest = ShopRequest::Record { order: 7 };

    fn order_store(ids_checked: bool) -> OrderStore {
        OrderStore::new(Rc::new(RefCell::new(OrderIds::new(ids_checked))))
    }

    #[test]
    fn without_ids_an_order_that_comes_again_is_another_order() {
        let mut orders = order_store(false);
        for _ in 0..2 {
            let recorded = (ShopReply::Taken, Note::OrderRecorded { from: ALICE, order: 7 });
            assert_eq!(orders.serve(ALICE, ORDER), Some(recorded));
        }
    }

    #[test]
    fn an_order_id_makes_it_the_same_order_after_a_restart_too() {
        let mut orders = order_store(true);
        orders.serve(ALICE, ORDER);
        let mut restarted = OrderStore::new(orders.ids.clone());
        let repeated = (ShopReply::TakenBefore, Note::OrderRepeated { from: ALICE, order: 7 });
        assert_eq!(restarted.serve(ALICE, ORDER), Some(repeated));
    }

    #[test]
    fn it_has_no_stock() {
        assert_eq!(order_store(true).serve(ALICE, ShopRequest::Read { token: None }), None);
    }
}
