//! Each customer may buy one ticket. If the shop checks that outside the script, a double click buys two.

use fencepost::prelude::*;
use flash_sale::{reserve, reserve_once};
use redis::AsyncCommands;

use crate::{redis, shop};

#[derive(Clone, Debug, Default)]
struct Db {
    customers: Vec<u64>,
}

fn sale(
    reserve: impl AsyncFn(&Node, u64) -> redis::RedisResult<bool> + Send + Sync + 'static,
) -> Scenario {
    shop()
        .with_database(Db::default())
        .with_clients(3, async move |node: Node| {
            let customer = node.host().random(|it| it.range(1..=5));
            if reserve(&node, customer).await? {
                node.transaction("insert order", move |db: &mut Db| db.customers.push(customer))
                    .await?;
            }
            Ok(())
        })
        .with_check("one-each", async |node: Node| {
            let all = node.transaction("list", |db: &mut Db| db.customers.clone()).await?;
            for customer in &all {
                let tickets = all.iter().filter(|it| *it == customer).count();
                assert!(tickets == 1, "customer {customer} has {tickets} tickets");
            }
            Ok(())
        })
        .with_faults([])
}

#[test]
fn a_check_outside_the_script_lets_a_customer_buy_twice() {
    let sale = sale(async |node: &Node, customer| {
        let mut redis = redis(node);
        if redis.sismember("buyers", customer).await? || reserve(&mut redis).await? < 1 {
            return Ok(false);
        }
        let () = redis.sadd("buyers", customer).await?;
        Ok(true)
    });
    insta::assert_snapshot!(sale.sweep(0..50).must_find("one-each").shrunk_to(0).story());
}

#[test]
fn the_script_checks_and_reserves_in_one_step() {
    let sale = sale(async |node: &Node, customer| reserve_once(&mut redis(node), customer).await);
    sale.sweep(0..100).must_never("one-each");
}
