//! A reliable queue delivers each order at least once. A worker that restarts before it acknowledges inserts it twice.

use fencepost::prelude::*;
use flash_sale::reserve_and_queue;
use redis::AsyncCommands;
use redis::Direction::{Left, Right};

use crate::{TICKETS, redis, shop};

#[derive(Clone, Debug, Default)]
struct Db {
    orders: Vec<i64>,
}

impl Db {
    fn insert(&mut self, ticket: i64) {
        self.orders.push(ticket);
    }

    /// `INSERT … ON CONFLICT DO NOTHING`
    fn insert_once(&mut self, ticket: i64) {
        if !self.orders.contains(&ticket) {
            self.insert(ticket);
        }
    }
}

fn sale(insert: fn(&mut Db, i64)) -> Scenario {
    shop()
        .with_database(Db::default())
        .with_clients(2, async |node: Node| Ok(reserve_and_queue(&mut redis(&node)).await?))
        .with_clients(1, async move |node: Node| {
            let mut redis = redis(&node);
            let mut next: Option<i64> = redis.lindex("in-work", 0).await?;
            if next.is_none() {
                next = redis.blmove("queue", "in-work", Right, Left, 0.25).await?;
            }
            let Some(ticket) = next else { return Ok(()) };
            node.transaction("insert order", move |db| insert(db, ticket)).await?;
            Ok(redis.lrem("in-work", 1, ticket).await?)
        })
        .with_check("books", async |node: Node| {
            let sold = node.transaction("count", |db: &mut Db| db.orders.len()).await?;
            assert!(sold <= TICKETS, "{sold} orders for {TICKETS} tickets");
            Ok(())
        })
        .with_faults([Fault::restart(Who::Node("client-3"))])
}

#[test]
fn an_order_that_is_delivered_twice_oversells() {
    let found = sale(Db::insert).sweep(0..3).must_find("books");
    insta::assert_snapshot!(found.shrunk_to(1).story());
}

#[test]
fn an_insert_that_ignores_a_known_order_can_be_repeated() {
    sale(Db::insert_once).sweep(0..3).must_never("books");
}
