mod books;

use std::time::Duration;

use books::{ORDERS, check_books, client, fill_stock, record_order};
use fencepost_test::Gate;
use redis::RedisResult;
use redis::aio::MultiplexedConnection;
use tokio_shop::{buy, buy_broken};

#[tokio::main]
async fn sell_all(buy: impl AsyncFn(&mut MultiplexedConnection) -> RedisResult<bool>) {
    let order = async || buy(&mut client().get_multiplexed_async_connection().await?).await;
    loop {
        match order().await {
            Ok(true) => _ = record_order(),
            Ok(false) => return,
            Err(error) => println!("{error}"),
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

fn gate(work: fn()) -> Gate<'static> {
    Gate::new(work).option("--with", ORDERS).setup(fill_stock).verify(check_books)
}

#[test]
fn a_release_before_the_write_oversells() {
    insta::assert_snapshot!(gate(|| sell_all(buy_broken)).must_fail().story());
}

#[test]
fn a_restart_of_redis_oversells() {
    let failure = gate(|| sell_all(buy)).must_fail();
    assert!(failure.story().contains("a crashed server"), "{failure}");
}

#[test]
fn the_fixed_order_holds() {
    gate(|| sell_all(buy)).option("--set", "backend.persistence=aof-always").must_hold();
}
