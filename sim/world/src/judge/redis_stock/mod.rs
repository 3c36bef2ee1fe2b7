//! `oversell` for a stock in Redis. Two masters have two stocks, so no sum can show the oversale.
//!
//! Instead the items have numbers. A deduction that leaves 4 takes item 5, and its buyer's next order gets that item:
//!
//! ```text
//! 1. A deducts an item on the master, and leaves 4. A records its order, which has item 5.
//! 2. A replica that still has a stock of 5 becomes the master.
//! 3. B deducts an item there, and leaves 4.
//! 4. B records its order, which has item 5 too. This is the violation.
//! ```
//!
//! * *Sold* means that an order is recorded. An item that was deducted and has no order is *missing*. See [`unsold`].
//! * A reload gives the stock other numbers. See [`numbering`].
//! * A repeated script that takes two items for one order is a violation.
//! * A run that ends while a sold item is on offer again is not judged.
//! * If the store decides each sale, only the store's books can be wrong. Redis can still hide items from the buyers.

mod copies;
mod lost_write;
mod numbering;
mod unsold;

use std::collections::BTreeMap;

use fencepost_core::lean::VecMap;
use fencepost_core::machine::NodeId;
use fencepost_core::message::Message;
use fencepost_core::note::Note;
use fencepost_core::shop::{RedisStock, ShopReply};

use self::copies::Copies;
pub use self::lost_write::{Loss, LostWrite};
use self::numbering::Numbering;
use self::unsold::Refusals;
pub use self::unsold::Stop;
use super::books::{RedisBooks, is_deduction};
use super::halves::sent;
use super::{Books, Violation, ViolationKind, each_once};
use crate::history::{Event, History, Record, RecordId};

/// A change of the stock that a buyer has asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Deduction {
    pub client: NodeId,
    pub server: NodeId,
    /// The server's note.
    pub record: RecordId,
    /// The stock that it has left.
    pub left: u64,
    item: u64,
    order: u64,
    sent: RecordId,
    /// The note of the order that has got the item.
    pub sale: Option<RecordId>,
}

/// Follows the items through a history.
pub struct Items<'h> {
    history: &'h History,
    stock: &'h RedisStock,
    copies: Copies,
    numbering: Numbering,
    refusals: Refusals,
    /// The deductions by their buyer and their sending.
    deductions: BTreeMap<(NodeId, RecordId), Deduction>,
    /// The first deduction of each item that has an order.
    sold: BTreeMap<u64, Deduction>,
    /// When each buyer has last finished an order.
    finished: VecMap<NodeId, RecordId>,
    sold_twice: u64,
    turned_away: u64,
}

impl<'h> Items<'h> {
    /// `None` unless Redis has the stock.
    pub fn new(history: &'h History) -> Option<Self> {
        let stock = history.redis_stock()?;
        Some(Self {
            history,
            stock,
            copies: Copies::default(),
            numbering: Numbering::at_opening(stock.initial),
            refusals: Refusals::default(),
            deductions: BTreeMap::new(),
            sold: BTreeMap::new(),
            finished: VecMap::new(),
            sold_twice: 0,
            turned_away: 0,
        })
    }

    /// Returns the items after all notes up to a record.
    fn until(history: &'h History, last: RecordId) -> Option<Self> {
        let mut items = Self::new(history)?;
        for (id, record, note) in history.notes().take_while(|it| it.0 <= last) {
            items.enter(id, record, note);
        }
        Some(items)
    }

    /// Enters any note. Returns a violation if an order gets an item that another order has.
    pub fn enter(&mut self, id: RecordId, record: &Record, note: &Note) -> Option<Violation> {
        self.refusals.enter(id, record, note);
        match *note {
            Note::StockHeld { stock, is_master } => {
                self.copies.enter(id, record.node, stock, is_master);
            }
            Note::StockReloaded { from, .. } => {
                let read = read_behind(self.history, from, id);
                let sold = self.sold.values().filter(|it| it.sale < read).map(|it| it.item);
                self.numbering = Numbering::after_reload(self.stock.initial, &sold.collect());
            }
            Note::StockWritten { from: client, order, after: left, .. }
                if is_deduction(self.history, record, note) =>
            {
                let (server, sent, sale) = (record.node, sent(self.history, id), None);
                let item = self.numbering.item(left + 1);
                let it = Deduction { client, server, record: id, left, item, order, sent, sale };
                self.deductions.insert((client, sent), it);
            }
            Note::OrderRecorded { from, .. } | Note::WriteTaken { from, .. } => {
                return self.sell(id, record, from);
            }
            Note::TurnedAway { .. } => self.turned_away += 1,
            Note::OrderPlaced { .. }
            | Note::OrderRefused { .. }
            | Note::OrderUnknown { .. }
            | Note::SoldOut { .. } => _ = self.finished.insert(record.node, id),
            _ => {}
        }
        None
    }

    /// Returns the deduction behind a note of the store. A buyer orders only after Redis has confirmed its last request.
    fn behind(&mut self, client: NodeId, sale: RecordId) -> Option<&mut Deduction> {
        let earlier = (client, RecordId(0))..(client, sent(self.history, sale));
        self.deductions.range_mut(earlier).next_back().map(|it| it.1)
    }

    fn sell(&mut self, id: RecordId, record: &Record, client: NodeId) -> Option<Violation> {
        let own = self.behind(client, id)?;
        own.sale.get_or_insert(id);
        let own = *own;
        let first = *self.sold.entry(own.item).or_insert(own);
        if first.sale == Some(id) || self.stock.is_filter {
            return None;
        }
        self.sold_twice += 1;
        let [one, other] = [first, own].map(|it| self.in_words(&it));
        let detail = match first.record == own.record {
            true => format!("an order was recorded twice, and has only one item: {one}"),
            false => format!("two recorded orders have the same item: {one}, and {other}"),
        };
        let (kind, nodes) = (ViolationKind::Oversell, each_once([first.client, client]));
        Some(Violation { kind, at: record.at, record: id, nodes, detail })
    }

    fn in_words(&self, it: &Deduction) -> String {
        let [client, server] = [it.client, it.server].map(|node| self.history.name(node));
        let at = self.history.record(it.record).map(|it| it.at).unwrap_or_default();
        format!("{client} left a stock of {} on {server} at {at}", it.left)
    }

    fn offers(&self, item: u64) -> bool {
        self.numbering.offers(self.copies.on_offer(), item)
    }

    /// Returns the deductions whose buyers can still record their orders.
    fn under_way(&self) -> Vec<&Deduction> {
        let mut over = self.finished.clone();
        for (id, death) in self.history.deaths() {
            let last = over.entry(death.node).or_insert(id);
            *last = id.max(*last);
        }
        let is_open = |it: &&Deduction| it.sale.is_none() && over.get(&it.client) < Some(&it.sent);
        self.deductions.values().filter(is_open).collect()
    }

    /// Returns a violation for each order that has taken a second item which nobody else can have.
    pub fn taken_twice(&self) -> Vec<Violation> {
        let mut first_of_order = BTreeMap::new();
        let mut all = Vec::from_iter(self.deductions.values().filter(|it| {
            let is_own = self.sold.get(&it.item).is_none_or(|sold| sold.order == it.order);
            it.order != RedisStock::NO_ORDER && !self.offers(it.item) && is_own
        }));
        all.sort_unstable_by_key(|it| it.record);
        let again = |second: &&Deduction| {
            let first = *first_of_order.entry(second.order).or_insert(**second);
            let [one, other] = [&first, second].map(|it| self.in_words(it));
            (first.item != second.item && !self.stock.is_filter).then_some(Violation {
                kind: ViolationKind::Oversell,
                at: self.history.record(second.record)?.at,
                record: second.record,
                nodes: vec![second.client],
                detail: format!("one order took two items off the stock: {one}, and {other}"),
            })
        };
        // The texts are needed only for the few orders with two deductions.
        let mut counts: BTreeMap<u64, u32> = BTreeMap::new();
        all.iter().for_each(|it| *counts.entry(it.order).or_default() += 1);
        all.iter().filter(|it| counts[&it.order] > 1).filter_map(again).collect()
    }

    /// Returns why a later sale could still show an oversale.
    pub fn unjudged(&self) -> Option<String> {
        let master =
            self.copies.master().filter(|_| !self.stock.is_filter && !self.sold.is_empty())?;
        let name = self.history.name(master);
        if self.sold.keys().any(|it| self.offers(*it)) {
            let on_offer = self.copies.on_offer();
            return Some(format!(
                "{name} has a stock of {on_offer} again, and no order has followed the lost write"
            ));
        }
        if let Some(open) = self.under_way().iter().find(|it| self.sold.contains_key(&it.item)) {
            let client = self.history.name(open.client);
            return Some(format!(
                "the run ends before {client} orders an item that is sold already"
            ));
        }
        let died = self.history.deaths().filter(|it| it.1.node == master).last()?.0;
        let mut later = self.history.notes().filter(|it| it.0 > died && it.1.node == master);
        (!later.any(|it| matches!(it.2, Note::StockHeld { .. }))).then(|| {
            format!("the run ends while {name} is down, and no server has taken its stock over")
        })
    }

    /// Completes the books of the store, which has counted the orders.
    pub fn books(&self, of_store: Books) -> Books {
        let (on_offer, under_way) = (self.copies.on_offer(), self.under_way());
        let (remaining, missing) = if self.stock.is_filter {
            // The store's items are for sale only as far as Redis lets buyers through.
            let remaining = of_store.remaining.min(on_offer + under_way.len() as u64);
            (remaining, of_store.remaining - remaining)
        } else {
            let mut taken = Vec::from_iter(under_way.iter().map(|it| it.item));
            taken.extend(self.sold.keys());
            taken.retain(|it| !self.offers(*it));
            taken.sort_unstable();
            taken.dedup();
            (on_offer, self.stock.initial.saturating_sub(on_offer + taken.len() as u64))
        };
        let to_reload = if self.awaits_reload() { missing } else { 0 };
        let redis = RedisBooks {
            oversold: if self.stock.is_filter { of_store.oversold() } else { self.sold_twice },
            missing: missing - to_reload,
            to_reload,
            under_way: if self.stock.is_filter { 0 } else { under_way.len() as u64 },
            turned_away: self.turned_away,
            awaits_sale: self.unjudged().is_some(),
        };
        Books { remaining: remaining + to_reload, redis: Some(redis), ..of_store }
    }
}

/// Returns when the store has told a buyer the stock with which that buyer reloads the key at a note.
fn read_behind(history: &History, buyer: NodeId, reload: RecordId) -> Option<RecordId> {
    let earlier = history.records().get(..sent(history, reload).0 as usize)?;
    earlier.iter().rev().filter(|it| it.node == buyer).find_map(|record| {
        let Event::Delivered(message) = record.event else { return None };
        let it = history.message(message);
        matches!(it.message, Message::ShopReply(ShopReply::Stock { .. })).then_some(it.sent)
    })
}

/// Returns the books of a whole history, after those of its store.
pub fn books(history: &History, of_store: Books) -> Books {
    Items::until(history, RecordId(u32::MAX)).map_or(of_store, |it| it.books(of_store))
}
