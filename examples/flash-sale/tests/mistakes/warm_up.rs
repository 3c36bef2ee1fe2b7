//! Each instance of the shop loads the stock into Redis when it starts. It misses the orders that are on their way.

use fencepost::prelude::*;
use flash_sale::reserve;
use redis::AsyncCommands;

use crate::{TICKETS, redis, shop};

#[derive(Clone, Debug, Default)]
struct Db {
    orders: Vec<i64>,
}

async fn count(node: &Node) -> Result<usize, own::TransactionError> {
    node.transaction("count", |db: &mut Db| db.orders.len()).await
}

fn sale(warm_up: impl AsyncFn(Node) -> own::Result + Send + Sync + 'static) -> Scenario {
    shop()
        .with_database(Db::default())
        .with_clients(3, async |node: Node| {
            if let ticket @ 1.. = reserve(&mut redis(&node)).await? {
                node.transaction("insert order", move |db: &mut Db| db.orders.push(ticket)).await?;
            }
            Ok(())
        })
        .with_clients(1, warm_up)
        .with_check("books", async |node: Node| {
            let sold = count(&node).await?;
            assert!(sold <= TICKETS, "{sold} orders for {TICKETS} tickets");
            Ok(())
        })
        .with_faults([])
}

#[test]
fn a_warm_up_during_the_sale_oversells() {
    let sale = sale(async |node: Node| {
        let left = TICKETS.saturating_sub(count(&node).await?);
        Ok(redis(&node).set("tickets", left).await?)
    });
    insta::assert_snapshot!(sale.sweep(0..50).must_find("books").shrunk_to(0).story());
}

#[test]
fn setnx_leaves_a_running_sale_alone() {
    let sale = sale(async |node: Node| {
        let left = TICKETS.saturating_sub(count(&node).await?);
        Ok(redis(&node).set_nx("tickets", left).await?)
    });
    sale.sweep(0..100).must_never("books");
}
