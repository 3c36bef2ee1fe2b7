use fencepost::prelude::*;
use redis::AsyncCommands;
const TIMEOUT: Duration = Duration::from_millis(500);
#[derive(Clone, Debug, Default)]
struct Db {
    orders: Vec<i64>,
}
async fn reserve(redis: &mut impl redis::aio::ConnectionLike) -> redis::RedisResult<i64> {
    redis::Script::new("local left = tonumber(redis.call('GET', KEYS[1]) or 0) if left > 0 then redis.call('DECR', KEYS[1]) end return left").key("tickets").invoke_async(redis).await
}
#[test]
fn issue() {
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
    let t = std::time::Instant::now();
    for seed in 0..30 {
        let o = sale.run(seed).unwrap();
        println!(
            "{seed} {:?} {} {:?} {:?}",
            o.run.simulated,
            o.run.events,
            o.verdict.violations.first().map(|it| &it.detail),
            o.run.faults.iter().map(|it| it.fired as u8).collect::<Vec<_>>()
        );
    }
    println!("{:?}", t.elapsed());
    let found = sale.sweep(0..300).must_find("books");
    println!("{} {:?}", found.story(), t.elapsed());
    let found = found.shrunk_to(1);
    println!("{} {:?}", found.story(), t.elapsed());
    println!("{}", found.timeline());
}
