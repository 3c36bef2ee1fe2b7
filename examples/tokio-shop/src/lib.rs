//! A shop whose lock and stock are in Redis. It knows nothing of fencepost.

use std::hash::{BuildHasher, RandomState};
use std::time::Duration;

use redis::{AsyncCommands, RedisResult, Script};
use tokio::time::sleep;

const LOCK: &str = "lock:stock";
const RELEASE: &str = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])";
const WRITE_IF_OWNER: &str = "
    if redis.call('get', KEYS[1]) ~= ARGV[1] then return redis.error_reply('the lock is lost') end
    redis.call('set', KEYS[2], ARGV[2])
    return redis.call('incr', KEYS[3])";

/// Sells one item, and returns whether there was one. The bug: it releases the lock before its write.
pub async fn buy_broken(redis: &mut impl AsyncCommands) -> RedisResult<bool> {
    let owner = acquire(redis).await?;
    let left = prepare_order(redis).await;
    release(redis, owner).await?;
    write_order(redis, left?).await
}

/// It writes under the lock, which is safe only while no pause outlasts the lease.
pub async fn buy_unfenced(redis: &mut impl AsyncCommands) -> RedisResult<bool> {
    let owner = acquire(redis).await?;
    let has_sold = sell(redis).await;
    release(redis, owner).await?;
    has_sold
}

/// The fix: Redis checks the lock's owner and writes in one step. That works because it has both the lock and the stock.
///
/// Redis must not lose a write, so it needs `appendfsync always` and no failover.
pub async fn buy(redis: &mut impl AsyncCommands) -> RedisResult<bool> {
    let owner = acquire(redis).await?;
    let has_sold = sell_as(redis, owner).await;
    release(redis, owner).await?;
    has_sold
}

async fn sell_as(redis: &mut impl AsyncCommands, owner: u64) -> RedisResult<bool> {
    let left = prepare_order(redis).await?;
    if left > 0 {
        let script = Script::new(WRITE_IF_OWNER);
        script
            .key(&[LOCK, "stock", "sold"])
            .arg(owner)
            .arg(left - 1)
            .invoke_async::<()>(redis)
            .await?;
    }
    Ok(left > 0)
}

/// The caller has to have the lock.
pub async fn sell(redis: &mut impl AsyncCommands) -> RedisResult<bool> {
    let left = prepare_order(redis).await?;
    write_order(redis, left).await
}

async fn prepare_order(redis: &mut impl AsyncCommands) -> RedisResult<u32> {
    let left = redis.get("stock").await?;
    sleep(Duration::from_millis(100)).await; // The payment.
    Ok(left)
}

async fn write_order(redis: &mut impl AsyncCommands, left: u32) -> RedisResult<bool> {
    if left > 0 {
        redis::pipe().atomic().set("stock", left - 1).incr("sold", 1).exec_async(redis).await?;
    }
    Ok(left > 0)
}

async fn acquire(redis: &mut impl AsyncCommands) -> RedisResult<u64> {
    let owner = RandomState::new().hash_one(LOCK);
    let mut take = redis::cmd("SET");
    take.arg(LOCK).arg(owner).arg("NX").arg("PX").arg(10_000);
    loop {
        match take.query_async(redis).await {
            Ok(true) => return Ok(owner),
            Ok(false) => sleep(Duration::from_millis(50)).await,
            // A SET that has timed out can still take the lock.
            Err(error) => return release(redis, owner).await.and(Err(error)),
        }
    }
}

async fn release(redis: &mut impl AsyncCommands, owner: u64) -> RedisResult<()> {
    Script::new(RELEASE).key(LOCK).arg(owner).invoke_async(redis).await
}
