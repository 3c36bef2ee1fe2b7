//! A script is atomic, but its replication is not. A new master sells the last tickets of the old one again.

use fencepost::prelude::*;
use flash_sale::reserve;
use redis::AsyncCommands;

const TIMEOUT: Duration = Duration::from_millis(500);

#[derive(Clone, Debug, Default)]
struct Db {
    orders: Vec<i64>,
}

#[test]
fn a_failover_sells_a_ticket_twice() {
    let sale = Scenario::sentinel()
        .with_database(Db::default())
        .with_setup(async |node: Node| Ok(node.redis_sentinel(TIMEOUT).set("tickets", 100).await?))
        .with_clients(3, async |node: Node| {
            if let ticket @ 1.. = reserve(&mut node.redis_sentinel(TIMEOUT)).await? {
                node.transaction("insert order", move |db: &mut Db| db.orders.push(ticket)).await?;
            }
            Ok(())
        })
        .with_check("books", async |node: Node| {
            let sold = node.transaction("count", |db: &mut Db| db.orders.len()).await?;
            assert!(sold <= 100, "{sold} orders for 100 tickets");
            Ok(())
        });
    let found = sale.sweep(0..300).must_find("books");
    insta::assert_snapshot!(found.shrunk_to(1).story());
}

#[test]
fn a_unique_index_on_the_ticket_refuses_the_second_sale() {
    let sale = Scenario::sentinel()
        .with_database(Db::default())
        .with_setup(async |node: Node| Ok(node.redis_sentinel(TIMEOUT).set("tickets", 100).await?))
        .with_clients(3, async |node: Node| {
            if let ticket @ 1.. = reserve(&mut node.redis_sentinel(TIMEOUT)).await? {
                let insert = move |db: &mut Db| {
                    if !db.orders.contains(&ticket) {
                        db.orders.push(ticket);
                    }
                };
                node.transaction("insert order", insert).await?;
            }
            Ok(())
        })
        .with_check("books", async |node: Node| {
            let sold = node.transaction("count", |db: &mut Db| db.orders.len()).await?;
            assert!(sold <= 100, "{sold} orders for 100 tickets");
            Ok(())
        });
    sale.with_faults([Fault::failover()]).sweep(0..1).must_never("books");
}
