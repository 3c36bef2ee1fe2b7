//! An insert that times out may still commit. If the shop gives its ticket back, it sells that ticket twice.

use fencepost::own::TransactionError;
use fencepost::prelude::*;
use flash_sale::reserve;
use redis::AsyncCommands;

use crate::{TICKETS, redis, shop};

#[derive(Clone, Debug, Default)]
struct Db {
    orders: Vec<i64>,
}

fn sale(gives_back: fn(TransactionError) -> bool) -> Scenario {
    shop()
        .with_database(Db::default())
        .with_clients(3, async move |node: Node| {
            let ticket @ 1.. = reserve(&mut redis(&node)).await? else { return Ok(()) };
            let insert = move |db: &mut Db| db.orders.push(ticket);
            let inserted = node.transaction("insert order", insert).await;
            if inserted.is_err_and(gives_back) {
                let () = redis(&node).incr("tickets", 1).await?;
            }
            Ok(inserted?)
        })
        .with_check("books", async |node: Node| {
            let sold = node.transaction("count", |db: &mut Db| db.orders.len()).await?;
            assert!(sold <= TICKETS, "{sold} orders for {TICKETS} tickets");
            Ok(())
        })
        .with_faults([Fault::late_write(Who::Holder).lasting(Duration::from_secs(2))])
}

#[test]
fn an_incr_after_each_error_oversells() {
    let found = sale(|_| true).sweep(0..5).must_find("books");
    insta::assert_snapshot!(found.shrunk_to(1).story());
}

#[test]
fn an_incr_is_safe_if_the_insert_was_never_sent() {
    sale(|error| error == TransactionError::NotConnected).sweep(0..5).must_never("books");
}
