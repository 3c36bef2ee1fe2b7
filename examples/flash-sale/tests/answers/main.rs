//! Sales that need much time, several masters or several servers get the right verdict and a true story.

mod stories;
mod verdicts;

use std::panic::{AssertUnwindSafe, catch_unwind};

use fencepost::prelude::*;
use fencepost::scenario::{AppendFsync, Persistence};
use redis::{AsyncCommands, Script};

const TIMEOUT: Duration = Duration::from_millis(500);
const SECOND: Duration = Duration::from_secs(1);

type Orders = Vec<i64>;

fn redis(node: &Node) -> own::redis::ConnectionManager {
    node.redis_manager("redis", TIMEOUT)
}

fn with_books(sale: Scenario, stock: usize) -> Scenario {
    sale.with_database(Orders::new()).with_check("books", async move |node: Node| {
        let sold = node.transaction("count", |orders: &mut Orders| orders.len()).await?;
        assert!(sold <= stock, "{sold} orders");
        Ok(())
    })
}

async fn insert(node: &Node, order: i64) -> own::Result {
    Ok(node.transaction("insert", move |orders: &mut Orders| orders.push(order)).await?)
}

/// One Redis that loses nothing.
fn shop(stock: usize) -> Scenario {
    let redis_with_file = Scenario::redis().but(|s| {
        if let Some(Backend::Redis(it)) = &mut s.backend {
            it.persistence = Persistence::Aof(AppendFsync::Always);
        }
    });
    redis_with_file
        .with_setup(async move |node: Node| Ok(redis(&node).set("tickets", stock).await?))
}

/// A job gives back each reservation that has expired. The mistake: a buyer ends its reservation only after its order.
fn reservations(stock: usize, seconds: u64) -> Scenario {
    const RESERVE: &str = "
        if tonumber(redis.call('GET', 'tickets')) < 1 then return 0 end
        redis.call('DECR', 'tickets')
        local id = redis.call('INCR', 'ids')
        redis.call('HSET', 'holds', id, redis.call('TIME')[1] + ARGV[1])
        return id";
    const GIVE_BACK: &str = "
        local holds = redis.call('HGETALL', 'holds')
        for i = 1, #holds, 2 do
            if tonumber(holds[i + 1]) < tonumber(redis.call('TIME')[1]) then
                redis.call('HDEL', 'holds', holds[i])
                redis.call('INCR', 'tickets')
            end
        end";
    with_books(shop(stock), stock)
        .with_clients(2, async move |node: Node| {
            let id = Script::new(RESERVE).arg(seconds).invoke_async(&mut redis(&node)).await?;
            if id > 0 {
                insert(&node, id).await?;
                let () = redis(&node).hdel("holds", id).await?;
            }
            Ok(())
        })
        .with_clients(1, async |node: Node| {
            let () = Script::new(GIVE_BACK).invoke_async(&mut redis(&node)).await?;
            node.host().sleep(SECOND).await;
            Ok(())
        })
}

/// Each order needs a console and a game, which are on two masters. Only the games can run out.
fn bundles() -> Scenario {
    let cluster = Scenario::sentinel().but(|s| s.backend = Backend::named("cluster"));
    with_books(cluster, 10)
        .with_setup(async |node: Node| {
            let () = node.redis_cluster(TIMEOUT).set("console", 35).await?;
            Ok(node.redis_cluster(TIMEOUT).set("game", 10).await?)
        })
        .with_clients(3, async |node: Node| {
            let mut redis = node.redis_cluster(TIMEOUT);
            let 0_i64.. = redis.decr("console", 1).await? else { return Ok(()) };
            match redis.decr("game", 1).await? {
                game @ 0.. => insert(&node, game).await,
                _ => Ok(redis.incr("console", 1).await?),
            }
        })
}

#[track_caller]
fn message_of(test: impl FnOnce()) -> String {
    let panic = catch_unwind(AssertUnwindSafe(test)).expect_err("the test has passed");
    panic.downcast::<String>().map(|it| *it).unwrap_or_default()
}
