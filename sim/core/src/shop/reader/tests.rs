//! What a reader notes, and when it drops what it has read.

use std::time::Duration;

use super::*;
use crate::locks::standing::Standing;
use crate::locks::testing::Bench;
use crate::locks::{Grant, Lost};
use crate::machine::{InputId, NodeId};
use crate::message::Message;
use crate::note::{Name, ReleaseOutcome};
use crate::shop::protocol::{CountOrders, OrderCount, ShopReply};

const ADDRESS: ShopAddress = ShopAddress {
    store: NodeId(7),
    orders: NodeId(8),
    stock_in: crate::shop::StockPlace::Store,
    fencing: crate::shop::Fencing::Off,
};
const MS: Duration = Duration::from_millis(1);

/// Nobody else wants it, and its lease is for a second. It is lost when the test says so.
struct OneSecond(Host, Standing);

impl Lock for OneSecond {
    fn name(&self) -> Option<Name> {
        Some(Name::from_static("lock"))
    }

    async fn acquire(&mut self) -> Grant {
        self.1.grant();
        Grant::new(Some(5)).valid_until(self.0.mono() + 1000 * MS)
    }

    async fn release(&mut self, _grant: Grant) -> ReleaseOutcome {
        self.1.give_back();
        ReleaseOutcome::Removed
    }

    fn lost(&self) -> Lost {
        self.1.lost()
    }
}

/// A reader that has read the stock at 3 ms, and has asked for the number of orders.
fn half_way(lease_check: LeaseCheck) -> (Bench, Standing, InputId) {
    let settings = BuyerSettings { work: (MS, MS), lease_check, ..BuyerSettings::default() };
    let standing = Standing::default();
    let of_lock = standing.clone();
    let mut bench = Bench::new(move |host| {
        let lock = OneSecond(host.clone(), of_lock);
        read_with(host, lock, ADDRESS, settings, LockUse::default())
    });
    bench.time(1);
    bench.connected(2);
    let stock = bench.answer(3, &Message::ShopReply(ShopReply::Stock { stock: 4 }));
    bench.time(4);
    bench.connected(5);
    assert_eq!(bench.requests::<CountOrders>(), [CountOrders { token: Some(5) }]);
    (bench, standing, stock)
}

fn kinds(bench: &Bench) -> Vec<&'static str> {
    bench.notes.iter().map(Note::kind).collect()
}

#[test]
fn a_reader_says_what_it_has_read_and_which_answers_brought_it() {
    let (mut bench, _, stock) = half_way(LeaseCheck::BeforeWrite);
    let orders = bench.answer(6, &OrderCount { orders: 1 }.into());
    let (stock_by, orders_by) = (Some(stock), Some(orders));
    let seen = Note::BooksSeen { thread: 0, stock: 4, orders: 1, stock_by, orders_by };
    assert_eq!(bench.notes[3], seen);
    assert_eq!(
        kinds(&bench),
        ["acquiring", "acquired", "stock-seen", "books-seen", "releasing", "released"]
    );
}

#[test]
fn who_checks_its_lease_drops_what_it_has_read_when_that_is_over() {
    for (lease_check, last) in [
        (LeaseCheck::None, "books-seen"),
        (LeaseCheck::BeforeWrite, "read-dropped"),
        (LeaseCheck::Throughout, "read-dropped"),
    ] {
        let (mut bench, ..) = half_way(lease_check);
        bench.answer(1_500, &OrderCount { orders: 1 }.into());
        assert_eq!(kinds(&bench)[3], last, "{lease_check:?}");
    }
}

#[test]
fn who_hears_that_the_lock_is_lost_drops_what_it_has_read() {
    let (mut bench, standing, _) = half_way(LeaseCheck::None);
    assert!(standing.lose());
    bench.answer(6, &OrderCount { orders: 1 }.into());
    assert_eq!(kinds(&bench)[3..], ["releasing", "released"]);
}

#[test]
fn who_finds_nothing_left_leaves() {
    let (mut bench, ..) = half_way(LeaseCheck::None);
    bench.answer(6, &OrderCount { orders: 1 }.into());
    // It comes again, on the connections that it has.
    bench.time(100);
    bench.time(101);
    bench.answer_on(102, 0, &Message::ShopReply(ShopReply::Stock { stock: 0 }));
    bench.time(103);
    bench.answer_on(104, 1, &OrderCount { orders: 5 }.into());
    assert_eq!(kinds(&bench).last(), Some(&"sold-out"));
}
