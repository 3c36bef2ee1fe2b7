//! A customer cancels an order just when the job for unpaid orders does. Both give its ticket back.

use fencepost::prelude::*;
use flash_sale::reserve;
use redis::AsyncCommands;

use crate::{TICKETS, redis, shop};

/// The first orders are never paid.
const UNPAID: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Order {
    Open,
    Cancelled,
}

#[derive(Clone, Debug, Default)]
struct Db {
    orders: Vec<Order>,
}

impl Db {
    fn find_unpaid(&mut self) -> Option<usize> {
        self.orders.iter().take(UNPAID).position(|it| *it == Order::Open)
    }

    fn count_open(&mut self) -> usize {
        self.orders.iter().filter(|it| **it == Order::Open).count()
    }

    /// `UPDATE orders SET state = 'cancelled' WHERE id = ?`. Returns whether a row has matched.
    fn cancel(&mut self, id: usize) -> bool {
        self.orders[id] = Order::Cancelled;
        true
    }

    /// The same with `AND state = 'open'`.
    fn cancel_if_open(&mut self, id: usize) -> bool {
        self.orders[id] == Order::Open && self.cancel(id)
    }
}

fn sale(cancel: fn(&mut Db, usize) -> bool) -> Scenario {
    shop()
        .with_database(Db::default())
        .with_clients(2, async |node: Node| {
            if reserve(&mut redis(&node)).await? > 0 {
                node.transaction("insert order", |db: &mut Db| db.orders.push(Order::Open)).await?;
            }
            Ok(())
        })
        .with_clients(2, async move |node: Node| {
            if let Some(id) = node.transaction("find unpaid order", Db::find_unpaid).await?
                && node.transaction("cancel order", move |db| cancel(db, id)).await?
            {
                let () = redis(&node).incr("tickets", 1).await?;
            }
            Ok(())
        })
        .with_check("books", async |node: Node| {
            let sold = node.transaction("count", Db::count_open).await?;
            assert!(sold <= TICKETS, "{sold} open orders for {TICKETS} tickets");
            Ok(())
        })
        .with_faults([])
}

#[test]
fn a_double_cancellation_oversells() {
    let found = sale(Db::cancel).sweep(0..20).must_find("books");
    insta::assert_snapshot!(found.shrunk_to(0).story());
}

#[test]
fn only_the_update_that_changes_the_order_gives_the_ticket_back() {
    sale(Db::cancel_if_open).sweep(0..100).must_never("books");
}
