//! Sells the stock of a shop under the lock of rslock, until nothing is left.

use std::{env, error::Error, time::Duration};

use minreq::{Method, Request};
use rslock::LockManager;
use tokio::time::sleep;

const LEASE: Duration = Duration::from_secs(5);
const WORK: Duration = Duration::from_secs(1);

/// Sells one piece. Returns whether there was one.
async fn sell(shop: &str) -> Result<bool, Box<dyn Error>> {
    let ask = |method, path: &str| Request::new(method, format!("{shop}{path}")).with_timeout(30).send();
    let left: u32 = ask(Method::Get, "/stock")?.as_str()?.parse()?;
    if left > 0 {
        sleep(WORK).await;
        ask(Method::Post, &format!("/order?left={}", left - 1))?;
    }
    Ok(left > 0)
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let shop = env::var("SHOP_URL")?;
    let manager = LockManager::new(env::var("REDIS_URLS")?.split(',').collect());
    loop {
        let guard = manager.acquire("stock", LEASE).await?;
        println!("fencepost: acquired");
        let sold = sell(&shop).await;
        println!("fencepost: released");
        guard.release().await;
        match sold {
            Ok(false) => return Ok(()),
            Ok(true) => {}
            Err(error) => println!("{error}"),
        }
        sleep(Duration::from_millis(100)).await;
    }
}
